//! SAML single logout. An IdP's request identifies its sessions by name ID and session index, so it needs no cookie.

use raft_store_core::{Abort, Tx, TxDecision};
use woad_identity::Caller;
use woad_identity::session::{self, InstituteSession};
use woad_saml::{Institute, LogoutRequest, NameId, ServiceProvider};

use super::answer::use_once;
use crate::source::Source;

/// Terminates the sessions that a verified logout request specifies. Returns `false` for a replayed request, which
/// would otherwise terminate later sessions.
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

/// Builds the URL that asks an IdP to terminate its session too, or returns `None` if the IdP does not accept logout
/// requests. `id` is a new request ID.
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
