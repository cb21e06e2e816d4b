//! Tests for `wlcg.capabilityset`, which requests a group's scopes by the group's name.

use raft_store_core::TxDecision;

use super::scene::{Scene, gid, list, uid};
use super::{GrantId, IssueRefused};
use crate::audience::Audience;
use crate::grant::Grant;
use crate::policy::{Matching, Rule, Selector};
use crate::refresh::{self, PresentedRefresh};
use crate::scope::ScopeRefused;
use crate::testing::root;

const SET: &str = "wlcg.capabilityset:/cms/uscms";

fn scene() -> Scene {
    let scene = Scene::plain(
        "wlcg.capabilityset offline_access storage.read:/ storage.modify:/us/tmp compute.create scim:read",
    );
    let group = Selector::Group(gid(2));
    scene.policy(Rule::Permit, Matching::Path, group, Some(&["storage.read:/us", "storage.modify:/us"])).unwrap();
    scene
        .policy(Rule::Permit, Matching::Equal, group, Some(&["compute.create", "compute.cancel", "scim:read"]))
        .unwrap();
    scene.policy(Rule::Permit, Matching::Path, Selector::Group(gid(3)), Some(&["storage.read:/alarm"])).unwrap();
    scene
}

#[test]
fn a_set_brings_what_the_groups_policies_permit_as_far_as_client_and_person_may_have_it() {
    let scene = scene();
    let given = || scene.explain("app", 1, SET).outcome.map(|scopes| scopes.to_string());
    assert_eq!(given().unwrap(), format!("{SET} storage.read:/us compute.create storage.modify:/us/tmp"));
    scene.policy(Rule::Deny, Matching::Equal, Selector::Account(uid(1)), Some(&["compute.create"])).unwrap();
    assert_eq!(given().unwrap(), format!("{SET} storage.read:/us storage.modify:/us/tmp"));
    scene.app("other", "storage.read:/");
    assert!(matches!(scene.explain("other", 1, SET).outcome, Err(IssueRefused::Scope(ScopeRefused::NotAllowed(_)))));
    scene.leave(1, 2);
    assert!(matches!(given(), Err(IssueRefused::Scope(ScopeRefused::NotMember(_)))));
}

#[test]
fn a_refresh_that_names_the_set_gets_no_more_than_was_granted() {
    let scene = scene();
    let scope =
        scene.explain("app", 1, &format!("offline_access storage.read:/alarm {SET}")).outcome.unwrap().to_string();
    let (realm, app, born_revision) = (scene.realm(), scene.login("app").unwrap(), scene.revision().0);
    let held = Grant { client_id: "app".into(), user: uid(1).0.to_vec(), scope, born_revision, ..Grant::default() };
    let token = scene
        .store
        .run(|tx| refresh::begin(tx, &realm, &app, GrantId([9; 16]), held.clone(), &[5; 32]).map(TxDecision::Commit))
        .unwrap();
    scene.policy(Rule::Permit, Matching::Path, Selector::Group(gid(2)), Some(&["storage.read:/later"])).unwrap();
    let (scopes, audience) = (list(SET), Audience::default());
    let presented = PresentedRefresh {
        token: token.reveal(),
        scopes: Some(&scopes),
        audience: &audience,
        expires_in: None,
        seed: &[6; 32],
    };
    let refreshed = scene.decided(|tx| refresh::redeem(tx, &realm, &app, &presented, &root())).unwrap();
    assert_eq!(
        refreshed.permit.scopes().to_string(),
        format!("{SET} storage.read:/us compute.create storage.modify:/us/tmp")
    );
}
