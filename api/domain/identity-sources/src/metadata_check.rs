//! Checks the realm's own metadata against the profiles that federations require: the SAML V2.0 Deployment Profile for
//! Federation Interoperability (`SAML2Int`), eduGAIN's SAML profile, and the declared entity categories.

use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use url::Url;
use woad_identity::Caller;
use woad_identity::access::{self, Permission};
use woad_identity::protocols::federation_key::FederationEntity;
use woad_identity::protocols::{entity_info, openid_federation, saml_idp};
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::discovery::endpoint_url;
use woad_saml::{Contact, EntityInfo, category};
use woad_settings::source_setting::{self, SourceKind};

use crate::mapping::UserMapping;
use crate::saml_sp;
use crate::source::SourceConfig;

/// The maximum length of an entity ID (SDP-G04).
const MAX_ENTITY_ID_CHARS: usize = 256;

/// Something that an entity's metadata lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct MetadataGap {
    /// The missing element or attribute.
    pub missing: &'static str,
    /// The profile that asks for it.
    pub profile: &'static str,
    /// Whether the profile requires it, rather than recommending it.
    pub required: bool,
    /// The setting that supplies it.
    pub setting: &'static str,
    /// Whether that is a setting of the identity source, rather than of the realm.
    pub is_source_setting: bool,
}

/// The result of checking one entity's metadata.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct EntityCheck {
    /// `saml-idp`, `saml-sp:SOURCE` or `openid-federation`.
    pub entity: String,
    /// The entity ID.
    pub entity_id: String,
    /// The URL of the metadata.
    pub metadata_url: String,
    /// The elements that are missing from the metadata.
    pub gaps: Vec<MetadataGap>,
}

const fn required(missing: &'static str, profile: &'static str, setting: &'static str) -> MetadataGap {
    MetadataGap { missing, profile, required: true, setting, is_source_setting: false }
}

const fn recommended(missing: &'static str, profile: &'static str, setting: &'static str) -> MetadataGap {
    MetadataGap { required: false, ..required(missing, profile, setting) }
}

const fn in_source(gap: MetadataGap) -> MetadataGap {
    MetadataGap { is_source_setting: true, ..gap }
}

fn declares(info: &EntityInfo, uri: &str) -> bool {
    info.categories.iter().any(|declared| declared == uri)
}

/// Lists the checks for both SAML roles, each with whether it fails.
fn check_saml_entity(info: &EntityInfo, issuer: &str) -> Vec<(bool, MetadataGap)> {
    let security = "md:ContactPerson (security)";
    let has_sirtfi = declares(info, category::SIRTFI);
    vec![
        (!issuer.starts_with("https://"), required("https endpoints", "SAML2Int SDP-SP09, SDP-IDP03", "issuer")),
        (info.operator_url.is_empty(), required("md:Organization", "eduGAIN", "operator_url")),
        (
            !info.has_contact("technical"),
            required("md:ContactPerson (technical)", "SAML2Int SDP-MD11", "technical_contact"),
        ),
        (info.logo.is_none(), required("mdui:Logo", "SAML2Int SDP-MD09", "logo")),
        (has_sirtfi && !info.has_contact(Contact::SECURITY), required(security, "Sirtfi", "security_contact")),
    ]
}

