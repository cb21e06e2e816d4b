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
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::forgotten_password::{self, MAX_ACCOUNTS};
use woad_http::IamError;
use woad_http::operation::OperationResponse;
use woad_http::password_pool::PasswordPoolError;
use woad_identity::RecordKey as _;
use woad_identity::authentication::password;
use woad_identity::authentication::password_reset_link;
use woad_identity::opaque_token::TokenHash;
use woad_identity::text::trim;
use woad_identity::users::user::is_email;
use zeroize::Zeroizing;

use crate::operation::{AuthenticatedCall, IamCall, Operation, OperationTable, RedirectResponse};
use crate::path::TokenPath;

const TOKEN_PATH: &str = "/iam/password-reset/token/{token}";

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let request_operation =
        Operation::post("/iam/password-reset/token", "Email a password reset link").query(&["email"]);
    table
        .with_optional_auth(&request_operation, self::request_link)
        .with_optional_auth(&Operation::head(TOKEN_PATH, "Check whether a password reset link is valid"), check_link)
        .with_optional_auth(
            &Operation::get(TOKEN_PATH, "Redirect to the page of a password reset link"),
            redirect_to_page,
        )
        .with_optional_auth(
            &Operation::post("/iam/password-reset", "Set a password with a reset link's token"),
            reset_password,
        )
}

/// A plain-text response.
struct TextResponse(StatusCode, String);

impl OperationResponse for TextResponse {
    const STATUS: StatusCode = StatusCode::OK;
    const MEDIA_TYPE: &'static str = "text/plain";

    fn into_http_response(self) -> Response {
        (self.0, self.1).into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

fn text_response(status: StatusCode, text: impl Into<String>) -> TextResponse {
    TextResponse(status, text.into())
}

/// Emails a reset link. The response is the same whether or not an account has the email address.
async fn request_link(call: IamCall) -> Result<TextResponse, IamError> {
    let email = trim(call.param("email").unwrap_or_default());
    if !is_email(email) {
        return Ok(text_response(StatusCode::BAD_REQUEST, "validation error: please specify a valid email address"));
    }
    let mut fresh = Vec::with_capacity(MAX_ACCOUNTS);
    while fresh.len() < MAX_ACCOUNTS {
        fresh.push(LinkRandomness::new(call.services.random()?, call.services.random()?));
    }
    let requested = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(forgotten_password::request_reset(
            tx,
            &realm,
            call.services.has_mail_server,
            forgotten_password::ResetRequest { login: email, client_ip: call.client_ip(), language: "" },
            &fresh,
            &call.caller,
        )?
        .into_inner())
    });
    Ok(match requested.await?.value {
        Ok(()) => text_response(StatusCode::OK, ""),
        Err(error) => text_response(StatusCode::SERVICE_UNAVAILABLE, error.to_string()),
    })
}

/// Returns the link that a token belongs to, if it is still valid.
async fn find_valid_link(
    call: &AuthenticatedCall,
    token: &str,
) -> Result<Option<(TokenHash, password_reset_link::LiveLink)>, IamError> {
    call.check_throttle("link", token)?;
    let Some(hash) = TokenHash::from_presented(token) else { return Ok(None) };
    let lookup =
        call.view(Freshness::Linearizable, |view| Ok(password_reset_link::validate(view, call.realm_id(), &hash)?));
    Ok(lookup.await?.ok().map(|link| (hash, link)))
}

fn link_not_found() -> TextResponse {
    text_response(StatusCode::NOT_FOUND, "No account found for this reset key")
}

async fn check_link(call: IamCall<(), TokenPath>) -> Result<TextResponse, IamError> {
    let link = find_valid_link(&call, &call.path.token).await?;
    Ok(link.map_or_else(link_not_found, |_| text_response(StatusCode::OK, "ok")))
}

/// Redirects to our own page, which has the form and explains what to do if the link is no longer valid.
async fn redirect_to_page(call: IamCall<(), TokenPath>) -> Result<RedirectResponse, IamError> {
    let token = call.path.token.as_str();
    let is_well_formed = TokenHash::from_presented(token).is_some();
    Ok(RedirectResponse(format!("/link/{}", if is_well_formed { token } else { "-" })))
}

/// A new password, and the token from the emailed link.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Reset")]
struct ResetPasswordRequest {
    #[serde(default)]
    updated_password: String,
    #[serde(default)]
    token: String,
}

async fn reset_password(call: IamCall<ResetPasswordRequest>) -> Result<TextResponse, IamError> {
    let ResetPasswordRequest { updated_password, token } = call.public_body()?;
    let new = Zeroizing::new(updated_password);
    let bad_request = |text: String| Ok(text_response(StatusCode::BAD_REQUEST, text));
    let invalid =
        |error: &str| bad_request(format!("Invalid reset password: [resetPasswordDTO.updatedPassword : {error}]"));
    let invalid_link =
        || bad_request("The reset key is unknown, already used or expired: request a new link".to_owned());
    let Some((hash, link)) = find_valid_link(&call, &token).await? else { return invalid_link() };
    if new.is_empty() {
        return invalid("The password cannot be empty");
    }
    if let Err(error) = password::check_policy(&call.realm.row, &link.user.row, &new) {
        return invalid(&error.to_string());
    }
    let user = link.user.id();
    let temporary = call.read(|view| Ok(password::load_temporary_hash(view, call.realm_id(), user)?)).await?;
    if let Some(temporary) = temporary
        && call.services.password_pool.verify(temporary, new.clone()).await?.matches
    {
        return invalid("The new password must differ from the temporary one");
    }
    let hashed = call.services.password_pool.hash(new, call.services.random()?).await?;
    // The password was already validated, so the only remaining failure is a lack of memory.
    let new = hashed.map_err(|_| IamError::from(PasswordPoolError::Failed))?;
    let result = call
        .transact(|tx| Ok(password_reset_link::redeem(tx, call.realm_id(), &hash, &new, &call.caller)?.into_inner()));
    if result.await?.value.is_err() { invalid_link() } else { Ok(text_response(StatusCode::CREATED, "")) }
}

