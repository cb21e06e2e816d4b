use http::header::LOCATION;
use raft_store_core::DAY_MS;
use woad_identity::listing::ListCache;
use woad_identity::restore::apply_held_end_time;
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, GroupId, RecordKey, UserId};

use super::member_list::{MemberQuery, PAGE_SIZE};
use super::undo::restore_memberships;
use crate::testing::{ADA, BEN, Browser, ConsoleFixture, MIRA, PageExt, TestResponse, vo};

/// The maximum size of a page, in bytes.
const MAX_PAGE_BYTES: usize = 100 * 1024;
/// The end of 31 January 2027.
const END_OF_JANUARY_MS: u64 = 1_801_440_000_000;

const fn id(n: u8) -> GroupId {
    GroupId([n; 16])
}

fn create_group(fixture: &ConsoleFixture, id: GroupId, name: &str, parent: Option<GroupId>) {
    let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
}

/// Creates `count` groups under one parent, fifty per transaction.
fn create_groups(fixture: &ConsoleFixture, count: u16, parent: Option<GroupId>) {
    for first in (0..count).step_by(50) {
        fixture.commit(|tx| {
            for n in first..count.min(first + 50) {
                let mut id = GroupId([0xee; 16]);
                id.0[..2].copy_from_slice(&n.to_be_bytes());
                let new = NewGroup { id, name: format!("a group called {n:04}"), parent, ..NewGroup::default() };
                group::create(tx, &vo(), &new, &Caller::system()).unwrap().into_inner().unwrap();
            }
        });
    }
}

fn join_group(fixture: &ConsoleFixture, user: UserId, group: GroupId, expires_ms: u64) {
    let period = Some(MembershipPeriod { starts_ms: 0, expires_ms });
    let provenance = Provenance::Administrator;
    fixture.run_operation(|tx| group::add_member(tx, &vo(), user, group, period, provenance, &Caller::system()));
}

/// Returns the expiry of each of a user's memberships, by full group name.
fn membership_expiries(fixture: &ConsoleFixture, user: UserId) -> Vec<(String, u64)> {
    let groups = fixture.read_as_system(|reader| reader.user_groups(user));
    groups.into_iter().map(|group| (group.full_name, group.expires_ms)).collect()
}

/// Follows a redirect and returns its target and the page.
async fn follow_redirect(browser: &Browser<'_>, response: &TestResponse) -> (String, TestResponse) {
    assert_eq!(response.status, 303, "{}", response.text);
    let to = response.headers[LOCATION].to_str().unwrap().to_owned();
    let page = browser.get(&to).await;
    assert_eq!(page.status, 200, "{to}: {}", page.text);
    (to, page)
}

/// Guards against a "delete" button in a member list that deletes the user's account.
#[tokio::test]
async fn removed_member_keeps_account_and_undo_restores_expiry() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "atlas", None);
    create_group(&fixture, id(2), "pulsars", Some(id(1)));
    join_group(&fixture, MIRA, id(1), END_OF_JANUARY_MS);
    join_group(&fixture, MIRA, id(2), END_OF_JANUARY_MS - DAY_MS);
    join_group(&fixture, BEN, id(1), 0);
    let before = membership_expiries(&fixture, MIRA);
    let browser = fixture.browser("ada");
    let atlas = format!("/groups/{}", id(1));
    let page = browser.get(&atlas).await;
    assert!(
        page.contains_text("2 members")
            && page.contains_text("31 January 2027")
            && page.contains_text("Remove from atlas"),
        "{}",
        page.text
    );

    let box_of_mira = format!("person-{MIRA}");
    let removed = browser.submit_form_to(&atlas, &page, &atlas, &[(&box_of_mira, "true"), ("act", "remove")]).await;
    let (to, page) = follow_redirect(&browser, &removed).await;
    assert!(page.contains_text("Mira is no longer in atlas.") && page.contains_text("1 member"), "{}", page.text);
    assert_eq!(membership_expiries(&fixture, MIRA), []);
    assert!(fixture.read_as_system(|reader| Ok(reader.user(MIRA)?.is_some() && reader.group(id(1))?.is_some())));

    let (_, page) = follow_redirect(&browser, &browser.submit_form(&to, &page, &[]).await).await;
    assert!(page.contains_text("The change was undone."), "{}", page.text);
    assert_eq!(membership_expiries(&fixture, MIRA), before);
}

