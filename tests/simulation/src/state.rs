//! The state that the hosts and the simulator share: members, clients, the oracle and the trace.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use raft_store::Node;
use raft_store::simulation::{self, FakeDisk};
use raft_store_core::NodeId;
use raft_store_core::StoreRequest;
use raft_store_core::cluster::MemberData;
use tempfile::TempDir;
use tokio::sync::mpsc;

use crate::client::ClientPool;
use crate::execute::{execute, read_receipts};
use crate::host_env::HostEnv;
use crate::operation::{CallOutcome, ClientCall};
use crate::oracle::{Oracle, Violation};
use crate::report::{Coverage, Trace};
use crate::sync::SyncCell;

/// A handle to the shared state. It is never borrowed across an `await`.
pub(crate) type SharedState = Rc<RefCell<SimulationState>>;

/// How a host's member starts next time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StartMode {
    Init,
    Join,
    Restart,
}

/// One simulated host, running or not.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Host {
    pub(crate) name: String,
    /// The member's ID, once it has one.
    pub(crate) id: u64,
    pub(crate) start_mode: StartMode,
    pub(crate) disk: FakeDisk,
    pub(crate) env: Arc<HostEnv>,
    /// The range of flush durations, in µs.
    pub(crate) flush_us: Arc<SyncCell<(u64, u64)>>,
    pub(crate) dir: TempDir,
    /// Whether the host's software is running.
    pub(crate) is_up: bool,
    /// Set while the node is running.
    pub(crate) node: Option<Arc<Node>>,
    pub(crate) jobs: Option<mpsc::UnboundedSender<HostJob>>,
    /// Whether the host has been given a member ID in this cluster.
    pub(crate) has_member_id: bool,
    /// Whether the host has been removed from the cluster.
    pub(crate) is_removed: bool,
    /// Whether the host's removal was requested, and may have succeeded.
    pub(crate) is_leaving: bool,
}

/// A task that the simulator gives to a host.
pub(crate) enum HostJob {
    Call(CallGuard),
    Transfer,
    /// Admits a host to the cluster.
    Admit {
        host: usize,
    },
    /// Removes a host from the cluster.
    Remove {
        host: usize,
    },
    /// Reads every receipt, at the end of the run.
    ReadReceipts,
    /// Performs one write and one read, at the end of the run.
    CheckLiveness,
}

#[derive(Default)]
pub(crate) struct FinalChecks {
    pub(crate) is_live: BTreeMap<usize, bool>,
    pub(crate) receipts: Option<Vec<(u64, u64, u64, u64)>>,
}

pub(crate) struct SimulationState {
    pub(crate) hosts: Vec<Host>,
    pub(crate) clients: ClientPool,
    pub(crate) oracle: Oracle,
    pub(crate) coverage: Coverage,
    pub(crate) trace: Trace,
    pub(crate) tick: u64,
    pub(crate) violation: Option<Violation>,
    pub(crate) final_checks: FinalChecks,
    /// Whether a membership change is in progress.
    pub(crate) is_changing_membership: bool,
    /// Hosts that were admitted but not started yet, with their new member IDs.
    pub(crate) admitted_hosts: Vec<(usize, u64)>,
}

impl SimulationState {
    pub(crate) fn trace_line(&mut self, line: &impl std::fmt::Display) {
        self.trace.record(self.tick, line);
    }

    pub(crate) fn record_fault(&mut self, kind: &str, line: &impl std::fmt::Display) {
        self.coverage.increment(kind);
        self.trace.record(self.tick, &format!("fault {kind} {line}"));
    }

    pub(crate) fn record_violation(&mut self, violation: Violation) {
        self.trace_line(&format!("VIOLATION {violation}"));
        self.violation.get_or_insert(violation);
    }

    fn finish_call(&mut self, call: ClientCall, outcome: CallOutcome) {
        let finished_at = turmoil::sim_elapsed().unwrap_or(Duration::from_millis(self.tick));
        let true_ms =
            u64::try_from(crate::host_env::EPOCH_MS).unwrap() + u64::try_from(finished_at.as_millis()).unwrap();
        self.trace_line(&format!("call {} at n{} ended {outcome:?}", call.id, call.node));
        if let Err(violation) = self.oracle.record_outcome(call.id, outcome, finished_at, true_ms) {
            self.record_violation(violation);
        }
        self.clients.record_outcome(call, outcome, self.tick);
    }
}

