//! Reads the visitor's request from the headers in which a proxy describes it.

use http::{HeaderMap, StatusCode};
use woad_identity::protocols::forward_auth::is_identity_header_alias;

/// The reason a proxy's request cannot be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum ProxyRequestError {
    #[error("the path must be /forward-auth/PROXY/CLIENT, where PROXY is nginx, traefik or caddy")]
    UnknownProxy,
    #[error("the proxy must send the header {0} exactly once")]
    MissingHeader(&'static str),
    #[error("the header x-original-url must be an https URL with a path")]
    InvalidUrl,
    #[error("the request has a header that resembles an identity header, such as Remote_User")]
    IdentityHeaderAlias,
}

/// The request that the visitor sent to the proxy.
pub(super) struct OriginalRequest<'a> {
    pub(super) origin: String,
    /// The path and query, which never affect the decision.
    pub(super) path: &'a [u8],
    /// The status that makes the proxy redirect the browser; `None` if the request is not a page navigation.
    pub(super) redirect_status: Option<StatusCode>,
}

impl<'a> OriginalRequest<'a> {
    /// Reads only the headers that this proxy sets. The visitor controls those of the other proxies.
    pub(super) fn parse(proxy: &str, headers: &'a HeaderMap) -> Result<Self, ProxyRequestError> {
        let (host, path, method, status) = match proxy {
            "nginx" => {
                let url = get_single(headers, "x-original-url")?;
                let (host, path) = split_url(url).ok_or(ProxyRequestError::InvalidUrl)?;
                // nginx turns a redirect status into 500, so its configuration performs the redirect.
                (host, path, get_single(headers, "x-original-method")?, StatusCode::UNAUTHORIZED)
            }
            // The scheme is not read: it is `http` behind a TLS terminator, and browsers use the cookie only with TLS.
            "traefik" | "caddy" => (
                get_single(headers, "x-forwarded-host")?,
                get_single(headers, "x-forwarded-uri")?,
                get_single(headers, "x-forwarded-method")?,
                StatusCode::SEE_OTHER,
            ),
            _ => return Err(ProxyRequestError::UnknownProxy),
        };
        let redirect_status = (method == b"GET" && is_navigation(headers)).then_some(status);
        Ok(Self { origin: to_origin(host), path, redirect_status })
    }
}

/// Rejects a request with a header that the application could mistake for an identity header.
pub(super) fn check_header_names(headers: &HeaderMap) -> Result<(), ProxyRequestError> {
    if headers.keys().any(|name| is_identity_header_alias(name.as_str())) {
        return Err(ProxyRequestError::IdentityHeaderAlias);
    }
    Ok(())
}

/// Converts a host with an optional port to an origin in its registered spelling.
pub(super) fn to_origin(host: &[u8]) -> String {
    format!("https://{}", String::from_utf8_lossy(host.strip_suffix(b":443").unwrap_or(host)).to_ascii_lowercase())
}

fn get_single<'a>(headers: &'a HeaderMap, name: &'static str) -> Result<&'a [u8], ProxyRequestError> {
    let mut values = headers.get_all(name).iter();
    match (values.next(), values.next()) {
        (Some(value), None) => Ok(value.as_bytes()),
        _ => Err(ProxyRequestError::MissingHeader(name)),
    }
}

/// Splits a URL into its host with the port, and its path with the query.
fn split_url(url: &[u8]) -> Option<(&[u8], &[u8])> {
    let rest = url.strip_prefix(b"https://")?;
    rest.split_at_checked(rest.iter().position(|byte| *byte == b'/')?)
}

fn is_navigation(headers: &HeaderMap) -> bool {
    if let Some(mode) = headers.get("sec-fetch-mode") {
        return mode == "navigate";
    }
    let accept = headers.get("accept").and_then(|value| value.to_str().ok()).unwrap_or_default();
    accept.contains("text/html") && !headers.contains_key("x-requested-with")
}
