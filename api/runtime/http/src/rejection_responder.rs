//! Responses to requests that are rejected before they reach a handler.

use axum::response::Response;
use http::header::ACCEPT;
use http::{HeaderMap, Uri};

use crate::context::RequestContext;
use crate::error::{ErrorFormat, HttpRequestError};
use crate::host::find_local_realm;
use crate::page::{ErrorPage, PageErrorKind, PageRealm, render_error_page};
use crate::services::Services;

/// Chooses how a rejection is rendered: in the error format of the path's protocol for API clients, or as an HTML page
/// for browsers.
#[derive(Clone)]
pub struct RejectionResponder {
    default_format: ErrorFormat,
    path_formats: Vec<(&'static str, ErrorFormat)>,
    page_services: Option<Services>,
}

impl From<ErrorFormat> for RejectionResponder {
    fn from(format: ErrorFormat) -> Self {
        Self { default_format: format, path_formats: Vec::new(), page_services: None }
    }
}

impl RejectionResponder {
    /// Uses another error format for this path and all paths below it.
    #[must_use]
    pub fn with_path_format(mut self, path: &'static str, format: ErrorFormat) -> Self {
        self.path_formats.push((path, format));
        self
    }

    /// Renders error pages with these services if the client accepts `text/html`, as browsers do.
    #[must_use]
    pub fn with_error_pages(mut self, services: Services) -> Self {
        self.page_services = Some(services);
        self
    }

    /// Returns the error format for a path.
    #[must_use]
    pub fn format_for(&self, path: &str) -> ErrorFormat {
        let is_under =
            |prefix: &str| path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        self.path_formats.iter().find(|(prefix, _)| is_under(prefix)).map_or(self.default_format, |(_, format)| *format)
    }

    /// Returns whether errors are rendered as HTML pages for this client.
    #[must_use]
    pub fn should_render_page(&self, headers: &HeaderMap) -> bool {
        let accepts_html = |value: &http::HeaderValue| value.to_str().is_ok_and(|value| value.contains("text/html"));
        self.page_services.is_some() && headers.get_all(ACCEPT).iter().any(accepts_html)
    }

    /// Builds the response to a rejected request.
    pub async fn reject(
        &self,
        rejection: HttpRequestError,
        context: &RequestContext,
        uri: &Uri,
        headers: &HeaderMap,
    ) -> Response {
        match &self.page_services {
            // Boxed, because the middleware's future for every request would otherwise include this large one.
            Some(services) if self.should_render_page(headers) => {
                Box::pin(render_page(services, rejection, context, uri, headers)).await
            }
            _ => rejection.respond(self.format_for(uri.path())),
        }
    }
}

async fn render_page(
    services: &Services,
    rejection: HttpRequestError,
    context: &RequestContext,
    uri: &Uri,
    headers: &HeaderMap,
) -> Response {
    let realm = match find_local_realm(services, context, uri, headers).await {
        Some(record) => Some(PageRealm::load(services, context, record).await),
        None => None,
    };
    let page = ErrorPage::new(PageErrorKind::Rejected(rejection), context, headers, realm.as_ref());
    let mut response = render_error_page(services.page_renderer.as_ref(), &page);
    rejection.add_headers(&mut response);
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_format_applies_to_path_and_subpaths() {
        let responder = RejectionResponder::from(ErrorFormat::OAuth).with_path_format("/scim", ErrorFormat::Scim);
        for path in ["/scim", "/scim/v2/Users"] {
            assert_eq!(responder.format_for(path), ErrorFormat::Scim, "{path}");
        }
        for path in ["/", "/scimitar", "/token", "/x/scim"] {
            assert_eq!(responder.format_for(path), ErrorFormat::OAuth, "{path}");
        }
    }
}
