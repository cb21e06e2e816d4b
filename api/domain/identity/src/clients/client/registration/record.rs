//! The stored records of registrations: who owns a client, who registered it, and when it expires.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, Read, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp,
};

use super::expiry_index::RegistrationsByRealmExpiry;
use crate::ids::{ClientId, RealmId, UserId};
use crate::mentions::MentionIndex;
use crate::tables;

/// The cluster level from which dynamic client registration is available.
const SINCE: ClusterLevel = ClusterLevel(2);

/// Whether these tables can be read and written yet.
pub(super) fn are_tables_available(read: &dyn Read) -> bool {
    read.level() >= SINCE
}

/// A user's ownership of a client.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ClientOwner {
    /// The start of the ownership, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub since_ms: u64,
    /// Whether the user became an owner merely by consenting to the client, which another user may control.
    #[prost(bool, tag = "2")]
    pub by_consent: bool,
}

/// Owners by realm, client and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientOwners;

impl Table for ClientOwners {
    type Key = (RealmId, ClientId, UserId);
    type Row = ClientOwner;
    type Indexes = (ClientsByOwner,);
    type Sets = (OwnersOfClient, ClientsOfOwner);
    const ID: TableId = tables::CLIENT_OWNERS;
    const NAME: &'static str = "client owners";
    const SINCE: ClusterLevel = SINCE;
}

/// Index of the clients that each user owns.
#[derive(Clone, Copy, Debug)]
pub struct ClientsByOwner;

impl Index for ClientsByOwner {
    type Table = ClientOwners;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::CLIENTS_BY_OWNER;
    const NAME: &'static str = "clients by owner";
    const UNIQUE: bool = false;
    fn keys((realm, _, user): &(RealmId, ClientId, UserId), _: &ClientOwner) -> Vec<(RealmId, UserId)> {
        vec![(realm.clone(), *user)]
    }
}

/// The owners of a client, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct OwnersOfClient;

impl RecordSet for OwnersOfClient {
    type Table = ClientOwners;
    type Prefix = (RealmId, ClientId);
    const ID: SetId = tables::OWNERS_OF_CLIENT;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, client, _): &(RealmId, ClientId, UserId), _: &ClientOwner) -> Vec<(RealmId, ClientId)> {
        vec![(realm.clone(), client.clone())]
    }
}

/// The clients that a user owns, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ClientsOfOwner;

impl RecordSet for ClientsOfOwner {
    type Table = ClientOwners;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::CLIENTS_OF_OWNER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::CLIENTS_BY_OWNER);
    fn prefixes(key: &(RealmId, ClientId, UserId), row: &ClientOwner) -> Vec<(RealmId, UserId)> {
        ClientsByOwner::keys(key, row)
    }
}

/// The registration record of a client that no administrator or operator created.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ClientRegistration {
    /// The user who registered or redeemed the client; empty for an anonymous registration.
    #[prost(bytes = "vec", tag = "1")]
    pub registered_by: Vec<u8>,
    /// The time at which the client expires unless it is used, in milliseconds of cluster time; zero means never.
    #[prost(uint64, tag = "2")]
    pub expires_at_ms: u64,
}

impl ClientRegistration {
    /// Returns the user who registered the client, or `None` for an anonymous registration.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn registrant(&self) -> Result<Option<UserId>, AbortError> {
        if self.registered_by.is_empty() {
            return Ok(None);
        }
        let id = <[u8; 16]>::try_from(self.registered_by.as_slice());
        id.map(|id| Some(UserId(id))).map_err(|_| AbortError::corrupt("registrant of a client"))
    }
}

/// Registrations by realm and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Registrations;

impl Table for Registrations {
    type Key = (RealmId, ClientId);
    type Row = ClientRegistration;
    type Indexes = (RegistrationsByExpiry, RegistrationsByRealmExpiry, MentionIndex<Self>);
    type Sets = ();
    const ID: TableId = tables::REGISTRATIONS;
    const NAME: &'static str = "client registrations";
    const SINCE: ClusterLevel = SINCE;
}

/// Index of the registrations that expire, earliest first.
#[derive(Clone, Copy, Debug)]
pub struct RegistrationsByExpiry;

impl Index for RegistrationsByExpiry {
    type Table = Registrations;
    type Key = u64;
    const ID: IndexId = tables::REGISTRATIONS_BY_EXPIRY;
    const NAME: &'static str = "client registrations by end";
    const UNIQUE: bool = false;
    fn keys(_: &(RealmId, ClientId), row: &ClientRegistration) -> Vec<u64> {
        Some(row.expires_at_ms).filter(|expires_ms| *expires_ms != 0).into_iter().collect()
    }
}

/// Returns a client's registration record, or `None` if an administrator or operator created the client.
pub(crate) fn load_registration(
    read: &dyn Read,
    realm: &RealmId,
    client: &ClientId,
) -> Result<Option<ClientRegistration>, AbortError> {
    Ok(read.get::<Registrations>(&(realm.clone(), client.clone()))?.map(|stored| stored.row))
}

/// The share of its hourly registration budget that a network has used.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RegistrationRate {
    /// The time at which the budget is full again, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub refilled_at_ms: u64,
}

/// Registration budgets by realm and network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegistrationRates;

impl Table for RegistrationRates {
    type Key = (RealmId, Vec<u8>);
    type Row = RegistrationRate;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REGISTRATION_RATES;
    const NAME: &'static str = "client registration rates";
    const SINCE: ClusterLevel = SINCE;
    fn expires(row: &RegistrationRate) -> Option<Timestamp> {
        Some(Timestamp(row.refilled_at_ms))
    }
}
