//! The legacy protocol: an XML request without HTTP.

use super::attributes::sanitise;
use super::{AttributeRequest, RequestParseError};
use crate::{Base64Alphabet, Dialect, xml};

/// The dialect for rejecting a request that cannot be parsed: with warnings and the standard alphabet, as most clients
/// request.
pub(super) const DEFAULT_DIALECT: Dialect = Dialect::Xml { base64: Base64Alphabet::Standard, warnings: true };

pub(super) fn parse(document: &[u8]) -> Result<AttributeRequest, RequestParseError> {
    let elements = xml::parse(document).map_err(|error| RequestParseError::bad_request(DEFAULT_DIALECT, error))?;
    let children =
        |name: &'static str| elements.iter().filter(move |element| element.depth == 1 && element.name == name);
    let has_child = |name| children(name).next().is_some();
    let base64 = if has_child("base64") { Base64Alphabet::Standard } else { Base64Alphabet::Voms };
    let dialect = Dialect::Xml { base64, warnings: has_child("version") };
    let mut request = AttributeRequest::empty(dialect);
    let reject = |error: String| RequestParseError::bad_request(dialect, error);
    if elements.first().is_none_or(|root| root.name != "voms") || !has_child("command") {
        return Err(reject("the request has no <voms> with a <command>".to_owned()));
    }
    for element in children("command") {
        apply_command(&mut request, &element.text).map_err(reject)?;
    }
    for element in children("order") {
        request.add_order(&element.text).map_err(reject)?;
    }
    for element in children("targets") {
        request.add_targets(&element.text).map_err(reject)?;
    }
    for element in children("lifetime") {
        request.set_lifetime(&element.text);
    }
    Ok(request)
}

/// Applies a `command` element. `A` requests all attributes, `N` lists them, `G/vo/group` requests a group,
/// `B/vo/group:role` a role in a group, and `Rrole` a role in any group. One element may hold several commands,
/// separated by commas.
fn apply_command(request: &mut AttributeRequest, text: &str) -> Result<(), String> {
    for command in text.split(',').map(str::trim).filter(|command| !command.is_empty()) {
        match command.split_at_checked(1) {
            Some(("A", "")) => request.fqans.all = true,
            Some(("N", "")) => {
                request.list_only = true;
                request.fqans.all = true;
            }
            Some(("G" | "B", fqan)) => request.add_fqans(fqan)?,
            Some(("R", role)) => request.add_fqans(&format!("/Role={role}"))?,
            Some(("/", _)) => request.add_fqans(command)?,
            _ => return Err(format!("the command \"{}\" is unknown", sanitise(command))),
        }
    }
    Ok(())
}
