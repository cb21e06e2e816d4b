//! Removes the keys of a user's sets and markers, which outlive their records.

use raft_store_core::{AbortError, StoredRecord, Tx, View};

use super::identifiers::UserIdentifiers;
use super::record::ErasedUsers;
use crate::RecordKey as _;
use crate::authentication::session::SessionsOfUser;
use crate::clients::client::registration::ClientsOfOwner;
use crate::ids::{ClientId, RealmId, UserId};
use crate::lifecycle::certificate_request::CertificateRequestsOfUser;
use crate::lifecycle::group_request::GroupRequestsOfUser;
use crate::lifecycle::registration::RequestsOfAccount;
use crate::protocols::oauth::refresh::{EXCHANGED_SHARDS, ExchangedOfUser, FamiliesOfUser};
use crate::restore::HeldDatesOfUser;
use crate::tokens::consent::ConsentsOfUser;
use crate::tokens::token::ConsentNotBefore;
use crate::users::admin_role::{RoleHolder, RolesOfHolder};
use crate::users::app_role::AssignmentsOfHolder;
use crate::users::group::{GroupsManagedBy, GroupsOfUser};
use crate::users::user::{UserNotBefore, UsersWithEmail, email_key};

/// Number of markers that one step removes.
pub(super) const MARKER_BATCH_SIZE: usize = 200;

/// Returns the next batch of markers that record the user's revoked consents.
pub(super) fn list_consent_markers(
    view: &View<'_>,
    realm: &RealmId,
    id: UserId,
) -> Result<Vec<(RealmId, UserId, ClientId)>, AbortError> {
    view.list_markers::<ConsentNotBefore>(&(realm.clone(), id), MARKER_BATCH_SIZE)
}

/// Forgets each of the user's sets, which are empty by now, and the marker that revoked their tokens: the user is gone,
/// and so are the tokens.
pub(super) fn remove_sets_and_marker(
    tx: &mut Tx<'_>,
    erased: &StoredRecord<ErasedUsers>,
    identifiers: &UserIdentifiers,
) -> Result<(), AbortError> {
    let realm = erased.realm_id();
    let user_key = (realm.clone(), identifiers.id);
    tx.forget_set::<SessionsOfUser>(&user_key)?;
    tx.forget_set::<FamiliesOfUser>(&user_key)?;
    tx.forget_set::<ConsentsOfUser>(&user_key)?;
    tx.forget_set::<GroupsOfUser>(&user_key)?;
    tx.forget_set::<GroupsManagedBy>(&user_key)?;
    tx.forget_set::<ClientsOfOwner>(&user_key)?;
    tx.forget_set::<HeldDatesOfUser>(&user_key)?;
    tx.forget_set::<RolesOfHolder>(&(realm.clone(), RoleHolder::User(identifiers.id)))?;
    tx.forget_set::<AssignmentsOfHolder>(&(realm.clone(), RoleHolder::User(identifiers.id)))?;
    tx.forget_set::<GroupRequestsOfUser>(&user_key)?;
    if raft_store_core::Read::level(tx) >= raft_store_core::ClusterLevel::RELEASE_0_4 {
        tx.forget_set::<CertificateRequestsOfUser>(&user_key)?;
    }
    tx.forget_set::<RequestsOfAccount>(&user_key)?;
    for part in 0..EXCHANGED_SHARDS {
        tx.forget_set::<ExchangedOfUser>(&(realm.clone(), identifiers.id, part))?;
    }
    if tx.marker::<UserNotBefore>(&user_key)?.is_some() {
        crate::tokens::token::record_erased_user(tx, realm, identifiers.id)?;
    }
    tx.forget_marker::<UserNotBefore>(&user_key);
    for address in erased.row.traces.iter().flat_map(|traces| &traces.emails) {
        tx.forget_set::<UsersWithEmail>(&(realm.clone(), email_key(address)))?;
    }
    Ok(())
}
