//! Adds an EdDSA key to a realm, so that its clients can choose that algorithm.

use raft_store_core::{AbortError, Read, Tx, TxDecision};
use serde_json::json;

use super::generate::GeneratedKey;
use super::import::AddKeyError;
use super::record::{ActiveKey, KeyState, SigningAlg, store};
use crate::access::{self, Caller, Permission};
use crate::clients::client::IdTokenAlg;
use crate::ids::RealmId;
use crate::realms::realm;
use crate::{TxResult, fail};

/// Allows the realm's clients to have their ID tokens signed with Ed25519. The key is active immediately, because a
/// client that chooses it fetches the key set afterwards. Does nothing if EdDSA is already allowed.
///
/// # Errors
/// Inner error: see [`AddKeyError`]; nothing is written then. Outer error: when the caller lacks the permission,
/// storage fails, or this node is sealed.
pub fn allow_eddsa(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    generated: &GeneratedKey,
    caller: &Caller,
) -> TxResult<(), AddKeyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    if tx.level() < super::EDDSA_SINCE {
        return fail(AddKeyError::UpgradeNotFinalised);
    }
    if tx.find::<ActiveKey>(&(realm.clone(), SigningAlg::EdDsa.stored().unsigned_abs()))?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    store(tx, realm, generated, KeyState::Active)?.map_err(|_| AbortError::corrupt("active key"))?;
    realm::add_id_token_alg(tx, realm, IdTokenAlg::EdDsa)?;
    write_access.record_event(tx, "key.allow_eddsa", generated.kid.as_str(), json!({}))?;
    Ok(TxDecision::Commit(Ok(())))
}
