//! The path of a path scope: absolute, normalised, and compared at `/` boundaries after percent-decoding (WLCG profile
//! §2.2.1).

use std::borrow::Cow;
use std::fmt;

use percent_encoding::{AsciiSet, CONTROLS, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use super::list::InvalidScopeError;

/// The ASCII characters that a scope can only contain percent-encoded.
const ALWAYS_ENCODED: &AsciiSet = &CONTROLS.add(b' ').add(b'"');
/// Everything but the separator and the unreserved characters (RFC 3986 §2.3).
const NOT_UNRESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// An absolute path without `.` or `..` segments, empty segments or encodings of any of these.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScopePath {
    /// The path without a final `/`, unless it is the root.
    name: String,
    /// Whether a final `/` limits the path to a directory, and so excludes a file with that name.
    is_directory: bool,
}

impl fmt::Display for ScopePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.name, if self.is_directory { "/" } else { "" })
    }
}

impl ScopePath {
    /// Parses a path. Percent-encodings are normalised (RFC 3986 §6.2.2); anything else that is not normal is rejected
    /// rather than repaired.
    pub(crate) fn parse(text: &str) -> Result<Self, InvalidScopeError> {
        let rest = text.strip_prefix('/').ok_or(InvalidScopeError::Path)?;
        if rest.is_empty() {
            return Ok(Self { name: "/".to_owned(), is_directory: false });
        }
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        for segment in rest.split('/') {
            if segment.is_empty() || !has_harmless_encoding(segment) || is_dot_segment(segment) {
                return Err(InvalidScopeError::Path);
            }
        }
        let path = normalise_encodings(text.strip_suffix('/').unwrap_or(text), char::to_ascii_uppercase);
        // dCache parses the path as a URI, and would read `/secret?x` as `/secret`.
        let name = if path.contains(['?', '#']) { path.replace('?', "%3F").replace('#', "%23") } else { path };
        Ok(Self { name, is_directory: text.ends_with('/') })
    }

    /// Returns the path as a storage service reads it.
    pub(crate) fn decoded(&self) -> Cow<'_, str> {
        percent_decode_str(&self.name).decode_utf8_lossy()
    }

    /// Returns whether `other` is this path or is below it, regardless of a final `/`.
    pub(crate) fn contains(&self, other: &Self) -> bool {
        self.name == "/"
            || other
                .decoded()
                .strip_prefix(&*self.decoded())
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    /// Returns whether permission for this path includes `other`. `/a/` contains `/a`, but does not cover it.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        let adds_file = self.is_directory && !other.is_directory && other.contains(self);
        self.contains(other) && !adds_file
    }

    /// Returns the ways in which the author of a regular expression may have written this path: decoded, and with the
    /// fewest or the most encodings in either letter case. The result is empty if there is only one way.
    pub(crate) fn spellings(&self) -> Vec<String> {
        if self.name.bytes().all(|byte| byte == b'/' || is_unreserved(byte)) {
            return Vec::new();
        }
        let decoded = self.decoded().into_owned();
        let upper = [ALWAYS_ENCODED, NOT_UNRESERVED].map(|set| utf8_percent_encode(&decoded, set).to_string());
        let lower = upper.each_ref().map(|text| normalise_encodings(text, char::to_ascii_lowercase));
        upper.into_iter().chain(lower).chain([decoded]).collect()
    }
}

const fn is_unreserved(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~')
}

/// Decodes unreserved characters, and writes the digits of the other encodings in one letter case.
fn normalise_encodings(path: &str, to_case: fn(&char) -> char) -> String {
    let mut parts = path.split('%');
    let mut normalised = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).unwrap_or((part, ""));
        match u8::from_str_radix(digits, 16) {
            Ok(byte) if is_unreserved(byte) => normalised.push(char::from(byte)),
            _ => normalised.extend(['%'].into_iter().chain(digits.chars().map(|digit| to_case(&digit)))),
        }
        normalised.push_str(rest);
    }
    normalised
}

/// Returns whether every `%` starts an encoding that cannot change the path's structure, however often it is decoded.
/// The encoded bytes must be valid UTF-8, since lenient decoders accept overlong forms of a dot or a slash.
fn has_harmless_encoding(segment: &str) -> bool {
    let mut parts = segment.split('%');
    let mut decoded = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let byte = part.get(..2).filter(|hex| hex.bytes().all(|digit| digit.is_ascii_hexdigit()));
        let Some(byte) = byte.and_then(|hex| u8::from_str_radix(hex, 16).ok()) else { return false };
        if matches!(byte, b'/' | b'.' | b'%' | b'\\' | b';' | 0x7f) || byte < b' ' {
            return false;
        }
        decoded.push(byte);
        decoded.extend(part.bytes().skip(2));
    }
    std::str::from_utf8(&decoded).is_ok_and(|text| !text.chars().any(char::is_control))
}

