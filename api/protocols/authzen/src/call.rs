//! Authenticates and parses a client's AuthZEN request.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::{HeaderName, HeaderValue, StatusCode};
use raft_store_core::StoreRequest;
use serde::de::DeserializeOwned;
use serde_json::Value;
use woad_authorization::policy::DecisionClient;
use woad_http::{
    BearerCall, BodyError, ErrorFormat, HttpRequestError, IncomingRequest, Problem, Rejection, RequirementKind,
    RouteRequirement, Services, TokenLocation, json,
};

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
/// The maximum length of a request ID that is echoed back, in bytes.
const MAX_REQUEST_ID_BYTES: usize = 256;

/// A request authenticated with a client's own token (client credentials grant).
pub(crate) struct AccessCall<B> {
    pub(crate) requester: DecisionClient,
    /// The client's maximum staleness, if the token was verified in older state. Otherwise it was verified after a
    /// `ReadIndex`, so all later reads on this node include every change that was acknowledged before the request
    /// arrived.
    pub(crate) max_staleness: Option<Duration>,
    pub(crate) request: StoreRequest,
    /// The realm's support URL or email address; empty if it has none.
    pub(crate) support_contact: String,
    pub(crate) body: B,
    pub(crate) request_id_echo: RequestIdEcho,
}

/// An [`AccessCall`] for decisions, which may use state within the client's maximum staleness. Searches never do.
pub(crate) struct DecisionCall<B>(pub(crate) AccessCall<B>);

/// The caller's `X-Request-ID`, to be echoed in the response.
#[derive(Clone)]
pub(crate) struct RequestIdEcho(Option<HeaderValue>);

impl RequestIdEcho {
    fn from_request(incoming: &IncomingRequest) -> Self {
        Self(incoming.parts.headers.get(REQUEST_ID).filter(|id| id.len() <= MAX_REQUEST_ID_BYTES).cloned())
    }

    fn reject(&self, rejection: Rejection) -> Rejection {
        self.apply(rejection.into_response()).into()
    }

    fn apply(&self, mut response: Response) -> Response {
        response.headers_mut().extend(self.0.clone().map(|id| (REQUEST_ID, id)));
        response
    }

    pub(crate) fn respond(&self, result: Result<Value, Problem>) -> Response {
        self.apply(result.map(Json).into_response())
    }
}

pub(crate) fn bad_request(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::BAD_REQUEST, detail)
}

/// Reads the body of a request that was authenticated in state of the given age.
async fn extract<B: DeserializeOwned>(
    call: BearerCall,
    age: Duration,
    echo: RequestIdEcho,
) -> Result<AccessCall<B>, Rejection> {
    let BearerCall { mut incoming, realm, bearer, .. } = call;
    let max_staleness = (!age.is_zero()).then(|| bearer.client.row.max_staleness());
    let wrong_token = || {
        Problem::new(
            StatusCode::FORBIDDEN,
            "The access token must be the client's own: use the client credentials grant",
        )
    };
    let requester = DecisionClient::new(&bearer.token, Arc::clone(&bearer.client)).ok_or_else(wrong_token)?;
    let bytes = incoming.read_json_bytes().await.map_err(|error| match error {
        // The working group's certification scenario expects 400, not 415.
        BodyError::Rejected(HttpRequestError::UnsupportedMediaType) => {
            bad_request("Content-Type must be application/json").into()
        }
        BodyError::Rejected(rejection) => Rejection::from(rejection.respond(ErrorFormat::Problem)),
        other => bad_request(other.to_string()).into(),
    })?;
    let body = json::parse(&bytes).map_err(|error| bad_request(error.to_string()))?;
    let contact = if realm.row.support_url.is_empty() { &realm.row.support_mail } else { &realm.row.support_url };
    Ok(AccessCall {
        requester,
        max_staleness,
        request: incoming.context.store_request(),
        support_contact: contact.clone(),
        body,
        request_id_echo: echo,
    })
}

impl<B: DeserializeOwned + Send> RouteRequirement<Services> for AccessCall<B> {
    const KIND: RequirementKind = RequirementKind::AccessToken;

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let echo = RequestIdEcho::from_request(&incoming);
        let call = BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Problem).await;
        let call = call.map_err(|rejection| echo.reject(rejection))?;
        extract(call, Duration::ZERO, echo.clone()).await.map_err(|rejection| echo.reject(rejection))
    }
}

impl<B: DeserializeOwned + Send> RouteRequirement<Services> for DecisionCall<B> {
    const KIND: RequirementKind = RequirementKind::AccessToken;

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let echo = RequestIdEcho::from_request(&incoming);
        let call = BearerCall::authenticate_with_staleness(services, incoming, ErrorFormat::Problem).await;
        let (call, age) = call.map_err(|rejection| echo.reject(rejection))?;
        extract(call, age, echo.clone()).await.map(Self).map_err(|rejection| echo.reject(rejection))
    }
}
