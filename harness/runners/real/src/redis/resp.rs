//! Replies as bytes, in the second and the third version of the protocol of Redis (RESP2 and RESP3). A load, which is a
//! client, needs only RESP2, and has the frames of a library for that.

use redis_protocol::resp2::decode::decode;
use redis_protocol::resp2::encode::encode;
pub use redis_protocol::resp2::types::OwnedFrame as Frame;
use redis_protocol::resp2::types::Resp2Frame;

const MAX_QUOTED_BYTES: usize = 128;

/// A version of the protocol. Each connection begins with the second, and may change with `HELLO`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Protocol {
    #[default]
    Resp2 = 2,
    Resp3 = 3,
}

/// The reply to a command, in either version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    Status(&'static str),
    Error(String),
    Integer(u64),
    Bulk(Vec<u8>),
    /// Lines that `redis-cli` shows as they are, without quotes.
    Verbatim(String),
    Nil,
    Array(Vec<Reply>),
    Map(Vec<(String, Reply)>),
}

impl Reply {
    pub const OK: Reply = Reply::Status("OK");

    pub fn text(text: &str) -> Reply {
        Reply::Bulk(text.as_bytes().to_vec())
    }

    pub fn error(text: &str) -> Reply {
        Reply::Error(text.to_owned())
    }

    pub fn map<const N: usize>(pairs: [(&str, Reply); N]) -> Reply {
        Reply::Map(pairs.map(|(key, value)| (key.to_owned(), value)).into())
    }

    /// Adds the reply to what is to be sent.
    pub fn put(&self, protocol: Protocol, bytes: &mut Vec<u8>) {
        match (self, protocol) {
            (Reply::Status(text), _) => line(&format!("+{text}"), bytes),
            // An error is one line, whatever a client has put into the words that it quotes.
            (Reply::Error(text), _) => line(&format!("-{}", text.replace(['\r', '\n'], " ")), bytes),
            (Reply::Integer(number), _) => line(&format!(":{number}"), bytes),
            (Reply::Bulk(string), _) => length_prefixed('$', string, bytes),
            (Reply::Verbatim(text), Protocol::Resp2) => length_prefixed('$', text.as_bytes(), bytes),
            (Reply::Verbatim(text), Protocol::Resp3) => length_prefixed('=', format!("txt:{text}").as_bytes(), bytes),
            (Reply::Nil, Protocol::Resp2) => line("$-1", bytes),
            (Reply::Nil, Protocol::Resp3) => line("_", bytes),
            (Reply::Array(replies), _) => {
                line(&format!("*{}", replies.len()), bytes);
                replies.iter().for_each(|reply| reply.put(protocol, bytes));
            }
            (Reply::Map(pairs), _) => {
                match protocol {
                    Protocol::Resp2 => line(&format!("*{}", 2 * pairs.len()), bytes),
                    Protocol::Resp3 => line(&format!("%{}", pairs.len()), bytes),
                }
                for (key, value) in pairs {
                    length_prefixed('$', key.as_bytes(), bytes);
                    value.put(protocol, bytes);
                }
            }
        }
    }
}

fn line(text: &str, bytes: &mut Vec<u8>) {
    bytes.extend_from_slice(text.as_bytes());
    bytes.extend_from_slice(b"\r\n");
}

fn length_prefixed(kind: char, string: &[u8], bytes: &mut Vec<u8>) {
    line(&format!("{kind}{}", string.len()), bytes);
    bytes.extend_from_slice(string);
    bytes.extend_from_slice(b"\r\n");
}

/// A client's word for an error, as far as Redis quotes one.
pub fn quoted(word: &[u8]) -> String {
    format!("'{}'", String::from_utf8_lossy(&word[..word.len().min(MAX_QUOTED_BYTES)]))
}

/// The error for a command that the server does not have. Redis quotes the first 128 bytes of its arguments.
pub fn unknown_command(name: &[u8], arguments: &[Vec<u8>]) -> String {
    let mut shown = String::new();
    for word in arguments {
        let Some(room @ 1..) = MAX_QUOTED_BYTES.checked_sub(shown.len()) else { break };
        shown += &(quoted(&word[..word.len().min(room)]) + " ");
    }
    format!("ERR unknown command {}, with args beginning with: {shown}", quoted(name))
}

/// The first reply in these bytes and its length; `None` if it is still incomplete.
pub fn reply(bytes: &[u8]) -> Option<(Frame, usize)> {
    decode(bytes).expect("the replies are our own")
}

/// Adds a frame to what is to be sent.
pub fn put(frame: &Frame, bytes: &mut Vec<u8>) {
    let begin = bytes.len();
    bytes.resize(begin + frame.encode_len(false), 0);
    let length = encode(&mut bytes[begin..], frame, false).expect("there is room for it");
    bytes.truncate(begin + length);
}

pub fn bulk(text: &str) -> Frame {
    Frame::BulkString(text.as_bytes().to_vec())
}
