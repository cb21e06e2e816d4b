//! Tests of the data that remains after a user is erased.

use prost::Message as _;
use raft_store_core::{AuditChain, ClusterLevel, DAY_MS, Table as _, Timestamp};
use serde_json::{Value, json};

use super::*;
use crate::Caller;
use crate::authentication::password_reset_link;
use crate::authentication::password_reset_link::OneTimeLinks;
use crate::authentication::session::testing::{create_user, start_session};
use crate::authentication::session::{Amr, SessionParams};
use crate::authentication::signin::testing::{
    ATTACKER_IP, HOME_IP, begin_attempt, complete_to_session, correct_password_hash,
};
use crate::clients::client::{Client, Clients};
use crate::events::audit::{self, AuditFilter, RedactedEvent};
use crate::events::outbox::{EmailContent, MessageContent, NewMessage, Outbox, Priority};
use crate::events::rejection::{self, FlushKind, ProcessRun, RejectionCounter, RejectionKind};
use crate::events::{event, outbox};
use crate::golden::{compare, hex};
use crate::ids::{RequestId, UserId};
use crate::lifecycle::registration::{RegistrationRequest, RegistrationRequests};
use crate::opaque_token::TokenHash;
use crate::testing::{TestRealm, id, root, vo};
use crate::users::user::erasure_test::put_all_user_records;
use crate::users::user::{
    self, Authority, CertificateIdentity, Email, EnterpriseAttributes, NewCertificate, Provenance, UserPatch,
};

pub(super) const MIRA: UserId = UserId([0xa7; 16]);
pub(super) const BERT: UserId = UserId([0xb2; 16]);
pub(super) const PSEUDONYM: UserId = UserId([0xee; 16]);
/// The administrator's IP address.
const OFFICE: &str = "192.0.2.50";

fn administrator() -> Caller {
    Caller::operator("ada", OFFICE.parse().ok(), "r7")
}

/// Completes all erasures, as the job does, and returns the counts of removed records.
pub(super) fn run_erasure_job(fixture: &TestRealm) -> Vec<(String, u64)> {
    let mut removed_counts = Vec::new();
    let job = Caller::job("erasures");
    for key in fixture.store.with_view(list_in_progress).unwrap() {
        let mut scan = ErasureScan::new(key.clone());
        loop {
            match fixture.store.with_view(|view| scan.scan_next(view)).unwrap() {
                ScanOutcome::Found(step) => {
                    while fixture.store.run(|tx| apply_step(tx, &key, &step, &job)).unwrap() == StepOutcome::Repeat {}
                }
                ScanOutcome::Continue => {}
                ScanOutcome::ArchivedPart(_) => unreachable!("nothing is archived"),
                ScanOutcome::Finished => break,
            }
        }
        let erased = fixture.store.with_view(|view| view.get::<ErasedUsers>(&key)).unwrap().unwrap().row;
        assert!(erased.done_ms > 0 && erased.traces.is_none());
        removed_counts.extend(erased.removed.into_iter().map(|removed| (removed.kind, removed.count)));
    }
    assert_eq!(fixture.store.with_view(list_in_progress).unwrap(), []);
    removed_counts
}

pub(super) fn erase_completely(fixture: &TestRealm, id: UserId, pseudonym: UserId) -> Vec<(String, u64)> {
    fixture.transact(|tx| erase(tx, &vo(), id, pseudonym, &administrator())).unwrap();
    run_erasure_job(fixture)
}

/// Returns the names of the traces that the state still contains.
pub(super) fn remaining_traces<'a>(fixture: &TestRealm, traces: &[(&'a str, Vec<u8>)]) -> Vec<&'a str> {
    traces.iter().filter(|(_, bytes)| fixture.state_contains(bytes)).map(|(name, _)| *name).collect()
}

