//! Throughput and latency over the time of a load: drawn in the terminal, and kept as SVG.

use std::fs;
use std::path::Path;

use render::chart::{Chart, Series};
use render::explain::{ms_of_us, thousands};
use report::Text;

use crate::error::RunError;
use crate::{files, screen};

/// The number of intervals into which a load's time is divided.
const INTERVALS: u64 = 30;

/// The time of a load, in microseconds.
#[derive(Clone, Copy)]
pub struct LoadTime {
    pub from_us: u64,
    pub until_us: u64,
}

impl LoadTime {
    fn interval_us(self) -> u64 {
        ((self.until_us - self.from_us) / INTERVALS).max(1)
    }

    /// For each interval: its middle, in seconds, and the values of all events in it, in ascending order.
    fn group_by_interval(self, happened: impl Iterator<Item = (u64, u64)>) -> Vec<(f64, Vec<u64>)> {
        let middle = |interval| (interval as f64 + 0.5) * self.interval_us() as f64 / 1e6;
        let mut intervals: Vec<_> = (0..INTERVALS).map(|interval| (middle(interval), Vec::new())).collect();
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
        description: "How much was done in each second of a load. It falls where a kill has struck.".to_owned(),
        x_title: "seconds".to_owned(),
        y_title: "per second".to_owned(),
        series,
    }
}

/// The latency chart. Each operation comes with the time of its answer and its duration, in microseconds.
pub fn latency(time: LoadTime, answered: &[(u64, u64)]) -> Chart {
    let intervals = time.group_by_interval(answered.iter().copied());
    let series = |name, percent| {
        let answered = intervals.iter().filter(|(_, took)| !took.is_empty());
        Series::measured(
            name,
            answered.map(|(second, took)| (*second, percentile(took, percent) as f64 / 1e3)).collect(),
        )
    };
    Chart {
        title: "Latency".to_owned(),
        description: "The latency of the operations that were answered in each second of a load.".to_owned(),
        x_title: "seconds".to_owned(),
        y_title: "ms".to_owned(),
        series: vec![series("99th percentile", 99), series("median", 50)],
    }
}

/// The whole load in a sentence.
pub fn summary(time: LoadTime, answered: &[(u64, u64)]) -> String {
    let during = answered.iter().filter(|(at_us, _)| (time.from_us..time.until_us).contains(at_us));
    let mut took: Vec<u64> = during.map(|(_, took_us)| *took_us).collect();
    took.sort_unstable();
    let Some(longest) = took.last() else { return "Nothing was answered while the kills went on.".to_owned() };
    let rate = thousands(took.len() as u64 * 1_000_000 / (time.until_us - time.from_us));
    let [median, most, longest] = [percentile(&took, 50), percentile(&took, 99), *longest].map(ms_of_us);
    format!(
        "{rate} operations a second. Half took up to {median} ms, 99 of 100 up to {most} ms, the longest {longest} ms."
    )
}

/// Shows a chart, and keeps it in this folder.
pub fn show(chart: &Chart, folder: &Path) -> Result<(), RunError> {
    let path = folder.join(format!("{}.svg", chart.title.to_lowercase()));
    fs::write(&path, chart.svg()).map_err(|error| files::cannot_write(&path, &error))?;
    let title = format!("{} (also in {})", chart.title, path.display());
    screen::show(&Text::plain(" "));
    screen::show(&Chart { title, ..chart.clone() }.terminal(100, 10));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stretch_without_answers_has_no_throughput_and_no_latency() {
        let time = LoadTime { from_us: 1_000_000, until_us: 16_000_000 };
        let answered = [(5, 9_000), (1_100_000, 1_000), (1_200_000, 3_000), (2_100_000, 7_000)];
        let rate = time.rate("", answered.iter().map(|(at_us, _)| *at_us));
        assert_eq!(rate.points[..3], [(0.25, 4.0), (0.75, 0.0), (1.25, 2.0)]);
        let series = latency(time, &answered).series;
        assert_eq!(series[0].points, [(0.25, 3.0), (1.25, 7.0)]);
        assert_eq!(series[1].points, [(0.25, 1.0), (1.25, 7.0)]);
    }
}
