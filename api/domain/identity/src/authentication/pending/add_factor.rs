//! The step of people who have to add a second factor, or want to.
//!
//! A sign-in gets here with nothing but a password only if its person has no factor: otherwise that one is asked for first.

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

/// What somebody adds.
#[derive(Clone, Copy)]
pub enum NewFactor<'a> {
    /// The app that has the seed of [`app_seed`], by one of its codes.
    App(&'a str),
    /// A passkey that was made for a [challenge](factor::challenge) for this sign-in.
    Passkey(&'a NewPasskey),
}

impl std::fmt::Debug for NewFactor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NewFactor")
    }
}

/// Why the sign-in does not go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FactorNotAdded {
    /// No sign-in waits for a new factor, or it [waits for a mail](waits_for_mail) first.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// What was to be added.
    #[error(transparent)]
    NotAdded(#[from] NotAdded),
}

/// Whether this sign-in adds a factor only after its person has opened the link of [`mail_secret`].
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

/// The sign-in with this token, if it may add a factor now.
fn adding(read: &impl Read, realm: &Stored<Realms>, token: &TokenHash) -> Result<Option<LivePending>, Abort> {
    Ok(match look(read, &realm.key, token)? {
        Ok(pending) if pending.missing == Some(Obstacle::FactorMissing) && !waits_for_mail(read, realm, &pending)? => {
            Some(pending)
        }
        _ => None,
    })
}

/// What the link in the mail carries. It counts only in the browser that has this token: an owner who opens it elsewhere lets
/// nobody in who has stolen their password. It is valid only while the account has the `address` to which it is sent.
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
    // Nodes of 0.3 reject a link that names its mailbox.
    if read.level() >= raft_store_core::Level::RELEASE_0_4 {
        payload.extend(mailbox::digest(address));
    }
    continuation::write(read, &realm.key, Kind::FirstFactor, &payload)
}

/// Notes that the link was opened. The sign-in goes on under the hash of a fresh token: `next`.
///
/// # Errors
/// Inner: [`NoPending`], also when the link is another sign-in's.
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

/// The seed for the app that this sign-in adds: `fresh` the first time, and then the same at every node, whatever is typed.
///
/// # Errors
/// Inner: [`NoPending`].
pub fn app_seed(tx: &mut Tx<'_>, realm: &Stored<Realms>, token: &TokenHash, fresh: &Seed) -> Decided<Seed, NoPending> {
    let Some(pending) = adding(tx, realm, token)? else { return refuse(NoPending) };
    let at = (realm.key.clone(), pending.user.key.1, *token);
    if let Some(seed) = factor::new_seed(tx, &at)? {
        return Ok(TxDecision::NoWrite(Ok(seed)));
    }
    factor::begin_app(tx, at, fresh)?;
    Ok(TxDecision::Commit(Ok(fresh.clone())))
}

/// Adds a factor, which counts as shown. Returns whether it is the person's first: then `codes` are their recovery codes, and
/// their other sessions have ended. The sign-in goes on under the hash of a fresh token: `next`.
///
/// # Errors
/// Inner: see [`FactorNotAdded`]; nothing is written then.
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
    // A further factor proves nothing new, and must not make an old sign-in look recent.
    let proved = if Amr::are_two_factors(&pending.record.methods()?) { &[][..] } else { &[method] };
    let record = PendingSignIn { purpose: Purpose::Session.stored(), ..pending.record };
    advance(tx, &realm.key, (token, next), record, proved)?;
    Ok(TxDecision::Commit(Ok(is_first)))
}
