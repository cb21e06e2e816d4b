//! Tests of message delivery and its outcomes.

use prost::Message as _;
use raft_store_core::apply::Position;
use raft_store_core::{Batch, Denied, Kv as _, Level, StoreError, Timestamp};

use super::*;
use crate::access::Caller;
use crate::golden::{compare, hex};
use crate::ids::MessageId;
use crate::restore::testing::{begin, point};
use crate::testing::{START, World, root, vo};

const FIRST: Sender = Sender { node: 1, process: 1 };
const OTHER: Sender = Sender { node: 2, process: 7 };
/// A link in an email, which is as sensitive as a password.
const LINK: &str = "https://vo.example.org/link/s3cret";

fn mail(to: &str) -> Content {
    Content::Mail(Mail { to: to.into(), subject: "Hello".into(), text: LINK.into(), html: String::new() })
}

fn webhook(url: &str) -> Content {
    Content::Webhook(Webhook { url: url.into(), body: "{}".into(), key: Vec::new() })
}

fn write(world: &World, content: &Content, topic: &str) -> Result<MessageKey, OutboxError> {
    let revision = world.revision().0.to_be_bytes();
    let mut random = [0; 10];
    random[2..].copy_from_slice(&revision);
    let new = NewMessage { about: "test", content, priority: Priority::Urgent, topic, valid_until: None };
    world.decided(|tx| put(tx, Some(&vo()), &new, random)).map(|id| ("vo".to_owned(), id))
}

fn turns_of(world: &World) -> Vec<MessageKey> {
    world.store.look(turns).unwrap().due.into_iter().map(|stored| stored.key).collect()
}

fn claimed(world: &World, at: &MessageKey, by: &Sender) -> bool {
    world.decided(|tx| claim(tx, at, by)).is_ok()
}

fn ended(world: &World, at: &MessageKey, by: &Sender, outcome: &Outcome) {
    world.store.run(|tx| end(tx, at, by, true, outcome)).unwrap();
}

fn shown(world: &World, at: &MessageKey) -> (State, Option<Content>) {
    let shown = world.store.look(|view| show(view, at, &root())).unwrap().unwrap();
    (shown.message.row.state().unwrap(), shown.content)
}

fn state(world: &World, at: &MessageKey) -> State {
    shown(world, at).0
}

#[test]
fn a_message_is_sent_once_and_what_it_says_is_forgotten() {
    let world = World::new();
    let content = mail("ann@example.org");
    let at = write(&world, &content, "").unwrap();
    assert_eq!((turns_of(&world), shown(&world, &at)), (vec![at.clone()], (State::Waiting, Some(content))));
    assert!(!world.holds(b"s3cret"), "it is sealed");
    assert!(claimed(&world, &at, &FIRST) && !claimed(&world, &at, &OTHER));
    assert!(world.race(|tx| end(tx, &at, &FIRST, true, &Outcome::Sent("a".into())), |tx| resolve_late(tx, &at)));
    ended(&world, &at, &OTHER, &Outcome::Later("not its attempt".into()));
    assert_eq!((turns_of(&world), state(&world, &at)), (vec![], State::UnderWay));
    ended(&world, &at, &FIRST, &Outcome::Sent("250 queued".into()));
    assert_eq!(shown(&world, &at), (State::Sent, None));
    let listed = world.store.look(|view| list(view, Kind::Mail, &[State::Sent], 9, &root())).unwrap();
    assert_eq!((listed[0].row.answer.as_str(), listed[0].row.attempts), ("250 queued", 1));
    world.pass(KEPT.as_secs());
    assert!(world.store.look(|view| show(view, &at, &root())).unwrap().is_none());
}

/// Settles an attempt the way another node does after the attempt has timed out.
fn resolve_late(
    tx: &mut raft_store_core::Tx<'_>,
    at: &MessageKey,
) -> Result<raft_store_core::TxDecision<()>, raft_store_core::Abort> {
    end(tx, at, &FIRST, true, &Outcome::Unknown("late".into()))
}

