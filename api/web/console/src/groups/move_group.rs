//! `/groups/{id}/move`: moves a group, with its subgroups, to another parent.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::users::group::{MAX_MOVED_MEMBERS, MoveGroupError, set_parent};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;

use super::parent_field::{self, PARENT};
use super::visibility::GroupScope;
use super::{GroupContext, with_undo_fields};
use crate::path::IdPath;
use crate::references::name_error_key;

fn form_url(context: &GroupContext) -> String {
    format!("{}/move", context.href())
}

async fn render(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let current_parent = context.full_name.rsplit_once('/').map_or("", |(current_parent, _)| current_parent);
    let prompt = ConfirmationPrompt {
        title: lang.with("group-page-move-title", "group", context.row.name.as_str()),
        text: vec![plain(&lang.text("group-page-move-text"))],
        inputs: vec![parent_field::build_input(request, &GroupScope::All, current_parent).await?],
        errors,
        submit: lang.text("group-page-move"),
        action: form_url(context),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(context.menu_section, prompt).await
}

/// `GET /groups/{id}/move`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let context = GroupContext::load(&request, &path, |_| Permission::Provision).await?;
    render(&request, &context, FormErrors::empty()).await
}

fn error_key(error: MoveGroupError) -> &'static str {
    match error {
        MoveGroupError::NotFound | MoveGroupError::ParentNotFound => "tree-unknown",
        MoveGroupError::Cycle => "group-page-move-cycle",
        MoveGroupError::NameTaken => "group-page-name-taken",
        MoveGroupError::NameConflict(error) => name_error_key(&error),
        MoveGroupError::TooDeep | MoveGroupError::NameTooLong => "group-page-name-long",
        MoveGroupError::TooManyDescendants => "group-page-move-below",
        MoveGroupError::TooManyMembers | MoveGroupError::TooManyMemberships | MoveGroupError::Membership(_) => {
            "group-page-move-members"
        }
    }
}

/// `POST /groups/{id}/move`. Asks for confirmation if the move adds members to other groups.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, |_| Permission::Provision).await?;
    if request.is_redisplay() {
        return render(&request, &context, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let current_parent = context.row.parent();
    let (parent, name) = match parent_field::parse(&request, &GroupScope::All).await? {
        Ok(Some((id, full_name))) => (Some(id), full_name),
        Ok(None) => (None, String::new()),
        Err(errors) => return render(&request, &context, errors).await,
    };
    if parent == current_parent {
        return request
            .redirect_with_outcome(&context.href(), FlashMessage::success(lang.text("group-page-move-is")))
            .await;
    }
    let members = request.read(|view| {
        let members = request.authorize_read(view, Permission::ReadGroup(context.id))?.members(
            context.id,
            None,
            MAX_MOVED_MEMBERS + 1,
        )?;
        Ok(members.len())
    });
    let members = if parent.is_some() { members.await? } else { 0 };
    let confirmation = format!("{name}:{members}");
    if members > 0 && members <= MAX_MOVED_MEMBERS && !request.has_confirmed(&confirmation) {
        let mut args = FluentArgs::new();
        args.set("count", members);
        args.set("group", name.as_str());
        let prompt = ConfirmationPrompt {
            title: lang.with("group-page-move-sure", "group", context.row.name.as_str()),
            text: vec![plain(&lang.format("group-page-move-joins", &args))],
            submit: lang.text("group-page-move"),
            action: form_url(&context),
            fields: vec![(PARENT.to_owned(), name)],
            confirmation_value: confirmation,
            back_url: context.href(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(context.menu_section, prompt).await;
    }
    let moved = request.transact(|tx| {
        Ok(set_parent(tx, request.realm(), context.id, parent, &request.caller)?.map(|result| result.map(drop)))
    });
    if let Err(error) = moved.await? {
        return render(&request, &context, FormErrors::single(PARENT, lang.text(error_key(error)))).await;
    }
    let outcome = FlashMessage::success(lang.text("group-page-moved"));
    // Offer undo only if no members were added to new ancestors, because they would stay there.
    let outcome = if members == 0 {
        let current_parent = context.full_name.rsplit_once('/').map_or("", |(current_parent, _)| current_parent);
        with_undo_fields(outcome, &form_url(&context), &[(PARENT, current_parent)])
    } else {
        outcome
    };
    request.redirect_with_outcome(&context.href(), outcome).await
}
