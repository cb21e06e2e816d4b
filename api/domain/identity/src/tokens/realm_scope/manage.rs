//! Creates, updates and deletes a realm's custom scopes.

use raft_store_core::{AbortError, Read, Table, Tx, TxDecision};
use serde_json::{Value, json};

use super::record::{RealmScope, RealmScopeId, RealmScopes};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::realms::realm;
use crate::tokens::custom_claim::{self, ClaimOwner};
use crate::tokens::scope::system::{SYSTEM_SCOPES, ScopePrivilege};
use crate::tokens::scope::{Scope, canonicalise};
use crate::{RecordKey as _, TxResult, fail, text};

/// Maximum number of custom scopes per realm. The consent page and discovery read all of them.
pub const MAX_REALM_SCOPES: usize = 200;
/// Maximum length of a description in characters.
const MAX_DESCRIPTION_CHARS: usize = 256;
/// Maximum size of a scope's value in bytes. The realm's record holds the values of path scopes and is read on every
/// request.
const MAX_VALUE_BYTES: usize = 128;

/// The fields of a custom scope to create or update.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the same fields as `RealmScope`, which documents them")]
pub struct NewRealmScope {
    pub value: String,
    pub description: String,
    pub restricted: bool,
    pub default: bool,
    pub path: bool,
}

/// The reason a custom scope is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidRealmScopeError {
    /// The value is not a valid scope, or is too long.
    #[error(
        "scope: must be at most {MAX_VALUE_BYTES} printable characters, without spaces, quotation marks or backslashes"
    )]
    Value,
    /// The scope grants a privilege, or resembles a scope that does.
    #[error("scope: this scope grants privileges over accounts or the realm, so it cannot be changed")]
    Privileged,
    /// The scope already has a built-in format.
    #[error("scope: storage and group scopes are reserved and have built-in paths")]
    Reserved,
    /// The name of a path scope contains a path, or is a system scope.
    #[error("scope: for a path scope, give only the name before `:/`")]
    PathNotAllowed,
    /// `openid` cannot be restricted, because no user could sign in without it.
    #[error("openid cannot be restricted")]
    OpenIdRestricted,
    /// The description is invalid.
    #[error("description: must be at most {MAX_DESCRIPTION_CHARS} visible characters")]
    Description,
    /// A restricted scope cannot be a default, because clients would get a privilege without an explicit decision.
    #[error("a restricted scope cannot be a default scope")]
    RestrictedDefault,
}

/// The reason a custom scope is not created or updated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RealmScopeError {
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidRealmScopeError),
    /// The realm already has this scope.
    #[error("the realm already has this scope, with the id {0}")]
    AlreadyExists(RealmScopeId),
    /// The realm already has [`MAX_REALM_SCOPES`] custom scopes.
    #[error("the realm has {MAX_REALM_SCOPES} custom scopes, which is the limit")]
    TooMany,
    /// There is no scope with this ID.
    #[error(transparent)]
    NotFound(#[from] RealmScopeNotFoundError),
}

/// The custom scope does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such scope")]
pub struct RealmScopeNotFoundError;

impl ClassifiedError for RealmScopeNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-scope")
    }
}

impl ClassifiedError for RealmScopeError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Invalid(_) => (ErrorClass::Invalid, "invalid-scope"),
            Self::AlreadyExists(_) => (ErrorClass::AlreadyExists, "exists"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-scopes"),
            Self::NotFound(error) => error.kind(),
        }
    }
}

impl NewRealmScope {
    fn validate(&self) -> Result<(), InvalidRealmScopeError> {
        let scope = Scope::parse(&self.value).ok().filter(|_| self.value.len() <= MAX_VALUE_BYTES);
        let scope = scope.ok_or(InvalidRealmScopeError::Value)?;
        let system = SYSTEM_SCOPES.iter().find(|candidate| candidate.value == self.value);
        // This also rejects names that only look privileged, such as `scim:everything`.
        if ScopePrivilege::from_scope(&self.value) != ScopePrivilege::None
            || (system.is_some_and(|candidate| candidate.restricted) && !self.restricted)
        {
            return Err(InvalidRealmScopeError::Privileged);
        }
        if canonicalise(&scope, &[]).ok().as_ref() != Some(&scope) || self.value.starts_with("wlcg.groups") {
            return Err(InvalidRealmScopeError::Reserved);
        }
        if self.path && (system.is_some() || self.value.contains([':', '/'])) {
            return Err(InvalidRealmScopeError::PathNotAllowed);
        }
        if self.value == "openid" && self.restricted {
            return Err(InvalidRealmScopeError::OpenIdRestricted);
        }
        if self.restricted && self.default {
            return Err(InvalidRealmScopeError::RestrictedDefault);
        }
        text::validate(&self.description, 0, MAX_DESCRIPTION_CHARS).map_err(|_| InvalidRealmScopeError::Description)
    }

