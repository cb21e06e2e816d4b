//! Responses that no request asked for, such as those from an application tile at Okta or Entra ID.
//!
//! Accepting one would let an attacker sign a victim in to the attacker's account. It is therefore discarded unread, and
//! the browser takes an ordinary request to the same IdP, where the user already has a session.

use axum::response::Response;
use raft_store_core::{Freshness, View};
use woad_http::cookie;
use woad_identity_sources::oidc_upstream::UpstreamLoginState;
use woad_identity_sources::saml_sp::SamlError;
use woad_ui::urls;

use super::authn_request::find_source_of;
use super::parameters::{IDP, UNSOLICITED};
use super::rejection::{ClaimedSender, SamlMessageError, reject_sign_in};
use crate::error::PageError;
use crate::login::provider::callback::clear_login_state;
use crate::login::provider::start::start_path;
use crate::page;
use crate::page_request::PageRequest;

/// Starts a sign-in at the IdP in the `idp` parameter, unless this browser has just done so for the same reason.
pub(super) async fn restart_sign_in(page_request: &PageRequest) -> Result<Response, PageError> {
    let call = &page_request.call;
    let issuer = call.query.get(IDP).unwrap_or_default();
    let load = |view: &View<'_>| {
        let cookie_value = call.cookie(cookie::UPSTREAM_LOGIN).unwrap_or_default();
        let pending = UpstreamLoginState::from_cookie(view, &call.realm.key, cookie_value)?;
        Ok((find_source_of(page_request, view, issuer)?, pending.is_some_and(|(state, _)| state.follows_unsolicited)))
    };
    match page_request.view(Freshness::Linearizable, load).await? {
        (Some(source), false) => {
            Ok(page::see_other(&urls::build(&start_path(&source), &[(IDP, issuer), (UNSOLICITED, "true")])))
        }
        // The IdP omits `InResponseTo` even when it has been asked, so another request would loop.
        (Some(source), true) => {
            let sender = ClaimedSender::new(source.id.as_str(), issuer);
            Ok(clear_login_state(reject_sign_in(page_request, &sender, &SamlError::Unsolicited.into(), "").await?))
        }
        (None, _) => {
            reject_sign_in(page_request, &ClaimedSender::new("", issuer), &SamlMessageError::UnknownIssuer, "").await
        }
    }
}
