//! `POST /people/{id}`: asks for confirmation of an action on one user, and passes it to the module that executes it.

use axum::response::Response;
use raft_store_core::StoredRecord;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;
use woad_ui::{login_redirect, page};

use super::action::UserAction;
use super::outcome::UserActionOutcome;
use super::{
    admin_roles, attributes_and_labels, aup_signature, confirm, delete_erase, href, linked_credentials, load_user,
    password_link, reset_mfa, revoke_consent, revoke_sessions, trusted_devices,
};
use crate::path::IdPath;

async fn execute(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let id = user.id();
    match action {
        UserAction::EmailLink | UserAction::ShowLink => password_link::email_or_show(request, user, action).await,
        UserAction::Delete | UserAction::Erase => delete_erase::remove_user(request, user, action).await,
        UserAction::AddCertificate
        | UserAction::RemoveCertificate
        | UserAction::AddKey
        | UserAction::RemoveKey
        | UserAction::LinkAccount
        | UserAction::UnlinkAccount => linked_credentials::link_or_unlink(request, id, action).await,
        UserAction::SetAttribute | UserAction::SetLabel | UserAction::RemoveAttribute | UserAction::RemoveLabel => {
            attributes_and_labels::set_or_remove(request, user, action).await
        }
        UserAction::GrantRole => admin_roles::grant(request, id).await,
        UserAction::RevokeRole => admin_roles::revoke(request, id).await,
        UserAction::ResetFactors => reset_mfa::reset(request, id).await,
        UserAction::RemoveTrustedDevice => trusted_devices::remove(request, id).await,
        UserAction::SignOutEverywhere => revoke_sessions::revoke_all(request, id).await,
        UserAction::RevokeConsent => revoke_consent::revoke(request, id).await,
        UserAction::RequireAupSignature => aup_signature::require_again(request, id).await,
        UserAction::RecordAupSignature => aup_signature::record(request, id).await,
    }
}

/// Asks for confirmation if the action needs it, and otherwise executes it.
pub(in crate::users) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let user = load_user(&request, &path).await?;
    let action = UserAction::from_form(request.form()).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    if user.id() == request.user_id() {
        login_redirect::ask_for_skipped_factor(&request.page, &request.session).await?;
    }
    let mut prompt = confirm::build(&request, &user, action).await?;
    if let Some(prompt) =
        prompt.take_if(|prompt| request.is_redisplay() || !request.has_confirmed(&prompt.confirmation_value))
    {
        return request.render_confirmation(MenuSection::Users, prompt).await;
    }
    let user_url = href(user.id());
    if request.is_redisplay() {
        return Ok(page::see_other(&user_url));
    }
    match execute(&request, &user, action).await? {
        UserActionOutcome::Message(outcome) => request.redirect_with_outcome(&user_url, outcome).await,
        UserActionOutcome::UserRemoved(outcome) => request.redirect_with_outcome("/people", outcome).await,
        UserActionOutcome::Page(response) => Ok(response),
        UserActionOutcome::InvalidInput(errors) => match prompt {
            Some(prompt) => {
                request.render_confirmation(MenuSection::Users, ConfirmationPrompt { errors, ..prompt }).await
            }
            None => {
                request
                    .redirect_with_outcome(
                        &user_url,
                        FlashMessage::failure(errors.iter().map(|error| error.text.clone()).collect::<String>()),
                    )
                    .await
            }
        },
    }
}
