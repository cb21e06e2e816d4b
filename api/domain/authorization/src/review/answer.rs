//! Confirms or revokes one item of an access review.

use raft_store_core::{Read as _, Stored, Tx};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::group::{self, MemberError};
use woad_identity::review::{Review, ReviewItem, ReviewItems};
use woad_identity::role::Holder;
use woad_identity::step::NoStep;
use woad_identity::{Caller, RealmId, domain};

use super::campaign::{group_of, readable};
use crate::refused::{Done, Refused};
use crate::role;

const KEPT: &str = "kept";
pub(super) const WITHDRAWN: &str = "withdrawn";

/// Revokes an access as the caller would manually. Succeeds if the access no longer exists.
pub(super) fn withdraw(tx: &mut Tx<'_>, review: &Review, item: &Stored<ReviewItems>, caller: &Caller) -> Done<()> {
    let (realm, _, holder, name) = &item.key;
    match (group_of(review), holder) {
        (Some(group), Holder::Person(person)) => {
            match group::remove_member(tx, realm, *person, group, caller)?.into_inner() {
                Ok(()) | Err(MemberError::NoSuchGroup | MemberError::NoSuchUser) => Ok(()),
                Err(refused) => Err(NoStep::Refused(refused.into())),
            }
        }
        _ => match role::withdraw(tx, realm, (&role::named(name)?, *holder), caller) {
            Err(NoStep::Refused(_)) => Ok(()),
            done => done,
        },
    }
}

/// Records the decision on an item.
pub(super) fn note(tx: &mut Tx<'_>, item: Stored<ReviewItems>, answer: &str, caller: &Caller) -> Done<()> {
    let (realm, number, holder, role) = &item.key;
    let whose = if matches!(holder, Holder::Person(_)) { "user" } else { "group_id" };
    let changes = json!({ whose: holder.to_string(), "role": role, "answer": answer });
    domain::record(tx, &domain::proven(realm, caller), "review.answer", &number.to_string(), changes)?;
    let by = caller.person().map(|person| person.0.to_vec()).unwrap_or_default();
    let row = ReviewItem { answer: answer.to_owned(), by, at_ms: tx.now().0, ..item.row };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ReviewItems>(item.key, row)?;
    Ok(())
}

/// Confirms an access, or revokes it immediately. `role` is empty for a membership. A confirmed access can still be
/// revoked.
pub fn answer(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (number, holder, role): (u64, Holder, &str),
    keep: bool,
    caller: &Caller,
) -> Done<()> {
    let review = readable(tx, realm, number, caller)?.row;
    access::may(tx, realm, caller, Right::for_answering_review(group_of(&review)))?;
    if review.opened_ms == 0 || review.closed_ms != 0 || review.ends_ms <= tx.now().0 {
        return Refused::ReviewNotOpen.stop();
    }
    let item = tx.get::<ReviewItems>(&(realm.clone(), number, holder, role.to_owned()))?.ok_or(Refused::NoReview)?;
    match (keep, item.row.answer.as_str()) {
        (true, KEPT) | (false, WITHDRAWN) => Ok(()),
        (true, WITHDRAWN) => Refused::field("keep", "this access was already revoked: grant it again instead").stop(),
        (true, _) if !access::can_confirm_access(caller, holder) => Refused::OwnAccess.stop(),
        (true, _) => note(tx, item, KEPT, caller),
        (false, _) => {
            withdraw(tx, &review, &item, caller)?;
            note(tx, item, WITHDRAWN, caller)
        }
    }
}
