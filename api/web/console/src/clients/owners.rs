//! `POST /applications/{id}/owners`: adds or removes an owner of a client.

use axum::response::Response;
use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use woad_enrolment::group_request::display_name;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::clients::client::registration::{self, MAX_CLIENTS_PER_USER, MAX_OWNERS, OwnerError};
use woad_identity::text::trim;
use woad_identity::users::user::Users;
use woad_identity::{RecordKey as _, TxResult, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;

use super::owner_list::USER;
use super::{edit, href, not_found_error, path_client_id};
use crate::path::IdPath;

/// The form field with the ID of the owner to remove.
const REMOVE: &str = "remove";
/// The form field with the ID of a removed owner to restore.
const RESTORE: &str = "again-id";

/// Finds a user by username, or by an email address that only one user has.
fn resolve_user(
    request: &AuthenticatedRequest,
    tx: &Tx<'_>,
    text: &str,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    let reader = request.authorize_read(tx, Permission::ManageClients)?;
    if let Some(found) = reader.user_by_name(text)? {
        return Ok(Some(found));
    }
    let mut found = reader.users_by_email(text)?;
    Ok(if found.len() == 1 { found.pop() } else { None })
}

/// Adds, removes or restores an owner.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    if request.is_redisplay() {
        return edit::render_general(&request, &id, FormErrors::empty()).await;
    }
    let form = request.form();
    let back_url = href(&id, "/settings");
    let action_url = href(&id, "/owners");
    let user_id_field = |field: &str| form.get(field).and_then(|id| UserId::parse(id).ok());
    if let Some(user) = user_id_field(REMOVE) {
        let result = request.transact(|tx| registration::remove_owner(tx, request.realm(), &id, user, &request.caller));
        result.await?.map_err(|_| not_found_error(&request))?;
        let outcome = FlashMessage::success(lang.text("clients-owner-removed"));
        return request
            .redirect_with_outcome(&back_url, outcome.with_undo(action_url, &[(RESTORE, &user.to_string())]))
            .await;
    }
    let restored_id = user_id_field(RESTORE);
    let text = trim(form.get(USER).unwrap_or_default());
    let add = |tx: &mut Tx<'_>| -> TxResult<(UserId, String), OwnerError> {
        let owner = match restored_id {
            Some(user) => request.authorize_read(tx, Permission::ManageClients)?.user(user)?,
            None => resolve_user(&request, tx, text)?,
        };
        let Some(user) = owner else { return Ok(TxDecision::NoWrite(Err(OwnerError::UserNotFound))) };
        let result = registration::add_owner(tx, request.realm(), &id, user.id(), &request.caller)?;
        Ok(result.map(|result| result.map(|()| (user.id(), display_name(&user.row)))))
    };
    let outcome = match request.transact(add).await? {
        Ok((user, name)) => {
            let message = lang.with("clients-owner-added", "name", name);
            FlashMessage::success(message).with_undo(action_url, &[(REMOVE, &user.to_string())])
        }
        Err(OwnerError::ClientNotFound(_)) => return Err(not_found_error(&request)),
        Err(OwnerError::UserNotFound) => {
            let errors = FormErrors::single(USER, lang.with("clients-owner-unknown", "text", text));
            return edit::render_general(&request, &id, errors).await;
        }
        Err(OwnerError::TooManyOwners) => FlashMessage::failure(lang.with("clients-owners-many", "count", MAX_OWNERS)),
        Err(OwnerError::TooManyClients) => {
            FlashMessage::failure(lang.with("clients-owner-has-many", "count", MAX_CLIENTS_PER_USER))
        }
        Err(OwnerError::UpgradeNotFinalised) => FlashMessage::failure(lang.text("clients-owners-early")),
    };
    request.redirect_with_outcome(&back_url, outcome).await
}
