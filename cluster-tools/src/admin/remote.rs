//! Transport to a node's operations listener, authenticated with the operator token.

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

use super::addresses::Addresses;
use super::stream::Begun;
use super::{ANSWER, Answer, CONNECT, Call, MAX_ANSWER, NoAnswer, age};
use crate::connection::Connection;
use crate::failure::{Failure, in_words};

/// The environment variable that holds the token if no file is given.
const TOKEN_VARIABLE: &str = "WOAD_OPERATOR_TOKEN";
/// The maximum size of a token or CA file: twice that of a system's CA bundle. A larger file is the wrong file.
const MAX_FILE: u64 = 1024 * 1024;

/// The URL of an operations listener, with the credentials to call it.
pub(crate) struct Remote {
    base: Url,
    addresses: Addresses,
    client: Client,
    token: HeaderValue,
    /// Whether `--ca-file` replaces the system's trusted CAs.
    own_authority: bool,
}

impl Remote {
    /// Validates the URL and reads the token and CA files.
    pub(crate) fn new(url: &str, connection: &Connection) -> Result<Self, Failure> {
        if !url.contains("://") {
            // The part before an @ may be a secret.
            let host = Some(url).filter(|url| !url.contains('@')).unwrap_or("HOST:PORT");
            return Err(Failure::Usage(format!("--url: the scheme is missing; write https://{host}")));
        }
        let base = Url::parse(url).map_err(|error| Failure::Usage(format!("--url: {error}")))?;
        let only_base = base.path() == "/" && base.query().is_none() && base.fragment().is_none();
        if !only_base || !base.username().is_empty() || base.password().is_some() {
            return Err(Failure::Usage("--url: only a scheme, host and port are allowed".to_owned()));
        }
        match base.scheme() {
            "https" => {}
            "http" if is_loopback(&base) => {}
            "http" => {
                let why = "--url: the operator token would be sent unencrypted; use https or a tunnel";
                return Err(Failure::Usage(why.to_owned()));
            }
            _ => return Err(Failure::Usage("--url: must be https, or http to a loopback address".to_owned())),
        }
        let addresses = Addresses::default();
        let mut builder = Client::builder()
            .dns_resolver(addresses.clone())
            .connect_timeout(CONNECT)
            .timeout(ANSWER)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .retry(reqwest::retry::never());
        if let Some(path) = &connection.ca_file {
            let pem = read(path)?;
            let roots = Certificate::from_pem_bundle(&pem).unwrap_or_default();
            if roots.is_empty() {
                return Err(Failure::Usage(format!("--ca-file: {} contains no certificate", path.display())));
            }
            builder = builder.tls_certs_only(roots);
        }
        let client = builder.build().map_err(|error| Failure::Usage(format!("--url: TLS: {error}")))?;
        let (token, own_authority) = (token(connection.token_file.as_deref())?, connection.ca_file.is_some());
        Ok(Self { base, addresses, client, token, own_authority })
    }

    /// Sends a request and streams the response, without an overall timeout.
    pub(super) async fn stream(&self, call: &Call) -> Result<Begun, NoAnswer> {
        let response = self.ask(call, Duration::MAX).await?;
        let status = response.status().as_u16();
        let pieces = response.bytes_stream().map(|piece| piece.map_err(|error| error.to_string()));
        Ok(Begun { status, pieces: pieces.boxed() })
    }

    pub(super) async fn send(&self, call: &Call) -> Result<Answer, NoAnswer> {
        let response = self.ask(call, call.timeout).await?;
        let (status, age) = (response.status().as_u16(), age(response.headers()));
        let place = self.place();
        let cut = |_| NoAnswer { place: place.clone(), why: "no response".to_owned(), sent: true };
        let body = response.bytes().await.map_err(cut)?;
        if body.len() > MAX_ANSWER {
            return Err(NoAnswer { place, why: "the response is too large".to_owned(), sent: true });
        }
        Ok(Answer { status, body, age })
    }

    pub(super) fn place(&self) -> String {
        self.base.as_str().trim_end_matches('/').to_owned()
    }

