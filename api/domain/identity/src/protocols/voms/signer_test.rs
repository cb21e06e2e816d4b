//! Tests of a VO's signers, from the first certificate request to their replacement.

use std::sync::OnceLock;

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use raft_store_core::{StoredRecord, TxDecision};
use rcgen::{
    CertificateParams, CertificateSigningRequestParams, DnType, IsCa, Issuer, KeyIdMethod, KeyPair, PKCS_RSA_SHA256,
};
use woad_attribute_certificates::SignerError;

use super::tests::vo_name;
use super::*;
use crate::testing::{START, TestRealm, root, vo as realm};

const HOST: &str = "voms.example.org";

/// Returns a CA's key, and two keys that it certifies. They are generated once, because RSA key generation is slow.
fn keys() -> &'static [KeyPair; 3] {
    static KEYS: OnceLock<[KeyPair; 3]> = OnceLock::new();
    KEYS.get_or_init(|| [(); 3].map(|()| KeyPair::generate_for(&PKCS_RSA_SHA256).unwrap()))
}

fn new_ca(common_name: &str) -> Issuer<'static, &'static KeyPair> {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, common_name);
    Issuer::new(params, &keys()[0])
}

fn set_valid_extensions(params: &mut CertificateParams, public_key: &[u8]) {
    params.is_ca = IsCa::ExplicitNoCa;
    let id = digest(&SHA1_FOR_LEGACY_USE_ONLY, public_key);
    params.key_identifier_method = KeyIdMethod::PreSpecified(id.as_ref().to_vec());
}

/// Issues a certificate for one of the keys, from the CA with this name. `host` is also its common name.
fn issue_certificate(key: usize, ca_name: &str, host: &str) -> String {
    let mut params = CertificateParams::new(vec![host.to_owned()]).unwrap();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, host);
    set_valid_extensions(&mut params, keys()[key].public_key_raw());
    params.signed_by(&keys()[key], &new_ca(ca_name)).unwrap().pem()
}

/// Signs a request as the CA would, with a certificate that expires in `year`.
fn sign_csr(request: &str, ca_name: &str, year: i32) -> String {
    let mut request = CertificateSigningRequestParams::from_pem(request).unwrap();
    let public_key = rcgen::PublicKeyData::der_bytes(&request.public_key).to_vec();
    set_valid_extensions(&mut request.params, &public_key);
    request.params.not_after = rcgen::date_time_ymd(year, 1, 1);
    request.signed_by(&new_ca(ca_name)).unwrap().pem()
}

struct VoFixture(TestRealm);

impl VoFixture {
    /// Creates the VO `cms`, without a signer.
    fn new() -> Self {
        let fixture = TestRealm::new();
        fixture.transact(|tx| create(tx, &realm(), &vo_name("cms"), &VoSettings::new(HOST, 15000), &root())).unwrap();
        Self(fixture)
    }

    /// Creates the VO with the certificate and key of a previous server.
    fn migrated() -> Self {
        let cms = Self::new();
        let imported = cms.import(&issue_certificate(1, "CA 1", HOST), Some(&keys()[1].serialize_pem()));
        assert_eq!(imported, Ok(SignerSlot::Current));
        cms
    }

    fn vo(&self) -> StoredRecord<Vos> {
        self.0.store.with_view(|view| get(view, &realm(), &vo_name("cms"))).unwrap().unwrap()
    }

    fn import(&self, certificate: &str, key: Option<&str>) -> Result<SignerSlot, VoError> {
        let files = SignerFiles::from_pem(certificate, key)?;
        self.0.transact(|tx| import(tx, &realm(), &vo_name("cms"), &files, &root())).map(|imported| imported.slot)
    }

    fn request(&self, new: Option<&NewSignerKey>) -> Result<String, VoError> {
        self.0.transact(|tx| create_csr(tx, &realm(), &vo_name("cms"), None, new, &root()))
    }

    fn switch(&self) -> Result<(), VoError> {
        self.0.transact(|tx| switch_signer(tx, &realm(), &vo_name("cms"), &root()))
    }

