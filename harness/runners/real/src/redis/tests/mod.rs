//! Tests of the Redis server in front of a mock key-value store. In the expected replies, `|` stands for `\r\n`.

mod clients;
mod parser;
#[cfg(unix)]
mod real_redis;

use std::collections::BTreeMap;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::io::{AsyncReadExt, ReadBuf};
use tokio::sync::mpsc::{Receiver, channel};

use super::*;

/// A store in memory. It never answers for the key `silent`, and takes a second for `slow`. Returns how many requests it
/// has seen.
async fn store(values: Values, mut called: Receiver<Call>) -> usize {
    let mut strings = BTreeMap::<String, String>::new();
    let mut requests = 0;
    while let Some(Call { operations, mut found }) = called.recv().await {
        requests += 1;
        match operations[0].key() {
            "silent" => found.closed().await,
            "slow" => tokio::time::sleep(Duration::from_secs(1)).await,
            _ => {}
        }
        let mut read = Vec::new();
        for operation in operations {
            let string = strings.entry(operation.key().to_owned()).or_default();
            match operation {
                MapInput::Get { key } if key == "forgotten" => {}
                MapInput::Get { .. } => read.push(string.trim().to_owned()),
                MapInput::Put { value, .. } => *string = value,
                MapInput::Append { value, .. } if values == Values::Lists => *string += &format!("{value} "),
                MapInput::Append { value, .. } => *string += &value,
            }
        }
        found.send(read).ok();
    }
    requests
}

/// Sends these bytes a few at a time. Returns the replies, and how many requests reached the store.
async fn talk(values: Values, sent: &[u8]) -> (String, usize) {
    talk_in_pieces(7, values, sent).await
}

async fn talk_in_pieces(piece_bytes: usize, values: Values, sent: &[u8]) -> (String, usize) {
    let (calls, called) = channel(1);
    let (client, server) = tokio::io::duplex(piece_bytes);
    let (mut from, mut to) = tokio::io::split(client);
    let mut got = Vec::new();
    let send = async {
        to.write_all(sent).await.ok();
        to.shutdown().await.ok();
    };
    let server = serve(server, Connection::new(1, values, calls));
    let (requests, ..) = tokio::join!(store(values, called), server, send, from.read_to_end(&mut got));
    (String::from_utf8(got).unwrap().replace("\r\n", "|"), requests)
}

/// The reply to `HELLO` after its first line.
fn greeting(protocol: u8) -> String {
    format!(
        "$6|server|$10|faultlines|$7|version|$5|7.2.0|$5|proto|:{protocol}|$2|id|:1|\
         $4|mode|$10|standalone|$4|role|$6|master|$7|modules|*0|"
    )
}

#[tokio::test]
async fn a_pipeline_of_arrays_and_lines_is_answered_in_order() {
    let sent =
        "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4\r\na\r\nb\r\nget k\r\n\r\nset k 'ü b'\nAPPEND k c\r\nget none\r\nPING\r\n";
    assert_eq!(talk(Values::Strings, sent.as_bytes()).await.0, "+OK|$4|a|b|+OK|:5|$-1|+PONG|");
}

#[tokio::test]
async fn what_a_store_does_not_know_gets_the_error_of_redis_and_the_connection_goes_on() {
    let sent =
        b"COMMAND DOCS\r\nget\r\nset k v EX 1\r\n*2\r\n$3\r\nGET\r\n$1\r\n\xff\r\nCONFIG GET save\r\nquit\r\nping\r\n";
    let replies = [
        "-ERR unknown command 'COMMAND', with args beginning with: 'DOCS' (this store knows GET, SET, APPEND and DEL)",
        "-ERR wrong number of arguments for 'get' command",
        "-ERR syntax error",
        "-ERR keys and values of this store are UTF-8 text",
        "*2|$4|save|$0|",
        "+OK|",
    ];
    assert_eq!(talk(Values::Strings, sent).await, (replies.join("|"), 0));
}