pub(super) fn traces() -> Vec<(&'static str, Vec<u8>)> {
    let to_bytes = |text: &str| text.as_bytes().to_vec();
    vec![
        ("name", to_bytes("mvogt")),
        ("certificate", to_bytes("CN=Mira Vogt")),
        ("id", MIRA.0.to_vec()),
        ("id as text", to_bytes(&MIRA.to_string())),
        ("place", to_bytes(HOME_IP)),
        ("browser", to_bytes("Browser/1")),
        ("application", to_bytes(&RequestId([0x5c; 16]).to_string())),
        ("hash of the address", user::email_key("mvogt@example.org").to_vec()),
    ]
}

pub(super) fn certificate() -> NewCertificate {
    let identity = CertificateIdentity::from_names("CN=Mira Vogt,O=Lab", "CN=CA,O=Lab").unwrap();
    NewCertificate { identity, label: String::new(), primary: true }
}

/// Creates a realm in which Mira has left every kind of trace that a user can leave.
pub(super) fn setup() -> TestRealm {
    setup_at_level(ClusterLevel::RELEASE_0_4)
}

pub(super) fn setup_at_level(level: ClusterLevel) -> TestRealm {
    let fixture = TestRealm::new();
    fixture.store.set_level(level);
    create_user(&fixture, MIRA, "mvogt", Some(&correct_password_hash()));
    create_user(&fixture, BERT, "bert", Some(&correct_password_hash()));
    if level >= ClusterLevel::RELEASE_0_4 {
        fixture.commit(|tx| put_all_user_records(tx, MIRA, BERT));
    }
    let provenance = Provenance::Administrator;
    fixture.transact(|tx| user::add_certificate(tx, &vo(), MIRA, &certificate(), provenance, &root())).unwrap();
    let attempt = begin_attempt(&fixture, "mvogt", HOME_IP, None).unwrap();
    complete_to_session(&fixture, &attempt, None).unwrap();
    // The details that a certificate sign-in leaves, and the author that an earlier restore records.
    let session_details = json!({ "certificate": { "subject": "CN=Mira Vogt,O=Lab" }, "session": "x" });
    let mira_caller = Caller::anonymous(HOME_IP.parse().ok(), "r2").as_user(MIRA);
    let chain = AuditChain::Realm("vo".to_owned());
    fixture.commit(|tx| {
        event::record(tx, &chain, "session.start", &MIRA.to_string(), session_details.clone(), &mira_caller).unwrap();
        let bert_caller = Caller::anonymous(ATTACKER_IP.parse().ok(), "r4").as_user(BERT);
        event::record(tx, &chain, "session.start", &BERT.to_string(), Value::Null, &bert_caller).unwrap();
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
        let anonymous_caller = Caller::anonymous(HOME_IP.parse().ok(), "r3");
        let account = json!({ "account": MIRA.to_string() });
        event::record(tx, &chain, "registration.apply", &applied, account, &anonymous_caller).unwrap();
        event::record(tx, &chain, "registration.confirm", &applied, Value::Null, &anonymous_caller).unwrap();
        let email_content =
            EmailContent { to: "mvogt@example.org".into(), subject: "Hello".into(), ..EmailContent::default() };
        let content = MessageContent::Email(email_content);
        let valid_until = None;
        let new = NewMessage { purpose: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until };
        outbox::enqueue(tx, Some(&realm), &new, [3; 10]).unwrap().into_inner().unwrap();
        let one_time = password_reset_link::OneTimeLink {
            user: MIRA.0.to_vec(),
            expires_ms: u64::MAX,
            ..password_reset_link::OneTimeLink::default()
        };
        tx.put::<OneTimeLinks>((realm, TokenHash::digest(b"link")), one_time).unwrap().unwrap();
    });
    let rejections = RejectionCounter::default();
    for (subject, ip) in [(MIRA.to_string(), HOME_IP), (String::new(), HOME_IP), (BERT.to_string(), ATTACKER_IP)] {
        rejections.record(Some(&vo()), RejectionKind::SignIn, &subject, ip.parse().ok());
    }
    for (chain, batch) in rejections.pending_batches(FlushKind::Periodic) {
        fixture
            .store
            .run(|tx| rejection::write_batch(tx, &ProcessRun { node: 1, id: [7; 8] }, &chain, &batch))
            .unwrap();
    }
    fixture.transact(|tx| user::suspend(tx, &vo(), MIRA, &administrator())).unwrap();
    fixture
}

