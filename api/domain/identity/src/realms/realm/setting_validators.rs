//! The validators that `woad_settings::realm_settings!` names for each setting. Each receives the setting's value and
//! all settings and, if the value is invalid, returns a description of what it must be.

use std::fmt::Display;

use regex::RegexBuilder;
use woad_saml::category;

use super::colour::Colour;
use super::editable_fields::EditableFields;
use super::host::HostName;
use super::profile_fields::ProfileFields;
use super::scim_include::ScimInclude;
use super::settings::Settings;
use crate::clients::client::registration::{document, is_offerable};
use crate::lifecycle::email_template;
use crate::protocols::openid_federation;
use crate::text;
use crate::tokens::scope::ScopeList;
use crate::users::group::GroupList;
use crate::users::user::validation;

/// The maximum number of bytes in a password pattern, which is compiled whenever a password is set.
const MAX_PATTERN_BYTES: usize = 512;
/// The maximum number of bytes in the compiled pattern, which bounds its memory use.
const MAX_COMPILED_PATTERN_BYTES: usize = 64 * 1024;
/// The maximum number of bytes in the registration scopes, which are read with every request to the realm.
const MAX_REGISTRATION_SCOPES_BYTES: usize = 2048;
/// The maximum number of bytes in the SCIM include list, which is read for every user that is returned.
const MAX_SCIM_INCLUDE_BYTES: usize = 2048;
/// The maximum number of bytes in a list of fields, which is read at every sign-in.
const MAX_FIELD_LIST_BYTES: usize = 2048;

/// The maximum number of bytes in a list of groups, which is read with every request to the realm.
const MAX_LIST_BYTES: usize = 4096;
/// The maximum number of characters in a name or a description.
const MAX_LINE_CHARS: usize = 256;

type ValidationResult = Result<(), String>;

fn require(is_valid: bool, expected: &str) -> ValidationResult {
    if is_valid { Ok(()) } else { Err(expected.to_owned()) }
}

/// Accepts any value of the setting's type.
#[expect(clippy::unnecessary_wraps, reason = "all validators have the same signature")]
pub(super) const fn any<T>(_: &T, _: &Settings) -> ValidationResult {
    Ok(())
}

/// Accepts a number from `min` to `max`.
pub(super) fn within<T: Copy + Default + Display + PartialOrd>(
    min: T,
    max: T,
) -> impl Fn(&T, &Settings) -> ValidationResult {
    move |value, _| {
        if (min..=max).contains(value) {
            return Ok(());
        }
        let range = if min == T::default() { format!("at most {max}") } else { format!("between {min} and {max}") };
        Err(format!("{range}, not {value}"))
    }
}

/// Accepts zero, which means never, or a number from `min` to `max`.
pub(super) fn zero_or_within(min: u32, max: u32) -> impl Fn(&u32, &Settings) -> ValidationResult {
    move |value, settings| {
        let result = if *value == 0 { Ok(()) } else { within(min, max)(value, settings) };
        result.map_err(|range| format!("0, or {range}"))
    }
}

/// Accepts a number from one to the value of another setting.
pub(super) fn up_to(other: fn(&Settings) -> u32) -> impl Fn(&u32, &Settings) -> ValidationResult {
    move |value, settings| match other(settings) {
        // In that case the other setting is the invalid one.
        0 => Ok(()),
        max => within(1, max)(value, settings),
    }
}

pub(super) fn web_url(url: &str, _: &Settings) -> ValidationResult {
    require(validation::check_url("", url).is_ok(), "a URL that starts with https:// or http://")
}

pub(super) fn single_line(line: &str, _: &Settings) -> ValidationResult {
    require(text::validate(line, 0, MAX_LINE_CHARS).is_ok(), "one line of at most 256 characters")
}

pub(super) fn entity_categories(list: &str, _: &Settings) -> ValidationResult {
    require(
        list.len() <= MAX_FIELD_LIST_BYTES && category::split(list).all(category::is_valid),
        category::EXPECTED_VALUES,
    )
}

pub(super) fn on_or_off(mode: &str, _: &Settings) -> ValidationResult {
    require(matches!(mode, "" | "on" | "off"), "on, off or empty")
}

pub(super) fn colour(text: &str, _: &Settings) -> ValidationResult {
    require(text.is_empty() || Colour::parse(text).is_some(), "a hexadecimal colour, such as #1f4e86")
}

pub(super) fn email_address(address: &str, _: &Settings) -> ValidationResult {
    require(address.is_empty() || validation::is_email(address), "an email address")
}

pub(super) fn language(tag: &str, _: &Settings) -> ValidationResult {
    require(
        tag.is_empty() || email_template::is_language(tag),
        "a language code of two or three letters, such as en or de",
    )
}

