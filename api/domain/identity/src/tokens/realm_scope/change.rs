//! Creates, updates and deletes a realm's custom scopes.

use raft_store_core::{Abort, Read, Table, Tx, TxDecision};
use serde_json::{Value, json};

use super::record::{RealmScope, RealmScopeId, RealmScopes};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::scope::system::{Power, SYSTEM_SCOPES};
use crate::scope::{Scope, canonical};
use crate::{Decided, realm, refuse, text};

/// Maximum number of custom scopes per realm. The consent page and discovery read all of them.
pub const MAX_REALM_SCOPES: usize = 200;
/// Maximum length of a description in characters.
const MAX_DESCRIPTION: usize = 256;
/// Maximum size of a scope's value in bytes. The realm's record holds the values of path scopes and is read on every
/// request.
const MAX_VALUE: usize = 128;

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
pub enum RealmScopeFault {
    /// The value is not a valid scope, or is too long.
    #[error("scope: must be at most {MAX_VALUE} printable characters, without spaces, quotation marks or backslashes")]
    Value,
    /// The scope grants a privilege, or looks as if it did.
    #[error("scope: this scope grants privileges over accounts or the realm, so it cannot be changed")]
    Power,
    /// The scope already has a built-in format.
    #[error("scope: storage and group scopes are reserved and have built-in paths")]
    Taken,
    /// The name of a path scope contains a path, or is a system scope.
    #[error("scope: for a path scope, give only the name before `:/`")]
    Path,
    /// `openid` cannot be restricted, because no user could sign in without it.
    #[error("openid can't be restricted")]
    OpenId,
    /// The description is invalid.
    #[error("description: at most {MAX_DESCRIPTION} visible characters")]
    Description,
    /// A restricted scope cannot be a default, because clients would get a privilege without an explicit decision.
    #[error("a restricted scope can't be a default scope")]
    RestrictedDefault,
}

/// The reason a custom scope is not created or updated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RealmScopeError {
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] RealmScopeFault),
    /// The realm already has this scope.
    #[error("the realm already has this scope, with the id {0}")]
    Exists(RealmScopeId),
    /// The realm already has [`MAX_REALM_SCOPES`] custom scopes.
    #[error("the realm has {MAX_REALM_SCOPES} custom scopes, which is the limit")]
    TooMany,
    /// There is no scope with this ID.
    #[error(transparent)]
    NoSuch(#[from] NoSuchRealmScope),
}

/// The custom scope does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such scope")]
pub struct NoSuchRealmScope;

impl Refusal for NoSuchRealmScope {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-scope")
    }
}

impl Refusal for RealmScopeError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Invalid(_) => (Class::Invalid, "invalid-scope"),
            Self::Exists(_) => (Class::Taken, "exists"),
            Self::TooMany => (Class::Unfit, "too-many-scopes"),
            Self::NoSuch(none) => none.kind(),
        }
    }
}

impl NewRealmScope {
    fn check(&self) -> Result<(), RealmScopeFault> {
        let scope = Scope::parse(&self.value).ok().filter(|_| self.value.len() <= MAX_VALUE);
        let scope = scope.ok_or(RealmScopeFault::Value)?;
        let system = SYSTEM_SCOPES.iter().find(|known| known.value == self.value);
        // This also rejects names that only look privileged, such as `scim:everything`.
        if Power::of(&self.value) != Power::None || (system.is_some_and(|known| known.restricted) && !self.restricted) {
            return Err(RealmScopeFault::Power);
        }
        if canonical(&scope, &[]).ok().as_ref() != Some(&scope) || self.value.starts_with("wlcg.groups") {
            return Err(RealmScopeFault::Taken);
        }
        if self.path && (system.is_some() || self.value.contains([':', '/'])) {
            return Err(RealmScopeFault::Path);
        }
        if self.value == "openid" && self.restricted {
            return Err(RealmScopeFault::OpenId);
        }
        if self.restricted && self.default {
            return Err(RealmScopeFault::RestrictedDefault);
        }
        text::check(&self.description, 0, MAX_DESCRIPTION).map_err(|_| RealmScopeFault::Description)
    }

    fn described(&self) -> Value {
        json!({
            "scope": self.value, "description": self.description, "restricted": self.restricted,
            "default": self.default, "path": self.path,
        })
    }

