//! Identity sources: connecting a directory or a provider, checking its status, and previewing its settings for a user.

mod confirm;
mod create;
mod delete;
mod edit;
mod enable;
mod fields;
mod form;
mod hints;
mod idp_actions;
mod idp_urls;
mod idps;
mod list;
mod mapping_preview;
mod rejections;
mod sample;
mod scim_keys;
mod show;
mod submit;
mod sync;

#[cfg(test)]
mod tests;

use woad_connectors::SourceRequestContext;
use woad_http::page::PageErrorKind;
use woad_http::{Route, Services};
use woad_identity::SourceId;
use woad_identity_sources::{SourceView, SourceWarning};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use crate::path::IdPath;

pub(crate) use rejections::build_rejection_table;

const LIST_PATH: &str = "/identity-managers";

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/identity-managers", list::show),
        Route::get("/identity-managers/new", create::show),
        Route::post("/identity-managers/new", create::submit),
        Route::get("/identity-managers/{id}", show::show),
        Route::post("/identity-managers/{id}", submit::submit),
        Route::get("/identity-managers/{id}/change", edit::show),
        Route::post("/identity-managers/{id}/change", edit::submit),
        Route::get("/identity-managers/{id}/idps", idps::show),
        Route::post("/identity-managers/{id}/idps", idp_actions::submit),
    ]
}

/// Returns the URL of an identity source's page.
pub(crate) fn href(id: &str) -> String {
    format!("{LIST_PATH}/{id}")
}

/// Returns a sentence for each problem that needs an administrator's attention.
pub(crate) fn format_warnings(lang: Lang, source: &SourceView) -> Vec<String> {
    let with_day = |key, ms| lang.with(key, "day", time_format::format_date(lang, ms).text);
    let describe = |warning: &SourceWarning| match *warning {
        SourceWarning::SecretEnds { expires_ms } => {
            lang.with("source-secret-ends", "day", time_format::format_expiry_date(lang, expires_ms).text)
        }
        SourceWarning::CertificateEnds { expires_ms } => with_day("source-certificate-ends", expires_ms),
        SourceWarning::KeyEnds { expires_ms } => with_day("source-key-ends", expires_ms),
        SourceWarning::EmailConflict { at_ms } => with_day("source-email-conflict", at_ms),
        SourceWarning::DuplicateIdentifier { at_ms } => with_day("source-duplicate-identifier", at_ms),
        SourceWarning::OwnCertificateExpires { expires_ms } => with_day("federation-own-certificate", expires_ms),
        SourceWarning::SignerCertificateExpires { expires_ms } => with_day("source-signer-certificate", expires_ms),
        SourceWarning::UnknownIdp { setting, line } => {
            let label = format!("{} ({line})", fields::setting_text(lang, "source-set-", setting));
            lang.with("source-unknown-idp", "setting", label)
        }
        SourceWarning::NoKey => lang.text("source-no-key"),
        SourceWarning::Waiting { user_count: users } => lang.with("source-waiting", "count", users),
        SourceWarning::SyncFailed => lang.text("source-sync-failed"),
        SourceWarning::MetadataEnds { expires_ms } => with_day("source-metadata-ends", expires_ms),
        SourceWarning::MetadataFailed => lang.text("source-metadata-failed"),
    };
    source.warnings.iter().map(describe).collect()
}

/// Loads the status of the identity source named in the path.
async fn load_source(request: &AuthenticatedRequest, path: &IdPath) -> Result<(SourceId, SourceView), PageError> {
    let id = SourceId::parse(&path.id).map_err(|_| request.page.fail(PageErrorKind::NotFound))?;
    let status = request
        .read(|view| woad_identity_sources::find_source_view(view, &request.page.call.realm, &id, &request.caller))
        .await?;
    Ok((id, status.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?))
}

pub(crate) fn request_context(request: &AuthenticatedRequest) -> SourceRequestContext<'_> {
    SourceRequestContext {
        caller: request.caller.clone(),
        ..SourceRequestContext::anonymous(&request.page.services, &request.page.call.context)
    }
}

/// Returns the display name of a kind of identity source.
fn kind_label(lang: Lang, name: &str) -> String {
    match name {
        "ldap" => lang.text("source-kind-directory"),
        "endpoint" => lang.text("source-kind-endpoint"),
        "oidc" => "OpenID Connect".to_owned(),
        "oauth2" => "OAuth 2".to_owned(),
        other => other.to_uppercase(),
    }
}
