//! The steps of the access review job: building a review's list of items, and processing the review at its end.

use raft_store_core::{AbortError, ClusterLevel, EvaluatedTx, Read as _, StoredRecord, Tx, TxDecision, View, backfill};
use serde_json::{Value, json};
use woad_identity::transaction_step::OperationError;
use woad_identity::users::access_review::{AccessReview, AccessReviews, ReviewItem, ReviewItems};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{AssignmentsByRole, CatalogueCache, RoleAssignments, RoleName};
use woad_identity::{Caller, RealmId, RecordKey as _, unchecked};

use super::campaign::{RETENTION_MS, reviewed_group};
use super::decision::{REVOKED, record_decision, revoke_access};
use super::unanswered::UnansweredCount;

/// The number of records that one step examines. Writing an item takes at most four of the 1024 mutations that a
/// transaction may hold.
const RECORDS_PER_STEP: usize = 200;

/// The last access that a step has examined: its holder, and the role, which is empty for a membership.
type ItemCursor = (RoleHolder, String);

/// The job's progress on one access review. It is kept in memory, so a new leader restarts the phase.
#[derive(Clone, Debug)]
pub struct ReviewProgress {
    /// The review's end at the last step. Progress from before an extension is discarded.
    ends_ms: u64,
    /// Whether assignments were read by role at the last step. Progress in the other order is discarded.
    is_indexed: bool,
    phase: ReviewPhase,
}

#[derive(Clone, Debug)]
enum ReviewPhase {
    /// Building the list of items.
    Collect(ItemCursor),
    /// Counting the unanswered items, after the end.
    Count(ItemCursor, UnansweredCount),
    /// Counting the members of the groups among them.
    CountMembers(UnansweredCount),
    /// Revoking the unanswered items.
    Revoke(Option<ItemCursor>),
    /// Renewing the retention time of the items, after a cancellation.
    Retain(ItemCursor),
}

/// The access reviews of a realm that need the job or an administrator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DueReviews {
    /// The reviews whose list is not complete, whose end has passed, or whose retention time must be renewed.
    pub due: Vec<(RealmId, u64)>,
    /// The number of held reviews.
    pub held_count: usize,
}

/// Finds the access reviews of a realm that are due, and counts the held ones.
pub fn find_due(view: &View<'_>, realm: &RealmId) -> Result<DueReviews, AbortError> {
    let mut due_reviews = DueReviews::default();
    if view.level() < ClusterLevel::RELEASE_0_3 {
        return Ok(due_reviews);
    }
    for StoredRecord { key, row, .. } in view.scan::<AccessReviews>(realm, None, usize::MAX)? {
        if row.held_item_count != 0 {
            due_reviews.held_count += 1;
        } else if expires_early(&row) || (row.closed_ms == 0 && (row.opened_ms == 0 || row.ends_ms <= view.now().0)) {
            due_reviews.due.push(key);
        }
    }
    Ok(due_reviews)
}

/// Reads the next accesses that a review covers, and returns them with the next cursor unless the scan is complete.
fn read_accesses(
    view: &View<'_>,
    review: &StoredRecord<AccessReviews>,
    after: Option<&ItemCursor>,
) -> Result<(Vec<ItemCursor>, Option<ItemCursor>), AbortError> {
    let realm = review.realm_id();
    if let Some(group) = reviewed_group(&review.row) {
        let after = if let Some((RoleHolder::User(user), _)) = after { Some(*user) } else { None };
        let members = unchecked::group::list_members(view, realm, group, after, RECORDS_PER_STEP)?;
        let accesses: Vec<ItemCursor> =
            members.iter().map(|membership| (RoleHolder::User(membership.user_id()), String::new())).collect();
        let next = accesses.last().filter(|_| accesses.len() == RECORDS_PER_STEP).cloned();
        return Ok((accesses, next));
    }
    let after = after.and_then(|(holder, role)| Some((realm.clone(), *holder, RoleName::parse(role).ok()?)));
    let page = if backfill::is_readable::<AssignmentsByRole>(view)? {
        let index_key = after.as_ref().map(|(realm, _, role)| (realm.clone(), role.clone()));
        let application = (realm.clone(), review.row.application.clone());
        view.page_index::<AssignmentsByRole>(&application, index_key.as_ref().zip(after.as_ref()), RECORDS_PER_STEP)?
    } else {
        view.scan::<RoleAssignments>(realm, after.as_ref(), RECORDS_PER_STEP)?
    };
    let mut catalogues = CatalogueCache::new(view, realm);
    let mut accesses = Vec::new();
    for assignment in page.iter().filter(|assignment| assignment.key.2.application() == review.row.application) {
        let (_, holder, role) = &assignment.key;
        if catalogues.find_live_role(role, assignment.row.created_revision)?.is_some() {
            accesses.push((*holder, role.to_string()));
        }
    }
    Ok((
        accesses,
        page.last().filter(|_| page.len() == RECORDS_PER_STEP).map(|last| (last.key.1, last.key.2.to_string())),
    ))
}

