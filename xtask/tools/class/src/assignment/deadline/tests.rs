use rand::{RngExt, SeedableRng};
use rand_pcg::Pcg64;

use super::*;

fn meant(text: &str, zone: Option<&str>) -> Result<Time, String> {
    read(text, zone.and_then(Zone::named).as_ref()).map(|deadline| deadline.time)
}

fn time(text: &str) -> Result<Time, String> {
    Ok(text.parse().unwrap())
}

#[test]
fn every_spelling_with_one_meaning_is_read() {
    for text in [
        "2026-11-20T23:59:00+01:00",
        "2026-11-20T23:59+01:00",
        "2026-11-20 23:59 +0100",
        "2026-11-20 23:59:00.000 +01",
        "2026-11-20T22:59Z",
        "20261120T225900Z",
        "2026-11-20 22:59 UTC",
        "2026/11/20 23:59 GMT+1",
        "2026-11-20 23:59 UTC +01:00",
        "2026-11-20 17:59 \u{2212}05:00",
        "2026-11-21 04:29 +05:30",
        "2026-11-20 10:59 AoE",
        "2026-11-20 23:59 CET",
        "2026-11-20 23:59 Europe/Berlin",
        "2026-11-20T23:59:00+01:00[Europe/Berlin]",
        "20.11.2026, 23:59 (CET)",
        "20/11/2026 23:59 +01:00",
        "11/20/2026 5:59pm ET",
        "20-Nov-2026 22:59 GMT",
        "Fri, 20 Nov 2026 23:59:00 +0100",
        "Fri Nov 20 23:59:00 CET 2026",
        "Friday, November 20th, 2026 at 2:59\u{202f}p.m. PST",
        "5:59 PM EST on Nov. 20, 2026",
        "21 November 2026 12:59 am EET",
    ] {
        assert_eq!(meant(text, None), time("2026-11-20T22:59:00Z"), "{text}");
    }
}

#[test]
fn a_time_without_an_offset_is_in_the_zone_of_the_assignment() {
    for (text, right) in [
        ("2026-11-20T23:59:59", "2026-11-20T23:59:59-06:00"),
        ("July 1, 2026, 5 pm", "2026-07-01T17:00:00-05:00"),
        ("1 July 2026 12:00 PM", "2026-07-01T12:00:00-05:00"),
        ("03/03/2026 noon", "2026-03-03T12:00:00-06:00"),
        ("2026-11-20 24:00", "2026-11-21T00:00:00-06:00"),
        ("2026-11-01 01:30 CST", "2026-11-01T01:30:00-06:00"),
        ("2026-11-01 01:30-05:00", "2026-11-01T01:30:00-05:00"),
        ("2026-11-20T12:00Z", "2026-11-20T12:00:00Z"),
    ] {
        assert_eq!(meant(text, Some("America/Chicago")), time(right), "{text}");
    }
}

#[test]
fn a_spelling_with_two_meanings_or_none_is_refused_with_the_value_and_the_fix() {
    let berlin = Some("Europe/Berlin");
    for (text, zone, fix) in [
        ("01/02/2026 23:59", berlin, "1 February or 2 January.\n\nWrite the year first: 2026-02-01 or 2026-01-02."),
        ("2026-11-20 23:59", None, "as in 2026-11-20T23:59:00+01:00. Or name the zone"),
        ("2026-11-20", berlin, "Write 2026-11-20T23:59:59 for the end of that day"),
        ("20 Nov 2026 12:00 am", berlin, "either of two midnights"),
        ("2026-03-29 02:30", berlin, "does not exist in Europe/Berlin"),
        ("2026-10-25 02:30", berlin, "Write 2026-10-25T02:30:00+02:00 for the first, or 2026-10-25T02:30:00+01:00"),
        ("2026-11-20T23:59:59+02:00", berlin, "Europe/Berlin has +01:00 at that time"),
        ("2026-07-01 23:59 EST", None, "Write EDT"),
        ("2026-11-20 23:59 CST", None, "does not name one time zone"),
        ("2026-11-20 23:59 +02:00 CET", None, "two time zones"),
        ("Thursday 20 November 2026 23:59", berlin, "2026-11-20 is a Friday"),
        ("20/11/26 23:59", berlin, "Write the year, the month"),
        ("Nov 20 23:59", berlin, "Write the year, the month"),
        ("2026-02-30 23:59", berlin, "is not a date"),
        ("2026-11-20 13:00 pm", berlin, "is not a date"),
        ("2026-11-20 24:01", berlin, "is not a date"),
        ("2026-11-20 23:59 +25:00", berlin, "is not a date"),
        ("2026-11-20 23:59 tomorrow", berlin, "is not a date"),
    ] {
        let message = meant(text, zone).expect_err(text);
        assert!(message.starts_with(&format!("`{text}` ")) && message.contains(fix), "{message}");
    }
}

#[test]
fn what_is_printed_is_read_back_and_no_damage_to_it_causes_a_panic() {
    const FORMATS: [&str; 4] =
        ["%Y-%m-%d %H:%M:%S %:z", "%a, %d %b %Y %T %z", "%B %-d, %Y at %-I:%M:%S %p UTC%:z", "%Y/%m/%dT%T%z"];
    const DAMAGE: [&str; 12] = ["-", "+", ":", ".", "/", " ", "9", "99999999999", "é", "t", "pm", "\u{2212}"];
    let mut random = Pcg64::seed_from_u64(41);
    let berlin = Zone::named("Europe/Berlin");
    for _ in 0..2000 {
        let offset = chrono::FixedOffset::east_opt(random.random_range(-48..=56) * 900).unwrap();
        // An odd second is never midnight.
        let seconds = random.random_range(0..4_000_000_000_i64) | 1;
        let moment = DateTime::from_timestamp(seconds, 0).unwrap().with_timezone(&offset);
        let mut text = moment.format(FORMATS[random.random_range(0..FORMATS.len())]).to_string();
        assert_eq!(meant(&text, None), Ok(moment), "{text}");
        text.insert_str(random.random_range(0..=text.len()), DAMAGE[random.random_range(0..DAMAGE.len())]);
        if let Err(message) = read(&text, berlin.as_ref()) {
            assert!(message.contains("\n\n"), "it says what to do: {message}");
        }
    }
}
