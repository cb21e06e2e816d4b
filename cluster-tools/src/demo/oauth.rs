//! The demo's OAuth requests over HTTPS. None of these functions retries.

use std::io;
use std::time::{Duration, Instant};

use reqwest::{Response, StatusCode};
use serde_json::Value;

use super::error::DemoError;
use super::node::{DemoNode, RESPONSE_TIMEOUT};
use super::steps::DemoCredentials;

/// The scope of the tokens that the demo requests.
pub(super) const SCOPE: &str = "storage.read:/demo";

/// The content of a response, and how long the request took.
pub(super) struct TimedResponse<T> {
    pub(super) value: T,
    pub(super) elapsed: Duration,
}

/// The outcome of a revocation request.
pub(super) enum RevocationOutcome {
    /// The revocation is durable.
    Acknowledged,
    /// The revocation may or may not have happened.
    Unknown(String),
}

/// Formats a request error with its chain of causes, which reqwest does not print. Includes no part of the request
/// except its URL.
pub(super) fn format_error_chain(error: &reqwest::Error) -> String {
    let mut text = error.to_string();
    let mut source = std::error::Error::source(error);
    while let Some(cause) = source {
        text.push_str(": ");
        text.push_str(&cause.to_string());
        source = cause.source();
    }
    text
}

/// Describes a response without including anything that may be secret.
pub(super) fn describe_response(status: StatusCode, body: &[u8]) -> String {
    let body: Value = serde_json::from_slice(body).unwrap_or_default();
    let body_field = |name: &str| body.get(name).and_then(Value::as_str).map(str::to_owned);
    match (body_field("error"), body_field("error_description")) {
        (Some(error), Some(description)) => format!("{} {error}: {description}", status.as_u16()),
        (Some(error), None) => format!("{} {error}", status.as_u16()),
        _ => status.to_string(),
    }
}

async fn post_form(
    node: &DemoNode,
    credentials: &DemoCredentials,
    path: &'static str,
    form: &[(&str, &str)],
) -> Result<Response, DemoError> {
    let request = node.client.post(format!("{}{path}", node.url));
    let request = request.basic_auth(&credentials.client_id, Some(&credentials.secret)).form(form);
    request.send().await.map_err(|error| no_response_error(node, path, &error))
}

/// Builds the error for a request that got no response.
pub(super) fn no_response_error(node: &DemoNode, request_label: &'static str, error: &reqwest::Error) -> DemoError {
    let reason = if error.is_timeout() {
        format!("no response within {} s", RESPONSE_TIMEOUT.as_secs())
    } else if is_connection_closed(error) {
        "the node closed the connection without a response".to_owned()
    } else {
        format_error_chain(error)
    };
    DemoError::NoResponse { number: node.number, request: request_label, reason }
}

/// Returns whether the peer closed the connection.
fn is_connection_closed(error: &reqwest::Error) -> bool {
    let mut causes = std::iter::successors(std::error::Error::source(error), |cause| cause.source());
    causes.any(|cause| {
        let closed_kinds = [io::ErrorKind::ConnectionReset, io::ErrorKind::BrokenPipe, io::ErrorKind::UnexpectedEof];
        let closed_by_os = cause.downcast_ref::<io::Error>().is_some_and(|error| closed_kinds.contains(&error.kind()));
        closed_by_os || cause.downcast_ref::<hyper::Error>().is_some_and(hyper::Error::is_incomplete_message)
    })
}

/// Reads the JSON body of a 200 response. Any other status is an error.
async fn read_json(node: &DemoNode, request_label: &'static str, response: Response) -> Result<Value, DemoError> {
    let status = response.status();
    let body = response.bytes().await.map_err(|error| no_response_error(node, request_label, &error))?;
    let unexpected_response =
        |detail: String| DemoError::UnexpectedResponse { number: node.number, request: request_label, detail };
    if status != StatusCode::OK {
        return Err(unexpected_response(describe_response(status, &body)));
    }
    serde_json::from_slice(&body).map_err(|_| unexpected_response("200 without a JSON body".to_owned()))
}

/// An access token issued to a client.
pub(super) struct IssuedToken {
    pub(super) token: String,
    /// The token's lifetime in seconds.
    pub(super) lifetime_seconds: u64,
}

/// Requests a token with the demo's scope.
pub(super) async fn request_token(
    node: &DemoNode,
    credentials: &DemoCredentials,
) -> Result<TimedResponse<String>, DemoError> {
    let TimedResponse { value, elapsed } = request_token_for_scope(node, credentials, SCOPE).await?;
    Ok(TimedResponse { value: value.token, elapsed })
}

