//! Tests for the validity, rotation and revocation of refresh tokens.

use serde_json::json;

use super::*;
use crate::authentication::session::testing::set_active;
use crate::clients::client::ClientPatch;
use crate::ids::RealmId;
use crate::protocols::oauth::authorize::AuthorizeDecision;
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY, decode_claims, query_parameter};
use crate::testing::{id, root, vo};
use crate::tokens::consent::ConsentDuration;
use crate::tokens::grant::{GrantError, InactiveGrantReason};
use crate::tokens::token::{GrantId, IssueTokenError};
use crate::users::access_blocker::{AccessBlocker, UserBlockedError};
use crate::users::user;

fn count_families(flow: &FlowFixture) -> usize {
    flow.fixture.store.with_view(|view| view.all::<FamiliesOfUser>(&(vo(), ANNA))).unwrap().len()
}

fn validate_token(flow: &FlowFixture, token: &str) -> Result<(), RefreshTokenError> {
    flow.fixture.store.with_view(|view| validate(view, &vo(), token)).unwrap().map(|_| ())
}

/// An action that invalidates a grant, and the reason reported afterwards.
type RevocationCase = (fn(&FlowFixture), InactiveGrantReason);

#[test]
fn a_refresh_replaces_the_token() {
    let flow = FlowFixture::new();
    let first = flow.issue_refresh_token("web");
    assert_eq!(validate_token(&flow, &first), Ok(()));
    let second = flow.refresh("web", &first).unwrap();
    assert_ne!(first, second);
    assert_eq!(
        (validate_token(&flow, &first), validate_token(&flow, &second)),
        (Err(RefreshTokenError::Replaced), Ok(()))
    );
    assert!(!flow.fixture.state_contains(second.as_bytes()), "the token itself is not stored");
    let refreshed = flow.refresh_with("web", &second, None, &[]).unwrap();
    assert_eq!(refreshed.permit.scopes().to_string(), "openid profile offline_access");
    assert_eq!(count_families(&flow), 1);
}

/// The response was lost, and the client retries at another replica.
#[test]
fn confidential_client_gets_the_same_successor_within_the_grace_period() {
    let flow = FlowFixture::new();
    let first = flow.issue_refresh_token("web");
    let second = flow.refresh("web", &first).unwrap();
    let before = flow.fixture.revision();
    flow.fixture.advance_seconds(9);
    assert_eq!(flow.refresh("web", &first).unwrap(), second);
    assert_eq!(flow.fixture.revision(), before, "a retry writes nothing");
    let third = flow.refresh("web", &second).unwrap();
    assert_ne!(third, second);
}

#[test]
fn reuse_after_the_grace_period_revokes_the_family() {
    let flow = FlowFixture::new();
    let first = flow.issue_refresh_token("web");
    let refreshed = flow.refresh_with("web", &first, None, &[]).unwrap();
    let access = flow.issue_access_token(&refreshed.permit);
    flow.fixture.advance_seconds(10);
    assert!(flow.fixture.is_active(&access));
    assert_eq!(flow.refresh("web", &first).unwrap_err(), RefreshGrantError::Reused);
    assert_eq!(flow.last_event(), "refresh.reuse");
    assert_eq!(flow.refresh("web", refreshed.token.reveal()).unwrap_err(), RefreshGrantError::NotFound);
    assert!(!flow.fixture.is_active(&access), "the family's access tokens are revoked too");
    assert_eq!(count_families(&flow), 0);
}

#[test]
fn older_token_revokes_the_family_even_within_the_grace_period() {
    let flow = FlowFixture::new();
    let first = flow.issue_refresh_token("web");
    let second = flow.refresh("web", &first).unwrap();
    let third = flow.refresh("web", &second).unwrap();
    assert_eq!(flow.refresh("web", &first).unwrap_err(), RefreshGrantError::Reused);
    assert_eq!(flow.refresh("web", &third).unwrap_err(), RefreshGrantError::NotFound);
}

