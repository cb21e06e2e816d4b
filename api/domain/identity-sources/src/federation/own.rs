//! A realm's own entity configuration in an OpenID Federation.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Abort, Read, Stored};
use serde_json::{Value, json};
use url::form_urlencoded;
use woad_identity::discovery::{document, endpoint};
use woad_identity::federation::{EntityKey, REGISTRATION_PATH, mark_type};
use woad_identity::realm::Realms;
use woad_identity::realm_scope;
use woad_settings::idm;
use zeroize::Zeroizing;

use super::{Members, PROVIDER, RELYING_PARTY};
use crate::provider::redirect_uri;
use crate::source::Source;

/// The lifetime of the realm's entity configuration, in seconds.
const LIFE: u64 = 86_400;

/// Returns whether the provider authenticates Woad through an OpenID Federation.
#[must_use]
pub fn is_federated(source: &Source) -> bool {
    source.kind.is_oauth() && source.text(idm::CLIENT_AUTH) == "federation"
}

/// Parses the key with which Woad authenticates as a client of a federated provider.
#[must_use]
pub fn client_key(source: &Source) -> Option<EntityKey> {
    let lines = source.secret(idm::PRIVATE_KEY).lines().map(str::trim).filter(|line| !line.starts_with("-----"));
    EntityKey::parse(&Zeroizing::new(BASE64_STANDARD.decode(Zeroizing::new(lines.collect::<String>())).ok()?))
}

/// Generates a client key, in the PEM format that the setting stores.
#[must_use]
pub fn new_client_key() -> Option<Zeroizing<String>> {
    let encoded = Zeroizing::new(BASE64_STANDARD.encode(EntityKey::generate()?));
    Some(Zeroizing::new(["-----BEGIN PRIVATE KEY-----", &encoded, "-----END PRIVATE KEY-----"].join("\n")))
}

/// Converts an authorization request's query for automatic registration. All parameters go into a signed request object
/// with this `jti`, and those that OAuth 2.0 requires are repeated in the query.
pub(crate) fn signed_request(source: &Source, query: &str, jti: &str, now: u64) -> String {
    let value =
        |name: &str, value: &str| if name == "max_age" { json!(value.parse::<u32>().ok()) } else { json!(value) };
    let pairs = form_urlencoded::parse(query.as_bytes());
    let mut claims: Members = pairs.map(|(name, text)| (name.to_string(), value(&name, &text))).collect();
    let (us, them) = (source.text(idm::CLIENT_ID), source.text(idm::ISSUER));
    let own =
        [("iss", json!(us)), ("aud", json!(them)), ("jti", json!(jti)), ("iat", json!(now)), ("exp", json!(now + 300))];
    claims.extend(own.map(|(name, value)| (name.to_owned(), value)));
    let object = client_key(source).and_then(|key| key.sign("oauth-authz-req+jwt", &claims.into())).unwrap_or_default();
    let open =
        [("response_type", "code"), ("client_id", us), ("scope", source.text(idm::SCOPES)), ("request", &object)];
    form_urlencoded::Serializer::new(String::new()).extend_pairs(open).finish()
}

fn as_relying_party(realm: &Stored<Realms>, sources: &[Source]) -> Value {
    let distinct = |mut all: Vec<String>| {
        all.sort();
        all.dedup();
        all
    };
    let scopes = distinct(sources.iter().flat_map(|source| source.words(idm::SCOPES)).map(str::to_owned).collect());
    json!({
        "client_name": realm.row.display_name,
        "client_registration_types": ["automatic"],
        "redirect_uris": distinct(sources.iter().map(|source| redirect_uri(&realm.row, source)).collect()),
        "response_types": ["code"],
        "grant_types": ["authorization_code"],
        "scope": scopes.join(" "),
        "token_endpoint_auth_method": "private_key_jwt",
        "jwks": { "keys": sources.iter().filter_map(client_key).map(|key| key.jwk()).collect::<Vec<_>>() },
    })
}

/// Builds the claims of a realm's entity configuration. The realm is a provider if it has trust anchors, and a relying
/// party if it has federated providers.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn configuration(read: &impl Read, realm: &Stored<Realms>, key: &EntityKey) -> Result<Value, Abort> {
    let (row, now) = (&realm.row, read.now().seconds());
    let mut metadata =
        Members::from_iter([("federation_entity".to_owned(), json!({ "organization_name": row.display_name }))]);
    if !row.federation_anchors.is_empty()
        && let Value::Object(mut provider) = document(row, read.level(), &realm_scope::known(read, &realm.key)?)
    {
        provider.insert("client_registration_types_supported".to_owned(), json!(["explicit", "automatic"]));
        provider.insert("federation_registration_endpoint".to_owned(), endpoint(&row.issuer, REGISTRATION_PATH).into());
        metadata.insert(PROVIDER.to_owned(), provider.into());
    }
    let federated = Source::all(read, &realm.key)?.into_iter().filter(is_federated);
    let sources: Vec<_> =
        federated.filter_map(|one| Source::get(read, &realm.key, &one.id).transpose()).collect::<Result<_, _>>()?;
    metadata.extend((!sources.is_empty()).then(|| (RELYING_PARTY.to_owned(), as_relying_party(realm, &sources))));
    let mark = |mark| json!({ "trust_mark_type": mark_type(mark), "trust_mark": mark });
    let mut claims = json!({
        "iss": row.issuer, "sub": row.issuer, "iat": now, "exp": now + LIFE, "jwks": { "keys": [key.jwk()] }, "metadata": metadata,
        "authority_hints": row.federation_authorities.split_whitespace().collect::<Vec<_>>(),
        "trust_marks": row.federation_trust_marks.split_whitespace().map(mark).collect::<Vec<_>>(),
    });
    if let Some(claims) = claims.as_object_mut() {
        claims.retain(|_, value| *value != json!([]));
    }
    Ok(claims)
}
