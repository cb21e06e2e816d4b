//! Multi-factor authentication: `/iam/multi-factor-settings`, and `/iam/authenticator-app`, whose errors are plain
//! text.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::RETRY_AFTER;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_http::IamError;
use woad_http::operation::Answer;
use woad_http::qr_code::QrCode;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::factor::{self, NotAdded, NotChanged, NotProved, Seed};
use woad_identity::refusal::RefusalKind;

use crate::fields::{account, no_account};
use crate::operation::{Call, Empty, Operation, Operations};

const CODE: &[&str] = &["code"];

pub(crate) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get("/iam/multi-factor-settings", "Get your own MFA settings"), own)
        .with(&Operation::get("/iam/multi-factor-settings/{id}", "Get a user's MFA settings"), of_account)
        .with(&Operation::put("/iam/authenticator-app/add-secret", "Generate an authenticator app secret for your first factor"), add_secret)
        .with(&Operation::post("/iam/authenticator-app/enable", "Enable the authenticator app with that secret").query(CODE), enable)
        .with(&Operation::post("/iam/authenticator-app/disable", "Disable your authenticator app").query(CODE), disable)
        .with(&Operation::delete("/iam/authenticator-app/reset/{id}", "Remove all second factors of a user"), reset)
}

/// The second factors that a user has.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct MultiFactorSettings {
    authenticator_app_active: bool,
    passkey_active: bool,
}

/// The secret to enter into an authenticator app.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct SecretAndDataUri {
    /// The secret in base32.
    secret: String,
    /// The secret's QR code, as a data URI for an image.
    data_uri: String,
}

/// The successful response, or an error in plain text.
struct OrText<A>(Result<A, NotChanged>);

impl<A: Answer> Answer for OrText<A> {
    const STATUS: StatusCode = A::STATUS;

    fn response(self) -> Response {
        let reason = match self.0 {
            Ok(answer) => return answer.response(),
            Err(reason) => reason,
        };
        match reason {
            NotChanged::NotProved(NotProved::Throttled(throttled)) => {
                let wait = throttled.retry_after.as_secs().saturating_add(1).to_string();
                (StatusCode::TOO_MANY_REQUESTS, [(RETRY_AFTER, wait)], "Too many attempts: try later").into_response()
            }
            NotChanged::NotProved(NotProved::Blocked) | NotChanged::SignInAgain | NotChanged::OnlyInBrowser => {
                (StatusCode::FORBIDDEN, reason.to_string()).into_response()
            }
            NotChanged::NotProved(_) | NotChanged::NotAdded(NotAdded::WrongCode) => {
                (StatusCode::BAD_REQUEST, "Bad TOTP").into_response()
            }
            NotChanged::TooEarly
            | NotChanged::HasApp
            | NotChanged::NoSuchFactor
            | NotChanged::Required
            | NotChanged::NotAdded(_) => (StatusCode::CONFLICT, reason.to_string()).into_response(),
        }
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        A::schema(generator)
    }
}

async fn settings(call: &Call, id: UserId, right: Right) -> Result<Json<MultiFactorSettings>, IamError> {
    let factors = call.read(|view| {
        let seen = call.see(view, right)?;
        seen.user(id)?.ok_or_else(|| no_account(&id.to_string()))?;
        Ok(seen.factors(id)?)
    });
    let factors = factors.await?;
    Ok(Json(MultiFactorSettings {
        authenticator_app_active: factors.app.is_some(),
        passkey_active: !factors.passkeys.is_empty(),
    }))
}

async fn own(call: Call) -> Result<Json<MultiFactorSettings>, IamError> {
    let id = call.person()?;
    settings(&call, id, Right::ReadPerson(id)).await
}

async fn of_account(call: Call) -> Result<Json<MultiFactorSettings>, IamError> {
    let id = account(&call, 0)?;
    settings(&call, id, Right::ReadAccount(id)).await
}

async fn add_secret(call: Call) -> Result<OrText<Json<SecretAndDataUri>>, IamError> {
    call.person()?;
    let seed = Seed::from_random(&call.services.random()?);
    let offered = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(factor::offer_app(tx, &realm, &seed, &call.caller)?.into_inner())
    });
    let organisation = match call.realm.row.display_name.as_str() {
        "" => call.realm_id().as_str(),
        name => name,
    };
    Ok(OrText(offered.await?.answer.map(|user_name| {
        let data_uri = QrCode::of(&seed.uri(organisation, &user_name)).map(|qr| qr.data_uri()).unwrap_or_default();
        Json(SecretAndDataUri { secret: seed.reveal(), data_uri })
    })))
}

async fn enable(call: Call) -> Result<OrText<Empty<200>>, IamError> {
    call.person()?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(factor::enable_app(tx, &realm, call.text("code").unwrap_or_default(), &call.caller)?.into_inner())
    });
    Ok(OrText(done.await?.answer.map(|()| Empty)))
}

async fn disable(call: Call) -> Result<OrText<Empty<200>>, IamError> {
    let id = call.person()?;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(factor::disable_app(tx, &realm, call.text("code").unwrap_or_default(), &call.caller)?.into_inner())
    });
    let done = done.await?.answer;
    if matches!(done, Err(NotChanged::NotProved(_))) {
        call.services.refusals.note(Some(call.realm_id()), RefusalKind::SignIn, &id.to_string(), call.address());
    }
    Ok(OrText(done.map(|()| Empty)))
}

/// Removes a user's second factors. A user who has none is left unchanged.
async fn reset(call: Call) -> Result<Empty<200>, IamError> {
    let id = account(&call, 0)?;
    let done = call.transact(|tx| {
        call.see(tx, Right::ResetFactors(id))?.user(id)?.ok_or_else(|| no_account(&id.to_string()))?;
        let _had_none = factor::reset(tx, call.realm_id(), id, &call.caller)?;
        Ok(())
    });
    done.await.map(|_| Empty)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use woad_test_authenticator::App;
    use woad_test_realm::NOW_MS;

    use crate::testing::{By, MIRA, World};

    async fn send(world: &World, method: &str, path: &str) -> (u16, String) {
        let answer = world.send(By::Person(MIRA, "iam:self.write"), method, &format!("/iam/{path}"), &[], "").await;
        (answer.status, answer.text)
    }

    #[tokio::test]
    async fn an_app_is_enabled_once_and_disabled_by_a_code() {
        let world = World::new();
        let (_, offered) = send(&world, "PUT", "authenticator-app/add-secret").await;
        let offered: serde_json::Value = serde_json::from_str(&offered).unwrap();
        assert!(offered["dataUri"].as_str().unwrap().starts_with("data:image/svg+xml;base64,"));
        let app = App::new(offered["secret"].as_str().unwrap());
        let with = async |step: &str, seconds: u64| {
            let code = app.code_at(NOW_MS / 1000 + seconds);
            send(&world, "POST", &format!("authenticator-app/{step}?code={code}")).await
        };
        let bad = (400, "Bad TOTP".to_owned());
        assert_eq!(with("enable", 300).await, bad);
        assert_eq!([with("enable", 0).await.0, with("enable", 0).await.0], [200, 409]);
        assert_eq!(send(&world, "PUT", "authenticator-app/add-secret").await.0, 409);
        assert!(send(&world, "GET", "multi-factor-settings").await.1.contains(r#""authenticatorAppActive":true"#));
        assert_eq!(with("disable", 0).await, bad, "it was used");
        world.pass(Duration::from_secs(30));
        assert_eq!(with("disable", 30).await.0, 200);
        assert!(send(&world, "GET", "multi-factor-settings").await.1.contains(r#""authenticatorAppActive":false"#));
    }
}
