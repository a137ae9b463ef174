//! Reads histories from files.
//!
//! Three formats are read, all as other checkers use them: logs of Jepsen's etcd test, about one register
//! ([`register`]); EDN with one map per line, about a map of strings ([`map`]); and Jepsen's own files of transactions,
//! about lists ([`transactions`]). Times are not used; the line number serves as the time in microseconds. Spaces and
//! tabs may be anywhere.

use std::collections::BTreeMap;
use std::fmt;

use crate::edn::{Value, fields};
use crate::history::{Client, History, OperationId};
use crate::objects::{MapInput, MapOutput, RegisterInput, RegisterOutput};
use crate::transactions::{Step, Transactions};

/// What is wrong with a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormatError {
    /// The line, counted from 1. None if the error is about the whole file.
    pub line: Option<usize>,
    /// What is wrong, and what to do about it.
    pub message: String,
}

impl fmt::Display for FormatError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "line {line}: {}", self.message),
            None => write!(f, "{}", self.message),
        }
    }
}

impl std::error::Error for FormatError {}

/// What a line says about an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Type {
    Invoke,
    Ok,
    Fail,
    Info,
}

impl Type {
    fn parse(word: &str) -> Result<Self, String> {
        match word {
            ":invoke" => Ok(Type::Invoke),
            ":ok" => Ok(Type::Ok),
            ":fail" => Ok(Type::Fail),
            ":info" => Ok(Type::Info),
            _ => Err(format!("`{word}` is not one of :invoke, :ok, :fail and :info")),
        }
    }
}

/// A history under construction. Every process has at most one operation in progress.
struct Reader<I, O> {
    history: History<I, O>,
    /// The operation that each process has in progress, and its name.
    under_way: BTreeMap<u64, (OperationId, String)>,
    line: usize,
}

impl<I, O> Reader<I, O> {
    fn new() -> Self {
        Reader { history: History::new(), under_way: BTreeMap::new(), line: 0 }
    }

    fn error(&self, message: String) -> FormatError {
        FormatError { line: Some(self.line), message }
    }

    fn invoke(&mut self, process: u64, name: &str, input: I) -> Result<(), String> {
        if let Some((_, earlier)) = self.under_way.get(&process) {
            return Err(format!(
                "process {process} calls {name} while its {earlier} is still in progress; a process waits for one \
                 operation to end before it calls the next, so give concurrent operations different process numbers"
            ));
        }
        let id = self.history.invoke(self.line as u64, Client(process), input);
        self.under_way.insert(process, (id, name.to_owned()));
        Ok(())
    }

    /// Returns the operation that ends here, which is then no longer in progress.
    fn end(&mut self, process: u64, name: &str) -> Result<OperationId, String> {
        match self.under_way.remove(&process) {
            Some((id, called)) if called == name => Ok(id),
            Some((_, called)) => Err(format!("{name} of process {process} ends, but its last call was {called}")),
            None => Err(format!(
                "{name} of process {process} ends, but the process has no open call; is the line with its :invoke \
                 missing?"
            )),
        }
    }

    fn returned(&mut self, id: OperationId, output: O) {
        self.history.complete(self.line as u64, id, output);
    }

    fn finish(self, expected: &str) -> Result<History<I, O>, FormatError> {
        if self.history.is_empty() {
            let message = format!("there is no operation in it; an operation begins with a line like `{expected}`");
            return Err(FormatError { line: None, message });
        }
        Ok(self.history)
    }
}

/// Reads a log of Jepsen's etcd test: one register, initially nil.
///
/// Lines that matter begin with `INFO  jepsen.util - PROCESS`. Then come `:invoke`, `:ok`, `:fail` or `:info`, the
/// operation and its value: `:read nil`, `:write 3`, `:cas [3 4]`. A failed compare-and-set found a value other than
/// the expected one. A write or compare-and-set with `:info` has an unknown outcome, and so has any operation without
/// an end. A read that failed or timed out has observed nothing. All other lines are skipped.
pub fn register(text: &str) -> Result<History<RegisterInput<i64>, RegisterOutput<i64>>, FormatError> {
    let mut reader = Reader::new();
    for (number, line) in text.lines().enumerate() {
        reader.line = number + 1;
        let words: Vec<&str> = line.split_whitespace().collect();
        if let ["INFO", "jepsen.util", "-", process, kind, operation, value @ ..] = words.as_slice() {
            register_line(&mut reader, process, kind, operation, &value.join(" "))
                .map_err(|message| reader.error(message))?;
        }
    }
    reader.finish("INFO  jepsen.util - 0 :invoke :write 3")
}

