//! A workload's token authenticates a client only while issuer, key and binding match, and neither such a client nor a
//! FAPI client accepts a secret. Both checks start from a client with a secret, and change a copy of the world.

use woad_identity::ClientId;
use woad_identity::clients::client::{self, ClientPatch, RevocationScope};
use woad_test_realm::client_secret;

use crate::outcome::{StepResult, Violation, attempt};
use crate::world::{WORKLOADS, Workload, World, operator};

const CHECK: &str = "client authentication";

/// Binds a client to each workload in turn, and then ends the binding.
pub(crate) fn check_workload_binding(world: &World, id: &ClientId) -> StepResult {
    let is_active = world.authenticate_client(id.as_str()).is_ok();
    let mut copy = world.fork();
    for bound in WORKLOADS {
        copy.trust_issuer_of(bound, &operator())?;
        update(&mut copy, id, &bound.to_binding())?;
        check_accepted_workload(&copy, id, is_active.then_some(bound))?;
    }
    check_secret_is_rejected(&mut copy, id)?;
    update(&mut copy, id, &secret_method())?;
    check_accepted_workload(&copy, id, None)
}

/// Tries to combine FAPI with a secret: by the switch only, by a valid patch, and by changing the method afterwards.
pub(crate) fn check_fapi(world: &World, id: &ClientId, valid: &ClientPatch) -> StepResult {
    let mut copy = world.fork();
    if attempt(update(&mut copy, id, &ClientPatch { fapi2: Some(true), ..ClientPatch::default() }))?.is_some() {
        check_secret_is_rejected(&mut copy, id)?;
    }
    update(&mut copy, id, valid)?;
    check_secret_is_rejected(&mut copy, id)?;
    attempt(update(&mut copy, id, &secret_method()))?;
    check_secret_is_rejected(&mut copy, id)
}

fn secret_method() -> ClientPatch {
    ClientPatch { token_endpoint_auth_method: Some("client_secret_basic".into()), ..ClientPatch::default() }
}

fn update(world: &mut World, id: &ClientId, patch: &ClientPatch) -> StepResult {
    world.change(|tx, realm| client::update(tx, realm, id, patch, &operator()))
}

fn check_accepted_workload(world: &World, id: &ClientId, expected: Option<Workload<'_>>) -> StepResult {
    for job in WORKLOADS {
        let is_accepted = world.accepts_workload(job, id.as_str())?;
        if is_accepted != (expected == Some(job)) {
            let verb = if is_accepted { "accepts" } else { "rejects" };
            return Err(Violation::new(CHECK, format!("{id} {verb} {job:?}, but must accept {expected:?}")).into());
        }
    }
    Ok(())
}

/// Fails if the client's secret still works, or works after an operator has set it again.
fn check_secret_is_rejected(world: &mut World, id: &ClientId) -> StepResult {
    let secret = client_secret(id.as_str());
    attempt(world.change(|tx, realm| {
        client::rotate_secret(tx, &realm.key, id, &secret, RevocationScope::SecretOnly, &operator())
    }))?;
    if world.authenticate_client(id.as_str()).is_ok() {
        return Err(Violation::new(CHECK, format!("{id} accepts a secret, although its settings forbid one")).into());
    }
    Ok(())
}
