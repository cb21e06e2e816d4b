//! An export, applied to a new realm with the same users and memberships, gives the same decisions.
//!
//! The procedure is "Copy a configuration to another realm" in `docs/administer/configuration-as-code.md`. Groups get
//! new IDs there, and so do the users here, so that an ID in the export cannot go unnoticed.

use std::collections::BTreeMap;

use raft_store_core::{Store, StoreRequest, Table, TxDecision};
use woad_admin::configuration::{self, ConfigContext};
use woad_admin_api::configuration::{ConfigItemsRequest, ConfigSection, DesiredItem};
use woad_http::{Metrics, Services};
use woad_identity::clients::client::Clients;
use woad_identity::clients::client::registration::ClientOwners;
use woad_identity::references::{ReferenceTarget, ReferrerKind};
use woad_identity::unchecked::references::list_unresolved;
use woad_identity::users::admin_role::{AnyRole, Role, RoleGrant, RoleGrants, RoleHolder};
use woad_identity::users::app_role::{CatalogueCache, RoleAssignment, RoleAssignments};
use woad_identity::users::group::{Group, Groups, Memberships};
use woad_identity::users::user::Users;
use woad_identity::{GroupId, UserId};
use woad_test_realm::{TestRealm, client_secret, vo};

use super::compare_decisions;
use crate::model::{Access, Decisions, Facts, Object, Period, Rule, Subject};
use crate::outcome::{CheckResult, Violation};
use crate::world::{CLI_CLIENT, World, operator};

/// Maps a user's ID in one realm to their ID in the other.
fn counterpart(user: UserId) -> UserId {
    UserId(user.0.map(|byte| !byte))
}

pub(crate) fn check_copy(world: &World, facts: &Facts) -> CheckResult {
    let mut copy = RealmCopy { original: world, facts, target: world.fork() };
    copy.target.switch_store(TestRealm::new(woad_http::tables()).memory_store);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    let result = runtime.block_on(copy.run());
    // An identity source can delete a group that is in use. The manual says to remove such references first.
    if result.as_ref().is_err_and(|error| names_deleted_group(facts, error) || names_deleted_claim_group(world, error))
    {
        return Ok(());
    }
    result.map_err(|error| Violation::new("export", format!("the export cannot be applied: {error}")))?;
    // The AUP is new in the copy, so no signature is overdue there.
    let mut original = facts.clone();
    for user in original.users.values_mut() {
        user.owes_aup_signature = false;
    }
    compare_decisions(
        "export",
        ("the copy", &copy.observe_with_original_ids()),
        ("the original", &original.expected_decisions()),
    )
}

/// Returns whether an error names a deleted group: by ID in a setting, or as `/deleted/NAME` in a Cedar policy.
fn names_deleted_group(facts: &Facts, error: &str) -> bool {
    let mut deleted = facts.rules.iter().flat_map(Rule::targets).filter(|object| !facts.exists(object));
    deleted.any(|object| match object {
        Object::Group(id) => error.contains(&id.to_string()) || error.contains("/deleted/"),
        _ => false,
    })
}

/// Returns whether an error names the deleted group of a custom claim. The model has no claims, so the group must be
/// among the unresolved references that the manual tells the operator to remove.
fn names_deleted_claim_group(world: &World, error: &str) -> bool {
    world.read(|view| list_unresolved(view, &vo())).iter().any(|reference| {
        reference.kind == ReferrerKind::CustomClaim
            && matches!(&reference.target, ReferenceTarget::Group(id) if error.contains(&id.to_string()))
    })
}

fn build_context(world: &World) -> ConfigContext {
    let services =
        Services::new(Store::new(world.store.clone()), Metrics::register(&prometheus::Registry::new()).unwrap());
    ConfigContext { services, realm: vo(), caller: operator(), request: StoreRequest::new("copy") }
}

