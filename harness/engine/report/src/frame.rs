//! The protocol in which a grading process reports progress and results to the process that supervises it (the
//! *watcher*).
//!
//! Frames share standard output with whatever the learner prints. It is the only pipe that every platform hands to a
//! child without `unsafe`, and it keeps a `println!` next to the check it belongs to. A frame is a line that starts
//! with a marker and a random nonce from the watcher. All other bytes are the learner's. A frame starts on its own line
//! even after a `print!` without a line break: the writer puts a line break before every frame, and the decoder removes
//! it again.
//!
//! Any text in a frame may quote the learner's code: a panic, a value, an error. The decoder [sanitizes](sanitize) them
//! all, so a command can print whatever a frame has.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::coverage::Searched;
use crate::note::Note;
use crate::play::Answer;
use crate::probe::{Flaw, Probe};
use crate::terminal::{is_unsafe, sanitize};
use crate::text::Text;
use crate::verdict::CheckResult;

/// The environment variable that carries the nonce. Setting it turns frames on.
pub const NONCE_ENV: &str = "FAULTLINES_FRAMES";

const MARK: char = '\u{1e}';

/// One message from the grading process to its watcher.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Frame {
    /// The process is up.
    Hello {
        /// Why its verdicts could differ from those of other builds, if it was built with the wrong settings.
        misbuilt: Option<String>,
    },
    /// A check begins.
    Started {
        /// The check's exercise, or the name under which the exercise was compiled as a guest.
        exercise: String,
        /// The check's name.
        check: String,
    },
    /// A check is alive; sent every now and then.
    Progress {
        /// Schedules run so far.
        schedules: u64,
        /// Global states of small clusters explored so far.
        situations: u64,
    },
    /// A run is taking long, but the learner's code has returned control since the last frame.
    Heartbeat,
    /// The run that will be reported begins. Only what is printed from here on belongs to the story.
    Story,
    /// All runs of a check are over. The remaining time is spent on drawing, and does not count against the learner.
    Drawing,
    /// A remark about the exercise that changes no verdict.
    Note(Note),
    /// There can be no verdict, for a reason outside the learner's code, such as a process that the system would not
    /// start. The grading process ends.
    Fault(String),
    /// The result of a play, or why it is refused.
    Played(Result<Box<Answer>, String>),
    /// The result of one scenario (a generator of schedules) of the current check, run alone.
    Probed(Probe),
    /// A rule that the story of the last check breaks.
    Flawed(Flaw),
    /// The run that is replayed, as the source of a `#[test]`.
    Test(String),
    /// A check ends.
    Finished(Box<CheckResult>),
    /// All requested work is done, so the exit that follows is expected.
    Done,
}

impl Frame {
    /// The bytes to write.
    pub fn encode(&self, nonce: &str) -> String {
        encode(self, nonce)
    }
}

/// A frame that a grading process sends only if its watcher has asked for that kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum OptionalFrame {
    /// A search of the current check has found no failure. The flag `--coverage` asks for it.
    Searched(Searched),
    /// The current check has failed, and a shorter run is looked for. This result stands if the process ends before it
    /// has reported another. The flag `--short` asks for it.
    Failed(Box<CheckResult>),
    /// The diagram of a replayed run that keeps its promise. The flag `--draw` asks for it.
    Drawn(Text),
    /// The current check has failed, and its story is about to be drawn. This result has no drawings and no page. It
    /// stands if the process ends before it has reported another. The flag `--verdict-first` asks for it.
    Undrawn(Box<CheckResult>),
    /// A long run has advanced since the last frame. It follows a [`Frame::Heartbeat`]. The flag `--verdict-first` asks
    /// for it.
    Advanced(Advance),
    /// The code under test has not returned control for a moment, and this sentence says where it is. It holds until the
    /// next [`Frame`]. The flag `--verdict-first` asks for it.
    Stalled(String),
    /// The result of a run that earns no points. The flag `--ungraded` asks for it.
    Ungraded(crate::ungraded::Response),
    /// Like [`Stalled`](OptionalFrame::Stalled), with more detail. The flag `--narrate` asks for it instead.
    Stuck(Stuck),
}

