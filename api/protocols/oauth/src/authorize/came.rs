//! The forms in which the browser can bring an authorization request, with anything that must be fetched or written
//! before it can be evaluated.

use url::form_urlencoded::Serializer;
use woad_connectors::federation::meet;
use woad_http::{ParametersCall, Services};
use woad_identity::authorize::{self, AuthorizationRequest, ParsedRequest, RequestFault, Sent, SignedRequest};
use woad_identity::client::FetchedKeys;
use woad_identity::opaque::OpaqueToken;

use super::{CONTINUE, NoAnswer};

pub(super) enum Came {
    /// Plain parameters from the client.
    Open(Box<ParsedRequest>),
    /// A request object signed by the client, with the keys that the client publishes.
    Signed(Box<SignedRequest>, Option<FetchedKeys>),
    /// A request pushed by the client, now bound to this browser.
    Pushed(Box<AuthorizationRequest>),
    /// An invalid request from the client.
    Faulty(RequestFault),
    /// A continuation, returning from one of our pages.
    Back(String),
}

impl Came {
    /// Loads the request from the call's parameters. If the browser opens a pushed request and has no request cookie
    /// yet, `opener` is set to the token that it needs as that cookie from now on.
    pub(super) async fn of(
        services: &Services,
        call: &ParametersCall,
        opener: &mut Option<OpaqueToken>,
    ) -> Result<Self, NoAnswer> {
        // If there is a continuation, all other parameters are ignored.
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

/// Returns the parameters as a query string if they refer to a pushed request. A pushed request is only opened with
/// `GET`, because then the browser sends the cookie [`woad_http::cookie::REQUEST`] even cross-site.
pub(super) fn query_of_pushed(parameters: &[(String, String)]) -> Option<String> {
    let counts = parameters.iter().filter(|(name, _)| name == "client_id" || name == "request_uri");
    matches!(Sent::parse(parameters), Ok(Sent::Pushed(_)))
        .then(|| Serializer::new(String::new()).extend_pairs(counts).finish())
}
