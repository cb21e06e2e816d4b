//! The part of a person's record that ties them to an identity manager.

use crate::ids::{ManagerId, UserId};
use crate::text::fold;

/// Kinds among the identities that people have: by the manager's id of them, by the name that SCIM knows, and by their own id.
const EXTERNAL_ID: u8 = 5;
const LOGIN: u8 = 6;
pub(super) const MEMBER: u8 = 7;

/// Whose a person is, and what has come from there.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[expect(clippy::struct_excessive_bools, reason = "independent fields of a stored record")]
pub struct Managed {
    /// The identity manager.
    #[prost(string, tag = "1")]
    pub manager: String,
    /// Its own lasting id of the person; empty: not known yet.
    #[prost(string, tag = "2")]
    pub external_id: String,
    /// Their user name there. Here they have another one if it was taken.
    #[prost(string, tag = "3")]
    pub login: String,
    /// Whether it has sent them by SCIM, which finds people by that name.
    #[prost(bool, tag = "4")]
    pub provisioned: bool,
    /// The fields of the record that come from there and are changed only there, as SCIM names them.
    #[prost(string, repeated, tag = "5")]
    pub fields: Vec<String>,
    /// The groups that it has named, without those above them.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub groups: Vec<Vec<u8>>,
    /// Whether it has suspended them.
    #[prost(bool, tag = "7")]
    pub suspended: bool,
    /// Whether somebody here has done so as well. Says nothing unless `suspended`.
    #[prost(bool, tag = "8")]
    pub suspended_here: bool,
    /// When they last signed in by it, or came to it; cluster time in ms.
    #[prost(uint64, tag = "9")]
    pub vouched_ms: u64,
    /// When what it said was read that last changed something, cluster time in ms. What was read before is out of date.
    #[prost(uint64, tag = "10")]
    pub read_ms: u64,
    /// Whether the last lookup at the identity source did not find the user.
    #[prost(bool, tag = "11")]
    pub missing: bool,
}

impl Managed {
    /// The identity of whom a manager knows by this lasting id.
    #[must_use]
    pub fn by_external_id(manager: &ManagerId, id: &str) -> (u8, String, String) {
        (EXTERNAL_ID, manager.to_string(), id.to_owned())
    }

    /// The identity of whom a manager has sent by SCIM under this name.
    #[must_use]
    pub fn by_login(manager: &ManagerId, login: &str) -> (u8, String, String) {
        (LOGIN, manager.to_string(), fold::user_name(login))
    }

    /// By which the person with this id is found.
    pub(super) fn identities(&self, id: UserId) -> impl Iterator<Item = (u8, String, String)> {
        let external_id = (!self.external_id.is_empty()).then(|| (EXTERNAL_ID, self.external_id.clone()));
        let login = self.provisioned.then(|| (LOGIN, fold::user_name(&self.login)));
        let all = external_id.into_iter().chain(login).chain([(MEMBER, id.to_string())]);
        all.map(|(kind, value)| (kind, self.manager.clone(), value))
    }
}
