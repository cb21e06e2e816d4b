//! Sends requests to a router without a network, and collects the responses.

use axum::Router;
use axum::body::Body;
use http::header::{CONTENT_TYPE, HOST};
use http::{HeaderMap, Request};
use http_body_util::BodyExt;
use serde_json::Value;
use tower::ServiceExt;
use url::Url;

use crate::HOST_NAME;

/// An HTTP response with its complete body.
pub struct TestResponse {
    /// The status code.
    pub status: u16,
    /// The response headers.
    pub headers: HeaderMap,
    /// The body as text; empty for a PNG image.
    pub text: String,
}

impl TestResponse {
    /// Parses the body as JSON.
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_else(|_| panic!("not JSON: {}", self.text))
    }

    /// Returns the value of a header, or an empty string if it is missing.
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }

    /// Returns the redirect target, or an empty string if there is none. Panics if a redirect does not have the status
    /// 303.
    pub fn location(&self) -> &str {
        let location = self.header("location");
        assert!(location.is_empty() || self.status == 303, "{} with location {location}", self.status);
        location
    }

    /// Returns a query parameter of the redirect target.
    pub fn redirect_parameter(&self, name: &str) -> Option<String> {
        assert!(!self.location().is_empty(), "not a redirect: {} {}", self.status, self.text);
        let base = Url::parse(&format!("https://{HOST_NAME}/")).unwrap();
        let url = base.join(self.location()).unwrap();
        url.query_pairs().find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
    }
}

/// Sends a request to [`HOST_NAME`], or to the `host` given in the headers.
pub async fn call(router: &Router, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> TestResponse {
    let mut request = Request::builder().method(method).uri(path);
    if !headers.iter().any(|(name, _)| *name == "host") {
        request = request.header(HOST, HOST_NAME);
    }
    for (name, value) in headers {
        request = request.header(*name, value.as_bytes());
    }
    send(router, request.body(Body::from(body.to_owned())).unwrap()).await
}

/// Sends a request exactly as given.
pub async fn send(router: &Router, request: Request<Body>) -> TestResponse {
    let response = router.clone().oneshot(request).await.unwrap();
    let (parts, body) = response.into_parts();
    let text = String::from_utf8(body.collect().await.unwrap().to_bytes().to_vec());
    let is_png = parts.headers.get(CONTENT_TYPE).is_some_and(|media| media == "image/png");
    let text = if is_png { text.unwrap_or_default() } else { text.unwrap() };
    TestResponse { status: parts.status.as_u16(), headers: parts.headers, text }
}
