//! `POST /groups/{id}`: sets the expiry of the selected memberships or removes them, and undoes either action.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use raft_store_core::{PermissionDenial, Read as _, Tx, TxDecision};
use woad_enrolment::group_request::display_name;
use woad_enrolment::membership_expiry::{ExtendMembershipError, extend};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::text::{to_single_line, trim};
use woad_identity::users::group::{MembershipError, MembershipPeriod, add_member, remove_member};
use woad_identity::users::user::Provenance;
use woad_identity::{TxResult, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::flash::FlashMessage;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::urls;

use super::detail::{self, GroupFormErrors};
use super::member_list::PAGE_SIZE;
use super::undo::{MembershipPeriods, MembershipUndo, load_memberships, restore_memberships};
use super::{GroupContext, multiline_outcome};
use crate::path::IdPath;

/// The prefix of the checkbox names, which is followed by the user ID.
pub(super) const USER_PREFIX: &str = "person-";
/// The form field with the last day of membership.
pub(super) const EXPIRY_FIELD: &str = "ends";
/// The form field that holds [`MembershipUndo::encode`].
const PREVIOUS: &str = "were";
/// The maximum number of characters of a name shown in an outcome message.
const MAX_NAME_CHARS: usize = 40;

/// An action on a user's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MemberAction {
    /// Adds the user, optionally until the given cluster time in ms.
    Add(Option<u64>),
    /// Sets the membership's expiry. Zero means never.
    SetExpiry(u64),
    /// Removes the user from the group.
    Remove,
}

/// The reason a membership was left unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SkipReason {
    /// The user has left the group or was deleted.
    MemberNotFound,
    /// The user is not in the parent group, and the caller may not add them to it.
    NotInParent,
    /// A membership cannot outlast the membership in the parent group.
    OutlastsParent,
    /// The expiry is in the past.
    AlreadyExpired,
    /// The user is in too many groups.
    TooManyGroups,
    /// The group grants permissions that the caller does not have.
    Outranked,
    /// The membership is managed by the user's identity source.
    ManagedBySource,
}

impl From<MembershipError> for SkipReason {
    fn from(error: MembershipError) -> Self {
        match error {
            MembershipError::GroupNotFound | MembershipError::UserNotFound => Self::MemberNotFound,
            MembershipError::TooMany => Self::TooManyGroups,
            MembershipError::EmptyPeriod => Self::AlreadyExpired,
            MembershipError::ManagedBySource => Self::ManagedBySource,
        }
    }
}

impl From<ExtendMembershipError> for SkipReason {
    fn from(error: ExtendMembershipError) -> Self {
        match error {
            ExtendMembershipError::NotMember => Self::MemberNotFound,
            ExtendMembershipError::ParentExpiresEarlier => Self::OutlastsParent,
            ExtendMembershipError::NotLater => Self::AlreadyExpired,
            ExtendMembershipError::Membership(error) => error.into(),
        }
    }
}

impl SkipReason {
    /// Returns a message that names the user.
    fn message(self, lang: Lang, name: String) -> String {
        match self {
            Self::MemberNotFound => lang.with("group-page-not-gone", "name", name),
            Self::NotInParent => lang.with("group-page-not-above", "name", name),
            Self::OutlastsParent => lang.with("group-page-not-longer", "name", name),
            Self::AlreadyExpired => lang.with("group-page-not-over", "name", name),
            Self::TooManyGroups => lang.with("group-page-not-many", "name", name),
            Self::ManagedBySource => lang.with("source-membership", "name", name),
            Self::Outranked => lang.with("group-page-not-outranked", "name", name),
        }
    }
}

/// The result of an action on several users.
#[derive(Default)]
pub(super) struct MemberActionSummary {
    /// The names of the users whose membership changed.
    pub(super) changed: Vec<String>,
    /// The names of the users who needed no change.
    pub(super) unchanged: Vec<String>,
    /// A message for each user who was skipped.
    pub(super) rejected: Vec<String>,
    /// A message for each address that was invited instead.
    pub(super) invited: Vec<String>,
    /// The data needed to undo the action.
    pub(super) before: MembershipUndo,
}

impl MemberActionSummary {
    /// Builds the outcome, with a line per user. `changed` and `unchanged` are keys of messages that take `$name`.
    pub(super) fn into_outcome(
        self,
        lang: Lang,
        context: &GroupContext,
        changed: &str,
        unchanged: &str,
    ) -> FlashMessage {
        let is_success = self.rejected.is_empty();
        let format_line = |key: &str, name: String| {
            let mut args = FluentArgs::new();
            args.set("name", name);
            args.set("group", context.row.name.as_str());
            lang.format(key, &args)
        };
        let mut messages = self.rejected;
        messages.extend(self.changed.into_iter().map(|name| format_line(changed, name)));
        messages.extend(self.unchanged.into_iter().map(|name| format_line(unchanged, name)));
        // Undo would not revoke the invitations.
        let can_undo = self.invited.is_empty();
        messages.extend(self.invited);
        let outcome = multiline_outcome(messages, is_success);
        match self.before.encode().filter(|text| can_undo && !text.is_empty()) {
            Some(text) => outcome.with_undo(context.href(), &[(ACTION_FIELD, "back"), (PREVIOUS, &text)]),
            None => outcome,
        }
    }
}

