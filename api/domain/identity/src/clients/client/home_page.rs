//! The organisation's own clients that users can open from their start page.

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read as _, StoredRecord, View};

use super::field_enums::GrantType;
use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::tables;

/// Number of leading bytes of a client's name that determine its sort order.
const MAX_SORT_KEY_BYTES: usize = 64;

/// Index of the clients that sign users in and have a home page, excluding dynamically registered ones.
#[derive(Clone, Copy, Debug)]
pub struct ClientsWithHomePage;

impl Index for ClientsWithHomePage {
    type Table = Clients;
    type Key = (RealmId, String);
    const ID: IndexId = tables::CLIENTS_WITH_HOME_PAGE;
    const NAME: &'static str = "clients with a home page";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<(RealmId, String)> {
        let can_be_opened = row.active && !row.client_uri.is_empty() && row.allows_grant(GrantType::AuthorizationCode);
        (can_be_opened && !row.dynamically_registered).then(|| (realm.clone(), sort_key(row))).into_iter().collect()
    }
}

/// Returns a client's sort key. Only ASCII letters are case-folded: the folding of other letters may change with the
/// Unicode version, which would change the index.
fn sort_key(row: &Client) -> String {
    let mut end = row.client_name.len().min(MAX_SORT_KEY_BYTES);
    while !row.client_name.is_char_boundary(end) {
        end -= 1;
    }
    row.client_name.get(..end).unwrap_or_default().to_ascii_lowercase()
}

/// Lists at most `limit` of these clients after `after`, ordered by name. Returns nothing while the index is being
/// filled after an upgrade.
pub(crate) fn list_with_home_page(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&ClientId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
    if view.level() < ClientsWithHomePage::SINCE {
        return Ok(Vec::new());
    }
    let after = match after {
        Some(id) => super::get(view, realm, id)?.map(|last| ((realm.clone(), sort_key(&last.row)), last.key)),
        None => None,
    };
    match view.page_index::<ClientsWithHomePage>(realm, after.as_ref().map(|(index_key, key)| (index_key, key)), limit)
    {
        Err(abort) if abort.is_backfilling() => Ok(Vec::new()),
        found => found,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::RecordKey as _;
    use crate::clients::client::{self, ClientPatch};
    use crate::testing::{TestRealm, id, new_realm, root, vo};

    #[test]
    fn the_organisations_clients_with_a_home_page_are_listed() {
        let fixture = TestRealm::from_realm(&new_realm("vo"));
        let client_patch = |name: &str, grant: GrantType| ClientPatch {
            client_name: Some(name.into()),
            scope: Some("openid".into()),
            client_uri: Some("https://a.example/".into()),
            grant_types: Some(vec![grant.name().into()]),
            redirect_uris: Some(vec!["https://a.example/cb".into()]),
            ..ClientPatch::default()
        };
        fixture.create_client("b", client_patch("Ünal", GrantType::AuthorizationCode)).unwrap();
        fixture.create_client("a", client_patch("sky", GrantType::AuthorizationCode)).unwrap();
        fixture.create_client("c", client_patch("Robot", GrantType::ClientCredentials)).unwrap();
        fixture.create_client("d", client_patch("Data", GrantType::AuthorizationCode)).unwrap();
        let list_after = |after: Option<&str>| {
            let after = after.map(id);
            let clients = fixture.store.with_view(|view| list_with_home_page(view, &vo(), after.as_ref(), 10)).unwrap();
            clients.iter().map(|client| client.client_id().to_string()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(list_after(None), "d a b");
        assert_eq!(list_after(Some("d")), "a b");
        fixture.transact(|tx| client::set_active(tx, &vo(), &id("a"), false, &root())).unwrap();
        assert_eq!(list_after(None), "d b");
    }
}
