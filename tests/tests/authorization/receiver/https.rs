//! The receiver's HTTPS server. It serves SCIM below `/scim`, and accepts events at any other path.

use anyhow::{Result, bail};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use bytes::Bytes;
use http::{Request, Response};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use woad_tests::TestCa;

use super::{Fault, Receiver};

/// Decodes JSON, or the claims of a Security Event Token.
fn decode_body(body: &[u8]) -> Option<Value> {
    let claims = || BASE64_URL_SAFE_NO_PAD.decode(body.split(|byte| *byte == b'.').nth(1)?).ok();
    serde_json::from_slice(body).ok().or_else(|| serde_json::from_slice(&claims()?).ok())
}

impl Receiver {
    /// Starts listening, and returns the server's origin.
    pub(crate) async fn serve_https(&self, ca: &TestCa) -> Result<String> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let origin = format!("https://{}", listener.local_addr()?);
        let (tls, receiver) = (ca.acceptor()?, self.clone());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (tls, receiver) = (tls.clone(), receiver.clone());
                tokio::spawn(async move {
                    let service = hyper::service::service_fn(|request| receiver.clone().respond(request));
                    let stream = TokioIo::new(tls.accept(stream).await?);
                    anyhow::Ok(hyper::server::conn::http1::Builder::new().serve_connection(stream, service).await?)
                });
            }
        });
        Ok(origin)
    }

    async fn respond(self, request: Request<Incoming>) -> Result<Response<Full<Bytes>>> {
        let (head, body) = request.into_parts();
        let body = decode_body(&body.collect().await?.to_bytes()).unwrap_or_default();
        let url = reqwest::Url::parse(&format!("https://receiver{}", head.uri))?;
        let kind = format!("{} {:?}", head.method, url.path().split('/').nth(2));
        let fault = self.state().receive(&kind, format!("{} {} {body}", head.method, url.path()));
        let (status, body) = match (fault, url.path().strip_prefix("/scim/")) {
            (Some(Fault::Hang), _) => std::future::pending().await,
            (Some(Fault::Throttle(seconds)), _) => {
                return Ok(Response::builder().status(429).header("retry-after", seconds).body(Full::default())?);
            }
            (Some(Fault::Reject(status, code)), _) => (status, json!({ "err": code, "detail": code })),
            (_, Some(path)) => {
                let filter = url.query_pairs().find(|(name, _)| name == "filter").unwrap_or_default().1;
                self.state().directory.handle(head.method.as_str(), path, &filter, body)
            }
            (_, None) => (202, json!({})),
        };
        if fault == Some(Fault::Drop) {
            bail!("the connection is dropped");
        }
        Ok(Response::builder().status(status).body(body.to_string().into())?)
    }
}
