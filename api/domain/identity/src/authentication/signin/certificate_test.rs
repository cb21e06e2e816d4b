//! Tests which user a certificate signs in.

use super::testing::{ANNA, HOME, from, whole, world};
use super::*;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::session::testing::set_active;
use crate::session::{Amr, SessionSeed};
use crate::testing::{World, root, vo};
use crate::user::{self, CertificateIdentity, NewCertificate, Provenance, UnlinkError, UnlinkOwnError};

const PEM: &str = include_str!("../../../testdata/person.pem");

fn certificate() -> CertificateIdentity {
    let der = x509_parser::pem::parse_x509_pem(PEM.as_bytes()).unwrap().1.contents;
    CertificateIdentity::presented(&der).unwrap()
}

fn sign_in(world: &World, certificate: &CertificateIdentity) -> Result<SignedIn, CertificateRefused> {
    let seed = SessionSeed {
        hash: TokenHash::of(b"new"),
        amr: vec![Amr::Certificate],
        address: None,
        user_agent: String::new(),
    };
    let new = NewSession { seed, old: None, device: [1; 16], going: String::new() };
    let realm = world.realm();
    world.decided(|tx| with_certificate(tx, &realm, certificate, &new, None, &from(HOME))).map(whole)
}

fn link(world: &World, identity: CertificateIdentity) {
    let new = NewCertificate { identity, label: "Grid".into(), primary: false };
    world.decided(|tx| user::add_certificate(tx, &vo(), ANNA, &new, Provenance::Administrator, &root())).unwrap();
}

#[test]
fn a_linked_certificate_signs_its_owner_in_while_they_are_active() {
    let (world, shown) = (world(), certificate());
    assert_eq!(sign_in(&world, &shown), Err(CertificateRefused::NotLinked));
    link(&world, CertificateIdentity { pem: String::new(), ..shown.clone() });
    let session = sign_in(&world, &shown).unwrap().session;
    assert_eq!((session.user().key.1, session.amr()), (ANNA, &[Amr::Certificate][..]));
    let event = world.events().pop().unwrap();
    assert_eq!((&event["what"], &event["changes"]["amr"]), (&"session.start".into(), &serde_json::json!(["swk"])));
    set_active(&world, ANNA, false);
    assert_eq!(sign_in(&world, &shown), Err(CertificateRefused::Stopped(Obstacle::Suspended)));
    let other = CertificateIdentity::from_names(shown.subject.as_str(), "CN=Another authority").unwrap();
    assert_eq!(sign_in(&world, &other), Err(CertificateRefused::NotLinked));
}

#[test]
fn the_latest_certificate_is_kept_with_its_label() {
    let (world, shown) = (world(), certificate());
    link(&world, CertificateIdentity { pem: String::new(), ..shown.clone() });
    let kept = || {
        let person = world.store.look(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap();
        let [one] = person.row.certificates.as_slice() else { panic!("not one") };
        (one.label.clone(), one.ends())
    };
    assert_eq!(kept(), ("Grid".into(), None));
    sign_in(&world, &shown).unwrap();
    assert_eq!(kept(), ("Grid".into(), shown.ends()));
    assert!(shown.ends().is_some());
    let revision = world.store.look(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().revision;
    sign_in(&world, &shown).unwrap();
    let again = world.store.look(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().revision;
    assert_eq!(revision, again, "the same certificate writes nothing");
}

#[test]
fn people_link_and_unlink_in_their_own_browser_alone() {
    let (world, shown) = (world(), certificate());
    let idle = crate::ids::UserId([2; 16]);
    link(&world, shown.clone());
    let session = sign_in(&world, &shown).unwrap().session;
    let anna = crate::access::Caller::session(&session, None, "r");
    let unlink = |id| world.decided(|tx| user::unlink_own_certificate(tx, &vo(), id, &shown, &anna));
    assert!(unlink(ANNA).is_ok());
    assert_eq!(unlink(ANNA), Err(UnlinkOwnError::Unlink(UnlinkError::NotTheirs)));
    world.decided(|tx| user::link_own_certificate(tx, &vo(), ANNA, &shown, &anna)).unwrap();
    let denied = world.store.run(|tx| user::link_own_certificate(tx, &vo(), idle, &shown, &anna));
    assert!(denied.is_err(), "somebody else's account");
}
