//! Tests of group requests: a member requests to join a group, and a manager decides.

use woad_identity::group::{self, NewGroup};
use woad_identity::user::{self, Authority};
use woad_identity::{Caller, GroupId, UserId};

use crate::testing::{Answer, Browser, Page, World, vo};

const ATLAS: GroupId = GroupId([0x11; 16]);
const PAGE: &str = "/requests/groups";

/// Creates the groups `atlas`, which Bob manages, and `atlas/<b>production`.
fn world() -> World {
    let world = World::new();
    for (id, name, parent) in [(ATLAS, "atlas", None), (GroupId([0x12; 16]), "<b>production", Some(ATLAS))] {
        let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
        world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    }
    world.decided(|tx| group::add_manager(tx, &vo(), ATLAS, UserId([2; 16]), &Caller::system()));
    world
}

/// Returns the names of the checkboxes on the requests page.
async fn boxes(browser: &Browser<'_>) -> Vec<String> {
    let page = browser.get(PAGE).await.page();
    let all = page.iter().filter_map(|element| element.get("name")).filter(|name| name.starts_with("request-"));
    all.map(str::to_owned).collect()
}

/// Returns the value of the first button with this name.
fn button(page: &Answer, name: &str) -> String {
    let elements = page.page();
    let found = elements.iter().find(|element| element.name == "button" && element.get("name") == Some(name));
    found.unwrap_or_else(|| panic!("no {name}: {}", page.text)).get("value").unwrap().to_owned()
}

async fn decide(browser: &Browser<'_>, fields: &[(&str, &str)]) -> Answer {
    let csrf = browser.get(PAGE).await.field("csrf");
    browser.post(PAGE, &[&[("csrf", csrf.as_str())], fields].concat()).await
}

#[tokio::test]
async fn a_member_asks_and_a_manager_lets_them_in() {
    let world = world();
    let (alice, bob) = (world.signed_in("alice").await, world.signed_in("bob").await);
    let ask =
        async |group: &str, notes: &str| alice.fill("/account/groups", &[("group", group), ("notes", notes)]).await;
    let unknown = ask("PRODUCT", "x").await;
    assert_eq!(unknown.status, 400);
    assert!(unknown.says("There is no group of this name.") && unknown.says("atlas/<b>production"));
    assert!(ask("atlas", " ").await.says("Please fill this in."));
    let asked = ask(" /Atlas/ ", "<i>I run\nthe shifts</i>").await;
    assert_eq!((asked.status, asked.location()), (303, "/account/groups?done=asked"));
    assert!(alice.get(asked.location()).await.says("Somebody has to decide."));
    assert!(ask("atlas", "again").await.says("You have asked to join this group already."));

    assert!(boxes(&alice).await.is_empty(), "she decides on nothing");
    let page = bob.get(PAGE).await;
    assert!(page.says("alice <b>") && page.says("<i>I run\nthe shifts</i>") && page.says("1 request waits"));
    let waiting = boxes(&bob).await;
    let [request] = waiting.as_slice() else { panic!("{waiting:?}") };
    assert!(decide(&bob, &[("act", "approve")]).await.says("You have chosen nobody, so nothing has happened."));
    assert!(decide(&bob, &[(request, "true"), ("act", "refuse")]).await.says("Say why: the person is told."));
    let wrong = decide(&bob, &[(request, "true"), ("act", "approve"), ("ends", "soon")]).await;
    assert!(wrong.status == 400 && wrong.says("This is no day."));
    // A user who may not decide submits the same form.
    let tried = decide(&alice, &[(request, "true"), ("act", "approve")]).await;
    assert!(alice.get(tried.location()).await.says("still waits for the group"));

    let done = decide(&bob, &[(request, "true"), ("act", "approve"), ("ends", "31.12.2027")]).await;
    assert_eq!(done.status, 303, "{}", done.text);
    let after = bob.get(done.location()).await;
    assert!(after.says("is in the group") && after.says("Nobody waits for a decision of yours."));
    let member = world.seen(|seen| seen.membership(UserId([1; 16]), ATLAS)).unwrap();
    assert_eq!(member.row.ends_ms, 1_830_297_600_000);
    // Submitting again changes nothing.
    let again = decide(&bob, &[(request, "true"), ("act", "refuse"), ("reason", "x")]).await;
    assert!(bob.get(again.location()).await.says("is in the group"));
    assert!(alice.get("/account/groups").await.says("You are in the group."));
}

