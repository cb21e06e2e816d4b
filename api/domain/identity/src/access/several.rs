//! Several rights of one caller at once, for lists: who calls is looked at once, not for each row.

use raft_store_core::{Abort, Read};

use super::caller::Caller;
use super::right::Right;
use super::standing::Standing;
use crate::ids::RealmId;

/// Which of these rights a caller has; none of them may be one over a person, whose own rights would count as well. To act, a
/// function asks [`may`](super::may).
///
/// # Errors
/// When what the caller presented does not count any more, or storage fails.
pub fn which(read: &impl Read, realm: &RealmId, caller: &Caller, rights: &[Right]) -> Result<Vec<bool>, Abort> {
    let standing = Standing::of(read, realm, caller)?;
    let is_limited = standing.lacks_required_factor(read)?;
    let is_usable = |right: Right| right.over().is_none() && (!is_limited || right.is_self_service(caller.person()));
    rights.iter().map(|right| Ok(is_usable(*right) && standing.has(read, realm, *right)?)).collect()
}