#[test]
fn public_client_has_no_grace_period() {
    let flow = FlowFixture::new();
    let first = flow.issue_refresh_token("app");
    let second = flow.refresh("app", &first).unwrap();
    assert_eq!(flow.refresh("app", &first).unwrap_err(), RefreshGrantError::Reused);
    assert_eq!(flow.refresh("app", &second).unwrap_err(), RefreshGrantError::NotFound);
}

#[test]
fn forged_token_cannot_revoke_a_family() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("app");
    let (head, tail) = token.rsplit_once('.').unwrap();
    let before = flow.fixture.revision();
    let forged = format!("{head}.{}", "A".repeat(tail.len()));
    for removed_bytes in 1..=40 {
        assert_eq!(
            flow.refresh("app", &token[..token.len() - removed_bytes]).unwrap_err(),
            RefreshGrantError::NotFound
        );
    }
    for bad in [forged, token.to_lowercase(), format!("{token}{token}"), format!("{token}="), String::new()] {
        assert_eq!(flow.refresh("app", &bad).unwrap_err(), RefreshGrantError::NotFound, "{bad}");
    }
    assert_eq!(flow.refresh("web", &token).unwrap_err(), RefreshGrantError::ClientMismatch);
    assert_eq!(flow.fixture.revision(), before);
    assert!(flow.refresh("app", &token).is_ok());
}

#[test]
fn refresh_without_rotation_writes_nothing() {
    let flow = FlowFixture::new();
    flow.patch_client("web", &ClientPatch { reuse_refresh_token: Some(true), ..ClientPatch::default() });
    let token = flow.issue_refresh_token("web");
    let before = flow.fixture.revision();
    assert_eq!(flow.refresh("web", &token).unwrap(), token);
    assert_eq!(flow.refresh("web", &token).unwrap(), token);
    assert_eq!(flow.fixture.revision(), before);
}

#[test]
fn public_clients_token_is_always_rotated() {
    let flow = FlowFixture::new();
    flow.patch_client("app", &ClientPatch { reuse_refresh_token: Some(true), ..ClientPatch::default() });
    let first = flow.issue_refresh_token("app");
    assert_ne!(flow.refresh("app", &first).unwrap(), first);
}

/// Sites choose the primary group by the order of the scopes.
#[test]
fn grant_of_all_groups_allows_each_group_by_name() {
    let flow = FlowFixture::new();
    let scope = Some("openid offline_access wlcg.groups".into());
    flow.patch_client("web", &ClientPatch { scope, ..ClientPatch::default() });
    let create_family_with = |groups: &str| {
        let query = WEB_QUERY.replace("profile%20offline_access", &format!("offline_access%20{groups}"));
        flow.redeem(&flow.issue_code(&query)).unwrap().refresh_token.unwrap().reveal().to_owned()
    };
    let group_scope = "wlcg.groups:/cms/ALARM";
    let all_groups_token = create_family_with("wlcg.groups");
    let one_group_token = create_family_with(&group_scope.replace(':', "%3A"));
    for (token, requested) in [(&one_group_token, "wlcg.groups:/cms"), (&one_group_token, "wlcg.groups")] {
        let error = flow.refresh_with("web", token, Some(requested), &[]).unwrap_err();
        assert!(matches!(error, RefreshGrantError::ScopeNotGranted(_)), "{requested}: {error}");
    }
    flow.patch_client("web", &ClientPatch { reuse_refresh_token: Some(true), ..ClientPatch::default() });
    for (token, requested) in [
        (&all_groups_token, group_scope),
        (&all_groups_token, "wlcg.groups:/cms wlcg.groups"),
        (&all_groups_token, "wlcg.groups"),
        (&one_group_token, group_scope),
    ] {
        assert_eq!(
            flow.refresh_with("web", token, Some(requested), &[]).unwrap().permit.scopes().to_string(),
            requested
        );
    }
}

