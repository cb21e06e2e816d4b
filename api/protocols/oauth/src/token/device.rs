//! The device code grant (RFC 8628 §3.4).

use axum::response::Response;
use raft_store_core::{Freshness, StoreError};
use woad_http::{ClientCall, Services};
use woad_identity::client::GrantType;
use woad_identity::device::{self, PollError, PresentedDeviceCode};
use woad_identity::presented::Presented;

use super::TokenRequest;
use super::error::TokenError;
use super::person::{Redeemed, take};
use crate::client::prove;

/// Handles a poll in one transaction, which writes nothing until the user has approved.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    request: &TokenRequest,
) -> Result<Response, TokenError> {
    let seed = services.random()?;
    let code = call.form.get("device_code").ok_or(TokenError::Missing("device_code"))?;
    let presented = PresentedDeviceCode {
        code,
        verifier: call.form.get("code_verifier"),
        audience: &request.audience,
        expires_in: request.expires_in,
        seed: &seed,
    };
    let randoms = [services.random()?, services.random()?];
    let done = take(
        services,
        call,
        Presented::DeviceCode(code),
        |tx, realm, client, caller| device::redeem(tx, realm, client, &presented, caller),
        |redeemed| &redeemed.permit,
    );
    let done = match done.await {
        Err(TokenError::Store(error)) => return Err(unanswered(services, call, code, error).await),
        done => done?,
    };
    let (redeemed, signers) = match done.answer {
        Err(TokenError::Device(PollError::Pending)) if services.device_flow.polls_too_fast(code) => {
            return Err(TokenError::TooFast);
        }
        answer => answer?,
    };
    Redeemed::first(GrantType::DeviceCode, &redeemed).respond(call, &signers, done.revision, randoms)
}

/// Chooses the error for a device's poll while there is no quorum. Clients give up on any error other than
/// `authorization_pending` and `slow_down`, and a repeated poll yields the same tokens even if this one was committed.
/// So a device whose code may be approved is told to poll again.
async fn unanswered(services: &Services, call: &ClientCall, code: &str, error: StoreError) -> TokenError {
    let passes = matches!(
        error,
        StoreError::NotDone { .. } | StoreError::Unknown { .. } | StoreError::Contended | StoreError::Stopped
    );
    if !passes {
        return error.into();
    }
    let request = call.context.request();
    let seen = services.store.view(&request, Freshness::Local, |view| {
        Ok(match prove(view, call)? {
            Ok((_, client)) => device::may_be_approved(view, &client, code)?,
            Err(_) => false,
        })
    });
    match seen.await {
        Ok(done) if done.answer => {
            tracing::info!(%error, "store unavailable: telling the device to poll again");
            TokenError::NotYetKnown
        }
        _ => error.into(),
    }
}
