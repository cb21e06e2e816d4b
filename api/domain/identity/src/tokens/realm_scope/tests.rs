use super::*;
use crate::clients::client::ClientPatch;
use crate::testing::{TestRealm, root, vo};
use crate::tokens::discovery;
use crate::tokens::token::IssueTokenError;

fn new_scope(value: &str) -> NewRealmScope {
    NewRealmScope { value: value.into(), ..NewRealmScope::default() }
}

fn add_scope(fixture: &TestRealm, new: &NewRealmScope) -> Result<RealmScopeId, RealmScopeError> {
    fixture.transact(|tx| create(tx, &vo(), new, &root()))
}

fn discovery_scopes(fixture: &TestRealm) -> String {
    let document = fixture.store.with_view(|view| {
        let realm = crate::realms::realm::get(view, &vo())?.unwrap();
        Ok(discovery::build_document(&realm.row, view.level(), &list_known(view, &vo())?))
    });
    document.unwrap()["scopes_supported"].to_string()
}

#[test]
fn path_scope_allows_subpaths() {
    let fixture = TestRealm::new();
    fixture.add_client("early", "jobs:/a", ClientPatch::default());
    let request_subpath = |client: &str| {
        fixture.prepare_token(&fixture.authenticate_with_secret(client).unwrap(), Some("jobs:/a/b"), &[], None)
    };
    assert!(
        matches!(request_subpath("early"), Err(IssueTokenError::Scope(_))),
        "compared exactly until the scope is declared to have paths"
    );
    let id = add_scope(&fixture, &NewRealmScope { path: true, ..new_scope("jobs") }).unwrap();
    assert_eq!(request_subpath("early").unwrap().scopes.to_string(), "jobs:/a/b");
    for outside in ["jobs:/ab", "jobs:/a/../b", "jobs:/", "jobs"] {
        let result =
            fixture.prepare_token(&fixture.authenticate_with_secret("early").unwrap(), Some(outside), &[], None);
        assert!(matches!(result, Err(IssueTokenError::Scope(_))), "{outside}");
    }
    fixture.transact(|tx| delete(tx, &vo(), id, &root())).unwrap();
    assert!(request_subpath("early").is_err());
}

#[test]
fn clients_get_default_scopes_and_discovery_lists_what_is_not_restricted() {
    let fixture = TestRealm::new();
    let id = add_scope(&fixture, &NewRealmScope { default: true, ..new_scope("compute.read") }).unwrap();
    add_scope(&fixture, &NewRealmScope { restricted: true, ..new_scope("beam") }).unwrap();
    add_scope(&fixture, &NewRealmScope { default: true, ..new_scope("offline_access") }).unwrap();
    let patch = ClientPatch {
        client_name: Some("a".into()),
        grant_types: Some(vec!["client_credentials".into()]),
        ..ClientPatch::default()
    };
    let created = fixture.create_client("a", patch).unwrap().client;
    assert_eq!(created.scope, "openid profile email address phone offline_access compute.read");
    assert!(discovery_scopes(&fixture).contains("compute.read") && !discovery_scopes(&fixture).contains("beam"));
    assert_eq!(add_scope(&fixture, &new_scope("compute.read")), Err(RealmScopeError::AlreadyExists(id)));
    fixture
        .transact(|tx| replace(tx, &vo(), id, &NewRealmScope { restricted: true, ..new_scope("") }, &root()))
        .unwrap();
    assert!(!discovery_scopes(&fixture).contains("compute.read"));
}

#[test]
fn reserved_and_invalid_scopes_are_rejected() {
    use InvalidRealmScopeError::{OpenIdRestricted, PathNotAllowed, Privileged, Reserved, RestrictedDefault, Value};
    let fixture = TestRealm::new();
    for (value, restricted, default, path, error) in [
        ("", false, false, false, Value),
        ("a b", false, false, false, Value),
        ("scim:read", false, false, false, Privileged),
        ("scim:all", false, false, false, Privileged),
        ("iam:admin.x", true, false, false, Privileged),
        ("ssh-keys", false, false, false, Privileged),
        ("storage.read", false, false, true, Reserved),
        ("wlcg.groups", false, false, false, Reserved),
        ("jobs:/", false, false, true, PathNotAllowed),
        ("profile", false, false, true, PathNotAllowed),
        ("openid", true, false, false, OpenIdRestricted),
        ("beam", true, true, false, RestrictedDefault),
    ] {
        let new = NewRealmScope { restricted, default, path, ..new_scope(value) };
        let result = add_scope(&fixture, &new);
        assert!(matches!(result, Err(RealmScopeError::Invalid(found)) if found == error), "{value}: {result:?}");
    }
}
