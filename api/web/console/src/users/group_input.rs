//! The group picker of the forms that act on users.

use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::{GroupId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use crate::picker;

pub(super) const FIELD: &str = "group";

/// Builds the picker with the submitted value.
pub(super) async fn build(request: &AuthenticatedRequest, label_key: &str) -> Result<FormInput, PageError> {
    let input = FormInput::single_line(FIELD, request.lang().text(label_key), "off");
    let mut input = input.into_picker(PickerKind::ManagedGroup).with_submitted(request.form());
    picker::populate(request, std::slice::from_mut(&mut input)).await?;
    Ok(input)
}

/// Returns the submitted group, or the error to show at the field.
pub(super) async fn parse(request: &AuthenticatedRequest) -> Result<Result<GroupId, FormErrors>, PageError> {
    let text = trim(request.form().get(FIELD).unwrap_or_default());
    let group =
        request.read(|view| picker::find_group(request.authorize_read(view, Permission::ReadGroups)?, text)).await?;
    let error_key = if text.is_empty() { "users-need-group" } else { "users-unknown-group" };
    Ok(group.map(|group| group.id()).ok_or_else(|| FormErrors::single(FIELD, request.lang().text(error_key))))
}
