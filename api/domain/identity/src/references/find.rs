//! Finds the references in a realm's configuration. Those that each user has, such as memberships and tokens, are not listed.

use raft_store_core::{Abort, Level, Read, Table as _, View};
use woad_settings::idm::{GROUP_PARENT, MOVE_FROM};

use super::declarations::{OnDelete, TargetKind};
use super::reference::{Reference, ReferrerKind as Kind, Referrers, Target};
use super::settings::{resolve_group, visit_realm, visit_source};
use crate::app_role::{AssignmentsOfGroups, Catalogues, RoleCatalogues, RoleName, held};
use crate::client::{Clients, ClientsWithRoleAudience};
use crate::exchange::policy::Which;
use crate::ids::{ClientId, GroupId, ManagerId, RealmId, UserId};
use crate::organisation::{OrganisationByManager, Organisations};
use crate::policy::{Rule, Selector};
use crate::policy_set::{POLICIES, PolicyFiles, PolicySets};
use crate::receiver::{Receivers, ReceiversOfRealm};
use crate::role::Holder;
use crate::token::pairwise;
use crate::{exchange, group, idm, organisation, policy, policy_set, realm, user, voms};

type References = Result<Vec<Reference>, Abort>;

fn in_settings(read: &impl Read, realm: &RealmId) -> References {
    let target = |entry: &str| {
        let id = GroupId::parse(entry).ok().map(|id| group::get(read.unguarded(), realm, id)).transpose()?.flatten();
        Ok::<_, Abort>(id.map_or_else(|| Target::GroupName(entry.to_owned()), |group| Target::Group(group.key.1)))
    };
    let mut found = Vec::new();
    if let Some(mut stored) = realm::get(read, realm)? {
        visit_realm(&mut stored.row, |setting, entry| {
            found.push(Reference::new(Kind::RealmSetting, &setting, "", target(entry)?));
            Ok(None)
        })?;
    }
    for mut source in idm::list(read, realm)? {
        let reference = |setting, target| Reference::new(Kind::IdentitySource, &source.key.1, setting, target);
        visit_source(&mut source.row.settings, |setting, entry| {
            found.push(reference(setting, target(entry)?));
            Ok(None)
        })?;
        let origin = source.row.settings.remove(MOVE_FROM.name).filter(|id| ManagerId::parse(id).is_ok());
        found.extend(origin.map(|id| reference(MOVE_FROM.name, Target::IdentitySource(id))));
    }
    Ok(found)
}

fn in_scope_policies(read: &impl Read, realm: &RealmId) -> References {
    let mut found = Vec::new();
    for stored in policy::list(read, realm)? {
        let fields = stored.row.fields()?;
        let kind = if fields.rule == Rule::Deny { Kind::DenyingScopePolicy } else { Kind::PermittingScopePolicy };
        let holder = match fields.selector {
            Selector::Everybody => None,
            Selector::Account(id) => Some(Target::User(id)),
            Selector::Group(id) => Some(Target::Group(id)),
        };
        let targets = holder.into_iter().chain(stored.row.scopes.into_iter().map(Target::Scope));
        found.extend(targets.map(|target| Reference::new(kind, &stored.key.1, "", target)));
    }
    Ok(found)
}

fn in_exchange_policies(read: &impl Read, realm: &RealmId) -> References {
    let mut found = Vec::new();
    for stored in exchange::policy::list(read, realm)? {
        let fields = stored.row.fields()?;
        let clients = [fields.origin, fields.destination].into_iter().filter_map(|which| match which {
            Which::Any => None,
            Which::ByScope(scope) => Some(Target::Scope(scope.to_string())),
            Which::ById(id) => Some(Target::Client(id.to_string())),
        });
        let targets = clients.chain(fields.scopes.into_iter().map(|rule| Target::Scope(rule.scope)));
        found.extend(targets.map(|target| Reference::new(Kind::ExchangePolicy, &stored.key.1, "", target)));
    }
    Ok(found)
}

fn in_subscriptions(read: &impl Read, realm: &RealmId) -> References {
    let mut found = Vec::new();
    if read.level() >= Receivers::SINCE {
        for stored in read.all::<ReceiversOfRealm>(realm)? {
            let groups =
                stored.row.groups.into_iter().filter_map(|id| id.try_into().ok()).map(GroupId).map(Target::Group);
            let client = Some(stored.row.application).filter(|id| !id.is_empty()).map(Target::Client);
            found.extend(
                groups.chain(client).map(|target| Reference::new(Kind::Subscription, &stored.key.1, "", target)),
            );
        }
    }
    Ok(found)
}

