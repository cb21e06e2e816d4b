//! People and groups as INDIGO IAM's API shows them: in full at `/scim`, in short where `/iam` searches for them.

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

/// INDIGO IAM's extension of a person.
const PERSON: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
/// INDIGO IAM's extension of a group.
const GROUP: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";

/// Shows records of one realm.
pub(crate) struct Shown<'a, R> {
    seen: Seen<'a, R>,
    base: String,
    include: Include,
}

impl<'a, R: Read> Shown<'a, R> {
    /// For what this caller may see in a realm.
    #[must_use]
    pub(crate) fn new(seen: Seen<'a, R>, realm: &Realm) -> Self {
        // A realm's settings were checked when they were set.
        let include = Include::parse(&realm.scim_include).unwrap_or_default();
        Self { seen, base: endpoint(&realm.issuer, "/scim"), include }
    }

    fn group_reference(&self, id: &str, full_name: String) -> Reference {
        Reference { display: full_name, value: id.to_owned(), at: format!("{}/Groups/{id}", self.base) }
    }

    /// A person, in a list or elsewhere, by a reference.
    #[must_use]
    pub(crate) fn member(&self, person: &Stored<woad_identity::user::Users>) -> Reference {
        let id = person.key.1.to_string();
        let at = format!("{}/Users/{id}", self.base);
        Reference { display: person::whole_name(&person.row), value: id, at }
    }

    /// A group by a reference; `None`: there is no such group.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn subgroup(&self, id: woad_identity::GroupId) -> Result<Option<Reference>, Abort> {
        Ok(self.seen.full_name(id)?.map(|name| self.group_reference(&id.to_string(), name)))
    }
}
