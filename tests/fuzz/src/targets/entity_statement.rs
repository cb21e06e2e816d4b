//! Fuzzes the entity statements of an OpenID Federation trust chain, with their constraints and metadata policies.

use serde_json::{Value, json};
use woad_identity::clients::client::KeySet;
use woad_identity::protocols::openid_federation::TrustAnchor;
use woad_identity_sources::federation::{
    EntityStatement, JsonObject, RELYING_PARTY_ENTITY_TYPE, STATEMENT_TYPE, TrustChain,
};

use crate::{Target, jws};

const MEMBER: &str = "https://rp.example";
const INTERMEDIATE: &str = "https://intermediate.example";
const ANCHOR: &str = "https://anchor.example";
/// The current time, in seconds.
const NOW: u64 = 1000;
/// The text in an input that stands for the key set, which would otherwise attract most mutations.
const KEYS_PLACEHOLDER: &str = "\"KEYS\"";

pub(super) const TARGET: Target = Target {
    name: "entity_statement",
    run: target,
    seeds,
    dictionary: &[
        "\n",
        "\"value\":null,",
        "\"value\":[\"implicit\"],",
        "\"add\":[\"implicit\"],",
        "\"default\":[],",
        "\"one_of\":[\"a\"],",
        "\"subset_of\":[],",
        "\"superset_of\":[\"a\"],",
        "\"essential\":true,",
        "\"crit\":[\"a\"],",
        "\"excluded\":[\".example\"],",
        "\"max_path_length\":0,",
        "1e999",
        "null",
        MEMBER,
        INTERMEDIATE,
        ANCHOR,
    ],
    rounds: 600,
};

fn build_claims(issuer: &str, subject: &str, mut claims: Value) -> String {
    let common = json!({"iss": issuer, "sub": subject, "iat": 1, "exp": 2000.5, "jwks": "KEYS"});
    claims.as_object_mut().unwrap().extend(common.as_object().unwrap().clone());
    claims.to_string()
}

fn seeds() -> Vec<Vec<u8>> {
    let metadata = json!({"client_name": "a", "scope": "openid email", "grant_types": ["implicit", "refresh_token"]});
    let member = json!({"authority_hints": [INTERMEDIATE], "metadata": {RELYING_PARTY_ENTITY_TYPE: metadata}});
    let lower = json!({
        "metadata": {RELYING_PARTY_ENTITY_TYPE: {"client_name": "b"}},
        "metadata_policy": {RELYING_PARTY_ENTITY_TYPE: {"grant_types": {"add": ["authorization_code"]}}},
    });
    let upper = json!({
        "constraints": {"max_path_length": 1, "naming_constraints": {"permitted": [".example"]}},
        "metadata_policy": {RELYING_PARTY_ENTITY_TYPE: {
            "client_name": {"one_of": ["b", "c"], "essential": true},
            "grant_types": {"subset_of": ["authorization_code", "refresh_token"]},
            "response_types": {"subset_of": ["code"]},
            "scope": {"subset_of": ["openid"]},
        }},
    });
    let seed = [
        build_claims(MEMBER, MEMBER, member),
        build_claims(INTERMEDIATE, MEMBER, lower),
        build_claims(ANCHOR, INTERMEDIATE, upper),
    ]
    .join("\n");
    resolve(&verify_chain(&seed).expect("the seed must be a valid chain")).expect("the seed must have valid metadata");
    vec![seed.into_bytes()]
}

fn sign(claims: &str) -> String {
    let header = format!(r#"{{"typ":"{STATEMENT_TYPE}","alg":"ES256","kid":"es1"}}"#);
    jws::sign(&header, &claims.replacen(KEYS_PLACEHOLDER, &format!(r#"{{"keys":[{}]}}"#, jws::PUBLIC_KEY), 1))
}

/// Returns the claims of the member's configuration, followed by those of at most four subordinate statements.
fn split_claims(text: &str) -> impl Iterator<Item = &str> {
    text.lines().take(5)
}

fn verify_chain(text: &str) -> Option<TrustChain> {
    let mut statements = split_claims(text).map(sign);
    let member = EntityStatement::parse_configuration(&statements.next()?, NOW).ok()?;
    let subordinate = statements.map(|jwt| EntityStatement::parse(&jwt, NOW).ok()).collect::<Option<_>>()?;
    let anchor = EntityStatement::parse_configuration(&sign(&build_claims(ANCHOR, ANCHOR, json!({}))), NOW).unwrap();
    let trusted = TrustAnchor { id: ANCHOR.to_owned(), keys: Some(KeySet::parse(jws::PUBLIC_KEY).unwrap()) };
    TrustChain::verify(member, subordinate, anchor, &trusted).ok()
}

fn resolve(chain: &TrustChain) -> Option<JsonObject> {
    let defaults = JsonObject::from_iter([("response_types".to_owned(), json!(["code", "token"]))]);
    chain.resolve_metadata(RELYING_PARTY_ENTITY_TYPE, &defaults).ok()
}

/// Checks that the resolved metadata are within the `one_of` and `subset_of` limits of one statement.
fn assert_within_policy(metadata: &JsonObject, claims: &Value) {
    let policy = claims["metadata_policy"][RELYING_PARTY_ENTITY_TYPE].as_object();
    // The list of scopes is converted to a string, in which its values can no longer be told apart.
    for (parameter, operators) in policy.into_iter().flatten().filter(|(parameter, _)| *parameter != "scope") {
        let Some(resolved) = metadata.get(parameter) else { continue };
        assert!(operators["one_of"].as_array().is_none_or(|allowed| allowed.contains(resolved)), "{parameter}");
        let is_subset = |allowed: &Vec<Value>| jws::as_list(resolved).iter().all(|value| allowed.contains(value));
        assert!(operators["subset_of"].as_array().is_none_or(is_subset), "{parameter}");
    }
}

/// Each line of the input holds the claims of a statement, from the member's configuration upwards, which the target
/// signs. Checks that an accepted chain is unbroken and current, and that no statement, whether the member's or an
/// intermediate's, lifts a limit that another one sets.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    assert!(EntityStatement::parse_configuration(text, NOW).is_err(), "an unsigned input must be rejected");
    let Some(chain) = verify_chain(text) else { return };
    assert!(chain.anchor() == ANCHOR && chain.expires_at() > NOW);
    let metadata = resolve(&chain).unwrap_or_default();
    let Some(statements) = split_claims(text).map(jws::parse_json).collect::<Option<Vec<_>>>() else { return };
    assert_eq!(statements.last().unwrap()["iss"], ANCHOR);
    for (lower, upper) in statements.iter().zip(&statements[1..]) {
        assert!(lower["iss"] == upper["sub"] && upper["iss"] != upper["sub"]);
        assert_within_policy(&metadata, upper);
    }
}
