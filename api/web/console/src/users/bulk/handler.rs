//! `POST /people`: applies a bulk action to the selected users, or to all who match a filter.
//!
//! The confirmation page states their number, and the confirmation is valid for exactly those users. If the set has
//! changed by then, it is asked for again.

use std::collections::BTreeSet;

use axum::response::Response;
use woad_enrolment::group_request::display_name;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::access::Permission;
use woad_identity::listing::ResourceId;
use woad_identity::listing::users::UserListQuery;
use woad_identity::text::{to_single_line, trim};
use woad_identity::{GroupId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

use super::actions::{BulkAction, BulkActionKind};
use super::apply_to_all::{apply_to_all, undo_memberships};
use super::confirm::{self, BulkPrompt};
use super::{ARGUMENT_FIELD, RETURN_TO_USER_FIELD, USER_IDS_FIELD};
use crate::users::filter::UserFilter;
use crate::users::group_input;

/// The prefix of the checkbox names, which is followed by the user ID.
const USER_PREFIX: &str = "person-";
/// The form field for a date.
pub(crate) const DAY: &str = "day";
/// Users are listed by name if there are at most this many.
pub(super) const MAX_LISTED_NAMES: usize = 10;
/// The maximum number of characters of a name in a list.
pub(super) const MAX_NAME_CHARS: usize = 40;

/// The users that a form selects.
#[derive(Clone, Debug)]
pub(super) enum UserSelection {
    Ids(BTreeSet<ResourceId>),
    /// All users who match the filter, on any page of the list.
    Matching(UserFilter),
}

impl UserSelection {
    fn from_form(form: &Form) -> Self {
        if form.has("all") {
            return Self::Matching(UserFilter::from_form(form));
        }
        let checked = form.parameters().iter().filter_map(|(name, _)| name.strip_prefix(USER_PREFIX));
        let listed = form.get(USER_IDS_FIELD).unwrap_or_default().split(',');
        Self::Ids(checked.chain(listed).filter_map(|id| UserId::parse(id).ok()).map(|id| id.0).collect())
    }

    /// Returns the fields that [`from_form`](Self::from_form) parses.
    pub(super) fn fields(&self) -> Vec<(String, String)> {
        match self {
            Self::Ids(ids) => {
                let ids: Vec<String> = ids.iter().map(|id| UserId(*id).to_string()).collect();
                vec![(USER_IDS_FIELD.to_owned(), ids.join(","))]
            }
            Self::Matching(_) => vec![("all".to_owned(), "true".to_owned())],
        }
    }
}

/// The page to return to after the action, as given in the form.
pub(super) struct ReturnTarget {
    filter: UserFilter,
    /// The user whose page to return to, if the form came from there.
    user: Option<UserId>,
}

impl ReturnTarget {
    fn from_form(form: &Form) -> Self {
        Self {
            filter: UserFilter::from_form(form),
            user: form.get(RETURN_TO_USER_FIELD).and_then(|id| UserId::parse(id).ok()),
        }
    }

    pub(super) fn href(&self) -> String {
        self.user.map_or_else(|| self.filter.href(), |id| format!("/people/{id}"))
    }

    pub(super) fn fields(&self) -> Vec<(String, String)> {
        let user = self.user.map_or_default(|id| id.to_string());
        let pairs = self.filter.fields().into_iter().chain([(RETURN_TO_USER_FIELD, user.as_str())]);
        pairs.filter(|(_, value)| !value.is_empty()).map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }
}

/// The users to whom an action applies.
pub(super) struct BulkTargets {
    /// The user IDs, sorted.
    pub(super) ids: Vec<ResourceId>,
    /// The names of the first few users.
    pub(super) names: Vec<String>,
}

impl BulkTargets {
    /// Returns the value that confirms an action for exactly these users.
    pub(super) fn confirmation_token(&self, kind: BulkActionKind) -> String {
        confirmation_token(kind, &self.ids)
    }
}

/// Computes the value for [`BulkTargets::confirmation_token`].
pub(crate) fn confirmation_token(kind: BulkActionKind, ids: &[ResourceId]) -> String {
    let sum = ids.iter().fold(0_u128, |sum, id| sum.wrapping_add(u128::from_be_bytes(*id)));
    format!("{} {} {sum:x}", kind.name(), ids.len())
}

/// Finds the selected users on whom the action would have an effect, starting after the ID `after`. Callers cannot
/// suspend themselves.
async fn find_targets(
    request: &AuthenticatedRequest,
    selection: &UserSelection,
    kind: BulkActionKind,
    after: Option<UserId>,
) -> Result<BulkTargets, PageError> {
    let now_ms = crate::users::cluster_time_ms(request).await?;
    let permission =
        if matches!(selection, UserSelection::Matching(_)) { Permission::ReadUsers } else { Permission::SearchUsers };
    let targets = request.read_listings(permission, |reader, lists| {
        let mut query = match selection {
            UserSelection::Ids(ids) => UserListQuery { only_ids: Some(ids.clone()), ..UserListQuery::default() },
            UserSelection::Matching(filter) => filter.to_query(reader, lists, now_ms)?,
        };
        let matches_filter = |active| query.active.is_none_or(|required| required == active);
        let mut ids: Vec<ResourceId> = Vec::new();
        if kind.required_active_state().is_none_or(matches_filter) {
            query.active = kind.required_active_state().or(query.active);
            let matching = query.select_all(&lists.users);
            ids.extend(lists.users.rows(Some(&matching)).map(|(id, _)| id));
        }
        ids.retain(|id| {
            after.is_none_or(|after| *id > after.0) && (kind != BulkActionKind::Suspend || *id != request.user_id().0)
        });
        ids.sort_unstable();
        let mut names = Vec::new();
        for id in ids.iter().take(MAX_LISTED_NAMES) {
            names
                .extend(reader.user(UserId(*id))?.map(|user| to_single_line(&display_name(&user.row), MAX_NAME_CHARS)));
        }
        Ok(BulkTargets { ids, names })
    });
    targets.await
}

/// Parses the action and its argument from the form. The inner `Err` means that the argument still has to be asked for.
async fn parse_action(
    request: &AuthenticatedRequest,
    kind: BulkActionKind,
    confirmed: bool,
) -> Result<Result<BulkAction, FormErrors>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let argument = form.get(ARGUMENT_FIELD);
    let group = argument.and_then(|id| GroupId::parse(id).ok());
    let with_group =
        if kind == BulkActionKind::AddToGroup { BulkAction::AddToGroup } else { BulkAction::RemoveFromGroup };
    Ok(match kind {
        BulkActionKind::Suspend => Ok(BulkAction::Suspend),
        BulkActionKind::Resume => Ok(BulkAction::Resume),
        BulkActionKind::AddToGroup | BulkActionKind::RemoveFromGroup if group.is_some() => {
            group.map(with_group).ok_or_else(FormErrors::empty)
        }
        BulkActionKind::SetExpiry if argument.is_some() => {
            argument.and_then(|ms| ms.parse().ok()).map(BulkAction::SetExpiry).ok_or_else(FormErrors::empty)
        }
        BulkActionKind::AddToGroup | BulkActionKind::RemoveFromGroup | BulkActionKind::SetExpiry if !confirmed => {
            Err(FormErrors::empty())
        }
        BulkActionKind::AddToGroup | BulkActionKind::RemoveFromGroup => {
            group_input::parse(request).await?.map(with_group)
        }
        BulkActionKind::SetExpiry => match trim(form.get(DAY).unwrap_or_default()) {
            "" => Ok(BulkAction::SetExpiry(0)),
            day => parse_end_of_day(day)
                .map(BulkAction::SetExpiry)
                .ok_or_else(|| FormErrors::single(DAY, lang.text("group-requests-invalid-date"))),
        },
    })
}

