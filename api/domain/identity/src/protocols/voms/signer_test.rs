//! Tests of a VO's signers, from the first certificate request to their replacement.

use std::sync::OnceLock;

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use raft_store_core::{Stored, TxDecision};
use rcgen::{
    CertificateParams, CertificateSigningRequestParams, DnType, IsCa, Issuer, KeyIdMethod, KeyPair, PKCS_RSA_SHA256,
};
use woad_attribute_certificates::SignerFault;

use super::tests::name;
use super::*;
use crate::testing::{START, World, root, vo as realm};

const HOST: &str = "voms.example.org";

/// Returns a CA's key, and two keys that it certifies. They are generated once, because RSA key generation is slow.
fn keys() -> &'static [KeyPair; 3] {
    static KEYS: OnceLock<[KeyPair; 3]> = OnceLock::new();
    KEYS.get_or_init(|| [(); 3].map(|()| KeyPair::generate_for(&PKCS_RSA_SHA256).unwrap()))
}

fn authority(called: &str) -> Issuer<'static, &'static KeyPair> {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, called);
    Issuer::new(params, &keys()[0])
}

fn sound(params: &mut CertificateParams, public_key: &[u8]) {
    params.is_ca = IsCa::ExplicitNoCa;
    let id = digest(&SHA1_FOR_LEGACY_USE_ONLY, public_key);
    params.key_identifier_method = KeyIdMethod::PreSpecified(id.as_ref().to_vec());
}

/// Issues a certificate for one of the keys, from the CA with this name. `host` is also its common name.
fn certified(key: usize, by: &str, host: &str) -> String {
    let mut params = CertificateParams::new(vec![host.to_owned()]).unwrap();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, host);
    sound(&mut params, keys()[key].public_key_raw());
    params.signed_by(&keys()[key], &authority(by)).unwrap().pem()
}

/// Signs a request as the CA would, with a certificate that expires in `year`.
fn answered(request: &str, by: &str, year: i32) -> String {
    let mut request = CertificateSigningRequestParams::from_pem(request).unwrap();
    let public_key = rcgen::PublicKeyData::der_bytes(&request.public_key).to_vec();
    sound(&mut request.params, &public_key);
    request.params.not_after = rcgen::date_time_ymd(year, 1, 1);
    request.signed_by(&authority(by)).unwrap().pem()
}

struct Cms(World);

impl Cms {
    /// Creates the VO `cms`, without a signer.
    fn new() -> Self {
        let world = World::new();
        world.decided(|tx| create(tx, &realm(), &name("cms"), &VoSettings::at(HOST, 15000), &root())).unwrap();
        Self(world)
    }

    /// Creates the VO with the certificate and key of a previous server.
    fn moved() -> Self {
        let cms = Self::new();
        let imported = cms.import(&certified(1, "CA 1", HOST), Some(&keys()[1].serialize_pem()));
        assert_eq!(imported, Ok(Place::Current));
        cms
    }

    fn vo(&self) -> Stored<Vos> {
        self.0.store.look(|view| get(view, &realm(), &name("cms"))).unwrap().unwrap()
    }

    fn import(&self, certificate: &str, key: Option<&str>) -> Result<Place, VoError> {
        let files = SignerFiles::read(certificate, key)?;
        self.0.decided(|tx| import(tx, &realm(), &name("cms"), &files, &root())).map(|imported| imported.place)
    }

    fn request(&self, new: Option<&NewKey>) -> Result<String, VoError> {
        self.0.decided(|tx| request(tx, &realm(), &name("cms"), None, new, &root()))
    }

    fn switch(&self) -> Result<(), VoError> {
        self.0.decided(|tx| switch(tx, &realm(), &name("cms"), &root()))
    }

    fn there(&self) -> [bool; 3] {
        Place::ALL.map(|place| self.0.store.look(|view| signer(view, &self.vo(), place)).unwrap().is_some())
    }

    /// Returns the subject and issuer of the current signer, or an empty string if there is none.
    fn signs(&self) -> String {
        let cache = SignerCache::default();
        let found = self.0.store.look(|view| cache.current(view, &self.vo())).unwrap();
        found.map_or_else(String::new, |signer| format!("{} by {}", signer.subject(), signer.issuer()))
    }
}

fn by(authority: &str) -> String {
    format!("/CN={HOST} by /CN={authority}")
}

#[test]
fn a_new_vo_signs_when_the_authority_has_answered() {
    let cms = Cms::new();
    assert_eq!((cms.request(None), cms.signs()), (Err(VoError::NoKey), String::new()));
    let text = cms.request(Some(&NewKey::generate().unwrap())).unwrap();
    assert_eq!(cms.there(), [false, false, true]);
    assert_eq!(cms.request(None).as_ref(), Ok(&text), "the request can be had again");
    assert_eq!(cms.import(&answered(&text, "CA 1", 2030), None), Ok(Place::Current));
    assert_eq!((cms.there(), cms.signs()), ([true, false, false], by("CA 1")));
    // A renewal for the same key takes effect immediately.
    let renewal = answered(&cms.request(None).unwrap(), "CA 1", 2031);
    assert_eq!(cms.import(&renewal, None), Ok(Place::Current));
    assert_eq!(cms.import(&renewal, None), Ok(Place::Current), "twice is once");
    let what: Vec<_> = cms.0.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert_eq!(what[1..], ["vo.create", "vo.request_certificate", "vo.import_signer", "vo.import_signer"]);
}

