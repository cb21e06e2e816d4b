//! Usage statistics for the last two weeks. Each has a number, a description with a comparison, and a sparkline.

use fluent_bundle::FluentArgs;
use woad_identity::figures::{Course, Fortnight};
use woad_ui::text::Lang;

/// The width of one day in SVG units. `HEIGHT` is the height of the sparkline.
const DAY: usize = 10;
const HEIGHT: u64 = 26;
/// The margin above and below the sparkline, so that it is not clipped.
const MARGIN: u64 = 2;
/// Differences below this percentage are reported as no change.
const SAME: u64 = 5;

/// One statistic on the dashboard.
pub(super) struct Figure {
    /// The formatted total.
    pub(super) number: String,
    /// The description, with a comparison to the previous two weeks.
    pub(super) words: String,
    /// The sparkline's points, in SVG syntax.
    pub(super) points: String,
}

/// Builds the statistics that the caller may see; empty if nothing has been counted yet. `people` is the total number
/// of users.
pub(super) fn of(lang: Lang, fortnight: &Fortnight, people: Option<usize>) -> Vec<Figure> {
    let Fortnight { sign_ins, people: signed_in, tokens } = fortnight;
    let all = [("overview-sign-ins", sign_ins), ("overview-signed-in", signed_in), ("overview-tokens", tokens)];
    let known: Vec<(&str, &Course)> = all.into_iter().filter_map(|(key, of)| Some((key, of.as_ref()?))).collect();
    if known.iter().all(|(_, course)| course.total == 0) {
        return Vec::new();
    }
    let figure = |(key, course): (&str, &Course)| {
        let mut args = FluentArgs::new();
        args.set("count", course.total);
        args.set("all", lang.number(people.unwrap_or_default()));
        let what = lang.format(key, &args);
        let words = match compared(lang, course) {
            Some(how) => with(lang, what, how),
            None => what,
        };
        Figure {
            number: lang.number(usize::try_from(course.total).unwrap_or(usize::MAX)),
            words,
            points: points(&course.days),
        }
    };
    known.into_iter().map(figure).collect()
}

fn with(lang: Lang, what: String, how: String) -> String {
    let mut args = FluentArgs::new();
    args.set("what", what);
    args.set("how", how);
    lang.format("overview-compared", &args)
}

/// Describes the change from the previous period. Returns `None` if there is nothing to compare with.
fn compared(lang: Lang, course: &Course) -> Option<String> {
    let before = course.before.filter(|before| *before != 0)?;
    let percent = course.total.abs_diff(before).saturating_mul(100) / before;
    Some(match course.total / before {
        _ if percent < SAME => lang.text("overview-same"),
        0 => lang.with("overview-fewer", "percent", percent),
        1 => lang.with("overview-more", "percent", percent),
        times => lang.with("overview-times", "times", times),
    })
}

/// Returns the sparkline's points from left to right, with the highest value at the top.
fn points(days: &[u64]) -> String {
    let highest = days.iter().copied().max().unwrap_or_default().max(1);
    let point = |(place, number): (usize, &u64)| {
        let above = HEIGHT.saturating_mul(*number) / highest;
        format!("{},{}", place * DAY, MARGIN + HEIGHT - above.min(HEIGHT))
    };
    days.iter().enumerate().map(point).collect::<Vec<_>>().join(" ")
}
