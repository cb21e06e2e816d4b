//! A test fixture for this crate: a realm with a user and a client, on an in-memory store.

use std::ops::Deref;

use axum::Router;
use prometheus::Registry;
use woad_identity::opaque_token::TokenHash;
use woad_test_realm::TestRealm;
pub(crate) use woad_test_realm::{ANNA, FORM_CONTENT_TYPE, HOST_NAME, TestResponse, call, vo};

use crate::error::ErrorFormat;
use crate::metrics::Metrics;
use crate::middleware;
use crate::route::Routes;
use crate::services::Services;

pub(crate) struct Fixture {
    realm: TestRealm,
    services: Services,
}

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

impl Fixture {
    /// Creates the realm `vo` with the client `robot` and the user Anna.
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(crate::tables());
        realm.insert_robot_client();
        realm.insert_anna();
        let metrics = Metrics::register(&Registry::new()).unwrap();
        Self { services: Services::new(realm.store(), metrics), realm }
    }

    /// Returns the CSRF proof for a form that is shown to a browser with this cookie.
    pub(crate) fn csrf_proof(&self, browser: &TokenHash) -> String {
        self.memory_store
            .with_view(|view| woad_identity::authentication::csrf::issue_token(view, &vo(), browser))
            .unwrap()
    }

    pub(crate) fn router(&self, routes: Routes<Services>) -> Router {
        middleware::wrap(routes.into_router(self.services.clone()), ErrorFormat::OAuth, self.services.metrics.clone())
    }
}
