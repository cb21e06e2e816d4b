//! Confines a session to reading a user's own pages, while it views them as that user.

use axum::response::{IntoResponse as _, Redirect};
use http::Method;
use raft_store_core::{Freshness, StoreError, View};
use woad_identity::Caller;
use woad_identity::authentication::session::{self, user_view};

use super::PageCall;
use crate::incoming::Rejection;
use crate::services::Services;

/// The path to which the form that ends a view is posted.
pub const STOP_USER_VIEW_PATH: &str = "/user-view/stop";
/// The pages that are shown as the viewed user. None of them changes anything or reveals a secret.
const VIEWABLE_PAGES: [&str; 8] = [
    "/",
    "/home",
    "/account",
    "/account/applications",
    "/account/groups",
    "/account/security",
    "/account/tokens",
    "/account/certificates",
];

/// Returns whether the page is shown as another user. Any other request of a viewing session is redirected.
pub(super) async fn confine(services: &Services, call: &PageCall) -> Result<Result<bool, Rejection>, StoreError> {
    let path = call.parts.uri.path();
    let is_exempt = [STOP_USER_VIEW_PATH, "/logout"].contains(&path) || path.starts_with("/woad/");
    let Some(hash) = call.session.filter(|_| call.realm.row.view_as_user_minutes != 0 && !is_exempt) else {
        return Ok(Ok(false));
    };
    let (realm, request) = (&call.realm.key, call.context.store_request());
    let find_view = |view: &View<'_>| match session::validate(view, realm, &hash)? {
        Ok(session) if session.record().user_view.is_some() => {
            Ok(Some((user_view::resolve(view, &session)?.is_some(), session)))
        }
        _ => Ok(None),
    };
    let Some((is_viewing, session)) = services.store.view(&request, Freshness::Linearizable, find_view).await?.value
    else {
        return Ok(Ok(false));
    };
    if !is_viewing {
        // The view is removed, so that it cannot resume when it is permitted again.
        let caller = Caller::session(&session, call.context.client_ip(), call.context.id.as_ref());
        services.store.transact(&request, |tx| Ok(user_view::stop(tx, realm, &caller)?.map(drop))).await?;
    }
    let is_viewable = call.parts.method != Method::POST && VIEWABLE_PAGES.contains(&path);
    Ok(if is_viewing && !is_viewable {
        Err(Redirect::to("/account?done=read-only").into_response().into())
    } else {
        Ok(is_viewing)
    })
}
