//! Second factors that are imported from another server.

use raft_store_core::{AbortError, Read as _, SealedValue, StoredRecord, Tx};
use zeroize::Zeroizing;

use super::add::{MAX_LABEL, MAX_PASSKEYS};
use super::cose::PublicKey;
use super::record::{AuthenticatorApp, Passkey, SecondFactors, UserFactors, put};
use super::relying_party::RelyingParty;
use super::totp::{TotpSecret, step_at};
use crate::ids::UserId;
use crate::realms::realm::{Realm, Realms};
use crate::text;

/// The second factors of a user that can be imported.
#[derive(Clone, Debug, Default)]
pub struct ImportedFactors {
    /// Whether the user has any factor at the other server, including one that cannot be imported.
    pub mfa_required: bool,
    /// The secret of the user's authenticator app: SHA-1, six digits, 30 seconds.
    pub totp_secret: Option<TotpSecret>,
    /// The user's passkeys.
    pub passkeys: Vec<Passkey>,
}

impl TotpSecret {
    /// Wraps a secret that another server generated.
    #[must_use]
    pub fn from_imported(bytes: Vec<u8>) -> Self {
        Self(Zeroizing::new(bytes))
    }
}

impl ImportedFactors {
    /// Returns the factors that work in this realm. A passkey works only at the host name that it was created for.
    pub(crate) fn filter_usable(&self, realm: &Realm) -> Self {
        let party = RelyingParty::from_realm(realm);
        let is_usable = |imported: &&Passkey| {
            party.as_ref().is_some_and(|party| party.id == imported.rp_id) && PublicKey::parse(&imported.key).is_some()
        };
        let passkeys = self.passkeys.iter().filter(is_usable).take(MAX_PASSKEYS).cloned().collect();
        Self {
            mfa_required: self.mfa_required,
            totp_secret: self.totp_secret.clone().filter(|seed| !seed.0.is_empty()),
            passkeys,
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.totp_secret.is_none() && self.passkeys.is_empty()
    }

    /// Stores these factors for a user who has none.
    pub(crate) fn write(self, tx: &mut Tx<'_>, realm: &StoredRecord<Realms>, user: UserId) -> Result<(), AbortError> {
        let now = tx.now();
        let sealed =
            self.totp_secret.map(|seed| tx.seal::<SecondFactors>(&(realm.key.clone(), user), &seed.0)).transpose()?;
        // Codes of earlier steps may have been used at the other server.
        let last_step = step_at(now).saturating_sub(1);
        let app = sealed.map(|SealedValue(seed)| AuthenticatorApp {
            sealed_secret: seed,
            created_ms: now.0,
            used_ms: 0,
            last_step,
            failures: 0,
        });
        let normalise_passkey = |imported: Passkey| Passkey {
            label: text::to_single_line(&imported.label, MAX_LABEL),
            created_ms: now.0,
            ..imported
        };
        let passkeys = self.passkeys.into_iter().map(normalise_passkey).collect();
        put(tx, &realm.key, user, UserFactors { app, passkeys, recovery_codes: Vec::new() })
    }
}
