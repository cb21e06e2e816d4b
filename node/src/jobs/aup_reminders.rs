//! Notifies users by email that they must sign the acceptable use policy, or that their signature is about to expire.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_enrolment::aup;
use woad_identity::RealmId;
use woad_identity::events::outbox::{self, Priority};

use super::realm_steps::{self, StepProgress};
use super::{JobContext, RealmJob};

/// The job that queues AUP reminders.
#[derive(Default)]
pub(super) struct AupReminderJob;

impl RealmJob for AupReminderJob {
    const NAME: &'static str = "usage_rules";
    // A realm's next run starts when it is due. This interval determines how soon users learn of a new AUP.
    const INTERVAL: Duration = Duration::from_secs(10);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        realm_steps::run(ctx, realm, || run_step(ctx, realm)).await
    }
}

async fn run_step(ctx: &JobContext, realm: &RealmId) -> Result<StepProgress, StoreError> {
    if !ctx.read(|view| aup::is_run_due(view, realm)).await? {
        return Ok(StepProgress::Idle);
    }
    if !ctx.read(|view| outbox::has_room_for_email(view, realm, Priority::Bulk)).await? {
        return Ok(StepProgress::OutboxFull);
    }
    let lists = ctx.wait_for_lists(realm).await?;
    let next = ctx.scan_step(move |view| aup::next_batch(view, realm, &lists)).await?;
    let Some(next) = next else { return Ok(StepProgress::Idle) };
    let Ok(random) = ctx.services.random() else { return Ok(StepProgress::Idle) };
    let queued = ctx.store().transact(&ctx.request(), |tx| aup::send_reminders(tx, realm, &next, random)).await?;
    Ok(StepProgress::from_accepted(queued.value.is_ok()))
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::events::outbox::{LimitChange, MessageKind, MessageState, Queue};
    use woad_identity::lifecycle::aup::{AupPatch, set};
    use woad_identity::realms::realm::{Realm, Realms};
    use woad_identity::users::user::{Email, User, Users};
    use woad_identity::{Caller, UserId};

    use super::*;

    /// Creates a realm with one user, who has to sign its new policy.
    fn create_realm(memory: &MemoryStore, name: &str) -> RealmId {
        let realm = RealmId::parse(name).unwrap();
        let created = memory.run(|tx| {
            let issuer = format!("https://{name}.example.org/");
            let mail_language = "en".into();
            let row = Realm { issuer, mail_language, ..Realm::default() };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            let email = Email { value: format!("anna@{name}.example.org"), ..Email::default() };
            let anna = User { user_name: "anna".into(), status: 1, emails: vec![email], ..User::default() };
            tx.put::<Users>((realm.clone(), UserId([1; 16])), anna)?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        created.unwrap();
        let patch = AupPatch { text: Some("Be kind.".into()), ..AupPatch::default() };
        memory.run(|tx| set(tx, &realm, &patch, &Caller::system())).unwrap().unwrap();
        realm
    }

    fn recipients(memory: &MemoryStore) -> Vec<String> {
        let emails = memory
            .with_view(|view| outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 9, &Caller::system()));
        emails.unwrap().into_iter().map(|email| email.row.to).collect()
    }

    #[tokio::test]
    async fn users_are_notified_of_a_new_aup_once() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let realm = create_realm(&memory, "vo");
        let ctx = JobContext::for_test(&memory, AupReminderJob::NAME);
        for _ in 0..2 {
            AupReminderJob.run_round(&ctx, &realm).await.unwrap();
        }
        assert_eq!(recipients(&memory), ["anna@vo.example.org"]);
    }

    #[tokio::test]
    async fn a_realm_with_a_backlog_is_reported_as_held_and_delays_no_other() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let realms = ["busy", "quiet"].map(|name| create_realm(&memory, name));
        let queue = Queue::emails(&realms[0]);
        let ctx = JobContext::for_test(&memory, AupReminderJob::NAME);
        for (rejects, held_realms, emails) in [(Some(Priority::Bulk), 1, 1), (None, 0, 2)] {
            let limit = LimitChange { queue: queue.clone(), rejected_priority: rejects };
            memory.run(|tx| outbox::apply_limit_change(tx, &limit)).unwrap();
            for realm in &realms {
                AupReminderJob.run_round(&ctx, realm).await.unwrap();
            }
            assert_eq!(
                (ctx.metrics.held_realms(AupReminderJob::NAME), recipients(&memory).len()),
                (held_realms, emails)
            );
            assert!(recipients(&memory).contains(&"anna@quiet.example.org".to_owned()));
        }
    }
}
