//! Evaluates a client's settings for a user whom an administrator picks. Nothing is issued or written.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_enrolment::group_request::display_name;
use woad_identity::UserId;
use woad_identity::access::{AccessSubject, Permission, check_client_access};
use woad_identity::clients::client::Clients;
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::token::{IssueTokenError, PreviewRequest, TokenPreview, preview_request};
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use super::kind::USER_GRANTS;
use crate::access::denial_message;
use crate::panel::required_input;
use crate::picker;

/// The query parameter with the user.
const USER: &str = "user";

/// Whether a user has access to a client.
pub(super) struct AccessVerdict {
    pub(super) title: String,
    /// The reason, if the user has no access.
    pub(super) denial: Option<String>,
}

pub(super) fn build_picker(request: &AuthenticatedRequest, label_key: &str) -> FormInput {
    required_input(request.lang(), USER, [label_key, ""], request.query_param(USER)).into_picker(PickerKind::User)
}

/// Returns the user in the picker. Naming one requires the permission to read the realm.
pub(super) fn find_chosen_user(
    request: &AuthenticatedRequest,
    view: &View<'_>,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    match request.query_param(USER) {
        "" => Ok(None),
        text => picker::find_user(request.authorize_read(view, Permission::ReadRealm)?, text),
    }
}

/// Previews the user's tokens. Returns `None` if the client signs no users in.
pub(super) fn preview_for_user(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    client: &StoredRecord<Clients>,
    user: UserId,
) -> Result<Option<TokenPreview>, AbortError> {
    let Some(grant_type) = USER_GRANTS.into_iter().find(|grant| client.row.allows_grant(*grant)) else {
        return Ok(None);
    };
    let query = PreviewRequest { client, user: Some(user), grant_type, scopes: None, expires_in: None };
    let with_second_factor = false;
    preview_request(view, &request.page.call.realm, &query, &Audience::default(), with_second_factor, &request.caller)
        .map(Some)
}

/// Returns the reason why no token would be issued.
pub(super) fn describe_denial(lang: Lang, error: &IssueTokenError, for_user: bool) -> String {
    // The English text names the claim that fails.
    let translated =
        denial_message(lang, error, for_user).filter(|_| !matches!(error, IssueTokenError::CustomClaim(_)));
    translated.unwrap_or_else(|| lang.with("token-preview-rejected", "reason", error.to_string()))
}

/// Checks whether the user can sign in to the client or, for a service, get a token with its audience.
pub(super) fn check_access(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    client: &StoredRecord<Clients>,
    user: &StoredRecord<Users>,
) -> Result<AccessVerdict, AbortError> {
    let error = match preview_for_user(request, view, client, user.key.1)? {
        Some(preview) => preview.error().cloned(),
        None => check_client_access(view, client, &[], AccessSubject::User(user.key.1))?.err().map(Into::into),
    };
    let key = match &error {
        Some(_) => "client-gate-denied",
        None if USER_GRANTS.iter().any(|grant| client.row.allows_grant(*grant)) => "client-gate-admitted",
        None => "client-gate-not-excluded",
    };
    let for_user = true;
    Ok(AccessVerdict {
        title: request.lang().with(key, "name", display_name(&user.row)),
        denial: error.map(|error| describe_denial(request.lang(), &error, for_user)),
    })
}
