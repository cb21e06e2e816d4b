//! Determines the recipients of emails to approvers and administrators.

use std::collections::BTreeMap;

use raft_store_core::backfill::{self, IndexBackfill};
use raft_store_core::{AbortError, Index as _, Read, StoredRecord, View};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{self, group, user};
use woad_identity::users::admin_role::{AdministratorGrants, Role, RoleHolder};
use woad_identity::users::user::Users;
use woad_identity::{RealmId, RecordKey as _, UserId};

use crate::email::EmailRecipient;

/// The maximum number of members who are asked because their group holds the role. With more, each would leave the
/// decision to the others.
pub const MAX_APPROVERS_PER_GROUP: usize = 20;
/// The maximum number of members of such a group who are examined to find them.
const MAX_EXAMINED_MEMBERS: usize = 500;

fn has_role(view: &View<'_>, account: &StoredRecord<Users>, role: Role) -> Result<bool, AbortError> {
    Ok(unchecked::role::list_for_user(view, account.realm_id(), account)?.iter().any(|held| held.role == role))
}

/// Resolves the holders of a role to the users who have it now and may sign in.
pub(crate) fn resolve_holders(
    view: &View<'_>,
    realm: &RealmId,
    role: Role,
    holders: Vec<RoleHolder>,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let load_active = |id: UserId| -> Result<Option<StoredRecord<Users>>, AbortError> {
        let Some(account) = user::get(view, realm, id)? else { return Ok(None) };
        // A membership may not have started yet.
        Ok((user::is_active(&account.row, view.now()) && has_role(view, &account, role)?).then_some(account))
    };
    let mut users = BTreeMap::new();
    for holder in holders {
        let ids = match holder {
            RoleHolder::User(id) => vec![id],
            RoleHolder::Group(id) => group::list_members(view, realm, id, None, MAX_EXAMINED_MEMBERS)?
                .into_iter()
                .map(|member| member.user_id())
                .collect(),
        };
        for account in ids.into_iter().filter_map(|id| load_active(id).transpose()).take(MAX_APPROVERS_PER_GROUP) {
            let account = account?;
            users.insert(account.id(), account);
        }
    }
    Ok(users.into_values().collect())
}

/// Lists the administrators to notify, whether their role is permanent, temporary or held through a group. Until an
/// upgrade from 0.3 is finalised, it lists only the permanent ones.
pub(crate) fn list_administrators(view: &View<'_>, realm: &RealmId) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut administrators = user::active_administrators(view, realm)?;
    if view.level() >= AdministratorGrants::SINCE
        && backfill::is_complete(view, &IndexBackfill::for_index::<AdministratorGrants>())?
    {
        let holders = view.scan_index::<AdministratorGrants>(realm)?.iter().map(|grant| grant.key.1).collect();
        let others = resolve_holders(view, realm, Role::Administrator, holders)?;
        administrators.extend(others.into_iter().filter(|account| !account.row.administrator));
    }
    Ok(administrators)
}

/// Returns the recipients for these approvers. If all of them are administrators and the realm has a shared mailbox for
/// requests, the email goes there instead.
pub(crate) fn approver_recipients(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    approvers: &[StoredRecord<Users>],
) -> Result<Vec<EmailRecipient>, AbortError> {
    let shared_mailbox = &realm.row.requests_mail;
    let mut is_shared = !shared_mailbox.is_empty();
    for account in approvers {
        is_shared = is_shared && has_role(read.unguarded(), account, Role::Administrator)?;
    }
    if is_shared {
        return Ok(vec![EmailRecipient { email: shared_mailbox.clone(), ..EmailRecipient::default() }]);
    }
    Ok(approvers.iter().filter_map(|account| EmailRecipient::from_user(&account.row)).collect())
}

/// Returns the realm's shared mailbox for requests, or else the addresses of its administrators.
///
/// # Errors
/// When storage fails.
pub fn administrator_recipients(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
) -> Result<Vec<EmailRecipient>, AbortError> {
    approver_recipients(read, realm, &list_administrators(read.unguarded(), &realm.key)?)
}