/// Guards against an empty list for a manager whose only group comes late in the alphabet.
#[tokio::test]
async fn manager_sees_own_group_however_many_sort_before_it() {
    let fixture = ConsoleFixture::new();
    create_groups(&fixture, 101, None);
    create_group(&fixture, id(1), "zeta", None);
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), id(1), MIRA, &Caller::system()));
    let browser = fixture.browser("mira");
    let list = browser.get("/groups").await;
    assert!(
        list.contains_text("1 group") && list.contains_text("zeta") && !list.contains_text("a group called"),
        "{}",
        list.text
    );
    let field = browser.get("/groups/new").await;
    assert!(field.contains_text("data-value=\"zeta\"") && !field.contains_text("a group called"), "{}", field.text);
    assert_eq!(browser.get(&format!("/groups/{}", id(1))).await.status, 200);
    assert_eq!(browser.get("/groups?search=called").await.text.matches("<tr><td").count(), 0);
    assert_eq!(fixture.browser("ben").get("/groups").await.status, 403, "a user who manages no group is denied");
}

/// Guards against a group with thousands of subgroups freezing the browser. A page that listed them all would exceed
/// the size limit even with the smaller number used here.
#[tokio::test]
async fn no_page_lists_all_groups_and_each_is_found_in_one_step() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "big", None);
    create_group(&fixture, id(2), "big one", None);
    create_groups(&fixture, 600, Some(id(1)));
    let mut first = GroupId([0xee; 16]);
    first.0[..2].copy_from_slice(&[0, 0]);
    create_group(&fixture, id(3), "deep", Some(first));
    let browser = fixture.browser("ada");
    let get_page = async |path: &str| {
        let page = browser.get(path).await;
        assert_eq!(page.status, 200, "{path}: {}", page.text);
        assert!(page.text.len() < MAX_PAGE_BYTES, "{path} has {} bytes", page.text.len());
        page
    };
    let top = get_page("/groups").await;
    assert!(top.contains_text("2 top-level groups") && top.contains_text("601 groups"), "{}", top.text);
    let level = format!("/groups?below={}", id(1));
    let level_page = get_page(&level).await;
    assert!(
        level_page.contains_text("600 groups")
            && level_page.contains_text("1–100 of 600")
            && !level_page.contains_text(">deep<"),
        "{}",
        level_page.text
    );
    let last = get_page(&format!("{level}&from=500")).await;
    assert!(last.contains_text("a group called 0599"), "{}", last.text);
    let beyond_end = get_page(&format!("{level}&from=600")).await;
    assert!(beyond_end.contains_text("a group called 0599") && beyond_end.contains_text("501–600 of 600"));
    assert!(get_page(&format!("/groups/{}", id(1))).await.contains_text("All 600 subgroups"));
    assert!(get_page("/groups?search=0599").await.contains_text("big/a group called 0599"));
    get_page("/groups?search=group").await;
    get_page("/groups/new").await;
    let search_page = browser.open_and_submit("/groups/new", &[("name", "x"), ("parent", "called 0599")]).await;
    assert!(search_page.status == 400 && search_page.text.len() < MAX_PAGE_BYTES, "{}", search_page.text);
    assert!(search_page.contains_text("value=\"big/a group called 0599\""), "{}", search_page.text);
    let chosen = [("name", "x"), ("parent", "called 0599"), ("parent-alike", "big/a group called 0599")];
    let (_, created) = follow_redirect(&browser, &browser.open_and_submit("/groups/new", &chosen).await).await;
    assert!(created.contains_text("The group x was created."), "{}", created.text);
}

#[tokio::test]
async fn manager_adds_pasted_list_and_gets_result_per_user() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "zeta", None);
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), id(1), MIRA, &Caller::system()));
    let browser = fixture.browser("mira");
    let add = format!("/groups/{}/add", id(1));
    let unclear = browser.open_and_submit(&add, &[("lines-people", "ada\r\nzoe\r\nexample.org")]).await;
    assert!(unclear.status == 400 && unclear.contains_text("No user matches: zoe"), "{}", unclear.text);
    assert!(unclear.contains_text("Which user do you mean by “example.org”?"), "{}", unclear.text);
    assert_eq!(membership_expiries(&fixture, ADA), [], "no user is added until all names are resolved");

    let ben = BEN.to_string();
    let fields = [("lines-people", "ada\r\nexample.org"), ("who-1", &*ben), ("ends", "2027-01-31")];
    let (to, page) = follow_redirect(&browser, &browser.submit_form(&add, &unclear, &fields).await).await;
    assert!(page.contains_text("Ada is in zeta now.") && page.contains_text("Ben is in zeta now."), "{}", page.text);
    assert_eq!(membership_expiries(&fixture, BEN), [("zeta".to_owned(), END_OF_JANUARY_MS)]);
    let (_, page) = follow_redirect(&browser, &browser.submit_form(&to, &page, &[]).await).await;
    assert!(page.contains_text("This group has no members yet."), "{}", page.text);
    assert!(
        page.contains_text("Edit description") && !page.contains_text("Edit group"),
        "managers cannot rename a group: {}",
        page.text
    );
    assert_eq!(browser.get(&format!("/groups/{}/move", id(1))).await.status, 403);
}

