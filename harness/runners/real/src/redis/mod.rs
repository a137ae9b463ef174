//! The protocol of Redis in front of a store.
//!
//! Each connection is served one command after another, so a pipeline keeps its order. A command for the store becomes
//! a [`Call`] to the node's gateway. As in Redis, the commands that have arrived are carried out even if the client has
//! gone away.
//!
//! - `requests` and `inline`: bytes to commands. `pipeline`: the commands that wait. `resp`: replies to bytes.
//! - `setup`: the commands that clients send first. `client_timeout`: how long each client waits for the store.

mod client_timeout;
mod inline;
mod pipeline;
mod requests;
pub mod resp;
mod setup;
#[cfg(test)]
mod tests;

use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use check::objects::MapInput;
use harness::processes::real::Values;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::sync::mpsc::Sender;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout, timeout_at};

use self::pipeline::{MAX_WAITING_BYTES, Next, Pipeline, WhenFull};
use self::requests::Words;
use self::resp::Reply;
use self::setup::Setup;
use crate::call::Call;
use crate::links;

/// How long a client may go on sending after its last reply.
const LINGER: Duration = Duration::from_secs(5);

/// The maximum number of commands in a transaction, with those that are no operations.
const MAX_QUEUED: usize = 1_000;

/// The maximum number of operations in a transaction, by the contract of `coherent_store`.
const MAX_OPERATIONS: usize = 12;

/// The prefix of the error for an answer of the store that does not fit its request.
pub const WRONG_ANSWER_PREFIX: &str = "ERR the store is wrong:";

/// The commands that reach a store with these values. `INCR` would need a read and a write in one request, and `KEYS` a
/// request that lists keys. No store's contract has those.
pub fn known_commands(values: Values) -> &'static str {
    match values {
        Values::Strings => "GET, SET, APPEND and DEL",
        Values::Lists => "GET, APPEND of a number, and MULTI with EXEC around them",
    }
}

/// Listens on this port (any port for 0), and returns the port.
pub async fn listen(port: u16, values: Values, calls: Sender<Call>) -> io::Result<u16> {
    static CONNECTIONS: AtomicU64 = AtomicU64::new(1);
    let connection = move || Connection::new(CONNECTIONS.fetch_add(1, Ordering::Relaxed), values, calls.clone());
    links::serve(port, move |stream| serve(stream, connection())).await
}

async fn serve(stream: impl AsyncRead + AsyncWrite, mut connection: Connection) -> io::Result<()> {
    let (reader, mut writer) = tokio::io::split(stream);
    let mut pipeline = Pipeline::new(reader);
    let last = loop {
        let words = match pipeline.next().await {
            None => return Ok(()),
            Some(Next::Malformed(why)) => break Reply::Error(format!("ERR Protocol error: {why}")),
            Some(Next::Refused) => None,
            Some(Next::Command(words, arrived)) => match words[0].to_ascii_lowercase().as_slice() {
                // A page on any site can make a browser send lines here, after these words. Redis closes the connection
                // as well.
                b"post" | b"host:" => return Ok(()),
                b"quit" => break Reply::OK,
                _ => {
                    connection.arrived = arrived;
                    Some(words)
                }
            },
        };
        let when_full = if connection.setup.timeout.is_of_client() { WhenFull::Refuse } else { WhenFull::Wait };
        // Each reply leaves at once: a client that hears nothing for long sends its whole pipeline again.
        let answering = async {
            let reply = match words {
                Some(words) => connection.reply(words).await,
                None => connection.refuse(),
            };
            if writer.write_all(&connection.bytes(&reply)).await.is_err() {
                // The remaining commands still run, but no later reply may be mistaken for this one.
                writer.shutdown().await.ok();
            }
        };
        pipeline.read_while(when_full, answering).await;
    };
    writer.write_all(&connection.bytes(&last)).await?;
    writer.shutdown().await?;
    // Closing with unread bytes resets the connection. A client that is still sending would see that, not the reply.
    timeout(LINGER, pipeline.drain()).await.ok();
    Ok(())
}

struct Connection {
    values: Values,
    calls: Sender<Call>,
    setup: Setup,
    multi: Option<Multi>,
    /// When the current pipeline began to arrive.
    arrived: Instant,
}

/// The commands received since `MULTI`.
#[derive(Default)]
struct Multi {
    commands: Vec<Command>,
    has_error: bool,
}

