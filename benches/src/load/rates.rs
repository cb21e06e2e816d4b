//! A series of runs of one benchmark: its median, its spread, and its ratio to a peer's series.

use anyhow::Context as _;

use super::{Rate, median};

/// The runs of one benchmark, in chronological order.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rates(Vec<Rate>);

impl Rates {
    pub(crate) fn add(&mut self, rate: Rate) {
        self.0.push(rate);
    }

    /// Returns the run with the median rate.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn middle(&self) -> anyhow::Result<Rate> {
        median(self.0.clone(), |rate| rate.per_second)
    }

    /// Returns the lowest and the highest rate per second.
    pub(crate) fn spread(&self) -> (f64, f64) {
        let each = || self.0.iter().map(|rate| rate.per_second);
        (each().fold(f64::INFINITY, f64::min), each().fold(0.0, f64::max))
    }

    /// Returns the median ratio of these rates to those of a peer that ran alternately with them. A temporary slowdown
    /// of the machine affects both runs of a pair.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn over(&self, theirs: &Self) -> anyhow::Result<f64> {
        let pairs = self.0.iter().zip(&theirs.0);
        median(pairs.map(|(ours, theirs)| ours.per_second / theirs.per_second).collect(), |ratio| *ratio)
    }

    /// Returns the 95 % confidence interval of the median ratio, estimated from the spread of the pairs.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn surely_over(&self, theirs: &Self) -> anyhow::Result<(f64, f64)> {
        let pairs = self.0.iter().zip(&theirs.0);
        let mut ratios: Vec<f64> = pairs.map(|(ours, theirs)| ours.per_second / theirs.per_second).collect();
        ratios.sort_by(f64::total_cmp);
        let outside = outside(u32::try_from(ratios.len())?);
        let within = ratios.get(outside..ratios.len() - outside).unwrap_or_default();
        Ok((*within.first().context("no runs")?, *within.last().context("no runs")?))
    }

    /// Returns the median ratio of these p50 latencies to those of a peer that ran alternately with them.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn times(&self, theirs: &Self) -> anyhow::Result<f64> {
        let pairs = self.0.iter().zip(&theirs.0);
        let ratios = pairs.map(|(ours, theirs)| ours.p50.as_secs_f64() / theirs.p50.as_secs_f64());
        median(ratios.collect(), |ratio| *ratio)
    }
}

/// Returns how many of the lowest runs, and as many of the highest, can be dropped while the true median still lies
/// among the rest with a probability of 95 %. Each run is below the median with a probability of one half.
fn outside(runs: u32) -> usize {
    let (mut exactly, mut at_most, mut count) = (0.5_f64.powf(runs.into()), 0.0, 0);
    while count < runs {
        at_most += exactly;
        if at_most > 0.025 {
            break;
        }
        exactly *= f64::from(runs - count) / f64::from(count + 1);
        count += 1;
    }
    usize::try_from(count.saturating_sub(1)).unwrap_or_default()
}

impl FromIterator<Rate> for Rates {
    fn from_iter<T: IntoIterator<Item = Rate>>(rates: T) -> Self {
        Self(rates.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn rates(of: &[f64]) -> Rates {
        let rate = |per_second: &f64| Rate { per_second: *per_second, ..Rate::of(&mut [], Duration::from_secs(1)) };
        of.iter().map(rate).collect()
    }

    #[test]
    fn a_ratio_is_taken_of_runs_that_were_made_in_turn() {
        // The machine ran at half speed for the second pair and for half of the third.
        let (ours, theirs) = (rates(&[300.0, 150.0, 290.0]), rates(&[100.0, 50.0, 50.0]));
        assert!((ours.over(&theirs).unwrap() - 3.0).abs() < 1e-9);
        assert!((ours.middle().unwrap().per_second - 290.0).abs() < 1e-9);
        assert_eq!(ours.spread(), (150.0, 300.0));
        assert!(Rates::default().middle().is_err());
    }

    #[test]
    fn a_ratio_is_as_sure_as_its_pairs_agree() {
        // From the binomial distribution: nine tosses show at most one head in 2 % of cases, and 27 at most seven in 1
        // %.
        assert_eq!([0, 1, 5, 6, 9, 27].map(outside), [0, 0, 0, 0, 1, 7]);
        let theirs = rates(&[100.0; 9]);
        let ours = rates(&[50.0, 93.0, 94.0, 95.0, 96.0, 97.0, 98.0, 99.0, 200.0]);
        let (from, to) = ours.surely_over(&theirs).unwrap();
        assert!((from - 0.93).abs() < 1e-9 && (to - 0.99).abs() < 1e-9, "{from} {to}");
        assert!(Rates::default().surely_over(&theirs).is_err());
    }
}
