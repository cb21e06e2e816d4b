//! Generates the secrets that a scrubbed copy needs: each realm's signing keys and secret, and optionally one password
//! for all users.

use raft_store_core::{Abort, Chain, Stored, Tx, View};
use serde_json::json;

use super::scrub::Scrubbed;
use super::walk::Walk;
use crate::access::Caller;
use crate::client::IdTokenAlg;
use crate::ids::{Kid, RealmId, UserId};
use crate::keys::{self, GeneratedKey, KeyError, KeyState, SigningAlg, generate};
use crate::password::{self, PasswordHash};
use crate::realm::Realms;
use crate::realm::secrets::{self, CLIENT_SECRET_KEY_LEN};
use crate::user::{Status, Users};
use crate::{event, realm};

/// The number of users whose passwords one transaction sets.
const STEP: usize = 100;

/// The new keys and secret of a realm.
pub struct FreshSecrets {
    realm: RealmId,
    keys: Vec<GeneratedKey>,
    client_secret_key: [u8; CLIENT_SECRET_KEY_LEN],
}

/// Generates keys and a secret for each realm. `fill` supplies random bytes. Takes about a second per realm.
///
/// # Errors
/// The inner result is an error when key generation fails, the outer one when storage fails.
pub fn fresh_secrets(view: &View<'_>, fill: &dyn Fn(&mut [u8])) -> Result<Result<Vec<FreshSecrets>, KeyError>, Abort> {
    let make = |realm: Stored<Realms>| {
        let eddsa = realm.row.id_token_algs.contains(&IdTokenAlg::EdDsa.stored()).then_some(SigningAlg::EdDsa);
        let key = |alg: SigningAlg| {
            let mut random = [0; 8];
            fill(&mut random);
            let kid = format!("{}-{:016x}", alg.name().to_lowercase(), u64::from_be_bytes(random));
            generate(alg, Kid::parse(&kid).map_err(|_| KeyError)?)
        };
        let keys = SigningAlg::FIRST.into_iter().chain(eddsa).map(key).collect::<Result<_, _>>()?;
        let mut client_secret_key = [0; CLIENT_SECRET_KEY_LEN];
        fill(&mut client_secret_key);
        Ok(FreshSecrets { realm: realm.key, keys, client_secret_key })
    };
    Ok(realm::list(view)?.into_iter().map(make).collect())
}

/// Stores a realm's new keys and secret.
///
/// # Errors
/// When storage fails.
pub fn renew(tx: &mut Tx<'_>, fresh: &FreshSecrets) -> Result<(), Abort> {
    for key in &fresh.keys {
        let stored = keys::store(tx, &fresh.realm, key, KeyState::Active)?;
        stored.map_err(|_| Abort::corrupt("a realm already has signing keys before its new ones are stored"))?;
    }
    secrets::store(tx, &fresh.realm, &fresh.client_secret_key)
}

/// Records in the cluster's audit chain that this is a scrubbed copy.
///
/// # Errors
/// When storage fails.
pub fn note_scrub(tx: &mut Tx<'_>, backup: &str, scrubbed: Scrubbed) -> Result<(), Abort> {
    let Scrubbed { people, groups, clients } = scrubbed;
    let changes = json!({ "rewritten": { "people": people, "groups": groups, "clients": clients } });
    event::record(tx, &Chain::Cluster, "cluster.scrub", backup, changes, &Caller::system())
}

/// Lists the users who can have a password, in batches of one transaction each.
///
/// # Errors
/// When storage fails.
pub fn password_steps(view: &View<'_>) -> Result<Vec<Vec<(RealmId, UserId)>>, Abort> {
    let (mut steps, mut people) = (Vec::new(), Walk::<Users>::new());
    while let Some(some) = people.next(view)? {
        let named = some.into_iter().filter(|one| one.row.status != Status::Deleting.stored());
        let keys: Vec<_> = named.map(|one| one.key).collect();
        steps.extend(keys.chunks(STEP).map(<[_]>::to_vec));
    }
    Ok(steps)
}

/// Sets the same password for all of these users.
///
/// # Errors
/// When storage fails.
pub fn give_password(tx: &mut Tx<'_>, people: &[(RealmId, UserId)], hash: &PasswordHash) -> Result<(), Abort> {
    let now = raft_store_core::Read::now(tx).0;
    people.iter().try_for_each(|(realm, user)| password::put(tx, realm, *user, hash, now))
}
