//! Peer networking: gRPC (tonic) over mutual TLS, with separate channels for appends, heartbeats, snapshots and
//! forwarded calls.

mod accept;
mod announce;
mod call_stream;
mod channels;
mod client;
mod commit_coalescing;
mod gate;
pub(crate) mod heartbeat;
mod heartbeat_acks;
mod keep_alive;
mod listener;
mod log_gaps;
mod rejected_peers;
mod response_dedup;
mod server;
mod snapshots;
mod timeouts;
mod tls;
mod trust_checked_stream;

pub(crate) use accept::PeerLimiters;
pub(crate) use announce::ReplicationTracker;
pub(crate) use call_stream::CallStream;
pub(crate) use channels::{ChannelPurpose, PeerChannels};
pub(crate) use client::NetworkFactory;
pub(crate) use gate::{PeerGate, is_data_lost_status, is_removed_status};
pub(crate) use heartbeat_acks::HeartbeatAcks;
#[cfg(feature = "simulation")]
pub(crate) use listener::serve_plain;
pub(crate) use listener::serve_tls;
pub(crate) use rejected_peers::RejectedPeerCounter;
pub(crate) use server::PeerService;
pub(crate) use timeouts::{TimeoutSelector, Timeouts, is_learner};
pub(crate) use tls::TlsDialer;

/// Maximum size of a message, in bytes. It fits an append from release 0.3 (2 MiB), a proposal (1 MiB) and a snapshot
/// run.
pub(crate) const MAX_MESSAGE_BYTES: usize = 8 * 1024 * 1024;
