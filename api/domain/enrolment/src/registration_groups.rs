//! The groups that applicants can request when they register.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::GroupId;
use woad_identity::RecordKey as _;
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::group;

/// A group that can be selected in a form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfferedGroup {
    /// The group's ID.
    pub id: GroupId,
    /// The group's full name, `a/b/c`.
    pub full_name: String,
}

/// Lists the groups that the realm offers at registration, in the configured order. The list is public.
///
/// # Errors
/// When storage fails.
pub fn list_offered_groups(read: &dyn Read, realm: &StoredRecord<Realms>) -> Result<Vec<OfferedGroup>, AbortError> {
    let (groups, _) = realm.row.registration_groups().resolve(read, &realm.key)?;
    let load_offered_group =
        |id| Ok(group::full_name(read, &realm.key, id)?.map(|full_name| OfferedGroup { id, full_name }));
    let offered_groups: Result<Vec<_>, AbortError> =
        groups.into_iter().map(|group| load_offered_group(group.id())).collect();
    Ok(offered_groups?.into_iter().flatten().collect())
}
