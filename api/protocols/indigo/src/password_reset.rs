//! `/iam/password-reset`: sets a new password through an emailed link, for dashboards and scripts. Users in a browser
//! get the link's page instead.
//!
//! Only the link authorizes setting the password. It is checked in the transaction that sets it, and a session cannot
//! replace it.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::Freshness;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Deserialize;
use woad_enrolment::forgotten_password::{self, MAX_ACCOUNTS};
use woad_enrolment::letter::Fresh;
use woad_http::IamError;
use woad_http::operation::Answer;
use woad_http::passwords::PoolError;
use woad_identity::link;
use woad_identity::opaque::TokenHash;
use woad_identity::password;
use woad_identity::text::trimmed;
use woad_identity::user::is_email;
use zeroize::Zeroizing;

use crate::operation::{Call, Operation, Operations, SeeOther};

const TOKEN: &str = "/iam/password-reset/token/{token}";

pub(crate) fn operations(all: Operations) -> Operations {
    let ask = Operation::post("/iam/password-reset/token", "Email a password reset link").query(&["email"]);
    all.anybody(&ask, self::ask)
        .anybody(&Operation::head(TOKEN, "Check whether a password reset link is valid"), look)
        .anybody(&Operation::get(TOKEN, "Redirect to the page of a password reset link"), show)
        .anybody(&Operation::post("/iam/password-reset", "Set a password with a reset link's token"), reset)
}

/// A plain-text response.
struct Told(StatusCode, String);

impl Answer for Told {
    const STATUS: StatusCode = StatusCode::OK;
    const MEDIA: &'static str = "text/plain";

    fn response(self) -> Response {
        (self.0, self.1).into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

fn told(status: StatusCode, text: impl Into<String>) -> Told {
    Told(status, text.into())
}

/// Emails a reset link. The response is the same whether or not an account has the email address.
async fn ask(call: Call) -> Result<Told, IamError> {
    let email = trimmed(call.text("email").unwrap_or_default());
    if !is_email(email) {
        return Ok(told(StatusCode::BAD_REQUEST, "validation error: please specify a valid email address"));
    }
    let mut fresh = Vec::with_capacity(MAX_ACCOUNTS);
    while fresh.len() < MAX_ACCOUNTS {
        fresh.push(Fresh::new(call.services.random()?, call.services.random()?));
    }
    let asked = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(forgotten_password::ask(tx, &realm, email, call.address(), &fresh, &call.caller)?.into_inner())
    });
    Ok(match asked.await?.answer {
        Ok(()) => told(StatusCode::OK, ""),
        Err(later) => told(StatusCode::SERVICE_UNAVAILABLE, later.to_string()),
    })
}

/// Returns the link that a token belongs to, if it is still valid.
async fn live(call: &Call<impl Sized>, token: &str) -> Result<Option<(TokenHash, link::LiveLink)>, IamError> {
    call.guard("link", token)?;
    let Some(hash) = TokenHash::of_presented(token) else { return Ok(None) };
    let look = call.view(Freshness::Linearizable, |view| Ok(link::look(view, call.realm_id(), &hash)?));
    Ok(look.await?.ok().map(|link| (hash, link)))
}

fn gone() -> Told {
    told(StatusCode::NOT_FOUND, "No account found for this reset key")
}

async fn look(call: Call) -> Result<Told, IamError> {
    let found = live(&call, call.parameter(0)).await?;
    Ok(found.map_or_else(gone, |_| told(StatusCode::OK, "ok")))
}

/// Redirects to our own page, which has the form and explains what to do if the link is no longer valid.
async fn show(call: Call) -> Result<SeeOther, IamError> {
    let token = call.parameter(0);
    let is_one = TokenHash::of_presented(token).is_some();
    Ok(SeeOther(format!("/link/{}", if is_one { token } else { "-" })))
}

/// A new password, and the token from the emailed link.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Reset {
    #[serde(default)]
    updated_password: String,
    #[serde(default)]
    token: String,
}

async fn reset(call: Call<Reset>) -> Result<Told, IamError> {
    let Reset { updated_password, token } = call.sent()?;
    let new = Zeroizing::new(updated_password);
    let bad = |text: String| Ok(told(StatusCode::BAD_REQUEST, text));
    let invalid = |fault: &str| bad(format!("Invalid reset password: [resetPasswordDTO.updatedPassword : {fault}]"));
    let no_link = || bad("The reset key is unknown, used or too old: ask for a new link".to_owned());
    let Some((hash, link)) = live(&call, &token).await? else { return no_link() };
    if new.is_empty() {
        return invalid("The password cannot be empty");
    }
    if let Err(fault) = password::check_policy(&call.realm.row, &link.user.row, &new) {
        return invalid(&fault.to_string());
    }
    let user = link.user.key.1;
    let temporary = call.read(|view| Ok(password::temporary(view, call.realm_id(), user)?)).await?;
    if let Some(temporary) = temporary
        && call.services.passwords.verify(temporary, new.clone()).await?.ok
    {
        return invalid("it must differ from the temporary one");
    }
    let hashed = call.services.passwords.hash(new, call.services.random()?).await?;
    // The password was already validated, so the only remaining failure is a lack of memory.
    let new = hashed.map_err(|_| IamError::from(PoolError::Broken))?;
    let done = call.transact(|tx| Ok(link::redeem(tx, call.realm_id(), &hash, &new, &call.caller)?.into_inner()));
    if done.await?.answer.is_err() { no_link() } else { Ok(told(StatusCode::CREATED, "")) }
}

