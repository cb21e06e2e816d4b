//! HTTP tests for inviting lists, and for the form that creates invitation links.

use woad_identity::lifecycle::invitation;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::{Caller, GroupId};

use crate::testing::{BEN, ConsoleFixture, MIRA, PageExt, vo};

const INVITATIONS: &str = "/requests/invitations";
const LINKS: &str = "/requests/invitation-links";
const TEAM: GroupId = GroupId([1; 16]);

/// Creates a group that `mira` manages. It is not offered at registration, so she may not invite to it.
fn fixture_with_team() -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    let new = NewGroup { id: TEAM, name: "team".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), TEAM, MIRA, &Caller::system()));
    fixture
}

/// Returns the address, name and number of groups of each invitation.
fn list_invited(fixture: &ConsoleFixture) -> Vec<String> {
    let stored = fixture.memory_store.with_view(|view| invitation::list(view, &vo())).unwrap();
    let mut invited: Vec<String> = stored
        .iter()
        .map(|entry| format!("{}|{}|{}", entry.row.email, entry.row.name, entry.row.groups.len()))
        .collect();
    invited.sort();
    invited
}

#[tokio::test]
async fn pasted_list_gets_a_result_for_each_entry_and_can_be_pasted_again() {
    let fixture = fixture_with_team();
    let browser = fixture.browser("ada");
    let list = "Noa\tLind\tnoa@x.example\r\n\"Falk, Ines\" <ines@x.example>; ole.x.example, BEN@example.org";
    for expected in [">Invited<", ">Already invited<"] {
        let page = browser.open_and_submit(INVITATIONS, &[("lines-emails", list)]).await;
        assert_eq!(page.text.matches(expected).count(), 2, "{}", page.text);
        assert!(page.contains_text("Has an account") && page.contains_text("Not an email address"), "{}", page.text);
        assert!(page.text.contains(">ole.x.example</textarea>"), "the failed entry can be corrected");
        assert_eq!(list_invited(&fixture), ["ines@x.example|Falk, Ines|0", "noa@x.example|Noa Lind|0"]);
    }
}

#[tokio::test]
async fn longest_list_fits_on_a_page_and_an_invalid_form_invites_no_one() {
    let fixture = fixture_with_team();
    let browser = fixture.browser("ada");
    let list = |count: u8| (0..count).map(|n| format!("Student <student{n}@x.example>")).collect::<Vec<_>>().join(",");
    for (emails, groups) in [(list(101), "team"), (list(0), "team"), (list(2), "unknown")] {
        let page = browser.open_and_submit(INVITATIONS, &[("lines-emails", &emails), ("lines-groups", groups)]).await;
        assert_eq!(page.status, 400);
    }
    assert!(list_invited(&fixture).is_empty());
    let page = browser.open_and_submit(&format!("{INVITATIONS}?group=team"), &[("lines-emails", &list(100))]).await;
    assert!(page.status == 200 && page.text.len() < 100 * 1024, "{}", page.text);
    assert_eq!(list_invited(&fixture).iter().filter(|entry| entry.ends_with("|1")).count(), 100);
    let third = browser.get(&format!("{INVITATIONS}?after=40")).await;
    assert!(third.contains_text("41–60 of 100") && third.text.contains("?after=20\""), "{}", third.text);
    assert!(browser.get(&format!("{INVITATIONS}?after=900")).await.contains_text("81–100 of 100"));
}

#[tokio::test]
async fn group_page_adds_known_users_and_invites_the_rest() {
    let fixture = fixture_with_team();
    let path = format!("/groups/{TEAM}/add");
    // The new address is part of an existing one.
    let list = ("lines-people", "ben@example.org, Ira <ira@example.org>");
    let is_member = || fixture.read_as_system(|reader| reader.membership(BEN, TEAM)).is_some();
    assert_eq!(fixture.browser("mira").open_and_submit(&path, &[list]).await.status, 400);
    let browser = fixture.browser("ada");
    assert_eq!(browser.open_and_submit(&path, &[list, ("ends", "2040-01-31")]).await.status, 400);
    let prompt = browser.open_and_submit(&path, &[list]).await;
    assert!(prompt.status == 200 && !is_member() && list_invited(&fixture).is_empty(), "{}", prompt.text);
    assert_eq!(browser.submit_form(&path, &prompt, &[]).await.status, 303);
    assert!(is_member());
    assert_eq!(list_invited(&fixture), ["ira@example.org|Ira|1"]);
}

#[tokio::test]
async fn invalid_or_denied_link_is_not_created() {
    let fixture = fixture_with_team();
    let ends = fixture.browser("ada").get(LINKS).await.field_value("ends");
    for (user, invalid, status) in [
        ("ada", ("name", " "), 400),
        ("ada", ("max-uses", "many"), 400),
        ("ada", ("ends", "2001-01-31"), 400),
        ("ada", ("lines-groups", "unknown"), 400),
        ("mira", ("", ""), 400),
        ("ben", ("", ""), 403),
    ] {
        let browser = fixture.browser(user);
        let csrf = browser.get(LINKS).await.field_value("csrf");
        let fields =
            [("csrf", &*csrf), ("name", "Course"), ("max-uses", "3"), ("ends", &*ends), ("lines-groups", "team")];
        let fields = fields.map(|field| if field.0 == invalid.0 { invalid } else { field });
        assert_eq!(browser.post(LINKS, &fields).await.status, status, "{user} {invalid:?}");
    }
    assert!(fixture.memory_store.with_view(|view| invitation::link::list(view, &vo())).unwrap().is_empty());
}

#[tokio::test]
async fn link_is_flagged_when_its_group_gains_a_role_or_is_to_be_deleted() {
    let fixture = fixture_with_team();
    let browser = fixture.browser("ada");
    let form = browser.get(&format!("{LINKS}?group=team")).await;
    let ends = form.field_value("ends");
    let created = browser.submit_form(LINKS, &form, &[("name", "Course"), ("max-uses", "3"), ("ends", &ends)]).await;
    assert!(created.status == 200 && !created.contains_text("Grants roles"), "{}", created.text);
    let holder = RoleHolder::Group(TEAM);
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), Role::Auditor, holder, None, &Caller::system()));
    assert!(browser.get(LINKS).await.contains_text("Grants roles"));
    let prompt = browser.post(&format!("/groups/{TEAM}/delete"), &[("csrf", &created.field_value("csrf"))]).await;
    assert!(prompt.contains_text("These invitation links stop working") && prompt.contains_text("Course"));
}
