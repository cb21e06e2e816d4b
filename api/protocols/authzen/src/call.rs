//! Authenticates and parses a client's AuthZEN request.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::{HeaderName, HeaderValue, StatusCode};
use raft_store_core::Request;
use serde::de::DeserializeOwned;
use serde_json::Value;
use woad_authorization::policy::Asker;
use woad_http::{
    Accepts, BearerCall, BodyError, Incoming, Problem, Rejection, Requirement, Requires, Services, Shape, json,
};

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
/// The maximum length of a request ID that is echoed back, in bytes.
const MAX_REQUEST_ID: usize = 256;

/// A request authenticated with a client's own token (client credentials grant). The token was verified after a
/// `ReadIndex`, so all later reads on this node include every change that was acknowledged before the request arrived.
pub(crate) struct AccessCall<B> {
    pub(crate) asker: Asker,
    pub(crate) request: Request,
    /// The realm's support URL or email address; empty if it has none.
    pub(crate) contact: String,
    pub(crate) body: B,
    pub(crate) echo: Echo,
}

/// The caller's `X-Request-ID`, to be echoed in the response.
#[derive(Clone)]
pub(crate) struct Echo(Option<HeaderValue>);

impl Echo {
    fn on(&self, mut response: Response) -> Response {
        response.headers_mut().extend(self.0.clone().map(|id| (REQUEST_ID, id)));
        response
    }

    pub(crate) fn answer(&self, answer: Result<Value, Problem>) -> Response {
        self.on(answer.map(Json).into_response())
    }
}

pub(crate) fn bad(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::BAD_REQUEST, detail)
}

async fn take<B: DeserializeOwned>(
    services: &Services,
    incoming: Incoming,
    echo: Echo,
) -> Result<AccessCall<B>, Rejection> {
    let BearerCall { mut incoming, realm, bearer, .. } =
        BearerCall::take(services, incoming, Accepts::Header, Shape::Problem).await?;
    let not_own = || {
        Problem::new(
            StatusCode::FORBIDDEN,
            "The access token must be the client's own: use the client credentials grant",
        )
    };
    let asker = Asker::new(&bearer.token, bearer.client).ok_or_else(not_own)?;
    let bytes = incoming.json_bytes().await.map_err(|error| match error {
        BodyError::Refused(refused) => Rejection::from(refused.respond(Shape::Problem)),
        other => bad(other.to_string()).into(),
    })?;
    let body = json::parse(&bytes).map_err(|error| bad(error.to_string()))?;
    let contact = if realm.row.support_url.is_empty() { realm.row.support_mail } else { realm.row.support_url };
    Ok(AccessCall { asker, request: incoming.context.request(), contact, body, echo })
}

impl<B: DeserializeOwned + Send> Requirement<Services> for AccessCall<B> {
    const REQUIRES: Requires = Requires::AccessToken;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        let echo = Echo(incoming.parts.headers.get(REQUEST_ID).filter(|id| id.len() <= MAX_REQUEST_ID).cloned());
        take(services, incoming, echo.clone()).await.map_err(|refused| echo.on(refused.into_response()).into())
    }
}
