//! Tests that, after any changes and a restore, no user has access that they lacked in the last state, unless the
//! restore lists it.

mod cases;
mod extract;
mod superseded_dates;

use std::collections::BTreeSet;

use raft_store_core::{Read as _, Revision, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::Caller;
use woad_identity::restore::{self, RawAuditEvent, RestoreInfo, RestorePlan};

use crate::testing::TestNode;
use cases::{EVENTS_TESTED_IN_DOMAIN, RestrictionCase, SETUP, parse_cases};

/// Whether the audit log still has the events since the restore point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AuditLog {
    Complete,
    Pruned,
}

impl TestNode {
    async fn has_access(&self, change: &RestrictionCase) -> bool {
        let (path, text) = change.probe.split_once(' ').unwrap();
        let response = self.request(&format!("GET {path}")).await;
        let response_contains = |text| response.status.is_success() && response.text.contains(text);
        text.strip_prefix('!').map_or_else(|| response_contains(text), |text| !response_contains(text))
    }

    /// Restores this state, with or without the audit events that lead to the `last` one.
    async fn restore(&self, last: &Self, audit_log: AuditLog) -> Self {
        let new = self.fork(Some(Revision(1 << 44))).await;
        let run = |restore_point_view: &View<'_>, last: &View<'_>| {
            let pruned = RawAuditEvent::pruned("vo", last);
            let revocations = match audit_log {
                AuditLog::Complete => restore::revocations_since(restore_point_view, last)?,
                AuditLog::Pruned => restore::collect_revocations(restore_point_view, last, [pruned])?,
            };
            let restored = RestoreInfo {
                incarnation: 1,
                tag: woad_identity::restore::IncarnationTag::generate(|bytes| bytes.fill(1)),
                restored_revision: restore_point_view.revision(),
                restore_point_time: restore_point_view.now(),
                backup: "backup-1".into(),
                keeps_sessions: false,
                excluded_authors: Vec::new(),
                operator: Caller::system(),
            };
            let plan = RestorePlan::new(restore_point_view, last, revocations)?;
            for step in plan.steps(restore_point_view, last, &restored)? {
                new.store.run(|tx| step(tx).map(TxDecision::Commit)).unwrap();
            }
            Ok(())
        };
        self.store.with_view(|past| Ok(last.store.with_view(|last| run(past, last)))).unwrap().unwrap();
        new
    }

    async fn list_reverted(&self) -> Vec<Value> {
        self.get("/v1/cluster/reverted-restrictions").await.json()["restrictions"].as_array().unwrap().clone()
    }

    /// Fails if the access of a change has returned in this restored state without being listed.
    async fn assert_reapplied_or_listed(&self, change: &RestrictionCase, context: &str) {
        let reverted = json!(self.list_reverted().await).to_string();
        let is_listed = !change.expected_reverted_text.is_empty() && reverted.contains(change.expected_reverted_text);
        assert!(is_listed || !self.has_access(change).await, "{context}: {change:?} is not in {reverted}");
    }
}

async fn setup_restore_point() -> TestNode {
    let node = TestNode::with_realm().await;
    node.run(SETUP).await;
    node
}

#[test]
fn every_event_that_can_restrict_access_is_tested() {
    let tested: BTreeSet<&str> =
        parse_cases().iter().map(|change| change.event).chain(EVENTS_TESTED_IN_DOMAIN.split_whitespace()).collect();
    let missing: Vec<&str> = restore::restricting_events().filter(|event| !tested.contains(event)).collect();
    assert_eq!(missing, [""; 0]);
}

#[tokio::test]
async fn each_change_that_restricts_access_is_reapplied_or_listed() {
    let restore_point = setup_restore_point().await;
    for change in parse_cases() {
        let last = restore_point.fork(None).await;
        assert!(last.has_access(&change).await, "expected access before {change:?}");
        last.run(change.request).await;
        assert!(!last.has_access(&change).await, "expected no access after {change:?}");
        let events = last.request("GET /audit/search?count=3").await.text;
        assert!(events.contains(&format!("\"{}\"", change.event)), "{change:?}: {events}");

        let new = restore_point.restore(&last, AuditLog::Complete).await;
        new.assert_reapplied_or_listed(&change, "alone").await;
        let reverted = new.list_reverted().await;
        assert_eq!(reverted.is_empty(), change.expected_reverted_text.is_empty(), "{change:?}: {reverted:?}");
    }
}

