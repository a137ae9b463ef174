//! Throughput and latency over the time of a load: drawn in the terminal, and kept as SVG.
//!
//! The term *load* is defined in `real/src/lib.rs`.

use std::fs;
use std::path::Path;

use render::chart::{Chart, Markers, Series};
use render::explain::{ms_of_us, thousands};
use report::{Style, Text};

use crate::error::RunError;
use crate::{files, screen};

/// The finest interval of a chart. An election takes a few hundred milliseconds, so it spans several.
const FINE_INTERVAL_US: u64 = 50_000;

/// The bounds on the number of intervals into which a load's time is divided.
const MIN_INTERVALS: u64 = 30;
const MAX_INTERVALS: u64 = 6_000;

/// How much of a load a terminal shows in detail. It has about one column for each fine interval of that.
const DETAIL_US: u64 = 4_000_000;

/// A wider chart would only stretch the same points.
const MAX_COLUMNS: usize = 100;

/// The time of a load, in microseconds.
#[derive(Clone, Copy)]
pub struct LoadTime {
    pub from_us: u64,
    pub until_us: u64,
    intervals: u64,
}

impl LoadTime {
    /// A time with few intervals, which suits a terminal, and a load of few requests.
    pub fn new(from_us: u64, until_us: u64) -> Self {
        LoadTime { from_us, until_us, intervals: MIN_INTERVALS }
    }

    /// The same time with intervals that are short enough to show an election.
    pub fn fine(self) -> Self {
        let intervals = (self.until_us - self.from_us) / FINE_INTERVAL_US;
        LoadTime { intervals: intervals.clamp(MIN_INTERVALS, MAX_INTERVALS), ..self }
    }

    /// The few seconds around the longest pause between these times, unless the load is no longer than that.
    pub fn around_longest_gap(self, times_us: impl Iterator<Item = u64>) -> Option<Self> {
        let last_from_us = self.until_us.checked_sub(DETAIL_US).filter(|last_us| *last_us > self.from_us)?;
        let mut times_us: Vec<u64> = times_us.filter(|at_us| self.contains(*at_us)).chain([self.until_us]).collect();
        times_us.sort_unstable();
        let gap = times_us.windows(2).max_by_key(|pair| pair[1] - pair[0])?;
        let from_us = gap[0].saturating_sub(DETAIL_US / 4).clamp(self.from_us, last_from_us);
        Some(LoadTime::new(from_us, from_us + DETAIL_US).fine())
    }

    fn contains(self, at_us: u64) -> bool {
        (self.from_us..self.until_us).contains(&at_us)
    }

    /// A marker for each kill during this time.
    fn markers(self, kills_us: &[u64]) -> Markers {
        let during = kills_us.iter().filter(|at_us| self.contains(**at_us));
        Markers { name: "kill".to_owned(), places: during.map(|at_us| (at_us - self.from_us) as f64 / 1e6).collect() }
    }

    fn interval_us(self) -> u64 {
        ((self.until_us - self.from_us) / self.intervals).max(1)
    }

    /// For each interval: its middle, in seconds, and the values of all events in it, in ascending order.
    fn group_by_interval(self, happened: impl Iterator<Item = (u64, u64)>) -> Vec<(f64, Vec<u64>)> {
        let middle = |interval| (interval as f64 + 0.5) * self.interval_us() as f64 / 1e6;
        let mut intervals: Vec<_> = (0..self.intervals).map(|interval| (middle(interval), Vec::new())).collect();
        for (at_us, value) in happened.filter(|(at_us, _)| *at_us >= self.from_us) {
            if let Some((_, values)) = intervals.get_mut(((at_us - self.from_us) / self.interval_us()) as usize) {
                values.push(value);
            }
        }
        intervals.iter_mut().for_each(|(_, values)| values.sort_unstable());
        intervals
    }

    /// How often per second these things happened.
    pub fn rate(self, name: &str, times_us: impl Iterator<Item = u64>) -> Series {
        let rate = |(second, all): (f64, Vec<u64>)| (second, all.len() as f64 * 1e6 / self.interval_us() as f64);
        Series::measured(name, self.group_by_interval(times_us.map(|at_us| (at_us, 0))).into_iter().map(rate).collect())
    }
}

/// The smallest value that at least `percent` percent of the values do not exceed (nearest rank). The list must not be
/// empty.
fn percentile(ascending: &[u64], percent: usize) -> u64 {
    ascending[(ascending.len() * percent).div_ceil(100) - 1]
}

pub fn throughput(series: Vec<Series>) -> Chart {
    Chart {
        title: "Throughput".to_owned(),
        description: "How much was done per second during a load. It falls where a kill has struck.".to_owned(),
        x_title: "seconds".to_owned(),
        y_title: "per second".to_owned(),
        series,
    }
}

