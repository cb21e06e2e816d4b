//! Resolves a caller's credential to their permissions at one state of the store.

use raft_store_core::{AbortError, ClusterLevel, PermissionDenial, Read, StoredRecord};

use super::account_part::AccountPart;
use super::caller::{Caller, CallerCredential};
use super::permission::{Permission, SELF_WRITE_SCOPE};
use super::role::CLI_SCOPE;
use crate::RecordKey as _;
use crate::authentication::session;
use crate::authentication::session::Amr;
use crate::ids::RealmId;
use crate::realms::realm;
use crate::tokens::scope::ScopeList;
use crate::tokens::token;
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::admin_role::{self, Role};
use crate::users::user::{self, Users};
use crate::users::{group, identity_source};

/// How the user behind a session or token authenticated.
#[derive(Clone, Copy)]
pub(super) enum AuthStrength {
    SingleFactor,
    MultiFactor,
    /// The strength is unknown, and MFA rules are not applied.
    Unchecked,
}

impl AuthStrength {
    fn from_methods(methods: &[Amr]) -> Self {
        if Amr::is_multi_factor(methods) { Self::MultiFactor } else { Self::SingleFactor }
    }
}

pub(super) enum AccessContext {
    Operator,
    /// A browser session. The user's roles determine the permissions.
    Session(Box<StoredRecord<Users>>, AuthStrength),
    /// An access token issued for a user. Its scopes and the user's roles determine the permissions.
    UserToken {
        scopes: ScopeList,
        user: Box<StoredRecord<Users>>,
        /// Whether the token grants the permissions that every user has over their own data.
        allows_self_service: bool,
        strength: AuthStrength,
    },
    /// A client's own access token. Its scopes determine the permissions.
    ClientToken(ScopeList),
    /// An identity source's SCIM key.
    IdentitySource,
    /// The caller presented nothing that is valid in this realm.
    Unauthenticated,
}

