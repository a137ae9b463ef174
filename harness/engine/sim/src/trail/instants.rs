//! Rewrites the `Debug` text of an `Instant` as a time of the run.
//!
//! tokio's paused clock starts at the machine's uptime, which means nothing to a reader and differs in every replay. An
//! `Instant` may be deep inside a value of which only the `Debug` text can be had, so it is that text which is changed.

const OPENING: &str = "Instant {";

/// `text` with each instant as `Instant(250 ms)`. `origin` is the text of the instant at which the run began. An instant
/// that is cut off at the end of the text is left out.
pub(super) fn in_run_time(text: &str, origin: &str) -> String {
    let origin = origin.strip_prefix(OPENING).and_then(|fields| nanoseconds(fields.strip_suffix('}')?));
    let Some(origin_ns) = origin else { return text.to_owned() };
    let mut pieces = text.split(OPENING);
    let mut out = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        // A type such as `MyInstant` is the learner's own.
        let is_whole_name = !out.ends_with(|letter: char| letter.is_alphanumeric() || letter == '_');
        match piece.split_once('}').map(|(fields, rest)| (nanoseconds(fields), rest)) {
            Some((Some(at_ns), rest)) if is_whole_name => {
                out += &format!("Instant({} ms){rest}", (at_ns - origin_ns) as f64 / 1e6);
            }
            None if is_whole_name && piece.ends_with('…') => out.push('…'),
            _ => out += &format!("{OPENING}{piece}"),
        }
    }
    out
}

/// Reads `tv_sec: 5, tv_nsec: 20` as Unix has it, or `t: 5.00000002s` as Windows does.
fn nanoseconds(fields: &str) -> Option<i128> {
    let words = fields.split(|letter: char| letter == ',' || letter.is_whitespace()).filter(|word| !word.is_empty());
    let (seconds, fraction_ns) = match Vec::from_iter(words)[..] {
        ["tv_sec:", seconds, "tv_nsec:", fraction_ns] => (seconds, fraction_ns.to_owned()),
        ["t:", duration] => {
            let duration = duration.strip_suffix('s')?;
            let (seconds, decimals) = duration.split_once('.').unwrap_or((duration, ""));
            (seconds, format!("{decimals:0<9}"))
        }
        _ => return None,
    };
    Some(i128::from(seconds.parse::<i64>().ok()?) * 1_000_000_000 + i128::from(fraction_ns.parse::<u32>().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORIGIN: &str = "Instant { tv_sec: 70, tv_nsec: 900000000 }";

    #[test]
    fn an_instant_counts_from_the_start_of_the_run_wherever_it_stands() {
        let text = "[Some(Instant { tv_sec: 71, tv_nsec: 500000 }), Instant {\n  tv_sec: 70,\n  tv_nsec: 0,\n}]";
        assert_eq!(in_run_time(text, ORIGIN), "[Some(Instant(100.5 ms)), Instant(-900 ms)]");
        assert_eq!(in_run_time("Instant { t: 75.25s }", "Instant { t: 70s }"), "Instant(5250 ms)");
        assert_eq!(in_run_time("[Instant { tv_sec: 7…", ORIGIN), "[…");
    }

    #[test]
    fn other_types_keep_their_text() {
        for text in ["MyInstant { tv_sec: 71, tv_nsec: 0 }", "Instant { ms: 3 }", "\"Instant {\""] {
            assert_eq!(in_run_time(text, ORIGIN), text);
        }
    }
}