#[tokio::test]
async fn del_empties_keys_and_counts_those_that_had_a_value() {
    let (replies, _) = talk(Values::Strings, b"set a 1\nset b 2\ndel a none a\nget a\nget b\ndel\n").await;
    assert_eq!(replies, "+OK|+OK|:1|$-1|$1|2|-ERR wrong number of arguments for 'del' command|");
}

#[tokio::test]
async fn what_no_request_can_express_is_refused_with_the_commands_that_exist() {
    for (values, command) in [(Values::Strings, "incr a"), (Values::Strings, "keys *"), (Values::Lists, "del a")] {
        let (reply, requests) = talk(values, format!("{command}\n").as_bytes()).await;
        let end = format!("' (this store knows {})|", known_commands(values));
        assert!(reply.starts_with("-ERR unknown command") && reply.ends_with(&end) && requests == 0, "{reply}");
    }
}

#[tokio::test]
async fn a_store_without_transactions_does_no_part_of_one() {
    let (replies, requests) = talk(Values::Strings, b"multi\nappend a x\nexec\nget a\n").await;
    assert!(replies.starts_with("-ERR unknown command 'MULTI'") && replies.ends_with("errors.|$-1|"), "{replies}");
    assert_eq!(requests, 1);
}

#[tokio::test]
async fn a_transaction_is_one_request() {
    let sent = b"multi\nappend a 1\nappend a 2\nping\nget a\nget b\nexec\n";
    let replies = format!("+OK|{}*5|:1|:2|+PONG|$3|1 2|$-1|", "+QUEUED|".repeat(5));
    assert_eq!(talk(Values::Lists, sent).await, (replies, 1));
}

#[tokio::test]
async fn a_transaction_with_an_error_or_too_long_for_the_contract_never_reaches_the_store() {
    for commands in ["append a one\n", "set a 1\n", &"append a 1\n".repeat(7)] {
        let (replies, requests) = talk(Values::Lists, format!("multi\nget a\n{commands}exec\nexec\n").as_bytes()).await;
        assert!(replies.ends_with("previous errors.|-ERR EXEC without MULTI|") && requests == 0, "{replies}");
    }
}

#[tokio::test]
async fn what_is_not_the_protocol_ends_the_connection() {
    let nested = talk(Values::Strings, &b"*1\r\n".repeat(1_000)).await;
    assert_eq!(nested.0, "-ERR Protocol error: expected '$', got '*'|");
    assert_eq!(talk(Values::Strings, b"POST / HTTP/1.1\r\nHost: x\r\n\r\nset k v\r\n").await, (String::new(), 0));
}

#[tokio::test]
async fn a_get_that_is_answered_without_a_value_is_not_taken_for_an_empty_one() {
    assert!(talk(Values::Strings, b"get forgotten\n").await.0.starts_with(&format!("-{WRONG_ANSWER_PREFIX}")));
}

#[tokio::test]
async fn hello_changes_the_version_of_the_replies_and_changes_it_back() {
    let asked = "get none\nconfig get save\ninfo cluster\n";
    let sent = format!("hello 3\n{asked}hello\nhello 2\n{asked}");
    let replies = [
        format!("%7|{}_|%1|$4|save|$0||=34|txt:# Cluster|cluster_enabled:0||", greeting(3)),
        format!("%7|{}", greeting(3)),
        format!("*14|{}$-1|*2|$4|save|$0||$30|# Cluster|cluster_enabled:0||", greeting(2)),
    ];
    assert_eq!(talk(Values::Strings, sent.as_bytes()).await, (replies.concat(), 2));
}

#[tokio::test]
async fn a_hello_that_is_refused_changes_nothing() {
    for (hello, error) in [
        ("hello 4", "-NOPROTO "),
        ("hello three", "-ERR Protocol version is not an integer"),
        ("hello 3 setname ann auth joe secret", "-WRONGPASS "),
        ("hello 3 setname 'a b'", "-ERR Client names cannot"),
        ("hello 3 setname", "-ERR Syntax error in HELLO option 'setname'"),
        ("multi\nhello 3 setname ann\ndiscard", "+OK|-ERR Command not allowed inside a transaction"),
    ] {
        let (replies, _) = talk(Values::Lists, format!("{hello}\nclient getname\n").as_bytes()).await;
        assert!(replies.starts_with(error) && replies.ends_with("|$-1|"), "{hello}: {replies}");
    }
}

