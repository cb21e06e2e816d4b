//! A client of another server, with the secret and the registration tokens that its program has.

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

/// Without these the client would prove less, or learn more, than it did.
const ESSENTIAL: [&str; 6] =
    ["token_endpoint_auth_method", "jwk", "jwks_uri", "code_challenge_method", "pairwise_sector", "scope"];
/// Characters of a value that a note repeats.
const SHOWN: usize = 200;

/// What the other server knows of a secret.
#[derive(Clone)]
pub enum FormerSecret {
    /// Nothing.
    None,
    /// The secret.
    Plain(Zeroizing<String>),
    /// Its SHA-256.
    Digest([u8; 32]),
}

impl std::fmt::Debug for FormerSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("FormerSecret")
    }
}

/// Such a client. Times are in ms; zero: not known.
#[derive(Clone, Debug)]
pub struct FormerClient {
    /// Its id, which stays.
    pub id: ClientId,
    /// Its fields, as [`ClientPatch`] names them.
    pub fields: Map<String, Value>,
    /// Its secret.
    pub secret: FormerSecret,
    /// Whether it may act.
    pub active: bool,
    /// Whether it registered itself, or a user registered it.
    pub dynamically_registered: bool,
    /// When it was made.
    pub created_ms: u64,
    /// When it last got a token.
    pub last_used_ms: u64,
    /// The SHA-256 of its registration access tokens, the newest first. Two count.
    pub registration_tokens: Vec<[u8; 32]>,
}

/// Takes the entries out of a list that can't be had here.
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

/// The fields without what is refused here, and what that was.
fn fitted(
    former: &FormerClient,
    (realm, level): (&Realm, Level),
) -> Result<Result<(ClientPatch, Vec<String>), InvalidClient>, Abort> {
    let (mut fields, mut notes) = (former.fields.clone(), Vec::new());
    for name in ["redirect_uris", "post_logout_redirect_uris"] {
        let why = "it has to be exact, and http goes to loopback alone";
        keep(&mut fields, (name, why), |uri| uris::is_redirect(uri) && !uri.contains('*'), &mut notes);
    }
    let has_redirects = fields.get("redirect_uris").and_then(Value::as_array).is_some_and(|all| !all.is_empty());
    let can_be_used = |name: &str| match GrantType::by_name(name) {
        Some(GrantType::AuthorizationCode | GrantType::Implicit) => has_redirects,
        grant => grant.is_some(),
    };
    keep(&mut fields, ("grant_types", "it is not known, or needs a redirect URI"), can_be_used, &mut notes);
    if fields.get("grant_types").and_then(Value::as_array).is_none_or(Vec::is_empty) {
        // A client has at least one. This one gives nothing by itself: such clients only introspect.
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
            return Ok(Err(InvalidClient { field: "client", why: "a field is not known, or of another type" }));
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
        let now = instead.map_or_else(|| "left out".to_owned(), |value| format!("{value} here"));
        notes.push(format!("{} is {now} ({})", invalid.field, invalid.why));
    }
}

/// Makes the client. Answers with what was left out.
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
            notes.push("its secret is short: give it a new one soon".to_owned());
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

/// In what a client that was imported before differs from the source now; `None`: it was deleted.
///
/// # Errors
/// When the caller is no operator, or storage fails.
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
