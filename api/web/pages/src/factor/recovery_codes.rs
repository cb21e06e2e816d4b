//! The page that shows new recovery codes, only once.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::{LOCATION, SET_COOKIE};
use raft_store_core::Freshness;
use woad_identity::authentication::factor::RecoveryCodes;

use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::PageRequest;

#[derive(Template)]
#[template(path = "recovery_codes.html")]
struct RecoveryCodesPage {
    layout: PageLayout,
    codes: Vec<String>,
    next: String,
}

/// Shows the codes in place of a redirect, keeping the redirect's cookies and linking to its target.
pub(super) async fn render_before_redirect(
    page_request: &PageRequest,
    codes: &RecoveryCodes,
    redirect: Response,
) -> Result<Response, PageError> {
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let next_url =
        redirect.headers().get(LOCATION).and_then(|location| location.to_str().ok()).unwrap_or("/account").to_owned();
    // No language links: switching the language would reload the page, and the codes would be lost.
    let template = RecoveryCodesPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        codes: codes.reveal(),
        next: next_url,
    };
    let mut response = page::render(StatusCode::OK, &template);
    for cookie in redirect.headers().get_all(SET_COOKIE) {
        response.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    Ok(response)
}
