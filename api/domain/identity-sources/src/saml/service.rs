//! Woad as a SAML service provider. Each SAML identity source has its own entity ID and key, and all of them use INDIGO
//! IAM's endpoint paths.

use raft_store_core::{Abort, Read};
use woad_identity::realm::Realm;
use woad_identity::{ManagerId, RealmId, discovery};
use woad_saml::{AuthnRequest, Institute, KeyPairs, NameId, ServiceProvider, attribute};
use woad_settings::idm::{self, Kind};

use crate::mapping::Mapping;
use crate::provider::Departure;
use crate::source::Source;

/// The path of the assertion consumer service, to which IdPs post their responses.
pub const CONSUMER_PATH: &str = "/saml/SSO";
/// The path that receives IdPs' logout messages.
pub const LOGOUT_PATH: &str = "/saml/SingleLogout";

/// Returns the URL of Woad's service provider metadata for an identity source.
#[must_use]
pub fn metadata_url(realm: &Realm, source: &Source) -> String {
    discovery::endpoint(&realm.issuer, &format!("/saml/metadata/{}", source.id))
}

/// Returns the entity ID by which the source's IdPs know Woad.
#[must_use]
pub fn entity_id(realm: &Realm, source: &Source) -> String {
    Some(source.text(idm::ENTITY_ID).to_owned())
        .filter(|id| !id.is_empty())
        .unwrap_or_else(|| metadata_url(realm, source))
}

/// Builds the service provider that represents Woad to a source's IdPs.
#[must_use]
pub fn service_provider<'a>(realm: &Realm, source: &Source, keys: &'a KeyPairs) -> ServiceProvider<'a> {
    let [consumer_url, logout_url] = [CONSUMER_PATH, LOGOUT_PATH].map(|path| discovery::endpoint(&realm.issuer, path));
    ServiceProvider { entity_id: entity_id(realm, source), consumer_url, logout_url, keys }
}

/// Returns the SAML source that was created first. It serves INDIGO IAM's URLs, which do not specify a source.
///
/// # Errors
/// When storage fails.
pub fn oldest(read: &impl Read, realm: &RealmId) -> Result<Option<ManagerId>, Abort> {
    let all = woad_identity::idm::list(read, realm)?.into_iter().filter(|one| one.row.kind == Kind::Saml.name());
    Ok(all.min_by_key(|one| one.row.created_ms).map(|one| one.key.1))
}

/// Renders the service provider metadata under the organisation's name. It requests the attributes that the settings
/// use.
#[must_use]
pub fn metadata(us: &ServiceProvider<'_>, realm: &Realm, mapping: &Mapping, organisation: &str) -> String {
    let mut wanted: Vec<_> = mapping.names().into_iter().filter_map(attribute::known).collect();
    wanted.sort_by_key(|known| known.name);
    wanted.dedup();
    us.metadata(organisation, &realm.privacy_url, &wanted)
}

/// Builds the URL to which the browser is redirected to sign in. `going` is the same as for [`Departure::new`].
#[must_use]
pub fn sign_in(
    us: &ServiceProvider<'_>,
    (source, institute): (&Source, &Institute),
    (departure, going): (&Departure, &str),
    now: u64,
) -> String {
    let request = AuthnRequest {
        id: &departure.request_id(&institute.entity_id),
        force: departure.proved_after.is_some(),
        name_format: match source.text(idm::NAME_ID) {
            "persistent" => NameId::PERSISTENT,
            "transient" => NameId::TRANSIENT,
            _ => "",
        },
        contexts: source.words(idm::AUTHN_CONTEXTS).collect(),
        relay_state: if departure.going("") == going { "" } else { going },
    };
    us.sign_in(institute, &request, now)
}
