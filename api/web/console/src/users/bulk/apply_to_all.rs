//! Applies a bulk action to each user independently, so that a failure for one does not block the others.

use std::time::{Duration, Instant};

use futures::future::join_all;
use raft_store_core::{AbortError, PermissionDenial, StoreError, TxDecision};
use woad_enrolment::group_request::display_name;
use woad_http::page::PageErrorKind;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::listing::ResourceId;
use woad_identity::realms::realm;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::i18n::Lang;

use super::actions::{ActionEffect, BulkAction, BulkActionKind};
use super::confirm::{self, MessageKeys};
use super::handler::{MAX_LISTED_NAMES, MAX_NAME_CHARS, ReturnTarget, confirmation_token};
use super::{ARGUMENT_FIELD, USER_IDS_FIELD};
use crate::groups::undo::{self, MembershipUndo};
use crate::groups::{multiline_outcome, with_undo_fields};

/// The number of users processed concurrently. The store writes their changes together.
const CONCURRENCY: usize = 64;
/// The time limit for one request, because browsers and proxies wait for only a minute. It is zero in tests, so that
/// they see unfinished work.
const TIME_LIMIT: Duration = if cfg!(test) { Duration::ZERO } else { Duration::from_secs(20) };

/// The reason a user was skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SkipReason {
    /// The user has permissions that the caller lacks, or the caller does not manage the group.
    Denied,
    /// The domain rejected the action with this error code.
    Rejected(&'static str),
    /// The store did not respond, so the outcome is unknown.
    OutcomeUnknown,
    /// The store is temporarily unavailable.
    Unavailable,
}

impl SkipReason {
    fn message(self, lang: Lang, name: &str) -> String {
        let reason = match self {
            Self::Denied => "users-not-allowed",
            Self::Rejected("last-administrator") => "users-not-last",
            Self::Rejected("too-many-groups") => "users-not-many",
            Self::Rejected("no-such-user" | "no-such-group") => "users-not-gone",
            Self::Rejected(_) => "users-not-possible",
            Self::OutcomeUnknown => "users-not-known",
            Self::Unavailable => "users-not-now",
        };
        lang.with(reason, "name", name)
    }
}

/// The result of a bulk action.
#[derive(Default)]
pub(super) struct BulkActionSummary {
    /// The users who were changed, each with the action that undoes the change. Group changes have none.
    changed: Vec<(ResourceId, Option<BulkAction>)>,
    /// The users' previous memberships.
    before: MembershipUndo,
    rejected: Vec<(ResourceId, SkipReason)>,
    last_processed: Option<UserId>,
}

async fn apply_to_user(
    request: &AuthenticatedRequest,
    id: ResourceId,
    action: BulkAction,
) -> Result<Result<ActionEffect, SkipReason>, PageError> {
    let store_request = request.page.call.context.store_request();
    let outcome = request.page.services.store.transact(&store_request, |tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Err(AbortError::denied(PermissionDenial::CredentialInvalid));
        };
        action.apply(tx, &realm, UserId(id), &request.caller)
    });
    match outcome.await.map(|outcome| outcome.value) {
        Ok(outcome) => Ok(outcome.map_err(|failure| SkipReason::Rejected(failure.code))),
        Err(StoreError::Denied(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)) => {
            Ok(Err(SkipReason::Denied))
        }
        Err(error @ StoreError::Denied(PermissionDenial::CredentialInvalid)) => Err(request.page.store_error(error)),
        Err(StoreError::OutcomeUnknown { .. }) => Ok(Err(SkipReason::OutcomeUnknown)),
        Err(_) => Ok(Err(SkipReason::Unavailable)),
    }
}

/// Loads the display names of users.
async fn load_names(request: &AuthenticatedRequest, ids: &[ResourceId]) -> Result<Vec<String>, PageError> {
    let names = request.read(|view| {
        let reader = request.authorize_read(view, Permission::SearchUsers)?;
        let load_name = |id: &ResourceId| {
            let user = reader.user(UserId(*id))?;
            Ok(user.map_or_else(
                || UserId(*id).to_string(),
                |user| to_single_line(&display_name(&user.row), MAX_NAME_CHARS),
            ))
        };
        ids.iter().map(load_name).collect::<Result<Vec<String>, AbortError>>()
    });
    names.await
}

/// Applies the action to these users until the time limit is reached.
pub(super) async fn apply_to_all(
    request: &AuthenticatedRequest,
    ids: &[ResourceId],
    action: BulkAction,
) -> Result<BulkActionSummary, PageError> {
    let started = Instant::now();
    let mut done = BulkActionSummary::default();
    for chunk in ids.chunks(CONCURRENCY) {
        let outcomes = join_all(chunk.iter().map(|id| apply_to_user(request, *id, action))).await;
        for (id, outcome) in chunk.iter().zip(outcomes) {
            match outcome? {
                Ok(ActionEffect::Unchanged) => {}
                Ok(ActionEffect::Account(return_to)) => done.changed.push((*id, Some(return_to))),
                Ok(ActionEffect::Groups(before, after)) => {
                    done.before.record(UserId(*id), &before, &after);
                    done.changed.push((*id, None));
                }
                Err(reason) => done.rejected.push((*id, reason)),
            }
        }
        done.last_processed = chunk.last().copied().map(UserId);
        if started.elapsed() >= TIME_LIMIT {
            break;
        }
    }
    Ok(done)
}

