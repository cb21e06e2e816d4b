//! The limits that `woad_settings::client_fields!` names for each field. They get its value and the realm, and say what it should be
//! if it is something else.

use super::uris;
use crate::ids::ClientId;
use crate::realm::{HostName, Realm};
use crate::text;

/// Entries of a list field.
pub(super) const MAX_LIST: usize = 100;
/// Characters of a description.
const MAX_DESCRIPTION: usize = 1024;

type Verdict = Result<(), &'static str>;

const fn must(holds: bool, be: &'static str) -> Verdict {
    if holds { Ok(()) } else { Err(be) }
}

/// Whatever its type can hold.
#[expect(clippy::unnecessary_wraps, reason = "the shape of all limits")]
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

/// One spelling, since each other would give people other ids.
pub(super) fn sector(host: &str, _: &Realm) -> Verdict {
    let is_host = HostName::parse(host).is_ok_and(|read| read.as_str() == host);
    must(host.is_empty() || is_host, "a host name in small letters")
}

/// An address that nodes send requests to.
pub(super) fn server(uri: &str, _: &Realm) -> Verdict {
    must(uri.is_empty() || (uris::is_key_source(uri) && !uri.contains('#')), "an https URL without fragment")
}

pub(super) fn redirects(all: &[String], _: &Realm) -> Verdict {
    let be = "at most 100: https, http on loopback, or a scheme of the program's own; without fragment";
    must(all.len() <= MAX_LIST && all.iter().all(|uri| uris::is_redirect(uri)), be)
}

pub(super) fn lockable(fields: &[String], _: &Realm) -> Verdict {
    let are_known = fields.iter().all(|field| super::locks::is_lockable(field));
    must(fields.len() <= MAX_LIST && are_known, "names of fields that owners can set, such as scope or redirect_uris")
}

pub(super) fn client_ids(ids: &[String], _: &Realm) -> Verdict {
    must(ids.len() <= MAX_LIST && ids.iter().all(|id| ClientId::parse(id).is_ok()), "at most 100 client ids, or *")
}

/// A lifetime up to what the realm, or everybody, allows.
pub(super) fn at_most(longest: fn(&Realm) -> u32) -> impl Fn(&u32, &Realm) -> Verdict {
    move |seconds, realm| must(*seconds <= longest(realm), "longer than allowed")
}
