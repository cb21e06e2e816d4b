//! The steps of the access review job: building a review's list of items, and processing the review at its end.

use raft_store_core::{Abort, Evaluated, Level, Read as _, Stored, Tx, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::app_role::{Assignments, Catalogues, RoleName};
use woad_identity::review::{Review, ReviewItem, ReviewItems, Reviews};
use woad_identity::role::Holder;
use woad_identity::step::NoStep;
use woad_identity::{Caller, RealmId, domain, realm};

use super::answer::{WITHDRAWN, note, withdraw};
use super::campaign::{KEPT_MS, group_of};
use super::unanswered::UnansweredCount;

/// The number of records that one step examines.
const STEP: usize = 200;

/// The last access that a step has examined: its holder, and the role, which is empty for a membership.
type Cursor = (Holder, String);

/// The job's progress on one access review. It is kept in memory, so a new leader restarts the phase.
#[derive(Clone, Debug)]
pub struct Progress {
    /// The review's end at the last step. Progress from before an extension is discarded.
    ends_ms: u64,
    phase: Phase,
}

#[derive(Clone, Debug)]
enum Phase {
    /// Building the list of items.
    Collect(Cursor),
    /// Counting the unanswered items, after the end.
    Count(Cursor, UnansweredCount),
    /// Counting the members of the groups among them.
    CountMembers(UnansweredCount),
    /// Revoking the unanswered items.
    Withdraw(Option<Cursor>),
    /// Renewing the retention time of the items, after a cancellation.
    Retain(Cursor),
}

/// The access reviews of all realms that need the job or an administrator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DueReviews {
    /// The reviews whose list is not complete, whose end has passed, or whose retention time must be renewed.
    pub due: Vec<(RealmId, u64)>,
    /// The number of held reviews.
    pub held: usize,
}

/// Finds the access reviews that are due, and counts the held ones.
pub fn due(view: &View<'_>) -> Result<DueReviews, Abort> {
    let mut found = DueReviews::default();
    for realm in realm::list(view)?.iter().filter(|_| view.level() >= Level::PEOPLE) {
        for Stored { key, row, .. } in view.scan::<Reviews>(&realm.key, None, usize::MAX)? {
            if row.held != 0 {
                found.held += 1;
            } else if expires_early(&row) || (row.closed_ms == 0 && (row.opened_ms == 0 || row.ends_ms <= view.now().0))
            {
                found.due.push(key);
            }
        }
    }
    Ok(found)
}

/// Reads the next accesses that a review covers, and returns them with the next cursor unless the scan is complete.
fn accesses(
    view: &View<'_>,
    review: &Stored<Reviews>,
    after: Option<&Cursor>,
) -> Result<(Vec<Cursor>, Option<Cursor>), Abort> {
    let realm = &review.key.0;
    if let Some(group) = group_of(&review.row) {
        let after = if let Some((Holder::Person(person), _)) = after { Some(*person) } else { None };
        let members = domain::group::members(view, realm, group, after, STEP)?;
        let found: Vec<Cursor> = members.iter().map(|one| (Holder::Person(one.key.1), String::new())).collect();
        let next = found.last().filter(|_| found.len() == STEP).cloned();
        return Ok((found, next));
    }
    let after = after.and_then(|(holder, role)| Some((realm.clone(), *holder, RoleName::parse(role).ok()?)));
    let (page, mut catalogues, mut found) =
        (view.scan::<Assignments>(realm, after.as_ref(), STEP)?, Catalogues::new(view, realm), Vec::new());
    for given in page.iter().filter(|given| given.key.2.application() == review.row.application) {
        if catalogues.live(&given.key.2, given.row.born)?.is_some() {
            found.push((given.key.1, given.key.2.to_string()));
        }
    }
    Ok((found, page.last().filter(|_| page.len() == STEP).map(|last| (last.key.1, last.key.2.to_string()))))
}

