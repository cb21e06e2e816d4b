//! Derives local user names for the users of an identity source.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{Abort, Read};
use woad_identity::user::UserName;
use woad_identity::{ManagerId, UserId, domain};
use woad_settings::idm;

use crate::source::Source;

/// Appends the identity source's ID to a name.
pub(crate) fn suffixed(name: &str, manager: &ManagerId) -> String {
    format!("{name}{}{manager}", if name.contains('@') { '.' } else { '@' })
}

/// Converts a name at the source to a valid user name by replacing spaces with dots. If it is still invalid, derives a
/// name from its hash.
pub(crate) fn usable(login: &str, manager: &ManagerId) -> String {
    let dotted = login.split_whitespace().collect::<Vec<_>>().join(".");
    UserName::parse(&dotted).map_or_else(
        |_| {
            let hash = digest(&SHA256, login.as_bytes());
            let number = hash.as_ref().iter().take(5).fold(0_u64, |number, byte| (number << 8) | u64::from(*byte));
            format!("{manager}-{number:010x}")
        },
        |name| name.as_str().to_owned(),
    )
}

/// Returns an available user name for the user with this name at the source, or `None` if it is taken. `own` is the
/// user's ID if they already have an account.
pub(crate) fn free(
    read: &impl Read,
    source: &Source,
    login: &str,
    own: Option<UserId>,
) -> Result<Option<String>, Abort> {
    let plain = usable(login, &source.id);
    let other = (source.text(idm::EQUAL_NAMES) == "suffix").then(|| suffixed(&plain, &source.id));
    for name in [plain].into_iter().chain(other) {
        let mut holders =
            if name.contains('@') { domain::user::by_email(read, &source.realm, &name)? } else { Vec::new() };
        holders.extend(domain::user::by_name(read, &source.realm, &name)?);
        if let Ok(id) = UserId::parse(&name) {
            holders.extend(domain::user::get(read, &source.realm, id)?);
        }
        if holders.iter().all(|holder| Some(holder.key.1) == own) {
            return Ok(Some(name));
        }
    }
    Ok(None)
}
