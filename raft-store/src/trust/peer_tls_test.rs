//! Tests handshakes between real rustls connections, in memory.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use raft_store_core::{NodeId, Timestamp};
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, SanType};
use rustls::{
    CertificateError, ClientConfig, ClientConnection, Connection, Error, HandshakeKind, RootCertStore, ServerConfig,
    ServerConnection,
};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, ServerName};

use super::ca::{BACKDATE_MS, CaPin, ClusterCa, NODE_LIFETIME_MS};
use super::join_tls::join_client_config;
use super::peer_tls::{self, PeerTlsError};
use super::testing::{self, NOW};
use super::verify::{PeerCertificateError, peer_certificate_error};
use super::{NodeIdentity, PeerIdentity, PeerTls, WallClock};

/// Both ends of a completed handshake.
struct ConnectionPair {
    client: ClientConnection,
    server: ServerConnection,
}

/// Exchanges bytes until both ends have completed the handshake, or one fails. The error is that of the end that failed
/// first, not the alert that the other end then receives.
fn handshake(client: Arc<ClientConfig>, server: Arc<ServerConfig>) -> Result<ConnectionPair, Error> {
    let name = ServerName::try_from("whatever.invalid").unwrap();
    let mut client: Connection = ClientConnection::new(client, name).unwrap().into();
    let mut server: Connection = ServerConnection::new(server).unwrap().into();
    for _ in 0..10 {
        transfer_records(&mut client, &mut server)?;
        transfer_records(&mut server, &mut client)?;
    }
    match (client, server) {
        (Connection::Client(client), Connection::Server(server)) => {
            assert!(!client.is_handshaking() && !server.is_handshaking());
            Ok(ConnectionPair { client, server })
        }
        _ => unreachable!(),
    }
}

fn transfer_records(from: &mut Connection, to: &mut Connection) -> Result<(), Error> {
    let mut wire = Vec::new();
    while from.wants_write() {
        from.write_tls(&mut wire).unwrap();
    }
    let mut wire = wire.as_slice();
    while !wire.is_empty() {
        to.read_tls(&mut wire).unwrap();
        to.process_new_packets()?;
    }
    Ok(())
}

fn clock_at(now: Timestamp) -> WallClock {
    WallClock::new(move || now.0)
}

fn tls_for(identity: &NodeIdentity, ca: &ClusterCa, cluster_number: u8) -> PeerTls {
    PeerTls::new(testing::cluster(cluster_number), std::slice::from_ref(ca.certificate()), identity, clock_at(NOW))
        .unwrap()
}

fn member_tls(ca: &ClusterCa, cluster_number: u8, node: u64) -> PeerTls {
    tls_for(&testing::node(ca, cluster_number, node, NOW), ca, cluster_number)
}

/// Builds a client that trusts everything `peer_tls` trusts but presents `chain`, as a hostile client would.
fn client_presenting(
    peer_tls: &PeerTls,
    expected: u64,
    chain: Vec<CertificateDer<'static>>,
    key: &[u8],
) -> Arc<ClientConfig> {
    let mut config = Arc::unwrap_or_clone(peer_tls.client_config(NodeId(expected)).unwrap());
    let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(key)).clone_key();
    let presented = rustls::sign::CertifiedKey::from_der(chain, key, config.crypto_provider()).unwrap();
    config.client_auth_cert_resolver = Arc::new(rustls::sign::SingleCertAndKey::from(presented));
    Arc::new(config)
}

/// Generates a self-signed certificate that claims to be `node` of cluster `cluster_number`.
fn self_signed(cluster_number: u8, node: u64) -> (Vec<CertificateDer<'static>>, Vec<u8>) {
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let mut params = CertificateParams::default();
    let uri = PeerIdentity { cluster: testing::cluster(cluster_number), node: NodeId(node) }.to_string();
    params.subject_alt_names = vec![SanType::URI(uri.try_into().unwrap())];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    (vec![params.self_signed(&key).unwrap().der().clone()], key.serialize_der())
}

fn expect_certificate_error(result: Result<ConnectionPair, Error>) -> CertificateError {
    match result {
        Err(Error::InvalidCertificate(error)) => error,
        Err(other) => panic!("rejected for another reason: {other}"),
        Ok(_) => panic!("the handshake succeeded"),
    }
}

fn expect_rejection(result: Result<ConnectionPair, Error>) -> PeerCertificateError {
    let error = result.err().expect("the handshake succeeded");
    peer_certificate_error(&error).unwrap_or_else(|| panic!("rejected for another reason: {error}")).clone()
}

