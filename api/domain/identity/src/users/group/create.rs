//! Creates groups.

use raft_store_core::{ClusterLevel, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::delete_with_members::DeletedGroups;
use super::lookup::{join_names, load_ancestry};
use super::name::{
    GroupName, InvalidGroupError, MAX_DEPTH, MAX_FULL_NAME, check_attributes, check_description, check_external_id,
};
use super::record::{Group, GroupByName, Groups, ROOT};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, SourceId};
use crate::references::{self, GroupNameError};
use crate::text::fold;
use crate::users::user::{Attribute, Label, validate_labels};
use crate::{TxResult, fail};

/// A group to create.
#[derive(Clone, Debug)]
pub struct NewGroup {
    /// The group's ID, which never changes.
    pub id: GroupId,
    /// The leaf name.
    pub name: String,
    /// The parent group, if any.
    pub parent: Option<GroupId>,
    /// A human-readable description; may be empty.
    pub description: String,
    /// The labels. Each combination of prefix and name may occur only once.
    pub labels: Vec<Label>,
    /// The attributes. Each name may occur only once.
    pub attributes: Vec<Attribute>,
    /// The external ID assigned by the provisioning client; may be empty.
    pub external_id: String,
    /// The identity source that owns the group, if any.
    pub source: Option<SourceId>,
}

impl Default for NewGroup {
    /// Returns empty fields. The caller must fill in an ID and a name.
    fn default() -> Self {
        Self {
            id: ROOT,
            name: String::new(),
            parent: None,
            description: String::new(),
            labels: Vec::new(),
            attributes: Vec::new(),
            external_id: String::new(),
            source: None,
        }
    }
}

/// An error from creating a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateGroupError {
    /// A group with this ID already exists.
    #[error("the ID is in use")]
    IdInUse,
    /// A group with this ID was deleted, and some of its memberships have not been removed yet.
    #[error("the ID belongs to a deleted group that is still being removed; try again in a moment")]
    BeingRemoved,
    /// A sibling group has this name.
    #[error("a group with this name already exists under the same parent")]
    NameTaken,
    /// References to groups by name prevent the use of this name.
    #[error(transparent)]
    NameConflict(GroupNameError),
    /// The parent group does not exist.
    #[error("no such parent group")]
    ParentNotFound,
    /// The group would be more than [`MAX_DEPTH`] levels deep.
    #[error("groups can be nested at most {MAX_DEPTH} levels deep")]
    TooDeep,
    /// The full name has more than [`MAX_FULL_NAME`] characters.
    #[error("the full name has more than {MAX_FULL_NAME} characters")]
    NameTooLong,
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidGroupError),
}

impl ClassifiedError for CreateGroupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::IdInUse => (ErrorClass::AlreadyExists, "exists"),
            Self::BeingRemoved => (ErrorClass::Conflict, "being-removed"),
            Self::NameTaken => (ErrorClass::AlreadyExists, "name-taken"),
            Self::NameConflict(error) => error.kind(),
            Self::ParentNotFound => (ErrorClass::Unprocessable, "no-such-parent"),
            Self::TooDeep | Self::NameTooLong => (ErrorClass::Invalid, "invalid-group"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Creates a group without members. Group managers may create subgroups of the groups they manage.
///
/// # Errors
/// Returns [`CreateGroupError`] as the inner error, in which case nothing is written.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    new: &NewGroup,
    caller: &Caller,
) -> TxResult<StoredRecord<Groups>, CreateGroupError> {
    // Fields that tokens expose need the same permission for a new group as for an existing one.
    let grants_permissions = !new.labels.is_empty() || !new.attributes.is_empty() || new.source.is_some();
    let permission = match new.parent {
        _ if grants_permissions => Permission::Administer,
        // Setting an external ID is reserved for provisioning clients.
        Some(parent) if new.external_id.is_empty() => Permission::ManageGroup(parent),
        _ => Permission::Provision,
    };
    let write_access = access::authorize(tx, realm, caller, permission)?;
    let (name, name_at_source) = match validate(new, tx.level()) {
        Ok(names) => names,
        Err(invalid) => return fail(invalid.into()),
    };
    let key = (realm.clone(), new.id);
    // The root's ID means "no parent" in keys.
    if new.id == ROOT || tx.get::<Groups>(&key)?.is_some() {
        return fail(CreateGroupError::IdInUse);
    }
    if tx.get::<DeletedGroups>(&key)?.is_some() {
        return fail(CreateGroupError::BeingRemoved);
    }
    if let Some(parent) = new.parent {
        let Some(ancestors) = load_ancestry(tx, realm, parent)? else {
            return fail(CreateGroupError::ParentNotFound);
        };
        if ancestors.len() >= MAX_DEPTH {
            return fail(CreateGroupError::TooDeep);
        }
        if join_names(&ancestors).chars().count() + 1 + name.chars().count() > MAX_FULL_NAME {
            return fail(CreateGroupError::NameTooLong);
        }
    }
    let now = tx.now().0;
    let row = Group {
        name,
        name_at_source,
        parent: new.parent.map_or_default(|parent| parent.0.to_vec()),
        description: new.description.clone(),
        labels: new.labels.clone(),
        attributes: new.attributes.clone(),
        external_id: new.external_id.clone(),
        created_ms: now,
        modified_ms: now,
        source: new.source.as_ref().map_or_default(ToString::to_string),
    };
    if references::is_reserved(tx, realm, &row, caller)?
        && tx.find::<GroupByName>(&(realm.clone(), new.parent.unwrap_or(ROOT), fold::group_name(&row.name)))?.is_none()
    {
        return fail(CreateGroupError::NameConflict(GroupNameError::Reserved));
    }
    if references::is_other_groups_id(tx, realm, new.id, &row)?
        || tx.find::<GroupByName>(&(realm.clone(), ROOT, fold::group_name(&new.id.to_string())))?.is_some()
    {
        return fail(CreateGroupError::NameConflict(GroupNameError::SameAsId));
    }
    // The ID was checked above, and the only unique index is the one on names.
    if tx.insert::<Groups>(key.clone(), row.clone())?.is_err() {
        return fail(CreateGroupError::NameTaken);
    }
    let changes = json!({ "name": row.name, "parent": new.parent.map(|parent| parent.to_string()) });
    write_access.record_event(tx, "group.create", &new.id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(StoredRecord::uncommitted(key, row))))
}

fn validate(new: &NewGroup, level: ClusterLevel) -> Result<(String, String), InvalidGroupError> {
    check_description(&new.description)?;
    check_external_id(&new.external_id)?;
    validate_labels(&new.labels)
        .map_err(|invalid| InvalidGroupError { field: invalid.field, reason: invalid.reason })?;
    check_attributes(&new.attributes, level)?;
    GroupName::parse_fields(&new.name, new.source.is_some())
}
