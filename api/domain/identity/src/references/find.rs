//! Finds the references in a realm's configuration. Those that each user has, such as memberships and tokens, are not
//! listed.

use raft_store_core::{AbortError, ClusterLevel, Read, Table as _, View};
use woad_settings::source_setting::{GROUP_PARENT, MOVE_FROM};

use super::declarations::{OnDelete, TargetKind};
use super::reference::{Reference, ReferenceTarget, ReferrerKind, Referrers};
use super::settings::{resolve_group, visit_realm, visit_source};
use crate::RecordKey as _;
use crate::authentication::{hook, sign_in_rule};
use crate::clients::cedar_policies;
use crate::clients::cedar_policies::{POLICY_EXTENSION, PolicyFiles, PolicySets};
use crate::clients::client::{Clients, ClientsWithAccessGroup, ClientsWithRoleAudience, access_lists};
use crate::events::subscription::{Subscriptions, SubscriptionsOfRealm};
use crate::ids::{ClientId, GroupId, RealmId, SourceId, UserId};
use crate::protocols::oauth::exchange;
use crate::protocols::oauth::exchange::policy::ClientSelector;
use crate::protocols::voms;
use crate::realms::realm;
use crate::tokens::custom_claim::ClaimOwner;
use crate::tokens::scope::system::SYSTEM_SCOPES;
use crate::tokens::scope_policy::{PolicyRule, UserSelector};
use crate::tokens::token::pairwise;
use crate::tokens::{custom_claim, scope_policy};
use crate::users::admin_role::RoleHolder;
use crate::users::app_role::{CatalogueCache, RoleCatalogues, RoleName, effective};
use crate::users::organisation::{OrganisationBySource, Organisations};
use crate::users::{group, identity_source, organisation, user};

type ReferencesResult = Result<Vec<Reference>, AbortError>;

fn find_in_settings(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let resolve_target = |entry: &str| {
        let id = GroupId::parse(entry).ok().map(|id| group::get(read.unguarded(), realm, id)).transpose()?.flatten();
        Ok::<_, AbortError>(
            id.map_or_else(|| ReferenceTarget::GroupName(entry.to_owned()), |group| ReferenceTarget::Group(group.id())),
        )
    };
    let mut references = Vec::new();
    if let Some(mut stored) = realm::get(read, realm)? {
        visit_realm(&mut stored.row, |setting, entry| {
            references.push(Reference::new(ReferrerKind::RealmSetting, &setting, "", resolve_target(entry)?));
            Ok(None)
        })?;
    }
    for mut source in identity_source::list(read, realm)? {
        let reference = |setting, target| Reference::new(ReferrerKind::IdentitySource, &source.key.1, setting, target);
        visit_source(&mut source.row.settings, |setting, entry| {
            references.push(reference(setting, resolve_target(entry)?));
            Ok(None)
        })?;
        let origin = source.row.settings.remove(MOVE_FROM.name).filter(|id| SourceId::parse(id).is_ok());
        references.extend(origin.map(|id| reference(MOVE_FROM.name, ReferenceTarget::IdentitySource(id))));
    }
    Ok(references)
}

fn find_in_scope_policies(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let mut references = Vec::new();
    for stored in scope_policy::list(read, realm)? {
        let fields = stored.row.to_fields()?;
        let kind = if fields.rule == PolicyRule::Deny {
            ReferrerKind::DenyingScopePolicy
        } else {
            ReferrerKind::PermittingScopePolicy
        };
        let holder = match fields.selector {
            UserSelector::AllUsers => None,
            UserSelector::Account(id) => Some(ReferenceTarget::User(id)),
            UserSelector::Group(id) => Some(ReferenceTarget::Group(id)),
        };
        let targets = holder.into_iter().chain(stored.row.scopes.into_iter().map(ReferenceTarget::Scope));
        references.extend(targets.map(|target| Reference::new(kind, &stored.key.1, "", target)));
    }
    Ok(references)
}

fn find_in_exchange_policies(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let mut references = Vec::new();
    for stored in exchange::policy::list(read, realm)? {
        let fields = stored.row.to_fields()?;
        let clients = [fields.origin, fields.destination].into_iter().filter_map(|selector| match selector {
            ClientSelector::Any => None,
            ClientSelector::ByScope(scope) => Some(ReferenceTarget::Scope(scope.to_string())),
            ClientSelector::ById(id) => Some(ReferenceTarget::Client(id.to_string())),
        });
        let targets = clients.chain(fields.scopes.into_iter().map(|rule| ReferenceTarget::Scope(rule.scope)));
        references.extend(targets.map(|target| Reference::new(ReferrerKind::ExchangePolicy, &stored.id(), "", target)));
    }
    Ok(references)
}

