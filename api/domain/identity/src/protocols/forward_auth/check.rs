//! Decides whether a request may reach the application.

use std::sync::Arc;

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp, View};

use super::cookie::{CookieContent, ProtectedOrigin};
use super::error::ForwardAuthDenial;
use super::headers;
use crate::authentication::session::{self, Amr, LiveSession};
use crate::authentication::sign_in_rule::RuleTarget;
use crate::clients::client::{self, Clients};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize;
use crate::query_cache::{CachedResult, QueryCache, size};
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::grant::{self, ActiveUserGrant, InactiveGrantReason};
use crate::tokens::scope::{Scope, ScopeList};
use crate::tokens::token::{self, IssueTokenError, UserAuthentication};
use crate::users::access_blocker::AccessMethod;

/// How long the answer of a client's hooks counts, since a cookie has no refresh at which they could be asked.
const HOOK_VALIDITY_MS: u64 = 3_600_000;

/// A request that may reach the application.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AdmittedRequest {
    /// The values of [`IDENTITY_HEADERS`](super::IDENTITY_HEADERS), in that order. Each is non-empty printable ASCII.
    pub header_values: [String; 5],
    /// The user's session. It must not authorize anything else, because the application knows the cookie.
    pub session: LiveSession,
    /// The scopes on which the headers depend.
    pub(super) scopes: ScopeList,
}

impl CachedResult for AdmittedRequest {
    fn estimated_bytes(&self) -> usize {
        let scopes = self.scopes.iter().map(Scope::as_str);
        size::of_strings(self.header_values.iter().map(String::as_str).chain(scopes))
            + size::of_record(self.session.user())
            + size::of_message(self.session.record())
    }
}

/// Checks a request with this cookie. `read` must be linearizable, and `realm` must come from it. The caller must also
/// confirm the user with their identity source.
///
/// # Errors
/// Inner error: see [`ForwardAuthDenial`]. Outer error: when storage fails, or this node is sealed.
pub fn check(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    target: &ProtectedOrigin,
    cookie: Option<&str>,
) -> Result<Result<AdmittedRequest, ForwardAuthDenial>, AbortError> {
    let content = cookie.map_or(Ok(None), |text| CookieContent::decrypt(read, &realm.key, target, text))?;
    let decision = match content {
        Some(content) => admit(read, realm, target, &content)?,
        None => Err(ForwardAuthDenial::InvalidCookie),
    };
    if decision.is_ok() {
        return Ok(decision);
    }
    // A problem with the client takes precedence, because signing in would not resolve it.
    Ok(match client::get(read, &realm.key, &target.client)? {
        Some(client) => check_client(read, &client, target)?.and(decision),
        None => Err(ForwardAuthDenial::UnknownOrigin),
    })
}

/// Like [`check()`], but reuses the admission of a cookie while nothing that it depends on has changed (ADR 88).
///
/// # Errors
/// See [`check()`].
pub fn check_cached(
    view: &View<'_>,
    cache: &QueryCache,
    realm: &StoredRecord<Realms>,
    target: &ProtectedOrigin,
    cookie: Option<&str>,
) -> Result<Result<Arc<AdmittedRequest>, ForwardAuthDenial>, AbortError> {
    cache.get_or_run(view, (&realm.key, &target.client, &target.origin, cookie), |view| {
        view.depend_on(realm)?;
        check(view, realm, target, cookie)
    })
}

/// Finds the user to whom a cookie was issued, whether or not it is still valid.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn find_cookie_user(
    read: &dyn Read,
    realm: &RealmId,
    target: &ProtectedOrigin,
    cookie: &str,
) -> Result<Option<UserId>, AbortError> {
    CookieContent::decrypt(read, realm, target, cookie)?.map(|content| content.grant.user()).transpose()
}

/// Finds the reason why the client's origins would deny a user who would get its tokens.
///
/// # Errors
/// When storage fails.
pub fn preview_denial(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    user: UserId,
) -> Result<Option<ForwardAuthDenial>, AbortError> {
    if client.row.forward_auth_origins.is_empty() {
        return Ok(None);
    }
    let identity = token::release_identity(read, realm, client, user)?.ok();
    Ok(identity.and_then(|identity| headers::build_values(&client.row, &identity).err()))
}

fn check_client(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    target: &ProtectedOrigin,
) -> Result<Result<(), ForwardAuthDenial>, AbortError> {
    if !client.row.forward_auth_origins.contains(&target.origin) {
        return Ok(Err(ForwardAuthDenial::UnknownOrigin));
    }
    Ok(if client.row.is_usable(read, &client.key.0)? { Ok(()) } else { Err(ForwardAuthDenial::ClientSuspended) })
}

/// Runs the admission pipeline for a cookie that belongs to `target`.
pub(super) fn admit(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    target: &ProtectedOrigin,
    content: &CookieContent,
) -> Result<Result<AdmittedRequest, ForwardAuthDenial>, AbortError> {
    let grant = &content.grant;
    let ActiveUserGrant { client, user } =
        match grant::validate_user_grant(read, &realm.key, grant, AccessMethod::Session)? {
            Ok(active) => active,
            Err(reason) => return Ok(Err(reason.into())),
        };
    if let Err(denial) = check_client(read, &client, target)? {
        return Ok(Err(denial));
    }
    // Whatever revokes the client's access tokens also revokes its cookies.
    if grant.created_revision <= client.row.status_changed_revision {
        return Ok(Err(InactiveGrantReason::ClientRevoked.into()));
    }
    let last_hash = TokenHash::from_stored(&content.session_hash);
    let session = match session::validate_by_sid(read, &user.key, &content.sid, last_hash.as_ref())? {
        Ok(session) => session,
        Err(reason) => return Ok(Err(reason.into())),
    };
    let identity = match token::release_identity(read, realm, &client, user.key.1)? {
        Ok(identity) => identity,
        Err(error) => return Ok(Err(error.into())),
    };
    // The grant's methods count, so that a copied cookie gains nothing when the user later presents a second factor.
    // For the same reason, a trusted device counts only in the session for which the cookie was issued.
    let is_same_session = last_hash.is_none_or(|hash| hash == *session.hash());
    let device: &[u8] = if is_same_session { &session.record().trusted_device } else { &[] };
    let amr = grant.amr()?;
    if !Amr::is_multi_factor(&amr)
        && authorize::needs_second_factor(read, &realm.row, &client, &user, &Audience::from_stored(&[], false), device)?
    {
        return Ok(Err(IssueTokenError::SecondFactorRequired.into()));
    }
    let subject = UserAuthentication { user: user.key.1, amr: &amr, upstream_acr: session.upstream_acr() };
    let rule_target = RuleTarget { client: &client, audiences: &[], scopes: &identity.scopes };
    if let Some(error) = token::check_user_rules(read, realm, subject, rule_target)? {
        return Ok(Err(error.into()));
    }
    let hooks_due = Timestamp(content.hooks_passed_ms.saturating_add(HOOK_VALIDITY_MS));
    if client.row.has_token_hooks && read.has_passed(hooks_due) {
        return Ok(Err(ForwardAuthDenial::HooksDue));
    }
    if !identity.scopes.iter().all(|scope| grant.scope.split(' ').any(|granted| granted == scope.as_str())) {
        return Ok(Err(ForwardAuthDenial::ScopeNotGranted));
    }
    let values = headers::build_values(&client.row, &identity);
    Ok(values.map(|header_values| AdmittedRequest { header_values, session, scopes: identity.scopes }))
}
