use http::header::LOCATION;
use woad_identity::group::{self, NewGroup, Span};
use woad_identity::listing::Lists;
use woad_identity::restore::apply_held;
use woad_identity::user::Provenance;
use woad_identity::{Caller, GroupId, UserId};

use super::before::bring_back;
use super::members::{LISTED, Wanted};
use crate::testing::{ADA, Answer, BEN, Browser, MIRA, Page, World, vo};

/// The maximum size of a page, in bytes.
const HEAVIEST: usize = 100 * 1024;
/// The end of 31 January 2027.
const JANUARY: u64 = 1_801_440_000_000;

const fn id(n: u8) -> GroupId {
    GroupId([n; 16])
}

fn made(world: &World, id: GroupId, name: &str, parent: Option<GroupId>) {
    let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
}

/// Creates `count` groups under one parent, fifty per transaction.
fn many(world: &World, count: u16, parent: Option<GroupId>) {
    for first in (0..count).step_by(50) {
        world.commit(|tx| {
            for n in first..count.min(first + 50) {
                let mut id = GroupId([0xee; 16]);
                id.0[..2].copy_from_slice(&n.to_be_bytes());
                let new = NewGroup { id, name: format!("a group called {n:04}"), parent, ..NewGroup::default() };
                group::create(tx, &vo(), &new, &Caller::system()).unwrap().into_inner().unwrap();
            }
        });
    }
}

fn joined(world: &World, person: UserId, group: GroupId, ends_ms: u64) {
    let (span, by) = (Some(Span { starts_ms: 0, ends_ms }), Provenance::Administrator);
    world.decided(|tx| group::add_member(tx, &vo(), person, group, span, by, &Caller::system()));
}

/// Returns the expiry of each of a user's memberships, by full group name.
fn memberships(world: &World, person: UserId) -> Vec<(String, u64)> {
    let groups = world.seen(|seen| seen.groups_of(person));
    groups.into_iter().map(|group| (group.full_name, group.ends_ms)).collect()
}

/// Follows a redirect and returns its target and the page.
async fn next(browser: &Browser<'_>, answer: &Answer) -> (String, Answer) {
    assert_eq!(answer.status, 303, "{}", answer.text);
    let to = answer.headers[LOCATION].to_str().unwrap().to_owned();
    let page = browser.get(&to).await;
    assert_eq!(page.status, 200, "{to}: {}", page.text);
    (to, page)
}

/// Guards against a "delete" button in a member list that deletes the user's account.
#[tokio::test]
async fn who_is_removed_from_a_group_keeps_their_account_and_comes_back_with_their_last_day() {
    let world = World::new();
    made(&world, id(1), "atlas", None);
    made(&world, id(2), "pulsars", Some(id(1)));
    joined(&world, MIRA, id(1), JANUARY);
    joined(&world, MIRA, id(2), JANUARY - 86_400_000);
    joined(&world, BEN, id(1), 0);
    let (before, browser) = (memberships(&world, MIRA), world.browser("ada"));
    let atlas = format!("/groups/{}", id(1));
    let page = browser.get(&atlas).await;
    assert!(page.says("2 members") && page.says("31 January 2027") && page.says("Remove from atlas"), "{}", page.text);

    let box_of_mira = format!("person-{MIRA}");
    let removed = browser.answer_to(&atlas, &page, &atlas, &[(&box_of_mira, "true"), ("act", "remove")]).await;
    let (to, page) = next(&browser, &removed).await;
    assert!(page.says("Mira is no longer in atlas.") && page.says("1 member"), "{}", page.text);
    assert_eq!(memberships(&world, MIRA), []);
    assert!(world.seen(|seen| Ok(seen.user(MIRA)?.is_some() && seen.group(id(1))?.is_some())));

    let (_, page) = next(&browser, &browser.answer(&to, &page, &[]).await).await;
    assert!(page.says("All is as it was before."), "{}", page.text);
    assert_eq!(memberships(&world, MIRA), before);
}

