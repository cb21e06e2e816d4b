//! A fully buffered HTTP response.

use anyhow::{Context as _, Result, ensure};
use http::HeaderMap;
use serde_json::Value;

/// The status, headers and body of a response.
#[derive(Clone, Debug)]
pub struct HttpResponse {
    /// The status code.
    pub status: u16,
    /// The response headers.
    pub headers: HeaderMap,
    /// The body, decoded as UTF-8 with invalid bytes replaced.
    pub body: String,
}

impl HttpResponse {
    /// Parses the body as JSON.
    ///
    /// # Errors
    /// When the body is not JSON.
    pub fn json(&self) -> Result<Value> {
        serde_json::from_str(&self.body).with_context(|| format!("not JSON: {} {}", self.status, self.body))
    }

    /// Checks the status code and returns the response.
    ///
    /// # Errors
    /// When the response has a different status.
    pub fn expect_status(self, status: u16) -> Result<Self> {
        ensure!(self.status == status, "{status} expected: {} {}", self.status, self.body);
        Ok(self)
    }

    /// Returns the value of a header, or an empty string if it is missing.
    #[must_use]
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    /// Returns the `error` member of an OAuth error response.
    #[must_use]
    pub fn error(&self) -> String {
        let body: Value = serde_json::from_str(&self.body).unwrap_or_default();
        body.get("error").and_then(Value::as_str).unwrap_or_default().to_owned()
    }

    /// Returns the `active` member of an introspection response, or `None` if this is not a successful one.
    #[must_use]
    pub fn active(&self) -> Option<bool> {
        let body: Value = serde_json::from_str(&self.body).ok()?;
        if self.status == 200 { body.get("active")?.as_bool() } else { None }
    }
}
