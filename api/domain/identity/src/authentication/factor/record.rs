//! The stored record of a user's second factors.

use std::fmt;

use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Tx};

use super::credential_index::FactorsByCredential;
use super::relying_party::RelyingParty;
use crate::authentication::trusted_device;
use crate::ids::{RealmId, UserId};
use crate::realms::realm::Realm;
use crate::tables;

/// All second factors of one user. The record exists only while the user has an app or a passkey.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct UserFactors {
    /// The user's authenticator app.
    #[prost(message, optional, tag = "1")]
    pub app: Option<AuthenticatorApp>,
    /// The user's passkeys, oldest first.
    #[prost(message, repeated, tag = "2")]
    pub passkeys: Vec<Passkey>,
    /// Keyed hashes of the unused recovery codes.
    #[prost(bytes = "vec", repeated, tag = "3")]
    pub recovery_codes: Vec<Vec<u8>>,
}

/// A second factor that generates time-based one-time passwords (RFC 6238).
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct AuthenticatorApp {
    /// The shared TOTP secret, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub sealed_secret: Vec<u8>,
    /// When the app was added, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// When one of its codes was last accepted, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub used_ms: u64,
    /// The time step of that code. No code of this or an earlier step is accepted.
    #[prost(uint64, tag = "4")]
    pub last_step: u64,
    /// The number of wrong codes since any factor was last accepted.
    #[prost(uint32, tag = "5")]
    pub failures: u32,
}

/// A passkey or security key.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Passkey {
    /// The credential ID.
    #[prost(bytes = "vec", tag = "1")]
    pub id: Vec<u8>,
    /// The public key, as a COSE key.
    #[prost(bytes = "vec", tag = "2")]
    pub key: Vec<u8>,
    /// The host name that the passkey was created for.
    #[prost(string, tag = "3")]
    pub rp_id: String,
    /// The user's label for the passkey; may be empty.
    #[prost(string, tag = "4")]
    pub label: String,
    /// When the passkey was added, cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When the passkey was last used, cluster time in ms; zero if never.
    #[prost(uint64, tag = "6")]
    pub used_ms: u64,
    /// The last reported signature counter; zero if the authenticator has none.
    #[prost(uint32, tag = "7")]
    pub counter: u32,
    /// The last reported backup eligibility: whether the passkey may be copied to other devices.
    #[prost(bool, tag = "8")]
    pub backup_eligible: bool,
    /// Whether the user wants the passkey to sign them in without a password.
    #[prost(bool, tag = "9")]
    pub signs_in_alone: bool,
}

impl fmt::Debug for UserFactors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UserFactors").field("app", &self.app).field("passkeys", &self.passkeys).finish_non_exhaustive()
    }
}

impl fmt::Debug for AuthenticatorApp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("AuthenticatorApp").field("created_ms", &self.created_ms).finish_non_exhaustive()
    }
}

impl UserFactors {
    /// Returns whether the user has neither an app nor a passkey. Recovery codes by themselves are not a factor.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.app.is_none() && self.passkeys.is_empty()
    }

    /// Returns whether one of the passkeys signs the user in to this realm without a password.
    pub(crate) fn has_passwordless_passkey(&self, realm: &Realm) -> bool {
        RelyingParty::from_realm(realm).is_some_and(|party| {
            self.passkeys.iter().any(|passkey| passkey.signs_in_alone && passkey.rp_id == party.id)
        })
    }

    /// Returns whether both records have the same app, passkeys and recovery codes, ignoring usage data.
    pub(crate) fn has_same_credentials(&self, other: &Self) -> bool {
        let app_secret = |factors: &Self| factors.app.as_ref().map(|app| app.sealed_secret.clone());
        app_secret(self) == app_secret(other)
            && self.passkeys.iter().map(|passkey| &passkey.key).eq(other.passkeys.iter().map(|passkey| &passkey.key))
            && self.recovery_codes == other.recovery_codes
    }
}

/// Second factors by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SecondFactors;

impl Table for SecondFactors {
    type Key = (RealmId, UserId);
    type Row = UserFactors;
    type Indexes = (FactorsByCredential,);
    type Sets = ();
    const ID: TableId = tables::SECOND_FACTORS;
    const NAME: &'static str = "second factors";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// Returns whether users can have second factors. They cannot before the upgrade is finalised, since nodes of release
/// 0.2 would not ask for them.
#[must_use]
pub fn is_available(read: &dyn Read) -> bool {
    read.level() >= SecondFactors::SINCE
}

/// Returns a user's factors, or an empty record if they have none.
pub(crate) fn get(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<UserFactors, AbortError> {
    if !is_available(read) {
        return Ok(UserFactors::default());
    }
    Ok(read.get::<SecondFactors>(&(realm.clone(), user))?.map_or_default(|stored| stored.row))
}

/// Writes a user's factors. Removing the last factor deletes the record, including its recovery codes. Any change of
/// the credentials, even the use of a recovery code, removes the user's trusted devices.
pub(super) fn put(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, factors: UserFactors) -> Result<(), AbortError> {
    let previous = get(tx, realm, user)?;
    if !previous.is_empty() && !previous.has_same_credentials(&factors) {
        trusted_device::purge(tx, realm, user)?;
    }
    let key = (realm.clone(), user);
    if factors.is_empty() {
        tx.delete::<SecondFactors>(&key)?;
    } else {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SecondFactors>(key, factors)?;
    }
    Ok(())
}

/// Removes the factors of a user who is being deleted, and returns the number of rows removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<usize, AbortError> {
    Ok(usize::from(is_available(tx) && tx.delete::<SecondFactors>(&(realm.clone(), user))?))
}