fn collect(tx: &mut Tx<'_>, review: Stored<Reviews>, after: Option<&Cursor>) -> Result<Option<Cursor>, Abort> {
    let (found, next) = accesses(Evaluated::of(tx).before(), &review, after)?;
    // Neither can fail with `Taken`: the tables have no unique index.
    for (holder, role) in found {
        let item = ReviewItem { kept_until_ms: review.row.kept_until_ms, ..ReviewItem::default() };
        let _ = tx.put::<ReviewItems>((review.key.0.clone(), review.key.1, holder, role), item)?;
    }
    if next.is_none() {
        let opened_ms = tx.now().0;
        let _ = tx.put::<Reviews>(review.key, Review { opened_ms, ..review.row })?;
    }
    Ok(next)
}

fn items(tx: &Tx<'_>, review: &Stored<Reviews>, after: Option<&Cursor>) -> Result<Vec<Stored<ReviewItems>>, Abort> {
    let after = after.map(|(holder, role)| (review.key.0.clone(), review.key.1, *holder, role.clone()));
    Evaluated::of(tx).before().scan::<ReviewItems>(&review.key, after.as_ref(), STEP)
}

fn cursor(item: &Stored<ReviewItems>) -> Cursor {
    (item.key.2, item.key.3.clone())
}

/// Keeps these items at least until the given time.
fn retain_items(tx: &mut Tx<'_>, page: &[Stored<ReviewItems>], kept_until_ms: u64) -> Result<(), Abort> {
    for item in page.iter().filter(|item| item.row.kept_until_ms < kept_until_ms) {
        if let Some(Stored { key, row, .. }) = tx.get::<ReviewItems>(&item.key)? {
            // Cannot fail with `Taken`: the table has no unique index.
            let _ = tx.put::<ReviewItems>(key, ReviewItem { kept_until_ms, ..row })?;
        }
    }
    Ok(())
}

/// Returns whether a review was cancelled after the end from which its retention time was computed, because it was
/// extended or held.
const fn expires_early(review: &Review) -> bool {
    review.cancelled && review.kept_until_ms < review.closed_ms + KEPT_MS
}

