//! Removes the keys of a user's sets and markers, which outlive their records.

use raft_store_core::{Abort, Stored, Tx, View};

use super::names::Names;
use super::record::ErasedPeople;
use crate::app_role::AssignmentsOfHolder;
use crate::client::registration::ClientsOfOwner;
use crate::consent::ConsentsOfUser;
use crate::group::{GroupsManagedBy, GroupsOfUser};
use crate::group_request::GroupRequestsOfPerson;
use crate::ids::{ClientId, RealmId, UserId};
use crate::refresh::{ExchangedOfUser, FamiliesOfUser, PARTS};
use crate::registration::RequestsOfAccount;
use crate::restore::HeldDatesOfUser;
use crate::role::{Holder, RolesOfHolder};
use crate::session::SessionsOfUser;
use crate::token::ConsentNotBefore;
use crate::user::{UserNotBefore, UsersWithEmail, email_key};

/// Number of markers that one step removes.
pub(super) const MARKERS_AT_ONCE: usize = 200;

/// Returns the next batch of markers that record the user's revoked consents.
pub(super) fn markers(view: &View<'_>, realm: &RealmId, id: UserId) -> Result<Vec<(RealmId, UserId, ClientId)>, Abort> {
    view.markers::<ConsentNotBefore>(&(realm.clone(), id), MARKERS_AT_ONCE)
}

/// Forgets each of the user's sets, which are empty by now, and the marker that revoked their tokens: the user is gone,
/// and so are the tokens.
pub(super) fn forget(tx: &mut Tx<'_>, erased: &Stored<ErasedPeople>, names: &Names) -> Result<(), Abort> {
    let realm = &erased.key.0;
    let of = (realm.clone(), names.id);
    tx.forget_set::<SessionsOfUser>(&of)?;
    tx.forget_set::<FamiliesOfUser>(&of)?;
    tx.forget_set::<ConsentsOfUser>(&of)?;
    tx.forget_set::<GroupsOfUser>(&of)?;
    tx.forget_set::<GroupsManagedBy>(&of)?;
    tx.forget_set::<ClientsOfOwner>(&of)?;
    tx.forget_set::<HeldDatesOfUser>(&of)?;
    tx.forget_set::<RolesOfHolder>(&(realm.clone(), Holder::Person(names.id)))?;
    tx.forget_set::<AssignmentsOfHolder>(&(realm.clone(), Holder::Person(names.id)))?;
    tx.forget_set::<GroupRequestsOfPerson>(&of)?;
    tx.forget_set::<RequestsOfAccount>(&of)?;
    for part in 0..PARTS {
        tx.forget_set::<ExchangedOfUser>(&(realm.clone(), names.id, part))?;
    }
    if raft_store_core::Read::marker::<UserNotBefore>(tx, &of)?.is_some() {
        crate::token::keep_erased(tx, realm, names.id)?;
    }
    tx.forget_marker::<UserNotBefore>(&of);
    for address in erased.row.traces.iter().flat_map(|traces| &traces.addresses) {
        tx.forget_set::<UsersWithEmail>(&(realm.clone(), email_key(address)))?;
    }
    Ok(())
}