#[test]
fn where_a_crash_leaves_it_unknown_the_kind_decides() {
    let world = World::new();
    let (one, two) = (mail("ann@example.org"), webhook("https://hooks.example.org/a"));
    let [mail, webhook] = [one, two].map(|content| write(&world, &content, "").unwrap());
    for at in [&mail, &webhook] {
        assert!(claimed(&world, at, &FIRST));
    }
    let found = |own: Sender| world.store.look(|view| interrupted(view, &own)).unwrap();
    assert_eq!((found(FIRST), found(OTHER)), (vec![], vec![]), "they may yet be at it");
    // The node has restarted as a new process.
    let again = Sender { process: 2, ..FIRST };
    assert_eq!(found(again), [mail.clone(), webhook.clone()]);
    for at in found(again) {
        world.store.run(|tx| resolve(tx, &at, &again)).unwrap();
    }
    assert_eq!((state(&world, &mail), state(&world, &webhook)), (State::InDoubt, State::Waiting));
    world.pass(1);
    assert_eq!(turns_of(&world), std::slice::from_ref(&webhook), "with the same id");
    assert!(claimed(&world, &webhook, &OTHER));
    world.pass(30);
    assert_eq!(found(again), [webhook], "it is silent for longer than an attempt may take");
    world.pass(400 * 86_400);
    assert_eq!(shown(&world, &mail), (State::InDoubt, Some(self::mail("ann@example.org"))), "until somebody decides");
}

#[test]
fn a_sender_that_was_taken_for_ended_tells_what_became_of_a_mail() {
    let world = World::new();
    let at = write(&world, &mail("ann@example.org"), "").unwrap();
    assert!(claimed(&world, &at, &FIRST));
    world.pass(180);
    world.store.run(|tx| resolve(tx, &at, &OTHER)).unwrap();
    assert_eq!(state(&world, &at), State::InDoubt);
    ended(&world, &at, &OTHER, &Outcome::Sent("not its attempt".into()));
    assert_eq!(state(&world, &at), State::InDoubt);
    ended(&world, &at, &FIRST, &Outcome::Sent("250 queued".into()));
    assert_eq!(shown(&world, &at), (State::Sent, None));
}

#[test]
fn time_without_a_mail_server_makes_no_pause_longer() {
    let world = World::new();
    let at = write(&world, &mail("ann@example.org"), "").unwrap();
    let ends = |outcome: &Outcome| {
        world.store.run(|tx| end(tx, &at, &FIRST, false, outcome)).unwrap();
        let row = world.store.look(|view| show(view, &at, &root())).unwrap().unwrap().message.row;
        (row.attempts, row.next_ms - row.since_ms)
    };
    for attempts in 1..=20 {
        assert_eq!(ends(&Outcome::Unreachable("no connection".into())), (attempts, 1_000));
    }
    assert_eq!(ends(&Outcome::Later("451 greylisted".into())), (21, 1_000));
    assert_eq!(ends(&Outcome::Later("451 greylisted".into())), (22, 4_000));
}

#[test]
fn pauses_grow_until_a_message_is_given_up() {
    let world = World::new();
    let at = write(&world, &webhook("https://hooks.example.org/a"), "").unwrap();
    let mut pauses = Vec::new();
    while state(&world, &at) == State::Waiting {
        let stored = world.store.look(|view| show(view, &at, &root())).unwrap().unwrap().message;
        let now = world.store.look(|view| Ok(raft_store_core::Read::now(view))).unwrap();
        pauses.push((stored.row.next_ms - now.0) / 1_000);
        world.store.set_now(Timestamp(stored.row.next_ms));
        let turns = world.store.look(turns).unwrap();
        if turns.over.is_empty() {
            assert!(claimed(&world, &at, &FIRST));
            ended(&world, &at, &FIRST, &Outcome::Later("503".into()));
        } else {
            world.store.run(|tx| give_up(tx, &turns.over[0])).unwrap();
        }
    }
    assert_eq!(pauses[..9], [0, 1, 4, 16, 64, 256, 1_024, 4_096, 10_800]);
    assert_eq!((pauses.iter().sum::<u64>(), state(&world, &at)), (LIFE.as_secs(), State::Failed));
    assert!(shown(&world, &at).1.is_some(), "somebody may want to send it all the same");
}