fn find_in_subscriptions(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let mut references = Vec::new();
    if read.level() >= Subscriptions::SINCE {
        for stored in read.all::<SubscriptionsOfRealm>(realm)? {
            let groups = stored
                .row
                .groups
                .into_iter()
                .filter_map(|id| id.try_into().ok())
                .map(GroupId)
                .map(ReferenceTarget::Group);
            let client = Some(stored.row.application).filter(|id| !id.is_empty()).map(ReferenceTarget::Client);
            references.extend(
                groups
                    .chain(client)
                    .map(|target| Reference::new(ReferrerKind::Subscription, &stored.key.1, "", target)),
            );
        }
    }
    Ok(references)
}

fn find_in_cedar_policies(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let mut references = Vec::new();
    for version in cedar_policies::current_versions(read, realm)? {
        let client = version.client_id();
        let files = cedar_policies::load_bindings(read.unguarded(), &version)?;
        for (file, bindings) in files.iter().filter(|(file, _)| file.ends_with(POLICY_EXTENSION)) {
            let resolve_group = |name: &String| {
                bindings.group(name).map_or_else(|| ReferenceTarget::GroupName(name.clone()), ReferenceTarget::Group)
            };
            let roles =
                bindings.roles.iter().map(|role| ReferenceTarget::Role(RoleName::from_stored(client.as_str(), role)));
            let targets = bindings.groups.keys().map(resolve_group).chain(roles);
            references.extend(targets.map(|target| Reference::new(ReferrerKind::CedarPolicies, client, file, target)));
        }
    }
    Ok(references)
}

fn find_in_custom_claims(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let targets = custom_claim::list_targets(read, realm)?.into_iter();
    Ok(targets
        .map(|(owner, name, target)| Reference::new(ReferrerKind::CustomClaim, &name, &owner.to_string(), target))
        .collect())
}

fn find_in_sign_in_rules(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let to_reference = |(client, name, target): (Option<ClientId>, String, _)| {
        Reference::new(ReferrerKind::SignInRule, &name, &client.map_or_default(|id| format!("client {id}")), target)
    };
    Ok(sign_in_rule::list_targets(read, realm)?.into_iter().map(to_reference).collect())
}

/// Finds the custom claims that a client or scope defines.
fn find_owned_claims(view: &View<'_>, realm: &RealmId, target: &ReferenceTarget) -> ReferencesResult {
    let owner = match target {
        ReferenceTarget::Client(id) => ClientId::parse(id).ok().map(ClaimOwner::Client),
        // A system scope and its claims outlive the record that customises it.
        ReferenceTarget::Scope(scope) if !SYSTEM_SCOPES.iter().any(|system| system.value == scope.as_str()) => {
            Some(ClaimOwner::Scope(scope.clone()))
        }
        _ => None,
    };
    let Some(owner) = owner else { return Ok(Vec::new()) };
    let names = custom_claim::list_names(view, realm, &owner)?;
    Ok(names.iter().map(|name| Reference::new(ReferrerKind::CustomClaim, name, "", target.clone())).collect())
}

/// Finds the references of VOs. A VO's name is the name of its root group, and part of every FQAN.
fn find_in_vos(read: &dyn Read, realm: &RealmId) -> ReferencesResult {
    let realm_vos = voms::list(read)?.into_iter().filter(|vo| vo.key.0 == *realm);
    Ok(realm_vos
        .map(|vo| Reference::new(ReferrerKind::Vo, &vo.key.1, "", ReferenceTarget::GroupName(vo.key.1.to_string())))
        .collect())
}

/// Finds all references to one kind of target from the referrers that have no index by target. Their number is limited.
pub(super) fn find_by_kind(read: &dyn Read, realm: &RealmId, kind: TargetKind) -> ReferencesResult {
    let readers: &[fn(&dyn Read, &RealmId) -> ReferencesResult] = match kind {
        TargetKind::User => &[find_in_scope_policies],
        TargetKind::Group => &[
            find_in_settings,
            find_in_scope_policies,
            find_in_subscriptions,
            find_in_cedar_policies,
            find_in_vos,
            find_in_custom_claims,
            find_in_sign_in_rules,
        ],
        TargetKind::Client => &[find_in_exchange_policies, find_in_subscriptions],
        TargetKind::Role => &[find_in_cedar_policies, find_in_custom_claims, find_in_sign_in_rules],
        TargetKind::Scope => &[find_in_scope_policies, find_in_exchange_policies],
        TargetKind::IdentitySource => &[find_in_settings],
    };
    let mut references = Vec::new();
    for reader in readers {
        references.extend(reader(read, realm)?.into_iter().filter(|reference| reference.target.kind() == kind));
    }
    references.dedup();
    Ok(references)
}

