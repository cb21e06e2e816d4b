//! An identity that was authenticated at a provider but is not linked to any local user.

use std::time::Duration;

use raft_store_core::{AbortError, PermissionDenial, Read, Tx};
use serde::{Deserialize, Serialize};
use woad_identity::access::{self, Permission};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::users::user::{self, LinkIdentityError, LinkedIdentity, Provenance};
use woad_identity::{Caller, RealmId, TxResult, unchecked};
use woad_settings::source_setting;

use super::id_token::UpstreamIdentity;
use crate::mapping::MappedUser;
use crate::saml_sp::idps;
use crate::source::SourceConfig;

/// How long the user has to fill in the registration form or to sign in to an existing account.
const LIFETIME: Duration = Duration::from_mins(30);

/// An authenticated upstream identity without a local account. The browser keeps it in a cookie.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnlinkedIdentity {
    /// The provider's display name.
    pub provider: String,
    issuer: String,
    subject: String,
    is_saml: bool,
    /// The user name at the provider.
    pub login: String,
    /// The full name at the provider; may be empty.
    pub name: String,
    /// The email address at the provider, verified or not; may be empty.
    pub email: String,
    /// Whether the source's settings allow the user to register with this identity.
    #[serde(rename = "may_apply")]
    pub can_register: bool,
}

impl UnlinkedIdentity {
    /// Creates the value for a user whom a provider has just authenticated.
    #[must_use]
    pub fn new(source: &SourceConfig, identity: &UpstreamIdentity, user: &MappedUser) -> Self {
        let LinkedIdentity { kind, issuer, subject, .. } = identity.account.clone();
        let (name, email) = user.name_and_email();
        let can_register = Self::can_register_through(source);
        Self {
            provider: source.display_name().to_owned(),
            issuer,
            subject,
            is_saml: kind == LinkedIdentity::SAML,
            login: user.login.clone(),
            name,
            email,
            can_register,
        }
    }

    /// Returns whether a source lets unknown users register.
    #[must_use]
    pub fn can_register_through(source: &SourceConfig) -> bool {
        source.text(source_setting::JIT) != "refuse" && !source.is_on(source_setting::SCIM)
    }

    /// Returns a label by which the user recognises the upstream account: its email address, or else its user name.
    #[must_use]
    pub fn display_label(&self) -> &str {
        if self.email.is_empty() { &self.login } else { &self.email }
    }

    /// Returns the upstream account in the form in which it is linked to a user.
    #[must_use]
    pub fn to_linked_identity(&self) -> LinkedIdentity {
        let issuer = self.issuer.clone();
        let subject = self.subject.clone();
        let kind = if self.is_saml { LinkedIdentity::SAML } else { LinkedIdentity::OIDC };
        LinkedIdentity { kind, issuer, subject, ..LinkedIdentity::default() }
    }

    /// Encodes this value for the cookie.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn to_cookie(&self, read: &dyn Read, realm: &RealmId) -> Result<String, AbortError> {
        continuation::sign(
            read,
            realm,
            ContinuationKind::UpstreamIdentity,
            &serde_json::to_vec(self).unwrap_or_default(),
        )
    }

    /// Decodes the cookie's value. Returns `None` if it is missing, invalid or expired.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn from_cookie(read: &dyn Read, realm: &RealmId, cookie: Option<&str>) -> Result<Option<Self>, AbortError> {
        let verified = cookie
            .map(|cookie| continuation::verify(read, realm, ContinuationKind::UpstreamIdentity, cookie, LIFETIME))
            .transpose()?
            .flatten();
        let Some(identity) = verified.and_then(|verified| serde_json::from_slice::<Self>(&verified.payload).ok())
        else {
            return Ok(None);
        };
        // The IdP may have been blocked since it authenticated the user.
        let is_blocked = identity.is_saml && idps::is_blocked(read, realm, &identity.issuer)?;
        Ok((!is_blocked).then_some(identity))
    }
}

/// Links the upstream account to the caller's account. The caller is signed in in the same browser, so both accounts
/// are authenticated.
///
/// # Errors
/// Inner error: see [`LinkIdentityError`]; nothing is written in that case.
pub fn link_to_caller(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    arrival: &UnlinkedIdentity,
    caller: &Caller,
) -> TxResult<(), LinkIdentityError> {
    let id =
        caller.user_id().ok_or_else(|| AbortError::denied(PermissionDenial::MissingPermission("a user session")))?;
    // Users have this permission only in a browser session.
    access::authorize(tx, realm, caller, Permission::LinkCertificate(id))?;
    access::deny_skipped_factor(tx, realm, caller, id)?;
    let linked = user::link_identity(
        tx,
        realm,
        id,
        &arrival.to_linked_identity(),
        Provenance::SelfService,
        &unchecked::elevated_caller(caller),
    )?;
    Ok(linked.map(|linked| linked.map(drop)))
}
