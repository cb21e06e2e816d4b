//! The route requirement for a valid access token.

use std::sync::Arc;

use raft_store_core::{Abort, Freshness, Read, Stored};
use woad_identity::Caller;
use woad_identity::client::Clients;
use woad_identity::keys::TokenFault;
use woad_identity::realm::{self, Realms};
use woad_identity::scope::ScopeList;
use woad_identity::token::{self, Inactive, VerifiedToken, WLCG_ANY_AUDIENCE};
use woad_identity::user::Users;

use super::error::BearerError;
use super::{bound, presented};
use crate::error::{IamError, OAuthError, Problem, ScimError, Shape, Unavailable};
use crate::form::Form;
use crate::host::{self, NoRealm};
use crate::incoming::{BodyError, Incoming, Rejection};
use crate::media::Media;
use crate::route::{Requirement, Requires};
use crate::services::Services;

/// The parts of a request in which an access token is accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accepts {
    /// Only the `Authorization` header. The body is left unread.
    Header,
    /// The header or a posted form (RFC 6750 §2.2).
    HeaderOrForm,
}

/// The audience that a token must have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum For {
    /// The realm's issuer, WLCG's wildcard audience, or no audience at all.
    Us,
    /// Any audience.
    Anyone,
}

/// A verified token with its client and its user, all read from the same view. Only a [`BearerCall`] can create one.
#[derive(Clone, Debug)]
pub struct Bearer {
    /// The verified access token.
    pub token: Arc<VerifiedToken>,
    /// The client that the token was issued to.
    pub client: Stored<Clients>,
    /// The user that the token was issued for, or `None` for a token from the client credentials grant.
    pub user: Option<Stored<Users>>,
    /// The token's effective scopes: those that its client still holds and that scope policies still grant to its user.
    pub scopes: ScopeList,
}

impl Bearer {
    /// Verifies a token, and reads its client and its user.
    fn verify(
        services: &Services,
        read: &impl Read,
        realm: &Stored<Realms>,
        text: &str,
        whom: For,
    ) -> Result<Result<Self, Refusal>, Abort> {
        let token = match token::verify(read, realm, &services.keys, text)? {
            Ok(token) => token,
            Err(fault) => return Ok(Err(Refusal::Fault(fault))),
        };
        if whom == For::Us && !is_for_us(&token, realm) {
            return Ok(Err(Refusal::Audience));
        }
        if whom == For::Us && token.is_pairwise() {
            return Ok(Err(Refusal::Pairwise));
        }
        let live = match token::live(read, &realm.key, &token)? {
            Ok(live) => live,
            Err(inactive) => return Ok(Err(Refusal::Inactive(inactive))),
        };
        let scopes = token::present_scopes(read, realm, &live, &token)?;
        Ok(Ok(Self { token: Arc::new(token), client: live.client, user: live.user, scopes }))
    }

    /// Returns the user that the token was issued for.
    ///
    /// # Errors
    /// [`BearerError::NoUser`].
    pub fn person(&self) -> Result<&Stored<Users>, BearerError> {
        self.user.as_ref().ok_or(BearerError::NoUser)
    }
}

/// Returns whether the token's audience satisfies [`For::Us`].
fn is_for_us(token: &VerifiedToken, realm: &Stored<Realms>) -> bool {
    let audiences = token.claims.aud.as_ref().map_or(&[][..], |aud| aud.values());
    audiences.is_empty() || audiences.iter().any(|aud| *aud == realm.row.issuer || aud == WLCG_ANY_AUDIENCE)
}

/// The reason why a token is rejected. It is only logged.
#[derive(Clone, Copy, Debug, thiserror::Error)]
enum Refusal {
    #[error(transparent)]
    Fault(TokenFault),
    #[error(transparent)]
    Inactive(Inactive),
    #[error("token is for another audience")]
    Audience,
    /// Our APIs identify users by their real IDs.
    #[error("token has a pairwise subject")]
    Pairwise,
    #[error("realm no longer exists")]
    RealmGone,
}

/// A request with a valid access token.
pub struct BearerCall {
    /// The request, with its body still unread unless it was searched for the token.
    pub incoming: Incoming,
    /// The realm for the request's host. An operation reads it again in its own view.
    pub realm: Stored<Realms>,
    /// The verified token, with its client and user.
    pub bearer: Bearer,
    /// The posted form, if it was searched for the token; otherwise empty.
    pub form: Form,
}

