//! Tests of `woadctl voms check` against an in-process server, with certificates from a test CA.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::thread;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use woad_attribute_certificates::{Content, SerialNumber, Signer};
use woad_grid_certificates::{ProvenKey, crypto_provider};

use super::*;
use crate::private_file;

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/voms");
const LSC: &str = "/C=IT/O=Test Grid/CN=voms.test.example\n/C=IT/O=Test Grid/CN=Test Grid CA\n";

fn data(name: &str) -> String {
    fs::read_to_string(format!("{DATA}/{name}")).unwrap()
}

fn certificate(name: &str) -> CertificateDer<'static> {
    CertificateDer::from_pem_slice(data(name).as_bytes()).unwrap()
}

/// Starts a server that responds to one client, and returns its address.
fn server(answer: Vec<u8>) -> Place {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = listener.local_addr().unwrap().port();
    let provider = crypto_provider();
    let key = PrivateKeyDer::from_pem_slice(data("pki/host.key.pem").as_bytes()).unwrap();
    let config = ServerConfig::builder_with_provider(Arc::new(provider.clone())).with_safe_default_protocol_versions();
    let config = config.unwrap().with_client_cert_verifier(ProvenKey::mandatory(&provider));
    let config = Arc::new(config.with_single_cert(vec![certificate("pki/host.cert.pem")], key).unwrap());
    thread::spawn(move || {
        let (stream, _) = listener.accept().unwrap();
        let mut tls = StreamOwned::new(ServerConnection::new(config).unwrap(), stream);
        let mut request = Vec::new();
        while !request.ends_with(b"\r\n\r\n") {
            let mut byte = [0];
            tls.read_exact(&mut byte).unwrap();
            request.extend(byte);
        }
        tls.write_all(&answer).unwrap();
        tls.conn.send_close_notify();
        tls.flush().unwrap();
    });
    Place { host: Ipv4Addr::LOCALHOST.to_string(), port }
}

/// Builds a response with an attribute certificate for Alice.
fn issued() -> Vec<u8> {
    let signer = Signer::new(data("pki/host.cert.pem").as_bytes(), data("pki/host.key.pem").as_bytes()).unwrap();
    let authorities =
        Authorities::load(Path::new(&format!("{DATA}/pki/certificates")), EndedLists::Refuse, now()).unwrap();
    let alice = authorities.judge(&[certificate("pki/user.cert.pem")], now()).unwrap();
    let now = i64::try_from(now().as_secs()).unwrap();
    let issued = signer.issue(&Content {
        holder: alice.subject.der(),
        holder_serial: &alice.serial,
        authority: "test.vo://voms.test.example:15000",
        fqans: &["/test.vo/Role=pilot".to_owned(), "/test.vo".to_owned()],
        attributes: &[],
        targets: &[],
        serial: SerialNumber::from_random([1; 16]),
        not_before: now,
        not_after: now + 600,
    });
    let ac = BASE64_STANDARD.encode(issued.unwrap().der);
    format!("HTTP/1.1 200 OK\r\n\r\n<voms><ac>{ac}\n</ac><warning>short</warning></voms>").into_bytes()
}

/// Builds the arguments for a site whose directories are in `place`.
fn args(server: Place, place: &Path, person: &str) -> CheckArgs {
    let file = |kind: &str| {
        let path = place.join(format!("{person}.{kind}.pem"));
        private_file::replace(&path, &data(&format!("pki/{person}.{kind}.pem"))).unwrap();
        Some(path)
    };
    CheckArgs {
        server,
        fqans: vec!["/test.vo/Role=pilot".to_owned()],
        credential: CredentialArgs { cert: file("cert"), key: file("key"), proxy: None },
        ca_dir: format!("{DATA}/pki/certificates").into(),
        vomsdir: place.to_owned(),
        to: Some(place.join("proxy.pem")),
    }
}

#[test]
fn a_certificate_that_sites_accept_is_put_into_a_proxy() {
    let place = tempfile::tempdir().unwrap();
    fs::create_dir(place.path().join("test.vo")).unwrap();
    fs::write(place.path().join("test.vo/voms.test.example.lsc"), LSC).unwrap();
    let report = check(&args(server(issued()), place.path(), "user")).unwrap();
    assert_eq!(report.findings, Vec::<String>::new());
    let shown = report.to_json();
    let warnings =
        ["short", "dCache ignores /test.vo, since it is no long FQAN: `woadctl voms set test.vo --short-fqans false`"];
    assert!(report.warnings.ends_with(&warnings.map(str::to_owned)), "{:?}", report.warnings);
    assert_eq!(shown.pointer("/certificate/fqans/0"), Some(&"/test.vo/Role=pilot".into()));
    assert_eq!(shown.pointer("/person"), Some(&"/C=IT/O=Test Grid/CN=Alice Example".into()));

    let proxy = fs::read(place.path().join("proxy.pem")).unwrap();
    let chain: Vec<_> = CertificateDer::pem_slice_iter(&proxy).collect::<Result<_, _>>().unwrap();
    let authorities =
        Authorities::load(Path::new(&format!("{DATA}/pki/certificates")), EndedLists::Refuse, now()).unwrap();
    let presented = authorities.judge(&chain, now()).unwrap();
    assert_eq!((presented.proxies, presented.attribute_certificates.len()), (1, 1));

    // When the proxy is presented in turn, the report names it and warns that it may get fewer groups than its owner.
    let mut again = args(server(issued()), place.path(), "user");
    again.credential = CredentialArgs { cert: None, key: None, proxy: again.to.take() };
    let report = check(&again).unwrap();
    let proxy = place.path().join("proxy.pem").display().to_string();
    assert_eq!(report.to_json().pointer("/shown"), Some(&proxy.into()));
    assert!(report.warnings.iter().any(|warning| warning.contains("--cert and --key")), "{:?}", report.warnings);
}

#[test]
fn what_a_site_misses_is_named_and_no_proxy_is_written() {
    let place = tempfile::tempdir().unwrap();
    let refused = b"HTTP/1.1 403 Forbidden\r\n\r\n<voms><error><code>NoSuchUser</code><message>User unknown</message></error></voms>";
    for (answer, finding) in [
        (
            issued(),
            format!(
                "sites refuse the attribute certificate: the file test.vo/voms.test.example.lsc is missing: write it into the vomsdir folder, with these lines:\n{LSC}"
            ),
        ),
        (
            refused.to_vec(),
            "the server refuses: User unknown; is the certificate linked to a member (`woadctl user certificate add`)?"
                .to_owned(),
        ),
        (
            b"HTTP/1.1 404 Not Found\r\n\r\n".to_vec(),
            "the server doesn't answer as a VOMS server: \"HTTP/1.1 404 Not Found\"; is this its port?".to_owned(),
        ),
    ] {
        let report = check(&args(server(answer), place.path(), "user")).unwrap();
        assert_eq!(report.findings, [finding]);
        assert!(!place.path().join("proxy.pem").exists());
    }
}

#[test]
fn files_named_by_a_server_stay_in_the_folder() {
    let place = tempfile::tempdir().unwrap();
    fs::create_dir(place.path().join("vomsdir")).unwrap();
    fs::write(place.path().join("secret.lsc"), "x").unwrap();
    let args = args(Place { host: "unused.example".to_owned(), port: 1 }, &place.path().join("vomsdir"), "user");
    for (vo, host) in [("..", "secret"), ("../vomsdir/..", "secret"), (".", "../secret"), ("", "secret")] {
        assert_eq!(lsc(&args, vo, host), None, "{vo} {host}");
    }
}
