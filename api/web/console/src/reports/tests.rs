//! Tests of the pages for roles, policies, subscriptions, organisations, reviews and reports.

use std::time::Duration;

use woad_authorization::review::{self, NewReview};
use woad_authorization::role::{self, RoleFields};
use woad_identity::group::Span;
use woad_identity::role::Holder;
use woad_identity::{Caller, UserId};
use woad_test_realm::{NOW_MS, vo};

use crate::testing::{Browser, Page as _, World};

const SCHEMA: &str = "entity Page; action edit appliesTo { principal: User, resource: Page };";
const POLICY: &str = "permit (principal in Role::\"editor\", action, resource);";

/// Creates the role `robot/editor`, grants it to Mira and returns Ada's browser.
async fn with_role(world: &World) -> Browser<'_> {
    world.robot();
    let ada = world.browser("ada");
    let made = ada.fill("/access/roles", &[("act", "new"), ("name", "robot/editor")]).await;
    let page = ada.get(made.location()).await;
    let given =
        ada.answer("/access/role", &page, &[("act", "grant"), ("name", "robot/editor"), ("user", "mira")]).await;
    assert!(ada.get(given.location()).await.says("mira"));
    ada
}

#[tokio::test]
async fn a_role_is_given_and_stands_in_the_report_as_page_csv_and_json() {
    let world = World::new();
    let ada = with_role(&world).await;
    let report = "/reports/access?role=robot/editor";
    assert!(ada.get(report).await.says("mira"));
    let (csv, json) =
        (ada.get(&format!("{report}&as=csv")).await.text, ada.get(&format!("{report}&as=json")).await.json());
    assert!(csv.lines().count() == 2 && csv.contains("mira"), "{csv}");
    assert!(json["complete"] == true && json["rows"].as_array().unwrap().len() == 1, "{json}");
    assert!(ada.get("/reports/access?role=robot/none").await.says("robot/none"));
}

#[tokio::test]
async fn policies_are_tried_before_they_are_saved() {
    let world = World::new();
    let ada = with_role(&world).await;
    let page = ada.get("/access/policies?application=robot").await;
    let send = async |policy: &str, more: &[(&str, &str)]| {
        let fields = [
            ("act", "save"),
            ("name", "robot"),
            ("version", "0"),
            ("lines-schema", SCHEMA),
            ("lines-policies", policy),
        ];
        ada.answer("/access/policies", &page, &[&fields, more].concat()).await
    };
    assert!(send("permit (", &[]).await.says("line "));
    assert!(send(POLICY, &[("dry-run", "on")]).await.says("mira"));
    assert!(ada.get(send(POLICY, &[]).await.location()).await.says(POLICY));
    assert!(send("", &[]).await.says("changed this meanwhile"));
}

#[tokio::test]
async fn a_webhooks_key_is_shown_once() {
    let world = World::new();
    let ada = world.browser("ada");
    let fields = [("act", "new"), ("name", "crm"), ("kind", "webhook"), ("url", "https://crm.example/hook")];
    assert!(ada.fill("/access/receivers", &fields).await.says("whsec_"));
    assert!(!ada.get("/access/receivers?name=crm").await.says("whsec_"));
}

#[tokio::test]
async fn members_see_none_of_these_pages() {
    let world = World::new();
    let (ada, mira) = (with_role(&world).await, world.browser("mira"));
    let reports = ["access?user=mira", "usage", "tokens", "unused-accounts", "unused-clients", "weak"]
        .map(|name| format!("/reports/{name}"));
    let others = ["roles", "role?name=robot/editor", "policies", "receivers", "organisations"]
        .map(|name| format!("/access/{name}"));
    for path in reports.iter().chain(&others).map(String::as_str).chain(["/reports"]) {
        let page = ada.get(path).await;
        assert_eq!(page.status, 200, "{path}: {}", page.text);
        page.page();
        assert_eq!(woad_test_realm::controls::unclear(&page.text), Vec::<String>::new(), "{path}");
        assert_eq!(mira.get(path).await.status, 403, "{path}");
    }
}

/// Creates two reviews of a role with twelve holders, and lets both end unanswered.
fn hold_two_reviews(world: &World) {
    let (by, staff) = (Caller::system(), role::named("staff").unwrap());
    world.commit(|tx| role::define(tx, &vo(), &staff, &RoleFields::default(), &by).unwrap());
    for number in 0..12 {
        let id = UserId([0x60 + number; 16]);
        world.person(id, &format!("p{number}"), "", None);
        world.commit(|tx| {
            role::grant(tx, &vo(), (&staff, Holder::Person(id)), Span::default(), &by).unwrap();
        });
    }
    let new =
        NewReview { name: "Spring".into(), ends_ms: NOW_MS + 1000, withdraw_unanswered: true, ..NewReview::default() };
    for number in [1, 2] {
        world.commit(|tx| assert_eq!(review::create(tx, &vo(), &new, &by).unwrap(), number));
    }
    // The first run builds the list of items; the second counts the decisions.
    for _ in 0..2 {
        for number in [1, 2] {
            let mut progress = None;
            while let Some(next) =
                world.memory.run(|tx| review::step(tx, &(vo(), number), progress.as_ref(), &by)).unwrap()
            {
                progress = Some(next);
            }
        }
        world.pass(Duration::from_secs(1));
    }
}

#[tokio::test]
async fn a_held_review_is_on_the_dashboard_and_is_approved_extended_or_cancelled() {
    let world = World::new();
    hold_two_reviews(&world);
    let ada = world.browser("ada");
    assert!(ada.get("/overview").await.says("/reviews?name=1"));
    let page = ada.get("/reviews?name=1").await;
    assert!(page.says("Unanswered entries: 12. Users affected: 12."), "{}", page.text);
    assert_eq!(woad_test_realm::controls::unclear(&page.text), Vec::<String>::new());
    let send = async |fields: &[(&str, &str)]| ada.answer("/reviews", &page, fields).await;

    assert!(send(&[("act", "extend"), ("name", "1"), ("ends", "2020-01-01")]).await.says("after the current end"));
    let extended = send(&[("act", "extend"), ("name", "1"), ("ends", "2027-03-01")]).await;
    assert!(ada.get(extended.location()).await.says("Open until"));
    for (act, number, question, state) in [
        ("cancel", "1", "revokes nothing more", "Cancelled"),
        ("approve", "2", "is revoked. Unanswered entries:", "is being revoked"),
    ] {
        assert!(send(&[("act", act), ("name", number)]).await.says(question));
        let done = send(&[("act", act), ("name", number), ("sure", number)]).await;
        assert!(ada.get(done.location()).await.says(state));
    }
    assert!(!ada.get("/overview").await.says("/reviews?name="));
}
