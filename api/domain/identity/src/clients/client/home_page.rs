//! The organisation's own clients that users can open from their start page.

use raft_store_core::{Abort, Index, IndexId, Level, Read as _, Stored, View};

use super::kinds::GrantType;
use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::tables;

/// Number of leading bytes of a client's name that determine its sort order.
const MAX_ORDER: usize = 64;

/// Index of the clients that sign users in and have a home page, excluding dynamically registered ones.
#[derive(Clone, Copy, Debug)]
pub struct ClientsWithHomePage;

impl Index for ClientsWithHomePage {
    type Of = Clients;
    type Key = (RealmId, String);
    const ID: IndexId = tables::CLIENTS_WITH_HOME_PAGE;
    const NAME: &'static str = "clients with a home page";
    const UNIQUE: bool = false;
    const SINCE: Level = Level::PEOPLE;
    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<(RealmId, String)> {
        let opens = row.active && !row.client_uri.is_empty() && row.may_use(GrantType::AuthorizationCode);
        (opens && !row.dynamically_registered).then(|| (realm.clone(), place(row))).into_iter().collect()
    }
}

/// Returns a client's sort key. Only ASCII letters are case-folded: the folding of other letters may change with the
/// Unicode version, which would change the index.
fn place(row: &Client) -> String {
    let mut end = row.client_name.len().min(MAX_ORDER);
    while !row.client_name.is_char_boundary(end) {
        end -= 1;
    }
    row.client_name.get(..end).unwrap_or_default().to_ascii_lowercase()
}

/// Lists at most `limit` of these clients after `after`, ordered by name. Returns nothing while the index is being
/// filled after an upgrade.
pub(crate) fn with_home_page(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&ClientId>,
    limit: usize,
) -> Result<Vec<Stored<Clients>>, Abort> {
    if view.level() < ClientsWithHomePage::SINCE {
        return Ok(Vec::new());
    }
    let after = match after {
        Some(id) => super::get(view, realm, id)?.map(|last| ((realm.clone(), place(&last.row)), last.key)),
        None => None,
    };
    match view.page_index::<ClientsWithHomePage>(realm, after.as_ref().map(|(found_by, key)| (found_by, key)), limit) {
        Err(abort) if abort.is_filling() => Ok(Vec::new()),
        found => found,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::{self, ClientPatch};
    use crate::testing::{World, id, new_realm, root, vo};

    #[test]
    fn people_find_the_applications_of_their_organisation() {
        let world = World::with(&new_realm("vo"));
        let page = |name: &str, grant: GrantType| ClientPatch {
            client_name: Some(name.into()),
            scope: Some("openid".into()),
            client_uri: Some("https://a.example/".into()),
            grant_types: Some(vec![grant.name().into()]),
            redirect_uris: Some(vec!["https://a.example/cb".into()]),
            ..ClientPatch::default()
        };
        world.create("b", page("Ünal", GrantType::AuthorizationCode)).unwrap();
        world.create("a", page("sky", GrantType::AuthorizationCode)).unwrap();
        world.create("c", page("Robot", GrantType::ClientCredentials)).unwrap();
        world.create("d", page("Data", GrantType::AuthorizationCode)).unwrap();
        let found = |after: Option<&str>| {
            let after = after.map(id);
            let found = world.store.look(|view| with_home_page(view, &vo(), after.as_ref(), 10)).unwrap();
            found.iter().map(|client| client.key.1.to_string()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(found(None), "d a b");
        assert_eq!(found(Some("d")), "a b");
        world.decided(|tx| client::set_active(tx, &vo(), &id("a"), false, &root())).unwrap();
        assert_eq!(found(None), "d b");
    }
}
