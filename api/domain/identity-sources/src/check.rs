//! Validates an identity source's settings, individually and in combination.

use raft_store_core::{Abort, Read};
use time::Date;
use time::macros::format_description;
use url::Url;
use woad_identity::client::{AssertionAlg, AuthMethod};
use woad_identity::federation::{ANCHORS_ARE, Anchor};
use woad_identity::group::GroupName;
use woad_identity::references::parse_group_mapping;
use woad_identity::{ManagerId, domain, text};
use woad_settings::idm::{self, Kind, Setting, Type};
use x509_parser::pem::Pem;
use zeroize::Zeroizing;

use crate::federation::own;
use crate::mapping::Mapping;
use crate::provider::TENANT;
use crate::source::{LOCAL, Source};

/// The maximum size of a value in bytes: enough for a certificate chain or a few hundred lines.
const MAX_VALUE: usize = 32 * 1024;
/// The maximum length of a line, in characters.
const MAX_LINE: usize = 2048;
/// The maximum number of default groups. It is low because one transaction creates many accounts.
const MAX_DEFAULT_GROUPS: usize = 10;
/// The longest duration, in seconds: ten years.
const MAX_SPAN: u64 = 3650 * 86_400;

/// A setting has an invalid value.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{setting}: {why}")]
pub struct InvalidSetting {
    /// The name of the setting.
    pub setting: &'static str,
    /// A description of the problem or of the expected value.
    pub why: String,
}

impl InvalidSetting {
    pub(crate) fn new(setting: &Setting, why: impl Into<String>) -> Self {
        Self { setting: setting.name, why: why.into() }
    }
}

/// Validates a value and returns it in its stored form.
pub(crate) fn value(setting: &Setting, given: &str) -> Result<Zeroizing<String>, InvalidSetting> {
    let wrong = |why: &str| InvalidSetting::new(setting, why);
    if setting.value == Type::Xml {
        // Metadata is validated later, with the other settings, when the current time is known.
        return Ok(Zeroizing::new(given.trim_start_matches('\u{feff}').trim().replace("\r\n", "\n")));
    }
    if given.len() > MAX_VALUE {
        return Err(wrong("must be at most 32 KiB"));
    }
    if setting.value == Type::Secret {
        // Strip only the line ending that files end with. Spaces may be part of a password.
        return Ok(Zeroizing::new(given.trim_end_matches(['\r', '\n']).to_owned()));
    }
    let lines: Vec<&str> = given.split(['\r', '\n']).map(text::trimmed).filter(|line| !line.is_empty()).collect();
    if lines.iter().any(|line| text::check(&line.replace('\t', " "), 0, MAX_LINE).is_err()) {
        return Err(wrong("must consist of lines of at most 2048 characters, without control characters"));
    }
    let whole = lines.join("\n");
    let lower = whole.to_ascii_lowercase();
    let kept = match setting.value {
        Type::Switch | Type::Number(..) | Type::Span | Type::Choice(_) if whole.is_empty() => {
            setting.default.to_owned()
        }
        _ if whole.is_empty() => whole,
        Type::Lines | Type::Secret | Type::Xml => whole,
        Type::Words => whole.replace(',', " ").split_whitespace().collect::<Vec<_>>().join(" "),
        Type::Pem if certificate_ends(&whole).is_some() => whole,
        Type::Pem => return Err(wrong("must be certificates in PEM format, starting at -----BEGIN CERTIFICATE-----, without a key")),
        _ if lines.len() > 1 => return Err(wrong("must be a single line")),
        Type::Text => whole,
        Type::Url if is_https(&whole) => whole,
        Type::Url => return Err(wrong("must be an https URL without a user name or fragment (#)")),
        Type::Switch if ["true", "yes", "on"].contains(&lower.as_str()) => "true".to_owned(),
        Type::Switch if ["false", "no", "off"].contains(&lower.as_str()) => "false".to_owned(),
        Type::Switch => return Err(wrong("must be true or false")),
        Type::Number(least, most) => match whole.parse::<u32>() {
            Ok(number) if (least..=most).contains(&number) => number.to_string(),
            _ => return Err(wrong(&format!("must be a whole number from {least} to {most}"))),
        },
        Type::Span => {
            let span = if lower.bytes().all(|byte| byte.is_ascii_digit()) { format!("{lower}s") } else { lower };
            let fits = humantime::parse_duration(&span).is_ok_and(|span| span.as_secs() <= MAX_SPAN);
            if fits { span } else { return Err(wrong("must be a duration such as 0, 90s, 5m, 1h or 30d, and at most ten years")) }
        }
        Type::Day if day_ends(&whole).is_some() => whole,
        Type::Day => return Err(wrong("must be a date such as 2027-12-31")),
        Type::Choice(words) if words.contains(&lower.as_str()) => lower,
        Type::Choice(words) => return Err(wrong(&format!("must be one of {}", words.join(", ")))),
    };
    Ok(Zeroizing::new(kept))
}

