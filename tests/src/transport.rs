//! Transports that connect the test browser to the provider.

use anyhow::{Context as _, Result};
use http::Method;
use http::header::COOKIE;

use crate::answer::Answer;
use crate::endpoint::Endpoint;

/// A transport that carries a browser's requests to the provider.
pub trait Transport {
    /// Sends a request with the given cookies and form, if any, and reads the whole response.
    fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> impl Future<Output = Result<Answer>> + Send;
}

/// A transport that sends each request to the next node.
#[derive(Clone, Debug)]
pub struct RoundRobin {
    nodes: Vec<Endpoint>,
    next: usize,
}

impl RoundRobin {
    pub(crate) fn new(nodes: &[Endpoint]) -> Self {
        Self { nodes: nodes.to_vec(), next: 0 }
    }

    /// Returns a transport for other nodes that continues from the same round-robin position.
    pub(crate) fn among(&self, nodes: &[Endpoint]) -> Self {
        Self { nodes: nodes.to_vec(), ..*self }
    }
}

impl Transport for RoundRobin {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<Answer> {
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
