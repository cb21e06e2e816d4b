//! Creates and lists access reviews.

use raft_store_core::{Evaluated, Level, Read, Stored, Tx, View};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::review::{Review, Reviews};
use woad_identity::{Caller, GroupId, RealmId, domain, text};

use crate::find;
use crate::refused::{Done, Refused};
use crate::time::DAY_MS;

const MAX_REVIEWS: usize = 1_000;
const MAX_NAME: usize = 100;
pub(super) const MAX_DAYS: u64 = 366;
/// How long an access review is kept after its end: long enough for the next yearly audit.
pub(super) const KEPT_MS: u64 = 400 * DAY_MS;

/// The settings of a new access review.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NewReview {
    /// The name of the review.
    pub name: String,
    /// The client whose roles administrators review. If neither this nor `group` is set, the realm's roles are
    /// reviewed.
    pub application: Option<String>,
    /// The group whose members are reviewed. The group's managers can also answer.
    pub group: Option<String>,
    /// The end of the review, in milliseconds since 1970.
    pub ends_ms: u64,
    /// Whether access that has not been confirmed by the end is revoked.
    pub withdraw_unanswered: bool,
}

pub(super) fn group_of(review: &Review) -> Option<GroupId> {
    find::id(&review.group).map(GroupId)
}

/// Creates an access review and returns its ID.
pub fn create(tx: &mut Tx<'_>, realm: &RealmId, new: &NewReview, caller: &Caller) -> Done<u64> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let (name, now) = (text::trimmed(&new.name).to_owned(), tx.now().0);
    text::check(&name, 1, MAX_NAME).map_err(|fault| Refused::field("name", fault))?;
    if !(now + 1..=now + MAX_DAYS * DAY_MS).contains(&new.ends_ms) {
        return Refused::field(
            "ends_ms",
            format!("the end must be in the future, and within the next {MAX_DAYS} days"),
        )
        .stop();
    }
    let (application, group) = match (&new.application, &new.group) {
        (Some(_), Some(_)) => {
            return Refused::field("group", "an access review covers either an application or a group").stop();
        }
        (Some(id), None) => (find::client(tx, realm, id)?.key.1.to_string(), Vec::new()),
        (None, Some(name)) => (String::new(), find::group(tx, realm, name)?.0.to_vec()),
        (None, None) => (String::new(), Vec::new()),
    };
    let others = Evaluated::of(tx).before().scan::<Reviews>(realm, None, MAX_REVIEWS)?;
    if others.len() >= MAX_REVIEWS {
        return Refused::Limit(MAX_REVIEWS, "campaigns").stop();
    }
    let (number, ends_ms) = (others.last().map_or(1, |last| last.key.1 + 1), new.ends_ms);
    let withdraws_unanswered = new.withdraw_unanswered;
    let row = Review {
        name,
        application,
        group,
        withdraws_unanswered,
        created_ms: now,
        ends_ms,
        kept_until_ms: ends_ms + KEPT_MS,
        ..Review::default()
    };
    // A concurrent transaction that takes the same ID conflicts with this one, which is then evaluated again.
    let _ = tx.insert::<Reviews>((realm.clone(), number), row)?;
    let changes = json!({ "ends_ms": ends_ms, "withdraws_unanswered": withdraws_unanswered });
    domain::record(tx, &allowed, "review.create", &number.to_string(), changes)?;
    Ok(number)
}

/// Loads an access review, if the caller may read its subject.
pub(crate) fn readable(read: &impl Read, realm: &RealmId, number: u64, caller: &Caller) -> Done<Stored<Reviews>> {
    find::may(read, realm, caller, Right::ReadGroups)?;
    let review = read.get::<Reviews>(&(realm.clone(), number))?.ok_or(Refused::NoReview)?;
    access::may(read, realm, caller, Right::for_reading_review(group_of(&review.row)))?;
    Ok(review)
}

/// An access review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[expect(clippy::struct_excessive_bools, reason = "independent fields of a JSON object")]
pub struct ReviewView {
    /// The ID of the review.
    pub id: u64,
    /// The name of the review.
    pub name: String,
    /// The client whose roles are reviewed.
    pub application: Option<String>,
    /// The full name of the group whose members are reviewed.
    pub group: Option<String>,
    /// `collecting`, `open`, `held`, `closing` (its end has passed, and unanswered items are being revoked), `closed` or
    /// `cancelled`.
    pub state: &'static str,
    /// The time until which the review accepts answers, in milliseconds since 1970.
    pub ends_ms: u64,
    /// Whether access that has not been confirmed by the end is revoked.
    pub withdraw_unanswered: bool,
    /// The number of unanswered items that a held review would revoke; zero in any other state.
    pub held: u64,
    /// The number of users who would lose a role or a membership as a result, counted when the review was held; zero in
    /// any other state.
    pub held_users: u64,
    /// Whether a restore may have lost answers. Such a review is held at its end if any item is unanswered.
    pub restored: bool,
    /// Whether the caller may answer.
    #[serde(skip)]
    pub answers: bool,
    /// Whether the caller may extend or cancel the review, or approve it if it is held.
    #[serde(skip)]
    pub can_control: bool,
}

/// Lists the access reviews that the caller may see, newest first.
pub fn list(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Done<Vec<ReviewView>> {
    access::may(view, realm, caller, Right::ReadGroups)?;
    let stored =
        if view.level() < Level::PEOPLE { Vec::new() } else { view.scan::<Reviews>(realm, None, MAX_REVIEWS)? };
    let can_control = view.level() >= Level::RELEASE_0_4 && find::has(view, realm, caller, Right::Administer)?;
    let mut all = Vec::new();
    for Stored { key, row, .. } in stored.into_iter().rev() {
        if !find::has(view, realm, caller, Right::for_reading_review(group_of(&row)))? {
            continue;
        }
        let state = match row.opened_ms {
            _ if row.cancelled => "cancelled",
            _ if row.held != 0 => "held",
            _ if row.ends_ms <= view.now().0 && row.withdraws_unanswered && row.closed_ms == 0 => "closing",
            _ if row.ends_ms <= view.now().0 => "closed",
            0 => "collecting",
            _ => "open",
        };
        let group = group_of(&row)
            .map(|id| domain::group::full_name(view, realm, id).map(|name| name.unwrap_or_else(|| id.to_string())));
        all.push(ReviewView {
            id: key.1,
            answers: state == "open" && find::has(view, realm, caller, Right::for_answering_review(group_of(&row)))?,
            can_control: can_control && state != "closed" && state != "cancelled",
            held: row.held,
            held_users: if row.held == 0 { 0 } else { row.held_users },
            restored: row.restored,
            group: group.transpose()?,
            name: row.name,
            application: Some(row.application).filter(|id| !id.is_empty()),
            state,
            ends_ms: row.ends_ms,
            withdraw_unanswered: row.withdraws_unanswered,
        });
    }
    Ok(all)
}
