//! The three ways in which a client sends an authorization request: as plain parameters, signed (RFC 9101), or pushed
//! beforehand (RFC 9126).

use raft_store_core::{Abort, Read, Stored};

use super::error::{AuthorizeError, PageFault, RedirectFault, RequestFault};
use super::parameters::Parameters;
use super::pushed::{self, RequestUri};
use super::request::{AuthorizationRequest, Fields, ParsedRequest};
use crate::client::{self, FetchedKeys, RequestObject};
use crate::realm::Realms;

/// An authorization request as the browser presents it.
pub enum Sent {
    /// The parameters are sent directly.
    Open(Box<ParsedRequest>),
    /// The parameters are in a request object.
    Signed(Box<SignedRequest>),
    /// The client has pushed the parameters.
    Pushed(RequestUri),
}

/// A request object, with the target for the error response if the object is invalid.
pub struct SignedRequest {
    /// The request object.
    pub object: RequestObject,
    outside: RedirectFault,
}

impl Sent {
    /// Parses decoded parameters. With a request object or the `request_uri` of a pushed request, `client_id` is the
    /// only other parameter that applies.
    ///
    /// # Errors
    /// See [`RequestFault`].
    pub fn parse(all: &[(String, String)]) -> Result<Self, RequestFault> {
        let parameters = Parameters(all);
        let once = |name| parameters.get(name).filter(|_| !parameters.is_repeated(name));
        match (once("request"), once("request_uri")) {
            (None, Some(uri)) if uri.starts_with(pushed::URN) => {
                let (client, _) = Fields::addressed(&parameters)?;
                Ok(Self::Pushed(RequestUri::parse(client, uri).ok_or(PageFault::RequestGone)?))
            }
            (Some(text), None) => {
                let (client, fields) = Fields::addressed(&parameters)?;
                let object = RequestObject::parse(text, client.as_str());
                let outside = fields.fault(client, AuthorizeError::Request);
                match object {
                    Ok(object) => Ok(Self::Signed(Box::new(SignedRequest { object, outside }))),
                    Err(fault) => Err(outside.with(fault.into())),
                }
            }
            _ => AuthorizationRequest::parse(all).map(|parsed| Self::Open(Box::new(parsed))),
        }
    }
}

impl SignedRequest {
    /// Verifies the request object and returns the request in it. `fetched` holds the keys from the client's
    /// `jwks_uri`, if it has one.
    ///
    /// # Errors
    /// Inner: see [`RequestFault`]. Outer: when storage fails.
    pub fn verify(
        &self,
        read: &impl Read,
        realm: &Stored<Realms>,
        fetched: Option<&FetchedKeys>,
    ) -> Result<Result<ParsedRequest, RequestFault>, Abort> {
        let Some(client) = client::get(read, &realm.key, &self.outside.client_id)? else {
            return Ok(Err(PageFault::ClientUnknown.into()));
        };
        Ok(match self.object.parameters(&client.row, fetched, &realm.row.issuer, read.now()) {
            Ok(inside) => AuthorizationRequest::parse(&inside).map(ParsedRequest::signed),
            Err(fault) => Err(self.outside.clone().with(fault.into())),
        })
    }
}
