//! Users and groups in INDIGO IAM's representation: in full at `/scim`, and as summaries in searches under `/iam`.

mod group;
mod moment;
mod person;
mod reference;

#[cfg(test)]
mod tests;

pub(crate) use group::GroupObject;
pub(crate) use moment::{Moment, text_of};
pub(crate) use person::{PersonObject, is_stand_in};
pub(crate) use reference::{AttributeObject, LabelObject, Reference, authorities};

use raft_store_core::{Abort, Read, Stored};
use woad_identity::access::Seen;
use woad_identity::discovery::endpoint;
use woad_identity::realm::{Include, Realm};

/// The schema of INDIGO IAM's user extension.
const PERSON: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
/// The schema of INDIGO IAM's group extension.
const GROUP: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";

/// Converts one realm's records to INDIGO IAM's objects.
pub(crate) struct Shown<'a, R> {
    seen: Seen<'a, R>,
    base: String,
    include: Include,
}

impl<'a, R: Read> Shown<'a, R> {
    /// Creates a renderer for the records that this caller may read in a realm.
    #[must_use]
    pub(crate) fn new(seen: Seen<'a, R>, realm: &Realm) -> Self {
        // The realm's settings were validated when they were set.
        let include = Include::parse(&realm.scim_include).unwrap_or_default();
        Self { seen, base: endpoint(&realm.issuer, "/scim"), include }
    }

    fn group_reference(&self, id: &str, full_name: String) -> Reference {
        Reference { display: full_name, value: id.to_owned(), at: format!("{}/Groups/{id}", self.base) }
    }

    /// Returns a reference to a user, for member lists and elsewhere.
    #[must_use]
    pub(crate) fn member(&self, person: &Stored<woad_identity::user::Users>) -> Reference {
        let id = person.key.1.to_string();
        let at = format!("{}/Users/{id}", self.base);
        Reference { display: person::whole_name(&person.row), value: id, at }
    }

    /// Returns a reference to a group, or `None` if the group does not exist.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn subgroup(&self, id: woad_identity::GroupId) -> Result<Option<Reference>, Abort> {
        Ok(self.seen.full_name(id)?.map(|name| self.group_reference(&id.to_string(), name)))
    }
}
