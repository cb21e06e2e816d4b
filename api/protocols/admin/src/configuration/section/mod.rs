//! Reads and writes the items of each configuration section through the domain's functions.

mod clients;
mod groups;
mod managers;
mod policies;
mod realm;
mod roles;
mod scopes;

use raft_store_core::{Read, Tx, View};
use woad_admin_api::configuration::{Form, Section, Wanted};
use woad_http::Problem;
use woad_identity_sources::Change;

use super::item::{Asking, Item, Outcome, Written};
use crate::call::bad;

/// The field under which a plan shows a group's old and new name.
pub(super) const GROUP_NAME: &str = "name";

/// One page of item names, and the cursor for the next page.
type Names = (Vec<String>, Option<String>);

/// The inputs for writing an item that cannot be generated inside a transaction.
pub(super) struct Made {
    /// Random bytes for a new group's ID or a new client's secret.
    random: [u8; 64],
    manager: Change,
}

pub(super) async fn make(asking: &Asking, wanted: &Wanted) -> Result<Made, Problem> {
    let random = asking.services.random().map_err(woad_http::Unavailable::from)?;
    let is_manager = wanted.section == Section::IdentityManagers;
    Ok(Made { random, manager: if is_manager { managers::change(asking, wanted).await? } else { Change::default() } })
}

pub(super) fn names(view: &View<'_>, asking: &Asking, section: Section, after: Option<&str>) -> Outcome<Names> {
    let all = match section {
        Section::Groups => return groups::names(view, asking, after),
        Section::Clients => return clients::names(view, asking, after),
        Section::Scopes => scopes::names(view, asking)?,
        Section::IdentityManagers => managers::names(view, asking)?,
        Section::Roles => roles::names(view, asking)?,
        Section::ApplicationPolicies => policies::applications(view, asking)?,
        Section::Realm
        | Section::Settings
        | Section::ScopePolicies
        | Section::ExchangePolicies
        | Section::RulesOfUse => {
            return Ok((vec![String::new()], None));
        }
    };
    // An application's policies can take megabytes.
    let most = if section == Section::ApplicationPolicies { 5 } else { 100 };
    let sorted: std::collections::BTreeSet<String> =
        all.into_iter().filter(|name| Some(name.as_str()) > after).collect();
    let page: Vec<String> = sorted.into_iter().take(most).collect();
    let next = page.last().filter(|_| page.len() == most).cloned();
    Ok((page, next))
}

pub(super) fn read(read: &impl Read, asking: &Asking, section: Section, name: &str) -> Outcome<Option<Item>> {
    match section {
        Section::Realm => realm::read(read, asking).map(Some),
        Section::Settings => realm::read_settings(read, asking).map(Some),
        Section::RulesOfUse => realm::read_rules(read, asking),
        Section::Groups => groups::read(read, asking, name),
        Section::Scopes => scopes::read(read, asking, name),
        Section::IdentityManagers => managers::read(read, asking, name),
        Section::Clients => clients::read(read, asking, name),
        Section::Roles => roles::read(read, asking, name),
        Section::ApplicationPolicies => policies::read_of_application(read, asking, name),
        Section::ScopePolicies => policies::read_for_scopes(read, asking).map(Some),
        Section::ExchangePolicies => policies::read_for_exchange(read, asking).map(Some),
    }
}

/// Reads the stored item that a desired item replaces. For a group that is being renamed, the stored item has a
/// different name.
pub(super) fn read_before(state: &impl Read, asking: &Asking, wanted: &Wanted) -> Outcome<Option<Item>> {
    match (read(state, asking, wanted.section, &wanted.name)?, &wanted.fields) {
        (None, Some(fields)) if wanted.section == Section::Groups => groups::read_renamed(state, asking, fields),
        (item, _) => Ok(item),
    }
}

/// Returns the defects of a stored item that remain after the files are applied.
pub(super) fn warnings(view: &View<'_>, asking: &Asking, wanted: &Wanted) -> Outcome<Vec<String>> {
    match (wanted.section, &wanted.fields) {
        (Section::ApplicationPolicies, Some(files)) => policies::warnings(view, asking, &wanted.name, files),
        _ => Ok(Vec::new()),
    }
}

/// Writes the desired state of an item. `old` is the item as read in this transaction.
pub(super) fn write(
    tx: &mut Tx<'_>,
    asking: &Asking,
    wanted: &Wanted,
    old: Option<&Item>,
    made: &Made,
) -> Outcome<Written> {
    let Wanted { section, name, secrets, .. } = wanted;
    if (section.form() == Form::Named) == name.is_empty() {
        return Err(bad(if name.is_empty() {
            "The item needs a name"
        } else {
            "This section has a single item, whose name must be empty"
        })
        .into());
    }
    if let Some(field) =
        secrets.keys().next().filter(|_| !matches!(section, Section::Clients | Section::IdentityManagers))
    {
        return Err(bad(format!("{field}: only clients and identity sources have secrets")).into());
    }
    let Some(fields) = &wanted.fields else {
        old.map_or(Ok(()), |old| delete(tx, asking, wanted, old))?;
        return Ok(Written::default());
    };
    match section {
        Section::Realm => return realm::write(tx, asking, fields),
        Section::Settings => return realm::write_settings(tx, asking, fields),
        Section::IdentityManagers => {
            managers::check_parent(tx, asking, fields, old)?;
            return managers::write(tx, asking, name, &made.manager);
        }
        Section::Clients => return clients::write(tx, asking, (name, fields, secrets), old, &made.random),
        Section::RulesOfUse => realm::write_rules(tx, asking, fields)?,
        Section::Groups => groups::write(tx, asking, (name, fields), old, &made.random)?,
        Section::Scopes => scopes::write(tx, asking, name, fields)?,
        Section::Roles => roles::write(tx, asking, name, fields)?,
        Section::ApplicationPolicies => policies::write_of_application(tx, asking, name, fields)?,
        Section::ScopePolicies => policies::write_for_scopes(tx, asking, fields)?,
        Section::ExchangePolicies => policies::write_for_exchange(tx, asking, fields)?,
    }
    Ok(Written::default())
}

fn delete(tx: &mut Tx<'_>, asking: &Asking, Wanted { section, name, .. }: &Wanted, old: &Item) -> Outcome<()> {
    match section {
        Section::RulesOfUse => realm::delete_rules(tx, asking),
        Section::Groups => groups::delete(tx, asking, old),
        Section::Scopes => scopes::delete(tx, asking, name),
        Section::IdentityManagers => managers::delete(tx, asking, name),
        Section::Clients if asking.caller.is_client(name) => {
            Err(bad("This client is applying the files and cannot delete itself: keep it in the files").into())
        }
        Section::Clients => clients::delete(tx, asking, name),
        Section::Roles => roles::delete(tx, asking, name),
        Section::ApplicationPolicies => policies::write_of_application(tx, asking, name, &serde_json::Map::new()),
        Section::Realm | Section::Settings | Section::ScopePolicies | Section::ExchangePolicies => {
            Err(bad("This section can't be deleted").into())
        }
    }
}