#[test]
fn one_with_another_issuer_waits_until_it_is_switched_to() {
    let cms = Cms::moved();
    assert_eq!((cms.signs(), cms.switch()), (by("CA 1"), Err(VoError::NothingWaits)));
    assert_eq!(cms.import(&certified(1, "CA 2", HOST), None), Ok(Place::Next));
    assert_eq!((cms.signs(), cms.there()), (by("CA 1"), [true, true, false]));
    // Renewals of the two signers are distinguished by their issuers, even with a new key.
    let other_key = keys()[2].serialize_pem();
    assert_eq!(cms.import(&certified(2, "CA 1", HOST), Some(&other_key)), Ok(Place::Current));
    assert_eq!(cms.import(&certified(2, "CA 2", HOST), None), Ok(Place::Next));
    cms.switch().unwrap();
    assert_eq!(cms.signs(), by("CA 2"));
    cms.switch().unwrap();
    assert_eq!(cms.signs(), by("CA 1"), "and back");
}

#[test]
fn a_signer_in_the_cache_is_the_one_of_the_state() {
    let (cms, cache) = (Cms::moved(), SignerCache::default());
    let current = || cms.0.store.look(|view| cache.current(view, &cms.vo())).unwrap().unwrap();
    let first = current();
    assert!(std::sync::Arc::ptr_eq(&first, &current()));
    cms.import(&certified(1, "CA 2", HOST), None).unwrap();
    cms.switch().unwrap();
    assert_eq!(current().issuer().slash(), "/CN=CA 2");
}

#[test]
fn what_sites_would_refuse_is_not_stored() {
    let cms = Cms::moved();
    let own = keys()[2].serialize_pem();
    let (good, elsewhere) = (certified(2, "CA 1", HOST), certified(2, "CA 1", "other.example.org"));
    let other_key = SignerFault::OtherKey(format!("/CN={HOST}"));
    for (certificate, key, fault) in [
        ("", None, VoError::Signer(SignerFault::NoCertificate)),
        (good.as_str(), None, VoError::ForeignCertificate),
        (&certified(1, "CA 1", HOST), Some(own.as_str()), VoError::Signer(other_key)),
        (
            &elsewhere,
            Some(&own),
            VoError::Signer(SignerFault::OtherHost { host: HOST.into(), names: "other.example.org".into() }),
        ),
    ] {
        assert_eq!(cms.import(certificate, key), Err(fault.clone()), "{fault}");
    }
    assert_eq!((cms.there(), cms.signs()), ([true, false, false], by("CA 1")));
}

#[test]
fn settings_change_one_by_one_and_a_host_must_fit_the_signer() {
    let cms = Cms::moved();
    let edit = |edit: fn(&mut VoSettings)| {
        cms.0.decided(|tx| update(tx, &realm(), &name("cms"), edit, None, &root())).map(|vo| vo.row.settings())
    };
    let changed = edit(|settings| settings.longest_seconds = 3600).unwrap();
    assert_eq!(changed, VoSettings { longest_seconds: 3600, ..VoSettings::at(HOST, 15000) });
    let moved = edit(|settings| settings.host = "elsewhere.example.org".into());
    assert!(matches!(moved, Err(VoError::Signer(SignerFault::OtherHost { .. }))), "{moved:?}");
    assert!(matches!(edit(|settings| settings.port = 0), Err(VoError::Settings(_))));
    let stale = Some(raft_store_core::Revision(1));
    let refused = cms.0.decided(|tx| update(tx, &realm(), &name("cms"), |_| (), stale, &root())).map(drop);
    assert_eq!(refused, Err(VoError::Changed));
}

#[test]
fn keys_are_sealed_and_go_with_their_vo() {
    let cms = Cms::moved();
    let key = keys()[1].serialize_der();
    assert!(!cms.0.holds(&key) && !format!("{:?}", cms.0.events()).contains("PRIVATE"));
    cms.0.decided(|tx| delete(tx, &realm(), &name("cms"), None, &root())).unwrap();
    cms.0.decided(|tx| create(tx, &realm(), &name("cms"), &VoSettings::at(HOST, 15000), &root())).unwrap();
    assert_eq!(cms.there(), [false; 3]);
}

#[test]
fn a_restored_cluster_signs_as_sites_know_it() {
    let (new, last) = (Cms::moved(), Cms::moved());
    last.import(&certified(1, "CA 2", HOST), None).unwrap();
    last.switch().unwrap();
    let take = || {
        let taken = |last: &raft_store_core::View<'_>| {
            Ok(new.0.store.run(|tx| take_signers(tx, last, &realm()).map(TxDecision::Commit)).unwrap())
        };
        last.0.store.look(taken).unwrap()
    };
    assert_eq!((take(), new.signs()), (vec![name("cms")], by("CA 2")));
    assert!(take().is_empty());
}

#[test]
fn a_certificate_that_has_ended_is_refused() {
    let cms = Cms::moved();
    let mut params = CertificateParams::new(vec![HOST.to_owned()]).unwrap();
    sound(&mut params, keys()[1].public_key_raw());
    params.not_after = time::OffsetDateTime::from_unix_timestamp(START.seconds().cast_signed()).unwrap();
    let ended = params.signed_by(&keys()[1], &authority("CA 1")).unwrap().pem();
    assert!(matches!(cms.import(&ended, None), Err(VoError::Signer(SignerFault::Expired(_)))));
}
