//! Tests of tokens that one client requests for another.

use raft_store_core::{Denied, Level, StoreError, TxDecision};
use serde_json::{Value, json};

use super::Caller;
use crate::app_role::{Assignment, Assignments, Catalogue, Definition, RoleCatalogues, RoleName};
use crate::authorize::Evaluation;
use crate::authorize::testing::{ANNA, Flow, WEB, claims};
use crate::client::{self, ClientPatch, ClientSecret, Clients, SecretEnds};
use crate::consent::Remember;
use crate::role::{self, Holder, Role};
use crate::testing::{id, root, vo};

/// Creates the client `wiki`, in which Anna is `admin`.
fn create_wiki(flow: &Flow) {
    flow.world.client("wiki", "openid", ClientPatch::default());
    let written = flow.world.store.run(|tx| {
        let roles = [("admin".to_owned(), Definition::default())].into();
        tx.put::<RoleCatalogues>((vo(), "wiki".to_owned()), Catalogue { roles })?.unwrap();
        tx.put::<Assignments>((vo(), Holder::Person(ANNA), RoleName::stored("wiki", "admin")), Assignment::default())?
            .unwrap();
        Ok(TxDecision::Commit(()))
    });
    written.unwrap();
}

fn flow() -> Flow {
    let flow = Flow::new();
    create_wiki(&flow);
    flow
}

fn roles_for_wiki(flow: &Flow) -> Value {
    let redeemed = flow.redeem(&flow.code(&format!("{WEB}&audience=wiki"))).unwrap();
    let mut claims = claims(&flow.access_token(&redeemed.permit));
    assert_eq!(claims["aud"], "wiki");
    claims["roles"].take()
}

fn allow(flow: &Flow, audiences: &[&str], caller: &Caller) -> Result<bool, StoreError> {
    let role_audiences = Some(audiences.iter().map(|&audience| audience.to_owned()).collect());
    let (realm, patch) = (flow.world.realm(), ClientPatch { role_audiences, ..ClientPatch::default() });
    flow.world.store.run(|tx| client::update(tx, &realm, &id("web"), &patch, caller)).map(|result| result.is_ok())
}

#[test]
fn roles_go_only_to_allowed_clients_and_a_new_client_with_the_same_id_has_none() {
    let flow = flow();
    assert_eq!(roles_for_wiki(&flow), Value::Null);
    assert_eq!(allow(&flow, &["wikki"], &root()), Ok(false));
    for (audience, roles) in [("other", Value::Null), ("*", json!(["admin"])), ("wiki", json!(["admin"]))] {
        assert_eq!(allow(&flow, &[audience], &root()), Ok(true));
        assert_eq!(roles_for_wiki(&flow), roles, "{audience}");
    }
    flow.world.decided(|tx| client::delete(tx, &vo(), &id("wiki"), &root())).unwrap();
    create_wiki(&flow);
    assert_eq!(roles_for_wiki(&flow), Value::Null);
}

#[test]
fn a_client_administrator_neither_grants_role_audiences_nor_controls_a_client_that_has_some() {
    let flow = flow();
    flow.world
        .decided(|tx| role::grant(tx, &vo(), Role::ClientAdministrator, Holder::Person(ANNA), None, &root()))
        .unwrap();
    let anna = Caller::session(&flow.world.store.look(|view| Ok(flow.live(view))).unwrap().unwrap(), None, "r");
    let (secret, outranked) = (ClientSecret::from_random(&[9; 64]), Err(StoreError::Denied(Denied::Outranked)));
    let rotate_secret = || {
        let rotated =
            flow.world.store.run(|tx| client::rotate_secret(tx, &vo(), &id("web"), &secret, SecretEnds::Secret, &anna));
        rotated.map(|result| result.is_ok())
    };
    assert_eq!(rotate_secret(), Ok(true));
    assert_eq!(allow(&flow, &["wiki"], &anna), outranked);
    assert_eq!(allow(&flow, &["wiki"], &root()), Ok(true));
    assert_eq!(rotate_secret(), outranked);
}