fn collect_items(
    tx: &mut Tx<'_>,
    review: StoredRecord<AccessReviews>,
    after: Option<&ItemCursor>,
) -> Result<Option<ItemCursor>, AbortError> {
    let (accesses, next) = read_accesses(EvaluatedTx::new(tx).before(), &review, after)?;
    // Neither can fail with `DuplicateKeyError`: the tables have no unique index.
    for (holder, role) in accesses {
        let item = ReviewItem { retained_until_ms: review.row.retained_until_ms, ..ReviewItem::default() };
        let _ = tx.put::<ReviewItems>((review.key.0.clone(), review.key.1, holder, role), item)?;
    }
    if next.is_none() {
        let opened_ms = tx.now().0;
        let _ = tx.put::<AccessReviews>(review.key, AccessReview { opened_ms, ..review.row })?;
    }
    Ok(next)
}

fn read_items(
    tx: &Tx<'_>,
    review: &StoredRecord<AccessReviews>,
    after: Option<&ItemCursor>,
) -> Result<Vec<StoredRecord<ReviewItems>>, AbortError> {
    let after = after.map(|(holder, role)| (review.realm_id().clone(), review.key.1, *holder, role.clone()));
    EvaluatedTx::new(tx).before().scan::<ReviewItems>(&review.key, after.as_ref(), RECORDS_PER_STEP)
}

fn item_cursor(item: &StoredRecord<ReviewItems>) -> ItemCursor {
    (item.key.2, item.key.3.clone())
}

/// Keeps these items at least until the given time.
fn retain_items(tx: &mut Tx<'_>, page: &[StoredRecord<ReviewItems>], kept_until_ms: u64) -> Result<(), AbortError> {
    for item in page.iter().filter(|item| item.row.retained_until_ms < kept_until_ms) {
        if let Some(StoredRecord { key, row, .. }) = tx.get::<ReviewItems>(&item.key)? {
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<ReviewItems>(key, ReviewItem { retained_until_ms: kept_until_ms, ..row })?;
        }
    }
    Ok(())
}

/// Returns whether a review was cancelled after the end from which its retention time was computed, because it was
/// extended or held.
const fn expires_early(review: &AccessReview) -> bool {
    review.cancelled && review.retained_until_ms < review.closed_ms + RETENTION_MS
}

/// Renews the retention time of the next items of a cancelled review and, after the last item, that of the review
/// itself.
fn renew_retention(
    tx: &mut Tx<'_>,
    review: StoredRecord<AccessReviews>,
    after: Option<&ItemCursor>,
) -> Result<Option<ReviewPhase>, AbortError> {
    let page = read_items(tx, &review, after)?;
    let kept_until_ms = review.row.closed_ms + RETENTION_MS;
    retain_items(tx, &page, kept_until_ms)?;
    if let Some(last) = page.last().filter(|_| page.len() == RECORDS_PER_STEP) {
        return Ok(Some(ReviewPhase::Retain(item_cursor(last))));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<AccessReviews>(review.key, AccessReview { retained_until_ms: kept_until_ms, ..review.row })?;
    Ok(None)
}

/// Counts the next items of a review that has ended. The items of an extended review get the retention time of its new
/// end.
fn count_unanswered(
    tx: &mut Tx<'_>,
    review: &StoredRecord<AccessReviews>,
    after: Option<&ItemCursor>,
    mut unanswered: UnansweredCount,
) -> Result<Option<ReviewPhase>, AbortError> {
    let page = read_items(tx, review, after)?;
    let kept_until_ms = review.row.ends_ms + RETENTION_MS;
    for item in &page {
        unanswered.add(item);
    }
    retain_items(tx, &page, kept_until_ms)?;
    if let Some(last) = page.last().filter(|_| page.len() == RECORDS_PER_STEP) {
        return Ok(Some(ReviewPhase::Count(item_cursor(last), unanswered)));
    }
    // Below this cluster level, a node of the previous release may become the leader and would ignore the hold.
    let can_be_held =
        revokes_unanswered(&review.row) && !review.row.approved && tx.level() >= ClusterLevel::RELEASE_0_4;
    Ok(Some(if can_be_held { ReviewPhase::CountMembers(unanswered) } else { ReviewPhase::Revoke(None) }))
}

/// Counts the next members of the groups whose roles are unanswered and, after the last member, decides whether to hold
/// the review.
fn count_members(
    tx: &mut Tx<'_>,
    StoredRecord { key, row, .. }: StoredRecord<AccessReviews>,
    mut unanswered: UnansweredCount,
    caller: &Caller,
) -> Result<Option<ReviewPhase>, AbortError> {
    if !unanswered.read_members(EvaluatedTx::new(tx).before(), &key.0, RECORDS_PER_STEP)? {
        return Ok(Some(ReviewPhase::CountMembers(unanswered)));
    }
    let held_items = unanswered.items.affected as u64;
    let held_users = unanswered.affected_users() as u64;
    let needs_approval = unanswered.is_too_many() || (row.restored && held_items != 0);
    if row.approved || !needs_approval {
        return Ok(Some(ReviewPhase::Revoke(None)));
    }
    let changes = json!({
        "unanswered": held_items, "users": held_users, "items": unanswered.items.total, "restored": row.restored
    });
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(&key.0, caller),
        "review.hold",
        &key.1.to_string(),
        changes,
    )?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<AccessReviews>(
        key,
        AccessReview {
            held_item_count: held_items,
            held_user_count: held_users,
            retained_until_ms: row.ends_ms + RETENTION_MS,
            ..row
        },
    )?;
    Ok(None)
}

