//! The validators that `woad_settings::realm_settings!` names for each setting. Each receives the setting's value and
//! all settings and, if the value is invalid, returns a description of what it must be.

use std::fmt::Display;

use regex::RegexBuilder;

use super::editable_fields::EditableFields;
use super::host::HostName;
use super::profile_fields::ProfileFields;
use super::scim_include::Include;
use super::settings::Settings;
use crate::client::registration::offerable;
use crate::group::GroupWords;
use crate::scope::ScopeList;
use crate::user::fields;
use crate::{federation, letter_text};

/// The maximum number of bytes in a password pattern, which is compiled whenever a password is set.
const MAX_PATTERN: usize = 512;
/// The maximum number of bytes in the compiled pattern, which bounds its memory use.
const MAX_COMPILED_PATTERN: usize = 64 * 1024;
/// The maximum number of bytes in the registration scopes, which are read with every request to the realm.
const MAX_REGISTRATION_SCOPES: usize = 2048;
/// The maximum number of bytes in the SCIM include list, which is read for every user that is returned.
const MAX_INCLUDE: usize = 2048;
/// The maximum number of bytes in a list of fields, which is read at every sign-in.
const MAX_FIELD_WORDS: usize = 2048;

/// The maximum number of bytes in a list of groups, which is read with every request to the realm.
const MAX_GROUP_WORDS: usize = 4096;

type Verdict = Result<(), String>;

fn must(holds: bool, be: &str) -> Verdict {
    if holds { Ok(()) } else { Err(be.to_owned()) }
}

/// Accepts any value of the setting's type.
#[expect(clippy::unnecessary_wraps, reason = "all validators have the same signature")]
pub(super) const fn any<T>(_: &T, _: &Settings) -> Verdict {
    Ok(())
}

/// Accepts a number from `least` to `most`.
pub(super) fn within<T: Copy + Default + Display + PartialOrd>(least: T, most: T) -> impl Fn(&T, &Settings) -> Verdict {
    move |value, _| {
        if (least..=most).contains(value) {
            return Ok(());
        }
        let range =
            if least == T::default() { format!("at most {most}") } else { format!("between {least} and {most}") };
        Err(format!("{range}, not {value}"))
    }
}

/// Accepts zero, which means never, or a number from `least` to `most`.
pub(super) fn zero_or_within(least: u32, most: u32) -> impl Fn(&u32, &Settings) -> Verdict {
    move |value, all| {
        let verdict = if *value == 0 { Ok(()) } else { within(least, most)(value, all) };
        verdict.map_err(|range| format!("0, or {range}"))
    }
}

/// Accepts a number from one to the value of another setting.
pub(super) fn up_to(other: fn(&Settings) -> u32) -> impl Fn(&u32, &Settings) -> Verdict {
    move |value, all| match other(all) {
        // In that case the other setting is the invalid one.
        0 => Ok(()),
        most => within(1, most)(value, all),
    }
}

pub(super) fn page(url: &str, _: &Settings) -> Verdict {
    must(fields::url("", url).is_ok(), "a URL that starts with https:// or http://")
}

pub(super) fn mail_address(address: &str, _: &Settings) -> Verdict {
    must(address.is_empty() || fields::is_email(address), "an email address")
}

pub(super) fn language(tag: &str, _: &Settings) -> Verdict {
    must(tag.is_empty() || letter_text::is_language(tag), "a language code of two or three letters, such as en or de")
}

pub(super) fn registration_scopes(scopes: &str, _: &Settings) -> Verdict {
    let offerable = ScopeList::parse(scopes).is_ok_and(|list| list.iter().all(offerable));
    let be = "scopes that grant no permissions on user accounts or the realm, at most 2048 bytes in total";
    must(offerable && scopes.len() <= MAX_REGISTRATION_SCOPES, be)
}

pub(super) fn domain_name(name: &str, _: &Settings) -> Verdict {
    let holds = name.is_empty() || HostName::parse(name).is_ok_and(|host| host.as_str() == name);
    must(holds && !name.contains(':'), "a name such as example.org, in lower case")
}

pub(super) fn scim_include(words: &str, _: &Settings) -> Verdict {
    let be = "a space-separated list of authorities, managed-groups, attribute:NAME, label:NAME or label:PREFIX/NAME";
    must(words.len() <= MAX_INCLUDE && Include::parse(words).is_ok(), be)
}

pub(super) fn profile_fields(words: &str, _: &Settings) -> Verdict {
    let be = "a space-separated list of distinct fields, such as affiliation=mandatory phone=optional \
        attribute:orcid=mandatory notes=hidden";
    must(words.len() <= MAX_FIELD_WORDS && ProfileFields::parse(words).is_ok(), be)
}

pub(super) fn words(text: &str, _: &Settings) -> Verdict {
    must(text.len() <= MAX_GROUP_WORDS, "at most 4 KiB")
}

pub(super) fn anchors(text: &str, _: &Settings) -> Verdict {
    must(text.is_empty() || federation::Anchor::parse_all(text).is_some(), federation::ANCHORS_ARE)
}

pub(super) fn entity_ids(text: &str, all: &Settings) -> Verdict {
    must(text.split_whitespace().all(federation::is_entity_id), "a space-separated list of https URLs without a query")
        .and(words(text, all))
}

pub(super) fn trust_marks(text: &str, all: &Settings) -> Verdict {
    let holds = text.split_whitespace().all(|mark| federation::mark_type(mark).is_some());
    must(holds, "a space-separated list of JWTs with a trust_mark_type").and(words(text, all))
}

/// Accepts the names or IDs of at most `most` groups.
pub(super) fn groups(most: usize) -> impl Fn(&str, &Settings) -> Verdict {
    move |names, _| {
        let holds = names.len() <= MAX_GROUP_WORDS && GroupWords::parse(names).is_ok_and(|words| words.len() <= most);
        must(holds, &format!("a comma-separated list of at most {most} groups, by full name or id: cms, cms/analysis"))
    }
}

pub(super) fn editable_fields(words: &str, _: &Settings) -> Verdict {
    let be = "a space-separated list of fields, such as name picture phone attribute:orcid, or none";
    must(words.len() <= MAX_FIELD_WORDS && EditableFields::parse(words).is_ok(), be)
}

/// Accepts a URN (RFC 8141) to which parts can be appended after a colon.
pub(super) fn urn(text: &str, _: &Settings) -> Verdict {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b":-._~".contains(&byte);
    let mut parts = text.split(':');
    let holds = text.len() <= 255
        && text.starts_with("urn:")
        && text.bytes().all(allowed)
        && parts.clone().count() >= 3
        && parts.all(|part| !part.is_empty());
    must(text.is_empty() || holds, "a URN such as urn:geant:example.org")
}

pub(super) fn password_pattern(text: &str, _: &Settings) -> Verdict {
    let be = "a regular expression of at most 512 bytes that is not too complex";
    must(text.is_empty() || pattern(text).is_some(), be)
}

/// Compiles a password pattern so that it must match the whole password. Returns `None` if the pattern is invalid or
/// too large.
pub(crate) fn pattern(text: &str) -> Option<regex::Regex> {
    if text.len() > MAX_PATTERN {
        return None;
    }
    let compiled = |text: &str| {
        RegexBuilder::new(text).size_limit(MAX_COMPILED_PATTERN).dfa_size_limit(MAX_COMPILED_PATTERN).build().ok()
    };
    // Compile it without the anchors first: `a)|(b` is not a valid expression, but would become one between them.
    compiled(text)?;
    compiled(&format!(r"\A(?:{text})\z"))
}