#[cfg(test)]
mod tests {
    use woad_identity::outbox::{self, Content, Kind, State};
    use woad_identity::realm::{self, RealmPatch, SettingsPatch};
    use woad_identity::{Caller, password, signin};
    use woad_test_realm::{FORM, vo};

    use crate::testing::{By, MIRA, World};

    /// The password of every user in the test realm.
    const OLD: &str = "correct horse";
    const NEW: &str = "A longer one, 2 words";

    fn world() -> World {
        let world = World::new();
        let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        world
    }

    async fn ask(world: &World, email: &str) -> (u16, String) {
        let path = "/iam/password-reset/token";
        let answer = world.send(By::Nobody, "POST", path, &[("content-type", FORM)], &format!("email={email}")).await;
        (answer.status, answer.text)
    }

    /// Returns the tokens in the queued emails.
    fn mailed(world: &World) -> Vec<String> {
        let read = world.memory.look(|view| {
            let found = outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system())?;
            found.iter().map(|mail| outbox::show(view, &mail.key, &Caller::system())).collect::<Result<Vec<_>, _>>()
        });
        let secret = |content| {
            let Content::Mail(mail) = content else { return None };
            Some(mail.text.lines().find_map(|line| line.split_once("/link/"))?.1.to_owned())
        };
        read.unwrap().into_iter().flatten().filter_map(|shown| shown.content).filter_map(secret).collect()
    }

    async fn reset(world: &World, by: By, body: &str) -> u16 {
        world.send(by, "POST", "/iam/password-reset", &[], body).await.status
    }

    fn is_password_of_mira(world: &World, text: &str) -> bool {
        let nobody = Caller::anonymous(None, "r1");
        let attempt = world.decided(|tx| signin::begin(tx, &vo(), "mira", None, &nobody));
        password::verify(&attempt.hash(), text).ok
    }

    #[tokio::test]
    async fn nobody_sets_a_new_password_without_the_secret_from_the_mail() {
        let world = world();
        assert_eq!(ask(&world, "mira@example.org").await, (200, String::new()));
        let [token] = mailed(&world).try_into().unwrap();
        let body = |token: &str| format!(r#"{{"updatedPassword":"{NEW}","token":"{token}"}}"#);
        let made_up = "x".repeat(token.len());
        // Even the session of the password's owner grants nothing.
        for by in [By::Nobody, By::Session(MIRA)] {
            for wrong in [format!(r#"{{"updatedPassword":"{NEW}"}}"#), body(""), body(&made_up), body("x")] {
                assert_eq!(reset(&world, by, &wrong).await, 400, "{wrong}");
            }
        }
        let short = format!(r#"{{"updatedPassword":"short","token":"{token}"}}"#);
        assert_eq!(reset(&world, By::Nobody, &short).await, 400);
        assert!(is_password_of_mira(&world, OLD));
        assert_eq!(reset(&world, By::Nobody, &body(&token)).await, 201);
        assert_eq!(reset(&world, By::Nobody, &body(&token).replace(NEW, "Another one, 3 words")).await, 400, "used");
        assert!(is_password_of_mira(&world, NEW));
    }

    #[tokio::test]
    async fn strangers_do_not_learn_who_is_a_member() {
        let world = world();
        let known = ask(&world, "mira@example.org").await;
        assert_eq!(known, ask(&world, "nobody@example.org").await);
        assert_eq!(mailed(&world).len(), 1);
        let malformed = ask(&world, "mira").await;
        assert!(malformed.0 == 400 && malformed.1.starts_with("validation error: "), "{malformed:?}");
    }

    #[tokio::test]
    async fn a_link_can_be_looked_at_and_leads_to_its_page() {
        let world = world();
        ask(&world, "mira@example.org").await;
        let token = mailed(&world).remove(0);
        let path = format!("/iam/password-reset/token/{token}");
        for _ in 0..2 {
            assert_eq!(world.send(By::Nobody, "HEAD", &path, &[], "").await.status, 200);
        }
        let shown = world.send(By::Nobody, "GET", &path, &[], "").await;
        assert_eq!((shown.status, shown.location()), (303, format!("/link/{token}").as_str()));
        let unknown = format!("/iam/password-reset/token/{}", "x".repeat(token.len()));
        assert_eq!(world.send(By::Nobody, "HEAD", &unknown, &[], "").await.status, 404);
    }
}
