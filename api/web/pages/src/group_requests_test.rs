//! Tests of group requests: a member requests to join a group, and a manager decides.

use raft_store_core::DAY_MS;
use woad_identity::clients::client::ClientPatch;
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, GroupId, UserId};

use crate::testing::{Browser, Fixture, PageExt, TestResponse, vo};

const ATLAS: GroupId = GroupId([0x11; 16]);
const PAGE: &str = "/requests/groups";

/// Creates the groups `atlas`, which Bob manages, and `atlas/<b>production`.
fn fixture_with_groups() -> Fixture {
    let fixture = Fixture::new();
    for (id, name, parent) in [(ATLAS, "atlas", None), (GroupId([0x12; 16]), "<b>production", Some(ATLAS))] {
        let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    }
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), ATLAS, UserId([2; 16]), &Caller::system()));
    fixture
}

/// Returns the names of the checkboxes on the requests page.
async fn checkbox_names(browser: &Browser<'_>) -> Vec<String> {
    crate::register_test::checkbox_names(&browser.get(PAGE).await)
}

/// Returns the value of the first button with this name.
fn button_value(page: &TestResponse, name: &str) -> String {
    let elements = page.elements();
    let found = elements.iter().find(|element| element.name == "button" && element.get("name") == Some(name));
    found.unwrap_or_else(|| panic!("no {name}: {}", page.text)).get("value").unwrap().to_owned()
}

async fn decide(browser: &Browser<'_>, fields: &[(&str, &str)]) -> TestResponse {
    let csrf = browser.get(PAGE).await.field_value("csrf");
    browser.post(PAGE, &[&[("csrf", csrf.as_str())], fields].concat()).await
}

#[tokio::test]
async fn member_requests_to_join_and_manager_approves() {
    let fixture = fixture_with_groups();
    let alice = fixture.signed_in("alice").await;
    let bob = fixture.signed_in("bob").await;
    let request_join = async |group: &str, notes: &str| {
        alice.open_and_submit("/account/groups", &[("group", group), ("notes", notes)]).await
    };
    let unknown = request_join("PRODUCT", "x").await;
    assert_eq!(unknown.status, 400);
    assert!(unknown.contains_text("There is no group of this name.") && unknown.contains_text("atlas/<b>production"));
    assert!(request_join("atlas", " ").await.contains_text("Please fill this in."));
    let response = request_join(" /Atlas/ ", "<i>I run\nthe shifts</i>").await;
    assert_eq!((response.status, response.location()), (303, "/account/groups?done=asked"));
    assert!(alice.get(response.location()).await.contains_text("Awaiting approval"));
    assert!(request_join("atlas", "again").await.contains_text("You have asked to join this group already."));

    assert!(checkbox_names(&alice).await.is_empty(), "Alice has no requests to decide");
    let page = bob.get(PAGE).await;
    assert!(
        page.contains_text("alice <b>")
            && page.contains_text("<i>I run\nthe shifts</i>")
            && page.contains_text("1 request needs")
    );
    let waiting = checkbox_names(&bob).await;
    let [request] = waiting.as_slice() else { panic!("{waiting:?}") };
    assert!(decide(&bob, &[("act", "approve")]).await.contains_text("Select at least one row first."));
    assert!(decide(&bob, &[(request, "true"), ("act", "refuse")]).await.contains_text("Enter a reason for the user."));
    let wrong = decide(&bob, &[(request, "true"), ("act", "approve"), ("ends", "soon")]).await;
    assert!(wrong.status == 400 && wrong.contains_text("Enter a date such as"));
    // A user who may not decide submits the same form.
    let tried = decide(&alice, &[(request, "true"), ("act", "approve")]).await;
    assert!(alice.get(tried.location()).await.contains_text("still waits for the group"));

    let approval = decide(&bob, &[(request, "true"), ("act", "approve"), ("ends", "31.12.2027")]).await;
    assert_eq!(approval.status, 303, "{}", approval.text);
    let after = bob.get(approval.location()).await;
    assert!(after.contains_text("is in the group") && after.contains_text("No requests need your decision."));
    let member = fixture.read_as_system(|access| access.membership(UserId([1; 16]), ATLAS)).unwrap();
    assert_eq!(member.row.expires_ms, 1_830_297_600_000);
    // Submitting again changes nothing.
    let again = decide(&bob, &[(request, "true"), ("act", "refuse"), ("reason", "x")]).await;
    assert!(bob.get(again.location()).await.contains_text("is in the group"));
    assert!(alice.get("/account/groups").await.contains_text("You are in the group."));
}

