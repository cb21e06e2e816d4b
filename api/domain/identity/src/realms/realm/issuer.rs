//! Issuers: opaque strings, published byte for byte as configured.

use url::{Host, Url};

use super::host::HostName;

/// The maximum length of an issuer, which is included in every token.
const MAX_ISSUER_LEN: usize = 255;

/// An issuer: an `https` URL, or an `http` URL on loopback. A path is only part of the name: the endpoints are still at
/// the host's root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issuer {
    text: String,
    host: HostName,
}

/// An error from parsing an issuer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidIssuerError {
    /// The text is not an absolute URL with a host, is too long, or is not in normal form.
    #[error("the issuer must be an absolute URL with a host, in normal form")]
    NotAUrl,
    /// The URL is neither `https`, nor `http` on a loopback address.
    #[error("the issuer must be https (http only on loopback)")]
    NotHttps,
    /// The URL has user info, a query or a fragment.
    #[error("the issuer must not have user info, query or fragment")]
    ExtraComponents,
    /// The path has an empty segment, or characters other than letters, digits, `-`, `_` and `.`.
    #[error("the segments of the issuer's path must consist of letters, digits, `-`, `_` and `.`")]
    InvalidPath,
}

impl Issuer {
    /// Validates an issuer. The text is kept unchanged, with or without a trailing `/`.
    ///
    /// # Errors
    /// See [`InvalidIssuerError`].
    pub fn parse(text: &str) -> Result<Self, InvalidIssuerError> {
        if text.len() > MAX_ISSUER_LEN || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(InvalidIssuerError::NotAUrl);
        }
        let url = Url::parse(text).map_err(|_| InvalidIssuerError::NotAUrl)?;
        let loopback = match url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            Some(Host::Domain(name)) => name == "localhost",
            None => return Err(InvalidIssuerError::NotAUrl),
        };
        match url.scheme() {
            "https" => {}
            "http" if loopback => {}
            _ => return Err(InvalidIssuerError::NotHttps),
        }
        let extra = !url.username().is_empty() || url.password().is_some() || text.contains('@');
        if extra || text.contains(['?', '#']) {
            return Err(InvalidIssuerError::ExtraComponents);
        }
        let path = url.path().strip_suffix('/').unwrap_or(url.path());
        let is_plain = |part: &str| {
            !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
        };
        if !path.split('/').skip(1).all(is_plain) {
            return Err(InvalidIssuerError::InvalidPath);
        }
        // Relying parties compare issuers byte for byte, so reject text that a parser would rewrite now, rather than
        // fail later.
        if url.as_str().trim_end_matches('/') != text.strip_suffix('/').unwrap_or(text) {
            return Err(InvalidIssuerError::NotAUrl);
        }
        let authority = text.split_once("://").and_then(|(_, rest)| rest.split('/').next()).unwrap_or_default();
        let host = HostName::parse(authority).map_err(|_| InvalidIssuerError::NotAUrl)?;
        Ok(Self { text: text.to_owned(), host })
    }

    /// Returns the issuer as configured.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Returns whether the issuer has a path after the host.
    #[must_use]
    pub fn has_path(&self) -> bool {
        self.text.trim_end_matches('/').matches('/').count() > 2
    }

    /// Returns the host that serves the issuer's endpoints.
    #[must_use]
    pub const fn host(&self) -> &HostName {
        &self.host
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn issuers_are_kept_byte_for_byte() {
        for good in [
            "https://iam.example.org",
            "https://iam.example.org/",
            "https://iam.example.org:8443",
            "https://iam.example.org/auth/realms/x",
            "http://127.0.0.1:8080/",
            "http://localhost:8080",
            "https://[::1]:8443/",
        ] {
            assert_eq!(Issuer::parse(good).unwrap().as_str(), good);
        }
    }

    #[test]
    fn invalid_issuers_are_rejected() {
        use InvalidIssuerError::{ExtraComponents, InvalidPath, NotAUrl, NotHttps};
        for (bad, expected) in [
            ("", NotAUrl),
            ("iam.example.org", NotAUrl),
            ("http://iam.example.org", NotHttps),
            ("ftp://iam.example.org", NotHttps),
            ("https://iam.example.org/a//b", InvalidPath),
            ("https://iam.example.org/a%20b", InvalidPath),
            ("https://iam.example.org/a/../b", NotAUrl),
            ("https://iam.example.org/?a", ExtraComponents),
            ("https://iam.example.org#a", ExtraComponents),
            ("https://u:p@iam.example.org", ExtraComponents),
            ("https://IAM.example.org", NotAUrl),
            ("https://iam.example.org//", InvalidPath),
            ("https://iam.example.org:443", NotAUrl),
            ("https://iam.example.org/\u{202e}", NotAUrl),
        ] {
            assert_eq!(Issuer::parse(bad), Err(expected), "{bad:?}");
        }
    }
}
