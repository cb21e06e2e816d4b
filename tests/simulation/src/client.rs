//! The simulated clients: which operation each sends next, to which node, and how it handles the outcome.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{Freshness, Revision};
use rand::RngExt;
use rand::rngs::SmallRng;

use crate::operation::{CallOutcome, ClientCall, NO_VALUE, Operation, ReadOperation, WriteOperation};

const CLIENT_COUNT: usize = 20;
const FAMILY_COUNT: u64 = 4;

#[derive(Clone, Default)]
struct SimulatedClient {
    is_busy: bool,
    /// The earliest tick for the next call.
    next_call_tick: u64,
    /// An operation that was not done, to be retried at another node.
    retry: Option<Operation>,
    /// The highest revision that the client has seen.
    highest_revision: u64,
}

/// All clients, and the knowledge that they share.
pub(crate) struct ClientPool {
    clients: Vec<SimulatedClient>,
    call_count: u64,
    /// Codes that were minted and are not known to be used.
    unused_codes: Vec<u64>,
    /// The latest secret of each family.
    secrets: [u64; FAMILY_COUNT as usize],
    /// Issued tokens: the client, and the revision at which the token was issued.
    tokens: Vec<(u64, u64)>,
    /// The longest pause between two calls of a client, in ticks.
    pub(crate) max_think_ticks: u64,
    /// Whether every call uses the longest timeout.
    pub(crate) uses_max_timeout: bool,
    /// Nodes that are sent no writes, as long as another node is running.
    pub(crate) read_only_nodes: BTreeSet<u64>,
}

impl ClientPool {
    pub(crate) fn new(max_think_ticks: u64, uses_max_timeout: bool) -> Self {
        let secrets = [0; FAMILY_COUNT as usize];
        let client_states = vec![SimulatedClient::default(); CLIENT_COUNT];
        Self {
            clients: client_states,
            call_count: 0,
            unused_codes: Vec::new(),
            secrets,
            tokens: Vec::new(),
            max_think_ticks,
            uses_max_timeout,
            read_only_nodes: BTreeSet::new(),
        }
    }

    /// Returns whether no client is waiting for a response.
    pub(crate) fn is_idle(&self) -> bool {
        self.clients.iter().all(|client| !client.is_busy)
    }

    /// Returns the calls that start in this tick, each at one of the running nodes.
    pub(crate) fn start_calls(&mut self, tick: u64, open: &[u64], rng: &mut SmallRng) -> Vec<ClientCall> {
        let mut calls = Vec::new();
        for index in 0..self.clients.len() {
            if self.clients[index].is_busy || self.clients[index].next_call_tick > tick || open.is_empty() {
                continue;
            }
            let op = self.clients[index].retry.take().unwrap_or_else(|| self.choose_operation(index, rng));
            self.call_count += 1;
            let writable: Vec<u64> = open.iter().copied().filter(|node| !self.read_only_nodes.contains(node)).collect();
            let nodes = if matches!(op, Operation::Write(_)) && !writable.is_empty() { &writable } else { open };
            let node = nodes[rng.random_range(0..nodes.len())];
            let timeout = [150, 400, 1_000, 2_000, 5_000][rng.random_range(0..5)];
            let timeout = if self.uses_max_timeout { 5_000 } else { timeout };
            let call = ClientCall {
                id: self.call_count,
                client: index,
                node,
                operation: op,
                timeout: Duration::from_millis(timeout),
            };
            self.clients[index].is_busy = true;
            calls.push(call);
        }
        calls
    }

    /// Updates the clients' state with the outcome of a call.
    pub(crate) fn record_outcome(&mut self, call: ClientCall, outcome: CallOutcome, tick: u64) {
        let client = &mut self.clients[call.client];
        client.is_busy = false;
        // The think time is derived from the call's ID, because hosts must not draw from the simulator's random number
        // generator.
        client.next_call_tick = tick + 1 + (call.id.wrapping_mul(0x9e37_79b9) >> 7) % self.max_think_ticks;
        match outcome {
            CallOutcome::Committed { revision, result, .. } => {
                client.highest_revision = client.highest_revision.max(revision.0);
                match call.operation {
                    Operation::Write(WriteOperation::IssueCode { code }) => self.unused_codes.push(code),
                    Operation::Write(WriteOperation::Rotate { family, .. }) if result < NO_VALUE - 1 => {
                        self.secrets[usize::try_from(family % FAMILY_COUNT).unwrap()] = result;
                    }
                    _ => {}
                }
            }
            CallOutcome::ReadOnly { revision, result, .. } => {
                client.highest_revision = client.highest_revision.max(revision.0);
                if let Operation::Read(ReadOperation::CanIssue { client }, _) = call.operation
                    && result == 1
                {
                    self.tokens.push((client, revision.0));
                }
            }
            CallOutcome::NotApplied if !call.id.is_multiple_of(3) => client.retry = Some(call.operation),
            CallOutcome::NotApplied | CallOutcome::Unknown => {}
        }
    }

