//! Where a request's answer goes.

use raft_store_core::{Abort, Read, Stored};

use super::error::{AuthorizeError, PageFault};
use super::evaluate::Evaluation;
use super::redirect::{self, RedirectUrl};
use crate::client::{self, AuthMethod, Clients};
use crate::ids::ClientId;
use crate::realm::{Realm, Realms};
use crate::saml::ANSWER_PATH;

/// Where a request wants its answer, as sent.
pub(super) struct Address<'a> {
    pub(super) client_id: &'a str,
    pub(super) redirect_uri: Option<&'a str>,
    pub(super) state: Option<&'a str>,
    pub(super) form_post: bool,
}

/// Where a request's answer goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Target {
    /// As the request has it; without one, the client's only one.
    pub(super) uri: String,
    /// As it is registered.
    pub(super) registered: String,
    pub(super) state: Option<String>,
    pub(super) issuer: String,
    /// Whether the answer is posted.
    form_post: bool,
    /// Whether it goes to a page of ours, which makes a SAML response of it.
    is_saml: bool,
}

impl Target {
    pub(super) fn find(realm: &Realm, client: &Stored<Clients>, wanted: &Address<'_>) -> Result<Self, PageFault> {
        if !client.row.active {
            return Err(PageFault::ClientSuspended);
        }
        let known = &client.row.redirect_uris;
        let is_public = client.row.token_endpoint_auth_method == AuthMethod::None.stored();
        let by_name = is_public || realm.issuer.starts_with("http://");
        let (uri, registered) = match (wanted.redirect_uri, known.as_slice()) {
            (Some(sent), known) => {
                (sent, redirect::registered(by_name, known, sent).ok_or(PageFault::RedirectUnknown)?)
            }
            (None, [only]) => (only.as_str(), only.as_str()),
            (None, _) => return Err(PageFault::RedirectMissing),
        };
        Ok(Self {
            uri: uri.to_owned(),
            registered: registered.to_owned(),
            state: wanted.state.map(str::to_owned),
            form_post: wanted.form_post && !redirect::is_own_scheme(registered),
            issuer: realm.issuer.clone(),
            is_saml: client.row.saml.is_some(),
        })
    }

    /// The answer: its parameters, then `state` and `iss` (RFC 9207).
    pub(super) fn answer(&self, parameters: &[(&str, &str)]) -> RedirectUrl {
        let state = self.state.as_deref().map(|state| ("state", state));
        let all: Vec<_> = parameters.iter().copied().chain(state).chain([("iss", self.issuer.as_str())]).collect();
        if self.is_saml {
            return RedirectUrl::new(ANSWER_PATH, &all);
        }
        if self.form_post { RedirectUrl::posting(&self.uri, &all) } else { RedirectUrl::new(&self.uri, &all) }
    }

    pub(super) fn error(&self, error: AuthorizeError) -> Evaluation {
        let text = error.to_string();
        let url = self.answer(&[("error", error.code()), ("error_description", &text)]);
        Evaluation::RedirectError { url, error }
    }
}

/// The client of a request, and where its answer goes; else what the person is told.
pub(super) fn client_and_target(
    read: &impl Read,
    realm: &Stored<Realms>,
    wanted: &Address<'_>,
) -> Result<Result<(Stored<Clients>, Target), PageFault>, Abort> {
    let Ok(id) = ClientId::parse(wanted.client_id) else { return Ok(Err(PageFault::ClientUnknown)) };
    let Some(client) = client::get(read, &realm.key, &id)? else { return Ok(Err(PageFault::ClientUnknown)) };
    if !client.row.is_active_at(read.now()) {
        return Ok(Err(PageFault::ClientSuspended));
    }
    Ok(Target::find(&realm.row, &client, wanted).map(|target| (client, target)))
}
