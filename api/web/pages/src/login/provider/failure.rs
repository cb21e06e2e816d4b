//! Failed sign-ins at an identity provider. The user is redirected to the sign-in page, which shows the reason.

use axum::response::Response;
use raft_store_core::{Abort, Read};
use woad_identity_sources::{Source, setting};
use woad_ui::address;

use crate::page;
use crate::visit::Visit;

const FAILED: &str = "failed";
const PROVIDER: &str = "provider";

/// The reason for a failed sign-in that is shown to the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The provider is unreachable, or rejects our credentials.
    Down,
    /// The user or the provider declined.
    Declined,
    /// The provider's response is invalid; the log has the reason.
    Invalid,
    /// The user belongs to a tenant that is not listed.
    Tenant,
    /// The provider omitted the user's groups.
    Groups,
    /// The user does not meet the provider's admission rule.
    Rule,
    /// The user's account is suspended or has expired.
    Stopped,
    /// The user's SAML IdP sent no identifier by which they could be recognised next time.
    NoIdentifier,
    /// The provider sent identifiers that belong to different users.
    Ambiguous,
}

impl Failure {
    const ALL: [Self; 9] = [
        Self::Down,
        Self::Declined,
        Self::Invalid,
        Self::Tenant,
        Self::Groups,
        Self::Rule,
        Self::Stopped,
        Self::NoIdentifier,
        Self::Ambiguous,
    ];

    const fn key(self) -> &'static str {
        match self {
            Self::Down => "provider-down",
            Self::Declined => "provider-declined",
            Self::Invalid => "provider-invalid",
            Self::Tenant => "provider-tenant",
            Self::Groups => "provider-groups",
            Self::Rule => "provider-rule",
            Self::Stopped => "provider-stopped",
            Self::NoIdentifier => "saml-no-identifier",
            Self::Ambiguous => "saml-ambiguous",
        }
    }

    /// Redirects the browser to the sign-in page. `going` is the continuation to resume after the sign-in.
    pub(crate) fn page(self, source: &Source, going: &str) -> Response {
        page::see_other(&address::of(
            "/login",
            &[("continue", going), (FAILED, self.key()), (PROVIDER, source.id.as_str())],
        ))
    }
}

/// Returns the message for the sign-in page, if its URL specifies a failure.
pub(in crate::login) fn told(visit: &Visit, read: &impl Read) -> Result<Option<String>, Abort> {
    let query = &visit.call.query;
    let Some(failure) = Failure::ALL.into_iter().find(|failure| query.get(FAILED) == Some(failure.key())) else {
        return Ok(None);
    };
    let source = Source::providers(read, &visit.call.realm.key)?
        .into_iter()
        .find(|one| query.get(PROVIDER) == Some(one.id.as_str()));
    Ok(source.map(|source| match source.text(setting::REQUIRE_MESSAGE) {
        own if failure == Failure::Rule && !own.is_empty() => own.to_owned(),
        _ => visit.lang.with(failure.key(), "provider", source.name()),
    }))
}