/// Where the code under test is when it does not return control.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Stuck {
    /// What kind of code it is.
    pub code: CodeKind,
    /// The call and its input, in sentences; empty if they are not known.
    pub place: String,
    /// The token of the run, if it has one.
    pub token: Option<String>,
}

impl Stuck {
    /// A place in a run.
    pub fn new(code: CodeKind, place: String, token: Option<String>) -> Self {
        Stuck { code, place, token }
    }
}

/// The kinds of code under test. Each has its own ways to hang.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CodeKind {
    /// A handler of a node.
    Handler,
    /// A plain function.
    Function,
    /// Async code, or code of which nothing is known.
    Other,
}

/// How far a long run has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Advance {
    /// Its virtual time; 0 in a world without time.
    pub now_ms: u64,
    /// At how many instants the tasks of async code have woken up.
    pub wake_ups: u64,
    /// How many timers of nodes have fired.
    #[serde(default)]
    pub timers: u64,
    /// A virtual time that the run has to reach; 0 if none is known.
    #[serde(default)]
    pub goal_ms: u64,
}

impl Advance {
    /// The position of a run.
    pub fn new(now_ms: u64, wake_ups: u64) -> Self {
        Advance { now_ms, wake_ups, timers: 0, goal_ms: 0 }
    }
}

impl OptionalFrame {
    /// Replaces the contents of `buffer` by the bytes to write. It allocates nothing if the buffer has room.
    pub fn encode_into(&self, nonce: &str, buffer: &mut Vec<u8>) {
        buffer.clear();
        encode_into(self, nonce, buffer);
    }

    /// The bytes to write.
    pub fn encode(&self, nonce: &str) -> String {
        encode(self, nonce)
    }
}

fn encode(frame: &impl Serialize, nonce: &str) -> String {
    let mut buffer = Vec::new();
    encode_into(frame, nonce, &mut buffer);
    String::from_utf8(buffer).expect("JSON is UTF-8")
}

fn encode_into(frame: &impl Serialize, nonce: &str, buffer: &mut Vec<u8>) {
    use std::io::Write as _;
    write!(buffer, "\n{MARK}{nonce} ").expect("a vector takes all bytes");
    serde_json::to_writer(&mut *buffer, frame).expect("frames have only string keys");
    buffer.push(b'\n');
}

/// One line read from a grading process.
#[derive(Clone, Debug, PartialEq)]
pub enum Line {
    /// A frame.
    Frame(Frame),
    /// Something that the learner's code printed.
    Printed(String),
}

/// Decodes the output of a grading process, line by line.
#[derive(Debug)]
pub struct Decoder {
    prefix: String,
    held_blank: bool,
}

impl Decoder {
    /// A decoder for the process that was started with `nonce`.
    pub fn new(nonce: &str) -> Self {
        Decoder { prefix: format!("{MARK}{nonce} "), held_blank: false }
    }

    /// Decodes one line if it is an optional frame. Otherwise the line is for [`line`](Decoder::line).
    pub fn optional_frame(&mut self, line: &str) -> Option<OptionalFrame> {
        let frame = line.strip_prefix(&self.prefix).and_then(sanitized_frame)?;
        self.held_blank = false;
        Some(frame)
    }

    /// Decodes one line (without its line break). Returns nothing, one line, or an empty line that was held back
    /// followed by one line.
    pub fn line(&mut self, line: &str) -> Vec<Line> {
        if let Some(frame) = line.strip_prefix(&self.prefix).and_then(sanitized_frame) {
            self.held_blank = false;
            return vec![Line::Frame(frame)];
        }
        let mut lines = Vec::new();
        if std::mem::replace(&mut self.held_blank, line.is_empty()) {
            lines.push(Line::Printed(String::new()));
        }
        if !line.is_empty() {
            lines.push(Line::Printed(line.to_owned()));
        }
        lines
    }
}

