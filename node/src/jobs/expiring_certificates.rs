//! Counts linked certificates that expire soon, once a day.

use std::time::Duration;

use raft_store_core::{AbortError, DAY, DAY_SECS, Read as _, StoreError, View};
use woad_identity::access::{self, Permission};
use woad_identity::users::user::Certificate;
use woad_identity::{Caller, RealmId, UserId};

use super::{JobContext, RealmJob};

/// The number of users that one step examines.
const PAGE_SIZE: usize = 100;
/// A certificate is counted from this many seconds before its expiry.
const EXPIRY_WINDOW_SECONDS: u64 = 30 * DAY_SECS;

/// The job that counts expiring certificates. It reads only the users who have a certificate.
#[derive(Default)]
pub(super) struct ExpiringCertificatesJob;

impl RealmJob for ExpiringCertificatesJob {
    const NAME: &'static str = "ending_certificates";
    const INTERVAL: Duration = DAY;

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let lists = ctx.wait_for_lists(realm).await?;
        let holders = ctx.scan_step(move |_| Ok(lists.users_with_certificate())).await?;
        let caller = ctx.caller();
        let mut count = 0;
        for page in holders.chunks(PAGE_SIZE) {
            if ctx.is_cancelled() {
                return Ok(());
            }
            count += ctx.scan_step(|view| count_expiring(view, realm, page, &caller)).await?;
        }
        ctx.metrics.expiring_certificates.set(realm, count);
        ctx.record_success();
        Ok(())
    }
}

/// Counts the certificates of these users that expire soon or expired equally recently.
fn count_expiring(view: &View<'_>, realm: &RealmId, users: &[UserId], caller: &Caller) -> Result<usize, AbortError> {
    let reader = access::authorize_read(view, realm, caller, Permission::ReadUsers)?;
    let now = view.now().seconds();
    let mut count = 0;
    for id in users {
        let Some(user) = reader.user(*id)? else { continue };
        let expiries = user.row.certificates.iter().filter_map(Certificate::not_after);
        count += expiries.filter(|not_after| not_after.abs_diff(now) <= EXPIRY_WINDOW_SECONDS).count();
    }
    Ok(count)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use rcgen::{CertificateParams, KeyPair, date_time_ymd};
    use woad_identity::realms::realm::{Realm, Realms};
    use woad_identity::users::user::{User, Users};

    use super::*;

    /// 15 January 2027.
    const NOW: Timestamp = Timestamp(1_800_000_000_000);

    fn certificate(subject: &str, (year, month, day): (i32, u8, u8)) -> Certificate {
        let mut params = CertificateParams::default();
        params.not_after = date_time_ymd(year, month, day);
        let pem = params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem();
        Certificate { subject: subject.into(), issuer: "CN=CA".into(), pem, ..Certificate::default() }
    }

    #[tokio::test(start_paused = true)]
    async fn certificates_near_their_expiry_are_counted() {
        let memory = MemoryStore::new(NOW, woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let certificates = [
            vec![certificate("CN=Soon", (2027, 2, 1)), certificate("CN=Later", (2027, 6, 1))],
            vec![certificate("CN=Recently", (2027, 1, 1))],
            Vec::new(),
        ];
        let created = memory.run(|tx| {
            let row = Realm { issuer: "https://iam.example.org/".into(), ..Realm::default() };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            for (number, certificates) in (0..=u8::MAX).zip(certificates.clone()) {
                let row = User { user_name: format!("p{number}"), status: 1, certificates, ..User::default() };
                tx.put::<Users>((realm.clone(), UserId([number; 16])), row)?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        });
        created.unwrap();
        let ctx = JobContext::for_test(&memory, ExpiringCertificatesJob::NAME);
        ExpiringCertificatesJob.run_round(&ctx, &realm).await.unwrap();
        assert_eq!(ctx.metrics.expiring_certificates.get(), 2);
    }
}
