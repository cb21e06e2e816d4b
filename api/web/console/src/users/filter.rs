//! The filter of the user list, as given in its query string and in every form that acts on all matching users.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, View};
use woad_enrolment::account_expiry;
use woad_http::Form;
use woad_identity::access::ReadAccess;
use woad_identity::listing::users::{MAX_COUNTED, UserListQuery};
use woad_identity::listing::{ListField, RealmLists, ResourceId};
use woad_identity::text::trim;
use woad_identity::users::admin_role::{Role, RoleHolder};
use woad_identity::users::user::Authority;
use woad_ui::i18n::Lang;
use woad_ui::urls;

use super::group_filter;

/// The number of role records read per batch.
const BATCH_SIZE: usize = 500;

/// A predefined subset of users.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum UserCategory {
    #[default]
    All,
    Suspended,
    /// Users whose account end time has passed.
    Expired,
    /// Users with a role for the whole organisation.
    WithRole,
    /// Users whose account expires so soon that they have been notified.
    Expiring,
}

impl UserCategory {
    /// Each category, with its name in the query string and the message key for its label.
    pub(super) const ALL: [(Self, &'static str, &'static str); 5] = [
        (Self::All, "", "users-only-all"),
        (Self::Suspended, "suspended", "users-only-suspended"),
        (Self::Expired, "expired", "users-only-expired"),
        (Self::Expiring, "ending", "users-only-ending"),
        (Self::WithRole, "role", "users-only-role"),
    ];

    /// Returns the number of users in the category, if it is known without a scan.
    pub(super) fn count(self, lists: &RealmLists, now_ms: u64) -> Option<usize> {
        let count = |query: UserListQuery| query.count_matches(&lists.users);
        match self {
            Self::All => Some(lists.users.len()),
            Self::Suspended => lists.users.count_suspended(),
            Self::Expired => Some(count(expired_query(now_ms))),
            Self::Expiring => {
                let with_suspended = count(UserListQuery { active: None, ..expiring_query(now_ms) });
                (with_suspended <= MAX_COUNTED).then(|| count(expiring_query(now_ms)))
            }
            Self::WithRole => None,
        }
    }

    fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|(category, ..)| *category == self).map_or("", |(_, name, _)| name)
    }
}

/// The criteria that select users.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct UserFilter {
    /// Part of a name, an email address or a certificate subject.
    pub(super) search: String,
    pub(super) category: UserCategory,
    /// The full name of a group that the users must be in; empty for no restriction.
    pub(super) group: String,
}

impl UserFilter {
    /// Parses the filter from a query string or a form.
    pub(super) fn from_form(form: &Form) -> Self {
        let category = form.get("only").unwrap_or_default();
        let category = UserCategory::ALL.into_iter().find(|(_, name, _)| *name == category);
        Self {
            search: trim(form.get("search").unwrap_or_default()).to_owned(),
            group: trim(form.get(group_filter::FIELD).unwrap_or_default()).to_owned(),
            category: category.map_or_default(|(category, ..)| category),
        }
    }

