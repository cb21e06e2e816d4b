//! A request as a `Requirement` gets it, with the means to read its parameters and body.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{FromRequestParts, RawPathParams, Request};
use axum::response::{IntoResponse, Response};
use http::request::Parts;

use crate::body;
use crate::context::{Peer, RequestContext};
use crate::error::RequestRejected;
use crate::form::{Form, FormError};
use crate::json::JsonError;
use crate::limits::{MAX_FORM_BYTES, MAX_JSON_BYTES, MAX_UPLOAD_BYTES};
use crate::load::Admitted;
use crate::media::Media;
use crate::multipart;

/// The answer to a request that is not passed to its handler.
#[derive(Debug)]
pub struct Rejection(Box<Response>);

impl<R: IntoResponse> From<R> for Rejection {
    fn from(response: R) -> Self {
        Self(Box::new(response.into_response()))
    }
}

impl Rejection {
    /// The answer.
    #[must_use]
    pub fn into_response(self) -> Response {
        *self.0
    }
}

/// Why a body could not be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BodyError {
    /// It was refused for its type, encoding or size, or could not be received.
    #[error(transparent)]
    Refused(#[from] RequestRejected),
    /// It is not a valid form.
    #[error(transparent)]
    Form(#[from] FormError),
    /// It is not the JSON that is expected.
    #[error(transparent)]
    Json(#[from] JsonError),
}

/// A request and its context.
pub struct Incoming {
    /// Its context.
    pub context: RequestContext,
    /// Its method, URI and headers.
    pub parts: Parts,
    body: Body,
    admitted: Option<Arc<Admitted>>,
}

impl Incoming {
    pub(crate) fn new(request: Request) -> Self {
        let (mut parts, body) = request.into_parts();
        let context = parts.extensions.remove::<RequestContext>();
        let context = context.unwrap_or_else(|| RequestContext::new(Peer::Unknown));
        let admitted = parts.extensions.remove::<Arc<Admitted>>();
        Self { context, parts, body, admitted }
    }

    /// Whether there is a body. If the handler needs none, it stays unread.
    #[must_use]
    pub fn has_body(&self) -> bool {
        !hyper::body::Body::is_end_stream(&self.body)
    }

    /// The parameters of the path, decoded, in their order.
    ///
    /// # Errors
    /// [`RequestRejected::Path`] when one is empty, is not UTF-8 or holds a control character.
    pub async fn path_parameters(&mut self) -> Result<Vec<String>, RequestRejected> {
        let params =
            RawPathParams::from_request_parts(&mut self.parts, &()).await.map_err(|_| RequestRejected::Path)?;
        let values: Vec<String> = params.iter().map(|(_, value)| value.to_owned()).collect();
        let clean = values.iter().all(|value| !value.is_empty() && !value.chars().any(char::is_control));
        if clean { Ok(values) } else { Err(RequestRejected::Path) }
    }

    /// The query's parameters.
    ///
    /// # Errors
    /// See [`FormError`].
    pub fn query(&self) -> Result<Form, FormError> {
        Form::parse(self.parts.uri.query().unwrap_or_default().as_bytes())
    }

    /// The body as a form.
    ///
    /// # Errors
    /// See [`BodyError`].
    pub async fn form(&mut self) -> Result<Form, BodyError> {
        Ok(Form::parse(&self.bytes(Media::Form, MAX_FORM_BYTES).await?)?)
    }

    /// The body as a form that may have long texts and files. Each file comes with its field's name.
    ///
    /// # Errors
    /// See [`BodyError`].
    pub async fn upload(&mut self) -> Result<(Form, Vec<(String, bytes::Bytes)>), BodyError> {
        if Media::Multipart.check(&self.parts.headers).is_err() {
            return Ok((Form::parse(&self.bytes(Media::Form, MAX_UPLOAD_BYTES).await?)?, Vec::new()));
        }
        let body = self.bytes(Media::Multipart, MAX_UPLOAD_BYTES).await?;
        Ok(multipart::with_files(&self.parts.headers, body).await?)
    }

    /// The body's bytes. `Content-Type` must name this media type.
    ///
    /// # Errors
    /// See [`RequestRejected`].
    pub async fn bytes(&mut self, media: Media, limit: usize) -> Result<bytes::Bytes, RequestRejected> {
        media.check(&self.parts.headers)?;
        body::read(&self.parts.headers, std::mem::take(&mut self.body), limit, self.admitted.as_deref()).await
    }

    /// The bytes of a JSON body, to be hashed and to be parsed with [`json::parse`](crate::json::parse).
    ///
    /// # Errors
    /// See [`BodyError`].
    pub async fn json_bytes(&mut self) -> Result<bytes::Bytes, BodyError> {
        Ok(self.bytes(Media::Json, MAX_JSON_BYTES).await?)
    }
}
