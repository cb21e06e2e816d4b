//! The members of a VO with their certificates, which sites map to local accounts.

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_attribute_certificates::X500Name;

use super::attributes::to_authentication;
use super::fqan::Fqan;
use super::record::Vos;
use crate::RecordKey;
use crate::authentication::sign_in_rule;
use crate::ids::UserId;
use crate::realms::realm;
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::{group, user};

/// A user who is in a VO or one of its groups, or has one of its roles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoMemberEntry {
    /// The user's ID.
    pub user: UserId,
    /// The user's name in the realm.
    pub user_name: String,
    /// The distinct subjects of the user's certificates, in the form used by grid-map files: `/C=IT/O=Lab/CN=Mira`.
    pub subjects: Vec<String>,
}

/// One page of a VO's members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VoMemberListing {
    /// The members, sorted by user ID.
    pub members: Vec<VoMemberEntry>,
    /// The cursor of the next page; `None` on the last page.
    pub next: Option<UserId>,
}

/// An error from listing a VO's members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MemberListError {
    /// The VO does not publish its member list to sites.
    #[error("this VO does not publish the list of its members")]
    NotPublished,
    /// The VO has no such group or role.
    #[error("the VO has no such group or role")]
    FqanNotFound,
}

/// Lists the members who currently have access, for a site, if the VO's settings allow it. `filter` is a group or a
/// role, and defaults to the whole VO. Examines at most `limit` users, starting after `after`.
///
/// # Errors
/// Returns [`MemberListError`] as the inner error, and the outer error when storage fails.
pub fn list_published_members(
    view: &View<'_>,
    vo: &StoredRecord<Vos>,
    filter: Option<&Fqan>,
    after: Option<UserId>,
    limit: usize,
) -> Result<Result<VoMemberListing, MemberListError>, AbortError> {
    if vo.row.public_member_list {
        list_members(view, vo, filter, after, limit)
    } else {
        Ok(Err(MemberListError::NotPublished))
    }
}

/// Works like [`list_published_members`], regardless of the VO's settings.
pub(crate) fn list_members(
    view: &View<'_>,
    vo: &StoredRecord<Vos>,
    filter: Option<&Fqan>,
    after: Option<UserId>,
    limit: usize,
) -> Result<Result<VoMemberListing, MemberListError>, AbortError> {
    let (realm, name) = &vo.key;
    let full_name = filter.map_or_else(|| Some(name.to_string()), Fqan::full_name);
    let group = full_name.map(|name| group::find_by_full_name(view, realm, &name)).transpose()?.flatten();
    let Some(group) = group else { return Ok(Err(MemberListError::FqanNotFound)) };
    // The lookup ignores case, and finds a role by the name of its group.
    let stored_name = group::full_name(view, realm, group.id())?.unwrap_or_default();
    let group_fqan = Fqan::from_full_name(name, &vo.row, &stored_name, &group.row.labels).ok().map(|(fqan, _)| fqan);
    if group_fqan.is_none() || filter.is_some_and(|filter| group_fqan.as_ref() != Some(filter)) {
        return Ok(Err(MemberListError::FqanNotFound));
    }
    let Some(realm_record) = realm::get(view, realm)? else { return Ok(Err(MemberListError::NotPublished)) };
    let now = view.now();
    let page = group::list_members(view, realm, group.id(), after, limit)?;
    let next = if page.len() < limit { None } else { page.last().map(RecordKey::user_id) };
    let mut members = Vec::with_capacity(page.len());
    for membership in page.into_iter().filter(|membership| membership.row.starts_ms <= now.0) {
        let Some(user) = user::get(view, realm, membership.user_id())? else { continue };
        if access_blocker::find_in_realm(view, &realm_record.row, &user, AccessMethod::VoMembers)?.is_some()
            || sign_in_rule::check(view, &realm_record, to_authentication(user.id()), None)?.is_some()
        {
            continue;
        }
        let names = user.row.certificates.iter().filter_map(|certificate| X500Name::parse(&certificate.subject).ok());
        let mut subjects: Vec<String> = names.map(|name| name.to_openssl()).collect();
        subjects.sort_unstable();
        subjects.dedup();
        members.push(VoMemberEntry { user: user.id(), user_name: user.row.user_name, subjects });
    }
    Ok(Ok(VoMemberListing { members, next }))
}
