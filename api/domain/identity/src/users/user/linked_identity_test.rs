use super::tests::{create_user, find_user, new_user, uid};
use super::*;
use crate::RecordKey as _;
use crate::testing::{TestRealm, root, vo};

const ED25519: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
const OTHER: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4g";

fn fixture() -> TestRealm {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    create_user(&fixture, &new_user(2, "bob", &[])).unwrap();
    fixture
}

fn certificate(subject: &str, label: &str) -> NewCertificate {
    let identity = CertificateIdentity::from_names(subject, "CN=CA,O=Example").unwrap();
    NewCertificate { identity, label: label.into(), primary: false }
}

fn primary_certificate(subject: &str, label: &str) -> NewCertificate {
    NewCertificate { primary: true, ..certificate(subject, label) }
}

fn add(fixture: &TestRealm, n: u8, new: &NewCertificate) -> Result<Vec<(String, String, bool)>, LinkIdentityError> {
    let added = fixture.transact(|tx| add_certificate(tx, &vo(), uid(n), new, Provenance::Administrator, &root()));
    added.map(|stored| certificate_entries(&stored.row))
}

fn certificate_entries(row: &User) -> Vec<(String, String, bool)> {
    row.certificates
        .iter()
        .map(|certificate| (certificate.subject.clone(), certificate.label.clone(), certificate.primary))
        .collect()
}

fn new_ssh_key(key: &str) -> NewSshKey {
    NewSshKey { key: SshPublicKey::parse(key).unwrap(), label: "laptop".into(), primary: false }
}

fn link_key(fixture: &TestRealm, n: u8, new: &NewSshKey) -> Result<User, LinkIdentityError> {
    let added = fixture.transact(|tx| add_ssh_key(tx, &vo(), uid(n), new, Provenance::SelfService, &root()));
    added.map(|stored| stored.row)
}

fn primary_entry(subject: &str, label: &str) -> (String, String, bool) {
    (subject.into(), label.into(), true)
}

fn secondary_entry(subject: &str, label: &str) -> (String, String, bool) {
    (subject.into(), label.into(), false)
}

#[test]
fn one_certificate_is_primary_at_any_time() {
    let world = fixture();
    assert_eq!(add(&world, 1, &certificate("CN=a", "one")).unwrap(), [primary_entry("CN=a", "one")]);
    let two_entries = add(&world, 1, &primary_certificate("CN=b", "two")).unwrap();
    assert_eq!(
        two_entries,
        [secondary_entry("CN=a", "one"), primary_entry("CN=b", "two")],
        "a new primary certificate replaces the previous one as primary"
    );
    let three_entries = add(&world, 1, &certificate("CN=c", "three")).unwrap();
    assert_eq!(three_entries.iter().filter(|one| one.2).count(), 1);
    let updated_entries = add(&world, 1, &primary_certificate("cn = a", "again")).unwrap();
    assert_eq!(
        updated_entries[0],
        primary_entry("CN=a", "again"),
        "another spelling of the subject matches the same certificate"
    );
    let identity = CertificateIdentity::from_names("CN=a", "CN=CA, O=Example").unwrap();
    let updated_user = world.transact(|tx| remove_certificate(tx, &vo(), uid(1), &identity, &root())).unwrap();
    assert_eq!(
        certificate_entries(&updated_user.row),
        [primary_entry("CN=b", "two"), secondary_entry("CN=c", "three")]
    );
    let second_removal = world.transact(|tx| remove_certificate(tx, &vo(), uid(1), &identity, &root()));
    assert_eq!(second_removal, Err(UnlinkIdentityError::NotLinked));
}

