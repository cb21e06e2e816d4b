//! Obtaining, using and revoking codes and tokens.

use woad_identity::authentication::session;
use woad_identity::clients::client;
use woad_identity::protocols::oauth::device::{self, UserCode};
use woad_identity::tokens::token::RevocationOutcome;
use woad_identity::tokens::{consent, token};

use super::Performer::{Administrator, Browser, ClientAdministrator, Member, Visitor};
use super::{Call, Operation};
use crate::outcome::{StepResult, attempt, rejected, require};
use crate::world::{Secret, SecretKind, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("authorize <any-client>", Member, 3, |world, call| {
        world.authorize(&call.secret(world, SecretKind::Session)?, call.word(0)).map(drop)
    }),
    Operation::new("redeem their code", Browser, 3, |world, call| {
        world.present(&call.secret(world, SecretKind::Code)?)
    }),
    Operation::new("sign in to <any-client>", Member, 7, |world, call| run_code_flow(world, call, None)),
    Operation::new("sign in to <any-client> with audience <client>", Member, 7, |world, call| {
        run_code_flow(world, call, Some(call.word(1)))
    }),
    Operation::new("run woadctl login", Member, 4, |world, call| {
        let token = world.obtain_cli_token(&call.secret(world, SecretKind::Session)?)?;
        world.enter_admin_api(&token).map(drop)
    }),
    Operation::new("refresh their token for audience <client>", Browser, 3, |world, call| {
        world.refresh(&call.secret(world, SecretKind::RefreshToken)?, Some(call.word(0))).map(drop)
    }),
    Operation::new("exchange their token at <any-client>", Browser, 3, |world, call| {
        world.exchange(&call.secret(world, SecretKind::AccessToken)?, call.word(0)).map(drop)
    }),
    Operation::new("revoke their <access|refresh> token", Browser, 5, |world, call| {
        let kind = if call.word(0) == "access" { SecretKind::AccessToken } else { SecretKind::RefreshToken };
        revoke_token(world, call, &call.secret(world, kind)?)
    }),
    Operation::new("replay their <refresh-token|device-code> after five minutes", Browser, 3, |world, call| {
        let secret = call.secret(
            world,
            if call.word(0) == "device-code" { SecretKind::DeviceCode } else { SecretKind::RefreshToken },
        )?;
        world.present(&secret)?;
        world.advance_clock(300_000);
        let is_replaced = call.secret(world, secret.kind)?.text != secret.text;
        let revoked_by = (secret.kind == SecretKind::DeviceCode || is_replaced).then_some("its use");
        Ok(attempt(world.present(&Secret { revoked_by, ..secret })).map(drop)?)
    }),
    Operation::new("approve a device of <any-client>", Member, 3, |world, call| {
        world.approve_device(&call.secret(world, SecretKind::Session)?, call.word(0)).map(drop)
    }),
    Operation::new("redeem their device code", Browser, 3, |world, call| {
        world.present(&call.secret(world, SecretKind::DeviceCode)?)
    }),
    Operation::new("deny a device of <any-client>", Member, 1, |world, call| {
        let session = call.secret(world, SecretKind::Session)?;
        let (live, flow) = (world.validate_session(&session)?, world.start_device_flow(call.word(0))?);
        world.change(|tx, realm| device::deny(tx, realm, &live, flow.user_code, &call.caller))?;
        let mut code = session.derive(SecretKind::DeviceCode, call.word(0), flow.device_code.reveal());
        code.revoked_by = Some("the user's denial");
        Ok(attempt(world.present(&code)).map(drop)?)
    }),
    Operation::new("guess user codes", Member, 1, |world, call| {
        let live = world.validate_session(&call.secret(world, SecretKind::Session)?)?;
        for _ in 0..12 {
            attempt(world.change(|tx, realm| {
                device::lookup(tx, realm, &live, UserCode::parse("BCDF-GHJK").unwrap(), &call.caller)
            }))?;
        }
        Ok(())
    }),
    Operation::new("give their <password|certificate> to <any-client>", Browser, 3, |world, call| {
        let kind = if call.word(0) == "password" { SecretKind::Password } else { SecretKind::Certificate };
        world.request_direct_grant(call.actor()?, kind, call.word(1)).map(drop)
    }),
    Operation::new("pass the proxy of <client>", Member, 3, |world, call| {
        world.sign_in_at_proxy(&call.secret(world, SecretKind::Session)?, call.word(0))
    }),
    Operation::new("request a SAML assertion", Member, 1, |world, call| {
        world.request_saml_assertion(&call.secret(world, SecretKind::Session)?)
    }),
    Operation::new("request VOMS attributes", Browser, 1, |world, call| world.request_voms_attributes(call.actor()?)),
    Operation::new("get a token with the secret of <client>", Visitor, 3, |world, call| {
        world.request_client_token(call.word(0)).map(drop)
    }),
    Operation::new("revoke the last token of a client", Visitor, 2, |world, call| {
        let token = require(world.wallet.held_by(None).next_back().cloned(), "such token")?;
        revoke_token(world, call, &token)
    }),
    Operation::new("revoke their consent to <any-client>", Member, 3, |world, call| {
        let (user, id) = (call.actor()?, call.client(0)?);
        world.change(|tx, realm| consent::revoke(tx, &realm.key, user, &id, &call.caller))?;
        world
            .wallet
            .revoke("the withdrawal of consent", |secret| secret.user == Some(user) && secret.client == call.word(0));
        Ok(())
    }),
    Operation::new("revoke all access of <user>", Administrator, 2, |world, call| {
        let user = call.user(0)?;
        world.commit(|tx, realm| session::revoke_all_access(tx, &realm.key, user, &call.caller))?;
        world.wallet.revoke("the revocation of the user's access", |secret| secret.user == Some(user));
        Ok(())
    }),
    Operation::new("revoke the tokens of <client>", ClientAdministrator, 1, |world, call| {
        let id = call.client(0)?;
        world.change(|tx, realm| client::revoke_tokens(tx, &realm.key, &id, &call.caller))?;
        world.wallet.revoke("the revocation of the client's tokens", |secret| secret.client == call.word(0));
        Ok(())
    }),
    Operation::new("revoke all tokens", Administrator, 1, |world, call| {
        world.commit(|tx, realm| token::revoke_all(tx, &realm.key, &call.caller))?;
        world.wallet.revoke("the revocation of the realm's tokens", |_| true);
        Ok(())
    }),
];

fn run_code_flow(world: &mut World, call: &Call<'_>, audience: Option<&str>) -> StepResult {
    let code = world.authorize(&call.secret(world, SecretKind::Session)?, call.word(0))?;
    world.redeem_code(&code, audience).map(drop)
}

/// The client gets the same response whether or not the token was active, so either way it must not work again.
fn revoke_token(world: &mut World, call: &Call<'_>, revoked: &Secret) -> StepResult {
    let (client, keys) = (world.authenticate_client(&revoked.client)?, world.keys.clone());
    let outcome = world.commit(|tx, realm| token::revoke(tx, realm, &keys, &client, &revoked.text, &call.caller))?;
    if matches!(outcome, RevocationOutcome::ClientMismatch) {
        return Err(rejected(outcome));
    }
    let ends_grant =
        revoked.kind == SecretKind::RefreshToken && outcome == RevocationOutcome::Revoked && !revoked.grant.is_empty();
    world
        .wallet
        .revoke("its client", |secret| secret.text == revoked.text || (ends_grant && secret.grant == revoked.grant));
    Ok(())
}
