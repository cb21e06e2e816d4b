//! HTTP-level tests of invitations.

use std::time::Duration;

use woad_identity::realms::realm::SettingsPatch;
use woad_identity::users::group::{self, NewGroup};
use woad_identity::{Caller, GroupId, UserId};

use crate::register_test::{checkbox_names, fill_slowly, latest_emailed_link, registration_fixture};
use crate::testing::{Browser, Fixture, PASSWORD, PageExt, queued_emails, vo};

const TEAM: GroupId = GroupId([0xb1; 16]);
const BERT: [(&str, &str); 4] =
    [("given_name", "Bert"), ("family_name", "Lund"), ("email", "bert@lab.example"), ("username", "blund")];

fn fixture_with_team() -> Fixture {
    let fixture = registration_fixture(SettingsPatch { registration: Some("off".into()), ..SettingsPatch::default() });
    let new = NewGroup { id: TEAM, name: "team".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    fixture
}

/// Invites an email address to the team, and returns the path of the emailed link.
async fn invite(fixture: &Fixture, inviter: &Browser<'_>, email: &str) -> String {
    let page = inviter.get("/requests/invitations").await;
    let one_time_token = page.field_value("once");
    let csrf = page.field_value("csrf");
    let fields =
        [("csrf", csrf.as_str()), ("once", &one_time_token), ("act", "invite"), ("email", email), ("groups", "team")];
    let before = queued_emails(fixture).len();
    for _ in 0..2 {
        let response = inviter.post("/requests/invitations", &fields).await;
        assert_eq!(response.location(), "/requests/invitations?done=invited", "{}", response.text);
    }
    assert_eq!(queued_emails(fixture).len(), before + 1, "submitting the form twice sends one invitation");
    latest_emailed_link(fixture)
}

fn group_names(fixture: &Fixture, name: &str) -> Vec<String> {
    let id = fixture.read_as_system(|access| access.user_by_name(name)).expect("the account exists").key.1;
    fixture.read_as_system(|access| access.user_groups(id)).into_iter().map(|group| group.full_name).collect()
}

#[tokio::test]
async fn administrator_opening_an_invitation_keeps_their_profile() {
    let fixture = fixture_with_team();
    let alice = fixture.signed_in("alice").await;
    let path = invite(&fixture, &alice, "bert@lab.example").await;
    let before = fixture.read_as_system(|access| access.user(UserId([1; 16]))).unwrap().row;
    let page = alice.get(&path).await;
    assert!(
        page.contains_text("Join as <bdi dir=\"auto\">alice</bdi>")
            && page.contains_text("Signed in as")
            && !page.text.contains("given_name"),
        "{}",
        page.text
    );
    // "Not you?" signs out and returns to the invitation.
    let csrf = page.field_value("csrf");
    let continuation = page.field_value("continue");
    assert_eq!(alice.post("/logout", &[("csrf", &csrf), ("continue", &continuation)]).await.location(), path);
    let form = alice.get(&path).await;
    assert_eq!(form.field_value("email"), "bert@lab.example");
    let joined = fill_slowly(&fixture, &alice, &path, &BERT).await;
    assert!(joined.location().starts_with("/link/"), "{}", joined.text);
    let chosen = alice.open_and_submit(joined.location(), &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert!(chosen.location().starts_with("/login/passkey/offer?"), "{}", chosen.location());
    assert_eq!(group_names(&fixture, "blund"), ["team"]);
    assert_eq!(fixture.read_as_system(|access| access.user(UserId([1; 16]))).unwrap().row, before);
    assert_eq!(alice.get(&path).await.status, 410, "the invitation has been used");
}

#[tokio::test]
async fn registration_with_another_email_needs_inviter_approval() {
    let fixture = fixture_with_team();
    let alice = fixture.signed_in("alice").await;
    let path = invite(&fixture, &alice, "bert@lab.example").await;
    let fields: Vec<_> =
        BERT.into_iter().map(|(name, value)| (name, if name == "email" { "eve@lab.example" } else { value })).collect();
    let browser = fixture.browser();
    assert_eq!(fill_slowly(&fixture, &browser, &path, &fields).await.location(), "/register?done=sent");
    browser.open_and_submit(&latest_emailed_link(&fixture), &[]).await;
    assert!(fixture.read_as_system(|access| access.user_by_name("blund")).is_none());
    let page = alice.get("/requests").await;
    assert!(page.contains_text("bert@lab.example") && page.contains_text("eve@lab.example"), "{}", page.text);
    let csrf = page.field_value("csrf");
    let chosen = checkbox_names(&page);
    alice.post("/requests", &[("csrf", &csrf), ("act", "approve"), (&chosen[0], "true")]).await;
    assert_eq!(group_names(&fixture, "blund"), ["team"]);
}

#[tokio::test]
async fn member_with_another_email_joins_after_inviter_approval() {
    let fixture = fixture_with_team();
    let alice = fixture.signed_in("alice").await;
    let path = invite(&fixture, &alice, "bert@lab.example").await;
    let stranger = fixture.browser();
    let page = stranger.get(&path).await;
    let login = page
        .elements()
        .into_iter()
        .find_map(|entry| entry.get("href").filter(|to| to.contains("continue")).map(str::to_owned));
    assert_eq!(
        stranger.sign_in(&login.unwrap(), "bob", PASSWORD).await.location(),
        path,
        "sign-in returns to the invitation"
    );
    let page = stranger.get(&path).await;
    assert!(page.contains_text("Joining with this account needs approval"));
    let csrf = page.field_value("csrf");
    assert_eq!(stranger.post(&path, &[("csrf", &csrf), ("accept", "true")]).await.location(), path);
    assert!(stranger.get(&path).await.contains_text("You will get an email."));
    assert!(group_names(&fixture, "bob").is_empty());
    assert!(alice.get("/requests").await.contains_text(r#"Invitations <span class="count">1<"#));
    let page = alice.get("/requests/invitations").await;
    let csrf = page.field_value("csrf");
    let id = page.field_value("invitation");
    let allowed = alice.post("/requests/invitations", &[("csrf", &csrf), ("act", "allow"), ("invitation", &id)]).await;
    assert!(alice.get(allowed.location()).await.contains_text("They have joined"));
    assert_eq!(group_names(&fixture, "bob"), ["team"]);
}

#[tokio::test]
async fn invitations_can_be_resent_and_revoked() {
    let fixture = fixture_with_team();
    let alice = fixture.signed_in("alice").await;
    let first = invite(&fixture, &alice, "bert@lab.example").await;
    let page = alice.get("/requests/invitations").await;
    assert!(page.contains_text("bert@lab.example"));
    let csrf = page.field_value("csrf");
    let id = page.field_value("invitation");
    fixture.advance_time(Duration::from_secs(1));
    for (act, response) in [("again", "again"), ("withdraw", "withdrawn"), ("withdraw", "")] {
        let reply = alice.post("/requests/invitations", &[("csrf", &csrf), ("act", act), ("invitation", &id)]).await;
        let url = format!("/requests/invitations?done={response}");
        assert_eq!(reply.location(), if response.is_empty() { "" } else { &url }, "{act}");
        assert_eq!(fixture.browser().get(&first).await.status, 410);
    }
    let bob = fixture.signed_in("bob").await.get("/requests/invitations").await;
    assert!(bob.contains_text("You can’t invite users") && !bob.text.contains("bert@lab.example"));
}

#[tokio::test]
async fn one_link_admits_members_and_verified_newcomers_until_it_is_revoked() {
    const LINKS: &str = "/requests/invitation-links";
    let fixture = fixture_with_team();
    let alice = fixture.signed_in("alice").await;
    let form = alice.get(&format!("{LINKS}?group=team")).await;
    let ends = form.field_value("ends");
    let fields = [("name", "Summer school"), ("max-uses", "3"), ("ends", ends.as_str())];
    let created = alice.submit_form(LINKS, &form, &fields).await;
    let token = created.text.split_once("/join/").unwrap().1.split_once('<').unwrap().0;
    let path = format!("/join/{token}");
    assert_eq!(alice.submit_form(LINKS, &form, &fields).await.status, 303, "a reload creates no second link");

    let bob = fixture.signed_in("bob").await;
    assert_eq!(bob.post(&path, &[("accept", "true")]).await.status, 403);
    assert_eq!(bob.open_and_submit(&path, &[("accept", "true")]).await.location(), "/account/groups?done=joined");
    assert_eq!(group_names(&fixture, "bob"), ["team"]);

    let visitor = fixture.browser();
    assert_eq!(visitor.open_and_submit(&path, &[("email", "bert")]).await.status, 400);
    visitor.open_and_submit(&path, &[("email", "eve@lab.example")]).await;
    let for_eve = latest_emailed_link(&fixture);
    assert_eq!(fill_slowly(&fixture, &visitor, &for_eve, &BERT).await.status, 400, "it verifies only its own address");
    visitor.open_and_submit(&path, &[("email", "bert@lab.example")]).await;
    fill_slowly(&fixture, &visitor, &latest_emailed_link(&fixture), &BERT).await;
    assert_eq!(group_names(&fixture, "blund"), ["team"]);

    let page = alice.get(LINKS).await;
    assert!(page.contains_text("2 / 3") && !page.text.contains(token), "{}", page.text);
    let prompt =
        alice.post(LINKS, &[("csrf", &page.field_value("csrf")), ("revoke", &page.field_value("revoke"))]).await;
    assert_eq!(alice.submit_form(LINKS, &prompt, &[]).await.status, 303);
    for ended in [&path, &for_eve] {
        assert_eq!(visitor.get(ended).await.status, 410);
    }
}