fn register_line(
    reader: &mut Reader<RegisterInput<i64>, RegisterOutput<i64>>,
    process: &str,
    kind: &str,
    operation: &str,
    value: &str,
) -> Result<(), String> {
    // A process that is not a number is Jepsen's own, which injects the faults.
    let Ok(process) = process.parse() else { return Ok(()) };
    let kind = Type::parse(kind)?;
    if kind == Type::Invoke {
        let input = match operation {
            ":read" => RegisterInput::Read,
            ":write" => RegisterInput::Write(integer(value)?),
            ":cas" => pair(value).map(|(from, to)| RegisterInput::Cas { from, to })?,
            _ => return Err(format!("`{operation}` is not one of :read, :write and :cas")),
        };
        return reader.invoke(process, operation, input);
    }
    let id = reader.end(process, operation)?;
    match (kind, operation) {
        (Type::Ok, ":read") => {
            let value = if value == "nil" { None } else { Some(integer(value)?) };
            reader.returned(id, RegisterOutput::Value(value));
        }
        (Type::Ok, ":write") => reader.returned(id, RegisterOutput::Written),
        (Type::Ok, _) => reader.returned(id, RegisterOutput::Swapped(true)),
        (Type::Fail, ":cas") if value != ":timed-out" => reader.returned(id, RegisterOutput::Swapped(false)),
        (Type::Fail, _) | (_, ":read") => reader.history.fail(id),
        // The outcome stays unknown.
        _ => {}
    }
    Ok(())
}

fn integer(text: &str) -> Result<i64, String> {
    text.parse().map_err(|_| format!("`{text}` should be a whole number"))
}

/// Parses a pair such as `[3 4]`.
fn pair(text: &str) -> Result<(i64, i64), String> {
    let inner = text.strip_prefix('[').and_then(|text| text.strip_suffix(']'));
    let words: Vec<&str> = inner.unwrap_or_default().split_whitespace().collect();
    match words.as_slice() {
        [from, to] => Ok((integer(from)?, integer(to)?)),
        _ => Err(format!("`{text}` should be two whole numbers in brackets, such as [3 4]")),
    }
}

