//! The dashboard's statistics and charts, from daily counters and the in-memory lists.

use fluent_bundle::FluentArgs;
use raft_store_core::DAY_MS;
use woad_identity::events::stats::{CHART_DAYS, DailySeries, UsageStats};
use woad_identity::listing::{ListField, RealmLists};
use woad_ui::chart::{DailyChart, Sparkline, find_peak, format_total};
use woad_ui::i18n::Lang;
use woad_ui::time_format;

/// Differences below this percentage are reported as no change.
const UNCHANGED_PERCENT: u64 = 5;

pub(super) struct UserCounts {
    pub(super) total: usize,
    with_factor: usize,
    /// The number of today's users who existed [`CHART_DAYS`] ago, and on each day since.
    growth: Vec<u64>,
}

impl UserCounts {
    pub(super) fn from_lists(lists: &RealmLists, now_ms: u64) -> Self {
        let total = lists.users.len();
        let existing =
            |days_ago: u64| lists.users.count_earlier(ListField::Created, now_ms.saturating_sub(days_ago * DAY_MS));
        let growth = (1..=CHART_DAYS as u64).rev().map(existing).chain([total]).map(|count| count as u64).collect();
        Self { total, with_factor: lists.users_with_factor.min(total), growth }
    }
}

/// One statistic, with either a sparkline or a progress bar.
pub(super) struct StatTile {
    pub(super) label: String,
    pub(super) figure: String,
    pub(super) detail: String,
    pub(super) trend: Option<Sparkline>,
    pub(super) percent: Option<u64>,
}

pub(super) struct ChartCard {
    pub(super) title: String,
    /// The total, compared with the previous period.
    pub(super) summary: String,
    /// `None` if nothing was counted.
    pub(super) chart: Option<DailyChart>,
    pub(super) has_legend: bool,
    pub(super) report_url: Option<&'static str>,
}

/// Returns a share in whole percent, rounded down so that 100 means all.
fn to_percent(part: u64, whole: u64) -> u64 {
    (part.saturating_mul(100) / whole.max(1)).min(100)
}

fn format_share(lang: Lang, part: u64, whole: u64) -> String {
    let percent = to_percent(part, whole);
    lang.with(
        "overview-percent",
        "percent",
        if percent == 0 && part != 0 { "<1".to_owned() } else { percent.to_string() },
    )
}

pub(super) fn build_tiles(lang: Lang, now_ms: u64, usage: &UsageStats, users: &UserCounts) -> Vec<StatTile> {
    let UsageStats { sign_ins: Some(sign_ins), failed_sign_ins: Some(failed), users: Some(active), .. } = usage else {
        return Vec::new();
    };
    let tile = |label: &str, figure: String, detail: String, values: &[u64]| StatTile {
        label: lang.text(label),
        figure,
        detail,
        trend: Some(Sparkline::new(values)),
        percent: None,
    };
    let total = users.total as u64;
    let with_factor = users.with_factor as u64;
    let new = total.saturating_sub(users.growth.first().copied().unwrap_or_default());
    let failure_peak = match find_peak(now_ms, &failed.days) {
        (_, 0) => lang.text("overview-failed-none"),
        (at_ms, _) => lang.with("overview-failed-peak", "date", time_format::format_short_date(lang, at_ms).text),
    };
    vec![
        tile(
            "menu-users",
            format_total(lang, total),
            lang.with("overview-new-users", "number", format_total(lang, new)),
            &users.growth,
        ),
        tile(
            "overview-active",
            format_total(lang, active.total),
            lang.with("overview-active-share", "share", format_share(lang, active.total, total)),
            &active.days,
        ),
        StatTile {
            label: lang.text("overview-factor"),
            figure: format_share(lang, with_factor, total),
            detail: lang.format_count("overview-factor-count", users.with_factor),
            trend: None,
            percent: Some(to_percent(with_factor, total)),
        },
        tile(
            "overview-failed",
            format_share(lang, failed.total, failed.total + sign_ins.total),
            failure_peak,
            &failed.days,
        ),
    ]
}

/// Builds the charts that the caller may see.
pub(super) fn build_charts(lang: Lang, now_ms: u64, usage: &UsageStats, can_open_reports: bool) -> Vec<ChartCard> {
    let mut cards = Vec::new();
    if let (Some(sign_ins), Some(failed)) = (&usage.sign_ins, &usage.failed_sign_ins) {
        let title = lang.text("overview-sign-ins");
        let chart = (sign_ins.total + failed.total != 0)
            .then(|| DailyChart::bars(lang, &title, now_ms, &sign_ins.days, &failed.days));
        cards.push(ChartCard { title, summary: summarise(lang, sign_ins), chart, has_legend: true, report_url: None });
    }
    if let Some(tokens) = &usage.tokens {
        let title = lang.text("overview-tokens");
        let chart = (tokens.total != 0).then(|| DailyChart::area(lang, &title, now_ms, &tokens.days));
        let report_url = can_open_reports.then_some("/reports/tokens");
        cards.push(ChartCard { title, summary: summarise(lang, tokens), chart, has_legend: false, report_url });
    }
    cards
}

fn summarise(lang: Lang, series: &DailySeries) -> String {
    let total = lang.with("overview-total", "number", format_total(lang, series.total));
    match describe_trend(lang, series) {
        Some(trend) => join_comparison(lang, total, trend),
        None => total,
    }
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
