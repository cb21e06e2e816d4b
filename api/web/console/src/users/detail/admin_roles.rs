//! Grants and revokes a user's administrative roles.

use woad_http::page::PageErrorKind;
use woad_identity::UserId;
use woad_identity::text::trim;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_errors::FormErrors;

use super::confirm::{DAY, MANAGER, ROLE, parse_role};
use super::outcome::UserActionOutcome;
use super::run_in_transaction;
use crate::users::group_input;

/// Grants the role selected in the form.
pub(super) async fn grant(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let form = request.form();
    let invalid =
        |field: &'static str, key: &str| UserActionOutcome::InvalidInput(FormErrors::single(field, lang.text(key)));
    let role_name = form.get(ROLE).unwrap_or_default();
    let group = if role_name == MANAGER {
        match group_input::parse(request).await? {
            Ok(group) => Some(group),
            Err(errors) => return Ok(UserActionOutcome::InvalidInput(errors)),
        }
    } else if form.has(group_input::FIELD) {
        // The other roles apply to the whole realm, which is more than the administrator selected.
        return Ok(invalid(group_input::FIELD, "user-role-not-for-group"));
    } else {
        None
    };
    let role = Role::from_name(role_name, group).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let expires_ms = match trim(form.get(DAY).unwrap_or_default()) {
        "" => None,
        day => match parse_end_of_day(day) {
            Some(expires_ms) => Some(expires_ms),
            None => return Ok(invalid(DAY, "group-requests-invalid-date")),
        },
    };
    let granted = run_in_transaction(request, |tx, realm| {
        Ok(admin_role::grant(tx, &realm.key, role, RoleHolder::User(id), expires_ms, &request.caller).into_result()?)
    });
    Ok(UserActionOutcome::from_result(lang, Some(ROLE), "user-done-role", granted.await?))
}

/// Revokes the role named in the form.
pub(super) async fn revoke(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let role =
        request.form().get(ROLE).and_then(parse_role).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let result = run_in_transaction(request, |tx, realm| {
        Ok(admin_role::revoke(tx, &realm.key, role, RoleHolder::User(id), &request.caller).into_result()?)
    });
    Ok(UserActionOutcome::from_result(request.lang(), None, "user-done-role-revoked", result.await?))
}
