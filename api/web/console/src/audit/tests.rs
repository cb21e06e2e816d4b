//! Tests of the audit log page, as administrators and auditors see it.

use std::collections::BTreeSet;
use std::path::Path;

use raft_store_core::DAY;
use woad_identity::authentication::signin::SignInFailure;
use woad_identity::events::audit::EventName;
use woad_identity::events::rejection::{self, FlushKind, ProcessRun, RejectionCounter, RejectionKind};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Provenance};
use woad_identity::{Caller, GroupId};

use super::messages::EVENT_MESSAGES;
use crate::testing::{ADA, BEN, ConsoleFixture, MIRA, PageExt, vo};

const ATLAS: GroupId = GroupId([7; 16]);

/// Creates a fixture in which Mira joins a group and Ada suspends Ben the next day.
fn fixture_with_events() -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    let new = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    fixture.run_operation(|tx| {
        group::add_member(tx, &vo(), MIRA, ATLAS, None, Provenance::Administrator, &Caller::system())
    });
    fixture.advance_time(DAY);
    let session = fixture.sign_in_user("ada");
    let hash = session.hash();
    fixture.run_operation(|tx| {
        let live = woad_identity::authentication::session::validate(tx, &vo(), &hash)?.unwrap();
        user::suspend(tx, &vo(), BEN, &Caller::session(&live, Some([192, 0, 2, 7].into()), "r"))
    });
    fixture
}

#[tokio::test]
async fn events_show_description_actor_time_and_ip() {
    let fixture = fixture_with_events();
    let page = fixture.browser("ada").get("/history").await;
    let group = format!("<a href=\"/groups/{ATLAS}\"><bdi dir=\"auto\">atlas</bdi></a>");
    let user_link = |id, name: &str| {
        let unseen = format!("<span class=\"unseen\"> {}</span>", name.to_lowercase());
        format!("<a href=\"/people/{id}\"><bdi dir=\"auto\">{name}</bdi>{unseen}</a>")
    };
    let joined = format!("{} joined {group}", user_link(MIRA, "Mira"));
    let suspended = format!("{} was suspended</td>", user_link(BEN, "Ben"));
    for message in [joined.as_str(), &suspended, ">You<small>192.0.2.7<", "16 January 2027, 08:00 UTC", ">System<"] {
        assert!(page.contains_text(message), "{message}: {}", page.text);
    }
}

#[tokio::test]
async fn filter_matches_user_actor_kind_and_day() {
    let fixture = fixture_with_events();
    let browser = fixture.browser("ada");
    for (query, included, excluded) in [
        (format!("person={BEN}"), "was suspended", "joined"),
        ("person=mira@example.org".to_owned(), "joined", "was suspended"),
        ("by=ada&kind=user.".to_owned(), "was suspended", "joined"),
        ("kind=group.".to_owned(), "joined", "was suspended"),
        ("until=2027-01-15".to_owned(), "joined", "was suspended"),
        ("since=16.1.2027".to_owned(), "was suspended", "joined"),
    ] {
        let page = browser.get(&format!("/history?{query}")).await;
        assert!(page.contains_text(included) && !page.contains_text(excluded), "{query}: {}", page.text);
    }
    assert!(browser.get("/history?person=zoe").await.contains_text("No user has this name or email address."));
    assert!(browser.get("/history?since=soon").await.contains_text("Enter a date"));
    assert!(browser.get("/history?kind=client.").await.contains_text("No matching events"));
    assert_eq!(browser.get("/history?kind=nonsense").await.status, 400);
}

#[tokio::test]
async fn deleted_user_is_shown_by_id_and_unknown_event_by_name() {
    let fixture = fixture_with_events();
    fixture.run_operation(|tx| user::delete(tx, &vo(), BEN, &Caller::system()));
    fixture.record_audit_event("comet.pass", "halley");
    let page = fixture.browser("ada").get("/history").await;
    assert!(
        page.contains_text(&format!("{BEN}\"><bdi dir=\"auto\">Deleted user bebebebe</bdi></a> was suspended")),
        "{}",
        page.text
    );
    assert!(page.contains_text("<bdi dir=\"auto\">comet.pass</bdi>: <bdi dir=\"auto\">halley</bdi>"), "{}", page.text);
}

#[tokio::test]
async fn pages_are_consecutive_and_csv_has_all_events() {
    let fixture = fixture_with_events();
    for _ in 0..8 {
        fixture.set_user_active(MIRA, false);
        fixture.set_user_active(MIRA, true);
    }
    let browser = fixture.browser("ada");
    let mut path = "/history?kind=user.&rows=10".to_owned();
    let mut suspensions = 0;
    let mut pages = 0;
    loop {
        let page = browser.get(&path).await;
        suspensions += page.text.matches("was suspended").count();
        pages += 1;
        let next = page.elements().into_iter().find(|element| element.get("rel") == Some("next"));
        let Some(next) = next else { break };
        path = next.get("href").unwrap().to_owned();
    }
    assert_eq!((suspensions, pages > 1), (9, true));
    let file = browser.get("/history?kind=user.&as=csv").await;
    assert_eq!(file.header("content-type"), "text/csv; charset=utf-8; header=present");
    assert_eq!(file.text.matches(",user.suspend,").count(), 9, "{}", file.text);
    assert!(file.text.contains(&format!("Ben was suspended,You,192.0.2.7,user.suspend,{BEN}\r\n")), "{}", file.text);
}