/// The commands are those of `initConn` in go-redis 9, with a name and a password among its options.
#[tokio::test]
async fn a_client_may_say_who_it_is_but_is_promised_no_notifications() {
    let sent = b"hello 3 auth default secret setname ann\nclient getname\nclient setname joe\n\
        client maint_notifications on moving-endpoint-type none\n\
        client setinfo LIB-NAME go-redis(,go1.24.4)\nclient setinfo LIB-VER 9.16.0\nclient getname\nclient id\n";
    let unknown = "-ERR unknown subcommand 'maint_notifications'. Try ID, GETNAME, SETNAME or SETINFO.";
    let replies = format!("%7|{}$3|ann|+OK|{unknown}|+OK|+OK|$3|joe|:1|", greeting(3));
    assert_eq!(talk(Values::Strings, sent).await, (replies, 0));
}

#[tokio::test]
async fn a_transaction_does_not_grow_for_ever() {
    let sent = format!("multi\n{}exec\n", "ping\n".repeat(MAX_QUEUED + 1));
    let (replies, _) = talk(Values::Lists, sent.as_bytes()).await;
    assert!(replies.contains("+QUEUED|-ERR a transaction has at most 1000 commands|-EXECABORT"), "{replies}");
}

#[tokio::test(start_paused = true)]
async fn a_client_gets_an_error_that_it_does_not_retry_before_its_own_timeout() {
    for (library, seconds) in [("ioredis", 10.0), ("redis-py(django)", 4.0), ("go-redis(,go1.24.4)", 2.5)] {
        let sent = format!("client setinfo lib-name {library}\nappend silent x\n");
        let begun = Instant::now();
        let replies = format!("+OK|-ERR no answer within {seconds} s; the command may still take effect|");
        assert_eq!(talk(Values::Strings, sent.as_bytes()).await, (replies, 1));
        assert_eq!(begun.elapsed(), Duration::from_secs_f64(seconds), "on the paused clock");
    }
}

#[tokio::test(start_paused = true)]
async fn a_pipeline_is_cut_short_only_for_a_client_that_waits_for_it_as_a_whole() {
    let sent = |library| format!("client setinfo lib-name {library}\n{}", "set slow x\n".repeat(5)).into_bytes();
    assert_eq!(talk_in_pieces(999, Values::Strings, &sent("redis-py")).await, ("+OK|".repeat(6), 5));
    let not_done = "-ERR not done: its pipeline has taken more than 2.5 s. Send it again|".repeat(2);
    let replies = format!("+OK|+OK|+OK|-ERR no answer within 2.5 s; the command may still take effect|{not_done}");
    assert_eq!(talk_in_pieces(999, Values::Strings, &sent("go-redis")).await, (replies, 3));
}

#[tokio::test(start_paused = true)]
async fn a_reply_does_not_wait_for_the_rest_of_its_pipeline() {
    let (calls, _never_read) = channel(1);
    let (mut client, server) = tokio::io::duplex(999);
    tokio::spawn(serve(server, Connection::new(1, Values::Strings, calls)));
    client.write_all(b"ping\nget k\n").await.unwrap();
    let mut got = Vec::with_capacity(999);
    client.read_buf(&mut got).await.unwrap();
    assert_eq!(got, b"+PONG\r\n");
}

/// The end of a stream whose peer has reset the connection.
struct Reset;

impl AsyncRead for Reset {
    fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, _: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()))
    }
}

/// Returns how many requests reach the store from a client that has sent this stream, and has closed its connection.
async fn requests_of_a_closed_connection(values: Values, sent: impl AsyncRead) -> usize {
    let (calls, called) = channel(1);
    let (_, closed) = tokio::io::duplex(1);
    let server = serve(tokio::io::join(sent, closed), Connection::new(1, values, calls));
    tokio::join!(store(values, called), server).0
}

