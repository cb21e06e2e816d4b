//! Builds URLs for list pages, such as the current URL with different search parameters.

use url::form_urlencoded::{Serializer, byte_serialize};
use woad_http::page::PageCall;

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
