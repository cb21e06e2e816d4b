//! The later restrictions about which an extract warns.

use raft_store_core::{Read as _, View};
use woad_identity::group::Groups;
use woad_identity::restore::{self, RestorePlan};
use woad_identity::{GroupId, RealmId};

use super::restore_point;

/// The restrictions that are not repeated, as `group: change`; the group is `-` for a change of the user's record.
fn warnings(past: &View<'_>, last: &View<'_>, left_out: Option<&str>) -> Vec<String> {
    let mut withdrawals = restore::withdrawals_since(past, last).unwrap();
    if let Some(author) = left_out {
        withdrawals.without_author(author).unwrap();
    }
    let plan = RestorePlan::new(past, last, withdrawals).unwrap();
    let format = |entry: restore::LaterRestriction| {
        let realm = RealmId::parse(&entry.realm).unwrap();
        let group = entry.group.and_then(|id| past.get::<Groups>(&(realm, GroupId::parse(&id).unwrap())).unwrap());
        format!("{}: {}", group.as_ref().map_or("-", |group| group.row.name.as_str()), entry.change)
    };
    let entries = restore::later_restrictions(past, &plan).unwrap();
    let mut lines: Vec<String> = entries.into_iter().filter(|entry| !entry.repeated).map(format).collect();
    lines.sort();
    lines
}

#[tokio::test]
async fn a_removal_that_a_left_out_author_undid_is_listed() {
    let past = restore_point().await;
    let mut last = past.fork(None).await;
    last.run("DELETE /groups/name:staff/members/name:ann").await;
    last.uid = 7;
    last.run("PUT /groups/name:staff/members/name:ann").await;
    let found = past.store.look(|past| Ok(last.store.look(|last| Ok(warnings(past, last, Some("local:7"))))));
    assert_eq!(found.unwrap().unwrap(), ["staff: a left-out author may have undone: removed from staff"]);
}

#[tokio::test]
async fn a_removal_before_a_deletion_concerns_only_that_group_and_its_subgroups() {
    let past = restore_point().await;
    past.run(r#"POST /groups {"full_name":"staff/night"}"#).await;
    past.run("PUT /groups/name:staff%2Fnight/members/name:ann").await;
    let last = past.fork(None).await;
    last.run("DELETE /groups/name:staff/members/name:ann\nDELETE /users/name:ann").await;
    let found = past.store.look(|past| Ok(last.store.look(|last| Ok(warnings(past, last, None)))));
    let expected = ["night", "staff"].map(|group| format!("{group}: before the deletion: removed from staff"));
    assert_eq!(found.unwrap().unwrap(), expected);
}

#[tokio::test]
async fn the_identities_that_a_deleted_user_loses_are_listed_only_as_applied() {
    let past = restore_point().await;
    let last = past.fork(None).await;
    let identity = r#"{"kind":"oidc","issuer":"https://idp.example","subject":"ann-there"}"#;
    last.run(&format!("POST /users/name:ann/linked/remove {identity}\nDELETE /users/name:ann")).await;
    let entries = |past: &View<'_>, last: &View<'_>| {
        restore::later_restrictions(past, &RestorePlan::new(past, last, restore::withdrawals_since(past, last)?)?)
    };
    let found = past.store.look(|past| Ok(last.store.look(|last| entries(past, last)))).unwrap().unwrap();
    assert!(found.iter().any(|entry| entry.change.starts_with("returns without certificates")), "{found:?}");
    assert!(found.iter().all(|entry| entry.repeated), "{found:?}");
}
