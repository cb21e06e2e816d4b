//! Real handshakes over the loopback interface.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::crypto::{CryptoProvider, SupportedKxGroup};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{
    ClientConfig, ClientConnection, DigitallySignedStruct, Error, NamedGroup, ServerConfig, ServerConnection,
    SignatureScheme, StreamOwned, SupportedProtocolVersion,
};
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use woad_grid_certificates::{ProvenKey, crypto_provider, refused_handshake};

use crate::pki::{Holder, INHERIT_ALL, person, proxy_information, root};

type Identity = (Vec<CertificateDer<'static>>, PrivateKeyDer<'static>);

/// The server's view of a completed handshake.
#[derive(Debug, PartialEq)]
struct Seen {
    certificates: usize,
    group: Option<NamedGroup>,
}

/// Accepts any server certificate, since these tests are about clients.
#[derive(Debug)]
struct AnyServer(Arc<CryptoProvider>);

impl ServerCertVerifier for AnyServer {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

/// Connects a client to a server and returns the server's result.
fn connect(
    verifier: Arc<ProvenKey>,
    version: &'static SupportedProtocolVersion,
    group: Option<NamedGroup>,
    identity: Option<Identity>,
) -> Result<Seen, Error> {
    let provider = Arc::new(crypto_provider());
    let host = root("/CN=localhost");
    let server = ServerConfig::builder_with_provider(Arc::clone(&provider)).with_protocol_versions(&[version]).unwrap();
    let server = server
        .with_client_cert_verifier(verifier)
        .with_single_cert(vec![host.der.clone()], host.private_key())
        .unwrap();
    let mut of_client = crypto_provider();
    of_client.kx_groups.retain(|one| group.is_none_or(|group| one.name() == group));
    let client = ClientConfig::builder_with_provider(Arc::new(of_client)).with_protocol_versions(&[version]).unwrap();
    let client = client.dangerous().with_custom_certificate_verifier(Arc::new(AnyServer(provider)));
    let client = match identity {
        Some((chain, key)) => {
            // The standard builder rejects proxies, and keys that do not match the certificate.
            let key = any_supported_type(&key).unwrap();
            client.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(CertifiedKey::new(chain, key))))
        }
        None => client.with_no_client_auth(),
    };
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let asking = thread::spawn(move || {
        let name = ServerName::try_from("localhost").unwrap();
        let connection = ClientConnection::new(Arc::new(client), name).unwrap();
        let mut stream = StreamOwned::new(connection, TcpStream::connect(address).unwrap());
        // This fails if the server rejects the client. The test gets that result from the server.
        let _ = stream.write_all(b"?").and_then(|()| stream.read(&mut [0]));
    });
    let mut socket = listener.accept().unwrap().0;
    let mut connection = ServerConnection::new(Arc::new(server)).unwrap();
    let mut ended = Ok(());
    while ended.is_ok() && connection.is_handshaking() {
        ended = connection.complete_io(&mut socket).map(drop);
    }
    drop(socket);
    asking.join().unwrap();
    match ended {
        Ok(()) => Ok(Seen {
            certificates: connection.peer_certificates().map_or(0, <[_]>::len),
            group: connection.negotiated_key_exchange_group().map(SupportedKxGroup::name),
        }),
        Err(error) => Err(error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()).cloned().unwrap()),
    }
}

fn file(name: &str) -> Identity {
    let path = format!("{}/../../tests/voms/{name}", env!("CARGO_MANIFEST_DIR"));
    (crate::vectors::certificates(name), PrivateKeyDer::from_pem_file(path).unwrap())
}

/// Returns a proxy with a small key. The client cannot sign with that key, but the server checks the certificate first.
fn small() -> Identity {
    (crate::vectors::certificates("openssl/small-proxy.pem"), root("/CN=Alice").private_key())
}

fn made(chain: &[&Holder]) -> Identity {
    (crate::installed::certificates(chain), chain[0].private_key())
}

#[test]
fn whoever_has_the_key_ends_the_handshake() {
    let stranger = root("/CN=Nobody knows me");
    let alice = stranger.issue(person("/CN=Alice"));
    let proxy = alice.proxy(&[proxy_information(INHERIT_ALL, None)]);
    for version in [&TLS12, &TLS13] {
        for group in [None, Some(NamedGroup::secp521r1), Some(NamedGroup::secp256r1)] {
            for (identity, certificates) in [
                (file("proxies/proxy_rfc.pem"), 2),
                (file("proxies/proxy_rfc_2levels.pem"), 3),
                // This client is rejected later, with an explanation.
                (file("proxies/proxy_legacy_gt2.pem"), 2),
                (made(&[&proxy, &alice, &stranger]), 3),
            ] {
                let seen = connect(ProvenKey::mandatory(&crypto_provider()), version, group, Some(identity)).unwrap();
                assert_eq!(seen.certificates, certificates);
                assert!(group.is_none() || seen.group == group, "{seen:?}");
            }
        }
    }
}

#[test]
fn a_certificate_without_its_key_is_refused() {
    let ca = root("/CN=CA");
    let (alice, bob) = (ca.issue(person("/CN=Alice")), ca.issue(person("/CN=Bob")));
    for version in [&TLS12, &TLS13] {
        let stolen = (vec![alice.der.clone()], bob.private_key());
        let refused = connect(ProvenKey::optional(&crypto_provider()), version, None, Some(stolen)).unwrap_err();
        assert!(matches!(refused, Error::InvalidCertificate(_)), "{refused}");
    }
}

#[test]
fn a_certificate_may_be_mandatory() {
    for version in [&TLS12, &TLS13] {
        let seen = connect(ProvenKey::optional(&crypto_provider()), version, None, None).unwrap();
        assert_eq!(seen.certificates, 0);
        let refused = connect(ProvenKey::mandatory(&crypto_provider()), version, None, None).unwrap_err();
        assert_eq!(refused, Error::NoCertificatesPresented);
    }
}

#[test]
fn a_proof_that_is_worth_nothing_is_refused_with_its_reason() {
    let ca = root("/CN=CA");
    let alice = ca.issue(person("/CN=Alice"));
    let many = (vec![alice.der.clone(); 13], alice.private_key());
    for version in [&TLS12, &TLS13] {
        for (identity, reason, told) in [
            (small(), "weak_key", "the certificate can't be used: key too small: 1024 bits"),
            (
                (many.0.clone(), many.1.clone_key()),
                "too_large",
                "too many or too large certificates: at most 12 with 32 KiB together",
            ),
        ] {
            let error = connect(ProvenKey::mandatory(&crypto_provider()), version, None, Some(identity)).unwrap_err();
            let refused = refused_handshake(&error).unwrap();
            assert_eq!((refused.reason(), refused.to_string().as_str()), (reason, told));
        }
    }
}
