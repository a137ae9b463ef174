//! The spam service: its mails and scores, and how each of its servers answers. Nothing here takes time.

use rand::RngExt;
use sim::{Pick, Seed};

use super::schedule::{Change, Host, Style, Zone};

/// The text of the mail with this number. Mails have much in common, as real ones do.
pub fn mail(seed: Seed, number: u16) -> String {
    let mut random = seed.part("mail", number.into()).stream("text");
    let name = random.pick(&["Ada", "Bo", "Chidi", "Dana", "Emre", "Fen"]);
    let thing = random.pick(&["blood test", "bank statement", "lottery prize", "parcel", "new password"]);
    let news = random.pick(&["is ready for you", "has been delayed again", "needs your signature today"]);
    let end = random.pick(&["Please reply as soon as you can.", "Call our office if you have questions."]);
    format!("Dear {name}, your {thing} {news}. {end} Reference {number}.")
}

/// A score, in hundredths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Score(u8);

impl Score {
    /// The score of a text, after the service has changed its scores this many times. It differs from the one before,
    /// and from what version 2 makes of it.
    pub fn of(seed: Seed, text: &str, changes: usize) -> Score {
        // The scores are the odd hundredths, which leaves out 0.50.
        const SCORES: usize = 50;
        let first = seed.part(text, 0).stream("score").random_range(0..SCORES as u32) as usize;
        Score((2 * ((first + 17 * changes) % SCORES) + 1) as u8)
    }

    pub fn value(self) -> f64 {
        f64::from(self.0) / 100.0
    }

    /// Whether a program's number is this score. One that converts from version 2 has rounding errors.
    pub fn is(self, value: f64) -> bool {
        (self.value() - value).abs() < 1e-6
    }

    fn written(self, style: Style) -> String {
        match style {
            Style::Usual | Style::Utf16 => format!("0.{:02}", self.0),
            Style::DecimalComma => format!("0,{:02}", self.0),
            Style::Percent => format!("{}%", self.0),
        }
    }
}

/// One server of the service.
#[derive(Clone, Debug)]
pub struct Machine {
    pub host: Host,
    pub zone: Zone,
    pub is_up: bool,
    has_version_1: bool,
    has_version_2: bool,
    style: Style,
}

/// A reply before it is sealed.
pub struct Answer {
    pub status: u16,
    pub body: Vec<u8>,
    /// The body, as a diagram shows it.
    pub shown: String,
}

impl Answer {
    /// A refusal. Its body is only the code, which a program that ignores the status takes for a score.
    pub fn refusal(status: u16, why: &str) -> Answer {
        Answer { status, body: status.to_string().into_bytes(), shown: format!("status {status}: {why}") }
    }
}

impl Machine {
    pub fn new(host: Host, zone: Zone) -> Machine {
        Machine { host, zone, is_up: true, has_version_1: true, has_version_2: false, style: Style::Usual }
    }

    pub fn change(&mut self, change: Change, zone_of_program: Zone) {
        match change {
            Change::Dies => self.is_up = false,
            Change::GetsVersion2 => self.has_version_2 = true,
            Change::DropsVersion1 => (self.has_version_1, self.has_version_2) = (false, true),
            Change::IsInTheOtherZone => self.zone = zone_of_program.other(),
            Change::Writes(style) => self.style = style,
        }
    }

    /// Whether a program that knows only version 1 can get scores here.
    pub fn works(&self) -> bool {
        self.is_up && self.has_version_1
    }

    /// The reply to a request at this path, for mails with these scores.
    pub fn answer(&self, path: &str, scores: &[Score]) -> Answer {
        let plain_path = path.strip_suffix(".json");
        let is_version_2 = match plain_path.unwrap_or(path) {
            "/score" => self.has_version_2,
            "/v1/score" if self.has_version_1 => false,
            "/v2/score" if self.has_version_2 => true,
            _ => return Answer::refusal(404, "no such path"),
        };
        let scores: Vec<Score> =
            scores.iter().map(|score| if is_version_2 { Score(100 - score.0) } else { *score }).collect();
        let (body, shown) = if plain_path.is_some() { self.json(&scores) } else { self.lines(&scores) };
        Answer { status: 200, body, shown }
    }

    fn lines(&self, scores: &[Score]) -> (Vec<u8>, String) {
        let written: Vec<String> = scores.iter().map(|score| score.written(self.style)).collect();
        let text = written.join("\n");
        let shown = first_few(&written, " ");
        match self.style {
            Style::Utf16 => (text.encode_utf16().flat_map(u16::to_le_bytes).collect(), format!("{shown} in UTF-16")),
            _ => (text.into_bytes(), shown),
        }
    }

    /// JSON leaves the white space to the writer, and the libraries of other systems use that freedom.
    fn json(&self, scores: &[Score]) -> (Vec<u8>, String) {
        let written: Vec<String> = scores.iter().map(|score| score.written(Style::Usual)).collect();
        let (text, shown) = match self.style {
            Style::Usual => (format!("[{}]", written.join(",")), format!("[{}]", first_few(&written, ","))),
            _ => (format!("[ {} ]\r\n", written.join(", ")), format!("[ {} ]", first_few(&written, ", "))),
        };
        (text.into_bytes(), shown)
    }
}

/// The first three items, and a sign for the others.
pub fn first_few(items: &[String], separator: &str) -> String {
    const SHOWN: usize = 3;
    let more = (items.len() > SHOWN).then(|| "…".to_owned());
    items.iter().take(SHOWN).cloned().chain(more).collect::<Vec<_>>().join(separator)
}