#[tokio::test]
async fn after_any_sequence_of_changes_no_access_returns_unless_it_is_listed() {
    let restore_point = setup_restore_point().await;
    let cases = parse_cases();
    // No stride divides the number of changes, so each visits all changes in a different order. Some changes then fail,
    // which is a valid sequence too.
    for (stride, length, audit_log) in [
        (1, 100, AuditLog::Complete),
        (7, 100, AuditLog::Pruned),
        (11, 30, AuditLog::Complete),
        (13, 30, AuditLog::Pruned),
        (97, 100, AuditLog::Complete),
    ] {
        assert!(stride == 1 || !cases.len().is_multiple_of(stride), "replace the stride {stride} with another prime");
        let last = restore_point.fork(None).await;
        let sequence: Vec<&RestrictionCase> =
            (0..cases.len().min(length)).map(|index| &cases[index * stride % cases.len()]).collect();
        for change in &sequence {
            last.request(change.request).await;
        }
        let new = restore_point.restore(&last, audit_log).await;
        for change in sequence {
            if !last.has_access(change).await {
                new.assert_reapplied_or_listed(change, &format!("stride {stride}")).await;
            }
        }
    }
}

/// The last state may be lost, so the restore cannot know whether a link was revoked or used up.
#[tokio::test]
async fn restore_ends_every_earlier_invitation_link() {
    const CREATE: &str = r#"POST /invitation-links {"name":"Course","max_uses":5}"#;
    let restore_point = TestNode::with_realm().await;
    restore_point.run(CREATE).await;
    let new = restore_point.restore(&restore_point.fork(None).await, AuditLog::Complete).await;
    new.run(CREATE).await;
    let listed = new.request("GET /invitation-links").await.json();
    assert_eq!(listed["links"][0]["status"], "active");
    assert_eq!(listed["links"][1]["status"], "ended-by-restore");
}

#[tokio::test]
async fn reverted_restrictions_are_listed_in_pages_and_counted_until_they_are_acknowledged() {
    const LIST: &str = "/v1/cluster/reverted-restrictions";
    let restore_point = TestNode::with_realm().await;
    restore_point.run(
        "POST /users {\"user_name\":\"ann\"}\nPOST /groups {\"full_name\":\"a\"}\nPOST /groups {\"full_name\":\"b\"}",
    )
    .await;
    restore_point.run("PUT /groups/name:a/members/name:ann").await;
    let last = restore_point.fork(None).await;
    last.run("DELETE /groups/name:a/members/name:ann\nDELETE /groups/name:b").await;
    let new = restore_point.restore(&last, AuditLog::Complete).await;

    let count_reverted = async || new.get("/v1/cluster").await.json()["reverted_restrictions"].clone();
    assert_eq!(count_reverted().await, 2);
    let next = new.get(&format!("{LIST}?count=1")).await.json()["next"].as_str().unwrap().to_owned();
    let second = &new.get(&format!("{LIST}?after={next}")).await.json()["restrictions"][0];
    assert_eq!([&second["realm"], &second["user_name"], &second["change"]], ["vo", "ann", "removed from a"]);
    for bad in ["after=x", "after=vo/1/x", "count=0"] {
        assert_eq!(new.get(&format!("{LIST}?{bad}")).await.status, 400, "{bad}");
    }
    for acknowledged in [2, 0] {
        assert_eq!(new.post(&format!("{LIST}/acknowledge"), "").await.json()["acknowledged"], acknowledged);
    }
    assert_eq!(count_reverted().await, 0);
    assert!(new.request("GET /audit").await.text.contains("\"realm.restore\""));
}

