use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use raft_store_core::memory::PlainSealer;
use raft_store_core::{AbortError, AttemptId, Tx, TxDecision, View};
use regex::Regex;

use super::types::TYPES;
use super::*;
use crate::TxResult;
use crate::access::{self, Caller};
use crate::testing::{START, TestRealm, root, vo};
use crate::users::group::{self, NewGroup};
use crate::users::user::{self, NewUser, Provenance, UserPatch};

const ALICE: UserId = UserId([1; 16]);
const GROUP: GroupId = GroupId([2; 16]);

/// Runs a transaction and returns the log lines of its events.
fn logged_lines<T>(
    fixture: &TestRealm,
    mut f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<T>, AbortError>,
) -> Vec<Value> {
    let mut logged = Vec::new();
    let run = fixture.store.run(|tx| {
        let decision = f(tx)?;
        logged = build_log_lines(EvaluatedTx::new(tx));
        Ok(decision)
    });
    run.unwrap();
    logged.into_iter().map(|line| serde_json::from_str(&line.into_json(Revision(7))).unwrap()).collect()
}

/// Runs a transaction that writes exactly one event, and returns its log line.
fn logged_line<T, E>(fixture: &TestRealm, f: impl FnMut(&mut Tx<'_>) -> TxResult<T, E>) -> Value {
    let logged = logged_lines(fixture, f);
    let [line] = logged.as_slice() else { panic!("{logged:?}") };
    line.clone()
}

fn create_alice(fixture: &TestRealm) -> Value {
    let fields = UserPatch { user_name: Some("alice".to_owned()), ..UserPatch::default() };
    let realm = fixture.realm();
    let new = NewUser { id: ALICE, fields, provenance: Provenance::Import };
    logged_line(fixture, |tx| user::create(tx, &realm, &new, None, &root()))
}

#[test]
fn a_line_has_indigos_fields_in_its_order_followed_by_ours() {
    let fixture = TestRealm::new();
    let created = create_alice(&fixture);
    let account = json!({"uuid": ALICE.to_string(), "name": "alice"});
    let expected = json!({
        "@type": "AccountCreatedEvent", "timestamp": "2023-11-14T22:13:20.000Z", "category": "ACCOUNT", "principal": "root",
        "message": "Account created for user alice", "account": account, "source": "user.create",
        "realm": "vo", "actor": {"kind": "operator", "id": "root"}, "request_id": "r1", "object": ALICE.to_string(),
        "at_ms": START.0,
        "changes": {"fields": ["userName"], "active": true, "password": false}, "index": 7,
    });
    assert_eq!(created.to_string(), expected.to_string(), "the order of fields matters");
}

#[test]
fn names_come_from_after_the_transaction_or_else_from_before_it() {
    let fixture = TestRealm::new();
    create_alice(&fixture);
    let realm = fixture.realm();
    let renamed = UserPatch { user_name: Some("alicia".to_owned()), ..UserPatch::default() };
    let renamed =
        logged_line(&fixture, |tx| user::update(tx, &realm, ALICE, &renamed, None, Provenance::Administrator, &root()));
    assert_eq!((&renamed["account"]["name"], &renamed["previousAccount"]["name"]), (&json!("alicia"), &json!("alice")));

    let ends = logged_line(&fixture, |tx| user::set_end_time(tx, &vo(), ALICE, Some(START.0 + 5), &root()));
    assert_eq!(
        (ends.get("previousEndTime"), &ends["message"]),
        (Some(&Value::Null), &json!("Account end time of user alicia updated"))
    );
    let ends = logged_line(&fixture, |tx| user::set_end_time(tx, &vo(), ALICE, None, &root()));
    assert_eq!(ends["previousEndTime"], START.0 + 5);

    let new_group = |id, name: &str, parent| NewGroup { id, name: name.to_owned(), parent, ..NewGroup::default() };
    logged_line(&fixture, |tx| group::create(tx, &vo(), &new_group(GROUP, "atlas", None), &root()));
    let subgroup_id = GroupId([3; 16]);
    let created_line = logged_line(&fixture, |tx| {
        group::create(tx, &vo(), &new_group(subgroup_id, "{account}", Some(GROUP)), &root())
    });
    assert_eq!(created_line["group"], json!({"uuid": subgroup_id.to_string(), "name": "atlas/{account}"}));
    assert_eq!(
        created_line["message"], "Group created with name atlas/{account}",
        "placeholders in a name are not expanded"
    );
    let joined = logged_line(&fixture, |tx| {
        group::add_member(tx, &vo(), ALICE, GROUP, None, Provenance::Administrator, &root())
    });
    assert_eq!((&joined["@type"], &joined["category"]), (&json!("GroupMembershipAddedEvent"), &json!("ACCOUNT")));
    assert_eq!(joined["message"], "User alicia was added to group atlas");

    let deleted = logged_line(&fixture, |tx| user::delete(tx, &vo(), ALICE, &root()));
    assert_eq!((&deleted["@type"], &deleted["account"]["name"]), (&json!("AccountRemovedEvent"), &json!("alicia")));
    assert!(!fixture.state_contains(b"alicia"), "the name is no longer stored");
}

#[test]
fn names_are_read_without_guards() {
    let fixture = TestRealm::new();
    create_alice(&fixture);
    let kv = fixture.store.kv().snapshot();
    let collect_guards = |builds_lines: bool| {
        let mut tx = Tx::new(View::open(&kv, &PlainSealer, START).unwrap());
        user::suspend(&mut tx, &vo(), ALICE, &root()).unwrap().into_inner().unwrap();
        assert!(!builds_lines || build_log_lines(EvaluatedTx::new(&tx)).len() == 1);
        tx.finish(AttemptId([0; 16]), START.plus_ms(1)).unwrap().guards
    };
    let (with_lines, without_lines) = (true, false);
    assert_eq!(collect_guards(with_lines), collect_guards(without_lines));
}

#[test]
fn a_user_without_a_name_is_logged_by_id() {
    let fixture = TestRealm::new();
    let unknown_user = logged_line(&fixture, |tx| {
        access::WriteAccess::from_verified_secret(&vo(), &Caller::system()).record_event(
            tx,
            "session.end",
            &ALICE.to_string(),
            Value::Null,
        )?;
        Ok(TxDecision::Commit(Ok::<_, ()>(())))
    });
    assert_eq!(
        (&unknown_user["principal"], &unknown_user["account"]["name"]),
        (&json!(UNKNOWN_PRINCIPAL), &Value::Null)
    );
    assert_eq!(unknown_user["message"], format!("Session of {ALICE} terminated"));
}

/// A new event needs a row in `TYPES`.
#[test]
fn every_event_has_a_type() {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../raft-store/src/trust/events.rs");
    let source = std::fs::read_to_string(source).unwrap();
    let constants = Regex::new(r#"pub const [A-Z_]+: &str = "([a-z_.]+)";"#).unwrap();
    let store_events = constants.captures_iter(&source).map(|captures| captures.get(1).unwrap().as_str());
    let mut events: BTreeSet<&str> = crate::restore::event_names().collect();
    events.extend(store_events);
    let typed_events: BTreeSet<&str> = TYPES.iter().map(|row| row.event.split(' ').next().unwrap()).collect();
    assert_eq!(typed_events, events);
    let mut rows: Vec<&str> = TYPES.iter().map(|row| row.event).collect();
    rows.dedup();
    assert_eq!(rows.len(), TYPES.len(), "TYPES has a duplicate row");
}

/// Checks the table in docs/reference/audit-events.md.
#[test]
fn the_manual_lists_every_type() {
    let mut expected = String::new();
    for row in TYPES {
        let fields: Vec<String> = row.fields.names().iter().map(|name| format!("`{name}`")).collect();
        let (event, kind) = row.event.split_once(' ').unwrap_or((row.event, ""));
        let kind = if kind.is_empty() { String::new() } else { format!(", `{kind}`") };
        let name = row.name;
        let category = row.category;
        writeln!(expected, "| `{event}`{kind} | `{name}` | `{category}` | {} |", fields.join(", ")).unwrap();
    }
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs/reference/audit-events.md");
    let page = std::fs::read_to_string(page).unwrap();
    // The last column, the description, is free text.
    let rows = page.lines().filter_map(|line| line.strip_suffix(" |")?.rsplit_once(" | "));
    let table: String = rows.flat_map(|(columns, _)| [columns, " |\n"]).collect();
    assert!(table.contains(&expected), "the rows of docs/reference/audit-events.md must begin with:\n{expected}");
}
