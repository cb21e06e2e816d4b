//! HTTP-level tests of what users see of their own groups, identities and sessions.

use std::time::Duration;

use raft_store_core::DAY_MS;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::tokens::scope_policy::{self, MatchingPolicy, PolicyFields, PolicyRule, UserSelector};
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::{
    self, Authority, CertificateIdentity, LinkedIdentity, NewCertificate, NewSshKey, Provenance, SshPublicKey,
};
use woad_identity::{Caller, GroupId, UserId};
use woad_test_realm::NOW_MS;

use crate::testing::{Fixture, PageExt, vo};

const ALICE: UserId = UserId([1; 16]);
const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p";

fn create_and_join_group(fixture: &Fixture, id: u8, name: &str, parent: Option<GroupId>, expires_ms: u64) -> GroupId {
    let id = GroupId([id; 16]);
    let period = MembershipPeriod { starts_ms: 0, expires_ms };
    let new = NewGroup { id, name: name.to_owned(), parent, ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    fixture.run_operation(|tx| {
        group::add_member(tx, &vo(), ALICE, id, Some(period), Provenance::Administrator, &Caller::system())
    });
    id
}

#[tokio::test]
async fn user_sees_own_groups_with_expiry_dates() {
    let fixture = Fixture::new();
    let top = create_and_join_group(&fixture, 1, "river", None, 0);
    create_and_join_group(&fixture, 2, "<b>production", Some(top), NOW_MS + 30 * DAY_MS);
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), top, ALICE, &Caller::system()));
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ALICE, Authority::Reader, &Caller::system()));
    let browser = fixture.signed_in("alice").await;
    let page = browser.get("/account/groups").await;
    let managed = format!("<a href=\"/groups/{top}\" dir=\"auto\">river</a> <span class=\"tag\">You manage it</span>");
    assert!(page.text.contains(&managed), "{}", page.text);
    let expiry_html = "river/&#60;b&#62;production</b><small>Until <time datetime=\"2027-02-1";
    assert!(page.text.contains(expiry_html), "{}", page.text);
    assert!(browser.get("/account").await.contains_text("Reader: read-only access"));
    let other = fixture.signed_in("bob").await.get("/account/groups").await;
    assert!(other.contains_text("You are not in any group yet.") && !other.text.contains("name=\"leave\""));
    assert!(!other.contains_text("alice") && !other.contains_text("You manage it") && !other.text.contains("<time"));
}

/// The user manages one group, and belongs to many others that sort before it by name.
#[tokio::test]
async fn managed_groups_come_first_and_pages_stay_small() {
    let fixture = Fixture::new();
    let system = Caller::system();
    for id in 1..=60 {
        create_and_join_group(&fixture, id, &format!("{}{id}", "a".repeat(200)), None, 0);
    }
    let new = NewGroup { id: GroupId([99; 16]), name: "zeta".to_owned(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &system));
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), new.id, ALICE, &system));
    let browser = fixture.signed_in("alice").await;
    let page = browser.get("/account/groups").await;
    assert!(
        page.contains_text("zeta") && page.contains_text("1–50 of 61") && page.text.len() < 100 * 1024,
        "{}",
        page.text.len()
    );
    // A position beyond the list selects its last page.
    for from in [50, 61, usize::MAX] {
        let last = browser.get(&format!("/account/groups?from={from}")).await;
        assert!(last.contains_text("51–61 of 61") && !last.contains_text("zeta"), "from {from}");
    }
}

