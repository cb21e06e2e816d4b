//! The host names that a realm serves.

use url::Host;

/// The maximum length of a host name with a port: 253 characters for DNS, plus `:65535`.
const MAX_HOST_LEN: usize = 259;

/// The value of a `Host` header in lower case: a name or IP address, and the port unless it is 443.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HostName(String);

/// The error for text that is not `host[:port]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a host name with an optional port")]
pub struct InvalidHostError;

impl HostName {
    /// Parses and normalises a host name.
    ///
    /// # Errors
    /// When the text is not `host[:port]` in ASCII. Internationalised names must be in their `xn--` form.
    pub fn parse(text: &str) -> Result<Self, InvalidHostError> {
        if text.is_empty() || text.len() > MAX_HOST_LEN {
            return Err(InvalidHostError);
        }
        let text = text.to_ascii_lowercase();
        let (name, port) = split_port(&text).ok_or(InvalidHostError)?;
        let is_host_byte = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || matches!(byte, b'-' | b'.');
        let bracketed = name.starts_with('[');
        if !bracketed && (!name.bytes().all(is_host_byte) || name.split('.').any(is_invalid_label)) {
            return Err(InvalidHostError);
        }
        let host = if !bracketed && is_plain_name(name) {
            name.to_owned()
        } else {
            Host::parse(name).map_err(|_| InvalidHostError)?.to_string()
        };
        // The parser reads `0x7f.1` as an IP address, so require that a name is unchanged by parsing.
        if !bracketed && host != name {
            return Err(InvalidHostError);
        }
        Ok(Self(match port {
            None | Some(443) => host,
            Some(port) => format!("{host}:{port}"),
        }))
    }

    /// Returns the same host with another port.
    #[must_use]
    pub fn with_port(&self, port: u16) -> Self {
        let name = split_port(&self.0).map_or(self.0.as_str(), |(name, _)| name);
        Self(if port == 443 { name.to_owned() } else { format!("{name}:{port}") })
    }

    /// Returns the host name, with its port if it has one.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Returns whether a name with valid labels is certainly neither an IPv4 address nor internationalised. The URL parser,
/// which is slow enough to matter for every request, would return it unchanged.
fn is_plain_name(name: &str) -> bool {
    let last_label = name.rsplit('.').next().unwrap_or_default();
    !last_label.starts_with(|first: char| first.is_ascii_digit()) && !name.contains("xn--")
}

fn is_invalid_label(label: &str) -> bool {
    label.is_empty() || label.len() > 63 || label.starts_with('-') || label.ends_with('-')
}

fn split_port(text: &str) -> Option<(&str, Option<u16>)> {
    let after_name = if text.starts_with('[') { text.find(']')? + 1 } else { text.find(':').unwrap_or(text.len()) };
    let (name, rest) = text.split_at_checked(after_name)?;
    if rest.is_empty() {
        return Some((name, None));
    }
    let digits = rest.strip_prefix(':')?;
    if digits.is_empty() || digits.starts_with('0') || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    Some((name, Some(digits.parse().ok()?)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn hosts_are_normalised() {
        for (input, expected) in [
            ("IAM.Example.org", "iam.example.org"),
            ("iam.example.org:443", "iam.example.org"),
            ("127.0.0.1:8443", "127.0.0.1:8443"),
            ("[::1]:8443", "[::1]:8443"),
            ("[0:0::1]", "[::1]"),
            ("localhost", "localhost"),
        ] {
            assert_eq!(HostName::parse(input).unwrap().as_str(), expected, "{input}");
        }
    }

    #[test]
    fn invalid_hosts_are_rejected() {
        for bad in [
            "",
            "a b",
            "a/b",
            "u@h",
            "a:b",
            "a:0",
            "a:99999",
            "a:",
            "::1",
            "[::1",
            "[::1]x",
            "a..b",
            ".a",
            "a.",
            "-a",
            "a%2eb",
            "ä.org",
            "0x7f.1",
            "127.1",
            "a\0",
            "a.:443",
            "a:443:443",
            "a:+1",
            "a:００",
            "ｅxample.org",
            "a#",
            "a?",
            "a\\b",
            "a,b",
            "[::1%eth0]",
            "[127.0.0.1]",
            "127.0.0.1.",
            "1",
            "0177.0.0.1",
            "a_b",
        ] {
            assert_eq!(HostName::parse(bad), Err(InvalidHostError), "{bad:?}");
        }
    }

    proptest! {
        /// An accepted host has one canonical form, and is parsed as the same host everywhere.
        #[test]
        fn any_text_is_a_canonical_host_or_rejected(
            text in prop_oneof![".*", "[a-zA-Z0-9.:\\[\\]@/%_-]{0,40}", "[A-Za-z0-9-]{1,20}(\\.[A-Za-z0-9-]{1,20}){0,3}(:[0-9]{1,6})?"],
        ) {
            if let Ok(host) = HostName::parse(&text) {
                prop_assert_eq!(HostName::parse(host.as_str()), Ok(host.clone()));
                prop_assert_eq!(HostName::parse(&text.to_ascii_uppercase()), Ok(host.clone()));
                prop_assert!(host.as_str().bytes().all(|byte| byte.is_ascii_graphic() && !byte.is_ascii_uppercase()));
                let url = url::Url::parse(&format!("https://{text}/")).unwrap();
                let port = url.port().map_or_else(String::new, |port| format!(":{port}"));
                prop_assert_eq!(format!("{}{port}", url.host_str().unwrap()), host.as_str());
            }
        }
    }

    proptest::proptest! {
        #[test]
        fn url_parser_leaves_a_plain_name_unchanged(name in "([abfnx019-]{1,6}\\.){0,3}(xn--|0x|[abfnx019-]){1,5}") {
            if is_plain_name(&name) && !name.split('.').any(is_invalid_label) {
                proptest::prop_assert_eq!(Host::parse(&name), Ok(Host::Domain(name)));
            }
        }
    }
}
