//! Determines where and how the authorization response is sent.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::error::{AuthorizeError, AuthorizePageError};
use super::evaluate::AuthorizeDecision;
use super::redirect::{self, RedirectUrl};
use crate::clients::client::registration::document::{FetchedDocument, build_draft, find_source};
use crate::clients::client::{self, AuthMethod, Clients};
use crate::ids::ClientId;
use crate::protocols::saml_idp::RESPONSE_PATH;
use crate::realms::realm::{Realm, Realms};

/// The response target as the request specifies it, not yet validated.
pub(super) struct RequestedTarget<'a> {
    pub(super) client_id: &'a str,
    pub(super) redirect_uri: Option<&'a str>,
    pub(super) state: Option<&'a str>,
    pub(super) form_post: bool,
}

/// The validated target of an authorization response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ResponseTarget {
    /// The redirect URI from the request or, if the request has none, the client's only registered one.
    pub(super) uri: String,
    /// The matching redirect URI, as registered.
    pub(super) registered_uri: String,
    pub(super) state: Option<String>,
    pub(super) issuer: String,
    /// Whether the response is sent by form post.
    form_post: bool,
    /// Whether the response goes to Woad's own page that converts it to a SAML response.
    is_saml: bool,
}

impl ResponseTarget {
    pub(super) fn resolve(
        realm: &Realm,
        client: &StoredRecord<Clients>,
        requested: &RequestedTarget<'_>,
    ) -> Result<Self, AuthorizePageError> {
        if !client.row.active {
            return Err(AuthorizePageError::ClientSuspended);
        }
        if client.row.document.is_some() {
            find_source(realm, client.key.1.as_str()).map_err(AuthorizePageError::Document)?;
        }
        let registered_uris = &client.row.redirect_uris;
        let is_public = client.row.token_endpoint_auth_method == AuthMethod::None.stored();
        let allow_localhost = is_public || realm.issuer.starts_with("http://");
        let (uri, registered) = match (requested.redirect_uri, registered_uris.as_slice()) {
            (Some(sent), _) if client.row.find_forward_auth_origin(sent).is_some() => (sent, sent),
            (Some(sent), registered_uris) => (
                sent,
                redirect::find_registered_uri(allow_localhost, registered_uris, sent)
                    .ok_or(AuthorizePageError::RedirectUriNotRegistered)?,
            ),
            (None, [only]) => (only.as_str(), only.as_str()),
            (None, _) => return Err(AuthorizePageError::RedirectUriMissing),
        };
        Ok(Self {
            uri: uri.to_owned(),
            registered_uri: registered.to_owned(),
            state: requested.state.map(str::to_owned),
            form_post: requested.form_post && !redirect::is_custom_scheme(registered),
            issuer: realm.issuer.clone(),
            is_saml: client.row.saml.is_some(),
        })
    }

    /// Builds the response from the given parameters, followed by `state` and `iss` (RFC 9207).
    pub(super) fn build_response(&self, parameters: &[(&str, &str)]) -> RedirectUrl {
        let state = self.state.as_deref().map(|state| ("state", state));
        let response_parameters: Vec<_> =
            parameters.iter().copied().chain(state).chain([("iss", self.issuer.as_str())]).collect();
        if self.is_saml {
            return RedirectUrl::new(RESPONSE_PATH, &response_parameters);
        }
        if self.form_post {
            RedirectUrl::new_form_post(&self.uri, &response_parameters)
        } else {
            RedirectUrl::new(&self.uri, &response_parameters)
        }
    }

    pub(super) fn build_error_response(&self, error: AuthorizeError) -> AuthorizeDecision {
        let text = error.to_string();
        let url = self.build_response(&[("error", error.code()), ("error_description", &text)]);
        AuthorizeDecision::RedirectError { url, error }
    }
}

/// Finds a request's client and response target, or returns the error to show to the user.
pub(super) fn find_client_and_target(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    requested: &RequestedTarget<'_>,
    document: Option<&FetchedDocument>,
) -> Result<Result<(StoredRecord<Clients>, ResponseTarget), AuthorizePageError>, AbortError> {
    let Ok(id) = ClientId::parse(requested.client_id) else { return Ok(Err(AuthorizePageError::ClientUnknown)) };
    let client = match (client::get(read, &realm.key, &id)?, document) {
        (Some(client), _) => client,
        (None, Some(document)) if *document.id() == id => match build_draft(read, realm, document)? {
            Ok(draft) => draft,
            Err(error) => return Ok(Err(AuthorizePageError::Document(error))),
        },
        (None, _) => return Ok(Err(AuthorizePageError::ClientUnknown)),
    };
    if !client.row.is_usable(read, &realm.key)? {
        return Ok(Err(AuthorizePageError::ClientSuspended));
    }
    Ok(ResponseTarget::resolve(&realm.row, &client, requested).map(|target| (client, target)))
}
