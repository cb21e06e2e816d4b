//! Lists and looks up invitations for display.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, View};
use woad_identity::access::{self, Caller};
use woad_identity::domain::{group, user};
use woad_identity::invitation::{self, Invitations};
use woad_identity::opaque::TokenHash;
use woad_identity::outbox::{Message, Outbox};
use woad_identity::realm::Realms;
use woad_identity::user::User;
use woad_identity::{RealmId, UserId};

use super::give::groups_to_join;
use crate::offered::{OfferedGroup, offered_groups};

/// An invitation with its groups and users resolved.
#[derive(Clone, Debug)]
pub struct Open {
    /// The stored invitation.
    pub invitation: Stored<Invitations>,
    /// The full names of the invitation's groups.
    pub groups: Vec<String>,
    /// The member who sent the invitation, or `None` for an operator or a deleted user.
    pub inviter: Option<User>,
    /// The member who is waiting for approval to use the invitation.
    pub claimant: Option<User>,
    /// The groups that the claimant would join. Only [`list`] sets this, and only if its caller can approve.
    pub approvable_groups: Option<Vec<String>>,
    /// The outbox record of the invitation email, or `None` if it is no longer stored.
    pub mail: Option<Message>,
}

impl Open {
    fn new(read: &impl Read, invitation: Stored<Invitations>) -> Result<Self, Abort> {
        let (realm, row) = (&invitation.key.0, &invitation.row);
        let person = |id: Option<UserId>| match id {
            Some(id) => Ok::<_, Abort>(user::get(read, realm, id)?.map(|person| person.row)),
            None => Ok(None),
        };
        let names = row.groups()?.into_iter().map(|id| group::full_name(read, realm, id));
        let groups = names.collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect();
        let mail = read.get::<Outbox>(&(realm.to_string(), row.message()?))?.map(|message| message.row);
        Ok(Self {
            groups,
            inviter: person(row.inviter()?)?,
            claimant: person(row.claimant()?)?,
            approvable_groups: None,
            mail,
            invitation,
        })
    }
}

/// Finds the invitation whose emailed link has this token. Any holder of the token may do this. Changes nothing.
///
/// # Errors
/// When storage fails.
pub fn open(read: &impl Read, realm: &RealmId, token: &TokenHash) -> Result<Option<Open>, Abort> {
    invitation::by_token(read, realm, token)?.map(|found| Open::new(read, found)).transpose()
}

/// Returns whether a caller may send invitations for any group, including invitations without a group.
///
/// # Errors
/// When storage fails, or the caller's session is no longer valid.
pub fn invites_all(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<bool, Abort> {
    access::can_admit(read, realm, &[], caller)
}

/// Lists the groups offered by the realm to which a caller may invite. A caller who may approve every registration can
/// also specify other groups.
///
/// # Errors
/// When storage fails.
pub fn invitable_groups(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<Vec<OfferedGroup>, Abort> {
    let mut kept = Vec::new();
    for group in offered_groups(read, realm)? {
        if access::can_admit(read, &realm.key, &[group.id], caller)? {
            kept.push(group);
        }
    }
    Ok(kept)
}

/// Lists the invitations that a caller may decide on: those awaiting a decision first, then the newest.
///
/// # Errors
/// When storage fails.
pub fn list(view: &View<'_>, realm: &Stored<Realms>, caller: &Caller) -> Result<Vec<Open>, Abort> {
    // Check each combination of groups only once.
    let mut known: BTreeMap<Vec<Vec<u8>>, bool> = BTreeMap::new();
    let mut all = Vec::new();
    for found in invitation::list(view, &realm.key)? {
        // Some invitations are kept after their link expires, because a registration refers to them.
        let waits = view.now().0 < found.row.link_ends_ms || !found.row.claimant.is_empty();
        let may = match known.get(&found.row.groups) {
            Some(may) => *may,
            None => access::can_admit(view, &realm.key, &found.row.groups()?, caller)?,
        };
        known.insert(found.row.groups.clone(), may);
        if waits && may {
            let approvable_groups = match found.row.claimant()? {
                Some(member) if access::can_add_invitee(view, &realm.key, &found.row, member, caller)? => {
                    Some(groups_to_join(view, &found, member)?)
                }
                _ => None,
            };
            all.push(Open { approvable_groups, ..Open::new(view, found)? });
        }
    }
    all.sort_by_key(|open: &Open| {
        let row = &open.invitation.row;
        (row.claimant.is_empty(), Reverse(row.created_ms))
    });
    Ok(all)
}
