//! Organisations: groups that also have mail domains, a look and an identity manager. They are changed in `woad-authorization`.
//!
//! What is found here is public: the sign-in page shows it to whoever types an address of the domain.

use raft_store_core::{Abort, Index, IndexId, Level, Read, Set, SetId, Stored, Table, TableId, Through, Tx, Unique};

use crate::access::{self, Caller, Right};
use crate::ids::{GroupId, ManagerId, RealmId};
use crate::tables;

/// What a group has as an organisation.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Organisation {
    /// What the sign-in page calls it.
    #[prost(string, tag = "1")]
    pub name: String,
    /// Its mail domains, as [`domain`] writes them.
    #[prost(string, repeated, tag = "2")]
    pub domains: Vec<String>,
    /// The identity manager of its people; empty: none.
    #[prost(string, tag = "3")]
    pub manager: String,
    /// A PNG picture; empty: none.
    #[prost(bytes = "vec", tag = "4")]
    pub logo: Vec<u8>,
}

/// Organisations by realm and group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Organisations;

impl Table for Organisations {
    type Key = (RealmId, GroupId);
    type Row = Organisation;
    type Indexes = (OrganisationByDomain, OrganisationByManager);
    type Sets = (OrganisationsOfRealm,);
    const ID: TableId = tables::ORGANISATIONS;
    const NAME: &'static str = "organisations";
    const SINCE: Level = Level::PEOPLE;
}

/// The organisation of a mail domain.
#[derive(Clone, Copy, Debug)]
pub struct OrganisationByDomain;

impl Index for OrganisationByDomain {
    type Of = Organisations;
    type Key = (RealmId, String);
    const ID: IndexId = tables::ORGANISATION_BY_DOMAIN;
    const NAME: &'static str = "domain of an organisation";
    const UNIQUE: bool = true;

    fn keys((realm, _): &(RealmId, GroupId), row: &Organisation) -> Vec<(RealmId, String)> {
        row.domains.iter().map(|domain| (realm.clone(), domain.clone())).collect()
    }
}

impl Unique for OrganisationByDomain {}

/// The organisation of an identity manager.
#[derive(Clone, Copy, Debug)]
pub struct OrganisationByManager;

impl Index for OrganisationByManager {
    type Of = Organisations;
    type Key = (RealmId, String);
    const ID: IndexId = tables::ORGANISATION_BY_MANAGER;
    const NAME: &'static str = "identity manager of an organisation";
    const UNIQUE: bool = true;

    fn keys((realm, _): &(RealmId, GroupId), row: &Organisation) -> Vec<(RealmId, String)> {
        (!row.manager.is_empty()).then(|| (realm.clone(), row.manager.clone())).into_iter().collect()
    }
}

impl Unique for OrganisationByManager {}

/// A realm's organisations.
#[derive(Clone, Copy, Debug)]
pub struct OrganisationsOfRealm;

impl Set for OrganisationsOfRealm {
    type Of = Organisations;
    type Prefix = RealmId;
    const ID: SetId = tables::ORGANISATIONS_OF_REALM;
    const THROUGH: Through = Through::Primary;

    fn prefixes((realm, _): &(RealmId, GroupId), _: &Organisation) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// A mail domain in lower case and ASCII; `None`: the text is none. An address stands for its domain.
#[must_use]
pub fn domain(text: &str) -> Option<String> {
    let name = text.trim().rsplit('@').next()?.trim_end_matches('.');
    let url::Host::Domain(name) = url::Host::parse(name).ok()? else { return None };
    let is_label =
        |label: &str| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    (name.len() <= 253 && name.contains('.') && name.split('.').all(is_label)).then_some(name)
}

/// Whether a realm has any.
///
/// # Errors
/// When storage fails.
pub fn any(read: &impl Read, realm: &RealmId) -> Result<bool, Abort> {
    Ok(read.level() >= Organisations::SINCE && read.count_bound::<OrganisationsOfRealm>(realm)? != 0)
}

/// The organisation that a group is.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, group: GroupId) -> Result<Option<Stored<Organisations>>, Abort> {
    if read.level() < Organisations::SINCE { Ok(None) } else { read.get::<Organisations>(&(realm.clone(), group)) }
}

/// The organisation of a domain, or of an address in it.
///
/// # Errors
/// When storage fails.
pub fn by_domain(read: &impl Read, realm: &RealmId, text: &str) -> Result<Option<Stored<Organisations>>, Abort> {
    let Some(domain) = domain(text).filter(|_| read.level() >= Organisations::SINCE) else { return Ok(None) };
    read.find::<OrganisationByDomain>(&(realm.clone(), domain))
}

/// The organisation whose people come from this identity manager.
///
/// # Errors
/// When storage fails.
pub fn by_manager(
    read: &impl Read,
    realm: &RealmId,
    manager: &ManagerId,
) -> Result<Option<Stored<Organisations>>, Abort> {
    if read.level() < Organisations::SINCE {
        Ok(None)
    } else {
        read.find::<OrganisationByManager>(&(realm.clone(), manager.to_string()))
    }
}

/// Removes the organisation of a group that is being deleted, which only administrators may.
pub(crate) fn forget_group(tx: &mut Tx<'_>, realm: &RealmId, group: GroupId, caller: &Caller) -> Result<(), Abort> {
    if let Some(organisation) = get(tx, realm, group)? {
        let allowed = access::may(tx, realm, caller, Right::Administer)?;
        tx.delete::<Organisations>(&organisation.key)?;
        allowed.record(tx, "organisation.delete", &group.to_string(), serde_json::Value::Null)?;
    }
    Ok(())
}
