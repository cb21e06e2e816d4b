//! The paths of scopes and requests, compared by their decoded segments (WLCG profile §2.2.1).

use crate::uri::percent_decode;

/// A name with this many further layers of percent-encoding is rejected, which bounds the work for one path.
const MAX_DECODINGS: usize = 4;

/// An absolute path that cannot resolve to a different location than it appears to.
pub(crate) struct ResourcePath {
    segments: Vec<Vec<u8>>,
    /// Whether the path ends with a slash.
    is_directory: bool,
}

/// Returns whether a decoded name remains one ordinary segment, even if a proxy or storage system decodes it again.
fn is_safe_name(name: &[u8]) -> bool {
    let mut name = name.to_vec();
    for _ in 0..MAX_DECODINGS {
        let decoded = percent_decode(&name, |_| true);
        if decoded == name {
            // Names need not be UTF-8, but lenient decoders read overlong sequences as a dot or a slash.
            let is_overlong = |pair: &[u8]| matches!(pair, [0xc0 | 0xc1, 0x80..=0xbf] | [0xe0 | 0xf0, 0x80]);
            let text = String::from_utf8_lossy(&name);
            return !name.windows(2).any(is_overlong)
                && !text.contains(['/', '\\'])
                && !text.contains(char::is_control)
                && !matches!(text.split(';').next(), Some("" | "." | ".."));
        }
        name = decoded;
    }
    false
}

impl ResourcePath {
    /// Parses a path that is written as in a URL.
    pub(crate) fn parse(path: &str) -> Option<Self> {
        let decode =
            |segment: &str| Some(percent_decode(segment.as_bytes(), |_| true)).filter(|name| is_safe_name(name));
        let segments = path.strip_prefix('/')?.split_terminator('/').map(decode).collect::<Option<_>>()?;
        Some(Self { segments, is_directory: path.ends_with('/') })
    }

    /// Returns whether `other` is this path or is below it. The directory `/a/` does not contain the file `/a`.
    pub(crate) fn contains(&self, other: &Self) -> bool {
        other.segments.starts_with(&self.segments)
            && (!self.is_directory || other.is_directory || other.segments.len() > self.segments.len())
    }

    /// Returns whether `other` is this path, is below it or is above it.
    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        self.segments.iter().zip(&other.segments).all(|(left, right)| left == right)
    }
}
