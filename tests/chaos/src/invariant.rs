//! The names of the invariants that the chaos tests check. A violation is printed as `name: message`, and
//! `mutants.txt` matches that output.

/// No acknowledged write is lost.
pub(crate) const ACKNOWLEDGED_WRITE_DURABLE: &str = "acknowledged-write-durable";

/// Every stored object was created by a request from a client.
pub(crate) const NO_PHANTOM_WRITES: &str = "no-phantom-writes";

/// A read returns the value that the record had at some point between the request and the response.
pub(crate) const LINEARIZABILITY: &str = "linearizability";

/// Once a revocation is acknowledged, no replica reports the token as active.
pub(crate) const REVOCATION_FINAL: &str = "revocation-final";

/// A client with a maximum staleness is answered without the leader, and never from older state than that.
pub(crate) const BOUNDED_STALENESS: &str = "bounded-staleness";

/// Once a suspension is acknowledged, every replica rejects the user's tokens until the user is resumed.
pub(crate) const SUSPENSION_ENFORCED: &str = "suspension-enforced";

/// A refresh token has at most one successor, however many replicas it is presented to.
pub(crate) const REFRESH_TOKEN_SINGLE_USE: &str = "refresh-token-single-use";

/// An authorization code, client assertion, proof of possession, pushed authorization request or second-factor code
/// is accepted only once in the whole cluster.
pub(crate) const CREDENTIAL_SINGLE_USE: &str = "credential-single-use";

/// A device code yields at most one refresh token.
pub(crate) const DEVICE_CODE_SINGLE_USE: &str = "device-code-single-use";

/// Of several users created with the same name at different replicas, exactly one exists.
pub(crate) const UNIQUE_USER_NAME: &str = "unique-user-name";

/// A client sees its own acknowledged writes at every node that responds.
pub(crate) const READ_YOUR_WRITES: &str = "read-your-writes";

/// All replicas have the same state at the same log index.
pub(crate) const REPLICAS_EQUAL: &str = "replicas-equal";

/// Raft's safety properties hold, and a faulty or removed node does not force new terms.
pub(crate) const RAFT_SAFETY: &str = "raft-safety";

/// The cluster accepts writes while it has a quorum, and every node recovers in time after the last fault.
pub(crate) const RECOVERY_IN_TIME: &str = "recovery-in-time";

/// A node without a quorum is not ready and serves only the requests that need no quorum.
pub(crate) const FAIL_CLOSED: &str = "fail-closed";

/// A node stays within its limits on memory and open files, and no input makes it panic or hang.
pub(crate) const NODE_WITHIN_LIMITS: &str = "node-within-limits";

/// Backups and the shipped log are complete, and a restore reproduces the original state.
pub(crate) const BACKUP_RESTORABLE: &str = "backup-restorable";

/// Expiry is decided by cluster time, which a wrong clock on one node does not change.
pub(crate) const CLUSTER_TIME: &str = "cluster-time";

/// Corrupted, mismatched or rolled-back data is rejected. The name describes the violation.
pub(crate) const MISSING_REJECTION: &str = "missing-rejection";

/// A node exits with an error when it cannot write to its disk.
pub(crate) const FAIL_STOP: &str = "fail-stop";

/// Client requests to healthy nodes succeed. During a rolling restart or upgrade, they may need one retry.
pub(crate) const REQUESTS_SUCCEED: &str = "requests-succeed";

/// A node that is asked to stop exits successfully and in time.
pub(crate) const GRACEFUL_SHUTDOWN: &str = "graceful-shutdown";

/// An upgrade can be finalised once every node runs the new version.
pub(crate) const UPGRADE_FINALISED: &str = "upgrade-finalised";

/// A node is not ready while it considers the peer certificates expired, and recovers without a restart.
pub(crate) const PEER_CERTIFICATE_EXPIRY: &str = "peer-certificate-expiry";

/// A rotation completes on every node without interrupting writes.
pub(crate) const ROTATION_WITHOUT_OUTAGE: &str = "rotation-without-outage";

/// A flood of idle connections causes no election.
pub(crate) const STABLE_LEADER_UNDER_FLOOD: &str = "stable-leader-under-flood";
