//! Tests for registration requests from users who already have an account.

use woad_identity::RecordKey as _;
use woad_identity::access::Caller;
use woad_identity::lifecycle::registration::{self, RequestStatus};
use woad_identity::users::user::{self, CertificateIdentity, NameParts, NewCertificate, Provenance, UserPatch};
use woad_test_realm::vo;

use super::testing::{anonymous_caller, lena_registration};
use super::*;
use crate::group_request::testing::{ADA, Fixture, MIRA, PAT};

fn certificate(subject: &str, issuer: &str) -> CertificateIdentity {
    CertificateIdentity::from_names(subject, issuer).unwrap()
}

/// Creates a fixture in which Mira Vogt is a member with a certificate.
fn new_fixture() -> Fixture {
    let fixture = Fixture::with_registration();
    let system = Caller::system();
    let name = NameParts { given: "Mira".into(), family: "Vogt".into(), ..NameParts::default() };
    let patch = UserPatch { name: Some(name), ..UserPatch::default() };
    let realm = fixture.realm_row();
    let provenance = Provenance::Administrator;
    fixture.run_operation(|tx| user::update(tx, &realm, MIRA, &patch, None, provenance, &system));
    let identity = certificate("CN=Mira Vogt,O=Lab", "CN=Old CA");
    let new = NewCertificate { identity, label: "old".into(), primary: true };
    fixture.run_operation(|tx| user::add_certificate(tx, &vo(), MIRA, &new, provenance, &system));
    fixture
}

/// Registers Mira again, with a different certificate and email address.
fn register_again(fixture: &Fixture, certificate: CertificateIdentity) -> RequestId {
    let new = NewRegistration {
        given_name: "Mira Anna".into(),
        family_name: "VOGT".into(),
        email: "m.vogt@uni.example".into(),
        certificate: Some(certificate),
        ..lena_registration()
    };
    fixture.confirmed_applicant(&new).0
}

#[test]
fn approver_sees_possible_duplicate_members() {
    let fixture = new_fixture();
    let duplicates_of = |certificate| {
        let id = register_again(&fixture, certificate);
        let duplicates = fixture.memory_store.with_view(|view| {
            let request = registration::get(view, &vo(), id)?.unwrap();
            find_duplicates(view, &vo(), &request.row)
        });
        duplicates.unwrap().into_iter().map(|(member, likeness)| (member == MIRA, likeness.name())).collect::<Vec<_>>()
    };
    assert_eq!(duplicates_of(certificate("CN=M. Vogt", "CN=New CA")), [(true, "name")]);
    assert_eq!(
        duplicates_of(certificate("CN=Mira Vogt,O=Lab", "CN=New CA")),
        [(true, "certificate-name"), (true, "name")]
    );
    assert_eq!(duplicates_of(certificate("CN=Mira Vogt,O=Lab", "CN=Old CA")), [(true, "certificate"), (true, "name")]);
}

#[test]
fn second_registration_becomes_a_second_login_once_the_member_confirms() {
    let fixture = new_fixture();
    let id = register_again(&fixture, certificate("CN=Mira Vogt,O=Lab", "CN=New CA"));
    let realm = fixture.realm_row();
    let link = fixture.new_link();
    let ada = fixture.session_caller(ADA);
    fixture.run_operation(|tx| offer_merge(tx, &realm, id, MIRA, &link, &ada));
    assert!(fixture.queued_emails().pop().unwrap().2.contains(link.token.reveal()));
    assert_eq!(
        fixture.read_as_system(|seen| seen.user(MIRA)).unwrap().row.certificates.len(),
        1,
        "registrations are not merged automatically"
    );
    let merge_as =
        |provenance: &Caller| fixture.memory_store.run(|tx| merge(tx, &realm, &link.token.hash(), provenance)).unwrap();
    for other in [anonymous_caller(), fixture.session_caller(PAT)] {
        assert_eq!(merge_as(&other).unwrap_err(), MergeRegistrationError::WrongUser);
    }
    let mira = merge_as(&fixture.session_caller(MIRA)).unwrap();
    assert_eq!((mira.id(), mira.row.certificates.len(), mira.row.emails.len()), (MIRA, 2, 2));
    assert_eq!(mira.row.name.unwrap().given, "Mira", "Mira's profile is unchanged");
    assert!(fixture.user_named("lena").is_none(), "no second account is created");
    let request = fixture.find_registration(&link).unwrap();
    assert_eq!((request.row.status().unwrap(), request.row.account().unwrap()), (RequestStatus::Approved, MIRA));
    assert!(merge_as(&fixture.session_caller(MIRA)).is_err());
}

#[test]
fn a_merge_needs_the_permissions_that_its_author_has_now() {
    use woad_identity::realms::realm::SettingsPatch;
    use woad_identity::users::admin_role::{self, Role, RoleHolder};

    use crate::group_request::testing::{CMS, MAX};

    let fixture = new_fixture();
    fixture.update_settings(SettingsPatch { registration_groups: Some("cms".into()), ..SettingsPatch::default() });
    let (id, _) = fixture.confirmed_applicant(&NewRegistration { group: Some(CMS), ..lena_registration() });
    let realm = fixture.realm_row();
    let link = fixture.new_link();
    let max = fixture.session_caller(MAX);
    let mira = fixture.session_caller(MIRA);
    fixture.run_operation(|tx| offer_merge(tx, &realm, id, MIRA, &link, &max));
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::Administrator, RoleHolder::Group(CMS), None, &Caller::system())
    });
    let merged = fixture.memory_store.run(|tx| merge(tx, &realm, &link.token.hash(), &mira));
    assert!(matches!(merged, Err(raft_store_core::StoreError::Denied(_))), "{merged:?}");
}
