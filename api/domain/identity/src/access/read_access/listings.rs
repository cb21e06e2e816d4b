//! Listings for authorized callers. They are available only on views: they do not guard what they read, so a
//! transaction could not rely on them. The functions here fail only when storage fails.

use raft_store_core::{AbortError, AuditChain, StoredRecord, Timestamp, View};

use super::ReadAccess;
use crate::RecordKey;
use crate::clients::client::{self, Clients};
use crate::events::audit::{self, AuditFilter, AuditSearchPage};
use crate::ids::{ClientId, GroupId, UserId};
use crate::lifecycle::client_use;
use crate::protocols::oauth::refresh::{self, RefreshFamilies};
use crate::protocols::voms::{self, Fqan, MemberListError, VoMemberListing, Vos};
use crate::restore::{self, HeldEndTimeStatus, HeldEndTimes, HeldRoleEnds};
use crate::tokens::consent;
use crate::tokens::token::GrantId;
use crate::users::admin_role::{self, AnyRole, Role, RoleGrants, RoleHolder};
use crate::users::group::{self, GroupManagers, Groups, Memberships};
use crate::users::user::{self, CertificateIdentity, DistinguishedName, Users};

#[expect(clippy::missing_errors_doc, reason = "stated once in the module documentation")]
impl ReadAccess<'_, View<'_>> {
    /// Lists at most `limit` users after `after`, ordered by ID.
    pub fn users(self, after: Option<UserId>, limit: usize) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        let Some(filter) = self.source_filter else {
            return Ok(self.filter_users(user::list(self.read.unguarded(), self.realm, after, limit)?).collect());
        };
        Ok(self
            .filter_users(user::managed_fields::list_by_source(
                self.read.unguarded(),
                self.realm,
                &filter.source_id()?,
                after,
                limit,
            )?)
            .collect())
    }

    /// Returns the users with this external ID, which a provisioning client assigned.
    pub fn users_by_external_id(self, id: &str) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        Ok(self.filter_users(user::find_by_external_id(self.read.unguarded(), self.realm, id)?).collect())
    }

    /// Lists at most `limit` groups after `after`, ordered by ID.
    pub fn groups(self, after: Option<GroupId>, limit: usize) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
        match self.source_filter {
            Some(filter) => filter.list_groups(self.read.unguarded(), self.realm, after, limit),
            None => group::list(self.read.unguarded(), self.realm, after, limit),
        }
    }

    /// Returns the groups with this external ID, which a provisioning client assigned.
    pub fn groups_by_external_id(self, id: &str) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
        let stored = group::find_by_external_id(self.read.unguarded(), self.realm, id)?;
        let Some(filter) = self.source_filter else { return Ok(stored) };
        stored.into_iter().filter_map(|group| filter.filter_group(self.read.unguarded(), group).transpose()).collect()
    }

    /// Lists at most `limit` memberships of a group after `after`, ordered by user ID, including those that have not
    /// started. Omits users who are being deleted.
    pub fn members(
        self,
        group: GroupId,
        mut after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<Memberships>>, AbortError> {
        let mut results = Vec::new();
        loop {
            let remaining = limit - results.len();
            let page = group::list_members(self.read.unguarded(), self.realm, group, after, remaining)?;
            let is_last = page.len() < remaining;
            after = page.last().map(RecordKey::user_id);
            results.extend(self.filter_visible(page, |membership| (membership.user_id(), group))?);
            if is_last || results.len() == limit {
                return Ok(results);
            }
        }
    }

    /// Lists at most `limit` end times that are on hold since a restore, after `after`, for all users or for one.
    pub fn held_end_times(
        self,
        selector: Option<UserId>,
        after: Option<(UserId, GroupId)>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<HeldEndTimes>>, AbortError> {
        let after = after.map(|(user, group)| (self.realm.clone(), user, group));
        restore::list_held_end_times(self.read.unguarded(), self.realm, selector, after.as_ref(), limit)
    }

    /// Lists at most `limit` role end times that are on hold since a restore, after `after`, for all users or for one.
    pub fn held_role_expiries(
        self,
        selector: Option<UserId>,
        after: Option<(RoleHolder, AnyRole)>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<HeldRoleEnds>>, AbortError> {
        let after = after.map(|(holder, role)| (self.realm.clone(), holder, role));
        restore::list_held_role_ends(self.read.unguarded(), self.realm, selector, after.as_ref(), limit)
    }

    /// Returns the status of a date from [`held_end_times`](Self::held_end_times).
    pub fn held_end_time_status(self, held_date: &StoredRecord<HeldEndTimes>) -> Result<HeldEndTimeStatus, AbortError> {
        restore::held_end_time_status(self.read.unguarded(), held_date)
    }

    /// Returns the status of a date from [`held_role_expiries`](Self::held_role_expiries).
    pub fn held_role_expiry_status(
        self,
        held_role_end: &StoredRecord<HeldRoleEnds>,
    ) -> Result<HeldEndTimeStatus, AbortError> {
        restore::held_role_end_status(self.read.unguarded(), held_role_end)
    }

    /// Lists at most `limit` role assignments after `after`: temporary ones, those to a group, and those of roles
    /// introduced in 0.3.
    pub fn role_assignments(
        self,
        after: Option<(RoleHolder, Role)>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<RoleGrants>>, AbortError> {
        admin_role::list(self.read.unguarded(), self.realm, after, limit)
    }

    /// Lists at most `limit` permanent group managers after `after`.
    pub fn all_managers(
        self,
        after: Option<(GroupId, UserId)>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<GroupManagers>>, AbortError> {
        let after = after.map(|(group, user)| (self.realm.clone(), group, user));
        self.read.unguarded().scan::<GroupManagers>(self.realm, after.as_ref(), limit)
    }

    /// Returns the certificates with this subject, each with its holder. Different CAs may have issued the same subject
    /// to different users.
    pub fn certificates_by_subject(
        self,
        subject: &DistinguishedName,
    ) -> Result<Vec<(UserId, CertificateIdentity)>, AbortError> {
        user::find_by_subject(self.read.unguarded(), self.realm, subject)
    }

    /// Lists the currently active members of one of this realm's VOs, optionally only those in a group or with a role.
    /// Examines at most `limit` users after `after`.
    pub fn vo_members(
        self,
        vo: &StoredRecord<Vos>,
        selector: Option<&Fqan>,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Result<VoMemberListing, MemberListError>, AbortError> {
        if vo.key.0 == *self.realm {
            voms::list_members(self.read.unguarded(), vo, selector, after, limit)
        } else {
            Ok(Err(MemberListError::NotPublished))
        }
    }

    /// Lists the clients that a user has signed in to, with the day of the last sign-in, most recent first.
    pub fn used_clients(self, user: UserId) -> Result<Vec<(StoredRecord<Clients>, Timestamp)>, AbortError> {
        client_use::list(self.read.unguarded(), self.realm, user)
    }

    /// Counts the users who have granted a client access to their data.
    pub fn count_client_users(self, client: &ClientId) -> Result<consent::ClientUserCount, AbortError> {
        consent::count_users(self.read.unguarded(), self.realm, client)
    }

    /// Lists at most `limit` of the organisation's own clients that have a home page, after `after`, ordered by name.
    pub fn clients_with_home_page(
        self,
        after: Option<&ClientId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
        client::list_with_home_page(self.read.unguarded(), self.realm, after, limit)
    }

    /// Lists at most `limit` clients after `after`, ordered by ID, and never more than [`client::MAX_PAGE`].
    pub fn clients(self, after: Option<&ClientId>, limit: usize) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
        client::list(self.read.unguarded(), self.realm, after, limit)
    }

    /// Lists at most `limit` refresh families after `after`, ordered by grant, and never more than
    /// [`refresh::MAX_PAGE`]. Their grants may no longer be valid.
    pub fn refresh_families(
        self,
        after: Option<GrantId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<RefreshFamilies>>, AbortError> {
        refresh::list(self.read.unguarded(), self.realm, after, limit)
    }

    /// Searches the realm's audit chain, newest first. Examines at most [`audit::MAX_SCANNED`] events.
    pub fn audit_events(self, search: &AuditFilter<'_>) -> Result<AuditSearchPage, AbortError> {
        let actor_user = search.actor.as_deref().map(|actor| self.user_by_name(actor)).transpose()?.flatten();
        audit::search_chain(
            self.read.unguarded(),
            &AuditChain::Realm(self.realm.to_string()),
            search,
            actor_user.map(|user| user.id()),
        )
    }
}