/// Requests a token with exactly this scope.
pub(super) async fn request_token_for_scope(
    node: &DemoNode,
    credentials: &DemoCredentials,
    scope: &str,
) -> Result<TimedResponse<IssuedToken>, DemoError> {
    const PATH: &str = "/token";
    let started = Instant::now();
    let fields = [("grant_type", "client_credentials"), ("scope", scope)];
    let response = read_json(node, PATH, post_form(node, credentials, PATH, &fields).await?).await?;
    let elapsed = started.elapsed();
    let text_field = |name: &str| response.get(name).and_then(Value::as_str);
    let lifetime = response.get("expires_in").and_then(Value::as_u64);
    match (text_field("access_token"), text_field("token_type"), text_field("scope"), lifetime) {
        (Some(token), Some("Bearer"), Some(granted), Some(lifetime)) if granted == scope => {
            Ok(TimedResponse { value: IssuedToken { token: token.to_owned(), lifetime_seconds: lifetime }, elapsed })
        }
        _ => Err(DemoError::UnexpectedResponse {
            number: node.number,
            request: PATH,
            detail: "200 without a bearer token for the requested scope".to_owned(),
        }),
    }
}

/// Introspects a token on a node.
pub(super) async fn introspect(
    node: &DemoNode,
    credentials: &DemoCredentials,
    token: &str,
) -> Result<TimedResponse<Value>, DemoError> {
    const PATH: &str = "/introspect";
    let started = Instant::now();
    let value = read_json(node, PATH, post_form(node, credentials, PATH, &[("token", token)]).await?).await?;
    Ok(TimedResponse { value, elapsed: started.elapsed() })
}

/// Checks whether a token of the credentials' client is active.
pub(super) async fn check_active(
    node: &DemoNode,
    credentials: &DemoCredentials,
    token: &str,
) -> Result<TimedResponse<bool>, DemoError> {
    const PATH: &str = "/introspect";
    let TimedResponse { value: response, elapsed } = introspect(node, credentials, token).await?;
    let unexpected_response =
        |detail: &str| DemoError::UnexpectedResponse { number: node.number, request: PATH, detail: detail.to_owned() };
    match response.get("active") {
        Some(Value::Bool(true)) => {
            let client = response.get("client_id").and_then(Value::as_str);
            if client == Some(&credentials.client_id) {
                Ok(TimedResponse { value: true, elapsed })
            } else {
                Err(unexpected_response("200, but for another client"))
            }
        }
        Some(Value::Bool(false)) if response.as_object().is_some_and(|object| object.len() == 1) => {
            Ok(TimedResponse { value: false, elapsed })
        }
        Some(Value::Bool(false)) => {
            Err(unexpected_response("200 and inactive, but with further details about the token"))
        }
        _ => Err(unexpected_response("200 without a boolean active field")),
    }
}

/// Revokes a token, which is a durable write.
pub(super) async fn revoke(
    node: &DemoNode,
    credentials: &DemoCredentials,
    token: &str,
) -> Result<TimedResponse<RevocationOutcome>, DemoError> {
    const PATH: &str = "/revoke";
    let started = Instant::now();
    let response = match post_form(node, credentials, PATH, &[("token", token)]).await {
        Ok(response) => response,
        Err(error) => {
            return Ok(TimedResponse {
                value: RevocationOutcome::Unknown(error.to_string()),
                elapsed: started.elapsed(),
            });
        }
    };
    let status = response.status();
    let body = response.bytes().await.unwrap_or_default();
    let elapsed = started.elapsed();
    match status {
        StatusCode::OK => Ok(TimedResponse { value: RevocationOutcome::Acknowledged, elapsed }),
        StatusCode::SERVICE_UNAVAILABLE => {
            Ok(TimedResponse { value: RevocationOutcome::Unknown(describe_response(status, &body)), elapsed })
        }
        _ => Err(DemoError::UnexpectedResponse {
            number: node.number,
            request: PATH,
            detail: describe_response(status, &body),
        }),
    }
}

/// Fetches a public JSON document.
pub(super) async fn fetch_document(node: &DemoNode, path: &'static str) -> Result<TimedResponse<Value>, DemoError> {
    let started = Instant::now();
    let response = node.client.get(format!("{}{path}", node.url)).send().await;
    let response = response.map_err(|error| no_response_error(node, path, &error))?;
    let value = read_json(node, path, response).await?;
    Ok(TimedResponse { value, elapsed: started.elapsed() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn response_is_described_without_its_secrets() {
        let body =
            br#"{"error":"invalid_client","error_description":"Bad client credentials","access_token":"s3cret"}"#;
        let text = describe_response(StatusCode::UNAUTHORIZED, body);
        assert_eq!(text, "401 invalid_client: Bad client credentials");
        assert_eq!(describe_response(StatusCode::OK, b"s3cret"), "200 OK");
    }
}
