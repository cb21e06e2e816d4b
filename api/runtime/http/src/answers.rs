//! Responses to requests that are rejected before they reach a handler.

use axum::response::Response;
use http::header::ACCEPT;
use http::{HeaderMap, Uri};

use crate::context::RequestContext;
use crate::error::{RequestRejected, Shape};
use crate::host::known_realm;
use crate::page::{ErrorPage, PageFault, error_page};
use crate::services::Services;

/// Chooses how a rejection is rendered: in the error format of the path's protocol for API clients, or as an HTML page
/// for browsers.
#[derive(Clone)]
pub struct Answers {
    shape: Shape,
    under: Vec<(&'static str, Shape)>,
    pages: Option<Services>,
}

impl From<Shape> for Answers {
    fn from(shape: Shape) -> Self {
        Self { shape, under: Vec::new(), pages: None }
    }
}

impl Answers {
    /// Uses another error format for this path and all paths below it.
    #[must_use]
    pub fn under(mut self, path: &'static str, shape: Shape) -> Self {
        self.under.push((path, shape));
        self
    }

    /// Renders error pages with these services if the client accepts `text/html`, as browsers do.
    #[must_use]
    pub fn with_pages(mut self, services: Services) -> Self {
        self.pages = Some(services);
        self
    }

    /// Returns the error format for a path.
    #[must_use]
    pub fn shape(&self, path: &str) -> Shape {
        let below =
            |prefix: &str| path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        self.under.iter().find(|(prefix, _)| below(prefix)).map_or(self.shape, |(_, shape)| *shape)
    }

    /// Returns whether errors are rendered as HTML pages for this client.
    #[must_use]
    pub fn shows_pages(&self, headers: &HeaderMap) -> bool {
        let html = |value: &http::HeaderValue| value.to_str().is_ok_and(|value| value.contains("text/html"));
        self.pages.is_some() && headers.get_all(ACCEPT).iter().any(html)
    }

    /// Builds the response to a rejected request.
    pub async fn refuse(
        &self,
        refused: RequestRejected,
        context: &RequestContext,
        uri: &Uri,
        headers: &HeaderMap,
    ) -> Response {
        match &self.pages {
            Some(services) if self.shows_pages(headers) => {
                let realm = known_realm(services, context, uri, headers).await;
                let page = ErrorPage::new(PageFault::Refused(refused), context, headers, realm.as_ref());
                let mut response = error_page(services.pages.as_ref(), &page);
                refused.close(&mut response);
                response
            }
            _ => refused.respond(self.shape(uri.path())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shape_belongs_to_a_path_and_what_is_below_it() {
        let answers = Answers::from(Shape::OAuth).under("/scim", Shape::Scim);
        for path in ["/scim", "/scim/v2/Users"] {
            assert_eq!(answers.shape(path), Shape::Scim, "{path}");
        }
        for path in ["/", "/scimitar", "/token", "/x/scim"] {
            assert_eq!(answers.shape(path), Shape::OAuth, "{path}");
        }
    }
}
