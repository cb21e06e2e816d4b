//! Error pages: a plain description of what went wrong, and a reference with which an operator finds it in the log.

use askama::Template;
use axum::response::{IntoResponse, Response};
use http::header::ACCEPT_LANGUAGE;
use http::{HeaderMap, HeaderValue};
use woad_enrolment::forgotten_password;
use woad_http::RequestRejected;
use woad_http::page::{ErrorPage, PageCall, PageFault, PageRenderer, error_page};
use woad_identity::authorize::PostedAnswer;

use crate::moment::span;
use crate::shell::Shell;
use crate::text::Lang;
use crate::{form_post, locale, page};

/// The number of characters of a reference that users see.
const SHOWN: usize = 8;

/// Renders the pages that any protocol may need to show.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pages;

#[derive(Template)]
#[template(path = "error.html")]
struct ErrorTemplate {
    shell: Shell,
    title: String,
    words: String,
    detail: Option<String>,
    /// The URL and label of the page's only link.
    onwards: Option<(String, String)>,
    reference: String,
}

impl PageRenderer for Pages {
    fn error(&self, page: &ErrorPage) -> Response {
        let lang = language(page);
        let key = format!("error-{}", page.fault.name());
        let detail = match page.fault {
            PageFault::Refused(RequestRejected::NotFound | RequestRejected::Broken | RequestRejected::Misdirected) => {
                None
            }
            PageFault::Refused(refused) => Some(refused.to_string()),
            _ => None,
        };
        let template = ErrorTemplate {
            title: lang.text(&format!("{key}-title")),
            words: words(lang, page),
            detail,
            onwards: onwards(lang, page),
            reference: shown(&page.reference).to_owned(),
            shell: Shell::bare(lang, page.realm.as_ref()),
        };
        page::show(page.fault.status(), &template)
    }

    fn form_post(&self, call: &PageCall, answer: &PostedAnswer) -> Response {
        form_post::show(call, answer)
    }
}

/// Returns the end of a reference, which is random and short enough to be read aloud. Nodes also accept it when
/// explaining a failed request.
fn shown(reference: &str) -> &str {
    reference.len().checked_sub(SHOWN).and_then(|start| reference.get(start..)).unwrap_or(reference)
}

/// Chooses the page's link: the same URL if a retry may succeed shortly, the password reset page if the user's link no
/// longer works, and otherwise their account.
fn onwards(lang: Lang, page: &ErrorPage) -> Option<(String, String)> {
    let is_password =
        page.fault == PageFault::LinkGone && page.address.as_ref().is_some_and(|at| at.starts_with("/link/"));
    if is_password && page.realm.as_ref().is_some_and(|realm| forgotten_password::is_offered(&realm.row)) {
        return Some(("/forgotten".to_owned(), lang.text("forgotten-again")));
    }
    let passes = matches!(page.fault, PageFault::Unavailable | PageFault::Unknown | PageFault::Throttled);
    let again = page.address.clone().filter(|_| passes).map(|address| (address, lang.text("error-again")));
    again.or_else(|| page.realm.as_ref().map(|_| ("/account".to_owned(), lang.text("error-home"))))
}

fn words(lang: Lang, page: &ErrorPage) -> String {
    match (page.fault, page.retry_after) {
        (PageFault::Throttled, Some(seconds)) => lang.with("error-throttled-wait", "span", span(lang, seconds)),
        (fault, _) => lang.text(&format!("error-{}", fault.name())),
    }
}

fn language(page: &ErrorPage) -> Lang {
    let mut headers = HeaderMap::new();
    if let Ok(languages) = HeaderValue::from_str(&page.languages) {
        headers.insert(ACCEPT_LANGUAGE, languages);
    }
    locale::choose(&headers, None)
}

/// A response that replaces the requested page: an error page or a redirect.
#[derive(Debug)]
pub struct PageError(Box<Instead>);

#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "it is always boxed")]
enum Instead {
    Error(ErrorPage),
    Answer(Response),
}

impl PageError {
    /// Wraps a response that is not an error, such as a redirect to the sign-in page.
    #[must_use]
    pub fn instead(response: Response) -> Self {
        Self(Box::new(Instead::Answer(response)))
    }
}

impl From<ErrorPage> for PageError {
    fn from(page: ErrorPage) -> Self {
        Self(Box::new(Instead::Error(page)))
    }
}

impl IntoResponse for PageError {
    fn into_response(self) -> Response {
        match *self.0 {
            Instead::Error(page) => error_page(&Pages, &page),
            Instead::Answer(response) => response,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[test]
    fn who_has_to_wait_is_told_how_long() {
        let page = ErrorPage {
            fault: PageFault::Throttled,
            realm: None,
            reference: Arc::from("x"),
            languages: String::new(),
            retry_after: None,
            address: None,
        };
        assert_eq!(words(Lang::En, &page), "Please wait a little and try again.");
        assert_eq!(words(Lang::De, &page.with_retry_after(8)), "Bitte versuchen Sie es in 8 Sekunden noch einmal.");
    }
}
