//! Tests of the data that remains after a user is erased.

use prost::Message as _;
use raft_store_core::{Chain, Read as _, Table as _, Timestamp};
use serde_json::{Value, json};

use super::*;
use crate::audit::{self, EventRemain, Search};
use crate::client::{Client, Clients};
use crate::golden::{compare, hex};
use crate::ids::{RequestId, UserId};
use crate::link::OneTimeLinks;
use crate::opaque::TokenHash;
use crate::outbox::{Content, Mail, NewMessage, Outbox, Priority};
use crate::refusal::{self, RefusalKind, Refusals, Run};
use crate::registration::{RegistrationRequest, RegistrationRequests};
use crate::session::testing::{person, start};
use crate::session::{Amr, SessionSeed};
use crate::signin::testing::{EVIL, HOME, ended, right_hash, tried};
use crate::testing::{World, id, root, vo};
use crate::user::{self, Authority, CertificateIdentity, Email, Enterprise, NewCertificate, Provenance, UserPatch};
use crate::users::user::erasure_test::put_all;
use crate::{Caller, event, link, outbox};

pub(super) const MIRA: UserId = UserId([0xa7; 16]);
pub(super) const BERT: UserId = UserId([0xb2; 16]);
pub(super) const CALLED: UserId = UserId([0xee; 16]);
/// The administrator's IP address.
const OFFICE: &str = "192.0.2.50";

fn administrator() -> Caller {
    Caller::operator("ada", OFFICE.parse().ok(), "r7")
}

/// Completes all erasures, as the job does, and returns the counts of removed records.
pub(super) fn finish(world: &World) -> Vec<(String, u64)> {
    let (mut went, job) = (Vec::new(), Caller::job("erasures"));
    for at in world.store.look(under_way).unwrap() {
        let mut erasing = Erasing::new(at.clone());
        loop {
            match world.store.look(|view| erasing.look(view)).unwrap() {
                Look::Found(step) => while world.store.run(|tx| take(tx, &at, &step, &job)).unwrap() == Taken::Again {},
                Look::Further => {}
                Look::End => break,
            }
        }
        let erased = world.store.look(|view| view.get::<ErasedPeople>(&at)).unwrap().unwrap().row;
        assert!(erased.done_ms > 0 && erased.traces.is_none());
        went.extend(erased.removed.into_iter().map(|removed| (removed.what, removed.count)));
    }
    assert_eq!(world.store.look(under_way).unwrap(), []);
    went
}

pub(super) fn erased(world: &World, id: UserId, called: UserId) -> Vec<(String, u64)> {
    world.decided(|tx| erase(tx, &vo(), id, called, &administrator())).unwrap();
    finish(world)
}

/// Returns the names of the traces that the state still contains.
pub(super) fn found<'a>(world: &World, traces: &[(&'a str, Vec<u8>)]) -> Vec<&'a str> {
    traces.iter().filter(|(_, bytes)| world.holds(bytes)).map(|(what, _)| *what).collect()
}

pub(super) fn traces() -> Vec<(&'static str, Vec<u8>)> {
    let text = |text: &str| text.as_bytes().to_vec();
    vec![
        ("name", text("mvogt")),
        ("certificate", text("CN=Mira Vogt")),
        ("id", MIRA.0.to_vec()),
        ("id as text", text(&MIRA.to_string())),
        ("place", text(HOME)),
        ("browser", text("Browser/1")),
        ("application", text(&RequestId([0x5c; 16]).to_string())),
        ("hash of the address", user::email_key("mvogt@example.org").to_vec()),
    ]
}

pub(super) fn certificate() -> NewCertificate {
    let identity = CertificateIdentity::from_names("CN=Mira Vogt,O=Lab", "CN=CA,O=Lab").unwrap();
    NewCertificate { identity, label: String::new(), primary: true }
}

