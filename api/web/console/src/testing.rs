//! A test realm in an in-memory store, with users, clients and signed-in browsers.

use std::ops::Deref;
use std::sync::Arc;

use axum::Router;
use prometheus::Registry;
use woad_http::{Answers, Metrics, Services, Shape, edge};
use woad_identity::user::{self, Authority};
use woad_identity::{Caller, UserId};
pub(crate) use woad_test_realm::{Answer, Browser, Page, vo};
use woad_test_realm::{TestRealm, cheap_password};
use woad_ui::error::Pages;

/// An in-memory realm and the console's router.
pub(crate) struct World {
    realm: TestRealm,
    pub(crate) router: Router,
}

impl Deref for World {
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

impl World {
    /// Creates the realm `vo` with [`ADA`], [`MIRA`] and [`BEN`].
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let services = Services::new(realm.store(), Metrics::register(&Registry::new()).unwrap());
        let services = services.with_pages(Arc::new(Pages));
        let answers = Answers::from(Shape::OAuth).with_pages(services.clone());
        let metrics = services.metrics.clone();
        let router = edge::wrap(crate::routes().into_router(services), answers, metrics);
        let world = Self { realm, router };
        world.somebody("ada", ADA);
        world.somebody("mira", MIRA);
        world.somebody("ben", BEN);
        world.decided(|tx| user::set_authority(tx, &vo(), ADA, Authority::Administrator, true, &Caller::system()));
        world
    }

    /// Creates another user who can sign in.
    pub(crate) fn somebody(&self, name: &str, id: UserId) {
        let display_name = format!("{}{}", name[..1].to_uppercase(), &name[1..]);
        self.realm.person(id, name, &display_name, Some(&cheap_password()));
    }

    /// Returns a browser in which the named user is signed in.
    pub(crate) fn browser(&self, name: &str) -> Browser<'_> {
        Browser::signed_in(&self.router, &self.realm.session_of(name))
    }
}
