use raft_store_core::{Read, Revision, StoredRecord, TxDecision};

use super::*;
use crate::RecordKey as _;
use crate::clients::client::{ClientPatch, CreateClientError};
use crate::ids::{ClientId, UserId};
use crate::realms::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{START, TestRealm, root, vo};

pub(super) fn uid(n: u8) -> UserId {
    UserId([n; 16])
}

fn email(value: &str) -> Email {
    Email { value: value.into(), ..Email::default() }
}

/// Builds a new user with this name and these email addresses.
pub(super) fn new_user(n: u8, name: &str, emails: &[&str]) -> NewUser {
    let fields = UserPatch {
        user_name: Some(name.into()),
        emails: Some(emails.iter().map(|value| email(value)).collect()),
        ..UserPatch::default()
    };
    NewUser { id: uid(n), fields, provenance: Provenance::Administrator }
}

pub(super) fn create_user(fixture: &TestRealm, new: &NewUser) -> Result<User, CreateUserError> {
    let realm = fixture.realm();
    fixture.transact(|tx| create(tx, &realm, new, None, &root())).map(|stored| stored.row)
}

pub(super) fn update_user(fixture: &TestRealm, n: u8, patch: &UserPatch) -> Result<User, UpdateUserError> {
    let realm = fixture.realm();
    let changed = fixture.transact(|tx| update(tx, &realm, uid(n), patch, None, Provenance::Provisioning, &root()));
    changed.map(|stored| stored.row)
}

pub(super) fn find_user(fixture: &TestRealm, n: u8) -> Option<StoredRecord<Users>> {
    fixture.store.with_view(|view| get(view, &vo(), uid(n))).unwrap()
}

fn rename_patch(name: &str) -> UserPatch {
    UserPatch { user_name: Some(name.into()), ..UserPatch::default() }
}

fn emails_patch(emails: &[&str]) -> UserPatch {
    UserPatch { emails: Some(emails.iter().map(|value| email(value)).collect()), ..UserPatch::default() }
}

fn allow_shared_emails(fixture: &TestRealm) {
    let settings = SettingsPatch { email_unique: Some(false), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
}

#[test]
fn user_is_found_by_id_name_and_email() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "Alice", &["Alice@Example.org"])).unwrap();
    let alice = find_user(&fixture, 1).unwrap();
    assert_eq!(alice.row.user_name, "Alice");
    assert_eq!(alice.row.status().unwrap(), UserStatus::Active);
    assert_eq!((alice.row.created_ms, alice.row.modified_ms), (START.0, START.0));
    for name in ["alice", "ALICE", "ａｌｉｃｅ"] {
        assert_eq!(
            fixture.store.with_view(|view| find_by_name(view, &vo(), name)).unwrap().as_ref(),
            Some(&alice),
            "{name}"
        );
    }
    let by_address = fixture.store.with_view(|view| find_by_email(view, &vo(), "alice@EXAMPLE.ORG")).unwrap();
    assert_eq!(by_address, [alice]);
    assert_eq!(fixture.store.with_view(|view| find_by_name(view, &vo(), "bob")).unwrap(), None);
    assert_eq!(fixture.store.with_view(|view| find_by_email(view, &vo(), "bob@example.org")).unwrap(), []);
}

#[test]
fn names_and_emails_are_unique_after_folding() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &["alice@example.org"])).unwrap();
    let before = fixture.revision();
    for (name, emails, error) in [
        ("ALICE", &[][..], CreateUserError::NameTaken),
        ("ａlice", &[], CreateUserError::NameTaken),
        ("alice@EXAMPLE.org", &[], CreateUserError::NameTaken),
        ("bob", &["ALICE@example.org"], CreateUserError::EmailTaken),
        ("bob", &["bob@example.org", "alice@example.org"], CreateUserError::EmailTaken),
    ] {
        assert_eq!(create_user(&fixture, &new_user(2, name, emails)), Err(error), "{name}");
    }
    assert_eq!(create_user(&fixture, &new_user(1, "bob", &[])), Err(CreateUserError::IdInUse));
    assert_eq!(fixture.revision(), before);

    create_user(&fixture, &new_user(2, "bob@site.example", &["bob@example.org"])).unwrap();
    assert_eq!(create_user(&fixture, &new_user(3, "carol", &["bob@site.example"])), Err(CreateUserError::EmailTaken));
    assert_eq!(update_user(&fixture, 2, &rename_patch("Alice")), Err(UpdateUserError::NameTaken));
    assert_eq!(update_user(&fixture, 2, &emails_patch(&["alice@example.org"])), Err(UpdateUserError::EmailTaken));
}