/// Under "Your groups" an administrator is a member like any other, and sees only their own requests.
#[tokio::test]
async fn administrator_requests_membership_like_any_user() {
    let fixture = fixture_with_groups();
    fixture.create_user("ada", 3);
    let ada = UserId([3; 16]);
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ada, Authority::Administrator, &Caller::system()));
    let alice = fixture.signed_in("alice").await;
    let ada = fixture.signed_in("ada").await;
    let bob = fixture.signed_in("bob").await;
    for browser in [&alice, &ada] {
        let response = browser.open_and_submit("/account/groups", &[("group", "atlas"), ("notes", "Shifts")]).await;
        assert_eq!(response.location(), "/account/groups?done=asked", "{}", response.text);
    }
    for browser in [&alice, &ada] {
        let page = browser.get("/account/groups").await;
        assert_eq!(page.text.matches("Awaiting approval").count(), 1, "{}", page.text);
        assert!(page.contains_text("You are not in any group yet."));
    }
    let page = bob.get(PAGE).await;
    assert!(
        page.contains_text("2 requests need") && page.contains_text("alice <b>") && page.contains_text("ada <b>"),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn manager_extends_expiring_memberships() {
    let fixture = fixture_with_groups();
    let alice = UserId([1; 16]);
    let near_future_ms = woad_test_realm::NOW_MS + 20 * DAY_MS;
    let period = Some(group::MembershipPeriod { expires_ms: near_future_ms, ..group::MembershipPeriod::PERMANENT });
    let provenance = woad_identity::users::user::Provenance::Administrator;
    fixture.run_operation(|tx| group::add_member(tx, &vo(), alice, ATLAS, period, provenance, &Caller::system()));
    let page = format!("{PAGE}/{ATLAS}");
    assert_eq!(fixture.signed_in("alice").await.get(&page).await.status, 403);
    let bob = fixture.signed_in("bob").await;
    let fetched = bob.get(&page).await;
    assert!(fetched.contains_text("1 membership in this group ends within two months."), "{}", fetched.text);
    let csrf = fetched.field_value("csrf");
    let user = format!("person-{alice}");
    let send = async |fields: &[(&str, &str)]| bob.post(&page, &[&[("csrf", csrf.as_str())], fields].concat()).await;
    assert!(send(&[("ends", "2030-01-01")]).await.contains_text("Select at least one row"));
    assert!(send(&[(&user, "true"), ("ends", "2020-01-01")]).await.contains_text("Choose a day that is later"));
    let accepted = send(&[(&user, "true"), ("ends", "2030-01-01")]).await;
    assert_eq!(accepted.status, 303, "{}", accepted.text);
    let after = bob.get(accepted.location()).await;
    assert!(
        after.contains_text("The memberships are extended.") && after.contains_text("No membership in this group ends")
    );
    assert_eq!(bob.get(&format!("{PAGE}/nothing")).await.status, 404);
}

#[tokio::test]
async fn whole_page_of_expiring_members_can_be_extended_and_the_rest_follow() {
    let fixture = fixture_with_groups();
    let period = Some(group::MembershipPeriod {
        expires_ms: woad_test_realm::NOW_MS + DAY_MS,
        ..group::MembershipPeriod::PERMANENT
    });
    let provenance = woad_identity::users::user::Provenance::Administrator;
    for number in 100..170 {
        let id = UserId([number; 16]);
        woad_test_realm::TestRealm::insert_user(&fixture, id, &format!("guest{number}"), "Guest", None);
        fixture.run_operation(|tx| group::add_member(tx, &vo(), id, ATLAS, period, provenance, &Caller::system()));
    }
    let bob = fixture.signed_in("bob").await;
    let page = format!("{PAGE}/{ATLAS}");
    let fetched = bob.get(&page).await;
    assert!(fetched.contains_text("70 memberships") && fetched.contains_text("There are more."), "{}", fetched.text);
    assert_eq!(
        woad_test_realm::accessible_names::find_ambiguous_names(&fetched.text),
        [""; 0],
        "no accessible name is ambiguous"
    );
    let boxes =
        (100..170).map(|number| format!("person-{}", UserId([number; 16]))).filter(|name| fetched.contains_text(name));
    let boxes: Vec<String> = boxes.collect();
    let csrf = fetched.field_value("csrf");
    let mut fields = vec![("csrf", csrf.as_str()), ("ends", "2030-01-01")];
    fields.extend(boxes.iter().map(|name| (name.as_str(), "true")));
    assert_eq!(bob.post(&page, &fields).await.status, 303);
    let after = bob.get(&page).await;
    assert!(after.contains_text("20 memberships") && !after.contains_text("There are more."), "{}", after.text);
}

#[tokio::test]
async fn partial_extension_is_counted_and_names_the_latest_possible_day() {
    let fixture = fixture_with_groups();
    let production = GroupId([0x12; 16]);
    let provenance = woad_identity::users::user::Provenance::Administrator;
    let users = [(UserId([100; 16]), 40), (UserId([101; 16]), 4000)];
    for (id, parent_days) in users {
        woad_test_realm::TestRealm::insert_user(&fixture, id, &format!("guest{parent_days}"), "Guest", None);
        for (group, days) in [(ATLAS, parent_days), (production, 1)] {
            let expires_ms = woad_test_realm::NOW_MS + days * DAY_MS;
            let period = Some(group::MembershipPeriod { expires_ms, ..group::MembershipPeriod::PERMANENT });
            fixture.run_operation(|tx| group::add_member(tx, &vo(), id, group, period, provenance, &Caller::system()));
        }
    }
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), production, UserId([1; 16]), &Caller::system()));
    let alice = fixture.signed_in("alice").await;
    let path = format!("{PAGE}/{production}");
    let csrf = alice.get(&path).await.field_value("csrf");
    let [first, second] = users.map(|(id, _)| format!("person-{id}"));
    let page = alice.post(&path, &[("csrf", &csrf), ("ends", "2030-01-01"), (&first, "true"), (&second, "true")]).await;
    assert!(page.status == 400 && page.contains_text("were extended (1)"), "{}", page.text);
    assert!(page.contains_text("Choose 23 February 2027 or earlier"), "{}", page.text);
    assert_eq!(alice.post(&path, &[("csrf", &csrf), ("ends", "2027-02-23"), (&first, "true")]).await.status, 303);
}