    fn occupied_slots(&self) -> [bool; 3] {
        SignerSlot::ALL.map(|slot| self.0.store.with_view(|view| get_signer(view, &self.vo(), slot)).unwrap().is_some())
    }

    /// Returns the subject and issuer of the current signer, or an empty string if there is none.
    fn current_signer(&self) -> String {
        let cache = SignerCache::default();
        let current = self.0.store.with_view(|view| cache.current(view, &self.vo())).unwrap();
        current.map_or_else(String::new, |signer| format!("{} by {}", signer.subject(), signer.issuer()))
    }
}

fn signer_issued_by(ca_name: &str) -> String {
    format!("/CN={HOST} by /CN={ca_name}")
}

#[test]
fn new_vo_signs_once_the_ca_has_issued_its_certificate() {
    let cms = VoFixture::new();
    assert_eq!((cms.request(None), cms.current_signer()), (Err(VoError::NoKey), String::new()));
    let text = cms.request(Some(&NewSignerKey::generate().unwrap())).unwrap();
    assert_eq!(cms.occupied_slots(), [false, false, true]);
    assert_eq!(cms.request(None).as_ref(), Ok(&text), "the same request is returned again");
    assert_eq!(cms.import(&sign_csr(&text, "CA 1", 2030), None), Ok(SignerSlot::Current));
    assert_eq!((cms.occupied_slots(), cms.current_signer()), ([true, false, false], signer_issued_by("CA 1")));
    // A renewal for the same key takes effect immediately.
    let renewal = sign_csr(&cms.request(None).unwrap(), "CA 1", 2031);
    assert_eq!(cms.import(&renewal, None), Ok(SignerSlot::Current));
    assert_eq!(cms.import(&renewal, None), Ok(SignerSlot::Current), "importing is idempotent");
    let event_names: Vec<_> = cms.0.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert_eq!(event_names[1..], ["vo.create", "vo.request_certificate", "vo.import_signer", "vo.import_signer"]);
}

#[test]
fn signer_with_another_issuer_waits_for_the_switch() {
    let cms = VoFixture::migrated();
    assert_eq!((cms.current_signer(), cms.switch()), (signer_issued_by("CA 1"), Err(VoError::NoNextSigner)));
    assert_eq!(cms.import(&issue_certificate(1, "CA 2", HOST), None), Ok(SignerSlot::Next));
    assert_eq!((cms.current_signer(), cms.occupied_slots()), (signer_issued_by("CA 1"), [true, true, false]));
    // Renewals of the two signers are distinguished by their issuers, even with a new key.
    let other_key = keys()[2].serialize_pem();
    assert_eq!(cms.import(&issue_certificate(2, "CA 1", HOST), Some(&other_key)), Ok(SignerSlot::Current));
    assert_eq!(cms.import(&issue_certificate(2, "CA 2", HOST), None), Ok(SignerSlot::Next));
    cms.switch().unwrap();
    assert_eq!(cms.current_signer(), signer_issued_by("CA 2"));
    cms.switch().unwrap();
    assert_eq!(cms.current_signer(), signer_issued_by("CA 1"), "switching again restores the first signer");
}

#[test]
fn cached_signer_matches_the_stored_one() {
    let cms = VoFixture::migrated();
    let cache = SignerCache::default();
    let cached_signer = || cms.0.store.with_view(|view| cache.current(view, &cms.vo())).unwrap().unwrap();
    let first = cached_signer();
    assert!(std::sync::Arc::ptr_eq(&first, &cached_signer()));
    cms.import(&issue_certificate(1, "CA 2", HOST), None).unwrap();
    cms.switch().unwrap();
    assert_eq!(cached_signer().issuer().to_openssl(), "/CN=CA 2");
}