/// Under "Your groups" an administrator is a member like any other, and sees only their own requests.
#[tokio::test]
async fn an_administrator_asks_the_managers_as_everybody_does() {
    let world = world();
    world.person("ada", 3);
    let ada = UserId([3; 16]);
    world.decided(|tx| user::set_authority(tx, &vo(), ada, Authority::Administrator, true, &Caller::system()));
    let (alice, ada, bob) =
        (world.signed_in("alice").await, world.signed_in("ada").await, world.signed_in("bob").await);
    for browser in [&alice, &ada] {
        let asked = browser.fill("/account/groups", &[("group", "atlas"), ("notes", "Shifts")]).await;
        assert_eq!(asked.location(), "/account/groups?done=asked", "{}", asked.text);
    }
    for browser in [&alice, &ada] {
        let page = browser.get("/account/groups").await;
        assert_eq!(page.text.matches("Somebody has to decide.").count(), 1, "{}", page.text);
        assert!(page.says("You are in no group yet."));
    }
    let page = bob.get(PAGE).await;
    assert!(page.says("2 requests wait") && page.says("alice <b>") && page.says("ada <b>"), "{}", page.text);
}

#[tokio::test]
async fn a_manager_extends_memberships_that_end_soon() {
    let world = world();
    let (alice, soon) = (UserId([1; 16]), woad_test_realm::NOW_MS + 20 * 86_400_000);
    let span = Some(group::Span { ends_ms: soon, ..group::Span::ALWAYS });
    let by = woad_identity::user::Provenance::Administrator;
    world.decided(|tx| group::add_member(tx, &vo(), alice, ATLAS, span, by, &Caller::system()));
    let page = format!("{PAGE}/{ATLAS}");
    assert_eq!(world.signed_in("alice").await.get(&page).await.status, 403);
    let bob = world.signed_in("bob").await;
    let shown = bob.get(&page).await;
    assert!(shown.says("1 membership in this group ends within two months."), "{}", shown.text);
    let (csrf, person) = (shown.field("csrf"), format!("person-{alice}"));
    let send = async |fields: &[(&str, &str)]| bob.post(&page, &[&[("csrf", csrf.as_str())], fields].concat()).await;
    assert!(send(&[("ends", "2030-01-01")]).await.says("You have chosen nobody"));
    assert!(send(&[(&person, "true"), ("ends", "2020-01-01")]).await.says("Choose a day that is later"));
    let done = send(&[(&person, "true"), ("ends", "2030-01-01")]).await;
    assert_eq!(done.status, 303, "{}", done.text);
    let after = bob.get(done.location()).await;
    assert!(after.says("The memberships are extended.") && after.says("No membership in this group ends"));
    assert_eq!(bob.get(&format!("{PAGE}/nothing")).await.status, 404);
}

#[tokio::test]
async fn every_box_of_a_page_about_ends_can_be_ticked_and_the_others_follow() {
    let world = world();
    let span = Some(group::Span { ends_ms: woad_test_realm::NOW_MS + 86_400_000, ..group::Span::ALWAYS });
    let by = woad_identity::user::Provenance::Administrator;
    for number in 100..170 {
        let id = UserId([number; 16]);
        woad_test_realm::TestRealm::person(&world, id, &format!("guest{number}"), "Guest", None);
        world.decided(|tx| group::add_member(tx, &vo(), id, ATLAS, span, by, &Caller::system()));
    }
    let (bob, page) = (world.signed_in("bob").await, format!("{PAGE}/{ATLAS}"));
    let shown = bob.get(&page).await;
    assert!(shown.says("70 memberships") && shown.says("There are more."), "{}", shown.text);
    assert_eq!(woad_test_realm::controls::unclear(&shown.text), [""; 0], "all have one name");
    let boxes = (100..170).map(|number| format!("person-{}", UserId([number; 16]))).filter(|name| shown.says(name));
    let (boxes, csrf): (Vec<String>, _) = (boxes.collect(), shown.field("csrf"));
    let mut fields = vec![("csrf", csrf.as_str()), ("ends", "2030-01-01")];
    fields.extend(boxes.iter().map(|name| (name.as_str(), "true")));
    assert_eq!(bob.post(&page, &fields).await.status, 303);
    let after = bob.get(&page).await;
    assert!(after.says("20 memberships") && !after.says("There are more."), "{}", after.text);
}

#[tokio::test]
async fn a_request_is_taken_back() {
    let world = world();
    let alice = world.signed_in("alice").await;
    alice.fill("/account/groups", &[("group", "atlas"), ("notes", "x")]).await;
    let page = alice.get("/account/groups").await;
    let id = button(&page, "withdraw");
    let withdrawn = alice.post("/account/groups", &[("csrf", &page.field("csrf")), ("withdraw", &id)]).await;
    assert_eq!(withdrawn.location(), "/account/groups?done=withdrawn");
    assert!(boxes(&world.signed_in("bob").await).await.is_empty());
}

#[tokio::test]
async fn whoever_signs_in_first_comes_back() {
    let world = world();
    for page in [PAGE, "/account/groups", "/account/profile"] {
        let browser = world.browser();
        let login = browser.get(page).await.location().to_owned();
        assert!(login.starts_with("/login?continue="), "{page}: {login}");
        let answer = browser.sign_in(&login, "bob", crate::testing::PASSWORD).await;
        assert_eq!(answer.location(), page);
        assert_eq!(browser.get(page).await.status, 200);
    }
}