/// INDIGO IAM's dashboard requests the same scopes for every user.
#[test]
fn user_without_a_provisioning_role_gets_the_self_service_scope() {
    let flow = FlowFixture::new();
    let scope = Some("openid offline_access scim:read scim:write".into());
    flow.patch_client("web", &ClientPatch { scope, ..ClientPatch::default() });
    let query = WEB_QUERY.replace("profile%20offline_access", "offline_access%20scim%3Aread%20scim%3Awrite");
    let AuthorizeDecision::Consent(prompt) = flow.evaluate(&query) else { panic!("expected a consent prompt") };
    assert_eq!(prompt.scopes.to_string(), "openid offline_access iam:self.write");
    let url = flow.approve(&query, Some((&prompt.scopes.to_string(), ConsentDuration::Once))).unwrap();
    let token = flow.redeem(&query_parameter(&url, "code").unwrap()).unwrap().refresh_token.unwrap();
    let refreshed = flow.refresh_with("web", token.reveal(), Some("openid scim:write"), &[]).unwrap();
    assert_eq!(refreshed.permit.scopes().to_string(), "openid iam:self.write");
    let error = flow.refresh_with("web", refreshed.token.reveal(), Some("openid scim:read"), &[]).unwrap_err();
    assert!(matches!(error, RefreshGrantError::ScopeNotGranted(_)), "{error}");
}

#[test]
fn refresh_can_revoke_earlier_access_tokens() {
    for keeps in [true, false] {
        let flow = FlowFixture::new();
        let patch = ClientPatch {
            reuse_refresh_token: Some(keeps),
            clear_access_tokens_on_refresh: Some(true),
            ..ClientPatch::default()
        };
        flow.patch_client("web", &patch);
        let redeemed = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
        let first = flow.issue_access_token(&redeemed.permit);
        let refreshed = flow.refresh_with("web", redeemed.refresh_token.unwrap().reveal(), None, &[]).unwrap();
        let second = flow.issue_access_token(&refreshed.permit);
        assert!(!flow.fixture.is_active(&first) && flow.fixture.is_active(&second));
        let again = flow.refresh("web", refreshed.token.reveal());
        assert!(again.is_ok(), "the family stays valid");
    }
}

#[test]
fn family_expires_even_if_it_is_in_use() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("web");
    flow.fixture.advance_seconds(2_592_000 - 1);
    let token = flow.refresh("web", &token).unwrap();
    flow.fixture.advance_seconds(1);
    assert_eq!(flow.refresh("web", &token).unwrap_err(), RefreshGrantError::NotFound);

    flow.patch_client("web", &ClientPatch { refresh_token_validity_seconds: Some(60), ..ClientPatch::default() });
    flow.sign_in(ANNA);
    let token = flow.issue_refresh_token("web");
    flow.fixture.advance_seconds(60);
    assert_eq!(validate_token(&flow, &token), Err(RefreshTokenError::NotFound));
}