#[test]
fn own_name_and_email_do_not_conflict() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice@example.org", &["alice@example.org"])).unwrap();
    assert_eq!(update_user(&fixture, 1, &rename_patch("ALICE@example.org")).unwrap().user_name, "ALICE@example.org");
    assert_eq!(
        update_user(&fixture, 1, &emails_patch(&["Alice@example.org"])).unwrap().emails[0].value,
        "Alice@example.org"
    );
    update_user(&fixture, 1, &rename_patch("alice")).unwrap();
    create_user(&fixture, &new_user(2, "bob", &[])).unwrap();
    assert_eq!(update_user(&fixture, 2, &rename_patch("alice@example.org")), Err(UpdateUserError::NameTaken));
}

#[test]
fn realm_can_let_users_share_an_email() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &["desk@example.org"])).unwrap();
    allow_shared_emails(&fixture);
    create_user(&fixture, &new_user(2, "bob", &["desk@example.org"])).unwrap();
    assert_eq!(fixture.store.with_view(|view| find_by_email(view, &vo(), "desk@example.org")).unwrap().len(), 2);
    // A user name may not equal another user's address, even where users may share addresses.
    assert_eq!(create_user(&fixture, &new_user(3, "desk@example.org", &[])), Err(CreateUserError::NameTaken));
    // When the realm requires unique addresses again, users who share one can still change other fields.
    let settings = SettingsPatch { email_unique: Some(true), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    let patch = UserPatch { title: Some("Dr.".into()), ..emails_patch(&["desk@example.org", "bob@example.org"]) };
    assert_eq!(update_user(&fixture, 2, &patch).unwrap().emails.len(), 2);
    assert_eq!(update_user(&fixture, 1, &emails_patch(&["bob@example.org"])), Err(UpdateUserError::EmailTaken));
}

#[test]
fn only_one_of_two_concurrent_creations_with_the_same_name_or_email_succeeds() {
    let fixture = TestRealm::new();
    let realm = fixture.realm();
    for (first, second, conflict) in [
        (new_user(1, "alice", &[]), new_user(2, "ALICE", &[]), true),
        (new_user(1, "alice", &["a@example.org"]), new_user(2, "bob", &["A@example.org"]), true),
        (new_user(1, "alice", &["bob@example.org"]), new_user(2, "Bob@example.org", &[]), true),
        (new_user(1, "bob@example.org", &[]), new_user(2, "alice", &["bob@example.org"]), true),
        (new_user(1, "alice", &[]), new_user(1, "bob", &[]), true),
        (new_user(1, "alice", &["a@example.org"]), new_user(2, "bob", &["b@example.org"]), false),
    ] {
        let conflicts = fixture.has_conflict(
            |tx| create(tx, &realm, &first, None, &root()),
            |tx| create(tx, &realm, &second, None, &root()),
        );
        assert_eq!(conflicts, conflict, "{:?} {:?}", first.fields.user_name, second.fields.user_name);
    }
}

#[test]
fn users_and_clients_never_share_an_id() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let fields = ClientPatch { client_name: Some("Robot".into()), ..ClientPatch::default() };
    let grants = ClientPatch { grant_types: Some(vec!["client_credentials".into()]), ..fields };
    for id in [uid(1).to_string(), uid(1).to_string().to_uppercase()] {
        assert_eq!(fixture.create_client(&id, grants.clone()).unwrap_err(), CreateClientError::IdTakenByUser, "{id}");
    }
    let client = uid(2).to_string();
    fixture.create_client(&client, grants.clone()).unwrap();
    assert_eq!(create_user(&fixture, &new_user(2, "bob", &[])), Err(CreateUserError::IdInUse));

    let realm = fixture.realm();
    let secret = crate::clients::client::ClientSecret::from_random(&[1; 64]);
    let id = ClientId::parse(&uid(3).to_string()).unwrap();
    let client = crate::clients::client::NewClient { id, fields: grants, dynamically_registered: false };
    let conflicts = fixture.has_conflict(
        |tx| create(tx, &realm, &new_user(3, "carol", &[]), None, &root()),
        |tx| crate::clients::client::create(tx, &realm, &client, &secret, &root()),
    );
    assert!(conflicts);
}

