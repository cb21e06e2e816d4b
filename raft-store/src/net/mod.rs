//! Peer networking: gRPC (tonic) over mutual TLS, with separate channels for appends, heartbeats, snapshots and
//! forwarded calls.

mod accept;
mod announce;
mod channels;
mod client;
mod commits;
mod gate;
pub(crate) mod heartbeat;
mod heartbeat_acks;
mod keep_alive;
mod line;
mod listener;
mod log_gaps;
mod news;
mod refused;
mod server;
mod snapshots;
mod tls;
mod trusting;

pub(crate) use accept::Doors;
pub(crate) use announce::Replicated;
pub(crate) use channels::{Channels, Purpose};
pub(crate) use client::NetworkFactory;
pub(crate) use gate::{Gate, says_behind, says_removed};
pub(crate) use heartbeat_acks::HeartbeatAcks;
pub(crate) use line::Line;
#[cfg(feature = "simulation")]
pub(crate) use listener::serve_plain;
pub(crate) use listener::serve_tls;
pub(crate) use refused::RefusedPeers;
pub(crate) use server::PeerService;
pub(crate) use tls::TlsNet;

/// Maximum size of a message, in bytes. It fits an append from release 0.3 (2 MiB), a proposal (1 MiB) and a snapshot
/// run.
pub(crate) const MESSAGE_LIMIT: usize = 8 * 1024 * 1024;