/// A call in progress. If its host crashes, this is dropped, and the call ends with an unknown outcome.
pub(crate) struct CallGuard {
    shared: SharedState,
    call: Option<ClientCall>,
}

impl CallGuard {
    pub(crate) fn new(shared: &SharedState, call: ClientCall) -> Self {
        Self { shared: Rc::clone(shared), call: Some(call) }
    }
}

impl Drop for CallGuard {
    fn drop(&mut self) {
        if let Some(call) = self.call.take() {
            self.shared.borrow_mut().finish_call(call, CallOutcome::Unknown);
        }
    }
}

/// Runs one job at a member.
pub(crate) async fn run_job(shared: SharedState, node: Arc<Node>, host_index: usize, job: HostJob) {
    let cx = StoreRequest::new("");
    match job {
        HostJob::Call(mut guard) => {
            let Some(call) = guard.call else { return };
            {
                let mut state = shared.borrow_mut();
                state.trace_line(&format!(
                    "call {} at n{} by {}: {:?}",
                    call.id, call.node, call.client, call.operation
                ));
                state.oracle.record_start(call);
            }
            let outcome = execute(&node.store(), call).await;
            guard.call = None;
            shared.borrow_mut().finish_call(call, outcome);
        }
        HostJob::Transfer => {
            let transferred = node.control().transfer_leadership(&cx, None).await;
            let mut state = shared.borrow_mut();
            state.trace_line(&format!("transfer: {transferred:?}"));
            if transferred.is_ok() {
                state.coverage.increment("transfer");
            }
        }
        HostJob::Admit { host } => {
            let _change_guard = MembershipChangeGuard(Rc::clone(&shared));
            let address = format!("n{}:{}", host + 1, crate::host_env::PORT);
            let admitted = simulation::admit(&node, &address).await;
            let mut state = shared.borrow_mut();
            state.trace_line(&format!("admit n{}: {admitted:?}", host + 1));
            if let Ok(id) = admitted {
                state.coverage.increment("join");
                state.hosts[host].has_member_id = true;
                state.admitted_hosts.push((host, id));
            }
        }
        HostJob::Remove { host } => {
            let _change_guard = MembershipChangeGuard(Rc::clone(&shared));
            let id = {
                let mut state = shared.borrow_mut();
                state.hosts[host].is_leaving = true;
                state.hosts[host].id
            };
            let removed = node.control().remove(&cx, NodeId(id), MemberData::Destroyed).await.map(drop);
            let mut state = shared.borrow_mut();
            state.trace_line(&format!("remove n{}: {removed:?}", host + 1));
            if removed.is_ok() {
                state.coverage.increment("remove");
                state.hosts[host].is_removed = true;
            }
        }
        HostJob::CheckLiveness => {
            let is_live = check_liveness(&node, host_index).await;
            shared.borrow_mut().final_checks.is_live.insert(host_index, is_live);
        }
        HostJob::ReadReceipts => {
            if let Ok(stored_receipts) = read_receipts(&node.store(), Duration::from_secs(2)).await {
                let stored_receipts = stored_receipts
                    .into_iter()
                    .map(|(id, revision, value, now_ms)| (id, revision.0, value, now_ms))
                    .collect();
                shared.borrow_mut().final_checks.receipts = Some(stored_receipts);
            }
        }
    }
}

/// Held during a membership change. No other change begins until it is dropped.
struct MembershipChangeGuard(SharedState);

impl Drop for MembershipChangeGuard {
    fn drop(&mut self) {
        self.0.borrow_mut().is_changing_membership = false;
    }
}

/// Performs a new write, and returns whether a linearizable read sees it.
async fn check_liveness(node: &Node, host_index: usize) -> bool {
    use crate::tables::{Registers, row};
    use raft_store_core::{Freshness, TxDecision};
    let request = StoreRequest { id: String::new(), timeout: Duration::from_secs(3) };
    let key = 1_000_000 + host_index as u64;
    let store = node.store();
    let written = store.transact(&request, |tx| {
        let next = tx.get::<Registers>(&key)?.map_or(0, |record| record.row.a) + 1;
        let _ = tx.put::<Registers>(key, row(next, 0))?;
        Ok(TxDecision::Commit(next))
    });
    let Ok(written) = written.await else { return false };
    let read = store.view(&request, Freshness::Linearizable, |view| view.get::<Registers>(&key));
    matches!(read.await, Ok(done) if done.value.as_ref().is_some_and(|record| record.row.a >= written.value))
}
