//! Issues an authorization code, or denies the request.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::error::{AuthorizeError, AuthorizePageError};
use super::evaluate::{ApprovedGrant, AuthorizeContext, AuthorizeDecision, evaluate_with, reject_request};
use super::par;
use super::redirect::RedirectUrl;
use super::request::AuthorizationRequest;
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::authentication::backchannel_logout;
use crate::clients::client::registration;
use crate::lifecycle::client_use;
use crate::opaque_token::OpaqueToken;
use crate::protocols::oauth::code::{AuthorizationCode, CODE_LIFETIME_MS, Codes};
use crate::realms::realm::Realms;
use crate::tokens::consent::{self, ConsentDuration};
use crate::tokens::scope::ScopeList;
use crate::tokens::sender_constraint;
use crate::{RecordKey as _, TxResult, fail};

/// The user's approval on the consent page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsentApproval {
    /// The scopes that the page showed.
    pub shown_scopes: ScopeList,
    /// How long the consent is remembered.
    pub remember: ConsentDuration,
}

/// The consent on which a code is issued.
#[derive(Clone, Copy, Debug)]
pub enum ConsentSource<'a> {
    /// A remembered consent, or one that the organisation has given for all users.
    Existing,
    /// The user has just been asked, and gave this approval.
    JustGiven(&'a ConsentApproval),
}

/// Fresh random bytes for an authorization code.
#[derive(Clone)]
pub struct CodeSeed {
    /// The secret bytes of the code.
    pub code: [u8; 32],
    /// The ID of the grant.
    pub grant: [u8; 16],
}

impl std::fmt::Debug for CodeSeed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("CodeSeed")
    }
}

/// Evaluates the request again, and issues a code if no further step is needed. The session and the realm must be read
/// in this transaction.
///
/// # Errors
/// Inner error: the step that is needed first, never [`AuthorizeDecision::Grant`]. [`AuthorizeDecision::Consent`] after
/// the user was asked means that the scopes to be granted differ from those that the page showed. Outer error: when
/// storage fails.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    context: &AuthorizeContext<'_>,
    consent_source: ConsentSource<'_>,
    seed: &CodeSeed,
    caller: &Caller,
) -> TxResult<RedirectUrl, Box<AuthorizeDecision>> {
    let just_consented = matches!(consent_source, ConsentSource::JustGiven(_));
    let granted = match evaluate_with(tx, realm, context, just_consented)? {
        AuthorizeDecision::Grant(granted) => *granted,
        other => return fail(Box::new(other)),
    };
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageSessions(granted.grant.user()?))?;
    if !par::consume(tx, &realm.key, context.request)? {
        return fail(Box::new(AuthorizeDecision::ErrorPage(AuthorizePageError::RequestUriInvalid)));
    }
    if let ConsentSource::JustGiven(approval) = consent_source {
        if granted.prompt.scopes != approval.shown_scopes {
            return fail(Box::new(AuthorizeDecision::Consent(Box::new(granted.prompt))));
        }
        let (client, user) = (&granted.prompt.client, granted.grant.user()?);
        if let Err(error) = registration::document::store_if_new(tx, realm, client, user, &write_access, caller)? {
            return fail(Box::new(AuthorizeDecision::ErrorPage(AuthorizePageError::Document(error))));
        }
        store_consent(tx, realm, &granted, approval, &write_access)?;
    } else if granted.prompt.client.row.approved_for_everybody {
        let user = granted.grant.user()?;
        let client = granted.prompt.client.client_id();
        let consent_key =
            consent::ConsentTarget { user, client, redirect_uri: &granted.target.registered_uri, audiences: &[] };
        consent::record_preapproved(tx, &realm.key, &consent_key, &granted.prompt.scopes)?;
    }
    if let Some(session) = context.session.filter(|_| !granted.grant.sid.is_empty()) {
        backchannel_logout::add_participant(
            tx,
            &session.user().key,
            &session.sid(),
            &granted.grant.sid,
            granted.prompt.client.client_id(),
            None,
        )?;
    }
    client_use::record(tx, &(realm.key.clone(), granted.grant.user()?, granted.grant.client()?))?;
    let request = context.request;
    let now = tx.now();
    let code = OpaqueToken::from_random(&seed.code);
    let forward_auth_sid =
        match (context.session, granted.prompt.client.row.find_forward_auth_origin(&granted.target.uri)) {
            (Some(session), Some(_)) => session.sid(),
            _ => String::new(),
        };
    let row = AuthorizationCode {
        grant: Some(granted.grant),
        grant_id: seed.grant.to_vec(),
        redirect_uri: granted.target.uri.clone(),
        redirect_uri_sent: request.redirect_uri().is_some(),
        code_challenge: request.code_challenge().unwrap_or_default().to_owned(),
        nonce: request.nonce().map(str::to_owned),
        auth_time_requested: request.is_auth_time_requested(),
        created_ms: now.0,
        expires_ms: now.plus_ms(CODE_LIFETIME_MS).0,
        used_ms: 0,
        reused_ms: 0,
        forward_auth_sid,
        dpop_key: request.dpop_key().filter(|_| tx.level() >= sender_constraint::SINCE).unwrap_or_default().to_owned(),
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Codes>((realm.key.clone(), code.hash()), row)?;
    Ok(TxDecision::Commit(Ok(granted.target.build_response(&[("code", code.reveal())]))))
}

/// Records the user's consent.
fn store_consent(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    granted: &ApprovedGrant,
    approval: &ConsentApproval,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    let user = granted.grant.user()?;
    let client = granted.prompt.client.client_id();
    let remember_mode = if granted.prompt.can_be_remembered { approval.remember } else { ConsentDuration::Once };
    let consent_key = consent::ConsentTarget {
        user,
        client,
        redirect_uri: &granted.target.registered_uri,
        audiences: &granted.prompt.audience,
    };
    consent::remember(tx, &realm.key, &consent_key, &granted.prompt.scopes, remember_mode)?;
    registration::claim(tx, &granted.prompt.client, user)?;
    let changes = json!({
        "client": client.as_str(),
        "redirect_uri": granted.target.registered_uri,
        "scope": granted.prompt.scopes.to_string(),
        "remember": remember_mode.name(),
    });
    write_access.record_event(tx, "consent.give", &user.to_string(), changes)
}

/// Decides where the browser goes when the user denies the request: to the client with `access_denied`, or to an error
/// page if the client must not be notified.
///
/// # Errors
/// When storage fails.
pub fn deny(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &AuthorizationRequest,
) -> Result<AuthorizeDecision, AbortError> {
    reject_request(read, realm, request, AuthorizeError::AccessDenied)
}
