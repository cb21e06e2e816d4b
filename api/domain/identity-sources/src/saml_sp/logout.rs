//! SAML single logout. An IdP's request identifies its sessions by name ID and session index, so it needs no cookie.

use raft_store_core::{AbortError, Tx, TxDecision};
use woad_identity::Caller;
use woad_identity::authentication::session::{self, SamlIdpSession};
use woad_saml::{LocalSp, LogoutRequest, NameId, SamlIdp};

use super::response::mark_used;
use crate::source::SourceConfig;

/// Terminates the sessions that a verified logout request specifies. Returns `false` for a replayed request, which
/// would otherwise terminate later sessions.
///
/// # Errors
/// When storage fails.
pub fn terminate_sessions(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    idp: &SamlIdp,
    request: &LogoutRequest,
    caller: &Caller,
) -> Result<TxDecision<bool>, AbortError> {
    if !mark_used(tx, &source.realm, &idp.entity_id, &request.id, request.expires_at)? {
        return Ok(TxDecision::NoWrite(false));
    }
    let actor = source.as_caller(caller);
    session::terminate_for_idp(
        tx,
        &source.realm,
        &idp.entity_id,
        &request.name_id.value,
        &request.session_indexes,
        &actor,
    )?;
    Ok(TxDecision::Commit(true))
}

/// Builds the URL that asks an IdP to terminate its session too, or returns `None` if the IdP does not accept logout
/// requests. `id` is a new request ID.
#[must_use]
pub fn build_request_url(
    sp: &LocalSp<'_>,
    idp: &SamlIdp,
    idp_session: &SamlIdpSession,
    id: &str,
    now_secs: u64,
) -> Option<String> {
    let SamlIdpSession { name_id: value, format, name_qualifier, sp_name_qualifier, session_index: index, .. } =
        idp_session.clone();
    sp.single_logout(idp).build_request_url(
        &NameId { value, format, name_qualifier, sp_name_qualifier },
        &index,
        id,
        now_secs,
    )
}
