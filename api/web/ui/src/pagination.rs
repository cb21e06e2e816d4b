//! Pagination of long lists, for `templates/lists.html`.

use std::ops::Range;

use fluent_bundle::FluentArgs;
use woad_http::page::PageCall;

use crate::i18n::Lang;
use crate::urls;

/// The default number of rows per page.
const DEFAULT_PAGE_SIZE: usize = 50;
/// The number of rows on a page where each row has a checkbox. A form has a limited number of parameters
/// ([`woad_http::limits::MAX_PARAMETERS`]).
pub const MAX_SELECTABLE_ROWS: usize = 50;
/// The page sizes that users can choose. Larger ones would produce pages of over 100 KiB.
const PAGE_SIZES: [usize; 3] = [10, DEFAULT_PAGE_SIZE, 100];

/// The position of a page in a long list, with links to the neighbouring pages.
#[derive(Clone, Debug)]
pub struct Pagination {
    /// The position as text, such as "51–100 of 2,140".
    pub text: String,
    /// The URL of the previous page.
    pub before: Option<String>,
    /// The URL of the next page.
    pub next: Option<String>,
    /// Each selectable page size with its URL. The URL is `None` for the current size.
    pub sizes: Vec<(usize, Option<String>)>,
    /// The URL of the whole list as a CSV file.
    pub csv_url: Option<String>,
}

/// Returns the number of rows to show: as many of those that the `rows` query parameter asks for as fit on the page.
#[must_use]
pub fn page_size(call: &PageCall) -> usize {
    call.fit_rows(requested_page_size(call))
}

fn requested_page_size(call: &PageCall) -> usize {
    let requested = call.query.get("rows").and_then(|rows| rows.parse().ok());
    requested.filter(|rows| PAGE_SIZES.contains(rows)).unwrap_or(DEFAULT_PAGE_SIZE)
}

/// The page size of a list, and the query parameter that holds the position of a page's first row.
#[derive(Clone, Copy, Debug)]
pub struct PageSelector {
    /// `from`, or `after` for a second list on the same page.
    pub parameter: &'static str,
    /// The number of rows per page, if they fit.
    pub size: usize,
}

impl PageSelector {
    /// Creates the selector for a list that takes its page size from the `rows` query parameter.
    #[must_use]
    pub fn from_request(call: &PageCall) -> Self {
        Self { parameter: "from", size: requested_page_size(call) }
    }

    /// Returns the positions that the page shows of a list with `total` rows. It selects the last page if the requested
    /// position is beyond the list, as it is in an old link to a list that has become shorter.
    #[must_use]
    pub fn range(self, call: &PageCall, total: usize) -> Range<usize> {
        let size = call.fit_rows(self.size);
        let requested = call.query.get(self.parameter).and_then(|from| from.parse().ok()).unwrap_or(0);
        let from = if requested < total { requested } else { total.saturating_sub(1) / size * size };
        from..from.saturating_add(size)
    }

    /// Loads the page from a list whose length is only known after a query. `total` reads the length from a result.
    pub fn load<T>(self, call: &PageCall, query: impl Fn(Range<usize>) -> T, total: impl Fn(&T) -> usize) -> T {
        let requested = self.range(call, usize::MAX);
        let result = query(requested.clone());
        let available = self.range(call, total(&result));
        if available == requested { result } else { query(available) }
    }
}

impl Pagination {
    /// Creates the pagination for the page that `selector` selects from a list with `total` rows.
    #[must_use]
    pub fn new(lang: Lang, call: &PageCall, selector: PageSelector, total: usize) -> Self {
        let range = selector.range(call, total);
        let url_at = |from: usize| urls::with_parameters(call, &[(selector.parameter, &from.to_string())]);
        let mut args = FluentArgs::new();
        args.set("first", lang.format_number(range.start.saturating_add(1).min(total)));
        args.set("last", lang.format_number(range.end.min(total)));
        args.set("total", lang.format_number(total));
        let is_complete = range.start == 0 && range.end >= total;
        Self {
            text: if is_complete { String::new() } else { lang.format("paging-places", &args) },
            before: (range.start > 0).then(|| url_at(range.start.saturating_sub(range.len()))),
            next: (range.end < total).then(|| url_at(range.end)),
            sizes: Vec::new(),
            csv_url: None,
        }
    }

    /// Creates the pagination for a list without a total count. The next page starts after the row that `next`
    /// identifies.
    #[must_use]
    pub fn from_cursor(call: &PageCall, next: Option<&str>) -> Self {
        let url_at = |after: &str| urls::with_parameters(call, &[("after", after)]);
        let first = call.query.has("after").then(|| urls::with_parameters(call, &[]));
        Self { text: String::new(), before: first, next: next.map(url_at), sizes: Vec::new(), csv_url: None }
    }

    /// Adds a choice of page size ([`page_size`]), if the list is long enough for it to matter.
    #[must_use]
    pub fn with_sizes(self, call: &PageCall, row_count: usize) -> Self {
        let is_long = self.before.is_some() || self.next.is_some() || PAGE_SIZES.iter().any(|size| row_count > *size);
        let url_for_size = |size: usize| {
            (size != requested_page_size(call)).then(|| urls::with_parameters(call, &[("rows", &size.to_string())]))
        };
        Self {
            sizes: PAGE_SIZES.into_iter().filter(|_| is_long).map(|size| (size, url_for_size(size))).collect(),
            ..self
        }
    }

    /// Adds a link to the whole list as a CSV file: the same URL with `as=csv`.
    #[must_use]
    pub fn with_csv(self, call: &PageCall) -> Self {
        Self { csv_url: Some(urls::with_parameters(call, &[("as", "csv")])), ..self }
    }

    /// Returns whether there is nothing to show.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.text.is_empty()
            && self.before.is_none()
            && self.next.is_none()
            && self.sizes.is_empty()
            && self.csv_url.is_none()
    }
}
