//! `/account/ssh-keys`: users add and remove their SSH public keys.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::text::trim;
use woad_identity::users::user::{self, LinkIdentityError, NewSshKey, Provenance, SshKeyError, SshPublicKey, limits};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::recent_login;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::input::{FormInput, InputKind};
use crate::page;

/// The form fields. The key may span several lines.
const KEY: &str = "lines-key";
const NAME: &str = "name";
/// Whether the key is the primary one; sent by the button that undoes a removal.
const PRIMARY: &str = "primary";
const FINGERPRINT: &str = "fingerprint";

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let field_value = |name: &str| form.get(name).unwrap_or_default();
    // A pasted private key must never be displayed again, not even on this page.
    let key = if SshPublicKey::parse_pasted(field_value(KEY)) == Err(SshKeyError::PrivateKey) {
        ""
    } else {
        field_value(KEY)
    };
    let inputs = vec![
        FormInput {
            kind: InputKind::TextArea,
            value: key.to_owned(),
            hint: lang.text("account-key-hint"),
            max_length: 8192,
            ..FormInput::single_line(KEY, lang.text("account-key-key"), "off")
        },
        FormInput {
            value: field_value(NAME).to_owned(),
            hint: lang.text("account-key-name-hint"),
            required: false,
            max_length: limits::IDENTITY_LABEL,
            ..FormInput::single_line(NAME, lang.text("account-key-name"), "off")
        },
    ];
    let prompt = ConfirmationPrompt {
        title: lang.text("account-key-add"),
        text: vec![plain(&lang.text("account-key-text"))],
        inputs,
        errors,
        submit: lang.text("account-key-add"),
        action: "/account/ssh-keys".to_owned(),
        back_url: "/account/certificates".to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Certificates, prompt).await
}

/// Handles `GET /account/ssh-keys`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    recent_login::require(&request).await?;
    render(&request, FormErrors::empty()).await
}

/// Parses the pasted key. Its label is the name that the user entered or, if that is empty, the comment after the key.
fn parse_key_form(request: &AuthenticatedRequest) -> Result<NewSshKey, SshKeyError> {
    let field_value = |name: &str| trim(request.form().get(name).unwrap_or_default());
    let (key, comment) = SshPublicKey::parse_pasted(field_value(KEY))?;
    let name = if field_value(NAME).is_empty() { comment.as_str() } else { field_value(NAME) };
    let label: String = name.chars().take(limits::IDENTITY_LABEL).collect();
    Ok(NewSshKey { key, label: label.trim_end().to_owned(), primary: request.form().has(PRIMARY) })
}

/// Returns the form field that an error belongs to, and its message key.
const fn to_field_error(error: LinkIdentityError) -> (&'static str, &'static str) {
    match error {
        LinkIdentityError::SshKey(SshKeyError::PrivateKey) => (KEY, "account-key-private"),
        LinkIdentityError::SshKey(SshKeyError::UnsupportedType | SshKeyError::RsaKeyTooShort) => {
            (KEY, "account-key-weak")
        }
        LinkIdentityError::Taken(_) | LinkIdentityError::Erased(_) => (KEY, "account-key-taken"),
        LinkIdentityError::TooMany(_) => (KEY, "account-key-too-many"),
        LinkIdentityError::Invalid(_) => (NAME, "register-wrong"),
        LinkIdentityError::SshKey(_) | LinkIdentityError::Certificate(_) | LinkIdentityError::NotFound => {
            (KEY, "account-key-none")
        }
    }
}

/// Handles `POST /account/ssh-keys`. Adding a key that the user already has renames it.
pub(crate) async fn add(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    recent_login::require(&request).await?;
    let lang = request.lang();
    let id = request.user_id();
    let provenance = Provenance::SelfService;
    let added = match parse_key_form(&request) {
        Ok(new) => {
            let caller = &request.caller;
            let added =
                request.transact(|tx| user::add_ssh_key(tx, request.realm(), id, &new, provenance, caller)).await?;
            added.map(|_| new.key)
        }
        Err(failure) => Err(LinkIdentityError::SshKey(failure)),
    };
    match added {
        Ok(key) => {
            let message = lang.with("account-key-added", "fingerprint", format!("SHA256:{}", key.fingerprint()));
            request.redirect_with_outcome("/account/certificates", FlashMessage::success(message)).await
        }
        Err(error) => {
            let (field, key) = to_field_error(error);
            render(&request, FormErrors::single(field, lang.text(key))).await
        }
    }
}

/// Handles `POST /account/ssh-keys/remove`. If the key no longer exists, nothing happens.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let fingerprint = request.form().get(FINGERPRINT).unwrap_or_default();
    let existing = request.session.user().row.ssh_keys.iter().find(|key| key.fingerprint == fingerprint);
    let Some(existing) = existing.filter(|_| !request.is_redisplay()) else {
        return Ok(page::see_other("/account/certificates"));
    };
    let realm = request.realm();
    let id = request.user_id();
    let caller = &request.caller;
    let _already_removed = request.transact(|tx| user::remove_ssh_key(tx, realm, id, fingerprint, caller)).await?;
    let mut undo_fields = vec![(KEY, existing.value.as_str()), (NAME, existing.label.as_str())];
    if existing.primary {
        undo_fields.push((PRIMARY, "true"));
    }
    let message = request.lang().with("account-key-removed", "fingerprint", format!("SHA256:{fingerprint}"));
    request
        .redirect_with_outcome(
            "/account/certificates",
            FlashMessage::success(message).with_undo("/account/ssh-keys", &undo_fields),
        )
        .await
}
