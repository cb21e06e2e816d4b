//! The parameters of an attribute certificate request.

use woad_identity::protocols::voms::{Fqan, FqanRequest};

use super::limits;
use crate::Dialect;

/// A request for an attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AttributeRequest {
    /// The requested groups and roles, as the client spelled them.
    pub fqans: FqanRequest,
    /// The requested lifetime in seconds; `None` for the longest that the VO allows.
    pub lifetime_seconds: Option<u64>,
    /// The only hosts that may accept the certificate.
    pub targets: Vec<String>,
    /// Whether the client wants a list of groups and roles instead of a certificate.
    pub list_only: bool,
    /// The response format.
    pub dialect: Dialect,
}

impl AttributeRequest {
    pub(super) const fn empty(dialect: Dialect) -> Self {
        let requested = FqanRequest { fqans: Vec::new(), all: false, order: Vec::new(), proxy_fqans: None };
        Self { fqans: requested, lifetime_seconds: None, targets: Vec::new(), list_only: false, dialect }
    }

    pub(super) fn add_fqans(&mut self, list: &str) -> Result<(), String> {
        for fqan in split_list("fqans", list)? {
            if fqan.eq_ignore_ascii_case("all") {
                self.fqans.all = true;
            } else {
                push_item(&mut self.fqans.fqans, validate_fqan(fqan)?)?;
            }
        }
        Ok(())
    }

    pub(super) fn add_order(&mut self, list: &str) -> Result<(), String> {
        split_list("order", list)?.try_for_each(|fqan| push_item(&mut self.fqans.order, validate_fqan(fqan)?))
    }

    pub(super) fn add_targets(&mut self, list: &str) -> Result<(), String> {
        split_list("targets", list)?.try_for_each(|target| {
            let is_host = target.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_'));
            let host = if is_host {
                Ok(target.to_owned())
            } else {
                Err(format!("the target \"{}\" is not a valid host name", sanitise(target)))
            };
            push_item(&mut self.targets, host?)
        })
    }

    /// Sets the lifetime. Anything but a positive number means "as long as possible", as it does on the servers that
    /// clients are used to.
    pub(super) fn set_lifetime(&mut self, lifetime: &str) {
        let is_number = !lifetime.is_empty() && lifetime.bytes().all(|byte| byte.is_ascii_digit());
        let seconds = if is_number { lifetime.parse().unwrap_or(u64::MAX) } else { 0 };
        self.lifetime_seconds = Some(seconds).filter(|seconds| *seconds > 0);
    }
}

/// Splits a comma-separated list. Java clients send a trailing comma.
fn split_list<'a>(name: &str, list: &'a str) -> Result<impl Iterator<Item = &'a str>, String> {
    if list.len() > limits::MAX_LIST_BYTES {
        return Err(format!("{name} has {} bytes; the limit is {}", list.len(), limits::MAX_LIST_BYTES));
    }
    Ok(list.split(',').map(str::trim).filter(|item| !item.is_empty()))
}

fn push_item(to: &mut Vec<String>, item: String) -> Result<(), String> {
    if to.len() == limits::MAX_LIST_ITEMS {
        return Err(format!("more than {} groups, roles or targets were requested", limits::MAX_LIST_ITEMS));
    }
    to.push(item);
    Ok(())
}

/// Checks that the text is a group or role in VOMS syntax.
fn validate_fqan(text: &str) -> Result<String, String> {
    match Fqan::parse(text) {
        Ok(_) => Ok(text.to_owned()),
        Err(error) => Err(format!("\"{}\" is {error}", sanitise(text))),
    }
}

/// Truncates text and replaces its control characters, for use in a message.
pub(super) fn sanitise(text: &str) -> String {
    text.chars().take(80).map(|c| if c.is_control() { '?' } else { c }).collect()
}
