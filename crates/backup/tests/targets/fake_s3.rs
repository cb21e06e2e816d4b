//! A minimal S3-compatible object store with fault injection.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, Query, State};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};

/// The number of objects per listing page, as in S3.
const PAGE_SIZE: usize = 1000;

/// An injected fault: returns the response to a request for an object, or for the listing if the name is empty. `None`
/// means that the request is handled normally.
pub(crate) type InjectedFault = fn(&Method, &str, &HeaderMap) -> Option<Response>;

#[derive(Clone)]
pub(crate) struct FakeS3 {
    pub(crate) objects: Arc<Mutex<BTreeMap<String, Bytes>>>,
    pub(crate) fault: Arc<Mutex<Option<InjectedFault>>>,
    pub(crate) address: SocketAddr,
}

impl FakeS3 {
    /// Serves the bucket `woad` on an ephemeral port until the runtime shuts down.
    pub(crate) async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let store = Self { objects: Arc::default(), fault: Arc::default(), address };
        let router =
            Router::new().fallback(handle_request).layer(DefaultBodyLimit::disable()).with_state(store.clone());
        tokio::spawn(async move { axum::serve(listener, router).await });
        store
    }

    /// Sets or clears the injected fault.
    pub(crate) fn set_fault(&self, error: Option<InjectedFault>) {
        *self.fault.lock().unwrap() = error;
    }

    fn list(&self, query: &BTreeMap<String, String>) -> String {
        let parameter = |name| query.get(name).map_or_default(String::as_str);
        let prefix = parameter("prefix");
        let after = parameter("continuation-token");
        let objects = self.objects.lock().unwrap();
        let mut matching = objects.iter().filter(|(key, _)| key.starts_with(prefix) && key.as_str() > after);
        let page: Vec<_> = matching.by_ref().take(PAGE_SIZE).collect();
        let contents = page.iter().map(|(key, bytes)| {
            let size = bytes.len();
            let time = "2026-12-18T10:00:04.000Z";
            format!("<Contents><Key>{key}</Key><Size>{size}</Size><LastModified>{time}</LastModified></Contents>")
        });
        let contents: String = contents.collect();
        let truncation_xml = matching.next().and_then(|_| page.last()).map(|(key, _)| {
            format!("<IsTruncated>true</IsTruncated><NextContinuationToken>{key}</NextContinuationToken>")
        });
        format!("<ListBucketResult>{contents}{}</ListBucketResult>", truncation_xml.unwrap_or_default())
    }
}

/// Builds an S3 error response.
pub(crate) fn error_response(status: StatusCode, code: &str) -> Response {
    (status, format!("<Error><Code>{code}</Code><Message>s3cret</Message></Error>")).into_response()
}

async fn handle_request(
    State(store): State<FakeS3>,
    method: Method,
    uri: Uri,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let Some(key) = uri.path().strip_prefix("/woad") else {
        return error_response(StatusCode::NOT_FOUND, "NoSuchBucket");
    };
    let key = key.trim_start_matches('/').to_owned();
    let error = *store.fault.lock().unwrap();
    if let Some(response) = error.and_then(|error| error(&method, &key, &headers)) {
        return response;
    }
    match method {
        Method::GET if key.is_empty() => store.list(&query).into_response(),
        Method::GET => match store.objects.lock().unwrap().get(&key) {
            Some(bytes) => {
                let headers = [("last-modified", "Fri, 18 Dec 2026 10:00:04 GMT"), ("etag", "\"x\"")];
                (headers, bytes.clone()).into_response()
            }
            None => error_response(StatusCode::NOT_FOUND, "NoSuchKey"),
        },
        Method::PUT => {
            store.objects.lock().unwrap().insert(key, body);
            [("etag", "\"x\"")].into_response()
        }
        Method::DELETE => {
            store.objects.lock().unwrap().remove(&key);
            StatusCode::NO_CONTENT.into_response()
        }
        _ => error_response(StatusCode::METHOD_NOT_ALLOWED, "MethodNotAllowed"),
    }
}
