//! Tests of the audit log page, as administrators and auditors see it.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use woad_identity::audit::EventName;
use woad_identity::group::{self, NewGroup};
use woad_identity::user::{self, Provenance};
use woad_identity::{Caller, GroupId};

use super::sentences::SENTENCES;
use crate::testing::{ADA, BEN, MIRA, Page, World, vo};

const ATLAS: GroupId = GroupId([7; 16]);

/// Creates a fixture in which Mira joins a group and Ada suspends Ben the next day.
fn eventful() -> World {
    let world = World::new();
    let new = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    world.decided(|tx| group::add_member(tx, &vo(), MIRA, ATLAS, None, Provenance::Administrator, &Caller::system()));
    world.pass(Duration::from_secs(24 * 3600));
    let session = world.session_of("ada");
    let hash = session.hash();
    world.decided(|tx| {
        let live = woad_identity::session::live(tx, &vo(), &hash)?.unwrap();
        user::set_status(tx, &vo(), BEN, false, &Caller::session(&live, Some([192, 0, 2, 7].into()), "r"))
    });
    world
}

#[tokio::test]
async fn events_are_sentences_with_who_when_and_from_where() {
    let world = eventful();
    let page = world.browser("ada").get("/history").await;
    let group = format!("<a href=\"/groups/{ATLAS}\"><bdi dir=\"auto\">atlas</bdi></a>");
    let person = |id, name: &str| {
        let unseen = format!("<span class=\"unseen\"> {}</span>", name.to_lowercase());
        format!("<a href=\"/people/{id}\"><bdi dir=\"auto\">{name}</bdi>{unseen}</a>")
    };
    let joined = format!("{} joined {group}", person(MIRA, "Mira"));
    let suspended = format!("{} was suspended</td><td>You</td>", person(BEN, "Ben"));
    for words in [joined.as_str(), &suspended, "192.0.2.7", "16 January 2027, 08:00 UTC", "Automatic"] {
        assert!(page.says(words), "{words}: {}", page.text);
    }
}

#[tokio::test]
async fn a_filter_finds_by_person_actor_kind_and_day() {
    let world = eventful();
    let browser = world.browser("ada");
    for (query, found, other) in [
        (format!("person={BEN}"), "was suspended", "joined"),
        ("person=mira@example.org".to_owned(), "joined", "was suspended"),
        ("by=ada&kind=user.".to_owned(), "was suspended", "joined"),
        ("kind=group.".to_owned(), "joined", "was suspended"),
        ("until=2027-01-15".to_owned(), "joined", "was suspended"),
        ("since=16.1.2027".to_owned(), "was suspended", "joined"),
    ] {
        let page = browser.get(&format!("/history?{query}")).await;
        assert!(page.says(found) && !page.says(other), "{query}: {}", page.text);
    }
    assert!(browser.get("/history?person=zoe").await.says("Nobody has this name or address."));
    assert!(browser.get("/history?since=soon").await.says("Please write a day"));
    assert!(browser.get("/history?kind=client.").await.says("Nothing like this happened."));
    assert_eq!(browser.get("/history?kind=nonsense").await.status, 400);
}

#[tokio::test]
async fn whoever_is_gone_is_named_by_id_and_an_unknown_event_by_its_name() {
    let world = eventful();
    world.decided(|tx| user::delete(tx, &vo(), BEN, &Caller::system()));
    world.event("comet.pass", "halley");
    let page = world.browser("ada").get("/history").await;
    assert!(page.says(&format!("<bdi dir=\"auto\">{BEN}</bdi> was suspended")), "{}", page.text);
    assert!(page.says("<bdi dir=\"auto\">comet.pass</bdi>: <bdi dir=\"auto\">halley</bdi>"), "{}", page.text);
}

#[tokio::test]
async fn pages_follow_one_another_and_the_file_has_all_of_them() {
    let world = eventful();
    for _ in 0..8 {
        world.set_person_active(MIRA, false);
        world.set_person_active(MIRA, true);
    }
    let browser = world.browser("ada");
    let (mut path, mut suspensions, mut pages) = ("/history?kind=user.&rows=10".to_owned(), 0, 0);
    loop {
        let page = browser.get(&path).await;
        suspensions += page.text.matches("was suspended").count();
        pages += 1;
        let next = page.page().into_iter().find(|element| element.get("rel") == Some("next"));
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
async fn only_administrators_and_auditors_read_it() {
    let world = eventful();
    assert_eq!(world.browser("mira").get("/history").await.status, 403);
    world.decided(|tx| {
        let role = woad_identity::role::Role::Auditor;
        woad_identity::role::grant(tx, &vo(), role, woad_identity::role::Holder::Person(MIRA), None, &Caller::system())
    });
    let page = world.browser("mira").get("/history").await;
    assert!(page.says("was suspended</td><td><a href=\"/people/"), "{}", page.text);
    assert!(page.says(&format!("/people/{ADA}")));
}

/// Every new realm event needs a message. The manual lists all events.
#[test]
fn every_event_of_an_organisation_has_a_sentence() {
    let manual = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs/audit.md")).unwrap();
    let rows = manual.lines().filter_map(|line| line.strip_prefix("| `")?.split_once("` | `"));
    let of_cluster = |category: &str| category.contains("| `CLUSTER` |");
    let in_realms = ["message.retry", "message.drop", "restore.repeat", "restore.signing_keys", "restore.vo_signer"];
    let wanted =
        rows.filter(|(_, rest)| rest.contains("Event` |") || rest.contains("Registered` |") || rest.contains("Owner"));
    let wanted = wanted.filter(|(event, rest)| !of_cluster(rest) || in_realms.contains(event));
    let wanted: BTreeSet<String> = wanted.map(|(event, _)| event.replace("`, `", " ")).collect();
    let known: BTreeSet<String> = SENTENCES.iter().map(|(event, ..)| (*event).to_owned()).collect();
    assert_eq!(known, wanted);
    for event in known {
        assert!(EventName::parse(event.split(' ').next().unwrap()).is_ok(), "{event}");
    }
}
