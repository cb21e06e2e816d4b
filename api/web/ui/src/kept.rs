//! Handles a form that was submitted after its session expired. The user's input stays in the browser while they sign
//! in again in another tab.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;

use crate::error::PageError;
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{come_back, page};

/// The field that causes a form to be shown again with the submitted values.
pub(crate) const KEPT: &str = "kept";
/// The field that identifies the user who filled in the form. A different user gets an empty form.
pub(crate) const BY: &str = "by";

#[derive(Template)]
#[template(path = "kept.html")]
struct KeptTemplate {
    shell: Shell,
    /// The URL of the sign-in page.
    login: String,
    action: String,
    fields: Vec<(String, String)>,
}

/// Returns whether a field must not be preserved: tokens, confirmations and secrets.
fn goes(name: &str) -> bool {
    [KEPT, "csrf", "sure", "current", "again"].contains(&name) || name.contains("password") || name.contains("secret")
}

/// Renders the page that says that nothing was saved and preserves the other fields.
pub(crate) async fn show(visit: &Visit) -> Result<Response, PageError> {
    let continuation = come_back::continuation(visit, "/home?done=tab").await?;
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let fields = visit.call.form.parameters().iter().filter(|(name, _)| !goes(name)).cloned();
    let template = KeptTemplate {
        shell: Shell { languages: Vec::new(), ..shell },
        login: format!("/login?continue={continuation}"),
        action: visit.call.parts.uri.path().to_owned(),
        fields: fields.chain([(KEPT.to_owned(), "true".to_owned())]).collect(),
    };
    Ok(page::show(StatusCode::FORBIDDEN, &template))
}
