//! A web server on loopback that serves documents provided by the test.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Result;
use bytes::Bytes;
use http::{Request, Response};
use http_body_util::Full;
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

use crate::ca::TestCa;

/// An HTTPS server for static documents. It runs until it is dropped.
pub struct DocumentServer {
    origin: String,
    documents: Arc<Mutex<BTreeMap<String, Bytes>>>,
    _task: AbortOnDropHandle<()>,
}

impl DocumentServer {
    /// Starts a server without documents, with a certificate from the given CA.
    ///
    /// # Errors
    /// When the listener cannot be bound.
    pub async fn start(ca: &TestCa) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let tls = ca.acceptor()?;
        let origin = format!("https://{}", listener.local_addr()?);
        let documents = Arc::<Mutex<BTreeMap<String, Bytes>>>::default();
        let shared_documents = Arc::clone(&documents);
        let service = hyper::service::service_fn(move |request: Request<Incoming>| {
            let path = request.uri().path_and_query().map_or("", |path| path.as_str());
            let document = shared_documents.lock().unwrap_or_else(PoisonError::into_inner).get(path).cloned();
            let status = if document.is_some() { 200 } else { 404 };
            std::future::ready(Response::builder().status(status).body(Full::new(document.unwrap_or_default())))
        });
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let tls = tls.clone();
                let service = service.clone();
                tokio::spawn(async move {
                    let stream = TokioIo::new(tls.accept(stream).await?);
                    anyhow::Ok(hyper::server::conn::http1::Builder::new().serve_connection(stream, service).await?)
                });
            }
        });
        Ok(Self { origin, documents, _task: AbortOnDropHandle::new(task) })
    }

    /// Stops serving the document at a path.
    pub fn remove(&self, path: &str) {
        self.documents.lock().unwrap_or_else(PoisonError::into_inner).remove(path);
    }

    /// Serves a document at a path, which may include a query, and returns its URL.
    pub fn put(&self, path: &str, document: String) -> String {
        self.documents.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned(), document.into());
        format!("{}{path}", self.origin)
    }
}
