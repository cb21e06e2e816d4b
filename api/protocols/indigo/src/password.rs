//! `POST /iam/password-update`, whose errors are plain text.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::RETRY_AFTER;
use schemars::{Schema, SchemaGenerator};
use woad_http::IamError;
use woad_http::operation::OperationResponse;
use woad_http::password_pool::PasswordPoolError;
use woad_identity::access::Permission;
use woad_identity::authentication::password::{self, PasswordHash};
use woad_identity::authentication::signin::{
    self, ChangePasswordError, PasswordSignInError, SignInAttempt, ThrottledError,
};
use woad_identity::events::rejection::RejectionKind;
use zeroize::Zeroizing;

use crate::operation::{IamCall, Operation, OperationTable};

const FIELDS: &[&str] = &["currentPassword", "updatedPassword"];

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    table.with(&Operation::post("/iam/password-update", "Change your own password").query(FIELDS), update)
}

/// 200 without a body, or an error in plain text.
enum UpdatePasswordResponse {
    Updated,
    Rejected(StatusCode, String),
    Throttled(ThrottledError),
}

impl OperationResponse for UpdatePasswordResponse {
    const STATUS: StatusCode = StatusCode::OK;

    fn into_http_response(self) -> Response {
        match self {
            Self::Updated => <Self as OperationResponse>::STATUS.into_response(),
            Self::Rejected(status, text) => (status, text).into_response(),
            Self::Throttled(throttled) => {
                let wait = throttled.retry_after.as_secs().saturating_add(1).to_string();
                (StatusCode::TOO_MANY_REQUESTS, [(RETRY_AFTER, wait)], "Too many attempts: try again later")
                    .into_response()
            }
        }
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

fn bad_request(text: impl Into<String>) -> UpdatePasswordResponse {
    UpdatePasswordResponse::Rejected(StatusCode::BAD_REQUEST, text.into())
}

async fn update(call: IamCall) -> Result<UpdatePasswordResponse, IamError> {
    let Ok(id) = call.require_user() else {
        return Ok(UpdatePasswordResponse::Rejected(StatusCode::FORBIDDEN, "Access is denied".into()));
    };
    let secret_param = |name: &str| Zeroizing::new(call.param(name).unwrap_or_default().to_owned());
    let current = secret_param("currentPassword");
    let new = secret_param("updatedPassword");
    let user =
        call.read(|view| Ok(call.authorize_read(view, Permission::ReadUser(id))?.user(id)?.map(|user| user.row)));
    let user = user.await?.ok_or_else(|| crate::labels_and_attributes::account_not_found(&id.to_string()))?;
    let invalid = |field: &str, error: &str| bad_request(format!("Invalid password: [passwordDTO.{field} : {error}]"));
    if current.is_empty() {
        return Ok(invalid("currentPassword", "must not be empty"));
    }
    if new.is_empty() {
        return Ok(invalid("updatedPassword", "The password cannot be empty"));
    }
    if let Err(error) = password::check_policy(&call.realm.row, &user, &new) {
        return Ok(invalid("updatedPassword", &error.to_string()));
    }
    let record_rejection =
        |kind| call.services.rejections.record(Some(call.realm_id()), kind, &id.to_string(), call.client_ip());
    let attempt = match begin_attempt(&call, &user.user_name).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            record_rejection(RejectionKind::SignInDelayed);
            return Ok(UpdatePasswordResponse::Throttled(throttled));
        }
    };
    let old_password = current.clone();
    let proof = call.services.verify_password::<IamError>(&call.store_request(), &attempt, current).await?;
    if !proof.verified {
        record_rejection(RejectionKind::SignIn);
        return Ok(bad_request("Wrong password provided"));
    }
    if !attempt.can_replace_password(&old_password, &new) {
        return Ok(invalid("updatedPassword", "The new password must differ from the temporary one"));
    }
    let new = hash_password(&call, new).await?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(signin::change_password(tx, &realm, &attempt, &proof, &new, &call.caller)?.into_inner())
    });
    Ok(match result.await?.value {
        Ok(()) => UpdatePasswordResponse::Updated,
        Err(ChangePasswordError::AuthenticationFailed(PasswordSignInError::UserBlocked(_))) => {
            UpdatePasswordResponse::Rejected(
                StatusCode::CONFLICT,
                "Account is not active or email is not verified".into(),
            )
        }
        Err(_) => bad_request("Wrong password provided"),
    })
}

