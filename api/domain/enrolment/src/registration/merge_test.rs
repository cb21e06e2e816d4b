//! Tests for registration requests from users who already have an account.

use woad_identity::access::Caller;
use woad_identity::registration::{self, RequestStatus};
use woad_identity::user::{self, CertificateIdentity, Name, NewCertificate, Provenance, UserPatch};
use woad_test_realm::vo;

use super::testing::{lena, stranger};
use super::*;
use crate::group_request::testing::{ADA, MIRA, PAT, Scene};

fn certificate(subject: &str, issuer: &str) -> CertificateIdentity {
    CertificateIdentity::from_names(subject, issuer).unwrap()
}

/// Creates a fixture in which Mira Vogt is a member with a certificate.
fn scene() -> Scene {
    let (scene, system) = (Scene::with_registration(), Caller::system());
    let name = Name { given: "Mira".into(), family: "Vogt".into(), ..Name::default() };
    let patch = UserPatch { name: Some(name), ..UserPatch::default() };
    let (realm, by) = (scene.realm_row(), Provenance::Administrator);
    scene.decided(|tx| user::update(tx, &realm, MIRA, &patch, None, by, &system));
    let identity = certificate("CN=Mira Vogt,O=Lab", "CN=Old CA");
    let new = NewCertificate { identity, label: "old".into(), primary: true };
    scene.decided(|tx| user::add_certificate(tx, &vo(), MIRA, &new, by, &system));
    scene
}

/// Registers Mira again, with a different certificate and email address.
fn again(scene: &Scene, certificate: CertificateIdentity) -> RequestId {
    let new = NewRegistration {
        given_name: "Mira Anna".into(),
        family_name: "VOGT".into(),
        email: "m.vogt@uni.example".into(),
        certificate: Some(certificate),
        ..lena()
    };
    scene.applicant(&new).0
}

#[test]
fn whoever_decides_reads_which_members_may_be_the_same_person() {
    let scene = scene();
    let alike = |certificate| {
        let id = again(&scene, certificate);
        let alike = scene.memory.look(|view| {
            let request = registration::get(view, &vo(), id)?.unwrap();
            similar(view, &vo(), &request.row)
        });
        alike.unwrap().into_iter().map(|(member, likeness)| (member == MIRA, likeness.name())).collect::<Vec<_>>()
    };
    assert_eq!(alike(certificate("CN=M. Vogt", "CN=New CA")), [(true, "name")]);
    assert_eq!(alike(certificate("CN=Mira Vogt,O=Lab", "CN=New CA")), [(true, "certificate-name"), (true, "name")]);
    assert_eq!(alike(certificate("CN=Mira Vogt,O=Lab", "CN=Old CA")), [(true, "certificate"), (true, "name")]);
}

#[test]
fn a_second_application_becomes_a_second_login_once_the_member_says_so() {
    let scene = scene();
    let id = again(&scene, certificate("CN=Mira Vogt,O=Lab", "CN=New CA"));
    let (realm, link, ada) = (scene.realm_row(), scene.fresh_link(), scene.by(ADA));
    scene.decided(|tx| offer(tx, &realm, id, MIRA, &link, &ada));
    assert!(scene.letters().pop().unwrap().2.contains(link.token.reveal()));
    assert_eq!(scene.seen(|seen| seen.user(MIRA)).unwrap().row.certificates.len(), 1, "nothing merges by itself");
    let merged = |by: &Caller| scene.memory.run(|tx| merge(tx, &realm, &link.token.hash(), by)).unwrap();
    for other in [stranger(), scene.by(PAT)] {
        assert_eq!(merged(&other).unwrap_err(), MergeError::SomebodyElse);
    }
    let mira = merged(&scene.by(MIRA)).unwrap();
    assert_eq!((mira.key.1, mira.row.certificates.len(), mira.row.emails.len()), (MIRA, 2, 2));
    assert_eq!(mira.row.name.unwrap().given, "Mira", "her profile stays as it is");
    assert!(scene.named("lena").is_none(), "there is one account");
    let request = scene.application(&link).unwrap();
    assert_eq!((request.row.status().unwrap(), request.row.account().unwrap()), (RequestStatus::Approved, MIRA));
    assert!(merged(&scene.by(MIRA)).is_err());
}

#[test]
fn a_merge_needs_the_permissions_that_its_author_has_now() {
    use woad_identity::realm::SettingsPatch;
    use woad_identity::role::{self, Holder, Role};

    use crate::group_request::testing::{CMS, MAX};

    let scene = scene();
    scene.set(SettingsPatch { registration_groups: Some("cms".into()), ..SettingsPatch::default() });
    let (id, _) = scene.applicant(&NewRegistration { group: Some(CMS), ..lena() });
    let (realm, link, max, mira) = (scene.realm_row(), scene.fresh_link(), scene.by(MAX), scene.by(MIRA));
    scene.decided(|tx| offer(tx, &realm, id, MIRA, &link, &max));
    scene.decided(|tx| role::grant(tx, &vo(), Role::Administrator, Holder::Group(CMS), None, &Caller::system()));
    let merged = scene.memory.run(|tx| merge(tx, &realm, &link.token.hash(), &mira));
    assert!(matches!(merged, Err(raft_store_core::StoreError::Denied(_))), "{merged:?}");
}