#[test]
fn user_name_is_required() {
    let fixture = TestRealm::new();
    let nameless = NewUser { fields: UserPatch::default(), ..new_user(1, "x", &[]) };
    assert_eq!(create_user(&fixture, &nameless).unwrap_err().to_string(), "invalid userName: is required");
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    assert!(matches!(update_user(&fixture, 1, &rename_patch("")), Err(UpdateUserError::Invalid(_))));
}

#[test]
fn invalid_fields_are_rejected_by_name() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let before = fixture.revision();
    let patch = UserPatch::default;
    let some_string = |text: &str| Some(text.to_owned());
    let attribute = |name: &str, value: &str| Attribute { name: name.into(), value: value.into(), provenance: 0 };
    let label =
        |prefix: &str, name: &str, value: &str| Label { prefix: prefix.into(), name: name.into(), value: value.into() };
    let primary_phone = |value: &str| Phone { value: value.into(), primary: true, ..Phone::default() };
    let primary_email = |value: &str| Email { primary: true, ..email(value) };
    let role = |value: &str| ExternalRole { value: value.into(), ..ExternalRole::default() };
    let department = |name: &str| EnterpriseAttributes { department: name.into(), ..EnterpriseAttributes::default() };
    let long = "x".repeat(257);
    let many_attributes = |n| (0..n).map(|i| attribute(&format!("a{i}"), "x")).collect::<Vec<_>>();
    let cases = vec![
        ("userName", rename_patch("a b")),
        ("displayName", UserPatch { display_name: some_string(&long), ..patch() }),
        ("displayName", UserPatch { display_name: some_string("a\u{202e}b"), ..patch() }),
        ("displayName", UserPatch { display_name: some_string(" a"), ..patch() }),
        ("displayName", UserPatch { display_name: Some("a".to_owned() + &"\u{301}".repeat(1000)), ..patch() }),
        ("nickName", UserPatch { nick_name: some_string("a\u{200b}"), ..patch() }),
        (
            "name.givenName",
            UserPatch { name: Some(NameParts { given: "a\nb".into(), ..NameParts::default() }), ..patch() },
        ),
        (
            "name.familyName",
            UserPatch { name: Some(NameParts { family: long.clone(), ..NameParts::default() }), ..patch() },
        ),
        ("profileUrl", UserPatch { profile_url: some_string("javascript:alert(1)"), ..patch() }),
        ("website", UserPatch { website: some_string("alice.example"), ..patch() }),
        ("birthdate", UserPatch { birthdate: some_string("31.12.2000"), ..patch() }),
        ("birthdate", UserPatch { birthdate: some_string("2001-02-29"), ..patch() }),
        ("birthdate", UserPatch { birthdate: some_string("0000"), ..patch() }),
        ("birthdate", UserPatch { birthdate: some_string("2000-+1-01"), ..patch() }),
        ("locale", UserPatch { locale: some_string(&"x".repeat(65)), ..patch() }),
        ("emails.value", emails_patch(&["a@b@c"])),
        ("emails.value", emails_patch(&["a@b\r\nBcc: c@d"])),
        ("emails", emails_patch(&["a@b.example", "A@B.example"])),
        ("emails", emails_patch(&(0..11).map(|_| "a@b").collect::<Vec<_>>())),
        ("emails", UserPatch { emails: Some(vec![primary_email("a@b"), primary_email("c@d")]), ..patch() }),
        ("phoneNumbers.value", UserPatch { phones: Some(vec![Phone::default()]), ..patch() }),
        ("phoneNumbers", UserPatch { phones: Some(vec![primary_phone("1"), primary_phone("2")]), ..patch() }),
        ("photos.value", UserPatch { photos: Some(vec![Photo { value: "x".into(), ..Photo::default() }]), ..patch() }),
        ("roles.value", UserPatch { roles: Some(vec![role("")]), ..patch() }),
        ("roles", UserPatch { roles: Some(vec![role("a"), role("a")]), ..patch() }),
        ("entitlements", UserPatch { entitlements: Some((0..101).map(|i| role(&i.to_string())).collect()), ..patch() }),
        ("department", UserPatch { enterprise: Some(department(&long)), ..patch() }),
        ("attributes.name", UserPatch { attributes: Some(vec![attribute("1a", "x")]), ..patch() }),
        ("attributes.name", UserPatch { attributes: Some(vec![attribute(&"a".repeat(65), "x")]), ..patch() }),
        ("attributes.value", UserPatch { attributes: Some(vec![attribute("a", &long)]), ..patch() }),
        ("attributes", UserPatch { attributes: Some(vec![attribute("a", "x"), attribute("a", "y")]), ..patch() }),
        ("attributes", UserPatch { attributes: Some(many_attributes(101)), ..patch() }),
        ("labels.prefix", UserPatch { labels: Some(vec![label("a..b", "x", "")]), ..patch() }),
        ("labels.name", UserPatch { labels: Some(vec![label("", "", "")]), ..patch() }),
        ("labels.value", UserPatch { labels: Some(vec![label("", "x", &"x".repeat(65))]), ..patch() }),
        ("labels", UserPatch { labels: Some(vec![label("", "x", "1"), label("", "x", "2")]), ..patch() }),
    ];
    for (field, patch) in cases {
        match update_user(&fixture, 1, &patch) {
            Err(UpdateUserError::Invalid(invalid)) => assert_eq!(invalid.field, field),
            other => panic!("{field}: {other:?}"),
        }
    }
    assert_eq!(fixture.revision(), before);
}

