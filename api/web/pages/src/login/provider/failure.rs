//! A sign-in at a provider that came to nothing. It leads back to the sign-in page, which says why.

use axum::response::Response;
use raft_store_core::{Abort, Read};
use woad_identity_sources::{Source, setting};
use woad_ui::address;

use crate::page;
use crate::visit::Visit;

const FAILED: &str = "failed";
const PROVIDER: &str = "provider";

/// What people are told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The provider can't be reached, or does not take our credentials.
    Down,
    /// The person, or the provider, has said no.
    Declined,
    /// The answer counts for nothing; the log says why.
    Invalid,
    /// They are of a tenant that is not listed.
    Tenant,
    /// The provider has left their groups out.
    Groups,
    /// They don't meet the rule of who may come in.
    Rule,
    /// Their account is suspended, or has ended.
    Stopped,
    /// Their institute has sent nothing that they could be known by next time.
    NoIdentifier,
    /// It has sent identifiers of different people.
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

    /// Sends the browser to the sign-in page. `going` is the continuation of what waits.
    pub(crate) fn page(self, source: &Source, going: &str) -> Response {
        page::see_other(&address::of(
            "/login",
            &[("continue", going), (FAILED, self.key()), (PROVIDER, source.id.as_str())],
        ))
    }
}

/// What the sign-in page says, if its address names a failure.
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
