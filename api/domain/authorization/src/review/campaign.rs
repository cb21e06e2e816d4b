//! Creates and lists access reviews.

use raft_store_core::{ClusterLevel, DAY_MS, EvaluatedTx, Read, StoredRecord, Tx, View};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::users::access_review::{AccessReview, AccessReviews};
use woad_identity::{Caller, GroupId, RealmId, text, unchecked};

use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

const MAX_REVIEWS: usize = 1_000;
const MAX_NAME: usize = 100;
pub(super) const MAX_DAYS: u64 = 366;
/// How long an access review is kept after its end: long enough for the next yearly audit.
pub(super) const RETENTION_MS: u64 = 400 * DAY_MS;

/// The settings of a new access review.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "NewReview")]
pub struct CreateAccessReviewRequest {
    /// The name of the review.
    pub name: String,
    /// The client whose roles administrators review. If neither this nor `group` is set, the realm's roles are
    /// reviewed.
    #[serde(rename = "application")]
    pub client_id: Option<String>,
    /// The group whose members are reviewed. The group's managers can also record decisions.
    pub group: Option<String>,
    /// The end of the review, in milliseconds since 1970.
    pub ends_ms: u64,
    /// Whether access that has not been confirmed by the end is revoked.
    #[serde(rename = "withdraw_unanswered")]
    pub revokes_unanswered: bool,
}

pub(super) fn reviewed_group(review: &AccessReview) -> Option<GroupId> {
    find::id_from_bytes(&review.group).map(GroupId)
}

/// Creates an access review and returns its ID.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    new: &CreateAccessReviewRequest,
    caller: &Caller,
) -> AuthorizationResult<u64> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let name = text::trim(&new.name).to_owned();
    let now = tx.now().0;
    text::validate(&name, 1, MAX_NAME).map_err(|error| AuthorizationError::invalid_field("name", error))?;
    if !(now + 1..=now + MAX_DAYS * DAY_MS).contains(&new.ends_ms) {
        return AuthorizationError::invalid_field(
            "ends_ms",
            format!("the deadline must be in the future and within the next {MAX_DAYS} days"),
        )
        .into_result();
    }
    let (application, group) = match (&new.client_id, &new.group) {
        (Some(_), Some(_)) => {
            return AuthorizationError::invalid_field(
                "group",
                "an access review covers either an application or a group",
            )
            .into_result();
        }
        (Some(id), None) => (find::client(tx, realm, id)?.key.1.to_string(), Vec::new()),
        (None, Some(name)) => (String::new(), find::group(tx, realm, name)?.0.to_vec()),
        (None, None) => (String::new(), Vec::new()),
    };
    let others = EvaluatedTx::new(tx).before().scan::<AccessReviews>(realm, None, MAX_REVIEWS)?;
    if others.len() >= MAX_REVIEWS {
        return AuthorizationError::LimitExceeded(MAX_REVIEWS, "campaigns").into_result();
    }
    let review_id = others.last().map_or(1, |last| last.key.1 + 1);
    let ends_ms = new.ends_ms;
    let revokes_unanswered = new.revokes_unanswered;
    let row = AccessReview {
        name,
        application,
        group,
        revokes_unanswered,
        created_ms: now,
        ends_ms,
        retained_until_ms: ends_ms + RETENTION_MS,
        ..AccessReview::default()
    };
    // A concurrent transaction that takes the same ID conflicts with this one, which is then evaluated again.
    let _ = tx.insert::<AccessReviews>((realm.clone(), review_id), row)?;
    let changes = json!({ "ends_ms": ends_ms, "withdraws_unanswered": revokes_unanswered });
    unchecked::record_event(tx, &write_access, "review.create", &review_id.to_string(), changes)?;
    Ok(review_id)
}

