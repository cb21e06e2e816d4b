//! Tests of the charts, links, forms and pages of reports.

use raft_store_core::{DAY, Timestamp};
use woad_authorization::role::{self, RoleSettings};
use woad_identity::events::stats::{self, UsageCounts};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, GroupId, UserId};
use woad_test_realm::NOW_MS;

use crate::testing::{ConsoleFixture, MIRA, PageExt as _, vo};

#[tokio::test]
async fn usage_has_charts_totals_and_the_newest_day_first() {
    let fixture = ConsoleFixture::new();
    let counts = [(vo(), UsageCounts { sign_ins: 3, tokens: 600, ..UsageCounts::default() })];
    let today = stats::day_number(Timestamp(NOW_MS));
    for day in [today - 1, today] {
        fixture.memory_store.run(|tx| stats::write_counts(tx, 1, day, &counts)).unwrap();
    }
    let ada = fixture.browser("ada");
    for days in ["", "90", "400"] {
        let page = ada.get(&format!("/reports/usage?days={days}")).await;
        assert!(page.contains_text("Total: 1,200") && page.text.len() < 100 * 1024, "{}", page.text);
        assert_eq!(page.text.matches("class=\"chart\"").count(), 2);
        assert!(page.text.find(">15 January 2027<").unwrap() < page.text.find(">14 January 2027<").unwrap());
    }
}

#[tokio::test]
async fn usage_sums_all_nodes_and_only_the_days_of_the_period() {
    let fixture = ConsoleFixture::new();
    let counts = [(vo(), UsageCounts { tokens: 1, ..UsageCounts::default() })];
    let today = stats::day_number(Timestamp(NOW_MS));
    // The longest period has more records than one step of the report reads.
    for day in today - 400..=today + 1 {
        for node in [0, 1, u64::MAX] {
            fixture.memory_store.run(|tx| stats::write_counts(tx, node, day, &counts)).unwrap();
        }
    }
    let ada = fixture.browser("ada");
    for (days, total) in [(2, "Total: 6"), (30, "Total: 90"), (400, "Total: 1,200")] {
        let page = ada.get(&format!("/reports/usage?days={days}")).await;
        assert!(page.contains_text(&format!("{total}<")), "{days}: {}", page.text);
    }
}

#[tokio::test]
async fn parameters_are_picked_and_invalid_ones_are_reported() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let search = ada.get("/reports/access?about=user&user=mir&kept=find:user:").await;
    assert!(search.status == 200 && search.contains_text("add:user:mira"), "{}", search.text);
    assert!(ada.get("/reports/access?user-picked=ada&on=15.1.2027").await.contains_text("as=json"));
    for query in [
        "usage?days=0",
        "tokens?days=x",
        "weak?after=!",
        "access?user=zoe",
        "access?user=ada&on=soon",
        "access?user=ada&scope=openid",
    ] {
        let page = ada.get(&format!("/reports/{query}")).await;
        assert!(page.status == 400 && page.contains_text("role=\"alert\""), "{query}: {}", page.text);
    }
    assert!(!ada.get("/reports/usage?days=401").await.contains_text("401 days"));
}

#[tokio::test]
async fn weak_spots_link_to_their_remedies_only_for_administrators() {
    let fixture = ConsoleFixture::new();
    fixture.insert_robot_client();
    fixture.run_operation(|tx| admin_role::grant_permanently(tx, &vo(), Role::Auditor, MIRA, &Caller::system()));
    fixture.advance_time(DAY * 731);
    let ada = fixture.browser("ada");
    let page = ada.get("/reports/weak").await;
    let read_only = fixture.browser("mira").get("/reports/weak").await;
    assert!(read_only.contains_text("Rotate the secret."));
    for href in ["/settings/second-factor", "/applications/robot/credentials"] {
        assert!(page.contains_text(href) && !read_only.contains_text(href), "{href}: {}", page.text);
        assert_eq!(ada.get(href).await.status, 200, "{href}");
    }
}

/// Each user has three rows, so the batches of the report do not coincide with its pages.
#[tokio::test]
async fn pages_of_a_report_show_every_row_once() {
    let fixture = ConsoleFixture::new();
    fixture.insert_robot_client();
    let caller = Caller::system();
    for number in 1..=45 {
        fixture.insert_user(UserId([number; 16]), &format!("p{number}"), "", None);
    }
    for name in ["robot/a", "robot/b", "robot/c"] {
        let name = role::parse_name(name).unwrap();
        fixture.commit(|tx| role::define(tx, &vo(), &name, &RoleSettings::default(), &caller).unwrap());
        for holder in (1..=45).map(|number| RoleHolder::User(UserId([number; 16]))) {
            fixture.commit(|tx| {
                role::grant(tx, &vo(), &name, holder, MembershipPeriod::default(), &caller).unwrap();
            });
        }
    }
    let ada = fixture.browser("ada");
    let mut next = Some("/reports/access?application=robot".to_owned());
    let mut rows = std::collections::BTreeSet::new();
    while let Some(path) = next {
        let page = ada.get(&path).await;
        for row in page.text.lines().filter(|line| line.starts_with("<tr>")) {
            assert!(rows.insert(row.to_owned()), "{row}");
        }
        let link = page.elements().into_iter().find(|element| element.get("rel") == Some("next"));
        next = link.map(|link| link.get("href").unwrap().to_owned());
    }
    assert_eq!(rows.len(), 135);
}

#[tokio::test]
async fn access_report_gives_membership_as_the_reason_for_a_group() {
    let fixture = ConsoleFixture::new();
    let new = NewGroup { id: GroupId([9; 16]), name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    fixture.run_operation(|tx| {
        group::add_member(tx, &vo(), MIRA, new.id, None, Provenance::Administrator, &Caller::system())
    });
    let page = fixture.browser("ada").get("/reports/access?user=mira").await;
    let row = page.text.lines().find(|line| line.starts_with("<tr>") && line.contains("atlas"));
    assert!(row.is_some_and(|row| row.contains("Membership")), "{}", page.text);
}
