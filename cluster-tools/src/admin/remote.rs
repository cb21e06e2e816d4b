//! Transport to a node's operations listener, with the operator token, or to a realm's URL, with an access token.

use std::error::Error;
use std::fs::File;
use std::io;
use std::path::Path;
use std::time::Duration;

use futures::StreamExt as _;
use http::HeaderValue;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use reqwest::{Certificate, Client, RequestBuilder, Url};
use zeroize::Zeroizing;

use super::resolver::FailoverResolver;
use super::stream::StreamingResponse;
use super::{ApiCall, CONNECT_TIMEOUT, MAX_RESPONSE_BYTES, RESPONSE_TIMEOUT, RawResponse, TransportError, parse_age};
use crate::connection::ConnectionArgs;
use crate::error::{CliError, describe_io_error};

/// The environment variable that holds the token if no file is given.
const TOKEN_VARIABLE: &str = "WOAD_OPERATOR_TOKEN";
/// The maximum size of a token or CA file: twice that of a system's CA bundle. A larger file is the wrong file.
const MAX_FILE_BYTES: u64 = 1024 * 1024;

/// The URL of an operations listener or a realm, with the credentials to call it.
#[derive(Clone)]
pub(crate) struct RemoteTransport {
    base_url: Url,
    resolver: FailoverResolver,
    client: Client,
    token: Option<HeaderValue>,
    /// Whether `--ca-file` replaces the system's trusted CAs.
    has_custom_ca: bool,
}

impl RemoteTransport {
    /// Validates the URL and reads the token and CA files.
    pub(crate) fn new(url: &str, connection: &ConnectionArgs) -> Result<Self, CliError> {
        let transport = Self::without_token(url, connection.ca_file.as_deref())?;
        Ok(Self { token: Some(load_token_header(connection.token_file.as_deref())?), ..transport })
    }

    /// Validates the URL and reads the CA file.
    pub(super) fn without_token(url: &str, ca_file: Option<&Path>) -> Result<Self, CliError> {
        if !url.contains("://") {
            // The part before an @ may be a secret.
            let host = Some(url).filter(|url| !url.contains('@')).unwrap_or("HOST:PORT");
            return Err(CliError::Usage(format!("--url: the scheme is missing; write https://{host}")));
        }
        let base_url = Url::parse(url).map_err(|error| CliError::Usage(format!("--url: {error}")))?;
        let is_origin = base_url.path() == "/" && base_url.query().is_none() && base_url.fragment().is_none();
        if !is_origin || !base_url.username().is_empty() || base_url.password().is_some() {
            return Err(CliError::Usage("--url: only a scheme, host and port are allowed".to_owned()));
        }
        match base_url.scheme() {
            "https" => {}
            "http" if is_loopback(&base_url) => {}
            "http" => {
                let reason = "--url: the token would be sent unencrypted; use https or a tunnel";
                return Err(CliError::Usage(reason.to_owned()));
            }
            _ => return Err(CliError::Usage("--url: must be https, or http to a loopback address".to_owned())),
        }
        let resolver = FailoverResolver::default();
        let mut builder = Client::builder()
            .dns_resolver(resolver.clone())
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(RESPONSE_TIMEOUT)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .retry(reqwest::retry::never());
        if let Some(path) = ca_file {
            let pem = read_file(path)?;
            let roots = Certificate::from_pem_bundle(&pem).unwrap_or_default();
            if roots.is_empty() {
                return Err(CliError::Usage(format!("--ca-file: {} contains no certificate", path.display())));
            }
            builder = builder.tls_certs_only(roots);
        }
        let client = builder.build().map_err(|error| CliError::Usage(format!("--url: TLS: {error}")))?;
        Ok(Self { base_url, resolver, client, token: None, has_custom_ca: ca_file.is_some() })
    }

    /// Returns a transport that sends this token over the same connections.
    pub(super) fn with_token(&self, token: &str) -> Result<Self, CliError> {
        Ok(Self { token: Some(to_bearer_header(token.as_bytes())?), ..self.clone() })
    }

    /// Sends a request and streams the response, without an overall timeout.
    pub(super) async fn stream(&self, call: &ApiCall) -> Result<StreamingResponse, TransportError> {
        let response = self.execute(|| self.build_request(call), Duration::MAX).await?;
        let status = response.status().as_u16();
        let chunks = response.bytes_stream().map(|chunk| chunk.map_err(|error| error.to_string()));
        Ok(StreamingResponse { status, chunks: chunks.boxed() })
    }

    pub(super) async fn send(&self, call: &ApiCall) -> Result<RawResponse, TransportError> {
        let response = self.execute(|| self.build_request(call), call.timeout).await?;
        self.read_response(response).await
    }

    /// Posts a form, without a token.
    pub(super) async fn post_form(&self, path: &str, form: &[(&str, &str)]) -> Result<RawResponse, TransportError> {
        let url = format!("{}{path}", self.base_url());
        let response = self.execute(|| self.client.post(&url).form(form), RESPONSE_TIMEOUT).await?;
        self.read_response(response).await
    }