/// Creates a realm in which Mira has left every kind of trace that a user can leave.
pub(super) fn world() -> World {
    let world = World::new();
    person(&world, MIRA, "mvogt", Some(&right_hash()));
    person(&world, BERT, "bert", Some(&right_hash()));
    world.commit(|tx| put_all(tx, MIRA, BERT));
    let by = Provenance::Administrator;
    world.decided(|tx| user::add_certificate(tx, &vo(), MIRA, &certificate(), by, &root())).unwrap();
    let attempt = tried(&world, "mvogt", HOME, None).unwrap();
    ended(&world, &attempt, true, None).unwrap();
    // The details that a certificate sign-in leaves, and the author that an earlier restore records.
    let of_session = json!({ "certificate": { "subject": "CN=Mira Vogt,O=Lab" }, "session": "x" });
    let here = Caller::anonymous(HOME.parse().ok(), "r2").as_user(MIRA);
    let chain = Chain::Realm("vo".to_owned());
    world.commit(|tx| {
        event::record(tx, &chain, "session.start", &MIRA.to_string(), of_session.clone(), &here).unwrap();
        let there = Caller::anonymous(EVIL.parse().ok(), "r4").as_user(BERT);
        event::record(tx, &chain, "session.start", &BERT.to_string(), Value::Null, &there).unwrap();
        for author in ["user mvogt".to_owned(), format!("user {MIRA}")] {
            let repeated = json!({ "kind": "client-suspension", "author": author });
            event::record(tx, &chain, "restore.repeat", "fts", repeated, &Caller::system()).unwrap();
        }
        let client = Client {
            status_changed_by: "user mvogt".into(),
            contacts: vec!["MVogt@example.org".into()],
            ..Client::default()
        };
        tx.put::<Clients>((vo(), id("srm")), client).unwrap().unwrap();
        let realm = vo();
        let email = "MVogt@example.org".to_owned();
        let applied = RegistrationRequest { email, account: vec![9; 16], ..RegistrationRequest::default() };
        tx.put::<RegistrationRequests>((realm.clone(), RequestId([0x5c; 16])), applied).unwrap().unwrap();
        let applied = RequestId([0x5c; 16]).to_string();
        let stranger = Caller::anonymous(HOME.parse().ok(), "r3");
        let account = json!({ "account": MIRA.to_string() });
        event::record(tx, &chain, "registration.apply", &applied, account, &stranger).unwrap();
        event::record(tx, &chain, "registration.confirm", &applied, Value::Null, &stranger).unwrap();
        let mail = Mail { to: "mvogt@example.org".into(), subject: "Hello".into(), ..Mail::default() };
        let (content, valid_until) = (Content::Mail(mail), None);
        let new = NewMessage { about: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until };
        outbox::put(tx, Some(&realm), &new, [3; 10]).unwrap().into_inner().unwrap();
        let one_time =
            link::OneTimeLink { user: MIRA.0.to_vec(), expires_ms: u64::MAX, ..link::OneTimeLink::default() };
        tx.put::<OneTimeLinks>((realm, TokenHash::of(b"link")), one_time).unwrap().unwrap();
    });
    let refusals = Refusals::default();
    for (subject, place) in [(MIRA.to_string(), HOME), (String::new(), HOME), (BERT.to_string(), EVIL)] {
        refusals.note(Some(&vo()), RefusalKind::SignIn, &subject, place.parse().ok());
    }
    for (chain, batch) in refusals.take(false) {
        world.store.run(|tx| refusal::write(tx, &Run { node: 1, id: [7; 8] }, &chain, &batch)).unwrap();
    }
    world.decided(|tx| user::set_status(tx, &vo(), MIRA, false, &administrator())).unwrap();
    world
}

/// Returns the name and body of each event in the realm that mentions a user.
fn told(world: &World, of: UserId) -> Vec<(String, Value)> {
    let search = Search { person: Some(of), limit: 100, ..Search::default() };
    let chain = Chain::Realm("vo".to_owned());
    let found = world.store.look(|view| audit::of_chain(view, &chain, &search, None)).unwrap();
    let events = found.events.iter().rev().map(|event| serde_json::from_slice::<Value>(&event.body).unwrap());
    events.map(|event| (event["what"].as_str().unwrap().to_owned(), event)).collect()
}

#[test]
fn nothing_in_the_state_tells_who_was_erased_nor_from_where_they_came() {
    let world = world();
    let traces = traces();
    assert_eq!(found(&world, &traces).len(), traces.len(), "this test has to leave every trace first");
    let went = erased(&world, MIRA, CALLED);
    assert_eq!(found(&world, &traces), Vec::<&str>::new());
    for what in ["users", "sessions", "outbox", "audit events", "one-time links", "registration requests"] {
        assert!(went.iter().any(|(known, count)| known == what && *count > 0), "{what}: {went:?}");
    }
    assert_eq!(world.store.look(|view| view.count(Outbox::ID)).unwrap(), 0);
    assert_eq!(world.store.look(|view| view.count(outbox::Contents::ID)).unwrap(), 0);
}

