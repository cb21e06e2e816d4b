//! The three ways in which a client sends an authorization request: as plain parameters, signed (RFC 9101), or pushed
//! beforehand (RFC 9126).

use raft_store_core::{AbortError, Read, StoredRecord, Tx};

use super::error::{AuthorizeError, AuthorizePageError, AuthorizeRedirectError, AuthorizeRequestError};
use super::par::{self, RequestUri};
use super::parameters::RequestParameters;
use super::request::{AuthorizationRequest, ParsedRequest, RequestFields};
use crate::clients::client::{self, FetchedKeys, RequestObject, RequestObjectError};
use crate::realms::realm::Realms;

/// An authorization request as the browser presents it.
pub enum IncomingRequest {
    /// The parameters are sent directly.
    Plain(Box<ParsedRequest>),
    /// The parameters are in a request object.
    Signed(Box<SignedRequest>),
    /// The client has pushed the parameters.
    Pushed(RequestUri),
}

/// A request object, with the target for the error response if the object is invalid.
pub struct SignedRequest {
    /// The request object.
    pub object: RequestObject,
    error_redirect: AuthorizeRedirectError,
}

impl IncomingRequest {
    /// Parses decoded parameters. With a request object or the `request_uri` of a pushed request, `client_id` is the
    /// only other parameter that applies.
    ///
    /// # Errors
    /// See [`AuthorizeRequestError`].
    pub fn parse(pairs: &[(String, String)]) -> Result<Self, AuthorizeRequestError> {
        let parameters = RequestParameters(pairs);
        let get_once = |name| parameters.get(name).filter(|_| !parameters.is_repeated(name));
        match (get_once("request"), get_once("request_uri")) {
            (None, Some(uri)) if uri.starts_with(par::REQUEST_URI_PREFIX) => {
                let (client, _) = RequestFields::parse_client_and_target(&parameters)?;
                Ok(Self::Pushed(RequestUri::parse(client, uri).ok_or(AuthorizePageError::RequestUriInvalid)?))
            }
            (Some(text), None) => {
                let (client, fields) = RequestFields::parse_client_and_target(&parameters)?;
                let object = RequestObject::parse(text, client.as_str());
                let outer = fields.into_error(client, AuthorizeError::RequestNotSupported);
                match object {
                    Ok(object) => Ok(Self::Signed(Box::new(SignedRequest { object, error_redirect: outer }))),
                    Err(error) => Err(outer.with_error(error.into())),
                }
            }
            _ => AuthorizationRequest::parse(pairs).map(|parsed| Self::Plain(Box::new(parsed))),
        }
    }
}

impl SignedRequest {
    /// Verifies the request object and returns the request in it. `fetched` holds the keys from the client's
    /// `jwks_uri`, if it has one.
    ///
    /// # Errors
    /// Inner error: see [`AuthorizeRequestError`]. Outer error: when storage fails.
    pub fn verify(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        fetched: Option<&FetchedKeys>,
    ) -> Result<Result<ParsedRequest, AuthorizeRequestError>, AbortError> {
        let Some(client) = client::get(read, &realm.key, &self.error_redirect.client_id)? else {
            return Ok(Err(AuthorizePageError::ClientUnknown.into()));
        };
        let issuer = realm.row.select_issuer(read.now(), |issuer| self.object.is_addressed_to(issuer));
        Ok(match self.object.verify(&client.row, fetched, issuer, read.now()) {
            Ok(signed_parameters) => AuthorizationRequest::parse(&signed_parameters).map(ParsedRequest::mark_signed),
            Err(error) => Err(self.reject(error)),
        })
    }

    /// Like [`Self::verify`], but also records the use of an automatically registered client's request object, which
    /// is accepted only once (OpenID Federation §12.1.1.1). The caller must commit the transaction if it has written.
    ///
    /// # Errors
    /// Inner error: see [`AuthorizeRequestError`]. Outer error: when storage fails.
    pub fn verify_once(
        &self,
        tx: &mut Tx<'_>,
        realm: &StoredRecord<Realms>,
        fetched: Option<&FetchedKeys>,
    ) -> Result<Result<ParsedRequest, AuthorizeRequestError>, AbortError> {
        let parsed = self.verify(tx, realm, fetched)?;
        let is_single_use = parsed.is_ok()
            && client::get(tx, &realm.key, &self.error_redirect.client_id)?
                .is_some_and(|client| client.row.is_registered_automatically());
        if is_single_use && !self.object.mark_used(tx, &realm.key)? {
            return Ok(Err(self.reject(RequestObjectError::Replayed)));
        }
        Ok(parsed)
    }

    fn reject(&self, error: RequestObjectError) -> AuthorizeRequestError {
        self.error_redirect.clone().with_error(error.into())
    }
}
