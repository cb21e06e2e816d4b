//! Creates a scope policy.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::{Value, json};

use super::fields::{InvalidPolicy, PolicyFields};
use super::kinds::Selector;
use super::limits::{MAX_PATTERNS, MAX_POLICIES};
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::{Decided, group, refuse, user};

/// The reason a scope policy is not created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreatePolicyError {
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidPolicy),
    /// The user does not exist.
    #[error("no such account")]
    NoSuchAccount,
    /// The group does not exist.
    #[error("no such group")]
    NoSuchGroup,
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

impl Refusal for CreatePolicyError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Invalid(_) => (Class::Invalid, "invalid-policy"),
            Self::NoSuchAccount => (Class::Unfit, "no-such-user"),
            Self::NoSuchGroup => (Class::Unfit, "no-such-group"),
            Self::Duplicate(_) => (Class::Taken, "exists"),
            Self::TooMany | Self::TooManyPatterns => (Class::Unfit, "too-many-policies"),
        }
    }
}

/// Creates a scope policy. After the commit it applies to every token that is issued, including refreshed ones.
///
/// Its ID is one above the highest in use.
///
/// # Errors
/// Inner: see [`CreatePolicyError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    fields: &PolicyFields,
    caller: &Caller,
) -> Decided<(PolicyId, ScopePolicy), CreatePolicyError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let others = super::list(tx, realm)?;
    if others.len() >= MAX_POLICIES {
        return refuse(CreatePolicyError::TooMany);
    }
    let fields = match check(tx, realm, fields, &others)? {
        Ok(fields) => fields,
        Err(error) => return refuse(error),
    };
    let id = PolicyId(others.last().map_or(0, |last| last.key.1.0).saturating_add(1));
    let row = write(tx, realm, id, &fields, tx.now().0)?;
    allowed.record(tx, "scope_policy.create", &id.to_string(), described(&fields))?;
    Ok(TxDecision::Commit(Ok((id, row))))
}

/// Creates a new realm's first policy, number 1, which permits all scopes to all users.
///
/// # Errors
/// When storage fails.
pub fn seed(tx: &mut Tx<'_>, realm: &RealmId) -> Result<(), Abort> {
    write(tx, realm, PolicyId(1), &PolicyFields::permit_all(), tx.now().0)?;
    Ok(())
}

/// Validates the fields, also against the realm's other policies in `others`, and returns them in their stored form.
pub(super) fn check(
    read: &impl Read,
    realm: &RealmId,
    fields: &PolicyFields,
    others: &[Stored<ScopePolicies>],
) -> Result<Result<PolicyFields, CreatePolicyError>, Abort> {
    let fields = match fields.checked() {
        Ok(fields) => fields,
        Err(invalid) => return Ok(Err(invalid.into())),
    };
    if fields.attribute.is_some() && read.level() < raft_store_core::Level::PEOPLE {
        return Ok(Err(InvalidPolicy::AttributeTooEarly.into()));
    }
    if fields.block_parents && read.level() < raft_store_core::Level::RELEASE_0_4 {
        return Ok(Err(InvalidPolicy::BlockParentsTooEarly.into()));
    }
    match fields.selector {
        Selector::Account(id) if user::get(read, realm, id)?.is_none() => {
            return Ok(Err(CreatePolicyError::NoSuchAccount));
        }
        Selector::Group(id) if group::get(read, realm, id)?.is_none() => {
            return Ok(Err(CreatePolicyError::NoSuchGroup));
        }
        _ => {}
    }
    let mut patterns = fields.patterns();
    for other in others {
        let other_fields = other.row.fields()?;
        if other_fields.says_the_same(&fields) {
            return Ok(Err(CreatePolicyError::Duplicate(other.key.1)));
        }
        patterns += other_fields.patterns();
    }
    Ok(if patterns > MAX_PATTERNS { Err(CreatePolicyError::TooManyPatterns) } else { Ok(fields) })
}

/// Writes a validated policy.
pub(super) fn write(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: PolicyId,
    fields: &PolicyFields,
    created_ms: u64,
) -> Result<ScopePolicy, Abort> {
    let mut row = ScopePolicy { created_ms, modified_ms: tx.now().0, ..ScopePolicy::default() };
    fields.write_to(&mut row);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ScopePolicies>((realm.clone(), id), row.clone())?;
    Ok(row)
}

/// Formats a policy for the audit event.
pub(super) fn described(fields: &PolicyFields) -> Value {
    let (account, group) = match fields.selector {
        Selector::Account(id) => (Some(id.to_string()), None),
        Selector::Group(id) => (None, Some(id.to_string())),
        Selector::Everybody => (None, None),
    };
    let mut described = json!({
        "description": fields.description,
        "rule": fields.rule.name(),
        "matching_policy": fields.matching.name(),
        "account": account,
        "group": group,
        "scopes": fields.scopes,
    });
    if let (Some(all), Some((name, value))) = (described.as_object_mut(), &fields.attribute) {
        all.insert("attribute".to_owned(), format!("{name}={value}").into());
    }
    if let Some(all) = described.as_object_mut().filter(|_| fields.block_parents) {
        all.insert("block_parents".to_owned(), true.into());
    }
    described
}
