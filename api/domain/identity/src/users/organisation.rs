//! Organisations: groups that also have email domains, branding and an identity source. They are modified in
//! `woad-authorization`.
//!
//! This data is public: the sign-in page shows it to anyone who enters an email address in the domain.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId, Tx,
    UniqueIndex,
};

use crate::access::{self, Caller, Permission};
use crate::ids::{GroupId, RealmId, SourceId};
use crate::tables;

/// The additional data that makes a group an organisation.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Organisation {
    /// The name shown on the sign-in page.
    #[prost(string, tag = "1")]
    pub name: String,
    /// The email domains, in the form that [`parse_domain`] returns.
    #[prost(string, repeated, tag = "2")]
    pub domains: Vec<String>,
    /// The identity source of the organisation's users; empty if there is none.
    #[prost(string, tag = "3")]
    pub source: String,
    /// A PNG image; empty if there is none.
    #[prost(bytes = "vec", tag = "4")]
    pub logo: Vec<u8>,
}

/// Organisations by realm and group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Organisations;

impl Table for Organisations {
    type Key = (RealmId, GroupId);
    type Row = Organisation;
    type Indexes = (OrganisationByDomain, OrganisationBySource);
    type Sets = (OrganisationsOfRealm,);
    const ID: TableId = tables::ORGANISATIONS;
    const NAME: &'static str = "organisations";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The index of organisations by email domain.
#[derive(Clone, Copy, Debug)]
pub struct OrganisationByDomain;

impl Index for OrganisationByDomain {
    type Table = Organisations;
    type Key = (RealmId, String);
    const ID: IndexId = tables::ORGANISATION_BY_DOMAIN;
    const NAME: &'static str = "domain of an organisation";
    const UNIQUE: bool = true;

    fn keys((realm, _): &(RealmId, GroupId), row: &Organisation) -> Vec<(RealmId, String)> {
        row.domains.iter().map(|domain| (realm.clone(), domain.clone())).collect()
    }
}

impl UniqueIndex for OrganisationByDomain {}

/// The index of organisations by identity source.
#[derive(Clone, Copy, Debug)]
pub struct OrganisationBySource;

impl Index for OrganisationBySource {
    type Table = Organisations;
    type Key = (RealmId, String);
    const ID: IndexId = tables::ORGANISATION_BY_SOURCE;
    const NAME: &'static str = "identity manager of an organisation";
    const UNIQUE: bool = true;

    fn keys((realm, _): &(RealmId, GroupId), row: &Organisation) -> Vec<(RealmId, String)> {
        (!row.source.is_empty()).then(|| (realm.clone(), row.source.clone())).into_iter().collect()
    }
}

impl UniqueIndex for OrganisationBySource {}

/// A realm's organisations.
#[derive(Clone, Copy, Debug)]
pub struct OrganisationsOfRealm;

impl RecordSet for OrganisationsOfRealm {
    type Table = Organisations;
    type Prefix = RealmId;
    const ID: SetId = tables::ORGANISATIONS_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, _): &(RealmId, GroupId), _: &Organisation) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// Normalises an email domain, or the domain of an email address, to lower-case ASCII. Returns `None` if it is not a
/// valid domain.
#[must_use]
pub fn parse_domain(text: &str) -> Option<String> {
    let name = text.trim().rsplit('@').next()?.trim_end_matches('.');
    let url::Host::Domain(name) = url::Host::parse(name).ok()? else { return None };
    let is_label =
        |label: &str| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    (name.len() <= 253 && name.contains('.') && name.split('.').all(is_label)).then_some(name)
}

/// Returns whether a realm has any organisation.
///
/// # Errors
/// When storage fails.
pub fn has_any(read: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    Ok(read.level() >= Organisations::SINCE && read.count_bound::<OrganisationsOfRealm>(realm)? != 0)
}

/// Returns a group's organisation record, if the group is an organisation.
///
/// # Errors
/// When storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    group: GroupId,
) -> Result<Option<StoredRecord<Organisations>>, AbortError> {
    if read.level() < Organisations::SINCE { Ok(None) } else { read.get::<Organisations>(&(realm.clone(), group)) }
}

/// Finds the organisation of a domain, or of an email address in that domain.
///
/// # Errors
/// When storage fails.
pub fn find_by_domain(
    read: &dyn Read,
    realm: &RealmId,
    text: &str,
) -> Result<Option<StoredRecord<Organisations>>, AbortError> {
    let Some(domain) = parse_domain(text).filter(|_| read.level() >= Organisations::SINCE) else { return Ok(None) };
    read.find::<OrganisationByDomain>(&(realm.clone(), domain))
}

/// Finds the organisation whose users come from this identity source.
///
/// # Errors
/// When storage fails.
pub fn find_by_source(
    read: &dyn Read,
    realm: &RealmId,
    source: &SourceId,
) -> Result<Option<StoredRecord<Organisations>>, AbortError> {
    if read.level() < Organisations::SINCE {
        Ok(None)
    } else {
        read.find::<OrganisationBySource>(&(realm.clone(), source.to_string()))
    }
}

/// Removes the organisation of a group that is being deleted. Only administrators may do that.
pub(crate) fn purge_group(tx: &mut Tx<'_>, realm: &RealmId, group: GroupId, caller: &Caller) -> Result<(), AbortError> {
    if let Some(organisation) = get(tx, realm, group)? {
        let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
        tx.delete::<Organisations>(&organisation.key)?;
        write_access.record_event(tx, "organisation.delete", &group.to_string(), serde_json::Value::Null)?;
    }
    Ok(())
}
