//! How much the organisation was used in the last two weeks: a number each, in words what it is and how it compares, and a thin line.

use fluent_bundle::FluentArgs;
use woad_identity::figures::{Course, Fortnight};
use woad_ui::text::Lang;

/// Width of a day, and height of the whole line, in units of the picture.
const DAY: usize = 10;
const HEIGHT: u64 = 26;
/// Free above and below, so that the line is not cut.
const MARGIN: u64 = 2;
/// Percent that make no difference.
const SAME: u64 = 5;

/// See the module's documentation.
pub(super) struct Figure {
    /// The number.
    pub(super) number: String,
    /// What it is, and how it compares with the two weeks before.
    pub(super) words: String,
    /// The line's points, as SVG writes them.
    pub(super) points: String,
}

/// The figures that the person may see; none if nothing was counted yet. `people`: how many there are.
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

/// "a fifth more than before"; `None`: there is nothing to compare with.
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

/// Left to right, the highest number at the top.
fn points(days: &[u64]) -> String {
    let highest = days.iter().copied().max().unwrap_or_default().max(1);
    let point = |(place, number): (usize, &u64)| {
        let above = HEIGHT.saturating_mul(*number) / highest;
        format!("{},{}", place * DAY, MARGIN + HEIGHT - above.min(HEIGHT))
    };
    days.iter().enumerate().map(point).collect::<Vec<_>>().join(" ")
}
