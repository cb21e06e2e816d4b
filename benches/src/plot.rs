//! A chart of latency against load, with throughput on the x axis and latency on the y axis.

mod svg;

use std::time::Duration;

use serde_json::{Value, json};

use crate::load::RunStats;

pub(crate) use self::svg::render;

/// The throughput and latency at one level of concurrency.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LoadPoint {
    pub(crate) in_flight: usize,
    per_second: f64,
    p50: Duration,
    p99: Duration,
}

impl LoadPoint {
    pub(crate) const fn new(in_flight: usize, rate: &RunStats) -> Self {
        Self { in_flight, per_second: rate.per_second, p50: rate.p50, p99: rate.p99 }
    }
}

/// The measurements of one server under rising load.
#[derive(Clone, Debug)]
pub(crate) struct LoadCurve {
    pub(crate) server: String,
    pub(crate) points: Vec<LoadPoint>,
}

impl LoadCurve {
    /// Returns the highest rate per second.
    pub(crate) fn peak_rate(&self) -> f64 {
        self.points.iter().map(|point| point.per_second).fold(0.0, f64::max)
    }

    /// Formats the points as text.
    pub(crate) fn describe(&self) -> String {
        let descriptions = self.points.iter().map(|LoadPoint { in_flight, per_second, p50, p99 }| {
            let to_millis = |time: &Duration| time.as_secs_f64() * 1e3;
            format!("{in_flight}: {per_second:.0} /s {:.1} {:.1}", to_millis(p50), to_millis(p99))
        });
        format!("{} (in flight: rate, p50 and p99 in ms): {}", self.server, descriptions.collect::<Vec<_>>().join("; "))
    }
}

/// The curves of servers that run the same workload.
#[derive(Clone, Debug)]
pub(crate) struct ChartPanel {
    pub(crate) title: String,
    /// The things whose rate is plotted, such as `tokens`.
    pub(crate) unit: &'static str,
    pub(crate) curves: Vec<LoadCurve>,
}

impl ChartPanel {
    /// Returns the panel as JSON.
    pub(crate) fn to_json(&self) -> Value {
        let curves = self.curves.iter().map(|curve| {
            let points = curve.points.iter().map(|point| {
                json!({
                    "in_flight": point.in_flight, "per_second": point.per_second, "p50_us": point.p50.as_micros(),
                    "p99_us": point.p99.as_micros(),
                })
            });
            json!({"who": curve.server, "points": points.collect::<Vec<_>>()})
        });
        json!({"title": self.title, "curves": curves.collect::<Vec<_>>()})
    }
}
