//! Creates a refresh family.

use raft_store_core::{AbortError, Read, StoredRecord, Tx};

use super::record::{FamiliesOfUser, RefreshFamilies, RefreshFamily};
use super::token::{RefreshToken, SECRET_LEN, TagKey, TokenSecret};
use super::{MAX_FAMILIES, MAX_FAMILIES_PER_CLIENT};
use crate::clients::client::AuthenticatedClient;
use crate::realms::realm::Realms;
use crate::tokens::consent;
use crate::tokens::grant::Grant;
use crate::tokens::token::{DelegatedSubject, GrantId};

/// The lower of the two limits. With fewer families than this, one more exceeds neither.
const LOWEST_LIMIT: usize = if MAX_FAMILIES < MAX_FAMILIES_PER_CLIENT { MAX_FAMILIES } else { MAX_FAMILIES_PER_CLIENT };

/// Creates the family of a grant. Families over the limit are evicted, oldest first. Families from token exchange have
/// no limit.
pub(crate) fn create_family(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    id: GrantId,
    grant: Grant,
    random: &[u8; SECRET_LEN],
) -> Result<RefreshToken, AbortError> {
    let secret = TokenSecret::from_random(random);
    let token = TagKey::load(tx, &realm.key)?.build_token(id, &secret);
    let seconds = match client.record().refresh_token_validity_seconds {
        0 => realm.row.refresh_token_seconds,
        seconds => seconds,
    };
    let expires_ms = tx.now().plus_ms(u64::from(seconds) * 1000).0;
    if !grant.is_exchanged() {
        evict_oldest(tx, realm, &grant)?;
    } else if let DelegatedSubject::User(_) = grant.subject()? {
        consent::record_exchange(tx, &realm.key, client.record(), &grant, expires_ms, &realm.row.path_scopes)?;
    }
    let row = RefreshFamily {
        grant: Some(grant),
        current_hash: secret.hash(),
        previous_hash: Vec::new(),
        seed: Vec::new(),
        rotated_ms: tx.now().0,
        created_ms: tx.now().0,
        expires_ms,
        bound_thumbprint: client.refresh_binding(),
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RefreshFamilies>((realm.key.clone(), id), row)?;
    Ok(token)
}

fn evict_oldest(tx: &mut Tx<'_>, realm: &StoredRecord<Realms>, grant: &Grant) -> Result<(), AbortError> {
    let user_key = (realm.key.clone(), grant.user()?);
    // A user with fewer families exceeds no limit, so they need not be read.
    if tx.count_bound::<FamiliesOfUser>(&user_key)? < LOWEST_LIMIT {
        return Ok(());
    }
    let mut families = tx.all::<FamiliesOfUser>(&user_key)?;
    families.sort_by_key(|family| std::cmp::Reverse(family.row.created_ms));
    let mut total = 1;
    let mut for_client = 1;
    for family in families {
        let is_same_client = family.row.grant()?.client_id == grant.client_id;
        total += 1;
        for_client += usize::from(is_same_client);
        if total > MAX_FAMILIES || (is_same_client && for_client > MAX_FAMILIES_PER_CLIENT) {
            tx.delete::<RefreshFamilies>(&family.key)?;
        }
    }
    Ok(())
}