pub(crate) fn is_https(text: &str) -> bool {
    let is_bare = |url: Url| url.username().is_empty() && url.password().is_none() && url.fragment().is_none();
    text.is_ascii() && text.starts_with("https://") && Url::parse(text).is_ok_and(is_bare)
}

/// Parses a date and returns the end of that day, in ms.
pub(crate) fn day_ends(day: &str) -> Option<u64> {
    let day = Date::parse(day, format_description!("[year]-[month]-[day]")).ok()?;
    u64::try_from(day.next_day()?.midnight().assume_utc().unix_timestamp()).ok()?.checked_mul(1000)
}

/// Returns the latest expiry of the certificates in `pem`, in ms, or `None` if it contains no certificates or anything
/// else.
pub(crate) fn certificate_ends(pem: &str) -> Option<u64> {
    let end = |pem: Pem| u64::try_from(pem.parse_x509().ok()?.validity().not_after.timestamp()).ok();
    let ends: Option<Vec<u64>> = Pem::iter_from_buffer(pem.as_bytes()).map(|pem| end(pem.ok()?)).collect();
    ends?.into_iter().max()?.checked_mul(1000)
}

/// Validates that the settings are consistent with each other and with `all`, the realm's identity sources.
pub(crate) fn whole(source: &Source, all: &[Source]) -> Result<(), InvalidSetting> {
    let others = || all.iter().filter(|other| other.id != source.id);
    match source.kind {
        Kind::Ldap => directory(source)?,
        Kind::Oidc | Kind::OAuth2 => provider(source, &others().collect::<Vec<_>>())?,
        Kind::Saml => crate::saml::check(source)?,
        Kind::Endpoint => needs(source, &[idm::ENDPOINT])?,
        Kind::Scim => {}
    }
    if source.has(idm::ID_FROM) {
        needs(source, &[idm::ID_FROM, idm::USER_NAME_FROM])?;
    }
    if source.is_on(idm::SCIM) && source.has_endpoint() {
        return Err(InvalidSetting::new(
            idm::ENDPOINT,
            "cannot be combined with scim: both would control groups and attributes",
        ));
    }
    let parent = source.text(idm::GROUP_PARENT);
    if let Some(invalid) =
        parent.split('/').filter(|_| !parent.is_empty()).find_map(|leaf| GroupName::parse(leaf).err())
    {
        return Err(InvalidSetting::new(
            idm::GROUP_PARENT,
            format!("must be a group's full name; one of its parts {}", invalid.why),
        ));
    }
    if source.text(idm::DEFAULT_GROUPS).lines().count() > MAX_DEFAULT_GROUPS {
        return Err(InvalidSetting::new(idm::DEFAULT_GROUPS, format!("must list at most {MAX_DEFAULT_GROUPS} groups")));
    }
    let from = source.text(idm::MOVE_FROM);
    if !["", LOCAL].contains(&from) && (from == source.id.as_str() || ManagerId::parse(from).is_err()) {
        return Err(InvalidSetting::new(idm::MOVE_FROM, "must be the id of another identity source, or local"));
    }
    if others().any(|other| other.id.as_str() == from && other.text(idm::MOVE_FROM) == source.id.as_str()) {
        return Err(InvalidSetting::new(idm::MOVE_FROM, format!("{from} already moves users from this identity source")));
    }
    Mapping::of(source).map(drop)
}

fn needs(source: &Source, settings: &[&Setting]) -> Result<(), InvalidSetting> {
    let missing = settings.iter().find(|setting| source.text(setting).is_empty() && source.secret(setting).is_empty());
    missing.map_or(Ok(()), |setting| Err(InvalidSetting::new(setting, "is required")))
}

fn directory(source: &Source) -> Result<(), InvalidSetting> {
    needs(source, &[idm::SERVERS, idm::BASE, idm::FILTER, idm::LOGIN_ATTRIBUTES, idm::GROUP_MEMBER, idm::GROUP_NAME])?;
    let is_server = |url: Url| {
        let is_bare = url.username().is_empty() && url.path().len() <= 1 && url.query().is_none();
        matches!(url.scheme(), "ldap" | "ldaps") && url.has_host() && is_bare
    };
    if !source.words(idm::SERVERS).all(|server| Url::parse(server).is_ok_and(is_server)) {
        return Err(InvalidSetting::new(idm::SERVERS, "must be URLs such as ldaps://dc1.example.org, without a path"));
    }
    // Servers treat a bind with a DN and no password as anonymous and accept it (RFC 4513 §5.1.2).
    if !source.text(idm::BIND_DN).is_empty() {
        needs(source, &[idm::BIND_PASSWORD])?;
    }
    for setting in [idm::FILTER, idm::GROUP_FILTER] {
        if !source.text(setting).is_empty() && !is_one_filter(source.text(setting)) {
            return Err(InvalidSetting::new(setting, "must be one filter in brackets, such as (objectClass=person)"));
        }
    }
    let is_attribute = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte));
    for setting in [idm::LOGIN_ATTRIBUTES, idm::ID_FROM, idm::GROUP_MEMBER, idm::GROUP_NAME, idm::CHANGED_ATTRIBUTE] {
        let is_several = setting.value == Type::Text && source.words(setting).count() > 1;
        if is_several || !source.words(setting).all(is_attribute) {
            return Err(InvalidSetting::new(setting, "must be the name of an attribute: letters, digits and hyphens"));
        }
    }
    Ok(())
}

