//! The HTTP client for an object store.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use bytes::Bytes;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpResponseBody, HttpService,
};
use reqwest::{Certificate, Client, Method, StatusCode};

use super::credentials::{CredentialsError, S3Settings};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// An HTTP client that also inspects successful responses, because S3 may return 200 with an error in the body.
#[derive(Clone, Debug)]
pub(super) struct S3HttpClient(Client);

impl S3HttpClient {
    pub(super) fn new(settings: &S3Settings) -> Result<Self, CredentialsError> {
        // This fails only if the process has already installed a provider.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let mut builder = Client::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .redirect(reqwest::redirect::Policy::none())
            .retry(reqwest::retry::never());
        if let Some(endpoint) = &settings.endpoint {
            let host = endpoint.host_str().unwrap_or_default().trim_matches(['[', ']']);
            if host == "localhost" || host.parse().is_ok_and(|address: std::net::IpAddr| address.is_loopback()) {
                builder = builder.no_proxy();
            }
            if endpoint.scheme() == "http" {
                // Loading the system's CAs is slow, and plain HTTP does not need them.
                builder = builder.tls_certs_only([]);
            }
        }
        if let Some(path) = &settings.ca_file {
            let io_error = |error| CredentialsError::Io { path: path.clone(), error };
            let pem = std::fs::read(path).map_err(io_error)?;
            let roots = Certificate::from_pem_bundle(&pem).unwrap_or_default();
            if roots.is_empty() {
                return Err(io_error(std::io::Error::other("is set as ca_file but contains no certificate")));
            }
            builder = builder.tls_certs_merge(roots);
        }
        let to_error = |error| CredentialsError::InvalidSetting {
            location: "TLS".to_owned(),
            reason: super::bucket::describe_root_cause(&error),
        };
        builder.build().map(Self).map_err(to_error)
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let is_listing = *request.method() == Method::GET
            && request.uri().query().is_some_and(|query| query.contains("list-type=2"));
        let is_read = *request.method() == Method::GET || *request.method() == Method::HEAD;
        let response = self.0.call(request).await?;
        if !response.status().is_success() || (is_read && !is_listing) {
            return Ok(response);
        }
        let (mut parts, body) = response.into_parts();
        let body = body.bytes().await?;
        if contains_bytes(&body, b"<Error") || (is_listing && !contains_bytes(&body, b"<ListBucketResult")) {
            // Report a server error, so that the request is retried like other server errors.
            parts.status = StatusCode::INTERNAL_SERVER_ERROR;
        } else if is_listing
            && contains_bytes(&body, b"<IsTruncated>true")
            && !contains_bytes(&body, b"<NextContinuationToken>")
        {
            return Err(HttpError::new(
                HttpErrorKind::Decode,
                std::io::Error::other("an object listing is truncated but has no continuation token"),
            ));
        }
        Ok(HttpResponse::from_parts(parts, HttpResponseBody::from(body)))
    }
}

fn contains_bytes(body: &Bytes, needle: &[u8]) -> bool {
    body.windows(needle.len()).any(|window| window == needle)
}

impl HttpService for S3HttpClient {
    fn call<'a, 'b>(
        &'a self,
        request: HttpRequest,
    ) -> Pin<Box<dyn Future<Output = Result<HttpResponse, HttpError>> + Send + 'b>>
    where
        'a: 'b,
        Self: 'b,
    {
        Box::pin(self.send(request))
    }
}

impl HttpConnector for S3HttpClient {
    fn connect(&self, _: &object_store::ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}
