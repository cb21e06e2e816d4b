//! The parameters of an attribute certificate request.

use woad_identity::voms::{Asked, Fqan};

use super::limits;
use crate::Dialect;

/// A request for an attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ask {
    /// The requested groups and roles, as the client spelled them.
    pub asked: Asked,
    /// The requested lifetime in seconds; `None` for the longest that the VO allows.
    pub lifetime: Option<u64>,
    /// The only hosts that may accept the certificate.
    pub targets: Vec<String>,
    /// Whether the client wants a list of groups and roles instead of a certificate.
    pub list: bool,
    /// The response format.
    pub dialect: Dialect,
}

impl Ask {
    pub(super) const fn nothing(dialect: Dialect) -> Self {
        let asked = Asked { fqans: Vec::new(), all: false, order: Vec::new(), held: None };
        Self { asked, lifetime: None, targets: Vec::new(), list: false, dialect }
    }

    pub(super) fn want(&mut self, list: &str) -> Result<(), String> {
        for item in items("fqans", list)? {
            if item.eq_ignore_ascii_case("all") {
                self.asked.all = true;
            } else {
                add(&mut self.asked.fqans, fqan(item)?)?;
            }
        }
        Ok(())
    }

    pub(super) fn put_first(&mut self, list: &str) -> Result<(), String> {
        items("order", list)?.try_for_each(|item| add(&mut self.asked.order, fqan(item)?))
    }

    pub(super) fn aim(&mut self, list: &str) -> Result<(), String> {
        items("targets", list)?.try_for_each(|item| {
            let is_host = item.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_'));
            let host = if is_host {
                Ok(item.to_owned())
            } else {
                Err(format!("the target \"{}\" is no host name", short(item)))
            };
            add(&mut self.targets, host?)
        })
    }

    /// Sets the lifetime. Anything but a positive number means "as long as possible", as it does on the servers that
    /// clients are used to.
    pub(super) fn last(&mut self, lifetime: &str) {
        let is_number = !lifetime.is_empty() && lifetime.bytes().all(|byte| byte.is_ascii_digit());
        let seconds = if is_number { lifetime.parse().unwrap_or(u64::MAX) } else { 0 };
        self.lifetime = Some(seconds).filter(|seconds| *seconds > 0);
    }
}

/// Splits a comma-separated list. Java clients send a trailing comma.
fn items<'a>(name: &str, list: &'a str) -> Result<impl Iterator<Item = &'a str>, String> {
    if list.len() > limits::LIST {
        return Err(format!("{name} has {} bytes, more than {}", list.len(), limits::LIST));
    }
    Ok(list.split(',').map(str::trim).filter(|item| !item.is_empty()))
}

fn add(to: &mut Vec<String>, item: String) -> Result<(), String> {
    if to.len() == limits::ITEMS {
        return Err(format!("more than {} groups, roles or targets are named", limits::ITEMS));
    }
    to.push(item);
    Ok(())
}

/// Checks that the text is a group or role in VOMS syntax.
fn fqan(text: &str) -> Result<String, String> {
    match Fqan::parse(text) {
        Ok(_) => Ok(text.to_owned()),
        Err(fault) => Err(format!("\"{}\" is {fault}", short(text))),
    }
}

/// Truncates text and replaces its control characters, for use in a message.
pub(super) fn short(text: &str) -> String {
    text.chars().take(80).map(|c| if c.is_control() { '?' } else { c }).collect()
}