#[tokio::test]
async fn only_administrators_and_auditors_read_audit_log() {
    let fixture = fixture_with_events();
    assert_eq!(fixture.browser("mira").get("/history").await.status, 403);
    fixture.run_operation(|tx| {
        let role = woad_identity::users::admin_role::Role::Auditor;
        woad_identity::users::admin_role::grant(
            tx,
            &vo(),
            role,
            woad_identity::users::admin_role::RoleHolder::User(MIRA),
            None,
            &Caller::system(),
        )
    });
    let page = fixture.browser("mira").get("/history").await;
    let actor = page.text.split_once("was suspended</td>").unwrap().1.split_once("</td>").unwrap().0;
    assert!(actor.contains(&format!("<a href=\"/people/{ADA}")), "{actor}");
}

#[tokio::test]
async fn sign_in_filter_includes_rejections_with_their_reasons() {
    let fixture = fixture_with_events();
    let counter = RejectionCounter::default();
    for user in [Some(MIRA), Some(MIRA), None] {
        counter.record_sign_in(&vo(), user, SignInFailure::WrongPassword, None, Some([192, 0, 2, 9].into()));
    }
    for host in 0..10 {
        counter.record_sign_in(&vo(), Some(BEN), SignInFailure::Suspended, None, Some([198, 51, 100, host].into()));
    }
    counter.record(Some(&vo()), RejectionKind::Client, "robot", None);
    let run = ProcessRun { node: 1, id: [1; 8] };
    for (chain, batch) in counter.pending_batches(FlushKind::Periodic) {
        fixture.memory_store.run(|tx| rejection::write_batch(tx, &run, &chain, &batch)).unwrap();
    }
    let ada = fixture.browser("ada");
    let reason = "Wrong password · 2 attempts";
    let page = ada.get("/history?kind=session.").await;
    for text in ["</a> signed in", reason, "192.0.2.9", "unidentified user"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    assert!(!page.contains_text(">robot<") && !page.contains_text("joined"));
    assert!(ada.get("/history?kind=refused").await.contains_text(">robot</bdi> failed to authenticate"));
    assert_eq!(ada.get("/history?person-picked=mira").await.text.matches("was rejected").count(), 1);
    assert!(ada.get("/history?kind=session.&as=csv").await.text.contains(reason));

    // The rows of one event stay together, even if they exceed a page.
    let first = ada.get("/history?kind=session.&rows=10").await;
    let next = first.elements().into_iter().find(|element| element.get("rel") == Some("next")).unwrap();
    let second = ada.get(next.get("href").unwrap()).await;
    assert_eq!([first, second].map(|page| page.text.matches("was rejected").count()), [0, 12]);
}

#[tokio::test]
async fn local_operator_is_named_on_the_page_and_identified_in_the_export() {
    let fixture = ConsoleFixture::new();
    fixture.run_operation(|tx| user::suspend(tx, &vo(), BEN, &Caller::operator("local:0", None, "r")));
    let ada = fixture.browser("ada");
    let page = ada.get("/history").await;
    assert!(page.contains_text(">root<") && !page.contains_text("local:0"), "{}", page.text);
    assert!(ada.get("/history?as=csv").await.text.contains("Operator (local:0)"));
}

/// Every new realm event needs a message. The manual lists all events.
#[test]
fn every_realm_event_has_a_message() {
    let manual =
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs/reference/audit-events.md"))
            .unwrap();
    let rows = manual.lines().filter_map(|line| line.strip_prefix("| `")?.split_once("` | `"));
    let is_cluster_event = |category: &str| category.contains("| `CLUSTER` |");
    let in_realms = ["message.retry", "message.drop", "restore.repeat", "restore.signing_keys", "restore.vo_signer"];
    let expected =
        rows.filter(|(_, rest)| rest.contains("Event` |") || rest.contains("Registered` |") || rest.contains("Owner"));
    let expected = expected.filter(|(event, rest)| !is_cluster_event(rest) || in_realms.contains(event));
    let expected: BTreeSet<String> = expected.map(|(event, _)| event.replace("`, `", " ")).collect();
    let known_events: BTreeSet<String> = EVENT_MESSAGES.iter().map(|(event, ..)| (*event).to_owned()).collect();
    assert_eq!(known_events, expected);
    for event in known_events {
        assert!(EventName::parse(event.split(' ').next().unwrap()).is_ok(), "{event}");
    }
}