/// Renews the retention time of the next items of a cancelled review and, after the last item, that of the review
/// itself.
fn retain(tx: &mut Tx<'_>, review: Stored<Reviews>, after: Option<&Cursor>) -> Result<Option<Phase>, Abort> {
    let (page, kept_until_ms) = (items(tx, &review, after)?, review.row.closed_ms + KEPT_MS);
    retain_items(tx, &page, kept_until_ms)?;
    if let Some(last) = page.last().filter(|_| page.len() == STEP) {
        return Ok(Some(Phase::Retain(cursor(last))));
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Reviews>(review.key, Review { kept_until_ms, ..review.row })?;
    Ok(None)
}

/// Counts the next items of a review that has ended. The items of an extended review get the retention time of its new
/// end.
fn count(
    tx: &mut Tx<'_>,
    review: &Stored<Reviews>,
    (after, mut unanswered): (Option<&Cursor>, UnansweredCount),
) -> Result<Option<Phase>, Abort> {
    let (page, kept_until_ms) = (items(tx, review, after)?, review.row.ends_ms + KEPT_MS);
    for item in &page {
        unanswered.add(item);
    }
    retain_items(tx, &page, kept_until_ms)?;
    if let Some(last) = page.last().filter(|_| page.len() == STEP) {
        return Ok(Some(Phase::Count(cursor(last), unanswered)));
    }
    // Below this cluster level, a node of the previous release may become the leader and would ignore the hold.
    let can_be_held = withdraws(&review.row) && !review.row.approved && tx.level() >= Level::RELEASE_0_4;
    Ok(Some(if can_be_held { Phase::CountMembers(unanswered) } else { Phase::Withdraw(None) }))
}

/// Counts the next members of the groups whose roles are unanswered and, after the last member, decides whether to hold
/// the review.
fn count_members(
    tx: &mut Tx<'_>,
    Stored { key, row, .. }: Stored<Reviews>,
    mut unanswered: UnansweredCount,
    caller: &Caller,
) -> Result<Option<Phase>, Abort> {
    if !unanswered.read_members(Evaluated::of(tx).before(), &key.0, STEP)? {
        return Ok(Some(Phase::CountMembers(unanswered)));
    }
    let (held, held_users) = (unanswered.items.hit as u64, unanswered.users() as u64);
    let needs_approval = unanswered.is_too_many() || (row.restored && held != 0);
    if row.approved || !needs_approval {
        return Ok(Some(Phase::Withdraw(None)));
    }
    let changes =
        json!({ "unanswered": held, "users": held_users, "items": unanswered.items.all, "restored": row.restored });
    domain::record(tx, &domain::proven(&key.0, caller), "review.hold", &key.1.to_string(), changes)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Reviews>(key, Review { held, held_users, kept_until_ms: row.ends_ms + KEPT_MS, ..row })?;
    Ok(None)
}

/// Returns whether the end of a review revokes unanswered items. If its list was never completed, reviewers had no
/// chance to answer.
const fn withdraws(review: &Review) -> bool {
    review.withdraws_unanswered && review.opened_ms != 0
}

fn close(
    tx: &mut Tx<'_>,
    review: Stored<Reviews>,
    after: Option<&Cursor>,
    caller: &Caller,
) -> Result<Option<Phase>, Abort> {
    if withdraws(&review.row) {
        let page = items(tx, &review, after)?;
        // Revoke one item per step: leaving a group can mean leaving hundreds of subgroups.
        if let Some(item) = page.iter().find(|item| item.row.answer.is_empty()) {
            let done = withdraw(tx, &review.row, item, caller).and_then(|()| note(tx, item.clone(), WITHDRAWN, caller));
            return match done {
                // A membership that an identity source manages can't be revoked here, and stays unanswered.
                Ok(()) | Err(NoStep::Refused(_)) => Ok(Some(Phase::Withdraw(Some(cursor(item))))),
                Err(NoStep::Abort(abort)) => Err(abort),
            };
        }
        if let Some(last) = page.last() {
            return Ok(Some(Phase::Withdraw(Some(cursor(last)))));
        }
    }
    let ((realm, number), closed_ms) = (review.key.clone(), tx.now().0);
    let kept_until_ms = review.row.ends_ms + KEPT_MS;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Reviews>(review.key, Review { closed_ms, kept_until_ms, ..review.row })?;
    domain::record(tx, &domain::proven(&realm, caller), "review.close", &number.to_string(), Value::Null)?;
    Ok(None)
}

/// Runs the next step for a review that [`due`] returned. Returns the progress to continue from, or `None` if there is
/// nothing left to do.
pub fn step(
    tx: &mut Tx<'_>,
    key: &(RealmId, u64),
    before: Option<&Progress>,
    caller: &Caller,
) -> Result<TxDecision<Option<Progress>>, Abort> {
    let has_work = |review: &Review| expires_early(review) || (review.closed_ms == 0 && review.held == 0);
    let Some(review) = tx.get::<Reviews>(key)?.filter(|review| has_work(&review.row)) else {
        return Ok(TxDecision::NoWrite(None));
    };
    let ends_ms = review.row.ends_ms;
    let phase = before.filter(|before| before.ends_ms == ends_ms).map(|before| &before.phase);
    let next = match (ends_ms <= tx.now().0, phase) {
        (_, Some(Phase::Retain(after))) => retain(tx, review, Some(after))?,
        _ if review.row.cancelled => retain(tx, review, None)?,
        (true, Some(Phase::Withdraw(after))) => close(tx, review, after.as_ref(), caller)?,
        (true, Some(Phase::Count(after, unanswered))) => count(tx, &review, (Some(after), unanswered.clone()))?,
        (true, Some(Phase::CountMembers(unanswered))) => count_members(tx, review, unanswered.clone(), caller)?,
        (true, _) => count(tx, &review, (None, UnansweredCount::default()))?,
        (false, _) if review.row.opened_ms != 0 => None,
        (false, Some(Phase::Collect(after))) => collect(tx, review, Some(after))?.map(Phase::Collect),
        (false, _) => collect(tx, review, None)?.map(Phase::Collect),
    };
    let next = next.map(|phase| Progress { ends_ms, phase });
    Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
}
