//! The HTTP client for an object store.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use bytes::Bytes;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpResponseBody, HttpService,
};
use reqwest::{Certificate, Client, Method, StatusCode};

use super::credentials::{CredentialsError, Settings};

const CONNECT: Duration = Duration::from_secs(10);

/// An HTTP client that also inspects successful responses, because S3 may return 200 with an error in the body.
#[derive(Clone, Debug)]
pub(super) struct Checked(Client);

impl Checked {
    pub(super) fn new(settings: &Settings) -> Result<Self, CredentialsError> {
        // This fails only if the process has already installed a provider.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let mut builder = Client::builder()
            .connect_timeout(CONNECT)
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
            let io = |error| CredentialsError::Io { path: path.clone(), error };
            let pem = std::fs::read(path).map_err(io)?;
            let roots = Certificate::from_pem_bundle(&pem).unwrap_or_default();
            if roots.is_empty() {
                return Err(io(std::io::Error::other("is set as ca_file but contains no certificate")));
            }
            builder = builder.tls_certs_merge(roots);
        }
        let failed =
            |error| CredentialsError::Setting { place: "TLS".to_owned(), what: super::bucket::innermost(&error) };
        builder.build().map(Self).map_err(failed)
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let listing = *request.method() == Method::GET
            && request.uri().query().is_some_and(|query| query.contains("list-type=2"));
        let reading = *request.method() == Method::GET || *request.method() == Method::HEAD;
        let response = self.0.call(request).await?;
        if !response.status().is_success() || (reading && !listing) {
            return Ok(response);
        }
        let (mut parts, body) = response.into_parts();
        let body = body.bytes().await?;
        if has(&body, b"<Error") || (listing && !has(&body, b"<ListBucketResult")) {
            // Report a server error, so that the request is retried like other server errors.
            parts.status = StatusCode::INTERNAL_SERVER_ERROR;
        } else if listing && has(&body, b"<IsTruncated>true") && !has(&body, b"<NextContinuationToken>") {
            return Err(HttpError::new(HttpErrorKind::Decode, std::io::Error::other("an object listing is truncated but has no continuation token")));
        }
        Ok(HttpResponse::from_parts(parts, HttpResponseBody::from(body)))
    }
}

fn has(body: &Bytes, what: &[u8]) -> bool {
    body.windows(what.len()).any(|window| window == what)
}

impl HttpService for Checked {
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

impl HttpConnector for Checked {
    fn connect(&self, _: &object_store::ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}
