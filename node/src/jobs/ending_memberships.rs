//! Once a day, notifies group members and group managers of memberships that expire soon.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, SystemTime};

use raft_store_core::{Abort, Freshness, StoreError, Tx, View};
use tokio::time::sleep;
use woad_enrolment::ending_membership;
use woad_identity::outbox::{self, Priority};
use woad_identity::{GroupId, RealmId, realm};

use super::{Job, Work};

/// The interval between scans of all groups, by the wall clock.
const LOOK: Duration = Duration::from_secs(24 * 3600);
/// The number of groups that are fetched at a time.
const PAGE: usize = 500;
/// The pause after each page, and after each step in a large group, to keep request latency low.
const PAUSE: Duration = Duration::from_millis(100);

/// The job that sends reminders about expiring memberships.
#[derive(Default)]
pub(super) struct EndingMemberships {
    /// When the last complete scan of each realm started.
    looked: BTreeMap<RealmId, SystemTime>,
}

/// The outcome of notifying a group or a realm.
enum Told {
    /// All due notifications were queued.
    All,
    /// Too many emails are queued, or this node is no longer the leader.
    NotNow,
}

impl Job for EndingMemberships {
    const NAME: &'static str = "ending_memberships";
    // Also the time before a full outbox is tried again.
    const EVERY: Duration = Duration::from_secs(60);

    async fn round(&mut self, work: &Work) {
        let now = SystemTime::now();
        self.looked.retain(|_, last| now.duration_since(*last).is_ok_and(|past| past < LOOK));
        let found = work.store().view(&work.request(), Freshness::Local, |view| realm::list(view)).await;
        let Ok(found) = found else { return work.failed() };
        let mut held = BTreeSet::new();
        for realm in found.answer.into_iter().map(|realm| realm.key) {
            if self.looked.contains_key(&realm) {
                continue;
            }
            match tell_all(work, &realm).await {
                Ok(Told::All) => drop(self.looked.insert(realm, now)),
                Ok(Told::NotNow) if work.is_over() => return,
                Ok(Told::NotNow) => drop(held.insert(realm)),
                Err(error) => {
                    tracing::warn!(%error, %realm, "failed to notify users of expiring memberships; will retry");
                    work.failed();
                }
            }
        }
        work.report_held(held);
    }
}

async fn tell_all(work: &Work, realm: &RealmId) -> Result<Told, StoreError> {
    let mut after = None;
    loop {
        let page = |view: &View<'_>| match realm::get(view, realm)? {
            Some(realm) => ending_membership::groups(view, &realm, after, PAGE),
            None => Ok(Vec::new()),
        };
        let groups = work.store().view(&work.request(), Freshness::Local, page).await?.answer;
        let Some(last) = groups.last() else { return Ok(Told::All) };
        after = Some(*last);
        for group in groups {
            if let Told::NotNow = tell(work, realm, group).await? {
                return Ok(Told::NotNow);
            }
        }
        sleep(PAUSE).await;
    }
}

async fn tell(work: &Work, realm: &RealmId, group: GroupId) -> Result<Told, StoreError> {
    while !work.is_over() {
        let next = |view: &View<'_>| -> Result<_, Abort> {
            let Some(realm) = realm::get(view, realm)? else { return Ok(None) };
            let Some(step) = ending_membership::next(view, &realm.key, group)? else { return Ok(None) };
            let has_room = outbox::has_room_for_email(view, &realm.key, Priority::Bulk)?;
            Ok(Some((realm, step, has_room)))
        };
        let found = work.store().view(&work.request(), Freshness::Local, next).await?.answer;
        let Some((realm, step, has_room)) = found else { return Ok(Told::All) };
        let Ok(random) = work.services.random() else { return Ok(Told::NotNow) };
        let told = |tx: &mut Tx<'_>| ending_membership::tell(tx, &realm, &step, random);
        if !has_room || !work.store().transact(&work.request(), told).await?.answer {
            return Ok(Told::NotNow);
        }
        work.done();
        sleep(PAUSE).await;
    }
    Ok(Told::NotNow)
}