    fn choose_operation(&mut self, index: usize, rng: &mut SmallRng) -> Operation {
        let id = self.call_count + 1;
        let random_below = |rng: &mut SmallRng, n: u64| rng.random_range(0..n);
        let write = match rng.random_range(0..100) {
            0..8 => WriteOperation::IssueCode { code: id },
            8..18 => {
                let Some(last) = self.unused_codes.len().checked_sub(1) else {
                    return Operation::Write(WriteOperation::IssueCode { code: id });
                };
                // Sometimes two clients have the same code, and sometimes a code is used a second time.
                let chosen = rng.random_range(last.saturating_sub(4)..=last);
                let code =
                    if rng.random_bool(0.3) { self.unused_codes.remove(chosen) } else { self.unused_codes[chosen] };
                WriteOperation::ConsumeCode { code }
            }
            18..26 => {
                let slot = random_below(rng, FAMILY_COUNT);
                let valid = self.secrets[usize::try_from(slot).unwrap()];
                // A revoked family is restarted under another key after a while.
                let family = slot + FAMILY_COUNT * (id / 400);
                let presented_secret = if rng.random_bool(0.9) { valid } else { valid.saturating_sub(1) };
                WriteOperation::Rotate { family, presented_secret }
            }
            26..32 => WriteOperation::Increment { counter: random_below(rng, 3) },
            32..37 => WriteOperation::TakeSlot { slot: random_below(rng, 2) },
            37..42 => WriteOperation::ReleaseSlot { slot: random_below(rng, 2) },
            42..45 => WriteOperation::Set { register: random_below(rng, 3) },
            45..49 => {
                WriteOperation::AcquireLease { lease: random_below(rng, 3), duration_ms: rng.random_range(200..2_500) }
            }
            49..54 => WriteOperation::Join { group: random_below(rng, 2) },
            54..57 => WriteOperation::Leave { group: random_below(rng, 2) },
            57..60 => WriteOperation::Create { name: random_below(rng, 4) },
            60..62 => WriteOperation::Remove { name: random_below(rng, 4) },
            62..64 => WriteOperation::Revoke { client: random_below(rng, 3) },
            64..67 => WriteOperation::Suspend { client: random_below(rng, 3), active: rng.random_bool(0.5) },
            _ => return self.choose_read(index, rng),
        };
        Operation::Write(write)
    }

    fn choose_read(&self, index: usize, rng: &mut SmallRng) -> Operation {
        let random_below = |rng: &mut SmallRng, n: u64| rng.random_range(0..n);
        let read = match rng.random_range(0..20) {
            0 => ReadOperation::Code { code: random_below(rng, self.call_count + 1) },
            1 => ReadOperation::Counter { counter: random_below(rng, 3) },
            2 | 3 => ReadOperation::Slot { slot: random_below(rng, 2) },
            4 => ReadOperation::Register { register: random_below(rng, 3) },
            5 | 6 => ReadOperation::Lease { lease: random_below(rng, 3) },
            7 => ReadOperation::Group { group: random_below(rng, 2) },
            8 => ReadOperation::Name { name: random_below(rng, 4) },
            9..14 => {
                let grace = [0, 500, 2_000, 10_000][rng.random_range(0..4)];
                let freshness = Freshness::Issuing { grace: Duration::from_millis(grace) };
                return Operation::Read(ReadOperation::CanIssue { client: random_below(rng, 3) }, freshness);
            }
            14..17 if !self.tokens.is_empty() => {
                let (client, issued) = self.tokens[rng.random_range(0..self.tokens.len())];
                return Operation::Read(
                    ReadOperation::Introspect { client, issued_revision: issued },
                    Freshness::Linearizable,
                );
            }
            _ => ReadOperation::Receipt { transaction_id: (self.call_count + 1).saturating_sub(random_below(rng, 60)) },
        };
        let freshness = match rng.random_range(0..10) {
            0..6 => Freshness::Linearizable,
            6..8 => Freshness::AtLeast(Revision(self.clients[index].highest_revision)),
            8 => Freshness::Bounded { max_age: Duration::from_secs(1) },
            _ => Freshness::Local,
        };
        Operation::Read(read, freshness)
    }
}
