//! HTTP requests to servers other than a node's operations listener, such as the server being migrated from.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use reqwest::{Certificate, Client, RequestBuilder, Url};

use crate::failure::Failure;
use crate::input;

const PATIENCE: Duration = Duration::from_secs(60);
/// Maximum response size in bytes.
const MAX_ANSWER: usize = 256 << 20;

/// Parses the URL of such a server. Tokens are sent to it, so it must use HTTPS or be on this machine.
pub(crate) fn address(text: &str) -> Result<Url, String> {
    let url = Url::parse(text).map_err(|_| "expected a URL such as https://iam.example.org".to_owned())?;
    let is_here = matches!(url.host_str(), Some("localhost" | "127.0.0.1" | "[::1]"));
    let is_safe = url.scheme() == "https" || (url.scheme() == "http" && is_here);
    let is_bare = url.username().is_empty() && url.password().is_none() && url.query().is_none();
    (is_safe && is_bare).then_some(url).ok_or_else(|| "the URL must use https, and have neither credentials nor a query".to_owned())
}

/// Builds a client that follows no redirects. `authorities` is a file of CAs to trust instead of this machine's; `at`
/// overrides DNS for one host name.
pub(crate) fn client(authorities: Option<&Path>, at: Option<(&str, SocketAddr)>) -> Result<Client, Failure> {
    let mut builder = Client::builder().timeout(PATIENCE).redirect(reqwest::redirect::Policy::none()).no_proxy();
    if let Some(path) = authorities {
        let roots = Certificate::from_pem_bundle(input::text(path)?.as_bytes()).ok().filter(|roots| !roots.is_empty());
        builder = builder
            .tls_certs_only(roots.ok_or_else(|| Failure::Usage(format!("{} contains no certificate", path.display())))?);
    }
    if let Some((host, address)) = at {
        builder = builder.resolve(host, address);
    }
    builder.build().map_err(|error| Failure::Usage(format!("TLS: {error}")))
}

/// Sends a request and returns the response's status and body. `place` identifies the server in errors.
pub(crate) async fn send(request: RequestBuilder, place: &Url) -> Result<(u16, Vec<u8>), Failure> {
    let failed = |error: reqwest::Error| {
        // The request's URL may contain a secret.
        let error = error.without_url();
        let cause = std::iter::successors(Some(&error as &dyn std::error::Error), |error| error.source()).last();
        Failure::Unreachable { place: place.to_string(), why: cause.map(ToString::to_string).unwrap_or_default() }
    };
    let (mut response, mut body) = (request.send().await.map_err(failed)?, Vec::new());
    while let Some(piece) = response.chunk().await.map_err(failed)? {
        body.extend_from_slice(&piece);
        if body.len() > MAX_ANSWER {
            return Err(Failure::Stopped(format!("the response from {place} is larger than 256 MiB")));
        }
    }
    Ok((response.status().as_u16(), body))
}
