//! Tests which user a certificate signs in.

use super::testing::{ANNA, HOME_IP, caller_from, expect_signed_in, setup};
use super::*;
use crate::authentication::session::testing::set_active;
use crate::authentication::session::{Amr, SessionParams};
use crate::opaque_token::TokenHash;
use crate::testing::{TestRealm, root, vo};
use crate::users::access_blocker::AccessBlocker;
use crate::users::user::{
    self, CertificateIdentity, NewCertificate, Provenance, UnlinkIdentityError, UnlinkOwnIdentityError,
};

const PEM: &str = include_str!("../../../testdata/user.pem");

fn certificate() -> CertificateIdentity {
    let der = x509_parser::pem::parse_x509_pem(PEM.as_bytes()).unwrap().1.contents;
    CertificateIdentity::from_presented(&der).unwrap()
}

fn sign_in(fixture: &TestRealm, certificate: &CertificateIdentity) -> Result<CompletedSignIn, CertificateSignInError> {
    let seed = SessionParams {
        hash: TokenHash::digest(b"new"),
        amr: vec![Amr::Certificate],
        ip: None,
        user_agent: String::new(),
    };
    let new = NewSession {
        params: seed,
        previous_session: None,
        new_device_id: [1; 16],
        client: None,
        return_to: String::new(),
    };
    let realm = fixture.realm();
    fixture
        .transact(|tx| with_certificate(tx, &realm, certificate, &new, None, &caller_from(HOME_IP)))
        .map(expect_signed_in)
}

fn link_certificate(fixture: &TestRealm, identity: CertificateIdentity) {
    let new = NewCertificate { identity, label: "Grid".into(), primary: false };
    fixture.transact(|tx| user::add_certificate(tx, &vo(), ANNA, &new, Provenance::Administrator, &root())).unwrap();
}

#[test]
fn a_linked_certificate_signs_its_owner_in_while_they_are_active() {
    let fixture = setup();
    let presented = certificate();
    assert_eq!(sign_in(&fixture, &presented), Err(CertificateSignInError::NotLinked));
    link_certificate(&fixture, CertificateIdentity { pem: String::new(), ..presented.clone() });
    let session = sign_in(&fixture, &presented).unwrap().session;
    assert_eq!((session.user().key.1, session.amr()), (ANNA, &[Amr::Certificate][..]));
    let event = fixture.events().pop().unwrap();
    assert_eq!((&event["what"], &event["changes"]["amr"]), (&"session.start".into(), &serde_json::json!(["swk"])));
    set_active(&fixture, ANNA, false);
    assert_eq!(sign_in(&fixture, &presented), Err(CertificateSignInError::UserBlocked(AccessBlocker::Suspended)));
    let other = CertificateIdentity::from_names(presented.subject.as_str(), "CN=Another authority").unwrap();
    assert_eq!(sign_in(&fixture, &other), Err(CertificateSignInError::NotLinked));
}

#[test]
fn the_latest_certificate_is_kept_with_its_label() {
    let fixture = setup();
    let presented = certificate();
    link_certificate(&fixture, CertificateIdentity { pem: String::new(), ..presented.clone() });
    let stored_certificate = || {
        let user = fixture.store.with_view(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap();
        let [only_certificate] = user.row.certificates.as_slice() else { panic!("expected exactly one certificate") };
        (only_certificate.label.clone(), only_certificate.not_after())
    };
    assert_eq!(stored_certificate(), ("Grid".into(), None));
    sign_in(&fixture, &presented).unwrap();
    assert_eq!(stored_certificate(), ("Grid".into(), presented.not_after()));
    assert!(presented.not_after().is_some());
    let revision = fixture.store.with_view(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().revision;
    sign_in(&fixture, &presented).unwrap();
    let later_revision = fixture.store.with_view(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().revision;
    assert_eq!(revision, later_revision, "the same certificate writes nothing");
}

#[test]
fn users_link_and_unlink_certificates_only_in_their_own_browser() {
    let fixture = setup();
    let presented = certificate();
    let idle = crate::ids::UserId([2; 16]);
    link_certificate(&fixture, presented.clone());
    let session = sign_in(&fixture, &presented).unwrap().session;
    let anna = crate::access::Caller::session(&session, None, "r");
    let unlink = |id| fixture.transact(|tx| user::unlink_own_certificate(tx, &vo(), id, &presented, &anna));
    assert!(unlink(ANNA).is_ok());
    assert_eq!(unlink(ANNA), Err(UnlinkOwnIdentityError::Unlink(UnlinkIdentityError::NotLinked)));
    fixture.transact(|tx| user::link_own_certificate(tx, &vo(), ANNA, &presented, &anna)).unwrap();
    let denied = fixture.store.run(|tx| user::link_own_certificate(tx, &vo(), idle, &presented, &anna));
    assert!(denied.is_err(), "another user's account");
}
