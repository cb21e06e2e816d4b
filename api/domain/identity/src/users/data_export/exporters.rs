//! The tables that hold data on a user, and how to find the user's records in each.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, RecordSet, StoredRecord, TableId, View, backfill};
use serde_json::{Value, json};

use super::export_json::{ToExportJson, format_timestamp, object};
use crate::RecordKey as _;
use crate::authentication::factor;
use crate::authentication::password::Passwords;
use crate::authentication::session::SessionsOfUser;
use crate::authentication::signin::{RecentSignIn, last_login, recent};
use crate::authentication::trusted_device;
use crate::clients::client::registration::ClientsOfOwner;
use crate::events::outbox::{EmailsByRecipient, MessageState, Outbox};
use crate::events::schedule::ScheduledEvents;
use crate::ids::{GroupId, RealmId};
use crate::lifecycle::certificate_request::CertificateRequestsOfUser;
use crate::lifecycle::client_use::ClientUses;
use crate::lifecycle::deletion_request::DeletionRequests;
use crate::lifecycle::expiry::{ExpiryCause, ExpiryStage, ExpiryStates, LifecycleSubject};
use crate::lifecycle::group_request::{GroupRequestState, GroupRequestsOfUser};
use crate::lifecycle::last_use::{LastUses, TimestampKey};
use crate::lifecycle::registration::{RequestStatus, RequestsOfAccount};
use crate::protocols::oauth::refresh::FamiliesOfUser;
use crate::restore::HeldDatesOfUser;
use crate::tables;
use crate::text::mailbox;
use crate::tokens::consent::ConsentsOfUser;
use crate::tokens::scope_policy::RealmPolicies;
use crate::users::admin_role::{RoleHolder, RolesOfHolder};
use crate::users::app_role::AssignmentsOfHolder;
use crate::users::group::{self, GroupsManagedBy, GroupsOfUser};
use crate::users::user::stored_proxy::StoredProxies;
use crate::users::user::{self, Provenance, Users};

