//! Lifecycle actions for user accounts.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx};
use serde_json::{Value, json};
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::expiry::{
    self, ExpiryCause, ExpiryStage, ExpiryState, ExpiryStates, LifecycleSubject, STAGE_LABELS, is_stage_label,
};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{self, user as domain_user};
use woad_identity::users::user::{self, DeleteUserError, Label, Provenance, UserPatch, UserStatusError, Users};
use woad_identity::{Caller, RecordKey as _, UserId};

use super::stages::LifecycleDays;
use super::{LifecycleAction, LifecycleActionError, load_state, stage_email};
use crate::dates::{format_last_day, format_last_full_day};
use crate::email::{self, EmailKind, EmailRecipient};

/// The stage that an action starts.
struct NextStage {
    stage: ExpiryStage,
    cause: ExpiryCause,
    /// When the stage ends, in cluster time in ms; zero if it lasts indefinitely.
    until_ms: u64,
    /// The email that announces the stage.
    email: Option<(EmailKind, Value)>,
}

fn plan_stage(
    action: LifecycleAction,
    days: LifecycleDays,
    now_ms: u64,
    realm: &StoredRecord<Realms>,
    account: &StoredRecord<Users>,
) -> Option<NextStage> {
    let user = &account.row.user_name;
    let end_ms = account.row.end_time_ms;
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let template_values = |until: String| json!({ "user": user, "until": until, "help": help });
    Some(match action {
        LifecycleAction::Announce => NextStage {
            stage: ExpiryStage::Announced,
            cause: ExpiryCause::EndTime,
            until_ms: end_ms,
            email: Some((EmailKind::AccountExpiring, template_values(format_last_day(end_ms)))),
        },
        LifecycleAction::Warn(cause) => {
            let until_ms = now_ms + days.grace_ms(cause);
            let until = format_last_full_day(until_ms);
            let content = match cause {
                ExpiryCause::EndTime => (EmailKind::AccountInGrace, template_values(until)),
                ExpiryCause::Unused => {
                    let days = days.unused;
                    let link = email::absolute_url(&realm.row, "/account");
                    let values = json!({ "user": user, "days": days, "until": until, "help": help, "link": link });
                    (EmailKind::AccountUnused, values)
                }
            };
            NextStage { stage: ExpiryStage::PendingSuspension, cause, until_ms, email: Some(content) }
        }
        LifecycleAction::Suspend(cause) | LifecycleAction::AnnounceRemoval(cause) => {
            let until_ms = Some(days.removal_ms()).filter(|ms| *ms != 0).map(|ms| now_ms + ms);
            let stage = if until_ms.is_some() { ExpiryStage::PendingRemoval } else { ExpiryStage::Suspended };
            let unused = cause == ExpiryCause::Unused;
            let values =
                json!({ "user": user, "unused": unused, "kept": until_ms.map(format_last_full_day), "help": help });
            NextStage {
                stage,
                cause,
                until_ms: until_ms.unwrap_or(0),
                email: Some((EmailKind::AccountExpired, values)),
            }
        }
        LifecycleAction::KeepSuspended(cause) => {
            NextStage { stage: ExpiryStage::Suspended, cause, until_ms: 0, email: None }
        }
        LifecycleAction::Remove(_) | LifecycleAction::Postpone | LifecycleAction::Cancel => return None,
    })
}

