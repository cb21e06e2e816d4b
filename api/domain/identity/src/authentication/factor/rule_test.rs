//! Tests who must have a second factor, and what continues to work without one.

use woad_test_authenticator::Algorithm;

use super::testing::{assertion, give_app, give_passkey, require, sign_in};
use super::*;
use crate::authorize::testing::{ANNA, BEN, Flow, WEB};
use crate::authorize::{AuthorizeError, Evaluation};
use crate::client::ClientPatch;
use crate::device::NotAsked;
use crate::device::testing::Devices;
use crate::group::{self, GroupPatch, NewGroup};
use crate::ids::{GroupId, UserId};
use crate::realm::UpdateRealmError;
use crate::role::{self, Holder, Role};
use crate::signin::testing::whole;
use crate::testing::{World, root, vo};
use crate::user::{self, Provenance, UserPatch};

const MFA: &str = "https://refeds.org/profile/mfa";
const PASSWORD: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport";
const CMS: GroupId = GroupId([1; 16]);

fn has_to(world: &World, id: UserId) -> bool {
    let realm = world.realm();
    world.store.look(|view| is_required(view, &realm.row, &user::get(view, &vo(), id)?.unwrap())).unwrap()
}

fn with_group(world: &World) {
    let group = NewGroup { id: CMS, name: "cms".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &group, &root())).unwrap();
}

fn grant(world: &World, role: Role, id: UserId) {
    world.decided(|tx| role::grant(tx, &vo(), role, Holder::Person(id), None, &root())).unwrap();
}

fn requires_factor(flow: &Flow) {
    flow.patch("web", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
}

/// Signs Anna in again, with a passkey.
fn with_two_factors(flow: &Flow) {
    let mut passkey = give_passkey(&flow.world, ANNA, Algorithm::Es256);
    flow.session.set(*whole(sign_in(&flow.world, &assertion(&flow.world, &mut passkey)).unwrap()).session.hash());
}

#[test]
fn each_rule_holds_for_its_own_people() {
    let table = [
        (None, [false, false, false, true]),
        (Some(Role::Manager(CMS)), [false, false, true, true]),
        (Some(Role::Auditor), [false, false, true, true]),
        (Some(Role::PeopleAdministrator), [false, true, true, true]),
        (Some(Role::ClientAdministrator), [false, true, true, true]),
    ];
    for (role, expected) in table {
        let world = Flow::new().world;
        with_group(&world);
        if let Some(role) = role {
            grant(&world, role, ANNA);
        }
        let found = ["nobody", "administrators", "roles", "everybody"].map(|of| {
            require(&world, of, "").unwrap();
            has_to(&world, ANNA)
        });
        assert_eq!(found, expected, "{role:?}");
        let (realm, patch) = (world.realm(), UserPatch { service_account: Some(true), ..UserPatch::default() });
        world.decided(|tx| user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &root())).unwrap();
        assert_eq!(has_to(&world, ANNA), role.is_some(), "the account of a program, {role:?}");
    }
}

#[test]
fn the_rule_of_a_group_outlasts_its_name() {
    let world = Flow::new().world;
    assert!(matches!(require(&world, "nobody", "cms"), Err(UpdateRealmError::Setting(_))));
    with_group(&world);
    world.decided(|tx| group::add_member(tx, &vo(), ANNA, CMS, None, Provenance::Administrator, &root())).unwrap();
    require(&world, "nobody", "CMS").unwrap();
    let patch = GroupPatch { name: Some("other".into()), ..GroupPatch::default() };
    world.decided(|tx| group::update(tx, &vo(), CMS, &patch, None, &root())).unwrap();
    assert_eq!([has_to(&world, ANNA), has_to(&world, BEN)], [true, false]);
}

#[test]
fn a_rule_that_would_shut_out_the_last_administrator_is_refused() {
    let world = Flow::new().world;
    grant(&world, Role::Administrator, ANNA);
    assert_eq!(require(&world, "administrators", ""), Err(UpdateRealmError::ShutsOutAdministrators));
    give_app(&world, ANNA, None);
    assert_eq!(require(&world, "administrators", ""), Ok(()));
}

#[test]
fn a_new_rule_asks_at_the_next_application_and_stops_no_job() {
    let flow = Flow::new();
    let token = flow.refresh_token("web");
    require(&flow.world, "everybody", "").unwrap();
    assert!(matches!(flow.follow(WEB), Evaluation::SecondFactor));
    assert_eq!(flow.error(&format!("{WEB}&prompt=none")), "interaction_required");
    let token = flow.refresh("web", &token).unwrap();
    requires_factor(&flow);
    let refused = flow.refresh("web", &token).unwrap_err();
    assert!(refused.to_string().contains("requires a second factor"), "{refused}");
}

#[test]
fn c4_the_client_holds_the_least_level_and_a_request_can_only_ask_for_more() {
    let flow = Flow::new();
    let steps_up = |more: &str| matches!(flow.follow(&format!("{WEB}&{more}")), Evaluation::SecondFactor);
    let essential = |acr: &str| format!(r#"claims={{"id_token":{{"acr":{{"essential":true,"values":["{acr}"]}}}}}}"#);
    for more in [format!("acr_values={MFA}"), format!("acr_values=gold+{MFA}+{PASSWORD}"), essential(MFA)] {
        assert!(steps_up(&more), "{more}");
    }
    for more in [String::new(), "acr_values=gold".to_owned(), format!("acr_values={PASSWORD}+{MFA}")] {
        assert!(!steps_up(&more), "{more}");
    }
    assert_eq!(flow.error(&format!("{WEB}&{}", essential("gold"))), "unmet_authentication_requirements");
    requires_factor(&flow);
    assert!(steps_up("") && steps_up(&format!("acr_values={PASSWORD}")));

    with_two_factors(&flow);
    assert!(flow.refresh("web", &flow.refresh_token("web")).is_ok());
}

#[test]
fn c6_a_device_is_approved_only_by_a_session_with_the_factor() {
    let devices = Devices::new();
    requires_factor(&devices.flow);
    let asked = devices.ask("web");
    let missing = NotAsked::Refused(AuthorizeError::SecondFactor);
    assert_eq!(devices.look(asked.user_code).unwrap_err(), missing);
    assert_eq!(devices.approve(asked.user_code, "openid"), Err(missing));
    with_two_factors(&devices.flow);
    assert!(devices.poll("web", &devices.approved("web")).is_ok());
}
