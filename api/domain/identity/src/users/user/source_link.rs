//! The part of a user's record that links them to an identity source.

use super::parts::IdentityKey;
use crate::ids::{SourceId, UserId};
use crate::text::fold;

/// The key kind for the source's external ID in the index of linked identities.
const EXTERNAL_ID: u8 = 5;
/// The key kind for the SCIM user name.
const LOGIN: u8 = 6;
/// The key kind for the user's own ID.
pub(super) const MEMBER: u8 = 7;

/// A user's link to their identity source, and the data that came from it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[expect(clippy::struct_excessive_bools, reason = "independent fields of a stored record")]
pub struct SourceLink {
    /// The ID of the identity source.
    #[prost(string, tag = "1")]
    pub source_id: String,
    /// The source's stable external ID for the user; empty if not known yet.
    #[prost(string, tag = "2")]
    pub external_id: String,
    /// The user name at the source. The local user name differs if this one was taken.
    #[prost(string, tag = "3")]
    pub login: String,
    /// Whether the source has provisioned the user through SCIM, which looks users up by that name.
    #[prost(bool, tag = "4")]
    pub provisioned: bool,
    /// The SCIM names of the fields that come from the source and can be changed only there.
    #[prost(string, repeated, tag = "5")]
    pub fields: Vec<String>,
    /// The groups that the source has assigned, without their ancestors.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub groups: Vec<Vec<u8>>,
    /// Whether the source has suspended the user.
    #[prost(bool, tag = "7")]
    pub suspended: bool,
    /// Whether the user has also been suspended locally. This is meaningful only if `suspended` is set.
    #[prost(bool, tag = "8")]
    pub suspended_locally: bool,
    /// When the user last signed in through the source, or was linked to it, as cluster time in ms.
    #[prost(uint64, tag = "9")]
    pub authenticated_ms: u64,
    /// When the source data that last changed the record was read, as cluster time in ms. Data read before then is
    /// stale.
    #[prost(uint64, tag = "10")]
    pub read_ms: u64,
    /// Whether the last lookup at the identity source did not find the user.
    #[prost(bool, tag = "11")]
    pub missing: bool,
}

impl SourceLink {
    /// Returns the index key of the user whom a source knows by this external ID.
    #[must_use]
    pub fn external_id_key(source: &SourceId, id: &str) -> IdentityKey {
        (EXTERNAL_ID, source.to_string(), id.to_owned())
    }

    /// Returns the index key of the user whom a source has provisioned through SCIM under this name.
    #[must_use]
    pub fn login_key(source: &SourceId, login: &str) -> IdentityKey {
        (LOGIN, source.to_string(), fold::user_name(login))
    }

    /// Returns the index keys under which the user with this ID is found.
    pub(super) fn identity_keys(&self, id: UserId) -> impl Iterator<Item = IdentityKey> {
        let external_id = (!self.external_id.is_empty()).then(|| (EXTERNAL_ID, self.external_id.clone()));
        let login = self.provisioned.then(|| (LOGIN, fold::user_name(&self.login)));
        let entries = external_id.into_iter().chain(login).chain([(MEMBER, id.to_string())]);
        entries.map(|(kind, value)| (kind, self.source_id.clone(), value))
    }
}
