//! Imports a client from another server, keeping its existing secret and registration access tokens.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Map, Value, json};
use zeroize::Zeroizing;

use super::create::{CreateClientError, NewClient, create_unchecked};
use super::patch::{ClientPatch, InvalidClientError, parse_scope_list};
use super::secret::{self, ClientSecret, MAX_SECRET_BYTES, MIN_SECRET_CHARS};
use super::{AuthMethod, Client, GrantType, uris};
use crate::access::{self, Caller, Permission};
use crate::ids::ClientId;
use crate::realms::realm::{Realm, Realms};
use crate::{TxResult, fail, text};

/// Fields that an import must not drop: without them the client would authenticate more weakly, or see more, than
/// before.
const SECURITY_FIELDS: [&str; 7] = [
    "token_endpoint_auth_method",
    "jwk",
    "jwks_uri",
    "code_challenge_method",
    "pairwise_sector",
    "scope",
    "restrict_access",
];
/// Maximum number of characters of a value that a note quotes.
const MAX_NOTE_VALUE_CHARS: usize = 200;

/// The form in which the source server stores a client's secret.
#[derive(Clone)]
pub enum ImportedSecret {
    /// The secret is not available.
    None,
    /// The secret in plain text.
    Plain(Zeroizing<String>),
    /// The SHA-256 of the secret.
    Digest([u8; 32]),
}

impl std::fmt::Debug for ImportedSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("FormerSecret")
    }
}

/// A client exported from another server. Times are in milliseconds; zero means unknown.
#[derive(Clone, Debug)]
pub struct ImportedClient {
    /// The client ID, which is preserved.
    pub id: ClientId,
    /// The client's fields, under the names of [`ClientPatch`].
    pub fields: Map<String, Value>,
    /// The client's secret.
    pub secret: ImportedSecret,
    /// Whether the client is enabled.
    pub active: bool,
    /// Whether the client registered itself or was registered by a user.
    pub dynamically_registered: bool,
    /// The creation time.
    pub created_ms: u64,
    /// The time at which the client last got a token.
    pub last_used_ms: u64,
    /// The SHA-256 of the client's registration access tokens, newest first. Only the first two are kept.
    pub registration_tokens: Vec<[u8; 32]>,
}

pub(super) fn is_supported_redirect(uri: &str) -> bool {
    uris::is_redirect(uri) && !uri.contains('*')
}

/// Removes unsupported entries from a list field, and adds a note for each.
fn retain_supported(
    fields: &mut Map<String, Value>,
    name: &str,
    reason: &str,
    is_supported: impl Fn(&str) -> bool,
    notes: &mut Vec<String>,
) {
    let Some(Value::Array(entries)) = fields.get_mut(name) else { return };
    entries.retain(|entry| {
        let entry = entry.as_str().unwrap_or_default();
        notes
            .extend((!is_supported(entry)).then(|| {
                format!("without {} in {name} ({reason})", text::to_single_line(entry, MAX_NOTE_VALUE_CHARS))
            }));
        is_supported(entry)
    });
}

/// Drops or replaces the values that this server rejects. Returns the patch, with a note for each change.
fn adapt_fields(
    imported: &ImportedClient,
    realm: &Realm,
    level: ClusterLevel,
) -> Result<Result<(ClientPatch, Vec<String>), InvalidClientError>, AbortError> {
    let mut fields = imported.fields.clone();
    let mut notes = Vec::new();
    for name in ["redirect_uris", "post_logout_redirect_uris"] {
        let reason = "it must be exact, and http is allowed only for loopback addresses";
        retain_supported(&mut fields, name, reason, is_supported_redirect, &mut notes);
    }
    let has_redirects =
        fields.get("redirect_uris").and_then(Value::as_array).is_some_and(|entries| !entries.is_empty());
    let is_known = |name: &str| GrantType::from_name(name).is_some();
    retain_supported(&mut fields, "grant_types", "it is unknown", is_known, &mut notes);
    let can_be_used = |name: &str| {
        has_redirects || !matches!(GrantType::from_name(name), Some(GrantType::AuthorizationCode | GrantType::Implicit))
    };
    retain_supported(&mut fields, "grant_types", "it needs a redirect URI", can_be_used, &mut notes);
    let is_refresh = |grant: &Value| grant == GrantType::RefreshToken.name();
    if fields.get("grant_types").and_then(Value::as_array).is_none_or(|grants| grants.iter().all(is_refresh)) {
        notes.push("has no grant type with which it could get a first token".to_owned());
        // A client needs at least one grant type. This one grants nothing by itself, which suits clients that only
        // introspect.
        fields.insert("grant_types".to_owned(), json!([GrantType::RefreshToken.name()]));
    }
    let scopes = fields.get("scope").and_then(Value::as_str).unwrap_or_default().split_whitespace();
    let (scopes, unsupported): (Vec<&str>, Vec<&str>) =
        scopes.partition(|entry| parse_scope_list(entry, &realm.path_scopes).is_ok());
    notes.extend(
        unsupported
            .into_iter()
            .map(|entry| format!("without the scope {}", text::to_single_line(entry, MAX_NOTE_VALUE_CHARS))),
    );
    let scopes = scopes.join(" ");
    fields.insert("scope".to_owned(), scopes.into());
    fields.entry("client_name").or_insert_with(|| imported.id.as_str().into());
    loop {
        let Ok(patch) = serde_json::from_value::<ClientPatch>(fields.clone().into()) else {
            return Ok(Err(InvalidClientError { field: "client", reason: "a field is unknown or has the wrong type" }));
        };
        // The client's roles, and the clients that are its audiences, are imported after it.
        let patch = ClientPatch { allows_forward_references: true, ..patch };
        let mut row = Client {
            token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(),
            dynamically_registered: imported.dynamically_registered,
            ..Client::default()
        };
        let Err(invalid) = patch.apply(&mut row, realm, level)? else { return Ok(Ok((patch, notes))) };
        let replacement = match invalid.field {
            "client_name" => Some(json!(imported.id.as_str())),
            "access_token_validity_seconds" => Some(json!(realm.max_access_token_seconds)),
            _ => None,
        };
        let previous = match replacement.clone() {
            Some(value) => fields.insert(invalid.field.to_owned(), value),
            None => fields.shift_remove(invalid.field),
        };
        if SECURITY_FIELDS.contains(&invalid.field) || previous.is_none() || previous == replacement {
            return Ok(Err(invalid));
        }
        let now = replacement.map_or_else(|| "left out".to_owned(), |value| format!("set to {value}"));
        notes.push(format!("{} is {now} ({})", invalid.field, invalid.reason));
    }
}