#[test]
fn members_identify_each_other_by_node_id() {
    let ca = testing::ca(1);
    let node1 = member_tls(&ca, 1, 1);
    let node2 = member_tls(&ca, 1, 2);
    let connected = handshake(node2.client_config(NodeId(1)).unwrap(), node1.server_config().unwrap()).unwrap();
    assert_eq!(node1.peer_identity(connected.server.peer_certificates()), Some(node2.name()));
    assert_eq!(node2.peer_identity(connected.client.peer_certificates()), Some(node1.name()));
    assert_eq!(connected.server.protocol_version(), Some(rustls::ProtocolVersion::TLSv1_3));
    assert_eq!(connected.server.alpn_protocol(), Some(b"h2".as_slice()));
}

#[test]
fn sessions_are_never_resumed() {
    let ca = testing::ca(1);
    let client = member_tls(&ca, 1, 2).client_config(NodeId(1)).unwrap();
    let server = member_tls(&ca, 1, 1).server_config().unwrap();
    for _ in 0..3 {
        let connected = handshake(Arc::clone(&client), Arc::clone(&server)).unwrap();
        assert_eq!(connected.client.handshake_kind(), Some(HandshakeKind::Full));
    }
}

#[test]
fn client_without_a_certificate_has_no_identity() {
    let ca = testing::ca(1);
    let node1 = member_tls(&ca, 1, 1);
    let connected =
        handshake(join_client_config(ca.pin(), &clock_at(NOW)).unwrap(), node1.server_config().unwrap()).unwrap();
    assert!(connected.server.peer_certificates().is_none());
    assert_eq!(node1.peer_identity(connected.server.peer_certificates()), None);
}

#[test]
fn client_of_another_cluster_is_rejected() {
    let ca = testing::ca(1);
    let other = testing::ca(2);
    let server = member_tls(&ca, 1, 1).server_config().unwrap();
    // This client accepts the server, so it is the server that must reject it.
    let foreign = testing::node(&other, 2, 2, NOW);
    let peer_tls = member_tls(&ca, 1, 9);
    let client = client_presenting(&peer_tls, 1, foreign.chain().to_vec(), foreign.private_key());
    assert_eq!(
        expect_rejection(handshake(client, Arc::clone(&server))),
        PeerCertificateError::ForeignCluster(foreign.name())
    );
    // Claiming this cluster's ID under the other CA does not help either.
    let forged = testing::node(&other, 1, 2, NOW);
    let client = client_presenting(&peer_tls, 1, forged.chain().to_vec(), forged.private_key());
    assert_eq!(expect_certificate_error(handshake(client, server)), CertificateError::UnknownIssuer);
}

#[test]
fn identity_of_another_cluster_issued_by_our_ca_is_rejected() {
    let ca = testing::ca(1);
    let server = member_tls(&ca, 1, 1).server_config().unwrap();
    let peer_tls = member_tls(&ca, 1, 9);
    let mislabelled = testing::node(&ca, 2, 2, NOW);
    let client = client_presenting(&peer_tls, 1, mislabelled.chain().to_vec(), mislabelled.private_key());
    assert_eq!(expect_rejection(handshake(client, server)), PeerCertificateError::ForeignCluster(mislabelled.name()));
    let result = PeerTls::new(testing::cluster(1), std::slice::from_ref(ca.certificate()), &mislabelled, clock_at(NOW));
    assert!(matches!(result, Err(PeerTlsError::IdentityMismatch { .. })));
}

#[test]
fn server_that_is_another_node_is_rejected() {
    let ca = testing::ca(1);
    let node1 = member_tls(&ca, 1, 1);
    let node2 = member_tls(&ca, 1, 2);
    let rejection =
        expect_rejection(handshake(node2.client_config(NodeId(3)).unwrap(), node1.server_config().unwrap()));
    let expected = PeerIdentity { cluster: testing::cluster(1), node: NodeId(3) };
    assert_eq!(rejection, PeerCertificateError::WrongNode { expected, found: node1.name() });
}

#[test]
fn server_of_another_cluster_is_rejected() {
    let ca = testing::ca(1);
    let other = testing::ca(2);
    let foreign = member_tls(&other, 2, 1);
    let result = handshake(member_tls(&ca, 1, 2).client_config(NodeId(1)).unwrap(), foreign.server_config().unwrap());
    assert_eq!(expect_rejection(result), PeerCertificateError::ForeignCluster(foreign.name()));
}

