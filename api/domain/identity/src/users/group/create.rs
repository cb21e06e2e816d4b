//! Creates groups.

use raft_store_core::{Level, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::lookup::{chain, joined};
use super::name::{
    GroupName, InvalidGroup, MAX_DEPTH, MAX_FULL_NAME, check_attributes, check_description, check_external_id,
};
use super::record::{Group, GroupByName, Groups, ROOT};
use super::remains::GroupRemains;
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{GroupId, ManagerId, RealmId};
use crate::references::{self, GroupNameError};
use crate::text::fold;
use crate::user::{Attribute, Label, check_labels};
use crate::{Decided, refuse};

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
    pub manager: Option<ManagerId>,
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
            manager: None,
        }
    }
}

/// An error from creating a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateGroupError {
    /// A group with this ID already exists.
    #[error("the id is in use")]
    IdInUse,
    /// A group with this ID was deleted, and some of its memberships have not been removed yet.
    #[error("the id belongs to a deleted group that is still being removed; try again in a moment")]
    BeingRemoved,
    /// A sibling group has this name.
    #[error("a group with this name already exists under the same parent")]
    NameTaken,
    /// References to groups by name prevent the use of this name.
    #[error(transparent)]
    Name(GroupNameError),
    /// The parent group does not exist.
    #[error("no such parent group")]
    NoSuchParent,
    /// The group would be more than [`MAX_DEPTH`] levels deep.
    #[error("groups can be nested at most {MAX_DEPTH} levels deep")]
    TooDeep,
    /// The full name has more than [`MAX_FULL_NAME`] characters.
    #[error("the full name has more than {MAX_FULL_NAME} characters")]
    NameTooLong,
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidGroup),
}

impl Refusal for CreateGroupError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::IdInUse => (Class::Taken, "exists"),
            Self::BeingRemoved => (Class::Conflict, "being-removed"),
            Self::NameTaken => (Class::Taken, "name-taken"),
            Self::Name(error) => error.kind(),
            Self::NoSuchParent => (Class::Unfit, "no-such-parent"),
            Self::TooDeep | Self::NameTooLong => (Class::Invalid, "invalid-group"),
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
) -> Decided<Stored<Groups>, CreateGroupError> {
    // Fields that tokens expose need the same permission for a new group as for an existing one.
    let gives_rights = !new.labels.is_empty() || !new.attributes.is_empty() || new.manager.is_some();
    let right = match new.parent {
        _ if gives_rights => Right::Administer,
        // Setting an external ID is reserved for provisioning clients.
        Some(parent) if new.external_id.is_empty() => Right::ManageGroup(parent),
        _ => Right::Provision,
    };
    let allowed = access::may(tx, realm, caller, right)?;
    let name = match checked(new, tx.level()) {
        Ok(name) => name,
        Err(invalid) => return refuse(invalid.into()),
    };
    let at = (realm.clone(), new.id);
    // The root's ID means "no parent" in keys.
    if new.id == ROOT || tx.get::<Groups>(&at)?.is_some() {
        return refuse(CreateGroupError::IdInUse);
    }
    if tx.get::<GroupRemains>(&at)?.is_some() {
        return refuse(CreateGroupError::BeingRemoved);
    }
    if let Some(parent) = new.parent {
        let Some(above) = chain(tx, realm, parent)? else { return refuse(CreateGroupError::NoSuchParent) };
        if above.len() >= MAX_DEPTH {
            return refuse(CreateGroupError::TooDeep);
        }
        if joined(&above).chars().count() + 1 + name.as_str().chars().count() > MAX_FULL_NAME {
            return refuse(CreateGroupError::NameTooLong);
        }
    }
    let now = tx.now().0;
    let row = Group {
        name: name.as_str().to_owned(),
        parent: new.parent.map(|parent| parent.0.to_vec()).unwrap_or_default(),
        description: new.description.clone(),
        labels: new.labels.clone(),
        attributes: new.attributes.clone(),
        external_id: new.external_id.clone(),
        created_ms: now,
        modified_ms: now,
        manager: new.manager.as_ref().map(ToString::to_string).unwrap_or_default(),
    };
    if references::is_reserved(tx, realm, &row, caller)?
        && tx.find::<GroupByName>(&(realm.clone(), new.parent.unwrap_or(ROOT), fold::group_name(&row.name)))?.is_none()
    {
        return refuse(CreateGroupError::Name(GroupNameError::Reserved));
    }
    if references::is_other_groups_id(tx, realm, new.id, &row)?
        || tx.find::<GroupByName>(&(realm.clone(), ROOT, fold::group_name(&new.id.to_string())))?.is_some()
    {
        return refuse(CreateGroupError::Name(GroupNameError::SameAsId));
    }
    // The ID was checked above, and the only unique index is the one on names.
    if tx.insert::<Groups>(at.clone(), row.clone())?.is_err() {
        return refuse(CreateGroupError::NameTaken);
    }
    let changes = json!({ "name": row.name, "parent": new.parent.map(|parent| parent.to_string()) });
    allowed.record(tx, "group.create", &new.id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(Stored::uncommitted(at, row))))
}

fn checked(new: &NewGroup, level: Level) -> Result<GroupName, InvalidGroup> {
    check_description(&new.description)?;
    check_external_id(&new.external_id)?;
    check_labels(&new.labels).map_err(|invalid| InvalidGroup { field: invalid.field, why: invalid.why })?;
    check_attributes(&new.attributes, level)?;
    GroupName::parse(&new.name)
}