    async fn read_response(&self, response: reqwest::Response) -> Result<RawResponse, TransportError> {
        let status = response.status().as_u16();
        let age = parse_age(response.headers());
        let location = self.base_url();
        let read_error =
            |_| TransportError { target: location.clone(), reason: "no response".to_owned(), may_have_been_sent: true };
        let body = response.bytes().await.map_err(read_error)?;
        if body.len() > MAX_RESPONSE_BYTES {
            return Err(TransportError {
                target: location,
                reason: "the response is too large".to_owned(),
                may_have_been_sent: true,
            });
        }
        Ok(RawResponse { status, body, stale_age_seconds: age })
    }

    pub(super) fn base_url(&self) -> String {
        self.base_url.as_str().trim_end_matches('/').to_owned()
    }

    async fn execute(
        &self,
        build_request: impl Fn() -> RequestBuilder,
        timeout: Duration,
    ) -> Result<reqwest::Response, TransportError> {
        let location = self.base_url();
        let to_error = |error: &reqwest::Error| {
            let reason = if error.is_connect() { self.describe_connect_error(error) } else { "no response".to_owned() };
            TransportError {
                target: location.clone(),
                reason,
                may_have_been_sent: !error.is_connect() && !error.is_builder(),
            }
        };
        loop {
            match build_request().timeout(timeout).send().await {
                Err(error) if error.is_connect() && error.is_timeout() && self.resolver.mark_first_unresponsive() => {}
                sent => return sent.map_err(|error| to_error(&error)),
            }
        }
    }

    fn build_request(&self, call: &ApiCall) -> RequestBuilder {
        let url = format!("{}{}", self.base_url(), call.path);
        let mut request = self.client.request(call.method.clone(), url);
        if let Some(token) = &self.token {
            request = request.header(AUTHORIZATION, token.clone());
        }
        for (name, value) in call.headers() {
            request = request.header(name, value);
        }
        match &call.body {
            Some(body) => request.header(CONTENT_TYPE, "application/json").body(body.to_string()),
            None => request,
        }
    }

    /// Describes why the connection failed, and how to fix it.
    fn describe_connect_error(&self, error: &reqwest::Error) -> String {
        let causes = || std::iter::successors(error.source(), |cause| (**cause).source());
        let tls = causes().find_map(find_tls_error);
        let message = tls.map(|error| describe_tls_error(error, self.has_custom_ca)).or_else(|| {
            let io_error = causes().filter_map(|cause| cause.downcast_ref::<io::Error>()).last()?;
            Some(format!("cannot connect to the node: {}", describe_io_error(io_error)))
        });
        message.unwrap_or_else(|| "cannot connect to the node".to_owned())
    }
}

