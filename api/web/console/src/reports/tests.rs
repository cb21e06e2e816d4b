//! Tests of the pages for roles, policies, subscriptions, organisations, reviews and reports.

use std::time::Duration;

use woad_authorization::review::{self, CreateAccessReviewRequest};
use woad_authorization::role::{self, RoleSettings};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::group::MembershipPeriod;
use woad_identity::{Caller, UserId};
use woad_test_realm::{NOW_MS, vo};

use crate::testing::{Browser, ConsoleFixture, PageExt as _};

const SCHEMA: &str = "entity Page; action edit appliesTo { principal: User, resource: Page };";
const POLICY: &str = "permit (principal in Role::\"editor\", action, resource);";

/// Creates the role `robot/editor`, grants it to Mira and returns Ada's browser.
async fn setup_role(fixture: &ConsoleFixture) -> Browser<'_> {
    fixture.insert_robot_client();
    let ada = fixture.browser("ada");
    let created = ada.open_and_submit("/access/roles", &[("act", "new"), ("name", "robot/editor")]).await;
    let page = ada.get(created.location()).await;
    let granted =
        ada.submit_form("/access/role", &page, &[("act", "grant"), ("name", "robot/editor"), ("user", "mira")]).await;
    assert!(ada.get(granted.location()).await.contains_text("mira"));
    ada
}

#[tokio::test]
async fn granted_role_appears_in_report_as_page_csv_and_json() {
    let fixture = ConsoleFixture::new();
    let ada = setup_role(&fixture).await;
    let report = "/reports/access?role=robot/editor";
    assert!(ada.get(report).await.contains_text("mira"));
    let csv = ada.get(&format!("{report}&as=csv")).await.text;
    let json = ada.get(&format!("{report}&as=json")).await.json();
    assert!(csv.lines().count() == 2 && csv.contains("mira"), "{csv}");
    assert!(json["complete"] == true && json["rows"].as_array().unwrap().len() == 1, "{json}");
    assert!(ada.get("/reports/access?role=robot/none").await.contains_text("robot/none"));
}

#[tokio::test]
async fn policies_can_be_dry_run_before_saving() {
    let fixture = ConsoleFixture::new();
    let ada = setup_role(&fixture).await;
    let page = ada.get("/access/policies?application=robot").await;
    let send = async |policy: &str, extra_fields: &[(&str, &str)]| {
        let fields = [
            ("act", "save"),
            ("name", "robot"),
            ("version", "0"),
            ("lines-schema", SCHEMA),
            ("lines-policies", policy),
        ];
        ada.submit_form("/access/policies", &page, &[&fields, extra_fields].concat()).await
    };
    assert!(send("permit (", &[]).await.contains_text("line "));
    assert!(send(POLICY, &[("dry-run", "on")]).await.contains_text("mira"));
    assert!(ada.get(send(POLICY, &[]).await.location()).await.contains_text(POLICY));
    assert!(send("", &[]).await.contains_text("changed this meanwhile"));
}

#[tokio::test]
async fn a_report_without_findings_has_no_next_page() {
    let fixture = ConsoleFixture::new();
    let page = fixture.browser("ada").get("/reports/unused-accounts").await;
    assert!(page.contains_text("Enter fewer days") && !page.text.contains("rel=\"next\""), "{}", page.text);
}

#[tokio::test]
async fn webhook_key_is_shown_once() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let fields = [("name", "crm"), ("all-events", "true"), ("url", "https://crm.example/hook")];
    assert!(ada.open_and_submit("/webhooks/new", &fields).await.contains_text("whsec_"));
    assert!(!ada.get("/access/receivers?name=crm").await.contains_text("whsec_"));
}

