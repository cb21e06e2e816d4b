//! Finds the registered clients of one realm that have expired from disuse.

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read as _, View, backfill};

use super::record::{ClientRegistration, Registrations, RegistrationsByExpiry, are_tables_available};
use crate::ids::{ClientId, RealmId};
use crate::tables;

/// The number of registrations that are read together from the index of all realms.
const PAGE_SIZE: usize = 16;

/// Index of each realm's registrations that expire, earliest first.
#[derive(Clone, Copy, Debug)]
pub struct RegistrationsByRealmExpiry;

impl Index for RegistrationsByRealmExpiry {
    type Table = Registrations;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::REGISTRATIONS_BY_REALM_EXPIRY;
    const NAME: &'static str = "client registrations by realm and expiry";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((realm, _): &(RealmId, ClientId), row: &ClientRegistration) -> Vec<(RealmId, u64)> {
        (row.expires_at_ms != 0).then(|| (realm.clone(), row.expires_at_ms)).into_iter().collect()
    }
}

/// Lists at most `limit` of a realm's clients that have expired from disuse, earliest first, for
/// [`expire`](super::expire).
///
/// # Errors
/// When storage fails.
pub fn list_expired(view: &View<'_>, realm: &RealmId, limit: usize) -> Result<Vec<(RealmId, ClientId)>, AbortError> {
    if !backfill::is_readable::<RegistrationsByRealmExpiry>(view)? {
        return list_from_shared_index(view, realm, limit);
    }
    let mut expired = Vec::new();
    for key in view.list_index_keys::<RegistrationsByRealmExpiry>(realm, limit)? {
        if view.get::<Registrations>(&key)?.is_none_or(|stored| stored.row.expires_at_ms > view.now().0) {
            break;
        }
        expired.push(key);
    }
    Ok(expired)
}

/// Lists the expired clients while the realm's own index is unavailable. It passes over those of other realms.
fn list_from_shared_index(
    view: &View<'_>,
    realm: &RealmId,
    limit: usize,
) -> Result<Vec<(RealmId, ClientId)>, AbortError> {
    let mut expired = Vec::new();
    let mut cursor: Option<(u64, (RealmId, ClientId))> = None;
    let mut has_more = are_tables_available(view);
    while has_more && expired.len() < limit {
        let after = cursor.as_ref().map(|(expires_ms, key)| (expires_ms, key));
        let mut page = view.page_index::<RegistrationsByExpiry>(&(), after, PAGE_SIZE)?;
        page.retain(|stored| stored.row.expires_at_ms <= view.now().0);
        has_more = page.len() == PAGE_SIZE;
        cursor = page.last().map(|last| (last.row.expires_at_ms, last.key.clone()));
        expired.extend(page.into_iter().map(|stored| stored.key).filter(|key| key.0 == *realm));
    }
    expired.truncate(limit);
    Ok(expired)
}

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;

    use super::*;
    use crate::testing::{START, TestRealm, id, vo};

    #[test]
    fn backlog_of_another_realm_hides_nothing_and_costs_nothing() {
        let measure = |backlog: u8, level: ClusterLevel| {
            let fixture = TestRealm::new();
            fixture.store.set_level(level);
            let register = |realm: RealmId, client: ClientId, expires_at_ms: u64| {
                let key = (realm, client);
                let row = ClientRegistration { registered_by: Vec::new(), expires_at_ms };
                let put =
                    fixture.store.run(|tx| tx.put::<Registrations>(key.clone(), row.clone()).map(TxDecision::Commit));
                put.unwrap().unwrap();
            };
            for number in 0..backlog {
                register(RealmId::parse("other").unwrap(), ClientId::from_random([number; 16]), 1);
            }
            register(vo(), id("expired"), START.0);
            register(vo(), id("valid"), START.0 + 1);
            let before = fixture.store.pairs_read();
            assert_eq!(fixture.store.with_view(|view| list_expired(view, &vo(), 10)).unwrap(), [(vo(), id("expired"))]);
            fixture.store.pairs_read() - before
        };
        assert_eq!(measure(1, ClusterLevel::RELEASE_0_4), measure(40, ClusterLevel::RELEASE_0_4));
        measure(40, ClusterLevel::RELEASE_0_3);
    }
}