type ExportFn = fn(&View<'_>, &StoredRecord<Users>) -> Result<Value, AbortError>;

/// Each table, with the name under which its records are exported. A test compares this list with the tables from which
/// a deletion removes records. A value that this version does not know is omitted, so that it does not make the whole
/// export fail.
pub(super) const EXPORTERS: &[(TableId, &str, ExportFn)] = &[
    (tables::USERS, "person", export_user),
    (tables::PASSWORDS, "password", |view, user| {
        Ok(view.get::<Passwords>(&user.key)?.map_or(Value::Null, |password| password.row.to_export_json()))
    }),
    (tables::SECOND_FACTORS, "second_factors", |view, user| {
        Ok(factor::get(view, user.realm_id(), user.id())?.to_export_json())
    }),
    (tables::TRUSTED_DEVICES, "trusted_devices", |view, user| {
        Ok(trusted_device::list_stored(view, &user.key)?.to_export_json())
    }),
    (tables::MEMBERSHIPS, "groups", |view, user| {
        export_set::<GroupsOfUser>(view, &user.key, |membership| {
            Ok(group_fields(view, membership.realm_id(), membership.group_id())?.merge_with(&membership.row))
        })
    }),
    (tables::GROUP_MANAGERS, "managed_groups", |view, user| {
        export_set::<GroupsManagedBy>(view, &user.key, |manager| {
            Ok(group_fields(view, manager.realm_id(), manager.group_id())?.merge_with(&manager.row))
        })
    }),
    (tables::GRANTED_ROLES, "roles", |view, user| {
        let holder = RoleHolder::User(user.id());
        export_set::<RolesOfHolder>(view, &(user.realm_id().clone(), holder), |assignment| {
            Ok(KeyFields(vec![("role", json!(assignment.key.2.to_string()))]).merge_with(&assignment.row))
        })
    }),
    (tables::ROLE_ASSIGNMENTS, "roles_in_applications", |view, user| {
        export_set::<AssignmentsOfHolder>(view, &(user.realm_id().clone(), RoleHolder::User(user.id())), |assignment| {
            Ok(KeyFields(vec![("role", json!(assignment.key.2.to_string()))]).merge_with(&assignment.row))
        })
    }),
    (tables::LAST_LOGINS, "last_sign_in", |view, user| {
        Ok(last_login(view, user.realm_id(), user.id())?.map_or(Value::Null, format_timestamp))
    }),
    (tables::RECENT_SIGN_INS, "recent_sign_ins", |view, user| {
        let to_json = |RecentSignIn { at_ms, failure, count, amr, client_id }| {
            object([
                ("at_ms", json!(at_ms)),
                ("failure", json!(failure)),
                ("count", json!(count)),
                ("amr", json!(amr)),
                ("client_id", json!(client_id)),
            ])
        };
        Ok(recent::list(view, user.realm_id(), user.id())?.into_iter().map(to_json).collect())
    }),
    (tables::LAST_USES, "last_use", |view, user| {
        let used = view.get::<LastUses>(&(user.realm_id().clone(), TimestampKey::Used(user.id())))?;
        Ok(used.map_or(Value::Null, |used| object([("at_ms", json!(used.row.at_ms))])))
    }),
    (tables::CLIENT_USES, "client_uses", |view, user| {
        let records = view.scan::<ClientUses>(&user.key, None, usize::MAX)?;
        Ok(records
            .iter()
            .map(|last| KeyFields(vec![("client_id", json!(last.key.2.as_str()))]).merge_with(&last.row))
            .collect())
    }),
    (tables::STORED_PROXIES, "stored_proxies", |view, user| {
        let proxies = view.get::<StoredProxies>(&user.key)?.into_iter().flat_map(|list| list.row.proxies);
        Ok(proxies
            .map(|proxy| json!({ "subject": proxy.subject, "issuer": proxy.issuer, "expires_ms": proxy.expires_ms }))
            .collect())
    }),
    (tables::CERTIFICATE_REQUESTS, "certificate_requests", |view, user| {
        export_set::<CertificateRequestsOfUser>(view, &user.key, |request| Ok(request.row.to_export_json()))
    }),
    (tables::DELETION_REQUESTS, "deletion_request", |view, user| {
        Ok(view.get::<DeletionRequests>(&user.key)?.map_or(Value::Null, |request| request.row.to_export_json()))
    }),
    (tables::SESSIONS, "sessions", |view, user| {
        export_set::<SessionsOfUser>(view, &user.key, |session| Ok(session.row.to_export_json()))
    }),
    (tables::CONSENTS, "approvals", |view, user| {
        export_set::<ConsentsOfUser>(view, &user.key, |consent| {
            Ok(KeyFields(vec![("client_id", json!(consent.client_id().as_str()))]).merge_with(&consent.row))
        })
    }),
    (tables::REFRESH_FAMILIES, "refresh_tokens", |view, user| {
        export_set::<FamiliesOfUser>(view, &user.key, |family| Ok(family.row.to_export_json()))
    }),
    (tables::CLIENT_OWNERS, "clients", |view, user| {
        export_set::<ClientsOfOwner>(view, &user.key, |client| {
            Ok(KeyFields(vec![("client_id", json!(client.client_id().as_str()))]).merge_with(&client.row))
        })
    }),
    (tables::SCOPE_POLICIES, "scope_policies", |view, user| {
        let mut policies = view.all::<RealmPolicies>(user.realm_id())?;
        policies.retain(|policy| policy.row.account == user.id().0);
        Ok(policies.iter().map(|policy| policy.row.to_export_json()).collect())
    }),
    (tables::HELD_END_TIMES, "held_end_dates", |view, user| {
        export_set::<HeldDatesOfUser>(view, &user.key, |held_dates| {
            Ok(group_fields(view, held_dates.realm_id(), held_dates.group_id())?.merge_with(&held_dates.row))
        })
    }),
    (tables::SCHEDULED_EVENTS, "scheduled_events", |view, user| {
        let events =
            view.scan::<ScheduledEvents>(&(user.realm_id().clone(), RoleHolder::User(user.id())), None, usize::MAX)?;
        Ok(events
            .iter()
            .map(|event| KeyFields(vec![("event", json!(event.key.2.to_string()))]).merge_with(&event.row))
            .collect())
    }),
    (tables::EXPIRIES, "end", |view, user| {
        let Some(expiry) = view.get::<ExpiryStates>(&(user.realm_id().clone(), LifecycleSubject::User(user.id())))?
        else {
            return Ok(Value::Null);
        };
        let stage = expiry.row.stage().ok().map(ExpiryStage::name);
        let cause = expiry.row.cause().ok().map(ExpiryCause::name);
        let timestamps = [("since_ms", expiry.row.since_ms), ("until_ms", expiry.row.until_ms)];
        let fields = [("stage", json!(stage)), ("cause", json!(cause))];
        Ok(object(fields.into_iter().chain(timestamps.map(|(name, timestamp)| (name, json!(timestamp))))))
    }),
    (tables::REGISTRATION_REQUESTS, "applications_for_the_account", |view, user| {
        export_set::<RequestsOfAccount>(view, &user.key, |request| {
            Ok(KeyFields(vec![("status", json!(request.row.status().ok().map(RequestStatus::name)))])
                .merge_with(&request.row))
        })
    }),
    (tables::GROUP_REQUESTS, "group_requests", |view, user| {
        export_set::<GroupRequestsOfUser>(view, &user.key, |request| {
            Ok(KeyFields(vec![("status", json!(request.row.state().ok().map(GroupRequestState::name)))])
                .merge_with(&request.row))
        })
    }),
    (tables::OUTBOX, "messages", export_messages),
];

/// Fields taken from a record's key, which are exported together with the record.
struct KeyFields(Vec<(&'static str, Value)>);

impl KeyFields {
    fn merge_with(self, row: &impl ToExportJson) -> Value {
        let mut fields = object(self.0);
        if let (Some(fields), Value::Object(row)) = (fields.as_object_mut(), row.to_export_json()) {
            fields.extend(row);
        }
        fields
    }
}

/// Returns a group's ID and full name, or no fields for [the group that stands for all accounts](group::ROOT).
fn group_fields(view: &View<'_>, realm: &RealmId, id: GroupId) -> Result<KeyFields, AbortError> {
    if id == group::ROOT {
        return Ok(KeyFields(Vec::new()));
    }
    let name = group::full_name(view, realm, id)?.unwrap_or_default();
    Ok(KeyFields(vec![("group", json!(name)), ("group_id", json!(id.to_string()))]))
}

#[expect(clippy::unnecessary_wraps, reason = "all exporters have the same signature")]
fn export_user(_: &View<'_>, user: &StoredRecord<Users>) -> Result<Value, AbortError> {
    Ok(KeyFields(vec![("id", json!(user.id().to_string()))]).merge_with(&user.row))
}

/// Exports the records of a set. A set that requires a higher cluster level is treated as empty.
fn export_set<S: RecordSet>(
    view: &View<'_>,
    prefix: &S::Prefix,
    export: impl Fn(&StoredRecord<S::Table>) -> Result<Value, AbortError>,
) -> Result<Value, AbortError> {
    match view.all::<S>(prefix) {
        Ok(records) => records.iter().map(export).collect(),
        Err(unavailable) if unavailable.needs_level().is_some() || unavailable.is_backfilling() => Ok(Value::Null),
        Err(error) => Err(error),
    }
}

/// Exports the emails sent to addresses that only this user has. Their content is sealed, and is deleted once they are
/// delivered.
fn export_messages(view: &View<'_>, user: &StoredRecord<Users>) -> Result<Value, AbortError> {
    let mut addresses = Vec::new();
    for email in &user.row.emails {
        // A user who enters another's address must not learn what was sent to it.
        let is_trusted = email.verified || email.provenance != Provenance::SelfService.to_stored();
        if is_trusted
            && user::find_by_email(view, user.realm_id(), &email.value)?.iter().all(|holder| holder.key == user.key)
        {
            addresses.push(&email.value);
        }
    }
    let is_own_address = |to: &str| addresses.iter().any(|address| address.eq_ignore_ascii_case(to));
    let candidates = if backfill::is_readable::<EmailsByRecipient>(view)? {
        let mut by_id = BTreeMap::new();
        for address in &addresses {
            let emails = view.scan_index::<EmailsByRecipient>(&(user.realm_id().to_string(), mailbox::key(address)))?;
            by_id.extend(emails.into_iter().map(|email| (email.key.1.0, email)));
        }
        by_id.into_values().collect()
    } else {
        view.scan::<Outbox>(user.realm_id(), None, usize::MAX)?
    };
    let mut messages = Vec::new();
    for message in candidates {
        if is_own_address(&message.row.to) {
            messages.push(
                KeyFields(vec![("state", json!(message.row.state().ok().map(MessageState::name)))])
                    .merge_with(&message.row),
            );
        }
    }
    Ok(Value::Array(messages))
}
