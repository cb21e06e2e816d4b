//! The sign-in step in which a user adds a second factor, because they must or want to.
//!
//! A sign-in reaches this step with only a password only if the user has no factor. Otherwise the existing factor is
//! verified first.

use std::time::Duration;

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::STEP_MS;
use super::live::{LivePending, NoPending, look};
use super::record::{PendingSignIn, Purpose, advance};
use crate::access::{Allowed, Caller};
use crate::continuation::{self, Kind};
use crate::factor::{self, NewPasskey, NotAdded, RecoveryCodes, Seed, WithFirst};
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::session::Amr;
use crate::text::mailbox;
use crate::{Decided, refuse};

/// The factor that a user adds.
#[derive(Clone, Copy)]
pub enum NewFactor<'a> {
    /// The authenticator app that has the secret from [`app_seed`], confirmed by one of its codes.
    App(&'a str),
    /// A passkey that was created for a [challenge](factor::challenge) of this sign-in.
    Passkey(&'a NewPasskey),
}

impl std::fmt::Debug for NewFactor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NewFactor")
    }
}

/// An error from the step that adds a factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FactorNotAdded {
    /// No sign-in is waiting for a new factor, or it [needs an email confirmation](waits_for_mail) first.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// The factor could not be added.
    #[error(transparent)]
    NotAdded(#[from] NotAdded),
}

/// Returns whether this sign-in may add a factor only after its user has opened the link with the secret from
/// [`mail_secret`].
///
/// # Errors
/// When storage fails.
pub fn waits_for_mail(read: &impl Read, realm: &Stored<Realms>, pending: &LivePending) -> Result<bool, Abort> {
    let (person, record) = (&pending.user, &pending.record);
    Ok(pending.missing == Some(Obstacle::FactorMissing)
        && !record.mail_opened
        && factor::first_takes_mail(&realm.row, person)
        && factor::get(read, &realm.key, person.key.1)?.is_empty()
        && factor::is_required(read, &realm.row, person)?)
}

/// Returns the sign-in with this token, if it may add a factor now.
fn adding(read: &impl Read, realm: &Stored<Realms>, token: &TokenHash) -> Result<Option<LivePending>, Abort> {
    Ok(match look(read, &realm.key, token)? {
        Ok(pending) if pending.missing == Some(Obstacle::FactorMissing) && !waits_for_mail(read, realm, &pending)? => {
            Some(pending)
        }
        _ => None,
    })
}

/// Creates the secret for the emailed link. It is valid only in the browser that has this token, so an owner who opens
/// the link elsewhere does not admit an attacker who has stolen their password. It is also valid only while the account
/// has the `address` to which it is sent.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn mail_secret(
    read: &impl Read,
    realm: &Stored<Realms>,
    token: &TokenHash,
    address: &str,
) -> Result<String, Abort> {
    let mut payload = TokenHash::of(token.as_bytes()).as_bytes().to_vec();
    // Nodes of release 0.3 reject a link that includes its mailbox.
    if read.level() >= raft_store_core::Level::RELEASE_0_4 {
        payload.extend(mailbox::digest(address));
    }
    continuation::write(read, &realm.key, Kind::FirstFactor, &payload)
}

/// Records that the emailed link was opened. The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: [`NoPending`], also when the link belongs to another sign-in.
pub fn open_mail(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    secret: &str,
    next: TokenHash,
) -> Decided<(), NoPending> {
    let opened = continuation::open(tx, &realm.key, Kind::FirstFactor, secret, Duration::from_millis(STEP_MS))?;
    let browser = TokenHash::of(token.as_bytes());
    let Some(sent_to) = opened.as_ref().and_then(|opened| opened.payload.strip_prefix(browser.as_bytes())) else {
        return refuse(NoPending);
    };
    let has_mailbox = |pending: &LivePending| {
        sent_to.is_empty() || pending.user.row.emails.iter().any(|email| mailbox::digest(&email.value) == sent_to)
    };
    match look(tx, &realm.key, token)? {
        Ok(pending) if has_mailbox(&pending) && waits_for_mail(tx, realm, &pending)? => {
            advance(tx, &realm.key, (token, next), PendingSignIn { mail_opened: true, ..pending.record }, &[])?;
            Ok(TxDecision::Commit(Ok(())))
        }
        _ => refuse(NoPending),
    }
}

/// Returns the secret for the app that this sign-in adds. The first call stores `fresh`; later calls return the same
/// secret on every node, whatever codes are entered.
///
/// # Errors
/// Inner error: [`NoPending`].
pub fn app_seed(tx: &mut Tx<'_>, realm: &Stored<Realms>, token: &TokenHash, fresh: &Seed) -> Decided<Seed, NoPending> {
    let Some(pending) = adding(tx, realm, token)? else { return refuse(NoPending) };
    let at = (realm.key.clone(), pending.user.key.1, *token);
    if let Some(seed) = factor::new_seed(tx, &at)? {
        return Ok(TxDecision::NoWrite(Ok(seed)));
    }
    factor::begin_app(tx, at, fresh)?;
    Ok(TxDecision::Commit(Ok(fresh.clone())))
}

/// Adds a factor, which is then treated as verified. Returns whether it is the user's first factor, in which case
/// `codes` become their recovery codes and their other sessions are terminated. The sign-in continues under `next`, the
/// hash of a fresh token.
///
/// # Errors
/// Inner error: see [`FactorNotAdded`]. Nothing is written in that case.
pub fn add_factor(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (token, next): (&TokenHash, TokenHash),
    new: NewFactor<'_>,
    codes: &RecoveryCodes,
    caller: &Caller,
) -> Decided<bool, FactorNotAdded> {
    let Some(pending) = adding(tx, realm, token)? else { return refuse(NoPending.into()) };
    let (user, session) = (pending.user.key.1, TokenHash::from_stored(&pending.record.session));
    let caller = caller.as_user(user);
    let allowed = Allowed::proven(&realm.key, &caller);
    let first = WithFirst { codes: Some(codes), session: session.as_ref() };
    let (added, method) = match new {
        NewFactor::App(code) => {
            (factor::add_app(tx, &(realm.key.clone(), user, *token), code, first, &allowed)?, Amr::OneTimePassword)
        }
        NewFactor::Passkey(new) => (factor::add_passkey(tx, realm, (user, token), new, first, &allowed)?, Amr::Passkey),
    };
    let is_first = match added {
        Ok(is_first) => is_first,
        Err(reason) => return refuse(reason.into()),
    };
    // An additional factor proves nothing new, and must not make an old sign-in look recent.
    let proved = if Amr::are_two_factors(&pending.record.methods()?) { &[][..] } else { &[method] };
    let record = PendingSignIn { purpose: Purpose::Session.stored(), ..pending.record };
    advance(tx, &realm.key, (token, next), record, proved)?;
    Ok(TxDecision::Commit(Ok(is_first)))
}
