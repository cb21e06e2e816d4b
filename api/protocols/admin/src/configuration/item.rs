//! Stored configuration items, and the context of a configuration request.

use aws_lc_rs::digest::{SHA256, digest};
use http::StatusCode;
use raft_store_core::{Read, StoreRequest, StoredRecord};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use woad_admin_api::configuration::{FieldDifference, ItemFields};
use woad_http::{Problem, Services};
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::realms::applied_config::{self, AppliedItem};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::transaction_step::HandlerError;
use woad_identity::{Caller, RealmId};

use crate::call::{bad_request, realm_not_found};

pub(super) type ConfigResult<T> = Result<T, HandlerError<Problem>>;

/// The context of a configuration request. The caller is an operator or a client of the realm.
pub struct ConfigContext {
    /// The node's services.
    pub services: Services,
    /// The realm that is configured.
    pub realm: RealmId,
    /// The caller, whose permissions each view and transaction checks.
    pub caller: Caller,
    /// The request's ID and time limit.
    pub request: StoreRequest,
}

impl ConfigContext {
    /// Returns the same request with a new time limit, for one of its many views and transactions.
    pub(super) fn renewed_request(&self) -> StoreRequest {
        StoreRequest::new(&*self.request.id)
    }

    pub(super) fn load_realm(&self, read: &dyn Read) -> ConfigResult<StoredRecord<Realms>> {
        Ok(realm::get(read, &self.realm)?.ok_or_else(realm_not_found)?)
    }

    pub(super) fn authorize_read<'a, R: Read + ?Sized>(&'a self, read: &'a R) -> ConfigResult<ReadAccess<'a, R>> {
        Ok(access::authorize_read(read, &self.realm, &self.caller, Permission::ReadRealm)?)
    }

    /// Checks that the realm exists, that the caller has the permission, and that the cluster level supports recording
    /// applied items.
    pub(super) fn authorize(&self, read: &dyn Read, permission: Permission) -> ConfigResult<()> {
        self.load_realm(read)?;
        access::authorize(read, &self.realm, &self.caller, permission)?;
        if read.level() < applied_config::SINCE {
            let detail =
                "This operation is available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`";
            return Err(Problem::new(StatusCode::CONFLICT, detail).with_kind("upgrade-not-finalised").into());
        }
        Ok(())
    }
}

/// A configuration item as it is currently stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct StoredItem {
    pub(super) fields: ItemFields,
    /// The item's identifier in audit events.
    pub(super) audit_object: String,
    /// The time at which the item's secrets were set.
    pub(super) secrets_set_at_ms: u64,
}

/// The results of writing an item that reading it back does not show.
#[derive(Default)]
pub(super) struct WriteReport {
    pub(super) changed_secrets: Vec<String>,
    /// The differences that were not applied, because only operators may change those fields.
    pub(super) operator_only_changes: Vec<FieldDifference>,
}

pub(super) fn compute_digest(value: &impl Serialize) -> u64 {
    let hash = digest(&SHA256, &serde_json::to_vec(value).unwrap_or_default());
    hash.as_ref().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

/// Returns a fingerprint of an item, or of its absence.
pub(super) fn compute_fingerprint(item: Option<&StoredItem>) -> String {
    format!(
        "{:016x}",
        compute_digest(&item.map(StoredItem::to_applied).map(|item| (item.field_digests, item.secrets_set_at_ms)))
    )
}

/// Returns the value that a field of this JSON type has when it is omitted.
pub(super) fn zero_value(example: &Value) -> Value {
    match example {
        Value::Bool(_) => false.into(),
        Value::Number(_) => 0.into(),
        Value::Array(_) => Value::Array(Vec::new()),
        Value::String(_) => "".into(),
        Value::Null | Value::Object(_) => Value::Null,
    }
}

pub(super) fn to_all_fields(source: &impl Serialize) -> ItemFields {
    if let Ok(Value::Object(fields)) = serde_json::to_value(source) { fields } else { ItemFields::new() }
}

/// Serialises a value to fields, without those that can be omitted.
pub(super) fn to_non_empty_fields(source: &impl Serialize) -> ItemFields {
    let mut fields = to_all_fields(source);
    fields.retain(|_, value| *value != zero_value(value));
    fields
}

pub(super) fn parse_fields<T: DeserializeOwned>(fields: &ItemFields) -> Result<T, Problem> {
    woad_http::json::parse(&serde_json::to_vec(fields).unwrap_or_default())
        .map_err(|error| bad_request(error.to_string()))
}

impl StoredItem {
    pub(super) fn new(object: &impl ToString, fields: ItemFields) -> Self {
        Self { fields, audit_object: object.to_string(), secrets_set_at_ms: 0 }
    }

    pub(super) fn to_applied(&self) -> AppliedItem {
        let fields = self.fields.iter().map(|(name, value)| (name.clone(), compute_digest(value))).collect();
        AppliedItem {
            field_digests: fields,
            secrets_set_at_ms: self.secrets_set_at_ms,
            audit_object: self.audit_object.clone(),
        }
    }
}