#[test]
fn identity_belongs_to_one_user_and_the_error_does_not_name_them() {
    let world = fixture();
    add(&world, 1, &certificate("CN=a", "")).unwrap();
    let error = add(&world, 2, &certificate("CN=a", "")).unwrap_err();
    assert_eq!(error, LinkIdentityError::Taken(IdentityKind::Certificate));
    assert_eq!(error.to_string(), "another account has this identity");
    let other_issuer = CertificateIdentity::from_names("CN=a", "CN=Other CA").unwrap();
    add(&world, 2, &NewCertificate { identity: other_issuer, label: String::new(), primary: false }).unwrap();

    link_key(&world, 1, &new_ssh_key(ED25519)).unwrap();
    assert_eq!(link_key(&world, 2, &new_ssh_key(ED25519)), Err(LinkIdentityError::Taken(IdentityKind::SshKey)));
    let build_identity = |kind, issuer: &str, subject: &str| LinkedIdentity {
        kind,
        issuer: issuer.into(),
        subject: subject.into(),
        ..LinkedIdentity::default()
    };
    let link = |n, account: &LinkedIdentity| {
        world.transact(|tx| link_identity(tx, &vo(), uid(n), account, Provenance::IdentitySource, &root()))
    };
    let google = build_identity(1, "https://accounts.google.com", "114");
    link(1, &google).unwrap();
    let before = world.revision();
    link(1, &google).unwrap();
    assert_eq!(world.revision(), before, "linking an already linked identity writes nothing");
    assert_eq!(link(2, &google).unwrap_err(), LinkIdentityError::Taken(IdentityKind::OpenIdConnect));
    link(2, &build_identity(2, "https://accounts.google.com", "114")).unwrap();
    for bad in [
        build_identity(0, "a", "b"),
        build_identity(1, "", "b"),
        build_identity(1, "a", ""),
        build_identity(1, "a\n", "b"),
    ] {
        assert!(matches!(link(1, &bad), Err(LinkIdentityError::Invalid(_))), "{bad:?}");
    }
    let identity = find_user(&world, 1).unwrap().row.linked[0].identity_key();
    let owner = world.store.with_view(|view| find_by_identity(view, &vo(), identity)).unwrap();
    assert_eq!(owner.unwrap().key.1, uid(1));
    world.transact(|tx| unlink_identity(tx, &vo(), uid(1), &google, &root())).unwrap();
    link(2, &google).unwrap();
}

#[test]
fn only_one_of_two_concurrent_links_of_an_identity_succeeds() {
    let world = fixture();
    let link = |n, tx: &mut raft_store_core::Tx<'_>| {
        add_certificate(tx, &vo(), uid(n), &primary_certificate("CN=a", ""), Provenance::Administrator, &root())
    };
    assert!(world.has_conflict(|tx| link(1, tx), |tx| link(2, tx)));
}

#[test]
fn identities_of_a_deleted_user_can_be_linked_again() {
    let world = fixture();
    add(&world, 1, &certificate("CN=a", "")).unwrap();
    world.transact(|tx| delete(tx, &vo(), uid(1), &root())).unwrap();
    add(&world, 2, &certificate("CN=a", "")).unwrap();
}

#[test]
fn keys_and_certificates_per_user_are_limited() {
    let world = fixture();
    for n in 0..limits::IDENTITIES {
        add(&world, 1, &certificate(&format!("CN=a{n}"), "")).unwrap();
    }
    let over_limit_result = add(&world, 1, &certificate("CN=b", ""));
    assert_eq!(over_limit_result, Err(LinkIdentityError::TooMany(IdentityKind::Certificate)));
    add(&world, 1, &certificate("CN=a0", "again")).unwrap();
    let label = "x".repeat(limits::IDENTITY_LABEL + 1);
    assert!(matches!(add(&world, 2, &certificate("CN=c", &label)), Err(LinkIdentityError::Invalid(_))));
    assert_eq!(add(&world, 9, &certificate("CN=c", "")), Err(LinkIdentityError::NotFound));
}

#[test]
fn one_ssh_key_is_primary_at_any_time() {
    let world = fixture();
    assert!(link_key(&world, 1, &new_ssh_key(ED25519)).unwrap().ssh_keys[0].primary);
    let row = link_key(&world, 1, &NewSshKey { primary: true, ..new_ssh_key(OTHER) }).unwrap();
    assert_eq!(row.ssh_keys.iter().map(|key| key.primary).collect::<Vec<_>>(), [false, true]);
    let fingerprint = row.ssh_keys[1].fingerprint.clone();
    let row = world.transact(|tx| remove_ssh_key(tx, &vo(), uid(1), &fingerprint, &root())).unwrap().row;
    assert_eq!(row.ssh_keys.iter().map(|key| key.primary).collect::<Vec<_>>(), [true]);
    let second_removal = world.transact(|tx| remove_ssh_key(tx, &vo(), uid(1), &fingerprint, &root()));
    assert_eq!(second_removal, Err(UnlinkIdentityError::NotLinked));
}

