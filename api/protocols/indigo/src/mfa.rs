//! Multi-factor authentication: `/iam/multi-factor-settings`, and `/iam/authenticator-app`, whose errors are plain
//! text.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::RETRY_AFTER;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_http::IamError;
use woad_http::operation::OperationResponse;
use woad_http::qr_code::QrCode;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::authentication::factor::{self, AddFactorError, ChangeFactorError, TotpSecret, VerifyFactorError};
use woad_identity::events::rejection::RejectionKind;

use crate::labels_and_attributes::{account_not_found, parse_account_id};
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const CODE_PARAMS: &[&str] = &["code"];

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get("/iam/multi-factor-settings", "Get your own MFA settings"), show_own_settings)
        .with(&Operation::get("/iam/multi-factor-settings/{id}", "Get a user's MFA settings"), show_account_settings)
        .with(
            &Operation::put(
                "/iam/authenticator-app/add-secret",
                "Generate an authenticator app secret for your first factor",
            ),
            add_secret,
        )
        .with(
            &Operation::post(
                "/iam/authenticator-app/enable",
                "Enable your authenticator app with a code for the secret from add-secret",
            )
            .query(CODE_PARAMS),
            enable,
        )
        .with(
            &Operation::post("/iam/authenticator-app/disable", "Disable your authenticator app").query(CODE_PARAMS),
            disable,
        )
        .with(&Operation::delete("/iam/authenticator-app/reset/{id}", "Remove all second factors of a user"), reset)
}

/// The second factors that a user has.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "MultiFactorSettings")]
struct MfaSettingsView {
    authenticator_app_active: bool,
    passkey_active: bool,
}

/// The secret to enter into an authenticator app.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "SecretAndDataUri")]
struct AddSecretResponse {
    /// The secret in base32.
    secret: String,
    /// The secret's QR code, as a data URI for an image.
    data_uri: String,
}

/// The successful response, or an error in plain text.
struct FactorResponse<A>(Result<A, ChangeFactorError>);

impl<A: OperationResponse> OperationResponse for FactorResponse<A> {
    const STATUS: StatusCode = A::STATUS;

    fn into_http_response(self) -> Response {
        let reason = match self.0 {
            Ok(response) => return response.into_http_response(),
            Err(reason) => reason,
        };
        match reason {
            ChangeFactorError::VerificationFailed(VerifyFactorError::Throttled(throttled)) => {
                let wait = throttled.retry_after.as_secs().saturating_add(1).to_string();
                (StatusCode::TOO_MANY_REQUESTS, [(RETRY_AFTER, wait)], "Too many attempts: try again later")
                    .into_response()
            }
            ChangeFactorError::VerificationFailed(VerifyFactorError::AppBlocked)
            | ChangeFactorError::ReauthenticationRequired
            | ChangeFactorError::BrowserRequired => (StatusCode::FORBIDDEN, reason.to_string()).into_response(),
            ChangeFactorError::VerificationFailed(_) | ChangeFactorError::AddFailed(AddFactorError::WrongCode) => {
                (StatusCode::BAD_REQUEST, "Bad TOTP").into_response()
            }
            ChangeFactorError::UpgradeNotFinalised
            | ChangeFactorError::AppAlreadyExists
            | ChangeFactorError::FactorNotFound
            | ChangeFactorError::LastRequiredFactor
            | ChangeFactorError::LastSignInMethod
            | ChangeFactorError::AddFailed(_) => (StatusCode::CONFLICT, reason.to_string()).into_response(),
        }
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        A::schema(generator)
    }
}

async fn load_settings(
    call: &AuthenticatedCall,
    id: UserId,
    permission: Permission,
) -> Result<Json<MfaSettingsView>, IamError> {
    let factors = call.read(|view| {
        let access = call.authorize_read(view, permission)?;
        access.user(id)?.ok_or_else(|| account_not_found(&id.to_string()))?;
        Ok(access.factors(id)?)
    });
    let factors = factors.await?;
    Ok(Json(MfaSettingsView {
        authenticator_app_active: factors.app.is_some(),
        passkey_active: !factors.passkeys.is_empty(),
    }))
}

async fn show_own_settings(call: IamCall) -> Result<Json<MfaSettingsView>, IamError> {
    let id = call.require_user()?;
    load_settings(&call, id, Permission::ReadUser(id)).await
}

