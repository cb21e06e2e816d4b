//! Checks several permissions of one caller at once, so that a list resolves the caller once instead of once per row.

use raft_store_core::{Abort, Read};

use super::caller::Caller;
use super::right::Right;
use super::standing::Standing;
use crate::ids::RealmId;

/// Returns, for each permission, whether the caller has it. None of them may be a permission over a user, since that
/// user's own privileges would matter too. Functions that make a change call [`may`](super::may) instead.
///
/// # Errors
/// When the caller's credential is no longer valid, or storage fails.
pub fn which(read: &impl Read, realm: &RealmId, caller: &Caller, rights: &[Right]) -> Result<Vec<bool>, Abort> {
    let standing = Standing::of(read, realm, caller)?;
    let is_limited = standing.lacks_required_factor(read)?;
    let is_usable = |right: Right| right.over().is_none() && (!is_limited || right.is_self_service(caller.person()));
    rights.iter().map(|right| Ok(is_usable(*right) && standing.has(read, realm, *right)?)).collect()
}