#[test]
fn self_signed_certificates_and_public_cas_are_rejected_on_both_sides() {
    let ca = testing::ca(1);
    let node1 = member_tls(&ca, 1, 1);
    let node2 = member_tls(&ca, 1, 2);
    let (chain, key) = self_signed(1, 2);
    let client = client_presenting(&node2, 1, chain, &key);
    assert_eq!(
        expect_certificate_error(handshake(client, node1.server_config().unwrap())),
        CertificateError::UnknownIssuer
    );

    let (chain, key) = self_signed(1, 1);
    let server = ServerConfig::builder_with_provider(peer_tls::crypto_provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(chain, PrivatePkcs8KeyDer::from(key).into())
        .unwrap();
    let server = Arc::new(server);
    assert_eq!(
        expect_certificate_error(handshake(node2.client_config(NodeId(1)).unwrap(), Arc::clone(&server))),
        CertificateError::UnknownIssuer
    );
    assert_eq!(
        expect_rejection(handshake(join_client_config(ca.pin(), &clock_at(NOW)).unwrap(), server)),
        PeerCertificateError::PinMismatch
    );
}

#[test]
fn ca_certificate_is_not_accepted_as_a_node() {
    let ca = testing::ca(1);
    let peer_tls = member_tls(&ca, 1, 9);
    let client = client_presenting(&peer_tls, 1, vec![ca.certificate().clone()], ca.private_key());
    assert!(handshake(client, member_tls(&ca, 1, 1).server_config().unwrap()).is_err());
}

#[test]
fn tls_1_2_is_rejected() {
    let ca = testing::ca(1);
    let mut roots = RootCertStore::empty();
    roots.add(ca.certificate().clone()).unwrap();
    let client = ClientConfig::builder_with_provider(peer_tls::crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS12])
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    let result = handshake(Arc::new(client), member_tls(&ca, 1, 1).server_config().unwrap());
    assert!(matches!(result.err(), Some(Error::PeerIncompatible(_))));
}

#[test]
fn expired_and_not_yet_valid_certificates_are_rejected_on_both_sides() {
    let ca = testing::ca(1);
    let before_validity = Timestamp(NOW.0 - BACKDATE_MS - 1000);
    for (now, should_connect) in [
        (before_validity, false),
        (NOW, true),
        (NOW.plus_ms(NODE_LIFETIME_MS - 1000), true),
        (NOW.plus_ms(NODE_LIFETIME_MS + 1000), false),
    ] {
        let build_tls = |node: u64, clock: Timestamp| {
            let identity = testing::node(&ca, 1, node, NOW);
            PeerTls::new(testing::cluster(1), std::slice::from_ref(ca.certificate()), &identity, clock_at(clock))
                .unwrap()
        };
        // First the client's clock is at that time, then the server's.
        let client_sees =
            handshake(build_tls(2, now).client_config(NodeId(1)).unwrap(), build_tls(1, NOW).server_config().unwrap());
        assert_eq!(client_sees.is_ok(), should_connect, "client at {now}");
        let server_sees =
            handshake(build_tls(2, NOW).client_config(NodeId(1)).unwrap(), build_tls(1, now).server_config().unwrap());
        assert_eq!(server_sees.is_ok(), should_connect, "server at {now}");
        let join_result = handshake(
            join_client_config(ca.pin(), &clock_at(now)).unwrap(),
            build_tls(1, NOW).server_config().unwrap(),
        );
        assert_eq!(join_result.is_ok(), should_connect, "joining at {now}");
    }
}

#[test]
fn a_renewed_certificate_is_presented_without_restart() {
    let ca = testing::ca(1);
    let time = Arc::new(AtomicU64::new(NOW.0));
    let clock = {
        let time = Arc::clone(&time);
        WallClock::new(move || time.load(Ordering::Relaxed))
    };
    let build_tls = |node: u64| {
        PeerTls::new(
            testing::cluster(1),
            std::slice::from_ref(ca.certificate()),
            &testing::node(&ca, 1, node, NOW),
            clock.clone(),
        )
        .unwrap()
    };
    let node1 = build_tls(1);
    let node2 = build_tls(2);
    let client = node2.client_config(NodeId(1)).unwrap();
    let server = node1.server_config().unwrap();
    assert!(handshake(Arc::clone(&client), Arc::clone(&server)).is_ok());

    let later = NOW.plus_ms(NODE_LIFETIME_MS + 1000);
    time.store(later.0, Ordering::Relaxed);
    let expired = handshake(Arc::clone(&client), Arc::clone(&server));
    assert!(matches!(expect_certificate_error(expired), CertificateError::ExpiredContext { .. }));

    let renewed = [testing::node(&ca, 1, 1, later), testing::node(&ca, 1, 2, later)];
    node1.replace_identity(&renewed[0]).unwrap();
    node2.replace_identity(&renewed[1]).unwrap();
    let connected = handshake(client, server).unwrap();
    assert_eq!(connected.client.peer_certificates().unwrap()[0], renewed[0].chain()[0]);
    assert_eq!(connected.server.peer_certificates().unwrap()[0], renewed[1].chain()[0]);
    assert!(
        matches!(node1.replace_identity(&renewed[1]), Err(PeerTlsError::IdentityMismatch { .. })),
        "another node's identity must be rejected"
    );
}