/// Signs a user in from an IP address, with a user agent.
fn visits(world: &World, who: UserId, place: &str, browser: &str) {
    let (realm, address) = (world.realm(), place.parse().ok());
    let person = world.store.look(|view| user::get(view, &vo(), who)).unwrap().unwrap();
    let hash = TokenHash::of(browser.as_bytes());
    let seed = SessionSeed { hash, amr: vec![Amr::Password], address, user_agent: browser.into() };
    let (chain, here) = (Chain::Realm("vo".to_owned()), Caller::anonymous(address, "r6").as_user(who));
    world.commit(|tx| {
        start(tx, &realm, person.clone(), &seed, None).unwrap();
        event::record(tx, &chain, "session.start", &who.to_string(), Value::Null, &here).unwrap();
    });
}

#[test]
fn where_somebody_erased_came_from_and_with_which_browser_is_gone_and_the_same_of_the_administrator_stays() {
    let world = World::new();
    let [theirs, others] = [["127.0.0.9", "Zeppelin/7.3"], ["127.0.0.10", "Balloon/1.0"]];
    for (who, name, [place, browser]) in [(MIRA, "mira", theirs), (BERT, "bert", others)] {
        person(&world, who, name, None);
        visits(&world, who, place, browser);
    }
    world.decided(|tx| user::set_authority(tx, &vo(), BERT, Authority::Administrator, true, &root())).unwrap();
    let left = || theirs.into_iter().chain(others).filter(|trace| world.holds(trace.as_bytes())).collect::<Vec<_>>();
    assert_eq!(left(), [theirs, others].concat());
    erased(&world, MIRA, CALLED);
    assert_eq!(left(), others);
}

#[test]
fn others_lose_a_manager_who_is_erased_and_nothing_else() {
    let world = World::new();
    for (who, name) in [(MIRA, "mira"), (BERT, "bert")] {
        person(&world, who, name, None);
    }
    let physics = Enterprise { department: "Physics".into(), ..Enterprise::default() };
    let below = Enterprise { manager: MIRA.to_string(), manager_name: "Mira Vogt".into(), ..physics.clone() };
    let patch = UserPatch { enterprise: Some(below), ..UserPatch::default() };
    let (realm, by) = (world.realm(), Provenance::Provisioning);
    let before = world.decided(|tx| user::update(tx, &realm, BERT, &patch, None, by, &root())).unwrap().row;
    erased(&world, MIRA, CALLED);
    let after = world.store.look(|view| user::get(view, &vo(), BERT)).unwrap().unwrap().row;
    assert_eq!(after, user::User { enterprise: Some(physics), ..before });
}

