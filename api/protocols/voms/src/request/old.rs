//! The legacy protocol: an XML request without HTTP.

use super::ask::short;
use super::{Ask, Refusal};
use crate::{Alphabet, Dialect, xml};

/// The dialect for rejecting a request that cannot be parsed: with warnings and the standard alphabet, as most clients
/// request.
pub(super) const DIALECT: Dialect = Dialect::Xml { base64: Alphabet::Standard, warnings: true };

pub(super) fn read(document: &[u8]) -> Result<Ask, Refusal> {
    let elements = xml::read(document).map_err(|fault| Refusal::bad_request(DIALECT, fault))?;
    let all = |name: &'static str| elements.iter().filter(move |one| one.depth == 1 && one.name == name);
    let has = |name| all(name).next().is_some();
    let base64 = if has("base64") { Alphabet::Standard } else { Alphabet::Voms };
    let dialect = Dialect::Xml { base64, warnings: has("version") };
    let mut ask = Ask::nothing(dialect);
    let refused = |fault: String| Refusal::bad_request(dialect, fault);
    if elements.first().is_none_or(|root| root.name != "voms") || !has("command") {
        return Err(refused("the request has no <voms> with a <command>".to_owned()));
    }
    for one in all("command") {
        command(&mut ask, &one.text).map_err(refused)?;
    }
    for one in all("order") {
        ask.put_first(&one.text).map_err(refused)?;
    }
    for one in all("targets") {
        ask.aim(&one.text).map_err(refused)?;
    }
    for one in all("lifetime") {
        ask.last(&one.text);
    }
    Ok(ask)
}

/// Applies a `command` element. `A` requests all attributes, `N` lists them, `G/vo/group` requests a group,
/// `B/vo/group:role` a role in a group, and `Rrole` a role in any group. One element may hold several commands,
/// separated by commas.
fn command(ask: &mut Ask, text: &str) -> Result<(), String> {
    for one in text.split(',').map(str::trim).filter(|one| !one.is_empty()) {
        match one.split_at_checked(1) {
            Some(("A", "")) => ask.asked.all = true,
            Some(("N", "")) => (ask.list, ask.asked.all) = (true, true),
            Some(("G" | "B", fqan)) => ask.want(fqan)?,
            Some(("R", role)) => ask.want(&format!("/Role={role}"))?,
            Some(("/", _)) => ask.want(one)?,
            _ => return Err(format!("the command \"{}\" is unknown", short(one))),
        }
    }
    Ok(())
}
