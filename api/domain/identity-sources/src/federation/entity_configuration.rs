//! A realm's own entity configuration in an OpenID Federation.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{AbortError, DAY_SECS, Read, StoredRecord};
use serde_json::{Value, json};
use url::form_urlencoded;
use woad_identity::protocols::entity_info;
use woad_identity::protocols::openid_federation::{EntityKey, REGISTRATION_PATH, trust_mark_type};
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::discovery::{build_document, endpoint_url};
use woad_identity::tokens::realm_scope;
use woad_settings::source_setting;
use zeroize::Zeroizing;

use super::{JsonObject, PROVIDER_ENTITY_TYPE, RELYING_PARTY_ENTITY_TYPE};
use crate::oidc_upstream::redirect_uri;
use crate::source::SourceConfig;

/// The lifetime of the realm's entity configuration, in seconds.
const LIFETIME_SECONDS: u64 = DAY_SECS;

/// Parses the key with which Woad authenticates as a client of a federated provider.
#[must_use]
pub fn parse_client_key(source: &SourceConfig) -> Option<EntityKey> {
    let lines =
        source.secret(source_setting::PRIVATE_KEY).lines().map(str::trim).filter(|line| !line.starts_with("-----"));
    EntityKey::parse(&Zeroizing::new(BASE64_STANDARD.decode(Zeroizing::new(lines.collect::<String>())).ok()?))
}

/// Generates a client key, in the PEM format that the setting stores.
#[must_use]
pub fn generate_client_key() -> Option<Zeroizing<String>> {
    let encoded = Zeroizing::new(BASE64_STANDARD.encode(EntityKey::generate()?));
    Some(Zeroizing::new(["-----BEGIN PRIVATE KEY-----", &encoded, "-----END PRIVATE KEY-----"].join("\n")))
}

/// Converts an authorization request's query for automatic registration. All parameters go into a signed request object
/// with this `jti`, and those that OAuth 2.0 requires are repeated in the query.
pub(crate) fn build_signed_request(source: &SourceConfig, query: &str, jti: &str, now_secs: u64) -> String {
    let to_claim_value =
        |name: &str, value: &str| if name == "max_age" { json!(value.parse::<u32>().ok()) } else { json!(value) };
    let pairs = form_urlencoded::parse(query.as_bytes());
    let mut claims: JsonObject = pairs.map(|(name, text)| (name.to_string(), to_claim_value(&name, &text))).collect();
    let client_id = source.text(source_setting::CLIENT_ID);
    let issuer = source.text(source_setting::ISSUER);
    let jwt_claims = [
        ("iss", json!(client_id)),
        ("aud", json!(issuer)),
        ("jti", json!(jti)),
        ("iat", json!(now_secs)),
        ("exp", json!(now_secs + 300)),
    ];
    claims.extend(jwt_claims.map(|(name, value)| (name.to_owned(), value)));
    let object =
        parse_client_key(source).and_then(|key| key.sign("oauth-authz-req+jwt", &claims.into())).unwrap_or_default();
    let query_pairs = [
        ("response_type", "code"),
        ("client_id", client_id),
        ("scope", source.text(source_setting::SCOPES)),
        ("request", &object),
    ];
    form_urlencoded::Serializer::new(String::new()).extend_pairs(query_pairs).finish()
}

fn build_relying_party_metadata(realm: &StoredRecord<Realms>, sources: &[SourceConfig]) -> Value {
    let sort_and_dedup = |mut values: Vec<String>| {
        values.sort();
        values.dedup();
        values
    };
    let scopes = sort_and_dedup(
        sources.iter().flat_map(|source| source.items(source_setting::SCOPES)).map(str::to_owned).collect(),
    );
    json!({
        "client_name": realm.row.display_name,
        "client_registration_types": ["automatic"],
        "redirect_uris": sort_and_dedup(sources.iter().map(|source| redirect_uri(&realm.row, source)).collect()),
        "response_types": ["code"],
        "grant_types": ["authorization_code"],
        "scope": scopes.join(" "),
        "token_endpoint_auth_method": "private_key_jwt",
        "jwks": { "keys": sources.iter().filter_map(parse_client_key).map(|key| key.to_public_jwk()).collect::<Vec<_>>() },
    })
}

/// Builds the informational parameters that any entity type may have (OpenID Federation §5.2.2).
fn describe_entity(read: &dyn Read, realm: &StoredRecord<Realms>) -> Result<JsonObject, AbortError> {
    let info = entity_info::load(read, realm, "")?;
    let mut contacts: Vec<String> = info.contacts.into_iter().map(|contact| contact.email).collect();
    contacts.sort();
    contacts.dedup();
    let parameters = [
        ("organization_name", json!(info.operator_name)),
        ("organization_uri", json!(info.operator_url)),
        ("description", json!(info.description)),
        ("information_uri", json!(info.information_url)),
        ("policy_uri", json!(info.privacy_url)),
        ("logo_uri", json!(info.logo.map_or_default(|logo| logo.url))),
        ("contacts", json!(contacts)),
    ];
    let parameters = parameters.into_iter().filter(|(_, value)| *value != "" && *value != json!([]));
    Ok(parameters.map(|(name, value)| (name.to_owned(), value)).collect())
}

/// Builds the claims of a realm's entity configuration. The realm is a provider if it has trust anchors, and a relying
/// party if it has federated providers.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn build_claims(read: &dyn Read, realm: &StoredRecord<Realms>, keys: &[EntityKey]) -> Result<Value, AbortError> {
    let row = &realm.row;
    let now_secs = read.now().seconds();
    let mut metadata = JsonObject::from_iter([("federation_entity".to_owned(), json!({}))]);
    if !row.federation_anchors.is_empty()
        && let Value::Object(mut provider) =
            build_document(row, read.level(), &realm_scope::list_known(read, &realm.key)?)
    {
        provider.insert("client_registration_types_supported".to_owned(), json!(["explicit", "automatic"]));
        provider
            .insert("federation_registration_endpoint".to_owned(), endpoint_url(&row.issuer, REGISTRATION_PATH).into());
        metadata.insert(PROVIDER_ENTITY_TYPE.to_owned(), provider.into());
    }
    let federated = SourceConfig::list(read, &realm.key)?.into_iter().filter(SourceConfig::is_federated);
    let sources: Vec<_> = federated
        .filter_map(|source| SourceConfig::load(read, &realm.key, &source.id).transpose())
        .collect::<Result<_, _>>()?;
    metadata.extend(
        (!sources.is_empty())
            .then(|| (RELYING_PARTY_ENTITY_TYPE.to_owned(), build_relying_party_metadata(realm, &sources))),
    );
    let description = describe_entity(read, realm)?;
    for parameters in metadata.values_mut().filter_map(Value::as_object_mut) {
        parameters.extend(description.clone());
    }
    let trust_mark_entry =
        |trust_mark| json!({ "trust_mark_type": trust_mark_type(trust_mark), "trust_mark": trust_mark });
    let mut claims = json!({
        "iss": row.issuer, "sub": row.issuer, "iat": now_secs, "exp": now_secs + LIFETIME_SECONDS, "jwks": { "keys": keys.iter().map(EntityKey::to_public_jwk).collect::<Vec<_>>() }, "metadata": metadata,
        "authority_hints": row.federation_authorities.split_whitespace().collect::<Vec<_>>(),
        "trust_marks": row.federation_trust_marks.split_whitespace().map(trust_mark_entry).collect::<Vec<_>>(),
    });
    if let Some(claims) = claims.as_object_mut() {
        claims.retain(|_, value| *value != json!([]));
    }
    Ok(claims)
}
