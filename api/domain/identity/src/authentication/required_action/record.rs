//! The stored record of a pending sign-in.

use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Timestamp, Tx};

use super::STEP_TIMEOUT_MS;
use crate::authentication::session::{Amr, AuthenticationEvidence, SamlIdpSession};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// The record of a pending sign-in. It is never modified: each step replaces it with a record under another token, so
/// that its revision shows when that step was completed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PendingSignIn {
    /// The user's ID.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// When the sign-in expires, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
    /// The authentication evidence so far, in order; never empty.
    #[prost(message, repeated, tag = "3")]
    pub evidence: Vec<AuthenticationEvidence>,
    /// The user's destination, as a [continuation](crate::authentication::continuation); empty for their account page.
    #[prost(string, tag = "4")]
    pub return_to: String,
    /// A [`SignInPurpose`].
    #[prost(int32, tag = "5")]
    pub purpose: i32,
    /// The hash of the session that the sign-in [steps up from](super::step_up()) and cannot outlive; empty if there is
    /// none.
    #[prost(bytes = "vec", tag = "6")]
    pub session: Vec<u8>,
    /// Whether the user has [opened the emailed link](super::confirm_email).
    #[prost(bool, tag = "7")]
    pub email_confirmed: bool,
    /// The session at the SAML identity provider where the user signed in, if any.
    #[prost(message, optional, boxed, tag = "8")]
    pub idp_session: Option<Box<SamlIdpSession>>,
    /// The token hash of the trusted device on which the second factor was skipped; empty if it was not skipped.
    #[prost(bytes = "vec", tag = "9")]
    pub trusted_device: Vec<u8>,
    /// The sign-in hooks that have admitted the user.
    #[prost(string, repeated, tag = "10")]
    pub passed_hooks: Vec<String>,
    /// The hook to whose external step the browser was sent; empty if there is none.
    #[prost(string, tag = "11")]
    pub step_hook: String,
    /// The hash of the state with which the browser must return from that step.
    #[prost(bytes = "vec", tag = "12")]
    pub step_state: Vec<u8>,
}

/// The result that a pending sign-in must achieve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignInPurpose {
    /// Any session that the user may have.
    Session,
    /// A session that is authenticated with two factors.
    SecondFactor,
    /// A session that is authenticated with two factors, and a newly added factor.
    NewFactor,
}

impl SignInPurpose {
    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Session => 0,
            Self::SecondFactor => 1,
            Self::NewFactor => 2,
        }
    }
}

impl PendingSignIn {
    /// Returns the purpose of the sign-in.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn purpose(&self) -> Result<SignInPurpose, AbortError> {
        let purposes = [SignInPurpose::Session, SignInPurpose::SecondFactor, SignInPurpose::NewFactor];
        purposes
            .into_iter()
            .find(|purpose| purpose.stored() == self.purpose)
            .ok_or_else(|| AbortError::corrupt("pending sign-in"))
    }

    /// Returns the authentication methods that the user has passed so far.
    pub(super) fn methods(&self) -> Result<Vec<Amr>, AbortError> {
        self.evidence.iter().map(AuthenticationEvidence::amr).collect()
    }

    /// Returns the authentication context class that an upstream provider asserted; empty if there is none.
    pub(super) fn upstream_acr(&self) -> &str {
        self.evidence.iter().find_map(|evidence| evidence.upstream.as_ref()).map_or("", |upstream| &upstream.acr)
    }

    /// Returns the user's ID.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn user(&self) -> Result<UserId, AbortError> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| AbortError::corrupt("pending sign-in"))
    }
}

/// Pending sign-ins by realm and token hash. An expired sign-in reads as absent, whether or not it has been swept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PendingSignIns;

impl Table for PendingSignIns {
    type Key = (RealmId, TokenHash);
    type Row = PendingSignIn;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PENDING_SIGN_INS;
    const NAME: &'static str = "pending sign-ins";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &PendingSignIn) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Stores a pending sign-in under the hash of a fresh token, with the full timeout for its next step.
pub(crate) fn create(tx: &mut Tx<'_>, realm: &RealmId, token: TokenHash, row: PendingSignIn) -> Result<(), AbortError> {
    let row = PendingSignIn { expires_ms: tx.now().plus_ms(STEP_TIMEOUT_MS).0, ..row };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<PendingSignIns>((realm.clone(), token), row)?;
    Ok(())
}

/// Replaces a sign-in with one under the next token, adding these methods to its evidence.
pub(super) fn advance(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    next: TokenHash,
    mut row: PendingSignIn,
    methods: &[Amr],
) -> Result<(), AbortError> {
    row.evidence.extend(methods.iter().map(|amr| AuthenticationEvidence::new(*amr, tx.now())));
    tx.delete::<PendingSignIns>(&(realm.clone(), *token))?;
    create(tx, realm, next, row)
}
