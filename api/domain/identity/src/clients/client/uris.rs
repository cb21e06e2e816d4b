//! Validation of the URIs in a client's record.

use url::{Host, Url};

pub(super) const MAX_URI_BYTES: usize = 2048;
/// Schemes that no native app can claim: those that browsers run or display themselves, those that open a connection,
/// and those that the operating system passes to a program as a command.
const RESERVED_SCHEMES: [&str; 36] = [
    "about",
    "android-app",
    "blob",
    "chrome",
    "chrome-extension",
    "data",
    "file",
    "filesystem",
    "ftp",
    "ftps",
    "gopher",
    "help",
    "http",
    "https",
    "intent",
    "jar",
    "javascript",
    "ldap",
    "ldaps",
    "mailto",
    "moz-extension",
    "resource",
    "search",
    "search-ms",
    "sftp",
    "shell",
    "smb",
    "sms",
    "ssh",
    "tel",
    "telnet",
    "urn",
    "vbscript",
    "view-source",
    "ws",
    "wss",
];
/// Schemes with these prefixes belong to Windows and macOS.
const RESERVED_SCHEME_PREFIXES: [&str; 2] = ["ms-", "x-apple"];

fn is_printable(text: &str) -> bool {
    text.len() <= MAX_URI_BYTES && text.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\')
}

/// Whether the text is an `https` URL, or an `http` URL on loopback, in printable ASCII.
fn is_web_uri(text: &str) -> bool {
    let Ok(url) = Url::parse(text) else { return false };
    let loopback = match url.host() {
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        Some(Host::Domain(name)) => name == "localhost",
        None => false,
    };
    let credentials = !url.username().is_empty() || url.password().is_some();
    let wildcard = url.host_str().is_some_and(|host| host.contains('*'));
    let scheme = text.starts_with("https://") || (text.starts_with("http://") && loopback);
    is_printable(text) && scheme && !credentials && !wildcard
}

/// Whether the text is a URI with a private-use scheme that a native app has registered, such as `cursor://app/cb` or
/// `org.example.app:/cb` (RFC 8252 §7.1). Many such schemes contain no dot.
fn is_private_use_uri(text: &str) -> bool {
    let Some((scheme, rest)) = text.split_once(':') else { return false };
    let scheme = scheme.to_ascii_lowercase();
    // A single letter is a Windows drive.
    let is_well_formed = scheme.len() > 1
        && scheme.starts_with(|first: char| first.is_ascii_lowercase())
        && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'-' | b'.'));
    let is_reserved = RESERVED_SCHEMES.contains(&scheme.as_str())
        || RESERVED_SCHEME_PREFIXES.iter().any(|start| scheme.starts_with(start));
    is_well_formed && !is_reserved && !rest.is_empty() && is_printable(text) && Url::parse(text).is_ok()
}

/// Whether the text is an acceptable redirect URI.
#[must_use]
pub fn is_redirect(text: &str) -> bool {
    (is_web_uri(text) || is_private_use_uri(text)) && !text.contains('#')
}

/// Whether the text is the URL of a web page: `http` or `https` on any host.
pub(super) fn is_page_url(text: &str) -> bool {
    is_printable(text)
        && Url::parse(text).is_ok_and(|url| matches!(url.scheme(), "http" | "https") && url.host().is_some())
}

/// Whether a key set may be fetched from this URL. Nodes fetch only over https, even from themselves.
pub(in crate::clients) fn is_fetchable(text: &str) -> bool {
    text.starts_with("https://") && is_web_uri(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirect_uris_use_https_loopback_or_a_private_use_scheme() {
        for good in [
            "https://a.example/cb?x=1",
            "http://127.0.0.1:8080/cb",
            "http://[::1]/",
            "http://localhost/",
            "http://localhost:4001/cb",
            "cursor://app/cb",
            "cursor://anysphere.cursor-retrieval/oauth/user-x/callback",
            "com.Example.App:/cb",
            "edu.kit.data.oidc-agent:/redirect",
        ] {
            assert!(is_redirect(good), "{good}");
        }
        let long = format!("https://a.example/{}", "x".repeat(MAX_URI_BYTES));
        for bad in [
            "",
            "/cb",
            "//a.example/cb",
            "http://a.example/",
            "http:/127.0.0.1/cb",
            "https:a.example/",
            "https://*.example/cb",
            "https://a.example/#f",
            "https://a.example/#",
            "https://a.example\\@b.example/",
            "https://u:p@a.example/",
            "https://a.example/\u{202e}",
            "https://a.example/ b",
            "https://a.example/\n",
            "javascript:alert(1)",
            "JavaScript:alert(1)",
            "java\tscript:alert(1)",
            "data:text/html,x",
            "file:///x",
            "vbscript:x",
            "blob:https://a.example/x",
            "intent://a#Intent;end",
            "intent://a",
            "ms-msdt:/id",
            "search-ms:query=x",
            "wss://a.example/",
            "urn:ietf:wg:oauth:2.0:oob",
            "c:/windows",
            "1app:/cb",
            "a_b:/cb",
            "app:",
            "app:/cb#f",
            &long,
        ] {
            assert!(!is_redirect(bad), "{bad:?}");
        }
    }
}