impl AccessContext {
    pub(super) fn resolve(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Self, AbortError> {
        let invalid_credential = || AbortError::denied(PermissionDenial::CredentialInvalid);
        Ok(match &caller.credential {
            CallerCredential::Operator => Self::Operator,
            CallerCredential::Session(..) | CallerCredential::UserView(..) | CallerCredential::Inviter(_)
                if realm::is_out_of_service(read, realm)? =>
            {
                return Err(invalid_credential());
            }
            CallerCredential::Session(credential_realm, hash) if credential_realm == realm => {
                let session = session::validate(read, realm, hash)?.map_err(|_| invalid_credential())?;
                Self::Session(Box::new(session.user().clone()), AuthStrength::from_methods(session.amr()))
            }
            CallerCredential::UserView(credential_realm, hash) if credential_realm == realm => {
                let session = session::validate(read, realm, hash)?.map_err(|_| invalid_credential())?;
                // `user_view::resolve` has checked the viewer's permission, when it produced this caller's session.
                let view = session.record().user_view.as_ref().filter(|view| read.now().0 < view.expires_ms);
                let id = view.map(session::UserView::user_id).transpose()?.filter(|id| Some(*id) == caller.user_id());
                let viewed = id.map(|id| user::get(read, realm, id)).transpose()?.flatten();
                Self::Session(Box::new(viewed.ok_or_else(invalid_credential)?), AuthStrength::Unchecked)
            }
            CallerCredential::Token(credential_realm, token) if credential_realm == realm => {
                let realm = realm::get(read, realm)?.ok_or_else(invalid_credential)?;
                let live = token::check_active(read, &realm.key, token)?.map_err(|_| invalid_credential())?;
                let mut scopes = token::effective_scopes(read, &realm, &live, token)?;
                if !caller.is_at_admin_api && scopes.has(CLI_SCOPE) {
                    scopes = scopes.iter().filter(|scope| scope.as_str() != CLI_SCOPE).cloned().collect();
                }
                // Self-service permissions would expose the groups that a group-restricted token must not reveal.
                let allows_self_service = token.group_limit().is_none();
                let strength = match token.authentication().1.as_slice() {
                    // Nodes of release 0.3 omit `amr` from most tokens.
                    [] if read.level() < ClusterLevel::RELEASE_0_4 => AuthStrength::Unchecked,
                    methods => AuthStrength::from_methods(methods),
                };
                match live.user {
                    Some(user) => Self::UserToken { scopes, user: Box::new(user), allows_self_service, strength },
                    None => Self::ClientToken(scopes),
                }
            }
            CallerCredential::ScimKey(credential_realm, hash) if credential_realm == realm => {
                identity_source::find_valid_key(read, realm, caller.source_id().ok_or_else(invalid_credential)?, hash)?
                    .ok_or_else(invalid_credential)?;
                Self::IdentitySource
            }
            CallerCredential::Inviter(credential_realm) if credential_realm == realm => {
                let user = user::get(read, realm, caller.user_id().ok_or_else(invalid_credential)?)?
                    .ok_or_else(invalid_credential)?;
                if access_blocker::find(read, &user, AccessMethod::Session)?.is_some() {
                    return Err(invalid_credential());
                }
                Self::Session(Box::new(user), AuthStrength::Unchecked)
            }
            CallerCredential::Session(..)
            | CallerCredential::UserView(..)
            | CallerCredential::Token(..)
            | CallerCredential::ScimKey(..)
            | CallerCredential::Inviter(_)
            | CallerCredential::None => Self::Unauthenticated,
        })
    }

    pub(super) fn has_permission(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        permission: Permission,
    ) -> Result<bool, AbortError> {
        let scopes_allow = |granted: &ScopeList| permission.scopes().iter().any(|scope| granted.allows(scope));
        let user = match self {
            Self::Operator => return Ok(true),
            Self::ClientToken(held) => return Ok(scopes_allow(held)),
            Self::IdentitySource => return Ok(permission == Permission::ProvisionFromSource),
            Self::Unauthenticated => return Ok(false),
            Self::UserToken { scopes, .. } if !scopes_allow(scopes) && !scopes.has(CLI_SCOPE) => {
                return self.has_personal_permission(read, realm, permission);
            }
            Self::Session(user, _) | Self::UserToken { user, .. } => user,
        };
        // The auditor role cannot be granted before the upgrade is finalised. Until then readers see the audit log, as
        // in 0.2.
        let is_before_auditors = permission == Permission::ReadAudit && read.level() < ClusterLevel::RELEASE_0_3;
        let permission = if is_before_auditors { Permission::ReadRealm } else { permission };
        let grants_permission = |role: Role| role.grants_permission(permission, user.id());
        // The cheapest checks come first: most callers are administrators or act on their own data.
        Ok(admin_role::in_user_record(&user.row).any(grants_permission)
            || self.has_personal_permission(read, realm, permission)?
            || admin_role::effective_grants(read, realm, user.id())?.iter().any(|held| grants_permission(held.role)))
    }

    /// Whether the permission is one that the user has over their own data or over the groups they manage.
    fn has_personal_permission(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        permission: Permission,
    ) -> Result<bool, AbortError> {
        let (caller_id, can_write) = match self {
            Self::Session(user, _) => (user.id(), true),
            Self::UserToken { scopes, user, allows_self_service: true, .. } => {
                (user.id(), scopes.allows(SELF_WRITE_SCOPE))
            }
            Self::Operator
            | Self::UserToken { .. }
            | Self::ClientToken(_)
            | Self::IdentitySource
            | Self::Unauthenticated => {
                return Ok(false);
            }
        };
        let manages_any_group = || group::is_manager_of_any(read, realm, caller_id);
        // Group managers need to search for users to add. Their tokens may not: those are held by clients, which have
        // no need for every user's name.
        let can_browse_users =
            || -> Result<bool, AbortError> { Ok(matches!(self, Self::Session(..)) && manages_any_group()?) };
        let is_visible = |part: AccountPart| match self {
            Self::UserToken { scopes, .. } => part.is_visible_with(scopes),
            _ => true,
        };
        Ok(match permission {
            Permission::ReadUser(user) => user == caller_id || can_browse_users()?,
            Permission::ReadUserGroups(user) => {
                (user == caller_id && is_visible(AccountPart::Profile)) || can_browse_users()?
            }
            Permission::ReadAccount(user) => {
                (user == caller_id && is_visible(AccountPart::Other)) || can_browse_users()?
            }
            Permission::SearchUsers => can_browse_users()?,
            Permission::ReadOwned(user) => user == caller_id && is_visible(AccountPart::Other),
            Permission::ReadGroups | Permission::ReadScopes => true,
            Permission::UpdateProfile(user) | Permission::ManageSessions(user) | Permission::ManageLinks(user) => {
                can_write && user == caller_id
            }
            Permission::LinkCertificate(user) => matches!(self, Self::Session(..)) && user == caller_id,
            Permission::ChangeClientCredentials => matches!(self, Self::Session(..)),
            Permission::OwnClients => can_write,
            Permission::ManageGroup(id) | Permission::ReadGroup(id) => {
                can_write && group::is_manager(read, realm, caller_id, id)?
            }
            Permission::ManageAnyGroup => can_write && manages_any_group()?,
            Permission::DecideRegistration(Some(id)) => {
                can_write
                    && group::is_manager(read, realm, caller_id, id)?
                    && group::is_registration_group(read, realm, id)?
            }
            Permission::Operate
            | Permission::Administer
            | Permission::Provision
            | Permission::ProvisionFromSource
            | Permission::UpdateUser(_)
            | Permission::ResetFactors(_)
            | Permission::SetExpiry(_)
            | Permission::ManageClients
            | Permission::ReadClients
            | Permission::ReadRealm
            | Permission::ReadAudit
            | Permission::ReadUsers
            | Permission::ReadRegistrations
            | Permission::DecideRegistration(None)
            | Permission::ReadVos => false,
        })
    }

    /// Whether the caller is known to be an administrator, or equivalent to one, without further reads.
    pub(super) fn is_known_administrator(&self) -> bool {
        let has_admin_scope = |scopes: &ScopeList| Role::from_token_scopes(scopes).contains(&Role::Administrator);
        match self {
            Self::Operator => true,
            Self::Session(user, _) => user.row.administrator,
            Self::UserToken { scopes, user, .. } => {
                user.row.administrator && (has_admin_scope(scopes) || scopes.has(CLI_SCOPE))
            }
            Self::ClientToken(scopes) => has_admin_scope(scopes),
            Self::IdentitySource | Self::Unauthenticated => false,
        }
    }

    /// Whether the caller has at least the permissions of all these roles. A user's token needs both the user's roles
    /// and the scopes: a client that may manage an administrator's clients must not be able to create one with all
    /// permissions.
    pub(super) fn covers(&self, read: &dyn Read, realm: &RealmId, required: &[Role]) -> Result<bool, AbortError> {
        let covers_required = |roles: &[Role]| required.iter().all(|role| roles.iter().any(|held| held.covers(*role)));
        let load_roles = |user: &StoredRecord<Users>| -> Result<Vec<Role>, AbortError> {
            Ok(admin_role::list_for_user(read, realm, user)?.into_iter().map(|held| held.role).collect())
        };
        Ok(match self {
            Self::Operator => true,
            Self::Session(user, _) => covers_required(&load_roles(user)?),
            Self::UserToken { scopes, user, .. } => {
                (scopes.has(CLI_SCOPE) || covers_required(&Role::from_token_scopes(scopes)))
                    && covers_required(&load_roles(user)?)
            }
            Self::ClientToken(scopes) => covers_required(&Role::from_token_scopes(scopes)),
            Self::IdentitySource | Self::Unauthenticated => required.is_empty(),
        })
    }
}
