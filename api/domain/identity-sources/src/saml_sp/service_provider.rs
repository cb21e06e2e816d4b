//! Woad as a SAML service provider. Each SAML identity source has its own entity ID and key, and all of them use INDIGO
//! IAM's endpoint paths.

use raft_store_core::{AbortError, Read};
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::discovery;
use woad_identity::{RealmId, SourceId};
use woad_saml::{AuthnRequest, LocalSp, NameId, SamlIdp, SamlKeyPairs, attribute};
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
pub fn find_oldest_source(read: &impl Read, realm: &RealmId) -> Result<Option<SourceId>, AbortError> {
    let sources = woad_identity::users::identity_source::list(read, realm)?
        .into_iter()
        .filter(|stored| stored.row.kind == SourceKind::Saml.name());
    Ok(sources.min_by_key(|stored| stored.row.created_ms).map(|stored| stored.key.1))
}

/// Renders the service provider metadata under the organisation's name. It requests the attributes that the settings
/// use.
#[must_use]
pub fn render_metadata(sp: &LocalSp<'_>, realm: &Realm, mapping: &UserMapping, organisation: &str) -> String {
    let mut requested: Vec<_> = mapping.referenced_names().into_iter().filter_map(attribute::find_known).collect();
    requested.sort_by_key(|candidate| candidate.name);
    requested.dedup();
    sp.render_metadata(organisation, &realm.privacy_url, &requested)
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

/// Builds the URL to which the browser is redirected to sign in. `destination` is the same as for
/// [`UpstreamLoginState::new`].
#[must_use]
pub fn build_sign_in_url(
    sp: &LocalSp<'_>,
    source: &SourceConfig,
    idp: &SamlIdp,
    login_state: &UpstreamLoginState,
    destination: &str,
    now_secs: u64,
) -> String {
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
    };
    sp.build_sign_in_url(idp, &request, now_secs)
}
