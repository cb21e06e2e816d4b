//! Tests of privileges under an MFA rule, and of operations that need a recent sign-in.

use std::sync::Arc;

use raft_store_core::{ClusterLevel, PermissionDenial, StoreError};
use woad_test_authenticator::PasskeyAlgorithm;

use super::{Caller, Permission, authorize, check_permissions, has_recent_login};
use crate::authentication::factor::testing::{enrol_app, enrol_passkey, require_mfa, sign_challenge, sign_in};
use crate::authentication::factor::{self, ChangeFactorError};
use crate::authentication::signin::testing::expect_signed_in;
use crate::clients::client::{ClientPatch, ClientSecret, registration};
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, WEB_QUERY};
use crate::testing::{START, id, root, vo};
use crate::tokens::token;
use crate::users::admin_role::{self, Role, RoleHolder};

const STEP_UP: Result<(), StoreError> = Err(StoreError::Denied(PermissionDenial::StepUpRequired));

fn session_caller(flow: &FlowFixture) -> Caller {
    Caller::session(&flow.fixture.store.with_view(|view| Ok(flow.load_session(view))).unwrap().unwrap(), None, "r")
}

fn token_caller(flow: &FlowFixture, scope: &str) -> Caller {
    let all_scopes = "openid offline_access iam:self.write iam:admin.write iam:admin.read";
    flow.patch_client("web", &ClientPatch { scope: Some(all_scopes.into()), ..ClientPatch::default() });
    let text =
        flow.issue_access_token(&flow.redeem(&flow.issue_code(&WEB_QUERY.replace("profile", scope))).unwrap().permit);
    let realm = flow.fixture.realm();
    let token =
        flow.fixture.store.with_view(|view| token::verify(view, &realm, &flow.fixture.keys, &text)).unwrap().unwrap();
    Caller::token(&vo(), Arc::new(token), None, "r")
}

fn check(flow: &FlowFixture, caller: &Caller, permission: Permission) -> Result<(), StoreError> {
    flow.fixture.store.with_view(|view| authorize(view, &vo(), caller, permission).map(drop))
}

#[test]
fn a_role_under_an_mfa_rule_applies_only_after_a_second_factor() {
    let flow = FlowFixture::new();
    for user in [ANNA, BEN] {
        flow.fixture
            .transact(|tx| admin_role::grant(tx, &vo(), Role::Administrator, RoleHolder::User(user), None, &root()))
            .unwrap();
    }
    enrol_app(&flow.fixture, BEN, None);
    let create_callers =
        || [session_caller(&flow), token_caller(&flow, "iam:admin.write"), token_caller(&flow, "iam:admin.read")];
    let weak = create_callers();
    assert!(weak.iter().all(|caller| check(&flow, caller, Permission::ReadRealm).is_ok()));
    require_mfa(&flow.fixture, "administrators", "").unwrap();
    for caller in &weak {
        assert_eq!(check(&flow, caller, Permission::ReadRealm), STEP_UP);
        let permissions = [Permission::ReadRealm, Permission::ReadUser(BEN), Permission::ReadUser(ANNA)];
        assert_eq!(
            flow.fixture.store.with_view(|view| check_permissions(view, &vo(), caller, &permissions)).unwrap(),
            [false, false, true]
        );
    }
    assert_eq!(check(&flow, &weak[1], Permission::ResetFactors(ANNA)), STEP_UP);
    flow.fixture.store.set_level(ClusterLevel::RELEASE_0_3);
    assert_eq!(check(&flow, &weak[2], Permission::ReadRealm), Ok(()), "a node of release 0.3 may have omitted `amr`");
    flow.fixture.store.set_level(ClusterLevel::RELEASE_0_4);

    let mut passkey = enrol_passkey(&flow.fixture, ANNA, PasskeyAlgorithm::Es256);
    flow.session.set(
        *expect_signed_in(sign_in(&flow.fixture, &sign_challenge(&flow.fixture, &mut passkey)).unwrap()).session.hash(),
    );
    assert!(create_callers().iter().all(|caller| check(&flow, caller, Permission::ReadRealm).is_ok()));
}

#[test]
fn the_owner_of_an_administrative_client_is_a_privileged_user() {
    let flow = FlowFixture::new();
    require_mfa(&flow.fixture, "roles", "").unwrap();
    let anna = session_caller(&flow);
    let secret = ClientSecret::from_random(&[9; 64]);
    for (name, scope, expected) in [("sync", "iam:admin.write", STEP_UP), ("jobs", "storage.read:/", Ok(()))] {
        flow.fixture.add_client(name, scope, ClientPatch::default());
        flow.fixture.transact(|tx| registration::add_owner(tx, &vo(), &id(name), ANNA, &root())).unwrap();
        let renewed = flow.fixture.store.run(|tx| registration::renew_secret(tx, &vo(), &id(name), &secret, &anna));
        assert_eq!(renewed.map(|result| drop(result.unwrap())), expected, "{name}");
    }
}

#[test]
fn a_token_adds_a_first_factor_only_soon_after_the_sign_in() {
    let flow = FlowFixture::new();
    let realm = flow.fixture.realm();
    let caller = token_caller(&flow, "iam:self.write");
    assert_eq!(flow.fixture.store.with_view(|view| has_recent_login(view, &vo(), &caller)), Ok(true));
    flow.fixture.store.set_now(START.plus_ms(16 * 60_000));
    assert_eq!(
        flow.fixture.transact(|tx| factor::enable_app(tx, &realm, "000000", &caller)),
        Err(ChangeFactorError::ReauthenticationRequired)
    );
}

#[test]
fn an_old_session_cannot_add_an_ssh_key() {
    use crate::users::user::{NewSshKey, Provenance, SshPublicKey, add_ssh_key};
    let key = SshPublicKey::parse("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f")
        .unwrap();
    let new = NewSshKey { key, label: "laptop".into(), primary: false };
    for (minutes, expected) in
        [(29, Ok(true)), (31, Err(StoreError::Denied(PermissionDenial::MissingPermission("a recent sign-in"))))]
    {
        let flow = FlowFixture::new();
        let anna = session_caller(&flow);
        let realm = flow.fixture.realm();
        flow.fixture.store.set_now(START.plus_ms(20 * 60_000));
        flow.fixture
            .transact(|tx| crate::authentication::session::touch(tx, &realm, anna.session_hash().unwrap()))
            .unwrap();
        flow.fixture.store.set_now(START.plus_ms(minutes * 60_000));
        let added = flow.fixture.store.run(|tx| add_ssh_key(tx, &vo(), ANNA, &new, Provenance::SelfService, &anna));
        assert_eq!(added.map(|result| result.is_ok()), expected);
    }
}
