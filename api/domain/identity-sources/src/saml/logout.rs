//! Single logout. An institute's request finds its sessions by name and index, so it needs no cookie.

use raft_store_core::{Abort, Tx, TxDecision};
use woad_identity::Caller;
use woad_identity::session::{self, InstituteSession};
use woad_saml::{Institute, LogoutRequest, NameId, ServiceProvider};

use super::answer::use_once;
use crate::source::Source;

/// Ends the sessions that a verified request names; `false`: it was carried out before, and would now end later ones.
///
/// # Errors
/// When storage fails.
pub fn end(
    tx: &mut Tx<'_>,
    (source, institute): (&Source, &Institute),
    request: &LogoutRequest,
    caller: &Caller,
) -> Result<TxDecision<bool>, Abort> {
    if !use_once(tx, &source.realm, (&institute.entity_id, &request.id), request.ends)? {
        return Ok(TxDecision::NoWrite(false));
    }
    let meant = (institute.entity_id.as_str(), request.name_id.value.as_str(), request.session_indexes.as_slice());
    session::end_from_institute(tx, &source.realm, meant, &source.acting(caller))?;
    Ok(TxDecision::Commit(true))
}

/// The address that asks an institute to end its session too; `None`: it takes no such requests. `id` is fresh.
#[must_use]
pub fn address(
    us: &ServiceProvider<'_>,
    institute: &Institute,
    there: &InstituteSession,
    id: &str,
    now: u64,
) -> Option<String> {
    let InstituteSession { name: value, format, name_qualifier, sp_name_qualifier, index, .. } = there.clone();
    us.logouts(institute).ask((&NameId { value, format, name_qualifier, sp_name_qualifier }, &index), id, now)
}
