//! The userinfo endpoint, `/userinfo` (OpenID Connect Core §5.3).

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{Freshness, StoreError};
use woad_http::{BearerError, Code, OAuthError, Services, Shape, UserinfoCall};
use woad_identity::keys::SignError;
use woad_identity::token::{UserinfoRefused, userinfo};

/// The reason why no claims are returned.
#[derive(Debug, thiserror::Error)]
pub(crate) enum UserinfoError {
    #[error(transparent)]
    Refused(#[from] UserinfoRefused),
    #[error(transparent)]
    Sign(#[from] SignError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl IntoResponse for UserinfoError {
    fn into_response(self) -> Response {
        let error = match self {
            Self::Store(error) => return OAuthError::from(error).into_response(),
            Self::Refused(UserinfoRefused::NoKey(_)) | Self::Sign(_) => {
                tracing::error!(reason = %self, "failed to sign the userinfo response");
                return OAuthError::new(Code::TemporarilyUnavailable, "Userinfo can't be signed now").into_response();
            }
            Self::Refused(UserinfoRefused::Inactive(_)) => BearerError::Invalid,
            Self::Refused(UserinfoRefused::NoUser) => BearerError::NoUser,
            Self::Refused(UserinfoRefused::NoOpenId) => BearerError::Scope { needed: "openid" },
        };
        error.respond(Shape::OAuth)
    }
}

/// Returns the claims from this replica's local state, which includes everything acknowledged before the request
/// arrived: the token has just been verified in a linearizable view.
pub(crate) async fn handle(services: Services, UserinfoCall(call): UserinfoCall) -> Result<Response, UserinfoError> {
    let request = call.incoming.context.request();
    let (realm, token, keys) = (&call.realm, &call.bearer.token, &services.keys);
    let told = services.store.view(&request, Freshness::Local, |view| userinfo(view, realm, keys, token)).await?;
    let told = told.answer?;
    Ok(match told.signed()? {
        Some(signed) => ([(CONTENT_TYPE, "application/jwt")], signed).into_response(),
        None => Json(told.claims).into_response(),
    })
}
