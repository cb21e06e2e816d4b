//! The device code grant (RFC 8628 §3.4).

use axum::response::Response;
use raft_store_core::{Freshness, StoreError};
use woad_http::{ClientCall, Services};
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::device::{self, PollError, PresentedDeviceCode};
use woad_identity::tokens::credential_holder::PresentedCredential;

use super::TokenRequest;
use super::error::TokenError;
use super::redeem::{TokenIssuance, redeem_credential};
use crate::client_auth::authenticate_client;

/// Handles a poll in one transaction, which writes nothing until the user has approved.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    let seed = services.random()?;
    let code = call.form.get("device_code").ok_or(TokenError::MissingParameter("device_code"))?;
    let presented = PresentedDeviceCode {
        code,
        verifier: call.form.get("code_verifier"),
        audience: &request.audience,
        expires_in: request.expires_in,
        seed: &seed,
    };
    let randoms = [services.random()?, services.random()?];
    let outcome = redeem_credential(
        services,
        call,
        PresentedCredential::DeviceCode(code),
        |tx, realm, client, caller| device::redeem(tx, realm, client, &presented, caller),
        |redeemed| &redeemed.permit,
    );
    let outcome = match outcome.await {
        Err(TokenError::Store(error)) => return Err(map_store_error(services, call, code, error).await),
        outcome => outcome?,
    };
    let (redeemed, signers) = match outcome.value {
        Err(TokenError::Device(PollError::Pending)) if services.device_flow.is_polling_too_fast(code) => {
            return Err(TokenError::PollingTooFast);
        }
        result => result?,
    };
    TokenIssuance::initial(GrantType::DeviceCode, &redeemed).respond(call, &signers, outcome.revision, randoms)
}

/// Chooses the error for a device's poll while there is no quorum. Clients give up on any error other than
/// `authorization_pending` and `slow_down`, and a repeated poll yields the same tokens even if this one was committed.
/// So a device whose code may be approved is told to poll again.
async fn map_store_error(services: &Services, call: &ClientCall, code: &str, error: StoreError) -> TokenError {
    let is_transient = matches!(
        error,
        StoreError::Unavailable { .. }
            | StoreError::OutcomeUnknown { .. }
            | StoreError::Contended
            | StoreError::Stopped
    );
    if !is_transient {
        return error.into();
    }
    let request = call.context.store_request();
    let lookup = services.store.view(&request, Freshness::Local, |view| {
        Ok(match authenticate_client(services, view, call)? {
            Ok((_, client)) => device::may_be_approved(view, &client, code)?,
            Err(_) => false,
        })
    });
    match lookup.await {
        Ok(outcome) if outcome.value => {
            tracing::info!(%error, "store unavailable: telling the device to poll again");
            TokenError::PollResultUnknown
        }
        _ => error.into(),
    }
}