impl Multi {
    /// Adds a command, or returns the error that is the reply to it.
    fn queue(&mut self, command: Command) -> Result<(), String> {
        if self.commands.len() == MAX_QUEUED {
            return Err(format!("ERR a transaction has at most {MAX_QUEUED} commands"));
        }
        if self.commands.iter().chain([&command]).flat_map(Command::operations).count() > MAX_OPERATIONS {
            return Err(format!(
                "ERR a transaction has at most {MAX_OPERATIONS} operations: a GET is one, an APPEND two"
            ));
        }
        self.commands.push(command);
        Ok(())
    }
}

/// A command that may be part of a transaction.
enum Command {
    /// An operation for the store.
    Operation(MapInput),
    /// `DEL` of these keys.
    Delete(Vec<String>),
    /// A command that does not need the store, with its reply.
    Known(Reply),
}

impl Command {
    /// An append is followed by a get: Redis replies with the new length, and the stores say only that it is done.
    /// Likewise, a get before a deletion tells whether there was a value.
    fn operations(&self) -> Vec<MapInput> {
        match self {
            Command::Operation(append @ MapInput::Append { key, .. }) => {
                vec![append.clone(), MapInput::Get { key: key.clone() }]
            }
            Command::Operation(operation) => vec![operation.clone()],
            Command::Delete(keys) => {
                let delete = |key: &String| {
                    [MapInput::Get { key: key.clone() }, MapInput::Put { key: key.clone(), value: String::new() }]
                };
                keys.iter().flat_map(delete).collect()
            }
            Command::Known(_) => Vec::new(),
        }
    }
}

impl Connection {
    fn new(id: u64, values: Values, calls: Sender<Call>) -> Connection {
        Connection { values, calls, setup: Setup::new(id), multi: None, arrived: Instant::now() }
    }

    fn bytes(&self, reply: &Reply) -> Vec<u8> {
        let mut bytes = Vec::new();
        reply.put(self.setup.protocol, &mut bytes);
        bytes
    }

    /// The reply to a command for which there was no room. If it is part of a transaction, none of that is done.
    fn refuse(&mut self) -> Reply {
        self.multi = None;
        let size_mib = MAX_WAITING_BYTES >> 20;
        Reply::Error(format!("ERR not done: {size_mib} MiB of commands wait before it. Send shorter pipelines"))
    }

    async fn reply(&mut self, words: Words) -> Reply {
        let name = String::from_utf8_lossy(&words[0]).to_ascii_lowercase();
        match (name.as_str(), words.len()) {
            ("multi" | "exec" | "discard", 1) => return self.transaction(&name).await,
            ("exec", _) => {
                self.multi = None;
                return Reply::error(
                    "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command",
                );
            }
            _ => {}
        }
        if self.values == Values::Strings && self.multi.is_some() {
            return Reply::error("ERR not done: this store has no transactions. Send DISCARD first");
        }
        match (self.parse(&name, &words), &mut self.multi) {
            (Ok(command), None) => self.run(vec![command]).await.map_or_else(|error| error, |mut one| one.remove(0)),
            (Err(why), None) => Reply::Error(why),
            (command, Some(multi)) => {
                let queued = command.and_then(|command| multi.queue(command));
                multi.has_error |= queued.is_err();
                queued.map_or_else(Reply::Error, |()| Reply::Status("QUEUED"))
            }
        }
    }

    async fn transaction(&mut self, name: &str) -> Reply {
        match (name, self.multi.take()) {
            // Libraries send a whole pipeline before they read a reply. If its commands were done, a retry after the error would do them twice.
            ("multi", _) if self.values == Values::Strings => {
                self.multi = Some(Multi { has_error: true, ..Multi::default() });
                Reply::error(
                    "ERR unknown command 'MULTI': this store has no transactions, and does nothing until EXEC or DISCARD",
                )
            }
            ("multi", before) => {
                let reply =
                    if before.is_some() { Reply::error("ERR MULTI calls can not be nested") } else { Reply::OK };
                self.multi = Some(before.unwrap_or_default());
                reply
            }
            (_, None) => Reply::Error(format!("ERR {} without MULTI", name.to_ascii_uppercase())),
            ("discard", Some(_)) => Reply::OK,
            (_, Some(Multi { has_error: true, .. })) => {
                Reply::error("EXECABORT Transaction discarded because of previous errors.")
            }
            (_, Some(Multi { commands, .. })) => self.run(commands).await.map_or_else(|error| error, Reply::Array),
        }
    }

