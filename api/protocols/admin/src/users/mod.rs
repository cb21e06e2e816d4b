//! Handlers for the users of a realm. A path identifies a user by ID, or by `name:` followed by the user name.

pub(crate) mod batch;
pub(crate) mod create;
pub(crate) mod erasure;
pub(crate) mod factors;
pub(crate) mod fields;
pub(crate) mod held_end_dates;
#[cfg(test)]
mod held_end_dates_test;
mod holder;
pub(crate) mod identity;
mod list;
#[cfg(test)]
mod list_test;
mod parts;
pub(crate) mod password;
pub(crate) mod rules_signature;
pub(crate) mod sessions;

use axum::Json;
use raft_store_core::{Abort, Done, Freshness, Read, Stored, Tx, View};
use woad_admin_api::user::{SetEndTime, SetValue, UserFields};
use woad_http::Problem;
use woad_identity::access::Seen;
use woad_identity::realm::Realms;
use woad_identity::step::{Step, Stop};
use woad_identity::user::{self, Attribute, Authority, Label, Provenance, Users};
use woad_identity::{RealmId, UserId};

use crate::answer::Perhaps;
use crate::call::{Call, ClusterCall, bad, not_found};
use erasure::ErasureView;
use holder::Unique;

pub(crate) use fields::UserView;
pub(crate) use list::list;
pub(crate) use parts::{part, parts};

/// Prefix of a path parameter that identifies a user or group by name instead of ID.
pub(crate) const BY_NAME: &str = "name:";
/// Maximum number of users per page. A user can take tens of KiB.
const MAX_PAGE: usize = 500;
const BY: Provenance = Provenance::Administrator;
/// In a stored record zero means "never". In a request it could also be meant as a time, so it is rejected.
const NOT_ZERO: &str = "end_time_ms must be above zero; an account without an end time never expires";

/// A reference to a user in a request.
#[derive(Clone, Debug)]
pub(crate) enum UserRef {
    Id(UserId),
    Name(String),
}

impl UserRef {
    /// Parses a path parameter: an ID, or `name:` followed by a user name.
    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        match text.strip_prefix(BY_NAME) {
            Some(name) => Ok(Self::Name(name.to_owned())),
            None => UserId::parse(text).map(Self::Id).map_err(|_| no_user()),
        }
    }

    /// Parses a reference in a body, where any text that is not an ID is a user name, with or without `name:`.
    pub(crate) fn lenient(text: &str) -> Self {
        Self::parse(text).unwrap_or_else(|_| Self::Name(text.to_owned()))
    }

    /// Returns the user, or a 404 problem.
    pub(crate) fn find(&self, seen: Seen<'_, impl Read>) -> Result<Stored<Users>, Stop<Problem>> {
        let found = match self {
            Self::Id(id) => seen.user(*id)?,
            Self::Name(name) => seen.user_by_name(name)?,
        };
        Ok(found.ok_or_else(no_user)?)
    }
}

fn no_user() -> Problem {
    not_found("user", "no-such-user")
}

/// Changes the user in the request path, in one transaction.
async fn change<T: Send>(
    call: &ClusterCall,
    mut steps: impl FnMut(&mut Tx<'_>, &Stored<Realms>, UserId) -> Result<T, Stop<Problem>> + Send,
) -> Result<Done<(UserId, T)>, Problem> {
    let named = UserRef::parse(call.parameter(1))?;
    call.transact(|tx| {
        let realm = call.realm(tx)?;
        let id = named.find(call.see(tx, &realm.key)?)?.key.1;
        Ok((id, steps(tx, &realm, id)?))
    })
    .await
}

/// Reads the user in the request path.
async fn read<T: Send>(
    call: &ClusterCall,
    mut look: impl FnMut(Seen<'_, View<'_>>, Stored<Users>) -> Result<T, Abort> + Send,
) -> Result<T, Problem> {
    let named = UserRef::parse(call.parameter(1))?;
    call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        Ok(look(seen, named.find(seen)?)?)
    })
    .await
}