    /// Returns the fields that [`from_form`](Self::from_form) parses.
    pub(super) fn fields(&self) -> [(&'static str, &str); 3] {
        [("search", &self.search), ("only", self.category.name()), (group_filter::FIELD, &self.group)]
    }

    /// Returns the URL of the list with this filter.
    pub(super) fn href(&self) -> String {
        urls::build("/people", &self.fields())
    }

    /// Converts the filter to a query on the in-memory lists. `now_ms` is cluster time.
    pub(super) fn to_query(
        &self,
        reader: ReadAccess<'_, View<'_>>,
        lists: &RealmLists,
        now_ms: u64,
    ) -> Result<UserListQuery, AbortError> {
        let mut query = UserListQuery {
            terms: UserListQuery::parse_terms(&self.search),
            search_certificates: true,
            ..UserListQuery::default()
        };
        match self.category {
            UserCategory::All => {}
            UserCategory::Suspended => query.active = Some(false),
            UserCategory::WithRole => query.only_ids = Some(users_with_role(reader, lists)?),
            UserCategory::Expired => {
                query = UserListQuery { terms: query.terms, search_certificates: true, ..expired_query(now_ms) }
            }
            UserCategory::Expiring => {
                query = UserListQuery { terms: query.terms, search_certificates: true, ..expiring_query(now_ms) }
            }
        }
        if !self.group.is_empty() {
            // An unusable group matches no user, so that a bulk action never applies to more users than intended.
            let mut members = group_filter::find_members(reader, &self.group)?.unwrap_or_default();
            members.retain(|id| query.only_ids.as_ref().is_none_or(|ids| ids.contains(id)));
            query.only_ids = Some(members);
        }
        Ok(query)
    }

    /// Describes the result, such as "12 users, suspended, with “vogt”". `number` is `None` if there are more users
    /// than are counted.
    pub(super) fn describe_count(&self, lang: Lang, number: Option<usize>) -> String {
        let category = match self.category {
            UserCategory::All => None,
            UserCategory::Suspended => Some("users-count-suspended"),
            UserCategory::Expired => Some("users-count-expired"),
            UserCategory::WithRole => Some("users-count-role"),
            UserCategory::Expiring => Some("users-count-ending"),
        };
        let mut parts = vec![format_count(lang, number)];
        // A category describes the users who were found, so it is omitted if there are none.
        parts.extend(category.filter(|_| number != Some(0)).map(|key| lang.text(key)));
        if !self.group.is_empty() {
            parts.push(lang.with("users-count-group", "group", self.group.as_str()));
        }
        if !self.search.is_empty() {
            parts.push(lang.with("users-count-search", "search", self.search.as_str()));
        }
        parts.join(", ")
    }
}

/// Returns how long before an account expires its user is notified.
pub(super) fn notice_period_ms() -> u64 {
    u64::try_from(account_expiry::NOTICE_PERIOD.as_millis()).unwrap_or(u64::MAX)
}

fn expired_query(now_ms: u64) -> UserListQuery {
    UserListQuery { end_time_range: Some(0..now_ms), sort_by: ListField::EndTime, ..UserListQuery::default() }
}

/// Returns the query for users whose account expires so soon that they have been notified, earliest first.
pub(crate) fn expiring_query(now_ms: u64) -> UserListQuery {
    UserListQuery {
        end_time_range: Some(now_ms..now_ms.saturating_add(notice_period_ms())),
        active: Some(true),
        sort_by: ListField::EndTime,
        ..UserListQuery::default()
    }
}

/// Formats a number of users. `number` is `None` if there are more than are counted.
pub(crate) fn format_count(lang: Lang, number: Option<usize>) -> String {
    match number {
        Some(number) => lang.format_count("users-count", number),
        None => lang.with("users-count-many", "number", lang.format_number(MAX_COUNTED)),
    }
}

/// Returns the users who were directly granted a role for the whole organisation. Those who hold one through a group
/// are listed on that group's page.
fn users_with_role(reader: ReadAccess<'_, View<'_>>, lists: &RealmLists) -> Result<BTreeSet<ResourceId>, AbortError> {
    let mut user_ids = BTreeSet::new();
    for authority in [Authority::Administrator, Authority::Reader] {
        user_ids.extend(lists.users_with_authority(authority, 0..usize::MAX).ids);
    }
    let mut after = None;
    loop {
        let batch = reader.role_assignments(after, BATCH_SIZE)?;
        let Some(last) = batch.last() else { return Ok(user_ids) };
        let (_, last_holder, last_role) = last.key;
        after = Some((last_holder, last_role));
        user_ids.extend(batch.iter().filter_map(|assignment| match assignment.key {
            (_, _, Role::Manager(_)) | (_, RoleHolder::Group(_), _) => None,
            (_, RoleHolder::User(id), _) => Some(id.0),
        }));
    }
}
