//! Requests to a node's operations listener, with the operator token.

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

/// The variable with the token, when no file is named.
const TOKEN_VARIABLE: &str = "WOAD_OPERATOR_TOKEN";
/// Bytes of a token's or certificate's file: twice what all authorities of a system take. Larger ones are wrong files.
const MAX_FILE: u64 = 1024 * 1024;

/// A listener and the power to speak to it.
pub(crate) struct Remote {
    base: Url,
    addresses: Addresses,
    client: Client,
    token: HeaderValue,
    /// Whether `--ca-file` says whom to trust.
    own_authority: bool,
}

impl Remote {
    /// Checks the URL and reads the files.
    pub(crate) fn new(url: &str, connection: &Connection) -> Result<Self, Failure> {
        if !url.contains("://") {
            // What stands before an @ may be a secret.
            let host = Some(url).filter(|url| !url.contains('@')).unwrap_or("HOST:PORT");
            return Err(Failure::Usage(format!("--url: the scheme is missing; write https://{host}")));
        }
        let base = Url::parse(url).map_err(|error| Failure::Usage(format!("--url: {error}")))?;
        let only_base = base.path() == "/" && base.query().is_none() && base.fragment().is_none();
        if !only_base || !base.username().is_empty() || base.password().is_some() {
            return Err(Failure::Usage("--url: only scheme, host and port".to_owned()));
        }
        match base.scheme() {
            "https" => {}
            "http" if is_loopback(&base) => {}
            "http" => {
                let why = "--url: the operator token would go over the network in the clear; use https or a tunnel";
                return Err(Failure::Usage(why.to_owned()));
            }
            _ => return Err(Failure::Usage("--url: https, or http to a loopback address".to_owned())),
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
                return Err(Failure::Usage(format!("--ca-file: {} holds no certificate", path.display())));
            }
            builder = builder.tls_certs_only(roots);
        }
        let client = builder.build().map_err(|error| Failure::Usage(format!("--url: TLS: {error}")))?;
        let (token, own_authority) = (token(connection.token_file.as_deref())?, connection.ca_file.is_some());
        Ok(Self { base, addresses, client, token, own_authority })
    }

    /// Sends a request whose answer may take as long as it is read.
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
        let cut = |_| NoAnswer { place: place.clone(), why: "no answer".to_owned(), sent: true };
        let body = response.bytes().await.map_err(cut)?;
        if body.len() > MAX_ANSWER {
            return Err(NoAnswer { place, why: "the answer is too long".to_owned(), sent: true });
        }
        Ok(Answer { status, body, age })
    }

    pub(super) fn place(&self) -> String {
        self.base.as_str().trim_end_matches('/').to_owned()
    }

    async fn ask(&self, call: &Call, within: Duration) -> Result<reqwest::Response, NoAnswer> {
        let place = self.place();
        let failed = |error: &reqwest::Error| {
            let why = if error.is_connect() { self.unreached(error) } else { "no answer".to_owned() };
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

    /// Why there is no connection, and what to do about it.
    fn unreached(&self, error: &reqwest::Error) -> String {
        let causes = || std::iter::successors(error.source(), |cause| (**cause).source());
        let tls = causes().find_map(of_tls);
        let told = tls.map(|error| distrust(error, self.own_authority)).or_else(|| {
            let system = causes().filter_map(|cause| cause.downcast_ref::<io::Error>()).last()?;
            Some(format!("no node answers here: {}", in_words(system)))
        });
        told.unwrap_or_else(|| "no node answers here".to_owned())
    }
}

/// The error of TLS in a cause, which may be wrapped in several of the system's.
fn of_tls<'a>(cause: &'a (dyn Error + 'static)) -> Option<&'a rustls::Error> {
    let mut inner = cause;
    while let Some(system) = inner.downcast_ref::<io::Error>() {
        inner = system.get_ref()?;
    }
    inner.downcast_ref()
}

/// What is wrong with the certificate that was shown, and the way out.
fn distrust(error: &rustls::Error, own_authority: bool) -> String {
    use rustls::{CertificateError as Fault, Error as Tls};
    match error {
        Tls::InvalidCertificate(Fault::UnknownIssuer) if own_authority => {
            "its certificate is not signed by the authority in --ca-file".to_owned()
        }
        Tls::InvalidCertificate(Fault::UnknownIssuer) => {
            "its certificate is signed by nobody whom this machine trusts: name the authority by --ca-file".to_owned()
        }
        Tls::InvalidCertificate(Fault::Expired | Fault::ExpiredContext { .. }) => {
            "its certificate has expired, or this machine's clock is wrong".to_owned()
        }
        Tls::InvalidCertificate(Fault::NotValidForName | Fault::NotValidForNameContext { .. }) => {
            "its certificate is for another name: say in --url the one that it was made for".to_owned()
        }
        Tls::InvalidMessage(_) => "it speaks no TLS: is this the port of a tunnel? Then write http://".to_owned(),
        other => format!("no safe connection: {other}"),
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

/// The token as a header. Its text is in no error.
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
        let why = "holds no operator token: it is one line of printable ASCII without spaces";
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
        // Refused only when one is installed already.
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

    /// What a call to a listener of our own fails with, which answers the first connection so.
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
        assert!(told.contains("no node answers here"), "{told}");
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