/// Returns whether the end of a review revokes unanswered items. If its list was never completed, reviewers had no
/// chance to decide.
const fn revokes_unanswered(review: &AccessReview) -> bool {
    review.revokes_unanswered && review.opened_ms != 0
}

fn close(
    tx: &mut Tx<'_>,
    review: StoredRecord<AccessReviews>,
    after: Option<&ItemCursor>,
    caller: &Caller,
) -> Result<Option<ReviewPhase>, AbortError> {
    if revokes_unanswered(&review.row) {
        let page = read_items(tx, &review, after)?;
        // Revoke one item per step: leaving a group can mean leaving hundreds of subgroups.
        if let Some(item) = page.iter().find(|item| item.row.decision.is_empty()) {
            let result = revoke_access(tx, &review.row, item, caller)
                .and_then(|()| record_decision(tx, item.clone(), REVOKED, caller));
            return match result {
                // A membership that an identity source manages cannot be revoked here, and stays unanswered.
                Ok(()) | Err(OperationError::Rejected(_)) => Ok(Some(ReviewPhase::Revoke(Some(item_cursor(item))))),
                Err(OperationError::Abort(abort)) => Err(abort),
            };
        }
        if let Some(last) = page.last() {
            return Ok(Some(ReviewPhase::Revoke(Some(item_cursor(last)))));
        }
    }
    let (realm, review_id) = review.key.clone();
    let closed_ms = tx.now().0;
    let kept_until_ms = review.row.ends_ms + RETENTION_MS;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx
        .put::<AccessReviews>(review.key, AccessReview { closed_ms, retained_until_ms: kept_until_ms, ..review.row })?;
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(&realm, caller),
        "review.close",
        &review_id.to_string(),
        Value::Null,
    )?;
    Ok(None)
}

/// Runs the next step for a review that [`find_due`] returned. Returns the progress to continue from, or `None` if
/// there is nothing left to do.
pub fn run_step(
    tx: &mut Tx<'_>,
    key: &(RealmId, u64),
    before: Option<&ReviewProgress>,
    caller: &Caller,
) -> Result<TxDecision<Option<ReviewProgress>>, AbortError> {
    let has_work =
        |review: &AccessReview| expires_early(review) || (review.closed_ms == 0 && review.held_item_count == 0);
    let Some(review) = tx.get::<AccessReviews>(key)?.filter(|review| has_work(&review.row)) else {
        return Ok(TxDecision::NoWrite(None));
    };
    let ends_ms = review.row.ends_ms;
    let is_indexed = backfill::is_readable::<AssignmentsByRole>(tx.unguarded())?;
    let phase = before
        .filter(|before| (before.ends_ms, before.is_indexed) == (ends_ms, is_indexed))
        .map(|before| &before.phase);
    let next = match (ends_ms <= tx.now().0, phase) {
        (_, Some(ReviewPhase::Retain(after))) => renew_retention(tx, review, Some(after))?,
        _ if review.row.cancelled => renew_retention(tx, review, None)?,
        (true, Some(ReviewPhase::Revoke(after))) => close(tx, review, after.as_ref(), caller)?,
        (true, Some(ReviewPhase::Count(after, unanswered))) => {
            count_unanswered(tx, &review, Some(after), unanswered.clone())?
        }
        (true, Some(ReviewPhase::CountMembers(unanswered))) => count_members(tx, review, unanswered.clone(), caller)?,
        (true, _) => count_unanswered(tx, &review, None, UnansweredCount::default())?,
        (false, _) if review.row.opened_ms != 0 => None,
        (false, Some(ReviewPhase::Collect(after))) => collect_items(tx, review, Some(after))?.map(ReviewPhase::Collect),
        (false, _) => collect_items(tx, review, None)?.map(ReviewPhase::Collect),
    };
    let next = next.map(|phase| ReviewProgress { ends_ms, is_indexed, phase });
    Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
}
