//! `/groups/new`: creates a group.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::users::group::{CreateGroupError, NewGroup, UpdateGroupError, create};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;

use super::edit::{DESCRIPTION, NAME, description_input, join_lines, name_input};
use super::parent_field::{self, PARENT};
use super::visibility::GroupScope;
use super::{edit, href, nav_entry};
use crate::references::name_error_key;

/// The form field with the new group's ID, so that submitting the form twice creates only one group.
const ID: &str = "id";

async fn render(request: &AuthenticatedRequest, scope: &GroupScope, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let only_managed = match scope {
        GroupScope::Subtrees(roots) if roots.len() == 1 => roots.first().copied().map(GroupId),
        _ => None,
    };
    let parent_hint = GroupId::parse(request.query_param("below")).ok().or(only_managed);
    let (nav, parent_hint) = request
        .read(|view| {
            let reader = request.authorize_read(view, Permission::ManageAnyGroup)?;
            let parent_hint = parent_hint.map(|parent_hint| reader.full_name(parent_hint)).transpose()?.flatten();
            Ok((nav_entry(request, view)?, parent_hint))
        })
        .await?;
    let id = match form.get(ID).and_then(|id| GroupId::parse(id).ok()) {
        Some(id) => id,
        None => GroupId::from_random(request.page.random()?),
    };
    let inputs = vec![
        FormInput { original_value: None, ..name_input(lang, "") }.with_submitted(form),
        parent_field::build_input(request, scope, &parent_hint.unwrap_or_default()).await?,
        FormInput { original_value: None, ..description_input(lang, "") }.with_submitted(form),
    ];
    let prompt = ConfirmationPrompt {
        title: lang.text("tree-new-title"),
        inputs,
        errors,
        submit: lang.text("tree-new-submit"),
        action: "/groups/new".to_owned(),
        fields: vec![(ID.to_owned(), id.to_string())],
        back_url: "/groups".to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(nav, prompt).await
}

/// `GET /groups/new`. The `below` parameter preselects the parent group.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let scope = GroupScope::managed(&request).await?;
    render(&request, &scope, FormErrors::empty()).await
}

/// Returns the form field that caused an error, and the message key.
fn field_error(error: CreateGroupError) -> (&'static str, &'static str) {
    match error {
        CreateGroupError::NameTaken | CreateGroupError::IdInUse | CreateGroupError::BeingRemoved => {
            (NAME, "group-page-name-taken")
        }
        CreateGroupError::ParentNotFound => (PARENT, "tree-unknown"),
        CreateGroupError::NameConflict(error) => (NAME, name_error_key(&error)),
        CreateGroupError::TooDeep | CreateGroupError::NameTooLong => (NAME, "group-page-name-long"),
        CreateGroupError::Invalid(invalid) => edit::field_error(UpdateGroupError::Invalid(invalid)),
    }
}

/// `POST /groups/new`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let scope = GroupScope::managed(&request).await?;
    if request.is_redisplay() {
        return render(&request, &scope, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let form = request.form();
    let parent = match parent_field::parse(&request, &scope).await? {
        Ok(parent) => parent.map(|(id, _)| id),
        Err(errors) => return render(&request, &scope, errors).await,
    };
    let id = form.get(ID).and_then(|id| GroupId::parse(id).ok());
    let new = NewGroup {
        id: id.map_or_else(|| request.page.random().map(GroupId::from_random), Ok)?,
        name: trim(form.get(NAME).unwrap_or_default()).to_owned(),
        parent,
        description: join_lines(form.get(DESCRIPTION).unwrap_or_default()),
        ..NewGroup::default()
    };
    let result = request.transact(|tx| {
        let result = create(tx, request.realm(), &new, &request.caller)?;
        let existing = request.authorize_read(tx, Permission::ReadGroups)?.group(new.id)?;
        // The form was submitted twice.
        let is_same =
            existing.is_some_and(|existing| existing.row.name == new.name && existing.row.parent() == new.parent);
        Ok(result.map(|result| match result {
            Err(CreateGroupError::IdInUse) if is_same => Ok(()),
            result => result.map(drop),
        }))
    });
    if let Err(error) = result.await? {
        let (field, key) = field_error(error);
        return render(&request, &scope, FormErrors::single(field, lang.text(key))).await;
    }
    let outcome = FlashMessage::success(lang.with("tree-new-done", "group", new.name.as_str()));
    request.redirect_with_outcome(&href(new.id), outcome).await
}
