//! The tables that hold data on a user, and how to find the user's records in each.

use raft_store_core::{Abort, Read, Set, Stored, TableId, View};
use serde_json::{Value, json};

use super::shown::{Shown, moment, object};
use crate::app_role::AssignmentsOfHolder;
use crate::client::registration::ClientsOfOwner;
use crate::consent::ConsentsOfUser;
use crate::ending::{Cause, Endings, Stage, Whose};
use crate::group::{self, GroupsManagedBy, GroupsOfUser};
use crate::group_request::{GroupRequestState, GroupRequestsOfPerson};
use crate::ids::{GroupId, RealmId};
use crate::last_use::{LastUses, Moment};
use crate::outbox::{Outbox, State};
use crate::password::Passwords;
use crate::policy::RealmPolicies;
use crate::refresh::FamiliesOfUser;
use crate::registration::{RequestStatus, RequestsOfAccount};
use crate::restore::HeldDatesOfUser;
use crate::role::{Holder, RolesOfHolder};
use crate::schedule::ScheduledEvents;
use crate::session::SessionsOfUser;
use crate::signin::last_login;
use crate::user::{self, Provenance, Users};
use crate::{factor, tables};

type Look = fn(&View<'_>, &Stored<Users>) -> Result<Value, Abort>;

/// Each table, with the name under which its records are exported. A test compares this list with the tables from which
/// a deletion removes records. A value that this version does not know is omitted, so that it does not make the whole
/// export fail.
pub(super) const SHOWN: &[(TableId, &str, Look)] = &[
    (tables::USERS, "person", person),
    (tables::PASSWORDS, "password", |view, person| {
        Ok(view.get::<Passwords>(&person.key)?.map_or(Value::Null, |one| one.row.shown()))
    }),
    (tables::SECOND_FACTORS, "second_factors", |view, person| {
        Ok(factor::get(view, &person.key.0, person.key.1)?.shown())
    }),
    (tables::MEMBERSHIPS, "groups", |view, person| {
        all::<GroupsOfUser>(view, &person.key, |one| Ok(in_group(view, &one.key.0, one.key.2)?.chain(&one.row)))
    }),
    (tables::GROUP_MANAGERS, "managed_groups", |view, person| {
        all::<GroupsManagedBy>(view, &person.key, |one| Ok(in_group(view, &one.key.0, one.key.1)?.chain(&one.row)))
    }),
    (tables::GIVEN_ROLES, "roles", |view, person| {
        let holder = Holder::Person(person.key.1);
        all::<RolesOfHolder>(view, &(person.key.0.clone(), holder), |one| {
            Ok(Facts(vec![("role", json!(one.key.2.to_string()))]).chain(&one.row))
        })
    }),
    (tables::ROLE_ASSIGNMENTS, "roles_in_applications", |view, person| {
        all::<AssignmentsOfHolder>(view, &(person.key.0.clone(), Holder::Person(person.key.1)), |one| {
            Ok(Facts(vec![("role", json!(one.key.2.to_string()))]).chain(&one.row))
        })
    }),
    (tables::LAST_LOGINS, "last_sign_in", |view, person| {
        Ok(last_login(view, &person.key.0, person.key.1)?.map_or(Value::Null, moment))
    }),
    (tables::LAST_USES, "last_use", |view, person| {
        let used = view.get::<LastUses>(&(person.key.0.clone(), Moment::Used(person.key.1)))?;
        Ok(used.map_or(Value::Null, |used| object([("at_ms", json!(used.row.at_ms))])))
    }),
    (tables::SESSIONS, "sessions", |view, person| all::<SessionsOfUser>(view, &person.key, |one| Ok(one.row.shown()))),
    (tables::CONSENTS, "approvals", |view, person| {
        all::<ConsentsOfUser>(view, &person.key, |one| {
            Ok(Facts(vec![("client_id", json!(one.key.2.as_str()))]).chain(&one.row))
        })
    }),
    (tables::REFRESH_FAMILIES, "refresh_tokens", |view, person| {
        all::<FamiliesOfUser>(view, &person.key, |one| Ok(one.row.shown()))
    }),
    (tables::CLIENT_OWNERS, "clients", |view, person| {
        all::<ClientsOfOwner>(view, &person.key, |one| {
            Ok(Facts(vec![("client_id", json!(one.key.1.as_str()))]).chain(&one.row))
        })
    }),
    (tables::SCOPE_POLICIES, "scope_policies", |view, person| {
        let mut found = view.all::<RealmPolicies>(&person.key.0)?;
        found.retain(|policy| policy.row.account == person.key.1.0);
        Ok(found.iter().map(|policy| policy.row.shown()).collect())
    }),
    (tables::HELD_END_DATES, "held_end_dates", |view, person| {
        all::<HeldDatesOfUser>(view, &person.key, |one| Ok(in_group(view, &one.key.0, one.key.2)?.chain(&one.row)))
    }),
    (tables::SCHEDULED_EVENTS, "scheduled_events", |view, person| {
        let all =
            view.scan::<ScheduledEvents>(&(person.key.0.clone(), Holder::Person(person.key.1)), None, usize::MAX)?;
        Ok(all.iter().map(|one| Facts(vec![("event", json!(one.key.2.to_string()))]).chain(&one.row)).collect())
    }),
    (tables::ENDINGS, "end", |view, person| {
        let Some(ending) = view.get::<Endings>(&(person.key.0.clone(), Whose::Person(person.key.1)))? else {
            return Ok(Value::Null);
        };
        let (stage, cause) = (ending.row.stage().ok().map(Stage::name), ending.row.cause().ok().map(Cause::name));
        let moments = [("since_ms", ending.row.since_ms), ("until_ms", ending.row.until_ms)];
        let facts = [("stage", json!(stage)), ("cause", json!(cause))];
        Ok(object(facts.into_iter().chain(moments.map(|(name, at)| (name, json!(at))))))
    }),
    (tables::REGISTRATION_REQUESTS, "applications_for_the_account", |view, person| {
        all::<RequestsOfAccount>(view, &person.key, |one| {
            Ok(Facts(vec![("status", json!(one.row.status().ok().map(RequestStatus::name)))]).chain(&one.row))
        })
    }),
    (tables::GROUP_REQUESTS, "group_requests", |view, person| {
        all::<GroupRequestsOfPerson>(view, &person.key, |one| {
            Ok(Facts(vec![("status", json!(one.row.state().ok().map(GroupRequestState::name)))]).chain(&one.row))
        })
    }),
    (tables::OUTBOX, "messages", messages),
];

/// Fields taken from a record's key, which are exported together with the record.
struct Facts(Vec<(&'static str, Value)>);

impl Facts {
    fn chain(self, row: &impl Shown) -> Value {
        let mut all = object(self.0);
        if let (Some(all), Value::Object(row)) = (all.as_object_mut(), row.shown()) {
            all.extend(row);
        }
        all
    }
}

/// Returns a group's ID and full name, or no fields for [the group that stands for all accounts](group::ROOT).
fn in_group(view: &View<'_>, realm: &RealmId, id: GroupId) -> Result<Facts, Abort> {
    if id == group::ROOT {
        return Ok(Facts(Vec::new()));
    }
    let name = group::full_name(view, realm, id)?.unwrap_or_default();
    Ok(Facts(vec![("group", json!(name)), ("group_id", json!(id.to_string()))]))
}

#[expect(clippy::unnecessary_wraps, reason = "all exporters have the same signature")]
fn person(_: &View<'_>, person: &Stored<Users>) -> Result<Value, Abort> {
    Ok(Facts(vec![("id", json!(person.key.1.to_string()))]).chain(&person.row))
}

/// Exports the records of a set. A set that requires a higher cluster level is treated as empty.
fn all<S: Set>(
    view: &View<'_>,
    of: &S::Prefix,
    show: impl Fn(&Stored<S::Of>) -> Result<Value, Abort>,
) -> Result<Value, Abort> {
    match view.all::<S>(of) {
        Ok(found) => found.iter().map(show).collect(),
        Err(later) if later.needs_level().is_some() || later.is_filling() => Ok(Value::Null),
        Err(error) => Err(error),
    }
}

/// Exports the emails sent to addresses that only this user has. Their content is sealed, and is deleted once they are
/// delivered.
fn messages(view: &View<'_>, person: &Stored<Users>) -> Result<Value, Abort> {
    let mut own = Vec::new();
    for email in &person.row.emails {
        // A user who enters another's address must not learn what was sent to it.
        let is_known = email.verified || email.provenance != Provenance::Themselves.stored();
        if is_known && user::by_email(view, &person.key.0, &email.value)?.iter().all(|one| one.key == person.key) {
            own.push(&email.value);
        }
    }
    let is_theirs = |to: &str| own.iter().any(|address| address.eq_ignore_ascii_case(to));
    let mut found = Vec::new();
    for message in view.scan::<Outbox>(&person.key.0, None, usize::MAX)? {
        if is_theirs(&message.row.to) {
            found.push(Facts(vec![("state", json!(message.row.state().ok().map(State::name)))]).chain(&message.row));
        }
    }
    Ok(Value::Array(found))
}
