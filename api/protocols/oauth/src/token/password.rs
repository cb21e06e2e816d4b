//! The password grant (RFC 6749 §4.3), for clients that cannot open a browser and that users entrust with their
//! password.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_connectors::{Asker, NotFresh};
use woad_http::{ClientCall, Services};
use woad_identity::client::GrantType;
use woad_identity::direct::{
    AttemptError, DirectAsk, PasswordGrantError, PresentedPassword, begin_password, redeem_password,
};
use woad_identity::refusal::RefusalKind;
use woad_identity::scope::ScopeList;
use woad_identity::token::GrantId;
use woad_identity::{Caller, UserId, realm, text};
use zeroize::Zeroizing;

use super::TokenRequest;
use super::error::TokenError;
use super::person::{Redeemed, count, evaluate};
use crate::client::{NoClient, act};

/// Counts the attempt, verifies the password, and issues tokens in a second transaction.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    let login = text::trimmed(call.form.get("username").ok_or(TokenError::Missing("username"))?);
    let password = Zeroizing::new(call.form.get("password").ok_or(TokenError::Missing("password"))?.to_owned());
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let secret = services.random()?;
    let ask = DirectAsk {
        scopes: scopes.as_ref(),
        audience: &request.audience,
        expires_in: request.expires_in,
        grant: GrantId(services.random()?),
        secret: &secret,
    };
    let randoms = [services.random()?, services.random()?];

    let turn = services.passwords.turn().await?;
    let begun = act(services, call, |tx, (realm, client)| {
        let caller = Caller::client(client.id(), call.context.client(), call.context.id.as_ref());
        let begun = begin_password(tx, realm, client, login, &caller)?;
        Ok(begun.map(|attempt| attempt.map(|attempt| (attempt, client.clone())).map_err(TokenError::from)))
    });
    let begun = begun.await?.answer;
    if matches!(begun, Err(TokenError::Attempt(AttemptError::Throttled(_)))) {
        note(services, call, RefusalKind::SignInDelayed, None);
    }
    let (mut attempt, client) = begun?;
    let at = call.context.request();
    let (asker, whom) = (Asker::of(services, &call.context), (&call.realm.key, login));
    let proof = woad_connectors::prove(&asker, whom, (&mut attempt, turn), password).await.map_err(NotFresh::from)?;
    let presented = PresentedPassword { attempt: &attempt, proof: &proof, ask };
    let done = services.store.transact(&at, |tx| {
        let Some(realm) = realm::get(tx, &call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(NoClient::RealmGone.into())));
        };
        let client = match client.again(tx)? {
            Ok(client) => client,
            Err(error) => return Ok(TxDecision::NoWrite(Err(NoClient::from(error).into()))),
        };
        evaluate(
            services,
            tx,
            call,
            &(realm, client),
            |tx, realm, client, _| redeem_password(tx, realm, client, &presented),
            |redeemed| &redeemed.permit,
        )
    });
    let done = done.await?;
    if matches!(done.answer, Err(TokenError::Password(PasswordGrantError::SignIn(_)))) {
        note(services, call, RefusalKind::SignIn, attempt.user());
    }
    let (redeemed, signers) = done.answer?;
    count(services, call, &redeemed.permit);
    Redeemed::first(GrantType::Password, &redeemed).respond(call, &signers, done.revision, randoms)
}

/// Counts a rejected attempt for the realm's audit chain. A username that belongs to no user is not recorded, because
/// users sometimes type their password into that field.
fn note(services: &Services, call: &ClientCall, kind: RefusalKind, user: Option<UserId>) {
    let subject = user.map(|user| user.to_string()).unwrap_or_default();
    services.refusals.note(Some(&call.realm.key), kind, &subject, call.context.client());
}
