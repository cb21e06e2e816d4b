//! Reads the facts from the store's records.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read as _, StoredRecord, Table, View};
use woad_identity::UserId;
use woad_identity::authentication::factor::SecondFactors;
use woad_identity::authentication::password::Passwords;
use woad_identity::clients::client::registration::ClientOwners;
use woad_identity::clients::client::{Clients, GrantType};
use woad_identity::lifecycle::expiry;
use woad_identity::lifecycle::invitation::Invitations;
use woad_identity::lifecycle::invitation::link::InvitationLinks;
use woad_identity::lifecycle::registration::RegistrationRequests;
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::users::admin_role::{AnyRole, Role, RoleGrants, RoleHolder};
use woad_identity::users::app_role::{RoleAssignments, RoleCatalogues, RoleName, RoleProposals};
use woad_identity::users::group::{GroupManagers, Groups, Memberships};
use woad_identity::users::user::{Provenance, UserStatus, Users};
use woad_test_realm::vo;

use super::facts::{
    ClientFacts, Credentials, Facts, GroupFacts, InvitationFacts, InvitationLinkFacts, Period, UserFacts,
};
use super::rule::{Condition, Object, Rule};

pub(super) type LoadResult<T = ()> = Result<T, AbortError>;

pub(super) fn scan<T: Table>(view: &View<'_>) -> LoadResult<Vec<StoredRecord<T>>> {
    view.scan::<T>(&(), None, usize::MAX)
}

impl Facts {
    pub(crate) fn load(view: &View<'_>) -> LoadResult<Self> {
        let realm = view.get::<Realms>(&vo())?.unwrap().row;
        let mut facts = Self { now: view.now().0, ..Self::default() };
        facts.load_users(view, &realm)?;
        facts.load_groups(view)?;
        facts.load_clients(view)?;
        facts.load_roles(view)?;
        facts.load_rules(view, &realm)?;
        for StoredRecord { key, row, .. } in scan::<InvitationLinks>(view)? {
            let (terms, remaining_uses) = (row.to_invitation(), row.max_uses.saturating_sub(row.uses));
            let link = InvitationLinkFacts { inviter: terms.inviter()?, groups: terms.groups()?, remaining_uses };
            facts.invitation_links.insert(key.1, link);
        }
        // An invitation that was requested through a link carries no authority of its own.
        let invitations = scan::<Invitations>(view)?.into_iter().filter(|stored| stored.row.parent_link.is_empty());
        for StoredRecord { key, row, .. } in invitations {
            facts
                .invitations
                .insert(key.1, InvitationFacts { inviter: row.inviter()?, groups: row.groups()?, email: row.email });
        }
        for StoredRecord { key, row, .. } in scan::<RegistrationRequests>(view)? {
            if row.status()?.is_open() && row.matching_user()?.is_some() {
                facts.merge_offers.insert(key.1, row.decided_by()?);
            }
        }
        Ok(facts)
    }

    /// Adds a role assignment, unless it only awaits the job that cleans up after a deletion.
    fn assign(&mut self, holder: RoleHolder, role: AnyRole, period: Period) {
        if Object::list_for_assignment(holder, &role).iter().all(|object| self.exists(object)) {
            self.assignments.entry((holder, role)).or_insert(period);
        }
    }

    fn load_users(&mut self, view: &View<'_>, realm: &Realm) -> LoadResult {
        for user in scan::<Users>(view)? {
            let (id, row) = (user.key.1, &user.row);
            if row.status()? == UserStatus::Deleting {
                continue;
            }
            let factors = view.get::<SecondFactors>(&user.key)?.map_or_default(|stored| stored.row);
            let end_time = Period::from_stored(0, row.end_time_ms).end;
            let attribute = row.attributes.iter().find(|attribute| attribute.name == Condition::ATTRIBUTE.0);
            let link = row.managed.as_deref();
            let facts = UserFacts {
                is_suspended: row.status()? == UserStatus::Suspended,
                end_time,
                is_in_grace_period: end_time <= self.now
                    && realm.end_grace_days != 0
                    && expiry::is_in_grace_period(view, &user)?,
                owes_aup_signature: realm.rules.is_some_and(|terms| terms.is_blocked(row, view.now())),
                is_service_account: row.service_account,
                source: link.map(|link| link.source_id.clone()),
                is_removed_by_source: link.is_some_and(|link| link.missing || link.suspended),
                confirmed_at: link.map_or(0, |link| link.authenticated_ms),
                trusted_attribute: attribute
                    .map(|attribute| attribute.provenance != Provenance::SelfService.to_stored()),
                credentials: Credentials {
                    password: view.get::<Passwords>(&user.key)?.map(|stored| stored.row.hash),
                    emails: row.emails.iter().map(|email| email.value.clone()).collect(),
                    certificates: row
                        .certificates
                        .iter()
                        .map(|entry| (entry.subject.clone(), entry.issuer.clone()))
                        .collect(),
                    linked_accounts: row.linked.iter().map(|account| account.subject.clone()).collect(),
                    has_app: factors.app.is_some(),
                    passkeys: factors.passkeys.into_iter().map(|passkey| passkey.id).collect(),
                },
            };
            self.users.insert(id, facts);
            self.user_names.insert(id, row.user_name.clone());
            for role in [row.administrator.then_some(Role::Administrator), row.reader.then_some(Role::Reader)]
                .into_iter()
                .flatten()
            {
                self.assign(RoleHolder::User(id), AnyRole::Administrative(role), Period::PERMANENT);
            }
        }
        Ok(())
    }