fn sanitized_frame<F: DeserializeOwned>(json: &str) -> Option<F> {
    let mut value = serde_json::from_str(json).ok()?;
    sanitize_texts(&mut value);
    serde_json::from_value(value).ok()
}

fn sanitize_texts(value: &mut Value) {
    match value {
        Value::String(text) if text.contains(is_unsafe) => *text = sanitize(text),
        Value::Array(items) => items.iter_mut().for_each(sanitize_texts),
        Value::Object(fields) => fields.values_mut().for_each(sanitize_texts),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{CheckStatus, Counterexample};

    fn decode(bytes: &str) -> Vec<Line> {
        let mut decoder = Decoder::new("n0");
        bytes.lines().flat_map(|line| decoder.line(line)).collect()
    }

    #[test]
    fn a_frame_after_a_print_without_line_break_is_found() {
        let bytes = format!("hello{}", Frame::Done.encode("n0"));
        assert_eq!(decode(&bytes), [Line::Printed("hello".into()), Line::Frame(Frame::Done)]);
    }

    #[test]
    fn the_line_break_before_a_frame_is_not_the_learners() {
        let bytes = format!("hello\n{}bye\n", Frame::Done.encode("n0"));
        let expected = [Line::Printed("hello".into()), Line::Frame(Frame::Done), Line::Printed("bye".into())];
        assert_eq!(decode(&bytes), expected);
    }

    #[test]
    fn empty_lines_of_the_learner_survive() {
        let expected = [Line::Printed("a".into()), Line::Printed(String::new()), Line::Printed("b".into())];
        assert_eq!(decode("a\n\nb\n"), expected);
    }

    #[test]
    fn no_text_of_a_frame_has_escape_codes() {
        let frames = |text: &str| {
            let story = Counterexample {
                happened: text.to_owned(),
                expected: text.to_owned(),
                fine_print: Some(text.to_owned()),
                actual: text.to_owned(),
                schedule: vec![text.to_owned()],
                entries_before: 1,
                diagram: Text::plain(text),
                intervals: None,
                lesson: String::new(),
                screen: crate::Screen { held: Text::plain(text), ..Default::default() },
            };
            let result = CheckResult::new("check", CheckStatus::Panicked, text);
            let result = CheckResult { counterexample: Some(story), schedules: u64::MAX, ..result };
            [Frame::Finished(Box::new(result)), Frame::Note(text.into()), Frame::Played(Err(text.to_owned()))]
        };
        let sent = frames("a\u{1b}[2Jb\u{9b}\u{202e}").map(|frame| frame.encode("n0")).concat();
        assert_eq!(decode(&sent), frames("ab\u{fffd}\u{fffd}").map(Line::Frame));
    }

    #[test]
    fn an_optional_frame_is_told_from_other_frames_and_leaves_no_empty_line() {
        let frame = OptionalFrame::Searched(Searched::new("check", "late", [crate::coverage::Gap::Rounds].into()));
        let mut decoder = Decoder::new("n0");
        assert_eq!(decoder.optional_frame(Frame::Done.encode("n0").trim()), None);
        assert_eq!(decoder.optional_frame(frame.encode("n1").trim()), None);
        assert_eq!(decoder.line(""), []);
        assert_eq!(decoder.optional_frame(frame.encode("n0").trim()), Some(frame));
        assert_eq!(decoder.line("bye"), [Line::Printed("bye".into())]);
    }

    #[test]
    fn a_frame_with_another_nonce_is_only_print() {
        assert!(matches!(&decode(&Frame::Done.encode("n1"))[..], [.., Line::Printed(_)]));
    }
}
