//! Tests of tokens that one client requests for another.

use raft_store_core::{ClusterLevel, PermissionDenial, StoreError, TxDecision};
use serde_json::{Value, json};

use super::Caller;
use crate::clients::client::{self, ClientPatch, ClientSecret, Clients, RevocationScope};
use crate::protocols::oauth::authorize::AuthorizeDecision;
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY, decode_claims};
use crate::testing::{id, root, vo};
use crate::tokens::consent::ConsentDuration;
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::app_role::{
    RoleAssignment, RoleAssignments, RoleCatalogue, RoleCatalogues, RoleDefinition, RoleName,
};

/// Creates the client `wiki`, in which Anna is `admin`.
fn create_wiki(flow: &FlowFixture) {
    flow.fixture.add_client("wiki", "openid", ClientPatch::default());
    let written = flow.fixture.store.run(|tx| {
        let roles = [("admin".to_owned(), RoleDefinition::default())].into();
        tx.put::<RoleCatalogues>((vo(), "wiki".to_owned()), RoleCatalogue { roles })?.unwrap();
        tx.put::<RoleAssignments>(
            (vo(), RoleHolder::User(ANNA), RoleName::from_stored("wiki", "admin")),
            RoleAssignment::default(),
        )?
        .unwrap();
        Ok(TxDecision::Commit(()))
    });
    written.unwrap();
}

fn setup() -> FlowFixture {
    let flow = FlowFixture::new();
    create_wiki(&flow);
    flow
}

fn roles_for_wiki(flow: &FlowFixture) -> Value {
    let redeemed = flow.redeem(&flow.issue_code(&format!("{WEB_QUERY}&audience=wiki"))).unwrap();
    let mut claims = decode_claims(&flow.issue_access_token(&redeemed.permit));
    assert_eq!(claims["aud"], "wiki");
    claims["roles"].take()
}

fn set_role_audiences(flow: &FlowFixture, audiences: &[&str], caller: &Caller) -> Result<bool, StoreError> {
    let role_audiences = Some(audiences.iter().map(|&audience| audience.to_owned()).collect());
    let realm = flow.fixture.realm();
    let patch = ClientPatch { role_audiences, ..ClientPatch::default() };
    flow.fixture.store.run(|tx| client::update(tx, &realm, &id("web"), &patch, caller)).map(|result| result.is_ok())
}

#[test]
fn roles_go_only_to_allowed_clients_and_a_new_client_with_the_same_id_has_none() {
    let flow = setup();
    assert_eq!(roles_for_wiki(&flow), Value::Null);
    assert_eq!(set_role_audiences(&flow, &["wikki"], &root()), Ok(false));
    for (audience, roles) in [("other", Value::Null), ("*", json!(["admin"])), ("wiki", json!(["admin"]))] {
        assert_eq!(set_role_audiences(&flow, &[audience], &root()), Ok(true));
        assert_eq!(roles_for_wiki(&flow), roles, "{audience}");
    }
    flow.fixture.transact(|tx| client::delete(tx, &vo(), &id("wiki"), &root())).unwrap();
    create_wiki(&flow);
    assert_eq!(roles_for_wiki(&flow), Value::Null);
}

#[test]
fn a_client_administrator_neither_grants_role_audiences_nor_controls_a_client_that_has_some() {
    let flow = setup();
    flow.fixture
        .transact(|tx| admin_role::grant(tx, &vo(), Role::ClientAdministrator, RoleHolder::User(ANNA), None, &root()))
        .unwrap();
    let anna =
        Caller::session(&flow.fixture.store.with_view(|view| Ok(flow.load_session(view))).unwrap().unwrap(), None, "r");
    let secret = ClientSecret::from_random(&[9; 64]);
    let outranked = Err(StoreError::Denied(PermissionDenial::Outranked));
    let rotate_secret = || {
        let rotated = flow
            .fixture
            .store
            .run(|tx| client::rotate_secret(tx, &vo(), &id("web"), &secret, RevocationScope::SecretOnly, &anna));
        rotated.map(|result| result.is_ok())
    };
    assert_eq!(rotate_secret(), Ok(true));
    assert_eq!(set_role_audiences(&flow, &["wiki"], &anna), outranked);
    assert_eq!(set_role_audiences(&flow, &["wiki"], &root()), Ok(true));
    assert_eq!(rotate_secret(), outranked);
}

