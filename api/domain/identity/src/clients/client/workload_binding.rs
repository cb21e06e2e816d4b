//! The fields that bind a client to one workload of an issuer.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Index, IndexId, Read, RecordSet, SetAccessPath, SetId};
use serde_json::Value;

use super::field_enums::AuthMethod;
use super::patch::{ClientPatch, InvalidClientError};
use super::record::{Client, Clients};
use crate::clients::workload;
use crate::ids::{ClientId, RealmId};
use crate::{tables, text};

const ISSUER_FIELD: &str = "workload_issuer";
const CLAIMS_FIELD: &str = "workload_claims";
const MAX_CLAIMS: usize = 16;
const MAX_ENTRY_CHARS: usize = 1024;

/// The claims that single out one workload: in any token, in GitHub's and in GitLab's. Every customer of a public
/// platform can obtain a token with the same `iss`, `aud` and `ref`.
const IDENTIFYING_CLAIMS: [&str; 3] = ["sub", "repository_id", "project_id"];

fn parse_entry(entry: &str) -> Option<(&str, &str)> {
    let (name, value) = entry.split_once('=')?;
    Some((name.trim(), value.trim())).filter(|(name, value)| !name.is_empty() && !value.is_empty())
}

/// Whether a token's claims satisfy an entry `CLAIM=VALUE`. A name that begins with `/` is a JSON Pointer (RFC 6901).
pub(in crate::clients) fn is_satisfied(entry: &str, claims: &Value) -> bool {
    let Some((name, expected)) = parse_entry(entry) else { return false };
    match if name.starts_with('/') { claims.pointer(name) } else { claims.get(name) } {
        Some(Value::String(text)) => text == expected,
        Some(scalar @ (Value::Bool(_) | Value::Number(_))) => {
            expected.parse().is_ok_and(|value: Value| value == *scalar)
        }
        _ => false,
    }
}

/// Validates the workload fields of a patched client, and clears them if the client now uses another method.
pub(super) fn validate_client(patch: &ClientPatch, row: &mut Client) -> Result<(), InvalidClientError> {
    let invalid = |field, reason| Err(InvalidClientError { field, reason });
    if row.token_endpoint_auth_method != AuthMethod::WorkloadIdentity.stored() {
        if patch.workload_issuer.iter().chain(patch.workload_claims.iter().flatten()).any(|value| !value.is_empty()) {
            return invalid("token_endpoint_auth_method", "must be workload_identity for a workload issuer or claims");
        }
        row.workload_issuer.clear();
        row.workload_claims.clear();
        return Ok(());
    }
    if row.workload_issuer.is_empty() {
        return invalid(ISSUER_FIELD, "is required for the method workload_identity");
    }
    let entries = row.workload_claims.iter().filter(|entry| text::validate(entry.trim(), 1, MAX_ENTRY_CHARS).is_ok());
    let pinned: BTreeMap<&str, &str> = entries.filter_map(|entry| parse_entry(entry)).collect();
    if pinned.len() != row.workload_claims.len() || pinned.len() > MAX_CLAIMS {
        return invalid(CLAIMS_FIELD, "must be at most 16 entries of the form CLAIM=VALUE, each for a different claim");
    }
    if pinned.values().any(|value| value.contains('*')) {
        return invalid(CLAIMS_FIELD, "must have exact values: * is not a wildcard");
    }
    if !IDENTIFYING_CLAIMS.iter().any(|name| pinned.contains_key(name)) {
        return invalid(
            CLAIMS_FIELD,
            "must identify one workload by sub, repository_id (GitHub) or project_id (GitLab)",
        );
    }
    Ok(())
}

/// Checks that the issuer which a patch names exists. The read conflicts with a concurrent deletion of the issuer.
pub(super) fn check_issuer_exists(
    read: &dyn Read,
    realm: &RealmId,
    patch: &ClientPatch,
) -> Result<Result<(), InvalidClientError>, AbortError> {
    Ok(match patch.workload_issuer.as_deref().filter(|name| !name.is_empty()) {
        Some(name) if workload::get(read, realm, name)?.is_none() => {
            Err(InvalidClientError { field: ISSUER_FIELD, reason: InvalidClientError::UNKNOWN_WORKLOAD_ISSUER })
        }
        _ => Ok(()),
    })
}

/// Index of clients by their workload issuer. Records from before the index have none, so it needs no filling.
#[derive(Clone, Copy, Debug)]
pub struct ClientsByWorkloadIssuer;

impl Index for ClientsByWorkloadIssuer {
    type Table = Clients;
    type Key = (RealmId, String);
    const ID: IndexId = tables::CLIENTS_BY_WORKLOAD_ISSUER;
    const NAME: &'static str = "clients by workload issuer";
    const UNIQUE: bool = false;

    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<Self::Key> {
        if row.workload_issuer.is_empty() { Vec::new() } else { vec![(realm.clone(), row.workload_issuer.clone())] }
    }
}

/// The clients of one workload issuer, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ClientsWithWorkloadIssuer;

impl RecordSet for ClientsWithWorkloadIssuer {
    type Table = Clients;
    type Prefix = (RealmId, String);
    const ID: SetId = tables::CLIENTS_WITH_WORKLOAD_ISSUER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::CLIENTS_BY_WORKLOAD_ISSUER);

    fn prefixes(key: &(RealmId, ClientId), row: &Client) -> Vec<Self::Prefix> {
        ClientsByWorkloadIssuer::keys(key, row)
    }
}
