//! A form that was sent after its session had ended: what somebody typed stays in their browser while they sign in beside it.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;

use crate::error::PageError;
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{come_back, page};

/// The field that has a form shown again as it was filled in.
pub(crate) const KEPT: &str = "kept";
/// The field that says who filled it in. Somebody else gets it empty.
pub(crate) const BY: &str = "by";

#[derive(Template)]
#[template(path = "kept.html")]
struct KeptTemplate {
    shell: Shell,
    /// Where they sign in.
    login: String,
    action: String,
    fields: Vec<(String, String)>,
}

/// Whether a field is not to come back: proofs, and what only the person should know.
fn goes(name: &str) -> bool {
    [KEPT, "csrf", "sure", "current", "again"].contains(&name) || name.contains("password") || name.contains("secret")
}

/// Says that nothing was saved, and keeps the rest.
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