fn check_service_provider(
    info: &EntityInfo,
    realm: &StoredRecord<Realms>,
    mapping: &UserMapping,
) -> Vec<(bool, MetadataGap)> {
    let source = mapping.source();
    let entity_id = saml_sp::entity_id(&realm.row, source);
    let is_valid_id = entity_id.chars().count() <= MAX_ENTITY_ID_CHARS && Url::parse(&entity_id).is_ok();
    let description = if declares(info, category::CODE_OF_CONDUCT) {
        required("mdui:Description", "REFEDS Code of Conduct", "service_description")
    } else {
        recommended("mdui:Description", "eduGAIN", "service_description")
    };
    let mut checks = check_saml_entity(info, &realm.row.issuer);
    checks.extend([
        (info.privacy_url.is_empty(), required("mdui:PrivacyStatementURL", "SAML2Int SDP-MD09", "privacy_url")),
        (info.description.is_empty(), description),
        (
            declares(info, category::RESEARCH_AND_SCHOLARSHIP) && info.information_url.is_empty(),
            required("mdui:InformationURL", "REFEDS Research and Scholarship", "information_url"),
        ),
        (!is_valid_id, in_source(required("entityID (URI, 256 characters)", "SAML2Int SDP-G04", "entity_id"))),
        (
            !source.is_on(source_setting::PUBLISH_ENCRYPTION_KEY),
            in_source(required("md:KeyDescriptor (encryption)", "SAML2Int SDP-MD08", "publish_encryption_key")),
        ),
        (
            saml_sp::list_requirements(&realm.row, mapping).subject_id() == "none",
            in_source(required("subject-id:req", "SAML2Int SDP-SP14", "id_from")),
        ),
    ]);
    checks
}

fn check_entity(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    entity: &FederationEntity,
) -> Result<EntityCheck, AbortError> {
    let row = &realm.row;
    let (entity_id, metadata_url, checks) = match entity {
        FederationEntity::SamlSp(id) => {
            let source = SourceConfig::load(read, &realm.key, id)?;
            let mapping = source.and_then(|source| UserMapping::from_source(&source).ok());
            let mapping = mapping.ok_or_else(|| AbortError::corrupt("settings of an identity source"))?;
            let source = mapping.source();
            let info = entity_info::load(read, realm, source.text(source_setting::OWN_CATEGORIES))?;
            (
                saml_sp::entity_id(row, source),
                saml_sp::metadata_url(row, source),
                check_service_provider(&info, realm, &mapping),
            )
        }
        FederationEntity::SamlIdp => {
            let info = entity_info::load(read, realm, &row.saml_idp_categories)?;
            let mut checks = check_saml_entity(&info, &row.issuer);
            checks.push((
                !info.error_url.starts_with("https://"),
                required("errorURL (https)", "SAML2Int SDP-MD12", "support_url"),
            ));
            let url = endpoint_url(&row.issuer, saml_idp::METADATA_PATH);
            (url.clone(), url, checks)
        }
        FederationEntity::OpenIdFederation => {
            let has_no_contact = entity_info::load(read, realm, "")?.contacts.is_empty();
            let checks = vec![
                (
                    row.federation_authorities.is_empty(),
                    required("authority_hints", "OpenID Federation", "federation_authorities"),
                ),
                (has_no_contact, recommended("contacts", "OpenID Federation", "technical_contact")),
            ];
            (row.issuer.clone(), endpoint_url(&row.issuer, openid_federation::CONFIGURATION_PATH), checks)
        }
    };
    let gaps = checks.into_iter().filter_map(|(fails, gap)| fails.then_some(gap)).collect();
    Ok(EntityCheck { entity: entity.to_string(), entity_id, metadata_url, gaps })
}

/// Lists the entities whose metadata the realm publishes.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn list_entities(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<FederationEntity>, AbortError> {
    access::authorize(read, &realm.key, caller, Permission::ReadRealm)?;
    let sources = SourceConfig::list(read, &realm.key)?.into_iter().filter(|source| source.kind == SourceKind::Saml);
    let is_federated = !realm.row.federation_anchors.is_empty() || !realm.row.federation_authorities.is_empty();
    let others =
        [FederationEntity::SamlIdp].into_iter().chain(is_federated.then_some(FederationEntity::OpenIdFederation));
    Ok(sources.map(|source| FederationEntity::SamlSp(source.id)).chain(others).collect())
}

/// Checks the metadata of each of the realm's entities.
///
/// # Errors
/// When the caller lacks permission, storage fails, or this node is sealed.
pub fn check_all(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<EntityCheck>, AbortError> {
    list_entities(read, realm, caller)?.iter().map(|entity| check_entity(read, realm, entity)).collect()
}