    fn load_groups(&mut self, view: &View<'_>) -> LoadResult {
        let mut leaves = BTreeMap::new();
        for StoredRecord { key, row, .. } in scan::<Groups>(view)? {
            self.groups.insert(key.1, GroupFacts { parent: row.parent(), source: row.source });
            leaves.insert(key.1, row.name);
        }
        for id in leaves.keys() {
            let mut path: Vec<&str> = self.ancestry(*id).map(|id| leaves[&id].as_str()).collect();
            path.reverse();
            self.group_names.insert(*id, path.join("/"));
        }
        for StoredRecord { key: (_, user, group), row, .. } in scan::<Memberships>(view)? {
            if self.users.contains_key(&user) && self.groups.contains_key(&group) {
                self.memberships.insert((user, group), Period::from_stored(row.starts_ms, row.expires_ms));
            }
        }
        Ok(())
    }

    fn load_clients(&mut self, view: &View<'_>) -> LoadResult {
        let owners = scan::<ClientOwners>(view)?;
        for StoredRecord { key: (_, id), row, .. } in scan::<Clients>(view)? {
            let roles =
                row.access_roles.iter().map(|name| Condition::AppRole(RoleName::from_stored(id.as_str(), name)));
            let admitted = row.access_group_ids().map(Condition::Group).chain(roles);
            self.rules.extend(admitted.map(|condition| Rule::ClientAccess(id.to_string(), condition)));
            let facts = ClientFacts {
                is_enabled: row.active,
                is_self_registered: row.dynamically_registered,
                requires_mfa: row.require_second_factor,
                is_restricted: row.restrict_access,
                has_client_credentials: row.allows_grant(GrantType::ClientCredentials),
                has_password_grant: row.allows_grant(GrantType::Password),
                scopes: row.scope.split_whitespace().map(str::to_owned).collect(),
                owner_scopes: row.owner_scope.split_whitespace().map(str::to_owned).collect(),
                owners: owners.iter().filter(|owner| owner.key.1 == id).map(|owner| owner.key.2).collect(),
                secrets_created_at: row.secrets.iter().map(|secret| secret.created_ms).collect(),
                registration_token: row.registration_access_token_hash,
            };
            self.clients.insert(id.to_string(), facts);
            self.rules
                .extend(row.role_audiences.into_iter().map(|audience| Rule::RoleAudience(id.to_string(), audience)));
        }
        Ok(())
    }

    fn load_roles(&mut self, view: &View<'_>) -> LoadResult {
        let mut definitions = BTreeMap::new();
        for StoredRecord { key, row, .. } in scan::<RoleCatalogues>(view)? {
            definitions.extend(row.roles.into_iter().map(|(name, role)| (RoleName::from_stored(&key.1, &name), role)));
        }
        // A role's ID is its name together with the revision that created it.
        let exists =
            |role: &RoleName, revision| definitions.get(role).is_some_and(|role| role.created_revision == revision);
        for (role, definition) in &definitions {
            self.rules.insert(Rule::AppRole(role.clone()));
            self.rules.extend(definition.needs_approval.then(|| Rule::NeedsApproval(role.clone())));
            for (name, revision) in &definition.includes {
                let included = RoleName::parse(name).ok().filter(|included| exists(included, *revision));
                self.rules.extend(included.map(|included| Rule::Includes(role.clone(), included)));
            }
        }
        for StoredRecord { key: (_, holder, role), row, .. } in scan::<RoleAssignments>(view)? {
            if exists(&role, row.created_revision) {
                self.assign(holder, AnyRole::Application(role), Period::from_stored(row.starts_ms, row.expires_ms));
            }
        }
        for StoredRecord { key: (_, holder, role), row, .. } in scan::<RoleProposals>(view)? {
            if exists(&role, row.role_revision)
                && matches!(holder, RoleHolder::User(id) if self.users.contains_key(&id))
            {
                self.proposals.insert((holder, role), row.proposed_by.try_into().ok().map(UserId));
            }
        }
        for StoredRecord { key: (_, group, user), .. } in scan::<GroupManagers>(view)? {
            self.assign(RoleHolder::User(user), AnyRole::Administrative(Role::Manager(group)), Period::PERMANENT);
        }
        for StoredRecord { key: (_, holder, role), row, .. } in scan::<RoleGrants>(view)? {
            self.assign(holder, AnyRole::Administrative(role), Period::from_stored(0, row.expires_ms));
        }
        Ok(())
    }
}
