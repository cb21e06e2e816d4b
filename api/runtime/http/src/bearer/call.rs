//! The route requirement for a valid access token.

use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, Freshness, Read, StoreResponse, StoredRecord, Timestamp, View};
use woad_identity::Caller;
use woad_identity::clients::client::Clients;
use woad_identity::query_cache::{CachedResult, size};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::keys::TokenVerificationError;
use woad_identity::tokens::scope::{Scope, ScopeList};
use woad_identity::tokens::token::{self, InactiveTokenReason, OneOrMany, VerifiedToken, WLCG_ANY_AUDIENCE};
use woad_identity::users::user::Users;

use super::error::BearerError;
use super::{extract, sender_constraint};
use crate::error::{ErrorFormat, IamError, OAuthError, Problem, ScimError, UnavailableError};
use crate::form::Form;
use crate::host::{self, RealmLookupError};
use crate::incoming::{BodyError, IncomingRequest, Rejection};
use crate::media_type::MediaType;
use crate::route::{RequirementKind, RouteRequirement};
use crate::services::Services;

/// The parts of a request in which an access token is accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenLocation {
    /// Only the `Authorization` header. The body is left unread.
    Header,
    /// The header or a posted form (RFC 6750 §2.2).
    HeaderOrForm,
}

/// The audience that a token must have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum AudienceRule {
    /// An accepted issuer of the realm, WLCG's wildcard audience, or no audience at all.
    Realm,
    /// Any audience.
    Any,
}

/// The state in which a token may be verified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StateRule {
    /// Only a linearizable view.
    Current,
    /// Also state within the maximum staleness of the token's client.
    ClientStaleness,
}

/// A verified token with its client and its user, all read from the same view. Only a [`BearerCall`] can create one.
#[derive(Clone, Debug)]
pub struct VerifiedBearer {
    /// The verified access token.
    pub token: Arc<VerifiedToken>,
    /// The client that the token was issued to.
    pub client: Arc<StoredRecord<Clients>>,
    /// The user that the token was issued for, or `None` for a token from the client credentials grant.
    pub user: Option<StoredRecord<Users>>,
    /// The token's effective scopes: those that its client still holds and that scope policies still grant to its user.
    pub scopes: ScopeList,
    /// The SHA-256 hash of the token, which identifies it in caches.
    pub digest: Box<[u8]>,
}

impl CachedResult for VerifiedBearer {
    fn estimated_bytes(&self) -> usize {
        let claims = &self.token.claims;
        let audiences = claims.aud.iter().flat_map(OneOrMany::values);
        let texts = [&claims.iss, &claims.sub, &claims.client_id, &claims.jti].into_iter().chain(&claims.scope);
        size_of::<VerifiedToken>()
            + size::of_strings(texts.chain(audiences).map(String::as_str).chain(self.scopes.iter().map(Scope::as_str)))
            + size::of_object(&claims.other_claims)
            + size::of_record(&self.client)
            + self.user.as_ref().map_or(0, size::of_record)
    }
}

impl VerifiedBearer {
    /// Verifies a token, and reads its client and its user.
    fn verify(
        services: &Services,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        text: &str,
        audience_rule: AudienceRule,
    ) -> Result<Result<Self, TokenRejectionReason>, AbortError> {
        let token = match token::verify(read, realm, &services.keys, text)? {
            Ok(token) => token,
            Err(error) => return Ok(Err(TokenRejectionReason::Invalid(error))),
        };
        if audience_rule == AudienceRule::Realm && !has_realm_audience(&token, realm, realm.row.issuer_check_time(read))
        {
            return Ok(Err(TokenRejectionReason::WrongAudience));
        }
        if audience_rule == AudienceRule::Realm && token.is_pairwise() {
            return Ok(Err(TokenRejectionReason::PairwiseSubject));
        }
        let live = match token::check_active(read, &realm.key, &token)? {
            Ok(live) => live,
            Err(inactive) => return Ok(Err(TokenRejectionReason::Inactive(inactive))),
        };
        let scopes = token::effective_scopes(read, realm, &live, &token)?;
        let digest = digest(&SHA256, text.as_bytes()).as_ref().into();
        Ok(Ok(Self { token: Arc::new(token), client: Arc::new(live.client), user: live.user, scopes, digest }))
    }

