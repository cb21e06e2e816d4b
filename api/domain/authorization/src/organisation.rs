//! Organisations: groups that also have email domains, branding and an identity source. An organisation's members,
//! managers and roles are those of its group.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Read, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use woad_identity::access::Permission;
use woad_identity::realms::realm;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::identity_source;
use woad_identity::users::organisation::{self, Organisation, Organisations, OrganisationsOfRealm};
use woad_identity::{Caller, RealmId, RecordKey as _, SourceId, text, unchecked};
use woad_identity_sources::SourceChange;

use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

const MAX_ORGANISATIONS: usize = 1_000;
const MAX_DOMAINS: usize = 50;
const MAX_NAME: usize = 100;

/// The settings of an organisation.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "OrganisationFields")]
pub struct SetOrganisationRequest {
    /// The name shown on the sign-in page.
    pub name: String,
    /// The organisation's email domains. A user who enters an email address in one of them gets the organisation's
    /// sign-in page.
    pub domains: Vec<String>,
    /// The identity source of the organisation's users. Accounts that the source creates join the group.
    #[serde(rename = "identity_manager")]
    pub identity_source: Option<String>,
    /// A PNG image in Base64, or an empty string for no logo. If omitted, the stored logo is kept.
    pub logo: Option<String>,
}

/// Turns a group into an organisation, unless it already is one.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: &str,
    fields: &SetOrganisationRequest,
    caller: &Caller,
) -> AuthorizationResult<()> {
    find::authorize(tx, realm, caller, Permission::Administer)?;
    if organisation::get(tx, realm, find::group(tx, realm, group)?)?.is_some() {
        return AuthorizationError::OrganisationExists.into_result();
    }
    set(tx, realm, group, fields, caller)
}

/// Turns a group into an organisation, or replaces the organisation's settings.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: &str,
    fields: &SetOrganisationRequest,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let group = find::group(tx, realm, group)?;
    let old = organisation::get(tx, realm, group)?.map(|stored| stored.row);
    if old.is_none() && tx.count_bound::<OrganisationsOfRealm>(realm)? >= MAX_ORGANISATIONS {
        return AuthorizationError::LimitExceeded(MAX_ORGANISATIONS, "organisations").into_result();
    }
    if fields.domains.len() > MAX_DOMAINS {
        return AuthorizationError::LimitExceeded(MAX_DOMAINS, "domains in an organisation").into_result();
    }
    let mut row = Organisation { name: text::trim(&fields.name).to_owned(), ..Organisation::default() };
    text::validate(&row.name, 1, MAX_NAME).map_err(|error| AuthorizationError::invalid_field("name", error))?;
    for raw_domain in &fields.domains {
        let invalid_domain = || {
            AuthorizationError::invalid_field(
                "domains",
                format!("{:?} is not a domain name such as example.org", find::truncate_for_error(raw_domain)),
            )
        };
        let domain = organisation::parse_domain(raw_domain).ok_or_else(invalid_domain)?;
        if organisation::find_by_domain(tx, realm, &domain)?.is_some_and(|other| other.group_id() != group) {
            return AuthorizationError::TakenByOtherOrganisation(domain).into_result();
        }
        row.domains.push(domain);
    }
    row.domains.sort();
    row.domains.dedup();
    if let Some(source_id) = &fields.identity_source {
        let stored_source =
            SourceId::parse(text::trim(source_id)).ok().map(|id| identity_source::get(tx, realm, &id)).transpose()?;
        row.source = stored_source
            .flatten()
            .ok_or_else(|| AuthorizationError::SourceNotFound(find::truncate_for_error(source_id)))?
            .key
            .1
            .to_string();
    }
    row.logo = match &fields.logo {
        Some(text) => {
            BASE64_STANDARD.decode(text).map_err(|_| AuthorizationError::invalid_field("logo", "must be in Base64"))?
        }
        None => old.as_ref().map_or_default(|old| old.logo.clone()),
    };
    // An earlier release may have stored a logo that would be rejected today.
    if fields.logo.is_some() && !row.logo.is_empty() {
        realm::validate_logo(&row.logo).map_err(|error| AuthorizationError::invalid_field("logo", error))?;
    }
    if old.as_ref() == Some(&row) {
        return Ok(());
    }
    let changes = json!({ "domains": row.domains, "identity_manager": row.source });
    let source = row.source.clone();
    // The domains were checked above, so only the identity source can conflict.
    tx.put::<Organisations>((realm.clone(), group), row)?
        .map_err(|_| AuthorizationError::TakenByOtherOrganisation(format!("the identity source {source}")))?;
    Ok(unchecked::record_event(tx, &write_access, "organisation.set", &group.to_string(), changes)?)
}