#[cfg(test)]
mod tests {
    use woad_identity::Caller;
    use woad_identity::authentication::{password, signin};
    use woad_identity::events::outbox::{self, MessageContent, MessageKind, MessageState};
    use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
    use woad_test_realm::{FORM_CONTENT_TYPE, vo};

    use crate::testing::{Fixture, MIRA, TestCaller};

    /// The password of every user in the test realm.
    const OLD: &str = "correct horse";
    const NEW: &str = "A longer one, 2 words";

    fn new_fixture() -> Fixture {
        let fixture = Fixture::new();
        let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        fixture
    }

    async fn request_link(fixture: &Fixture, email: &str) -> (u16, String) {
        let path = "/iam/password-reset/token";
        let response = fixture
            .send(
                TestCaller::Anonymous,
                "POST",
                path,
                &[("content-type", FORM_CONTENT_TYPE)],
                &format!("email={email}"),
            )
            .await;
        (response.status, response.text)
    }

    /// Returns the tokens in the queued emails.
    fn emailed_tokens(fixture: &Fixture) -> Vec<String> {
        let read = fixture.memory_store.with_view(|view| {
            let entries = outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())?;
            entries
                .iter()
                .map(|email| outbox::load_entry(view, &email.key, &Caller::system()))
                .collect::<Result<Vec<_>, _>>()
        });
        let extract_token = |content| {
            let MessageContent::Email(email) = content else { return None };
            Some(email.text.lines().find_map(|line| line.split_once("/link/"))?.1.to_owned())
        };
        read.unwrap().into_iter().flatten().filter_map(|entry| entry.content).filter_map(extract_token).collect()
    }

    async fn reset_password(fixture: &Fixture, caller: TestCaller, body: &str) -> u16 {
        fixture.send(caller, "POST", "/iam/password-reset", &[], body).await.status
    }

    fn is_miras_password(fixture: &Fixture, text: &str) -> bool {
        let anonymous = Caller::anonymous(None, "r1");
        let attempt = fixture.run_operation(|tx| signin::begin(tx, &vo(), "mira", None, &anonymous));
        password::verify(&attempt.hash(), text).matches
    }

    #[tokio::test]
    async fn reset_requires_the_token_from_the_email() {
        let fixture = new_fixture();
        assert_eq!(request_link(&fixture, "mira@example.org").await, (200, String::new()));
        let [token] = emailed_tokens(&fixture).try_into().unwrap();
        let reset_body = |token: &str| format!(r#"{{"updatedPassword":"{NEW}","token":"{token}"}}"#);
        let made_up = "x".repeat(token.len());
        // Even the session of the password's owner grants nothing.
        for caller in [TestCaller::Anonymous, TestCaller::Session(MIRA)] {
            for wrong in
                [format!(r#"{{"updatedPassword":"{NEW}"}}"#), reset_body(""), reset_body(&made_up), reset_body("x")]
            {
                assert_eq!(reset_password(&fixture, caller, &wrong).await, 400, "{wrong}");
            }
        }
        let short = format!(r#"{{"updatedPassword":"short","token":"{token}"}}"#);
        assert_eq!(reset_password(&fixture, TestCaller::Anonymous, &short).await, 400);
        assert!(is_miras_password(&fixture, OLD));
        assert_eq!(reset_password(&fixture, TestCaller::Anonymous, &reset_body(&token)).await, 201);
        assert_eq!(
            reset_password(&fixture, TestCaller::Anonymous, &reset_body(&token).replace(NEW, "Another one, 3 words"))
                .await,
            400,
            "used"
        );
        assert!(is_miras_password(&fixture, NEW));
    }

    #[tokio::test]
    async fn reset_request_does_not_reveal_whether_an_account_exists() {
        let fixture = new_fixture();
        let known_response = request_link(&fixture, "mira@example.org").await;
        assert_eq!(known_response, request_link(&fixture, "unknown@example.org").await);
        assert_eq!(emailed_tokens(&fixture).len(), 1);
        let malformed = request_link(&fixture, "mira").await;
        assert!(malformed.0 == 400 && malformed.1.starts_with("validation error: "), "{malformed:?}");
    }

    #[tokio::test]
    async fn link_can_be_checked_and_redirects_to_its_page() {
        let fixture = new_fixture();
        request_link(&fixture, "mira@example.org").await;
        let token = emailed_tokens(&fixture).remove(0);
        let path = format!("/iam/password-reset/token/{token}");
        for _ in 0..2 {
            assert_eq!(fixture.send(TestCaller::Anonymous, "HEAD", &path, &[], "").await.status, 200);
        }
        let entry = fixture.send(TestCaller::Anonymous, "GET", &path, &[], "").await;
        assert_eq!((entry.status, entry.location()), (303, format!("/link/{token}").as_str()));
        let unknown = format!("/iam/password-reset/token/{}", "x".repeat(token.len()));
        assert_eq!(fixture.send(TestCaller::Anonymous, "HEAD", &unknown, &[], "").await.status, 404);
    }
}
