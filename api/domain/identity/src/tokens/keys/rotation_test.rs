//! Tests key rotation over a year and a half, with services that fetch the key set once a day.

use serde_json::Value;

use super::*;
use crate::client::ClientPatch;
use crate::testing::{World, root, vo};

const HOUR: u64 = 3600;

fn made(n: u64) -> Vec<GeneratedKey> {
    // RSA keys are slow to generate and rotate in the same way.
    vec![generate(SigningAlg::Es256, Kid::parse(&format!("next-{n}")).unwrap()).unwrap()]
}

fn kids(world: &World) -> Vec<String> {
    let set: Value = serde_json::from_str(&world.store.look(|view| jwks(view, &vo())).unwrap()).unwrap();
    set["keys"].as_array().unwrap().iter().map(|key| key["kid"].as_str().unwrap().to_owned()).collect()
}

fn kid(token: &str) -> String {
    crate::keys::kid_of(token, MAX_TOKEN_BYTES).unwrap().to_string()
}

#[test]
fn no_service_that_reads_the_set_once_a_day_ever_refuses_a_token() {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    let (mut known, mut signers, mut made_keys) = (Vec::new(), std::collections::BTreeSet::new(), 0);
    // The keys of unexpired tokens, with the hour in which those tokens expire.
    let mut living: Vec<(u64, String)> = Vec::new();
    for hour in 0..540 * 24_u64 {
        world.pass(HOUR);
        let due = world.store.look(|view| due(view, &vo())).unwrap();
        if let Some(algs) = due {
            let wants = algs.contains(&SigningAlg::Es256);
            let keys = if wants { made(hour) } else { Vec::new() };
            made_keys += keys.len();
            world.store.run(|tx| take_due(tx, &vo(), &keys, &root())).unwrap();
        }
        if hour % 24 == 0 {
            known = kids(&world);
            living.retain(|(ends, _)| *ends > hour);
            let token = world.token("robot");
            signers.insert(kid(&token));
            living.push((hour + 30 * 24, kid(&token)));
        }
        // At any hour, check a token issued now and those issued up to 30 days ago.
        if hour % 7 == 0 {
            let now = kid(&world.token("robot"));
            assert!(known.contains(&now), "hour {hour}: {now} is not among {known:?}");
        }
        for (_, signer) in &living {
            assert!(known.contains(signer), "hour {hour}: {signer} is gone too early");
        }
    }
    assert_eq!((signers.len(), made_keys), (3, 3), "a key signs for half a year, and the fourth is published");
    assert_eq!(kids(&world).iter().filter(|kid| kid.starts_with("next")).count(), 2);
}

#[test]
fn an_emergency_key_signs_at_once_and_the_old_one_can_be_withdrawn() {
    let world = World::new();
    world.client("robot", "openid", ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
    let before = world.token("robot");
    let old = Kid::parse(&kid(&before)).unwrap();
    let withdrawn = || world.decided(|tx| withdraw(tx, &vo(), &old, &root()));
    assert_eq!(withdrawn(), Err(WithdrawError::Signs));
    let key = made(0).remove(0);
    world.decided(|tx| rotate(tx, &vo(), &key, true, &root())).unwrap();
    assert_eq!(kid(&world.token("robot")), "next-0");
    assert_eq!(world.introspect("robot", &before)["active"], true);
    withdrawn().unwrap();
    assert_eq!(world.introspect("robot", &before)["active"], false);
    assert!(!kids(&world).contains(&old.to_string()));
    let left = world.store.look(|view| get(view, &vo(), &old)).unwrap().unwrap().row;
    assert!(left.private_key.is_empty(), "nobody can sign with it any more");
    assert_eq!(withdrawn(), Err(WithdrawError::Unknown));
}

#[test]
fn a_key_that_waits_is_the_next_one_also_in_an_emergency() {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    let rotated = |n: u64, at_once: bool| {
        let key = made(n).remove(0);
        world.decided(|tx| rotate(tx, &vo(), &key, at_once, &root()))
    };
    assert_eq!(rotated(0, false), Ok(()));
    assert_eq!(kid(&world.token("robot")), "es1", "it signs in two days");
    assert_eq!(rotated(1, false), Err(RotateError::Waiting));
    assert_eq!(rotated(2, true), Ok(()));
    assert_eq!(kid(&world.token("robot")), "next-0");
}
