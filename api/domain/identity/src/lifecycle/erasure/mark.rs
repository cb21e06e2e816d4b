//! Keyed hashes by which an erased user is recognised.

use aws_lc_rs::hmac;
use raft_store_core::{Abort, Read};

use crate::ids::{RealmId, UserId};
use crate::realm::secrets::client_secret_key;
use crate::text::fold;
use crate::user::{Certificate, LinkedIdentity, SshKey, User};

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad erased people v1";
/// Minimum length at which a provisioning client's external ID is hashed. Shorter ones are numbers such as 4711, which
/// another client may assign to another user.
const DISTINCT: usize = 16;

/// Computes the fingerprints of a realm.
pub(super) struct Marks(hmac::Key);

/// A keyed hash of one identifier of a user.
pub(super) type Mark = [u8; 32];

impl Marks {
    pub(super) fn of(read: &impl Read, realm: &RealmId) -> Result<Self, Abort> {
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?)))
    }

    fn mark(&self, parts: &[&[u8]]) -> Mark {
        let mut context = hmac::Context::with_key(&self.0);
        for part in [PURPOSE].iter().chain(parts) {
            // Each part is preceded by its length, so that no two lists of parts hash alike.
            context.update(&(part.len() as u64).to_be_bytes());
            context.update(part);
        }
        let mut mark = [0; 32];
        mark.copy_from_slice(context.sign().as_ref());
        mark
    }

    /// Hashes the id that tokens have as `sub`.
    pub(super) fn id(&self, id: UserId) -> Mark {
        self.mark(&[b"id", &id.0])
    }

    /// Hashes a login: a user name or an email address, in folded form.
    pub(super) fn login(&self, text: &str) -> Mark {
        self.mark(&[b"login", fold::user_name(text.trim()).as_bytes()])
    }

    /// Hashes a certificate, an SSH key or an external account.
    pub(super) fn identity(&self, (kind, first, second): &(u8, String, String)) -> Mark {
        self.mark(&[b"identity", &[*kind], first.as_bytes(), second.as_bytes()])
    }

    /// Hashes all identifiers in a record, except email addresses that other users share.
    pub(super) fn of_person(&self, row: &User, shared: &[String]) -> Vec<Mark> {
        let addresses = row.emails.iter().map(|email| &email.value).filter(|address| !shared.contains(address));
        let names = [&row.user_name].into_iter().filter(|name| !name.is_empty());
        let certificates = row.certificates.iter().map(Certificate::identity);
        let keys = row.ssh_keys.iter().map(SshKey::identity);
        let linked = row.linked.iter().map(LinkedIdentity::identity);
        let external = Some(&row.external_id).filter(|id| id.chars().count() >= DISTINCT);
        let mut marks: Vec<Mark> = names.chain(addresses).map(|login| self.login(login)).collect();
        marks.extend(certificates.chain(keys).chain(linked).map(|identity| self.identity(&identity)));
        marks.extend(external.map(|id| self.mark(&[b"external id", id.as_bytes()])));
        marks.sort_unstable();
        marks.dedup();
        marks
    }
}