impl BearerCall {
    /// Authenticates a request by its access token. The token is verified in a linearizable view, so that no replica
    /// accepts a token that was revoked on another.
    ///
    /// # Errors
    /// The error response, in the endpoint's format.
    pub async fn take(
        services: &Services,
        incoming: Incoming,
        accepts: Accepts,
        shape: Shape,
    ) -> Result<Self, Rejection> {
        Self::take_for(services, incoming, accepts, For::Us, shape).await
    }

    async fn take_for(
        services: &Services,
        mut incoming: Incoming,
        accepts: Accepts,
        whom: For,
        shape: Shape,
    ) -> Result<Self, Rejection> {
        let realm = host::realm(services, &incoming.context, &incoming.parts).await;
        let realm = realm.map_err(|error| match error {
            NoRealm::Refused(refused) => refused.respond(shape).into(),
            NoRealm::Store(error) => unavailable(error.into(), shape),
        })?;
        let form = if accepts == Accepts::HeaderOrForm { form(&mut incoming, shape).await? } else { None };
        let refused = |error: BearerError| -> Rejection { error.respond(shape).into() };
        let text = presented::one(&incoming.parts.headers, form.as_ref()).map_err(refused)?;
        services.guard(&incoming.context, "", text).map_err(|refused| Rejection::from(refused.respond(shape)))?;
        let request = incoming.context.request();
        let verified =
            services.store.view(&request, Freshness::Linearizable, |view| match realm::get(view, &realm.key)? {
                Some(realm) => Ok(Bearer::verify(services, view, &realm, text, whom)?.map(|bearer| (realm, bearer))),
                None => Ok(Err(Refusal::RealmGone)),
            });
        let (realm, bearer) = match verified.await.map_err(|error| unavailable(error.into(), shape))?.answer {
            Ok(verified) => verified,
            Err(reason) => {
                tracing::info!(%reason, "access token rejected");
                if matches!(reason, Refusal::Inactive(_) | Refusal::Audience | Refusal::Pairwise) {
                    incoming.context.presented.is_genuine();
                }
                return Err(refused(BearerError::Invalid));
            }
        };
        let (head, token) = ((&incoming.context, &incoming.parts), (text, bearer.token.confirmation.as_ref()));
        let proved = bound::check(services, head, &realm, token).await;
        if let Err(reason) = proved.map_err(|error| unavailable(error.into(), shape))? {
            tracing::info!(%reason, "access token rejected");
            incoming.context.presented.is_genuine();
            return Err(refused(reason));
        }
        Ok(Self { realm, bearer, form: form.unwrap_or_default(), incoming })
    }

    /// Returns the caller: the token's user, or its client if it has no user.
    #[must_use]
    pub fn caller(&self) -> Caller {
        let context = &self.incoming.context;
        Caller::token(&self.realm.key, Arc::clone(&self.bearer.token), context.client(), context.id.as_ref())
    }
}

/// Reads the posted form, if there is one. A body of another media type cannot contain a token, and is left unread.
async fn form(incoming: &mut Incoming, shape: Shape) -> Result<Option<Form>, Rejection> {
    if incoming.parts.method != http::Method::POST || Media::Form.check(&incoming.parts.headers).is_err() {
        return Ok(None);
    }
    match incoming.form().await {
        Ok(form) => Ok(Some(form)),
        Err(BodyError::Refused(refused)) => Err(refused.respond(shape).into()),
        Err(BodyError::Form(_) | BodyError::Json { .. }) => Err(BearerError::Malformed.respond(shape).into()),
    }
}

fn unavailable(why: Unavailable, shape: Shape) -> Rejection {
    match shape {
        Shape::OAuth => OAuthError::from(why).into(),
        Shape::Problem => Problem::from(why).into(),
        Shape::Scim => ScimError::from(why).into(),
        Shape::Iam => IamError::from(why).respond(shape).into(),
    }
}

/// A [`BearerCall`] for the userinfo endpoint, with errors in OAuth format. The token is in the header or in a posted
/// form. Any audience is accepted (OpenID Connect Core §5.3), because userinfo returns only what the token's scopes
/// allow and changes nothing.
pub struct UserinfoCall(pub BearerCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for UserinfoCall {
    const REQUIRES: Requires = Requires::AccessToken;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let accepts = Accepts::HeaderOrForm;
        BearerCall::take_for(state.as_ref(), incoming, accepts, For::Anyone, Shape::OAuth).await.map(Self)
    }
}

/// A [`BearerCall`] with errors in SCIM format. The token is in the header, and the body is left for the operation to
/// read.
pub struct ScimCall(pub BearerCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for ScimCall {
    const REQUIRES: Requires = Requires::AccessToken;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        BearerCall::take(state.as_ref(), incoming, Accepts::Header, Shape::Scim).await.map(Self)
    }
}
