//! Updates groups. A rename is a single write, because subgroups refer to their parent by ID.

use raft_store_core::{AbortError, ClusterLevel, Read, Revision, StoredRecord, Tx, TxDecision};
use serde_json::{Map, Value, json};

use super::lookup::{get, join_names, load_ancestry};
use super::name::{
    GroupName, InvalidGroupError, MAX_FULL_NAME, check_attributes, check_description, check_external_id,
};
use super::record::{Group, GroupByName, Groups, ROOT, Subgroups};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId};
use crate::references::{self, GroupNameError};
use crate::text::fold;
use crate::users::user::{Attribute, Label, validate_labels};
use crate::{RecordKey as _, TxResult, fail};

/// The maximum number of descendants of a group that gets a longer name. Checking each one's full name takes one of the
/// 1024 guards of a transaction.
const MAX_DESCENDANTS: usize = 200;

/// The fields to set. Fields that are `None` are unchanged, and an empty string or list unsets a field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupPatch {
    /// The leaf name.
    pub name: Option<String>,
    /// A human-readable description.
    pub description: Option<String>,
    /// Replaces all labels. Each combination of prefix and name may occur only once.
    pub labels: Option<Vec<Label>>,
    /// Replaces all attributes. Each name may occur only once.
    pub attributes: Option<Vec<Attribute>>,
    /// The external ID assigned by the provisioning client.
    pub external_id: Option<String>,
}

/// An error from updating a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpdateGroupError {
    /// The group does not exist.
    #[error("no such group")]
    NotFound,
    /// The group has been modified since the given revision.
    #[error("the group has been modified since it was read")]
    RevisionMismatch,
    /// A sibling group has this name.
    #[error("a group with this name already exists under the same parent")]
    NameTaken,
    /// References to groups by name prevent the change.
    #[error(transparent)]
    NameConflict(GroupNameError),
    /// The full name of the group or of a descendant would have more than [`MAX_FULL_NAME`] characters.
    #[error("a full name would have more than {MAX_FULL_NAME} characters")]
    NameTooLong,
    /// The group has more descendants than one transaction can check.
    #[error("a group with more than {MAX_DESCENDANTS} subgroups in total cannot be given a longer name")]
    TooManyDescendants,
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidGroupError),
}

impl ClassifiedError for UpdateGroupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-group"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::NameTaken => (ErrorClass::AlreadyExists, "exists"),
            Self::NameConflict(error) => error.kind(),
            Self::NameTooLong | Self::TooManyDescendants => (ErrorClass::Invalid, "invalid-group"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Updates a group's fields.
///
/// # Errors
/// Returns [`UpdateGroupError`] as the inner error, in which case nothing is written.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    patch: &GroupPatch,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<StoredRecord<Groups>, UpdateGroupError> {
    let stored = get(tx, realm, id)?;
    let write_access = access::authorize(tx, realm, caller, patch.required_permission(id, stored.as_ref()))?;
    let Some(stored) = stored else { return fail(UpdateGroupError::NotFound) };
    if if_revision.is_some_and(|revision| revision != stored.revision) {
        return fail(UpdateGroupError::RevisionMismatch);
    }
    let mut row = stored.row.clone();
    if let Err(invalid) = patch.apply(&mut row, tx.level(), access::is_own_source(caller, &stored.row)) {
        return fail(invalid.into());
    }
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    if row.name != stored.row.name {
        access::authorize_group_rename(tx, realm, caller, id)?;
        // Checked before any write, because a directory sync commits its other changes after this error.
        let name_key = (realm.clone(), row.parent().unwrap_or(ROOT), fold::group_name(&row.name));
        if tx.find::<GroupByName>(&name_key)?.is_some_and(|sibling| sibling.id() != id) {
            return fail(UpdateGroupError::NameTaken);
        }
    }
    let name_length = |row: &Group| row.name.chars().count();
    if name_length(&row) > name_length(&stored.row) {
        let longer_by = name_length(&row) - name_length(&stored.row);
        if let Err(error) = check_subtree_fits(tx, realm, id, longer_by)? {
            return fail(error);
        }
    }
    if row.name != stored.row.name
        && let Err(error) = references::prepare_rename(tx, &stored, &row, caller)?
    {
        return fail(UpdateGroupError::NameConflict(error));
    }
    let changes = audit_changes(&stored.row, &row);
    row.modified_ms = tx.now().0;
    if tx.put::<Groups>(stored.key.clone(), row.clone())?.is_err() {
        return fail(UpdateGroupError::NameTaken);
    }
    write_access.record_event(tx, "group.update", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(StoredRecord::uncommitted(stored.key, row))))
}