#[tokio::test]
async fn groups_are_browsed_searched_and_requested() {
    let fixture = Fixture::new();
    for n in 1..=21 {
        let description = format!("Crew <{n}>");
        let new = NewGroup { id: GroupId([n; 16]), name: format!("team{n:02}"), description, ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    }
    let alice = fixture.signed_in("alice").await;
    let page = alice.get("/account/groups").await;
    assert!(page.contains_text("Crew <20>") && !page.contains_text("team21") && page.contains_text("?after=20"));
    let form = "/account/groups?group=team21";
    for query in ["after=20", "group=wrong/team21"] {
        let page = alice.get(&format!("/account/groups?{query}")).await;
        assert!(page.contains_text(&format!("\"{form}\"")) && !page.contains_text("team20"), "{query}");
    }
    assert_eq!(alice.open_and_submit(form, &[("notes", "Shifts")]).await.status, 303);
    let requested = alice.get("/account/groups?search=team21").await;
    assert!(!requested.contains_text(form) && !requested.contains_text("Send request"));
    let found = alice.get("/account/groups?search=M20").await;
    assert!(found.field_value("group") == "team20" && found.contains_text("Send request"), "{}", found.text);
    assert!(!found.contains_text("team19"));
    assert!(alice.get("/home").await.contains_text("Awaiting approval"));
}

#[tokio::test]
async fn user_leaves_group_after_confirming_the_consequences() {
    let fixture = Fixture::new();
    let top = create_and_join_group(&fixture, 1, "river", None, 0);
    create_and_join_group(&fixture, 2, "production", Some(top), 0);
    let browser = fixture.signed_in("alice").await;
    let id = top.to_string();
    let confirmation = browser.open_and_submit("/account/groups", &[("leave", &id)]).await;
    assert!(
        confirmation.contains_text("Leave river?") && confirmation.contains_text("You also leave the group below it"),
        "{}",
        confirmation.text
    );
    assert_eq!(fixture.read_as_system(|access| access.user_groups(ALICE)).len(), 2);
    let leave_response = browser.submit_form("/account/groups", &confirmation, &[]).await;
    let page = browser.get(leave_response.location()).await;
    assert!(
        page.contains_text("You are no longer in river.") && page.contains_text("You are not in any group yet."),
        "{}",
        page.text
    );
    assert_eq!(
        browser.submit_form("/account/groups", &confirmation, &[]).await.location(),
        "/account/groups",
        "resubmitting the form has no further effect"
    );
    let other = fixture.signed_in("bob").await.open_and_submit("/account/groups", &[("leave", "river")]).await;
    assert_eq!(other.status, 400);
}

#[tokio::test]
async fn user_sees_own_linked_identities() {
    let fixture = Fixture::new();
    let caller = Caller::system();
    let identity = CertificateIdentity::from_names(r"CN=Alice \<b\>,O=Example", "CN=Example CA,O=Example").unwrap();
    let certificate = NewCertificate { identity, label: "Grid <i>".to_owned(), primary: false };
    fixture
        .run_operation(|tx| user::add_certificate(tx, &vo(), ALICE, &certificate, Provenance::Administrator, &caller));
    let key = NewSshKey { key: SshPublicKey::parse(KEY).unwrap(), label: "Laptop".to_owned(), primary: false };
    fixture.run_operation(|tx| user::add_ssh_key(tx, &vo(), ALICE, &key, Provenance::Administrator, &caller));
    let issuer = "https://login.example.edu".to_owned();
    let subject = "alice@example.edu".to_owned();
    let linked = LinkedIdentity { kind: 1, issuer, subject, ..LinkedIdentity::default() };
    fixture.run_operation(|tx| user::link_identity(tx, &vo(), ALICE, &linked, Provenance::Administrator, &caller));
    let alice = fixture.signed_in("alice").await;
    let security = alice.get("/account/security").await;
    assert!(security.contains_text("https://login.example.edu") && security.contains_text("alice@example.edu"));
    let page = alice.get("/account/certificates").await;
    for text in ["/O=Example/CN=Alice <b>", "/O=Example/CN=Example CA", "Grid <i>", "Laptop"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    assert!(page.contains_text(&format!("ssh-ed25519 SHA256:{}", key.key.fingerprint())));
    let bob = fixture.signed_in("bob").await;
    assert!(!bob.get("/account/security").await.contains_text("example.edu"));
    let other = bob.get("/account/certificates").await;
    assert!(
        other.contains_text("No certificates") && other.contains_text("No SSH keys") && !other.contains_text("SHA256")
    );
}

#[tokio::test]
async fn external_account_is_unlinked_after_confirmation() {
    let fixture = Fixture::new();
    let issuer = "https://login.example.edu".to_owned();
    let subject = "alice@example.edu".to_owned();
    let linked = LinkedIdentity { kind: 1, issuer, subject, ..LinkedIdentity::default() };
    fixture.run_operation(|tx| {
        user::link_identity(tx, &vo(), ALICE, &linked, Provenance::Administrator, &Caller::system())
    });
    let browser = fixture.signed_in("alice").await;
    let page = browser.get("/account/security").await;
    let confirmation = browser.submit_form_to("/account/security", &page, "/account/logins", &[]).await;
    assert!(
        confirmation.contains_text("Remove this linked account?")
            && confirmation.contains_text("https://login.example.edu"),
        "{}",
        confirmation.text
    );
    let removal_response = browser.submit_form("/account/logins/remove", &confirmation, &[]).await;
    assert!(browser.get(removal_response.location()).await.contains_text("The linked account is removed."));
    assert!(fixture.read_as_system(|access| access.user(ALICE)).unwrap().row.linked.is_empty());
}

#[tokio::test]
async fn session_is_shown_with_browser_ip_address_and_age() {
    let fixture = Fixture::new();
    let first = fixture.signed_in("alice").await;
    let second = fixture.browser();
    let agent = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
    let page = second.get("/login").await;
    let fields = [
        ("csrf", page.field_value("csrf")),
        ("username", "alice".into()),
        ("password", crate::testing::PASSWORD.into()),
    ];
    let fields: Vec<(&str, &str)> =
        fields.iter().map(|(name, value): &(&str, String)| (*name, value.as_str())).collect();
    let headers = [("content-type", crate::testing::FORM_CONTENT_TYPE), ("user-agent", agent)];
    assert_eq!(second.send("POST", "/login", &headers, &crate::testing::encode_form(&fields)).await.status, 303);
    fixture.advance_time(Duration::from_secs(180));
    let page = first.get("/account/security").await;
    assert!(
        page.contains_text("Firefox, Linux")
            && page.contains_text("active 3 minutes ago")
            && page.contains_text("active now"),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn only_manager_can_leave_group_restricted_by_policy() {
    let fixture = Fixture::new();
    let top = create_and_join_group(&fixture, 1, "atlas", None, 0);
    let pilots = create_and_join_group(&fixture, 2, "pilots", Some(top), 0);
    let browser = fixture.signed_in("alice").await;
    let earlier_confirmation = browser.open_and_submit("/account/groups", &[("leave", &pilots.to_string())]).await;
    let ban = PolicyFields {
        description: String::new(),
        rule: PolicyRule::Deny,
        matching: MatchingPolicy::Equal,
        selector: UserSelector::Group(pilots),
        attribute: None,
        scopes: None,
        block_parents: false,
    };
    fixture.run_operation(|tx| scope_policy::create(tx, &vo(), &ban, &Caller::system()));
    let by_parent = browser.open_and_submit("/account/groups", &[("leave", &top.to_string())]).await;
    for response in [by_parent, browser.submit_form("/account/groups", &earlier_confirmation, &[]).await] {
        assert!(browser.get(response.location()).await.contains_text("You cannot leave atlas/pilots yourself"));
    }
    assert_eq!(fixture.read_as_system(|access| access.user_groups(ALICE)).len(), 2);
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), pilots, ALICE, &Caller::system()));
    browser.submit_form("/account/groups", &earlier_confirmation, &[]).await;
    assert_eq!(fixture.read_as_system(|access| access.user_groups(ALICE)).len(), 1);
}

#[tokio::test]
async fn a_group_with_an_mfa_rule_cannot_be_left_and_a_new_role_leads_to_step_up() {
    let fixture = Fixture::new();
    let shifters = create_and_join_group(&fixture, 1, "shifters", None, 0);
    let browser = fixture.signed_in("alice").await;
    let settings = SettingsPatch { second_factor_groups: Some("shifters".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let response = browser.open_and_submit("/account/groups", &[("leave", &shifters.to_string())]).await;
    assert!(browser.get(response.location()).await.contains_text("You cannot leave shifters yourself"));
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), shifters, ALICE, &Caller::system()));
    let step_up = browser.get("/requests/groups").await;
    assert_eq!(browser.get(step_up.location()).await.location(), "/login/factor/new");
}

#[tokio::test]
async fn adding_an_ssh_key_needs_a_recent_sign_in() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    for _ in 0..2 {
        fixture.advance_time(Duration::from_mins(16));
        assert!(browser.get("/account/ssh-keys").await.location().starts_with("/login?done=again"));
    }
    let csrf = browser.get("/account").await.field_value("csrf");
    let response = browser.post("/account/ssh-keys", &[("csrf", &csrf), ("lines-key", KEY)]).await;
    assert!(response.location().starts_with("/login?done=again"));
}
