//! Tests for the later restrictions that an extract warns about.

use raft_store_core::View;
use woad_identity::restore::{self, LaterRestriction, RestorePlan};

use super::setup_restore_point;
use crate::testing::TestNode;

fn later_restrictions(
    restore_point: &TestNode,
    last: &TestNode,
    excluded_author: Option<&str>,
) -> Vec<LaterRestriction> {
    let list_restrictions = |restore_point_view: &View<'_>, last: &View<'_>| {
        let mut revocations = restore::revocations_since(restore_point_view, last)?;
        if let Some(author) = excluded_author {
            revocations.without_author(author).unwrap();
        }
        restore::later_restrictions(restore_point_view, &RestorePlan::new(restore_point_view, last, revocations)?)
    };
    restore_point
        .store
        .with_view(|past| Ok(last.store.with_view(|last| list_restrictions(past, last))))
        .unwrap()
        .unwrap()
}

/// Returns the restrictions that are not reapplied, as `group: change`. Each must concern a membership.
async fn membership_warnings(restore_point: &TestNode, last: &TestNode, excluded_author: Option<&str>) -> Vec<String> {
    let mut lines = Vec::new();
    for entry in later_restrictions(restore_point, last, excluded_author).into_iter().filter(|entry| !entry.reapplied) {
        let group = restore_point.request(&format!("GET /groups/{}", entry.group.unwrap())).await.json();
        lines.push(format!("{}: {}", group["full_name"].as_str().unwrap(), entry.change));
    }
    lines.sort();
    lines
}

#[tokio::test]
async fn removal_undone_by_an_excluded_author_is_listed() {
    let restore_point = setup_restore_point().await;
    let mut last = restore_point.fork(None).await;
    last.run("DELETE /groups/name:staff/members/name:ann").await;
    last.uid = 7;
    last.run("PUT /groups/name:staff/members/name:ann").await;
    let warnings = membership_warnings(&restore_point, &last, Some("local:7")).await;
    assert_eq!(warnings, ["staff: a left-out author may have undone: removed from staff"]);
}

#[tokio::test]
async fn a_removal_before_a_deletion_concerns_only_that_group_and_its_subgroups() {
    let restore_point = setup_restore_point().await;
    restore_point.run(r#"POST /groups {"full_name":"staff/night"}"#).await;
    restore_point.run("PUT /groups/name:staff%2Fnight/members/name:ann").await;
    let last = restore_point.fork(None).await;
    last.run("DELETE /groups/name:staff/members/name:ann\nDELETE /users/name:ann").await;
    let warnings = membership_warnings(&restore_point, &last, None).await;
    let expected = ["staff/night", "staff"].map(|group| format!("{group}: before the deletion: removed from staff"));
    assert_eq!(warnings, expected);
}

#[tokio::test]
async fn the_identities_that_a_deleted_user_loses_are_listed_only_as_applied() {
    let restore_point = setup_restore_point().await;
    let identity = r#"{"kind":"oidc","issuer":"https://idp.example","subject":"ann-there"}"#;
    for relink in [String::new(), format!("POST /users/name:ann/linked {identity}\n")] {
        let last = restore_point.fork(None).await;
        last.run(&format!("POST /users/name:ann/linked/remove {identity}\n{relink}DELETE /users/name:ann")).await;
        let restrictions = later_restrictions(&restore_point, &last, None);
        assert!(
            restrictions.iter().any(|entry| entry.change.starts_with("returns without certificates")),
            "{restrictions:?}"
        );
        assert!(restrictions.iter().all(|entry| entry.reapplied), "{restrictions:?}");
    }
}
