//! `POST /iam/password-update`, whose errors are plain text.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::RETRY_AFTER;
use schemars::{Schema, SchemaGenerator};
use woad_http::IamError;
use woad_http::operation::Answer;
use woad_http::passwords::PoolError;
use woad_identity::access::Right;
use woad_identity::password::{self, PasswordHash};
use woad_identity::refusal::RefusalKind;
use woad_identity::signin::{self, Attempt, PasswordNotChanged, SignInRefused, Throttled};
use zeroize::Zeroizing;

use crate::operation::{Call, Operation, Operations};

const FIELDS: &[&str] = &["currentPassword", "updatedPassword"];

pub(crate) fn operations(all: Operations) -> Operations {
    all.with(&Operation::post("/iam/password-update", "Change your own password").query(FIELDS), update)
}

/// 200 without a body, or an error in plain text.
enum Outcome {
    Done,
    Refused(StatusCode, String),
    Throttled(Throttled),
}

impl Answer for Outcome {
    const STATUS: StatusCode = StatusCode::OK;

    fn response(self) -> Response {
        match self {
            Self::Done => <Self as Answer>::STATUS.into_response(),
            Self::Refused(status, text) => (status, text).into_response(),
            Self::Throttled(throttled) => {
                let wait = throttled.retry_after.as_secs().saturating_add(1).to_string();
                (StatusCode::TOO_MANY_REQUESTS, [(RETRY_AFTER, wait)], "Too many attempts: try later").into_response()
            }
        }
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

fn bad(text: impl Into<String>) -> Outcome {
    Outcome::Refused(StatusCode::BAD_REQUEST, text.into())
}

async fn update(call: Call) -> Result<Outcome, IamError> {
    let Ok(id) = call.person() else {
        return Ok(Outcome::Refused(StatusCode::FORBIDDEN, "Access is denied".into()));
    };
    let field = |name: &str| Zeroizing::new(call.text(name).unwrap_or_default().to_owned());
    let (current, new) = (field("currentPassword"), field("updatedPassword"));
    let person = call.read(|view| Ok(call.see(view, Right::ReadPerson(id))?.user(id)?.map(|person| person.row)));
    let person = person.await?.ok_or_else(|| crate::fields::no_account(&id.to_string()))?;
    let invalid = |field: &str, fault: &str| bad(format!("Invalid password: [passwordDTO.{field} : {fault}]"));
    if current.is_empty() {
        return Ok(invalid("currentPassword", "must not be empty"));
    }
    if new.is_empty() {
        return Ok(invalid("updatedPassword", "The password cannot be empty"));
    }
    if let Err(fault) = password::check_policy(&call.realm.row, &person, &new) {
        return Ok(invalid("updatedPassword", &fault.to_string()));
    }
    let refused = |kind| call.services.refusals.note(Some(call.realm_id()), kind, &id.to_string(), call.address());
    let attempt = match begin(&call, &person.user_name).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            refused(RefusalKind::SignInDelayed);
            return Ok(Outcome::Throttled(throttled));
        }
    };
    let present = current.clone();
    let proof = call.services.prove::<IamError>(&call.request(), &attempt, current).await?;
    if !proof.verified {
        refused(RefusalKind::SignIn);
        return Ok(bad("Wrong password provided"));
    }
    if !attempt.may_become(&present, &new) {
        return Ok(invalid("updatedPassword", "it must differ from the temporary one"));
    }
    let new = hash(&call, new).await?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(signin::change_password(tx, &realm, &attempt, &proof, &new, &call.caller)?.into_inner())
    });
    Ok(match done.await?.answer {
        Ok(()) => Outcome::Done,
        Err(PasswordNotChanged::Refused(SignInRefused::Stopped(_))) => {
            Outcome::Refused(StatusCode::CONFLICT, "Account is not active or email is not verified".into())
        }
        Err(_) => bad("Wrong password provided"),
    })
}

/// Counts the attempt before the password is verified, so that a token or an open session cannot bypass the sign-in
/// delays.
async fn begin(call: &Call, login: &str) -> Result<Result<Attempt, Throttled>, IamError> {
    let begun = call.transact(|tx| Ok(signin::begin(tx, call.realm_id(), login, None, &call.caller)?.into_inner()));
    Ok(begun.await?.answer)
}

async fn hash(call: &Call, new: Zeroizing<String>) -> Result<PasswordHash, IamError> {
    let hashed = call.services.passwords.hash(new, call.services.random()?).await?;
    // The password was already validated, so the only remaining failure is a lack of memory.
    hashed.map_err(|_| PoolError::Broken.into())
}

#[cfg(test)]
mod tests {
    use woad_identity::{Caller, UserId, password};
    use woad_test_realm::{cheap_password, vo};

    use crate::testing::{ADMIN, By, MIRA, World};

    /// The password of every user in the test realm.
    const PASSWORD: &str = "correct horse";
    const NEW: &str = "A longer one, 2 words";

    async fn update(world: &World, by: By, current: &str, new: &str) -> (u16, String) {
        let body = format!("currentPassword={current}&updatedPassword={new}");
        let form = [("content-type", "application/x-www-form-urlencoded")];
        let answer = world.send(by, "POST", "/iam/password-update", &form, &body).await;
        (answer.status, answer.text)
    }

    const fn token(id: UserId) -> By {
        By::Person(id, "openid")
    }

    #[tokio::test]
    async fn whoever_knows_the_present_password_changes_it() {
        let world = World::new();
        let wrong = (400, "Wrong password provided".to_owned());
        assert_eq!(update(&world, token(MIRA), "not+hers", NEW).await, wrong);
        let short = update(&world, token(MIRA), PASSWORD, "short").await;
        assert_eq!(short.0, 400);
        assert!(short.1.starts_with("Invalid password: [passwordDTO.updatedPassword : "), "{}", short.1);
        assert_eq!(update(&world, token(MIRA), PASSWORD, NEW).await, (200, String::new()));
        assert_eq!(update(&world, token(MIRA), PASSWORD, NEW).await, wrong);
        assert_eq!(update(&world, By::Session(MIRA), NEW, PASSWORD).await.0, 200);
        assert_eq!(update(&world, By::Client("iam:admin.write"), PASSWORD, NEW).await.0, 403);
    }

    #[tokio::test]
    async fn a_temporary_password_is_replaced_by_another_one() {
        let world = World::new();
        let hash = cheap_password();
        world.decided(|tx| password::set_temporary(tx, &vo(), MIRA, &hash, &Caller::system()));
        let same = update(&world, token(MIRA), PASSWORD, PASSWORD).await;
        assert!(same.0 == 400 && same.1.contains("must differ"), "{same:?}");
        assert_eq!(update(&world, token(MIRA), PASSWORD, NEW).await.0, 200);
    }

    #[tokio::test]
    async fn the_form_may_come_in_parts() {
        let world = World::new();
        let part = |name: &str, value: &str| {
            format!("--b\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
        };
        let body = format!("{}{}--b--\r\n", part("currentPassword", PASSWORD), part("updatedPassword", NEW));
        let form = [("content-type", "multipart/form-data; boundary=b")];
        let answer = world.send(token(ADMIN), "POST", "/iam/password-update", &form, &body).await;
        assert_eq!((answer.status, answer.text.as_str()), (200, ""));
    }
}