/// The latency chart. Each operation comes with the time of its answer and its duration, in microseconds.
pub fn latency(time: LoadTime, answered: &[(u64, u64)]) -> Chart {
    let intervals = time.group_by_interval(answered.iter().copied());
    let series = |name, percent| {
        let answered = intervals.iter().filter(|(_, latencies_us)| !latencies_us.is_empty());
        Series::measured(
            name,
            answered.map(|(second, latencies_us)| (*second, percentile(latencies_us, percent) as f64 / 1e3)).collect(),
        )
    };
    Chart {
        title: "Latency".to_owned(),
        description: "The latency of the operations that were answered in each interval of a load.".to_owned(),
        x_title: "seconds".to_owned(),
        y_title: "ms".to_owned(),
        series: vec![series("99th percentile", 99), series("median", 50)],
    }
}

/// The whole load in a sentence.
pub fn summary(time: LoadTime, answered: &[(u64, u64)]) -> String {
    let during = answered.iter().filter(|(at_us, _)| time.contains(*at_us));
    let mut latencies_us: Vec<u64> = during.map(|(_, took_us)| *took_us).collect();
    latencies_us.sort_unstable();
    let Some(longest) = latencies_us.last() else { return "Nothing was answered while the kills went on.".to_owned() };
    let rate = thousands(latencies_us.len() as u64 * 1_000_000 / (time.until_us - time.from_us));
    let [median, p99, longest] = [percentile(&latencies_us, 50), percentile(&latencies_us, 99), *longest].map(ms_of_us);
    format!(
        "{rate} operations a second. Half took up to {median} ms, 99 of 100 up to {p99} ms, the longest {longest} ms."
    )
}

/// Keeps the chart of this time in a folder, and shows it with as few intervals as suit a terminal.
pub fn show(
    chart_of: impl Fn(LoadTime) -> Chart,
    time: LoadTime,
    kills_us: &[u64],
    folder: &Path,
) -> Result<(), RunError> {
    let chart = chart_of(time);
    let path = folder.join(format!("{}.svg", chart.title.to_lowercase()));
    fs::write(&path, chart.svg_with(&time.markers(kills_us))).map_err(|error| files::cannot_write(&path, &error))?;
    print(&chart_of(LoadTime::new(time.from_us, time.until_us)), time, kills_us);
    screen::show(Text::default().push(Style::Dim, format!("Also in {}", path.display())));
    Ok(())
}

/// Shows the chart of this time in the terminal.
pub fn print(chart: &Chart, time: LoadTime, kills_us: &[u64]) {
    screen::show(&Text::plain(" "));
    screen::show(&chart.terminal_with(&time.markers(kills_us), screen::columns().min(MAX_COLUMNS), 10));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_election_of_350_ms_is_a_gap_of_six_points_in_the_whole_load_and_in_its_detail() {
        let time = LoadTime::new(0, 30_000_000);
        let answers = (0..30_000_000).step_by(1_000).filter(|at_us| !(10_000_001..10_350_000).contains(at_us));
        let detail = time.around_longest_gap(answers.clone()).unwrap();
        for time in [time.fine(), detail] {
            assert_eq!(time.rate("", answers.clone()).points.iter().filter(|point| point.1 == 0.0).count(), 6);
        }
        assert_eq!(detail.markers(&[5_000_000, 10_000_000]).places, [1.0]);
        assert!(LoadTime::new(0, 3_000_000).around_longest_gap(answers).is_none());
    }

    #[test]
    fn each_kill_is_marked_in_the_terminal_and_in_the_svg() {
        let time = LoadTime::new(0, 10_000_000);
        let chart = throughput(vec![time.rate("answers", [1_000].into_iter())]);
        let markers = time.markers(&[2_000_000, 5_000_000, 7_000_000]);
        // The legend has one more.
        assert_eq!(chart.terminal_with(&markers, 100, 10).to_plain().matches('▲').count(), 4);
        assert_eq!(chart.svg_with(&markers).matches("stroke-dasharray").count(), 4);
    }

    #[test]
    fn a_stretch_without_answers_has_no_throughput_and_no_latency() {
        let time = LoadTime::new(1_000_000, 16_000_000);
        let answered = [(5, 9_000), (1_100_000, 1_000), (1_200_000, 3_000), (2_100_000, 7_000)];
        let rate = time.rate("", answered.iter().map(|(at_us, _)| *at_us));
        assert_eq!(rate.points[..3], [(0.25, 4.0), (0.75, 0.0), (1.25, 2.0)]);
        let series = latency(time, &answered).series;
        assert_eq!(series[0].points, [(0.25, 3.0), (1.25, 7.0)]);
        assert_eq!(series[1].points, [(0.25, 1.0), (1.25, 7.0)]);
    }
}