    /// The command, or the error that is the reply to it.
    fn parse(&mut self, name: &str, words: &Words) -> Result<Command, String> {
        let text = |word: &Vec<u8>| {
            String::from_utf8(word.clone()).map_err(|_| "ERR keys and values of this store are UTF-8 text".to_owned())
        };
        let has_strings = self.values == Values::Strings;
        Ok(match (name, &words[1..]) {
            ("get", [key]) => Command::Operation(MapInput::Get { key: text(key)? }),
            ("set", [key, value]) if has_strings => {
                Command::Operation(MapInput::Put { key: text(key)?, value: text(value)? })
            }
            ("set", [_, _, ..]) if has_strings => return Err("ERR syntax error".to_owned()),
            ("del", keys @ [_, ..]) if has_strings => Command::Delete(keys.iter().map(text).collect::<Result<_, _>>()?),
            ("append", [key, value]) => {
                let key = text(key)?;
                let value = text(value)?;
                if !has_strings && value.parse::<u32>().is_err() {
                    return Err(setup::NO_INTEGER.to_owned());
                }
                Command::Operation(MapInput::Append { key, value })
            }
            ("ping", []) => Command::Known(Reply::Status("PONG")),
            ("ping" | "echo", [word]) => Command::Known(Reply::Bulk(word.clone())),
            ("select", [database]) => Command::Known(setup::select(database)?),
            ("config", arguments) => Command::Known(setup::config(arguments)?),
            ("info", sections) => Command::Known(setup::info(sections)),
            ("auth", arguments) => Command::Known(setup::auth(arguments)?),
            // They take effect here, and `DISCARD` could not undo that.
            ("hello" | "client", _) if self.multi.is_some() => {
                return Err("ERR Command not allowed inside a transaction".to_owned());
            }
            ("hello", arguments) => Command::Known(self.setup.hello(arguments)?),
            ("client", arguments) => Command::Known(self.setup.client(arguments)?),
            _ if matches!(name, "get" | "append" | "ping" | "echo" | "select" | "multi" | "discard")
                || (matches!(name, "set" | "del") && has_strings) =>
            {
                return Err(setup::arity_error(name));
            }
            (_, arguments) => {
                let error = resp::unknown_command(&words[0], arguments);
                return Err(format!("{error}(this store knows {})", known_commands(self.values)));
            }
        })
    }

    /// A reply for each command, or one error for all.
    async fn run(&self, commands: Vec<Command>) -> Result<Vec<Reply>, Reply> {
        let operations: Vec<MapInput> = commands.iter().flat_map(Command::operations).collect();
        let at_once = if self.values == Values::Lists { MAX_OPERATIONS } else { 1 };
        let deadline = self.setup.timeout.deadline(self.arrived);
        let mut found = Vec::new();
        if !operations.is_empty() && deadline <= Instant::now() {
            return Err(self.setup.timeout.not_begun());
        }
        for operations in operations.chunks(at_once) {
            found.extend(self.call(operations, deadline).await?);
        }
        let mut found = found.into_iter();
        let mut next = || found.next().expect("each get has found something");
        let reply = |command| match command {
            Command::Known(reply) => reply,
            Command::Delete(keys) => Reply::Integer(keys.iter().filter(|_| !next().is_empty()).count() as u64),
            Command::Operation(MapInput::Put { .. }) => Reply::OK,
            // The stores treat a key that was never written as empty.
            Command::Operation(MapInput::Get { .. }) => {
                Some(next()).filter(|value| !value.is_empty()).map_or(Reply::Nil, |value| Reply::text(&value))
            }
            Command::Operation(MapInput::Append { .. }) => Reply::Integer(match self.values {
                Values::Strings => next().len(),
                Values::Lists => next().split_whitespace().count(),
            } as u64),
        };
        Ok(commands.into_iter().map(reply).collect())
    }

    /// Makes one request to the store. Returns the values that its gets found.
    async fn call(&self, operations: &[MapInput], deadline: Instant) -> Result<Vec<String>, Reply> {
        let (found, answer) = oneshot::channel();
        let answer = async {
            self.calls.send(Call { operations: operations.to_vec(), found }).await.ok()?;
            answer.await.ok()
        };
        let Ok(Some(found)) = timeout_at(deadline, answer).await else { return Err(self.setup.timeout.unanswered()) };
        let gets = operations.iter().filter(|operation| matches!(operation, MapInput::Get { .. })).count();
        if found.len() == gets {
            return Ok(found);
        }
        Err(Reply::Error(format!(
            "{WRONG_ANSWER_PREFIX} it has answered a request with {gets} reads with {} values",
            found.len()
        )))
    }
}
