//! The stored record of a scope policy.

use std::fmt;

use raft_store_core::{AbortError, RecordSet, SetAccessPath, SetId, Table, TableId, key_newtype};

use super::fields::PolicyFields;
use super::kinds::{MatchingPolicy, PolicyRule, UserSelector};
use crate::ids::{GroupId, RealmId, UserId};
use crate::tables;

/// A scope policy's number within its realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PolicyId(pub u64);

key_newtype!(PolicyId);

impl fmt::Display for PolicyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The stored record of a scope policy.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ScopePolicy {
    /// A human-readable description.
    #[prost(string, tag = "1")]
    pub description: String,
    /// A [`PolicyRule`].
    #[prost(int32, tag = "2")]
    pub rule: i32,
    /// A [`MatchingPolicy`].
    #[prost(int32, tag = "3")]
    pub matching: i32,
    /// The ID of the user that the policy applies to; empty if it is not for a single user.
    #[prost(bytes = "vec", tag = "4")]
    pub account: Vec<u8>,
    /// The ID of the group whose members the policy applies to; empty if it is not for a group.
    #[prost(bytes = "vec", tag = "5")]
    pub group: Vec<u8>,
    /// The scopes, each in its stored form.
    #[prost(string, repeated, tag = "6")]
    pub scopes: Vec<String>,
    /// Whether the policy applies to every scope. If so, `scopes` is empty.
    #[prost(bool, tag = "7")]
    pub all_scopes: bool,
    /// Creation time, in ms of cluster time.
    #[prost(uint64, tag = "8")]
    pub created_ms: u64,
    /// Time of the last change, in ms of cluster time.
    #[prost(uint64, tag = "9")]
    pub modified_ms: u64,
    /// The attribute that users must have for the policy to apply; empty if there is no such condition.
    #[prost(string, tag = "10")]
    pub attribute_name: String,
    /// The value that the attribute must have.
    #[prost(string, tag = "11")]
    pub attribute_value: String,
    /// See [`PolicyFields::block_parents`].
    #[prost(bool, tag = "12")]
    pub block_parents: bool,
}

impl ScopePolicy {
    /// Converts the record to its typed form.
    ///
    /// # Errors
    /// When the record holds values this version does not know.
    pub fn to_fields(&self) -> Result<PolicyFields, AbortError> {
        Ok(PolicyFields {
            description: self.description.clone(),
            rule: self.rule()?,
            matching: MatchingPolicy::from_stored(self.matching)?,
            selector: self.selector()?,
            attribute: (!self.attribute_name.is_empty())
                .then(|| (self.attribute_name.clone(), self.attribute_value.clone())),
            scopes: (!self.all_scopes).then(|| self.scopes.clone()),
            block_parents: self.block_parents,
        })
    }

    pub(super) fn rule(&self) -> Result<PolicyRule, AbortError> {
        PolicyRule::from_stored(self.rule)
    }

    pub(super) fn matching(&self) -> Result<MatchingPolicy, AbortError> {
        MatchingPolicy::from_stored(self.matching)
    }

    /// Returns the users that the policy applies to. A record with both an account and a group is corrupt.
    pub(super) fn selector(&self) -> Result<UserSelector, AbortError> {
        let parse_id = |bytes: &[u8]| <[u8; 16]>::try_from(bytes).map_err(|_| AbortError::corrupt("policy selector"));
        match (self.account.as_slice(), self.group.as_slice()) {
            ([], []) => Ok(UserSelector::AllUsers),
            (account, []) => Ok(UserSelector::Account(UserId(parse_id(account)?))),
            ([], group) => Ok(UserSelector::Group(GroupId(parse_id(group)?))),
            _ => Err(AbortError::corrupt("policy selector")),
        }
    }
}

/// Scope policies by realm and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScopePolicies;

impl Table for ScopePolicies {
    type Key = (RealmId, PolicyId);
    type Row = ScopePolicy;
    type Indexes = ();
    type Sets = (RealmPolicies,);
    const ID: TableId = tables::SCOPE_POLICIES;
    const NAME: &'static str = "scope policies";
}

/// All policies of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct RealmPolicies;

impl RecordSet for RealmPolicies {
    type Table = ScopePolicies;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_POLICIES;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, _): &(RealmId, PolicyId), _: &ScopePolicy) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}
