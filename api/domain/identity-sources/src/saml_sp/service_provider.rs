//! Woad as a SAML service provider. Each SAML identity source has its own entity ID and key, and all of them use INDIGO
//! IAM's endpoint paths.

use raft_store_core::{AbortError, Read, StoredRecord};
use url::Url;
use woad_identity::protocols::entity_info;
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::tokens::discovery;
use woad_identity::{RealmId, SourceId};
use woad_saml::{
    AuthnRequest, EncodedRequest, LocalSp, NameId, SamlError, SamlIdp, SamlKeyPairs, SpRequirements, attribute,
};
use woad_settings::source_setting::{self, SourceKind};

use crate::mapping::UserMapping;
use crate::oidc_upstream::UpstreamLoginState;
use crate::source::SourceConfig;

/// The path of the assertion consumer service, to which IdPs post their responses.
pub const ACS_PATH: &str = "/saml/SSO";
/// The path that receives IdPs' logout messages.
pub const LOGOUT_PATH: &str = "/saml/SingleLogout";

/// The classes that INDIGO IAM requests as alternatives to MFA.
const SINGLE_FACTOR_CLASSES: [&str; 3] = [
    "https://refeds.org/profile/sfa",
    "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport",
    "urn:oasis:names:tc:SAML:2.0:ac:classes:unspecified",
];

/// Returns the URL of Woad's service provider metadata for an identity source.
#[must_use]
pub fn metadata_url(realm: &Realm, source: &SourceConfig) -> String {
    discovery::endpoint_url(&realm.issuer, &format!("/saml/metadata/{}", source.id))
}

/// Returns the entity ID by which the source's IdPs know Woad.
#[must_use]
pub fn entity_id(realm: &Realm, source: &SourceConfig) -> String {
    Some(source.text(source_setting::ENTITY_ID).to_owned())
        .filter(|id| !id.is_empty())
        .unwrap_or_else(|| metadata_url(realm, source))
}

/// Builds the service provider that represents Woad to a source's IdPs.
#[must_use]
pub fn build_service_provider<'a>(realm: &Realm, source: &SourceConfig, keys: &'a SamlKeyPairs) -> LocalSp<'a> {
    let [consumer_url, logout_url] = [ACS_PATH, LOGOUT_PATH].map(|path| discovery::endpoint_url(&realm.issuer, path));
    LocalSp {
        entity_id: entity_id(realm, source),
        acs_url: consumer_url,
        logout_url,
        keys,
        publishes_encryption_keys: source.is_on(source_setting::PUBLISH_ENCRYPTION_KEY),
        unsigned_cbc_idps: source.items(source_setting::UNSIGNED_CBC_IDPS).map(str::to_owned).collect(),
    }
}

/// Returns the SAML source that was created first. It serves INDIGO IAM's URLs, which do not specify a source.
///
/// # Errors
/// When storage fails.
pub fn find_oldest_source(read: &dyn Read, realm: &RealmId) -> Result<Option<SourceId>, AbortError> {
    let sources = woad_identity::users::identity_source::list(read, realm)?
        .into_iter()
        .filter(|stored| stored.row.kind == SourceKind::Saml.name());
    Ok(sources.min_by_key(|stored| stored.row.created_ms).map(|stored| stored.key.1))
}

fn discovery_response_url(realm: &Realm, source: &SourceConfig) -> String {
    discovery::endpoint_url(&realm.issuer, &format!("/login/with/{}/discovered", source.id))
}

/// Returns the URL of the source's external discovery service, if it has one. The service returns the user's choice
/// together with `state`, which is a query string (Identity Provider Discovery Service Protocol §2.4.1).
#[must_use]
pub fn build_discovery_url(realm: &Realm, source: &SourceConfig, state: &str) -> Option<String> {
    let mut url = Url::parse(source.text(source_setting::DISCOVERY_URL)).ok()?;
    let separator = if state.is_empty() { "" } else { "?" };
    let return_url = format!("{}{separator}{state}", discovery_response_url(realm, source));
    url.query_pairs_mut().append_pair("entityID", &entity_id(realm, source)).append_pair("return", &return_url);
    Some(url.into())
}

/// Lists what the metadata asks of IdPs and discovery services: above all, the attributes that the settings use.
pub(crate) fn list_requirements(realm: &Realm, mapping: &UserMapping) -> SpRequirements<'static> {
    let source = mapping.source();
    let mut required: Vec<&str> = source.items(source_setting::REQUIRED_ATTRIBUTES).collect();
    if required.is_empty() {
        required.extend(source.items(source_setting::USER_NAME_FROM).take(1).chain(mapping.essential_names()));
    }
    let required: Vec<_> = required.into_iter().filter_map(attribute::find_known).collect();
    let used = mapping.referenced_names().into_iter().filter_map(attribute::find_known);
    let mut attributes: Vec<_> = used.chain(required.clone()).map(|known| (known, required.contains(&known))).collect();
    attributes.sort_by_key(|(known, _)| known.name);
    attributes.dedup();
    let has_discovery = !source.text(source_setting::DISCOVERY_URL).is_empty();
    SpRequirements { attributes, discovery_response_url: has_discovery.then(|| discovery_response_url(realm, source)) }
}

/// Renders the service provider metadata.
///
/// # Errors
/// When storage fails.
pub fn render_metadata(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    mapping: &UserMapping,
    keys: &SamlKeyPairs,
) -> Result<String, AbortError> {
    let source = mapping.source();
    let info = entity_info::load(read, realm, source.text(source_setting::OWN_CATEGORIES))?;
    Ok(build_service_provider(&realm.row, source, keys).render_metadata(&info, &list_requirements(&realm.row, mapping)))
}

/// Returns the authentication context classes to request, in order of preference. When a second factor is needed, an
/// IdP that has none may still sign the user in, who then presents one here.
fn list_requested_contexts<'a>(source: &'a SourceConfig, login_state: &UpstreamLoginState) -> Vec<&'a str> {
    let mut classes: Vec<&str> = source.items(source_setting::AUTHN_CONTEXTS).collect();
    if login_state.suggests_mfa(source) {
        classes.extend(source.items(source_setting::SECOND_FACTOR).chain(SINGLE_FACTOR_CLASSES));
    } else if login_state.mfa_requested {
        classes.sort_by_key(|class| !source.items(source_setting::SECOND_FACTOR).any(|mfa| mfa == *class));
    }
    classes
}

/// Builds the authentication request that the browser takes to the IdP. `destination` is the same as for
/// [`UpstreamLoginState::new`].
///
/// # Errors
/// When the request cannot be signed.
pub fn encode_request(
    sp: &LocalSp<'_>,
    source: &SourceConfig,
    idp: &SamlIdp,
    login_state: &UpstreamLoginState,
    destination: &str,
    now_secs: u64,
) -> Result<EncodedRequest, SamlError> {
    let request = AuthnRequest {
        id: &login_state.request_id(&idp.entity_id),
        force_authn: login_state.forces_login,
        name_id_format: match source.text(source_setting::NAME_ID) {
            "persistent" => NameId::PERSISTENT,
            "transient" => NameId::TRANSIENT,
            _ => "",
        },
        authn_contexts: list_requested_contexts(source, login_state),
        relay_state: if login_state.continuation("") == destination { "" } else { destination },
        prefers_post: source.text(source_setting::REQUEST_BINDING) == "post",
    };
    sp.encode_request(idp, &request, now_secs)
}