fn apply(
    tx: &mut Tx<'_>,
    request: &AuthenticatedRequest,
    context: &GroupContext,
    user: UserId,
    action: MemberAction,
) -> TxResult<(), SkipReason> {
    let realm = request.realm();
    let group = context.id;
    let caller = &request.caller;
    let add = |tx: &mut Tx<'_>, period| -> TxResult<(), SkipReason> {
        let result = add_member(tx, realm, user, group, period, Provenance::Administrator, caller)?;
        Ok(result.map(|result| result.map(drop).map_err(SkipReason::from)))
    };
    let expires_ms = match action {
        MemberAction::Remove => {
            return Ok(remove_member(tx, realm, user, group, caller)?.map(|result| result.map_err(SkipReason::from)));
        }
        MemberAction::Add(expires_ms) => {
            return add(tx, expires_ms.map(|expires_ms| MembershipPeriod { starts_ms: 0, expires_ms }));
        }
        MemberAction::SetExpiry(expires_ms) => expires_ms,
    };
    let membership = request.authorize_read(tx, Permission::ManageGroup(group))?.membership(user, group)?;
    let Some(membership) = membership.map(|membership| membership.row) else {
        return Ok(TxDecision::NoWrite(Err(SkipReason::MemberNotFound)));
    };
    if expires_ms != 0 && expires_ms <= tx.now().0 {
        return Ok(TxDecision::NoWrite(Err(SkipReason::AlreadyExpired)));
    }
    if membership.expires_ms == expires_ms {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if membership.expires_ms != 0 && (expires_ms == 0 || expires_ms > membership.expires_ms) {
        // This also extends the subgroup memberships that would have expired with it.
        let result = extend(tx, realm, user, group, expires_ms, caller)?;
        return Ok(result.map(|result| result.map_err(SkipReason::from)));
    }
    add(tx, Some(MembershipPeriod { starts_ms: membership.starts_ms, expires_ms }))
}

/// Whether a change is stored or only computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ApplyMode {
    DryRun,
    Commit,
}

/// Applies an action to one user, or in a dry run only computes the change. Returns the memberships before and after.
async fn apply_to_user(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    user: UserId,
    action: MemberAction,
    mode: ApplyMode,
) -> Result<Result<(MembershipPeriods, MembershipPeriods), SkipReason>, PageError> {
    let realm = request.realm();
    let caller = &request.caller;
    let try_apply = |tx: &mut Tx<'_>| -> TxResult<(MembershipPeriods, MembershipPeriods), SkipReason> {
        let before = load_memberships(tx, realm, user, caller)?;
        let decision = apply(tx, request, context, user, action)?;
        let after = load_memberships(tx, realm, user, caller)?;
        let decision = decision.map(|result| result.map(|()| (before, after)));
        Ok(if mode == ApplyMode::DryRun { TxDecision::NoWrite(decision.into_inner()) } else { decision })
    };
    let result = request.transact(|tx| match try_apply(tx) {
        Err(abort) => match abort.denial() {
            // The denial concerns only this user: the caller's permission to manage the group was checked earlier.
            Some(PermissionDenial::MissingPermission(_)) => Ok(TxDecision::NoWrite(Err(SkipReason::NotInParent))),
            Some(PermissionDenial::Outranked) => Ok(TxDecision::NoWrite(Err(SkipReason::Outranked))),
            _ => Err(abort),
        },
        decided => decided,
    });
    result.await
}

/// Applies an action to several users independently, so that a failure for one does not block the others.
pub(super) async fn apply_to_all(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    users: &[UserId],
    action: MemberAction,
) -> Result<MemberActionSummary, PageError> {
    let names = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ManageGroup(context.id))?;
        users
            .iter()
            .map(|user_id| {
                Ok(reader.user(*user_id)?.map(|user| to_single_line(&display_name(&user.row), MAX_NAME_CHARS)))
            })
            .collect()
    });
    let names: Vec<Option<String>> = names.await?;
    let mut summary = MemberActionSummary::default();
    for (user_id, name) in users.iter().zip(names) {
        // A user who has been deleted in the meantime has no name to report.
        let Some(name) = name else { continue };
        match apply_to_user(request, context, *user_id, action, ApplyMode::Commit).await? {
            Ok((before, after)) if before == after => summary.unchanged.push(name),
            Ok((before, after)) => {
                summary.before.record(*user_id, &before, &after);
                summary.changed.push(name);
            }
            Err(reason) => summary.rejected.push(reason.message(request.lang(), name)),
        }
    }
    Ok(summary)
}