#[test]
fn only_0_3_clients_created_by_administrators_keep_all_roles() {
    let flow = setup();
    for (is_registered, roles) in [(true, Value::Null), (false, json!(["admin"]))] {
        let written = flow.fixture.store.run(|tx| {
            let mut web = client::get(tx, &vo(), &id("web"))?.unwrap();
            web.row.has_role_audiences = false;
            web.row.dynamically_registered = is_registered;
            tx.put::<Clients>(web.key, web.row).map(TxDecision::Commit)
        });
        written.unwrap().unwrap();
        assert_eq!(roles_for_wiki(&flow), roles);
    }
    flow.fixture.store.set_level(ClusterLevel::RELEASE_0_3);
    assert_eq!(
        [set_role_audiences(&flow, &["*"], &root()), set_role_audiences(&flow, &[], &root())],
        [Ok(true), Ok(false)]
    );
    flow.fixture.store.set_level(ClusterLevel::RELEASE_0_4);
    assert_eq!(set_role_audiences(&flow, &[], &root()), Ok(true));
    assert_eq!(roles_for_wiki(&flow), Value::Null);
}

#[test]
fn an_audience_that_requires_a_second_factor_requires_it_of_every_client() {
    let flow = setup();
    let request = format!("{WEB_QUERY}&audience=storage+wiki");
    let code = flow.issue_code(&request);
    flow.patch_client("wiki", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
    assert!(matches!(flow.evaluate(&request), AuthorizeDecision::SecondFactor));
    assert!(flow.redeem(&code).unwrap_err().to_string().contains("requires a second factor"));
    assert!(flow.redeem(&flow.issue_code(&format!("{WEB_QUERY}&audience=storage"))).is_ok());
}

#[test]
fn consent_is_remembered_for_the_audiences_that_it_showed() {
    let flow = setup();
    for audience in ["storage", "wiki"] {
        let request = format!("{WEB_QUERY}&audience={audience}");
        assert_eq!(flow.outcome(&format!("{request}&prompt=none")), "consent_required");
        flow.approve(&request, Some(("openid profile offline_access", ConsentDuration::UntilRevoked))).unwrap();
    }
    let accesses =
        flow.fixture.store.with_view(|view| crate::tokens::consent::list_client_access(view, &vo(), ANNA)).unwrap();
    assert_eq!(accesses.clients[0].audiences, ["storage", "wiki"]);
    for audiences in ["", "&audience=wiki+storage"] {
        assert!(matches!(flow.evaluate(&format!("{WEB_QUERY}{audiences}")), AuthorizeDecision::Grant(_)));
    }
}

#[test]
fn under_an_mfa_rule_an_earlier_grant_gets_no_role_that_needs_approval() {
    for needs_approval in [false, true] {
        let flow = setup();
        set_role_audiences(&flow, &["wiki"], &root()).unwrap();
        crate::authentication::factor::testing::require_mfa(&flow.fixture, "administrators", "").unwrap();
        let code = flow.issue_code(&format!("{WEB_QUERY}&audience=wiki"));
        let roles = RoleCatalogue {
            roles: [("admin".to_owned(), RoleDefinition { needs_approval, ..RoleDefinition::default() })].into(),
        };
        flow.fixture.commit(|tx| tx.put::<RoleCatalogues>((vo(), "wiki".to_owned()), roles.clone()).unwrap().unwrap());
        assert_eq!(flow.redeem(&code).is_err(), needs_approval);
    }
}

#[test]
fn a_client_administrator_cannot_remove_an_exchange_denial_by_deleting_its_client() {
    use crate::protocols::oauth::exchange::policy::{self, ClientSelector, ExchangePolicyFields};
    use crate::tokens::scope_policy::PolicyRule;
    for rule in [PolicyRule::Permit, PolicyRule::Deny] {
        let flow = setup();
        let fields = ExchangePolicyFields {
            description: String::new(),
            rule,
            origin: ClientSelector::Any,
            destination: ClientSelector::ById(id("wiki")),
            scopes: Vec::new(),
        };
        flow.fixture.transact(|tx| policy::create(tx, &vo(), &fields, &root())).unwrap();
        flow.fixture
            .transact(|tx| {
                admin_role::grant(tx, &vo(), Role::ClientAdministrator, RoleHolder::User(ANNA), None, &root())
            })
            .unwrap();
        let anna = Caller::session(
            &flow.fixture.store.with_view(|view| Ok(flow.load_session(view))).unwrap().unwrap(),
            None,
            "r",
        );
        assert_eq!(
            flow.fixture.store.run(|tx| client::delete(tx, &vo(), &id("wiki"), &anna)).is_ok(),
            rule == PolicyRule::Permit
        );
    }
}
