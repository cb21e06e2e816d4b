//! The simulated clients: which operation each sends next, to which node, and how it handles the outcome.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{Freshness, Revision};
use rand::RngExt;
use rand::rngs::SmallRng;

use crate::op::{Call, Ended, NONE, Op, Read, Write};

const CLIENTS: usize = 20;
const FAMILIES: u64 = 4;

#[derive(Clone, Default)]
struct Client {
    busy: bool,
    /// The earliest tick for the next call.
    next: u64,
    /// An operation that was not done, to be retried at another node.
    again: Option<Op>,
    /// The highest revision that the client has seen.
    seen: u64,
}

/// All clients, and the knowledge that they share.
pub(crate) struct Clients {
    all: Vec<Client>,
    calls: u64,
    /// Codes that were minted and are not known to be used.
    codes: Vec<u64>,
    /// The latest secret of each family.
    secrets: [u64; FAMILIES as usize],
    /// Issued tokens: the client, and the revision at which the token was issued.
    tokens: Vec<(u64, u64)>,
    /// The longest pause between two calls of a client, in ticks.
    pub(crate) think: u64,
    /// Whether every call uses the longest timeout.
    pub(crate) patient: bool,
    /// Nodes that are sent no writes, as long as another is open.
    pub(crate) read_only: BTreeSet<u64>,
}

impl Clients {
    pub(crate) fn new(think: u64, patient: bool) -> Self {
        let secrets = [0; FAMILIES as usize];
        let all = vec![Client::default(); CLIENTS];
        Self {
            all,
            calls: 0,
            codes: Vec::new(),
            secrets,
            tokens: Vec::new(),
            think,
            patient,
            read_only: BTreeSet::new(),
        }
    }

    /// Returns whether no client is waiting for a response.
    pub(crate) fn idle(&self) -> bool {
        self.all.iter().all(|client| !client.busy)
    }

    /// Returns the calls that start in this tick, each at one of the open members.
    pub(crate) fn begin(&mut self, tick: u64, open: &[u64], rng: &mut SmallRng) -> Vec<Call> {
        let mut calls = Vec::new();
        for at in 0..self.all.len() {
            if self.all[at].busy || self.all[at].next > tick || open.is_empty() {
                continue;
            }
            let op = self.all[at].again.take().unwrap_or_else(|| self.choose(at, rng));
            self.calls += 1;
            let writable: Vec<u64> = open.iter().copied().filter(|node| !self.read_only.contains(node)).collect();
            let nodes = if matches!(op, Op::Write(_)) && !writable.is_empty() { &writable } else { open };
            let node = nodes[rng.random_range(0..nodes.len())];
            let within = [150, 400, 1_000, 2_000, 5_000][rng.random_range(0..5)];
            let within = if self.patient { 5_000 } else { within };
            let call = Call { id: self.calls, client: at, node, op, within: Duration::from_millis(within) };
            self.all[at].busy = true;
            calls.push(call);
        }
        calls
    }

    /// Updates the clients' state with the outcome of a call.
    pub(crate) fn ended(&mut self, call: Call, ended: Ended, tick: u64) {
        let client = &mut self.all[call.client];
        client.busy = false;
        // The think time is derived from the call's ID, because hosts must not draw from the simulator's random number
        // generator.
        client.next = tick + 1 + (call.id.wrapping_mul(0x9e37_79b9) >> 7) % self.think;
        match ended {
            Ended::Committed { revision, answer, .. } => {
                client.seen = client.seen.max(revision.0);
                match call.op {
                    Op::Write(Write::Mint { code }) => self.codes.push(code),
                    Op::Write(Write::Rotate { family, .. }) if answer < NONE - 1 => {
                        self.secrets[usize::try_from(family % FAMILIES).unwrap()] = answer;
                    }
                    _ => {}
                }
            }
            Ended::Answered { revision, answer, .. } => {
                client.seen = client.seen.max(revision.0);
                if let Op::Read(Read::Issue { client }, _) = call.op
                    && answer == 1
                {
                    self.tokens.push((client, revision.0));
                }
            }
            Ended::NotDone if !call.id.is_multiple_of(3) => client.again = Some(call.op),
            Ended::NotDone | Ended::Unknown => {}
        }
    }

    fn choose(&mut self, at: usize, rng: &mut SmallRng) -> Op {
        let id = self.calls + 1;
        let of = |rng: &mut SmallRng, n: u64| rng.random_range(0..n);
        let write = match rng.random_range(0..100) {
            0..8 => Write::Mint { code: id },
            8..18 => {
                let Some(last) = self.codes.len().checked_sub(1) else { return Op::Write(Write::Mint { code: id }) };
                // Sometimes two clients have the same code, and sometimes a code is used a second time.
                let chosen = rng.random_range(last.saturating_sub(4)..=last);
                let code = if rng.random_bool(0.3) { self.codes.remove(chosen) } else { self.codes[chosen] };
                Write::Consume { code }
            }
            18..26 => {
                let slot = of(rng, FAMILIES);
                let good = self.secrets[usize::try_from(slot).unwrap()];
                // A revoked family is restarted under another key after a while.
                let family = slot + FAMILIES * (id / 400);
                let presented = if rng.random_bool(0.9) { good } else { good.saturating_sub(1) };
                Write::Rotate { family, presented }
            }
            26..32 => Write::Increment { counter: of(rng, 3) },
            32..37 => Write::Take { slot: of(rng, 2) },
            37..42 => Write::GiveBack { slot: of(rng, 2) },
            42..45 => Write::Set { register: of(rng, 3) },
            45..49 => Write::Acquire { lease: of(rng, 3), ms: rng.random_range(200..2_500) },
            49..54 => Write::Join { group: of(rng, 2) },
            54..57 => Write::Leave { group: of(rng, 2) },
            57..60 => Write::Create { name: of(rng, 4) },
            60..62 => Write::Remove { name: of(rng, 4) },
            62..64 => Write::Revoke { client: of(rng, 3) },
            64..67 => Write::Suspend { client: of(rng, 3), active: rng.random_bool(0.5) },
            _ => return self.ask(at, rng),
        };
        Op::Write(write)
    }

    fn ask(&self, at: usize, rng: &mut SmallRng) -> Op {
        let of = |rng: &mut SmallRng, n: u64| rng.random_range(0..n);
        let read = match rng.random_range(0..20) {
            0 => Read::Code { code: of(rng, self.calls + 1) },
            1 => Read::Counter { counter: of(rng, 3) },
            2 | 3 => Read::Slot { slot: of(rng, 2) },
            4 => Read::Register { register: of(rng, 3) },
            5 | 6 => Read::Lease { lease: of(rng, 3) },
            7 => Read::Group { group: of(rng, 2) },
            8 => Read::Name { name: of(rng, 4) },
            9..14 => {
                let grace = [0, 500, 2_000, 10_000][rng.random_range(0..4)];
                let fresh = Freshness::Issuing { grace: Duration::from_millis(grace) };
                return Op::Read(Read::Issue { client: of(rng, 3) }, fresh);
            }
            14..17 if !self.tokens.is_empty() => {
                let (client, issued) = self.tokens[rng.random_range(0..self.tokens.len())];
                return Op::Read(Read::Introspect { client, issued }, Freshness::Linearizable);
            }
            _ => Read::Receipt { of: (self.calls + 1).saturating_sub(of(rng, 60)) },
        };
        let fresh = match rng.random_range(0..10) {
            0..6 => Freshness::Linearizable,
            6..8 => Freshness::AtLeast(Revision(self.all[at].seen)),
            _ => Freshness::Local,
        };
        Op::Read(read, fresh)
    }
}
