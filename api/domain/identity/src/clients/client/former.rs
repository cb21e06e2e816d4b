//! Imports a client from another server, keeping its existing secret and registration access tokens.

use raft_store_core::{Abort, Level, Read, Stored, Tx, TxDecision};
use serde_json::{Map, Value, json};
use zeroize::Zeroizing;

use super::create::{CreateClientError, NewClient, make};
use super::patch::{ClientPatch, InvalidClient, scope_list};
use super::secret::{self, ClientSecret, FEWEST_CHOSEN, MAX_SECRET};
use super::{AuthMethod, Client, GrantType, uris};
use crate::access::{self, Caller, Right};
use crate::ids::ClientId;
use crate::realm::{Realm, Realms};
use crate::{Decided, refuse, text};

/// Fields that an import must not drop: without them the client would authenticate more weakly, or see more, than
/// before.
const ESSENTIAL: [&str; 6] =
    ["token_endpoint_auth_method", "jwk", "jwks_uri", "code_challenge_method", "pairwise_sector", "scope"];
/// Maximum number of characters of a value that a note quotes.
const SHOWN: usize = 200;

/// The form in which the source server stores a client's secret.
#[derive(Clone)]
pub enum FormerSecret {
    /// The secret is not available.
    None,
    /// The secret in plain text.
    Plain(Zeroizing<String>),
    /// The SHA-256 of the secret.
    Digest([u8; 32]),
}

impl std::fmt::Debug for FormerSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("FormerSecret")
    }
}

