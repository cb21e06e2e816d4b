//! The picker for a group's parent.

use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::{GroupId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use super::visibility::GroupScope;
use crate::picker;

/// The form field for the parent group.
pub(super) const PARENT: &str = "parent";
/// The field in which the forms of Woad 0.3 submit a suggested group.
const SUGGESTED_PARENT: &str = "parent-alike";

/// A parent's ID and full name; `None` for the top level.
type ParentGroup = Option<(GroupId, String)>;

/// Builds the picker. Only a user who manages all groups may leave it empty.
pub(super) async fn build_input(
    request: &AuthenticatedRequest,
    scope: &GroupScope,
    initial: &str,
) -> Result<FormInput, PageError> {
    let lang = request.lang();
    let required = *scope != GroupScope::All;
    let mut input = FormInput {
        value: initial.to_owned(),
        hint: if required { String::new() } else { lang.text("group-page-parent-hint") },
        required,
        ..FormInput::single_line(PARENT, lang.text("group-page-parent"), "off").into_picker(PickerKind::ManagedGroup)
    }
    .with_submitted(request.form());
    picker::populate(request, std::slice::from_mut(&mut input)).await?;
    Ok(input)
}

/// Resolves the submitted parent. The inner error reports a group that is unknown or not in `scope`.
pub(super) async fn parse(
    request: &AuthenticatedRequest,
    scope: &GroupScope,
) -> Result<Result<ParentGroup, FormErrors>, PageError> {
    let form = request.form();
    let text = trim(form.get(SUGGESTED_PARENT).or_else(|| form.get(PARENT)).unwrap_or_default()).trim_matches('/');
    if text.is_empty() && *scope == GroupScope::All {
        return Ok(Ok(None));
    }
    let parent = request.read_listings(Permission::ReadGroups, |reader, lists| {
        let id = picker::find_group(reader, text)?.map(|group| group.id()).filter(|id| scope.contains(lists, *id));
        Ok(id.and_then(|id| Some((id, lists.group_name(&id.0)?))))
    });
    Ok(parent.await?.map(Some).ok_or_else(|| FormErrors::single(PARENT, request.lang().text("tree-unknown"))))
}