/// Guards against an empty list for a manager whose only group comes late in the alphabet.
#[tokio::test]
async fn a_manager_sees_their_group_at_once_however_many_come_before_it() {
    let world = World::new();
    many(&world, 101, None);
    made(&world, id(1), "zeta", None);
    world.decided(|tx| group::add_manager(tx, &vo(), id(1), MIRA, &Caller::system()));
    let browser = world.browser("mira");
    let list = browser.get("/groups").await;
    assert!(list.says("1 group") && list.says("zeta") && !list.says("a group called"), "{}", list.text);
    let field = browser.get("/groups/new").await;
    assert!(field.says("<option value=\"zeta\"") && !field.says("a group called"), "{}", field.text);
    assert_eq!(browser.get(&format!("/groups/{}", id(1))).await.status, 200);
    assert_eq!(browser.get("/groups?search=called").await.text.matches("<tr><td>").count(), 0);
    assert_eq!(world.browser("ben").get("/groups").await.status, 403, "who manages nothing has no list");
}

/// Guards against a group with thousands of subgroups freezing the browser. A page that listed them all would exceed
/// the size limit even with the smaller number used here.
#[tokio::test]
async fn no_page_lists_all_groups_and_each_is_found_in_one_step() {
    let world = World::new();
    made(&world, id(1), "big", None);
    made(&world, id(2), "big one", None);
    many(&world, 600, Some(id(1)));
    let mut first = GroupId([0xee; 16]);
    first.0[..2].copy_from_slice(&[0, 0]);
    made(&world, id(3), "deep", Some(first));
    let browser = world.browser("ada");
    let page = async |path: &str| {
        let page = browser.get(path).await;
        assert_eq!(page.status, 200, "{path}: {}", page.text);
        assert!(page.text.len() < HEAVIEST, "{path} has {} bytes", page.text.len());
        page
    };
    let top = page("/groups").await;
    assert!(top.says("2 groups") && top.says("601 groups"), "{}", top.text);
    let level = format!("/groups?below={}", id(1));
    let opened = page(&level).await;
    assert!(opened.says("600 groups") && opened.says("1–100 of 600") && !opened.says(">deep<"), "{}", opened.text);
    let last = page(&format!("{level}&from=500")).await;
    assert!(last.says("a group called 0599"), "{}", last.text);
    assert!(page(&format!("/groups/{}", id(1))).await.says("All 600 groups below"));
    assert!(page("/groups?search=0599").await.says("big/a group called 0599"));
    page("/groups?search=group").await;
    page("/groups/new").await;
    let typed = browser.fill("/groups/new", &[("name", "x"), ("parent", "called 0599")]).await;
    assert!(typed.status == 400 && typed.text.len() < HEAVIEST, "{}", typed.text);
    assert!(typed.says("value=\"big/a group called 0599\""), "{}", typed.text);
    let chosen = [("name", "x"), ("parent", "called 0599"), ("parent-alike", "big/a group called 0599")];
    let (_, made) = next(&browser, &browser.fill("/groups/new", &chosen).await).await;
    assert!(made.says("The group x is there."), "{}", made.text);
}

#[tokio::test]
async fn a_manager_adds_a_pasted_list_and_is_answered_by_name() {
    let world = World::new();
    made(&world, id(1), "zeta", None);
    world.decided(|tx| group::add_manager(tx, &vo(), id(1), MIRA, &Caller::system()));
    let (browser, add) = (world.browser("mira"), format!("/groups/{}/add", id(1)));
    let unclear = browser.fill(&add, &[("lines-people", "ada\r\nzoe\r\nexample.org")]).await;
    assert!(unclear.status == 400 && unclear.says("Nobody here is called: zoe"), "{}", unclear.text);
    assert!(unclear.says("Whom do you mean by “example.org”?"), "{}", unclear.text);
    assert_eq!(memberships(&world, ADA), [], "nobody is added before all is clear");

    let ben = BEN.to_string();
    let fields = [("lines-people", "ada\r\nexample.org"), ("who-1", &*ben), ("ends", "2027-01-31")];
    let (to, page) = next(&browser, &browser.answer(&add, &unclear, &fields).await).await;
    assert!(page.says("Ada is in zeta now.") && page.says("Ben is in zeta now."), "{}", page.text);
    assert_eq!(memberships(&world, BEN), [("zeta".to_owned(), JANUARY)]);
    let (_, page) = next(&browser, &browser.answer(&to, &page, &[]).await).await;
    assert!(page.says("Nobody is in this group yet."), "{}", page.text);
    assert!(page.says("Change description") && !page.says("Change name"), "managers rename nothing: {}", page.text);
    assert_eq!(browser.get(&format!("/groups/{}/move", id(1))).await.status, 403);
}

