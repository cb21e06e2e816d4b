//! Secret overlap, workload identity and FAPI 2.0.
//!
//! The checks authenticate every client with the secret that derives from its ID, so each operation here ends with that
//! secret as the current one. The other methods are tried on a copy.

use woad_identity::DomainError;
use woad_identity::clients::client::{self, ClientPatch, ClientSecret, RevocationScope};
use woad_identity::clients::workload;
use woad_identity::transaction_step::{TransactionStep as _, run_all};
use woad_test_realm::client_secret;

use super::Performer::{Administrator, ClientAdministrator};
use super::{Call, Operation};
use crate::checks;
use crate::outcome::StepResult;
use crate::simulation::Checking;
use crate::world::{WORKLOAD_ISSUER, WORKLOADS, Workload, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("give <client> a second secret", ClientAdministrator, 1, |world, call| {
        let id = call.client(0)?;
        let secrets = [ClientSecret::from_random(&world.random()), client_secret(call.word(0))];
        world.change(|tx, realm| {
            run_all::<_, DomainError>(tx, |tx| {
                for secret in &secrets {
                    client::rotate_secret_with_overlap(tx, &realm.key, &id, secret, 86_400, &call.caller)
                        .into_result()?;
                }
                Ok(())
            })
        })
    }),
    Operation::new("revoke the old secret of <client>", ClientAdministrator, 1, |world, call| {
        let id = call.client(0)?;
        world.change(|tx, realm| client::revoke_old_secret(tx, &realm.key, &id, &call.caller))
    }),
    Operation::new("trust workloads of <ci.example.org|build.example.org>", Administrator, 1, |world, call| {
        world.trust_issuer_of(Workload { host: call.word(0), ..WORKLOADS[0] }, &call.caller)
    }),
    Operation::new("delete the workload issuer", Administrator, 1, |world, call| {
        world.change(|tx, realm| workload::delete(tx, &realm.key, WORKLOAD_ISSUER, &call.caller))
    }),
    Operation::new("switch <client> to a workload and back", ClientAdministrator, 1, |world, call| {
        switch_and_return(world, call, &WORKLOADS[0].to_binding())?;
        match call.checking {
            Checking::On => checks::check_workload_binding(world, &call.client(0)?),
            Checking::Off => Ok(()),
        }
    }),
    Operation::new("switch <client> to FAPI and back", ClientAdministrator, 1, |world, call| {
        let patch = ClientPatch {
            token_endpoint_auth_method: Some("private_key_jwt".into()),
            jwks_uri: Some("https://keys.example.org/".into()),
            fapi2: Some(true),
            require_dpop_nonce: Some(true),
            ..ClientPatch::default()
        };
        switch_and_return(world, call, &patch)?;
        match call.checking {
            Checking::On => checks::check_fapi(world, &call.client(0)?, &patch),
            Checking::Off => Ok(()),
        }
    }),
];

fn switch_and_return(world: &mut World, call: &Call<'_>, patch: &ClientPatch) -> StepResult {
    let (id, secret) = (call.client(0)?, client_secret(call.word(0)));
    let with_secret = ClientPatch {
        token_endpoint_auth_method: Some("client_secret_basic".into()),
        jwks_uri: Some(String::new()),
        code_challenge_method: Some(String::new()),
        id_token_signed_response_alg: Some(String::new()),
        fapi2: Some(false),
        dpop_bound_access_tokens: Some(false),
        require_pushed_authorization_requests: Some(false),
        reuse_refresh_token: Some(false),
        ..ClientPatch::default()
    };
    world.change(|tx, realm| {
        run_all::<_, DomainError>(tx, |tx| {
            for patch in [patch, &with_secret] {
                client::update(tx, realm, &id, patch, &call.caller).into_result()?;
            }
            Ok(client::rotate_secret(tx, &realm.key, &id, &secret, RevocationScope::SecretOnly, &call.caller)
                .into_result()?)
        })
    })
}
