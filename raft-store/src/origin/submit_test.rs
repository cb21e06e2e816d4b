//! Tests an attempt's result for each combination of events that its sends can meet.

use std::collections::VecDeque;

use parking_lot::Mutex;
use raft_store_core::Revision;
use raft_store_core::apply::ApplyVerdict;

use super::*;
use crate::node::Node;
use crate::single_node::start_single_node;

/// The scripted behaviour of one send.
#[derive(Clone, Copy)]
enum SendBehaviour {
    Rejected(RejectionKind),
    /// The stream breaks.
    Lost,
    /// The send never gets past the queue.
    Stuck,
    /// The send is appended. The outcome comes only from the state machine.
    Applied,
    /// The send is appended, and found to be late at this cluster time.
    Late(u64),
}

/// A sender that follows a script of behaviours. The last behaviour repeats.
struct ScriptedSender {
    shared: Arc<SharedState>,
    behaviours: Mutex<VecDeque<SendBehaviour>>,
    resend_flags: Mutex<Vec<bool>>,
}

const ATTEMPT: AttemptId = AttemptId([9; 16]);

fn late_outcome(entry_timestamp: u64) -> AppliedEntry {
    AppliedEntry { verdict: ApplyVerdict::Late, timestamp: Timestamp(entry_timestamp), ..committed_outcome() }
}

fn committed_outcome() -> AppliedEntry {
    let index = Revision(77);
    let entry_timestamp = Timestamp(5);
    AppliedEntry {
        attempt: ATTEMPT,
        verdict: ApplyVerdict::Committed,
        index,
        timestamp: entry_timestamp,
        duplicate: false,
    }
}

impl ProposalSender for ScriptedSender {
    async fn send(&self, _: u64, _: &str, attempt: EncodedAttempt) -> RejectionReceiver {
        self.resend_flags.lock().push(attempt.is_resend);
        let behaviour = {
            let mut behaviours = self.behaviours.lock();
            let next = behaviours.pop_front().unwrap();
            if behaviours.is_empty() {
                behaviours.push_back(next);
            }
            next
        };
        let (sender, rejection) = oneshot::channel();
        match behaviour {
            SendBehaviour::Rejected(kind) => {
                drop(sender.send(ProposalRejection { attempt: attempt.id, kind, timestamp: Timestamp(3) }));
            }
            SendBehaviour::Lost => drop(sender),
            SendBehaviour::Stuck => std::future::pending().await,
            SendBehaviour::Applied => {
                self.shared.waiters.notify(committed_outcome());
                std::mem::forget(sender);
            }
            SendBehaviour::Late(stamp) => {
                self.shared.waiters.notify(late_outcome(stamp));
                std::mem::forget(sender);
            }
        }
        rejection
    }
}

struct Fixture {
    _dir: tempfile::TempDir,
    node: Node,
}

impl Fixture {
    async fn new() -> Self {
        let (dir, node) = start_single_node().await;
        Self { _dir: dir, node }
    }

    /// Submits an attempt with these behaviours, and returns its result and which of its sends were marked as resends.
    async fn submit(&self, behaviours: &[SendBehaviour]) -> (SubmitOutcome, Vec<bool>) {
        let shared = Arc::clone(&self.node.cluster.shared);
        let behaviours = Mutex::new(behaviours.iter().copied().collect());
        let forwarder = ScriptedSender { shared: Arc::clone(&shared), behaviours, resend_flags: Mutex::default() };
        let submitter = AttemptSubmitter { raft: self.node.raft.clone(), shared, forwarder };
        let deadline = Instant::now() + Duration::from_millis(120);
        let outcome = submitter.submit(&wire::TxEntry::default(), ATTEMPT, deadline).await;
        assert!(
            Instant::now() < deadline + Duration::from_secs(2),
            "the submission must return soon after its deadline"
        );
        assert!(submitter.shared.waiters.pending().is_empty(), "no waiter is left");
        (outcome, submitter.forwarder.resend_flags.into_inner())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rejected_means_that_no_send_was_appended() {
    use RejectionKind::{RefusalBusy, RefusalDiscarded, RefusalFull, RefusalLate, RefusalNotLeader, RefusalUnknown};
    let fixture = Fixture::new().await;

    let (outcome, resend_flags) = fixture.submit(&[SendBehaviour::Rejected(RefusalLate)]).await;
    assert!(matches!(outcome, SubmitOutcome::Rejected(RefusalLate, Timestamp(3))));
    assert_eq!(resend_flags, [false]);
    let (outcome, resend_flags) =
        fixture.submit(&[RefusalNotLeader, RefusalBusy, RefusalFull].map(SendBehaviour::Rejected)).await;
    assert!(matches!(outcome, SubmitOutcome::Rejected(RefusalFull, _)));
    assert_eq!(resend_flags, [false; 3]);
    let (outcome, resend_flags) = fixture.submit(&[SendBehaviour::Rejected(RefusalNotLeader)]).await;
    assert!(matches!(outcome, SubmitOutcome::NotSent));
    assert!(resend_flags.len() > 1 && !resend_flags.contains(&true));
    let (outcome, _) = fixture.submit(&[SendBehaviour::Stuck]).await;
    assert!(matches!(outcome, SubmitOutcome::NotSent));

    // If the outcome of one send is unknown, so is the attempt's, even if the next send is rejected.
    for in_doubt in
        [SendBehaviour::Lost, SendBehaviour::Rejected(RefusalDiscarded), SendBehaviour::Rejected(RefusalUnknown)]
    {
        for next in [RefusalLate, RefusalFull, RefusalNotLeader] {
            let (outcome, resend_flags) = fixture.submit(&[in_doubt, SendBehaviour::Rejected(next)]).await;
            assert!(matches!(outcome, SubmitOutcome::Unknown));
            assert!(!resend_flags[0] && resend_flags[1..].iter().all(|resend_flags| *resend_flags));
        }
        let (outcome, _) = fixture.submit(&[in_doubt, SendBehaviour::Stuck]).await;
        assert!(matches!(outcome, SubmitOutcome::Unknown));
        let (outcome, resend_flags) = fixture.submit(&[in_doubt, SendBehaviour::Applied]).await;
        assert!(matches!(outcome, SubmitOutcome::Applied(found) if found == committed_outcome()));
        assert_eq!(resend_flags, [false, true]);
    }
    let (outcome, _) = fixture.submit(&[SendBehaviour::Applied]).await;
    assert!(matches!(outcome, SubmitOutcome::Applied(_)));
    fixture.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn late_resend_after_a_cluster_time_jump_leaves_the_outcome_unknown() {
    let fixture = Fixture::new().await;
    // The entry's deadline is zero.
    let (outcome, _) = fixture.submit(&[SendBehaviour::Lost, SendBehaviour::Late(OUTCOME_GUARANTEED_MS + 1)]).await;
    assert!(matches!(outcome, SubmitOutcome::Unknown), "the outcome of the first send may have been purged");
    let (outcome, _) = fixture.submit(&[SendBehaviour::Lost, SendBehaviour::Late(OUTCOME_GUARANTEED_MS)]).await;
    assert!(
        matches!(outcome, SubmitOutcome::Applied(found) if found == late_outcome(OUTCOME_GUARANTEED_MS)),
        "an earlier outcome would still be retained"
    );
    let (outcome, _) = fixture.submit(&[SendBehaviour::Late(OUTCOME_GUARANTEED_MS + 1)]).await;
    assert!(matches!(outcome, SubmitOutcome::Applied(_)), "there was no earlier send");
    fixture.node.shutdown().await;
}
