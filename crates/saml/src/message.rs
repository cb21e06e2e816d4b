//! The parts that all outgoing messages share.

use crate::instant;
use crate::namespaces::{ASSERTION, PROTOCOL};
use crate::xml::ElementBuilder;

/// Starts a message from an issuer to a destination, up to and including its `Issuer`.
pub(crate) fn begin(name: &'static str, id: &str, issuer: &str, destination: &str, now_secs: u64) -> ElementBuilder {
    ElementBuilder::new(name)
        .attribute("xmlns:samlp", PROTOCOL)
        .attribute("xmlns:saml", ASSERTION)
        .attribute("ID", id)
        .attribute("Version", "2.0")
        .attribute("IssueInstant", &instant::format_datetime(now_secs))
        .attribute("Destination", destination)
        .child(ElementBuilder::new("saml:Issuer").text(issuer))
}

/// Builds a `Status` from the last segments of its top-level and second-level status codes.
pub(crate) fn build_status(first: &str, second: Option<&str>) -> ElementBuilder {
    let status_code = |word| {
        ElementBuilder::new("samlp:StatusCode")
            .attribute("Value", &format!("urn:oasis:names:tc:SAML:2.0:status:{word}"))
    };
    ElementBuilder::new("samlp:Status").child(status_code(first).children(second.map(status_code)))
}
