//! A series of runs of one benchmark: its median, its spread, and its ratio to a peer's series.

use anyhow::Context as _;

use super::{RunStats, median};

/// The runs of one benchmark, in chronological order.
#[derive(Clone, Debug, Default)]
pub(crate) struct RunSeries(Vec<RunStats>);

impl RunSeries {
    pub(crate) fn add(&mut self, rate: RunStats) {
        self.0.push(rate);
    }

    /// Returns the run with the median rate.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn median(&self) -> anyhow::Result<RunStats> {
        median(self.0.clone(), |rate| rate.per_second)
    }

    /// Returns the lowest and the highest rate per second.
    pub(crate) fn rate_range(&self) -> (f64, f64) {
        let rates = || self.0.iter().map(|rate| rate.per_second);
        (rates().fold(f64::INFINITY, f64::min), rates().fold(0.0, f64::max))
    }

    /// Returns the median ratio of these rates to those of a peer that ran alternately with them. A temporary slowdown
    /// of the machine affects both runs of a pair.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn median_ratio(&self, theirs: &Self) -> anyhow::Result<f64> {
        let pairs = self.0.iter().zip(&theirs.0);
        median(pairs.map(|(ours, theirs)| ours.per_second / theirs.per_second).collect(), |ratio| *ratio)
    }

    /// Returns the 95 % confidence interval of the median ratio, estimated from the spread of the pairs.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn ratio_confidence_interval(&self, theirs: &Self) -> anyhow::Result<(f64, f64)> {
        let pairs = self.0.iter().zip(&theirs.0);
        let mut ratios: Vec<f64> = pairs.map(|(ours, theirs)| ours.per_second / theirs.per_second).collect();
        ratios.sort_by(f64::total_cmp);
        let trimmed = trim_count(u32::try_from(ratios.len())?);
        let interval = ratios.get(trimmed..ratios.len() - trimmed).unwrap_or_default();
        Ok((*interval.first().context("no runs")?, *interval.last().context("no runs")?))
    }

    /// Returns the median ratio of these p50 latencies to those of a peer that ran alternately with them.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn median_latency_ratio(&self, theirs: &Self) -> anyhow::Result<f64> {
        let pairs = self.0.iter().zip(&theirs.0);
        let ratios = pairs.map(|(ours, theirs)| ours.p50.as_secs_f64() / theirs.p50.as_secs_f64());
        median(ratios.collect(), |ratio| *ratio)
    }
}

/// Returns how many of the lowest runs, and as many of the highest, can be dropped while the true median still lies
/// among the rest with a probability of 95 %. Each run is below the median with a probability of one half.
fn trim_count(runs: u32) -> usize {
    let mut probability = 0.5_f64.powf(runs.into());
    let mut cumulative = 0.0;
    let mut count = 0;
    while count < runs {
        cumulative += probability;
        if cumulative > 0.025 {
            break;
        }
        probability *= f64::from(runs - count) / f64::from(count + 1);
        count += 1;
    }
    usize::try_from(count.saturating_sub(1)).unwrap_or_default()
}

impl FromIterator<RunStats> for RunSeries {
    fn from_iter<T: IntoIterator<Item = RunStats>>(rates: T) -> Self {
        Self(rates.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn series(values: &[f64]) -> RunSeries {
        let to_stats = |per_second: &f64| RunStats {
            per_second: *per_second,
            ..RunStats::from_latencies(&mut [], Duration::from_secs(1))
        };
        values.iter().map(to_stats).collect()
    }

    #[test]
    fn ratio_is_computed_from_paired_runs() {
        // The machine ran at half speed for the second pair and for half of the third.
        let ours = series(&[300.0, 150.0, 290.0]);
        let theirs = series(&[100.0, 50.0, 50.0]);
        assert!((ours.median_ratio(&theirs).unwrap() - 3.0).abs() < 1e-9);
        assert!((ours.median().unwrap().per_second - 290.0).abs() < 1e-9);
        assert_eq!(ours.rate_range(), (150.0, 300.0));
        assert!(RunSeries::default().median().is_err());
    }

    #[test]
    fn confidence_interval_reflects_the_spread_of_the_pairs() {
        // From the binomial distribution: nine tosses show at most one head in 2 % of cases, and 27 at most seven in 1
        // %.
        assert_eq!([0, 1, 5, 6, 9, 27].map(trim_count), [0, 0, 0, 0, 1, 7]);
        let theirs = series(&[100.0; 9]);
        let ours = series(&[50.0, 93.0, 94.0, 95.0, 96.0, 97.0, 98.0, 99.0, 200.0]);
        let (from, to) = ours.ratio_confidence_interval(&theirs).unwrap();
        assert!((from - 0.93).abs() < 1e-9 && (to - 0.99).abs() < 1e-9, "{from} {to}");
        assert!(RunSeries::default().ratio_confidence_interval(&theirs).is_err());
    }
}