/// Finds the policy files that contain a user's subject.
fn find_files_with_user(view: &View<'_>, realm: &RealmId, user: UserId) -> Result<Vec<(ClientId, String)>, AbortError> {
    let mut references = Vec::new();
    for version in cedar_policies::current_versions(view, realm)? {
        let Some(client) = view.get::<Clients>(&(realm.clone(), version.key.1))? else { continue };
        let subject = pairwise::to_subject(view, realm, &client.row.pairwise_sector, user)?.to_string();
        for (name, written) in version.row.files {
            let file = view.get::<PolicyFiles>(&(realm.clone(), client.client_id().clone(), name.clone(), written))?;
            references.extend(
                file.filter(|file| file.row.text.contains(&subject)).map(|_| (client.client_id().clone(), name)),
            );
        }
    }
    Ok(references)
}

/// Finds the references that can be looked up by their target.
fn find_by_target(read: &dyn Read, realm: &RealmId, target: &ReferenceTarget) -> ReferencesResult {
    let view = read.unguarded();
    let mut references = Vec::new();
    let mut add = |kind, name: String, field: &str| references.push(Reference::new(kind, &name, field, target.clone()));
    match target {
        _ if read.level() < ClusterLevel::RELEASE_0_3 => {}
        ReferenceTarget::User(id) => {
            for assignment in effective::list_assignments(read, realm, RoleHolder::User(*id))? {
                let (_, _, role) = &assignment.key;
                add(ReferrerKind::RoleAssignment, role.to_string(), "");
            }
            for (client, file) in find_files_with_user(view, realm, *id)? {
                add(ReferrerKind::CedarPolicies, client.to_string(), &file);
            }
        }
        ReferenceTarget::Group(id) => {
            for assignment in effective::list_assignments(read, realm, RoleHolder::Group(*id))? {
                let (_, _, role) = &assignment.key;
                add(ReferrerKind::RoleAssignment, role.to_string(), "");
            }
            if read.level() >= ClusterLevel::RELEASE_0_4 {
                for client in read.all::<ClientsWithAccessGroup>(&(realm.clone(), *id))? {
                    add(ReferrerKind::Client, client.client_id().to_string(), access_lists::GROUPS_FIELD);
                }
            }
            if let Some(organisation) = organisation::get(read, realm, *id)? {
                add(ReferrerKind::Organisation, organisation.row.name, "");
            }
        }
        ReferenceTarget::Client(id) => {
            for client in read.all::<ClientsWithRoleAudience>(&(realm.clone(), id.clone()))? {
                add(ReferrerKind::Client, client.client_id().to_string(), "role_audiences");
            }
            for name in hook::list_for_client(view, realm, id)? {
                add(ReferrerKind::Hook, name, "");
            }
            for name in sign_in_rule::list_names(view, realm, id)? {
                add(ReferrerKind::SignInRule, name, "");
            }
            for role in CatalogueCache::new(read, realm).get(id)?.roles.keys() {
                add(ReferrerKind::Role, RoleName::from_stored(id, role).to_string(), "");
            }
            if let Ok(client) = ClientId::parse(id)
                && read.get::<PolicySets>(&(realm.clone(), client))?.is_some()
            {
                add(ReferrerKind::CedarPolicies, id.clone(), "");
            }
        }
        ReferenceTarget::Role(role) => {
            if let Ok(id) = ClientId::parse(role.application())
                && let Some(client) = read.get::<Clients>(&(realm.clone(), id))?
                && client.row.access_roles.iter().any(|name| name == role.name())
            {
                add(ReferrerKind::Client, role.application().to_owned(), access_lists::ROLES_FIELD);
            }
            let created_revision = CatalogueCache::new(view, realm).find_role(role)?.map(|role| role.created_revision);
            for catalogue in view.scan::<RoleCatalogues>(realm, None, usize::MAX)? {
                for (name, other) in &catalogue.row.roles {
                    if created_revision.is_some() && other.includes.get(&role.to_string()) == created_revision.as_ref()
                    {
                        add(ReferrerKind::Role, RoleName::from_stored(&catalogue.key.1, name).to_string(), "includes");
                    }
                }
            }
            for assignment in effective::list_group_assignments(view, realm, role)? {
                if let RoleHolder::Group(id) = assignment.key.1
                    && Some(assignment.row.created_revision) == created_revision
                {
                    add(
                        ReferrerKind::RoleAssignment,
                        role.to_string(),
                        &group::full_name(view, realm, id)?.unwrap_or_default(),
                    );
                }
            }
        }
        ReferenceTarget::IdentitySource(id) => {
            if let Some(organisation) = read.find::<OrganisationBySource>(&(realm.clone(), id.clone()))? {
                add(ReferrerKind::Organisation, organisation.row.name, "identity_manager");
            }
        }
        ReferenceTarget::GroupName(_) | ReferenceTarget::Scope(_) => {}
    }
    Ok(references)
}