/// Returns the name and body of each event in the realm that mentions a user.
fn events_mentioning(fixture: &TestRealm, user_id: UserId) -> Vec<(String, Value)> {
    let search = AuditFilter { user: Some(user_id), limit: 100, ..AuditFilter::default() };
    let chain = AuditChain::Realm("vo".to_owned());
    let page = fixture.store.with_view(|view| audit::search_chain(view, &chain, &search, None)).unwrap();
    let events = page.events.iter().rev().map(|event| serde_json::from_slice::<Value>(&event.body).unwrap());
    events.map(|event| (event["what"].as_str().unwrap().to_owned(), event)).collect()
}

#[test]
fn event_that_another_actor_caused_loses_only_the_erased_users_certificate() {
    let fixture = setup();
    let chain = AuditChain::Realm("vo".to_owned());
    let details = |subject| json!({ "request": "r", "certificate": { "subject": subject, "issuer": "CN=CA" } });
    fixture.commit(|tx| {
        for (user, subject) in [(MIRA, "CN=Robot of Mira"), (BERT, "CN=Robot of Bert")] {
            let name = "certificate_request.reject";
            event::record(tx, &chain, name, &user.to_string(), details(subject), &administrator()).unwrap();
        }
    });
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let details_of = |user| {
        let mut events = events_mentioning(&fixture, user).into_iter();
        events.find(|(name, _)| name == "certificate_request.reject").unwrap().1["changes"].clone()
    };
    assert_eq!([PSEUDONYM, BERT].map(details_of), [json!({ "request": "r" }), details("CN=Robot of Bert")]);
    assert!(!fixture.state_contains(b"Robot of Mira"));
}

#[test]
fn the_state_reveals_neither_an_erased_user_nor_their_ip_address() {
    let fixture = setup();
    let traces = traces();
    assert_eq!(remaining_traces(&fixture, &traces).len(), traces.len(), "every trace must exist before the erasure");
    let removed_counts = erase_completely(&fixture, MIRA, PSEUDONYM);
    assert_eq!(remaining_traces(&fixture, &traces), Vec::<&str>::new());
    for name in ["users", "sessions", "outbox", "audit events", "one-time links", "registration requests"] {
        assert!(removed_counts.iter().any(|(known, count)| known == name && *count > 0), "{name}: {removed_counts:?}");
    }
    assert_eq!(fixture.store.with_view(|view| view.count(Outbox::ID)).unwrap(), 0);
    assert_eq!(fixture.store.with_view(|view| view.count(outbox::MessageContents::ID)).unwrap(), 0);
}

/// Signs a user in from an IP address, with a user agent.
fn sign_in_from(fixture: &TestRealm, user_id: UserId, ip: &str, browser: &str) {
    let realm = fixture.realm();
    let address = ip.parse().ok();
    let user = fixture.store.with_view(|view| user::get(view, &vo(), user_id)).unwrap().unwrap();
    let hash = TokenHash::digest(browser.as_bytes());
    let seed = SessionParams { hash, amr: vec![Amr::Password], ip: address, user_agent: browser.into() };
    let chain = AuditChain::Realm("vo".to_owned());
    let mira_caller = Caller::anonymous(address, "r6").as_user(user_id);
    fixture.commit(|tx| {
        start_session(tx, &realm, user.clone(), &seed, None).unwrap();
        event::record(tx, &chain, "session.start", &user_id.to_string(), Value::Null, &mira_caller).unwrap();
    });
}

#[test]
fn an_erased_users_ip_and_user_agent_are_removed_and_the_administrators_are_kept() {
    let fixture = TestRealm::new();
    let [mira_origin, bert_origin] = [["127.0.0.9", "Zeppelin/7.3"], ["127.0.0.10", "Balloon/1.0"]];
    for (user_id, name, [ip, browser]) in [(MIRA, "mira", mira_origin), (BERT, "bert", bert_origin)] {
        create_user(&fixture, user_id, name, None);
        sign_in_from(&fixture, user_id, ip, browser);
    }
    fixture.transact(|tx| user::grant_authority(tx, &vo(), BERT, Authority::Administrator, &root())).unwrap();
    let remaining_origins = || {
        mira_origin
            .into_iter()
            .chain(bert_origin)
            .filter(|trace| fixture.state_contains(trace.as_bytes()))
            .collect::<Vec<_>>()
    };
    assert_eq!(remaining_origins(), [mira_origin, bert_origin].concat());
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert_eq!(remaining_origins(), bert_origin);
}

