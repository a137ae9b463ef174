//! Numbers in sentences.

/// `no hints`, `1 hint`, `2 hints`. The plural of the noun has to end in a plain `s`.
pub fn counted(count: usize, noun: &str) -> String {
    match count {
        0 => format!("no {noun}s"),
        _ => report::text::plural(count as u64, noun),
    }
}
