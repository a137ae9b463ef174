//! Tests of the parser of Redis commands: examples, limits, properties on random input, and a comparison with a real
//! Redis.

use rand::SeedableRng;
use rand::seq::IndexedRandom;
use sim::Random;

use crate::redis::inline::split;
use crate::redis::requests::{MAX_BYTES, Malformed, Requests, Words};
use crate::redis::resp::{self, Frame};

/// Fragments that are special in an inline command, or only in a shell. Repeated ones are drawn more often.
const IN_LINES: [&str; 24] = [
    " ", " ", " ", "\t", "\r", "\x0b", "\x0c", "\"", "\" ", "'", "' ", "\\", "\\", "\\x", "4", "fF", "a", "b", "n",
    "r", "t", "#", "$", "ü",
];

/// Fragments that are special in a RESP array.
const IN_ARRAYS: [&str; 14] =
    ["*", "$", "\r\n", "\r\n", "\n", "0", "1", "-1", "18446744073709551615", "*2\r\n", "$1\r\n", "$0\r\n", "\0", ":"];

fn up_to(max: usize, random: &mut Random) -> usize {
    *(0..=max).collect::<Vec<_>>().choose(random).unwrap()
}

fn random_concatenation(parts: &[&str], random: &mut Random) -> Vec<u8> {
    (0..up_to(12, random)).flat_map(|_| parts.choose(random).unwrap().bytes()).collect()
}

/// The commands in these bytes, which arrive in pieces of this size, and the error that ends them.
fn parse(bytes: &[u8], piece_bytes: usize) -> (Vec<Words>, Option<Malformed>) {
    let mut requests = Requests::default();
    let mut commands = Vec::new();
    for piece in bytes.chunks(piece_bytes) {
        requests.push(piece);
        loop {
            match requests.pop() {
                Ok(Some(words)) => commands.push(words),
                Ok(None) => break,
                Err(why) => return (commands, Some(why)),
            }
        }
    }
    (commands, None)
}

fn array(words: &[Vec<u8>]) -> Vec<u8> {
    let mut bytes = Vec::new();
    resp::put(&Frame::Array(words.iter().cloned().map(Frame::BulkString).collect()), &mut bytes);
    bytes
}

#[test]
fn a_line_is_split_as_redis_does_and_not_as_the_shell_does() {
    for (line, words) in [
        ("SET k #1", &["SET", "k", "#1"][..]),
        (r"a\b c\ d", &[r"a\b", r"c\", "d"]),
        (r#""a\tb\x41\x4\"\q" """#, &["a\tbAx4\"q", ""]),
        (r"'it\'s\n' a'b c'", &[r"it's\n", "ab c"]),
        (" \t\r", &[]),
    ] {
        assert_eq!(split(line.as_bytes()).unwrap(), words.iter().map(|word| word.as_bytes()).collect::<Vec<_>>());
    }
    for line in ["\"a\"b", "'a''b'", "it's", "\"a\\\""] {
        assert_eq!(split(line.as_bytes()), None, "{line}");
    }
}

#[test]
fn a_command_is_read_up_to_its_limit_and_refused_one_byte_later() {
    let line = |length: usize| [vec![b'x'; length - 1], vec![b'\n']].concat();
    let string = |length: usize| array(&[vec![b'x'; length - "*1\r\n$1048560\r\n\r\n".len()]]);
    for command in [line, string] {
        let (commands, error) = parse(&command(MAX_BYTES).repeat(2), 5_000);
        assert_eq!((commands.len(), error), (2, None));
        assert_eq!(parse(&command(MAX_BYTES + 1), 5_000), (Vec::new(), Some(Malformed::TooLong)));
    }
}

#[test]
fn what_can_never_become_a_command_is_refused_without_waiting_for_more() {
    for (bytes, why) in [
        ("*1\r\n$2000000\r\n", Malformed::TooLong),
        ("*1\r\n$18446744073709551615\r\n", Malformed::Length),
        ("*2147483647\r\n", Malformed::TooLong),
        (&"x".repeat(MAX_BYTES), Malformed::TooLong),
        ("*x\r\n", Malformed::Count),
        ("*1\r\n$-1\r\n", Malformed::Length),
        ("*1\r\n*1\r\n", Malformed::NoString(b'*')),
    ] {
        assert_eq!(parse(bytes.as_bytes(), 5_000).1, Some(why), "{bytes:.30}");
    }
}

#[test]
fn no_bytes_cause_a_panic_and_it_does_not_matter_in_which_pieces_they_arrive() {
    let mut random = Random::seed_from_u64(1);
    let parts = [&IN_LINES[..], &IN_ARRAYS, &IN_ARRAYS].concat();
    let mut commands = 0;
    let mut errors = 0;
    for _ in 0..5_000 {
        let bytes = [
            random_concatenation(&IN_ARRAYS, &mut random),
            random_concatenation(&parts, &mut random),
            random_concatenation(&parts, &mut random),
        ]
        .concat();
        let whole = parse(&bytes, usize::MAX);
        assert_eq!(parse(&bytes, 1 + up_to(6, &mut random)), whole, "{}", bytes.escape_ascii());
        commands += whole.0.len();
        errors += usize::from(whole.1.is_some());
    }
    assert!(commands > 1_000 && errors > 1_000, "{commands} commands, {errors} errors");
}

#[test]
fn what_is_printed_as_an_array_or_as_a_line_is_read_back() {
    let mut random = Random::seed_from_u64(2);
    let parts = [&IN_LINES[..], &IN_ARRAYS].concat();
    for _ in 0..1_000 {
        let words: Words = (0..up_to(4, &mut random)).map(|_| random_concatenation(&parts, &mut random)).collect();
        let quoted: Vec<String> = words.iter().map(|word| format!("\"{}\"", word.escape_ascii())).collect();
        let bytes = [array(&words), quoted.join(" ").into_bytes(), b"\r\n".to_vec()].concat();
        assert_eq!(parse(&bytes, 1 + up_to(20, &mut random)), (vec![words.clone(), words], None));
    }
}

#[cfg(unix)]
#[tokio::test]
#[ignore = "needs redis-server"]
async fn a_real_redis_finds_the_same_words_in_each_line() {
    let redis = super::real_redis::RealRedis::start().await;
    let mut random = Random::seed_from_u64(3);
    for key in 0..2_000 {
        let opening = ["", "\"", "'"][key % 3];
        let line =
            [b"first ", opening.as_bytes(), &random_concatenation(&IN_LINES, &mut random), opening.as_bytes()].concat();
        let before = format!("RPUSH {key} ");
        let after = format!("\nLRANGE {key} 0 -1\nQUIT\n");
        let got = redis.exchange(&[before.as_bytes(), &line, after.as_bytes()].concat()).await;
        let expected = match split(&line) {
            Some(words) => [format!(":{}\r\n", words.len()).as_bytes(), &array(&words), b"+OK\r\n"].concat(),
            None => format!("-ERR Protocol error: {}\r\n", Malformed::Quotes).into_bytes(),
        };
        assert_eq!(got.escape_ascii().to_string(), expected.escape_ascii().to_string(), "{}", line.escape_ascii());
    }
}