#[test]
fn of_several_with_one_topic_the_newest_is_sent() {
    let world = World::new();
    let [one, two] = ["1", "2"].map(|day| write(&world, &mail(&format!("{day}@example.org")), "reminder").unwrap());
    assert_eq!((state(&world, &one), turns_of(&world)), (State::Replaced, vec![two.clone()]));
    assert!(claimed(&world, &two, &FIRST));
    let three = write(&world, &mail("3@example.org"), "reminder").unwrap();
    ended(&world, &two, &FIRST, &Outcome::Later("451".into()));
    assert_eq!((shown(&world, &two), turns_of(&world)), ((State::Replaced, None), vec![three]));
}

#[test]
fn a_receiver_for_whom_many_wait_hides_no_other() {
    let world = World::new();
    for number in 0..40 {
        write(&world, &webhook(&format!("https://a.example.org/{number}")), "").unwrap();
    }
    let [other, mail] =
        [webhook("https://b.example.org/"), mail("ann@example.org")].map(|one| write(&world, &one, "").unwrap());
    let turns = turns_of(&world);
    assert!(turns.contains(&other) && turns.contains(&mail) && turns.len() < 40, "{turns:?}");
}

#[test]
fn mails_that_do_not_get_out_are_noticed() {
    let world = World::new();
    let is_stuck = || world.store.look(is_mail_stuck).unwrap();
    write(&world, &webhook("https://a.example.org/"), "").unwrap();
    world.pass(3_600);
    assert!(!is_stuck(), "one receiver of webhooks may be gone for good");
    let at = write(&world, &mail("ann@example.org"), "").unwrap();
    let later = |outcome: Outcome| world.store.run(|tx| end(tx, &at, &FIRST, false, &outcome)).unwrap();
    world.pass(299);
    later(Outcome::Unreachable("no connection".into()));
    assert!(!is_stuck());
    world.pass(1);
    assert!(is_stuck());
    later(Outcome::Later("451 come back later".into()));
    assert!(!is_stuck(), "the mail server is there, and has its reasons");
    world.pass(3_600);
    assert!(is_stuck());
}

#[test]
fn operators_decide_and_nobody_else() {
    let world = World::new();
    let at = write(&world, &mail("ann@example.org"), "").unwrap();
    let stranger = Caller::anonymous(None, "r");
    let tried = world.store.run(|tx| discard(tx, &at, &stranger));
    assert_eq!(tried.unwrap_err(), StoreError::Denied(Denied::Needs("operator")));
    assert!(world.store.look(|view| show(view, &at, &stranger)).is_err());
    assert!(claimed(&world, &at, &FIRST));
    assert_eq!(world.decided(|tx| discard(tx, &at, &root())), Err(DecideError::Settled(State::UnderWay)));
    ended(&world, &at, &FIRST, &Outcome::Unknown("no answer".into()));
    world.decided(|tx| retry(tx, &at, &root())).unwrap();
    assert_eq!(turns_of(&world), std::slice::from_ref(&at));
    world.decided(|tx| discard(tx, &at, &root())).unwrap();
    assert_eq!((shown(&world, &at), turns_of(&world)), ((State::Dropped, None), vec![]));
    assert_eq!(world.decided(|tx| retry(tx, &at, &root())), Err(DecideError::Settled(State::Dropped)));
    let told: Vec<_> = world.events().into_iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert_eq!(told[told.len() - 2..], ["message.retry", "message.drop"]);
    assert_eq!(world.store.look(|view| find(view, at.1)).unwrap(), Some(at));
    assert_eq!(world.store.look(|view| find(view, MessageId([0; 16]))).unwrap(), None);
}

