//! The stored state of clients that follow a metadata document, and the index that finds them.

use raft_store_core::{Index, IndexId, RecordSet, SetAccessPath, SetId};

use super::field_enums::GrantType;
use super::locked_fields;
use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::tables;

/// The state of the metadata document that a client's record follows.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DocumentStatus {
    /// The time at which the document was fetched, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub fetched_ms: u64,
    /// The time from which the document is fetched again, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub refresh_at_ms: u64,
    /// Whether an administrator has updated the client.
    #[prost(bool, tag = "3")]
    pub is_customised: bool,
    /// Whether the document was found invalid or gone since it was last applied.
    #[prost(bool, tag = "4")]
    pub is_rejected: bool,
    /// The document's `scope`. If empty, it requests all scopes that are open to registration.
    #[prost(string, tag = "5")]
    pub requested_scope: String,
    /// Whether the document lists the `refresh_token` grant.
    #[prost(bool, tag = "6")]
    pub requests_refresh_grant: bool,
    /// The user whose consent stored the client. It counts towards their limit, and gives them no rights.
    #[prost(bytes = "vec", tag = "7")]
    pub first_user: Vec<u8>,
}

impl Client {
    /// Returns the field that would let a client with a document act without the authorization endpoint, which is
    /// where the realm's list of sources is enforced.
    pub(super) fn find_document_conflict(&self) -> Option<&'static str> {
        self.document.as_ref()?;
        let supported = [GrantType::AuthorizationCode.stored(), GrantType::RefreshToken.stored()];
        if self.grant_types.iter().any(|grant| !supported.contains(grant)) {
            return Some("grant_types");
        }
        self.allow_introspection.then_some("allow_introspection")
    }

    /// Whether the client has a document, and no administrator has locked this field.
    pub(crate) fn follows_document(&self, field: &str) -> bool {
        self.document.is_some() && !locked_fields::is_locked(self, field)
    }

    /// Whether recreating the client from its document would undo an administrator's decision.
    pub(crate) fn overrides_document(&self) -> bool {
        self.customises_document() || (self.document.is_some() && !self.active)
    }

    /// Whether an administrator has changed a client with a document, other than by suspending it.
    pub(crate) fn customises_document(&self) -> bool {
        self.document.as_ref().is_some_and(|status| {
            status.is_customised || self.restrict_access || self.has_extensions() || self.logo_hash.is_some()
        })
    }
}

/// Index of the clients that follow a document. No record from before the index does, so it needs no filling.
#[derive(Clone, Copy, Debug)]
pub struct DocumentClientsByRealm;

impl Index for DocumentClientsByRealm {
    type Table = Clients;
    type Key = RealmId;
    const ID: IndexId = tables::DOCUMENT_CLIENTS_BY_REALM;
    const NAME: &'static str = "clients with metadata documents";
    const UNIQUE: bool = false;

    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<RealmId> {
        row.document.iter().map(|_| realm.clone()).collect()
    }
}

/// A realm's clients that follow a document, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct DocumentClients;

impl RecordSet for DocumentClients {
    type Table = Clients;
    type Prefix = RealmId;
    const ID: SetId = tables::DOCUMENT_CLIENTS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::DOCUMENT_CLIENTS_BY_REALM);

    fn prefixes(key: &(RealmId, ClientId), row: &Client) -> Vec<RealmId> {
        DocumentClientsByRealm::keys(key, row)
    }
}
