//! Counts the records of a restored state, and checks their referential integrity.

use raft_store_core::{AbortError, Index as _, Key as _, StoredRecord, Table, View};
use serde::Serialize;

use super::diff::realm_of;
use super::paged_scan::PagedScan;
use crate::RecordKey as _;
use crate::clients::client::Clients;
use crate::clients::client::registration::ClientOwners;
use crate::ids::{GroupId, RealmId, UserId};
use crate::protocols::voms;
use crate::realms::realm;
use crate::tokens::keys::{self, KeyState};
use crate::users::admin_role::{RoleGrants, RoleHolder};
use crate::users::group;
use crate::users::group::{DeletedGroups, GroupManagers, Groups, Memberships};
use crate::users::user::{UserByName, Users};

/// Maximum number of errors reported. A corrupt state can have one for every record.
const MAX_ERRORS: usize = 20;

/// The record counts of a state, and the inconsistencies found in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Inventory {
    /// The number of realms, including deleted ones that can be recovered.
    pub realms: u64,
    /// The number of users in all realms.
    #[serde(rename = "people")]
    pub users: u64,
    /// The number of groups.
    pub groups: u64,
    /// The number of group memberships.
    pub memberships: u64,
    /// The number of clients.
    pub clients: u64,
    /// Descriptions of the first inconsistent records.
    #[serde(rename = "faults")]
    pub inconsistencies: Vec<String>,
}

impl Inventory {
    fn add_error(&mut self, description: impl FnOnce() -> String) {
        if self.inconsistencies.len() < MAX_ERRORS {
            self.inconsistencies.push(description());
        }
    }
}

/// Reads all realms, users, groups, memberships, group managers, roles, clients and VOs. Checks that every reference
/// points to an existing record, that users can be found by name, and that every realm can sign tokens.
///
/// # Errors
/// When storage fails.
pub fn build_inventory(view: &View<'_>) -> Result<Inventory, AbortError> {
    let mut report = Inventory::default();
    for realm in realm::list_recoverable(view)? {
        report.realms += 1;
        let alg = realm.row.access_token_alg()?;
        let mut has_active_key = false;
        for key in keys::list(view, &realm.key)? {
            has_active_key |= key.row.alg()? == alg && key.row.state()? == KeyState::Active;
        }
        if !has_active_key {
            report.add_error(|| format!("realm {} has no active key for {}", realm.key, alg.name()));
        }
    }
    check_users(view, &mut report)?;
    check_groups(view, &mut report)?;
    for vo in voms::list(view)? {
        check_realm_exists(view, vo.realm_id(), &mut report, || format!("VO {}", vo.key.1))?;
    }
    let mut clients = PagedScan::<Clients>::new();
    while let Some(page) = next_page(&mut clients, view)? {
        for client in page {
            report.clients += 1;
            let (realm_id, id) = &client.key;
            check_realm_exists(view, realm_id, &mut report, || format!("client {id}"))?;
        }
    }
    let mut owners = PagedScan::<ClientOwners>::new();
    while let Some(page) = next_page(&mut owners, view)? {
        for StoredRecord { key: (realm_id, client, user), .. } in page {
            let user_exists = view.get::<Users>(&(realm_id.clone(), user))?.is_some();
            if !user_exists || view.get::<Clients>(&(realm_id.clone(), client.clone()))?.is_none() {
                report.add_error(|| {
                    format!(
                        "client {client} of realm {realm_id} is owned by user {user}, but one of them does not exist"
                    )
                });
            }
        }
    }
    Ok(report)
}

/// Returns the next page without the records of realms that are being purged or replaced, whose references may be broken.
fn next_page<T: Table>(scan: &mut PagedScan<T>, view: &View<'_>) -> Result<Option<Vec<StoredRecord<T>>>, AbortError> {
    let Some(mut page) = scan.next_page(view)? else { return Ok(None) };
    for purging in realm::list_out_of_service(view)?.iter().filter(|realm| realm.row.is_incomplete()) {
        page.retain(|record| realm_of(&record.key.to_bytes()).as_ref() != Some(&purging.key));
    }
    Ok(Some(page))
}

