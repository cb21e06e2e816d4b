//! Builds URLs for list pages, such as the current URL with different search parameters.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use url::form_urlencoded::{Serializer, byte_serialize};
use woad_http::page::PageCall;
use woad_identity::ClientId;

/// Returns the request's URL with these parameters replacing those of the same name. An empty value removes a
/// parameter. One-time parameters and the list position are dropped.
#[must_use]
pub fn with_parameters(call: &PageCall, changed: &[(&str, &str)]) -> String {
    const TRANSIENT_PARAMETERS: [&str; 6] = ["told", "done", "kept", "from", "after", "lang"];
    let preserved = call.query.parameters().iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let preserved = preserved
        .filter(|(name, _)| !TRANSIENT_PARAMETERS.contains(name) && !changed.iter().any(|(known, _)| known == name));
    build(call.parts.uri.path(), &preserved.chain(changed.iter().copied()).collect::<Vec<_>>())
}

/// Builds a URL with these parameters, omitting those with an empty value.
#[must_use]
pub fn build(path: &str, parameters: &[(&str, &str)]) -> String {
    let mut query = Serializer::new(String::new());
    query.extend_pairs(parameters.iter().filter(|(_, value)| !value.is_empty()));
    match query.finish().as_str() {
        "" => path.to_owned(),
        query => format!("{path}?{query}"),
    }
}

/// Appends an ID to a path as one segment. The ID may contain any visible character except `/`, `\` and `%`, which are
/// not accepted in a path.
#[must_use]
pub fn with_segment(path: &str, id: &str) -> String {
    format!("{path}/{}", byte_serialize(id.as_bytes()).collect::<String>())
}

/// Appends a client ID to a path as one segment. An ID that is not accepted in a path, such as a URL, is written in Base64
/// after a prefix with a space, which no ID contains.
#[must_use]
pub fn with_client_segment(path: &str, id: &ClientId) -> String {
    let id = id.as_str();
    if id.contains(['/', '\\', '%']) || matches!(id, "." | "..") {
        format!("{path}/id%20{}", BASE64_URL_SAFE_NO_PAD.encode(id))
    } else {
        with_segment(path, id)
    }
}

/// Parses a percent-decoded segment that [`with_client_segment`] has built.
#[must_use]
pub fn parse_client_segment(segment: &str) -> Option<ClientId> {
    let Some(encoded) = segment.strip_prefix("id ") else { return ClientId::parse(segment).ok() };
    ClientId::parse(str::from_utf8(&BASE64_URL_SAFE_NO_PAD.decode(encoded).ok()?).ok()?).ok()
}
