//! The form field for the groups of an invitation or an invitation link.

use woad_enrolment::OfferedGroup;
use woad_enrolment::invitation::{self, MAX_GROUPS};
use woad_identity::access::{self, Permission};
use woad_identity::text::trim;
use woad_identity::{GroupId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::picker::{PickerKind, split_values};

use crate::picker;

/// The name of the picker, and the ID of the list of checkboxes.
pub(super) const GROUPS: &str = "lines-groups";
/// The field with comma-separated full names, which the form of Woad 0.3 submits.
const COMMA_SEPARATED_GROUPS: &str = "groups";
/// The prefix of the checkbox names; the group's ID follows.
const CHECKBOX_PREFIX: &str = "group-";

/// The groups to which the signed-in user may invite.
pub(super) struct GroupField {
    /// A picker for a user who may invite to any group; otherwise a checkbox for each permitted group.
    pub(super) inputs: Vec<FormInput>,
    pub(super) is_picker: bool,
}

impl GroupField {
    /// Builds the field, in which the `group` parameter preselects a group. Returns `None` if the user may not invite.
    pub(super) async fn load(request: &AuthenticatedRequest) -> Result<Option<Self>, PageError> {
        let permitted = request.read(|view| {
            Ok((
                invitation::can_invite_to_any_group(view, request.realm(), &request.caller)?,
                invitation::list_invitable_groups(view, &request.page.call.realm, &request.caller)?,
            ))
        });
        let (is_picker, offered) = permitted.await?;
        let preselected = request.query_param("group");
        let inputs = if is_picker {
            let input = FormInput::single_line(GROUPS, request.lang().text("invite-join"), "off");
            vec![FormInput { value: preselected.to_owned(), required: false, ..input }.into_picker(PickerKind::Group)]
        } else {
            let to_checkbox = |group: &OfferedGroup| FormInput {
                kind: InputKind::Checkbox,
                value: if offered.len() == 1 || group.full_name == preselected { "true" } else { "" }.to_owned(),
                ..FormInput::single_line(&format!("{CHECKBOX_PREFIX}{}", group.id), group.full_name.clone(), "off")
            };
            offered.iter().map(to_checkbox).collect()
        };
        let mut inputs: Vec<FormInput> = inputs.into_iter().map(|input| input.with_submitted(request.form())).collect();
        picker::populate(request, &mut inputs).await?;
        Ok((!inputs.is_empty()).then_some(Self { inputs, is_picker }))
    }
}

/// Resolves the submitted groups. The inner error explains why the user cannot invite to them.
pub(super) async fn parse_groups(
    request: &AuthenticatedRequest,
) -> Result<Result<Vec<GroupId>, FormErrors>, PageError> {
    let (lang, form) = (request.lang(), request.form());
    let groups = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ReadGroups)?;
        let checked = form.parameters().iter().filter_map(|(name, _)| name.strip_prefix(CHECKBOX_PREFIX));
        let typed = form.get(COMMA_SEPARATED_GROUPS).unwrap_or_default().split(',').map(trim);
        let picked = split_values(form.get(GROUPS).unwrap_or_default());
        let mut groups: Vec<GroupId> = Vec::new();
        for name in checked.chain(typed).chain(picked).filter(|name| !name.is_empty()) {
            match picker::find_group(reader, name)? {
                Some(_) if groups.len() == MAX_GROUPS => {
                    return Ok(Err(lang.with("invite-too-many", "count", MAX_GROUPS)));
                }
                Some(group) => groups.push(group.id()),
                None => return Ok(Err(lang.with("invite-no-group", "name", name))),
            }
        }
        if access::can_admit(view, request.realm(), &groups, &request.caller)? {
            return Ok(Ok(groups));
        }
        // A user who could not choose any group is denied instead.
        request.authorize_read(view, Permission::ManageAnyGroup)?;
        Ok(Err(lang.text(if groups.is_empty() { "invite-choose-group" } else { "invite-group-denied" })))
    });
    Ok(groups.await?.map_err(|message| FormErrors::single(GROUPS, message)))
}
