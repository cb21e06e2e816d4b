//! The parts that all outgoing messages share.

use crate::instant;
use crate::names::{ASSERTION, PROTOCOL};
use crate::xml::Tag;

/// Starts a message from an issuer to a destination, up to and including its `Issuer`.
pub(crate) fn begin(name: &'static str, id: &str, (issuer, destination): (&str, &str), now: u64) -> Tag {
    Tag::new(name)
        .with("xmlns:samlp", PROTOCOL)
        .with("xmlns:saml", ASSERTION)
        .with("ID", id)
        .with("Version", "2.0")
        .with("IssueInstant", &instant::write(now))
        .with("Destination", destination)
        .child(Tag::new("saml:Issuer").text(issuer))
}

/// Builds a `Status` from the last segments of its top-level and second-level status codes.
pub(crate) fn status(first: &str, second: Option<&str>) -> Tag {
    let code = |word| Tag::new("samlp:StatusCode").with("Value", &format!("urn:oasis:names:tc:SAML:2.0:status:{word}"));
    Tag::new("samlp:Status").child(code(first).children(second.map(code)))
}
