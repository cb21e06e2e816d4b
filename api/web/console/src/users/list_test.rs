//! Tests of the user list's group filter and row menus, and of pages with long values.

use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, GroupId, UserId};
use woad_test_realm::cheap_password_hash;

use super::testing::{ATLAS, fixture_with_atlas, user_url};
use crate::testing::{ADA, BEN, Browser, ConsoleFixture, MIRA, PageExt as _, vo};

fn add_mira(fixture: &ConsoleFixture, id: GroupId) {
    fixture
        .run_operation(|tx| group::add_member(tx, &vo(), MIRA, id, None, Provenance::Administrator, &Caller::system()));
}

/// Follows the links that contain `next`, checks the size of each page, and counts the occurrences of `row`.
async fn count_rows(browser: &Browser<'_>, first: &str, next: &str, row: &str) -> usize {
    let (mut url, mut count) = (Some(first.to_owned()), 0);
    while let Some(current) = url {
        let page = browser.get(current.split('#').next().unwrap()).await;
        assert!(page.status == 200 && page.text.len() < 100 * 1024, "{current}: {}", page.text.len());
        count += page.text.matches(row).count();
        let elements = page.elements();
        let mut links = elements.iter().filter_map(|element| element.get("href"));
        url = links.find(|href| href.contains(next) && !href.contains("lang=")).map(str::to_owned);
    }
    count
}

#[tokio::test]
async fn group_filter_limits_the_list_its_export_and_bulk_actions() {
    let fixture = fixture_with_atlas();
    add_mira(&fixture, ATLAS);
    let ada = fixture.browser("ada");
    let list = ada.get("/people?member-of=atlas").await;
    assert!(list.contains_text("1 user, in atlas"), "{}", list.text);
    assert_eq!(ada.get("/people?member-of=atlas&as=csv").await.text.lines().count(), 2);
    let prompt = ada.submit_form("/people", &list, &[("act", "suspend"), ("all", "true")]).await;
    assert!(prompt.contains_text("Suspend Mira?"), "{}", prompt.text);
    assert_eq!(prompt.field_value("member-of"), "atlas");
    let unknown = ada.get("/people?member-of=cms").await;
    assert!(unknown.contains_text("No group has this name") && unknown.contains_text("No matching users"));
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), ATLAS, BEN, &Caller::system()));
    assert!(fixture.browser("ben").get("/people?member-of=atlas").await.contains_text("3 users"));
}

#[tokio::test]
async fn row_menu_offers_only_permitted_actions() {
    let fixture = ConsoleFixture::new();
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::UserAdministrator, RoleHolder::User(BEN), None, &Caller::system())
    });
    let list = fixture.browser("ben").get("/people").await;
    let can_suspend = |id: UserId| list.text.contains(&format!("form=\"row-suspend\" name=\"people\" value=\"{id}\""));
    assert_eq!([ADA, BEN, MIRA].map(can_suspend), [false, false, true]);
    assert!(list.text.contains("id=\"row-suspend\"") && !list.text.contains("\">Resume<span"));
}

#[tokio::test]
async fn long_values_shorten_pages_without_losing_rows() {
    let fixture = ConsoleFixture::new();
    for number in 10..250 {
        let id = GroupId([number; 16]);
        let new = NewGroup { id, name: format!("{}{number}", "g".repeat(250)), ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
        add_mira(&fixture, id);
    }
    for number in 60..160 {
        fixture.insert_user(UserId([number; 16]), &format!("{}{number}", "k".repeat(60)), &"&".repeat(120), None);
    }
    let ada = fixture.browser("ada");
    assert_eq!(count_rows(&ada, "/people", "after=", "<small><bdi>kkk").await, 100);
    assert_eq!(count_rows(&ada, "/people?rows=100", "after=", "<small><bdi>kkk").await, 100);
    assert_eq!(count_rows(&ada, "/history?rows=100", "after=", "> kkk").await, 100);
    assert_eq!(count_rows(&ada, &user_url(MIRA), "?groups=", ">ggg").await, 240);
}

#[tokio::test]
async fn ordinary_values_fill_pages_in_every_language() {
    let fixture = fixture_with_atlas();
    for number in 60..160 {
        let id = UserId([number; 16]);
        fixture.insert_user(id, &format!("m.lindqvist{number}"), "Margareta Lindqvist", Some(&cheap_password_hash()));
        fixture.run_operation(|tx| {
            group::add_member(tx, &vo(), id, ATLAS, None, Provenance::Administrator, &Caller::system())
        });
    }
    let ada = fixture.browser("ada");
    for language in ["en", "de", "fr", "it"] {
        for rows in [50, 100] {
            let page = ada.send("GET", &format!("/people?rows={rows}"), &[("accept-language", language)], "").await;
            assert_eq!(page.text.matches("<td class=\"lead\">").count(), rows, "{language}");
        }
    }
}
