//! The output of a real cluster for its user. It is written as [`Text`], one line of JSON each, and the command decides
//! about colours.

use std::io::Write as _;
use std::time::{Duration, Instant};

use render::explain::plural;
use report::{Style, Text};
use sim::{NodeId, Tone};

/// How many lines of a node's outputs and prints are shown per second.
const LINES_A_SECOND: u64 = 20;

/// How wide the user's terminal is. The command passes that on, because this program writes to a pipe.
pub fn columns() -> usize {
    std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok()).unwrap_or(80)
}

pub fn show(text: &Text) {
    let line = serde_json::to_string(text).expect("a text has only string keys");
    // If nobody reads it, this process is about to end.
    writeln!(std::io::stdout(), "{line}").ok();
}

/// Shows plain text, after an empty line.
pub fn paragraph(words: &str) {
    show(&Text::plain(&format!("\n{words}")));
}

/// A line that begins with its verdict.
pub fn verdict(style: Style, head: &str, rest: &str) {
    show(Text::default().line().line().push(style, head).push(Style::Plain, format!(" {rest}")));
}

/// The log of events: one line each, with its time and its node.
pub struct Log {
    begun: Instant,
    /// For each node, when its current second began and how many lines it has had since.
    counts: Vec<(Instant, u64)>,
}

impl Log {
    pub fn new(nodes: usize) -> Self {
        Log { begun: Instant::now(), counts: vec![(Instant::now(), 0); nodes] }
    }

    pub fn line(&self, node: NodeId, style: Style, words: &str) {
        let words: String = words.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
        let time = format!("{:>8.3} s  ", self.begun.elapsed().as_secs_f64());
        show(Text::default().push(Style::Dim, time).push(Style::Strong, format!("{node} ")).push(style, words));
    }

    /// Shows a line, subject to the limit per second.
    pub fn line_rate_limited(&mut self, node: NodeId, tone: Tone, words: &str) {
        self.report_dropped_lines();
        let (_, count) = &mut self.counts[node.index()];
        *count += 1;
        if *count <= LINES_A_SECOND {
            let style = match tone {
                Tone::Plain => Style::Plain,
                Tone::Good => Style::Good,
                Tone::Fault => Style::Fault,
                Tone::Bad => Style::Bad,
            };
            self.line(node, style, words);
        }
    }

    /// Says how much was left out in each second that is over.
    pub fn report_dropped_lines(&mut self) {
        for node in 0..self.counts.len() {
            let (since, count) = self.counts[node];
            if since.elapsed() >= Duration::from_secs(1) {
                self.counts[node] = (Instant::now(), 0);
                if count > LINES_A_SECOND {
                    let words = format!("… and {}", plural(count - LINES_A_SECOND, "more line"));
                    self.line(NodeId::new(node), Style::Dim, &words);
                }
            }
        }
    }
}