#[test]
fn signer_that_sites_would_reject_is_not_stored() {
    let cms = VoFixture::migrated();
    let key_pem = keys()[2].serialize_pem();
    let valid_certificate = issue_certificate(2, "CA 1", HOST);
    let other_host_certificate = issue_certificate(2, "CA 1", "other.example.org");
    let other_key = SignerError::KeyMismatch(format!("/CN={HOST}"));
    for (certificate, key, error) in [
        ("", None, VoError::InvalidSigner(SignerError::NoCertificate)),
        (valid_certificate.as_str(), None, VoError::CertificateKeyMismatch),
        (&issue_certificate(1, "CA 1", HOST), Some(key_pem.as_str()), VoError::InvalidSigner(other_key)),
        (
            &other_host_certificate,
            Some(&key_pem),
            VoError::InvalidSigner(SignerError::HostMismatch { host: HOST.into(), names: "other.example.org".into() }),
        ),
    ] {
        assert_eq!(cms.import(certificate, key), Err(error.clone()), "{error}");
    }
    assert_eq!((cms.occupied_slots(), cms.current_signer()), ([true, false, false], signer_issued_by("CA 1")));
}

#[test]
fn settings_change_individually_and_the_host_must_match_the_signer() {
    let cms = VoFixture::migrated();
    let edit = |edit: fn(&mut VoSettings)| {
        cms.0.transact(|tx| update(tx, &realm(), &vo_name("cms"), edit, None, &root())).map(|vo| vo.row.settings())
    };
    let changed = edit(|settings| settings.max_lifetime_seconds = 3600).unwrap();
    assert_eq!(changed, VoSettings { max_lifetime_seconds: 3600, ..VoSettings::new(HOST, 15000) });
    let moved = edit(|settings| settings.host = "elsewhere.example.org".into());
    assert!(matches!(moved, Err(VoError::InvalidSigner(SignerError::HostMismatch { .. }))), "{moved:?}");
    assert!(matches!(edit(|settings| settings.port = 0), Err(VoError::InvalidSettings(_))));
    let stale = Some(raft_store_core::Revision(1));
    let error = cms.0.transact(|tx| update(tx, &realm(), &vo_name("cms"), |_| (), stale, &root())).map(drop);
    assert_eq!(error, Err(VoError::RevisionMismatch));
}

#[test]
fn keys_are_sealed_and_deleted_with_their_vo() {
    let cms = VoFixture::migrated();
    let key = keys()[1].serialize_der();
    assert!(!cms.0.state_contains(&key) && !format!("{:?}", cms.0.events()).contains("PRIVATE"));
    cms.0.transact(|tx| delete(tx, &realm(), &vo_name("cms"), None, &root())).unwrap();
    cms.0.transact(|tx| create(tx, &realm(), &vo_name("cms"), &VoSettings::new(HOST, 15000), &root())).unwrap();
    assert_eq!(cms.occupied_slots(), [false; 3]);
}

#[test]
fn restored_cluster_uses_the_signer_that_sites_know() {
    let new = VoFixture::migrated();
    let last = VoFixture::migrated();
    last.import(&issue_certificate(1, "CA 2", HOST), None).unwrap();
    last.switch().unwrap();
    let copy_signers = || {
        let copy_from = |last: &raft_store_core::View<'_>| {
            Ok(new.0.store.run(|tx| copy_latest_signers(tx, last, &realm()).map(TxDecision::Commit)).unwrap())
        };
        last.0.store.with_view(copy_from).unwrap()
    };
    assert_eq!((copy_signers(), new.current_signer()), (vec![vo_name("cms")], signer_issued_by("CA 2")));
    assert!(copy_signers().is_empty());
}

#[test]
fn expired_certificate_is_rejected() {
    let cms = VoFixture::migrated();
    let mut params = CertificateParams::new(vec![HOST.to_owned()]).unwrap();
    set_valid_extensions(&mut params, keys()[1].public_key_raw());
    params.not_after = time::OffsetDateTime::from_unix_timestamp(START.seconds().cast_signed()).unwrap();
    let ended = params.signed_by(&keys()[1], &new_ca("CA 1")).unwrap().pem();
    assert!(matches!(cms.import(&ended, None), Err(VoError::InvalidSigner(SignerError::Expired(_)))));
}