    async fn ask(&self, call: &Call, within: Duration) -> Result<reqwest::Response, NoAnswer> {
        let place = self.place();
        let failed = |error: &reqwest::Error| {
            let why = if error.is_connect() { self.unreached(error) } else { "no response".to_owned() };
            NoAnswer { place: place.clone(), why, sent: !error.is_connect() && !error.is_builder() }
        };
        loop {
            match self.request(call).timeout(within).send().await {
                Err(error) if error.is_connect() && error.is_timeout() && self.addresses.first_is_silent() => {}
                sent => return sent.map_err(|error| failed(&error)),
            }
        }
    }

    fn request(&self, call: &Call) -> RequestBuilder {
        let url = format!("{}{}", self.place(), call.path);
        let mut request = self.client.request(call.method.clone(), url).header(AUTHORIZATION, self.token.clone());
        for (name, value) in call.headers() {
            request = request.header(name, value);
        }
        match &call.body {
            Some(body) => request.header(CONTENT_TYPE, "application/json").body(body.to_string()),
            None => request,
        }
    }

    /// Describes why the connection failed, and how to fix it.
    fn unreached(&self, error: &reqwest::Error) -> String {
        let causes = || std::iter::successors(error.source(), |cause| (**cause).source());
        let tls = causes().find_map(of_tls);
        let told = tls.map(|error| distrust(error, self.own_authority)).or_else(|| {
            let system = causes().filter_map(|cause| cause.downcast_ref::<io::Error>()).last()?;
            Some(format!("cannot connect to the node: {}", in_words(system)))
        });
        told.unwrap_or_else(|| "cannot connect to the node".to_owned())
    }
}

