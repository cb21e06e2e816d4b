//! Registering with an account at a provider instead of a password, as `templates/registration_providers.html` renders
//! it.

use askama::filters::Safe;
use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Read};
use woad_http::cookie;
use woad_identity::users::user::LinkedIdentity;
use woad_identity_sources::oidc_upstream::UnlinkedIdentity;

use crate::html::message_with_two_texts;
use crate::login::provider::{self, ProviderButton};
use crate::page;
use crate::page_request::PageRequest;

/// The parameter with which a visitor declines the provider account that this browser has authenticated.
const DISCARD: &str = "discard";

/// The providers that a registration page offers, or the provider account that the new account will be linked to.
pub(crate) struct ProviderChoice {
    /// The provider account that this browser has authenticated.
    pub(crate) identity: Option<UnlinkedIdentity>,
    /// The sentence that names that account.
    pub(crate) notice: Option<Safe<String>>,
    pub(crate) discard_url: String,
    pub(crate) buttons: Vec<ProviderButton>,
    /// Whether the visitor must sign in at a provider first, because the realm would not accept their password.
    pub(crate) is_required: bool,
}

/// Returns the provider account that this browser has authenticated, if its source lets users register.
pub(crate) fn read_identity(
    page_request: &PageRequest,
    read: &dyn Read,
) -> Result<Option<UnlinkedIdentity>, AbortError> {
    Ok(provider::read_unlinked_identity(page_request, read)?.filter(|identity| identity.can_register))
}

/// Returns the provider account for a submitted form. The error is the message for a form that was shown with an account
/// which has since expired.
pub(crate) fn read_submitted_account(
    page_request: &PageRequest,
    read: &dyn Read,
) -> Result<Result<Option<LinkedIdentity>, String>, AbortError> {
    Ok(match read_identity(page_request, read)? {
        None if page_request.call.form.has("with_provider") => Err(page_request.lang.text("provider-expired")),
        identity => Ok(identity.map(|identity| identity.to_linked_identity())),
    })
}

/// Makes a response discard the provider account, so that the next user of this browser does not inherit it.
pub(crate) fn discard_identity(page_request: &PageRequest, mut response: Response) -> Response {
    let cleared = page_request.call.cookie(cookie::UNLINKED_IDENTITY).and_then(|_| cookie::UNLINKED_IDENTITY.clear());
    response.headers_mut().extend(cleared.map(|cookie| (SET_COOKIE, cookie)));
    response
}

/// Reloads the page without the provider account, if the visitor has declined it.
pub(crate) fn handle_discard(page_request: &PageRequest) -> Option<Response> {
    let call = &page_request.call;
    call.query.has(DISCARD).then(|| discard_identity(page_request, page::see_other(call.parts.uri.path())))
}

impl ProviderChoice {
    /// Loads the choice for a visitor who continues to `continuation` after signing in at a provider.
    pub(crate) fn load(page_request: &PageRequest, read: &dyn Read, continuation: &str) -> Result<Self, AbortError> {
        let identity = read_identity(page_request, read)?;
        let mut buttons = if identity.is_some() {
            Vec::new()
        } else {
            provider::list_buttons(page_request, read, Some(continuation), None)?
        };
        buttons.retain(|button| button.accepts_new_users);
        let realm = &page_request.call.realm.row;
        Ok(Self {
            notice: identity.as_ref().map(|identity| {
                message_with_two_texts(
                    page_request.lang,
                    "provider-register",
                    ("provider", &identity.provider),
                    ("name", identity.display_label()),
                )
            }),
            identity,
            discard_url: format!("{}?{DISCARD}=true", page_request.call.parts.uri.path()),
            is_required: !buttons.is_empty()
                && realm.passwords_for_administrators_only
                && realm.certificate_host.is_empty(),
            buttons,
        })
    }
}
