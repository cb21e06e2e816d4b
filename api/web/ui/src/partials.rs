//! Large parts that many pages share, each as a template of its own.
//!
//! Askama copies the code of a base template or a macro into every template that uses it. These parts are compiled once,
//! and `layout.html` and the macros only call them.

use std::fmt::Display;

use askama::Template;
use askama::filters::Safe;

use crate::form_errors::FormErrors;
use crate::i18n::Lang;
use crate::input::FormInput;
use crate::layout::PageLayout;
use crate::pagination::Pagination;

#[derive(Template)]
#[template(path = "page_start.html")]
struct PageStart<'a> {
    layout: &'a PageLayout,
}

/// Renders everything between a page's title and its content.
#[must_use]
pub fn page_start(layout: &PageLayout) -> Safe<impl Display> {
    Safe(PageStart { layout })
}

#[derive(Template)]
#[template(path = "page_end.html")]
struct PageEnd<'a> {
    layout: &'a PageLayout,
}

/// Renders everything after a page's content.
#[must_use]
pub fn page_end(layout: &PageLayout) -> Safe<impl Display> {
    Safe(PageEnd { layout })
}

#[derive(Template)]
#[template(path = "field.html")]
struct Field<'a> {
    lang: Lang,
    full_input: &'a FormInput,
    errors: &'a FormErrors,
    focus: bool,
}

/// Renders a form field with its label, hint and error.
#[must_use]
pub fn field<'a>(lang: Lang, input: &'a FormInput, errors: &'a FormErrors, focus: bool) -> Safe<impl Display> {
    Safe(Field { lang, full_input: input, errors, focus })
}

#[derive(Template)]
#[template(path = "error_summary.html")]
struct ErrorSummary<'a> {
    lang: Lang,
    errors: &'a FormErrors,
}

/// Renders the list of a form's errors, or nothing if there are none.
#[must_use]
pub fn error_summary(lang: Lang, errors: &FormErrors) -> Safe<impl Display> {
    Safe(ErrorSummary { lang, errors })
}

#[derive(Template)]
#[template(path = "pagination.html")]
struct PaginationLinks<'a> {
    lang: Lang,
    paging: &'a Pagination,
}

/// Renders the links to the other pages of a list.
#[must_use]
pub fn pagination(lang: Lang, paging: &Pagination) -> Safe<impl Display> {
    Safe(PaginationLinks { lang, paging })
}