/// Reads a history of a map of strings, all empty at first.
///
/// A line is `{:process 0, :type :invoke, :f :append, :key "a", :value
/// "x"}`. `:type` is `:invoke`, `:ok`, `:fail` or `:info`. `:f` is `:get`, `:put` or `:append`. The value is a string
/// or nil. Empty lines are skipped. An operation that has no end, or ends with `:info`, has an unknown outcome. An
/// operation that fails had no effect.
pub fn map(text: &str) -> Result<History<MapInput, MapOutput>, FormatError> {
    let mut reader = Reader::new();
    for (number, line) in text.lines().enumerate() {
        reader.line = number + 1;
        if !line.trim().is_empty() {
            map_line(&mut reader, line).map_err(|message| reader.error(message))?;
        }
    }
    reader.finish(r#"{:process 0, :type :invoke, :f :append, :key "a", :value "x"}"#)
}

fn map_line(reader: &mut Reader<MapInput, MapOutput>, line: &str) -> Result<(), String> {
    let fields = fields(line)?;
    let field = |name: &str| {
        let missing = || format!("there is no {name}; a line has :process, :type, :f, :key and :value");
        fields.iter().find(|(key, _)| key == name).map(|(_, value)| value).ok_or_else(missing)
    };
    let process = match field(":process")? {
        Value::Word(word) => word.parse().map_err(|_| format!("the :process `{word}` should be a number"))?,
        value => return Err(format!("the :process {value} should be a number")),
    };
    let kind = Type::parse(field(":type")?.word()?)?;
    let operation = field(":f")?.word()?;
    let key = field(":key")?.string("the :key")?;
    let value = field(":value")?;
    // The key is part of the name, because an end must match its call.
    let name = format!("{operation} of key \"{key}\"");
    if kind == Type::Invoke {
        let input = match operation {
            ":get" => MapInput::Get { key },
            ":put" => MapInput::Put { key, value: value.string("the value of a put")? },
            ":append" => MapInput::Append { key, value: value.string("the value of an append")? },
            _ => return Err(format!("`{operation}` is not one of :get, :put and :append")),
        };
        return reader.invoke(process, &name, input);
    }
    let id = reader.end(process, &name)?;
    match (kind, operation) {
        (Type::Ok, ":get") if *value == Value::Word("nil".to_owned()) => {
            reader.returned(id, MapOutput::Value(String::new()));
        }
        (Type::Ok, ":get") => reader.returned(id, MapOutput::Value(value.string("the result of a get")?)),
        (Type::Ok, _) => reader.returned(id, MapOutput::Done),
        (Type::Fail, _) | (_, ":get") => reader.history.fail(id),
        // The outcome stays unknown.
        _ => {}
    }
    Ok(())
}

/// Reads transactions that append to lists and read them, as Jepsen records them for Elle.
///
/// The file has one map per line, optionally inside a vector:
/// `{:type :ok, :process 3, :value [[:append 7 2] [:r 7 [1 2]]]}`. Only these three fields matter. Without a
/// `:process`, an end belongs to the call on the line before it. In a call, `nil` means "not read yet"; in an end, it
/// means an empty list. A transaction that [failed](History::fail) had no effect; with `:info`, the outcome is unknown.
/// Keys and elements are read as words, and strings lose their quotes.
///
/// Registers are read as well, `[:w 7 2]` and `[:r 7 2]`, if no register is written twice. Each register is then a list
/// that gets one element. A write that is missing from the file counts as made by an unknown client at an unknown time.
pub fn transactions(text: &str) -> Result<Transactions<String, String>, FormatError> {
    let mut registers = Registers::default();
    let history = transactions_behind(&[], text, &mut registers)?;
    let lacking: Vec<_> = registers.read.iter().filter(|(key, _)| !registers.written.contains_key(*key)).collect();
    if lacking.is_empty() { Ok(history) } else { transactions_behind(&lacking, text, &mut Registers::default()) }
}

/// The values that registers have held, by key: those that were read, and those that were written.
#[derive(Default)]
struct Registers {
    read: BTreeMap<String, String>,
    written: BTreeMap<String, String>,
}

/// Reads transactions, after adding the `lacking` writes to registers as transactions with an unknown outcome.
fn transactions_behind(
    lacking: &[(&String, &String)],
    text: &str,
    registers: &mut Registers,
) -> Result<Transactions<String, String>, FormatError> {
    let mut reader = Reader::new();
    for (key, value) in lacking {
        reader.history.invoke(0, Client(u64::MAX), vec![Step::Append((*key).clone(), (*value).clone())]);
    }
    for (number, line) in text.lines().enumerate() {
        reader.line = number + 1;
        // The brackets of the vector come before the first map and after the last.
        let line =
            line.trim().trim_start_matches('[').trim_end_matches(|c: char| c.is_whitespace() || c == ',' || c == ']');
        if !line.is_empty() && !line.starts_with(';') {
            transaction_line(&mut reader, registers, line).map_err(|message| reader.error(message))?;
        }
    }
    reader.finish("{:type :invoke, :process 0, :value [[:append 1 2] [:r 1 nil]]}")
}

type TransactionReader = Reader<Vec<Step<String, String>>, Vec<Vec<String>>>;

fn transaction_line(reader: &mut TransactionReader, registers: &mut Registers, line: &str) -> Result<(), String> {
    const NAME: &str = "a transaction";
    let fields = fields(line)?;
    let field = |name: &str| fields.iter().find(|(key, _)| key == name).map(|(_, value)| value);
    let process = match field(":process") {
        None => 0,
        Some(Value::Word(word)) => match word.parse() {
            Ok(process) => process,
            // Jepsen's own process, which injects the faults, has a name.
            Err(_) => return Ok(()),
        },
        Some(value) => return Err(format!("the :process {value} should be a number")),
    };
    let kind = Type::parse(field(":type").ok_or("there is no :type")?.word()?)?;
    let value = field(":value").ok_or("there is no :value")?;
    let (mut steps, mut reads) = (Vec::new(), Vec::new());
    for step in value.list("the :value")? {
        match step.list("a step")? {
            [operation, key, element] if operation.word()? == ":append" => {
                steps.push(Step::Append(key.name()?, element.name()?));
            }
            [operation, key, value] if operation.word()? == ":w" => {
                let (key, value) = (key.name()?, value.name()?);
                one_value(&mut registers.written, &key, &value)?;
                steps.push(Step::Append(key, value));
            }
            [operation, key, seen] if operation.word()? == ":r" => {
                steps.push(Step::Read(key.name()?));
                reads.push(match seen {
                    Value::Word(nil) if nil == "nil" => Vec::new(),
                    Value::Word(value) => {
                        one_value(&mut registers.read, &key.name()?, value)?;
                        vec![value.clone()]
                    }
                    seen => seen.list("the result of a read")?.iter().map(Value::name).collect::<Result<_, _>>()?,
                });
            }
            _ => return Err(format!("{step} is not one of [:append KEY ELEMENT], [:w KEY VALUE] and [:r KEY LIST]")),
        }
    }
    if kind == Type::Invoke {
        return reader.invoke(process, NAME, steps);
    }
    let id = reader.end(process, NAME)?;
    let called = reader.history.operations()[id.0].input.iter().filter(|step| matches!(step, Step::Read(_))).count();
    match kind {
        Type::Ok if reads.len() != called => {
            return Err(format!("the number of reads is {} here, but {called} in the :invoke", reads.len()));
        }
        Type::Ok => reader.returned(id, reads),
        Type::Fail => reader.history.fail(id),
        _ => {}
    }
    Ok(())
}

/// Refuses a second value for a register: if a register changes, the order of its writes can't be inferred.
fn one_value(values: &mut BTreeMap<String, String>, key: &str, value: &str) -> Result<(), String> {
    let first = values.entry(key.to_owned()).or_insert_with(|| value.to_owned());
    if first == value {
        return Ok(());
    }
    Err(format!(
        "register {key} holds {first} and {value}, but only registers that are written once can be judged; use lists"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Outcome;

    /// A log of these lines, each without what they all begin with.
    fn log(lines: &[&str]) -> String {
        lines.iter().map(|line| format!("INFO  jepsen.util - {line}\n")).collect()
    }

    /// The lines of a map, in short: `0 invoke get k nil`.
    fn edn(lines: &[&str]) -> String {
        let line = |line: &&str| {
            let words: Vec<&str> = line.splitn(5, ' ').collect();
            let [process, kind, f, key, value] = words[..] else { panic!("{line}") };
            format!("{{:process {process}, :type :{kind}, :f :{f}, :key \"{key}\", :value {value}}}\n")
        };
        lines.iter().map(line).collect()
    }

    fn outputs<I, O: Clone>(history: &History<I, O>) -> Vec<Option<O>> {
        history.operations().iter().map(|operation| operation.output().cloned()).collect()
    }

    #[track_caller]
    fn refused<T: fmt::Debug>(read: Result<T, FormatError>, message: &str) {
        let error = read.unwrap_err().to_string();
        assert!(error.starts_with(message), "{error}");
    }

    #[test]
    fn a_log_is_read_with_tabs_or_blanks_and_what_is_not_about_operations_is_passed_over() {
        let text = "INFO  jepsen.core - Worker 3 starting\n".to_owned()
            + &log(&["3\t:invoke\t:read\tnil", "4   :invoke  :cas   [3  4]  ", "4 :ok :cas [3 4]", "3\t:ok\t:read\t4"])
            + "INFO  jepsen.util - :nemesis :info :start nil\n\nbye\n";
        let history = register(&text).unwrap();
        assert_eq!(outputs(&history), [Some(RegisterOutput::Value(Some(4))), Some(RegisterOutput::Swapped(true))]);
        let cas = &history.operations()[1];
        assert_eq!((cas.client, &cas.input), (Client(4), &RegisterInput::Cas { from: 3, to: 4 }));
        assert_eq!((cas.invoked.at_us, cas.returned().unwrap().at_us), (3, 4), "lines stand for time");
    }

    #[test]
    fn what_failed_and_what_timed_out_in_a_log_is_told_apart() {
        let text = log(&[
            "0 :invoke :cas [1 2]",
            "0 :fail :cas [1 2]",
            "0 :invoke :read nil",
            "0 :fail :read :timed-out",
            "0 :invoke :write 1",
            "0 :info :write :timed-out",
            "1 :invoke :cas [1 1]",
            "1 :info :cas :timed-out",
            "2 :invoke :write -7",
        ]);
        let history = register(&text).unwrap();
        let outcomes: Vec<_> = history.operations().iter().map(|operation| operation.outcome.clone()).collect();
        let Outcome::Returned { output: RegisterOutput::Swapped(false), .. } = outcomes[0] else { panic!() };
        assert_eq!(outcomes[1..], [Outcome::Failed, Outcome::Unknown, Outcome::Unknown, Outcome::Unknown]);
        assert_eq!(history.operations()[4].input, RegisterInput::Write(-7));
    }

    #[test]
    fn a_wrong_log_is_refused_with_the_line_and_what_to_do() {
        let read = |lines: &[&str]| register(&log(lines));
        refused(read(&["0 :invoke :write x"]), "line 1: `x` should be a whole number");
        refused(read(&["0 :invoke :cas [1]"]), "line 1: `[1]` should be two whole numbers in brackets, such as [3 4]");
        refused(read(&["0 :invoke :pop 1"]), "line 1: `:pop` is not one of :read, :write and :cas");
        refused(read(&["0 :start :read nil"]), "line 1: `:start` is not one of :invoke, :ok, :fail and :info");
        refused(read(&["0 :ok :read 1"]), "line 1: :read of process 0 ends, but the process has no open call");
        refused(
            read(&["0 :invoke :write 1", "0 :ok :read 1"]),
            "line 2: :read of process 0 ends, but its last call was :write",
        );
        refused(
            read(&["0 :invoke :write 1", "0 :invoke :read nil"]),
            "line 2: process 0 calls :read while its :write is still in progress",
        );
        refused(register("hello\n"), "there is no operation in it; an operation begins with a line like");
    }

    #[test]
    fn a_map_is_read_whatever_the_order_and_the_blanks() {
        let text = "  { :f :append,:type :invoke :process 7, :value \"a, \\\"b\\\" }\", :key \"k\"\t}\r\n\n".to_owned()
            + &edn(&[
                "8 invoke get k nil",
                "8 ok get k nil",
                "7 ok append k \"a\"",
                "8 invoke get k nil",
                "8 ok get k \"x\"",
            ]);
        let history = map(&text).unwrap();
        let append = &history.operations()[0];
        assert_eq!(append.client, Client(7));
        assert_eq!(append.input, MapInput::Append { key: "k".to_owned(), value: "a, \"b\" }".to_owned() });
        let value = |value: &str| Some(MapOutput::Value(value.to_owned()));
        assert_eq!(outputs(&history), [Some(MapOutput::Done), value(""), value("x")]);
    }

    #[test]
    fn what_has_no_end_in_a_map_is_unknown() {
        let text = edn(&["0 invoke put k \"a\"", "0 info put k nil", "1 invoke put k \"b\"", "1 fail put k nil"]);
        let history = map(&(text + &edn(&["2 invoke append k \"c\""]))).unwrap();
        let outcomes: Vec<_> = history.operations().iter().map(|operation| operation.outcome.clone()).collect();
        assert_eq!(outcomes, [Outcome::Unknown, Outcome::Failed, Outcome::Unknown]);
    }

    #[test]
    fn a_wrong_map_is_refused_with_the_line_and_what_to_do() {
        refused(map("0 invoke get k"), "line 1: the line should be a map in braces");
        refused(map("\n{:process 0 :type}"), "line 2: a key has no value");
        refused(map("{:process 0, :type :invoke}"), "line 1: there is no :f; a line has :process, :type, :f");
        refused(map("{:process \"0\"}"), "line 1: the :process \"0\" should be a number");
        refused(map("{:value \"a}"), "line 1: a string has no end: a double quote is missing");
        refused(map("{:value \"\\q\"}"), "line 1: a backslash in a string stands before one of");
        refused(
            map(&edn(&["0 invoke put k nil"])),
            "line 1: the value of a put is `nil`, but should be a string in double",
        );
        refused(map(&edn(&["0 invoke pop k nil"])), "line 1: `:pop` is not one of :get, :put and :append");
        refused(
            map(&edn(&["0 invoke get k nil", "0 ok get j \"\""])),
            "line 2: :get of key \"j\" of process 0 ends, but its last call was :get of key \"k\"",
        );
        refused(map(""), "there is no operation in it");
    }

    #[test]
    fn registers_that_are_written_once_are_lists_of_one_element() {
        let read = |text: &str| transactions(text).map(|history| history.len());
        let two_reads = "{:type :invoke :value [[:r 0 nil] [:r 1 nil]]}\n{:type :ok :value [[:r 0 7] [:r 1 nil]]}";
        assert_eq!(read(two_reads), Ok(2), "somebody must have written 7");
        let written = format!("{{:type :invoke :process 1 :value [[:w 0 7]]}}\n{two_reads}");
        assert_eq!(read(&written), Ok(2));
        let again = format!("{{:type :invoke :process 1 :value [[:w 0 7] [:w 0 8]]}}\n{two_reads}");
        let error = read(&again).expect_err("a register that changes can't be judged").to_string();
        assert!(error.starts_with("line 1: register 0 holds 7 and 8"), "{error}");
    }

    #[test]
    fn a_transaction_that_ends_with_fewer_reads_than_it_began_with_is_refused_with_its_line() {
        let log = "{:type :invoke, :value [[:r 1 nil] [:r 2 nil]]}\n{:type :ok, :value [[:r 1 []]]}";
        let error = transactions(log).expect_err("a read is missing");
        assert_eq!(error.line, Some(2));
        assert_eq!(error.message, "the number of reads is 1 here, but 2 in the :invoke");
    }
}
