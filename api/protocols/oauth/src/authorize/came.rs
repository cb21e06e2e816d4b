//! A request as the browser brings it, with what has to be fetched or written before it can be evaluated.

use url::form_urlencoded::Serializer;
use woad_connectors::federation::meet;
use woad_http::{ParametersCall, Services};
use woad_identity::authorize::{self, AuthorizationRequest, ParsedRequest, RequestFault, Sent, SignedRequest};
use woad_identity::client::FetchedKeys;
use woad_identity::opaque::OpaqueToken;

use super::{CONTINUE, NoAnswer};

pub(super) enum Came {
    /// From the client, in the open.
    Open(Box<ParsedRequest>),
    /// Signed by the client, with the keys that it publishes.
    Signed(Box<SignedRequest>, Option<FetchedKeys>),
    /// Pushed by the client, and this browser's now.
    Pushed(Box<AuthorizationRequest>),
    /// From the client, with an error.
    Faulty(RequestFault),
    /// Back from a page of ours, as a continuation.
    Back(String),
}

impl Came {
    /// `opener` is set to the token that a browser needs as its cookie from now on, if it opens a pushed request and has none.
    pub(super) async fn of(
        services: &Services,
        call: &ParametersCall,
        opener: &mut Option<OpaqueToken>,
    ) -> Result<Self, NoAnswer> {
        // Beside a continuation, all other parameters are ignored.
        if let Some((_, text)) = call.parameters.iter().find(|(name, _)| name == CONTINUE) {
            return Ok(Self::Back(text.clone()));
        }
        let page = &call.page;
        Ok(match Sent::parse(&call.parameters) {
            Ok(Sent::Open(parsed)) => Self::Open(parsed),
            Ok(Sent::Signed(signed)) => {
                meet(services, (&page.context, &page.realm), signed.object.client_id()).await;
                let fetched = services.keys_for_request(&page.context, &page.realm, &signed.object).await;
                Self::Signed(signed, fetched)
            }
            Ok(Sent::Pushed(uri)) => {
                let browser = match page.opener() {
                    Some(known) => known,
                    None => opener.insert(OpaqueToken::from_random(&services.random()?)).hash(),
                };
                let request = page.context.request();
                let opened =
                    services.store.transact(&request, |tx| authorize::open_pushed(tx, &page.realm.key, &uri, &browser));
                opened.await?.answer.map_or_else(|fault| Self::Faulty(fault.into()), |it| Self::Pushed(Box::new(it)))
            }
            Err(fault) => Self::Faulty(fault),
        })
    }
}

/// The same as a query, if these parameters name a pushed request. It is opened by `GET` alone, with which the browser sends the
/// cookie [`woad_http::cookie::REQUEST`] also from another site.
pub(super) fn query_of_pushed(parameters: &[(String, String)]) -> Option<String> {
    let counts = parameters.iter().filter(|(name, _)| name == "client_id" || name == "request_uri");
    matches!(Sent::parse(parameters), Ok(Sent::Pushed(_)))
        .then(|| Serializer::new(String::new()).extend_pairs(counts).finish())
}
