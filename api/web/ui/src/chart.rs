//! Charts of daily values, drawn by the server as SVG. Templates insert them with `{{ chart|safe }}`.

use askama::Template;
use fluent_bundle::FluentArgs;
use raft_store_core::DAY_MS;

use crate::i18n::Lang;
use crate::time_format;

/// The height of the plot in pixels.
const HEIGHT: u64 = 128;
/// The position of the horizontal axis in pixels from the top.
const BASELINE: u64 = 136;
/// The left edge of the plot, in hundredths of a percent.
const LEFT: u64 = 900;
/// The width of the plot, in hundredths of a percent.
const WIDTH: u64 = 9_100;
/// The number of intervals between the dates below the plot.
const DATE_INTERVALS: u64 = 3;
/// The maximum number of days for which bars remain legible and small. Use an area for more.
pub const MAX_BAR_DAYS: usize = 90;

/// A chart with one value per day. The last day is today.
#[derive(Debug, Template)]
#[template(path = "chart.html")]
pub struct DailyChart {
    /// The text alternative, with the highest value.
    description: String,
    /// The position and label of each horizontal line.
    grid: Vec<(u64, String)>,
    /// The position, text anchor and label of each date.
    dates: Vec<(String, &'static str, String)>,
    bars: Vec<Bar>,
    bar_width: String,
    /// The points of the curve; empty in a bar chart.
    points: String,
}

#[derive(Debug)]
struct Bar {
    class: &'static str,
    x: String,
    y: u64,
    height: u64,
}

impl DailyChart {
    /// Draws a bar for each day, oldest first. `stacked` is drawn on top in a second colour, and may be empty.
    #[must_use]
    pub fn bars(lang: Lang, title: &str, now_ms: u64, values: &[u64], stacked: &[u64]) -> Self {
        let days = || values.iter().copied().zip(stacked.iter().copied().chain(std::iter::repeat(0)));
        let totals: Vec<u64> = days().map(|(lower, upper)| lower.saturating_add(upper)).collect();
        let maximum = axis_maximum(&totals);
        let count = values.len().max(1) as u64;
        let mut bars = Vec::new();
        for (day, (lower, upper)) in (0_u64..).zip(days()) {
            let x = percent(LEFT + WIDTH * (6 * day + 1) / (6 * count));
            let mut bottom = BASELINE;
            for (class, value) in [("bar", lower), ("bar second", upper)] {
                if value != 0 {
                    let height = scale(value, maximum, HEIGHT).max(2);
                    let y = bottom.saturating_sub(height);
                    bars.push(Bar { class, x: x.clone(), y, height });
                    bottom = y.saturating_sub(1);
                }
            }
        }
        Self { bars, bar_width: percent(WIDTH * 2 / (3 * count)), ..Self::axes(lang, title, now_ms, &totals) }
    }

    /// Draws a filled curve through the values, oldest first.
    #[must_use]
    pub fn area(lang: Lang, title: &str, now_ms: u64, values: &[u64]) -> Self {
        Self { points: curve(values, axis_maximum(values), 1000, HEIGHT), ..Self::axes(lang, title, now_ms, values) }
    }

    fn axes(lang: Lang, title: &str, now_ms: u64, values: &[u64]) -> Self {
        let maximum = axis_maximum(values);
        let last = values.len().saturating_sub(1) as u64;
        let mut days: Vec<u64> = (0..=DATE_INTERVALS).map(|step| last * step / DATE_INTERVALS).collect();
        days.dedup();
        let date = |day: u64| {
            let label = time_format::format_short_date(lang, now_ms.saturating_sub((last - day) * DAY_MS)).text;
            match day {
                _ if day == last => (percent(LEFT + WIDTH), "end", lang.text("chart-today")),
                0 => (percent(LEFT), "start", label),
                _ => (percent(LEFT + WIDTH * (2 * day + 1) / (2 * last + 2)), "middle", label),
            }
        };
        let (peak_ms, peak) = find_peak(now_ms, values);
        let args = FluentArgs::from_iter([
            ("title", title.to_owned()),
            ("number", format_total(lang, peak)),
            ("date", time_format::format_date(lang, peak_ms).text),
        ]);
        Self {
            description: lang.format("chart-description", &args),
            grid: (0..=2).map(|step| (BASELINE - HEIGHT / 2 * step, axis_label(maximum / 2 * step))).collect(),
            dates: days.into_iter().map(date).collect(),
            bars: Vec::new(),
            bar_width: String::new(),
            points: String::new(),
        }
    }
}

/// A small curve without axes that shows the trend beside a number.
#[derive(Debug, Template)]
#[template(
    ext = "html",
    source = r#"<svg class="spark" viewBox="0 -2 72 24" aria-hidden="true"><polyline class="curve" points="{{ points }}"></polyline></svg>"#
)]
pub struct Sparkline {
    points: String,
}

