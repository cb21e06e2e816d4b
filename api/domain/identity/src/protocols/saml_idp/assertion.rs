//! Redeems a code for the content of a SAML assertion.

use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use woad_saml::{AssertionContent, FailureStatus};

use super::attributes::{build_attributes, build_name_id};
use super::logout::build_session_index;
use super::request::PendingSamlRequest;
use crate::access::{self, AccessSubject};
use crate::authentication::backchannel_logout;
use crate::authentication::hook::{self, HookAnswers};
use crate::authentication::session::LiveSession;
use crate::authentication::sign_in_rule::RuleTarget;
use crate::clients::client::{GrantType, registration};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::code::Codes;
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::ClaimDestination;
use crate::tokens::grant::{self, Grant};
use crate::tokens::token::{self, UserAuthentication};
use crate::users::access_blocker::AccessMethod;

/// The `grant_type` that hooks receive for an assertion.
pub const HOOK_GRANT_TYPE: &str = "saml";

/// Redeems the code for a request, once, and only in the session in which it was issued. Returns `None` if there is no
/// such code. The caller must have asked the hooks that [`hook::find_for_code`] returns.
///
/// # Errors
/// When storage fails.
pub fn redeem_code_for_assertion(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    pending: &PendingSamlRequest,
    code: &str,
    session: &LiveSession,
    answers: &HookAnswers,
) -> Result<TxDecision<Option<Result<AssertionContent, FailureStatus>>>, AbortError> {
    if hook::find_for_code(tx, realm, code, HOOK_GRANT_TYPE, answers)?.is_some() {
        return Ok(TxDecision::NoWrite(Some(Err(FailureStatus::RequestDenied))));
    }
    let stored_code =
        TokenHash::from_presented(code).map(|hash| tx.get::<Codes>(&(realm.key.clone(), hash))).transpose()?;
    let Some(code) = stored_code.flatten() else { return Ok(TxDecision::NoWrite(None)) };
    let grant = code.row.grant()?;
    let Some(client) = crate::clients::client::get(tx, &realm.key, &grant.client()?)? else {
        return Ok(TxDecision::NoWrite(None));
    };
    if grant.client_id != pending.client
        || grant.sid != backchannel_logout::client_sid(tx, &client, session.user().key.1, &session.sid())?
        || code.row.redirect_uri != pending.request.acs_url
    {
        return Ok(TxDecision::NoWrite(None));
    }
    tx.delete::<Codes>(&code.key)?;
    let content = build_assertion_content(tx, realm, pending, grant, session, answers)?;
    if let Ok(content) = &content {
        backchannel_logout::add_participant(
            tx,
            &session.user().key,
            &session.sid(),
            &grant.sid,
            &grant.client()?,
            Some(content.name_id.clone()),
        )?;
        registration::record_use(tx, realm, &grant.client()?)?;
    }
    Ok(TxDecision::Commit(Some(content)))
}

fn build_assertion_content(
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    pending: &PendingSamlRequest,
    grant: &Grant,
    session: &LiveSession,
    answers: &HookAnswers,
) -> Result<Result<AssertionContent, FailureStatus>, AbortError> {
    let active =
        grant::validate_user_grant(tx, &realm.key, grant, AccessMethod::from_grant(GrantType::AuthorizationCode))?;
    let active = active.ok().filter(|active| active.client.row.active);
    let Some((saml, active)) = active.and_then(|active| Some((active.client.row.saml.clone()?, active))) else {
        return Ok(Err(FailureStatus::RequestDenied));
    };
    if access::check_client_access(tx, &active.client, &[], AccessSubject::User(active.user.key.1))?.is_err() {
        return Ok(Err(FailureStatus::RequestDenied));
    }
    if pending.request.force_authn && !session.is_authenticated_since(pending.received_ms) {
        return Ok(Err(if pending.request.passive { FailureStatus::NoPassive } else { FailureStatus::RequestDenied }));
    }
    let Some(context) = pending.select_authn_context(&saml, session.amr(), session.upstream_acr()) else {
        return Ok(Err(FailureStatus::NoAuthnContext));
    };
    let session_index = build_session_index(tx, &session.user().key, &pending.client, &grant.sid)?;
    let scopes = grant.scopes()?;
    let user = UserAuthentication { user: active.user.key.1, amr: session.amr(), upstream_acr: session.upstream_acr() };
    let target = RuleTarget { client: &active.client, audiences: &[], scopes: &scopes };
    if token::check_user_rules(tx, realm, user, target)?.is_some() {
        return Ok(Err(FailureStatus::RequestDenied));
    }
    let Ok(mut custom_claims) = token::CustomClaimValues::for_session(tx, realm, &active.client, &scopes, session)?
    else {
        return Ok(Err(FailureStatus::RequestDenied));
    };
    let mut claims = token::build_claims_without_token(tx, realm, active, &scopes)?;
    custom_claims.add_hook_claims(answers.to_claims(), &[ClaimDestination::Userinfo]);
    custom_claims.add_to(&mut claims, ClaimDestination::Userinfo);
    let name_id = build_name_id(&saml, &pending.request.name_id_format, &claims, &session_index);
    Ok(name_id.ok_or(FailureStatus::InvalidNameIdPolicy).map(|name_id| AssertionContent {
        attributes: build_attributes(&saml, &claims),
        audience: saml.service_provider.entity_id,
        encryption_certificate: saml.encrypt.then_some(saml.service_provider.encryption_certificate),
        name_id,
        session_index,
        // SAML requires a time, even if an upstream provider gave none.
        authn_instant: if session.auth_time_ms() == 0 { session.sign_in_time_ms() } else { session.auth_time_ms() }
            / 1000,
        authn_context: context,
    }))
}
