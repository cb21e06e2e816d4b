//! Validates an identity source's settings in combination.

use raft_store_core::{AbortError, Read};
use url::Url;
use woad_identity::clients::client::{AssertionAlg, AuthMethod};
use woad_identity::protocols::openid_federation::{TRUST_ANCHORS_FORMAT, TrustAnchor};
use woad_identity::references::parse_group_mapping;
use woad_identity::users::group::GroupName;
use woad_identity::{SourceId, unchecked};
use woad_settings::source_setting::{self, SettingType, SourceKind, SourceSetting};

use crate::federation::entity_configuration;
use crate::mapping::UserMapping;
use crate::oidc_upstream::TENANT_PLACEHOLDER;
use crate::setting_error::InvalidSettingError;
use crate::source::{LOCAL, SourceConfig};

/// The maximum number of default groups. It is low because one transaction creates many accounts.
const MAX_DEFAULT_GROUPS: usize = 10;

/// Validates that the settings are consistent with each other and with `sources`, the realm's identity sources.
pub(crate) fn validate_source(source: &SourceConfig, sources: &[SourceConfig]) -> Result<(), InvalidSettingError> {
    let other_sources = || sources.iter().filter(|other| other.id != source.id);
    match source.kind {
        SourceKind::Ldap => validate_ldap(source)?,
        SourceKind::Oidc | SourceKind::OAuth2 => validate_provider(source, &other_sources().collect::<Vec<_>>())?,
        SourceKind::Saml => crate::saml_sp::validate_settings(source)?,
        SourceKind::Endpoint => require_settings(source, &[source_setting::ENDPOINT])?,
        SourceKind::Scim => {}
    }
    if source.has_setting(source_setting::ID_FROM) {
        require_settings(source, &[source_setting::ID_FROM, source_setting::USER_NAME_FROM])?;
    }
    if source.is_on(source_setting::SCIM) && source.has_endpoint() {
        return Err(InvalidSettingError::new(
            source_setting::ENDPOINT,
            "cannot be combined with scim: both would control groups and attributes",
        ));
    }
    let parent = source.text(source_setting::GROUP_PARENT);
    if let Some(invalid) =
        parent.split('/').filter(|_| !parent.is_empty()).find_map(|leaf| GroupName::parse(leaf).err())
    {
        return Err(InvalidSettingError::new(
            source_setting::GROUP_PARENT,
            format!("must be a group's full name; one of its parts {}", invalid.reason),
        ));
    }
    if source.text(source_setting::DEFAULT_GROUPS).lines().count() > MAX_DEFAULT_GROUPS {
        return Err(InvalidSettingError::new(
            source_setting::DEFAULT_GROUPS,
            format!("must list at most {MAX_DEFAULT_GROUPS} groups"),
        ));
    }
    let from = source.text(source_setting::MOVE_FROM);
    if !["", LOCAL].contains(&from) && (from == source.id.as_str() || SourceId::parse(from).is_err()) {
        return Err(InvalidSettingError::new(
            source_setting::MOVE_FROM,
            "must be the id of another identity source, or local",
        ));
    }
    if other_sources()
        .any(|other| other.id.as_str() == from && other.text(source_setting::MOVE_FROM) == source.id.as_str())
    {
        return Err(InvalidSettingError::new(
            source_setting::MOVE_FROM,
            format!("{from} already moves users from this identity source"),
        ));
    }
    UserMapping::from_source(source).map(drop)
}

fn require_settings(source: &SourceConfig, settings: &[&SourceSetting]) -> Result<(), InvalidSettingError> {
    let missing = settings.iter().find(|setting| source.text(setting).is_empty() && source.secret(setting).is_empty());
    missing.map_or(Ok(()), |setting| Err(InvalidSettingError::new(setting, "is required")))
}

fn validate_ldap(source: &SourceConfig) -> Result<(), InvalidSettingError> {
    require_settings(
        source,
        &[
            source_setting::SERVERS,
            source_setting::BASE,
            source_setting::FILTER,
            source_setting::LOGIN_ATTRIBUTES,
            source_setting::GROUP_MEMBER,
            source_setting::GROUP_NAME,
        ],
    )?;
    let is_server = |url: Url| {
        let is_bare = url.username().is_empty() && url.path().len() <= 1 && url.query().is_none();
        matches!(url.scheme(), "ldap" | "ldaps") && url.has_host() && is_bare
    };
    if !source.items(source_setting::SERVERS).all(|server| Url::parse(server).is_ok_and(is_server)) {
        return Err(InvalidSettingError::new(
            source_setting::SERVERS,
            "must be URLs such as ldaps://dc1.example.org, without a path",
        ));
    }
    // Servers treat a bind with a DN and no password as anonymous and accept it (RFC 4513 §5.1.2).
    if !source.text(source_setting::BIND_DN).is_empty() {
        require_settings(source, &[source_setting::BIND_PASSWORD])?;
    }
    for setting in [source_setting::FILTER, source_setting::GROUP_FILTER] {
        if !source.text(setting).is_empty() && !is_single_filter(source.text(setting)) {
            return Err(InvalidSettingError::new(
                setting,
                "must be one filter in brackets, such as (objectClass=person)",
            ));
        }
    }
    let is_attribute = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte));
    for setting in [
        source_setting::LOGIN_ATTRIBUTES,
        source_setting::ID_FROM,
        source_setting::GROUP_MEMBER,
        source_setting::GROUP_NAME,
        source_setting::CHANGED_ATTRIBUTE,
        source_setting::GROUP_ID_FROM,
        source_setting::IGNORED_LOCKS,
    ] {
        let has_multiple = setting.value_type == SettingType::Text && source.items(setting).count() > 1;
        if has_multiple || !source.items(setting).all(is_attribute) {
            return Err(InvalidSettingError::new(
                setting,
                "must be the name of an attribute: letters, digits and hyphens",
            ));
        }
    }
    Ok(())
}