pub(super) fn registration_scopes(scopes: &str, _: &Settings) -> ValidationResult {
    let offerable = ScopeList::parse(scopes).is_ok_and(|list| list.iter().all(is_offerable));
    let expected = "scopes that grant no permissions on user accounts or the realm, at most 2048 bytes in total";
    require(offerable && scopes.len() <= MAX_REGISTRATION_SCOPES_BYTES, expected)
}

pub(super) fn domain_name(name: &str, _: &Settings) -> ValidationResult {
    let is_valid = name.is_empty() || HostName::parse(name).is_ok_and(|host| host.as_str() == name);
    require(is_valid && !name.contains(':'), "a name such as example.org, in lower case")
}

pub(super) fn scim_include(list: &str, _: &Settings) -> ValidationResult {
    let expected =
        "a space-separated list of authorities, managed-groups, attribute:NAME, label:NAME or label:PREFIX/NAME";
    require(list.len() <= MAX_SCIM_INCLUDE_BYTES && ScimInclude::parse(list).is_ok(), expected)
}

pub(super) fn profile_fields(list: &str, _: &Settings) -> ValidationResult {
    let expected = "a space-separated list of distinct fields, such as affiliation=mandatory phone=optional \
        attribute:orcid=mandatory notes=hidden";
    require(list.len() <= MAX_FIELD_LIST_BYTES && ProfileFields::parse(list).is_ok(), expected)
}

pub(super) fn bounded_text(text: &str, _: &Settings) -> ValidationResult {
    require(text.len() <= MAX_LIST_BYTES, "at most 4 KiB")
}

pub(super) fn anchors(text: &str, _: &Settings) -> ValidationResult {
    require(
        text.is_empty() || openid_federation::TrustAnchor::parse_all(text).is_some(),
        openid_federation::TRUST_ANCHORS_FORMAT,
    )
}

pub(super) fn entity_ids(text: &str, settings: &Settings) -> ValidationResult {
    require(
        text.split_whitespace().all(openid_federation::is_entity_id),
        "a space-separated list of https URLs without a query",
    )
    .and(bounded_text(text, settings))
}

pub(super) fn document_sources(text: &str, settings: &Settings) -> ValidationResult {
    let expected =
        "a space-separated list of lower-case hosts and https URLs with a path, without wildcards or port 443";
    let is_valid = text.is_empty() || (!text.trim().is_empty() && text.split_whitespace().all(document::is_source));
    require(is_valid, expected).and(bounded_text(text, settings))
}

pub(super) fn trust_marks(text: &str, settings: &Settings) -> ValidationResult {
    let is_valid = text.split_whitespace().all(|jwt| openid_federation::trust_mark_type(jwt).is_some());
    require(is_valid, "a space-separated list of JWTs with a trust_mark_type").and(bounded_text(text, settings))
}

/// Accepts the names or IDs of at most `max` groups.
pub(super) fn groups(max: usize) -> impl Fn(&str, &Settings) -> ValidationResult {
    move |names, _| {
        let is_valid = names.len() <= MAX_LIST_BYTES && GroupList::parse(names).is_ok_and(|list| list.len() <= max);
        require(
            is_valid,
            &format!("a comma-separated list of at most {max} groups, by full name or id: cms, cms/analysis"),
        )
    }
}

pub(super) fn editable_fields(list: &str, _: &Settings) -> ValidationResult {
    let expected = "a space-separated list of fields, such as name picture phone attribute:orcid, or none";
    require(list.len() <= MAX_FIELD_LIST_BYTES && EditableFields::parse(list).is_ok(), expected)
}

/// Accepts a URN (RFC 8141) to which parts can be appended after a colon.
pub(super) fn urn(text: &str, _: &Settings) -> ValidationResult {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b":-._~".contains(&byte);
    let mut parts = text.split(':');
    let is_valid = text.len() <= 255
        && text.starts_with("urn:")
        && text.bytes().all(is_allowed)
        && parts.clone().count() >= 3
        && parts.all(|part| !part.is_empty());
    require(text.is_empty() || is_valid, "a URN such as urn:geant:example.org")
}

pub(super) fn password_pattern(text: &str, _: &Settings) -> ValidationResult {
    let expected = "a regular expression of at most 512 bytes that is not too complex";
    require(text.is_empty() || compile_pattern(text).is_some(), expected)
}

/// Compiles a password pattern so that it must match the whole password. Returns `None` if the pattern is invalid or
/// too large.
pub(crate) fn compile_pattern(text: &str) -> Option<regex::Regex> {
    if text.len() > MAX_PATTERN_BYTES {
        return None;
    }
    let compile = |text: &str| {
        RegexBuilder::new(text)
            .size_limit(MAX_COMPILED_PATTERN_BYTES)
            .dfa_size_limit(MAX_COMPILED_PATTERN_BYTES)
            .build()
            .ok()
    };
    // Compile it without the anchors first: `a)|(b` is not a valid expression, but would become one between them.
    compile(text)?;
    compile(&format!(r"\A(?:{text})\z"))
}
