//! Imports groups, their members and their managers.

use woad_admin_api::import::ImportedGroup;
use woad_identity::GroupId;
use woad_identity::RecordKey as _;
use woad_identity::text::to_single_line;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::{Attribute, Provenance, UserPatch};

use super::{ComparisonResult, ImportError, ImportedRecord, Importer, describe_differences, reject};
use crate::users::to_record_parts;

/// Maximum number of characters of a name that a note quotes.
const MAX_NOTE_NAME_CHARS: usize = 100;

/// Returns the valid attributes, and a note for each other one, so that it does not prevent the import of the group and
/// its subgroups.
fn drop_invalid_attributes(attributes: Vec<Attribute>) -> (Vec<Attribute>, Vec<String>) {
    let mut valid = Vec::new();
    let mut notes = Vec::new();
    for attribute in attributes {
        let name = to_single_line(&attribute.name, MAX_NOTE_NAME_CHARS);
        valid.push(attribute);
        if let Err(invalid) = (UserPatch { attributes: Some(valid.clone()), ..UserPatch::default() }).validate() {
            notes.push(format!("without the attribute {name}: {invalid}"));
            valid.pop();
        }
    }
    (valid, notes)
}

impl Importer<'_, '_, '_> {
    pub(super) fn import_group(&mut self, imported: &ImportedGroup) -> Result<ImportedRecord, ImportError> {
        let parent = imported.parent.as_deref().map(|parent| self.resolve_group(parent)).transpose()?;
        let access = self.call.authorize_read(self.tx, &self.realm.key)?;
        let parent_prefix = parent.map(|parent| access.full_name(parent)).transpose()?.flatten().map(|name| name + "/");
        let existing = access
            .group_by_full_name(&(parent_prefix.unwrap_or_default() + &imported.name))?
            .filter(|_| !imported.name.contains('/'));
        let id = imported.id.as_deref().map(GroupId::parse).transpose();
        let id = id.map_err(|_| reject("the ID is not a UUID, and is not replaced"))?;
        if let Some(existing) = existing.filter(|existing| id.is_none_or(|id| id == existing.id())) {
            // Labels define what a group is, for example a VOMS role.
            let has_label = |name: &String| existing.row.labels.iter().any(|label| label.name == *name);
            if let Some(missing) = imported.labels.iter().find(|label| !has_label(&label.0.name)) {
                return Err(reject(format!("the existing group with this name lacks the label {}", missing.0.name)));
            }
            return Ok(ImportedRecord { already_existed: true, id: existing.id().0, ..ImportedRecord::default() });
        }
        let (attributes, notes) = drop_invalid_attributes(to_record_parts(&imported.attributes));
        let new = NewGroup {
            id: id.unwrap_or_else(|| GroupId::from_random(self.first_id_bytes())),
            name: imported.name.clone(),
            parent,
            description: to_single_line(&imported.description, 1024),
            labels: to_record_parts(&imported.labels),
            attributes,
            external_id: imported.external_id.clone(),
            source: None,
        };
        group::create(self.tx, &self.realm.key, &new, self.caller).into_result()?;
        Ok(ImportedRecord { id: new.id.0, notes, ..ImportedRecord::default() })
    }

    pub(super) fn compare_group(&self, imported: &ImportedGroup, id: GroupId) -> ComparisonResult {
        let stored = self.call.authorize_read(self.tx, &self.realm.key)?.group(id)?;
        Ok(describe_differences(
            stored.map(|stored| Vec::from_iter((stored.row.name != imported.name).then_some("name"))),
        ))
    }

    pub(super) fn import_membership(
        &mut self,
        user: &str,
        group: &str,
        starts_ms: u64,
        expires_ms: u64,
    ) -> Result<ImportedRecord, ImportError> {
        let user = self.resolve_user(user)?;
        let group = self.resolve_group(group)?;
        let validity = Some(MembershipPeriod { starts_ms, expires_ms })
            .filter(|validity| *validity != MembershipPeriod::PERMANENT);
        ImportedRecord::from_create_result(
            group::add_member(self.tx, &self.realm.key, user, group, validity, Provenance::Import, self.caller)
                .into_result(),
        )
    }

    pub(super) fn import_manager(&mut self, user: &str, group: &str) -> Result<ImportedRecord, ImportError> {
        let user = self.resolve_user(user)?;
        let group = self.resolve_group(group)?;
        ImportedRecord::from_create_result(
            group::add_manager(self.tx, &self.realm.key, group, user, self.caller).into_result(),
        )
    }
}
