//! Generates the secrets that a scrubbed copy needs: each realm's signing keys and secret, and optionally one password
//! for all users.

use raft_store_core::{AbortError, AuditChain, StoredRecord, Tx, View};
use serde_json::json;

use super::paged_scan::PagedScan;
use super::scrub::ScrubCounts;
use crate::access::Caller;
use crate::authentication::password::{self, PasswordHash};
use crate::clients::client::IdTokenAlg;
use crate::events::event;
use crate::ids::{Kid, RealmId, UserId};
use crate::realms::realm;
use crate::realms::realm::Realms;
use crate::realms::realm::secrets::{self, CLIENT_SECRET_KEY_LEN};
use crate::tokens::keys::{self, GeneratedKey, KeyError, KeyState, SigningAlg, generate};
use crate::users::user::{UserStatus, Users};

/// The number of users whose passwords one transaction sets.
const BATCH_SIZE: usize = 100;

/// The new keys and secret of a realm.
pub struct GeneratedRealmSecrets {
    realm: RealmId,
    keys: Vec<GeneratedKey>,
    client_secret_key: [u8; CLIENT_SECRET_KEY_LEN],
}

/// Generates keys and a secret for each realm. `fill_random` supplies random bytes. Takes about a second per realm.
///
/// # Errors
/// The inner result is an error when key generation fails, the outer one when storage fails.
pub fn generate_realm_secrets(
    view: &View<'_>,
    fill_random: &dyn Fn(&mut [u8]),
) -> Result<Result<Vec<GeneratedRealmSecrets>, KeyError>, AbortError> {
    let generate_secrets = |realm: StoredRecord<Realms>| {
        let eddsa = realm.row.id_token_algs.contains(&IdTokenAlg::EdDsa.stored()).then_some(SigningAlg::EdDsa);
        let generate_key = |alg: SigningAlg| {
            let mut random = [0; 8];
            fill_random(&mut random);
            let kid = format!("{}-{:016x}", alg.name().to_lowercase(), u64::from_be_bytes(random));
            generate(alg, Kid::parse(&kid).map_err(|_| KeyError)?)
        };
        let keys = SigningAlg::REQUIRED.into_iter().chain(eddsa).map(generate_key).collect::<Result<_, _>>()?;
        let mut client_secret_key = [0; CLIENT_SECRET_KEY_LEN];
        fill_random(&mut client_secret_key);
        Ok(GeneratedRealmSecrets { realm: realm.key, keys, client_secret_key })
    };
    Ok(realm::list_recoverable(view)?.into_iter().map(generate_secrets).collect())
}

/// Stores a realm's new keys and secret.
///
/// # Errors
/// When storage fails.
pub fn store_realm_secrets(tx: &mut Tx<'_>, generated: &GeneratedRealmSecrets) -> Result<(), AbortError> {
    for key in &generated.keys {
        let stored = keys::store(tx, &generated.realm, key, KeyState::Active)?;
        stored.map_err(|_| AbortError::corrupt("a realm already has signing keys before its new ones are stored"))?;
    }
    secrets::store(tx, &generated.realm, &generated.client_secret_key)
}

/// Records in the cluster's audit chain that this is a scrubbed copy.
///
/// # Errors
/// When storage fails.
pub fn audit_scrub(tx: &mut Tx<'_>, backup: &str, counts: ScrubCounts) -> Result<(), AbortError> {
    let ScrubCounts { users, groups, clients } = counts;
    let changes = json!({ "rewritten": { "people": users, "groups": groups, "clients": clients } });
    event::record(tx, &AuditChain::Cluster, "cluster.scrub", backup, changes, &Caller::system())
}

/// Lists the users who can have a password, in batches of one transaction each.
///
/// # Errors
/// When storage fails.
pub fn list_password_batches(view: &View<'_>) -> Result<Vec<Vec<(RealmId, UserId)>>, AbortError> {
    let mut steps = Vec::new();
    let mut users = PagedScan::<Users>::new();
    while let Some(page) = users.next_page(view)? {
        let live_users = page.into_iter().filter(|stored| stored.row.status != UserStatus::Deleting.to_stored());
        let keys: Vec<_> = live_users.map(|stored| stored.key).collect();
        steps.extend(keys.chunks(BATCH_SIZE).map(<[_]>::to_vec));
    }
    Ok(steps)
}

/// Sets the same password for all of these users.
///
/// # Errors
/// When storage fails.
pub fn set_shared_password(
    tx: &mut Tx<'_>,
    users: &[(RealmId, UserId)],
    hash: &PasswordHash,
) -> Result<(), AbortError> {
    let now = raft_store_core::Read::now(tx).0;
    users.iter().try_for_each(|(realm, user)| password::put(tx, realm, *user, hash, now))
}