/// Loads an access review, if the caller may read its subject.
pub(crate) fn load_for_reader(
    read: &dyn Read,
    realm: &RealmId,
    review_id: u64,
    caller: &Caller,
) -> AuthorizationResult<StoredRecord<AccessReviews>> {
    find::authorize(read, realm, caller, Permission::ReadGroups)?;
    let review = read.get::<AccessReviews>(&(realm.clone(), review_id))?.ok_or(AuthorizationError::ReviewNotFound)?;
    access::authorize(read, realm, caller, Permission::for_reading_review(reviewed_group(&review.row)))?;
    Ok(review)
}

/// An access review: the roles or memberships that it covers, its deadline and its state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[expect(clippy::struct_excessive_bools, reason = "independent fields of a JSON object")]
#[schemars(rename = "ReviewView")]
pub struct AccessReviewView {
    /// The ID of the review.
    pub id: u64,
    /// The name of the review.
    pub name: String,
    /// The client whose roles are reviewed.
    #[serde(rename = "application")]
    pub client_id: Option<String>,
    /// The full name of the group whose members are reviewed.
    pub group: Option<String>,
    /// `collecting`, `open`, `held`, `closing` (its end has passed, and unanswered items are being revoked), `closed`
    /// or `cancelled`.
    pub state: &'static str,
    /// The time until which the review accepts decisions, in milliseconds since 1970.
    pub ends_ms: u64,
    /// Whether access that has not been confirmed by the end is revoked.
    #[serde(rename = "withdraw_unanswered")]
    pub revokes_unanswered: bool,
    /// The number of unanswered items that a held review would revoke; zero in any other state.
    #[serde(rename = "held")]
    pub held_item_count: u64,
    /// The number of users who would lose a role or a membership as a result, counted when the review was held; zero in
    /// any other state.
    pub held_users: u64,
    /// Whether a restore may have lost decisions. Such a review is held at its deadline if any item is unanswered.
    pub restored: bool,
    /// Whether the caller may record decisions.
    #[serde(skip)]
    pub can_decide: bool,
    /// Whether the caller may extend or cancel the review, or approve it if it is held.
    #[serde(skip)]
    pub can_control: bool,
}

/// Lists the access reviews that the caller may see, newest first.
pub fn list(view: &View<'_>, realm: &RealmId, caller: &Caller) -> AuthorizationResult<Vec<AccessReviewView>> {
    access::authorize(view, realm, caller, Permission::ReadGroups)?;
    let stored = if view.level() < ClusterLevel::RELEASE_0_3 {
        Vec::new()
    } else {
        view.scan::<AccessReviews>(realm, None, MAX_REVIEWS)?
    };
    let can_control =
        view.level() >= ClusterLevel::RELEASE_0_4 && find::has_permission(view, realm, caller, Permission::Administer)?;
    let mut reviews = Vec::new();
    for StoredRecord { key, row, .. } in stored.into_iter().rev() {
        if !find::has_permission(view, realm, caller, Permission::for_reading_review(reviewed_group(&row)))? {
            continue;
        }
        let state = match row.opened_ms {
            _ if row.cancelled => "cancelled",
            _ if row.held_item_count != 0 => "held",
            _ if row.ends_ms <= view.now().0 && row.revokes_unanswered && row.closed_ms == 0 => "closing",
            _ if row.ends_ms <= view.now().0 => "closed",
            0 => "collecting",
            _ => "open",
        };
        let group = reviewed_group(&row)
            .map(|id| unchecked::group::full_name(view, realm, id).map(|name| name.unwrap_or_else(|| id.to_string())));
        reviews.push(AccessReviewView {
            id: key.1,
            can_decide: state == "open"
                && find::has_permission(view, realm, caller, Permission::for_answering_review(reviewed_group(&row)))?,
            can_control: can_control && state != "closed" && state != "cancelled",
            held_item_count: row.held_item_count,
            held_users: if row.held_item_count == 0 { 0 } else { row.held_user_count },
            restored: row.restored,
            group: group.transpose()?,
            name: row.name,
            client_id: Some(row.application).filter(|id| !id.is_empty()),
            state,
            ends_ms: row.ends_ms,
            revokes_unanswered: row.revokes_unanswered,
        });
    }
    Ok(reviews)
}