impl GroupPatch {
    /// Returns the permission that this change needs. Group managers may change a group's description, but nothing that
    /// tokens expose.
    fn required_permission(&self, id: GroupId, group: Option<&StoredRecord<Groups>>) -> Permission {
        let Some(StoredRecord { row, .. }) = group else { return Permission::ManageGroup(id) };
        let is_changed = |new: &Option<String>, old: &String| new.as_ref().is_some_and(|new| new != old);
        let labels = self.labels.as_ref().is_some_and(|labels| *labels != row.labels);
        let attributes = self.attributes.as_ref().is_some_and(|attributes| *attributes != row.attributes);
        if labels || attributes {
            Permission::Administer
        } else if is_changed(&self.name, &row.name) || is_changed(&self.external_id, &row.external_id) {
            Permission::Provision
        } else {
            Permission::ManageGroup(id)
        }
    }

    fn apply(&self, row: &mut Group, level: ClusterLevel, is_from_source: bool) -> Result<(), InvalidGroupError> {
        if let Some(name) = self.name.as_ref().filter(|name| is_from_source || **name != row.name) {
            (row.name, row.name_at_source) = GroupName::parse_fields(name, is_from_source)?;
        }
        if let Some(description) = &self.description {
            check_description(description)?;
            row.description.clone_from(description);
        }
        if let Some(labels) = &self.labels {
            validate_labels(labels)
                .map_err(|invalid| InvalidGroupError { field: invalid.field, reason: invalid.reason })?;
            row.labels.clone_from(labels);
        }
        if let Some(attributes) = &self.attributes {
            check_attributes(attributes, level)?;
            row.attributes.clone_from(attributes);
        }
        if let Some(external_id) = &self.external_id {
            check_external_id(external_id)?;
            row.external_id.clone_from(external_id);
        }
        Ok(())
    }
}

/// Checks that every full name in the subtree can grow by this many characters.
fn check_subtree_fits(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: GroupId,
    longer_by: usize,
) -> Result<Result<(), UpdateGroupError>, AbortError> {
    let Some(ancestry) = load_ancestry(tx, realm, id)? else { return Ok(Err(UpdateGroupError::NotFound)) };
    let mut pending = vec![(id, join_names(&ancestry).chars().count() + longer_by)];
    let mut checked = 0;
    while let Some((id, length)) = pending.pop() {
        if length > MAX_FULL_NAME {
            return Ok(Err(UpdateGroupError::NameTooLong));
        }
        for child in tx.first::<Subgroups>(&(realm.clone(), id), MAX_DESCENDANTS + 1)? {
            checked += 1;
            if checked > MAX_DESCENDANTS {
                return Ok(Err(UpdateGroupError::TooManyDescendants));
            }
            pending.push((child.id(), length + 1 + child.row.name.chars().count()));
        }
    }
    Ok(Ok(()))
}

fn audit_changes(old: &Group, new: &Group) -> Value {
    let mut changes = Map::new();
    if old.name != new.name {
        changes.insert("name".to_owned(), json!(new.name));
    }
    if old.description != new.description {
        changes.insert("description".to_owned(), json!(new.description));
    }
    if old.external_id != new.external_id {
        changes.insert("externalId".to_owned(), json!(new.external_id));
    }
    if old.attributes != new.attributes {
        let attribute_name = |attribute: &Attribute| attribute.name.clone();
        changes.insert("attributes".to_owned(), new.attributes.iter().map(attribute_name).collect());
    }
    if old.labels != new.labels {
        let label_to_json = |label: &Label| json!({ "prefix": label.prefix, "name": label.name, "value": label.value });
        changes.insert("labels".to_owned(), new.labels.iter().map(label_to_json).collect());
    }
    Value::Object(changes)
}
