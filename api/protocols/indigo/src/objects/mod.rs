//! Users and groups in INDIGO IAM's representation: in full at `/scim`, and as summaries in searches under `/iam`.

mod group;
mod reference;
mod timestamp;
mod user;

#[cfg(test)]
mod tests;

pub(crate) use group::GroupObject;
pub(crate) use reference::{AttributeObject, LabelObject, ResourceReference, to_authorities};
pub(crate) use timestamp::{TimestampInput, format_timestamp};
pub(crate) use user::{UserObject, is_placeholder_email};

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::realms::realm::{Realm, ScimInclude};
use woad_identity::tokens::discovery::endpoint_url;

/// The schema of INDIGO IAM's user extension.
const USER_EXTENSION_SCHEMA: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
/// The schema of INDIGO IAM's group extension.
const GROUP_EXTENSION_SCHEMA: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";

/// Converts one realm's records to INDIGO IAM's objects.
pub(crate) struct ObjectRenderer<'a, R: ?Sized> {
    access: ReadAccess<'a, R>,
    base_url: String,
    include: ScimInclude,
}

impl<'a, R: Read + ?Sized> ObjectRenderer<'a, R> {
    /// Creates a renderer for the records that this caller may read in a realm.
    #[must_use]
    pub(crate) fn new(access: ReadAccess<'a, R>, realm: &Realm) -> Self {
        // The realm's settings were validated when they were set.
        let include = ScimInclude::parse(&realm.scim_include).unwrap_or_default();
        Self { access, base_url: endpoint_url(&realm.issuer, "/scim"), include }
    }

    fn group_reference(&self, id: &str, full_name: String) -> ResourceReference {
        ResourceReference { display: full_name, value: id.to_owned(), url: format!("{}/Groups/{id}", self.base_url) }
    }

    /// Returns a reference to a user, for member lists and elsewhere.
    #[must_use]
    pub(crate) fn user_reference(&self, user: &StoredRecord<woad_identity::users::user::Users>) -> ResourceReference {
        let id = user.id().to_string();
        let user_url = format!("{}/Users/{id}", self.base_url);
        ResourceReference { display: user::format_full_name(&user.row), value: id, url: user_url }
    }

    /// Returns a reference to a group, or `None` if the group does not exist.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn find_group_reference(
        &self,
        id: woad_identity::GroupId,
    ) -> Result<Option<ResourceReference>, AbortError> {
        Ok(self.access.full_name(id)?.map(|name| self.group_reference(&id.to_string(), name)))
    }
}
