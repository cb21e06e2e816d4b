//! Keyed hashes by which an erased user is recognised.

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read};

use crate::ids::{RealmId, UserId};
use crate::realms::realm::secrets::load_client_secret_key;
use crate::text::fold;
use crate::users::user::{Certificate, IdentityKey, LinkedIdentity, SshKey, User};

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad erased people v1";
/// Minimum length at which a provisioning client's external ID is hashed. Shorter ones are numbers such as 4711, which
/// another client may assign to another user.
const MIN_EXTERNAL_ID_CHARS: usize = 16;

/// Computes the fingerprints of a realm.
pub(super) struct FingerprintHasher(hmac::Key);

/// A keyed hash of one identifier of a user.
pub(super) type UserFingerprint = [u8; 32];

impl FingerprintHasher {
    pub(super) fn load(read: &dyn Read, realm: &RealmId) -> Result<Self, AbortError> {
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?)))
    }

    fn hash(&self, parts: &[&[u8]]) -> UserFingerprint {
        let mut context = hmac::Context::with_key(&self.0);
        for part in [PURPOSE].iter().chain(parts) {
            // Each part is preceded by its length, so that no two lists of parts hash alike.
            context.update(&(part.len() as u64).to_be_bytes());
            context.update(part);
        }
        let mut fingerprint = [0; 32];
        fingerprint.copy_from_slice(context.sign().as_ref());
        fingerprint
    }

    /// Hashes the ID that tokens have as `sub`.
    pub(super) fn hash_id(&self, id: UserId) -> UserFingerprint {
        self.hash(&[b"id", &id.0])
    }

    /// Hashes a login: a user name or an email address, in folded form.
    pub(super) fn hash_login(&self, text: &str) -> UserFingerprint {
        self.hash(&[b"login", fold::user_name(text.trim()).as_bytes()])
    }

    /// Hashes a certificate, an SSH key or an external account.
    pub(super) fn hash_identity(&self, (kind, first, second): &IdentityKey) -> UserFingerprint {
        self.hash(&[b"identity", &[*kind], first.as_bytes(), second.as_bytes()])
    }

    /// Hashes all identifiers in a record, except email addresses that other users share.
    pub(super) fn hash_user(&self, row: &User, shared: &[String]) -> Vec<UserFingerprint> {
        let emails = row.emails.iter().map(|email| &email.value).filter(|address| !shared.contains(address));
        let names = [&row.user_name].into_iter().filter(|name| !name.is_empty());
        let certificates = row.certificates.iter().map(Certificate::identity_key);
        let keys = row.ssh_keys.iter().map(SshKey::identity_key);
        let canonical = row.linked.iter().filter_map(|identity| Some(identity.to_canonical()?.identity_key()));
        let linked = row.linked.iter().map(LinkedIdentity::identity_key).chain(canonical);
        let external = Some(&row.external_id).filter(|id| id.chars().count() >= MIN_EXTERNAL_ID_CHARS);
        let mut fingerprints: Vec<UserFingerprint> = names.chain(emails).map(|login| self.hash_login(login)).collect();
        fingerprints.extend(certificates.chain(keys).chain(linked).map(|identity| self.hash_identity(&identity)));
        fingerprints.extend(external.map(|id| self.hash(&[b"external id", id.as_bytes()])));
        fingerprints.sort_unstable();
        fingerprints.dedup();
        fingerprints
    }
}