/// Creates sixty users, `crew00` to `crew59`, who are members of both groups.
fn crew(world: &World, groups: [GroupId; 2]) -> Vec<UserId> {
    let people: Vec<UserId> = (0..60).map(|n| UserId([n + 100; 16])).collect();
    for (n, person) in people.iter().enumerate() {
        world.person(*person, &format!("crew{n:02}"), "", None);
        for group in groups {
            joined(world, *person, group, 0);
        }
    }
    people
}

/// The undo data does not fit into a URL, so the removal must be confirmed first.
#[tokio::test]
async fn many_leave_a_group_after_a_question_with_numbers() {
    let world = World::new();
    made(&world, id(1), "atlas", None);
    made(&world, id(2), "pulsars", Some(id(1)));
    crew(&world, [id(1), id(2)]);
    let (browser, atlas) = (world.browser("ada"), format!("/groups/{}", id(1)));
    let page = browser.get(&atlas).await;
    assert!(page.says("60 members") && !page.says("crew50"), "{}", page.text);
    let boxes: Vec<String> = page
        .page()
        .iter()
        .filter_map(|field| field.get("id")?.strip_prefix("person-"))
        .map(|id| format!("person-{id}"))
        .collect();
    let mut fields: Vec<(&str, &str)> = boxes.iter().map(|name| (&**name, "true")).collect();
    fields.push(("act", "remove"));
    let asked = browser.answer_to(&atlas, &page, &atlas, &fields).await;
    assert!(
        asked.says("Remove 50 people from the group?") && asked.says("They leave 1 group below it"),
        "{}",
        asked.text
    );
    let (_, page) = next(&browser, &browser.answer(&atlas, &asked, &[]).await).await;
    assert!(page.says("crew00 is no longer in atlas.") && page.says("10 members"), "{}", page.text);
}

/// In production, only groups with more than a thousand members are read this way.
#[test]
fn pages_of_a_large_group_hold_each_member_once() {
    let world = World::new();
    made(&world, id(1), "atlas", None);
    made(&world, id(2), "pulsars", Some(id(1)));
    let crew = crew(&world, [id(1), id(2)]);
    let mut lists = Lists::default();
    while !world.memory.look(|view| lists.follow(view, 500)).unwrap() {}
    for text in ["", "crew"] {
        let (mut found, mut after) = (Vec::new(), String::new());
        loop {
            let wanted = Wanted { text, soon: false, after: &after, now: 0 };
            let (rows, next) = world.seen(|seen| wanted.of_many(seen, &lists.of(seen), id(1)));
            found.extend(rows.iter().map(|row| row.key.1));
            let Some(next) = next else { break };
            assert_eq!(rows.len(), LISTED);
            after = next;
        }
        found.sort_unstable();
        assert_eq!(found, crew, "{text}");
    }
}

#[tokio::test]
async fn the_last_day_changes_for_those_who_were_chosen() {
    let world = World::new();
    made(&world, id(1), "atlas", None);
    joined(&world, MIRA, id(1), JANUARY);
    joined(&world, BEN, id(1), 0);
    let (browser, atlas) = (world.browser("ada"), format!("/groups/{}", id(1)));
    let soon = browser.get(&format!("{atlas}?only=soon")).await;
    assert!(soon.says("1 member fits.") && soon.says("Mira") && !soon.says(">Ben<"), "{}", soon.text);
    let (mira, ben) = (format!("person-{MIRA}"), format!("person-{BEN}"));
    let page = browser.get(&atlas).await;
    let both = [(&*mira, "true"), (&*ben, "true"), ("ends", "28.2.2027"), ("act", "end")];
    let (to, page) = next(&browser, &browser.answer_to(&atlas, &page, &atlas, &both).await).await;
    assert!(page.says("Mira has a new last day in atlas."), "{}", page.text);
    let february = JANUARY + 28 * 86_400_000;
    assert_eq!((memberships(&world, MIRA)[0].1, memberships(&world, BEN)[0].1), (february, february));
    next(&browser, &browser.answer(&to, &page, &[]).await).await;
    assert_eq!((memberships(&world, MIRA)[0].1, memberships(&world, BEN)[0].1), (JANUARY, 0));

    let page = browser.get(&atlas).await;
    let nobody = browser.answer_to(&atlas, &page, &atlas, &[("act", "remove")]).await;
    assert!(nobody.status == 400 && nobody.says("You have chosen nobody"), "{}", nobody.text);
    let file = browser.get(&format!("{atlas}?as=csv")).await;
    let rows = "ben,,,Ben,ben@example.org,atlas,\r\nmira,,,Mira,mira@example.org,atlas,2027-01-31\r\n";
    assert!(file.text.ends_with(rows), "{}", file.text);
}

