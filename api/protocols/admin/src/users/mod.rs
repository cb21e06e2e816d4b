//! Handlers for the users of a realm. A path identifies a user by ID, or by `name:` followed by the user name.

pub(crate) mod aup_signatures;
pub(crate) mod authorities;
pub(crate) mod batch;
pub(crate) mod certificates;
mod conflicts;
pub(crate) mod create;
pub(crate) mod data_export;
pub(crate) mod end_time;
pub(crate) mod erasure;
pub(crate) mod factors;
pub(crate) mod fields;
pub(crate) mod held_end_times;
#[cfg(test)]
mod held_end_times_test;
pub(crate) mod labels_and_attributes;
pub(crate) mod linked_identities;
mod list;
#[cfg(test)]
mod list_test;
mod parts;
pub(crate) mod password;
pub(crate) mod sessions;
pub(crate) mod sign_ins;
pub(crate) mod ssh_keys;
pub(crate) mod suspend_resume;
pub(crate) mod trusted_devices;

use axum::Json;
use raft_store_core::{AbortError, Freshness, Read, StoreResponse, StoredRecord, Tx, View};
use woad_admin_api::EmptyBody;
use woad_admin_api::user::UserFields;
use woad_http::Problem;
use woad_identity::access::ReadAccess;
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::user::{self, Provenance, Users};
use woad_identity::{RealmId, UserId};

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::UserPath;
use crate::responses::OptionalResponse;
use conflicts::UniqueValue;
use erasure::ErasureView;

pub(crate) use fields::UserView;
pub(crate) use list::list;
pub(crate) use parts::{to_api_part, to_record_parts};

/// Prefix of a path parameter that identifies a user or group by name instead of ID.
pub(crate) const BY_NAME: &str = "name:";
/// Maximum number of users per page. A user can take tens of KiB.
const MAX_PAGE: usize = 500;
/// In a stored record zero means "never". In a request it could also be meant as a time, so it is rejected.
const ZERO_END_TIME_ERROR: &str = "end_time_ms must be above zero; an account without an end time never expires";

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
            None => UserId::parse(text).map(Self::Id).map_err(|_| user_not_found()),
        }
    }

    /// Parses a reference in a body, where any text that is not an ID is a user name, with or without `name:`.
    pub(crate) fn parse_lenient(text: &str) -> Self {
        Self::parse(text).unwrap_or_else(|_| Self::Name(text.to_owned()))
    }

    /// Returns the user, or a 404 problem.
    pub(crate) fn load(&self, access: ReadAccess<'_, impl Read>) -> Result<StoredRecord<Users>, HandlerError<Problem>> {
        let user = match self {
            Self::Id(id) => access.user(*id)?,
            Self::Name(name) => access.user_by_name(name)?,
        };
        Ok(user.ok_or_else(user_not_found)?)
    }
}

fn user_not_found() -> Problem {
    not_found("user", "no-such-user")
}

/// Changes the user in the request path, in one transaction.
pub(crate) async fn change_user<T: Send>(
    call: &ClusterCall,
    name_or_id: &str,
    mut steps: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>, UserId) -> Result<T, HandlerError<Problem>> + Send,
) -> Result<StoreResponse<(UserId, T)>, Problem> {
    let user_ref = UserRef::parse(name_or_id)?;
    call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        let id = user_ref.load(call.authorize_read(tx, &realm.key)?)?.key.1;
        Ok((id, steps(tx, &realm, id)?))
    })
    .await
}

/// Reads the user in the request path.
async fn read_user<T: Send>(
    call: &ClusterCall,
    path: &UserPath,
    mut read_fn: impl FnMut(ReadAccess<'_, View<'_>>, StoredRecord<Users>) -> Result<T, AbortError> + Send,
) -> Result<T, Problem> {
    let user_ref = UserRef::parse(&path.user)?;
    call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        Ok(read_fn(access, user_ref.load(access)?)?)
    })
    .await
}

/// Changes the user in the request path, and returns the updated user.
async fn change_and_show<T: Send>(
    call: &ClusterCall,
    name_or_id: &str,
    steps: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>, UserId) -> Result<T, HandlerError<Problem>> + Send,
) -> Result<Json<UserView>, Problem> {
    let result = change_user(call, name_or_id, steps).await?;
    load_view(call, result.value.0, Freshness::AtLeast(result.revision)).await.map(Json)
}

/// Loads a user and their groups for a response.
async fn load_view(call: &ClusterCall, id: UserId, freshness: Freshness) -> Result<UserView, Problem> {
    let realm = call.realm_id()?;
    call.read_at(freshness, |view| {
        let access = call.authorize_read(view, &realm)?;
        Ok(UserView::with_groups(access, &access.user(id)?.ok_or_else(user_not_found)?)?)
    })
    .await
}

/// Handles `GET /v1/realms/{realm}/users/{user}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<UserView>, Problem> {
    read_user(&call, &call.path, |access, user| UserView::with_groups(access, &user)).await.map(Json)
}

/// Handles `PATCH /v1/realms/{realm}/users/{user}`.
pub(crate) async fn update(call: AdminCall<UserFields, UserPath>) -> Result<Json<UserView>, Problem> {
    if let Some(field) = fields::find_create_only_field(&call.body) {
        return Err(bad_request(format!("{field} cannot be changed here: it has its own operation, or is immutable")));
    }
    let patch = fields::build_patch(&call.body);
    let if_revision = call.if_match()?;
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        if patch.emails.is_some() {
            call.authorize_credential_change(tx, id)?;
        }
        let updated =
            user::update(tx, realm, id, &patch, if_revision, Provenance::Administrator, &call.caller).into_result();
        let access = call.authorize_read(tx, &realm.key)?;
        updated.map_err(|error| UniqueValue::Fields(&patch).build_handler_error(error, access, id))
    });
    changed.await
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}`.
pub(crate) async fn delete(
    call: AdminCall<EmptyBody, UserPath>,
) -> Result<OptionalResponse<Json<ErasureView>>, Problem> {
    if erasure::is_requested(&call)? {
        return erasure::erase(&call, &call.path).await.map(Some).map(OptionalResponse);
    }
    change_user(&call, &call.path.user, |tx, realm, id| {
        Ok(user::delete(tx, &realm.key, id, &call.caller).into_result()?)
    })
    .await?;
    Ok(OptionalResponse(None))
}

/// Reads the realm in the request path, for operations that need it before their transaction.
pub(crate) async fn read_realm(call: &ClusterCall) -> Result<(RealmId, StoredRecord<Realms>), Problem> {
    let realm = call.read(|view| call.load_realm(view)).await?;
    Ok((realm.key.clone(), realm))
}