#[test]
fn scope_and_audience_are_narrowed_and_never_widened() {
    let flow = FlowFixture::new();
    let query = format!("{WEB_QUERY}&resource=https%3A%2F%2Fa.example&resource=https%3A%2F%2Fb.example")
        .replace("profile", "storage.read:/data");
    let token = flow.redeem(&flow.issue_code(&query)).unwrap().refresh_token.unwrap().reveal().to_owned();
    let refreshed_scopes = |requested| {
        flow.refresh_with("web", &token, Some(requested), &[]).map(|response| response.permit.scopes().to_string())
    };
    // The client keeps its token, so that all cases below can use the same one.
    flow.patch_client("web", &ClientPatch { reuse_refresh_token: Some(true), ..ClientPatch::default() });
    assert_eq!(refreshed_scopes("openid").unwrap(), "openid");
    assert_eq!(refreshed_scopes("storage.read:/data/x openid").unwrap(), "storage.read:/data/x openid");
    for wider in ["profile", "openid email", "storage.read:/", "storage.read:/data2", "storage.read:/data/../x"] {
        assert!(matches!(refreshed_scopes(wider), Err(RefreshGrantError::ScopeNotGranted(_))), "{wider}");
    }
    assert_eq!(refreshed_scopes("").unwrap(), "openid storage.read:/data offline_access");

    let refreshed_audience = |requested: &[&str]| {
        let response = flow.refresh_with("web", &token, None, requested)?;
        Ok::<_, RefreshGrantError>(decode_claims(&flow.issue_access_token(&response.permit))["aud"].clone())
    };
    assert_eq!(refreshed_audience(&["https://a.example"]).unwrap(), json!("https://a.example"));
    assert_eq!(
        refreshed_audience(&[]).unwrap(),
        json!(["https://a.example", "https://b.example"]),
        "the family keeps its original audience"
    );
    assert_eq!(refreshed_audience(&["https://c.example"]).unwrap_err(), GrantError::AudienceNotGranted.into());
}

#[test]
fn scope_removed_from_the_client_is_not_refreshed() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("web");
    flow.patch_client("web", &ClientPatch { scope: Some("openid offline_access".into()), ..ClientPatch::default() });
    let refreshed = flow.refresh_with("web", &token, None, &[]).unwrap();
    assert_eq!(refreshed.permit.scopes().to_string(), "openid offline_access");
    flow.patch_client("web", &ClientPatch { scope: Some("email".into()), ..ClientPatch::default() });
    let error = flow.refresh("web", refreshed.token.reveal()).unwrap_err();
    assert_eq!(error, RefreshGrantError::NoScope, "an empty set of scopes is rejected");
}

#[test]
fn client_without_the_grant_type_cannot_refresh() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("web");
    let only_codes = Some(vec!["authorization_code".to_owned()]);
    flow.patch_client("web", &ClientPatch { grant_types: only_codes, ..ClientPatch::default() });
    let error = flow.refresh("web", &token).unwrap_err();
    assert!(
        matches!(error, RefreshGrantError::Grant(GrantError::Issue(IssueTokenError::GrantTypeNotAllowed(_)))),
        "{error}"
    );
}

