//! Reads and writes the items of each configuration section through the domain's functions.

mod claims;
mod clients;
mod groups;
mod hooks;
mod identity_sources;
mod policies;
mod realm;
mod roles;
mod scopes;
mod sign_in_rules;
mod workload_issuers;

use raft_store_core::{Read, Tx, View};
use woad_admin_api::configuration::{ConfigSection, DesiredItem, SectionFormat};
use woad_http::Problem;
use woad_identity_sources::SourceChange;

use super::item::{ConfigContext, ConfigResult, StoredItem, WriteReport};
use crate::call::bad_request;

/// The field under which a plan shows a group's old and new name.
pub(super) const GROUP_NAME: &str = "name";

/// One page of item names, and the cursor for the next page.
type NamePage = (Vec<String>, Option<String>);

/// The inputs for writing an item that cannot be generated inside a transaction.
pub(super) struct PreparedInput {
    /// Random bytes for a new group's ID or a new client's secret.
    random: [u8; 64],
    /// Random bytes for a new hook's signing key.
    hook_key: [u8; 32],
    source_change: SourceChange,
    /// The metadata that a client's `saml_metadata_url` returned.
    saml_metadata: Option<String>,
}

pub(super) async fn prepare(context: &ConfigContext, desired: &DesiredItem) -> Result<PreparedInput, Problem> {
    let random = context.services.random().map_err(woad_http::UnavailableError::from)?;
    let is_source = desired.section == ConfigSection::IdentitySources;
    Ok(PreparedInput {
        random,
        hook_key: context.services.random().map_err(woad_http::UnavailableError::from)?,
        saml_metadata: if desired.section == ConfigSection::Clients {
            clients::fetch_metadata(context, desired).await?
        } else {
            None
        },
        source_change: if is_source {
            identity_sources::build_change(context, desired).await?
        } else {
            SourceChange::default()
        },
    })
}

pub(super) fn list_names(
    view: &View<'_>,
    context: &ConfigContext,
    section: ConfigSection,
    after: Option<&str>,
) -> ConfigResult<NamePage> {
    let names = match section {
        ConfigSection::Groups => return groups::list_names(view, context, after),
        ConfigSection::Clients => return clients::list_names(view, context, after),
        ConfigSection::Scopes => scopes::list_names(view, context)?,
        ConfigSection::IdentitySources => identity_sources::list_names(view, context)?,
        ConfigSection::ClientClaims | ConfigSection::ScopeClaims => claims::list_names(view, context, section)?,
        ConfigSection::WorkloadIssuers => workload_issuers::list_names(view, context)?,
        ConfigSection::ClientSignInRules => sign_in_rules::list_clients(view, context)?,
        ConfigSection::Hooks => hooks::list_names(view, context)?,
        ConfigSection::Roles => roles::list_names(view, context)?,
        ConfigSection::ApplicationPolicies => policies::list_applications(view, context)?,
        ConfigSection::Realm
        | ConfigSection::Settings
        | ConfigSection::ScopePolicies
        | ConfigSection::ExchangePolicies
        | ConfigSection::SignInRules
        | ConfigSection::Aup => {
            return Ok((vec![String::new()], None));
        }
    };
    // An application's policies can take megabytes.
    let page_size = if section == ConfigSection::ApplicationPolicies { 5 } else { 100 };
    let sorted: std::collections::BTreeSet<String> =
        names.into_iter().filter(|name| Some(name.as_str()) > after).collect();
    let page: Vec<String> = sorted.into_iter().take(page_size).collect();
    let next = page.last().filter(|_| page.len() == page_size).cloned();
    Ok((page, next))
}

pub(super) fn read(
    read: &dyn Read,
    context: &ConfigContext,
    section: ConfigSection,
    name: &str,
) -> ConfigResult<Option<StoredItem>> {
    match section {
        ConfigSection::Realm => realm::read(read, context).map(Some),
        ConfigSection::Settings => realm::read_settings(read, context).map(Some),
        ConfigSection::Aup => realm::read_aup(read, context),
        ConfigSection::Groups => groups::read(read, context, name),
        ConfigSection::Scopes => scopes::read(read, context, name),
        ConfigSection::IdentitySources => identity_sources::read(read, context, name),
        ConfigSection::Clients => clients::read(read, context, name),
        ConfigSection::ClientClaims | ConfigSection::ScopeClaims => {
            claims::read(read, context, &claims::parse_owner(section, name)?)
        }
        ConfigSection::WorkloadIssuers => workload_issuers::read(read, context, name),
        ConfigSection::SignInRules | ConfigSection::ClientSignInRules => sign_in_rules::read(read, context, name),
        ConfigSection::Hooks => hooks::read(read, context, name),
        ConfigSection::Roles => roles::read(read, context, name),
        ConfigSection::ApplicationPolicies => policies::read_application_policies(read, context, name),
        ConfigSection::ScopePolicies => policies::read_scope_policies(read, context).map(Some),
        ConfigSection::ExchangePolicies => policies::read_exchange_policies(read, context).map(Some),
    }
}

/// Reads the stored item that a desired item replaces. For a group that is being renamed, the stored item has a
/// different name.
pub(super) fn read_existing(
    state: &dyn Read,
    context: &ConfigContext,
    desired: &DesiredItem,
) -> ConfigResult<Option<StoredItem>> {
    match (read(state, context, desired.section, &desired.name)?, &desired.fields) {
        (None, Some(fields)) if desired.section == ConfigSection::Groups => {
            groups::read_renamed(state, context, fields)
        }
        (item, _) => Ok(item),
    }
}