#[test]
fn invalid_emails_are_rejected() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    for good in ["a@b", "a.b+c@d-e.example.org", "пример@пример.рф", "o'hara@example.org", "a@1.2.3.4"] {
        assert!(update_user(&fixture, 1, &emails_patch(&[good])).is_ok(), "{good}");
    }
    let long = format!("{}@example.org", "x".repeat(250));
    for bad in [
        "", "@", "a@", "@b", "a", "a b@c", "a@b c", "a@b,c@d", "<a@b>", "a@b\0", "a@.b", "a@b.", "a@-b", "a@[::1]",
        &long,
    ] {
        assert!(update_user(&fixture, 1, &emails_patch(&[bad])).is_err(), "{bad}");
    }
}

#[test]
fn audit_event_names_changed_fields_but_not_their_values() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &["secret.address@example.org"])).unwrap();
    let patch = UserPatch { title: Some("Queen".into()), nick_name: Some("Al".into()), ..rename_patch("alicia") };
    let row = update_user(&fixture, 1, &patch).unwrap();
    assert_eq!((row.title.as_str(), row.user_name.as_str()), ("Queen", "alicia"));
    let events = fixture.events();
    let created = &events[events.len() - 2];
    let changed = &events[events.len() - 1];
    assert_eq!(created["what"], "user.create");
    assert_eq!(created["object"], uid(1).to_string());
    assert_eq!(created["changes"].to_string(), r#"{"fields":["userName","emails"],"active":true,"password":false}"#);
    assert_eq!(changed["what"], "user.update");
    assert_eq!(changed["changes"].to_string(), r#"{"fields":["userName","nickName","title"]}"#);
    let text = serde_json::to_string(&events).unwrap();
    assert!(!text.contains("alic") && !text.contains("secret.address") && !text.contains("Queen"));
}

#[test]
fn update_without_changes_writes_nothing() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &["a@example.org"])).unwrap();
    let before = fixture.revision();
    let events = fixture.events().len();
    let stored = find_user(&fixture, 1).unwrap();
    let realm = fixture.realm();
    let unchanged_patch = UserPatch { active: Some(true), ..rename_patch("alice") };
    let response =
        fixture.transact(|tx| update(tx, &realm, uid(1), &unchanged_patch, None, Provenance::Administrator, &root()));
    assert_eq!(response.unwrap(), stored, "an update without changes keeps the revision");
    assert_eq!((fixture.revision(), fixture.events().len()), (before, events));
}

#[test]
fn stale_revision_is_reported() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let realm = fixture.realm();
    let stored = find_user(&fixture, 1).unwrap();
    let update_at_revision = |revision| {
        let patch = UserPatch { title: Some(format!("{revision:?}")), ..UserPatch::default() };
        fixture.transact(|tx| update(tx, &realm, uid(1), &patch, Some(revision), Provenance::Administrator, &root()))
    };
    assert_eq!(update_at_revision(stored.revision).unwrap().revision, Revision::UNCOMMITTED);
    assert_eq!(update_at_revision(stored.revision), Err(UpdateUserError::RevisionMismatch));
    assert_ne!(find_user(&fixture, 1).unwrap().revision, stored.revision);
    assert_eq!(update_user(&fixture, 9, &rename_patch("x")), Err(UpdateUserError::NotFound));
}

