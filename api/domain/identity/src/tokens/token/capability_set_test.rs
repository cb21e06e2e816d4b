//! Tests for `wlcg.capabilityset`, which requests a group's scopes by the group's name.

use raft_store_core::TxDecision;

use super::testing::{TokenFixture, gid, scope_list, uid};
use super::{GrantId, IssueTokenError};
use crate::protocols::oauth::refresh::{self, PresentedRefresh};
use crate::testing::root;
use crate::tokens::audience::Audience;
use crate::tokens::grant::Grant;
use crate::tokens::scope::ScopeRequestError;
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule, UserSelector};

const SET: &str = "wlcg.capabilityset:/cms/uscms";

fn setup() -> TokenFixture {
    let fixture = TokenFixture::with_default_realm(
        "wlcg.capabilityset offline_access storage.read:/ storage.modify:/us/tmp compute.create scim:read",
    );
    let group = UserSelector::Group(gid(2));
    fixture
        .add_policy(PolicyRule::Permit, MatchingPolicy::Path, group, Some(&["storage.read:/us", "storage.modify:/us"]))
        .unwrap();
    fixture
        .add_policy(
            PolicyRule::Permit,
            MatchingPolicy::Equal,
            group,
            Some(&["compute.create", "compute.cancel", "scim:read"]),
        )
        .unwrap();
    fixture
        .add_policy(
            PolicyRule::Permit,
            MatchingPolicy::Path,
            UserSelector::Group(gid(3)),
            Some(&["storage.read:/alarm"]),
        )
        .unwrap();
    fixture
}

#[test]
fn set_expands_to_the_groups_scopes_that_client_and_user_may_have() {
    let fixture = setup();
    let granted_scopes = || fixture.explain("app", 1, SET).outcome.map(|scopes| scopes.to_string());
    assert_eq!(granted_scopes().unwrap(), format!("{SET} storage.read:/us compute.create storage.modify:/us/tmp"));
    fixture
        .add_policy(PolicyRule::Deny, MatchingPolicy::Equal, UserSelector::Account(uid(1)), Some(&["compute.create"]))
        .unwrap();
    assert_eq!(granted_scopes().unwrap(), format!("{SET} storage.read:/us storage.modify:/us/tmp"));
    fixture.add_interactive_client("other", "storage.read:/");
    assert!(matches!(
        fixture.explain("other", 1, SET).outcome,
        Err(IssueTokenError::Scope(ScopeRequestError::NotAllowed(_)))
    ));
    fixture.remove_member(1, 2);
    assert!(matches!(granted_scopes(), Err(IssueTokenError::Scope(ScopeRequestError::NotMember(_)))));
}

#[test]
fn refresh_with_the_set_gets_no_more_than_was_granted() {
    let fixture = setup();
    let scope =
        fixture.explain("app", 1, &format!("offline_access storage.read:/alarm {SET}")).outcome.unwrap().to_string();
    let realm = fixture.realm();
    let app = fixture.authenticate_with_secret("app").unwrap();
    let created_revision = fixture.revision().0;
    let stored_grant =
        Grant { client_id: "app".into(), user: uid(1).0.to_vec(), scope, created_revision, ..Grant::default() };
    let token = fixture
        .store
        .run(|tx| {
            refresh::create_family(tx, &realm, &app, GrantId([9; 16]), stored_grant.clone(), &[5; 32])
                .map(TxDecision::Commit)
        })
        .unwrap();
    fixture
        .add_policy(
            PolicyRule::Permit,
            MatchingPolicy::Path,
            UserSelector::Group(gid(2)),
            Some(&["storage.read:/later"]),
        )
        .unwrap();
    let scopes = scope_list(SET);
    let audience = Audience::default();
    let presented = PresentedRefresh {
        token: token.reveal(),
        scopes: Some(&scopes),
        audience: &audience,
        expires_in: None,
        seed: &[6; 32],
    };
    let refreshed = fixture.transact(|tx| refresh::redeem(tx, &realm, &app, &presented, &root())).unwrap();
    assert_eq!(
        refreshed.permit.scopes().to_string(),
        format!("{SET} storage.read:/us compute.create storage.modify:/us/tmp")
    );
}
