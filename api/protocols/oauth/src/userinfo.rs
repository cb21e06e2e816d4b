//! The userinfo endpoint, `/userinfo` (OpenID Connect Core §5.3).

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{Freshness, StoreError, View};
use woad_http::{BearerError, ErrorFormat, OAuthError, OAuthErrorCode, Services, UserinfoCall};
use woad_identity::tokens::keys::SignError;
use woad_identity::tokens::token::{UserinfoDenial, build_userinfo};

/// The reason why no claims are returned.
#[derive(Debug, thiserror::Error)]
pub(crate) enum UserinfoError {
    #[error(transparent)]
    Denied(#[from] UserinfoDenial),
    #[error(transparent)]
    Sign(#[from] SignError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl IntoResponse for UserinfoError {
    fn into_response(self) -> Response {
        let error = match self {
            Self::Store(error) => return OAuthError::from(error).into_response(),
            Self::Denied(UserinfoDenial::KeyUnavailable(_)) | Self::Sign(_) => {
                tracing::error!(reason = %self, "failed to sign the userinfo response");
                return OAuthError::new(
                    OAuthErrorCode::TemporarilyUnavailable,
                    "The userinfo response cannot be signed at the moment",
                )
                .into_response();
            }
            Self::Denied(UserinfoDenial::CustomClaim(error)) => {
                tracing::warn!(reason = %error, "userinfo request rejected");
                return OAuthError::new(OAuthErrorCode::InvalidRequest, error.to_string()).into_response();
            }
            Self::Denied(UserinfoDenial::Inactive(_)) => BearerError::Invalid,
            Self::Denied(UserinfoDenial::NotAUserToken) => BearerError::UserRequired,
            Self::Denied(UserinfoDenial::MissingOpenIdScope) => BearerError::InsufficientScope { required: "openid" },
        };
        error.respond(ErrorFormat::OAuth)
    }
}

/// Returns the claims from this replica's local state, which includes everything acknowledged before the request
/// arrived: the token has just been verified in a linearizable view.
pub(crate) async fn handle(services: Services, UserinfoCall(call): UserinfoCall) -> Result<Response, UserinfoError> {
    let request = call.incoming.context.store_request();
    let realm = &call.realm;
    let token = &call.bearer.token;
    let keys = &services.keys;
    let query = |view: &View<'_>| {
        services.query_cache.get_or_run(view, (&realm.key, realm.revision, &call.bearer.digest, token.user), |view| {
            view.depend_on(realm)?;
            build_userinfo(view, realm, keys, token)
        })
    };
    let info = services.store.view(&request, Freshness::Local, query).await?.value?;
    Ok(match info.to_signed_jwt()? {
        Some(signed) => ([(CONTENT_TYPE, "application/jwt")], signed).into_response(),
        None => Json(&info.claims).into_response(),
    })
}