#[test]
fn family_is_invalid_once_its_grant_is() {
    let cases: [RevocationCase; 4] = [
        (
            |flow| set_active(&flow.fixture, ANNA, false),
            UserBlockedError { user_name: "anna".into(), blocker: AccessBlocker::Suspended }.into(),
        ),
        (
            |flow| {
                set_active(&flow.fixture, ANNA, false);
                set_active(&flow.fixture, ANNA, true);
            },
            InactiveGrantReason::UserRevoked,
        ),
        (
            |flow| flow.fixture.transact(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap(),
            InactiveGrantReason::UserNotFound,
        ),
        (|flow| flow.revoke_consent("web"), InactiveGrantReason::ConsentRevoked),
    ];
    for (kill, reason) in cases {
        let flow = FlowFixture::new();
        let first = flow.issue_refresh_token("web");
        let second = flow.refresh("web", &first).unwrap();
        kill(&flow);
        assert_eq!(validate_token(&flow, &second), Err(RefreshTokenError::GrantInactive(reason.clone())));
        assert_eq!(flow.refresh("web", &second).unwrap_err(), GrantError::Inactive(reason).into());
    }
}

#[test]
fn family_created_after_a_revocation_is_valid() {
    let flow = FlowFixture::new();
    let first = flow.issue_refresh_token("web");
    flow.revoke_consent("web");
    let second = flow.issue_refresh_token("web");
    assert!(flow.refresh("web", &first).is_err());
    let second = flow.refresh("web", &second).unwrap();
    assert!(flow.refresh("web", &second).is_ok(), "a rotation does not change the family's age");
}

#[test]
fn revocation_covers_the_family_and_its_access_tokens() {
    let flow = FlowFixture::new();
    let redeemed = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
    let access = flow.issue_access_token(&redeemed.permit);
    let token = redeemed.refresh_token.unwrap();
    let revoke = |client, realm: &RealmId, token: &str| {
        flow.fixture.store.run(|tx| super::revoke(tx, realm, &id(client), token, &root())).unwrap()
    };
    assert_eq!(revoke("other", &vo(), token.reveal()), RefreshRevocationOutcome::ClientMismatch);
    assert_eq!(revoke("web", &vo(), "wr1.x.y"), RefreshRevocationOutcome::Unknown);
    assert!(flow.fixture.is_active(&access));
    assert_eq!(revoke("web", &vo(), token.reveal()), RefreshRevocationOutcome::Revoked);
    assert_eq!(flow.last_event(), "refresh.revoke");
    assert!(!flow.fixture.is_active(&access));
    assert_eq!(flow.refresh("web", token.reveal()).unwrap_err(), RefreshGrantError::NotFound);
    assert_eq!(revoke("web", &vo(), token.reveal()), RefreshRevocationOutcome::Unknown);
}

#[test]
fn oldest_family_is_evicted_at_the_limit() {
    let flow = FlowFixture::new();
    let oldest = flow.issue_refresh_token("web");
    let record =
        flow.fixture.store.with_view(|view| validate(view, &vo(), &oldest)).unwrap().unwrap().family.row.grant.unwrap();
    let realm = flow.fixture.realm();
    let client = flow.authenticate_client("web");
    flow.fixture.advance_seconds(1);
    let seed_family = |n: u8| {
        let grant = GrantId([n; 16]);
        flow.fixture.commit(|tx| {
            create_family(tx, &realm, &client, grant, record.clone(), &[n; 32]).unwrap();
        });
    };
    for n in 0..u8::try_from(MAX_FAMILIES_PER_CLIENT).unwrap() - 1 {
        seed_family(100 + n);
    }
    assert_eq!(validate_token(&flow, &oldest), Ok(()));
    let newest = flow.issue_refresh_token("app");
    assert_eq!(
        (validate_token(&flow, &oldest), validate_token(&flow, &newest)),
        (Ok(()), Ok(())),
        "another client's family is not counted"
    );
    seed_family(99);
    assert_eq!(count_families(&flow), MAX_FAMILIES_PER_CLIENT + 1);
    assert_eq!(validate_token(&flow, &oldest), Err(RefreshTokenError::NotFound));
}

/// Whichever commits first, the other conflicts and is evaluated again on the new state.
#[test]
fn concurrent_refreshes_conflict() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("app");
    let realm = flow.fixture.realm();
    let client = flow.authenticate_client("app");
    let audience = crate::tokens::audience::Audience::default();
    let presented =
        PresentedRefresh { token: &token, scopes: None, audience: &audience, expires_in: None, seed: &[5; 32] };
    let redeem_token = |tx: &mut raft_store_core::Tx<'_>| redeem(tx, &realm, &client, &presented, &root());
    assert!(flow.fixture.has_conflict(redeem_token, redeem_token));
    let suspend = |tx: &mut raft_store_core::Tx<'_>| user::suspend(tx, &vo(), ANNA, &root());
    assert!(flow.fixture.has_conflict(suspend, redeem_token), "a suspension conflicts with a refresh");
}

#[test]
fn families_of_a_deleted_user_are_purged() {
    let flow = FlowFixture::new();
    flow.issue_refresh_token("web");
    flow.issue_refresh_token("app");
    let purge_batch =
        |limit| flow.fixture.store.run(|tx| purge(tx, &vo(), ANNA, limit).map(raft_store_core::TxDecision::Commit));
    assert_eq!((purge_batch(1).unwrap(), purge_batch(5).unwrap(), purge_batch(5).unwrap()), (1, 1, 0));
}