#[tokio::test]
async fn a_role_keeps_its_extension_until_an_operator_applies_or_drops_the_earlier_end() {
    const END: u64 = 1_800_000_001_000;
    let grant_requests = |end: u64| {
        format!(
            "POST /roles {{\"role\":\"auditor\",\"user\":\"ann\",\"ends_ms\":{end}}}\n\
             POST /application-roles/assignments {{\"role\":\"staff\",\"group\":\"a\",\"ends_ms\":{end}}}"
        )
    };
    let restore_point = TestNode::with_realm().await;
    restore_point.run(
        "POST /users {\"user_name\":\"ann\"}\nPOST /groups {\"full_name\":\"a\"}\nPUT /application-roles?role=staff {}",
    )
    .await;
    restore_point.run(&format!("PUT /groups/name:a/members/name:ann\n{}", grant_requests(END))).await;
    restore_point.run(&format!("POST /roles {{\"role\":\"reader\",\"user\":\"ann\",\"ends_ms\":{END}}}")).await;
    let last = restore_point.fork(None).await;
    last.run(&grant_requests(END + 9_000)).await;

    for (decision, keeps_roles) in [("apply", false), ("drop", true)] {
        let new = restore_point.restore(&last, AuditLog::Complete).await;
        new.store.set_now(raft_store_core::Timestamp(END + 1));
        let held_roles = async || {
            let text = new.request("GET /reports/access?user=ann").await.text;
            ["auditor", "staff", "reader"].map(|role| text.contains(&format!("\"{role}\"")))
        };
        assert_eq!(held_roles().await, [true, true, false], "only extended grants outlast their original end time");
        let first = new.request("GET /held-end-dates?count=1").await.json();
        let second =
            new.request(&format!("GET /held-end-dates?after={}", first["next"].as_str().unwrap())).await.json();
        let first = &first["held"][0];
        let second = &second["held"][0];
        assert_eq!(
            [&first["user_name"], &first["role"], &second["group_name"], &second["role"]],
            ["ann", "auditor", "a", "staff"]
        );
        assert_eq!([&first["end_ms"], &first["extended_ms"]], [END, END + 9_000]);
        assert_eq!(new.request("GET /held-end-dates?after=role-zz").await.status, 400);

        new.run(&format!("POST /held-end-dates/{decision}")).await;
        assert_eq!(held_roles().await, [keeps_roles, keeps_roles, false], "{decision}");
        assert_eq!(new.get("/v1/cluster").await.json()["held_end_dates"], 0);
    }
}

#[tokio::test]
async fn user_with_a_role_keeps_access_no_longer_than_the_last_state_allowed() {
    const END: u64 = 1_800_000_001_000;
    const LATER: u64 = END + 9_000;
    let expiry_requests = |user: &str, end: u64| {
        format!(
            "PUT /groups/name:desk/members/name:{user} {{\"ends_ms\":{end}}}\n\
             PUT /users/name:{user}/end-time {{\"end_time_ms\":{end}}}"
        )
    };
    let restore_point = TestNode::with_realm().await;
    restore_point
        .run("POST /groups {\"full_name\":\"desk\"}\nPOST /roles {\"role\":\"auditor\",\"group\":\"desk\"}")
        .await;
    for user in ["ann", "bob"] {
        restore_point.run(&format!("POST /users {{\"user_name\":\"{user}\"}}\n{}", expiry_requests(user, END))).await;
    }
    let last = restore_point.fork(None).await;
    last.run(&expiry_requests("bob", LATER)).await;

    let new = restore_point.restore(&last, AuditLog::Complete).await;
    let role_and_end_time = async |user: &str| {
        let roles = new.request(&format!("GET /reports/access?user={user}")).await.text;
        let account = new.request(&format!("GET /users/name:{user}")).await.json();
        (roles.contains("\"auditor\""), account["end_time_ms"].as_u64())
    };
    new.store.set_now(raft_store_core::Timestamp(END + 1));
    assert_eq!(
        [role_and_end_time("ann").await, role_and_end_time("bob").await],
        [(false, Some(END)), (true, Some(LATER))]
    );
    let held_dates = new.request("GET /held-end-dates").await.json();
    let held_dates: Vec<_> = held_dates["held"]
        .as_array()
        .unwrap()
        .iter()
        .map(|extension| json!([extension["user_name"], extension["extended_ms"]]))
        .collect();
    assert_eq!(held_dates, [json!(["bob", LATER]), json!(["bob", LATER])]);
    new.run("POST /held-end-dates/apply").await;
    assert_eq!(role_and_end_time("bob").await, (false, Some(END)));
}