#[tokio::test]
async fn members_see_none_of_these_pages() {
    let fixture = ConsoleFixture::new();
    let ada = setup_role(&fixture).await;
    let mira = fixture.browser("mira");
    let reports = ["access?user=mira", "usage", "tokens", "unused-accounts", "unused-clients", "weak"]
        .map(|name| format!("/reports/{name}"));
    let others = ["roles", "role?name=robot/editor", "policies", "receivers", "organisations"]
        .map(|name| format!("/access/{name}"));
    for path in reports.iter().chain(&others).map(String::as_str).chain(["/reports"]) {
        let page = ada.get(path).await;
        assert_eq!(page.status, 200, "{path}: {}", page.text);
        page.elements();
        assert_eq!(woad_test_realm::accessible_names::find_ambiguous_names(&page.text), Vec::<String>::new(), "{path}");
        assert_eq!(mira.get(path).await.status, 403, "{path}");
    }
}

/// Creates two reviews of a role with twelve holders, and lets both end unanswered.
fn create_two_held_reviews(fixture: &ConsoleFixture) {
    let caller = Caller::system();
    let staff = role::parse_name("staff").unwrap();
    fixture.commit(|tx| role::define(tx, &vo(), &staff, &RoleSettings::default(), &caller).unwrap());
    for number in 0..12 {
        let id = UserId([0x60 + number; 16]);
        fixture.insert_user(id, &format!("p{number}"), "", None);
        fixture.commit(|tx| {
            role::grant(tx, &vo(), &staff, RoleHolder::User(id), MembershipPeriod::default(), &caller).unwrap();
        });
    }
    let new = CreateAccessReviewRequest {
        name: "Spring".into(),
        ends_ms: NOW_MS + 1000,
        revokes_unanswered: true,
        ..CreateAccessReviewRequest::default()
    };
    for number in [1, 2] {
        fixture.commit(|tx| assert_eq!(review::create(tx, &vo(), &new, &caller).unwrap(), number));
    }
    // The first run builds the list of items; the second counts the decisions.
    for _ in 0..2 {
        for number in [1, 2] {
            let mut progress = None;
            while let Some(next) = fixture
                .memory_store
                .run(|tx| review::run_step(tx, &(vo(), number), progress.as_ref(), &caller))
                .unwrap()
            {
                progress = Some(next);
            }
        }
        fixture.advance_time(Duration::from_secs(1));
    }
}

#[tokio::test]
async fn a_held_review_is_on_the_dashboard_and_is_approved_extended_or_cancelled() {
    let fixture = ConsoleFixture::new();
    create_two_held_reviews(&fixture);
    let ada = fixture.browser("ada");
    assert!(ada.get("/overview").await.contains_text("/reviews?name=1"));
    let page = ada.get("/reviews?name=1").await;
    assert!(page.contains_text("Unanswered entries: 12. Users affected: 12."), "{}", page.text);
    assert!(page.contains_text(&format!("href=\"/people/{}\"", UserId([0x60; 16]))), "{}", page.text);
    assert_eq!(woad_test_realm::accessible_names::find_ambiguous_names(&page.text), Vec::<String>::new());
    let send = async |fields: &[(&str, &str)]| ada.submit_form("/reviews", &page, fields).await;

    assert!(
        send(&[("act", "extend"), ("name", "1"), ("ends", "2020-01-01")]).await.contains_text("after the current end")
    );
    let extended = send(&[("act", "extend"), ("name", "1"), ("ends", "2027-03-01")]).await;
    assert!(ada.get(extended.location()).await.contains_text("Open until 1 March 2027<"));
    let past = send(&[("act", "new"), ("called", "Spring"), ("ends", "2020-01-01")]).await;
    assert!(past.contains_text("between today and one year from now"), "{}", past.text);
    for (action, number, prompt_text, state) in [
        ("cancel", "1", "revokes nothing more", "Cancelled"),
        ("approve", "2", "is revoked. Unanswered entries:", "is being revoked"),
    ] {
        assert!(send(&[("act", action), ("name", number)]).await.contains_text(prompt_text));
        let result = send(&[("act", action), ("name", number), ("sure", number)]).await;
        assert!(ada.get(result.location()).await.contains_text(state));
    }
    assert!(!ada.get("/overview").await.contains_text("/reviews?name="));
}
