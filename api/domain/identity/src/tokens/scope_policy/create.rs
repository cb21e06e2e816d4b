//! Creates a scope policy.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::fields::{InvalidPolicyError, PolicyFields};
use super::kinds::UserSelector;
use super::limits::{MAX_PATTERNS, MAX_POLICIES};
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::users::{group, user};
use crate::{RecordKey as _, TxResult, fail};

/// The reason a scope policy is not created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreatePolicyError {
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidPolicyError),
    /// The user does not exist.
    #[error("no such account")]
    UserNotFound,
    /// The group does not exist.
    #[error("no such group")]
    GroupNotFound,
    /// An equivalent policy already exists.
    #[error("policy {0} is equivalent to this one")]
    Duplicate(PolicyId),
    /// The realm already has [`MAX_POLICIES`] policies.
    #[error("the realm has {MAX_POLICIES} scope policies, which is the limit")]
    TooMany,
    /// The realm's policies would exceed [`MAX_PATTERNS`] regular expressions.
    #[error("the realm's scope policies would hold more than {MAX_PATTERNS} regular expressions")]
    TooManyPatterns,
}

impl ClassifiedError for CreatePolicyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Invalid(_) => (ErrorClass::Invalid, "invalid-policy"),
            Self::UserNotFound => (ErrorClass::Unprocessable, "no-such-user"),
            Self::GroupNotFound => (ErrorClass::Unprocessable, "no-such-group"),
            Self::Duplicate(_) => (ErrorClass::AlreadyExists, "exists"),
            Self::TooMany | Self::TooManyPatterns => (ErrorClass::Unprocessable, "too-many-policies"),
        }
    }
}

/// Creates a scope policy. After the commit it applies to every token that is issued, including refreshed ones.
///
/// Its ID is one above the highest in use.
///
/// # Errors
/// Inner error: see [`CreatePolicyError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    fields: &PolicyFields,
    caller: &Caller,
) -> TxResult<(PolicyId, ScopePolicy), CreatePolicyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let others = super::list(tx, realm)?;
    if others.len() >= MAX_POLICIES {
        return fail(CreatePolicyError::TooMany);
    }
    let fields = match validate(tx, realm, fields, &others)? {
        Ok(fields) => fields,
        Err(error) => return fail(error),
    };
    let id = PolicyId(others.last().map_or(0, |last| last.id().0).saturating_add(1));
    let row = write_policy(tx, realm, id, &fields, tx.now().0)?;
    write_access.record_event(tx, "scope_policy.create", &id.to_string(), to_audit_json(&fields))?;
    Ok(TxDecision::Commit(Ok((id, row))))
}

/// Creates a new realm's first policy, number 1, which permits all scopes to all users.
///
/// # Errors
/// When storage fails.
pub fn seed(tx: &mut Tx<'_>, realm: &RealmId) -> Result<(), AbortError> {
    write_policy(tx, realm, PolicyId(1), &PolicyFields::permit_all(), tx.now().0)?;
    Ok(())
}

/// Validates the fields, also against the realm's other policies in `others`, and returns them in their stored form.
pub(super) fn validate(
    read: &dyn Read,
    realm: &RealmId,
    fields: &PolicyFields,
    others: &[StoredRecord<ScopePolicies>],
) -> Result<Result<PolicyFields, CreatePolicyError>, AbortError> {
    let fields = match fields.validate() {
        Ok(fields) => fields,
        Err(error) => return Ok(Err(error.into())),
    };
    if fields.attribute.is_some() && read.level() < raft_store_core::ClusterLevel::RELEASE_0_3 {
        return Ok(Err(InvalidPolicyError::AttributeNeedsUpgrade.into()));
    }
    if fields.block_parents && read.level() < raft_store_core::ClusterLevel::RELEASE_0_4 {
        return Ok(Err(InvalidPolicyError::BlockParentsNeedsUpgrade.into()));
    }
    match fields.selector {
        UserSelector::Account(id) if user::get(read, realm, id)?.is_none() => {
            return Ok(Err(CreatePolicyError::UserNotFound));
        }
        UserSelector::Group(id) if group::get(read, realm, id)?.is_none() => {
            return Ok(Err(CreatePolicyError::GroupNotFound));
        }
        _ => {}
    }
    let mut patterns = fields.pattern_count();
    for other in others {
        let other_fields = other.row.to_fields()?;
        if other_fields.is_equivalent_to(&fields) {
            return Ok(Err(CreatePolicyError::Duplicate(other.id())));
        }
        patterns += other_fields.pattern_count();
    }
    Ok(if patterns > MAX_PATTERNS { Err(CreatePolicyError::TooManyPatterns) } else { Ok(fields) })
}

/// Writes a validated policy.
pub(super) fn write_policy(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: PolicyId,
    fields: &PolicyFields,
    created_ms: u64,
) -> Result<ScopePolicy, AbortError> {
    let mut row = ScopePolicy { created_ms, modified_ms: tx.now().0, ..ScopePolicy::default() };
    fields.write_to(&mut row);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ScopePolicies>((realm.clone(), id), row.clone())?;
    Ok(row)
}

/// Formats a policy for the audit event.
pub(super) fn to_audit_json(fields: &PolicyFields) -> Value {
    let (account, group) = match fields.selector {
        UserSelector::Account(id) => (Some(id.to_string()), None),
        UserSelector::Group(id) => (None, Some(id.to_string())),
        UserSelector::AllUsers => (None, None),
    };
    let mut details = json!({
        "description": fields.description,
        "rule": fields.rule.name(),
        "matching_policy": fields.matching.name(),
        "account": account,
        "group": group,
        "scopes": fields.scopes,
    });
    if let (Some(members), Some((name, value))) = (details.as_object_mut(), &fields.attribute) {
        members.insert("attribute".to_owned(), format!("{name}={value}").into());
    }
    if let Some(members) = details.as_object_mut().filter(|_| fields.block_parents) {
        members.insert("block_parents".to_owned(), true.into());
    }
    details
}
