//! The page that users see when they have requested no particular one: the overview if they may open it, otherwise their
//! home page.

use axum::response::Response;
use raft_store_core::{Freshness, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access;
use woad_identity::authentication::session::LiveSession;
use woad_ui::menu::MenuSection;

use crate::page;
use crate::page_request::PageRequest;

/// Returns the path of a user's start page. Falls back to the home page if the store is unavailable, so that a completed
/// sign-in never fails here.
pub(crate) async fn find_path(page_request: &PageRequest, session: &LiveSession) -> &'static str {
    let call = &page_request.call;
    let caller = call.caller(Some(session));
    let check = |view: &View<'_>| {
        access::check_permissions(view, &call.realm.key, &caller, MenuSection::Overview.permissions())
    };
    match page_request.view(Freshness::Local, check).await {
        Ok(granted) if granted.contains(&true) => MenuSection::Overview.href(),
        _ => MenuSection::Home.href(),
    }
}

/// Handles `GET /`.
pub(crate) async fn handle(services: Services, call: PageCall) -> Response {
    let page_request = PageRequest::new(services, call);
    match page_request.view(Freshness::Local, |view| page_request.session(view)).await {
        Ok(Some(session)) => page::see_other(find_path(&page_request, &session).await),
        _ => page::see_other("/login"),
    }
}
