//! Pagination of long lists, for `templates/lists.html`.

use std::ops::Range;

use fluent_bundle::FluentArgs;
use woad_http::page::PageCall;

use crate::address;
use crate::text::Lang;

/// The default number of rows per page.
const USUAL: usize = 50;
/// The number of rows on a page where each row has a checkbox. A form has room for only a few more parameters
/// ([`woad_http::limits::MAX_PARAMETERS`]).
pub const MOST_BOXES: usize = 50;
/// The page sizes that users can choose. Larger ones would produce pages of over 100 KiB.
const CHOICES: [usize; 3] = [10, USUAL, 100];

/// The position of a page in a long list, with links to the neighbouring pages.
#[derive(Clone, Debug)]
pub struct Paging {
    /// The position as text, such as "51–100 of 2,140".
    pub words: String,
    /// The URL of the previous page.
    pub before: Option<String>,
    /// The URL of the next page.
    pub next: Option<String>,
    /// Each selectable page size with its URL. The URL is `None` for the current size.
    pub sizes: Vec<(usize, Option<String>)>,
    /// The URL of the whole list as a CSV file.
    pub csv: Option<String>,
}

/// Returns the page size, from the `rows` query parameter.
#[must_use]
pub fn rows(call: &PageCall) -> usize {
    let asked = call.query.get("rows").and_then(|rows| rows.parse().ok());
    asked.filter(|rows| CHOICES.contains(rows)).unwrap_or(USUAL)
}

/// Returns the range of list positions that the page shows, starting at the `from` query parameter.
#[must_use]
pub fn places(call: &PageCall) -> Range<usize> {
    let from = call.query.get("from").and_then(|from| from.parse().ok()).unwrap_or(0);
    from..from.saturating_add(rows(call))
}

impl Paging {
    /// Creates the pagination for the page that [`places`] selects from a list with `total` rows.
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

    /// Creates the pagination for a list without a total count. The next page starts after the row that `next`
    /// identifies.
    #[must_use]
    pub fn after(call: &PageCall, next: Option<&str>) -> Self {
        let at = |after: &str| address::with(call, &[("after", after)]);
        let first = call.query.has("after").then(|| address::with(call, &[]));
        Self { words: String::new(), before: first, next: next.map(at), sizes: Vec::new(), csv: None }
    }

    /// Adds a choice of page size ([`rows`]), if the list is long enough for it to matter.
    #[must_use]
    pub fn with_sizes(self, call: &PageCall, shown: usize) -> Self {
        let is_long = self.before.is_some() || self.next.is_some() || CHOICES.iter().any(|size| shown > *size);
        let other = |size: usize| (size != rows(call)).then(|| address::with(call, &[("rows", &size.to_string())]));
        Self { sizes: CHOICES.into_iter().filter(|_| is_long).map(|size| (size, other(size))).collect(), ..self }
    }

    /// Adds a link to the whole list as a CSV file: the same URL with `as=csv`.
    #[must_use]
    pub fn with_csv(self, call: &PageCall) -> Self {
        Self { csv: Some(address::with(call, &[("as", "csv")])), ..self }
    }

    /// Returns whether there is nothing to show.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.words.is_empty()
            && self.before.is_none()
            && self.next.is_none()
            && self.sizes.is_empty()
            && self.csv.is_none()
    }
}
