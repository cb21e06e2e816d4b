//! An HTTPS endpoint that accepts and discards the events of the demo's webhook.

use std::io;
use std::net::Ipv4Addr;
use std::sync::Arc;

use http::{Request, Response};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use super::certificates::DemoCa;
use super::error::DemoError;

/// The only local address to which the demo's nodes may send requests.
pub(super) const ADDRESS: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 4);

/// Starts the endpoint, which runs until the demo exits, and returns its URL.
pub(super) async fn start(ca: &DemoCa) -> Result<String, DemoError> {
    let pem = ca.issue_node_certificate(ADDRESS)?;
    let certificate = CertificateDer::from_pem_slice(pem.certificate.as_bytes()).map_err(io::Error::other)?;
    let key = PrivateKeyDer::from_pem_slice(pem.key.as_bytes()).map_err(io::Error::other)?;
    let config = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(vec![certificate], key))
        .map_err(io::Error::other)?;
    let acceptor = TlsAcceptor::from(Arc::new(config));
    let listener = TcpListener::bind((ADDRESS, 0)).await?;
    let url = format!("https://{}/accounts", listener.local_addr()?);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            // A failed connection appears in the webhook's list of deliveries.
            tokio::spawn(serve_connection(acceptor.clone(), stream));
        }
    });
    Ok(url)
}

async fn serve_connection(acceptor: TlsAcceptor, stream: TcpStream) -> io::Result<()> {
    let stream = TokioIo::new(acceptor.accept(stream).await?);
    http1::Builder::new().serve_connection(stream, service_fn(accept_event)).await.map_err(io::Error::other)
}

async fn accept_event(mut request: Request<Incoming>) -> hyper::Result<Response<String>> {
    while request.body_mut().frame().await.transpose()?.is_some() {}
    Ok(Response::default())
}
