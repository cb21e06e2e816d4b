//! Identity sources: connecting a directory or a provider, checking its status, and previewing its settings for a user.

mod act;
mod fields;
mod form;
mod list;
mod show;

#[cfg(test)]
mod tests;

use woad_connectors::Asker;
use woad_http::page::PageFault;
use woad_http::{Route, Services};
use woad_identity::ManagerId;
use woad_identity_sources::{Attention, Status};
use woad_ui::error::PageError;
use woad_ui::moment;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

const LIST: &str = "/identity-managers";

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/identity-managers", list::show),
        Route::get("/identity-managers/new", form::show_new),
        Route::post("/identity-managers/new", form::create),
        Route::get("/identity-managers/{id}", show::show),
        Route::post("/identity-managers/{id}", act::act),
        Route::get("/identity-managers/{id}/change", form::show_change),
        Route::post("/identity-managers/{id}/change", form::change),
    ]
}

/// Returns the URL of an identity source's page.
pub(crate) fn href(id: &str) -> String {
    format!("{LIST}/{id}")
}

/// Returns a sentence for each problem that needs an administrator's attention.
pub(crate) fn warnings(lang: Lang, manager: &Status) -> Vec<String> {
    let on = |key, ms| lang.with(key, "day", moment::day(lang, ms).words);
    let words = |attention: &Attention| match *attention {
        Attention::SecretEnds { ends_ms } => on("idm-secret-ends", ends_ms.saturating_sub(1)),
        Attention::CertificateEnds { ends_ms } => on("idm-certificate-ends", ends_ms),
        Attention::KeyEnds { ends_ms } => on("idm-key-ends", ends_ms),
        Attention::NoKey => lang.text("idm-no-key"),
        Attention::Waiting { people } => lang.with("idm-waiting", "count", people),
        Attention::SyncFailed => lang.text("idm-sync-failed"),
        Attention::MetadataFailed => lang.text("idm-metadata-failed"),
    };
    manager.attention.iter().map(words).collect()
}

/// Loads the status of the identity source named in the path.
async fn named(visitor: &Visitor) -> Result<(ManagerId, Status), PageError> {
    let id = ManagerId::parse(visitor.path(0)).map_err(|_| visitor.visit.fail(PageFault::NotFound))?;
    let status = visitor
        .read(|view| woad_identity_sources::status(view, &visitor.visit.call.realm, &id, &visitor.caller))
        .await?;
    Ok((id, status.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?))
}

fn asker(visitor: &Visitor) -> Asker<'_> {
    Asker { caller: visitor.caller.clone(), ..Asker::of(&visitor.visit.services, &visitor.visit.call.context) }
}

/// Returns the display name of a kind of identity source.
fn kind(lang: Lang, name: &str) -> String {
    match name {
        "ldap" => lang.text("idm-kind-directory"),
        "endpoint" => lang.text("idm-kind-endpoint"),
        "oidc" => "OpenID Connect".to_owned(),
        "oauth2" => "OAuth 2".to_owned(),
        other => other.to_uppercase(),
    }
}
