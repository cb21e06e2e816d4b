//! The facts that an upstream provider asserted about a sign-in.

use raft_store_core::ClusterLevel;

/// The details of a sign-in at an upstream provider.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpstreamEvidence {
    /// The ID of the identity source.
    #[prost(string, tag = "1")]
    pub source: String,
    /// When the provider's response arrived, cluster time in ms. The user may have authenticated much earlier.
    #[prost(uint64, tag = "2")]
    pub received_ms: u64,
    /// The provider's authentication context class; empty if it sent none.
    #[prost(string, tag = "3")]
    pub acr: String,
    /// Whether the provider gave no authentication time, and asking it again would not yield one. Users may then change
    /// their own credentials as if they had authenticated at `received_ms`.
    #[prost(bool, tag = "4")]
    pub is_presumed_recent: bool,
    /// Whether the provider was asked for a second factor.
    #[prost(bool, tag = "5")]
    pub mfa_requested: bool,
    /// The provider's ID token, sealed for the user's record; empty unless it is needed for signing out there.
    #[prost(bytes = "vec", tag = "6")]
    pub sealed_id_token: Vec<u8>,
    /// The time by which the provider requires the session to expire, in ms since the Unix epoch.
    #[prost(uint64, optional, tag = "7")]
    pub session_expires_ms: Option<u64>,
}

impl UpstreamEvidence {
    /// The cluster level from which sessions hold these details and the provider's authentication time.
    pub const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    /// The allowed difference between a provider's clock and the cluster's, in ms.
    pub const CLOCK_SKEW_MS: u64 = 60_000;
}