async fn show_account_settings(call: IamCall<(), IdPath>) -> Result<Json<MfaSettingsView>, IamError> {
    let id = parse_account_id(&call.path.id)?;
    load_settings(&call, id, Permission::ReadAccount(id)).await
}

async fn add_secret(call: IamCall) -> Result<FactorResponse<Json<AddSecretResponse>>, IamError> {
    call.require_user()?;
    let seed = TotpSecret::from_random(&call.services.random()?);
    let offered = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(factor::begin_app_setup(tx, &realm, &seed, &call.caller)?.into_inner())
    });
    let organisation = match call.realm.row.display_name.as_str() {
        "" => call.realm_id().as_str(),
        name => name,
    };
    Ok(FactorResponse(offered.await?.value.map(|user_name| {
        let data_uri =
            QrCode::encode(&seed.provisioning_uri(organisation, &user_name)).map_or_default(|qr| qr.data_uri());
        Json(AddSecretResponse { secret: seed.reveal(), data_uri })
    })))
}

async fn enable(call: IamCall) -> Result<FactorResponse<EmptyResponse<200>>, IamError> {
    call.require_user()?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(factor::enable_app(tx, &realm, call.param("code").unwrap_or_default(), &call.caller)?.into_inner())
    });
    Ok(FactorResponse(result.await?.value.map(|()| EmptyResponse)))
}

async fn disable(call: IamCall) -> Result<FactorResponse<EmptyResponse<200>>, IamError> {
    let id = call.require_user()?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(factor::disable_app(tx, &realm, call.param("code").unwrap_or_default(), &call.caller)?.into_inner())
    });
    let result = result.await?.value;
    if matches!(result, Err(ChangeFactorError::VerificationFailed(_))) {
        call.services.rejections.record(
            Some(call.realm_id()),
            RejectionKind::SignIn,
            &id.to_string(),
            call.client_ip(),
        );
    }
    Ok(FactorResponse(result.map(|()| EmptyResponse)))
}

/// Removes a user's second factors. A user who has none is left unchanged.
async fn reset(call: IamCall<(), IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let id = parse_account_id(&call.path.id)?;
    let result = call.transact(|tx| {
        call.authorize_read(tx, Permission::ResetFactors(id))?
            .user(id)?
            .ok_or_else(|| account_not_found(&id.to_string()))?;
        let _ignored_reset_error = factor::reset(tx, call.realm_id(), id, &call.caller)?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use woad_test_authenticator::AuthenticatorApp;
    use woad_test_realm::NOW_MS;

    use crate::testing::{Fixture, MIRA, TestCaller};

    async fn send(fixture: &Fixture, method: &str, path: &str) -> (u16, String) {
        let response =
            fixture.send(TestCaller::UserToken(MIRA, "iam:self.write"), method, &format!("/iam/{path}"), &[], "").await;
        (response.status, response.text)
    }

    #[tokio::test]
    async fn app_is_enabled_once_and_disabled_with_a_code() {
        let fixture = Fixture::new();
        let (_, offered) = send(&fixture, "PUT", "authenticator-app/add-secret").await;
        let offered: serde_json::Value = serde_json::from_str(&offered).unwrap();
        assert!(offered["dataUri"].as_str().unwrap().starts_with("data:image/svg+xml;base64,"));
        let app = AuthenticatorApp::new(offered["secret"].as_str().unwrap());
        let send_code = async |step: &str, seconds: u64| {
            let code = app.code_at(NOW_MS / 1000 + seconds);
            send(&fixture, "POST", &format!("authenticator-app/{step}?code={code}")).await
        };
        let bad_totp_error = (400, "Bad TOTP".to_owned());
        assert_eq!(send_code("enable", 300).await, bad_totp_error);
        assert_eq!([send_code("enable", 0).await.0, send_code("enable", 0).await.0], [200, 409]);
        assert_eq!(send(&fixture, "PUT", "authenticator-app/add-secret").await.0, 409);
        assert!(send(&fixture, "GET", "multi-factor-settings").await.1.contains(r#""authenticatorAppActive":true"#));
        assert_eq!(send_code("disable", 0).await, bad_totp_error, "a code cannot be used twice");
        fixture.advance_time(Duration::from_secs(30));
        assert_eq!(send_code("disable", 30).await.0, 200);
        assert!(send(&fixture, "GET", "multi-factor-settings").await.1.contains(r#""authenticatorAppActive":false"#));
    }
}
