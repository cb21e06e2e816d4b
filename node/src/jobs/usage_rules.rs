//! Notifies users by email that they must sign the acceptable use policy, or that their signature is about to expire.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_enrolment::rules;
use woad_identity::outbox::{self, Priority};
use woad_identity::{RealmId, realm};

use super::realm_steps::{self, Progress};
use super::{Job, Work};

/// The job that queues AUP reminders.
#[derive(Default)]
pub(super) struct UsageRules;

impl Job for UsageRules {
    const NAME: &'static str = "usage_rules";
    // A realm's next run starts when it is due. This interval determines how soon users learn of a new AUP.
    const EVERY: Duration = Duration::from_secs(10);

    async fn round(&mut self, work: &Work) {
        realm_steps::run(work, |realm| step(work, realm)).await;
    }
}

async fn step(work: &Work, realm: RealmId) -> Result<Progress, StoreError> {
    let request = work.request();
    let next = work.store().view(&request, Freshness::Local, |view| {
        if realm::get(view, &realm)?.is_none_or(|stored| stored.row.rules.is_none()) {
            return Ok(None);
        }
        let Some(next) = rules::next(view, &realm)? else { return Ok(None) };
        Ok(Some((next, outbox::has_room_for_email(view, &realm, Priority::Bulk)?)))
    });
    let Some((next, has_room)) = next.await?.answer else { return Ok(Progress::Idle) };
    if !has_room {
        return Ok(Progress::Held);
    }
    let Ok(random) = work.services.random() else { return Ok(Progress::Idle) };
    let told = work.store().transact(&request, |tx| rules::tell(tx, &realm, &next, random)).await?;
    Ok(Progress::from_accepted(told.answer.is_ok()))
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::outbox::{Kind, LimitChange, Queue, State};
    use woad_identity::realm::{Realm, Realms};
    use woad_identity::rules::{RulesPatch, set};
    use woad_identity::user::{Email, User, Users};
    use woad_identity::{Caller, UserId};

    use super::*;

    /// Creates a realm with one user, who has to sign its new policy.
    fn create_realm(memory: &MemoryStore, name: &str) -> RealmId {
        let realm = RealmId::parse(name).unwrap();
        let made = memory.run(|tx| {
            let (issuer, mail_language) = (format!("https://{name}.example.org/"), "en".into());
            let row = Realm { issuer, mail_language, ..Realm::default() };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            let email = Email { value: format!("anna@{name}.example.org"), ..Email::default() };
            let anna = User { user_name: "anna".into(), status: 1, emails: vec![email], ..User::default() };
            tx.put::<Users>((realm.clone(), UserId([1; 16])), anna)?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        made.unwrap();
        let patch = RulesPatch { text: Some("Be kind.".into()), ..RulesPatch::default() };
        memory.run(|tx| set(tx, &realm, &patch, &Caller::system())).unwrap().unwrap();
        realm
    }

    fn recipients(memory: &MemoryStore) -> Vec<String> {
        let emails = memory.look(|view| outbox::list(view, Kind::Mail, &[State::Waiting], 9, &Caller::system()));
        emails.unwrap().into_iter().map(|email| email.row.to).collect()
    }

    #[tokio::test]
    async fn people_are_told_of_new_rules_once() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        create_realm(&memory, "vo");
        let work = Work::on(&memory, UsageRules::NAME);
        for _ in 0..2 {
            UsageRules.round(&work).await;
        }
        assert_eq!(recipients(&memory), ["anna@vo.example.org"]);
        assert_eq!(work.metrics.steps(UsageRules::NAME, "failed"), 0);
    }

    #[tokio::test]
    async fn a_realm_with_a_backlog_is_reported_as_held_and_delays_no_other() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let queue = Queue::emails(&create_realm(&memory, "busy"));
        create_realm(&memory, "quiet");
        let work = Work::on(&memory, UsageRules::NAME);
        for (rejects, held, emails) in [(Some(Priority::Bulk), 1, 1), (None, 0, 2)] {
            let limit = LimitChange { queue: queue.clone(), rejects };
            memory.run(|tx| outbox::change_limit(tx, &limit)).unwrap();
            UsageRules.round(&work).await;
            assert_eq!((work.metrics.held_realms(UsageRules::NAME), recipients(&memory).len()), (held, emails));
            assert!(recipients(&memory).contains(&"anna@quiet.example.org".to_owned()));
        }
    }
}
