//! Counts linked certificates that expire soon, once a day and one page of users at a time.

use std::time::{Duration, Instant};

use raft_store_core::{Abort, Freshness, Read as _, View};
use woad_identity::access::{self, Right};
use woad_identity::{Caller, RealmId, UserId, realm};

use super::{Job, Work};

/// The number of users that one step examines.
const PAGE: usize = 1000;
/// The interval from the start of one count to the start of the next.
const COUNT: Duration = Duration::from_secs(24 * 3600);
/// A certificate is counted from this many seconds before its expiry.
const SOON: u64 = 30 * 24 * 3600;

/// The job that counts expiring certificates, with its progress on this leader.
#[derive(Debug, Default)]
pub(super) struct EndingCertificates {
    began: Option<Instant>,
    /// The realms that are not fully counted yet. `after` is the last user examined in the last of them.
    left: Vec<RealmId>,
    after: Option<UserId>,
    ending: i64,
}

impl Job for EndingCertificates {
    const NAME: &'static str = "ending_certificates";
    // The delay between two pages.
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        let begins = self.left.is_empty();
        if begins && self.began.is_some_and(|began| began.elapsed() < COUNT) {
            return;
        }
        let (by, request) = (work.caller(), work.request());
        let found = work.store().view(&request, Freshness::Local, |view| {
            let left = if begins {
                realm::list(view)?.into_iter().map(|realm| realm.key).collect()
            } else {
                self.left.clone()
            };
            let page = match left.last() {
                Some(realm) => page(view, realm, self.after, &by)?,
                None => (0, None),
            };
            Ok((left, page))
        });
        let Ok(found) = found.await else { return work.failed() };
        if begins {
            *self = Self { began: Some(Instant::now()), ..Self::default() };
        }
        let (left, (ending, after)) = found.answer;
        (self.left, self.after) = (left, after);
        self.ending += ending;
        if after.is_none() {
            self.left.pop();
        }
        if self.left.is_empty() {
            work.metrics.ending_certificates.set(self.ending);
        }
        work.done();
    }
}

/// Counts the certificates in a page of users that expire soon or expired equally recently. Also returns where the next
/// page starts.
fn page(view: &View<'_>, realm: &RealmId, after: Option<UserId>, by: &Caller) -> Result<(i64, Option<UserId>), Abort> {
    let people = access::see(view, realm, by, Right::ReadPeople)?.users(after, PAGE)?;
    let now = view.now().seconds();
    let certificates = people.iter().flat_map(|person| &person.row.certificates);
    let ending = certificates.filter_map(woad_identity::user::Certificate::ends).filter(|at| at.abs_diff(now) <= SOON);
    let next = (people.len() == PAGE).then(|| people.last().map(|last| last.key.1)).flatten();
    Ok((i64::try_from(ending.count()).unwrap_or(i64::MAX), next))
}
