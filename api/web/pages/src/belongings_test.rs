//! HTTP-level tests of what users see of their own groups, identities and sessions.

use std::time::Duration;

use woad_identity::group::{self, NewGroup, Span};
use woad_identity::policy::{self, Matching, PolicyFields, Rule, Selector};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::user::{
    self, Authority, CertificateIdentity, LinkedIdentity, NewCertificate, NewSshKey, Provenance, PublicKey,
};
use woad_identity::{Caller, GroupId, UserId};
use woad_test_realm::NOW_MS;

use crate::testing::{Page, World, vo};

const ALICE: UserId = UserId([1; 16]);
const BY: Provenance = Provenance::Administrator;
const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7MFgvCP0NJDDlWSxZMhOgJ+xKtIjYjRgVgmLyHzq8p";

fn join(world: &World, id: u8, name: &str, parent: Option<GroupId>, ends_ms: u64) -> GroupId {
    let (id, span) = (GroupId([id; 16]), Span { starts_ms: 0, ends_ms });
    let new = NewGroup { id, name: name.to_owned(), parent, ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    world.decided(|tx| group::add_member(tx, &vo(), ALICE, id, Some(span), BY, &Caller::system()));
    id
}

#[tokio::test]
async fn people_see_their_own_groups_with_their_ends() {
    let world = World::new();
    let day = 24 * 3600 * 1000;
    let top = join(&world, 1, "river", None, 0);
    join(&world, 2, "<b>production", Some(top), NOW_MS + 30 * day);
    world.decided(|tx| group::add_manager(tx, &vo(), top, ALICE, &Caller::system()));
    world.decided(|tx| user::set_authority(tx, &vo(), ALICE, Authority::Reader, true, &Caller::system()));
    let browser = world.signed_in("alice").await;
    let page = browser.get("/account/groups").await;
    let managed = format!("<a href=\"/groups/{top}\" dir=\"auto\">river</a> <span class=\"tag\">You manage it</span>");
    assert!(page.text.contains(&managed), "{}", page.text);
    let ending = "river/&#60;b&#62;production</bdi></td>\n<td><time datetime=\"2027-02-1";
    assert!(page.text.contains(ending), "{}", page.text);
    assert!(browser.get("/account").await.says("Reader: may see everything here"));
    let other = world.signed_in("bob").await.get("/account/groups").await;
    assert!(other.says("You are in no group yet.") && !other.says("river"));
}

/// The user manages one group, and belongs to many others that sort before it by name.
#[tokio::test]
async fn what_people_look_after_comes_first_and_no_page_is_heavy() {
    let world = World::new();
    let system = Caller::system();
    for id in 1..=60 {
        join(&world, id, &format!("{}{id}", "a".repeat(200)), None, 0);
    }
    let new = NewGroup { id: GroupId([99; 16]), name: "zeta".to_owned(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &system));
    world.decided(|tx| group::add_manager(tx, &vo(), new.id, ALICE, &system));
    let browser = world.signed_in("alice").await;
    let page = browser.get("/account/groups").await;
    assert!(page.says("zeta") && page.says("1–50 of 61") && page.text.len() < 100 * 1024, "{}", page.text.len());
    let next = browser.get("/account/groups?from=50").await;
    assert!(next.says("51–61 of 61") && !next.says("zeta"));
}

#[tokio::test]
async fn people_leave_a_group_after_they_were_told_what_it_means() {
    let world = World::new();
    let top = join(&world, 1, "river", None, 0);
    join(&world, 2, "production", Some(top), 0);
    let browser = world.signed_in("alice").await;
    let id = top.to_string();
    let asked = browser.fill("/account/groups", &[("leave", &id)]).await;
    assert!(asked.says("Leave river?") && asked.says("You also leave the group below it"), "{}", asked.text);
    assert_eq!(world.seen(|seen| seen.groups_of(ALICE)).len(), 2);
    let left = browser.answer("/account/groups", &asked, &[]).await;
    let page = browser.get(left.location()).await;
    assert!(page.says("You are no longer in river.") && page.says("You are in no group yet."), "{}", page.text);
    assert_eq!(browser.answer("/account/groups", &asked, &[]).await.location(), "/account/groups", "once is enough");
    let other = world.signed_in("bob").await.fill("/account/groups", &[("leave", "river")]).await;
    assert_eq!(other.status, 400);
}

#[tokio::test]
async fn people_see_by_what_else_they_are_known() {
    let world = World::new();
    let caller = Caller::system();
    let identity = CertificateIdentity::from_names(r"CN=Alice \<b\>,O=Example", "CN=Example CA,O=Example").unwrap();
    let certificate = NewCertificate { identity, label: "Grid <i>".to_owned(), primary: false };
    world.decided(|tx| user::add_certificate(tx, &vo(), ALICE, &certificate, BY, &caller));
    let key = NewSshKey { key: PublicKey::parse(KEY).unwrap(), label: "Laptop".to_owned(), primary: false };
    world.decided(|tx| user::add_ssh_key(tx, &vo(), ALICE, &key, BY, &caller));
    let (issuer, subject) = ("https://login.example.edu".to_owned(), "alice@example.edu".to_owned());
    let linked = LinkedIdentity { kind: 1, issuer, subject, ..LinkedIdentity::default() };
    world.decided(|tx| user::link_identity(tx, &vo(), ALICE, &linked, BY, &caller));
    let page = world.signed_in("alice").await.get("/account").await;
    for words in [
        "/O=Example/CN=Alice <b>",
        "/O=Example/CN=Example CA",
        "Grid <i>",
        "Laptop",
        "https://login.example.edu",
        "alice@example.edu",
    ] {
        assert!(page.says(words), "{words}: {}", page.text);
    }
    assert!(page.says(&format!("ssh-ed25519 SHA256:{}", key.key.fingerprint())));
    let other = world.signed_in("bob").await.get("/account").await;
    assert!(other.says("No other login, certificate or SSH key belongs to your account.") && !other.says("SHA256"));
}

#[tokio::test]
async fn a_login_elsewhere_is_unlinked_after_a_question() {
    let world = World::new();
    let (issuer, subject) = ("https://login.example.edu".to_owned(), "alice@example.edu".to_owned());
    let linked = LinkedIdentity { kind: 1, issuer, subject, ..LinkedIdentity::default() };
    world.decided(|tx| user::link_identity(tx, &vo(), ALICE, &linked, BY, &Caller::system()));
    let browser = world.signed_in("alice").await;
    let page = browser.get("/account").await;
    let asked = browser.answer_to("/account", &page, "/account/logins", &[]).await;
    assert!(asked.says("Remove this linked login?") && asked.says("https://login.example.edu"), "{}", asked.text);
    let gone = browser.answer("/account/logins/remove", &asked, &[]).await;
    assert!(browser.get(gone.location()).await.says("The linked login is removed."));
    assert!(world.seen(|seen| seen.user(ALICE)).unwrap().row.linked.is_empty());
}

#[tokio::test]
async fn a_session_is_told_by_its_browser_its_place_and_its_age() {
    let world = World::new();
    let (here, there) = (world.signed_in("alice").await, world.browser());
    let agent = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
    let page = there.get("/login").await;
    let fields =
        [("csrf", page.field("csrf")), ("username", "alice".into()), ("password", crate::testing::PASSWORD.into())];
    let fields: Vec<(&str, &str)> =
        fields.iter().map(|(name, value): &(&str, String)| (*name, value.as_str())).collect();
    let headers = [("content-type", crate::testing::FORM), ("user-agent", agent)];
    assert_eq!(there.send("POST", "/login", &headers, &crate::testing::encoded(&fields)).await.status, 303);
    world.pass(Duration::from_secs(180));
    let page = here.get("/account").await;
    assert!(
        page.says("Firefox, Linux") && page.says("active 3 minutes ago") && page.says("active now"),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn only_a_manager_leaves_a_group_that_a_policy_restricts() {
    let world = World::new();
    let top = join(&world, 1, "atlas", None, 0);
    let pilots = join(&world, 2, "pilots", Some(top), 0);
    let browser = world.signed_in("alice").await;
    let asked_before = browser.fill("/account/groups", &[("leave", &pilots.to_string())]).await;
    let ban = PolicyFields {
        description: String::new(),
        rule: Rule::Deny,
        matching: Matching::Equal,
        selector: Selector::Group(pilots),
        attribute: None,
        scopes: None,
        block_parents: false,
    };
    world.decided(|tx| policy::create(tx, &vo(), &ban, &Caller::system()));
    let by_parent = browser.fill("/account/groups", &[("leave", &top.to_string())]).await;
    for response in [by_parent, browser.answer("/account/groups", &asked_before, &[]).await] {
        assert!(browser.get(response.location()).await.says("You cannot leave atlas/pilots yourself"));
    }
    assert_eq!(world.seen(|seen| seen.groups_of(ALICE)).len(), 2);
    world.decided(|tx| group::add_manager(tx, &vo(), pilots, ALICE, &Caller::system()));
    browser.answer("/account/groups", &asked_before, &[]).await;
    assert_eq!(world.seen(|seen| seen.groups_of(ALICE)).len(), 1);
}

#[tokio::test]
async fn a_group_with_an_mfa_rule_cannot_be_left_and_a_new_role_leads_to_step_up() {
    let world = World::new();
    let shifters = join(&world, 1, "shifters", None, 0);
    let browser = world.signed_in("alice").await;
    let settings = SettingsPatch { second_factor_groups: Some("shifters".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let response = browser.fill("/account/groups", &[("leave", &shifters.to_string())]).await;
    assert!(browser.get(response.location()).await.says("You cannot leave shifters yourself"));
    world.decided(|tx| group::add_manager(tx, &vo(), shifters, ALICE, &Caller::system()));
    let step_up = browser.get("/requests/groups").await;
    assert_eq!(browser.get(step_up.location()).await.location(), "/login/factor/new");
}

#[tokio::test]
async fn adding_an_ssh_key_needs_a_recent_sign_in() {
    let world = World::new();
    let browser = world.signed_in("alice").await;
    for _ in 0..2 {
        world.pass(Duration::from_secs(16 * 60));
        assert!(browser.get("/account/ssh-keys").await.location().starts_with("/login?done=again"));
    }
    let csrf = browser.get("/account").await.field("csrf");
    let response = browser.post("/account/ssh-keys", &[("csrf", &csrf), ("lines-key", KEY)]).await;
    assert!(response.location().starts_with("/login?done=again"));
}