#[tokio::test]
async fn request_can_be_withdrawn() {
    let fixture = fixture_with_groups();
    let alice = fixture.signed_in("alice").await;
    alice.open_and_submit("/account/groups", &[("group", "atlas"), ("notes", "x")]).await;
    let page = alice.get("/account/groups").await;
    let id = button_value(&page, "withdraw");
    let withdrawn = alice.post("/account/groups", &[("csrf", &page.field_value("csrf")), ("withdraw", &id)]).await;
    assert_eq!(withdrawn.location(), "/account/groups?done=withdrawn");
    assert!(checkbox_names(&fixture.signed_in("bob").await).await.is_empty());
}

#[tokio::test]
async fn user_returns_to_page_after_signing_in() {
    let fixture = fixture_with_groups();
    for page in [PAGE, "/account/groups", "/account/profile"] {
        let browser = fixture.browser();
        let login = browser.get(page).await.location().to_owned();
        assert!(login.starts_with("/login?continue="), "{page}: {login}");
        let response = browser.sign_in(&login, "bob", crate::testing::PASSWORD).await;
        assert_eq!(response.location(), page);
        assert_eq!(browser.get(page).await.status, 200);
    }
}

#[tokio::test]
async fn denial_page_reports_a_pending_request_instead_of_offering_another() {
    let fixture = fixture_with_groups();
    let access_groups = Some(vec![ATLAS.to_string()]);
    fixture.create_client("wiki", ClientPatch { restrict_access: Some(true), access_groups, ..ClientPatch::default() });
    let alice = fixture.signed_in("alice").await;
    let path = format!("/consent?continue={}", fixture.continuation("wiki", &[]));
    let page = alice.get(&path).await;
    assert!(page.contains_text("Ask to join") && !page.contains_text("is waiting for approval"));
    assert_eq!(alice.open_and_submit("/account/groups", &[("group", "atlas"), ("notes", "Shifts")]).await.status, 303);
    let page = alice.get(&path).await;
    assert!(page.status == 403 && page.contains_text("is waiting for approval"), "{}", page.text);
    assert!(!page.contains_text("Ask to join") && !page.contains_text("To request access"));
}

#[tokio::test]
async fn denial_page_does_not_lead_back_to_a_proxy() {
    let fixture = fixture_with_groups();
    let fields = ClientPatch {
        restrict_access: Some(true),
        access_groups: Some(vec![ATLAS.to_string()]),
        forward_auth_origins: Some(vec!["https://wiki.example".to_owned()]),
        ..ClientPatch::default()
    };
    fixture.create_client("wiki", fields);
    let alice = fixture.signed_in("alice").await;
    for (uri, has_button) in [(crate::testing::CALLBACK, true), ("https://wiki.example/.woad/callback", false)] {
        let continuation = fixture.continuation("wiki", &[("redirect_uri", uri)]);
        let page = alice.get(&format!("/consent?continue={continuation}")).await;
        assert_eq!((page.status, page.contains_text("Back to the application")), (403, has_button), "{uri}");
    }
}
