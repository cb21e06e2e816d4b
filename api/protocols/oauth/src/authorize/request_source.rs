//! The forms in which the browser can bring an authorization request, with anything that must be fetched or written
//! before it can be evaluated.

use std::sync::Arc;

use raft_store_core::{Freshness, TxDecision};
use url::form_urlencoded::Serializer;
use woad_connectors::client_document::{DocumentResolver, IfUnknown};
use woad_connectors::federation::{SignedProof, register_automatically, renew_trust_chain};
use woad_http::{RawParametersCall, Services};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::clients::client::FetchedKeys;
use woad_identity::clients::client::registration::document::FetchedDocument;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizationRequest, AuthorizePageError, AuthorizeRequestError, IncomingRequest, ParsedRequest,
    REQUEST_LIFETIME, SignedRequest,
};
use woad_identity::protocols::openid_federation::is_entity_id;

use super::{CONTINUE, EndpointError};

pub(super) enum RequestSource {
    /// Plain parameters from the client, or those of a request object that has been verified.
    Plain(Box<ParsedRequest>),
    /// A request object signed by the client, with the keys that the client publishes.
    Signed(Box<SignedRequest>, Option<FetchedKeys>),
    /// A request pushed by the client, now bound to this browser.
    Pushed(Box<AuthorizationRequest>),
    /// An invalid request from the client.
    Invalid(AuthorizeRequestError),
    /// A continuation, returning from one of our pages.
    Continuation(String),
}

impl RequestSource {
    /// Loads the request from the call's parameters. If the browser opens a pushed request and has no request cookie
    /// yet, `browser_token` is set to the token that it needs as that cookie from now on.
    pub(super) async fn load(
        services: &Services,
        call: &RawParametersCall,
        browser_token: &mut Option<OpaqueToken>,
    ) -> Result<Self, EndpointError> {
        // If there is a continuation, all other parameters are ignored.
        if let Some((_, text)) = call.parameters.iter().find(|(name, _)| name == CONTINUE) {
            return Ok(Self::Continuation(text.clone()));
        }
        let page = &call.page;
        Ok(match IncomingRequest::parse(&call.parameters) {
            Ok(IncomingRequest::Plain(parsed)) => {
                let client_id = find_client_id(call).unwrap_or_default();
                renew_trust_chain(services, (&page.context, &page.realm), client_id, None).await;
                Self::Plain(parsed)
            }
            Ok(IncomingRequest::Signed(signed)) => Box::pin(Self::load_signed(services, call, signed)).await?,
            Ok(IncomingRequest::Pushed(uri)) => {
                let browser = match page.pushed_request_binding() {
                    Some(hash) => hash,
                    None => browser_token.insert(OpaqueToken::from_random(&services.random()?)).hash(),
                };
                let request = page.context.store_request();
                let transaction =
                    services.store.transact(&request, |tx| authorize::open_pushed(tx, &page.realm.key, &uri, &browser));
                transaction
                    .await?
                    .value
                    .map_or_else(|error| Self::Invalid(error.into()), |pushed| Self::Pushed(Box::new(pushed)))
            }
            Err(error) => {
                // A malformed client ID may be meant as the URL of a document, which has a more specific error.
                if matches!(error, AuthorizeRequestError::Page(AuthorizePageError::ClientUnknown))
                    && let Some(client_id) = find_client_id(call)
                {
                    resolve_document(services, call, client_id, IfUnknown::Reject).await?;
                }
                Self::Invalid(error)
            }
        })
    }

    async fn load_signed(
        services: &Services,
        call: &RawParametersCall,
        signed: Box<SignedRequest>,
    ) -> Result<Self, EndpointError> {
        let page = &call.page;
        let client_id = signed.object.client_id();
        // An OpenID Federation entity becomes a client on its first request.
        let proof = SignedProof::RequestObject(&signed.object);
        register_automatically(services, (&page.context, &page.realm), client_id, Some(proof)).await;
        resolve_document(services, call, client_id, IfUnknown::Reject).await?;
        let fetched = services.fetch_request_object_keys(&page.context, &page.realm, &signed.object).await;
        if !is_entity_id(client_id) {
            return Ok(Self::Signed(signed, fetched));
        }
        // The use is recorded now, because the evaluation writes nothing until it issues a code.
        let request = page.context.store_request();
        let transaction = services.store.transact(&request, |tx| {
            let parsed = signed.verify_once(tx, &page.realm, fetched.as_ref())?;
            Ok(if tx.has_written() { TxDecision::Commit(parsed) } else { TxDecision::NoWrite(parsed) })
        });
        Ok(transaction.await?.value.map_or_else(Self::Invalid, |parsed| Self::Plain(Box::new(parsed))))
    }

    /// Returns the metadata document that the request needs. Any step may be the first that this node sees.
    pub(super) async fn load_document(
        &self,
        services: &Services,
        call: &RawParametersCall,
    ) -> Result<Option<Arc<FetchedDocument>>, EndpointError> {
        let realm = &call.page.realm;
        let client_id = match self {
            _ if realm.row.client_document_sources.is_empty() => None,
            Self::Continuation(text) => {
                let request = call.page.context.store_request();
                let lookup = services.store.view(&request, Freshness::Local, |view| {
                    continuation::verify(view, &realm.key, ContinuationKind::Authorization, text, REQUEST_LIFETIME)
                });
                let pending =
                    lookup.await?.value.and_then(|verified| AuthorizationRequest::from_bytes(&verified.payload));
                pending.map(|pending| pending.client_id().to_owned())
            }
            _ => find_client_id(call).map(str::to_owned),
        };
        let Some(client_id) = client_id else { return Ok(None) };
        resolve_document(services, call, &client_id, IfUnknown::Fetch).await
    }
}

fn find_client_id(call: &RawParametersCall) -> Option<&str> {
    call.parameters.iter().find(|(name, _)| name == "client_id").map(|(_, value)| value.as_str())
}

async fn resolve_document(
    services: &Services,
    call: &RawParametersCall,
    client_id: &str,
    if_unknown: IfUnknown,
) -> Result<Option<Arc<FetchedDocument>>, EndpointError> {
    let resolver = DocumentResolver { services, context: &call.page.context, realm: &call.page.realm };
    Ok(resolver.resolve(client_id, if_unknown).await??)
}

/// Returns the parameters as a query string if they refer to a pushed request. A pushed request is only opened with
/// `GET`, because then the browser sends the cookie [`woad_http::cookie::PUSHED_REQUEST`] even cross-site.
pub(super) fn pushed_request_query(parameters: &[(String, String)]) -> Option<String> {
    let relevant = parameters.iter().filter(|(name, _)| name == "client_id" || name == "request_uri");
    matches!(IncomingRequest::parse(parameters), Ok(IncomingRequest::Pushed(_)))
        .then(|| Serializer::new(String::new()).extend_pairs(relevant).finish())
}
