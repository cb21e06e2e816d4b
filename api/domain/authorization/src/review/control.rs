//! Extends and cancels access reviews, and approves the revocations of a held review.

use raft_store_core::{Level, Read as _, Tx};
use serde_json::{Value, json};
use woad_identity::access::Right;
use woad_identity::review::{Review, Reviews};
use woad_identity::{Caller, RealmId, domain};

use super::campaign::MAX_DAYS;
use crate::find;
use crate::refused::{Done, Refused};
use crate::time::DAY_MS;

/// Changes an access review that is not closed, as an administrator. `edit` returns the details of the audit event.
fn change(
    tx: &mut Tx<'_>,
    (realm, number): (&RealmId, u64),
    (event, caller): (&str, &Caller),
    edit: impl FnOnce(&mut Review) -> Result<Value, Refused>,
) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    if tx.level() < Level::RELEASE_0_4 {
        return Refused::TooEarly.stop();
    }
    let mut review = tx.get::<Reviews>(&(realm.clone(), number))?.ok_or(Refused::NoReview)?;
    if review.row.closed_ms != 0 {
        return Refused::ReviewClosed.stop();
    }
    let changes = edit(&mut review.row)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Reviews>(review.key, review.row)?;
    Ok(domain::record(tx, &allowed, event, &number.to_string(), changes)?)
}

/// Gives an access review a later end. A held review accepts answers again, and an earlier approval no longer applies.
pub fn extend(tx: &mut Tx<'_>, realm: &RealmId, number: u64, ends_ms: u64, caller: &Caller) -> Done<()> {
    let now = tx.now().0;
    change(tx, (realm, number), ("review.extend", caller), |review| {
        if ends_ms <= now.max(review.ends_ms) {
            return Err(Refused::field("ends_ms", "the new end must be in the future, and later than the present one"));
        }
        // The items would expire before the review ends.
        if ends_ms > (now + MAX_DAYS * DAY_MS).min(review.kept_until_ms.saturating_sub(DAY_MS)) {
            let limit =
                format!("an access review must end within the next {MAX_DAYS} days, and at most 399 days after its \
                    original end");
            return Err(Refused::field("ends_ms", limit));
        }
        (review.ends_ms, review.held, review.approved) = (ends_ms, 0, false);
        Ok(json!({ "ends_ms": ends_ms }))
    })
}

/// Closes an access review without revoking anything more. Its answers are kept, and access that was already revoked
/// stays revoked.
pub fn cancel(tx: &mut Tx<'_>, realm: &RealmId, number: u64, caller: &Caller) -> Done<()> {
    let now = tx.now().0;
    change(tx, (realm, number), ("review.cancel", caller), |review| {
        (review.closed_ms, review.cancelled, review.held) = (now, true, 0);
        Ok(Value::Null)
    })
}

/// Lets a held access review revoke its unanswered items.
pub fn approve(tx: &mut Tx<'_>, realm: &RealmId, number: u64, caller: &Caller) -> Done<()> {
    change(tx, (realm, number), ("review.approve", caller), |review| {
        if review.held == 0 {
            return Err(Refused::ReviewNotHeld);
        }
        review.approved = true;
        Ok(json!({ "unanswered": std::mem::take(&mut review.held) }))
    })
}