/// Returns the URL of the list page from which the form was submitted, at the same position.
pub(super) fn return_url(call: &PageCall) -> String {
    let query_param = |name| call.query.get(name).unwrap_or_default();
    urls::with_parameters(call, &[("after", query_param("after"))])
}

/// Builds the confirmation for removing users. It is needed only if the undo data does not fit into a URL.
async fn removal_prompt(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    users: &[UserId],
) -> Result<Option<ConfirmationPrompt>, PageError> {
    let mut before = MembershipUndo::default();
    for user in users {
        if let Ok((previous, current)) =
            apply_to_user(request, context, *user, MemberAction::Remove, ApplyMode::DryRun).await?
        {
            before.record(*user, &previous, &current);
        }
    }
    let lang = request.lang();
    let subgroups = before.group_count().saturating_sub(1);
    let confirmation = format!("{} {subgroups}", users.len());
    if before.encode().is_some() || request.has_confirmed(&confirmation) {
        return Ok(None);
    }
    let mut fields = vec![(ACTION_FIELD.to_owned(), "remove".to_owned())];
    fields.extend(users.iter().map(|user| (format!("{USER_PREFIX}{user}"), "true".to_owned())));
    Ok(Some(ConfirmationPrompt {
        title: lang.format_count("group-page-remove-title", users.len()),
        text: vec![plain(&lang.format_count("group-page-remove-below", subgroups))],
        submit: lang.with("group-page-remove", "group", context.row.name.as_str()),
        is_destructive: true,
        action: return_url(&request.page.call),
        fields,
        confirmation_value: confirmation,
        back_url: return_url(&request.page.call),
        ..ConfirmationPrompt::default()
    }))
}

/// Restores memberships to their state before an action.
async fn undo_changes(request: &AuthenticatedRequest, context: &GroupContext) -> Result<Response, PageError> {
    let before = MembershipUndo::parse(request.form().get(PREVIOUS).unwrap_or_default());
    let before = before.ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let realm = request.realm();
    let caller = &request.caller;
    let mut failures = 0;
    for (user, previous) in before.by_user() {
        let result = request.transact(|tx| match restore_memberships(tx, realm, user, &previous, caller) {
            Err(abort)
                if matches!(
                    abort.denial(),
                    Some(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)
                ) =>
            {
                Ok(TxDecision::NoWrite(false))
            }
            decided => Ok(decided?.map(|result| result.is_ok())),
        });
        failures += usize::from(!result.await?);
    }
    let lang = request.lang();
    let outcome = match failures {
        0 => FlashMessage::success(lang.text("group-page-back")),
        count => FlashMessage::failure(lang.format_count("group-page-not-back", count)),
    };
    request.redirect_with_outcome(&context.href(), outcome).await
}

/// `POST /groups/{id}`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ManageGroup).await?;
    if request.is_redisplay() {
        return detail::render(&request, &context, GroupFormErrors::default()).await;
    }
    let lang = request.lang();
    let form = request.form();
    let action = form.get(ACTION_FIELD).unwrap_or_default();
    if action == "back" {
        return undo_changes(&request, &context).await;
    }
    let selected = form.parameters().iter().filter_map(|(name, _)| UserId::parse(name.strip_prefix(USER_PREFIX)?).ok());
    let selected: Vec<UserId> = selected.take(PAGE_SIZE).collect();
    if selected.is_empty() {
        return detail::render(&request, &context, GroupFormErrors::general(lang.text("group-page-no-users"))).await;
    }
    let (action, changed, unchanged) = match action {
        "remove" => {
            if let Some(prompt) = removal_prompt(&request, &context, &selected).await? {
                return request.render_confirmation(context.menu_section, prompt).await;
            }
            (MemberAction::Remove, "group-page-removed", "group-page-was-out")
        }
        "end" => match trim(form.get(EXPIRY_FIELD).unwrap_or_default()) {
            "" => (MemberAction::SetExpiry(0), "group-page-endless", "group-page-was-endless"),
            day => match parse_end_of_day(day) {
                Some(expires_ms) => (MemberAction::SetExpiry(expires_ms), "group-page-ends", "group-page-was-ending"),
                None => {
                    return detail::render(
                        &request,
                        &context,
                        GroupFormErrors::for_field(EXPIRY_FIELD, lang.text("group-requests-invalid-date")),
                    )
                    .await;
                }
            },
        },
        _ => return Err(request.page.fail(PageErrorKind::BadRequest)),
    };
    let outcome =
        apply_to_all(&request, &context, &selected, action).await?.into_outcome(lang, &context, changed, unchanged);
    request.redirect_with_outcome(&return_url(&request.page.call), outcome).await
}