/// A client exported from another server. Times are in milliseconds; zero means unknown.
#[derive(Clone, Debug)]
pub struct FormerClient {
    /// The client id, which is preserved.
    pub id: ClientId,
    /// The client's fields, under the names of [`ClientPatch`].
    pub fields: Map<String, Value>,
    /// The client's secret.
    pub secret: FormerSecret,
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

/// Removes unsupported entries from a list field, and adds a note for each.
fn keep(
    fields: &mut Map<String, Value>,
    (name, why): (&str, &str),
    fits: impl Fn(&str) -> bool,
    notes: &mut Vec<String>,
) {
    let Some(Value::Array(all)) = fields.get_mut(name) else { return };
    all.retain(|one| {
        let one = one.as_str().unwrap_or_default();
        notes.extend((!fits(one)).then(|| format!("without {} in {name} ({why})", text::one_line(one, SHOWN))));
        fits(one)
    });
}

/// Drops or replaces the values that this server rejects. Returns the patch, with a note for each change.
fn fitted(
    former: &FormerClient,
    (realm, level): (&Realm, Level),
) -> Result<Result<(ClientPatch, Vec<String>), InvalidClient>, Abort> {
    let (mut fields, mut notes) = (former.fields.clone(), Vec::new());
    for name in ["redirect_uris", "post_logout_redirect_uris"] {
        let why = "it must be exact, and http is allowed only for loopback addresses";
        keep(&mut fields, (name, why), |uri| uris::is_redirect(uri) && !uri.contains('*'), &mut notes);
    }
    let has_redirects = fields.get("redirect_uris").and_then(Value::as_array).is_some_and(|all| !all.is_empty());
    let can_be_used = |name: &str| match GrantType::by_name(name) {
        Some(GrantType::AuthorizationCode | GrantType::Implicit) => has_redirects,
        grant => grant.is_some(),
    };
    keep(&mut fields, ("grant_types", "it is unknown, or needs a redirect URI"), can_be_used, &mut notes);
    if fields.get("grant_types").and_then(Value::as_array).is_none_or(Vec::is_empty) {
        // A client needs at least one grant type. This one grants nothing by itself, which suits clients that only
        // introspect.
        fields.insert("grant_types".to_owned(), json!([GrantType::RefreshToken.name()]));
    }
    let scopes = fields.get("scope").and_then(Value::as_str).unwrap_or_default().split_whitespace();
    let (scopes, odd): (Vec<&str>, Vec<&str>) = scopes.partition(|one| scope_list(one, &realm.path_scopes).is_ok());
    notes.extend(odd.into_iter().map(|one| format!("without the scope {}", text::one_line(one, SHOWN))));
    let scopes = scopes.join(" ");
    fields.insert("scope".to_owned(), scopes.into());
    fields.entry("client_name").or_insert_with(|| former.id.as_str().into());
    loop {
        let Ok(patch) = serde_json::from_value::<ClientPatch>(fields.clone().into()) else {
            return Ok(Err(InvalidClient { field: "client", why: "a field is unknown or has the wrong type" }));
        };
        let mut row = Client {
            token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(),
            dynamically_registered: former.dynamically_registered,
            ..Client::default()
        };
        let Err(invalid) = patch.apply(&mut row, realm, level)? else { return Ok(Ok((patch, notes))) };
        let instead = match invalid.field {
            "client_name" => Some(json!(former.id.as_str())),
            "access_token_validity_seconds" => Some(json!(realm.max_access_token_seconds)),
            _ => None,
        };
        let before = match instead.clone() {
            Some(value) => fields.insert(invalid.field.to_owned(), value),
            None => fields.shift_remove(invalid.field),
        };
        if ESSENTIAL.contains(&invalid.field) || before.is_none() || before == instead {
            return Ok(Err(invalid));
        }
        let now = instead.map_or_else(|| "left out".to_owned(), |value| format!("set to {value}"));
        notes.push(format!("{} is {now} ({})", invalid.field, invalid.why));
    }
}

/// Creates the imported client. Returns notes about the values that were dropped or changed.
///
/// # Errors
/// Inner: see [`CreateClientError`]; nothing is written then.
pub fn client(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    former: &FormerClient,
    caller: &Caller,
) -> Decided<Vec<String>, CreateClientError> {
    let allowed = access::may(tx, &realm.key, caller, Right::Operate)?;
    let (fields, mut notes) = match fitted(former, (&realm.row, tx.level()))? {
        Ok(fitted) => fitted,
        Err(invalid) => return refuse(invalid.into()),
    };
    let plain = match &former.secret {
        FormerSecret::Plain(text) if (1..=MAX_SECRET).contains(&text.len()) => Some(text.as_str()),
        _ => None,
    };
    let new = NewClient { id: former.id.clone(), fields, dynamically_registered: former.dynamically_registered };
    let mut row = match make(tx, realm, &new, &ClientSecret::former(plain.unwrap_or_default()))? {
        Ok(created) => created.client,
        Err(refused) => return refuse(refused),
    };
    if plain.is_none() {
        (row.secrets, row.sealed_secret) = (Vec::new(), Vec::new());
    }
    let method = row.auth_method()?;
    match (plain, &former.secret) {
        _ if !method.needs_secret() => {}
        (Some(text), _) if text.len() < FEWEST_CHOSEN => {
            notes.push("its secret is short: rotate it soon".to_owned());
        }
        (Some(_), _) => {}
        (None, FormerSecret::Digest(digest)) if !row.computes_with_secret()? => {
            secret::set_digest(tx, &realm.key, &former.id, &mut row, digest)?;
        }
        (None, _) => notes.push("needs a new secret: woadctl client rotate-secret".to_owned()),
    }
    let now = tx.now().0;
    let mut tokens = former.registration_tokens.iter().map(|digest| digest.to_vec());
    let row = Client {
        active: former.active,
        created_ms: if former.created_ms == 0 { now } else { former.created_ms.min(now) },
        last_used_ms: former.last_used_ms.min(now),
        registration_access_token_hash: tokens.next().unwrap_or_default(),
        previous_registration_token_hash: tokens.next().unwrap_or_default(),
        ..row
    };
    super::put(tx, &realm.key, &former.id, &row)?;
    let changes = json!({"name": row.client_name, "scope": row.scope, "grant_types": new.fields.grant_types});
    allowed.record(tx, "client.create", former.id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(notes)))
}

/// Lists the aspects in which a previously imported client now differs from its source. Returns `None` if the client
/// was deleted.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn client_differences(
    read: &impl Read,
    realm: &Stored<Realms>,
    former: &FormerClient,
    caller: &Caller,
) -> Result<Option<Vec<&'static str>>, Abort> {
    access::may(read, &realm.key, caller, Right::Operate)?;
    let Some(Stored { row, .. }) = super::get(read, &realm.key, &former.id)? else { return Ok(None) };
    let mut there = row.clone();
    let is_read = match fitted(former, (&realm.row, read.level()))? {
        Ok((patch, _)) => patch.apply(&mut there, &realm.row, read.level())?.is_ok(),
        Err(_) => false,
    };
    let secret = match &former.secret {
        FormerSecret::Plain(text) if !row.secrets.is_empty() => {
            !secret::SecretKey::load(read, &realm.key)?.proves(former.id.as_str(), text, &row.secrets)
        }
        FormerSecret::Digest(_) => row.secrets.iter().any(|secret| !secret.of_digest),
        FormerSecret::Plain(_) | FormerSecret::None => false,
    };
    let all = [("settings", !is_read || there != row), ("active", row.active != former.active), ("secret", secret)];
    Ok(Some(all.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name).collect()))
}
