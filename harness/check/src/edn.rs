//! Reads one line of EDN, the notation of Jepsen's histories. An error says what is wrong with the line.

use std::fmt;

/// A value in a line of EDN, as far as it is needed here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A keyword, a number, nil.
    Word(String),
    Text(String),
    List(Vec<Value>),
}

impl Value {
    /// The text of a keyword, a number or nil.
    pub fn word(&self) -> Result<&str, String> {
        match self {
            Value::Word(word) => Ok(word),
            _ => Err(format!("{self} should be a keyword such as :invoke, without quotes")),
        }
    }

    /// A keyword, a number or a string, as it is written, without the quotes.
    pub fn name(&self) -> Result<String, String> {
        match self {
            Value::Word(name) | Value::Text(name) => Ok(name.clone()),
            Value::List(_) => Err(format!("{self} should be a number or a string")),
        }
    }

    /// The elements of a vector. `what` names the value in an error.
    pub fn list(&self, what: &str) -> Result<&[Value], String> {
        match self {
            Value::List(values) => Ok(values),
            _ => Err(format!("{what} is {self}, but should be a vector in brackets")),
        }
    }

    /// The text of a string. `what` names the value in an error.
    pub fn string(&self, what: &str) -> Result<String, String> {
        match self {
            Value::Text(text) => Ok(text.clone()),
            _ => Err(format!("{what} is {self}, but should be a string in double quotes")),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Word(word) => write!(f, "`{word}`"),
            Value::Text(text) => write!(f, "{text:?}"),
            Value::List(values) => {
                let values: Vec<String> = values.iter().map(ToString::to_string).collect();
                write!(f, "[{}]", values.join(" "))
            }
        }
    }
}

/// The keys and values of `{:key value, …}`. Commas are whitespace, as everywhere in EDN.
pub fn fields(line: &str) -> Result<Vec<(String, Value)>, String> {
    let line = line.trim();
    let is_map = line.starts_with('{') && line.ends_with('}');
    let (Value::List(values), "") = (if is_map { value(line)? } else { (Value::List(Vec::new()), line) }) else {
        return Err("the line should be a map in braces, such as {:process 0, :type :invoke, …}".to_owned());
    };
    if !values.len().is_multiple_of(2) {
        return Err("a key has no value: the line should have as many values as keys".to_owned());
    }
    values.chunks_exact(2).map(|pair| Ok((pair[0].word()?.to_owned(), pair[1].clone()))).collect()
}

/// The value that `text` begins with, and the rest of the text.
fn value(text: &str) -> Result<(Value, &str), String> {
    // A nested map is read as a list of its keys and values, because nothing in it matters here.
    let list =
        text.strip_prefix('[').map(|rest| (rest, ']')).or_else(|| text.strip_prefix('{').map(|rest| (rest, '}')));
    if let Some((mut rest, end)) = list {
        let mut values = Vec::new();
        loop {
            rest = rest.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
            if let Some(after) = rest.strip_prefix(end) {
                return Ok((Value::List(values), after));
            }
            if rest.is_empty() {
                return Err(format!("a list has no end: a `{end}` is missing"));
            }
            let (next, after) = value(rest)?;
            values.push(next);
            rest = after;
        }
    }
    let Some(quoted) = text.strip_prefix('"') else {
        let is_end = |c: char| c.is_whitespace() || matches!(c, ',' | '"' | '[' | ']' | '{' | '}');
        let end = text.find(is_end).filter(|end| *end > 0).unwrap_or(text.len());
        return Ok((Value::Word(text[..end].to_owned()), &text[end..]));
    };
    let mut string = String::new();
    let mut chars = quoted.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '"' => return Ok((Value::Text(string), &quoted[at + 1..])),
            '\\' => string.push(match chars.next() {
                Some((_, 'n')) => '\n',
                Some((_, 't')) => '\t',
                Some((_, 'r')) => '\r',
                Some((_, c @ ('"' | '\\'))) => c,
                _ => return Err(r#"a backslash in a string stands before one of " \ n t r"#.to_owned()),
            }),
            _ => string.push(c),
        }
    }
    Err("a string has no end: a double quote is missing".to_owned())
}
