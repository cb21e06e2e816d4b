//! HTTP requests to servers other than a node's operations listener, such as the server being migrated from.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use reqwest::header::RETRY_AFTER;
use reqwest::{Certificate, Client, RequestBuilder, Url};

use crate::error::CliError;
use crate::input;
use crate::output::print_note;

const MAX_RETRIES: u32 = 5;
/// The longest delay that a server may request.
const MAX_RETRY_AFTER_SECONDS: u64 = 300;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum response size in bytes.
const MAX_RESPONSE_BYTES: usize = 256 << 20;

/// Parses the URL of such a server. Tokens are sent to it, so it must use HTTPS or be on this machine.
pub(crate) fn parse_url(text: &str) -> Result<Url, String> {
    let url = Url::parse(text).map_err(|_| "expected a URL such as https://iam.example.org".to_owned())?;
    let is_loopback = matches!(url.host_str(), Some("localhost" | "127.0.0.1" | "[::1]"));
    let is_safe = url.scheme() == "https" || (url.scheme() == "http" && is_loopback);
    let is_bare = url.username().is_empty() && url.password().is_none() && url.query().is_none();
    (is_safe && is_bare)
        .then_some(url)
        .ok_or_else(|| "the URL must use https, and have neither credentials nor a query".to_owned())
}

/// Builds a client that follows no redirects. `ca_file` is a file of CAs to trust instead of this machine's;
/// `resolve_override` overrides DNS for one host name.
pub(crate) fn build_client(
    ca_file: Option<&Path>,
    resolve_override: Option<(&str, SocketAddr)>,
) -> Result<Client, CliError> {
    let mut builder = Client::builder().timeout(REQUEST_TIMEOUT).redirect(reqwest::redirect::Policy::none()).no_proxy();
    if let Some(path) = ca_file {
        let roots =
            Certificate::from_pem_bundle(input::read_text(path)?.as_bytes()).ok().filter(|roots| !roots.is_empty());
        builder = builder.tls_certs_only(
            roots.ok_or_else(|| CliError::Usage(format!("{} contains no certificate", path.display())))?,
        );
    }
    if let Some((host, address)) = resolve_override {
        builder = builder.resolve(host, address);
    }
    builder.build().map_err(|error| CliError::Usage(format!("TLS: {error}")))
}

/// Sends a request and returns the response's status and body. `server_url` identifies the server in errors.
pub(crate) async fn send(request: RequestBuilder, server_url: &Url) -> Result<(u16, Vec<u8>), CliError> {
    exchange(request, server_url).await.map(|(status, _, body)| (status, body))
}

/// Like [`send`], but waits and repeats the request while the server is overloaded.
pub(crate) async fn send_with_retries(
    build_request: impl Fn() -> RequestBuilder,
    server_url: &Url,
) -> Result<(u16, Vec<u8>), CliError> {
    for attempt in 0..MAX_RETRIES {
        let (status, retry_after, body) = exchange(build_request(), server_url).await?;
        let seconds = retry_after.unwrap_or(1 << attempt);
        if !matches!(status, 429 | 503) || seconds > MAX_RETRY_AFTER_SECONDS {
            return Ok((status, body));
        }
        print_note(&format!("{server_url} returned {status}; trying again in {seconds} s"));
        tokio::time::sleep(Duration::from_secs(seconds)).await;
    }
    send(build_request(), server_url).await
}

/// Sends a request. Returns the status, the seconds of `Retry-After`, and the body.
async fn exchange(request: RequestBuilder, server_url: &Url) -> Result<(u16, Option<u64>, Vec<u8>), CliError> {
    let unreachable_error = |error: reqwest::Error| {
        // The request's URL may contain a secret.
        let error = error.without_url();
        let cause = std::iter::successors(Some(&error as &dyn std::error::Error), |error| error.source()).last();
        CliError::Unreachable { endpoint: server_url.to_string(), reason: cause.map_or_default(ToString::to_string) }
    };
    let mut response = request.send().await.map_err(unreachable_error)?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(unreachable_error)? {
        body.extend_from_slice(&chunk);
        if body.len() > MAX_RESPONSE_BYTES {
            return Err(CliError::Aborted(format!("the response from {server_url} is larger than 256 MiB")));
        }
    }
    let retry_after = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.trim().parse().ok());
    Ok((response.status().as_u16(), retry_after, body))
}
