//! The page that shows new recovery codes, only once.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::{LOCATION, SET_COOKIE};
use raft_store_core::Freshness;
use woad_identity::factor::RecoveryCodes;

use crate::error::PageError;
use crate::page;
use crate::shell::Shell;
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "recovery_codes.html")]
struct CodesTemplate {
    shell: Shell,
    codes: Vec<String>,
    onwards: String,
}

/// Shows the codes in place of a redirect, keeping the redirect's cookies and linking to its target.
pub(super) async fn show_before(
    visit: &Visit,
    codes: &RecoveryCodes,
    redirect: Response,
) -> Result<Response, PageError> {
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let onwards = redirect.headers().get(LOCATION).and_then(|to| to.to_str().ok()).unwrap_or("/account").to_owned();
    // No language links: switching the language would reload the page, and the codes would be lost.
    let template = CodesTemplate { shell: Shell { languages: Vec::new(), ..shell }, codes: codes.reveal(), onwards };
    let mut response = page::show(StatusCode::OK, &template);
    for cookie in redirect.headers().get_all(SET_COOKIE) {
        response.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    Ok(response)
}
