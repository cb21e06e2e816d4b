use super::*;
use crate::client::ClientPatch;
use crate::discovery;
use crate::testing::{World, root, vo};
use crate::token::IssueRefused;

fn scope(value: &str) -> NewRealmScope {
    NewRealmScope { value: value.into(), ..NewRealmScope::default() }
}

fn add(world: &World, new: &NewRealmScope) -> Result<RealmScopeId, RealmScopeError> {
    world.decided(|tx| create(tx, &vo(), new, &root()))
}

fn listed(world: &World) -> String {
    let document = world.store.look(|view| {
        let realm = crate::realm::get(view, &vo())?.unwrap();
        Ok(discovery::document(&realm.row, view.level(), &known(view, &vo())?))
    });
    document.unwrap()["scopes_supported"].to_string()
}

#[test]
fn a_scope_with_paths_allows_what_lies_below() {
    let world = World::new();
    world.client("early", "jobs:/a", ClientPatch::default());
    let below = |client: &str| world.prepare(&world.login(client).unwrap(), Some("jobs:/a/b"), &[], None);
    assert!(
        matches!(below("early"), Err(IssueRefused::Scope(_))),
        "byte by byte until somebody says that it has paths"
    );
    let id = add(&world, &NewRealmScope { path: true, ..scope("jobs") }).unwrap();
    assert_eq!(below("early").unwrap().scopes.to_string(), "jobs:/a/b");
    for outside in ["jobs:/ab", "jobs:/a/../b", "jobs:/", "jobs"] {
        let refused = world.prepare(&world.login("early").unwrap(), Some(outside), &[], None);
        assert!(matches!(refused, Err(IssueRefused::Scope(_))), "{outside}");
    }
    world.decided(|tx| delete(tx, &vo(), id, &root())).unwrap();
    assert!(below("early").is_err());
}

#[test]
fn clients_get_default_scopes_and_discovery_lists_what_is_not_restricted() {
    let world = World::new();
    let id = add(&world, &NewRealmScope { default: true, ..scope("compute.read") }).unwrap();
    add(&world, &NewRealmScope { restricted: true, ..scope("beam") }).unwrap();
    add(&world, &NewRealmScope { default: true, ..scope("offline_access") }).unwrap();
    let patch = ClientPatch {
        client_name: Some("a".into()),
        grant_types: Some(vec!["client_credentials".into()]),
        ..ClientPatch::default()
    };
    let made = world.create("a", patch).unwrap().client;
    assert_eq!(made.scope, "openid profile email address phone offline_access compute.read");
    assert!(listed(&world).contains("compute.read") && !listed(&world).contains("beam"));
    assert_eq!(add(&world, &scope("compute.read")), Err(RealmScopeError::Exists(id)));
    world.decided(|tx| replace(tx, &vo(), id, &NewRealmScope { restricted: true, ..scope("") }, &root())).unwrap();
    assert!(!listed(&world).contains("compute.read"));
}

#[test]
fn what_has_a_meaning_already_stays_as_it_is() {
    use RealmScopeFault::{OpenId, Path, Power, RestrictedDefault, Taken, Value};
    let world = World::new();
    for (value, restricted, default, path, fault) in [
        ("", false, false, false, Value),
        ("a b", false, false, false, Value),
        ("scim:read", false, false, false, Power),
        ("scim:all", false, false, false, Power),
        ("iam:admin.x", true, false, false, Power),
        ("ssh-keys", false, false, false, Power),
        ("storage.read", false, false, true, Taken),
        ("wlcg.groups", false, false, false, Taken),
        ("jobs:/", false, false, true, Path),
        ("profile", false, false, true, Path),
        ("openid", true, false, false, OpenId),
        ("beam", true, true, false, RestrictedDefault),
    ] {
        let new = NewRealmScope { restricted, default, path, ..scope(value) };
        let refused = add(&world, &new);
        assert!(matches!(refused, Err(RealmScopeError::Invalid(found)) if found == fault), "{value}: {refused:?}");
    }
}
