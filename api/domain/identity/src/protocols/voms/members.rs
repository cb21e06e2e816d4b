//! The members of a VO with their certificates, which sites map to local accounts.

use raft_store_core::{Abort, Read, Stored, View};
use woad_attribute_certificates::Name;

use super::fqan::Fqan;
use super::record::Vos;
use crate::ids::UserId;
use crate::obstacle::{self, Way};
use crate::{group, realm, user};

/// A user who is in a VO or one of its groups, or has one of its roles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The user's ID.
    pub user: UserId,
    /// The user name.
    pub user_name: String,
    /// The distinct subjects of the user's certificates, in the form used by grid-map files: `/C=IT/O=Lab/CN=Mira`.
    pub subjects: Vec<String>,
}

/// One page of a VO's members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Members {
    /// The members, sorted by user ID.
    pub members: Vec<Member>,
    /// The cursor of the next page; `None` on the last page.
    pub next: Option<UserId>,
}

/// An error from listing a VO's members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoMembers {
    /// The VO does not publish its member list to sites.
    #[error("this VO does not publish the list of its members")]
    Closed,
    /// The VO has no such group or role.
    #[error("the VO has no such group or role")]
    NoSuchFqan,
}

/// Lists the members who currently have access, for a site, if the VO's settings allow it. `of` is a group or a role,
/// and defaults to the whole VO. Examines at most `limit` users, starting after `after`.
///
/// # Errors
/// Returns [`NoMembers`] as the inner error, and the outer error when storage fails.
pub fn member_list(
    view: &View<'_>,
    vo: &Stored<Vos>,
    of: Option<&Fqan>,
    after: Option<UserId>,
    limit: usize,
) -> Result<Result<Members, NoMembers>, Abort> {
    if vo.row.member_list { members(view, vo, of, after, limit) } else { Ok(Err(NoMembers::Closed)) }
}

/// Works like [`member_list`], regardless of the VO's settings.
pub(crate) fn members(
    view: &View<'_>,
    vo: &Stored<Vos>,
    of: Option<&Fqan>,
    after: Option<UserId>,
    limit: usize,
) -> Result<Result<Members, NoMembers>, Abort> {
    let (realm, name) = &vo.key;
    let full_name = of.map_or_else(|| Some(name.to_string()), Fqan::full_name);
    let group = full_name.map(|name| group::by_full_name(view, realm, &name)).transpose()?.flatten();
    let Some(group) = group else { return Ok(Err(NoMembers::NoSuchFqan)) };
    // The lookup ignores case, and finds a role by the name of its group.
    let found = group::full_name(view, realm, group.key.1)?.unwrap_or_default();
    let found = Fqan::of_group(name, &vo.row, &found, &group.row.labels).ok().map(|(fqan, _)| fqan);
    if found.is_none() || of.is_some_and(|of| found.as_ref() != Some(of)) {
        return Ok(Err(NoMembers::NoSuchFqan));
    }
    let Some(of_realm) = realm::get(view, realm)? else { return Ok(Err(NoMembers::Closed)) };
    let (now, page) = (view.now(), group::members(view, realm, group.key.1, after, limit)?);
    let next = if page.len() < limit { None } else { page.last().map(|last| last.key.1) };
    let mut members = Vec::with_capacity(page.len());
    for membership in page.into_iter().filter(|one| one.row.starts_ms <= now.0) {
        let Some(person) = user::get(view, realm, membership.key.1)? else { continue };
        if obstacle::between_in(view, &of_realm.row, &person, Way::VoMembers)?.is_some() {
            continue;
        }
        let names = person.row.certificates.iter().filter_map(|one| Name::parse(&one.subject).ok());
        let mut subjects: Vec<String> = names.map(|name| name.slash()).collect();
        subjects.sort_unstable();
        subjects.dedup();
        members.push(Member { user: person.key.1, user_name: person.row.user_name, subjects });
    }
    Ok(Ok(Members { members, next }))
}
