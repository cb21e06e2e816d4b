//! `/groups/{id}/managers`: adds and removes group managers.

use axum::response::Response;
use raft_store_core::{AbortError, Read, TxDecision};
use woad_enrolment::group_request::display_name;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::users::admin_role::{self, Role, RoleError, RoleHolder};
use woad_identity::{GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;
use woad_ui::time_format::{self, FormattedTime};

use super::{GroupContext, with_undo_fields};
use crate::path::IdPath;
use crate::picker;

/// The picker for the new manager.
const USER_QUERY: &str = "who";
/// The field in which the form of Woad 0.3 submits a suggested user.
const USER_ID: &str = "who-id";
/// The form field with the role holder, in the format of [`format_holder`].
const HOLDER: &str = "holder";
/// The form field with the role's expiry, as cluster time in ms.
const EXPIRY_FIELD: &str = "ends-ms";

/// A group manager, as shown on the group's page.
pub(super) struct GroupManagerView {
    pub(super) name: String,
    /// The last day of the role, if it expires.
    pub(super) until: Option<FormattedTime>,
    /// The holder's value for the form that revokes the role.
    pub(super) holder: String,
}

/// Formats a user or group as a form value.
fn format_holder(holder: RoleHolder) -> String {
    match holder {
        RoleHolder::User(_) => format!("person:{holder}"),
        RoleHolder::Group(_) => format!("group:{holder}"),
    }
}

fn parse_holder(text: &str) -> Option<RoleHolder> {
    match text.split_once(':')? {
        ("person", id) => UserId::parse(id).ok().map(RoleHolder::User),
        ("group", id) => GroupId::parse(id).ok().map(RoleHolder::Group),
        _ => None,
    }
}

/// Returns a holder's display name; for a group, a phrase for all of its members. Returns `None` if the holder was
/// deleted.
fn holder_name(
    request: &AuthenticatedRequest,
    view: &dyn Read,
    holder: RoleHolder,
) -> Result<Option<String>, AbortError> {
    let reader = request.authorize_read(view, Permission::ReadGroups)?;
    Ok(match holder {
        RoleHolder::User(id) => reader.user(id)?.map(|user| display_name(&user.row)),
        RoleHolder::Group(id) => {
            reader.full_name(id)?.map(|group| request.lang().with("group-page-all-members", "group", group))
        }
    })
}

/// Lists a group's managers, sorted by name.
pub(super) fn list_managers(
    request: &AuthenticatedRequest,
    view: &dyn Read,
    group: GroupId,
) -> Result<Vec<GroupManagerView>, AbortError> {
    let reader = request.authorize_read(view, Permission::ReadGroup(group))?;
    let mut holders: Vec<(RoleHolder, u64)> =
        reader.managers(group)?.into_iter().map(|entry| (RoleHolder::User(entry.user_id()), 0)).collect();
    holders.extend(reader.assigned_managers(group)?.into_iter().map(|entry| (entry.key.1, entry.row.expires_ms)));
    let mut managers = Vec::with_capacity(holders.len());
    for (holder, expires_ms) in holders {
        let until = (expires_ms != 0).then(|| time_format::format_expiry_date(request.lang(), expires_ms));
        managers.extend(holder_name(request, view, holder)?.map(|name| GroupManagerView {
            name,
            until,
            holder: format_holder(holder),
        }));
    }
    managers.sort_by(|entry, other| entry.name.cmp(&other.name));
    Ok(managers)
}

async fn render(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let user_input = FormInput::single_line(USER_QUERY, lang.text("group-page-manager-who"), "off");
    let mut inputs = vec![user_input.into_picker(PickerKind::User).with_submitted(request.form())];
    picker::populate(request, &mut inputs).await?;
    let prompt = ConfirmationPrompt {
        title: lang.with("group-page-manager-title", "group", context.row.name.as_str()),
        text: vec![plain(&lang.text("group-page-manager-text"))],
        inputs,
        errors,
        submit: lang.text("group-page-manager-submit"),
        action: format!("{}/managers", context.href()),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(context.menu_section, prompt).await
}

/// `GET /groups/{id}/managers`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let context = GroupContext::load(&request, &path, |_| Permission::Administer).await?;
    render(&request, &context, FormErrors::empty()).await
}

/// Resolves the submitted manager. The inner `Err` is the form page, shown again if the name is unknown or ambiguous.
async fn resolve_holder(
    request: &AuthenticatedRequest,
    context: &GroupContext,
) -> Result<Result<RoleHolder, Response>, PageError> {
    let lang = request.lang();
    let form = request.form();
    if let Some(holder) = form.get(HOLDER).and_then(parse_holder) {
        return Ok(Ok(holder));
    }
    let text = trim(form.get(USER_ID).or_else(|| form.get(USER_QUERY)).unwrap_or_default());
    let found = request.read(|view| picker::find_user(request.authorize_read(view, Permission::SearchUsers)?, text));
    if let Some(user) = found.await? {
        return Ok(Ok(RoleHolder::User(user.id())));
    }
    render(request, context, FormErrors::single(USER_QUERY, lang.text("group-page-manager-choose"))).await.map(Err)
}

fn error_message(lang: Lang, error: RoleError, name: &str) -> String {
    match error {
        RoleError::TooManyHolderRoles
        | RoleError::TooManyGroupRoles
        | RoleError::TooManyManagerGrants
        | RoleError::Manager(_) => lang.text("group-page-manager-many"),
        RoleError::ExtendsOwnRole => lang.text("denied-own-role"),
        RoleError::UpgradeNotFinalised => lang.text("groups-too-early"),
        RoleError::HeldPermanently => lang.with("group-page-manager-is", "name", name),
        RoleError::NotHeld | RoleError::HeldThroughGroup(_) => lang.with("group-page-manager-is-not", "name", name),
        RoleError::AlreadyExpired | RoleError::UserNotFound | RoleError::GroupNotFound | RoleError::Status(_) => {
            lang.with("group-page-manager-gone", "name", name)
        }
    }
}

/// `POST /groups/{id}/managers`: adds a manager, or removes one with `act=remove`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, |_| Permission::Administer).await?;
    if request.is_redisplay() {
        return render(&request, &context, FormErrors::empty()).await;
    }
    let holder = match resolve_holder(&request, &context).await? {
        Ok(holder) => holder,
        Err(page) => return Ok(page),
    };
    let lang = request.lang();
    let form = request.form();
    let name = request.read(|view| holder_name(&request, view, holder)).await?;
    let name = name.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let realm = request.realm();
    let caller = &request.caller;
    let role = Role::Manager(context.id);
    let is_removal = form.get(ACTION_FIELD) == Some("remove");
    let expires_ms = form.get(EXPIRY_FIELD).and_then(|ends| ends.parse().ok());
    let result = request.transact(|tx| {
        // Read the current expiry, which undo needs.
        let grants = request.authorize_read(tx, Permission::Administer)?.assigned_managers(context.id)?;
        let ended_ms = grants.iter().find(|entry| entry.key.1 == holder).map_or(0, |entry| entry.row.expires_ms);
        let decided = if is_removal {
            admin_role::revoke(tx, realm, role, holder, caller)?
        } else {
            admin_role::grant(tx, realm, role, holder, expires_ms, caller)?
        };
        let is_new = matches!(decided, TxDecision::Commit(_));
        Ok(decided.map(|result| result.map(|()| (ended_ms, is_new))))
    });
    let (ended_ms, is_new) = match result.await? {
        Ok(result) => result,
        Err(error) => {
            return request
                .redirect_with_outcome(&context.href(), FlashMessage::failure(error_message(lang, error, &name)))
                .await;
        }
    };
    let holder = format_holder(holder);
    let ended = if ended_ms == 0 { String::new() } else { ended_ms.to_string() };
    let action = format!("{}/managers", context.href());
    let outcome = if is_removal {
        let message = lang.with("group-page-manager-removed", "name", name);
        with_undo_fields(FlashMessage::success(message), &action, &[(HOLDER, &holder), (EXPIRY_FIELD, &ended)])
    } else if is_new {
        let message = lang.with("group-page-manager-added", "name", name);
        with_undo_fields(FlashMessage::success(message), &action, &[(HOLDER, &holder), (ACTION_FIELD, "remove")])
    } else {
        FlashMessage::success(lang.with("group-page-manager-is", "name", name))
    };
    request.redirect_with_outcome(&context.href(), outcome).await
}
