//! The commands with which clients set up a connection, and ask what kind of server this is. None reaches the store.

use super::client_timeout::ClientTimeout;
use super::requests::integer;
use super::resp::{Protocol, Reply, quoted};

/// Clients decide by the version what they may send. This is the first Redis that has all commands of this file.
const VERSION: &str = "7.2.0";

const SERVER: &str = "faultlines";

/// `redis-benchmark` asks for these two, and complains if it gets nothing. Here, too, each write is in a journal before it
/// is answered.
const SETTINGS: [(&str, &str); 2] = [("appendonly", "yes"), ("save", "")];

pub const NO_INTEGER: &str = "ERR value is not an integer or out of range";

/// The settings that a client has made for its connection. Each method takes the arguments of a command, and returns
/// its reply or error.
#[derive(Default)]
pub struct Setup {
    /// The number of the connection at its node.
    id: u64,
    name: Vec<u8>,
    pub protocol: Protocol,
    pub timeout: ClientTimeout,
}

impl Setup {
    pub fn new(id: u64) -> Setup {
        Setup { id, ..Setup::default() }
    }

    /// `HELLO [version [AUTH user password] [SETNAME name]]`. With an error, nothing changes.
    pub fn hello(&mut self, arguments: &[Vec<u8>]) -> Result<Reply, String> {
        let (protocol, mut options) = match arguments {
            [] => (self.protocol, arguments),
            [version, options @ ..] => (protocol(version)?, options),
        };
        let mut name = self.name.clone();
        while let [option, rest @ ..] = options {
            options = match (&option.to_ascii_lowercase()[..], rest) {
                (b"auth", [_, _, more @ ..]) => auth(&rest[..2]).map(|_| more)?,
                (b"setname", [new, more @ ..]) => {
                    name = checked_name(new)?.to_vec();
                    more
                }
                _ => return Err(format!("ERR Syntax error in HELLO option {}", quoted(option))),
            };
        }
        self.protocol = protocol;
        self.name = name;
        Ok(Reply::map([
            ("server", Reply::text(SERVER)),
            ("version", Reply::text(VERSION)),
            ("proto", Reply::Integer(protocol as u64)),
            ("id", Reply::Integer(self.id)),
            // Any node takes any command, so to a client each is a server by itself.
            ("mode", Reply::text("standalone")),
            ("role", Reply::text("master")),
            ("modules", Reply::Array(Vec::new())),
        ]))
    }

    /// `CLIENT subcommand …`. An `OK` to `TRACKING` or `MAINT_NOTIFICATIONS` would promise messages that never come.
    pub fn client(&mut self, arguments: &[Vec<u8>]) -> Result<Reply, String> {
        let (subcommand, arguments) = arguments.split_first().ok_or_else(|| arity_error("client"))?;
        match (String::from_utf8_lossy(subcommand).to_ascii_lowercase().as_str(), arguments) {
            ("id", []) => return Ok(Reply::Integer(self.id)),
            ("getname", []) if self.name.is_empty() => return Ok(Reply::Nil),
            ("getname", []) => return Ok(Reply::Bulk(self.name.clone())),
            ("setname", [name]) => self.name = checked_name(name)?.to_vec(),
            ("setinfo", [attribute, value]) => match &attribute.to_ascii_lowercase()[..] {
                b"lib-name" => self.timeout = ClientTimeout::of(value),
                b"lib-ver" => {}
                _ => return Err(format!("ERR Unrecognized option {}", quoted(attribute))),
            },
            (known @ ("id" | "getname" | "setname" | "setinfo"), _) => {
                return Err(arity_error(&format!("client|{known}")));
            }
            _ => {
                let unknown = quoted(subcommand);
                return Err(format!("ERR unknown subcommand {unknown}. Try ID, GETNAME, SETNAME or SETINFO."));
            }
        }
        Ok(Reply::OK)
    }
}

fn protocol(version: &[u8]) -> Result<Protocol, &'static str> {
    match integer(version) {
        Some(2) => Ok(Protocol::Resp2),
        Some(3) => Ok(Protocol::Resp3),
        Some(_) => Err("NOPROTO unsupported protocol version"),
        None => Err("ERR Protocol version is not an integer or out of range"),
    }
}

fn checked_name(name: &[u8]) -> Result<&[u8], &'static str> {
    let is_printable = name.iter().all(u8::is_ascii_graphic);
    is_printable.then_some(name).ok_or("ERR Client names cannot contain spaces, newlines or special characters.")
}

/// `AUTH [user] password`, as a Redis without passwords answers it.
pub fn auth(arguments: &[Vec<u8>]) -> Result<Reply, String> {
    match arguments {
        [user, _] if user == b"default" => Ok(Reply::OK),
        [_, _] => Err("WRONGPASS invalid username-password pair or user is disabled.".to_owned()),
        [_] => Err("ERR AUTH <password> called without any password configured for the default user. \
                    Are you sure your configuration is correct?"
            .to_owned()),
        [] => Err(arity_error("auth")),
        _ => Err("ERR syntax error".to_owned()),
    }
}

/// `INFO [section …]`, with the fields that clients read before they send commands.
pub fn info(wanted: &[Vec<u8>]) -> Reply {
    let server = format!("redis_version:{VERSION}\r\nserver_name:{SERVER}\r\nredis_mode:standalone");
    let sections = [
        ("Server", server.as_str()),
        ("Persistence", "loading:0"),
        ("Replication", "role:master"),
        ("Cluster", "cluster_enabled:0"),
    ];
    let is_named = |name: &str| wanted.iter().any(|word| word.eq_ignore_ascii_case(name.as_bytes()));
    let wants_all = wanted.is_empty() || ["default", "all", "everything"].into_iter().any(is_named);
    let shown = sections.into_iter().filter(|(name, _)| wants_all || is_named(name));
    Reply::Verbatim(shown.map(|(name, fields)| format!("# {name}\r\n{fields}\r\n")).collect::<Vec<_>>().join("\r\n"))
}

/// `SELECT database`. There is only the first one.
pub fn select(database: &[u8]) -> Result<Reply, &'static str> {
    match integer(database) {
        Some(0) => Ok(Reply::OK),
        Some(_) => Err("ERR DB index is out of range"),
        None => Err(NO_INTEGER),
    }
}

/// `CONFIG GET setting …`, without patterns. A setting is named in the reply as it was first asked for.
pub fn config(arguments: &[Vec<u8>]) -> Result<Reply, String> {
    let (subcommand, wanted) = arguments.split_first().ok_or_else(|| arity_error("config"))?;
    if !subcommand.eq_ignore_ascii_case(b"get") {
        return Err(format!("ERR unknown subcommand {}. Try GET.", quoted(subcommand)));
    }
    if wanted.is_empty() {
        return Err(arity_error("config|get"));
    }
    let if_wanted = |(name, value): (&str, &str)| {
        let asked = wanted.iter().find(|word| word.eq_ignore_ascii_case(name.as_bytes()))?;
        Some((String::from_utf8_lossy(asked).into_owned(), Reply::text(value)))
    };
    Ok(Reply::Map(SETTINGS.into_iter().filter_map(if_wanted).collect()))
}

pub fn arity_error(command: &str) -> String {
    format!("ERR wrong number of arguments for '{command}' command")
}
