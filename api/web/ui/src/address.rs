//! Addresses of lists: the page's own, with something else looked for.

use url::form_urlencoded::{Serializer, byte_serialize};
use woad_http::page::PageCall;

/// The address that was called, with these parameters in place of those of the same name. An empty value leaves one out. What the
/// page was told once, and where its list began, does not come along.
#[must_use]
pub fn with(call: &PageCall, changed: &[(&str, &str)]) -> String {
    const ONCE: [&str; 4] = ["told", "from", "after", "lang"];
    let kept = call.query.parameters().iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let kept = kept.filter(|(name, _)| !ONCE.contains(name) && !changed.iter().any(|(known, _)| known == name));
    of(call.parts.uri.path(), &kept.chain(changed.iter().copied()).collect::<Vec<_>>())
}

/// An address with these parameters; those without a value are left out.
#[must_use]
pub fn of(path: &str, parameters: &[(&str, &str)]) -> String {
    let mut query = Serializer::new(String::new());
    query.extend_pairs(parameters.iter().filter(|(_, value)| !value.is_empty()));
    match query.finish().as_str() {
        "" => path.to_owned(),
        query => format!("{path}?{query}"),
    }
}

/// The address of one thing below a path. Its id may hold any visible character but `/`, `\` and `%`: none of these is let into a path.
#[must_use]
pub fn below(path: &str, id: &str) -> String {
    format!("{path}/{}", byte_serialize(id.as_bytes()).collect::<String>())
}