/// Changes the user in the request path, and returns the updated user.
async fn change_and_show<T: Send>(
    call: &ClusterCall,
    steps: impl FnMut(&mut Tx<'_>, &Stored<Realms>, UserId) -> Result<T, Stop<Problem>> + Send,
) -> Result<Json<UserView>, Problem> {
    let done = change(call, steps).await?;
    shown(call, done.answer.0, Freshness::AtLeast(done.revision)).await.map(Json)
}

/// Loads a user and their groups for a response.
async fn shown(call: &ClusterCall, id: UserId, fresh: Freshness) -> Result<UserView, Problem> {
    let realm = call.realm_id()?;
    call.view(fresh, |view| {
        let seen = call.see(view, &realm)?;
        Ok(UserView::with_groups(seen, &seen.user(id)?.ok_or_else(no_user)?)?)
    })
    .await
}

pub(crate) async fn show(call: Call) -> Result<Json<UserView>, Problem> {
    read(&call, |seen, user| UserView::with_groups(seen, &user)).await.map(Json)
}

pub(crate) async fn update(call: Call<UserFields>) -> Result<Json<UserView>, Problem> {
    if let Some(field) = fields::of_a_new_person(&call.body) {
        return Err(bad(format!("{field} can't be changed here: it has its own operation, or is immutable")));
    }
    let (patch, if_revision) = (fields::patch(&call.body), call.if_match()?);
    let changed = change_and_show(&call, |tx, realm, id| {
        let updated = user::update(tx, realm, id, &patch, if_revision, BY, &call.caller).step();
        let seen = call.see(tx, &realm.key)?;
        updated.map_err(|refused| Unique::Fields(&patch).stop(refused, seen, id))
    });
    changed.await
}

pub(crate) async fn delete(call: Call) -> Result<Perhaps<Json<ErasureView>>, Problem> {
    if erasure::is_wanted(&call)? {
        return erasure::erase(&call).await.map(Some).map(Perhaps);
    }
    change(&call, |tx, realm, id| Ok(user::delete(tx, &realm.key, id, &call.caller).step()?)).await?;
    Ok(Perhaps(None))
}

pub(crate) async fn suspend(call: Call) -> Result<Json<UserView>, Problem> {
    set_status(&call, false).await
}

pub(crate) async fn restore(call: Call) -> Result<Json<UserView>, Problem> {
    set_status(&call, true).await
}

async fn set_status(call: &ClusterCall, active: bool) -> Result<Json<UserView>, Problem> {
    let changed =
        change_and_show(call, |tx, realm, id| Ok(user::set_status(tx, &realm.key, id, active, &call.caller).step()?));
    changed.await
}

pub(crate) async fn set_end_time(call: Call<SetEndTime>) -> Result<Json<UserView>, Problem> {
    match call.body.end_time_ms {
        0 => Err(bad(NOT_ZERO)),
        end => end_at(&call, Some(end)).await,
    }
}

pub(crate) async fn clear_end_time(call: Call) -> Result<Json<UserView>, Problem> {
    end_at(&call, None).await
}

async fn end_at(call: &ClusterCall, end_ms: Option<u64>) -> Result<Json<UserView>, Problem> {
    let changed =
        change_and_show(call, |tx, realm, id| Ok(user::set_end_time(tx, &realm.key, id, end_ms, &call.caller).step()?));
    changed.await
}

pub(crate) async fn grant(call: Call) -> Result<Json<UserView>, Problem> {
    set_authority(&call, true).await
}

pub(crate) async fn withdraw(call: Call) -> Result<Json<UserView>, Problem> {
    set_authority(&call, false).await
}

async fn set_authority(call: &ClusterCall, granted: bool) -> Result<Json<UserView>, Problem> {
    let authority = match call.parameter(2) {
        "administrator" => Authority::Administrator,
        "reader" => Authority::Reader,
        _ => return Err(not_found("authority: expected administrator or reader", "no-such-authority")),
    };
    let changed = change_and_show(call, |tx, realm, id| {
        Ok(user::set_authority(tx, &realm.key, id, authority, granted, &call.caller).step()?)
    });
    changed.await
}

pub(crate) async fn set_attribute(call: Call<SetValue>) -> Result<Json<UserView>, Problem> {
    let (name, value) = (call.parameter(2).to_owned(), call.body.value.clone());
    let attribute = Attribute { name, value, ..Attribute::default() };
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(user::set_attribute(tx, realm, id, &attribute, BY, &call.caller).step()?)
    });
    changed.await
}

pub(crate) async fn remove_attribute(call: Call) -> Result<Json<UserView>, Problem> {
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(user::remove_attribute(tx, realm, id, call.parameter(2), &call.caller).step()?)
    });
    changed.await
}

/// Returns the prefix and name of the label in the request path. The prefix may be empty.
fn label(call: &ClusterCall) -> (&str, &str) {
    let text = call.parameter(2);
    text.rsplit_once('/').unwrap_or(("", text))
}

pub(crate) async fn set_label(call: Call<SetValue>) -> Result<Json<UserView>, Problem> {
    let (prefix, name) = label(&call);
    let label = Label { prefix: prefix.to_owned(), name: name.to_owned(), value: call.body.value.clone() };
    let changed =
        change_and_show(&call, |tx, realm, id| Ok(user::set_label(tx, realm, id, &label, &call.caller).step()?));
    changed.await
}

pub(crate) async fn remove_label(call: Call) -> Result<Json<UserView>, Problem> {
    let (prefix, name) = label(&call);
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(user::remove_label(tx, realm, id, prefix, name, &call.caller).step()?)
    });
    changed.await
}

/// Reads the realm in the request path, for operations that need it before their transaction.
pub(crate) async fn realm_of(call: &ClusterCall) -> Result<(RealmId, Stored<Realms>), Problem> {
    let realm = call.read(|view| call.realm(view)).await?;
    Ok((realm.key.clone(), realm))
}