/// Deletes an organisation, and disables its identity source unless `keep_source` is set. The group and all accounts
/// are kept. The `stranded` report shows in advance which users could no longer sign in.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: &str,
    keep_source: bool,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let old =
        organisation::get(tx, realm, find::group(tx, realm, group)?)?.ok_or(AuthorizationError::NotAnOrganisation)?;
    if let (Ok(id), false) = (SourceId::parse(&old.row.source), keep_source)
        && identity_source::get(tx, realm, &id)?.is_some()
    {
        let change = SourceChange {
            values: [("enabled".to_owned(), Some("false".to_owned().into()))].into(),
            ..SourceChange::default()
        };
        woad_identity_sources::save(tx, realm, &id, &change, caller).into_result()?;
    }
    tx.delete::<Organisations>(&old.key)?;
    Ok(unchecked::record_event(tx, &write_access, "organisation.delete", &old.group_id().to_string(), Value::Null)?)
}

/// A group with its own email domains, branding and identity source.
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
    #[serde(rename = "identity_manager")]
    pub identity_source: Option<String>,
    /// Whether the organisation has a logo.
    pub has_logo: bool,
}

/// Lists a realm's organisations, ordered by name.
pub fn list(read: &dyn Read, realm: &RealmId, caller: &Caller) -> AuthorizationResult<Vec<OrganisationView>> {
    find::authorize(read, realm, caller, Permission::ReadRealm)?;
    let mut organisations = Vec::new();
    for stored in read.all::<OrganisationsOfRealm>(realm)? {
        let Organisation { name, domains, source, logo } = stored.row;
        let id = stored.key.1.to_string();
        let group = unchecked::group::full_name(read, realm, stored.key.1)?.unwrap_or_default();
        let identity_source = Some(source).filter(|source| !source.is_empty());
        organisations.push(OrganisationView { id, group, name, domains, identity_source, has_logo: !logo.is_empty() });
    }
    organisations.sort_by(|left, right| left.name.cmp(&right.name));
    Ok(organisations)
}

#[cfg(test)]
mod tests {
    use woad_identity::GroupId;
    use woad_identity::users::group::{self, NewGroup};

    use super::*;
    use crate::testing::{Fixture, assert_rejected, root, vo};

    #[test]
    fn truncated_logo_is_rejected_unless_it_is_already_stored() {
        let (fixture, id) = (Fixture::new(), GroupId([1; 16]));
        let new = NewGroup { id, name: "partner".into(), ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &root()));
        let logo = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\0\x01\0\0\0\x01".to_vec();
        let stored = Organisation { name: "Partner".into(), logo: logo.clone(), ..Organisation::default() };
        fixture.commit(|tx| {
            tx.put::<Organisations>((vo(), id), stored.clone()).unwrap().unwrap();
        });
        let rename = |logo| {
            let request = SetOrganisationRequest { name: "Partner Lab".into(), logo, ..Default::default() };
            fixture.run(|tx| set(tx, &vo(), "partner", &request, &root()))
        };
        rename(None).unwrap();
        assert_rejected(rename(Some(BASE64_STANDARD.encode(logo))), "incomplete");
    }
}