fn check_realm_exists(
    view: &View<'_>,
    id: &RealmId,
    report: &mut Inventory,
    description: impl Fn() -> String,
) -> Result<(), AbortError> {
    if view.get::<realm::Realms>(id)?.is_none() {
        report.add_error(|| format!("{} belongs to realm {id}, which does not exist", description()));
    }
    Ok(())
}

fn check_users(view: &View<'_>, report: &mut Inventory) -> Result<(), AbortError> {
    let mut users = PagedScan::<Users>::new();
    while let Some(page) = next_page(&mut users, view)? {
        for user in page {
            report.users += 1;
            let (realm_id, id) = &user.key;
            check_realm_exists(view, realm_id, report, || format!("user {id}"))?;
            for name in UserByName::keys(&user.key, &user.row) {
                if view.find::<UserByName>(&name)?.is_none_or(|by_name| by_name.key != user.key) {
                    report.add_error(|| format!("user {id} of realm {realm_id} cannot be found by name"));
                }
            }
        }
    }
    Ok(())
}

fn check_groups(view: &View<'_>, report: &mut Inventory) -> Result<(), AbortError> {
    let mut groups = PagedScan::<Groups>::new();
    while let Some(page) = next_page(&mut groups, view)? {
        for record in page {
            report.groups += 1;
            let (realm_id, id) = &record.key;
            check_realm_exists(view, realm_id, report, || format!("group {id}"))?;
            if let Some(parent) = record.row.parent()
                && group::get(view, realm_id, parent)?.is_none()
            {
                report.add_error(|| format!("group {id} of realm {realm_id} has a parent group that does not exist"));
            }
        }
    }
    let mut memberships = PagedScan::<Memberships>::new();
    while let Some(page) = next_page(&mut memberships, view)? {
        for record in page {
            report.memberships += 1;
            let (realm_id, user, group) = record.key;
            check_user_and_group_exist(view, report, "a membership", &realm_id, user, group)?;
        }
    }
    let mut roles = PagedScan::<RoleGrants>::new();
    while let Some(page) = next_page(&mut roles, view)? {
        for record in page {
            let (realm_id, holder, role) = record.key;
            let holder_exists = match holder {
                RoleHolder::User(id) => view.get::<Users>(&(realm_id.clone(), id))?.is_some(),
                RoleHolder::Group(id) => group::get(view, &realm_id, id)?.is_some(),
            };
            let is_managed = role.group().map(|id| group::get(view, &realm_id, id)).transpose()?;
            if !holder_exists || is_managed.is_some_and(|group| group.is_none()) {
                report.add_error(|| {
                    format!(
                        "the role {role} of {holder} in realm {realm_id} refers to a user or group that does not exist"
                    )
                });
            }
        }
    }
    let mut managers = PagedScan::<GroupManagers>::new();
    while let Some(page) = next_page(&mut managers, view)? {
        for record in page {
            let (realm_id, group, user) = record.key;
            check_user_and_group_exist(view, report, "a manager", &realm_id, user, group)?;
        }
    }
    Ok(())
}

/// Checks that the user and the group of a record exist. Users and groups are deleted in steps, so the remains of one
/// are not an inconsistency.
fn check_user_and_group_exist(
    view: &View<'_>,
    report: &mut Inventory,
    description: &str,
    realm_id: &RealmId,
    user: UserId,
    id: GroupId,
) -> Result<(), AbortError> {
    if view.get::<Users>(&(realm_id.clone(), user))?.is_none() {
        report.add_error(|| {
            format!("{description} of group {id} of realm {realm_id} refers to user {user}, who does not exist")
        });
    }
    let group_exists =
        group::get(view, realm_id, id)?.is_some() || view.get::<DeletedGroups>(&(realm_id.clone(), id))?.is_some();
    if !group_exists {
        report.add_error(|| {
            format!("{description} of user {user} of realm {realm_id} refers to group {id}, which does not exist")
        });
    }
    Ok(())
}