#[tokio::test]
async fn a_group_is_named_moved_and_deleted_after_a_question_with_numbers() {
    let world = World::new();
    made(&world, id(1), "atlas", None);
    made(&world, id(2), "pulsars", None);
    made(&world, id(3), "timing", Some(id(2)));
    joined(&world, MIRA, id(2), 0);
    let (browser, pulsars) = (world.browser("ada"), format!("/groups/{}", id(2)));
    let name = || world.seen(|seen| seen.full_name(id(2))).unwrap_or_default();

    let named = browser.fill(&format!("{pulsars}/change"), &[("name", "quasars")]).await;
    let (to, page) = next(&browser, &named).await;
    assert_eq!(name(), "quasars");
    next(&browser, &browser.answer(&to, &page, &[]).await).await;
    assert_eq!(name(), "pulsars");

    let place = format!("{pulsars}/move");
    let asked = browser.fill(&place, &[("parent", "atlas")]).await;
    assert!(asked.says("Its member comes into atlas as well"), "{}", asked.text);
    next(&browser, &browser.answer(&place, &asked, &[]).await).await;
    assert_eq!(name(), "atlas/pulsars");

    let labels = [("lines-labels", "wlcg.optional-group\r\nx.example/a=b")];
    let labels = browser.fill(&format!("{pulsars}/labels"), &labels).await;
    let (_, page) = next(&browser, &labels).await;
    assert!(page.says("x.example/a=b"), "{}", page.text);
    let managers = browser.fill(&format!("{pulsars}/managers"), &[("who", "ben@example.org")]).await;
    let (_, page) = next(&browser, &managers).await;
    assert!(page.says("Ben looks after the group now."), "{}", page.text);

    let delete = format!("{pulsars}/delete");
    let asked = browser.answer_to(&pulsars, &page, &delete, &[]).await;
    assert!(asked.says("1 person is in it.") && asked.says("1 group below it is deleted"), "{}", asked.text);
    let (to, page) = next(&browser, &browser.answer(&delete, &asked, &[]).await).await;
    assert!(to.starts_with(&format!("/groups/{}", id(1))) && page.says("atlas/pulsars is deleted."), "{}", page.text);
    assert!(world.seen(|seen| Ok(seen.group(id(3))?.is_none() && seen.user(MIRA)?.is_some())));
}

#[tokio::test]
async fn undoing_a_new_end_leaves_the_date_of_a_subgroup_held() {
    let world = World::new();
    made(&world, id(1), "atlas", None);
    made(&world, id(2), "pulsars", Some(id(1)));
    joined(&world, MIRA, id(2), JANUARY);
    let (key, held_end) = ((vo(), MIRA, id(2)), JANUARY - 2_000);
    world.hold_end_date(&key, held_end, JANUARY);
    let before = memberships(&world, MIRA);

    joined(&world, MIRA, id(1), JANUARY - 1_000);
    let spans = [id(1), id(2)].map(|group| (group, Some((0, JANUARY))));
    world.decided(|tx| bring_back(tx, &vo(), (MIRA, &spans), &Caller::system()));
    assert_eq!(memberships(&world, MIRA), before);
    assert!(world.decided(|tx| apply_held(tx, &key, &Caller::system())));
    assert_eq!(memberships(&world, MIRA), [("atlas".into(), JANUARY), ("atlas/pulsars".into(), held_end)]);
}
