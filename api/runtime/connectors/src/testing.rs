//! Test fixture: a realm with the user Anna, and services that can reach a test server on loopback.

use std::sync::Arc;

use prometheus::Registry;
use raft_store_core::StoredRecord;
use woad_http::{Metrics, Peer, RequestContext, Services};
use woad_identity::realms::realm::{self, Realms};
use woad_outgoing::OutgoingClient;
use woad_test_realm::{TestRealm, vo};

use crate::test_server::Server;

pub(crate) struct Fixture {
    pub(crate) realm: TestRealm,
    pub(crate) server: Server,
    pub(crate) services: Services,
    pub(crate) context: RequestContext,
}

impl Fixture {
    pub(crate) async fn start() -> Self {
        let server = Server::start().await;
        let realm = TestRealm::new(woad_http::tables());
        realm.insert_anna();
        let outgoing = OutgoingClient::new(["127.0.0.0/8".parse().unwrap()], Some(server.certificate()));
        let metrics = Metrics::register(&Registry::new()).unwrap();
        let services = Services::new(realm.store(), metrics).with_outgoing(Arc::new(outgoing));
        Self { realm, server, services, context: RequestContext::new(Peer::Unknown) }
    }

    pub(crate) fn load_realm(&self) -> StoredRecord<Realms> {
        self.realm.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap()
    }
}
