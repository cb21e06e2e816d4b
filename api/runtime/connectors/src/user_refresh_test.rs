//! Tests of when a user is looked up again at their identity source.

use woad_identity::SourceId;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_test_realm::{ANNA, NOW_MS, vo};

use crate::testing::Fixture;
use crate::{SourceConnector, UserRefreshError, is_refresh_due, refresh_user};

#[tokio::test]
async fn refresh_is_due_after_max_age_and_finds_a_removed_user() {
    let fixture = Fixture::start().await;
    let Fixture { realm, server, services, context } = &fixture;
    let session = realm.sign_in_anna().hash();
    let load_anna = || realm.read_as_system(|reader| reader.user(ANNA)).unwrap();
    let is_due = || {
        let anna = load_anna();
        realm.memory_store.with_view(|view| is_refresh_due(services, view, &anna)).unwrap()
    };
    assert!(!is_due(), "a local user has no source");

    let (url, source) = (server.url("localhost"), SourceId::parse("uni").unwrap());
    for (max_age, is_stale) in [("1h", false), ("0s", true)] {
        realm.assign_to_oidc_source(ANNA, &[("endpoint", url.as_str()), ("max_age", max_age)]);
        assert!(is_due(), "there was no lookup with these settings");
        let connector = realm.memory_store.with_view(|view| SourceConnector::get(services, view, &vo(), &source));
        connector.unwrap().unwrap().lookups.record_sign_in(ANNA, NOW_MS);
        assert_eq!(is_due(), is_stale, "{max_age}");
    }

    server.set_response("404 Not Found", "", "");
    let result = refresh_user(services, context, &fixture.load_realm(), PresentedCredential::Session(&session)).await;
    assert!(matches!(result, Err(UserRefreshError::UserNotListed)), "{result:?}");
    assert_eq!(server.connections(), 1);
    assert!(load_anna().row.managed.unwrap().missing);
}