    fn to_audit_json(&self) -> Value {
        json!({
            "scope": self.value, "description": self.description, "restricted": self.restricted,
            "default": self.default, "path": self.path,
        })
    }

    fn to_row(&self, created_ms: u64) -> RealmScope {
        let Self { value, description, restricted, default, path } = self.clone();
        RealmScope { value, description, restricted, default, path, created_ms }
    }
}

/// Creates a custom scope. Existing clients keep their scopes.
///
/// # Errors
/// Inner error: see [`RealmScopeError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    new: &NewRealmScope,
    caller: &Caller,
) -> TxResult<RealmScopeId, RealmScopeError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if let Err(error) = new.validate() {
        return fail(error.into());
    }
    let others = super::list(tx, realm)?;
    if let Some(existing) = others.iter().find(|other| other.row.value == new.value) {
        return fail(RealmScopeError::AlreadyExists(existing.id()));
    }
    if others.len() >= MAX_REALM_SCOPES {
        return fail(RealmScopeError::TooMany);
    }
    let id = RealmScopeId(others.last().map_or(0, |last| last.id().0).saturating_add(1));
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RealmScopes>((realm.clone(), id), new.to_row(tx.now().0))?;
    sync_path_scopes(tx, realm)?;
    write_access.record_event(tx, "scope.create", &id.to_string(), new.to_audit_json())?;
    Ok(TxDecision::Commit(Ok(id)))
}

/// Replaces a custom scope's settings. Its value stays the same.
///
/// # Errors
/// Inner error: see [`RealmScopeError`]; nothing is written then.
pub fn replace(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RealmScopeId,
    new: &NewRealmScope,
    caller: &Caller,
) -> TxResult<(), RealmScopeError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(old) = get(tx, realm, id)? else { return fail(RealmScopeNotFoundError.into()) };
    let new = NewRealmScope { value: old.value.clone(), ..new.clone() };
    if let Err(error) = new.validate() {
        return fail(error.into());
    }
    let row = new.to_row(old.created_ms);
    if row == old {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RealmScopes>((realm.clone(), id), row)?;
    sync_path_scopes(tx, realm)?;
    write_access.record_event(tx, "scope.update", &id.to_string(), new.to_audit_json())?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Sets the description and settings of a scope by its value, creating a custom scope if necessary.
///
/// # Errors
/// Inner error: see [`RealmScopeError`]; nothing is written then.
pub fn upsert(tx: &mut Tx<'_>, realm: &RealmId, new: &NewRealmScope, caller: &Caller) -> TxResult<(), RealmScopeError> {
    access::authorize(tx, realm, caller, Permission::Administer)?;
    if let Some(custom) = super::list(tx, realm)?.into_iter().find(|custom| custom.row.value == new.value) {
        return replace(tx, realm, custom.id(), new, caller);
    }
    let system_scope = SYSTEM_SCOPES.iter().find(|system| system.value == new.value);
    let matches_system = system_scope
        .is_some_and(|system_scope| (system_scope.restricted, system_scope.default) == (new.restricted, new.default));
    if matches_system && new.description.is_empty() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    Ok(create(tx, realm, new, caller)?.map(|created| created.map(drop)))
}

/// Deletes a custom scope and its custom claims. Clients that have the scope keep it.
///
/// # Errors
/// Inner error: the scope does not exist.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RealmScopeId,
    caller: &Caller,
) -> TxResult<(), RealmScopeNotFoundError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(old) = get(tx, realm, id)? else { return fail(RealmScopeNotFoundError) };
    tx.delete::<RealmScopes>(&(realm.clone(), id))?;
    if !SYSTEM_SCOPES.iter().any(|system| system.value == old.value) {
        custom_claim::delete_all(tx, realm, &ClaimOwner::Scope(old.value.clone()))?;
    }
    sync_path_scopes(tx, realm)?;
    write_access.record_event(tx, "scope.delete", &id.to_string(), json!({ "scope": old.value }))?;
    Ok(TxDecision::Commit(Ok(())))
}

fn get(tx: &Tx<'_>, realm: &RealmId, id: RealmScopeId) -> Result<Option<RealmScope>, AbortError> {
    if tx.level() < RealmScopes::SINCE {
        return Ok(None);
    }
    Ok(tx.get::<RealmScopes>(&(realm.clone(), id))?.map(|stored| stored.row))
}

/// Copies the names of the path scopes into the realm's record, where every token request reads them.
fn sync_path_scopes(tx: &mut Tx<'_>, realm: &RealmId) -> Result<(), AbortError> {
    let paths = super::list(tx, realm)?.into_iter().map(|scope| scope.row).filter(|scope| scope.path);
    let paths: Vec<String> = paths.map(|scope| scope.value).collect();
    realm::set_path_scopes(tx, realm, paths)
}