fn in_cedar_policies(read: &impl Read, realm: &RealmId) -> References {
    let mut found = Vec::new();
    for version in policy_set::current_versions(read, realm)? {
        let (client, files) = (&version.key.1, policy_set::bindings(read.unguarded(), &version)?);
        for (file, bindings) in files.iter().filter(|(file, _)| file.ends_with(POLICIES)) {
            let group =
                |name: &String| bindings.group(name).map_or_else(|| Target::GroupName(name.clone()), Target::Group);
            let roles = bindings.roles.iter().map(|role| Target::Role(RoleName::stored(client.as_str(), role)));
            let targets = bindings.groups.keys().map(group).chain(roles);
            found.extend(targets.map(|target| Reference::new(Kind::CedarPolicies, client, file, target)));
        }
    }
    Ok(found)
}

/// Finds the references of VOs. A VO's name is the name of its root group, and part of every FQAN.
fn in_vos(read: &impl Read, realm: &RealmId) -> References {
    let own = voms::list(read)?.into_iter().filter(|vo| vo.key.0 == *realm);
    Ok(own.map(|vo| Reference::new(Kind::Vo, &vo.key.1, "", Target::GroupName(vo.key.1.to_string()))).collect())
}

/// Finds all references to one kind of target from the referrers that have no index by target. Their number is limited.
pub(super) fn by_kind(read: &impl Read, realm: &RealmId, kind: TargetKind) -> References {
    let readers: &[fn(&_, &RealmId) -> References] = match kind {
        TargetKind::User => &[in_scope_policies],
        TargetKind::Group => &[in_settings, in_scope_policies, in_subscriptions, in_cedar_policies, in_vos],
        TargetKind::Client => &[in_exchange_policies, in_subscriptions],
        TargetKind::Role => &[in_cedar_policies],
        TargetKind::Scope => &[in_scope_policies, in_exchange_policies],
        TargetKind::IdentitySource => &[in_settings],
    };
    let mut found = Vec::new();
    for reader in readers {
        found.extend(reader(read, realm)?.into_iter().filter(|reference| reference.target.kind() == kind));
    }
    found.dedup();
    Ok(found)
}

/// Finds the policy files that contain a user's subject.
fn files_with_user(view: &View<'_>, realm: &RealmId, user: UserId) -> Result<Vec<(ClientId, String)>, Abort> {
    let mut found = Vec::new();
    for version in policy_set::current_versions(view, realm)? {
        let Some(client) = view.get::<Clients>(&(realm.clone(), version.key.1))? else { continue };
        let subject = pairwise::subject(view, realm, &client.row.pairwise_sector, user)?.to_string();
        for (name, written) in version.row.files {
            let file = view.get::<PolicyFiles>(&(realm.clone(), client.key.1.clone(), name.clone(), written))?;
            found.extend(file.filter(|file| file.row.text.contains(&subject)).map(|_| (client.key.1.clone(), name)));
        }
    }
    Ok(found)
}

/// Finds the references that can be looked up by their target.
fn by_target(read: &impl Read, realm: &RealmId, target: &Target) -> References {
    let (view, mut found) = (read.unguarded(), Vec::new());
    let mut add = |kind, name: String, field: &str| found.push(Reference::new(kind, &name, field, target.clone()));
    match target {
        _ if read.level() < Level::PEOPLE => {}
        Target::User(id) => {
            for assignment in held::given_to(read, realm, Holder::Person(*id))? {
                add(Kind::RoleAssignment, assignment.key.2.to_string(), "");
            }
            for (client, file) in files_with_user(view, realm, *id)? {
                add(Kind::CedarPolicies, client.to_string(), &file);
            }
        }
        Target::Group(id) => {
            for assignment in held::given_to(read, realm, Holder::Group(*id))? {
                add(Kind::RoleAssignment, assignment.key.2.to_string(), "");
            }
            if let Some(organisation) = organisation::get(read, realm, *id)? {
                add(Kind::Organisation, organisation.row.name, "");
            }
        }
        Target::Client(id) => {
            for client in read.all::<ClientsWithRoleAudience>(&(realm.clone(), id.clone()))? {
                add(Kind::Client, client.key.1.to_string(), "role_audiences");
            }
            for role in Catalogues::new(read, realm).of(id)?.roles.keys() {
                add(Kind::Role, RoleName::stored(id, role).to_string(), "");
            }
            if let Ok(client) = ClientId::parse(id)
                && read.get::<PolicySets>(&(realm.clone(), client))?.is_some()
            {
                add(Kind::CedarPolicies, id.clone(), "");
            }
        }
        Target::Role(role) => {
            let born = Catalogues::new(view, realm).role(role)?.map(|role| role.born);
            for catalogue in view.scan::<RoleCatalogues>(realm, None, usize::MAX)? {
                for (name, other) in &catalogue.row.roles {
                    if born.is_some() && other.includes.get(&role.to_string()) == born.as_ref() {
                        add(Kind::Role, RoleName::stored(&catalogue.key.1, name).to_string(), "includes");
                    }
                }
            }
            for assignment in view.all::<AssignmentsOfGroups>(&AssignmentsOfGroups::of(realm))? {
                if let Holder::Group(id) = assignment.key.1
                    && assignment.key.2 == *role
                    && Some(assignment.row.born) == born
                {
                    add(
                        Kind::RoleAssignment,
                        role.to_string(),
                        &group::full_name(view, realm, id)?.unwrap_or_default(),
                    );
                }
            }
        }
        Target::IdentitySource(id) => {
            if let Some(organisation) = read.find::<OrganisationByManager>(&(realm.clone(), id.clone()))? {
                add(Kind::Organisation, organisation.row.name, "identity_manager");
            }
        }
        Target::GroupName(_) | Target::Scope(_) => {}
    }
    Ok(found)
}

