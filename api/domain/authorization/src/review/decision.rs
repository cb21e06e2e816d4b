//! Confirms or revokes one item of an access review.

use raft_store_core::{Read as _, StoredRecord, Tx};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::transaction_step::OperationError;
use woad_identity::users::access_review::{AccessReview, ReviewItem, ReviewItems};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::group::{self, MembershipError};
use woad_identity::{Caller, RealmId, unchecked};

use super::campaign::{load_for_reader, reviewed_group};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::role;

const KEPT: &str = "kept";
pub(super) const REVOKED: &str = "withdrawn";

/// A reviewer's decision on one item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReviewDecision {
    /// Confirms the access.
    Keep,
    /// Revokes the access immediately.
    Revoke,
}

/// Revokes an access as the caller would manually. Succeeds if the access no longer exists.
pub(super) fn revoke_access(
    tx: &mut Tx<'_>,
    review: &AccessReview,
    item: &StoredRecord<ReviewItems>,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let (realm, _, holder, name) = &item.key;
    match (reviewed_group(review), holder) {
        (Some(group), RoleHolder::User(user)) => {
            match group::remove_member(tx, realm, *user, group, caller)?.into_inner() {
                Ok(()) | Err(MembershipError::GroupNotFound | MembershipError::UserNotFound) => Ok(()),
                Err(error) => Err(OperationError::Rejected(error.into())),
            }
        }
        _ => match role::revoke(tx, realm, &role::parse_name(name)?, *holder, caller) {
            Err(OperationError::Rejected(_)) => Ok(()),
            result => result,
        },
    }
}

/// Records the decision on an item.
pub(super) fn record_decision(
    tx: &mut Tx<'_>,
    item: StoredRecord<ReviewItems>,
    decision: &str,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let (realm, review_id, holder, role) = &item.key;
    let holder_key = if matches!(holder, RoleHolder::User(_)) { "user" } else { "group_id" };
    let changes = json!({ holder_key: holder.to_string(), "role": role, "answer": decision });
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(realm, caller),
        "review.answer",
        &review_id.to_string(),
        changes,
    )?;
    let reviewer = caller.user_id().map_or_default(|user| user.0.to_vec());
    let row = ReviewItem { decision: decision.to_owned(), decided_by: reviewer, decided_at_ms: tx.now().0, ..item.row };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ReviewItems>(item.key, row)?;
    Ok(())
}

/// Confirms an access, or revokes it immediately. `role` is empty for a membership. A confirmed access can still be
/// revoked.
pub fn submit_decision(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    review_id: u64,
    holder: RoleHolder,
    role: &str,
    decision: ReviewDecision,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let review = load_for_reader(tx, realm, review_id, caller)?.row;
    access::authorize(tx, realm, caller, Permission::for_answering_review(reviewed_group(&review)))?;
    if review.opened_ms == 0 || review.closed_ms != 0 || review.ends_ms <= tx.now().0 {
        return AuthorizationError::ReviewNotOpen.into_result();
    }
    let item = tx
        .get::<ReviewItems>(&(realm.clone(), review_id, holder, role.to_owned()))?
        .ok_or(AuthorizationError::ReviewNotFound)?;
    match (decision, item.row.decision.as_str()) {
        (ReviewDecision::Keep, KEPT) | (ReviewDecision::Revoke, REVOKED) => Ok(()),
        (ReviewDecision::Keep, REVOKED) => {
            AuthorizationError::invalid_field("keep", "this access was already revoked: grant it again instead")
                .into_result()
        }
        (ReviewDecision::Keep, _) if !access::can_confirm_access(caller, holder) => {
            AuthorizationError::ConfirmsOwnAccess.into_result()
        }
        (ReviewDecision::Keep, _) => record_decision(tx, item, KEPT, caller),
        (ReviewDecision::Revoke, _) => {
            revoke_access(tx, &review, &item, caller)?;
            record_decision(tx, item, REVOKED, caller)
        }
    }
}
