//! The audit log filter, parsed from the query string.

use raft_store_core::{AbortError, DAY_MS, Timestamp, View};
use woad_http::page::PageErrorKind;
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::events::audit::{AuditEventBody, AuditFilter, EventName};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use super::rejections::RejectedAttempts;
use crate::panel::optional_input;
use crate::picker;

/// The parameter for the user that an event concerns.
const USER: &str = "person";
/// The parameter for the actor.
const ACTOR: &str = "by";
const SINCE: &str = "since";
const UNTIL: &str = "until";
/// The parameter for an event name or a name prefix.
pub(super) const KIND: &str = "kind";
/// The kind that selects sessions, and also rejected and incomplete sign-ins.
pub(super) const SIGN_INS: &str = "session.";

/// The criteria that select audit events.
#[derive(Default)]
pub(super) struct AuditFilterForm {
    user: Option<UserId>,
    actor: Option<String>,
    event: Option<EventName>,
    only_sign_ins: bool,
    since: Option<Timestamp>,
    until: Option<Timestamp>,
    /// The errors for criteria that could not be parsed or resolved.
    pub(super) errors: FormErrors,
}

/// Finds a user by ID, username or email address. A deleted user can be found only by ID.
fn resolve_user(reader: ReadAccess<'_, View<'_>>, text: &str) -> Result<Option<UserId>, AbortError> {
    if let Ok(id) = UserId::parse(text) {
        return Ok(Some(id));
    }
    Ok(picker::find_user(reader, text)?.map(|user| user.id()))
}

/// Returns whether an event is about a sign-in, whether it succeeded or not, or about a sign-out.
fn is_sign_in(body: &AuditEventBody<'_>) -> bool {
    [SIGN_INS, "sign_in."].iter().any(|prefix| body.event_name.starts_with(prefix))
        || RejectedAttempts::list(body).is_some_and(|list| list.iter().any(RejectedAttempts::is_sign_in))
}

impl AuditFilterForm {
    /// Parses the filter from the query string.
    ///
    /// # Errors
    /// Returns an error page if the caller may not read the audit log or the event name is invalid.
    pub(super) async fn from_query(request: &AuthenticatedRequest) -> Result<Self, PageError> {
        let lang = request.lang();
        let event = match request.query_param(KIND) {
            "" | SIGN_INS => None,
            name => Some(EventName::parse(name).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?),
        };
        let filter = request.read(|view| {
            let reader = request.authorize_read(view, Permission::ReadAudit)?;
            let mut filter = Self { event: event.clone(), ..Self::default() };
            let user = request.query_param(USER);
            let actor = request.query_param(ACTOR);
            if !user.is_empty() {
                filter.user = resolve_user(reader, user)?;
                if filter.user.is_none() {
                    filter.errors.push(USER, lang.text("audit-no-users"));
                }
            }
            if !actor.is_empty() {
                // Actors are not always users.
                filter.actor = Some(resolve_user(reader, actor)?.map_or_else(|| actor.to_owned(), |id| id.to_string()));
            }
            Ok(filter)
        });
        let mut filter = filter.await?;
        let mut parse_day = |name: &'static str, before: u64| {
            let text = request.query_param(name);
            let end = parse_end_of_day(text);
            if end.is_none() && !text.is_empty() {
                filter.errors.push(name, lang.text("audit-invalid-date"));
            }
            end.map(|end| Timestamp(end.saturating_sub(before)))
        };
        let since = parse_day(SINCE, DAY_MS);
        let until = parse_day(UNTIL, 0);
        Ok(Self { since, until, only_sign_ins: request.query_param(KIND) == SIGN_INS, ..filter })
    }

    /// Returns whether these attempts match. An event matches as soon as some of its attempts do.
    pub(super) fn matches_attempts(&self, attempts: &RejectedAttempts) -> bool {
        (!self.only_sign_ins || attempts.is_sign_in())
            && self.user.is_none_or(|id| UserId::parse(&attempts.subject) == Ok(id))
    }

    /// Builds the search for events older than `before`.
    pub(super) fn to_search(&self, before: Option<u64>, limit: usize) -> AuditFilter<'static> {
        AuditFilter {
            user: self.user,
            actor: self.actor.clone(),
            event: self.event.clone(),
            body_filter: if self.only_sign_ins { Some(is_sign_in) } else { None },
            since: self.since,
            until: self.until,
            before,
            limit,
            ..AuditFilter::default()
        }
    }
}

/// Builds the inputs of the filter form.
pub(super) fn build_inputs(lang: Lang, request: &AuthenticatedRequest) -> Vec<FormInput> {
    let input = |id: &str, label_key: &str| optional_input(lang, id, [label_key, ""], request.query_param(id));
    vec![
        input(USER, "audit-user").into_picker(PickerKind::User),
        FormInput { hint: lang.text("audit-actor-hint"), ..input(ACTOR, "audit-actor").into_picker(PickerKind::User) },
        input(SINCE, "audit-since").into_date(),
        input(UNTIL, "audit-until").into_date(),
    ]
}