/// Returns the defects of a stored item that remain after the files are applied.
pub(super) fn list_warnings(
    view: &View<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
) -> ConfigResult<Vec<String>> {
    match (desired.section, &desired.fields) {
        (ConfigSection::ApplicationPolicies, Some(files)) => {
            policies::list_warnings(view, context, &desired.name, files)
        }
        (ConfigSection::ClientClaims | ConfigSection::ScopeClaims, Some(fields)) => {
            Ok(claims::list_warnings(&desired.name, fields))
        }
        (ConfigSection::Clients, Some(fields)) => {
            let mut warnings = clients::list_saml_warnings(view, context, desired, fields)?;
            warnings.extend(woad_admin_api::client::find_warning(&desired.name, fields));
            Ok(warnings)
        }
        (ConfigSection::Hooks, Some(fields)) => hooks::list_warnings(view, context, desired, fields),
        _ => Ok(Vec::new()),
    }
}

/// Writes the desired state of an item. `old` is the item as read in this transaction.
pub(super) fn write(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    desired: &DesiredItem,
    old: Option<&StoredItem>,
    prepared: &PreparedInput,
) -> ConfigResult<WriteReport> {
    let DesiredItem { section, name, secrets, .. } = desired;
    if (section.format() == SectionFormat::Named) == name.is_empty() {
        return Err(bad_request(if name.is_empty() {
            "The item needs a name"
        } else {
            "This section has a single item, whose name must be empty"
        })
        .into());
    }
    if let Some(field) = secrets.keys().next().filter(|_| !section.has_secrets()) {
        return Err(bad_request(format!("{field}: only clients, identity sources and hooks have secrets")).into());
    }
    let Some(fields) = &desired.fields else {
        old.map_or(Ok(()), |old| delete(tx, context, desired, old))?;
        return Ok(WriteReport::default());
    };
    match section {
        ConfigSection::Realm => return realm::write(tx, context, fields),
        ConfigSection::Settings => return realm::write_settings(tx, context, fields),
        ConfigSection::IdentitySources => {
            identity_sources::validate_group_parent(tx, context, fields, old)?;
            return identity_sources::write(tx, context, name, &prepared.source_change);
        }
        ConfigSection::Clients => return clients::write(tx, context, name, fields, secrets, old, prepared),
        ConfigSection::Aup => realm::write_aup(tx, context, fields)?,
        ConfigSection::Groups => groups::write(tx, context, name, fields, old, &prepared.random)?,
        ConfigSection::Scopes => scopes::write(tx, context, name, fields)?,
        ConfigSection::ClientClaims | ConfigSection::ScopeClaims => {
            claims::write(tx, context, &claims::parse_owner(*section, name)?, fields)?;
        }
        ConfigSection::WorkloadIssuers => workload_issuers::write(tx, context, name, fields)?,
        ConfigSection::SignInRules | ConfigSection::ClientSignInRules => {
            sign_in_rules::write(tx, context, name, fields)?;
        }
        ConfigSection::Hooks => return hooks::write(tx, context, desired, fields, &prepared.hook_key),
        ConfigSection::Roles => roles::write(tx, context, name, fields)?,
        ConfigSection::ApplicationPolicies => policies::write_application_policies(tx, context, name, fields)?,
        ConfigSection::ScopePolicies => policies::write_scope_policies(tx, context, fields)?,
        ConfigSection::ExchangePolicies => policies::write_exchange_policies(tx, context, fields)?,
    }
    Ok(WriteReport::default())
}

fn delete(
    tx: &mut Tx<'_>,
    context: &ConfigContext,
    DesiredItem { section, name, .. }: &DesiredItem,
    old: &StoredItem,
) -> ConfigResult<()> {
    match section {
        ConfigSection::Aup => realm::delete_aup(tx, context),
        ConfigSection::Groups => groups::delete(tx, context, old),
        ConfigSection::Scopes => scopes::delete(tx, context, name),
        ConfigSection::IdentitySources => identity_sources::delete(tx, context, name),
        ConfigSection::Clients if context.caller.is_client(name) => {
            Err(bad_request("This client is applying the files and cannot delete itself: keep it in the files").into())
        }
        ConfigSection::Clients => clients::delete(tx, context, name),
        ConfigSection::ClientClaims | ConfigSection::ScopeClaims => {
            claims::write(tx, context, &claims::parse_owner(*section, name)?, &serde_json::Map::new())
        }
        ConfigSection::WorkloadIssuers => workload_issuers::delete(tx, context, name),
        ConfigSection::SignInRules | ConfigSection::ClientSignInRules => {
            sign_in_rules::write(tx, context, name, &serde_json::Map::new())
        }
        ConfigSection::Hooks => hooks::delete(tx, context, name),
        ConfigSection::Roles => roles::delete(tx, context, name),
        ConfigSection::ApplicationPolicies => {
            policies::write_application_policies(tx, context, name, &serde_json::Map::new())
        }
        ConfigSection::Realm
        | ConfigSection::Settings
        | ConfigSection::ScopePolicies
        | ConfigSection::ExchangePolicies => Err(bad_request("This section cannot be deleted").into()),
    }
}
