//! Percent-decoding and URL normalisation.

/// Decodes the percent-encodings of the bytes that `should_decode` selects, and writes the others in upper case. A `%`
/// that starts no encoding is kept.
pub(crate) fn percent_decode(mut text: &[u8], should_decode: fn(u8) -> bool) -> Vec<u8> {
    let hex_digit = |digit: &u8| u8::try_from(char::from(*digit).to_digit(16)?).ok();
    let mut decoded = Vec::with_capacity(text.len());
    while let [first, tail @ ..] = text {
        if let [b'%', high, low, rest @ ..] = text
            && let Some(byte) = hex_digit(high).zip(hex_digit(low)).map(|(high, low)| high * 16 + low)
        {
            if should_decode(byte) {
                decoded.push(byte);
            } else {
                decoded.extend([b'%', high.to_ascii_uppercase(), low.to_ascii_uppercase()]);
            }
            text = rest;
        } else {
            decoded.push(*first);
            text = tail;
        }
    }
    decoded
}

/// Normalises a URL for the comparison with a proof's `htu`, and drops its query and fragment (RFC 9449 §4.3).
///
/// A browser-style URL parser is not used, because it also repairs backslashes and white space, and so equates URLs
/// that a service may tell apart.
pub(crate) fn normalise_url(url: &str) -> String {
    let url = url.split(['?', '#']).next().unwrap_or_default();
    let url = percent_decode(url.as_bytes(), |byte| byte.is_ascii_alphanumeric() || b"-._~".contains(&byte));
    let url = String::from_utf8_lossy(&url);
    let Some((scheme, rest)) = url.split_once("://") else { return url.into_owned() };
    let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
    let origin = format!("{scheme}://{authority}").to_ascii_lowercase();
    let origin = match (scheme.to_ascii_lowercase().as_str(), origin.rsplit_once(':')) {
        ("https", Some((host, "443" | ""))) | ("http", Some((host, "80" | ""))) => host,
        _ => &origin,
    };
    let mut segments = Vec::new();
    for segment in path.split('/') {
        if segment == ".." {
            segments.pop();
        } else if segment != "." {
            segments.push(segment);
        }
    }
    if matches!(path.rsplit('/').next(), Some("." | "..")) {
        segments.push("");
    }
    format!("{origin}/{}", segments.join("/"))
}
