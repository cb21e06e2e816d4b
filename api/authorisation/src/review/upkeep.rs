//! The steps of the job: making a campaign's list, and what follows from its end.

use raft_store_core::{Abort, Evaluated, Level, Read as _, Stored, Tx, TxDecision, View};
use serde_json::Value;
use woad_identity::app_role::{Assignments, Catalogues, RoleName};
use woad_identity::review::{Review, ReviewItem, ReviewItems, Reviews};
use woad_identity::role::Holder;
use woad_identity::step::NoStep;
use woad_identity::{Caller, RealmId, domain, realm};

use super::answer::{WITHDRAWN, note, withdraw};
use super::campaign::group_of;

/// Records that one step looks at.
const STEP: usize = 200;

/// The last access that a step has looked at: who has it, and the role, which is empty for a membership.
pub type Cursor = (Holder, String);

/// Campaigns whose list is not complete, or whose end has come.
pub fn due(view: &View<'_>) -> Result<Vec<(RealmId, u64)>, Abort> {
    let mut due = Vec::new();
    for realm in realm::list(view)?.iter().filter(|_| view.level() >= Level::PEOPLE) {
        let is_due = |row: &Review| row.closed_ms == 0 && (row.opened_ms == 0 || row.ends_ms <= view.now().0);
        due.extend(
            view.scan::<Reviews>(&realm.key, None, usize::MAX)?
                .into_iter()
                .filter(|one| is_due(&one.row))
                .map(|one| one.key),
        );
    }
    Ok(due)
}

/// The next accesses that a campaign is about, and where to go on, unless that was all.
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

fn close(
    tx: &mut Tx<'_>,
    review: Stored<Reviews>,
    after: Option<&Cursor>,
    caller: &Caller,
) -> Result<Option<Cursor>, NoStep> {
    let (realm, number) = review.key.clone();
    // Where the list was never complete, nobody could answer.
    if review.row.withdraws_unanswered && review.row.opened_ms != 0 {
        let after = after.map(|(holder, role)| (realm.clone(), number, *holder, role.clone()));
        let page = Evaluated::of(tx).before().scan::<ReviewItems>(&review.key, after.as_ref(), STEP)?;
        let cursor = |item: &Stored<ReviewItems>| Some((item.key.2, item.key.3.clone()));
        // One a step: leaving a group may be leaving hundreds below it.
        if let Some(item) = page.iter().find(|item| item.row.answer.is_empty()) {
            match withdraw(tx, &review.row, item, caller) {
                Ok(()) => note(tx, item.clone(), WITHDRAWN, caller)?,
                // An identity manager's membership stays, and stays unanswered.
                Err(NoStep::Refused(_)) => {}
                Err(abort) => return Err(abort),
            }
            return Ok(cursor(item));
        }
        if let Some(last) = page.last() {
            return Ok(cursor(last));
        }
    }
    let closed_ms = tx.now().0;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Reviews>(review.key, Review { closed_ms, ..review.row })?;
    domain::record(tx, &domain::proven(&realm, caller), "review.close", &number.to_string(), Value::Null)?;
    Ok(None)
}

/// Takes the next step for a campaign that is [`due`]. Answers with where to go on; `None`: that was all. The cursor says whether the
/// campaign had ended, so that no cursor of the list is taken for one of the end.
pub fn step(
    tx: &mut Tx<'_>,
    key: &(RealmId, u64),
    before: Option<&(bool, Cursor)>,
    caller: &Caller,
) -> Result<TxDecision<Option<(bool, Cursor)>>, Abort> {
    let Some(review) = tx.get::<Reviews>(key)?.filter(|review| review.row.closed_ms == 0) else {
        return Ok(TxDecision::NoWrite(None));
    };
    let closing = review.row.ends_ms <= tx.now().0;
    let after = before.filter(|(was_closing, _)| *was_closing == closing).map(|(_, cursor)| cursor);
    let next = match review.row.opened_ms {
        _ if closing => close(tx, review, after, caller).map_err(|why| match why {
            NoStep::Abort(abort) => abort,
            NoStep::Refused(_) => Abort::corrupt("item of a campaign"),
        })?,
        0 => collect(tx, review, after)?,
        _ => None,
    };
    let next = next.map(|cursor| (closing, cursor));
    Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
}
