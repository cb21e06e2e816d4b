//! Extends and cancels access reviews, and approves the revocations of a held review.

use raft_store_core::{ClusterLevel, DAY_MS, Read as _, Tx};
use serde_json::{Value, json};
use woad_identity::access::Permission;
use woad_identity::users::access_review::{AccessReview, AccessReviews};
use woad_identity::{Caller, RealmId, unchecked};

use super::campaign::MAX_DAYS;
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Changes an access review that is not closed, as an administrator. `edit` returns the details of the audit event.
fn update_review(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    review_id: u64,
    event: &str,
    caller: &Caller,
    edit: impl FnOnce(&mut AccessReview) -> Result<Value, AuthorizationError>,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return AuthorizationError::UpgradeNotFinalised.into_result();
    }
    let mut review = tx.get::<AccessReviews>(&(realm.clone(), review_id))?.ok_or(AuthorizationError::ReviewNotFound)?;
    if review.row.closed_ms != 0 {
        return AuthorizationError::ReviewClosed.into_result();
    }
    let changes = edit(&mut review.row)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<AccessReviews>(review.key, review.row)?;
    Ok(unchecked::record_event(tx, &write_access, event, &review_id.to_string(), changes)?)
}

/// Extends an access review's deadline. A held review accepts decisions again, and an earlier approval is cancelled.
pub fn extend(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    review_id: u64,
    ends_ms: u64,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let now = tx.now().0;
    update_review(tx, realm, review_id, "review.extend", caller, |review| {
        if ends_ms <= now.max(review.ends_ms) {
            return Err(AuthorizationError::invalid_field(
                "ends_ms",
                "the new deadline must be in the future and later than the current one",
            ));
        }
        // The items would expire before the review ends.
        if ends_ms > (now + MAX_DAYS * DAY_MS).min(review.retained_until_ms.saturating_sub(DAY_MS)) {
            let limit = format!(
                "an access review must end within the next {MAX_DAYS} days, and at most 399 days after its \
                    original end"
            );
            return Err(AuthorizationError::invalid_field("ends_ms", limit));
        }
        review.ends_ms = ends_ms;
        review.held_item_count = 0;
        review.approved = false;
        Ok(json!({ "ends_ms": ends_ms }))
    })
}

/// Closes an access review without revoking anything more. Its decisions are kept, and access already revoked
/// stays revoked.
pub fn cancel(tx: &mut Tx<'_>, realm: &RealmId, review_id: u64, caller: &Caller) -> AuthorizationResult<()> {
    let now = tx.now().0;
    update_review(tx, realm, review_id, "review.cancel", caller, |review| {
        review.closed_ms = now;
        review.cancelled = true;
        review.held_item_count = 0;
        Ok(Value::Null)
    })
}

/// Lets a held access review revoke its unanswered items.
pub fn approve(tx: &mut Tx<'_>, realm: &RealmId, review_id: u64, caller: &Caller) -> AuthorizationResult<()> {
    update_review(tx, realm, review_id, "review.approve", caller, |review| {
        if review.held_item_count == 0 {
            return Err(AuthorizationError::ReviewNotHeld);
        }
        review.approved = true;
        Ok(json!({ "unanswered": std::mem::take(&mut review.held_item_count) }))
    })
}
