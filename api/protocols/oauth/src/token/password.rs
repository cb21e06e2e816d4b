//! The password grant (RFC 6749 §4.3), for clients that cannot open a browser and that users entrust with their
//! password.

use std::sync::Arc;

use axum::response::Response;
use raft_store_core::{StoreResponse, TxDecision};
use woad_connectors::hooks::HookClient;
use woad_connectors::{SourceRequestContext, UserRefreshError};
use woad_http::{ClientCall, Services};
use woad_identity::authentication::signin::{self, SignInFailure};
use woad_identity::clients::client::{AuthenticatedClient, GrantType};
use woad_identity::protocols::oauth::code::RedeemedGrant;
use woad_identity::protocols::oauth::direct::{
    DirectGrantRequest, PasswordAttemptError, PasswordGrantError, PresentedPassword, begin_password_attempt,
    redeem_password,
};
use woad_identity::realms::realm;
use woad_identity::tokens::grant::{GrantError, InactiveGrantReason};
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::GrantId;
use woad_identity::{Caller, text};
use zeroize::Zeroizing;

use super::TokenRequest;
use super::error::TokenError;
use super::redeem::{RedeemResult, TokenIssuance, evaluate, record_user_token};
use crate::client_auth::{ClientCheckError, transact_as_client};

/// Redeems a verified password. If hooks must be asked, only this step is repeated.
async fn redeem_after_hooks(
    services: &Services,
    call: &ClientCall,
    client: &AuthenticatedClient,
    presented: &PresentedPassword<'_>,
) -> Result<StoreResponse<RedeemResult<RedeemedGrant>>, TokenError> {
    let request = call.context.store_request();
    let mut hooks = HookClient::new(services, &call.context);
    loop {
        let outcome = services.store.transact(&request, |tx| {
            let Some(realm) = realm::get(tx, &call.realm.key)? else {
                return Ok(TxDecision::NoWrite(Err(ClientCheckError::RealmNotFound.into())));
            };
            let client = match client.reload(tx)? {
                Ok(client) => client.with_hook_answers(hooks.answers().clone()),
                Err(error) => return Ok(TxDecision::NoWrite(Err(ClientCheckError::from(error).into()))),
            };
            evaluate(
                services,
                tx,
                call,
                &(Arc::new(realm), client),
                |tx, realm, client, _| redeem_password(tx, realm, client, presented),
                |redeemed| &redeemed.permit,
            )
        });
        let outcome = outcome.await?;
        let Some(query) = outcome.value.as_ref().err().and_then(TokenError::find_hook_query) else {
            return Ok(outcome);
        };
        if let Err(rejection) = hooks.ask(query).await {
            // The password was correct, so the attempt does not count as a failure.
            services
                .store
                .transact(&request, |tx| signin::cancel_attempt(tx, presented.attempt).map(TxDecision::Commit))
                .await?;
            return Err(rejection.into());
        }
    }
}

/// Returns the reason under which a rejected grant appears among the user's recent sign-ins.
fn find_sign_in_failure(error: &TokenError) -> Option<SignInFailure> {
    match error {
        TokenError::Password(PasswordGrantError::Login(error)) => Some((*error).into()),
        TokenError::Password(PasswordGrantError::Grant(GrantError::Inactive(InactiveGrantReason::UserBlocked(
            blocked,
        )))) => Some(blocked.blocker.into()),
        _ => None,
    }
}

/// Counts the attempt, verifies the password, and issues tokens in a second transaction.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    let login = text::trim(call.form.get("username").ok_or(TokenError::MissingParameter("username"))?);
    let password =
        Zeroizing::new(call.form.get("password").ok_or(TokenError::MissingParameter("password"))?.to_owned());
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let secret = services.random()?;
    let token_params = DirectGrantRequest {
        scopes: scopes.as_ref(),
        audience: &request.audience,
        expires_in: request.expires_in,
        grant_id: GrantId(services.random()?),
        refresh_secret: &secret,
    };
    let randoms = [services.random()?, services.random()?];

    let hash_slot = services.password_pool.acquire_sign_in_permit().await?;
    let started = transact_as_client(services, call, |tx, (realm, client)| {
        let caller = Caller::client(client.id(), call.context.client_ip(), call.context.id.as_ref());
        let started = begin_password_attempt(tx, realm, client, login, &caller)?;
        Ok(started.map(|attempt| attempt.map(|attempt| (attempt, client.clone())).map_err(TokenError::from)))
    });
    let started = started.await?.value;
    if matches!(started, Err(TokenError::PasswordAttempt(PasswordAttemptError::Throttled(_)))) {
        services.rejections.record_sign_in(
            &call.realm.key,
            None,
            SignInFailure::Throttled,
            None,
            call.context.client_ip(),
        );
    }
    let (mut attempt, client) = started?;
    let source_context = SourceRequestContext::anonymous(services, &call.context);
    let proof =
        woad_connectors::verify_password(&source_context, &call.realm.key, login, &mut attempt, hash_slot, password)
            .await
            .map_err(UserRefreshError::from)?;
    let presented = PresentedPassword { attempt: &attempt, proof: &proof, request: token_params };
    let outcome = redeem_after_hooks(services, call, &client, &presented).await?;
    if let Some(failure) = outcome.value.as_ref().err().and_then(find_sign_in_failure) {
        services.rejections.record_sign_in(
            &call.realm.key,
            attempt.target_user(),
            failure,
            Some(client.id().clone()),
            call.context.client_ip(),
        );
    }
    let (redeemed, signers) = outcome.value?;
    record_user_token(services, call, &redeemed.permit);
    TokenIssuance::initial(GrantType::Password, &redeemed).respond(call, &signers, outcome.revision, randoms)
}
