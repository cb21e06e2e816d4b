//! Where a page of a long list is, and the way to its neighbours: for `templates/lists.html`.

use std::ops::Range;

use fluent_bundle::FluentArgs;
use woad_http::page::PageCall;

use crate::address;
use crate::text::Lang;

/// Rows of a page, unless somebody wants another number of them.
const USUAL: usize = 50;
/// Rows of a page on which each has a box to tick. A form has room for few more parameters ([`woad_http::limits::MAX_PARAMETERS`]).
pub const MOST_BOXES: usize = 50;
/// How many rows people can have on a page. More would make pages of over 100 KiB.
const CHOICES: [usize; 3] = [10, USUAL, 100];

/// See the module's documentation.
#[derive(Clone, Debug)]
pub struct Paging {
    /// "51–100 of 2,140".
    pub words: String,
    /// Where the rows before are.
    pub before: Option<String>,
    /// Where the next ones are.
    pub next: Option<String>,
    /// The same list with each number of rows that people can choose; `None`: this is the one in view.
    pub sizes: Vec<(usize, Option<String>)>,
    /// Where the whole list is as a file.
    pub csv: Option<String>,
}

/// How many rows a page has: what its address says with `rows`.
#[must_use]
pub fn rows(call: &PageCall) -> usize {
    let asked = call.query.get("rows").and_then(|rows| rows.parse().ok());
    asked.filter(|rows| CHOICES.contains(rows)).unwrap_or(USUAL)
}

/// The places in a list that a page shows: its address says with `from` where they begin.
#[must_use]
pub fn places(call: &PageCall) -> Range<usize> {
    let from = call.query.get("from").and_then(|from| from.parse().ok()).unwrap_or(0);
    from..from.saturating_add(rows(call))
}

impl Paging {
    /// The page that [`places`] shows of a list with `total` rows.
    #[must_use]
    pub fn new(lang: Lang, call: &PageCall, total: usize) -> Self {
        let places = places(call);
        let at = |from: usize| address::with(call, &[("from", &from.to_string())]);
        let mut args = FluentArgs::new();
        args.set("first", lang.number(places.start.saturating_add(1).min(total)));
        args.set("last", lang.number(places.end.min(total)));
        args.set("total", lang.number(total));
        let all = places.start == 0 && places.end >= total;
        Self {
            words: if all { String::new() } else { lang.format("paging-places", &args) },
            before: (places.start > 0).then(|| at(places.start.saturating_sub(rows(call)))),
            next: (places.end < total).then(|| at(places.end)),
            sizes: Vec::new(),
            csv: None,
        }
    }

    /// A page of a list whose rows nobody counts: the next one begins behind the row that `next` names.
    #[must_use]
    pub fn after(call: &PageCall, next: Option<&str>) -> Self {
        let at = |after: &str| address::with(call, &[("after", after)]);
        let first = call.query.has("after").then(|| address::with(call, &[]));
        Self { words: String::new(), before: first, next: next.map(at), sizes: Vec::new(), csv: None }
    }

    /// The same, with a choice of how many [`rows`] a page has, if this one shows so many that it would make a difference.
    #[must_use]
    pub fn with_sizes(self, call: &PageCall, shown: usize) -> Self {
        let is_long = self.before.is_some() || self.next.is_some() || CHOICES.iter().any(|size| shown > *size);
        let other = |size: usize| (size != rows(call)).then(|| address::with(call, &[("rows", &size.to_string())]));
        Self { sizes: CHOICES.into_iter().filter(|_| is_long).map(|size| (size, other(size))).collect(), ..self }
    }

    /// The same, with a link to the whole list as a file: the same address, with `as=csv`.
    #[must_use]
    pub fn with_csv(self, call: &PageCall) -> Self {
        Self { csv: Some(address::with(call, &[("as", "csv")])), ..self }
    }

    /// Whether there is anything to show.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.words.is_empty()
            && self.before.is_none()
            && self.next.is_none()
            && self.sizes.is_empty()
            && self.csv.is_none()
    }
}
