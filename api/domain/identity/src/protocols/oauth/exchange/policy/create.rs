//! Creates an exchange policy.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::fields::{ClientSelector, ExchangePolicyFields, InvalidExchangePolicyError, ScopeRule};
use super::record::{ExchangePolicies, ExchangePolicy, ExchangePolicyId};
use crate::access::{self, Caller, Permission};
use crate::clients::client;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::{RecordKey as _, TxResult, fail};

/// Maximum number of exchange policies per realm. All of them are read for each exchange.
pub const MAX_EXCHANGE_POLICIES: usize = 500;

/// The reason an exchange policy is not created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateExchangePolicyError {
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidExchangePolicyError),
    /// The policy refers to a client that does not exist.
    #[error("no such client: {0}")]
    ClientNotFound(ClientId),
    /// An equivalent policy already exists.
    #[error("exchange policy {0} is equivalent to this one")]
    Duplicate(ExchangePolicyId),
    /// The realm already has [`MAX_EXCHANGE_POLICIES`] policies.
    #[error("the realm has {MAX_EXCHANGE_POLICIES} exchange policies, which is the limit")]
    TooMany,
}

impl ClassifiedError for CreateExchangePolicyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Invalid(_) => (ErrorClass::Invalid, "invalid-policy"),
            Self::ClientNotFound(_) => (ErrorClass::Unprocessable, "no-such-client"),
            Self::Duplicate(_) => (ErrorClass::AlreadyExists, "exists"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-policies"),
        }
    }
}

/// Creates an exchange policy. It applies to every exchange after the commit; tokens from earlier exchanges stay valid.
///
/// # Errors
/// Inner error: see [`CreateExchangePolicyError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    fields: &ExchangePolicyFields,
    caller: &Caller,
) -> TxResult<(ExchangePolicyId, ExchangePolicy), CreateExchangePolicyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let others = super::list(tx, realm)?;
    let fields = match validate(tx, realm, fields, &others)? {
        Ok(fields) => fields,
        Err(error) => return fail(error),
    };
    let id = ExchangePolicyId(others.last().map_or(0, |last| last.id().0).saturating_add(1));
    let row = fields.to_row(tx.now().0);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ExchangePolicies>((realm.clone(), id), row.clone())?;
    write_access.record_event(tx, "exchange_policy.create", &id.to_string(), to_audit_json(&fields))?;
    Ok(TxDecision::Commit(Ok((id, row))))
}

/// Checks that a policy can be stored beside the realm's `others`, and returns its fields in normalised form.
pub(super) fn validate(
    tx: &Tx<'_>,
    realm: &RealmId,
    fields: &ExchangePolicyFields,
    others: &[StoredRecord<ExchangePolicies>],
) -> Result<Result<ExchangePolicyFields, CreateExchangePolicyError>, AbortError> {
    let fields = match fields.validate() {
        Ok(fields) => fields,
        Err(error) => return Ok(Err(error.into())),
    };
    for selector in [&fields.origin, &fields.destination] {
        if let ClientSelector::ById(id) = selector
            && client::get(tx, realm, id)?.is_none()
        {
            return Ok(Err(CreateExchangePolicyError::ClientNotFound(id.clone())));
        }
    }
    if others.len() >= MAX_EXCHANGE_POLICIES {
        return Ok(Err(CreateExchangePolicyError::TooMany));
    }
    for other in others {
        if other.row.to_fields()?.is_equivalent_to(&fields) {
            return Ok(Err(CreateExchangePolicyError::Duplicate(other.id())));
        }
    }
    Ok(Ok(fields))
}

/// Formats a policy for the audit event.
pub(super) fn to_audit_json(fields: &ExchangePolicyFields) -> Value {
    let selector_json = |selector: &ClientSelector| match selector {
        ClientSelector::Any => json!({"type": "ANY"}),
        ClientSelector::ByScope(scope) => json!({"type": "BY_SCOPE", "match_param": scope.as_str()}),
        ClientSelector::ById(client) => json!({"type": "BY_ID", "match_param": client.as_str()}),
    };
    let rule_json =
        |rule: &ScopeRule| json!({"rule": rule.rule.name(), "type": rule.matching.name(), "match_param": rule.scope});
    json!({
        "description": fields.description,
        "rule": fields.rule.name(),
        "origin_client": selector_json(&fields.origin),
        "destination_client": selector_json(&fields.destination),
        "scope_policies": fields.scopes.iter().map(rule_json).collect::<Vec<_>>(),
    })
}
