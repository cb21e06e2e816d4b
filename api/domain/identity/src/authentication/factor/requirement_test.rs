//! Tests who must have a second factor, and what continues to work without one.

use woad_test_authenticator::PasskeyAlgorithm;

use super::testing::{enrol_app, enrol_passkey, require_mfa, sign_challenge, sign_in};
use super::*;
use crate::authentication::signin::testing::expect_signed_in;
use crate::clients::client::ClientPatch;
use crate::ids::{GroupId, UserId};
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, WEB_QUERY};
use crate::protocols::oauth::authorize::{AuthorizeDecision, AuthorizeError};
use crate::protocols::oauth::device::UserCodeError;
use crate::protocols::oauth::device::testing::DeviceFixture;
use crate::realms::realm::UpdateRealmError;
use crate::testing::{TestRealm, root, vo};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::group::{self, GroupPatch, NewGroup};
use crate::users::user::{self, Provenance, UserPatch};

const MFA: &str = "https://refeds.org/profile/mfa";
const PASSWORD: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport";
const CMS: GroupId = GroupId([1; 16]);

fn needs_factor(fixture: &TestRealm, id: UserId) -> bool {
    let realm = fixture.realm();
    fixture.store.with_view(|view| is_required(view, &realm.row, &user::get(view, &vo(), id)?.unwrap())).unwrap()
}

fn create_group(fixture: &TestRealm) {
    let group = NewGroup { id: CMS, name: "cms".into(), ..NewGroup::default() };
    fixture.transact(|tx| group::create(tx, &vo(), &group, &root())).unwrap();
}

fn grant(fixture: &TestRealm, role: Role, id: UserId) {
    fixture.transact(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(id), None, &root())).unwrap();
}

fn require_factor_for_client(flow: &FlowFixture) {
    flow.patch_client("web", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
}

/// Signs Anna in again, with a passkey.
fn sign_in_with_passkey(flow: &FlowFixture) {
    let mut passkey = enrol_passkey(&flow.fixture, ANNA, PasskeyAlgorithm::Es256);
    flow.session.set(
        *expect_signed_in(sign_in(&flow.fixture, &sign_challenge(&flow.fixture, &mut passkey)).unwrap()).session.hash(),
    );
}

#[test]
fn each_requirement_applies_to_the_right_users() {
    let table = [
        (None, [false, false, false, true]),
        (Some(Role::Manager(CMS)), [false, false, true, true]),
        (Some(Role::Auditor), [false, false, true, true]),
        (Some(Role::UserAdministrator), [false, true, true, true]),
        (Some(Role::ClientAdministrator), [false, true, true, true]),
    ];
    for (role, expected) in table {
        let fixture = FlowFixture::new().fixture;
        create_group(&fixture);
        if let Some(role) = role {
            grant(&fixture, role, ANNA);
        }
        let outcomes = ["nobody", "administrators", "roles", "everybody"].map(|setting| {
            require_mfa(&fixture, setting, "").unwrap();
            needs_factor(&fixture, ANNA)
        });
        assert_eq!(outcomes, expected, "{role:?}");
        let realm = fixture.realm();
        let patch = UserPatch { service_account: Some(true), ..UserPatch::default() };
        fixture
            .transact(|tx| user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &root()))
            .unwrap();
        assert_eq!(needs_factor(&fixture, ANNA), role.is_some(), "a service account, {role:?}");
    }
}

#[test]
fn group_requirement_survives_a_rename() {
    let fixture = FlowFixture::new().fixture;
    assert!(matches!(require_mfa(&fixture, "nobody", "cms"), Err(UpdateRealmError::InvalidSetting(_))));
    create_group(&fixture);
    fixture.transact(|tx| group::add_member(tx, &vo(), ANNA, CMS, None, Provenance::Administrator, &root())).unwrap();
    require_mfa(&fixture, "nobody", "CMS").unwrap();
    let patch = GroupPatch { name: Some("other".into()), ..GroupPatch::default() };
    fixture.transact(|tx| group::update(tx, &vo(), CMS, &patch, None, &root())).unwrap();
    assert_eq!([needs_factor(&fixture, ANNA), needs_factor(&fixture, BEN)], [true, false]);
}

#[test]
fn requirement_that_would_lock_out_the_last_administrator_is_rejected() {
    let fixture = FlowFixture::new().fixture;
    grant(&fixture, Role::Administrator, ANNA);
    assert_eq!(require_mfa(&fixture, "administrators", ""), Err(UpdateRealmError::LocksOutAdministrators));
    enrol_app(&fixture, ANNA, None);
    assert_eq!(require_mfa(&fixture, "administrators", ""), Ok(()));
}

#[test]
fn new_requirement_applies_at_the_next_authorization_and_keeps_refresh_tokens() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("web");
    require_mfa(&flow.fixture, "everybody", "").unwrap();
    assert!(matches!(flow.evaluate(WEB_QUERY), AuthorizeDecision::SecondFactor));
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&prompt=none")), "interaction_required");
    let token = flow.refresh("web", &token).unwrap();
    require_factor_for_client(&flow);
    let error = flow.refresh("web", &token).unwrap_err();
    assert!(error.to_string().contains("requires a second factor"), "{error}");
}

#[test]
fn client_sets_the_minimum_level_and_a_request_can_only_raise_it() {
    let flow = FlowFixture::new();
    let needs_step_up = |extra_params: &str| {
        matches!(flow.evaluate(&format!("{WEB_QUERY}&{extra_params}")), AuthorizeDecision::SecondFactor)
    };
    let essential_acr_param =
        |acr: &str| format!(r#"claims={{"id_token":{{"acr":{{"essential":true,"values":["{acr}"]}}}}}}"#);
    for extra_params in
        [format!("acr_values={MFA}"), format!("acr_values=gold+{MFA}+{PASSWORD}"), essential_acr_param(MFA)]
    {
        assert!(needs_step_up(&extra_params), "{extra_params}");
    }
    for extra_params in [String::new(), "acr_values=gold".to_owned(), format!("acr_values={PASSWORD}+{MFA}")] {
        assert!(!needs_step_up(&extra_params), "{extra_params}");
    }
    assert_eq!(
        flow.outcome(&format!("{WEB_QUERY}&{}", essential_acr_param("gold"))),
        "unmet_authentication_requirements"
    );
    require_factor_for_client(&flow);
    assert!(needs_step_up("") && needs_step_up(&format!("acr_values={PASSWORD}")));

    sign_in_with_passkey(&flow);
    assert!(flow.refresh("web", &flow.issue_refresh_token("web")).is_ok());
}

#[test]
fn a_device_is_approved_only_by_a_session_with_the_factor() {
    let devices = DeviceFixture::new();
    require_factor_for_client(&devices.flow);
    let authorization = devices.request_codes("web");
    let missing = UserCodeError::Denied(AuthorizeError::SecondFactorRequired(None));
    assert_eq!(devices.lookup(authorization.user_code).unwrap_err(), missing);
    assert_eq!(devices.approve(authorization.user_code, "openid"), Err(missing));
    sign_in_with_passkey(&devices.flow);
    assert!(devices.poll("web", &devices.request_and_approve("web")).is_ok());
}
