use std::sync::Arc;
use std::time::Duration;

use prometheus::Registry;
use raft_store_core::{Read as _, Timestamp};
use woad_enrolment::{group_request, lifecycle};
use woad_http::{ClusterNews, Fares, Metrics, Services};
use woad_identity::figures::{self, Counted, DAYS, Figures};
use woad_identity::group::{self, NewGroup};
use woad_identity::last_use::{self, Moment};
use woad_identity::opaque::OpaqueToken;
use woad_identity::realm::{Realm, RealmPatch, SettingsPatch};
use woad_identity::role::{self, Role};
use woad_identity::session::{self, Amr, SessionSeed};
use woad_identity::signin::{self, NewSession, Progress, Proof};
use woad_identity::{Caller, GroupId, RequestId, UserId, realm, user};
use woad_test_realm::NOW_MS;
use woad_ui::text::Lang;

use super::health;
use crate::testing::{BEN, MIRA, Page, World, vo};

const DAY_MS: u64 = 86_400_000;
const CLEO: UserId = UserId([0xc1; 16]);

#[tokio::test]
async fn nothing_waits_and_there_is_no_list() {
    let world = World::new();
    let page = world.browser("ada").get("/overview").await;
    assert!(page.says("<h1>Nothing needs you today</h1>"), "{}", page.text);
    assert!(!page.says("class=\"needs\"") && !page.says("class=\"figures\""), "no zeros: {}", page.text);
    assert!(page.says("What changed"));
}

/// Makes Ben request to join a group, and sets his account to expire in a week.
fn busy(world: &World) {
    let (atlas, system) = (GroupId([1; 16]), Caller::system());
    let new = NewGroup { id: atlas, name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &system));
    world.decided(|tx| user::set_end_time(tx, &vo(), BEN, Some(NOW_MS + 7 * DAY_MS), &system));
    let token = world.session_of("ben");
    let session = world.memory.look(|view| session::live(view, &vo(), &token.hash())).unwrap().unwrap();
    let ben = Caller::session(&session, None, "r1");
    world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        group_request::ask(tx, &realm, atlas, "I analyse its data", RequestId([1; 16]), &ben)
    });
    world.commit(|tx| last_use::note(tx, &vo(), Moment::Asked).unwrap());
}

#[tokio::test]
async fn each_role_sees_what_it_can_act_on() {
    let world = World::new();
    busy(&world);
    world.pass(Duration::from_secs(3 * 86_400));
    world.somebody("cleo", CLEO);
    for (role, person) in [(Role::PeopleAdministrator, MIRA), (Role::ClientAdministrator, CLEO)] {
        world.decided(|tx| role::give(tx, &vo(), role, person, &Caller::system()));
    }
    let (request, account) = ("One member wants to join a group", "One account ends within two weeks");
    let run = "Many accounts or applications are about to end at once";
    for (name, title, seen) in [
        ("ada", "Three things need you", &[request, run, account][..]),
        ("mira", "Two things need you", &[request, account]),
        ("cleo", "Nothing needs you today", &[]),
    ] {
        let page = world.browser(name).get("/overview").await;
        assert!(page.says(&format!("<h1>{title}</h1>")), "{name}: {}", page.text);
        for words in [request, run, account] {
            assert_eq!(page.says(words), seen.contains(&words), "{name}: {words}");
        }
    }
    assert!(world.browser("ada").get("/overview").await.says("Waiting for 3 days."));
    assert!(world.browser("ada").get("/people?only=ending").await.says("1 person"), "the list to which it leads");
    assert_eq!(world.browser("ben").get("/overview").await.status, 403, "who looks after nothing");
}

/// Records the counts of one node for a past day.
fn counted(world: &World, node: u64, days_ago: u64, sign_ins: u64, tokens: u64) {
    let mut counted = Counted { sign_ins, tokens, ..Counted::default() };
    // Each sign-in is by a user who had not signed in for a long time.
    counted.people[DAYS - 1] = sign_ins;
    let day = figures::day(Timestamp(NOW_MS - days_ago * DAY_MS));
    world.memory.run(|tx| figures::write(tx, node, day, &[(vo(), counted.clone())])).unwrap();
}

#[tokio::test]
async fn figures_of_two_nodes_add_up_and_are_compared_with_the_weeks_before() {
    let world = World::new();
    for (node, days_ago, sign_ins, tokens) in [(1, 1, 3, 1_000), (2, 1, 4, 200), (2, 3, 2, 34)] {
        counted(&world, node, days_ago, sign_ins, tokens);
    }
    let ada = world.browser("ada");
    let page = ada.get("/overview").await;
    assert!(page.says("<strong>9</strong> <span class=\"quiet small\">sign-ins</span>"), "{}", page.text);
    assert!(page.says("of 3 people signed in") && page.says("<strong>1,234</strong>"), "{}", page.text);
    counted(&world, 1, 28, 18, 1_234);
    let page = ada.get("/overview").await;
    assert!(page.says("sign-ins, 50% fewer than before") && page.says("about as many as before"), "{}", page.text);
}

#[tokio::test]
async fn a_day_counts_once_it_is_over() {
    let (world, midnight) = (World::new(), Timestamp(NOW_MS - NOW_MS % DAY_MS));
    let before = Timestamp(midnight.0 - 1_000);
    assert_eq!(figures::day(before) + 1, figures::day(midnight));
    assert_eq!(figures::pause(before), Duration::from_secs(1), "a node writes at the end of the day");
    assert_eq!(figures::pause(midnight), Duration::from_secs(300));
    counted(&world, 1, 0, 5, 5);
    let ada = world.browser("ada");
    assert!(!ada.get("/overview").await.says("sign-ins"));
    world.pass(Duration::from_millis(DAY_MS - NOW_MS % DAY_MS));
    let ada = world.browser("ada");
    assert!(ada.get("/overview").await.says("<strong>5</strong> <span class=\"quiet small\">sign-ins"));
}

