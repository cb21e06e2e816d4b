//! A user as sign-in rules and hooks see them: with their real ID, and with all their groups and roles.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::custom_claims::ClaimSubject;
use super::roles::TokenRoles;
use super::user_claims::TokenUser;
use crate::authentication::session::{Acr, Amr};
use crate::ids::{ClientId, UserId};
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::UserVariables;
use crate::users::user;

/// A user, and how they authenticated.
#[derive(Clone, Copy, Debug)]
pub struct UserAuthentication<'a> {
    /// The user's ID.
    pub user: UserId,
    /// The authentication methods; empty if they are unknown.
    pub amr: &'a [Amr],
    /// The authentication context class that an upstream provider asserted; empty if there is none.
    pub upstream_acr: &'a str,
}

impl UserAuthentication<'static> {
    /// Describes the sign-in that previews assume: with a password and, if `has_second_factor`, a one-time password.
    #[must_use]
    pub const fn with_password(user: UserId, has_second_factor: bool) -> Self {
        let amr: &[Amr] = if has_second_factor { &[Amr::Password, Amr::OneTimePassword] } else { &[Amr::Password] };
        Self { user, amr, upstream_acr: "" }
    }
}

/// The stored data from which a user's variables are built.
pub(crate) struct ExpressionUser<'a> {
    authentication: UserAuthentication<'a>,
    user: TokenUser,
    roles: TokenRoles,
}

impl<'a> ExpressionUser<'a> {
    /// Loads a user, with their realm roles and their roles in these clients. Returns `None` if they do not exist.
    pub(crate) fn load(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        authentication: UserAuthentication<'a>,
        clients: &[&ClientId],
    ) -> Result<Option<Self>, AbortError> {
        let Some(stored) = user::get(read, &realm.key, authentication.user)? else { return Ok(None) };
        let roles = TokenRoles::load_all(read, &realm.key, authentication.user, clients)?;
        Ok(Some(Self { authentication, user: TokenUser::load(read, realm, stored)?, roles }))
    }

    /// Returns the variables, in which `roles` are those of this client.
    pub(crate) fn to_variables(&self, client: Option<&ClientId>) -> UserVariables<'_> {
        let UserAuthentication { amr, upstream_acr, .. } = self.authentication;
        let subject = ClaimSubject { user: &self.user, amr, acr: Acr::claim_value(amr, upstream_acr), roles: None };
        let variables = subject.to_variables(&self.roles, client.map_or("", ClientId::as_str));
        if client.is_some() { variables } else { UserVariables { roles: Vec::new(), ..variables } }
    }
}
