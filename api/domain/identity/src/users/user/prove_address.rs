//! Addresses that are shown to be somebody's.

use raft_store_core::{Abort, Tx};
use serde_json::json;

use super::lookup;
use super::update::write;
use crate::access::Allowed;
use crate::ids::{RealmId, UserId};

/// Notes that an address belongs to somebody, who has come by a link that was mailed there. `is_it` tells which one it is. Nothing
/// happens if they don't have it any more, or if it is known already.
///
/// # Errors
/// When storage fails.
pub fn prove_address(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    is_it: impl Fn(&str) -> bool,
    allowed: &Allowed<'_>,
) -> Result<bool, Abort> {
    let Some(stored) = lookup::get(tx, realm, id)? else { return Ok(false) };
    let mut row = stored.row;
    let Some(email) = row.emails.iter_mut().find(|email| !email.verified && is_it(&email.value)) else {
        return Ok(false);
    };
    email.verified = true;
    // Names stay, so nobody else can have them.
    write(tx, stored.key, row)?.ok_or_else(|| Abort::corrupt("user index"))?;
    allowed.record(tx, "user.update", &id.to_string(), json!({ "fields": ["emails"] }))?;
    Ok(true)
}
