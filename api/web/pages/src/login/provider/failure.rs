//! Failed sign-ins at an identity provider. The user is redirected to the sign-in page, which shows the reason.

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::{AbortError, Read};
use woad_identity_sources::saml_sp::idps;
use woad_identity_sources::{SourceConfig, source_setting};
use woad_ui::urls;

use crate::page;
use crate::page_request::PageRequest;
use crate::saml::page::describe_idp;
use crate::saml::sp::IDP;

const FAILED: &str = "failed";
const PROVIDER: &str = "provider";

/// The reason for a failed sign-in that is shown to the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProviderFailureReason {
    /// The provider is unreachable, or rejects our credentials.
    Unavailable,
    /// The user or the provider declined.
    Declined,
    /// The provider's response is invalid; the log has the reason.
    InvalidResponse,
    /// The user belongs to a tenant that is not listed.
    TenantNotAllowed,
    /// The provider omitted the user's groups.
    GroupsOmitted,
    /// The user does not meet the provider's admission rule.
    RuleNotMet,
    /// The user's account is suspended or has expired.
    AccountInactive,
    /// The user's SAML IdP sent no identifier by which they could be recognised next time.
    NoIdentifier,
    /// The user's identifier is in a domain that their SAML IdP's metadata does not declare.
    IdentifierOutOfScope,
    /// The provider sent identifiers that belong to different users.
    Ambiguous,
    /// The provider was asked to authenticate the user again, and did not.
    NotReauthenticated,
    /// The chosen SAML IdP is blocked, unknown or excluded by a filter.
    IdpNotAllowed,
}

impl ProviderFailureReason {
    const ALL: [Self; 12] = [
        Self::Unavailable,
        Self::Declined,
        Self::InvalidResponse,
        Self::TenantNotAllowed,
        Self::GroupsOmitted,
        Self::RuleNotMet,
        Self::AccountInactive,
        Self::NoIdentifier,
        Self::IdentifierOutOfScope,
        Self::Ambiguous,
        Self::NotReauthenticated,
        Self::IdpNotAllowed,
    ];

    const fn message_key(self) -> &'static str {
        match self {
            Self::Unavailable => "provider-down",
            Self::Declined => "provider-declined",
            Self::InvalidResponse => "provider-invalid",
            Self::TenantNotAllowed => "provider-tenant",
            Self::GroupsOmitted => "provider-groups",
            Self::RuleNotMet => "provider-rule",
            Self::AccountInactive => "provider-stopped",
            Self::NoIdentifier => "saml-no-identifier",
            Self::IdentifierOutOfScope => "saml-out-of-scope",
            Self::Ambiguous => "saml-ambiguous",
            Self::NotReauthenticated => "provider-not-recent",
            Self::IdpNotAllowed => "saml-not-allowed",
        }
    }

    /// Redirects the browser to the sign-in page. `idp` is the entity ID of a SAML IdP, or empty.
    pub(crate) fn redirect_to_login(self, source: &SourceConfig, idp: &str, continuation: &str) -> Response {
        page::see_other(&urls::build(
            "/login",
            &[("continue", continuation), (FAILED, self.message_key()), (PROVIDER, source.id.as_str()), (IDP, idp)],
        ))
    }
}

/// The reason for a failure, and the sentence that names the SAML IdP.
type FailureMessage = (String, Option<Safe<String>>);

/// Returns the message for the sign-in page, if its URL specifies a failure.
pub(in crate::login) fn failure_message(
    page_request: &PageRequest,
    read: &dyn Read,
) -> Result<Option<FailureMessage>, AbortError> {
    let query = &page_request.call.query;
    let Some(failure) =
        ProviderFailureReason::ALL.into_iter().find(|failure| query.get(FAILED) == Some(failure.message_key()))
    else {
        return Ok(None);
    };
    let source = SourceConfig::list_providers(read, &page_request.call.realm.key)?
        .into_iter()
        .find(|source| query.get(PROVIDER) == Some(source.id.as_str()));
    let Some(source) = source else { return Ok(None) };
    let entity_id = query.get(IDP).unwrap_or_default();
    let source = source.with_idp_rules(entity_id).unwrap_or(source);
    let message = match source.text(source_setting::REQUIRE_MESSAGE) {
        custom if failure == ProviderFailureReason::RuleNotMet && !custom.is_empty() => custom.to_owned(),
        _ => page_request.lang.with(failure.message_key(), "provider", source.display_name()),
    };
    Ok(Some((message, idps::find(read, &source, entity_id)?.map(|idp| describe_idp(page_request.lang, &idp)))))
}