/// Counts the attempt before the password is verified, so that a token or an open session cannot bypass the sign-in
/// delays.
async fn begin_attempt(call: &IamCall, login: &str) -> Result<Result<SignInAttempt, ThrottledError>, IamError> {
    let started = call.transact(|tx| Ok(signin::begin(tx, call.realm_id(), login, None, &call.caller)?.into_inner()));
    Ok(started.await?.value)
}

async fn hash_password(call: &IamCall, new: Zeroizing<String>) -> Result<PasswordHash, IamError> {
    let hashed = call.services.password_pool.hash(new, call.services.random()?).await?;
    // The password was already validated, so the only remaining failure is a lack of memory.
    hashed.map_err(|_| PasswordPoolError::Failed.into())
}

#[cfg(test)]
mod tests {
    use woad_identity::authentication::password;
    use woad_identity::{Caller, UserId};
    use woad_test_realm::{cheap_password_hash, vo};

    use crate::testing::{ADMIN, Fixture, MIRA, TestCaller};

    /// The password of every user in the test realm.
    const PASSWORD: &str = "correct horse";
    const NEW: &str = "A longer one, 2 words";

    async fn update(fixture: &Fixture, caller: TestCaller, current: &str, new: &str) -> (u16, String) {
        let body = format!("currentPassword={current}&updatedPassword={new}");
        let form = [("content-type", "application/x-www-form-urlencoded")];
        let response = fixture.send(caller, "POST", "/iam/password-update", &form, &body).await;
        (response.status, response.text)
    }

    const fn token(id: UserId) -> TestCaller {
        TestCaller::UserToken(id, "openid")
    }

    #[tokio::test]
    async fn password_change_requires_the_current_password() {
        let fixture = Fixture::new();
        let wrong_password_error = (400, "Wrong password provided".to_owned());
        assert_eq!(update(&fixture, token(MIRA), "not+hers", NEW).await, wrong_password_error);
        let short = update(&fixture, token(MIRA), PASSWORD, "short").await;
        assert_eq!(short.0, 400);
        assert!(short.1.starts_with("Invalid password: [passwordDTO.updatedPassword : "), "{}", short.1);
        assert_eq!(update(&fixture, token(MIRA), PASSWORD, NEW).await, (200, String::new()));
        assert_eq!(update(&fixture, token(MIRA), PASSWORD, NEW).await, wrong_password_error);
        assert_eq!(update(&fixture, TestCaller::Session(MIRA), NEW, PASSWORD).await.0, 200);
        assert_eq!(update(&fixture, TestCaller::ClientToken("iam:admin.write"), PASSWORD, NEW).await.0, 403);
    }

    #[tokio::test]
    async fn temporary_password_must_be_replaced_by_a_different_one() {
        let fixture = Fixture::new();
        let hash = cheap_password_hash();
        fixture.run_operation(|tx| password::set_temporary(tx, &vo(), MIRA, &hash, &Caller::system()));
        let same_password_response = update(&fixture, token(MIRA), PASSWORD, PASSWORD).await;
        assert!(
            same_password_response.0 == 400 && same_password_response.1.contains("must differ"),
            "{same_password_response:?}"
        );
        assert_eq!(update(&fixture, token(MIRA), PASSWORD, NEW).await.0, 200);
    }

    #[tokio::test]
    async fn multipart_form_is_accepted() {
        let fixture = Fixture::new();
        let form_part = |name: &str, value: &str| {
            format!("--b\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
        };
        let body = format!("{}{}--b--\r\n", form_part("currentPassword", PASSWORD), form_part("updatedPassword", NEW));
        let form = [("content-type", "multipart/form-data; boundary=b")];
        let response = fixture.send(token(ADMIN), "POST", "/iam/password-update", &form, &body).await;
        assert_eq!((response.status, response.text.as_str()), (200, ""));
    }
}