/// Applies an action if it is still due. Inner error: see [`LifecycleActionError`]. After an inner error or a result of
/// `false`, the transaction must not be committed.
pub(super) fn apply(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    action: LifecycleAction,
    random: [u8; 10],
    caller: &Caller,
) -> Result<Result<bool, LifecycleActionError>, AbortError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(account) = domain_user::get(tx, &realm.key, id)? else { return Ok(Ok(false)) };
    let state = load_state::for_user(tx, realm, &account)?;
    if state.next_action() != Some(action) {
        return Ok(Ok(false));
    }
    if action == LifecycleAction::Postpone {
        let expiry = expiry::postpone(tx, &realm.key, &LifecycleSubject::User(id))?;
        update_stage_labels(tx, realm, &account, expiry.as_ref(), caller)?;
        return Ok(Ok(true));
    }
    let now_ms = tx.now().0;
    let recipient = EmailRecipient::from_user(&account.row);
    let topic = format!("end {id}");
    let Some(mut next_stage) = plan_stage(action, state.days, now_ms, realm, &account) else {
        if action == LifecycleAction::Cancel {
            expiry::delete(tx, &realm.key, LifecycleSubject::User(id))?;
            update_stage_labels(tx, realm, &account, None, caller)?;
            return Ok(Ok(true));
        }
        let values = json!({ "user": account.row.user_name });
        let _ignored_email_error =
            stage_email::send(tx, realm, EmailKind::AccountRemoved, values, recipient.as_ref(), &topic, random)?;
        return Ok(match user::delete(tx, &realm.key, id, caller)?.into_inner() {
            Ok(()) => Ok(true),
            Err(DeleteUserError::LastAdministrator) => Err(LifecycleActionError::LastAdministrator),
            Err(DeleteUserError::NotFound) => Ok(false),
        });
    };
    let message = match next_stage.email.take() {
        Some((kind, values)) => match stage_email::send(tx, realm, kind, values, recipient.as_ref(), &topic, random)? {
            Ok(message) => message,
            // The days until removal start with a later action, which queues the email.
            Err(_) if action.is_destructive() => {
                next_stage.stage = ExpiryStage::Suspended;
                next_stage.until_ms = 0;
                None
            }
            Err(error) => return Ok(Err(error.into())),
        },
        None => None,
    };
    if matches!(action, LifecycleAction::Suspend(_)) {
        match user::suspend(tx, &realm.key, id, caller)?.into_inner() {
            Ok(_) => {}
            Err(UserStatusError::LastAdministrator) => return Ok(Err(LifecycleActionError::LastAdministrator)),
            Err(UserStatusError::NotFound | UserStatusError::ManagedBySource(_)) => return Ok(Ok(false)),
        }
    }
    let expiry = ExpiryState::new(next_stage.stage, next_stage.cause, now_ms).with_notice(next_stage.until_ms, message);
    update_stage_labels(tx, realm, &account, Some(&expiry), caller)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ExpiryStates>((realm.key.clone(), LifecycleSubject::User(id)), expiry)?;
    let changes = json!({
        "kind": "account", "stage": next_stage.stage.name(), "cause": next_stage.cause.name(), "until_ms": next_stage.until_ms,
    });
    unchecked::record_event(tx, &write_access, "ending.stage", &id.to_string(), changes)?;
    Ok(Ok(true))
}

/// Sets INDIGO IAM's lifecycle labels for a stage, or removes them. If the record has no room for more labels, the
/// lifecycle continues without them.
fn update_stage_labels(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    account: &StoredRecord<Users>,
    expiry: Option<&ExpiryState>,
    caller: &Caller,
) -> Result<(), AbortError> {
    let mut labels: Vec<Label> = account.row.labels.iter().filter(|label| !is_stage_label(label)).cloned().collect();
    if let Some(expiry) = expiry {
        let day = format_last_full_day(expiry.until_ms);
        let label_values = match expiry.stage()? {
            // INDIGO IAM has no such stage.
            ExpiryStage::Announced => None,
            ExpiryStage::PendingSuspension => Some(("PENDING_SUSPENSION", format!("works until {day}"))),
            ExpiryStage::Suspended => Some(("SUSPENDED", "suspended".to_owned())),
            ExpiryStage::PendingRemoval => Some(("PENDING_REMOVAL", format!("kept until {day}"))),
        };
        if let Some((status, text)) = label_values {
            let values = [status.to_owned(), expiry.since_ms.to_string(), text];
            let to_label =
                |(name, value): (&str, String)| Label { prefix: String::new(), name: name.to_owned(), value };
            labels.extend(STAGE_LABELS.into_iter().zip(values).map(to_label));
        }
    }
    if labels != account.row.labels {
        let patch = UserPatch { labels: Some(labels), ..UserPatch::default() };
        let _ignored_update_error =
            user::update(tx, realm, account.id(), &patch, None, Provenance::Administrator, caller)?.into_inner();
    }
    Ok(())
}
