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
use woad_attribute_certificates::{AttributeCertificateContent, AttributeCertificateSigner, SerialNumber};
use woad_grid_certificates::{KeyPossessionVerifier, crypto_provider};

use super::*;
use crate::private_file;

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/voms");
const LSC: &str = "/C=IT/O=Test Grid/CN=voms.test.example\n/C=IT/O=Test Grid/CN=Test Grid CA\n";

fn read_test_file(name: &str) -> String {
    fs::read_to_string(format!("{DATA}/{name}")).unwrap()
}

fn read_certificate(name: &str) -> CertificateDer<'static> {
    CertificateDer::from_pem_slice(read_test_file(name).as_bytes()).unwrap()
}

/// Starts a server that responds to one client, and returns its address.
fn start_server(response: Vec<u8>) -> ServerAddress {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = listener.local_addr().unwrap().port();
    let provider = crypto_provider();
    let key = PrivateKeyDer::from_pem_slice(read_test_file("pki/host.key.pem").as_bytes()).unwrap();
    let config = ServerConfig::builder_with_provider(Arc::new(provider.clone())).with_safe_default_protocol_versions();
    let config = config.unwrap().with_client_cert_verifier(KeyPossessionVerifier::mandatory(&provider));
    let config = Arc::new(config.with_single_cert(vec![read_certificate("pki/host.cert.pem")], key).unwrap());
    thread::spawn(move || {
        let (stream, _) = listener.accept().unwrap();
        let mut tls = StreamOwned::new(ServerConnection::new(config).unwrap(), stream);
        let mut request = Vec::new();
        while !request.ends_with(b"\r\n\r\n") {
            let mut byte = [0];
            tls.read_exact(&mut byte).unwrap();
            request.extend(byte);
        }
        tls.write_all(&response).unwrap();
        tls.conn.send_close_notify();
        tls.flush().unwrap();
    });
    ServerAddress { host: Ipv4Addr::LOCALHOST.to_string(), port }
}

/// Builds a response with an attribute certificate for Alice.
fn build_issued_response() -> Vec<u8> {
    let signer = AttributeCertificateSigner::new(
        read_test_file("pki/host.cert.pem").as_bytes(),
        read_test_file("pki/host.key.pem").as_bytes(),
    )
    .unwrap();
    let ca_store =
        TrustedCas::load(Path::new(&format!("{DATA}/pki/certificates")), ExpiredCrlPolicy::Reject, now()).unwrap();
    let alice = ca_store.validate_client(&[read_certificate("pki/user.cert.pem")], now()).unwrap();
    let now = i64::try_from(now().as_secs()).unwrap();
    let issued = signer.issue(&AttributeCertificateContent {
        holder: alice.subject.der(),
        holder_serial: &alice.serial,
        policy_authority: "test.vo://voms.test.example:15000",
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

/// Builds the arguments for a site whose directories are in `dir`.
fn build_args(server: ServerAddress, dir: &Path, user: &str) -> CheckVomsArgs {
    let copy_pem = |kind: &str| {
        let path = dir.join(format!("{user}.{kind}.pem"));
        private_file::replace(&path, &read_test_file(&format!("pki/{user}.{kind}.pem"))).unwrap();
        Some(path)
    };
    CheckVomsArgs {
        server,
        fqans: vec!["/test.vo/Role=pilot".to_owned()],
        credential: CredentialArgs { cert: copy_pem("cert"), key: copy_pem("key"), proxy: None },
        ca_dir: format!("{DATA}/pki/certificates").into(),
        vomsdir: dir.to_owned(),
        to: Some(dir.join("proxy.pem")),
    }
}

#[test]
fn valid_attribute_certificate_is_written_to_a_proxy() {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("test.vo")).unwrap();
    fs::write(dir.path().join("test.vo/voms.test.example.lsc"), LSC).unwrap();
    let report = check(&build_args(start_server(build_issued_response()), dir.path(), "user")).unwrap();
    assert_eq!(report.findings, Vec::<String>::new());
    let output = report.to_json();
    let warnings = [
        "short",
        "dCache ignores /test.vo, because it is not a long FQAN: `woadctl voms set test.vo --short-fqans false`",
    ];
    assert!(report.warnings.ends_with(&warnings.map(str::to_owned)), "{:?}", report.warnings);
    assert_eq!(output.pointer("/certificate/fqans/0"), Some(&"/test.vo/Role=pilot".into()));
    assert_eq!(output.pointer("/person"), Some(&"/C=IT/O=Test Grid/CN=Alice Example".into()));

    let proxy = fs::read(dir.path().join("proxy.pem")).unwrap();
    let chain: Vec<_> = CertificateDer::pem_slice_iter(&proxy).collect::<Result<_, _>>().unwrap();
    let ca_store =
        TrustedCas::load(Path::new(&format!("{DATA}/pki/certificates")), ExpiredCrlPolicy::Reject, now()).unwrap();
    let presented = ca_store.validate_client(&chain, now()).unwrap();
    assert_eq!((presented.proxy_count, presented.attribute_certificates.len()), (1, 1));

    // When the proxy is presented in turn, the report names it and warns that it may get fewer groups than its owner.
    let mut again = build_args(start_server(build_issued_response()), dir.path(), "user");
    again.credential = CredentialArgs { cert: None, key: None, proxy: again.to.take() };
    let report = check(&again).unwrap();
    let proxy = dir.path().join("proxy.pem").display().to_string();
    assert_eq!(report.to_json().pointer("/shown"), Some(&proxy.into()));
    assert!(report.warnings.iter().any(|warning| warning.contains("--cert and --key")), "{:?}", report.warnings);
}

#[test]
fn problems_are_reported_and_no_proxy_is_written() {
    let dir = tempfile::tempdir().unwrap();
    let rejection = b"HTTP/1.1 403 Forbidden\r\n\r\n<voms><error><code>NoSuchUser</code><message>User unknown</message></error></voms>";
    for (response, finding) in [
        (
            build_issued_response(),
            format!(
                "sites reject the attribute certificate: the file test.vo/voms.test.example.lsc is missing: create it in the vomsdir directory with these lines:\n{LSC}"
            ),
        ),
        (
            rejection.to_vec(),
            "the server rejected the request: User unknown; is the certificate linked to a user \
             (`woadctl user certificate add`)?"
                .to_owned(),
        ),
        (
            b"HTTP/1.1 404 Not Found\r\n\r\n".to_vec(),
            "the response is not from a VOMS server: \"HTTP/1.1 404 Not Found\"; is the port correct?".to_owned(),
        ),
    ] {
        let report = check(&build_args(start_server(response), dir.path(), "user")).unwrap();
        assert_eq!(report.findings, [finding]);
        assert!(!dir.path().join("proxy.pem").exists());
    }
}

#[test]
fn lsc_path_from_server_cannot_escape_the_directory() {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("vomsdir")).unwrap();
    fs::write(dir.path().join("secret.lsc"), "x").unwrap();
    let args =
        build_args(ServerAddress { host: "unused.example".to_owned(), port: 1 }, &dir.path().join("vomsdir"), "user");
    for (vo, host) in [("..", "secret"), ("../vomsdir/..", "secret"), (".", "../secret"), ("", "secret")] {
        assert_eq!(read_lsc(&args, vo, host), None, "{vo} {host}");
    }
}
