//! Restricts the user list to the members of a group.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, View};
use woad_identity::RecordKey as _;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::ResourceId;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use crate::panel::optional_input;
use crate::picker;

/// The parameter with the group's full name.
pub(super) const FIELD: &str = "member-of";
/// The parameter that shows the form before a group is selected.
pub(super) const OPEN_PARAMETER: (&str, &str) = ("filter", "group");
/// The size of the largest group that can be a filter, because each page reads all its memberships.
const MAX_MEMBERS: usize = 1_000;

/// Returns the members of a group. The inner error is the key of a message.
pub(super) fn find_members(
    reader: ReadAccess<'_, View<'_>>,
    name: &str,
) -> Result<Result<BTreeSet<ResourceId>, &'static str>, AbortError> {
    let Some(group) = picker::find_group(reader, name)? else { return Ok(Err("users-unknown-group")) };
    let members = reader.members(group.id(), None, MAX_MEMBERS + 1)?;
    if members.len() > MAX_MEMBERS {
        return Ok(Err("users-group-too-large"));
    }
    Ok(Ok(members.iter().map(|member| member.user_id().0).collect()))
}

/// The form in which the group is selected.
pub(super) struct GroupFilterForm {
    pub(super) input: FormInput,
    pub(super) errors: FormErrors,
}

impl GroupFilterForm {
    /// Builds the form, if the query string opens it or names a group.
    pub(super) async fn load(request: &AuthenticatedRequest) -> Result<Option<Self>, PageError> {
        let lang = request.lang();
        let name = request.query_param(FIELD);
        let mut errors = FormErrors::empty();
        if !name.is_empty() {
            let members = request.read(|view| find_members(request.authorize_read(view, Permission::ReadUsers)?, name));
            if let Err(key) = members.await? {
                errors.push(FIELD, lang.text(key));
            }
        } else if request.query_param(OPEN_PARAMETER.0).is_empty() {
            return Ok(None);
        }
        let mut input = optional_input(lang, FIELD, ["users-group", ""], name).into_picker(PickerKind::Group);
        picker::populate(request, std::slice::from_mut(&mut input)).await?;
        Ok(Some(Self { input, errors }))
    }
}