/// Builds the inputs for the action's argument on the confirmation page.
async fn build_inputs(request: &AuthenticatedRequest, kind: BulkActionKind) -> Result<Vec<FormInput>, PageError> {
    let lang = request.lang();
    match kind {
        BulkActionKind::AddToGroup | BulkActionKind::RemoveFromGroup => {
            Ok(vec![group_input::build(request, "users-group").await?])
        }
        BulkActionKind::SetExpiry => {
            let field = FormInput::single_line(DAY, lang.text("users-last-day"), "off");
            let hint = lang.text("users-last-day-hint");
            Ok(vec![
                FormInput { hint, required: false, max_length: 32, ..field }.into_date().with_submitted(request.form()),
            ])
        }
        BulkActionKind::Suspend | BulkActionKind::Resume => Ok(Vec::new()),
    }
}

/// Returns the outcome for an action that would affect no user.
fn no_targets_outcome(lang: Lang, kind: BulkActionKind, selection: &UserSelection) -> FlashMessage {
    FlashMessage::failure(match (kind, selection) {
        (_, UserSelection::Ids(ids)) if ids.is_empty() => lang.text("users-none-chosen"),
        (BulkActionKind::Suspend, _) => lang.text("users-none-to-suspend"),
        (BulkActionKind::Resume, _) => lang.text("users-none-to-resume"),
        _ => lang.text("users-gone"),
    })
}

/// Confirms, applies or undoes a bulk action.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let form = request.form();
    let return_target = ReturnTarget::from_form(form);
    if let Some(previous) = form.get("were") {
        let outcome = undo_memberships(&request, previous).await?;
        return request.redirect_with_outcome(&return_target.href(), outcome).await;
    }
    let selection = UserSelection::from_form(form);
    let kind = BulkActionKind::from_form(form).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let after = form.get("from").and_then(|id| UserId::parse(id).ok());
    let targets = find_targets(&request, &selection, kind, after).await?;
    if targets.ids.is_empty() {
        return request.redirect_with_outcome(&return_target.href(), no_targets_outcome(lang, kind, &selection)).await;
    }
    let confirmed = !request.is_redisplay() && request.has_confirmed(&targets.confirmation_token(kind));
    let action = match parse_action(&request, kind, confirmed).await? {
        Ok(action) if confirmed || (!request.is_redisplay() && !confirm::is_needed(kind, targets.ids.len())) => action,
        other => {
            let argument = form.get(ARGUMENT_FIELD).map(str::to_owned);
            let inputs = if argument.is_some() { Vec::new() } else { build_inputs(&request, kind).await? };
            let errors = other.err().unwrap_or_default();
            let progress = Vec::new();
            return confirm::render(
                &request,
                BulkPrompt { kind, selection, return_target, targets, after, argument, inputs, errors, progress },
            )
            .await;
        }
    };
    let summary = apply_to_all(&request, &targets.ids, action).await?;
    let last = summary.last();
    let outcome = summary.into_outcome(&request, action, &return_target).await?;
    // The time limit may have been reached: offer to continue with the remaining users.
    if last.map(|id| id.0) != targets.ids.last().copied() {
        let targets = find_targets(&request, &selection, kind, last).await?;
        if !targets.ids.is_empty() {
            let argument = Some(action.argument());
            let inputs = Vec::new();
            let errors = FormErrors::empty();
            let progress = outcome.text;
            let prompt =
                BulkPrompt { kind, selection, return_target, targets, after: last, argument, inputs, errors, progress };
            return confirm::render(&request, prompt).await;
        }
    }
    request.redirect_with_outcome(&return_target.href(), outcome).await
}