#[test]
fn joining_accepts_only_the_pinned_ca() {
    let ca = testing::ca(1);
    let other = testing::ca(2);
    let join = |pin: CaPin, server: &PeerTls| {
        handshake(join_client_config(pin, &clock_at(NOW)).unwrap(), server.server_config().unwrap())
    };
    assert!(join(ca.pin(), &member_tls(&ca, 1, 1)).is_ok());
    assert_eq!(expect_rejection(join(ca.pin(), &member_tls(&other, 2, 1))), PeerCertificateError::PinMismatch);
    assert_eq!(expect_rejection(join(CaPin([0; 32]), &member_tls(&ca, 1, 1))), PeerCertificateError::PinMismatch);

    // An impostor presents the right CA's certificate together with its own chain.
    let impostor = testing::node(&other, 1, 1, NOW);
    let chain = vec![impostor.chain()[0].clone(), ca.certificate().clone()];
    let server = ServerConfig::builder_with_provider(peer_tls::crypto_provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(chain, PrivatePkcs8KeyDer::from(impostor.private_key().to_vec()).into())
        .unwrap();
    let result = handshake(join_client_config(ca.pin(), &clock_at(NOW)).unwrap(), Arc::new(server));
    // Its issuer name is not that of the pinned CA.
    assert_eq!(expect_certificate_error(result), CertificateError::UnknownIssuer);
}

#[test]
fn long_chains_are_rejected_without_being_parsed() {
    let ca = testing::ca(1);
    let identity = testing::node(&ca, 1, 2, NOW);
    let mut chain = identity.chain().to_vec();
    chain.resize(50, ca.certificate().clone());
    let client = client_presenting(&member_tls(&ca, 1, 9), 1, chain, identity.private_key());
    assert_eq!(
        expect_rejection(handshake(client, member_tls(&ca, 1, 1).server_config().unwrap())),
        PeerCertificateError::ChainTooLong
    );
}

#[test]
fn garbage_closes_the_connection() {
    let server = member_tls(&testing::ca(1), 1, 1).server_config().unwrap();
    for garbage in [b"GET / HTTP/1.1\r\n\r\n".as_slice(), &[0; 64], &[0xff; 64], &[22, 3, 1, 0xff, 0xff]] {
        let mut connection = ServerConnection::new(Arc::clone(&server)).unwrap();
        let mut wire = garbage;
        while !wire.is_empty() {
            connection.read_tls(&mut wire).unwrap();
            if connection.process_new_packets().is_err() {
                break;
            }
        }
        assert!(connection.is_handshaking(), "{garbage:?}");
    }
}

#[test]
fn both_cas_are_trusted_during_a_rotation_and_only_the_new_one_after() {
    // Both CAs have the same name: that of the cluster.
    let old = testing::ca(1);
    let new = ClusterCa::generate(testing::cluster(1), NOW, [9; 16]).unwrap();
    let identity_from = |ca: &ClusterCa, node| testing::node(ca, 1, node, NOW);
    let both_cas = [new.certificate().clone(), old.certificate().clone()];
    let node1 = member_tls(&old, 1, 1);
    let node2 = member_tls(&old, 1, 2);
    let connect = |node1: &PeerTls, node2: &PeerTls| {
        handshake(node2.client_config(NodeId(1)).unwrap(), node1.server_config().unwrap())
    };
    let connected = connect(&node1, &node2).unwrap();
    let presented = connected.server.peer_certificates().unwrap().to_vec();

    node1.set_trusted_cas(&both_cas).unwrap();
    assert!(
        connect(&node1, &node2).is_ok() && node1.is_still_trusted(&presented),
        "the handshake works while only one node trusts the new CA"
    );
    node2.set_trusted_cas(&both_cas).unwrap();
    node2.replace_identity(&identity_from(&new, 2)).unwrap();
    assert_eq!(node2.issuer_pin(), Some(new.pin()));
    assert!(connect(&node1, &node2).is_ok(), "the handshake works between certificates from the old and the new CA");
    node1.replace_identity(&identity_from(&new, 1)).unwrap();
    let changes = node1.trust_version();
    node1.set_trusted_cas(&both_cas[..1]).unwrap();
    assert!(connect(&node1, &node2).is_ok());
    assert!(
        node1.trust_version() != changes && !node1.is_still_trusted(&presented),
        "certificates from the old CA are no longer trusted"
    );
    assert!(connect(&node1, &member_tls(&old, 1, 3)).is_err());
    assert!(node1.trusts_exactly(&both_cas[..1]) && !node1.trusts_exactly(&both_cas));
}
