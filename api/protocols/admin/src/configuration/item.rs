//! Stored configuration items, and the context of a configuration request.

use aws_lc_rs::digest::{SHA256, digest};
use http::StatusCode;
use raft_store_core::{Read, Request, Stored};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use woad_admin_api::configuration::{Difference, Fields};
use woad_http::{Problem, Services};
use woad_identity::access::{self, Right, Seen};
use woad_identity::applied::{self, AppliedItem};
use woad_identity::realm::{self, Realms};
use woad_identity::step::Stop;
use woad_identity::{Caller, RealmId};

use crate::call::{bad, no_realm};

pub(super) type Outcome<T> = Result<T, Stop<Problem>>;

/// The context of a configuration request. The caller is an operator or a client of the realm.
pub(super) struct Asking {
    pub(super) services: Services,
    pub(super) realm: RealmId,
    pub(super) caller: Caller,
    pub(super) request: Request,
}

impl Asking {
    /// Returns the same request with a new time limit, for one of its many views and transactions.
    pub(super) fn anew(&self) -> Request {
        Request::new(&*self.request.id)
    }

    pub(super) fn realm(&self, read: &impl Read) -> Outcome<Stored<Realms>> {
        Ok(realm::get(read, &self.realm)?.ok_or_else(no_realm)?)
    }

    pub(super) fn see<'a, R: Read>(&'a self, read: &'a R) -> Outcome<Seen<'a, R>> {
        Ok(access::see(read, &self.realm, &self.caller, Right::ReadRealm)?)
    }

    /// Checks that the realm exists, that the caller has the permission, and that the cluster level supports recording
    /// applied items.
    pub(super) fn may(&self, read: &impl Read, right: Right) -> Outcome<()> {
        self.realm(read)?;
        access::may(read, &self.realm, &self.caller, right)?;
        if read.level() < applied::SINCE {
            let detail = "This operation is available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`";
            return Err(Problem::new(StatusCode::CONFLICT, detail).of_kind("upgrade-not-finalised").into());
        }
        Ok(())
    }
}

/// A configuration item as it is currently stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Item {
    pub(super) fields: Fields,
    /// The item's identifier in audit events.
    pub(super) object: String,
    /// The time at which the item's secrets were set.
    pub(super) secrets_ms: u64,
}

/// The results of writing an item that reading it back does not show.
#[derive(Default)]
pub(super) struct Written {
    pub(super) secrets: Vec<String>,
    /// The differences that were not applied, because only operators may change those fields.
    pub(super) compared: Vec<Difference>,
}

pub(super) fn digest_of(value: &impl Serialize) -> u64 {
    let hash = digest(&SHA256, &serde_json::to_vec(value).unwrap_or_default());
    hash.as_ref().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

/// Returns a fingerprint of an item, or of its absence.
pub(super) fn seen(item: Option<&Item>) -> String {
    format!("{:016x}", digest_of(&item.map(Item::applied).map(|item| (item.fields, item.secrets_ms))))
}

/// Returns the value that a field of this JSON type has when it is omitted.
pub(super) fn zero(like: &Value) -> Value {
    match like {
        Value::Bool(_) => false.into(),
        Value::Number(_) => 0.into(),
        Value::Array(_) => Value::Array(Vec::new()),
        Value::String(_) => "".into(),
        Value::Null | Value::Object(_) => Value::Null,
    }
}

pub(super) fn all_fields(of: &impl Serialize) -> Fields {
    if let Ok(Value::Object(fields)) = serde_json::to_value(of) { fields } else { Fields::new() }
}

/// Serialises a value to fields, without those that can be omitted.
pub(super) fn fields(of: &impl Serialize) -> Fields {
    let mut fields = all_fields(of);
    fields.retain(|_, value| *value != zero(value));
    fields
}

pub(super) fn parsed<T: DeserializeOwned>(fields: &Fields) -> Result<T, Problem> {
    woad_http::json::parse(&serde_json::to_vec(fields).unwrap_or_default()).map_err(|error| bad(error.to_string()))
}

impl Item {
    pub(super) fn new(object: &impl ToString, fields: Fields) -> Self {
        Self { fields, object: object.to_string(), secrets_ms: 0 }
    }

    pub(super) fn applied(&self) -> AppliedItem {
        let fields = self.fields.iter().map(|(name, value)| (name.clone(), digest_of(value))).collect();
        AppliedItem { fields, secrets_ms: self.secrets_ms, object: self.object.clone() }
    }
}