/// Finds the TLS error in a cause, where it may be wrapped in several I/O errors.
fn of_tls<'a>(cause: &'a (dyn Error + 'static)) -> Option<&'a rustls::Error> {
    let mut inner = cause;
    while let Some(system) = inner.downcast_ref::<io::Error>() {
        inner = system.get_ref()?;
    }
    inner.downcast_ref()
}

/// Describes what is wrong with the server's certificate or the handshake, and how to fix it.
fn distrust(error: &rustls::Error, own_authority: bool) -> String {
    use rustls::{CertificateError as Fault, Error as Tls};
    match error {
        Tls::InvalidCertificate(Fault::UnknownIssuer) if own_authority => {
            "the server certificate is not signed by the CA in --ca-file".to_owned()
        }
        Tls::InvalidCertificate(Fault::UnknownIssuer) => {
            "the server certificate is signed by a CA that this machine does not trust; pass the CA with --ca-file".to_owned()
        }
        Tls::InvalidCertificate(Fault::Expired | Fault::ExpiredContext { .. }) => {
            "the server certificate has expired, or this machine's clock is wrong".to_owned()
        }
        Tls::InvalidCertificate(Fault::NotValidForName | Fault::NotValidForNameContext { .. }) => {
            "the server certificate is for another host name; use that name in --url".to_owned()
        }
        Tls::InvalidMessage(_) => "the server does not use TLS; if this is the port of a tunnel, use http://".to_owned(),
        other => format!("TLS connection failed: {other}"),
    }
}

fn is_loopback(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse().is_ok_and(|address: std::net::IpAddr| address.is_loopback())
}

fn read(path: &Path) -> Result<Zeroizing<Vec<u8>>, Failure> {
    let bytes = File::open(path).and_then(|file| woad_text_file::read(file, MAX_FILE));
    bytes.map_err(|source| Failure::File { path: path.to_owned(), source })
}

/// Loads the operator token as an `Authorization` header value. Errors never contain the token.
fn token(file: Option<&Path>) -> Result<HeaderValue, Failure> {
    let (place, bytes) = if let Some(path) = file {
        (path.display().to_string(), read(path)?)
    } else {
        let value = std::env::var_os(TOKEN_VARIABLE).unwrap_or_default();
        (TOKEN_VARIABLE.to_owned(), value.into_encoded_bytes().into())
    };
    let token = bytes.trim_ascii();
    if token.is_empty() {
        return Err(Failure::Usage(format!("--url needs an operator token: --token-file FILE, or {TOKEN_VARIABLE}")));
    }
    if !token.iter().all(u8::is_ascii_graphic) {
        let why = "contains no valid operator token: expected one line of printable ASCII without spaces";
        return Err(Failure::Usage(format!("{place} {why}")));
    }
    let header = Zeroizing::new([b"Bearer ", token].concat());
    let mut header = HeaderValue::from_bytes(&header).map_err(|_| Failure::Answer)?;
    header.set_sensitive(true);
    Ok(header)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::PathBuf;

    use super::*;

    fn remote(url: &str, token: &str) -> Result<Remote, Failure> {
        let folder = tempfile::tempdir().unwrap();
        let token_file = folder.path().join("token");
        fs::write(&token_file, token).unwrap();
        let connection = Connection {
            socket: PathBuf::new(),
            url: Some(url.to_owned()),
            token_file: Some(token_file),
            ca_file: None,
            stale: false,
        };
        // Fails only if a provider is already installed.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        Remote::new(url, &connection)
    }

    #[test]
    fn the_token_never_leaves_in_the_clear() {
        for good in
            ["https://node1.example.org:9443", "http://127.0.0.1:9443/", "http://[::1]:9443", "http://localhost:1"]
        {
            assert!(remote(good, "\u{feff}t0ken\r\n").is_ok(), "{good}");
        }
        for bad in
            ["http://node1:9443", "http://10.0.0.1:9443", "ftp://localhost", "https://u:p@h", "https://h/v1", "x"]
        {
            assert!(matches!(remote(bad, "t0ken"), Err(Failure::Usage(_))), "{bad}");
        }
    }

    /// Returns the error of a call to a local listener that handles its first connection with the given function.
    async fn refused(scheme: &str, answer: impl FnOnce(std::net::TcpStream) + Send + 'static) -> String {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("{scheme}://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || answer(listener.accept().unwrap().0));
        let way = super::super::Way::Remote(remote(&url, "t0ken").unwrap());
        let admin = super::super::Admin { way, stale: false };
        admin.call(Call::ask(&woad_admin_api::cluster::STATUS, &[])).await.unwrap_err().to_string()
    }

    #[tokio::test]
    async fn what_is_in_the_way_is_named_with_the_way_out() {
        let told = refused("https", |mut stream| {
            let made = rcgen::generate_simple_self_signed(vec!["127.0.0.1".to_owned()]).unwrap();
            let key = rustls::pki_types::PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
            let config = rustls::ServerConfig::builder().with_no_client_auth();
            let config = config.with_single_cert(vec![made.cert.der().clone()], key).unwrap();
            let mut connection = rustls::ServerConnection::new(std::sync::Arc::new(config)).unwrap();
            let _ = connection.complete_io(&mut stream);
        });
        assert!(told.await.contains("name the authority by --ca-file"));

        let told = refused("http", |mut stream| {
            use std::io::{Read as _, Write as _};
            let _ = stream.read(&mut [0; 4096]);
            stream.write_all(b"HTTP/1.1 404 Not Found\r\ncontent-length: 5\r\n\r\n<p>no").unwrap();
        });
        assert!(told.await.contains("`operations.listen`"));

        let told = refused("https", drop).await;
        assert!(told.contains("cannot connect to the node"), "{told}");
    }

    #[test]
    fn an_address_without_a_scheme_gets_one_named() {
        for url in ["127.0.0.1:9443", "localhost:9443", "iam.example.org"] {
            let Err(error) = remote(url, "t0ken") else { panic!("{url} was taken") };
            assert_eq!(error.to_string(), format!("--url: the scheme is missing; write https://{url}"));
        }
        let Err(error) = remote("u:s3cret@h", "t0ken") else { panic!("taken") };
        assert!(!error.to_string().contains("s3cret"));
    }

    #[test]
    fn a_token_that_is_none_is_refused_and_not_shown() {
        for bad in ["", "\n", "s3cret s3cret", "s3cret\u{1}"] {
            let Err(error) = remote("https://h", bad) else { panic!("{bad:?} was taken") };
            assert!(!error.to_string().contains("s3cret"));
        }
    }
}