impl Reference {
    /// Returns the group that this reference is bound to, or that its name currently resolves to.
    pub(super) fn resolve_target_group(&self, view: &View<'_>, realm: &RealmId) -> Result<Option<GroupId>, AbortError> {
        match (&self.target, self.kind) {
            (ReferenceTarget::Group(id), _) => Ok(Some(*id)),
            (ReferenceTarget::GroupName(name), ReferrerKind::CedarPolicies | ReferrerKind::Vo) => {
                cedar_policies::find_exact_group(view, realm, name)
            }
            (ReferenceTarget::GroupName(name), _) => resolve_group(view, realm, name),
            _ => Ok(None),
        }
    }

    /// Returns whether the target does not exist. Scopes need no record, and a source creates its parent group on first
    /// use.
    pub(super) fn is_unresolved(&self, view: &View<'_>, realm: &RealmId) -> Result<bool, AbortError> {
        Ok(match &self.target {
            ReferenceTarget::User(id) => user::get(view, realm, *id)?.is_none(),
            ReferenceTarget::Group(id) => group::get(view, realm, *id)?.is_none(),
            ReferenceTarget::GroupName(_) => {
                self.field != GROUP_PARENT.name && self.resolve_target_group(view, realm)?.is_none()
            }
            ReferenceTarget::Client(id) => {
                ClientId::parse(id).map_or(Ok(None), |id| view.get::<Clients>(&(realm.clone(), id)))?.is_none()
            }
            ReferenceTarget::Role(role) => CatalogueCache::new(view, realm).find_role(role)?.is_none(),
            ReferenceTarget::Scope(_) => false,
            ReferenceTarget::IdentitySource(id) => {
                SourceId::parse(id).map_or(Ok(None), |id| identity_source::get(view, realm, &id))?.is_none()
            }
        })
    }
}

/// Lists everything in the realm's configuration that refers to a target.
///
/// # Errors
/// When storage fails.
pub(crate) fn list_referrers(read: &dyn Read, realm: &RealmId, target: &ReferenceTarget) -> ReferencesResult {
    let mut references = Vec::new();
    for reference in find_by_kind(read, realm, target.kind())? {
        if reference.target == *target
            || reference.resolve_target_group(read.unguarded(), realm)?.map(ReferenceTarget::Group).as_ref()
                == Some(target)
        {
            references.push(reference);
        }
    }
    references.extend(find_by_target(read, realm, target)?);
    // These need no guard: they never prevent a deletion, which reads them again to remove them.
    references.extend(find_owned_claims(read.unguarded(), realm, target)?);
    references.dedup();
    Ok(references)
}

/// Returns the referrers that prevent the deletion of a target, if any.
///
/// # Errors
/// When storage fails.
pub fn list_blockers(
    read: &dyn Read,
    realm: &RealmId,
    target: &ReferenceTarget,
) -> Result<Option<Referrers>, AbortError> {
    let mut references = list_referrers(read, realm, target)?;
    references.retain(|reference| reference.on_delete() == OnDelete::Restrict);
    Ok((!references.is_empty()).then_some(Referrers(references)))
}

/// Lists the references whose target does not exist.
///
/// # Errors
/// When storage fails.
pub fn list_unresolved(view: &View<'_>, realm: &RealmId) -> ReferencesResult {
    let mut references = Vec::new();
    for kind in [TargetKind::Group, TargetKind::Client, TargetKind::Role, TargetKind::IdentitySource] {
        references.extend(find_by_kind(view, realm, kind)?);
    }
    if view.level() >= Organisations::SINCE {
        let organisations = view.scan_index::<OrganisationBySource>(realm)?.into_iter().map(|stored| stored.row);
        references.extend(organisations.map(|row| {
            Reference::new(
                ReferrerKind::Organisation,
                &row.name,
                "identity_manager",
                ReferenceTarget::IdentitySource(row.source),
            )
        }));
    }
    references
        .into_iter()
        .filter_map(|reference| {
            reference.is_unresolved(view, realm).map(|is_unresolved| is_unresolved.then_some(reference)).transpose()
        })
        .collect()
}
