//! Saves and lists sign-in rules.

use raft_store_core::{AbortError, Read, Table as _, Tx, TxDecision};
use serde_json::json;

use super::definition::{self, MAX_CLIENTS_WITH_RULES, RuleDefinition, SignInRuleError};
use super::evaluate::reads_login;
use super::lock_out;
use super::record::{self, RuleList, RuleLists, StoredRule};
use crate::access::{self, Caller, Permission};
use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm;
use crate::{TxResult, fail};

/// Writes a list, and the flags by which requests know that there are rules to read.
fn store(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: Option<&ClientId>,
    rules: Vec<StoredRule>,
) -> Result<(), AbortError> {
    // No write here adds a key to a unique index, so none fails with `DuplicateKeyError`.
    let has_rules = !rules.is_empty();
    if has_rules {
        let _ = tx.put::<RuleLists>(record::to_key(realm, client), RuleList { rules })?;
    } else {
        tx.delete::<RuleLists>(&record::to_key(realm, client))?;
    }
    let stored_client = client.map(|id| client::get(tx, realm, id)).transpose()?.flatten();
    if let Some(mut stored) = stored_client.filter(|stored| stored.row.has_sign_in_rules != has_rules) {
        stored.row.has_sign_in_rules = has_rules;
        let _ = tx.put::<Clients>(stored.key, stored.row)?;
    }
    let lists = record::load_all(tx, realm)?;
    realm::update_extension_use(tx, realm, |flags| {
        flags.realm_rules = lists.iter().any(|list| list.key.1.is_empty());
        flags.client_rules = lists.iter().any(|list| !list.key.1.is_empty());
        flags.rules_read_login = lists.iter().flat_map(|list| &list.row.rules).any(reads_login);
    })
}

/// Returns the object of the audit events about a client's rules or, with `None`, the realm's.
#[must_use]
pub fn format_audit_object(client: Option<&ClientId>) -> String {
    client.map_or_else(|| "realm".to_owned(), |id| format!("client {id}"))
}

/// Replaces the rules of a client or, with `None`, of the realm. Returns them as they are saved. A user cannot
/// save rules of the realm that would keep them from signing in.
///
/// # Errors
/// Inner error: see [`SignInRuleError`]; nothing is written then.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: Option<&ClientId>,
    definitions: &[RuleDefinition],
    caller: &Caller,
) -> TxResult<Vec<RuleDefinition>, SignInRuleError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if tx.level() < RuleLists::SINCE && !definitions.is_empty() {
        return fail(SignInRuleError::UpgradeNotFinalised);
    }
    let old = record::load(tx, realm, client)?;
    if let Some(id) = client {
        if client::get(tx, realm, id)?.is_none() {
            return fail(SignInRuleError::ClientNotFound);
        }
        if old.is_empty() && !definitions.is_empty() && list_clients(tx, realm, caller)?.len() >= MAX_CLIENTS_WITH_RULES
        {
            return fail(SignInRuleError::TooManyClients);
        }
    }
    let rules = match definition::to_stored(tx, realm, client, definitions, &old)? {
        Ok(rules) => rules,
        Err(error) => return fail(error),
    };
    let saved = to_definitions(tx, realm, &rules)?;
    if rules == old {
        return Ok(TxDecision::NoWrite(Ok(saved)));
    }
    if client.is_none()
        && let Some(error) = lock_out::find_new(tx, realm, [&old, &rules], caller)?
    {
        return fail(error);
    }
    store(tx, realm, client, rules)?;
    let lines: Vec<String> =
        saved.iter().map(|rule| format!("{}: {} if {}", rule.name, rule.action, rule.condition)).collect();
    write_access.record_event(tx, "sign_in_rules.save", &format_audit_object(client), json!({ "rules": lines }))?;
    Ok(TxDecision::Commit(Ok(saved)))
}

/// Deletes the rules of a client that is being deleted.
pub(crate) fn delete_for_client(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId) -> Result<(), AbortError> {
    store(tx, realm, Some(id), Vec::new())
}

fn to_definitions(read: &dyn Read, realm: &RealmId, rules: &[StoredRule]) -> Result<Vec<RuleDefinition>, AbortError> {
    rules.iter().map(|rule| RuleDefinition::from_stored(read, realm, rule)).collect()
}

/// Lists the rules of a client or, with `None`, of the realm.
///
/// # Errors
/// When the caller may not read the realm, or storage fails.
pub fn list(
    read: &dyn Read,
    realm: &RealmId,
    client: Option<&ClientId>,
    caller: &Caller,
) -> Result<Vec<RuleDefinition>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadRealm)?;
    to_definitions(read, realm, &record::load(read, realm, client)?)
}

/// Lists the clients that have rules.
///
/// # Errors
/// When the caller may not read the realm, or storage fails.
pub fn list_clients(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Vec<ClientId>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadRealm)?;
    Ok(record::load_all(read, realm)?.iter().filter_map(record::find_client).collect())
}