/// Exports every section, and adds the secrets.
async fn export(world: &World) -> Result<Vec<DesiredItem>, String> {
    let context = build_context(world);
    let mut items = Vec::new();
    for (section, section_name, _) in ConfigSection::ALL {
        let page = configuration::export_page(&context, section_name, None)
            .await
            .map_err(|problem| problem.detail().to_owned())?;
        for (name, fields) in page.items {
            let field = if section == ConfigSection::Clients {
                (name != CLI_CLIENT).then_some("secret")
            } else {
                fields.get("client_id").map(|_| "client_secret")
            };
            let secret = field
                .map(|field| (field.into(), serde_json::from_value(client_secret(&name).reveal().into()).unwrap()));
            items.push(DesiredItem {
                section,
                name,
                fields: Some(fields),
                secrets: secret.into_iter().collect(),
                fingerprint: None,
            });
        }
    }
    Ok(items)
}

/// Plans the items, and applies them in rounds as `woadctl config apply` does.
async fn apply(world: &World, items: Vec<DesiredItem>) -> Result<(), String> {
    let context = build_context(world);
    let mut request = ConfigItemsRequest { items, export_position: None };
    let plan = configuration::plan(&context, &request).await.map_err(|problem| problem.detail().to_owned())?;
    for step in plan.steps {
        if let Some(rejection) = step.rejection.filter(|rejection| !rejection.retryable) {
            return Err(format!("the plan rejects {} {}: {}", step.section.name(), step.name, rejection.detail));
        }
        let item = request.items.iter_mut().find(|item| (item.section, &item.name) == (step.section, &step.name));
        item.unwrap().fingerprint = Some(step.fingerprint);
    }
    while !request.items.is_empty() {
        let count = request.items.len();
        let rejections =
            configuration::apply(&context, &request).await.map_err(|problem| problem.detail().to_owned())?.rejections;
        let waiting: Vec<_> = request
            .items
            .into_iter()
            .zip(rejections)
            .filter_map(|(item, rejection)| Some((item, rejection?)))
            .collect();
        if let Some((item, rejection)) =
            waiting.iter().find(|(_, rejection)| !rejection.retryable || waiting.len() == count)
        {
            return Err(format!("{} {}: {}", item.section.name(), item.name, rejection.detail));
        }
        request.items = waiting.into_iter().map(|(item, _)| item).collect();
    }
    Ok(())
}

struct RealmCopy<'a> {
    original: &'a World,
    facts: &'a Facts,
    target: World,
}

