//! Reads a request body within size and time limits.

use std::time::Duration;

use axum::body::Body;
use bytes::{Bytes, BytesMut};
use http::HeaderMap;
use http::header::CONTENT_LENGTH;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use tokio::time::{Instant, timeout_at};

use crate::error::HttpRequestError;
use crate::limits::{BODY_GRACE, BODY_TIMEOUT, MIN_BODY_RATE};
use crate::load_shedding::RequestPermit;

/// Reads the whole body. If `Content-Length` exceeds the limit, the request is rejected before any of the body is read,
/// so that a client waiting for `100 Continue` never sends it.
///
/// The bytes read are charged to `permit`.
///
/// # Errors
/// [`HttpRequestError::BodyTooLarge`], [`HttpRequestError::BodyIncomplete`], [`HttpRequestError::Busy`].
pub async fn read(
    headers: &HeaderMap,
    body: Body,
    limit: usize,
    permit: Option<&RequestPermit>,
) -> Result<Bytes, HttpRequestError> {
    let content_length = headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok());
    if content_length.and_then(|text| text.parse::<u64>().ok()).is_some_and(|length| length > limit as u64) {
        return Err(HttpRequestError::BodyTooLarge);
    }
    let start = Instant::now();
    let mut body = Limited::new(body, limit);
    let mut read = BytesMut::new();
    loop {
        match timeout_at(start + time_budget(read.len()), body.frame()).await {
            Ok(None) => return Ok(read.freeze()),
            Ok(Some(Ok(frame))) => {
                if let Some(data) = frame.data_ref() {
                    permit.map_or(Ok(()), |permit| permit.reserve(data.len())).map_err(|_| HttpRequestError::Busy)?;
                    read.extend_from_slice(data);
                }
            }
            Ok(Some(Err(error))) if error.is::<LengthLimitError>() => return Err(HttpRequestError::BodyTooLarge),
            Ok(Some(Err(_))) | Err(_) => return Err(HttpRequestError::BodyIncomplete),
        }
    }
}

/// Returns how long a body may take in total, given the number of bytes received so far.
fn time_budget(received: usize) -> Duration {
    let earned = u64::try_from(received).unwrap_or(u64::MAX).saturating_mul(1000) / MIN_BODY_RATE;
    BODY_GRACE.saturating_add(Duration::from_millis(earned)).min(BODY_TIMEOUT)
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;

    #[tokio::test]
    async fn limit_applies_with_and_without_content_length() {
        let mut headers = HeaderMap::new();
        assert_eq!(read(&headers, Body::from("12345"), 5, None).await, Ok(Bytes::from_static(b"12345")));
        assert_eq!(read(&headers, Body::from("123456"), 5, None).await, Err(HttpRequestError::BodyTooLarge));
        headers.insert(CONTENT_LENGTH, HeaderValue::from_static("6"));
        assert_eq!(read(&headers, Body::empty(), 5, None).await, Err(HttpRequestError::BodyTooLarge));
    }

    #[test]
    fn slow_body_gets_a_limited_time_budget() {
        let rate = usize::try_from(MIN_BODY_RATE).unwrap();
        assert_eq!(time_budget(0), BODY_GRACE);
        assert_eq!(time_budget(1), BODY_GRACE);
        assert_eq!(time_budget(10 * rate), BODY_GRACE + Duration::from_secs(10));
        assert_eq!(time_budget(usize::MAX), BODY_TIMEOUT);
    }

    #[tokio::test]
    async fn truncated_body_is_rejected() {
        struct BrokenBody;
        impl hyper::body::Body for BrokenBody {
            type Data = Bytes;
            type Error = std::io::Error;
            fn poll_frame(
                self: std::pin::Pin<&mut Self>,
                _: &mut std::task::Context<'_>,
            ) -> std::task::Poll<Option<Result<hyper::body::Frame<Bytes>, std::io::Error>>> {
                std::task::Poll::Ready(Some(Err(std::io::ErrorKind::ConnectionReset.into())))
            }
        }
        assert_eq!(
            read(&HeaderMap::new(), Body::new(BrokenBody), 5, None).await,
            Err(HttpRequestError::BodyIncomplete)
        );
    }
}