#[test]
fn of_the_clients_from_0_3_only_those_of_administrators_keep_all_roles() {
    let flow = flow();
    for (is_registered, roles) in [(true, Value::Null), (false, json!(["admin"]))] {
        let written = flow.world.store.run(|tx| {
            let mut web = client::get(tx, &vo(), &id("web"))?.unwrap();
            (web.row.has_role_audiences, web.row.dynamically_registered) = (false, is_registered);
            tx.put::<Clients>(web.key, web.row).map(TxDecision::Commit)
        });
        written.unwrap().unwrap();
        assert_eq!(roles_for_wiki(&flow), roles);
    }
    flow.world.store.set_level(Level::PEOPLE);
    assert_eq!([allow(&flow, &["*"], &root()), allow(&flow, &[], &root())], [Ok(true), Ok(false)]);
    flow.world.store.set_level(Level::RELEASE_0_4);
    assert_eq!(allow(&flow, &[], &root()), Ok(true));
    assert_eq!(roles_for_wiki(&flow), Value::Null);
}

#[test]
fn an_audience_that_requires_a_second_factor_requires_it_of_every_client() {
    let (flow, request) = (flow(), format!("{WEB}&audience=storage+wiki"));
    let code = flow.code(&request);
    flow.patch("wiki", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
    assert!(matches!(flow.follow(&request), Evaluation::SecondFactor));
    assert!(flow.redeem(&code).unwrap_err().to_string().contains("requires a second factor"));
    assert!(flow.redeem(&flow.code(&format!("{WEB}&audience=storage"))).is_ok());
}

#[test]
fn consent_is_remembered_for_the_audiences_that_it_showed() {
    let flow = flow();
    for audience in ["storage", "wiki"] {
        let request = format!("{WEB}&audience={audience}");
        assert_eq!(flow.error(&format!("{request}&prompt=none")), "consent_required");
        flow.approve(&request, Some(("openid profile offline_access", Remember::UntilRevoked))).unwrap();
    }
    let accesses = flow.world.store.look(|view| crate::consent::accesses(view, &vo(), ANNA)).unwrap();
    assert_eq!(accesses.clients[0].audiences, ["storage", "wiki"]);
    for audiences in ["", "&audience=wiki+storage"] {
        assert!(matches!(flow.follow(&format!("{WEB}{audiences}")), Evaluation::Grant(_)));
    }
}

#[test]
fn under_an_mfa_rule_an_earlier_grant_gets_no_role_that_needs_approval() {
    for needs_approval in [false, true] {
        let flow = flow();
        allow(&flow, &["wiki"], &root()).unwrap();
        crate::factor::testing::require(&flow.world, "administrators", "").unwrap();
        let code = flow.code(&format!("{WEB}&audience=wiki"));
        let roles =
            Catalogue { roles: [("admin".to_owned(), Definition { needs_approval, ..Definition::default() })].into() };
        flow.world.commit(|tx| tx.put::<RoleCatalogues>((vo(), "wiki".to_owned()), roles.clone()).unwrap().unwrap());
        assert_eq!(flow.redeem(&code).is_err(), needs_approval);
    }
}

#[test]
fn a_client_administrator_cannot_remove_an_exchange_denial_by_deleting_its_client() {
    use crate::exchange::policy::{self, ExchangePolicyFields, Which};
    use crate::policy::Rule;
    for rule in [Rule::Permit, Rule::Deny] {
        let flow = flow();
        let fields = ExchangePolicyFields {
            description: String::new(),
            rule,
            origin: Which::Any,
            destination: Which::ById(id("wiki")),
            scopes: Vec::new(),
        };
        flow.world.decided(|tx| policy::create(tx, &vo(), &fields, &root())).unwrap();
        flow.world
            .decided(|tx| role::grant(tx, &vo(), Role::ClientAdministrator, Holder::Person(ANNA), None, &root()))
            .unwrap();
        let anna = Caller::session(&flow.world.store.look(|view| Ok(flow.live(view))).unwrap().unwrap(), None, "r");
        assert_eq!(
            flow.world.store.run(|tx| client::delete(tx, &vo(), &id("wiki"), &anna)).is_ok(),
            rule == Rule::Permit
        );
    }
}
