//! The audit log filter, parsed from the query string.

use raft_store_core::{AbortError, DAY_MS, Timestamp, View};
use woad_http::page::PageErrorKind;
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::events::audit::{AuditFilter, EventName};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

/// The parameter for the user that an event concerns.
const USER: &str = "person";
/// The parameter for the actor.
const ACTOR: &str = "by";
const SINCE: &str = "since";
const UNTIL: &str = "until";
/// The parameter for an event name or a name prefix.
pub(super) const KIND: &str = "kind";

/// The criteria that select audit events.
#[derive(Default)]
pub(super) struct AuditFilterForm {
    user: Option<UserId>,
    actor: Option<String>,
    event: Option<EventName>,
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
    if let Some(user) = reader.user_by_name(text)? {
        return Ok(Some(user.id()));
    }
    Ok(match reader.users_by_email(text)?.as_slice() {
        [user] => Some(user.id()),
        _ => None,
    })
}

impl AuditFilterForm {
    /// Parses the filter from the query string.
    ///
    /// # Errors
    /// Returns an error page if the caller may not read the audit log or the event name is invalid.
    pub(super) async fn from_query(request: &AuthenticatedRequest) -> Result<Self, PageError> {
        let lang = request.lang();
        let event = match request.query_param(KIND) {
            "" => None,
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
        Ok(Self { since, until, ..filter })
    }

    /// Builds the search for events older than `before`.
    pub(super) fn to_search(&self, before: Option<u64>, limit: usize) -> AuditFilter<'static> {
        AuditFilter {
            user: self.user,
            actor: self.actor.clone(),
            event: self.event.clone(),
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
    let filter_input = |id: &str, label_key: &str, hint_key: &str| FormInput {
        value: request.query_param(id).to_owned(),
        hint: if hint_key.is_empty() { String::new() } else { lang.text(hint_key) },
        required: false,
        ..FormInput::single_line(id, lang.text(label_key), "off")
    };
    vec![
        filter_input(USER, "audit-user", "audit-user-hint"),
        filter_input(ACTOR, "audit-actor", "audit-actor-hint"),
        filter_input(SINCE, "audit-since", "audit-day-hint"),
        filter_input(UNTIL, "audit-until", ""),
    ]
}
