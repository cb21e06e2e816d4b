//! The tables that have an [index of mentions](crate::mentions), and the search for a user in them.
//!
//! Only tables that grow with the realm are indexed. The others hold short-lived records, and are scanned.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, IndexId, Key as _, Row as _, TableId, View, backfill};

use super::identifiers::UserIdentifiers;
use crate::clients::client::Clients;
use crate::clients::client::registration::Registrations;
use crate::events::subscription::ProvisionedUsers;
use crate::ids::{RealmId, UserId};
use crate::lifecycle::registration::RegistrationRequests;
use crate::mentions::{MentionIndex, MentioningTable, Mentions, UNINDEXED, hash, is_ascii_text};
use crate::tables;
use crate::users::access_review::ReviewItems;
use crate::users::admin_role::RoleHolder;
use crate::users::user::Users;

impl MentioningTable for Users {
    const MENTION_INDEX: IndexId = tables::MENTIONS_IN_USERS;
    const MAX_MENTIONS: usize = 6;

    fn add_mentions<'a>((realm, _): &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId {
        mentions.add_row(&row.encode_fields());
        // An erasure does not search for an address that another user also has.
        for email in &row.emails {
            mentions.remove_text(&email.value);
        }
        realm
    }
}

impl MentioningTable for Clients {
    const MENTION_INDEX: IndexId = tables::MENTIONS_IN_CLIENTS;
    const MAX_MENTIONS: usize = 3;

    fn add_mentions<'a>((realm, id): &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId {
        mentions.add_row(&row.encode_fields());
        // A client's ID is often a UUID, but never that of a user.
        if UserId::parse(id.as_str()).is_err() {
            mentions.add_ids_in(id.as_str().as_bytes());
        }
        realm
    }
}

impl MentioningTable for Registrations {
    const MENTION_INDEX: IndexId = tables::MENTIONS_IN_REGISTRATIONS;
    const MAX_MENTIONS: usize = 3;

    fn add_mentions<'a>((realm, _): &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId {
        mentions.add_row(&row.encode_fields());
        realm
    }
}

impl MentioningTable for RegistrationRequests {
    const MENTION_INDEX: IndexId = tables::MENTIONS_IN_REGISTRATION_REQUESTS;
    const MAX_MENTIONS: usize = 6;

    fn add_mentions<'a>((realm, _): &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId {
        mentions.add_row(&row.encode_fields());
        realm
    }
}

impl MentioningTable for ReviewItems {
    const MENTION_INDEX: IndexId = tables::MENTIONS_IN_REVIEW_ITEMS;
    const MAX_MENTIONS: usize = 2;

    fn add_mentions<'a>((realm, _, holder, _): &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId {
        if let RoleHolder::User(user) = holder {
            mentions.add_id(*user);
        }
        mentions.add_value(&row.decided_by);
        realm
    }
}

impl MentioningTable for ProvisionedUsers {
    const MENTION_INDEX: IndexId = tables::MENTIONS_IN_PROVISIONED_USERS;
    const MAX_MENTIONS: usize = 3;

    fn add_mentions<'a>((realm, _, user): &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId {
        mentions.add_id(*user);
        // The other fields hold the target's own IDs.
        for rejection in row.groups.values().map(|membership| &membership.rejection).chain([&row.rejection]) {
            mentions.add_ids_in(rejection.as_bytes());
            mentions.add_value(rejection.as_bytes());
        }
        realm
    }
}

/// Returns the encoded keys of a table's records that may mention a user, or `None` if the table must be scanned.
pub(super) fn find_candidates(
    view: &View<'_>,
    realm: &RealmId,
    table: TableId,
    identifiers: &UserIdentifiers,
) -> Result<Option<BTreeSet<Vec<u8>>>, AbortError> {
    let look_up = match table {
        tables::USERS => look_up::<Users>,
        tables::CLIENTS => look_up::<Clients>,
        tables::REGISTRATIONS => look_up::<Registrations>,
        tables::REGISTRATION_REQUESTS => look_up::<RegistrationRequests>,
        tables::REVIEW_ITEMS => look_up::<ReviewItems>,
        tables::PROVISIONED_USERS => look_up::<ProvisionedUsers>,
        // Each record is about only the user in its key.
        tables::SESSION_CLIENTS => return Ok(Some(BTreeSet::from([(realm.clone(), identifiers.id).to_bytes()]))),
        _ => return Ok(None),
    };
    look_up(view, realm, identifiers)
}

fn look_up<T: MentioningTable>(
    view: &View<'_>,
    realm: &RealmId,
    identifiers: &UserIdentifiers,
) -> Result<Option<BTreeSet<Vec<u8>>>, AbortError> {
    if !backfill::is_readable::<MentionIndex<T>>(view)? || is_ascii_text(&identifiers.id.0) {
        return Ok(None);
    }
    let id = identifiers.id.to_string();
    let mut keys = BTreeSet::new();
    for mention in identifiers.texts().chain([id.as_bytes()]).map(hash).chain([UNINDEXED]) {
        let found = view.list_index_keys::<MentionIndex<T>>(&(realm.clone(), mention), usize::MAX)?;
        keys.extend(found.iter().map(raft_store_core::Key::to_bytes));
    }
    Ok(Some(keys))
}
