//! The discovery document, which combines OpenID Connect Discovery 1.0 §3 and RFC 8414 §2. It lists only what is
//! supported.

use raft_store_core::{ClusterLevel, Table as _};
use serde_json::{Value, json};

pub use super::endpoints::{
    AUTHORIZATION_PATH, DEVICE_AUTHORIZATION_PATH, DEVICE_PATH, DISCOVERY_PATH, END_SESSION_PATH, INTROSPECTION_PATH,
    JWKS_PATH, PAR_PATH, REGISTRATION_PATH, REVOCATION_PATH, TOKEN_PATH, USERINFO_PATH, endpoint_url,
    resolve_issuer_relative,
};

use crate::authentication::session::Acr;
use crate::clients::client::used_assertion::UsedAssertions;
use crate::clients::client::{
    AssertionAlg, AuthMethod, CodeChallengeMethod, ID_TOKEN_ALGS_SINCE, IdTokenAlg, ResponseType,
    SIGNED_USERINFO_SINCE, SupportedGrant,
};
use crate::protocols::oauth::authorize::Prompt;
use crate::realms::realm::{ClientRegistrationPolicy, Realm};
use crate::tokens::realm_scope::KnownScope;
use crate::tokens::token::{AARC_CLAIMS, USER_CLAIMS};

/// The client authentication methods of the token and revocation endpoints. `none` is for public clients, which redeem
/// codes and revoke their tokens.
pub(crate) const AUTH_METHODS: [AuthMethod; 5] = [
    AuthMethod::ClientSecretBasic,
    AuthMethod::ClientSecretPost,
    AuthMethod::ClientSecretJwt,
    AuthMethod::PrivateKeyJwt,
    AuthMethod::None,
];
/// The additional methods of realms that accept client certificates.
const CERTIFICATE_AUTH_METHODS: [AuthMethod; 2] = [AuthMethod::TlsClientAuth, AuthMethod::SelfSignedTlsClientAuth];
/// The ID token signing algorithms that every realm supports. RS256 comes first, because some clients pick the first
/// entry and all support it.
const ID_TOKEN_ALGS: [IdTokenAlg; 2] = [IdTokenAlg::Rs256, IdTokenAlg::Es256];
/// The claims of an ID token that describe the token and the login. Claims about the user are in [`USER_CLAIMS`] and
/// [`AARC_CLAIMS`].
const ID_TOKEN_CLAIMS: [&str; 10] = ["iss", "sub", "aud", "exp", "iat", "auth_time", "nonce", "at_hash", "acr", "amr"];

/// Builds a realm's discovery document for this cluster level. `realm_scopes` holds the realm's scopes. The issuer is
/// published exactly as configured, and the members are in a fixed order.
#[must_use]
pub fn build_document(realm: &Realm, level: ClusterLevel, realm_scopes: &[KnownScope]) -> Value {
    let mut document = build_base_document(realm, level, realm_scopes);
    let has_device_grant = SupportedGrant::DeviceCode.min_cluster_level() <= level;
    let has_registration =
        realm.client_registration_policy().is_ok_and(|registrants| registrants != ClientRegistrationPolicy::Disabled);
    let optional_endpoints = [
        ("device_authorization_endpoint", DEVICE_AUTHORIZATION_PATH, has_device_grant),
        ("registration_endpoint", REGISTRATION_PATH, has_registration),
    ];
    if let Some(members) = document.as_object_mut() {
        for (name, path, _) in optional_endpoints.into_iter().filter(|(.., is_enabled)| *is_enabled) {
            members.insert(name.into(), endpoint_url(&realm.issuer, path).into());
        }
        if !realm.client_document_sources.is_empty() {
            members.insert("client_id_metadata_document_supported".into(), true.into());
        }
        // Empty lists are omitted (RFC 8414 §3.2).
        members.retain(|_, value| value.as_array().is_none_or(|list| !list.is_empty()));
    }
    document
}

