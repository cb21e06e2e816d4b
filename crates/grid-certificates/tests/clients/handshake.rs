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
use woad_grid_certificates::{KeyPossessionVerifier, crypto_provider, handshake_rejection};

use crate::pki::{CertificateHolder, INHERIT_ALL, proxy_cert_info, root_ca, user_certificate};

type ClientIdentity = (Vec<CertificateDer<'static>>, PrivateKeyDer<'static>);

/// The server's view of a completed handshake.
#[derive(Debug, PartialEq)]
struct HandshakeInfo {
    certificates: usize,
    group: Option<NamedGroup>,
}

/// Accepts any server certificate, since these tests are about clients.
#[derive(Debug)]
struct AcceptAnyServer(Arc<CryptoProvider>);

impl ServerCertVerifier for AcceptAnyServer {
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
    verifier: Arc<KeyPossessionVerifier>,
    version: &'static SupportedProtocolVersion,
    group: Option<NamedGroup>,
    identity: Option<ClientIdentity>,
) -> Result<HandshakeInfo, Error> {
    let provider = Arc::new(crypto_provider());
    let host = root_ca("/CN=localhost");
    let server = ServerConfig::builder_with_provider(Arc::clone(&provider)).with_protocol_versions(&[version]).unwrap();
    let server = server
        .with_client_cert_verifier(verifier)
        .with_single_cert(vec![host.der.clone()], host.private_key())
        .unwrap();
    let mut client_provider = crypto_provider();
    client_provider.kx_groups.retain(|candidate| group.is_none_or(|group| candidate.name() == group));
    let client =
        ClientConfig::builder_with_provider(Arc::new(client_provider)).with_protocol_versions(&[version]).unwrap();
    let client = client.dangerous().with_custom_certificate_verifier(Arc::new(AcceptAnyServer(provider)));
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
    let client_thread = thread::spawn(move || {
        let name = ServerName::try_from("localhost").unwrap();
        let connection = ClientConnection::new(Arc::new(client), name).unwrap();
        let mut stream = StreamOwned::new(connection, TcpStream::connect(address).unwrap());
        // This fails if the server rejects the client. The test gets that result from the server.
        let _ = stream.write_all(b"?").and_then(|()| stream.read(&mut [0]));
    });
    let mut socket = listener.accept().unwrap().0;
    let mut connection = ServerConnection::new(Arc::new(server)).unwrap();
    let mut result = Ok(());
    while result.is_ok() && connection.is_handshaking() {
        result = connection.complete_io(&mut socket).map(drop);
    }
    drop(socket);
    client_thread.join().unwrap();
    match result {
        Ok(()) => Ok(HandshakeInfo {
            certificates: connection.peer_certificates().map_or(0, <[_]>::len),
            group: connection.negotiated_key_exchange_group().map(SupportedKxGroup::name),
        }),
        Err(error) => Err(error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()).cloned().unwrap()),
    }
}

fn file(name: &str) -> ClientIdentity {
    let path = format!("{}/../../tests/voms/{name}", env!("CARGO_MANIFEST_DIR"));
    (crate::vectors::certificates(name), PrivateKeyDer::from_pem_file(path).unwrap())
}

/// Returns a proxy with a small key. The client cannot sign with that key, but the server checks the certificate first.
fn small_key_identity() -> ClientIdentity {
    (crate::vectors::certificates("openssl/small-proxy.pem"), root_ca("/CN=Alice").private_key())
}

fn identity_from_chain(chain: &[&CertificateHolder]) -> ClientIdentity {
    (crate::ca_dir::certificates(chain), chain[0].private_key())
}

#[test]
fn any_client_with_the_key_completes_the_handshake() {
    let untrusted_ca = root_ca("/CN=Untrusted CA");
    let alice = untrusted_ca.issue(user_certificate("/CN=Alice"));
    let proxy = alice.proxy(&[proxy_cert_info(INHERIT_ALL, None)]);
    for version in [&TLS12, &TLS13] {
        for group in [None, Some(NamedGroup::secp521r1), Some(NamedGroup::secp256r1)] {
            for (identity, certificates) in [
                (file("proxies/proxy_rfc.pem"), 2),
                (file("proxies/proxy_rfc_2levels.pem"), 3),
                // This client is rejected later, with an explanation.
                (file("proxies/proxy_legacy_gt2.pem"), 2),
                (identity_from_chain(&[&proxy, &alice, &untrusted_ca]), 3),
            ] {
                let info =
                    connect(KeyPossessionVerifier::mandatory(&crypto_provider()), version, group, Some(identity))
                        .unwrap();
                assert_eq!(info.certificates, certificates);
                assert!(group.is_none() || info.group == group, "{info:?}");
            }
        }
    }
}

#[test]
fn certificate_without_its_key_is_rejected() {
    let ca = root_ca("/CN=CA");
    let alice = ca.issue(user_certificate("/CN=Alice"));
    let bob = ca.issue(user_certificate("/CN=Bob"));
    for version in [&TLS12, &TLS13] {
        let stolen = (vec![alice.der.clone()], bob.private_key());
        let error =
            connect(KeyPossessionVerifier::optional(&crypto_provider()), version, None, Some(stolen)).unwrap_err();
        assert!(matches!(error, Error::InvalidCertificate(_)), "{error}");
    }
}

#[test]
fn a_certificate_may_be_mandatory() {
    for version in [&TLS12, &TLS13] {
        let info = connect(KeyPossessionVerifier::optional(&crypto_provider()), version, None, None).unwrap();
        assert_eq!(info.certificates, 0);
        let error = connect(KeyPossessionVerifier::mandatory(&crypto_provider()), version, None, None).unwrap_err();
        assert_eq!(error, Error::NoCertificatesPresented);
    }
}

#[test]
fn worthless_proof_is_rejected_with_a_reason() {
    let ca = root_ca("/CN=CA");
    let alice = ca.issue(user_certificate("/CN=Alice"));
    let long_chain_identity = (vec![alice.der.clone(); 13], alice.private_key());
    for version in [&TLS12, &TLS13] {
        for (identity, reason, message) in [
            (small_key_identity(), "weak_key", "the certificate cannot be used: key too small: 1024 bits"),
            (
                (long_chain_identity.0.clone(), long_chain_identity.1.clone_key()),
                "too_large",
                "the certificate chain is too large: the limit is 12 certificates and 32 KiB in total",
            ),
        ] {
            let error = connect(KeyPossessionVerifier::mandatory(&crypto_provider()), version, None, Some(identity))
                .unwrap_err();
            let rejection = handshake_rejection(&error).unwrap();
            assert_eq!((rejection.reason(), rejection.to_string().as_str()), (reason, message));
        }
    }
}