    /// Returns the user that the token was issued for.
    ///
    /// # Errors
    /// [`BearerError::UserRequired`].
    pub fn require_user(&self) -> Result<&StoredRecord<Users>, BearerError> {
        self.user.as_ref().ok_or(BearerError::UserRequired)
    }
}

/// Returns whether the token's audience satisfies [`AudienceRule::Realm`].
fn has_realm_audience(token: &VerifiedToken, realm: &StoredRecord<Realms>, now: Timestamp) -> bool {
    let audiences = token.claims.aud.as_ref().map_or(&[][..], |aud| aud.values());
    let is_issuer = |aud: &str| realm.row.accepted_issuers(now).any(|issuer| issuer == aud);
    audiences.is_empty() || audiences.iter().any(|aud| is_issuer(aud) || aud == WLCG_ANY_AUDIENCE)
}

/// The reason why a token is rejected. It is only logged.
#[derive(Clone, Copy, Debug, thiserror::Error)]
enum TokenRejectionReason {
    #[error(transparent)]
    Invalid(TokenVerificationError),
    #[error(transparent)]
    Inactive(InactiveTokenReason),
    #[error("token is for another audience")]
    WrongAudience,
    /// Our APIs identify users by their real IDs.
    #[error("token has a pairwise subject")]
    PairwiseSubject,
    #[error("realm no longer exists")]
    RealmNotFound,
}

/// A request with a valid access token.
pub struct BearerCall {
    /// The request, with its body still unread unless it was searched for the token.
    pub incoming: IncomingRequest,
    /// The realm for the request's host. An operation reads it again in its own view.
    pub realm: Arc<StoredRecord<Realms>>,
    /// The verified token, with its client and user.
    pub bearer: Arc<VerifiedBearer>,
    /// The posted form, if it was searched for the token; otherwise empty.
    pub form: Form,
}

impl BearerCall {
    /// Authenticates a request by its access token. The token is verified in a linearizable view, so that no replica
    /// accepts a token that was revoked on another.
    ///
    /// # Errors
    /// The error response, in the endpoint's format.
    pub async fn authenticate(
        services: &Services,
        incoming: IncomingRequest,
        location: TokenLocation,
        format: ErrorFormat,
    ) -> Result<Self, Rejection> {
        let rules = (AudienceRule::Realm, StateRule::Current);
        Ok(Self::authenticate_with_rules(services, incoming, location, rules, format).await?.0)
    }

    /// Authenticates a request by the access token in its header, in state that may be as old as the token's client
    /// accepts. Also returns the age of that state, which is zero if it is linearizable. A token is rejected only in a
    /// linearizable view.
    ///
    /// # Errors
    /// The error response, in the endpoint's format.
    pub async fn authenticate_with_staleness(
        services: &Services,
        incoming: IncomingRequest,
        format: ErrorFormat,
    ) -> Result<(Self, Duration), Rejection> {
        // A DPoP proof is single-use, so its request needs a quorum anyway.
        let has_proof = extract::is_dpop(&incoming.parts.headers);
        let rules = (AudienceRule::Realm, if has_proof { StateRule::Current } else { StateRule::ClientStaleness });
        Self::authenticate_with_rules(services, incoming, TokenLocation::Header, rules, format).await
    }

