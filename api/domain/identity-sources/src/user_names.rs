//! Derives local user names for the users of an identity source.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, Read};
use woad_identity::users::user::UserName;
use woad_identity::{RecordKey as _, SourceId, UserId, unchecked};
use woad_settings::source_setting;

use crate::source::SourceConfig;

/// Appends the identity source's ID to a name.
pub(crate) fn add_suffix(name: &str, source_id: &SourceId) -> String {
    format!("{name}{}{source_id}", if name.contains('@') { '.' } else { '@' })
}

/// Converts a name at the source to a valid user name by replacing spaces with dots. If it is still invalid, derives a
/// name from its hash.
pub(crate) fn sanitise(login: &str, source_id: &SourceId) -> String {
    let dotted = login.split_whitespace().collect::<Vec<_>>().join(".");
    UserName::parse(&dotted).map_or_else(
        |_| {
            let hash = digest(&SHA256, login.as_bytes());
            let number = hash.as_ref().iter().take(5).fold(0_u64, |number, byte| (number << 8) | u64::from(*byte));
            format!("{source_id}-{number:010x}")
        },
        |name| name.as_str().to_owned(),
    )
}

/// Returns an available user name for the user with this name at the source, or `None` if it is taken. `own_id` is the
/// user's ID if they already have an account.
pub(crate) fn find_available(
    read: &dyn Read,
    source: &SourceConfig,
    login: &str,
    own_id: Option<UserId>,
) -> Result<Option<String>, AbortError> {
    let base_name = sanitise(login, &source.id);
    let suffixed_name =
        (source.text(source_setting::EQUAL_NAMES) == "suffix").then(|| add_suffix(&base_name, &source.id));
    for name in [base_name].into_iter().chain(suffixed_name) {
        let mut holders =
            if name.contains('@') { unchecked::user::find_by_email(read, &source.realm, &name)? } else { Vec::new() };
        holders.extend(unchecked::user::find_by_name(read, &source.realm, &name)?);
        if let Ok(id) = UserId::parse(&name) {
            holders.extend(unchecked::user::get(read, &source.realm, id)?);
        }
        if holders.iter().all(|holder| Some(holder.id()) == own_id) {
            return Ok(Some(name));
        }
    }
    Ok(None)
}
