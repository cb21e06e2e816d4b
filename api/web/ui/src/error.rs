//! Error pages: a plain description of what went wrong, and a reference with which an operator finds it in the log.

use askama::Template;
use axum::response::{IntoResponse, Response};
use http::header::ACCEPT_LANGUAGE;
use http::{HeaderMap, HeaderValue};
use woad_enrolment::forgotten_password;
use woad_http::HttpRequestError;
use woad_http::limits::MAX_FORM_BYTES;
use woad_http::page::{ErrorPage, PageCall, PageErrorKind, PageRenderer, render_error_page};
use woad_identity::protocols::oauth::authorize::FormPostResponse;

use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::time_format::format_duration;
use crate::{form_post, locale, page};

/// The number of characters of a reference that users see.
const SHORT_REFERENCE_LEN: usize = 8;

/// Renders the pages that any protocol may need to show.
#[derive(Clone, Copy, Debug, Default)]
pub struct DefaultPageRenderer;

#[derive(Template)]
#[template(path = "error.html")]
struct ErrorMessagePage {
    layout: PageLayout,
    title: String,
    text: String,
    detail: Option<String>,
    /// The URL and label of the page's only link.
    next: Option<(String, String)>,
    reference: String,
}

impl PageRenderer for DefaultPageRenderer {
    fn render_error(&self, page: &ErrorPage) -> Response {
        let lang = choose_language(page);
        let key = format!("error-{}", page.kind.name());
        let detail = match page.kind {
            PageErrorKind::Rejected(
                HttpRequestError::NotFound
                | HttpRequestError::Internal
                | HttpRequestError::Misdirected
                | HttpRequestError::MethodNotAllowed
                | HttpRequestError::BodyTooLarge,
            ) => None,
            PageErrorKind::Rejected(rejection) => Some(rejection.to_string()),
            PageErrorKind::ClientDocument(error) => Some(error.to_string()),
            _ => None,
        };
        let template = ErrorMessagePage {
            title: lang.text(&format!("{key}-title")),
            text: page.message.clone().unwrap_or_else(|| error_message(lang, page)),
            detail,
            next: build_next_link(lang, page),
            reference: shorten_reference(&page.reference).to_owned(),
            layout: PageLayout::minimal(lang, page.realm.as_ref(), page.logo_revision),
        };
        page::render(page.kind.status(), &template)
    }

    fn render_form_post(&self, call: &PageCall, response: &FormPostResponse) -> Response {
        form_post::render(call, response)
    }
}

/// Returns the end of a reference, which is random and short enough to be read aloud. Nodes also accept it when
/// explaining a failed request.
fn shorten_reference(reference: &str) -> &str {
    reference.len().checked_sub(SHORT_REFERENCE_LEN).and_then(|start| reference.get(start..)).unwrap_or(reference)
}

/// Chooses the page's link: the same URL if a retry may succeed shortly, the password reset page if the user's link no
/// longer works, and otherwise their account.
fn build_next_link(lang: Lang, page: &ErrorPage) -> Option<(String, String)> {
    if let Some(url) = &page.application_url {
        return Some((url.clone(), lang.text("common-returning")));
    }
    let is_password_link = page.kind == PageErrorKind::InvalidLink
        && page.retry_url.as_ref().is_some_and(|path| path.starts_with("/link/"));
    if is_password_link
        && page.realm.as_ref().is_some_and(|realm| forgotten_password::is_available(&realm.row, page.has_mail_server))
    {
        return Some(("/forgotten".to_owned(), lang.text("forgotten-again")));
    }
    let is_transient =
        matches!(page.kind, PageErrorKind::Unavailable | PageErrorKind::UnknownOutcome | PageErrorKind::Throttled);
    let retry_link = page.retry_url.clone().filter(|_| is_transient).map(|url| (url, lang.text("error-again")));
    retry_link.or_else(|| page.realm.as_ref().map(|_| ("/account".to_owned(), lang.text("error-home"))))
}

fn error_message(lang: Lang, page: &ErrorPage) -> String {
    match (page.kind, page.retry_after) {
        (PageErrorKind::Throttled, Some(seconds)) => {
            lang.with("error-throttled-wait", "duration", format_duration(lang, seconds))
        }
        (PageErrorKind::Rejected(HttpRequestError::BodyTooLarge), _) => {
            lang.with("error-form-too-large", "size", MAX_FORM_BYTES / 1024)
        }
        (error, _) => lang.text(&format!("error-{}", error.name())),
    }
}

fn choose_language(page: &ErrorPage) -> Lang {
    let mut headers = HeaderMap::new();
    if let Ok(languages) = HeaderValue::from_str(&page.languages) {
        headers.insert(ACCEPT_LANGUAGE, languages);
    }
    locale::negotiate(&headers, None)
}

/// A response that replaces the requested page: an error page or a redirect.
#[derive(Debug)]
pub struct PageError(Box<ReplacementResponse>);

#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "it is always boxed")]
enum ReplacementResponse {
    Error(ErrorPage),
    Other(Response),
}

impl PageError {
    /// Wraps a response that is not an error, such as a redirect to the sign-in page.
    #[must_use]
    pub fn from_response(response: Response) -> Self {
        Self(Box::new(ReplacementResponse::Other(response)))
    }
}

impl From<ErrorPage> for PageError {
    fn from(page: ErrorPage) -> Self {
        Self(Box::new(ReplacementResponse::Error(page)))
    }
}

impl IntoResponse for PageError {
    fn into_response(self) -> Response {
        match *self.0 {
            ReplacementResponse::Error(page) => render_error_page(&DefaultPageRenderer, &page),
            ReplacementResponse::Other(response) => response,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[test]
    fn throttled_page_states_how_long_to_wait() {
        let page = ErrorPage {
            kind: PageErrorKind::Throttled,
            realm: None,
            logo_revision: None,
            reference: Arc::from("x"),
            languages: String::new(),
            retry_after: None,
            retry_url: None,
            application_url: None,
            message: None,
            has_mail_server: false,
        };
        assert_eq!(error_message(Lang::En, &page), "Please wait a little and try again.");
        assert_eq!(
            error_message(Lang::De, &page.with_retry_after(8)),
            "Bitte versuchen Sie es in 8 Sekunden noch einmal."
        );
    }
}
