//! The validators that `woad_settings::client_fields!` specifies for each field. Each takes the value and the realm,
//! and describes the expected value if it is invalid.

use super::uris;
use crate::ids::ClientId;
use crate::realm::{HostName, Realm};
use crate::text;

/// Maximum number of entries in a list field.
pub(super) const MAX_LIST: usize = 100;
/// Maximum length of a description, in characters.
const MAX_DESCRIPTION: usize = 1024;

type Verdict = Result<(), &'static str>;

const fn must(holds: bool, be: &'static str) -> Verdict {
    if holds { Ok(()) } else { Err(be) }
}

/// Accepts any value.
#[expect(clippy::unnecessary_wraps, reason = "all validators share this signature")]
pub(super) const fn any<T>(_: &T, _: &Realm) -> Verdict {
    Ok(())
}

pub(super) fn description(text: &str, _: &Realm) -> Verdict {
    // Descriptions may have line breaks and tabs.
    let line = text.replace(['\n', '\r', '\t'], " ");
    must(text::check(&line, 0, MAX_DESCRIPTION).is_ok(), "at most 1024 visible characters")
}

pub(super) fn page(uri: &str, _: &Realm) -> Verdict {
    must(uri.is_empty() || uris::is_page(uri), "a URL of at most 2048 bytes")
}

/// Accepts only the canonical spelling of a host, since any other would give users different pairwise subjects.
pub(super) fn sector(host: &str, _: &Realm) -> Verdict {
    let is_host = HostName::parse(host).is_ok_and(|read| read.as_str() == host);
    must(host.is_empty() || is_host, "a lower-case host name")
}

/// Validates a URL that nodes send requests to.
pub(super) fn server(uri: &str, _: &Realm) -> Verdict {
    must(uri.is_empty() || (uris::is_key_source(uri) && !uri.contains('#')), "an https URL without fragment")
}

pub(super) fn redirects(all: &[String], _: &Realm) -> Verdict {
    let be = "at most 100 URIs without a fragment: https, http on loopback, or a private-use scheme";
    must(all.len() <= MAX_LIST && all.iter().all(|uri| uris::is_redirect(uri)), be)
}

pub(super) fn lockable(fields: &[String], _: &Realm) -> Verdict {
    let are_known = fields.iter().all(|field| super::locks::is_lockable(field));
    must(fields.len() <= MAX_LIST && are_known, "names of fields that owners can set, such as scope or redirect_uris")
}

pub(super) fn client_ids(ids: &[String], _: &Realm) -> Verdict {
    must(ids.len() <= MAX_LIST && ids.iter().all(|id| ClientId::parse(id).is_ok()), "at most 100 client ids, or *")
}

/// Returns a validator for a lifetime, up to a realm-specific or global maximum.
pub(super) fn at_most(longest: fn(&Realm) -> u32) -> impl Fn(&u32, &Realm) -> Verdict {
    move |seconds, realm| must(*seconds <= longest(realm), "longer than allowed")
}
