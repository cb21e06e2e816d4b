use std::sync::Arc;

use raft_store_core::health::ClusterCondition;
use woad_http::{ClusterHealthProvider, ClusterHealthSummary, NodeRole, NodeSummary};
use woad_identity::Caller;
use woad_identity::authentication::session;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::admin_role::{self, Role};
use woad_test_realm::NOW_MS;

use crate::testing::{BEN, ConsoleFixture, PageExt as _, vo};

/// Three voters, of which the last does not respond.
struct DegradedCluster;

impl ClusterHealthProvider for DegradedCluster {
    fn health_summary(&self) -> Option<ClusterHealthSummary> {
        let node = |(id, role)| NodeSummary { id, role, is_reachable: id != 3, disk: None, version: None };
        Some(ClusterHealthSummary {
            condition: ClusterCondition::Degraded,
            nodes: [(1, NodeRole::Leader), (2, NodeRole::Follower), (3, NodeRole::Follower)].map(node).into(),
            version: "0.4.0".to_owned(),
            last_backup_ms: Some(NOW_MS - 40 * 60_000),
        })
    }
}

#[tokio::test]
async fn cluster_health_is_shown_only_if_operators_allow_it() {
    let fixture = ConsoleFixture::with_services(|services| services.with_cluster(Arc::new(DegradedCluster)));
    let settings = SettingsPatch { cluster_health: Some(true), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    let hash = fixture.sign_in_user("ada").hash();
    let by_administrator = fixture.memory_store.run(|tx| {
        let live = session::validate(tx, &vo(), &hash)?.unwrap();
        realm::update(tx, &vo(), &patch, None, &Caller::session(&live, None, "r"))
    });
    assert!(by_administrator.is_err());
    let ada = fixture.browser("ada");
    assert_eq!(ada.get("/cluster").await.status, 404);
    assert!(!ada.get("/overview").await.contains_text("Cluster"));

    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    for path in ["/cluster", "/overview"] {
        let page = ada.get(path).await;
        for text in ["href=\"/cluster\"", "Degraded", "2 of 3", "Not responding", "Leader", "40 minutes ago"] {
            assert!(page.contains_text(text), "{path}: {text}: {}", page.text);
        }
    }
    fixture.run_operation(|tx| {
        admin_role::grant_permanently(tx, &vo(), Role::ClientAdministrator, BEN, &Caller::system())
    });
    for name in ["mira", "ben"] {
        assert_eq!(fixture.browser(name).get("/cluster").await.status, 403);
        assert!(!fixture.browser(name).get("/overview").await.contains_text("Degraded"));
    }
}
