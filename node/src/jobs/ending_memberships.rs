//! Tells members of groups, once a day, and those who look after the groups, that memberships end soon.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, SystemTime};

use raft_store_core::{Abort, Freshness, StoreError, Tx, View};
use tokio::time::sleep;
use woad_enrolment::ending_membership;
use woad_identity::outbox::{self, Priority};
use woad_identity::{GroupId, RealmId, realm};

use super::{Job, Work};

/// From one look at all groups to the next, by the wall clock.
const LOOK: Duration = Duration::from_secs(24 * 3600);
/// Groups that are looked for at once.
const PAGE: usize = 500;
/// After each page, and after a step in a large group, so that requests wait for little.
const PAUSE: Duration = Duration::from_millis(100);

/// See the module.
#[derive(Default)]
pub(super) struct EndingMemberships {
    /// When the last complete pass over each realm began.
    looked: BTreeMap<RealmId, SystemTime>,
}

/// What became of the look at a group.
enum Told {
    /// Everybody who is to be told.
    All,
    /// Too many mails wait, or this node leads no more.
    NotNow,
}

impl Job for EndingMemberships {
    const NAME: &'static str = "ending_memberships";
    // So long a full outbox is left alone.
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
                    tracing::warn!(%error, %realm, "people were not told that memberships end; it is tried again");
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
