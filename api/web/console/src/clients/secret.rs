//! `POST /applications/{id}/secret`: generates a new client secret, which is shown once, or revokes the old one.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{ClusterLevel, Read, Tx};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::clients::client::{
    self, Client, ClientOperationError, ClientSecret, RevocationScope, SecretOverlapError,
};
use woad_identity::{ClientId, TxResult, fail};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::html::{message_with_text, plain};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_summary, page, time_format};

use super::tabs::ClientTab;
use super::{find_client, href, not_found_error, path_client_id};
use crate::client_form::ClientCredentialsPage;
use crate::path::IdPath;

/// The checkbox that also revokes all of the client's tokens.
const LEAKED: &str = "leaked";
/// The field with the seconds for which the old secret stays valid.
const OVERLAP: &str = "overlap";
/// The field that is present to revoke the old secret instead of generating a new one.
const REVOKE_OLD: &str = "revoke-old";
const DAY_SECONDS: u64 = 86_400;

/// Returns the creation time of the newest secret. The user confirms that time, so submitting the form twice replaces
/// the secret only once.
fn confirmation_value(client: &Client) -> String {
    client.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or_default().to_string()
}

fn build_inputs(lang: Lang, can_overlap: bool) -> Vec<FormInput> {
    let durations = [3600, DAY_SECONDS, 7 * DAY_SECONDS, 30 * DAY_SECONDS]
        .map(|seconds| InputChoice::new(seconds.to_string(), time_format::format_duration(lang, seconds)));
    let none = InputChoice::new("0", lang.text("client-keys-no-overlap"));
    let overlap = FormInput {
        kind: InputKind::Select(std::iter::once(none).chain(durations).collect()),
        value: (7 * DAY_SECONDS).to_string(),
        ..FormInput::single_line(OVERLAP, lang.text("client-keys-overlap"), "off")
    };
    let leaked = crate::panel::checkbox_input(lang, LEAKED, ["clients-leaked", "clients-leaked-hint"]);
    can_overlap.then_some(overlap).into_iter().chain([leaked]).collect()
}

/// Applies the confirmed form. The inner error is a message key.
fn apply(
    request: &AuthenticatedRequest,
    tx: &mut Tx<'_>,
    id: &ClientId,
    secret: &ClientSecret,
) -> TxResult<(), &'static str> {
    let (realm, caller, form) = (request.realm(), &request.caller, request.form());
    if !find_client(request, tx, id)?.is_some_and(|client| request.has_confirmed(&confirmation_value(&client.row))) {
        return fail("denied-changed");
    }
    if form.has(REVOKE_OLD) {
        return Ok(client::revoke_old_secret(tx, realm, id, caller)?.map(|result| result.or(Err("denied-no-client"))));
    }
    let Ok(seconds) = form.get(OVERLAP).unwrap_or("0").parse::<u32>() else { return fail("clients-wrong-span") };
    if seconds == 0 || form.has(LEAKED) {
        let scope = if form.has(LEAKED) { RevocationScope::IncludingTokens } else { RevocationScope::SecretOnly };
        let decision = client::rotate_secret(tx, realm, id, secret, scope, caller)?;
        return Ok(decision.map(|result| result.map(drop).or(Err("clients-no-secret"))));
    }
    let to_key = |error| match error {
        ClientOperationError::NotFound => "denied-no-client",
        ClientOperationError::Other(SecretOverlapError::SecretNotUsed(_)) => "clients-no-secret",
        ClientOperationError::Other(SecretOverlapError::InvalidDuration) => "clients-wrong-span",
        ClientOperationError::Other(SecretOverlapError::RotationInProgress) => "client-keys-two",
        ClientOperationError::Other(SecretOverlapError::UpgradeNotFinalised) => "denied-too-early",
    };
    let decision = client::rotate_secret_with_overlap(tx, realm, id, secret, seconds, caller)?;
    Ok(decision.map(|result| result.map(drop).map_err(to_key)))
}

/// Changes the client's secrets after confirmation.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let lang = request.lang();
    let (client, level) = request.read(|view| Ok((find_client(&request, view, &id)?, view.level()))).await?;
    let client = client.ok_or_else(|| not_found_error(&request))?;
    let name = client_summary::display_name(&client);
    let back_url = ClientTab::Credentials.href(&id);
    let revokes_old = request.form().has(REVOKE_OLD);
    let confirmation_value = confirmation_value(&client.row);
    if !request.has_confirmed(&confirmation_value) {
        let (title, submit, inputs) = if revokes_old {
            ("client-keys-revoke-title", "client-keys-revoke", Vec::new())
        } else {
            let can_overlap = level >= ClusterLevel::RELEASE_0_4 && !client.row.secrets.is_empty();
            ("clients-secret-title", "clients-secret-submit", build_inputs(lang, can_overlap))
        };
        let prompt = ConfirmationPrompt {
            title: lang.with(title, "name", name),
            text: vec![plain(&lang.text("clients-secret-text"))],
            inputs,
            submit: lang.text(submit),
            action: href(&id, "/secret"),
            fields: revokes_old.then(|| (REVOKE_OLD.to_owned(), "true".to_owned())).into_iter().collect(),
            confirmation_value,
            back_url,
            is_destructive: revokes_old,
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let secret = ClientSecret::from_random(&request.page.random()?);
    if let Err(key) = request.transact(|tx| apply(&request, tx, &id, &secret)).await? {
        return request.redirect_with_outcome(&back_url, FlashMessage::failure(lang.text(key))).await;
    }
    if revokes_old {
        return request.redirect_with_outcome(&back_url, FlashMessage::success(lang.text("client-keys-revoked"))).await;
    }
    let layout = request.read(|view| request.layout(view, MenuSection::Applications)).await?;
    let credentials = ClientCredentialsPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        title: lang.text("clients-secret-new"),
        heading: message_with_text(lang, "clients-secret-of", "name", name),
        id: id.to_string(),
        secret: Some(secret),
        issuer: request.page.call.realm.row.issuer.clone(),
        next: back_url,
    };
    Ok(page::render_console(StatusCode::OK, &credentials))
}
