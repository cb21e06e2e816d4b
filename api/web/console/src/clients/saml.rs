//! The parts of the client pages that concern only SAML: warnings, and fetching metadata.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_connectors::saml_client_metadata;
use woad_identity::access::Permission;
use woad_identity::clients::client::saml_maintenance::SamlClientProblem;
use woad_identity::clients::client::{self, ClientPatch, Clients, SamlClientWarning};
use woad_identity::protocols::federation_key::{self, FederationEntity};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use super::setting::ClientSetting;
use crate::client_form::FORM;
use crate::identity_sources::request_context;

fn describe_expiry(lang: Lang, expires_ms: u64) -> String {
    lang.with("clients-saml-certificate-expires", "day", time_format::format_date(lang, expires_ms).text)
}

fn describe_unknown_claim(lang: Lang, claim: &str) -> String {
    let warning = lang.with("clients-saml-unknown-claim", "claim", claim);
    match SamlClientWarning::suggest_claim(claim) {
        Some(other) => format!("{warning} {}", lang.with("clients-saml-suggested-claim", "claim", other)),
        None => warning,
    }
}

/// Describes the problems that the leader has found.
pub(crate) fn describe_saml_problem(lang: Lang, problem: &SamlClientProblem) -> String {
    let refresh_error = Some(problem.refresh_error.as_str()).filter(|error| !error.is_empty());
    let expiry = problem.certificate_expires_ms.map(|expires_ms| describe_expiry(lang, expires_ms));
    let failure = refresh_error.map(|error| lang.with("clients-saml-refresh-failed", "reason", error));
    expiry.into_iter().chain(failure).collect::<Vec<_>>().join(" ")
}

/// Returns a sentence for each warning of a SAML client.
pub(super) fn list_warnings(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    stored: &StoredRecord<Clients>,
) -> Result<Vec<String>, AbortError> {
    let lang = request.lang();
    let describe = |warning| match warning {
        SamlClientWarning::UnknownClaim(claim) => describe_unknown_claim(lang, &claim),
        SamlClientWarning::MissingScope { scope, .. } => lang.with("clients-saml-missing-scope", "scope", scope),
        SamlClientWarning::CustomRedirectUris => lang.text("clients-saml-custom-uris"),
        SamlClientWarning::RefreshFailed(reason) => lang.with("clients-saml-refresh-failed", "reason", reason),
        SamlClientWarning::CertificateExpires { expires_ms, .. } => describe_expiry(lang, expires_ms),
    };
    let mut warnings: Vec<String> =
        client::list_saml_warnings(view, &request.page.call.realm, stored)?.into_iter().map(describe).collect();
    warnings.dedup();
    Ok(warnings)
}

/// Returns the fingerprints of the identity provider's signing certificate, each with the message key of its label.
pub(super) fn list_fingerprints(
    request: &AuthenticatedRequest,
    view: &View<'_>,
) -> Result<Vec<(&'static str, String)>, AbortError> {
    let active = federation_key::find_active_key(view, request.realm(), &FederationEntity::SamlIdp)?;
    let fingerprints = active
        .into_iter()
        .flat_map(|key| [("clients-saml-sha256", key.sha256_fingerprint), ("clients-saml-sha1", key.sha1_fingerprint)]);
    Ok(fingerprints.filter_map(|(label, fingerprint)| Some((label, fingerprint?))).collect())
}

/// Fetches the metadata for a patch that has only its URL. The inner error rejects the form.
pub(super) async fn fetch_metadata(
    request: &AuthenticatedRequest,
    settings: &[ClientSetting],
    patch: &mut ClientPatch,
) -> Result<Result<(), FormErrors>, PageError> {
    if patch.saml_metadata_to_fetch().is_none() {
        return Ok(Ok(()));
    }
    request.read(|view| request.authorize_read(view, Permission::ManageClients).map(drop)).await?;
    let fetched = saml_client_metadata::complete_patch(&request_context(request), request.realm(), patch).await;
    Ok(fetched.map_err(|error| request.page.unavailable(error))?.map_err(|reason| {
        let field = settings.iter().find(|setting| setting.matches_field("saml_metadata_url"));
        let message = request.lang().with("client-form-wrong", "what", reason);
        FormErrors::single(field.map_or_else(|| FORM.to_owned(), ClientSetting::id), message)
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn claim_that_saml_cannot_send_comes_with_a_replacement() {
        let describe = |claim| describe_unknown_claim(Lang::En, claim);
        assert!(describe("address").contains("address.locality"));
        assert!(!describe("emial").contains("instead"));
    }
}