#[test]
fn list_entries_keep_their_provenance() {
    let fixture = TestRealm::new();
    let mut user = new_user(1, "alice", &["a@example.org"]);
    user.provenance = Provenance::Import;
    let verified = Email { verified: true, ..email("a@example.org") };
    user.fields.emails = Some(vec![verified]);
    user.fields.attributes = Some(vec![Attribute { name: "site".into(), value: "CNAF".into(), provenance: 0 }]);
    create_user(&fixture, &user).unwrap();
    let attribute = |name: &str, value: &str| Attribute { name: name.into(), value: value.into(), provenance: 5 };
    let patch = UserPatch {
        attributes: Some(vec![attribute("site", "CNAF"), attribute("room", "1")]),
        ..emails_patch(&["b@example.org", "A@example.org"])
    };
    let row = update_user(&fixture, 1, &patch).unwrap();
    let to_provenance = |value| Provenance::from_stored(value).unwrap();
    assert_eq!(
        row.emails.iter().map(|email| (to_provenance(email.provenance), email.verified)).collect::<Vec<_>>(),
        [(Provenance::Provisioning, false), (Provenance::Import, true)]
    );
    assert_eq!(
        row.attributes.iter().map(|one| to_provenance(one.provenance)).collect::<Vec<_>>(),
        [Provenance::Import, Provenance::Provisioning]
    );
}

#[test]
fn single_attribute_or_label_can_be_set_and_removed() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let realm = fixture.realm();
    let attribute = |value: &str| Attribute { name: "site".into(), value: value.into(), provenance: 0 };
    for value in ["CNAF", "CERN"] {
        let set = fixture
            .transact(|tx| set_attribute(tx, &realm, uid(1), &attribute(value), Provenance::Administrator, &root()));
        let attributes = set.unwrap().row.attributes;
        assert_eq!(attributes.iter().map(|one| one.value.as_str()).collect::<Vec<_>>(), [value]);
    }
    let removed = fixture.transact(|tx| remove_attribute(tx, &realm, uid(1), "site", &root())).unwrap();
    assert_eq!(removed.row.attributes, []);
    let label = Label { prefix: "hr.cern".into(), name: "status".into(), value: "VO_MEMBER".into() };
    let set = fixture.transact(|tx| set_label(tx, &realm, uid(1), &label, &root())).unwrap();
    assert_eq!(set.row.labels, [label]);
    let other = fixture.transact(|tx| remove_label(tx, &realm, uid(1), "", "status", &root())).unwrap();
    assert_eq!(other.row.labels.len(), 1, "a label with a different prefix is not removed");
    let updated_user = fixture.transact(|tx| remove_label(tx, &realm, uid(1), "hr.cern", "status", &root())).unwrap();
    assert_eq!(updated_user.row.labels, []);
}

#[test]
fn user_pages_skip_users_being_deleted() {
    let fixture = TestRealm::new();
    for n in 1..=5 {
        create_user(&fixture, &new_user(n, &format!("user{n}"), &[])).unwrap();
    }
    fixture.transact(|tx| delete(tx, &vo(), uid(2), &root())).unwrap();
    let list_page = |after, limit| {
        let users = fixture.store.with_view(|view| list(view, &vo(), after, limit)).unwrap();
        users.into_iter().map(|user| user.id().0[0]).collect::<Vec<_>>()
    };
    assert_eq!(list_page(None, 2), [1, 3]);
    assert_eq!(list_page(Some(uid(3)), 2), [4, 5]);
    assert!(list_page(Some(uid(5)), 2).is_empty());
    assert!(list_page(None, 0).is_empty());
}

#[test]
fn external_id_finds_all_users_who_have_it() {
    let fixture = TestRealm::new();
    for n in 1..=2 {
        let mut user = new_user(n, &format!("user{n}"), &[]);
        user.fields.external_id = Some("hr-17".into());
        create_user(&fixture, &user).unwrap();
    }
    assert_eq!(fixture.store.with_view(|view| find_by_external_id(view, &vo(), "hr-17")).unwrap().len(), 2);
    assert_eq!(fixture.store.with_view(|view| find_by_external_id(view, &vo(), "hr-1")).unwrap().len(), 0);
}

#[test]
fn reading_a_user_conflicts_with_a_concurrent_change() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let conflicts = fixture.has_conflict(
        |tx| suspend(tx, &vo(), uid(1), &root()),
        |tx| {
            assert!(is_active(&get(tx, &vo(), uid(1))?.unwrap().row, tx.now()));
            tx.touch::<UserNotBefore>(&(vo(), uid(9)));
            Ok(TxDecision::Commit(()))
        },
    );
    assert!(conflicts, "a suspension that commits first causes a conflict");
}
