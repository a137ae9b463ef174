//! Exchanges in which a node has to answer as Redis does, byte for byte. In them, `|` stands for `\r\n`.

use std::path::PathBuf;

use tempfile::TempDir;
use tokio::net::UnixStream;
use tokio::process::Child;

use super::*;

const BAD_COUNT: &str = "-ERR Protocol error: invalid multibulk length|";
const BAD_LENGTH: &str = "-ERR Protocol error: invalid bulk length|";
const NO_INTEGER: &str = "-ERR value is not an integer or out of range|+OK|";

/// What a client sends, followed by `QUIT`, and all that it gets.
fn exchanges() -> Vec<(String, String)> {
    let arity = |command: &str| format!("-{}|", setup::arity_error(command));
    let aborted = format!("-EXECABORT Transaction discarded because of: {}", &arity("exec")["-ERR ".len()..]);
    let discarded = "-EXECABORT Transaction discarded because of previous errors.|";
    let unknown = "-ERR unknown command 'nope', with args beginning with:";
    let long = "a".repeat(100);
    let exchanges = [
        ("*+1|$4|ping", BAD_COUNT),
        ("*01|$4|ping", BAD_COUNT),
        ("*-0", BAD_COUNT),
        ("*1 |$4|ping", BAD_COUNT),
        ("*1\n$4\nping", BAD_COUNT),
        ("*2147483648", BAD_COUNT),
        ("*-1|*0|*2|$4|echo|$0|", "$0||+OK|"),
        ("*1|$+4|ping", BAD_LENGTH),
        ("*1|$04|ping", BAD_LENGTH),
        ("*1|$4 |ping", BAD_LENGTH),
        ("*1|$536870913", BAD_LENGTH),
        ("*1|", "-ERR Protocol error: expected '$', got ' '|"),
        ("*1|'", "-ERR Protocol error: expected '$', got '\x27'|"),
        ("config get SAVE", "*2|$4|SAVE|$0||+OK|"),
        ("CONFIG GET save SAVE", "*2|$4|save|$0||+OK|"),
        ("config get nope appendonly", "*2|$10|appendonly|$3|yes|+OK|"),
        ("config get nope", "*0|+OK|"),
        ("config get", &format!("{}+OK|", arity("config|get"))),
        ("config", &format!("{}+OK|", arity("config"))),
        ("select x", NO_INTEGER),
        ("select 00", NO_INTEGER),
        ("select 16", "-ERR DB index is out of range|+OK|"),
        ("hello +3", "-ERR Protocol version is not an integer or out of range|+OK|"),
        ("auth a b c", "-ERR syntax error|+OK|"),
        ("multi x", &format!("{}+OK|", arity("multi"))),
        ("multi|exec x|exec", &format!("+OK|{aborted}-ERR EXEC without MULTI|+OK|")),
        ("multi|discard x|exec", &format!("+OK|{}{discarded}+OK|", arity("discard"))),
        ("nope 1 2 3 4 5 6 7 8 9", &format!("{unknown} '1' '2' '3' '4' '5' '6' '7' '8' '9' |+OK|")),
        (&format!("nope {long} {long} c"), &format!("{unknown} '{long}' '{}' |+OK|", &long[..25])),
    ];
    exchanges.map(|(sent, got)| (format!("{sent}|quit|").replace('|', "\r\n"), got.to_owned())).into()
}

/// A real Redis, which listens only at a socket in a temporary folder. It is killed when this is dropped.
pub struct RealRedis {
    socket: PathBuf,
    _server: Child,
    _folder: TempDir,
}

impl RealRedis {
    pub async fn start() -> RealRedis {
        let mut server = clients::installed("redis-server", "redis-server", &["--version"]).await;
        let folder = tempfile::tempdir().unwrap();
        let socket = folder.path().join("socket");
        server
            .args(["--port", "0", "--save", "", "--appendonly", "yes", "--logfile", "log", "--unixsocket"])
            .arg(&socket);
        let mut server = server.current_dir(folder.path()).spawn().unwrap();
        while UnixStream::connect(&socket).await.is_err() {
            assert_eq!(server.try_wait().unwrap(), None, "{:?}", std::fs::read_to_string(folder.path().join("log")));
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        RealRedis { socket, _server: server, _folder: folder }
    }

    /// Sends these bytes on a new connection, and returns all that arrives until the server closes it.
    pub async fn exchange(&self, sent: &[u8]) -> Vec<u8> {
        let mut stream = UnixStream::connect(&self.socket).await.unwrap();
        let mut got = Vec::new();
        stream.write_all(sent).await.unwrap();
        stream.read_to_end(&mut got).await.unwrap();
        got
    }
}

#[tokio::test]
async fn a_node_gives_the_replies_of_redis() {
    for (sent, got) in exchanges() {
        let replies = talk(Values::Lists, sent.as_bytes()).await.0;
        // The error for an unknown command goes on after that of Redis.
        let addition = format!("(this store knows {})", known_commands(Values::Lists));
        assert_eq!(replies.replace(&addition, ""), got, "{sent:?}");
    }
    // Redis has no fixed order here.
    let both = talk(Values::Lists, b"config get save appendonly\n").await.0;
    assert_eq!(both, "*4|$10|appendonly|$3|yes|$4|save|$0||");
}

#[tokio::test]
#[ignore = "needs redis-server"]
async fn a_real_redis_gives_the_same_replies() {
    let redis = RealRedis::start().await;
    for (sent, got) in exchanges() {
        let real = String::from_utf8(redis.exchange(sent.as_bytes()).await).unwrap();
        assert_eq!(real.replace("\r\n", "|"), got, "{sent:?}");
    }
}
