//! Verified responses from SAML IdPs, stored between the cross-site form post and the following request, which carries
//! our cookies.

use raft_store_core::{ClusterLevel, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::tables;

/// The record of a verified SAML response.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PostedSamlResponse {
    /// The content of the response, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub sealed_content: Vec<u8>,
    /// When the record expires, as cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
}

/// Verified SAML responses by realm and the hash of a single-use token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PostedSamlResponses;

impl Table for PostedSamlResponses {
    type Key = (RealmId, TokenHash);
    type Row = PostedSamlResponse;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::POSTED_RESPONSES;
    const NAME: &'static str = "posted answers";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &PostedSamlResponse) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}