/// Creates the imported client. Returns notes about the values that were dropped or changed.
///
/// # Errors
/// Inner error: see [`CreateClientError`]; nothing is written then.
pub fn create_client(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    imported: &ImportedClient,
    caller: &Caller,
) -> TxResult<Vec<String>, CreateClientError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Operate)?;
    let (fields, mut notes) = match adapt_fields(imported, &realm.row, tx.level())? {
        Ok(adapted) => adapted,
        Err(invalid) => return fail(invalid.into()),
    };
    let plaintext_secret = match &imported.secret {
        ImportedSecret::Plain(text) if (1..=MAX_SECRET_BYTES).contains(&text.len()) => Some(text.as_str()),
        _ => None,
    };
    let new = NewClient { id: imported.id.clone(), fields, dynamically_registered: imported.dynamically_registered };
    let mut row =
        match create_unchecked(tx, realm, &new, &ClientSecret::from_import(plaintext_secret.unwrap_or_default()))? {
            Ok(created) => created.client,
            Err(error) => return fail(error),
        };
    if plaintext_secret.is_none() {
        row.secrets = Vec::new();
        row.sealed_secret = Vec::new();
    }
    let method = row.auth_method()?;
    match (plaintext_secret, &imported.secret) {
        _ if !method.needs_secret() => {}
        (Some(text), _) if text.len() < MIN_SECRET_CHARS => {
            notes.push("its secret is short: rotate it soon".to_owned());
        }
        (None, ImportedSecret::Digest(digest)) if !row.needs_plaintext_secret()? => {
            secret::set_digest(tx, &realm.key, &imported.id, &mut row, digest)?;
        }
        // `list_client_problems` reports the missing secret.
        _ => {}
    }
    let now = tx.now().0;
    let mut tokens = imported.registration_tokens.iter().map(|digest| digest.to_vec());
    let row = Client {
        active: imported.active,
        created_ms: if imported.created_ms == 0 { now } else { imported.created_ms.min(now) },
        last_used_ms: imported.last_used_ms.min(now),
        registration_access_token_hash: tokens.next().unwrap_or_default(),
        previous_registration_token_hash: tokens.next().unwrap_or_default(),
        ..row
    };
    super::put(tx, &realm.key, &imported.id, &row)?;
    let changes = json!({"name": row.client_name, "scope": row.scope, "grant_types": new.fields.grant_types});
    write_access.record_event(tx, "client.create", imported.id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(notes)))
}

/// Lists the aspects in which a previously imported client now differs from its source. Returns `None` if the client
/// was deleted.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn diff_client(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    imported: &ImportedClient,
    caller: &Caller,
) -> Result<Option<Vec<&'static str>>, AbortError> {
    access::authorize(read, &realm.key, caller, Permission::Operate)?;
    let Some(StoredRecord { row, .. }) = super::get(read, &realm.key, &imported.id)? else { return Ok(None) };
    let mut expected = row.clone();
    let is_valid = match adapt_fields(imported, &realm.row, read.level())? {
        Ok((patch, _)) => patch.apply(&mut expected, &realm.row, read.level())?.is_ok(),
        Err(_) => false,
    };
    let secret = match &imported.secret {
        ImportedSecret::Plain(text) if !row.secrets.is_empty() => {
            let key = secret::SecretKey::load(read, &realm.key)?;
            !row.secrets.first().is_some_and(|current| key.verify(imported.id.as_str(), text, current))
        }
        ImportedSecret::Digest(_) => row.secrets.iter().any(|secret| !secret.is_prehashed),
        ImportedSecret::Plain(_) | ImportedSecret::None => false,
    };
    let entries =
        [("settings", !is_valid || expected != row), ("active", row.active != imported.active), ("secret", secret)];
    Ok(Some(entries.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name).collect()))
}
