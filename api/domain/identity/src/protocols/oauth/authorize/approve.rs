//! Issues an authorization code, or denies the request.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::error::{AuthorizeError, PageFault};
use super::evaluate::{Arrival, Evaluation, Granted, evaluate_with, turn_away};
use super::pushed;
use super::redirect::RedirectUrl;
use super::request::AuthorizationRequest;
use crate::access::{self, Allowed, Caller, Right};
use crate::client::registration;
use crate::code::{AuthorizationCode, CODE_LIFE_MS, Codes};
use crate::consent::{self, Remember};
use crate::opaque::OpaqueToken;
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::{Decided, backchannel, binding, refuse};

/// The user's approval on the consent page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approval {
    /// The scopes that the page showed.
    pub shown: ScopeList,
    /// How long the consent is remembered.
    pub remember: Remember,
}

/// The consent on which a code is issued.
#[derive(Clone, Copy, Debug)]
pub enum Consented<'a> {
    /// A remembered consent, or one that the organisation has given for all users.
    Before,
    /// The user has just been asked, and gave this approval.
    Now(&'a Approval),
}

/// Fresh random bytes for an authorization code.
#[derive(Clone)]
pub struct CodeSeed {
    /// The code.
    pub code: [u8; 32],
    /// The id of the grant.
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
/// Inner error: the step that is needed first, never [`Evaluation::Grant`]. [`Evaluation::Consent`] after the user was
/// asked means that the scopes to be granted differ from those that the page showed. Outer error: when storage fails.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    arrival: &Arrival<'_>,
    consented: Consented<'_>,
    seed: &CodeSeed,
    caller: &Caller,
) -> Decided<RedirectUrl, Box<Evaluation>> {
    let asked = matches!(consented, Consented::Now(_));
    let granted = match evaluate_with(tx, realm, arrival, asked)? {
        Evaluation::Grant(granted) => *granted,
        other => return refuse(Box::new(other)),
    };
    let allowed = access::may(tx, &realm.key, caller, Right::ActFor(granted.grant.user()?))?;
    if !pushed::take(tx, &realm.key, arrival.request)? {
        return refuse(Box::new(Evaluation::Refused(PageFault::RequestGone)));
    }
    if let Consented::Now(approval) = consented {
        if granted.ask.scopes != approval.shown {
            return refuse(Box::new(Evaluation::Consent(Box::new(granted.ask))));
        }
        give(tx, realm, &granted, approval, &allowed)?;
    } else if granted.ask.client.row.approved_for_everybody {
        let (user, client) = (granted.grant.user()?, &granted.ask.client.key.1);
        let at = consent::Place { user, client, redirect_uri: &granted.target.registered, audiences: &[] };
        consent::note_unasked(tx, &realm.key, &at, &granted.ask.scopes)?;
    }
    if let Some(session) = arrival.session.filter(|_| !granted.grant.sid.is_empty()) {
        backchannel::note(
            tx,
            &session.user().key,
            (&session.sid(), &granted.grant.sid),
            &granted.ask.client.key.1,
            None,
        )?;
    }
    let (request, now) = (arrival.request, tx.now());
    let code = OpaqueToken::from_random(&seed.code);
    let row = AuthorizationCode {
        grant: Some(granted.grant),
        grant_id: seed.grant.to_vec(),
        redirect_uri: granted.target.uri.clone(),
        redirect_uri_sent: request.redirect_uri().is_some(),
        code_challenge: request.code_challenge().unwrap_or_default().to_owned(),
        nonce: request.nonce().map(str::to_owned),
        auth_time_asked: request.auth_time_asked(),
        created_ms: now.0,
        expires_ms: now.plus_ms(CODE_LIFE_MS).0,
        used_ms: 0,
        reused_ms: 0,
        dpop_key: request.dpop_key().filter(|_| tx.level() >= binding::SINCE).unwrap_or_default().to_owned(),
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Codes>((realm.key.clone(), code.hash()), row)?;
    Ok(TxDecision::Commit(Ok(granted.target.answer(&[("code", code.reveal())]))))
}

/// Records the user's consent.
fn give(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    granted: &Granted,
    approval: &Approval,
    allowed: &Allowed<'_>,
) -> Result<(), Abort> {
    let (user, client) = (granted.grant.user()?, &granted.ask.client.key.1);
    let how = if granted.ask.may_be_remembered { approval.remember } else { Remember::No };
    let at =
        consent::Place { user, client, redirect_uri: &granted.target.registered, audiences: &granted.ask.audience };
    consent::remember(tx, &realm.key, &at, &granted.ask.scopes, how)?;
    registration::claim(tx, &granted.ask.client, user)?;
    let changes = json!({
        "client": client.as_str(),
        "redirect_uri": granted.target.registered,
        "scope": granted.ask.scopes.to_string(),
        "remember": how.name(),
    });
    allowed.record(tx, "consent.give", &user.to_string(), changes)
}

/// Decides where the browser goes when the user denies the request: to the client with `access_denied`, or to an error
/// page if the client must not be notified.
///
/// # Errors
/// When storage fails.
pub fn deny(read: &impl Read, realm: &Stored<Realms>, request: &AuthorizationRequest) -> Result<Evaluation, Abort> {
    turn_away(read, realm, request, AuthorizeError::Denied)
}