/// Returns whether the last character closes the first bracket, so that the filter can be embedded in another.
fn is_one_filter(filter: &str) -> bool {
    let mut depth = 0_i32;
    let closed = filter.bytes().position(|byte| {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        depth <= 0
    });
    filter.starts_with('(') && closed == Some(filter.len() - 1)
}

fn federated(source: &Source) -> Result<(), InvalidSetting> {
    needs(source, &[idm::TRUST_ANCHORS])?;
    if Anchor::parse_all(source.text(idm::TRUST_ANCHORS)).is_none() {
        Err(InvalidSetting::new(idm::TRUST_ANCHORS, ANCHORS_ARE))
    } else if own::client_key(source).is_none() {
        Err(InvalidSetting::new(idm::PRIVATE_KEY, "must be a P-256 private key in PEM format (PKCS 8)"))
    } else if source.text(idm::AUTHORIZATION_URL).is_empty() {
        Ok(())
    } else {
        Err(InvalidSetting::new(idm::AUTHORIZATION_URL, "must be empty: the endpoints come from the provider's trust chain"))
    }
}

fn provider(source: &Source, others: &[&Source]) -> Result<(), InvalidSetting> {
    needs(source, &[idm::ISSUER, idm::CLIENT_ID])?;
    match source.text(idm::CLIENT_AUTH) {
        "basic" | "post" => needs(source, &[idm::CLIENT_SECRET])?,
        _ if source.kind == Kind::OAuth2 => return Err(InvalidSetting::new(idm::CLIENT_AUTH, "must be basic or post")),
        "apple" => needs(source, &[idm::TEAM_ID, idm::KEY_ID, idm::PRIVATE_KEY])?,
        "federation" => federated(source)?,
        _ => needs(source, &[idm::PRIVATE_KEY])?,
    }
    if source.kind == Kind::OAuth2 {
        needs(source, &[idm::AUTHORIZATION_URL, idm::TOKEN_URL, idm::USERINFO_URL])?;
    } else {
        if !source.text(idm::AUTHORIZATION_URL).is_empty() {
            needs(source, &[idm::TOKEN_URL, idm::KEYS_URL])?;
        }
        if !source.words(idm::SCOPES).any(|scope| scope == "openid") {
            return Err(InvalidSetting::new(idm::SCOPES, "must include openid"));
        }
        needs(source, &[idm::ALGORITHMS])?;
        let is_public = |name| AssertionAlg::by_name(name).is_some_and(|alg| alg.method() == AuthMethod::PrivateKeyJwt);
        if !source.words(idm::ALGORITHMS).all(is_public) {
            return Err(InvalidSetting::new(
                idm::ALGORITHMS,
                "must be algorithms that use public keys, such as RS256, PS256, ES256 or EdDSA",
            ));
        }
    }
    let is_tenant =
        |tenant: &str| tenant.len() == 36 && tenant.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-');
    if source.text(idm::ISSUER).contains(TENANT) {
        needs(source, &[idm::TENANTS])?;
        if !source.words(idm::TENANTS).all(is_tenant) {
            return Err(InvalidSetting::new(idm::TENANTS, "must be tenant ids (GUIDs), not tenant names"));
        }
    } else if !source.text(idm::TENANTS).is_empty() {
        return Err(InvalidSetting::new(idm::TENANTS, format!("requires an issuer that contains {TENANT}")));
    }
    // Two providers that share a callback URL and omit `iss` could impersonate each other (RFC 9207).
    let is_nameless = |one: &Source| one.text(idm::CALLBACK) == "indigo-without-iss";
    if let Some(other) = others.iter().find(|other| is_nameless(other) && is_nameless(source)) {
        let why = format!("{} already uses this callback without iss: register this source's own redirect URI instead", other.id);
        return Err(InvalidSetting::new(idm::CALLBACK, why));
    }
    Ok(())
}

/// Returns an error for the first newly added setting line that refers to a group that does not exist.
pub(crate) fn groups_exist(
    read: &impl Read,
    source: &Source,
    old: Option<&Source>,
) -> Result<Option<InvalidSetting>, Abort> {
    for setting in [idm::DEFAULT_GROUPS, idm::GROUP_MAP] {
        let is_new = |line: &&str| old.is_none_or(|old| !old.text(setting).lines().any(|known| known == *line));
        for line in source.text(setting).lines().filter(is_new) {
            let name = if setting == idm::GROUP_MAP { parse_group_mapping(line).map_or(line, |it| it.1) } else { line };
            if domain::references::resolve_group(read, &source.realm, name)?.is_none() {
                return Ok(Some(InvalidSetting::new(setting, format!("there is no group {name}"))));
            }
        }
    }
    Ok(None)
}