/// Builds the document without the optional endpoints, which [`build_document`] adds.
fn build_base_document(realm: &Realm, level: ClusterLevel, realm_scopes: &[KnownScope]) -> Value {
    let build_url = |path| endpoint_url(&realm.issuer, path);
    let method_names = |methods: &[AuthMethod]| methods.iter().map(|method| method.name()).collect::<Vec<_>>();
    let accepts_certificates = !realm.certificate_host.is_empty();
    let certificate_methods = if accepts_certificates { &CERTIFICATE_AUTH_METHODS[..] } else { &[] };
    let accepts_assertions = UsedAssertions::SINCE <= level;
    let methods = AUTH_METHODS.iter().chain(certificate_methods);
    let methods: Vec<_> = methods.filter(|method| accepts_assertions || !method.uses_assertion()).copied().collect();
    let methods = method_names(&methods);
    // Public clients may not introspect.
    let confidential: Vec<_> = methods.iter().filter(|method| **method != AuthMethod::None.name()).collect();
    let algs: Vec<_> = AssertionAlg::ALL.iter().filter(|_| accepts_assertions).map(|alg| alg.name()).collect();
    let claims = [&ID_TOKEN_CLAIMS[..], &USER_CLAIMS, &AARC_CLAIMS].concat();
    let scopes: Vec<&str> =
        realm_scopes.iter().filter(|scope| !scope.restricted).map(|scope| scope.value.as_str()).collect();
    let grants =
        SupportedGrant::ALL.into_iter().filter(|grant| grant.is_advertised() && grant.min_cluster_level() <= level);
    let allows_eddsa = realm.id_token_algs.contains(&IdTokenAlg::EdDsa.stored());
    let others = IdTokenAlg::ALL.iter().filter(|alg| !ID_TOKEN_ALGS.contains(alg));
    let others = others.filter(|alg| level >= ID_TOKEN_ALGS_SINCE && (allows_eddsa || **alg != IdTokenAlg::EdDsa));
    let id_token_algs: Vec<_> = ID_TOKEN_ALGS.iter().chain(others).map(|alg| alg.name()).collect();
    let userinfo_algs: &[_] = if level < SIGNED_USERINFO_SINCE { &[] } else { &id_token_algs };
    let mut document = json!({
        "issuer": realm.issuer,
        "authorization_endpoint": build_url(AUTHORIZATION_PATH),
        "token_endpoint": build_url(TOKEN_PATH),
        "userinfo_endpoint": build_url(USERINFO_PATH),
        "jwks_uri": build_url(JWKS_PATH),
        "introspection_endpoint": build_url(INTROSPECTION_PATH),
        "revocation_endpoint": build_url(REVOCATION_PATH),
        "end_session_endpoint": build_url(END_SESSION_PATH),
        "response_types_supported": [ResponseType::Code.name()],
        "response_modes_supported": ["query"],
        "grant_types_supported": grants.map(|grant| grant.grant_type().name()).collect::<Vec<_>>(),
        "code_challenge_methods_supported": [CodeChallengeMethod::S256.name()],
        // RFC 9207.
        "authorization_response_iss_parameter_supported": true,
        // Defined by OpenID Connect Initiating User Registration 1.0 §3.1.
        "prompt_values_supported": Prompt::supported_by(realm).map(Prompt::name).collect::<Vec<_>>(),
        "acr_values_supported": Acr::ALL.map(Acr::name),
        "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": id_token_algs,
        "userinfo_signing_alg_values_supported": userinfo_algs,
        "token_endpoint_auth_methods_supported": methods,
        "token_endpoint_auth_signing_alg_values_supported": algs,
        "introspection_endpoint_auth_methods_supported": confidential,
        "introspection_endpoint_auth_signing_alg_values_supported": algs,
        "revocation_endpoint_auth_methods_supported": methods,
        "revocation_endpoint_auth_signing_alg_values_supported": algs,
        "scopes_supported": scopes,
        "claim_types_supported": ["normal"],
        "claims_supported": claims,
        "claims_parameter_supported": true,
        "request_parameter_supported": false,
        // Without it, clients would assume `true` (OpenID Connect Discovery §3).
        "request_uri_parameter_supported": false,
    });
    if let (true, Some(members)) = (level >= ClusterLevel::RELEASE_0_3, document.as_object_mut()) {
        members.insert("backchannel_logout_supported".to_owned(), true.into());
        members.insert("backchannel_logout_session_supported".to_owned(), true.into());
        let asymmetric_algs = AssertionAlg::ALL.iter().filter(|alg| alg.method() == AuthMethod::PrivateKeyJwt);
        let asymmetric_algs: Value = asymmetric_algs.map(|alg| alg.name()).collect();
        members.insert("pushed_authorization_request_endpoint".to_owned(), build_url(PAR_PATH).into());
        members.insert("subject_types_supported".to_owned(), json!(["public", "pairwise"]));
        members.insert("request_parameter_supported".to_owned(), true.into());
        members.insert("response_modes_supported".to_owned(), json!(["query", "form_post"]));
        members.insert("request_object_signing_alg_values_supported".to_owned(), asymmetric_algs.clone());
        members.insert("dpop_signing_alg_values_supported".to_owned(), asymmetric_algs);
        members.insert("tls_client_certificate_bound_access_tokens".to_owned(), accepts_certificates.into());
    }
    if let (true, Some(members)) = (accepts_certificates, document.as_object_mut()) {
        let build_url = |path| endpoint_url(&format!("https://{}", realm.certificate_host), path);
        let mut aliases = json!({
            "token_endpoint": build_url(TOKEN_PATH),
            "introspection_endpoint": build_url(INTROSPECTION_PATH),
            "revocation_endpoint": build_url(REVOCATION_PATH),
        });
        if let (true, Some(aliases)) =
            (SupportedGrant::DeviceCode.min_cluster_level() <= level, aliases.as_object_mut())
        {
            aliases.insert("device_authorization_endpoint".to_owned(), build_url(DEVICE_AUTHORIZATION_PATH).into());
        }
        if let (true, Some(aliases)) = (level >= ClusterLevel::RELEASE_0_3, aliases.as_object_mut()) {
            aliases.insert("userinfo_endpoint".to_owned(), build_url(USERINFO_PATH).into());
            aliases.insert("pushed_authorization_request_endpoint".to_owned(), build_url(PAR_PATH).into());
        }
        // RFC 8705 §5.
        members.insert("mtls_endpoint_aliases".to_owned(), aliases);
    }
    document
}