/// Returns whether the last character closes the first bracket, so that the filter can be embedded in another.
fn is_single_filter(filter: &str) -> bool {
    let mut depth = 0_i32;
    let closed = filter.bytes().position(|byte| {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        depth <= 0
    });
    filter.starts_with('(') && closed == Some(filter.len() - 1)
}

fn validate_federation(source: &SourceConfig) -> Result<(), InvalidSettingError> {
    require_settings(source, &[source_setting::TRUST_ANCHORS])?;
    if TrustAnchor::parse_all(source.text(source_setting::TRUST_ANCHORS)).is_none() {
        Err(InvalidSettingError::new(source_setting::TRUST_ANCHORS, TRUST_ANCHORS_FORMAT))
    } else if entity_configuration::parse_client_key(source).is_none() {
        Err(InvalidSettingError::new(source_setting::PRIVATE_KEY, "must be a P-256 private key in PEM format (PKCS 8)"))
    } else if source.text(source_setting::AUTHORIZATION_URL).is_empty() {
        Ok(())
    } else {
        Err(InvalidSettingError::new(
            source_setting::AUTHORIZATION_URL,
            "must be empty: the endpoints come from the provider's trust chain",
        ))
    }
}

fn validate_provider(source: &SourceConfig, others: &[&SourceConfig]) -> Result<(), InvalidSettingError> {
    require_settings(source, &[source_setting::ISSUER, source_setting::CLIENT_ID])?;
    match source.text(source_setting::CLIENT_AUTH) {
        "basic" | "post" => require_settings(source, &[source_setting::CLIENT_SECRET])?,
        _ if source.kind == SourceKind::OAuth2 => {
            return Err(InvalidSettingError::new(source_setting::CLIENT_AUTH, "must be basic or post"));
        }
        "apple" => {
            require_settings(source, &[source_setting::TEAM_ID, source_setting::KEY_ID, source_setting::PRIVATE_KEY])?;
        }
        "federation" => validate_federation(source)?,
        _ => require_settings(source, &[source_setting::PRIVATE_KEY])?,
    }
    if source.kind == SourceKind::OAuth2 {
        require_settings(
            source,
            &[source_setting::AUTHORIZATION_URL, source_setting::TOKEN_URL, source_setting::USERINFO_URL],
        )?;
    } else {
        if !source.text(source_setting::AUTHORIZATION_URL).is_empty() {
            require_settings(source, &[source_setting::TOKEN_URL, source_setting::KEYS_URL])?;
        }
        if !source.items(source_setting::SCOPES).any(|scope| scope == "openid") {
            return Err(InvalidSettingError::new(source_setting::SCOPES, "must include openid"));
        }
        require_settings(source, &[source_setting::ALGORITHMS])?;
        let is_public =
            |name| AssertionAlg::from_name(name).is_some_and(|alg| alg.method() == AuthMethod::PrivateKeyJwt);
        if !source.items(source_setting::ALGORITHMS).all(is_public) {
            return Err(InvalidSettingError::new(
                source_setting::ALGORITHMS,
                "must be algorithms that use public keys, such as RS256, PS256, ES256 or EdDSA",
            ));
        }
    }
    let is_tenant =
        |tenant: &str| tenant.len() == 36 && tenant.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-');
    if source.text(source_setting::ISSUER).contains(TENANT_PLACEHOLDER) {
        require_settings(source, &[source_setting::TENANTS])?;
        if !source.items(source_setting::TENANTS).all(is_tenant) {
            return Err(InvalidSettingError::new(
                source_setting::TENANTS,
                "must be tenant ids (GUIDs), not tenant names",
            ));
        }
    } else if !source.text(source_setting::TENANTS).is_empty() {
        return Err(InvalidSettingError::new(
            source_setting::TENANTS,
            format!("requires an issuer that contains {TENANT_PLACEHOLDER}"),
        ));
    }
    // Two providers that share a callback URL and omit `iss` could impersonate each other (RFC 9207).
    let omits_iss = |candidate: &SourceConfig| candidate.text(source_setting::CALLBACK) == "indigo-without-iss";
    if let Some(other) = others.iter().find(|other| omits_iss(other) && omits_iss(source)) {
        let reason = format!(
            "{} already uses this callback without iss: register this source's own redirect URI instead",
            other.id
        );
        return Err(InvalidSettingError::new(source_setting::CALLBACK, reason));
    }
    Ok(())
}

/// Returns an error for the first newly added setting line that refers to a group that does not exist.
pub(crate) fn find_missing_group(
    read: &dyn Read,
    source: &SourceConfig,
    old: Option<&SourceConfig>,
) -> Result<Option<InvalidSettingError>, AbortError> {
    for setting in [source_setting::DEFAULT_GROUPS, source_setting::GROUP_MAP] {
        let is_new = |line: &&str| old.is_none_or(|old| !old.text(setting).lines().any(|candidate| candidate == *line));
        for line in source.text(setting).lines().filter(is_new) {
            let name = if setting == source_setting::GROUP_MAP {
                parse_group_mapping(line).map_or(line, |mapping| mapping.1)
            } else {
                line
            };
            if unchecked::references::resolve_group(read, &source.realm, name)?.is_none() {
                return Ok(Some(InvalidSettingError::new(setting, format!("there is no group {name}"))));
            }
        }
    }
    Ok(None)
}
