//! The stored records of SAML identity providers (IdPs), taken from their metadata.

use std::collections::BTreeMap;

use raft_store_core::{ClusterLevel, Table, TableId};
use woad_saml::Contact;

use crate::ids::{RealmId, SourceId};
use crate::tables;

/// The record of a SAML IdP. It is valid only while its [`MetadataFeed`](super::MetadataFeed) is. URLs that the IdP
/// does not have are empty.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SamlIdpRecord {
    /// The IdP's entity ID.
    #[prost(string, tag = "1")]
    pub entity_id: String,
    /// Its display names by language.
    #[prost(btree_map = "string, string", tag = "2")]
    pub names: BTreeMap<String, String>,
    /// Additional keywords by which users can search for it.
    #[prost(string, tag = "3")]
    pub keywords: String,
    /// The certificates of its signing keys, in DER.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub certificates: Vec<Vec<u8>>,
    /// The URL at which users sign in.
    #[prost(string, tag = "5")]
    pub sign_in_url: String,
    /// The URL that receives logout requests.
    #[prost(string, tag = "6")]
    pub logout_url: String,
    /// The URL that receives responses to the IdP's own logout requests.
    #[prost(string, tag = "7")]
    pub logout_response_url: String,
    /// The domains for which the IdP is authoritative.
    #[prost(string, repeated, tag = "8")]
    pub scopes: Vec<String>,
    /// Its entity categories and certifications.
    #[prost(string, repeated, tag = "9")]
    pub categories: Vec<String>,
    /// When the IdP's own metadata entry expires, in seconds since 1970.
    #[prost(uint64, optional, tag = "10")]
    pub valid_until: Option<u64>,
    /// The URL at which users sign in with the HTTP-POST binding.
    #[prost(string, tag = "11")]
    pub post_sign_in_url: String,
    /// The federation that registered it.
    #[prost(string, tag = "12")]
    pub registrar: String,
    /// The page for users whose sign-in failed.
    #[prost(string, tag = "13")]
    pub error_url: String,
    /// Its operator's contacts.
    #[prost(message, repeated, tag = "14")]
    pub contacts: Vec<Contact>,
    /// When it was fetched on demand from a metadata query service, as cluster time in ms; zero if it is from a feed.
    #[prost(uint64, tag = "15")]
    pub fetched_ms: u64,
}

/// SAML IdPs by realm, identity source, and the SHA-256 hashes of their feed's URL and of their entity ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SamlIdps;

impl Table for SamlIdps {
    type Key = (RealmId, SourceId, [u8; 32], [u8; 32]);
    type Row = SamlIdpRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_IDPS;
    const NAME: &'static str = "institutes";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}
