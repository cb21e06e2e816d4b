//! Counts linked certificates that expire soon, once a day and one page of users at a time.

use std::time::{Duration, Instant};

use raft_store_core::{AbortError, DAY, DAY_SECS, Freshness, Read as _, View};
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm;
use woad_identity::{Caller, RealmId, RecordKey, UserId};

use super::{Job, JobContext};

/// The number of users that one step examines.
const PAGE_SIZE: usize = 1000;
/// The interval from the start of one count to the start of the next.
const COUNT_INTERVAL: Duration = DAY;
/// A certificate is counted from this many seconds before its expiry.
const EXPIRY_WINDOW_SECONDS: u64 = 30 * DAY_SECS;

/// The job that counts expiring certificates, with its progress on this leader.
#[derive(Debug, Default)]
pub(super) struct ExpiringCertificatesJob {
    started: Option<Instant>,
    /// The realms that are not fully counted yet. `after` is the last user examined in the last of them.
    remaining_realms: Vec<RealmId>,
    last_user: Option<UserId>,
    expiring_count: i64,
}

impl Job for ExpiringCertificatesJob {
    const NAME: &'static str = "ending_certificates";
    // The delay between two pages.
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        let is_new_count = self.remaining_realms.is_empty();
        if is_new_count && self.started.is_some_and(|started| started.elapsed() < COUNT_INTERVAL) {
            return;
        }
        let caller = ctx.caller();
        let request = ctx.request();
        let result = ctx.store().view(&request, Freshness::Local, |view| {
            let remaining_realms = if is_new_count {
                realm::list(view)?.into_iter().map(|realm| realm.key).collect()
            } else {
                self.remaining_realms.clone()
            };
            let page = match remaining_realms.last() {
                Some(realm) => count_page(view, realm, self.last_user, &caller)?,
                None => (0, None),
            };
            Ok((remaining_realms, page))
        });
        let Ok(result) = result.await else { return ctx.record_failure() };
        if is_new_count {
            *self = Self { started: Some(Instant::now()), ..Self::default() };
        }
        let (remaining_realms, (expiring, after)) = result.value;
        self.remaining_realms = remaining_realms;
        self.last_user = after;
        self.expiring_count += expiring;
        if after.is_none() {
            self.remaining_realms.pop();
        }
        if self.remaining_realms.is_empty() {
            ctx.metrics.expiring_certificates.set(self.expiring_count);
        }
        ctx.record_success();
    }
}

/// Counts the certificates in a page of users that expire soon or expired equally recently. Also returns where the next
/// page starts.
fn count_page(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<UserId>,
    caller: &Caller,
) -> Result<(i64, Option<UserId>), AbortError> {
    let users = access::authorize_read(view, realm, caller, Permission::ReadUsers)?.users(after, PAGE_SIZE)?;
    let now = view.now().seconds();
    let certificates = users.iter().flat_map(|user| &user.row.certificates);
    let expiring = certificates
        .filter_map(woad_identity::users::user::Certificate::not_after)
        .filter(|not_after| not_after.abs_diff(now) <= EXPIRY_WINDOW_SECONDS);
    let next = (users.len() == PAGE_SIZE).then(|| users.last().map(RecordKey::id)).flatten();
    Ok((i64::try_from(expiring.count()).unwrap_or(i64::MAX), next))
}
