//! A request as passed to a `RouteRequirement`, with methods to read its parameters and body.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{FromRequestParts, RawPathParams, Request};
use axum::response::{IntoResponse, Response};
use http::request::Parts;
use serde::de::DeserializeOwned;

use crate::body;
use crate::context::{Peer, RequestContext};
use crate::error::HttpRequestError;
use crate::form::{Form, FormError};
use crate::json::JsonError;
use crate::limits::{MAX_FORM_BYTES, MAX_JSON_BYTES, MAX_UPLOAD_BYTES};
use crate::load_shedding::RequestPermit;
use crate::media_type::MediaType;
use crate::multipart;

/// The response to a request that is not passed to its handler.
#[derive(Debug)]
pub struct Rejection(Box<Response>);

impl<R: IntoResponse> From<R> for Rejection {
    fn from(response: R) -> Self {
        Self(Box::new(response.into_response()))
    }
}

impl Rejection {
    /// Returns the response.
    #[must_use]
    pub fn into_response(self) -> Response {
        *self.0
    }
}

/// An error from reading a request body.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BodyError {
    /// The body was rejected for its type, encoding or size, or could not be received.
    #[error(transparent)]
    Rejected(#[from] HttpRequestError),
    /// The body is not a valid form.
    #[error(transparent)]
    Form(#[from] FormError),
    /// The body is not the expected JSON.
    #[error(transparent)]
    Json(#[from] JsonError),
}

/// A request and its context.
pub struct IncomingRequest {
    /// The request context.
    pub context: RequestContext,
    /// The method, URI and headers.
    pub parts: Parts,
    body: Body,
    permit: Option<Arc<RequestPermit>>,
}

impl IncomingRequest {
    pub(crate) fn new(request: Request) -> Self {
        let (mut parts, body) = request.into_parts();
        let context = parts.extensions.remove::<RequestContext>();
        let context = context.unwrap_or_else(|| RequestContext::new(Peer::Unknown));
        let permit = parts.extensions.remove::<Arc<RequestPermit>>();
        Self { context, parts, body, permit }
    }

    /// Returns whether the request has a body. If the handler needs none, it stays unread.
    #[must_use]
    pub fn has_body(&self) -> bool {
        !hyper::body::Body::is_end_stream(&self.body)
    }

    /// Deserializes the decoded path parameters by name. Parameters that `P` does not have are still validated.
    ///
    /// # Errors
    /// [`HttpRequestError::InvalidPath`] when a parameter is empty, is not UTF-8 or contains a control character.
    /// [`HttpRequestError::Internal`] when the route lacks a parameter that `P` requires.
    pub async fn path<P: DeserializeOwned>(&mut self) -> Result<P, HttpRequestError> {
        let params =
            RawPathParams::from_request_parts(&mut self.parts, &()).await.map_err(|_| HttpRequestError::InvalidPath)?;
        let is_valid = params.iter().all(|(_, value)| !value.is_empty() && !value.chars().any(char::is_control));
        if is_valid { deserialize_path(params.iter()) } else { Err(HttpRequestError::InvalidPath) }
    }

    /// Parses the query parameters.
    ///
    /// # Errors
    /// See [`FormError`].
    pub fn query(&self) -> Result<Form, FormError> {
        Form::parse(self.parts.uri.query().unwrap_or_default().as_bytes())
    }

    /// Reads the body as a form.
    ///
    /// # Errors
    /// See [`BodyError`].
    pub async fn read_form(&mut self) -> Result<Form, BodyError> {
        Ok(Form::parse(&self.read_bytes(MediaType::Form, MAX_FORM_BYTES).await?)?)
    }

    /// Reads the body as a form that may contain long text and files. Each file is returned with its field name.
    ///
    /// # Errors
    /// See [`BodyError`].
    pub async fn read_upload(&mut self) -> Result<(Form, Vec<(String, bytes::Bytes)>), BodyError> {
        if MediaType::Multipart.check(&self.parts.headers).is_err() {
            return Ok((Form::parse(&self.read_bytes(MediaType::Form, MAX_UPLOAD_BYTES).await?)?, Vec::new()));
        }
        let body = self.read_bytes(MediaType::Multipart, MAX_UPLOAD_BYTES).await?;
        Ok(multipart::parse_with_files(&self.parts.headers, body).await?)
    }

    /// Reads the raw body. `Content-Type` must match this media type.
    ///
    /// # Errors
    /// See [`HttpRequestError`].
    pub async fn read_bytes(&mut self, media: MediaType, limit: usize) -> Result<bytes::Bytes, HttpRequestError> {
        media.check(&self.parts.headers)?;
        body::read(&self.parts.headers, std::mem::take(&mut self.body), limit, self.permit.as_deref()).await
    }

    /// Reads the raw bytes of a JSON body, for hashing and for parsing with [`json::parse`](crate::json::parse).
    ///
    /// # Errors
    /// See [`BodyError`].
    pub async fn read_json_bytes(&mut self) -> Result<bytes::Bytes, BodyError> {
        Ok(self.read_bytes(MediaType::Json, MAX_JSON_BYTES).await?)
    }
}

/// Deserializes a path type from the names and values of the parameters.
pub(crate) fn deserialize_path<'a, P: DeserializeOwned>(
    params: impl Iterator<Item = (&'a str, &'a str)>,
) -> Result<P, HttpRequestError> {
    let fields = params.map(|(name, value)| (name.to_owned(), serde_json::Value::from(value))).collect();
    serde_json::from_value(serde_json::Value::Object(fields)).map_err(|_| HttpRequestError::Internal)
}
