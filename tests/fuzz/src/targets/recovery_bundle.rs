//! Fuzzes the parser of the recovery bundle that operators keep.

use std::sync::OnceLock;

use raft_store::RecoveryBundle;
use raft_store::trust::ca::ClusterCa;
use raft_store::trust::cluster_key::ClusterKey;
use raft_store_core::Timestamp;
use rustls_pki_types::CertificateDer;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "recovery_bundle",
    run: target,
    seeds,
    dictionary: &[
        "woad-recovery-bundle-1",
        "\"format\":",
        "-----BEGIN CERTIFICATE-----",
        "-----END",
        "\\n",
        "\\u0000",
        "{",
        "[[",
    ],
    rounds: 3000,
};

const CA: (&[u8], &[u8]) = (include_bytes!("../../fixtures/ca.der"), include_bytes!("../../fixtures/ca.p8"));

fn valid_bundle() -> &'static str {
    static TEXT: OnceLock<String> = OnceLock::new();
    TEXT.get_or_init(|| {
        let bundle = RecoveryBundle {
            cluster: "0b0a8a2e-3a0c-4d3f-9d2c-1f2e3d4c5b6a".parse().unwrap(),
            created_at: Timestamp(1_700_000_000_000),
            cluster_key: ClusterKey::from_bytes(&[7; 32]).unwrap(),
            earlier_keys: vec![ClusterKey::from_bytes(&[8; 32]).unwrap()],
            ca: ClusterCa::from_parts(CertificateDer::from(CA.0), CA.1).unwrap(),
        };
        bundle.to_text().unwrap().to_string()
    })
}

fn seeds() -> Vec<Vec<u8>> {
    vec![valid_bundle().as_bytes().to_vec()]
}

/// Checks that a bundle parsed from arbitrary text is complete: it is unchanged after it is written and parsed again.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let Ok(bundle) = RecoveryBundle::from_text(text) else { return };
    let written = bundle.to_text().expect("a bundle must serialise");
    let reparsed = RecoveryBundle::from_text(&written).expect("a bundle must survive a round trip");
    assert_eq!(*reparsed.to_text().unwrap(), *written);
}
