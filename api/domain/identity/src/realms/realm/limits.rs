//! The limits that `woad_settings::realm_settings!` names for each setting. They get its value and all settings, and say what it must
//! be if it is something else.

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

/// Bytes of a pattern: it is compiled for every password that is set.
const MAX_PATTERN: usize = 512;
/// Bytes of the compiled pattern: bounds its memory.
const MAX_COMPILED_PATTERN: usize = 64 * 1024;
/// Bytes: they are read with every request to the realm.
const MAX_REGISTRATION_SCOPES: usize = 2048;
/// Bytes: they are read with every person that is shown.
const MAX_INCLUDE: usize = 2048;
/// Bytes of a list of fields: it is read with every sign-in.
const MAX_FIELD_WORDS: usize = 2048;

/// Bytes of a list of groups: it is read with every request to the realm.
const MAX_GROUP_WORDS: usize = 4096;

type Verdict = Result<(), String>;

fn must(holds: bool, be: &str) -> Verdict {
    if holds { Ok(()) } else { Err(be.to_owned()) }
}

/// Whatever its type can hold.
#[expect(clippy::unnecessary_wraps, reason = "the shape of all limits")]
pub(super) const fn any<T>(_: &T, _: &Settings) -> Verdict {
    Ok(())
}

/// A number from `least` to `most`.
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

/// Zero, which means never, or a number from `least` to `most`.
pub(super) fn zero_or_within(least: u32, most: u32) -> impl Fn(&u32, &Settings) -> Verdict {
    move |value, all| {
        let verdict = if *value == 0 { Ok(()) } else { within(least, most)(value, all) };
        verdict.map_err(|range| format!("0, or {range}"))
    }
}

/// A number from one to the value of another setting.
pub(super) fn up_to(other: fn(&Settings) -> u32) -> impl Fn(&u32, &Settings) -> Verdict {
    move |value, all| match other(all) {
        // That one is at fault then.
        0 => Ok(()),
        most => within(1, most)(value, all),
    }
}

pub(super) fn page(url: &str, _: &Settings) -> Verdict {
    must(fields::url("", url).is_ok(), "the address of a page: https://… or http://…")
}

pub(super) fn mail_address(address: &str, _: &Settings) -> Verdict {
    must(address.is_empty() || fields::is_email(address), "an e-mail address")
}

pub(super) fn language(tag: &str, _: &Settings) -> Verdict {
    must(tag.is_empty() || letter_text::is_language(tag), "a language in two or three letters, such as en or de")
}

pub(super) fn registration_scopes(scopes: &str, _: &Settings) -> Verdict {
    let offerable = ScopeList::parse(scopes).is_ok_and(|list| list.iter().all(offerable));
    let be = "scopes without power over people's accounts or the realm, of at most 2048 bytes together";
    must(offerable && scopes.len() <= MAX_REGISTRATION_SCOPES, be)
}

pub(super) fn domain_name(name: &str, _: &Settings) -> Verdict {
    let holds = name.is_empty() || HostName::parse(name).is_ok_and(|host| host.as_str() == name);
    must(holds && !name.contains(':'), "a name such as example.org, in lower case")
}

pub(super) fn scim_include(words: &str, _: &Settings) -> Verdict {
    let be = "authorities, managed-groups, attribute:NAME, label:NAME or label:PREFIX/NAME, between spaces";
    must(words.len() <= MAX_INCLUDE && Include::parse(words).is_ok(), be)
}

pub(super) fn profile_fields(words: &str, _: &Settings) -> Verdict {
    let be = "fields between spaces, each once, such as affiliation=mandatory phone=optional attribute:orcid=mandatory notes=hidden";
    must(words.len() <= MAX_FIELD_WORDS && ProfileFields::parse(words).is_ok(), be)
}

pub(super) fn words(text: &str, _: &Settings) -> Verdict {
    must(text.len() <= MAX_GROUP_WORDS, "at most 4 KiB")
}

pub(super) fn anchors(text: &str, _: &Settings) -> Verdict {
    must(text.is_empty() || federation::Anchor::parse_all(text).is_some(), federation::ANCHORS_ARE)
}

pub(super) fn entity_ids(text: &str, all: &Settings) -> Verdict {
    must(text.split_whitespace().all(federation::is_entity_id), "https URLs without query, between blanks")
        .and(words(text, all))
}

pub(super) fn trust_marks(text: &str, all: &Settings) -> Verdict {
    let holds = text.split_whitespace().all(|mark| federation::mark_type(mark).is_some());
    must(holds, "JWTs with a trust_mark_type, between blanks").and(words(text, all))
}

/// The names or ids of so many groups.
pub(super) fn groups(most: usize) -> impl Fn(&str, &Settings) -> Verdict {
    move |names, _| {
        let holds = names.len() <= MAX_GROUP_WORDS && GroupWords::parse(names).is_ok_and(|words| words.len() <= most);
        must(holds, &format!("at most {most} groups, by full name or id, between commas: cms, cms/analysis"))
    }
}

pub(super) fn editable_fields(words: &str, _: &Settings) -> Verdict {
    let be = "fields between spaces, such as name picture phone attribute:orcid, or none";
    must(words.len() <= MAX_FIELD_WORDS && EditableFields::parse(words).is_ok(), be)
}

/// A URN (RFC 8141) to which parts can be added after a colon.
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
    let be = "a regular expression of at most 512 bytes that is not too costly";
    must(text.is_empty() || pattern(text).is_some(), be)
}

/// A password pattern, compiled; it must match the whole password. `None`: it is none, or too large.
pub(crate) fn pattern(text: &str) -> Option<regex::Regex> {
    if text.len() > MAX_PATTERN {
        return None;
    }
    let compiled = |text: &str| {
        RegexBuilder::new(text).size_limit(MAX_COMPILED_PATTERN).dfa_size_limit(MAX_COMPILED_PATTERN).build().ok()
    };
    // Compile it without the anchors first: `a)|(b` is no expression, and would be one between them.
    compiled(text)?;
    compiled(&format!(r"\A(?:{text})\z"))
}