#[tokio::test]
async fn a_reapplied_removal_of_a_deleted_user_is_not_listed_as_reverted() {
    let restore_point = TestNode::with_realm().await;
    restore_point.run(r#"POST /users {"user_name":"ann"}"#).await;
    for group in ["desk", "choir"] {
        restore_point
            .run(&format!("POST /groups {{\"full_name\":\"{group}\"}}\nPUT /groups/name:{group}/members/name:ann"))
            .await;
    }
    restore_point.run(r#"POST /roles {"role":"auditor","group":"desk"}"#).await;
    let last = restore_point.fork(None).await;
    last.run("DELETE /groups/name:desk/members/name:ann\nDELETE /groups/name:choir/members/name:ann").await;
    last.run("DELETE /users/name:ann").await;
    let reverted = json!(restore_point.restore(&last, AuditLog::Complete).await.list_reverted().await).to_string();
    assert!(reverted.contains("removed from choir") && !reverted.contains("desk"), "{reverted}");
}

#[tokio::test]
async fn a_denial_that_was_brought_forward_is_listed() {
    let restore_point = setup_restore_point().await;
    restore_point.run("PUT /groups/name:banned/members/name:bob {\"starts_ms\":1900000000000}").await;
    restore_point
        .run(r#"POST /application-roles/assignments {"role":"wiki/muted","user":"ann","starts_ms":1900000000000}"#)
        .await;
    let last = restore_point.fork(None).await;
    last.run("PUT /groups/name:banned/members/name:bob {\"starts_ms\":1850000000000}").await;
    last.run(r#"POST /application-roles/assignments {"role":"wiki/muted","user":"ann"}"#).await;
    let reverted = json!(restore_point.restore(&last, AuditLog::Complete).await.list_reverted().await).to_string();
    for change in ["a longer membership in banned", "granted wiki/muted for longer"] {
        assert!(reverted.contains(change), "{change}: {reverted}");
    }
}

#[tokio::test]
async fn restrictions_are_listed_even_if_the_user_client_or_group_was_deleted_afterwards() {
    let restore_point = setup_restore_point().await;
    restore_point.run("PUT /groups/name:gone/members/name:bob\nPUT /groups/name:staff/members/name:dan").await;
    let last = restore_point.fork(None).await;
    last.run(
        r#"
DELETE /groups/name:staff/members/name:dan
PATCH /users/name:dan {"emails":[{"value":"dan@example.org","primary":true}]}
DELETE /users/name:dan
POST /users/name:ann/linked/remove {"kind":"oidc","issuer":"https://idp.example","subject":"ann-there"}
DELETE /users/name:ann
PATCH /clients/old {"scope":"profile"}
DELETE /clients/old
PATCH /clients/wiki/policies {"files":{"open.cedar":null}}
PUT /application-roles?role=wiki/reader {}
DELETE /clients/wiki
DELETE /groups/name:gone/members/name:bob
DELETE /groups/name:gone
"#,
    )
    .await;
    let reverted = restore_point.restore(&last, AuditLog::Complete).await.list_reverted().await;
    let is_listed = |user: Option<&str>, parts: &[&str]| {
        let mut changes = reverted.iter().filter(|change| change["user_name"].as_str() == user);
        changes.any(|change| parts.iter().all(|part| change["change"].as_str().unwrap().contains(part)))
    };
    for change in ["emails", "removed from staff"] {
        assert!(is_listed(Some("dan"), &["before the deletion", change]), "{reverted:?}");
    }
    assert!(is_listed(None, &["client old: before the deletion", "scope"]), "{reverted:?}");
    for change in ["Cedar policies changed", "role wiki/reader changed"] {
        assert!(is_listed(None, &["client wiki: before the deletion", change]), "{reverted:?}");
    }
    assert!(is_listed(Some("ann"), &["returns without certificates"]), "{reverted:?}");
    assert!(is_listed(Some("bob"), &["removed from gone"]), "{reverted:?}");
}

#[tokio::test]
async fn restriction_undone_by_an_excluded_author_is_listed() {
    // Each case has the event, the setup line that undoes it, and the text that the restore lists.
    let cases = [
        ("group.remove_member", "PUT /groups/name:desk/members/name:ann", "removed from desk"),
        ("user.unlink_identity", "POST /users/name:ann/linked", "certificates, SSH keys or linked accounts changed"),
        ("app_role.define", "PUT /application-roles?role=wiki/reader", "role wiki/reader changed"),
        ("organisation.set", "PUT /organisations?group=cern", "organisation"),
    ];
    let restore_point = setup_restore_point().await;
    for (event, undo, listed) in cases {
        let mut last = restore_point.fork(None).await;
        last.run(parse_cases().iter().find(|change| change.event == event).unwrap().request).await;
        last.uid = 7;
        last.run(SETUP.lines().find(|line| line.starts_with(undo)).unwrap()).await;
        for (author, is_listed) in [("local:7", true), ("local:0", false)] {
            let build_plan = |restore_point_view: &View<'_>, last: &View<'_>| {
                let mut revocations = restore::revocations_since(restore_point_view, last)?;
                revocations.without_author(author).unwrap();
                RestorePlan::new(restore_point_view, last, revocations)
            };
            let reverted = restore_point
                .store
                .with_view(|past| Ok(last.store.with_view(|last| build_plan(past, last))))
                .unwrap()
                .unwrap()
                .reverted_restrictions;
            let line = format!("a left-out author may have undone: {listed}");
            assert_eq!(reverted.iter().any(|one| one.change.contains(&line)), is_listed, "{event}: {reverted:?}");
        }
    }
}
