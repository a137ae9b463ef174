//! The times in Moodle's worksheet.
//!
//! Moodle writes them with `userdate`, in the format `strftimedaydatetime` of the user's language pack. They have no
//! seconds and no time zone. A spreadsheet may have rewritten them in numbers since.

use chrono::{NaiveDate, NaiveDateTime, NaiveTime};
use spreadsheet::headings::folded;
use unicode_normalization::UnicodeNormalization;

use crate::times::{self, Order, Read, Unclear};

/// The names of the months as they stand in a date, without accents. Some packs abbreviate them.
///
/// Polish is missing on purpose: its November, `listopada`, is October in Croatian.
const MONTHS: [&str; 11] = [
    "january february march april may june july august september october november december",
    "januar februar marz april mai juni juli august september oktober november dezember",
    "janvier fevrier mars avril mai juin juillet aout septembre octobre novembre decembre",
    "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
    "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre novembre dicembre",
    "janeiro fevereiro marco abril maio junho julho agosto setembro outubro novembro dezembro",
    "januari februari maart april mei juni juli augustus september oktober november december",
    "gener febrer marc abril maig juny juliol agost setembre octubre novembre desembre",
    "januari februari mars april maj juni juli augusti september oktober november december",
    "января февраля марта апреля мая июня июля августа сентября октября ноября декабря",
    "январь февраль март апрель маи июнь июль август сентябрь октябрь ноябрь декабрь",
];

const BEFORE_NOON: [&str; 4] = ["am", "上午", "午前", "오전"];
const AFTER_NOON: [&str; 4] = ["pm", "下午", "午後", "오후"];

/// The time in a cell, or at the end of a sentence such as `Extension granted until: …`. `order` is that of its column.
pub(super) fn read(text: &str, order: Option<Order>) -> Result<Read, Unclear> {
    let text: String = intake::plain_spaces(text).nfkc().collect();
    let text = text.rsplit_once(": ").map_or(&*text, |(_, date)| date).trim();
    match times::of_cell(text, order) {
        Err(Unclear::NoTime) => {
            let clock = in_words(text).ok_or(Unclear::NoTime)?;
            Ok(Read { time: clock.and_utc().fixed_offset(), has_zone: false })
        }
        read => read,
    }
}

fn in_words(text: &str) -> Option<NaiveDateTime> {
    let tokens = tokens(&text.to_lowercase());
    let clock = tokens.iter().position(|token| token.contains(':'))?;
    let numbers: Vec<usize> = (0..clock).filter(|at| tokens[*at].starts_with(|c: char| c.is_ascii_digit())).collect();
    let (year, month, day) = match numbers[..] {
        // `January 18, 2027`. Only a word beside the day is taken for the month, because `mar` is also a Tuesday.
        [day, year] if year == day + 1 => (year, month_called(tokens[..day].last()?)?, day),
        [day, year] => (year, tokens[day + 1..year].iter().find_map(|word| month_called(word))?, day),
        [year, month, day] => (year, tokens[month].parse().ok()?, day),
        _ => return None,
    };
    // Other calendars have other years.
    let year = tokens[year].parse().ok().filter(|year| (2000..2200).contains(year))?;
    let date = NaiveDate::from_ymd_opt(year, month, tokens[day].parse().ok()?)?;
    let before = &tokens[numbers.last()? + 1..clock];
    Some(date.and_time(time_of_day(before, &tokens[clock], &tokens[clock + 1..].concat())?))
}

/// The words and the numbers. A time of day is one number.
fn tokens(text: &str) -> Vec<String> {
    let is_of_number = |c: char| c.is_ascii_digit() || c == ':';
    let chars: Vec<char> = text.chars().collect();
    let runs = chars.chunk_by(|a, b| is_of_number(*a) && is_of_number(*b) || a.is_alphabetic() && b.is_alphabetic());
    let runs = runs.map(|run| String::from_iter(run).trim_matches(':').to_owned());
    runs.filter(|run| run.starts_with(char::is_alphanumeric)).collect()
}

fn month_called(word: &str) -> Option<u32> {
    let word = folded(word);
    if word.chars().count() < 3 {
        return None;
    }
    let mut months = MONTHS.iter().flat_map(|names| names.split(' ').zip(1..));
    months.find(|(name, _)| name.starts_with(&word)).map(|(_, month)| month)
}

/// An unknown word after the clock may mean the afternoon, so the time is not read then.
fn time_of_day(before: &[String], clock: &str, after: &str) -> Option<NaiveTime> {
    let has = |marks: [&str; 4]| marks.iter().any(|mark| after == *mark || before.iter().any(|word| word == mark));
    let fields: Vec<u32> = clock.split(':').map(|field| field.parse().ok()).collect::<Option<_>>()?;
    let ([hour, minute] | [hour, minute, _]) = fields[..] else { return None };
    let hour = match hour {
        ..=12 if has(BEFORE_NOON) => hour % 12,
        // The Dutch pack writes `15:05 PM`.
        1..=23 if has(AFTER_NOON) => hour % 12 + 12,
        _ if ["", "h", "uhr"].contains(&after) => hour,
        _ => return None,
    };
    NaiveTime::from_hms_opt(hour, minute, fields.get(2).copied().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> Option<String> {
        read(text, None).ok().map(|read| read.time.format("%F %R").to_string())
    }

    #[test]
    fn the_format_of_each_language_pack_is_read() {
        for text in [
            "Tuesday, 2 March 2027, 3:05 PM",
            "Tuesday, March 2, 2027, 3:05\u{202f}PM",
            "Dienstag, 2. März 2027, 15:05",
            "Dienstag, 2. Ma\u{308}rz 2027, 15:05",
            "mardi 2 mars 2027, 15:05",
            "martes, 2 de marzo de 2027, 3:05 p. m.",
            "martedì, 2 marzo 2027, 15:05",
            "terça-feira, 2 mar. 2027, 15:05",
            "dinsdag, 2 maart 2027, 15:05 PM",
            "dimarts, 2 de març 2027, 15:05",
            "вторник, 2 марта 2027, 15:05",
            "2027年03月2日 星期二 15:05",
            "2027年 03月 2日(火曜日) 15:05",
            "Extension granted until: Tuesday, 2 March 2027, 3:05 PM",
            "寬延繳交日期到：2027年03月2日 星期二 15：05",
            "02.03.2027 15:05",
            "2027-03-02 15:05:00",
        ] {
            assert_eq!(shown(text).as_deref(), Some("2027-03-02 15:05"), "{text}");
        }
    }

    #[test]
    fn twelve_o_clock_is_midnight_or_noon() {
        assert_eq!(shown("Monday, 18 January 2027, 12:00 AM").unwrap(), "2027-01-18 00:00");
        assert_eq!(shown("Monday, 18 January 2027, 12:30 PM").unwrap(), "2027-01-18 12:30");
    }

    #[test]
    fn no_name_of_a_month_begins_that_of_another() {
        for names in MONTHS {
            assert!(names.split(' ').map(month_called).eq((1..=12).map(Some)), "{names}");
        }
    }

    #[test]
    fn what_could_be_another_time_is_not_read() {
        for text in [
            "-",
            "########",
            "46405.128",
            "02/03/2027 15:05",
            "03/18/27 03:05 PM",
            "Monday, 18 January 2027",
            "Monday, 18 January 2570, 3:05 AM",
            "Monday, 18 January 2027, 15:05 AM",
            "ponedjeljak, 18. listopada 2027., 15:05",
            "понедельник, 18 января 2027, 3:05 после полудня",
        ] {
            assert_eq!(shown(text), None, "{text}");
        }
    }
}
