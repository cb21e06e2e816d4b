//! SAML clients: their additional settings, and lookup by entity ID.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Table, TableId, Tx};
use woad_saml::{NameId, SamlSp};

use super::patch::InvalidClientError;
use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::{tables, text};

/// The kinds of `NameID` by which a service provider may identify users, with their format URIs.
pub(crate) const NAME_ID_FORMATS: [(&str, &str); 4] = [
    ("persistent", NameId::PERSISTENT),
    ("transient", NameId::TRANSIENT),
    ("email", NameId::EMAIL),
    ("username", NameId::UNSPECIFIED),
];
pub(super) const METADATA_FIELD: &str = "saml_metadata";
const MAX_ATTRIBUTES: usize = 32;

/// The settings of a client that uses SAML.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SamlSettings {
    /// The service provider's parsed metadata.
    #[prost(message, required, tag = "1")]
    pub service_provider: SamlSp,
    /// The kind of `NameID` that identifies users; empty for the kind that the service provider requests.
    #[prost(string, tag = "2")]
    pub name_id: String,
    /// The attribute mappings, each as `ATTRIBUTE=claim`; empty for the default ones.
    #[prost(string, repeated, tag = "3")]
    pub attributes: Vec<String>,
    /// Whether assertions for this client are encrypted.
    #[prost(bool, tag = "4")]
    pub encrypt: bool,
    /// Whether a request for exactly a password class is also satisfied by any other way of signing in.
    #[prost(bool, tag = "5")]
    pub minimum_context: bool,
    /// The URL from which the metadata is refreshed; empty if it is not.
    #[prost(string, tag = "6")]
    pub metadata_url: String,
    /// Whether the service provider was described by an entity ID and a URL instead of by metadata.
    #[prost(bool, tag = "7")]
    pub is_manual: bool,
}

/// The client that an entity ID belongs to.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct SamlEntity {
    #[prost(string, tag = "1")]
    pub(crate) client: String,
}

/// Entity IDs by realm and the SHA-256 of the entity ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SamlEntities;

impl Table for SamlEntities {
    type Key = (RealmId, [u8; 32]);
    type Row = SamlEntity;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_ENTITIES;
    const NAME: &'static str = "entity ids of clients";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

fn entity_key(realm: &RealmId, entity_id: &str) -> (RealmId, [u8; 32]) {
    (realm.clone(), digest(&SHA256, entity_id.as_bytes()).as_ref().try_into().unwrap_or_default())
}

/// Returns the client with this entity ID.
pub(crate) fn find_by_entity_id(
    read: &dyn Read,
    realm: &RealmId,
    entity_id: &str,
) -> Result<Option<StoredRecord<Clients>>, AbortError> {
    if read.level() < SamlEntities::SINCE {
        return Ok(None);
    }
    let Some(entity) = read.get::<SamlEntities>(&entity_key(realm, entity_id))? else { return Ok(None) };
    super::get(
        read,
        realm,
        &ClientId::parse(&entity.row.client).map_err(|_| AbortError::corrupt("client of an entity id"))?,
    )
}

/// Updates the entity ID table after a change to a client. `rows` holds the old and the new record, or `None` for a
/// creation or a deletion. Writes nothing on error.
pub(super) fn sync_entity_id(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    rows: [Option<&Client>; 2],
) -> Result<Result<(), InvalidClientError>, AbortError> {
    let [old, new] = rows.map(|row| Some(entity_key(realm, &row?.saml.as_ref()?.service_provider.entity_id)));
    if old == new {
        return Ok(Ok(()));
    }
    if let Some(new) = new {
        if tx.get::<SamlEntities>(&new)?.is_some() {
            let is_manual = rows.last().and_then(|row| (*row)?.saml.as_ref()).is_some_and(|saml| saml.is_manual);
            return Ok(Err(InvalidClientError {
                field: if is_manual { "saml_entity_id" } else { METADATA_FIELD },
                reason: "another client already has this entityID",
            }));
        }
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SamlEntities>(new, SamlEntity { client: id.to_string() })?;
    }
    if let Some(old) = old {
        tx.delete::<SamlEntities>(&old)?;
        super::saml_problem::clear_problem(tx, realm, id)?;
    }
    Ok(Ok(()))
}

fn is_mapping(line: &str) -> bool {
    let parts = line.rsplit_once('=');
    parts.is_some_and(|parts| <[&str; 2]>::from(parts).iter().all(|part| text::validate(part.trim(), 1, 256).is_ok()))
}

impl SamlSettings {
    pub(super) fn validate(&self) -> Result<(), InvalidClientError> {
        let invalid = |field, reason| Err(InvalidClientError { field, reason });
        if !self.name_id.is_empty() && !NAME_ID_FORMATS.iter().any(|(name, _)| *name == self.name_id) {
            invalid("saml_name_id", "must be persistent, transient, email or username")
        } else if self.attributes.len() > MAX_ATTRIBUTES || !self.attributes.iter().all(|line| is_mapping(line)) {
            invalid("saml_attributes", "must have at most 32 entries, each of the form ATTRIBUTE=claim")
        } else if self.encrypt && self.service_provider.encryption_certificate.is_empty() {
            invalid("saml_encrypt", "must be false: the metadata has no RSA encryption key of at least 2048 bits")
        } else {
            Ok(())
        }
    }
}
