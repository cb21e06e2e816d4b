//! SAML identifiers and certificate subjects that are written differently but denote the same user.
//!
//! A link keeps the spelling in which it was first received, and an index leads from the canonical form to every other
//! spelling. Two accounts that already have equivalent identifiers therefore both stay reachable.

use raft_store_core::backfill::{self, IndexBackfill};
use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read as _, StoredRecord, View};
use woad_saml::NameId;

use super::distinguished_name::DistinguishedName;
use super::lookup;
use super::parts::LinkedIdentity;
use super::record::{User, Users};
use crate::ids::{RealmId, UserId};
use crate::tables;

/// The attributes whose values are compared without case: `subject-id` and `pairwise-id` (Subject Identifier Attributes
/// Profile §3.3.1), `eduPersonUniqueId` and `eduPersonPrincipalName`. Changing this list changes the index.
const CASELESS_ATTRIBUTES: [&str; 4] = [
    "urn:oasis:names:tc:SAML:attribute:subject-id",
    "urn:oasis:names:tc:SAML:attribute:pairwise-id",
    "urn:oid:1.3.6.1.4.1.5923.1.1.1.13",
    "urn:oid:1.3.6.1.4.1.5923.1.1.1.6",
];
/// `eduPersonTargetedID`, which carries a persistent name ID in an attribute.
const TARGETED_ID: &str = "urn:oid:1.3.6.1.4.1.5923.1.1.1.10";
/// The maximum number of spellings of one identifier that are read.
const MAX_SPELLINGS: usize = 8;

impl LinkedIdentity {
    /// Returns the canonical form of a SAML identifier, or `None` if this is that form.
    #[must_use]
    pub fn to_canonical(&self) -> Option<Self> {
        let value_of = |attribute| self.subject.strip_prefix(attribute)?.strip_prefix(':');
        let caseless = |attribute| Some(format!("{attribute}:{}", value_of(attribute)?.to_ascii_lowercase()));
        let subject = match value_of(TARGETED_ID) {
            Some(value) => format!("{}:{value}", NameId::PERSISTENT),
            None => CASELESS_ATTRIBUTES.into_iter().find_map(caseless)?,
        };
        (self.kind == Self::SAML && subject != self.subject).then(|| Self { subject, ..self.clone() })
    }
}

/// Returns the index key of a certificate's subject. Its issuer is empty, which that of a SAML identifier never is.
fn to_subject_key(realm: &RealmId, subject: &DistinguishedName) -> (RealmId, String, String) {
    (realm.clone(), String::new(), subject.caseless_key())
}

/// The index of users by the canonical form of each SAML identifier that is stored in another form, and by the
/// [caseless key](DistinguishedName::caseless_key) of each certificate's subject.
#[derive(Clone, Copy, Debug)]
pub struct UsersByCanonicalIdentity;

impl Index for UsersByCanonicalIdentity {
    type Table = Users;
    type Key = (RealmId, String, String);
    const ID: IndexId = tables::USERS_BY_CANONICAL_IDENTITY;
    const NAME: &'static str = "canonical identity";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<Self::Key> {
        let canonical = row.linked.iter().filter_map(LinkedIdentity::to_canonical);
        let mut keys: Vec<_> = canonical.map(|identity| (realm.clone(), identity.issuer, identity.subject)).collect();
        let subjects = row.certificates.iter().filter_map(|linked| DistinguishedName::parse(&linked.subject).ok());
        keys.extend(subjects.map(|subject| to_subject_key(realm, &subject)));
        keys.sort();
        keys.dedup();
        keys
    }
}

fn is_index_complete(view: &View<'_>) -> Result<bool, AbortError> {
    Ok(view.level() >= UsersByCanonicalIdentity::SINCE
        && backfill::is_complete(view, &IndexBackfill::for_index::<UsersByCanonicalIdentity>())?)
}

/// Finds the users who have a certificate with this subject in any letter case. Finds none until the index is complete.
///
/// # Errors
/// When storage fails.
pub fn find_by_caseless_subject(
    view: &View<'_>,
    realm: &RealmId,
    subject: &DistinguishedName,
) -> Result<Vec<UserId>, AbortError> {
    if !is_index_complete(view)? {
        return Ok(Vec::new());
    }
    let users = view.page_index::<UsersByCanonicalIdentity>(&to_subject_key(realm, subject), None, MAX_SPELLINGS)?;
    Ok(users.into_iter().filter(lookup::is_not_deleted).map(|user| user.key.1).collect())
}

/// Finds the users who have an identifier that is equivalent to this one, each with their own spelling of it. Until the
/// index is complete, only the given spelling and the canonical one are found.
///
/// # Errors
/// When storage fails.
pub fn find_by_equivalent_identity(
    view: &View<'_>,
    realm: &RealmId,
    identity: &LinkedIdentity,
) -> Result<Vec<(StoredRecord<Users>, LinkedIdentity)>, AbortError> {
    let canonicalise = |identity: &LinkedIdentity| identity.to_canonical().as_ref().unwrap_or(identity).identity_key();
    let key = canonicalise(identity);
    let mut users = Vec::from_iter(lookup::find_by_identity(view, realm, identity.identity_key())?);
    users.extend(lookup::find_by_identity(view, realm, key.clone())?);
    if is_index_complete(view)? {
        let prefix = (realm.clone(), key.1.clone(), key.2.clone());
        users.extend(view.page_index::<UsersByCanonicalIdentity>(&prefix, None, MAX_SPELLINGS)?);
    }
    users.retain(lookup::is_not_deleted);
    users.sort_by_key(|user| user.key.1);
    users.dedup_by_key(|user| user.key.1);
    let with_spelling = |user: StoredRecord<Users>| {
        let stored = user.row.linked.iter().find(|linked| canonicalise(linked) == key)?.clone();
        Some((user, stored))
    };
    Ok(users.into_iter().filter_map(with_spelling).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_caseless_attributes_lose_their_case() {
        let persistent = format!("{}:Ab", NameId::PERSISTENT);
        for (subject, expected) in [
            ("urn:oid:1.3.6.1.4.1.5923.1.1.1.6:Jo@Lab", Some("urn:oid:1.3.6.1.4.1.5923.1.1.1.6:jo@lab")),
            ("urn:oid:1.3.6.1.4.1.5923.1.1.1.6:jo@lab", None),
            // The Kelvin sign, which Unicode folds to `k`.
            ("urn:oid:1.3.6.1.4.1.5923.1.1.1.6:\u{212a}im@lab", None),
            ("urn:oid:1.3.6.1.4.1.5923.1.1.1.60:Jo@Lab", None),
            ("urn:oid:1.3.6.1.4.1.5923.1.1.1.10:Ab", Some(persistent.as_str())),
            (persistent.as_str(), None),
        ] {
            let identity = LinkedIdentity { kind: LinkedIdentity::SAML, subject: subject.into(), ..Default::default() };
            assert_eq!(identity.to_canonical().map(|canonical| canonical.subject).as_deref(), expected);
            assert_eq!(LinkedIdentity { kind: LinkedIdentity::OIDC, ..identity }.to_canonical(), None);
        }
    }
}