#[test]
fn a_certificate_is_linked_found_and_unlinked_in_each_spelling() {
    let world = fixture();
    let identity_for = |subject: &str| CertificateIdentity::from_names(subject, "/C=DE/CN=CA").unwrap();
    let find_holder = |identity: &CertificateIdentity| {
        let found = world.store.with_view(|view| find_by_certificate(view, &vo(), identity)).unwrap();
        found.map(|user| user.id())
    };
    // The same subject as it appears in the certificate, with a postal code in a PrintableString.
    let presented = CertificateIdentity {
        subject: DistinguishedName::parse("CN=Mira Vogt,2.5.4.17=#13053130313135,C=DE").unwrap(),
        issuer: DistinguishedName::parse("CN=CA,C=DE").unwrap(),
        pem: String::new(),
    };
    let spellings = [
        "/C=DE/postalCode=10115/CN=Mira Vogt",
        "/c=DE/PostalCode=10115/cn=Mira Vogt",
        "CN=Mira Vogt, postalCode=10115, C=DE",
        "CN=Mira Vogt,2.5.4.17=#13053130313135,C=DE",
    ];
    for spelling in spellings {
        let new = NewCertificate { identity: identity_for(spelling), label: String::new(), primary: false };
        assert_eq!(add(&world, 1, &new).unwrap().len(), 1);
        assert_eq!(find_holder(&presented), Some(uid(1)), "{spelling}");
        for other_spelling in spellings {
            assert_eq!(
                add(&world, 1, &NewCertificate { identity: identity_for(other_spelling), ..new.clone() })
                    .unwrap()
                    .len(),
                1
            );
        }
        world.transact(|tx| remove_certificate(tx, &vo(), uid(1), &identity_for(spellings[0]), &root())).unwrap();
        assert_eq!(find_holder(&presented), None);
    }
    // The spelling in older records.
    world.commit(|tx| {
        let mut row = get(tx, &vo(), uid(2)).unwrap().unwrap().row;
        let (_, subject, issuer) = presented.identity_key();
        row.certificates = vec![Certificate { subject, issuer, ..Certificate::default() }];
        tx.put::<Users>((vo(), uid(2)), row).unwrap().unwrap();
    });
    assert_eq!(find_holder(&presented), Some(uid(2)));
    world.transact(|tx| remove_certificate(tx, &vo(), uid(2), &identity_for(spellings[0]), &root())).unwrap();
}

#[test]
fn links_follow_a_renamed_ca() {
    let world = fixture();
    let new_certificate = |subject: &str, issuer: &str| {
        let identity = CertificateIdentity::from_names(subject, issuer).unwrap();
        NewCertificate { identity, label: String::new(), primary: false }
    };
    for (n, subject, issuer) in
        [(1, "CN=a", "CN=Grid CA 1"), (1, "CN=b", "CN=Grid CA 1"), (1, "CN=a", "CN=Grid CA 2"), (2, "CN=a", "CN=Other")]
    {
        add(&world, n, &new_certificate(subject, issuer)).unwrap();
    }
    let [from, to] = ["/CN=Grid CA 1", "cn=Grid CA 2"].map(|name| DistinguishedName::parse_lenient(name).unwrap());
    let move_user_issuer = |n| world.transact(|tx| move_issuer(tx, &vo(), uid(n), &from, &to, &root()));
    let moved = move_user_issuer(1).unwrap().row;
    let issuers: Vec<_> = moved
        .certificates
        .iter()
        .map(|certificate| (certificate.subject.as_str(), certificate.issuer.as_str()))
        .collect();
    assert_eq!(issuers, [("CN=a", "CN=Grid CA 2"), ("CN=b", "CN=Grid CA 2")]);
    assert_eq!(moved.certificates.iter().filter(|one| one.primary).count(), 1);
    let before = world.revision();
    move_user_issuer(2).unwrap();
    assert_eq!(world.revision(), before, "the move writes nothing");
    add(&world, 2, &new_certificate("CN=a", "CN=Grid CA 1")).unwrap();
    assert_eq!(move_user_issuer(2), Err(LinkIdentityError::Taken(IdentityKind::Certificate)));
}

#[test]
fn last_external_login_cannot_be_unlinked_without_another_sign_in_method() {
    let world = fixture();
    let oidc_identity = |subject: &str| LinkedIdentity {
        kind: LinkedIdentity::OIDC,
        issuer: "https://login.example.edu".into(),
        subject: subject.into(),
        ..LinkedIdentity::default()
    };
    for subject in ["a", "b"] {
        world
            .transact(|tx| link_identity(tx, &vo(), uid(1), &oidc_identity(subject), Provenance::Import, &root()))
            .unwrap();
    }
    let unlink = |subject| {
        world.transact(|tx| unlink_own_identity(tx, &vo(), uid(1), &oidc_identity(subject), &root())).map(drop)
    };
    assert_eq!((unlink("a"), unlink("b")), (Ok(()), Err(UnlinkOwnIdentityError::LastSignInMethod)));
    add(&world, 1, &certificate("CN=a", "")).unwrap();
    assert_eq!(unlink("b"), Ok(()));
}
