//! Creates an exchange policy.

use raft_store_core::{Read, Tx, TxDecision};
use serde_json::{Value, json};

use super::fields::{ExchangePolicyFields, InvalidExchangePolicy, ScopeRule, Which};
use super::record::{ExchangePolicies, ExchangePolicy, ExchangePolicyId};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{ClientId, RealmId};
use crate::{Decided, client, refuse};

/// Maximum number of exchange policies per realm. All of them are read for each exchange.
pub const MAX_EXCHANGE_POLICIES: usize = 500;

/// The reason an exchange policy is not created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateExchangePolicyError {
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidExchangePolicy),
    /// The policy refers to a client that does not exist.
    #[error("no such client: {0}")]
    NoSuchClient(ClientId),
    /// An equivalent policy already exists.
    #[error("exchange policy {0} is equivalent to this one")]
    Duplicate(ExchangePolicyId),
    /// The realm already has [`MAX_EXCHANGE_POLICIES`] policies.
    #[error("the realm has {MAX_EXCHANGE_POLICIES} exchange policies, which is the limit")]
    TooMany,
}

impl Refusal for CreateExchangePolicyError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Invalid(_) => (Class::Invalid, "invalid-policy"),
            Self::NoSuchClient(_) => (Class::Unfit, "no-such-client"),
            Self::Duplicate(_) => (Class::Taken, "exists"),
            Self::TooMany => (Class::Unfit, "too-many-policies"),
        }
    }
}

/// Creates an exchange policy. It applies to every exchange after the commit; tokens from earlier exchanges stay valid.
///
/// # Errors
/// Inner: see [`CreateExchangePolicyError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    fields: &ExchangePolicyFields,
    caller: &Caller,
) -> Decided<(ExchangePolicyId, ExchangePolicy), CreateExchangePolicyError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let fields = match fields.checked() {
        Ok(fields) => fields,
        Err(invalid) => return refuse(invalid.into()),
    };
    for which in [&fields.origin, &fields.destination] {
        if let Which::ById(id) = which
            && client::get(tx, realm, id)?.is_none()
        {
            return refuse(CreateExchangePolicyError::NoSuchClient(id.clone()));
        }
    }
    let others = super::list(tx, realm)?;
    if others.len() >= MAX_EXCHANGE_POLICIES {
        return refuse(CreateExchangePolicyError::TooMany);
    }
    for other in &others {
        if other.row.fields()?.says_the_same(&fields) {
            return refuse(CreateExchangePolicyError::Duplicate(other.key.1));
        }
    }
    let id = ExchangePolicyId(others.last().map_or(0, |last| last.key.1.0).saturating_add(1));
    let row = fields.row(tx.now().0);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ExchangePolicies>((realm.clone(), id), row.clone())?;
    allowed.record(tx, "exchange_policy.create", &id.to_string(), described(&fields))?;
    Ok(TxDecision::Commit(Ok((id, row))))
}

/// Formats a policy for the audit event.
pub(super) fn described(fields: &ExchangePolicyFields) -> Value {
    let which = |which: &Which| match which {
        Which::Any => json!({"type": "ANY"}),
        Which::ByScope(scope) => json!({"type": "BY_SCOPE", "match_param": scope.as_str()}),
        Which::ById(client) => json!({"type": "BY_ID", "match_param": client.as_str()}),
    };
    let scope =
        |rule: &ScopeRule| json!({"rule": rule.rule.name(), "type": rule.matching.name(), "match_param": rule.scope});
    json!({
        "description": fields.description,
        "rule": fields.rule.name(),
        "origin_client": which(&fields.origin),
        "destination_client": which(&fields.destination),
        "scope_policies": fields.scopes.iter().map(scope).collect::<Vec<_>>(),
    })
}