impl RealmCopy<'_> {
    async fn run(&mut self) -> Result<(), String> {
        self.copy_users_and_registered_clients();
        self.create_source_groups();
        apply(&self.target, export(self.original).await?).await?;
        self.copy_memberships_and_roles()
    }

    fn put<T: Table>(&mut self, key: &T::Key, row: &T::Row) {
        self.target.commit(|tx, _| Ok(TxDecision::Commit(tx.put::<T>(key.clone(), row.clone())?))).unwrap().unwrap();
    }

    fn copy_users_and_registered_clients(&mut self) {
        for mut user in self.original.list::<Users>() {
            let Some(account) = self.facts.users.get(&user.key.1) else { continue };
            // A grace period dates from when the realm got that setting, so only its effect is copied.
            if !self.facts.is_active(user.key.1) {
                user.row.end_time_ms = 1;
            } else if account.is_in_grace_period {
                user.row.end_time_ms = 0;
            }
            // Roles are copied last. An administrator without a second factor would keep an MFA rule from being
            // applied.
            user.row.administrator = false;
            // A signature, or a request for one, concerns the original realm's AUP.
            user.row.aup_signed_ms = 0;
            self.put::<Users>(&(vo(), counterpart(user.key.1)), &user.row);
        }
        for client in self.original.list::<Clients>().iter().filter(|client| client.row.dynamically_registered) {
            self.put::<Clients>(&client.key, &client.row);
        }
    }

    /// Creates the groups of identity sources, which the files do not manage, and their ancestors.
    fn create_source_groups(&mut self) {
        let new_id = |id: GroupId| GroupId(id.0.map(|byte| !byte));
        for group in self.original.list::<Groups>() {
            if self
                .facts
                .groups
                .iter()
                .any(|(id, facts)| !facts.source.is_empty() && self.facts.is_within(*id, group.key.1))
            {
                let parent = group.row.parent().map_or_default(|id| new_id(id).0.to_vec());
                self.put::<Groups>(&(vo(), new_id(group.key.1)), &Group { parent, ..group.row });
            }
        }
    }

    /// Copies what the files do not manage: memberships, owners, and all roles but the permanent application roles
    /// of groups.
    fn copy_memberships_and_roles(&mut self) -> Result<(), String> {
        let copied = self.target.read(Facts::load);
        let find = |(id, name): (&GroupId, &String)| {
            Ok((*id, copied.find_group(name).ok_or(format!("the group {name} is missing"))?))
        };
        let groups: BTreeMap<GroupId, GroupId> =
            self.facts.group_names.iter().map(find).collect::<Result<_, String>>()?;
        for membership in self.original.list::<Memberships>() {
            if let Some(group) = groups.get(&membership.key.2) {
                self.put::<Memberships>(&(vo(), counterpart(membership.key.1), *group), &membership.row);
            }
        }
        for mut client in self.target.list::<Clients>() {
            if client.row.dynamically_registered {
                client.row.access_groups = client.row.access_group_ids().map(|id| groups[&id].to_string()).collect();
            }
            client.row.owner_scope =
                Vec::from_iter(self.facts.clients[client.key.1.as_str()].owner_scopes.clone()).join(" ");
            self.put::<Clients>(&client.key, &client.row);
        }
        for owner in self.original.list::<ClientOwners>() {
            self.put::<ClientOwners>(&(vo(), owner.key.1, counterpart(owner.key.2)), &owner.row);
        }
        for ((holder, role), period) in &self.facts.assignments {
            let expires_ms = if period.end == u64::MAX { 0 } else { period.end };
            let holder = match holder {
                RoleHolder::User(id) => RoleHolder::User(counterpart(*id)),
                RoleHolder::Group(id) => RoleHolder::Group(groups[id]),
            };
            match (role, holder) {
                (AnyRole::Administrative(role), _) => {
                    let role = role.group().map_or(*role, |id| Role::Manager(groups[&id]));
                    self.put::<RoleGrants>(&(vo(), holder, role), &RoleGrant { since_ms: 0, expires_ms });
                }
                (AnyRole::Application(_), RoleHolder::Group(_)) if *period == Period::PERMANENT => {}
                (AnyRole::Application(role), _) => {
                    let definition =
                        self.target.read(|view| Ok(CatalogueCache::new(view, &vo()).find_role(role)?.cloned()));
                    let created_revision = definition.ok_or(format!("the role {role} is missing"))?.created_revision;
                    let row = RoleAssignment { created_revision, since_ms: 0, starts_ms: period.start, expires_ms };
                    self.put::<RoleAssignments>(&(vo(), holder, role.clone()), &row);
                }
            }
        }
        Ok(())
    }

    fn observe_with_original_ids(&mut self) -> Decisions {
        let copied = self.target.read(Facts::load);
        let original = |group| self.facts.find_group(&copied.group_names[&group]).unwrap_or(group);
        let translate = |(subject, access)| {
            let subject = if let Subject::User(id) = subject { Subject::User(counterpart(id)) } else { subject };
            match access {
                Access::Membership(group) => (subject, Access::Membership(original(group))),
                Access::GroupManagement(group) => (subject, Access::GroupManagement(original(group))),
                other => (subject, other),
            }
        };
        self.target.observe_decisions().into_iter().map(translate).collect()
    }
}
