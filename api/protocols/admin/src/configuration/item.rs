//! An item of the configuration as it is stored, and who asks about it.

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

/// An operator, or a client of the realm.
pub(super) struct Asking {
    pub(super) services: Services,
    pub(super) realm: RealmId,
    pub(super) caller: Caller,
    pub(super) request: Request,
}

impl Asking {
    /// The same request with time of its own, for one of its many views and transactions.
    pub(super) fn anew(&self) -> Request {
        Request::new(&*self.request.id)
    }

    pub(super) fn realm(&self, read: &impl Read) -> Outcome<Stored<Realms>> {
        Ok(realm::get(read, &self.realm)?.ok_or_else(no_realm)?)
    }

    pub(super) fn see<'a, R: Read>(&'a self, read: &'a R) -> Outcome<Seen<'a, R>> {
        Ok(access::see(read, &self.realm, &self.caller, Right::ReadRealm)?)
    }

    /// Requires the realm, the right, and a cluster that can note what was applied.
    pub(super) fn may(&self, read: &impl Read, right: Right) -> Outcome<()> {
        self.realm(read)?;
        access::may(read, &self.realm, &self.caller, right)?;
        if read.level() < applied::SINCE {
            let detail = "This is there once the cluster's upgrade is finalised: run `woadctl upgrade finalise`";
            return Err(Problem::new(StatusCode::CONFLICT, detail).of_kind("upgrade-not-finalised").into());
        }
        Ok(())
    }
}

/// See the module's documentation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Item {
    pub(super) fields: Fields,
    /// What audit events call it.
    pub(super) object: String,
    /// When its secrets were set.
    pub(super) secrets_ms: u64,
}

/// What writing an item did that reading it does not show.
#[derive(Default)]
pub(super) struct Written {
    pub(super) secrets: Vec<String>,
    /// What differs and was left, since it is the operators' alone.
    pub(super) compared: Vec<Difference>,
}

pub(super) fn digest_of(value: &impl Serialize) -> u64 {
    let hash = digest(&SHA256, &serde_json::to_vec(value).unwrap_or_default());
    hash.as_ref().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

/// Stands for an item, or for there being none.
pub(super) fn seen(item: Option<&Item>) -> String {
    format!("{:016x}", digest_of(&item.map(Item::applied).map(|item| (item.fields, item.secrets_ms))))
}

/// The value that a field has when it is left out.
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

/// Without those that can be left out.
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