/// Signs a user in, as the login page does.
fn signs_in(world: &World, figures: &Figures, name: &str) {
    let (nobody, random) = (Caller::anonymous(None, "r1"), [world.revision().0.to_be_bytes(); 4].concat());
    let attempt = world.decided(|tx| signin::begin(tx, &vo(), name, None, &nobody));
    let (hash, amr) = (OpaqueToken::from_random(&random.try_into().unwrap()).hash(), vec![Amr::Password]);
    let seed = SessionSeed { hash, amr, address: None, user_agent: String::new() };
    let new = NewSession { seed, old: None, device: [0; 16], going: String::new() };
    let proof = Proof { verified: true, rehash: None };
    let done = world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        signin::complete(tx, &realm, &attempt, &proof, &new, &nobody)
    });
    let Progress::SignedIn(signed_in) = done else { panic!("{done:?}") };
    figures.sign_in(&vo(), &signed_in);
}

#[tokio::test]
async fn whoever_signs_in_on_several_days_is_one_person() {
    let (world, figures) = (World::new(), Figures::default());
    for names in [&["mira", "ben", "mira"][..], &["mira"], &["ben", "mira"]] {
        for name in names {
            signs_in(&world, &figures, name);
        }
        let day = figures::day(world.memory.look(|view| Ok(view.now())).unwrap());
        let counted = figures.take();
        world.memory.run(|tx| figures::write(tx, 1, day, &counted)).unwrap();
        world.pass(Duration::from_millis(DAY_MS));
    }
    let found = world.memory.look(|view| figures::fortnight(view, &vo(), &Caller::system())).unwrap();
    let (sign_ins, people) = (found.sign_ins.unwrap(), found.people.unwrap());
    assert_eq!((sign_ins.total, &sign_ins.days[DAYS - 3..]), (6, &[3, 1, 2][..]));
    assert_eq!((people.total, &people.days[DAYS - 3..]), (2, &[2, 1, 2][..]));
    assert_eq!(people.before, None, "nobody counted then");
}

/// Expires the accounts of Mira and Ben, so that they are due for suspension today.
fn ended(world: &World) {
    let system = Caller::system();
    let settings = SettingsPatch { end_grace_days: Some(7), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &system));
    for person in [MIRA, BEN] {
        world.decided(|tx| user::set_end_time(tx, &vo(), person, Some(NOW_MS + DAY_MS), &system));
    }
    world.pass(Duration::from_millis(2 * DAY_MS));
    let look = world.memory.look(|view| {
        let realm = realm::get(view, &vo())?.unwrap();
        Ok(lifecycle::people(view, &realm, None, 99, &system)?.due)
    });
    for (number, due) in (0..).zip(&look.unwrap()) {
        world.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            lifecycle::take(tx, &realm, due, [number; 10], &system)
        });
    }
    world.pass(Duration::from_millis(7 * DAY_MS));
    world.commit(|tx| last_use::note(tx, &vo(), Moment::Asked).unwrap());
}

/// Guards against an approval of "all" that covers more entries than the administrator saw.
#[tokio::test]
async fn ends_are_agreed_to_as_they_were_shown() {
    let world = World::new();
    assert!(world.browser("ada").get("/overview/ends").await.says("Nobody waits for your agreement"));
    ended(&world);
    let ada = world.browser("ada");
    let first = ada.get("/overview/ends").await;
    assert!(first.says("2 accounts and applications are about to end"), "{}", first.text);
    let kept = ada.answer("/overview/ends", &first, &[("keep", &format!("account/{MIRA}"))]).await;
    let kept = ada.get(kept.headers["location"].to_str().unwrap()).await;
    assert!(kept.says("mira stays.") && !kept.says("Keep mira") && kept.says("Keep ben"), "{}", kept.text);
    let again = ada.answer("/overview/ends", &first, &[]).await;
    assert!(again.says("The list has changed meanwhile."), "{}", again.text);
    let agreed = ada.answer("/overview/ends", &again, &[]).await;
    let overview = ada.get(agreed.headers["location"].to_str().unwrap()).await;
    assert!(overview.says("One account or application ends now."), "{}", overview.text);
    assert!(ada.get("/overview/ends").await.says("Nobody waits for your agreement"));
}

struct Three(usize);

impl ClusterNews for Three {
    fn fares(&self) -> Option<Fares> {
        Some(Fares { nodes: 3, answering: self.0, saved_ms: Some(NOW_MS - 40 * 60_000) })
    }
}

#[test]
fn the_clusters_health_is_told_where_its_operators_allow_it() {
    let world = World::new();
    let services = |answering| {
        let services = Services::new(world.store(), Metrics::register(&Registry::new()).unwrap());
        services.with_cluster(Arc::new(Three(answering)))
    };
    let allowed = Realm { cluster_health: true, ..Realm::default() };
    let line = |realm: &Realm, answering| health::line(Lang::En, realm, &services(answering), NOW_MS);
    assert_eq!(line(&Realm::default(), 3), None);
    assert_eq!(line(&allowed, 3).unwrap(), "All 3 nodes are up. The last backup is 40 minutes old.");
    assert_eq!(line(&allowed, 2).unwrap(), "2 of 3 nodes are up. The last backup is 40 minutes old.");
}
