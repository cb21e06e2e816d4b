//! The operations that clients request, and their outcomes.

use std::time::Duration;

use raft_store_core::{Freshness, Revision};

/// A transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteOperation {
    /// Creates a single-use code.
    IssueCode {
        code: u64,
    },
    /// Uses up a single-use code.
    ConsumeCode {
        code: u64,
    },
    /// Rotates a family's secret. `presented` must be the currently valid secret, or the family is revoked.
    Rotate {
        family: u64,
        presented_secret: u64,
    },
    Increment {
        counter: u64,
    },
    TakeSlot {
        slot: u64,
    },
    ReleaseSlot {
        slot: u64,
    },
    /// Writes a register without reading it.
    Set {
        register: u64,
    },
    /// Acquires a lease for `ms` of cluster time, if it is free.
    AcquireLease {
        lease: u64,
        duration_ms: u64,
    },
    /// Adds a member, if the group has room.
    Join {
        group: u64,
    },
    /// Removes the member with the lowest number.
    Leave {
        group: u64,
    },
    /// Creates a user, if the name is free.
    Create {
        name: u64,
    },
    /// Removes the user with this name.
    Remove {
        name: u64,
    },
    /// Revokes everything issued to the client so far.
    Revoke {
        client: u64,
    },
    Suspend {
        client: u64,
        active: bool,
    },
}

/// A read-only query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReadOperation {
    Code {
        code: u64,
    },
    Counter {
        counter: u64,
    },
    Slot {
        slot: u64,
    },
    Register {
        register: u64,
    },
    Lease {
        lease: u64,
    },
    /// The number of members of a group.
    Group {
        group: u64,
    },
    /// The user with this name.
    Name {
        name: u64,
    },
    /// Whether tokens may be issued to the client.
    CanIssue {
        client: u64,
    },
    /// The client's revocation marker, which decides whether a token is active.
    Introspect {
        client: u64,
        issued_revision: u64,
    },
    /// The receipt of a transaction.
    Receipt {
        transaction_id: u64,
    },
}

/// An operation that a client performs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operation {
    Write(WriteOperation),
    Read(ReadOperation, Freshness),
}

/// An operation sent to a node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientCall {
    /// A sequence number, which is also the key of a transaction's receipt.
    pub(crate) id: u64,
    pub(crate) client: usize,
    pub(crate) node: u64,
    pub(crate) operation: Operation,
    pub(crate) timeout: Duration,
}

/// The outcome of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallOutcome {
    /// Committed at `revision` with this result, after being evaluated at the time `now_ms`.
    Committed { revision: Revision, result: u64, now_ms: u64 },
    /// Served without a write from a view at this revision.
    ReadOnly { revision: Revision, result: u64, now_ms: u64, age: Duration },
    /// The operation certainly had no effect.
    NotApplied,
    /// The operation may or may not have taken effect.
    Unknown,
}

/// The result that stands for a rejection or a missing record.
pub(crate) const NO_VALUE: u64 = u64::MAX;
/// The result of the transaction that revoked a family.
pub(crate) const FAMILY_REVOKED: u64 = u64::MAX - 1;