impl Sparkline {
    /// Draws the values, oldest first, between the lowest and the highest of them.
    #[must_use]
    pub fn new(values: &[u64]) -> Self {
        let lowest = values.iter().copied().min().unwrap_or_default();
        let offsets: Vec<u64> = values.iter().map(|value| value - lowest).collect();
        Self { points: curve(&offsets, offsets.iter().copied().max().unwrap_or_default(), 72, 20) }
    }
}

/// Returns a time on the day with the highest value, and that value. The last value is today's.
#[must_use]
pub fn find_peak(now_ms: u64, values: &[u64]) -> (u64, u64) {
    let (value, days_ago) = values.iter().copied().rev().zip(0_u64..).max().unwrap_or_default();
    (now_ms.saturating_sub(days_ago * DAY_MS), value)
}

/// Formats a counter's value with digit grouping.
#[must_use]
pub fn format_total(lang: Lang, total: u64) -> String {
    lang.format_number(usize::try_from(total).unwrap_or(usize::MAX))
}

fn scale(value: u64, maximum: u64, size: u64) -> u64 {
    (value.saturating_mul(size) / maximum.max(1)).min(size)
}

fn percent(hundredths: u64) -> String {
    format!("{}.{:02}%", hundredths / 100, hundredths % 100)
}

fn curve(values: &[u64], maximum: u64, width: u64, height: u64) -> String {
    if let [only] = values {
        return curve(&[*only; 2], maximum, width, height);
    }
    let last = values.len().saturating_sub(1) as u64;
    let point =
        |(day, value): (u64, &u64)| format!("{},{}", scale(day, last, width), height - scale(*value, maximum, height));
    (0..).zip(values).map(point).collect::<Vec<_>>().join(" ")
}

/// Returns the top of the vertical axis: twice a number with one significant digit.
fn axis_maximum(values: &[u64]) -> u64 {
    let half = values.iter().copied().max().unwrap_or_default().div_ceil(2).max(1);
    half.next_multiple_of(10_u64.pow(half.ilog10())).saturating_mul(2)
}

/// Abbreviates a number with an SI prefix, if that loses no digits.
fn axis_label(value: u64) -> String {
    let units = [(1_000_000_000_u64, "G"), (1_000_000, "M"), (1_000, "k")];
    let unit = units.into_iter().find(|(size, _)| value != 0 && value.is_multiple_of(*size));
    unit.map_or_else(|| value.to_string(), |(size, prefix)| format!("{}{prefix}", value / size))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW_MS: u64 = 1_700_000_000_000;

    #[test]
    fn bars_are_scaled_to_a_round_axis_and_described() {
        let svg = DailyChart::bars(Lang::En, "<Hits>", NOW_MS, &[60_000, 0, 100_000], &[0, 0, 1]).to_string();
        for expected in [">120k<", ">60k<", "y=\"72\" height=\"64\"", ">12 Nov<", "100,001, on 14 November 2023"] {
            assert!(svg.contains(expected), "{expected}: {svg}");
        }
        assert_eq!(svg.matches("<rect").count(), 3, "a zero has no bar, but a small value has one");
        assert!(!svg.contains("<Hits>"));
    }

    #[test]
    fn empty_and_extreme_series_are_drawn() {
        for values in [&[][..], &[0], &[0, 0], &[u64::MAX, 1]] {
            assert!(DailyChart::bars(Lang::De, "", NOW_MS, values, values).render().is_ok());
            assert!(DailyChart::area(Lang::Fr, "", 0, values).render().is_ok());
            assert!(Sparkline::new(values).render().is_ok());
        }
    }
}