/// Creates sixty users, `crew00` to `crew59`, who are members of both groups.
fn create_crew(fixture: &ConsoleFixture, groups: [GroupId; 2]) -> Vec<UserId> {
    let users: Vec<UserId> = (0..60).map(|n| UserId([n + 100; 16])).collect();
    for (n, user) in users.iter().enumerate() {
        fixture.insert_user(*user, &format!("crew{n:02}"), "", None);
        for group in groups {
            join_group(fixture, *user, group, 0);
        }
    }
    users
}

/// The undo data does not fit into a URL, so the removal must be confirmed first.
#[tokio::test]
async fn removing_many_members_requires_confirmation_with_counts() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "atlas", None);
    create_group(&fixture, id(2), "pulsars", Some(id(1)));
    create_crew(&fixture, [id(1), id(2)]);
    let browser = fixture.browser("ada");
    let atlas = format!("/groups/{}", id(1));
    let page = browser.get(&atlas).await;
    assert!(page.contains_text("60 members") && !page.contains_text("crew50"), "{}", page.text);
    let boxes: Vec<String> = page
        .elements()
        .iter()
        .filter_map(|field| field.get("id")?.strip_prefix("person-"))
        .map(|id| format!("person-{id}"))
        .collect();
    let mut fields: Vec<(&str, &str)> = boxes.iter().map(|name| (&**name, "true")).collect();
    fields.push(("act", "remove"));
    let prompt = browser.submit_form_to(&atlas, &page, &atlas, &fields).await;
    assert!(
        prompt.contains_text("Remove 50 users from the group?") && prompt.contains_text("They leave 1 subgroup"),
        "{}",
        prompt.text
    );
    let (_, page) = follow_redirect(&browser, &browser.submit_form(&atlas, &prompt, &[]).await).await;
    assert!(page.contains_text("crew00 is no longer in atlas.") && page.contains_text("10 members"), "{}", page.text);
}

/// In production, only groups with more than a thousand members are read this way.
#[test]
fn pages_of_a_large_group_hold_each_member_once() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "atlas", None);
    create_group(&fixture, id(2), "pulsars", Some(id(1)));
    let crew = create_crew(&fixture, [id(1), id(2)]);
    let mut lists = ListCache::default();
    while !fixture.memory_store.with_view(|view| lists.sync(view, 500)).unwrap() {}
    for text in ["", "crew"] {
        let mut found = Vec::new();
        let mut after = String::new();
        loop {
            let query = MemberQuery { text, expiring_only: false, after: &after, now_ms: 0, page_size: PAGE_SIZE };
            let (rows, next) =
                fixture.read_as_system(|reader| query.find_in_large_group(reader, &lists.for_realm(reader), id(1)));
            found.extend(rows.iter().map(RecordKey::user_id));
            let Some(next) = next else { break };
            assert_eq!(rows.len(), PAGE_SIZE);
            after = next;
        }
        found.sort_unstable();
        assert_eq!(found, crew, "{text}");
    }
}

#[tokio::test]
async fn expiry_changes_for_selected_members() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "atlas", None);
    join_group(&fixture, MIRA, id(1), END_OF_JANUARY_MS);
    join_group(&fixture, BEN, id(1), 0);
    let browser = fixture.browser("ada");
    let atlas = format!("/groups/{}", id(1));
    let expiring_page = browser.get(&format!("{atlas}?only=soon")).await;
    assert!(
        expiring_page.contains_text("1 member matches.")
            && expiring_page.contains_text("Mira")
            && !expiring_page.contains_text(">Ben<"),
        "{}",
        expiring_page.text
    );
    let mira = format!("person-{MIRA}");
    let ben = format!("person-{BEN}");
    let page = browser.get(&atlas).await;
    let both_members_form = [(&*mira, "true"), (&*ben, "true"), ("ends", "28.2.2027"), ("act", "end")];
    let (to, page) =
        follow_redirect(&browser, &browser.submit_form_to(&atlas, &page, &atlas, &both_members_form).await).await;
    assert!(page.contains_text("Mira has a new expiry date in atlas."), "{}", page.text);
    let february = END_OF_JANUARY_MS + 28 * DAY_MS;
    assert_eq!(
        (membership_expiries(&fixture, MIRA)[0].1, membership_expiries(&fixture, BEN)[0].1),
        (february, february)
    );
    follow_redirect(&browser, &browser.submit_form(&to, &page, &[]).await).await;
    assert_eq!(
        (membership_expiries(&fixture, MIRA)[0].1, membership_expiries(&fixture, BEN)[0].1),
        (END_OF_JANUARY_MS, 0)
    );

    let page = browser.get(&atlas).await;
    let unknown = browser.submit_form_to(&atlas, &page, &atlas, &[("act", "remove")]).await;
    assert!(unknown.status == 400 && unknown.contains_text("Select at least one row"), "{}", unknown.text);
    let file = browser.get(&format!("{atlas}?as=csv")).await;
    let rows = "ben,,,Ben,ben@example.org,atlas,\r\nmira,,,Mira,mira@example.org,atlas,2027-01-31\r\n";
    assert!(file.text.ends_with(rows), "{}", file.text);
}