#[tokio::test]
async fn a_pipeline_is_finished_when_its_replies_cannot_be_sent() {
    // It is longer than the buffer, so some of it is read only after the first reply has failed.
    let sent = format!("{}{}", "ping\n".repeat(10_000), "set k v\n".repeat(10));
    assert_eq!(requests_of_a_closed_connection(Values::Strings, sent.as_bytes()).await, 10);
}

#[tokio::test]
async fn after_a_reset_the_complete_commands_and_transactions_are_finished() {
    let sent = b"set a 1\nset b 2\nset c 3\nset d cut";
    assert_eq!(requests_of_a_closed_connection(Values::Strings, sent.chain(Reset)).await, 3);
    let sent = b"append a 1\nmulti\nappend a 2\nexec\nmulti\nappend a 3\n";
    assert_eq!(requests_of_a_closed_connection(Values::Lists, sent.chain(Reset)).await, 2);
}

/// A connection to a store that is not ready for any call yet, and the calls.
fn connection_before_a_busy_store(values: Values) -> (tokio::io::DuplexStream, Receiver<Call>) {
    let (calls, called) = channel(1);
    let (client, server) = tokio::io::duplex(1 << 16);
    tokio::spawn(serve(server, Connection::new(1, values, calls)));
    (client, called)
}

/// Whether all bytes are taken before the first command has timed out.
async fn is_read_ahead(client: &mut tokio::io::DuplexStream, bytes: &[u8]) -> bool {
    timeout(Duration::from_secs(1), client.write_all(bytes)).await.is_ok()
}

/// More commands than may wait, each of 1,000,000 bytes; and how many they are.
fn too_many_commands() -> (String, usize) {
    let count = MAX_WAITING_BYTES / 1_000_000 + 3;
    (format!("*2\r\n$6\r\nselect\r\n$1000000\r\n{}\r\n", "x".repeat(1_000_000)).repeat(count), count)
}

#[tokio::test(start_paused = true)]
async fn a_pipeline_is_read_while_its_first_command_waits_but_not_without_bound() {
    let (mut client, _called) = connection_before_a_busy_store(Values::Strings);
    assert!(is_read_ahead(&mut client, "set k v\n".repeat(50_000).as_bytes()).await);
    assert!(!is_read_ahead(&mut client, too_many_commands().0.as_bytes()).await);
}

#[tokio::test(start_paused = true)]
async fn a_client_that_would_repeat_its_pipeline_is_refused_what_has_no_room_and_all_of_that_transaction() {
    let (mut client, called) = connection_before_a_busy_store(Values::Lists);
    let (filler, count) = too_many_commands();
    let sent = format!("client setinfo lib-name redis-py\nappend a 1\nmulti\nappend a 2\n{filler}");
    assert!(is_read_ahead(&mut client, sent.as_bytes()).await);
    tokio::spawn(store(Values::Lists, called));
    let mut client = tokio::io::BufReader::new(client);
    let mut replies = String::new();
    for _ in 0..4 + count {
        tokio::io::AsyncBufReadExt::read_line(&mut client, &mut replies).await.unwrap();
    }
    let refusal = "-ERR not done: 64 MiB of commands wait before it. Send shorter pipelines\r\n";
    assert!(replies.starts_with("+OK\r\n:1\r\n+OK\r\n+QUEUED\r\n") && replies.ends_with(refusal), "{replies}");
    client.write_all(b"append a 3\nexec\n").await.unwrap();
    let mut refusals = vec![0; 2 * refusal.len()];
    client.read_exact(&mut refusals).await.unwrap();
    assert_eq!(refusals, refusal.repeat(2).as_bytes());
    client.write_all(b"get a\nquit\n").await.unwrap();
    replies.clear();
    client.read_to_string(&mut replies).await.unwrap();
    assert_eq!(replies, "$1\r\n1\r\n+OK\r\n");
}