    async fn authenticate_with_rules(
        services: &Services,
        mut incoming: IncomingRequest,
        location: TokenLocation,
        (audience_rule, state_rule): (AudienceRule, StateRule),
        format: ErrorFormat,
    ) -> Result<(Self, Duration), Rejection> {
        let realm = host::resolve_shared_realm(services, &incoming.context, &incoming.parts).await;
        let realm = realm.map_err(|error| match error {
            RealmLookupError::Rejected(reject) => reject.respond(format).into(),
            RealmLookupError::Store(error) => reject_unavailable(error.into(), format),
        })?;
        let form = if location == TokenLocation::HeaderOrForm { read_form(&mut incoming, format).await? } else { None };
        let reject = |error: BearerError| -> Rejection { error.respond(format).into() };
        let text = extract::extract_token(&incoming.parts.headers, form.as_ref()).map_err(reject)?;
        services
            .check_throttle(&incoming.context, "", text)
            .map_err(|reject| Rejection::from(reject.respond(format)))?;
        let request = incoming.context.store_request();
        let accepts_staleness = state_rule == StateRule::ClientStaleness;
        let verify = |view: &View<'_>| -> Result<_, AbortError> {
            let Some(realm) = realm::get_cached(view, &services.query_cache, &realm.key)? else {
                return Ok((Err(TokenRejectionReason::RealmNotFound), Duration::ZERO));
            };
            let verified = services.query_cache.get_or_run(view, (&realm.key, audience_rule, text), |view| {
                view.depend_on(&realm)?;
                VerifiedBearer::verify(services, view, &realm, text, audience_rule)
            })?;
            let max_age = match &verified {
                Ok(bearer) if accepts_staleness && bearer.token.revision <= Some(view.revision()) => {
                    services.staleness_hints.record(&bearer.client)
                }
                _ => Duration::ZERO,
            };
            Ok((verified.map(|bearer| (realm, bearer)), max_age))
        };
        let hint = if accepts_staleness { services.staleness_hints.get_for_token(&realm.key, text) } else { None };
        let verified = match hint {
            // Boxed, so that this future does not enlarge the futures of all other requests.
            Some(hint) => Box::pin(services.view_with_staleness(&request, hint, verify)).await,
            None => services.store.view(&request, Freshness::Linearizable, |view| Ok(verify(view)?.0)).await,
        };
        let StoreResponse { value, age, .. } = verified.map_err(|error| reject_unavailable(error.into(), format))?;
        let (realm, bearer) = match value {
            Ok(verified) => verified,
            Err(reason) => {
                tracing::info!(%reason, "access token rejected");
                if matches!(
                    reason,
                    TokenRejectionReason::Inactive(_)
                        | TokenRejectionReason::WrongAudience
                        | TokenRejectionReason::PairwiseSubject
                ) {
                    incoming.context.auth_attempt.mark_issued_here();
                }
                return Err(reject(BearerError::Invalid));
            }
        };

        let possession =
            sender_constraint::verify(services, &incoming.context, &incoming.parts, &realm, text, &bearer).await;
        if let Err(reason) = possession.map_err(|error| reject_unavailable(error.into(), format))? {
            tracing::info!(%reason, "access token rejected");
            incoming.context.auth_attempt.mark_issued_here();
            return Err(reject(reason));
        }
        Ok((Self { realm, bearer, form: form.unwrap_or_default(), incoming }, age))
    }

    /// Returns the caller: the token's user, or its client if it has no user.
    #[must_use]
    pub fn caller(&self) -> Caller {
        let context = &self.incoming.context;
        Caller::token(&self.realm.key, Arc::clone(&self.bearer.token), context.client_ip(), context.id.as_ref())
    }
}

/// Reads the posted form, if there is one. A body of another media type cannot contain a token, and is left unread.
async fn read_form(incoming: &mut IncomingRequest, format: ErrorFormat) -> Result<Option<Form>, Rejection> {
    if incoming.parts.method != http::Method::POST || MediaType::Form.check(&incoming.parts.headers).is_err() {
        return Ok(None);
    }
    match incoming.read_form().await {
        Ok(form) => Ok(Some(form)),
        Err(BodyError::Rejected(reject)) => Err(reject.respond(format).into()),
        Err(BodyError::Form(_) | BodyError::Json { .. }) => Err(BearerError::Malformed.respond(format).into()),
    }
}

fn reject_unavailable(cause: UnavailableError, format: ErrorFormat) -> Rejection {
    match format {
        ErrorFormat::OAuth => OAuthError::from(cause).into(),
        ErrorFormat::Problem => Problem::from(cause).into(),
        ErrorFormat::Scim => ScimError::from(cause).into(),
        ErrorFormat::Iam => IamError::from(cause).respond(format).into(),
    }
}

/// A [`BearerCall`] for the userinfo endpoint, with errors in OAuth format. The token is in the header or in a posted
/// form. Any audience is accepted (OpenID Connect Core §5.3), because userinfo returns only what the token's scopes
/// allow and changes nothing.
pub struct UserinfoCall(pub BearerCall);

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for UserinfoCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let location = TokenLocation::HeaderOrForm;
        let rules = (AudienceRule::Any, StateRule::Current);
        let call = BearerCall::authenticate_with_rules(state.as_ref(), incoming, location, rules, ErrorFormat::OAuth);
        Ok(Self(call.await?.0))
    }
}

/// A [`BearerCall`] with errors in SCIM format. The token is in the header, and the body is left for the operation to
/// read.
pub struct ScimCall(pub BearerCall);

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for ScimCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        BearerCall::authenticate(state.as_ref(), incoming, TokenLocation::Header, ErrorFormat::Scim).await.map(Self)
    }
}