const fn result_keys(kind: BulkActionKind) -> MessageKeys {
    let (singular_key, plural_key) = match kind {
        BulkActionKind::Suspend => ("users-done-suspend-one", "users-done-suspend"),
        BulkActionKind::Resume => ("users-done-resume-one", "users-done-resume"),
        BulkActionKind::AddToGroup => ("users-done-join-one", "users-done-join"),
        BulkActionKind::RemoveFromGroup => ("users-done-leave-one", "users-done-leave"),
        BulkActionKind::SetExpiry => ("users-done-end-one", "users-done-end"),
    };
    MessageKeys { one: singular_key, several: plural_key }
}

impl BulkActionSummary {
    /// Returns the last user for whom the action was attempted.
    pub(super) const fn last(&self) -> Option<UserId> {
        self.last_processed
    }

    /// Builds the outcome: the number of changed users and the names of the skipped ones. It has an undo button if the
    /// undo data fits into a URL.
    pub(super) async fn into_outcome(
        self,
        request: &AuthenticatedRequest,
        action: BulkAction,
        return_to: &ReturnTarget,
    ) -> Result<FlashMessage, PageError> {
        let lang = request.lang();
        let changed = self.changed.len();
        let failure = self.rejected.len();
        let mut messages = Vec::new();
        if changed > 0 {
            let single: Vec<ResourceId> = self.changed.iter().filter(|_| changed == 1).map(|(id, _)| *id).collect();
            messages.push(confirm::format_for_users(
                lang,
                result_keys(action.kind()),
                &load_names(request, &single).await?,
                changed,
            ));
        } else if failure == 0 {
            messages.push(lang.text("users-was-so"));
        }
        let listed: Vec<(ResourceId, SkipReason)> = self.rejected.iter().copied().take(MAX_LISTED_NAMES).collect();
        let names = load_names(request, &listed.iter().map(|(id, _)| *id).collect::<Vec<_>>()).await?;
        messages.extend(names.iter().zip(listed).map(|(name, (_, reason))| reason.message(lang, name)));
        if failure > MAX_LISTED_NAMES {
            messages.push(lang.with("users-not-more", "number", lang.format_number(failure - MAX_LISTED_NAMES)));
        }
        Ok(self.with_undo(multiline_outcome(messages, failure == 0), return_to))
    }

    fn with_undo(&self, outcome: FlashMessage, return_to: &ReturnTarget) -> FlashMessage {
        let mut fields = return_to.fields();
        let previous = self.before.encode().filter(|text| !text.is_empty());
        if let Some(previous) = previous {
            fields.push(("were".to_owned(), previous));
        } else {
            // A single undo form can only apply the same action to all users.
            let Some((_, Some(undo))) = self.changed.first().copied() else { return outcome };
            if self.changed.iter().any(|(_, other)| *other != Some(undo)) {
                return outcome;
            }
            let ids: Vec<ResourceId> = self.changed.iter().map(|(id, _)| *id).collect();
            let users: Vec<String> = ids.iter().map(|id| UserId(*id).to_string()).collect();
            fields.extend([
                (ACTION_FIELD.to_owned(), undo.kind().name().to_owned()),
                (ARGUMENT_FIELD.to_owned(), undo.argument()),
                (USER_IDS_FIELD.to_owned(), users.join(",")),
                (CONFIRMATION_FIELD.to_owned(), confirmation_token(undo.kind(), &ids)),
            ]);
        }
        let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        with_undo_fields(outcome, "/people", &fields)
    }
}

/// Restores users' previous memberships, adding and removing them as needed.
pub(super) async fn undo_memberships(
    request: &AuthenticatedRequest,
    previous: &str,
) -> Result<FlashMessage, PageError> {
    let before = MembershipUndo::parse(previous).ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let lang = request.lang();
    let mut failure = 0_usize;
    for (user, previous) in before.by_user() {
        let outcome = request.transact(|tx| {
            match undo::restore_memberships(tx, request.realm(), user, &previous, &request.caller) {
                Err(abort)
                    if matches!(
                        abort.denial(),
                        Some(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)
                    ) =>
                {
                    Ok(TxDecision::NoWrite(false))
                }
                decided => Ok(decided?.map(|outcome| outcome.is_ok())),
            }
        });
        failure += usize::from(!outcome.await?);
    }
    Ok(match failure {
        0 => FlashMessage::success(lang.text("users-back")),
        some => FlashMessage::failure(lang.with("users-not-back", "count", some)),
    })
}