impl Reference {
    /// Returns the group that this reference is bound to, or that its name currently resolves to.
    pub(super) fn group(&self, view: &View<'_>, realm: &RealmId) -> Result<Option<GroupId>, Abort> {
        match (&self.target, self.kind) {
            (Target::Group(id), _) => Ok(Some(*id)),
            (Target::GroupName(name), Kind::CedarPolicies | Kind::Vo) => policy_set::exact_group(view, realm, name),
            (Target::GroupName(name), _) => resolve_group(view, realm, name),
            _ => Ok(None),
        }
    }

    /// Returns whether the target does not exist. Scopes need no record, and a source creates its parent group on first
    /// use.
    pub(super) fn is_unresolved(&self, view: &View<'_>, realm: &RealmId) -> Result<bool, Abort> {
        Ok(match &self.target {
            Target::User(id) => user::get(view, realm, *id)?.is_none(),
            Target::Group(id) => group::get(view, realm, *id)?.is_none(),
            Target::GroupName(_) => self.field != GROUP_PARENT.name && self.group(view, realm)?.is_none(),
            Target::Client(id) => {
                ClientId::parse(id).map_or(Ok(None), |id| view.get::<Clients>(&(realm.clone(), id)))?.is_none()
            }
            Target::Role(role) => Catalogues::new(view, realm).role(role)?.is_none(),
            Target::Scope(_) => false,
            Target::IdentitySource(id) => {
                ManagerId::parse(id).map_or(Ok(None), |id| idm::get(view, realm, &id))?.is_none()
            }
        })
    }
}

/// Lists everything in the realm's configuration that refers to a target.
///
/// # Errors
/// When storage fails.
pub(crate) fn referrers(read: &impl Read, realm: &RealmId, target: &Target) -> References {
    let mut found = Vec::new();
    for reference in by_kind(read, realm, target.kind())? {
        if reference.target == *target
            || reference.group(read.unguarded(), realm)?.map(Target::Group).as_ref() == Some(target)
        {
            found.push(reference);
        }
    }
    found.extend(by_target(read, realm, target)?);
    found.dedup();
    Ok(found)
}

/// Returns the referrers that prevent the deletion of a target, if any.
///
/// # Errors
/// When storage fails.
pub fn blockers(read: &impl Read, realm: &RealmId, target: &Target) -> Result<Option<Referrers>, Abort> {
    let mut found = referrers(read, realm, target)?;
    found.retain(|reference| reference.on_delete() == OnDelete::Refuse);
    Ok((!found.is_empty()).then_some(Referrers(found)))
}

/// Lists the references whose target does not exist.
///
/// # Errors
/// When storage fails.
pub fn unresolved(view: &View<'_>, realm: &RealmId) -> References {
    let mut all = Vec::new();
    for kind in [TargetKind::Group, TargetKind::Client, TargetKind::Role, TargetKind::IdentitySource] {
        all.extend(by_kind(view, realm, kind)?);
    }
    if view.level() >= Organisations::SINCE {
        let organisations = view.scan_index::<OrganisationByManager>(realm)?.into_iter().map(|stored| stored.row);
        all.extend(organisations.map(|row| {
            Reference::new(Kind::Organisation, &row.name, "identity_manager", Target::IdentitySource(row.manager))
        }));
    }
    all.into_iter().filter_map(|one| one.is_unresolved(view, realm).map(|is| is.then_some(one)).transpose()).collect()
}
