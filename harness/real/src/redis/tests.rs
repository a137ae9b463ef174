use std::collections::BTreeMap;

use tokio::sync::mpsc::channel;

use super::*;

/// What a client gets for these bytes, which come a few at a time, from a store in memory; and how many requests that store has seen.
async fn talk(values: Values, sent: &[u8]) -> (String, usize) {
    let (calls, mut called) = channel::<Call>(1);
    let store = async move {
        let (mut strings, mut requests) = (BTreeMap::<String, String>::new(), 0);
        while let Some(Call { operations, found }) = called.recv().await {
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
            requests += 1;
            found.send(read).unwrap();
        }
        requests
    };
    let (client, server) = tokio::io::duplex(7);
    let ((mut from, mut to), mut got) = (tokio::io::split(client), Vec::new());
    let send = async {
        to.write_all(sent).await.ok();
        to.shutdown().await.ok();
    };
    let (requests, ..) = tokio::join!(store, serve(server, values, calls), send, from.read_to_end(&mut got));
    (String::from_utf8(got).unwrap().replace("\r\n", "|"), requests)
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
        "-ERR unknown command 'COMMAND', with args beginning with: 'DOCS' ",
        "-ERR wrong number of arguments for 'get' command",
        "-ERR syntax error",
        "-ERR keys and values of this store are UTF-8 text",
        "*2|$4|save|$0|",
        "+OK|",
    ];
    assert_eq!(talk(Values::Strings, sent).await, (replies.join("|"), 0));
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
    assert_eq!(nested.0, "-ERR Protocol error: expected '$'|");
    assert_eq!(talk(Values::Strings, b"POST / HTTP/1.1\r\nHost: x\r\n\r\nset k v\r\n").await, (String::new(), 0));
    assert!(resp::command(&[b"*1\r\n$9999999\r\n".to_vec(), vec![0; 1 << 20]].concat()).is_err());
}

#[tokio::test]
async fn a_get_that_is_answered_without_a_value_is_not_taken_for_an_empty_one() {
    assert!(talk(Values::Strings, b"get forgotten\n").await.0.starts_with(&format!("-{WRONG}")));
}

#[tokio::test(start_paused = true)]
async fn a_client_is_not_kept_waiting_for_ever() {
    let (calls, _never_read) = channel(1);
    let mut connection = Connection { values: Values::Strings, calls, multi: None };
    let reply = connection.reply(vec![b"get".to_vec(), b"k".to_vec()]).await;
    assert!(matches!(reply, Frame::Error(words) if words.contains("may still take effect")));
}
