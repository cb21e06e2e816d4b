//! Transports that connect the test browser to the provider.

use anyhow::{Context as _, Result};
use http::Method;
use http::header::COOKIE;

use crate::endpoint::HttpsEndpoint;
use crate::response::HttpResponse;

/// A transport that carries a browser's requests to the provider.
pub trait BrowserTransport {
    /// Sends a request with the given cookies and form, if any, and reads the whole response.
    fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> impl Future<Output = Result<HttpResponse>> + Send;
}

/// A transport that sends each request to the next node.
#[derive(Clone, Debug)]
pub struct RoundRobinTransport {
    nodes: Vec<HttpsEndpoint>,
    next: usize,
}

impl RoundRobinTransport {
    pub(crate) fn new(nodes: &[HttpsEndpoint]) -> Self {
        Self { nodes: nodes.to_vec(), next: 0 }
    }

    /// Returns a transport for other nodes that continues from the same round-robin position.
    pub(crate) fn with_nodes(&self, nodes: &[HttpsEndpoint]) -> Self {
        Self { nodes: nodes.to_vec(), ..*self }
    }
}

impl BrowserTransport for RoundRobinTransport {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<HttpResponse> {
        let node = self.nodes.get(self.next % self.nodes.len()).context("a browser needs a node")?;
        self.next += 1;
        let mut request = node.request(method, path);
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies);
        }
        if let Some(form) = form {
            request = request.form(form);
        }
        node.send(request).await
    }
}