/// Finds the TLS error in a cause, where it may be wrapped in several I/O errors.
fn find_tls_error<'a>(cause: &'a (dyn Error + 'static)) -> Option<&'a rustls::Error> {
    let mut inner = cause;
    while let Some(io_error) = inner.downcast_ref::<io::Error>() {
        inner = io_error.get_ref()?;
    }
    inner.downcast_ref()
}

/// Describes what is wrong with the server's certificate or the handshake, and how to fix it.
fn describe_tls_error(error: &rustls::Error, has_custom_ca: bool) -> String {
    use rustls::{CertificateError, Error as Tls};
    match error {
        Tls::InvalidCertificate(CertificateError::UnknownIssuer) if has_custom_ca => {
            "the server certificate is not signed by the CA in --ca-file".to_owned()
        }
        Tls::InvalidCertificate(CertificateError::UnknownIssuer) => {
            "the server certificate is signed by a CA that this machine does not trust; pass the CA with --ca-file"
                .to_owned()
        }
        Tls::InvalidCertificate(CertificateError::Expired | CertificateError::ExpiredContext { .. }) => {
            "the server certificate has expired, or this machine's clock is wrong".to_owned()
        }
        Tls::InvalidCertificate(
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
        ) => "the server certificate is for another host name; use that name in --url".to_owned(),
        Tls::InvalidMessage(_) => {
            "the server does not use TLS; if this is the port of a tunnel, use http://".to_owned()
        }
        other => format!("TLS connection failed: {other}"),
    }
}

fn is_loopback(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse().is_ok_and(|address: std::net::IpAddr| address.is_loopback())
}

fn read_file(path: &Path) -> Result<Zeroizing<Vec<u8>>, CliError> {
    let bytes = File::open(path).and_then(|file| woad_text_file::read(file, MAX_FILE_BYTES));
    bytes.map_err(|source| CliError::File { path: path.to_owned(), source })
}

/// Loads the operator token as an `Authorization` header value. Errors never contain the token.
fn load_token_header(file: Option<&Path>) -> Result<HeaderValue, CliError> {
    let (location, bytes) = if let Some(path) = file {
        (path.display().to_string(), read_file(path)?)
    } else {
        let value = std::env::var_os(TOKEN_VARIABLE).unwrap_or_default();
        (TOKEN_VARIABLE.to_owned(), value.into_encoded_bytes().into())
    };
    let token = bytes.trim_ascii();
    if token.is_empty() && file.is_some() {
        return Err(CliError::Usage(format!("{location} is empty; --url needs an operator token")));
    }
    if token.is_empty() {
        return Err(CliError::Usage(format!("--url needs an operator token: --token-file FILE, or {TOKEN_VARIABLE}")));
    }
    if !token.iter().all(u8::is_ascii_graphic) {
        let reason = "contains no valid operator token: expected one line of printable ASCII without spaces";
        return Err(CliError::Usage(format!("{location} {reason}")));
    }
    to_bearer_header(token)
}

fn to_bearer_header(token: &[u8]) -> Result<HeaderValue, CliError> {
    let header = Zeroizing::new([b"Bearer ", token].concat());
    let mut header = HeaderValue::from_bytes(&header).map_err(|_| CliError::InvalidResponse)?;
    header.set_sensitive(true);
    Ok(header)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::PathBuf;

    use super::*;

    fn new_transport(url: &str, token: &str) -> Result<RemoteTransport, CliError> {
        let dir = tempfile::tempdir().unwrap();
        let token_file = dir.path().join("token");
        fs::write(&token_file, token).unwrap();
        let connection = ConnectionArgs {
            socket: PathBuf::new(),
            prefers_login: false,
            url: Some(url.to_owned()),
            token_file: Some(token_file),
            ca_file: None,
            stale: false,
        };
        // Fails only if a provider is already installed.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        RemoteTransport::new(url, &connection)
    }

    #[test]
    fn token_is_never_sent_unencrypted() {
        for good in
            ["https://node1.example.org:9443", "http://127.0.0.1:9443/", "http://[::1]:9443", "http://localhost:1"]
        {
            assert!(new_transport(good, "\u{feff}t0ken\r\n").is_ok(), "{good}");
        }
        for bad in
            ["http://node1:9443", "http://10.0.0.1:9443", "ftp://localhost", "https://u:p@h", "https://h/v1", "x"]
        {
            assert!(matches!(new_transport(bad, "t0ken"), Err(CliError::Usage(_))), "{bad}");
        }
    }

    /// Returns the error of a call to a local listener that handles its first connection with the given function.
    async fn error_from_listener(scheme: &str, response: impl FnOnce(std::net::TcpStream) + Send + 'static) -> String {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("{scheme}://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || response(listener.accept().unwrap().0));
        let transport = super::super::Transport::Remote(new_transport(&url, "t0ken").unwrap());
        let admin = super::super::AdminClient { transport, reads_stale: false };
        admin.call(ApiCall::new(&woad_admin_api::cluster::STATUS, &[])).await.unwrap_err().to_string()
    }

    #[tokio::test]
    async fn connection_errors_state_cause_and_remedy() {
        let message = error_from_listener("https", |mut stream| {
            let generated = rcgen::generate_simple_self_signed(vec!["127.0.0.1".to_owned()]).unwrap();
            let key = rustls::pki_types::PrivateKeyDer::Pkcs8(generated.signing_key.serialize_der().into());
            let provider = std::sync::Arc::new(rustls::crypto::aws_lc_rs::default_provider());
            let config = rustls::ServerConfig::builder_with_provider(provider);
            let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
            let config = config.with_single_cert(vec![generated.cert.der().clone()], key).unwrap();
            let mut connection = rustls::ServerConnection::new(std::sync::Arc::new(config)).unwrap();
            let _ = connection.complete_io(&mut stream);
        });
        assert!(message.await.contains("pass the CA with --ca-file"));

        let message = error_from_listener("http", |mut stream| {
            use std::io::{Read as _, Write as _};
            let _ = stream.read(&mut [0; 4096]);
            stream.write_all(b"HTTP/1.1 404 Not Found\r\ncontent-length: 5\r\n\r\n<p>no").unwrap();
        });
        assert!(message.await.contains("`operations.listen`"));

        let message = error_from_listener("https", drop).await;
        assert!(message.contains("cannot connect to the node"), "{message}");
    }

    #[test]
    fn url_without_scheme_suggests_https() {
        for url in ["127.0.0.1:9443", "localhost:9443", "iam.example.org"] {
            let Err(error) = new_transport(url, "t0ken") else { panic!("{url} should be rejected") };
            assert_eq!(error.to_string(), format!("--url: the scheme is missing; write https://{url}"));
        }
        let Err(error) = new_transport("u:s3cret@h", "t0ken") else { panic!("the URL should be rejected") };
        assert!(!error.to_string().contains("s3cret"));
    }

    #[test]
    fn malformed_token_is_rejected_and_not_printed() {
        for bad in ["", "\n", "s3cret s3cret", "s3cret\u{1}"] {
            let Err(error) = new_transport("https://h", bad) else { panic!("{bad:?} should be rejected") };
            assert!(!error.to_string().contains("s3cret"));
        }
    }
}