/// Returns whether a server would read the segment as the current or the parent directory: `.` and `..`, also with
/// parameters after a `;`, which some servers strip first.
fn is_dot_segment(segment: &str) -> bool {
    matches!(segment.split(';').next(), Some("" | "." | ".."))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn paths_are_normalised_or_rejected() {
        for (input, expected) in [
            ("/", "/"),
            ("/a", "/a"),
            ("/a/", "/a/"),
            ("/a/b.c", "/a/b.c"),
            ("/a%20b", "/a%20b"),
            ("/a;v=1", "/a;v=1"),
            ("/secret?x", "/secret%3Fx"),
            ("/public/..#", "/public/..%23"),
            ("/%c3%a9", "/%C3%A9"),
            ("/s%65cret/%7e%2b+", "/secret/~%2B+"),
            ("/...", "/..."),
            ("/a..b", "/a..b"),
        ] {
            assert_eq!(ScopePath::parse(input).unwrap().to_string(), expected, "{input}");
        }
        for bad in [
            "",
            "a",
            "//",
            "/a//b",
            "/a//",
            "/.",
            "/..",
            "/a/../b",
            "/a/./b",
            "/%2e%2e",
            "/%2E",
            "/a%2fb",
            "/a%2Fb",
            "/a%00",
            "/a%",
            "/a%2",
            "/a%zz",
            "/a%252e",
            "/a%5cb",
            "/a%0a",
            "/%c0%ae%c0%ae/b",
            "/a%c0%afb",
            "/%e0%80%ae",
            "/%ff",
            "/a/..;/b",
            "/a/.;x=1/b",
            "/a/;/b",
            "/a/..%3b/b",
            "/%c2%85",
            "/a%+1",
        ] {
            assert_eq!(ScopePath::parse(bad), Err(InvalidScopeError::Path), "{bad}");
        }
    }

    #[test]
    fn path_contains_itself_and_its_subpaths() {
        let contains_path = |a: &str, b: &str| ScopePath::parse(a).unwrap().contains(&ScopePath::parse(b).unwrap());
        assert!(contains_path("/", "/a"));
        assert!(contains_path("/foo/bar", "/foo/bar"));
        assert!(contains_path("/foo/bar", "/foo/bar/baz"));
        assert!(contains_path("/foo/bar/", "/foo/bar"));
        assert!(!contains_path("/foo/bar", "/foo/bargain"));
        assert!(!contains_path("/foo/bar", "/foo"));
        assert!(!contains_path("/a.b", "/aXb"));
        assert!(!contains_path("/a+", "/aa"));
        assert!(!contains_path("/A", "/a"));
    }

    fn decoded(text: &str) -> String {
        let mut out = Vec::new();
        let mut bytes = text.bytes();
        while let Some(byte) = bytes.next() {
            if byte == b'%' {
                let hex = [bytes.next().unwrap(), bytes.next().unwrap()];
                out.push(u8::from_str_radix(std::str::from_utf8(&hex).unwrap(), 16).unwrap());
            } else {
                out.push(byte);
            }
        }
        String::from_utf8_lossy(&out).into_owned()
    }

    fn resolve_segments(path: &str) -> Vec<String> {
        let mut out = Vec::new();
        for segment in path.split('/') {
            match segment {
                "" | "." => {}
                ".." => {
                    out.pop();
                }
                name => out.push(name.to_owned()),
            }
        }
        out
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2000))]

        /// However a storage service reads the granted path, decoded or not, it stays below the held one.
        #[test]
        fn nothing_outside_the_held_path_is_granted(
            held in "(/(a|b|ab|\\.|\\.\\.|%2e|%41)){0,3}/?",
            requested in "(/(a|b|ab|a\\.b|\\.|\\.\\.|%2e%2e|%2f|%61|%252e|)){0,5}/?",
        ) {
            if let (Ok(held), Ok(requested)) = (ScopePath::parse(&held), ScopePath::parse(&requested))
                && held.contains(&requested)
            {
                prop_assert!(resolve_segments(&requested.name).starts_with(&resolve_segments(&held.name)));
                let (held, requested) = (decoded(&held.name), decoded(&requested.name));
                prop_assert!(resolve_segments(&requested).starts_with(&resolve_segments(&held)));
            }
        }
    }
}
