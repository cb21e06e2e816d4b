//! Step-up authentication: starts a pending sign-in from a session, because a client requires a second factor or the
//! user wants to add one.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::live::look;
use super::record::{PendingSignIn, Purpose, begin};
use crate::ids::RealmId;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::{Decided, access, factor, refuse, session};

/// An error from starting a step-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoStepUp {
    /// The session has ended, or is too old to add a factor.
    #[error("the user must sign in again")]
    SignInAgain,
    /// The session is already authenticated with a second factor.
    #[error("the session already has a second factor")]
    Nothing,
    /// The upgrade is not finalised, and nodes of the previous release would not ask for a factor.
    #[error("the cluster's upgrade is not finalised")]
    TooEarly,
}

/// Creates a pending sign-in with a session's authentication evidence, under the hash of a fresh token, and returns its
/// required action. The sign-in cannot outlive the session, which it eventually replaces.
///
/// # Errors
/// Inner error: see [`NoStepUp`].
pub fn step_up(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    session: &TokenHash,
    (purpose, going): (Purpose, &str),
    token: TokenHash,
) -> Decided<Obstacle, NoStepUp> {
    if !factor::are_available(tx) {
        return refuse(NoStepUp::TooEarly);
    }
    let Ok(live) = session::live(tx, realm, session)? else { return refuse(NoStepUp::SignInAgain) };
    let user = live.user().key.1;
    if purpose != Purpose::NewFactor && live.has_second_factor() {
        return refuse(NoStepUp::Nothing);
    }
    // A browser that was left open must not be enough to add a factor.
    let adds = purpose == Purpose::NewFactor || factor::get(tx, realm, user)?.is_empty();
    if adds && !access::can_add_credential(&live, tx.now(), false) {
        return refuse(NoStepUp::SignInAgain);
    }
    let row = PendingSignIn {
        user: user.0.to_vec(),
        evidence: live.record().evidence(),
        going: going.to_owned(),
        purpose: purpose.stored(),
        session: session.as_bytes().to_vec(),
        ..PendingSignIn::default()
    };
    begin(tx, realm, token, row)?;
    let missing = look(tx, realm, &token)?.ok().and_then(|pending| pending.missing);
    Ok(TxDecision::Commit(missing.ok_or(NoStepUp::SignInAgain)))
}
