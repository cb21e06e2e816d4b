//! Usage statistics for the last two weeks. Each has a number, a description with a comparison, and a sparkline.

use fluent_bundle::FluentArgs;
use woad_identity::events::stats::{DailySeries, UsageStats};
use woad_ui::i18n::Lang;

/// The width of one day in SVG units.
const DAY_WIDTH: usize = 10;
/// The height of the sparkline in SVG units.
const HEIGHT: u64 = 26;
/// The margin above and below the sparkline, so that it is not clipped.
const MARGIN: u64 = 2;
/// Differences below this percentage are reported as no change.
const UNCHANGED_PERCENT: u64 = 5;

/// One statistic on the dashboard.
pub(super) struct StatView {
    /// The formatted total.
    pub(super) number: String,
    /// The description, with a comparison to the previous two weeks.
    pub(super) text: String,
    /// The sparkline's points, in SVG syntax.
    pub(super) points: String,
}

/// Builds the statistics that the caller may see; empty if nothing has been counted yet. `user_count` is the total
/// number of users.
pub(super) fn build(lang: Lang, usage: &UsageStats, user_count: Option<usize>) -> Vec<StatView> {
    let UsageStats { sign_ins, users: signed_in, tokens, .. } = usage;
    let all_series = [("overview-sign-ins", sign_ins), ("overview-signed-in", signed_in), ("overview-tokens", tokens)];
    let available_series: Vec<(&str, &DailySeries)> =
        all_series.into_iter().filter_map(|(key, value)| Some((key, value.as_ref()?))).collect();
    if available_series.iter().all(|(_, series)| series.total == 0) {
        return Vec::new();
    }
    let to_stat = |(key, series): (&str, &DailySeries)| {
        let mut args = FluentArgs::new();
        args.set("count", series.total);
        args.set("all", lang.format_number(user_count.unwrap_or_default()));
        let label = lang.format(key, &args);
        let message = match describe_trend(lang, series) {
            Some(trend) => join_comparison(lang, label, trend),
            None => label,
        };
        StatView {
            number: lang.format_number(usize::try_from(series.total).unwrap_or(usize::MAX)),
            text: message,
            points: sparkline_points(&series.days),
        }
    };
    available_series.into_iter().map(to_stat).collect()
}

fn join_comparison(lang: Lang, label: String, trend: String) -> String {
    let mut args = FluentArgs::new();
    args.set("what", label);
    args.set("how", trend);
    lang.format("overview-compared", &args)
}

/// Describes the change from the previous period. Returns `None` if there is nothing to compare with.
fn describe_trend(lang: Lang, series: &DailySeries) -> Option<String> {
    let before = series.previous_total.filter(|before| *before != 0)?;
    let percent = series.total.abs_diff(before).saturating_mul(100) / before;
    Some(match series.total / before {
        _ if percent < UNCHANGED_PERCENT => lang.text("overview-same"),
        0 => lang.with("overview-fewer", "percent", percent),
        1 => lang.with("overview-more", "percent", percent),
        times => lang.with("overview-times", "times", times),
    })
}

/// Returns the sparkline's points from left to right, with the highest value at the top.
fn sparkline_points(days: &[u64]) -> String {
    let highest = days.iter().copied().max().unwrap_or_default().max(1);
    let format_point = |(index, number): (usize, &u64)| {
        let height = HEIGHT.saturating_mul(*number) / highest;
        format!("{},{}", index * DAY_WIDTH, MARGIN + HEIGHT - height.min(HEIGHT))
    };
    days.iter().enumerate().map(format_point).collect::<Vec<_>>().join(" ")
}
