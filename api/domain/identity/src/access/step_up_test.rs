//! Tests of privileges under an MFA rule, and of operations that need a recent sign-in.

use std::sync::Arc;

use raft_store_core::{Denied, Level, StoreError};
use woad_test_authenticator::Algorithm;

use super::{Caller, Right, has_recent_login, may, which};
use crate::authorize::testing::{ANNA, BEN, Flow, WEB};
use crate::client::{ClientPatch, ClientSecret, registration};
use crate::factor::testing::{assertion, give_app, give_passkey, require, sign_in};
use crate::factor::{self, NotChanged};
use crate::role::{self, Holder, Role};
use crate::signin::testing::whole;
use crate::testing::{START, id, root, vo};
use crate::token;

const STEP_UP: Result<(), StoreError> = Err(StoreError::Denied(Denied::StepUpRequired));

fn session(flow: &Flow) -> Caller {
    Caller::session(&flow.world.store.look(|view| Ok(flow.live(view))).unwrap().unwrap(), None, "r")
}

fn bearer(flow: &Flow, scope: &str) -> Caller {
    let all = "openid offline_access iam:self.write iam:admin.write iam:admin.read";
    flow.patch("web", &ClientPatch { scope: Some(all.into()), ..ClientPatch::default() });
    let text = flow.access_token(&flow.redeem(&flow.code(&WEB.replace("profile", scope))).unwrap().permit);
    let realm = flow.world.realm();
    let token = flow.world.store.look(|view| token::verify(view, &realm, &flow.world.keys, &text)).unwrap().unwrap();
    Caller::token(&vo(), Arc::new(token), None, "r")
}

fn check(flow: &Flow, caller: &Caller, right: Right) -> Result<(), StoreError> {
    flow.world.store.look(|view| may(view, &vo(), caller, right).map(drop))
}

#[test]
fn a_role_under_an_mfa_rule_applies_only_after_a_second_factor() {
    let flow = Flow::new();
    for user in [ANNA, BEN] {
        flow.world
            .decided(|tx| role::grant(tx, &vo(), Role::Administrator, Holder::Person(user), None, &root()))
            .unwrap();
    }
    give_app(&flow.world, BEN, None);
    let callers = || [session(&flow), bearer(&flow, "iam:admin.write"), bearer(&flow, "iam:admin.read")];
    let weak = callers();
    assert!(weak.iter().all(|caller| check(&flow, caller, Right::ReadRealm).is_ok()));
    require(&flow.world, "administrators", "").unwrap();
    for caller in &weak {
        assert_eq!(check(&flow, caller, Right::ReadRealm), STEP_UP);
        let rights = [Right::ReadRealm, Right::ReadPerson(BEN), Right::ReadPerson(ANNA)];
        assert_eq!(flow.world.store.look(|view| which(view, &vo(), caller, &rights)).unwrap(), [false, false, true]);
    }
    assert_eq!(check(&flow, &weak[1], Right::ResetFactors(ANNA)), STEP_UP);
    flow.world.store.set_level(Level::PEOPLE);
    assert_eq!(check(&flow, &weak[2], Right::ReadRealm), Ok(()), "a node of 0.3 may have left `amr` out");
    flow.world.store.set_level(Level::RELEASE_0_4);

    let mut passkey = give_passkey(&flow.world, ANNA, Algorithm::Es256);
    flow.session.set(*whole(sign_in(&flow.world, &assertion(&flow.world, &mut passkey)).unwrap()).session.hash());
    assert!(callers().iter().all(|caller| check(&flow, caller, Right::ReadRealm).is_ok()));
}

#[test]
fn the_owner_of_an_administrative_client_is_a_privileged_user() {
    let flow = Flow::new();
    require(&flow.world, "roles", "").unwrap();
    let (anna, secret) = (session(&flow), ClientSecret::from_random(&[9; 64]));
    for (name, scope, expected) in [("sync", "iam:admin.write", STEP_UP), ("jobs", "storage.read:/", Ok(()))] {
        flow.world.client(name, scope, ClientPatch::default());
        flow.world.decided(|tx| registration::add_owner(tx, &vo(), &id(name), ANNA, &root())).unwrap();
        let renewed = flow.world.store.run(|tx| registration::renew_secret(tx, &vo(), &id(name), &secret, &anna));
        assert_eq!(renewed.map(|result| drop(result.unwrap())), expected, "{name}");
    }
}

#[test]
fn a_token_adds_a_first_factor_only_soon_after_the_sign_in() {
    let flow = Flow::new();
    let (realm, caller) = (flow.world.realm(), bearer(&flow, "iam:self.write"));
    assert_eq!(flow.world.store.look(|view| has_recent_login(view, &vo(), &caller)), Ok(true));
    flow.world.store.set_now(START.plus_ms(16 * 60_000));
    assert_eq!(
        flow.world.decided(|tx| factor::enable_app(tx, &realm, "000000", &caller)),
        Err(NotChanged::SignInAgain)
    );
}

#[test]
fn an_old_session_adds_no_ssh_key() {
    use crate::user::{NewSshKey, Provenance, PublicKey, add_ssh_key};
    let key =
        PublicKey::parse("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f").unwrap();
    let new = NewSshKey { key, label: "laptop".into(), primary: false };
    for (minutes, expected) in [(29, Ok(true)), (31, Err(StoreError::Denied(Denied::Needs("a recent sign-in"))))] {
        let flow = Flow::new();
        let (anna, realm) = (session(&flow), flow.world.realm());
        flow.world.store.set_now(START.plus_ms(20 * 60_000));
        flow.world.decided(|tx| crate::session::touch(tx, &realm, anna.browser().unwrap())).unwrap();
        flow.world.store.set_now(START.plus_ms(minutes * 60_000));
        let added = flow.world.store.run(|tx| add_ssh_key(tx, &vo(), ANNA, &new, Provenance::Themselves, &anna));
        assert_eq!(added.map(|result| result.is_ok()), expected);
    }
}