#[tokio::test]
async fn group_is_renamed_moved_and_deleted_after_confirmation() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "atlas", None);
    create_group(&fixture, id(2), "pulsars", None);
    create_group(&fixture, id(3), "timing", Some(id(2)));
    join_group(&fixture, MIRA, id(2), 0);
    let browser = fixture.browser("ada");
    let pulsars = format!("/groups/{}", id(2));
    let group_name = || fixture.read_as_system(|reader| reader.full_name(id(2))).unwrap_or_default();

    let rename_response = browser.open_and_submit(&format!("{pulsars}/change"), &[("name", "quasars")]).await;
    let (to, page) = follow_redirect(&browser, &rename_response).await;
    assert_eq!(group_name(), "quasars");
    follow_redirect(&browser, &browser.submit_form(&to, &page, &[]).await).await;
    assert_eq!(group_name(), "pulsars");

    let move_path = format!("{pulsars}/move");
    let prompt = browser.open_and_submit(&move_path, &[("parent", "atlas")]).await;
    assert!(prompt.contains_text("Its member joins atlas as well"), "{}", prompt.text);
    follow_redirect(&browser, &browser.submit_form(&move_path, &prompt, &[]).await).await;
    assert_eq!(group_name(), "atlas/pulsars");

    let labels = [("lines-labels", "wlcg.optional-group\r\nx.example/a=b")];
    let labels = browser.open_and_submit(&format!("{pulsars}/labels"), &labels).await;
    let (_, page) = follow_redirect(&browser, &labels).await;
    assert!(page.contains_text("x.example/a=b"), "{}", page.text);
    let managers = browser.open_and_submit(&format!("{pulsars}/managers"), &[("who", "ben@example.org")]).await;
    let (_, page) = follow_redirect(&browser, &managers).await;
    assert!(page.contains_text("Ben manages the group now."), "{}", page.text);

    let delete = format!("{pulsars}/delete");
    let prompt = browser.submit_form_to(&pulsars, &page, &delete, &[]).await;
    assert!(
        prompt.contains_text("It has 1 member, whose account is kept.")
            && prompt.contains_text("1 subgroup is deleted"),
        "{}",
        prompt.text
    );
    let (to, page) = follow_redirect(&browser, &browser.submit_form(&delete, &prompt, &[]).await).await;
    assert!(
        to.starts_with(&format!("/groups/{}", id(1))) && page.contains_text("atlas/pulsars is deleted."),
        "{}",
        page.text
    );
    assert!(fixture.read_as_system(|reader| Ok(reader.group(id(3))?.is_none() && reader.user(MIRA)?.is_some())));
}

#[tokio::test]
async fn undoing_new_expiry_keeps_subgroup_date_on_hold() {
    let fixture = ConsoleFixture::new();
    create_group(&fixture, id(1), "atlas", None);
    create_group(&fixture, id(2), "pulsars", Some(id(1)));
    join_group(&fixture, MIRA, id(2), END_OF_JANUARY_MS);
    let key = (vo(), MIRA, id(2));
    let held_end = END_OF_JANUARY_MS - 2_000;
    fixture.hold_end_time(&key, held_end, END_OF_JANUARY_MS);
    let before = membership_expiries(&fixture, MIRA);

    join_group(&fixture, MIRA, id(1), END_OF_JANUARY_MS - 1_000);
    let spans = [id(1), id(2)].map(|group| (group, Some((0, END_OF_JANUARY_MS))));
    fixture.run_operation(|tx| restore_memberships(tx, &vo(), MIRA, &spans, &Caller::system()));
    assert_eq!(membership_expiries(&fixture, MIRA), before);
    assert!(fixture.run_operation(|tx| apply_held_end_time(tx, &key, &Caller::system())));
    assert_eq!(
        membership_expiries(&fixture, MIRA),
        [("atlas".into(), END_OF_JANUARY_MS), ("atlas/pulsars".into(), held_end)]
    );
}
