//! Resolves the users, clients and groups that an event refers to, in the format of INDIGO IAM's log fields.

use raft_store_core::{EvaluatedTx, Table};
use serde_json::{Value, json};

use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::tokens::scope_policy::{PolicyId, ScopePolicies, UserSelector};
use crate::users::group::{Groups, MAX_DEPTH};
use crate::users::user::{User, Users};

/// Looks up a realm's records as they are before and after a transaction.
pub(super) struct NameResolver<'t, 'v> {
    evaluated_tx: EvaluatedTx<'t, 'v>,
    /// `None` for an event of the cluster.
    realm: Option<RealmId>,
}

impl<'t, 'v> NameResolver<'t, 'v> {
    pub(super) const fn new(evaluated_tx: EvaluatedTx<'t, 'v>, realm: Option<RealmId>) -> Self {
        Self { evaluated_tx, realm }
    }

    fn row_before<T: Table>(&self, key: &T::Key) -> Option<T::Row> {
        Some(self.evaluated_tx.before().get::<T>(key).ok()??.row)
    }

    /// Returns the record as the transaction leaves it or, if it writes none, as it was before.
    fn latest_row<T: Table>(&self, key: &T::Key) -> Option<T::Row> {
        self.evaluated_tx.written_row::<T>(key).ok().flatten().or_else(|| self.row_before::<T>(key))
    }

    fn user_before(&self, id: &str) -> Option<User> {
        self.row_before::<Users>(&(self.realm.clone()?, UserId::parse(id).ok()?))
    }

    /// Returns a user's name, or `None` if the user does not exist.
    pub(super) fn user_name(&self, id: &str) -> Option<String> {
        let key = (self.realm.clone()?, UserId::parse(id).ok()?);
        let written = self.evaluated_tx.written_row::<Users>(&key).ok().flatten();
        // A user whose deletion is in progress no longer has a name.
        let row = written.filter(|row| !row.user_name.is_empty()).or_else(|| self.row_before::<Users>(&key));
        Some(row?.user_name).filter(|name| !name.is_empty())
    }

    pub(super) fn account(&self, id: UserId) -> Value {
        let id = id.to_string();
        json!({ "uuid": id, "name": self.user_name(&id) })
    }

    pub(super) fn previous_account(&self, id: &str) -> Value {
        json!({ "uuid": id, "name": self.user_before(id).map(|row| row.user_name) })
    }

    /// Returns the account's previous end time in milliseconds, or null if it had none.
    pub(super) fn previous_end_time(&self, id: &str) -> Value {
        self.user_before(id).map(|row| row.end_time_ms).filter(|end| *end != 0).into()
    }

    pub(super) fn group(&self, id: GroupId) -> Value {
        json!({ "uuid": id.to_string(), "name": self.full_name(id) })
    }

    fn full_name(&self, id: GroupId) -> Option<String> {
        let realm = self.realm.as_ref()?;
        let mut names = Vec::new();
        let mut next = Some(id);
        while let Some(id) = next.filter(|_| names.len() < MAX_DEPTH) {
            let row = self.latest_row::<Groups>(&(realm.clone(), id))?;
            next = row.parent();
            names.push(row.name);
        }
        names.reverse();
        Some(names.join("/"))
    }

    pub(super) fn client(&self, id: &str) -> Value {
        self.client_fields(id).unwrap_or_else(|| json!({ "clientId": id }))
    }

    fn client_fields(&self, id: &str) -> Option<Value> {
        let id = ClientId::parse(id).ok()?;
        let row = self.latest_row::<Clients>(&(self.realm.clone()?, id.clone()))?;
        let client = client::to_object(&id, &row).ok()?;
        Some(json!({
            "clientId": client.client_id,
            "clientName": client.client_name,
            "dynamically_registered": client.dynamically_registered,
            "redirect_uris": client.redirect_uris,
            "scope": client.scope.split_whitespace().collect::<Vec<_>>(),
            "grant_types": client.grant_types,
            "token_endpoint_auth_method": client.token_endpoint_auth_method,
            "access_token_validity_seconds": client.access_token_validity_seconds,
            "id_token_validity_seconds": client.id_token_validity_seconds,
            "refresh_token_validity_seconds": client.refresh_token_validity_seconds,
            "device_code_validity_seconds": client.device_code_validity_seconds,
        }))
    }

    pub(super) fn policy(&self, id: &str) -> Value {
        self.policy_fields(id).unwrap_or_default()
    }

    fn policy_fields(&self, id: &str) -> Option<Value> {
        let id: u64 = id.parse().ok()?;
        let policy = self.latest_row::<ScopePolicies>(&(self.realm.clone()?, PolicyId(id)))?.to_fields().ok()?;
        let (account, group) = match policy.selector {
            UserSelector::Account(id) => (self.account(id), Value::Null),
            UserSelector::Group(id) => (Value::Null, self.group(id)),
            UserSelector::AllUsers => (Value::Null, Value::Null),
        };
        Some(json!({
            "id": id,
            "description": policy.description,
            "rule": policy.rule.name(),
            "matching_policy": policy.matching.name(),
            "account": account,
            "group": group,
            "scopes": policy.scopes,
        }))
    }
}
