//! Determines where and how the authorization response is sent.

use raft_store_core::{Abort, Read, Stored};

use super::error::{AuthorizeError, PageFault};
use super::evaluate::Evaluation;
use super::redirect::{self, RedirectUrl};
use crate::client::{self, AuthMethod, Clients};
use crate::ids::ClientId;
use crate::realm::{Realm, Realms};
use crate::saml::ANSWER_PATH;

/// The response target as the request specifies it, not yet validated.
pub(super) struct Address<'a> {
    pub(super) client_id: &'a str,
    pub(super) redirect_uri: Option<&'a str>,
    pub(super) state: Option<&'a str>,
    pub(super) form_post: bool,
}

/// The validated target of an authorization response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Target {
    /// The redirect URI from the request or, if the request has none, the client's only registered one.
    pub(super) uri: String,
    /// The matching redirect URI, as registered.
    pub(super) registered: String,
    pub(super) state: Option<String>,
    pub(super) issuer: String,
    /// Whether the response is sent by form post.
    form_post: bool,
    /// Whether the response goes to Woad's own page that converts it to a SAML response.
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

    /// Builds the response from the given parameters, followed by `state` and `iss` (RFC 9207).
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

/// Finds a request's client and response target, or returns the error to show to the user.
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
