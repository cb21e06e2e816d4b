//! A test realm in an in-memory store, with users, clients and signed-in browsers.

use std::ops::Deref;
use std::sync::Arc;

use axum::Router;
use prometheus::Registry;
use woad_http::{ErrorFormat, Metrics, RejectionResponder, Services, middleware};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, UserId};
pub(crate) use woad_test_realm::{Browser, PageExt, TestResponse, vo};
use woad_test_realm::{TestRealm, cheap_password_hash};
use woad_ui::error::DefaultPageRenderer;

/// An in-memory realm and the console's router.
pub(crate) struct ConsoleFixture {
    realm: TestRealm,
    pub(crate) router: Router,
}

impl Deref for ConsoleFixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

/// `ada`, an administrator.
pub(crate) const ADA: UserId = UserId([0xad; 16]);
/// `mira`, who has no role.
pub(crate) const MIRA: UserId = UserId([0x31; 16]);
/// `ben`, who has no role.
pub(crate) const BEN: UserId = UserId([0xbe; 16]);

impl ConsoleFixture {
    /// Creates the realm `vo` with [`ADA`], [`MIRA`] and [`BEN`].
    pub(crate) fn new() -> Self {
        Self::with_services(|services| services)
    }

    /// Like [`Self::new`], with modified services.
    pub(crate) fn with_services(configure: impl FnOnce(Services) -> Services) -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let services = Services::new(realm.store(), Metrics::register(&Registry::new()).unwrap());
        let services = configure(services).with_page_renderer(Arc::new(DefaultPageRenderer));
        let responses = RejectionResponder::from(ErrorFormat::OAuth).with_error_pages(services.clone());
        let metrics = services.metrics.clone();
        let router = middleware::wrap(crate::routes().into_router(services), responses, metrics);
        let fixture = Self { realm, router };
        fixture.create_user("ada", ADA);
        fixture.create_user("mira", MIRA);
        fixture.create_user("ben", BEN);
        fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ADA, Authority::Administrator, &Caller::system()));
        fixture
    }

    /// Creates another user who can sign in.
    pub(crate) fn create_user(&self, name: &str, id: UserId) {
        let display_name = format!("{}{}", name[..1].to_uppercase(), &name[1..]);
        self.realm.insert_user(id, name, &display_name, Some(&cheap_password_hash()));
    }

    /// Returns a browser in which the named user is signed in.
    pub(crate) fn browser(&self, name: &str) -> Browser<'_> {
        Browser::signed_in(&self.router, &self.realm.sign_in_user(name))
    }
}
