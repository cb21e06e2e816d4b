//! Organisations: groups that also have email domains, branding and an identity source. An organisation's members,
//! managers and roles are those of its group.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Read, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use woad_identity::access::Right;
use woad_identity::organisation::{self, Organisation, Organisations, OrganisationsOfRealm};
use woad_identity::step::Step as _;
use woad_identity::{Caller, ManagerId, RealmId, domain, idm, realm, text};
use woad_identity_sources::Change;

use crate::find;
use crate::refused::{Done, Refused};

const MAX_ORGANISATIONS: usize = 1_000;
const MAX_DOMAINS: usize = 50;
const MAX_NAME: usize = 100;

/// The settings of an organisation.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct OrganisationFields {
    /// The name shown on the sign-in page.
    pub name: String,
    /// The organisation's email domains. A user who enters an email address in one of them gets the organisation's
    /// sign-in page.
    pub domains: Vec<String>,
    /// The identity source of the organisation's users. Accounts that the source creates join the group.
    pub identity_manager: Option<String>,
    /// A PNG image in Base64, or an empty string for no logo. If omitted, the stored logo is kept.
    pub logo: Option<String>,
}

/// Turns a group into an organisation, or replaces the organisation's settings.
pub fn set(tx: &mut Tx<'_>, realm: &RealmId, group: &str, fields: &OrganisationFields, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let group = find::group(tx, realm, group)?;
    let old = organisation::get(tx, realm, group)?.map(|stored| stored.row);
    if old.is_none() && tx.count_bound::<OrganisationsOfRealm>(realm)? >= MAX_ORGANISATIONS {
        return Refused::Limit(MAX_ORGANISATIONS, "organisations").stop();
    }
    if fields.domains.len() > MAX_DOMAINS {
        return Refused::Limit(MAX_DOMAINS, "domains in an organisation").stop();
    }
    let mut row = Organisation { name: text::trimmed(&fields.name).to_owned(), ..Organisation::default() };
    text::check(&row.name, 1, MAX_NAME).map_err(|fault| Refused::field("name", fault))?;
    for given in &fields.domains {
        let wrong = || Refused::field("domains", format!("{:?} is not a domain name such as example.org", find::quoted(given)));
        let domain = organisation::domain(given).ok_or_else(wrong)?;
        if organisation::by_domain(tx, realm, &domain)?.is_some_and(|other| other.key.1 != group) {
            return Refused::Taken(domain).stop();
        }
        row.domains.push(domain);
    }
    row.domains.sort();
    row.domains.dedup();
    if let Some(named) = &fields.identity_manager {
        let found = ManagerId::parse(text::trimmed(named)).ok().map(|id| idm::get(tx, realm, &id)).transpose()?;
        row.manager = found.flatten().ok_or_else(|| Refused::NoManager(find::quoted(named)))?.key.1.to_string();
    }
    row.logo = match &fields.logo {
        Some(text) => BASE64_STANDARD.decode(text).map_err(|_| Refused::field("logo", "must be in Base64"))?,
        None => old.as_ref().map(|old| old.logo.clone()).unwrap_or_default(),
    };
    if !row.logo.is_empty() {
        realm::check_logo(&row.logo).map_err(|fault| Refused::field("logo", fault))?;
    }
    if old.as_ref() == Some(&row) {
        return Ok(());
    }
    let (changes, manager) = (json!({ "domains": row.domains, "identity_manager": row.manager }), row.manager.clone());
    // The domains were checked above, so only the identity source can conflict.
    tx.put::<Organisations>((realm.clone(), group), row)?
        .map_err(|_| Refused::Taken(format!("the identity source {manager}")))?;
    Ok(domain::record(tx, &allowed, "organisation.set", &group.to_string(), changes)?)
}

/// Deletes an organisation, and disables its identity source unless `keep_manager` is set. The group and all accounts
/// are kept. The `stranded` report shows in advance which users could no longer sign in.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, group: &str, keep_manager: bool, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let old = organisation::get(tx, realm, find::group(tx, realm, group)?)?.ok_or(Refused::NoOrganisation)?;
    if let (Ok(id), false) = (ManagerId::parse(&old.row.manager), keep_manager)
        && idm::get(tx, realm, &id)?.is_some()
    {
        let change =
            Change { values: [("enabled".to_owned(), Some("false".to_owned().into()))].into(), ..Change::default() };
        woad_identity_sources::save(tx, (realm, &id), &change, caller).step()?;
    }
    tx.delete::<Organisations>(&old.key)?;
    Ok(domain::record(tx, &allowed, "organisation.delete", &old.key.1.to_string(), Value::Null)?)
}

/// An organisation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct OrganisationView {
    /// The ID of the organisation's group.
    pub id: String,
    /// The full name of the organisation's group.
    pub group: String,
    /// The name shown on the sign-in page.
    pub name: String,
    /// The organisation's email domains.
    pub domains: Vec<String>,
    /// The identity source of the organisation's users.
    pub identity_manager: Option<String>,
    /// Whether the organisation has a logo.
    pub has_logo: bool,
}

/// Lists a realm's organisations, ordered by name.
pub fn list(read: &impl Read, realm: &RealmId, caller: &Caller) -> Done<Vec<OrganisationView>> {
    find::may(read, realm, caller, Right::ReadRealm)?;
    let mut all = Vec::new();
    for stored in read.all::<OrganisationsOfRealm>(realm)? {
        let Organisation { name, domains, manager, logo } = stored.row;
        let (id, group) =
            (stored.key.1.to_string(), domain::group::full_name(read, realm, stored.key.1)?.unwrap_or_default());
        let identity_manager = Some(manager).filter(|manager| !manager.is_empty());
        all.push(OrganisationView { id, group, name, domains, identity_manager, has_logo: !logo.is_empty() });
    }
    all.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(all)
}