#[test]
fn other_users_lose_only_their_erased_manager() {
    let fixture = TestRealm::new();
    for (user_id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        create_user(&fixture, user_id, name, None);
    }
    let physics = EnterpriseAttributes { department: "Physics".into(), ..EnterpriseAttributes::default() };
    let subordinate_attributes =
        EnterpriseAttributes { manager: MIRA.to_string(), manager_name: "Mira Vogt".into(), ..physics.clone() };
    let patch = UserPatch { enterprise: Some(subordinate_attributes), ..UserPatch::default() };
    let realm = fixture.realm();
    let provenance = Provenance::Provisioning;
    let before = fixture.transact(|tx| user::update(tx, &realm, BERT, &patch, None, provenance, &root())).unwrap().row;
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let after = fixture.store.with_view(|view| user::get(view, &vo(), BERT)).unwrap().unwrap().row;
    assert_eq!(after, user::User { enterprise: Some(physics), ..before });
}

#[test]
fn not_even_the_hash_of_a_former_email_remains() {
    let fixture = TestRealm::new();
    create_user(&fixture, MIRA, "mira", None);
    let moved = Email { value: "mira@lab.example".into(), ..Email::default() };
    let patch = UserPatch { emails: Some(vec![moved]), ..UserPatch::default() };
    let realm = fixture.realm();
    let provenance = Provenance::Provisioning;
    fixture.transact(|tx| user::update(tx, &realm, MIRA, &patch, None, provenance, &root())).unwrap();
    assert!(
        !fixture.state_contains(&user::email_key("mira@example.org"))
            && fixture.state_contains(&user::email_key("mira@lab.example"))
    );
    fixture.transact(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    assert!(!fixture.state_contains(&user::email_key("mira@lab.example")));
}

/// Nodes record their rejected attempts every ten seconds.
#[test]
fn rejections_recorded_after_an_erasure_do_not_name_the_user() {
    let fixture = setup();
    let rejections = RejectionCounter::default();
    for (user_id, ip) in [(MIRA, HOME_IP), (BERT, ATTACKER_IP)] {
        rejections.record(Some(&vo()), RejectionKind::SignIn, &user_id.to_string(), ip.parse().ok());
    }
    erase_completely(&fixture, MIRA, PSEUDONYM);
    for (chain, batch) in rejections.pending_batches(FlushKind::Periodic) {
        fixture
            .store
            .run(|tx| rejection::write_batch(tx, &ProcessRun { node: 2, id: [8; 8] }, &chain, &batch))
            .unwrap();
    }
    assert_eq!(remaining_traces(&fixture, &traces()), Vec::<&str>::new());
    let (_, event) = events_mentioning(&fixture, BERT).pop().unwrap();
    let bert_event = json!({ "kind": "sign_in", "count": 1, "subject": BERT.to_string(), "network": ATTACKER_IP });
    assert_eq!(event["changes"]["refused"], json!([{ "kind": "sign_in", "count": 1 }, bert_event]));
}

#[test]
fn the_audit_log_keeps_the_actions_of_other_users() {
    let fixture = setup();
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert_eq!(events_mentioning(&fixture, MIRA), []);
    let logged = events_mentioning(&fixture, PSEUDONYM);
    let find_event =
        |event_name: &str| logged.iter().find(|(name, _)| name == event_name).map(|(_, event)| event.clone()).unwrap();
    let suspended = find_event("user.suspend");
    assert_eq!((&suspended["actor"]["id"], &suspended["address"]), (&json!("ada"), &json!(OFFICE)));
    let signed_in = find_event("session.start");
    let redacted_event = json!({
        "what": "session.start", "actor": { "kind": "user", "id": PSEUDONYM.to_string() }, "realm": "vo",
        "object": PSEUDONYM.to_string(),
    });
    assert_eq!(signed_in, redacted_event);
    let removed_counts = find_event("user.erased");
    assert!(removed_counts["changes"]["removed"]["sessions"].as_u64().unwrap() > 0, "{removed_counts}");
    for identifier in [ATTACKER_IP, OFFICE, &BERT.to_string()] {
        assert!(fixture.state_contains(identifier.as_bytes()), "{identifier} belongs to another user");
    }
    let (events, head) =
        fixture.store.with_view(|view| Ok((view.audit_events("vo", 1, 999)?, view.audit_head("vo")?))).unwrap();
    let base = raft_store_core::audit::ChainHead::EMPTY;
    assert_eq!(
        events.iter().try_fold(base, |head, event| event.verify_after(head)),
        Some(head),
        "the audit chain is still valid"
    );
}

#[test]
fn a_deleted_user_can_be_erased_and_an_unknown_id_is_an_error() {
    let fixture = setup();
    fixture.transact(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    while fixture.store.run(|tx| user::purge_step(tx, &vo(), MIRA)).unwrap() == user::PurgeProgress::More {}
    assert!(fixture.state_contains(MIRA.to_string().as_bytes()), "the audit log keeps the user's id");
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert!(!fixture.state_contains(MIRA.to_string().as_bytes()) && !fixture.state_contains(HOME_IP.as_bytes()));
    let unknown = fixture.transact(|tx| erase(tx, &vo(), UserId([0x33; 16]), PSEUDONYM, &root()));
    assert_eq!(unknown, Err(user::DeleteUserError::NotFound));
    let users = Caller::anonymous(None, "r9");
    assert!(
        fixture.store.run(|tx| erase(tx, &vo(), BERT, PSEUDONYM, &users)).is_err(),
        "only administrators may erase"
    );
}

#[test]
fn bytes_of_each_record() {
    let removed = vec![RemovalCount { kind: "sessions".into(), count: 2 }];
    let traces = UserTraces {
        id: vec![4; 16],
        user_name: "mira".into(),
        emails: vec!["a@a.example".into(), "b@a.example".into()],
        shared_emails: vec!["b@a.example".into()],
        ips: vec!["192.0.2.1".into()],
        registration_requests: vec![vec![5; 16]],
        later_user_names: Vec::new(),
    };
    let renamed = UserTraces { later_user_names: vec!["mlund".into()], ..UserTraces::default() };
    let full_record = ErasedUser {
        fingerprints: vec![vec![1; 32], vec![2; 32]],
        id_fingerprint: vec![3; 32],
        erased_ms: 1,
        done_ms: 2,
        readmitted_ms: 3,
        removed,
        traces: Some(traces),
    };
    let records = [
        ("erased person", full_record.encode_to_vec()),
        ("what is left of an event", RedactedEvent { body: b"{}".to_vec() }.encode_to_vec()),
        ("traces of a renamed user", renamed.encode_to_vec()),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("erasure.txt", &lines);
}

#[test]
fn redacted_copies_are_removed_with_their_events() {
    let fixture = setup();
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let redacted_count = || fixture.store.with_view(|view| view.count(audit::RedactedEvents::ID)).unwrap();
    assert!(redacted_count() > 0);
    let chain = AuditChain::Realm("vo".to_owned());
    fixture.store.run(|tx| audit::set_retention(tx, &chain, Some(1), &root())).unwrap();
    let key = audit::generate_key(&[7; 8]).unwrap();
    fixture.store.run(|tx| audit::store_key(tx, &key)).unwrap();
    fixture.store.set_now(Timestamp(crate::testing::START.0 + 3 * DAY_MS));
    while let Some(task) = fixture.store.with_view(|view| audit::next_task(view, &chain)).unwrap() {
        let jws = fixture.store.with_view(|view| audit::sign_head(view, &task)).unwrap().unwrap().unwrap();
        fixture.store.run(|tx| audit::apply_task(tx, &task, &jws)).unwrap();
    }
    assert_eq!(redacted_count(), 0);
}