#[test]
fn a_link_that_has_ended_is_sent_to_nobody() {
    let world = World::new();
    let content = mail("ann@example.org");
    let until = START.plus_ms(60_000);
    let new = NewMessage {
        about: "test",
        content: &content,
        priority: Priority::Urgent,
        topic: "",
        valid_until: Some(until),
    };
    let id = world.decided(|tx| put(tx, Some(&vo()), &new, [1; 10])).unwrap();
    world.pass(60);
    let over = world.store.look(turns).unwrap().over;
    assert_eq!(over, [("vo".to_owned(), id)]);
    assert!(!claimed(&world, &over[0], &FIRST), "a mail server may have taken long to say that it takes it");
    world.store.run(|tx| give_up(tx, &over[0])).unwrap();
    assert_eq!(world.decided(|tx| retry(tx, &over[0], &root())), Err(DecideError::Ended));
}

#[test]
fn what_waits_in_a_backup_may_have_been_sent_since() {
    let world = World::new();
    let [waits, tried, webhook, under_way] = [
        mail("ann@example.org"),
        mail("ben@example.org"),
        webhook("https://a.example.org/"),
        webhook("https://b.example.org/"),
    ]
    .map(|content| write(&world, &content, "").unwrap());
    assert!(claimed(&world, &under_way, &FIRST));
    let restored = begin(&point(&world), 1);
    assert!(!claimed(&restored, &waits, &OTHER) && !claimed(&restored, &webhook, &OTHER));
    restored.store.run(|tx| end(tx, &tried, &OTHER, false, &Outcome::Unreachable("no mail server".into()))).unwrap();
    restored.pass(180);
    restored.store.run(|tx| resolve(tx, &under_way, &OTHER)).unwrap();
    for at in [&waits, &tried, &webhook, &under_way] {
        assert_eq!(state(&restored, at), State::InDoubt, "{at:?}");
    }
    assert!(turns_of(&restored).is_empty());
    restored.decided(|tx| retry(tx, &waits, &root())).unwrap();
    assert!(claimed(&restored, &waits, &OTHER), "an operator has decided");
}

#[test]
fn what_is_no_message_is_refused() {
    let world = World::new();
    let with = |subject: &str, text: String| {
        let to = "ann@example.org".into();
        Content::Mail(Mail { to, subject: subject.into(), text, html: String::new() })
    };
    for (content, why) in [
        (mail("ann"), OutboxError::Address),
        (mail("ann@example.org\r\nbcc: b@example.org"), OutboxError::Address),
        (with("", String::new()), OutboxError::Subject),
        (with("a\r\nbcc: b@example.org", String::new()), OutboxError::Subject),
        (with("a", "x".repeat(MAX_CONTENT_BYTES + 1)), OutboxError::TooLarge),
        (webhook("http://a.example.org/"), OutboxError::Url),
        (webhook("https://me:s3cret@a.example.org/"), OutboxError::Url),
        (webhook("hooks"), OutboxError::Url),
    ] {
        assert_eq!(write(&world, &content, ""), Err(why));
    }
}

#[test]
fn an_older_cluster_has_to_be_raised_first() {
    let world = World::new();
    let before = Position { level: Level(2), ..Position::default() };
    world.store.kv().write(Batch { writes: vec![before.write()] }).unwrap();
    let content = mail("ann@example.org");
    let new = NewMessage { about: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until: None };
    let done = world.store.run(|tx| put(tx, None, &new, [1; 10]));
    assert!(matches!(done, Err(StoreError::Level(_))), "{done:?}");
    assert!(turns_of(&world).is_empty());
    assert_eq!(world.store.look(count).unwrap()[&Kind::Mail], InOutbox::default());
}

#[test]
fn bytes_of_the_record() {
    let message = Message {
        kind: 1,
        state: 2,
        to: "ann@example.org".into(),
        about: "test".into(),
        created_ms: 3,
        next_ms: 4,
        ends_ms: 5,
        valid_until_ms: 6,
        attempts: 7,
        answer: "451".into(),
        node: 8,
        process: 9,
        since_ms: 10,
        kept_until_ms: 11,
        topic: "reminder".into(),
        put_off: 12,
        priority: 0,
    };
    compare("outbox.txt", &format!("message: {}\n", hex(&message.encode_to_vec())));
}