    fn row(&self, created_ms: u64) -> RealmScope {
        let Self { value, description, restricted, default, path } = self.clone();
        RealmScope { value, description, restricted, default, path, created_ms }
    }
}

/// Creates a custom scope. Existing clients keep their scopes.
///
/// # Errors
/// Inner: see [`RealmScopeError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    new: &NewRealmScope,
    caller: &Caller,
) -> Decided<RealmScopeId, RealmScopeError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if let Err(fault) = new.check() {
        return refuse(fault.into());
    }
    let others = super::list(tx, realm)?;
    if let Some(same) = others.iter().find(|other| other.row.value == new.value) {
        return refuse(RealmScopeError::Exists(same.key.1));
    }
    if others.len() >= MAX_REALM_SCOPES {
        return refuse(RealmScopeError::TooMany);
    }
    let id = RealmScopeId(others.last().map_or(0, |last| last.key.1.0).saturating_add(1));
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RealmScopes>((realm.clone(), id), new.row(tx.now().0))?;
    note_paths(tx, realm)?;
    allowed.record(tx, "scope.create", &id.to_string(), new.described())?;
    Ok(TxDecision::Commit(Ok(id)))
}

/// Replaces a custom scope's settings. Its value stays the same.
///
/// # Errors
/// Inner: see [`RealmScopeError`]; nothing is written then.
pub fn replace(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RealmScopeId,
    new: &NewRealmScope,
    caller: &Caller,
) -> Decided<(), RealmScopeError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(old) = get(tx, realm, id)? else { return refuse(NoSuchRealmScope.into()) };
    let new = NewRealmScope { value: old.value.clone(), ..new.clone() };
    if let Err(fault) = new.check() {
        return refuse(fault.into());
    }
    let row = new.row(old.created_ms);
    if row == old {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RealmScopes>((realm.clone(), id), row)?;
    note_paths(tx, realm)?;
    allowed.record(tx, "scope.update", &id.to_string(), new.described())?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Sets the description and settings of a scope by its value, creating a custom scope if necessary.
///
/// # Errors
/// Inner: see [`RealmScopeError`]; nothing is written then.
pub fn describe(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    new: &NewRealmScope,
    caller: &Caller,
) -> Decided<(), RealmScopeError> {
    access::may(tx, realm, caller, Right::Administer)?;
    if let Some(own) = super::list(tx, realm)?.into_iter().find(|own| own.row.value == new.value) {
        return replace(tx, realm, own.key.1, new, caller);
    }
    let usual = SYSTEM_SCOPES.iter().find(|system| system.value == new.value);
    let is_usual = usual.is_some_and(|usual| (usual.restricted, usual.default) == (new.restricted, new.default));
    if is_usual && new.description.is_empty() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    Ok(create(tx, realm, new, caller)?.map(|created| created.map(drop)))
}

/// Deletes a custom scope. Clients that have it keep it.
///
/// # Errors
/// Inner: the scope does not exist.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: RealmScopeId, caller: &Caller) -> Decided<(), NoSuchRealmScope> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(old) = get(tx, realm, id)? else { return refuse(NoSuchRealmScope) };
    tx.delete::<RealmScopes>(&(realm.clone(), id))?;
    note_paths(tx, realm)?;
    allowed.record(tx, "scope.delete", &id.to_string(), json!({ "scope": old.value }))?;
    Ok(TxDecision::Commit(Ok(())))
}

fn get(tx: &Tx<'_>, realm: &RealmId, id: RealmScopeId) -> Result<Option<RealmScope>, Abort> {
    if tx.level() < RealmScopes::SINCE {
        return Ok(None);
    }
    Ok(tx.get::<RealmScopes>(&(realm.clone(), id))?.map(|stored| stored.row))
}

/// Copies the names of the path scopes into the realm's record, where every token request reads them.
fn note_paths(tx: &mut Tx<'_>, realm: &RealmId) -> Result<(), Abort> {
    let paths = super::list(tx, realm)?.into_iter().map(|scope| scope.row).filter(|scope| scope.path);
    let paths: Vec<String> = paths.map(|scope| scope.value).collect();
    realm::set_path_scopes(tx, realm, paths)
}
