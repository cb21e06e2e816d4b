//! Limits of the peer port, with their rationale.

use std::time::Duration;

use woad_admission::{ConnectionCaps, ThrottleLimits};

/// A connection is closed if its handshake takes longer than this.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// A read replica is not ready, and reports that it is cut off, when no quorum has responded for this long. At 300 ms
/// of round trip, its state is normally confirmed within a second, and within four after a leader change.
pub const READ_REPLICA_MAX_QUORUM_AGE: Duration = Duration::from_secs(5);
/// Limits for connections from members, and for connections still in the handshake. Each member holds only a few.
pub const MEMBER_CONNECTIONS: ConnectionCaps = ConnectionCaps { total: 512, per_source: 64, fresh_per_source: 64 };
/// Limits for connections without a certificate. They cost nothing to open, and can only be used to join.
pub const ANONYMOUS_CONNECTIONS: ConnectionCaps = ConnectionCaps { total: 16, per_source: 4, fresh_per_source: 16 };
/// Maximum number of bytes that a peer without a certificate may send: a certificate request and a token.
pub const MAX_ANONYMOUS_BYTES: usize = 64 * 1024;
/// The rate limit for failed joins per source. A token cannot be guessed, but checking one has a cost.
pub const FAILED_JOINS: ThrottleLimits = ThrottleLimits { burst: 20, per_minute: 120 };
/// Maximum number of join requests handled concurrently. Further callers are told to try another member.
pub const MAX_CONCURRENT_JOINS: usize = 16;
