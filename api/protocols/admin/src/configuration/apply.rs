//! Applies configuration items, each in a transaction that also records it as applied.

use http::StatusCode;
use raft_store_core::{Abort, Tx, TxDecision};
use woad_admin_api::configuration::{Applied, Items, Refusal, Wanted};
use woad_http::Problem;
use woad_identity::access::Right;
use woad_identity::applied;
use woad_identity::step::Stop;

use super::item::{Asking, Item, Outcome, seen};
use super::plan::{as_wanted, count, refusal};
use super::section::{self, Made};

const OUTDATED: &str = "The item was changed after the plan was made: plan again";

fn note(tx: &mut Tx<'_>, asking: &Asking, wanted: &Wanted, item: Option<&Item>) -> Result<(), Abort> {
    applied::note(tx, &asking.realm, (wanted.section.name(), &wanted.name), item.map(Item::applied), &asking.caller)
}

enum Tried {
    Changed,
    /// The item already has the desired state. This is never rejected, so that a request can be repeated.
    Same(Option<Item>),
    Refused(Refusal),
}

fn write(tx: &mut Tx<'_>, asking: &Asking, wanted: &Wanted, made: &Made) -> Outcome<Tried> {
    let old = section::read_before(tx, asking, wanted)?;
    let written = section::write(tx, asking, wanted, old.as_ref(), made)?;
    let new = section::read(tx, asking, wanted.section, &wanted.name)?;
    let changes =
        !written.secrets.is_empty() || old.as_ref().map(|old| &old.fields) != new.as_ref().map(|new| &new.fields);
    if !changes {
        return Ok(Tried::Same(old));
    }
    if wanted.seen != Some(seen(old.as_ref())) {
        return Ok(Tried::Refused(Refusal { detail: OUTDATED.to_owned(), may_pass: false }));
    }
    note(tx, asking, wanted, new.as_ref())?;
    Ok(Tried::Changed)
}

async fn one(asking: &Asking, wanted: &Wanted) -> Result<Option<Refusal>, Problem> {
    let made = match section::make(asking, wanted).await {
        Err(problem) if problem.status() != StatusCode::SERVICE_UNAVAILABLE => {
            return Ok(Some(refusal(wanted, &problem)));
        }
        made => made?,
    };
    let request = asking.anew();
    let done = asking.services.store.transact(&request, |tx| match write(tx, asking, wanted, &made) {
        Ok(Tried::Changed) => Ok(TxDecision::Commit(Tried::Changed)),
        // The write may have replaced a record with an equal one and added audit events, so discard it.
        Ok(other) => Ok(TxDecision::NoWrite(other)),
        Err(Stop::Answer(problem)) => Ok(TxDecision::NoWrite(Tried::Refused(refusal(wanted, &problem)))),
        Err(Stop::Abort(abort)) => Err(abort),
    });
    let unchanged = match done.await?.answer {
        Tried::Changed => return Ok(None),
        Tried::Same(unchanged) => unchanged,
        Tried::Refused(refusal) => return Ok(Some(refusal)),
    };
    let request = asking.anew();
    let noted = asking.services.transact::<_, Problem>(&request, |tx| {
        let now = section::read(tx, asking, wanted.section, &wanted.name)?;
        if now == unchanged {
            note(tx, asking, wanted, now.as_ref())?;
        }
        Ok(None)
    });
    Ok(noted.await?.answer)
}

pub(super) async fn apply(asking: &Asking, items: &Items) -> Result<Applied, Problem> {
    count(items)?;
    let noted = asking.services.transact::<_, Problem>(&asking.request, |tx| {
        asking.may(tx, Right::Administer)?;
        let mut same = Vec::new();
        for wanted in &items.items {
            // An item that has a plan step may differ only after an earlier step has renamed a group.
            let item = if wanted.seen.is_some() { None } else { as_wanted(tx, asking, wanted)? };
            same.push(item.map(|item| note(tx, asking, wanted, Some(&item))).transpose()?.is_some());
        }
        Ok(same)
    });
    let mut refusals = Vec::new();
    for (wanted, same) in items.items.iter().zip(noted.await?.answer) {
        refusals.push(if same { None } else { one(asking, wanted).await? });
    }
    Ok(Applied { refusals })
}
