//! The validators that `woad_settings::client_fields!` specifies for each field. Each takes the value and the realm,
//! and describes the expected value if it is invalid.

use super::uris;
use crate::ids::ClientId;
use crate::realms::realm::{HostName, Realm};
use crate::text;
use crate::tokens::audience::{Audience, MAX_AUDIENCES};
use crate::tokens::scope::{Scope, ScopeList};

/// Maximum number of entries in a list field.
pub(super) const MAX_LIST: usize = 100;
/// Maximum length of a description, in characters.
const MAX_DESCRIPTION: usize = 1024;
/// The highest value of a client's `max_staleness_seconds`.
pub const MAX_STALENESS_SECONDS: u32 = 300;

type ValidationResult = Result<(), &'static str>;

const fn require(is_valid: bool, expected: &'static str) -> ValidationResult {
    if is_valid { Ok(()) } else { Err(expected) }
}

/// Accepts any value.
#[expect(clippy::unnecessary_wraps, reason = "all validators share this signature")]
pub(super) const fn any<T>(_: &T, _: &Realm) -> ValidationResult {
    Ok(())
}

pub(super) fn description(text: &str, _: &Realm) -> ValidationResult {
    // Descriptions may have line breaks and tabs.
    let line = text.replace(['\n', '\r', '\t'], " ");
    require(text::validate(&line, 0, MAX_DESCRIPTION).is_ok(), "must be at most 1024 visible characters")
}

pub(super) fn page(uri: &str, _: &Realm) -> ValidationResult {
    require(uri.is_empty() || uris::is_page_url(uri), "must be a URL of at most 2048 bytes")
}

/// Accepts only the canonical spelling of a host, since any other would give users different pairwise subjects.
pub(super) fn sector(host: &str, _: &Realm) -> ValidationResult {
    let is_host = HostName::parse(host).is_ok_and(|parsed| parsed.as_str() == host);
    require(host.is_empty() || is_host, "must be a lower-case host name")
}

/// Validates a URL that nodes send requests to.
pub(super) fn server(uri: &str, _: &Realm) -> ValidationResult {
    require(
        uri.is_empty() || (uris::is_fetchable(uri) && !uri.contains('#')),
        "must be an https URL without a fragment",
    )
}

pub(super) fn redirects(values: &[String], _: &Realm) -> ValidationResult {
    let expected =
        "must be at most 100 URIs without a fragment, using https, http on loopback, or a private-use scheme";
    require(values.len() <= MAX_LIST && values.iter().all(|uri| uris::is_redirect(uri)), expected)
}

pub(super) fn lockable(fields: &[String], _: &Realm) -> ValidationResult {
    let are_known = fields.iter().all(|field| super::locked_fields::is_lockable(field));
    require(
        fields.len() <= MAX_LIST && are_known,
        "must be names of fields that owners can set, such as scope or redirect_uris",
    )
}

pub(super) fn audiences(values: &[String], _: &Realm) -> ValidationResult {
    let parsed = Audience::from_params(&[], &values.iter().map(String::as_str).collect::<Vec<_>>(), &[]);
    require(
        parsed.is_ok_and(|audience| audience.values() == values),
        "must be at most 32 different values, each of at most 1024 bytes and without spaces",
    )
}

pub(super) fn scope_audiences(entries: &[String], realm: &Realm) -> ValidationResult {
    let is_valid = |entry: &String| {
        entry.split_once('=').is_some_and(|(scope, audience)| {
            Scope::parse(scope).is_ok() && audiences(&[audience.to_owned()], realm).is_ok()
        })
    };
    require(
        entries.len() <= MAX_AUDIENCES && entries.iter().all(is_valid),
        "must be at most 32 entries of the form SCOPE=AUDIENCE, without spaces",
    )
}

pub(super) fn scopes(text: &str, _: &Realm) -> ValidationResult {
    require(ScopeList::parse(text).is_ok(), "must be scopes, separated by spaces")
}

pub(super) fn client_ids(ids: &[String], _: &Realm) -> ValidationResult {
    require(
        ids.len() <= MAX_LIST && ids.iter().all(|id| ClientId::parse(id).is_ok()),
        "must be at most 100 client ids, or *",
    )
}

pub(super) fn access_list(entries: &[String], _: &Realm) -> ValidationResult {
    require(entries.len() <= MAX_LIST, "must have at most 100 entries")
}

/// Returns a validator for the maximum age of the state that a client accepts.
pub(super) fn staleness_limit() -> impl Fn(&u32, &Realm) -> ValidationResult {
    |seconds, _| require(*seconds <= MAX_STALENESS_SECONDS, "must be at most 300 seconds, or 0 for current data")
}

/// Returns a validator for a lifetime, up to a realm-specific or global maximum.
pub(super) fn at_most(longest: fn(&Realm) -> u32) -> impl Fn(&u32, &Realm) -> ValidationResult {
    move |seconds, realm| require(*seconds <= longest(realm), "must not exceed the maximum lifetime for this field")
}