#[test]
fn not_even_the_hash_of_a_former_address_stays() {
    let world = World::new();
    person(&world, MIRA, "mira", None);
    let moved = Email { value: "mira@lab.example".into(), ..Email::default() };
    let patch = UserPatch { emails: Some(vec![moved]), ..UserPatch::default() };
    let (realm, by) = (world.realm(), Provenance::Provisioning);
    world.decided(|tx| user::update(tx, &realm, MIRA, &patch, None, by, &root())).unwrap();
    assert!(!world.holds(&user::email_key("mira@example.org")) && world.holds(&user::email_key("mira@lab.example")));
    world.decided(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    assert!(!world.holds(&user::email_key("mira@lab.example")));
}

/// Nodes record their rejected attempts every ten seconds.
#[test]
fn refusals_that_are_written_down_after_an_erasure_do_not_name_the_person() {
    let world = world();
    let refusals = Refusals::default();
    for (who, place) in [(MIRA, HOME), (BERT, EVIL)] {
        refusals.note(Some(&vo()), RefusalKind::SignIn, &who.to_string(), place.parse().ok());
    }
    erased(&world, MIRA, CALLED);
    for (chain, batch) in refusals.take(false) {
        world.store.run(|tx| refusal::write(tx, &Run { node: 2, id: [8; 8] }, &chain, &batch)).unwrap();
    }
    assert_eq!(found(&world, &traces()), Vec::<&str>::new());
    let (_, event) = told(&world, BERT).pop().unwrap();
    let of_bert = json!({ "kind": "sign_in", "count": 1, "subject": BERT.to_string(), "network": EVIL });
    assert_eq!(event["changes"]["refused"], json!([{ "kind": "sign_in", "count": 1 }, of_bert]));
}

#[test]
fn the_log_goes_on_telling_what_others_did() {
    let world = world();
    erased(&world, MIRA, CALLED);
    assert_eq!(told(&world, MIRA), []);
    let told = told(&world, CALLED);
    let event = |what: &str| told.iter().find(|(name, _)| name == what).map(|(_, event)| event.clone()).unwrap();
    let suspended = event("user.suspend");
    assert_eq!((&suspended["actor"]["id"], &suspended["address"]), (&json!("ada"), &json!(OFFICE)));
    let signed_in = event("session.start");
    let left = json!({
        "what": "session.start", "actor": { "kind": "user", "id": CALLED.to_string() }, "realm": "vo",
        "object": CALLED.to_string(),
    });
    assert_eq!(signed_in, left);
    let went = event("user.erased");
    assert!(went["changes"]["removed"]["sessions"].as_u64().unwrap() > 0, "{went}");
    for kept in [EVIL, OFFICE, &BERT.to_string()] {
        assert!(world.holds(kept.as_bytes()), "{kept} is somebody else's");
    }
    let (events, head) =
        world.store.look(|view| Ok((view.audit_events("vo", 1, 999)?, view.audit_head("vo")?))).unwrap();
    let base = raft_store_core::audit::Head::EMPTY;
    assert_eq!(events.iter().try_fold(base, |head, event| event.follows(head)), Some(head), "the chain still holds");
}

#[test]
fn what_is_left_of_somebody_deleted_before_can_be_erased_and_a_wrong_id_is_told() {
    let world = world();
    world.decided(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    while world.store.run(|tx| user::purge_step(tx, &vo(), MIRA)).unwrap() == user::Purge::More {}
    assert!(world.holds(MIRA.to_string().as_bytes()), "the log names them by their id");
    erased(&world, MIRA, CALLED);
    assert!(!world.holds(MIRA.to_string().as_bytes()) && !world.holds(HOME.as_bytes()));
    let unknown = world.decided(|tx| erase(tx, &vo(), UserId([0x33; 16]), CALLED, &root()));
    assert_eq!(unknown, Err(user::DeleteUserError::NotFound));
    let people = Caller::anonymous(None, "r9");
    assert!(world.store.run(|tx| erase(tx, &vo(), BERT, CALLED, &people)).is_err(), "only administrators may");
}

#[test]
fn bytes_of_each_record() {
    let removed = vec![Removed { what: "sessions".into(), count: 2 }];
    let traces = Traces {
        id: vec![4; 16],
        user_name: "mira".into(),
        addresses: vec!["a@a.example".into(), "b@a.example".into()],
        shared: vec!["b@a.example".into()],
        places: vec!["192.0.2.1".into()],
        applications: vec![vec![5; 16]],
    };
    let whole = ErasedPerson {
        marks: vec![vec![1; 32], vec![2; 32]],
        id_mark: vec![3; 32],
        erased_ms: 1,
        done_ms: 2,
        readmitted_ms: 3,
        removed,
        traces: Some(traces),
    };
    let records = [
        ("erased person", whole.encode_to_vec()),
        ("what is left of an event", EventRemain { body: b"{}".to_vec() }.encode_to_vec()),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("erasure.txt", &lines);
}

#[test]
fn what_is_left_of_events_goes_with_them() {
    let world = world();
    erased(&world, MIRA, CALLED);
    let remains = || world.store.look(|view| view.count(audit::EventRemains::ID)).unwrap();
    assert!(remains() > 0);
    let chain = Chain::Realm("vo".to_owned());
    world.store.run(|tx| audit::retain(tx, &chain, Some(1), &root())).unwrap();
    let key = audit::new_key(&[7; 8]).unwrap();
    world.store.run(|tx| audit::store_key(tx, &key)).unwrap();
    world.store.set_now(Timestamp(crate::testing::START.0 + 3 * 86_400_000));
    while let Some(due) = world.store.look(|view| audit::due(view, &chain)).unwrap() {
        let jws = world.store.look(|view| audit::sign(view, &due)).unwrap().unwrap().unwrap();
        world.store.run(|tx| audit::write(tx, &due, &jws)).unwrap();
    }
    assert_eq!(remains(), 0);
}
