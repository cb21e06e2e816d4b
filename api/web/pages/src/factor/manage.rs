//! A user's second factors on the account page: listing them, and removing one.

use axum::response::Response;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::authentication::factor::{self, ChangeFactorError, FactorSelector, UserFactors};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::{ConfirmationItem, ConfirmationPrompt};
use woad_ui::flash::FlashMessage;
use woad_ui::login_redirect::REAUTHENTICATION_URL;
use woad_ui::menu::MenuSection;
use woad_ui::recovery_codes;

use super::pending_sign_in::reload_realm;
use super::step_up;
use crate::error::PageError;
use crate::html::plain;
use crate::i18n::Lang;
use crate::time_format::{self, FormattedTime};
use crate::{login_redirect, page};

/// The form field that identifies a factor: [`APP`], or a passkey's ID.
const FACTOR_FIELD: &str = "factor";
const APP: &str = "app";

/// The user's second factors, as the account page shows them.
pub(crate) struct FactorsView {
    pub(crate) rows: Vec<FactorRow>,
    pub(crate) recovery_code_count: usize,
    pub(crate) has_few_recovery_codes: bool,
}

/// One second factor in the list.
pub(crate) struct FactorRow {
    /// The identifier that [`remove`] expects.
    pub(crate) id: String,
    pub(crate) kind: String,
    /// The user's label for the factor; may be empty.
    pub(crate) name: String,
    pub(crate) passwordless: bool,
    pub(crate) created_at: FormattedTime,
    pub(crate) last_used_at: Option<FormattedTime>,
}

impl FactorsView {
    pub(crate) fn new(lang: Lang, factors: &UserFactors) -> Self {
        let factor_row = |id: String, kind: &str, created_ms: u64, used_ms: u64| FactorRow {
            id,
            kind: lang.text(kind),
            name: String::new(),
            passwordless: false,
            created_at: time_format::format_date(lang, created_ms),
            last_used_at: (used_ms != 0).then(|| time_format::format_date_time(lang, used_ms)),
        };
        let app = factors.app.iter().map(|app| factor_row(APP.to_owned(), "factor-app", app.created_ms, app.used_ms));
        let passkeys = factors.passkeys.iter().map(|passkey| FactorRow {
            name: passkey.label.clone(),
            passwordless: passkey.signs_in_alone,
            ..factor_row(
                BASE64_URL_SAFE_NO_PAD.encode(&passkey.id),
                "factor-passkey",
                passkey.created_ms,
                passkey.used_ms,
            )
        });
        Self {
            rows: app.chain(passkeys).collect(),
            recovery_code_count: factors.recovery_codes.len(),
            has_few_recovery_codes: recovery_codes::is_running_low(factors),
        }
    }
}

/// Asks the user for confirmation, unless they have already confirmed. The message keys are for the title, the
/// description and the button. The confirmation form carries the hidden `field`.
pub(super) async fn require_confirmation(
    request: &AuthenticatedRequest,
    action: &str,
    [title_key, description_key, submit_key]: [&str; 3],
    field: (&str, &str),
    item: Option<ConfirmationItem>,
) -> Result<(), PageError> {
    if request.has_confirmed(action) && !request.is_redisplay() {
        return Ok(());
    }
    let lang = request.lang();
    let prompt = ConfirmationPrompt {
        title: lang.text(title_key),
        item,
        text: vec![plain(&lang.text(description_key))],
        submit: lang.text(submit_key),
        is_destructive: true,
        action: action.to_owned(),
        fields: vec![(field.0.to_owned(), field.1.to_owned())],
        confirmation_value: action.to_owned(),
        back_url: "/account/security".to_owned(),
        ..ConfirmationPrompt::default()
    };
    Err(PageError::from_response(request.render_confirmation(MenuSection::Security, prompt).await?))
}

pub(super) async fn handle_rejection(
    request: &AuthenticatedRequest,
    reason: ChangeFactorError,
) -> Result<Response, PageError> {
    match reason {
        ChangeFactorError::ReauthenticationRequired => {
            let continuation =
                login_redirect::create_continuation(&request.page, "/account/security?done=again").await?;
            let has_second_factor = request.session.has_second_factor();
            Ok(page::see_other(&if has_second_factor {
                format!("{REAUTHENTICATION_URL}&continue={continuation}")
            } else {
                step_up::page_url(&continuation)
            }))
        }
        ChangeFactorError::LastRequiredFactor | ChangeFactorError::LastSignInMethod => {
            let key = if reason == ChangeFactorError::LastSignInMethod { "factor-last-passkey" } else { "factor-last" };
            request.redirect_with_outcome("/account/security", FlashMessage::failure(request.lang().text(key))).await
        }
        // The factor has already been removed.
        _ => Ok(page::see_other("/account/security")),
    }
}

/// Describes one of the user's factors, if it exists.
async fn describe_factor(request: &AuthenticatedRequest, id: &str) -> Result<Option<ConfirmationItem>, PageError> {
    let (lang, user) = (request.lang(), request.user_id());
    let factors =
        request.read(|view| request.authorize_read(view, Permission::ManageSessions(user))?.factors(user)).await?;
    Ok(FactorsView::new(lang, &factors).rows.into_iter().find(|row| row.id == id).map(|row| ConfirmationItem {
        label: if row.name.is_empty() { row.kind } else { row.name },
        details: vec![format!("{} {}", lang.text("trusted-added"), row.created_at.text)],
    }))
}

/// Handles `POST /account/factors/remove`.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let messages = ["factor-remove-title", "factor-remove-text", "account-identity-remove"];
    let factor_id = request.form().get(FACTOR_FIELD).unwrap_or_default();
    let item = describe_factor(&request, factor_id).await?;
    require_confirmation(&request, "/account/factors/remove", messages, (FACTOR_FIELD, factor_id), item).await?;
    let selector = match factor_id {
        APP => FactorSelector::App,
        id => FactorSelector::Passkey(BASE64_URL_SAFE_NO_PAD.decode(id).unwrap_or_default()),
    };
    let result = request.transact(|tx| {
        let realm = reload_realm(&request.page, tx)?;
        factor::remove(tx, &realm, &selector, &request.caller)
    });
    match result.await? {
        Ok(()) => {
            request
                .redirect_with_outcome(
                    "/account/security",
                    FlashMessage::success(request.lang().text("factor-removed")),
                )
                .await
        }
        Err(reason) => handle_rejection(&request, reason).await,
    }
}
