//! Handlers for the settings and the status of the audit archive.

use axum::Json;
use http::StatusCode;
use raft_store_core::AuditChain;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::audit::SetArchivingRequest;
use woad_http::Problem;
use woad_identity::cluster_settings;
use woad_identity::events::audit::archive::{self, AuditChainStatus};

use crate::audit::load_realm_chain;
use crate::call::{AdminCall, bad_request};

/// The status of all audit chains.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListAuditChainsResponse {
    /// The cluster's chain, followed by those of the realms.
    chains: Vec<AuditChainStatus>,
}

/// Handles `GET /v1/cluster/audit/chains`.
pub(crate) async fn list_chains(call: AdminCall) -> Result<Json<ListAuditChainsResponse>, Problem> {
    let cluster = call.node()?.control.status().cluster_id;
    let chains = call.read(|view| Ok(archive::list_chains(view, &cluster, &call.caller)?)).await?;
    Ok(Json(ListAuditChainsResponse { chains }))
}

/// Handles `PUT /v1/realms/{realm}/audit/archiving`.
pub(crate) async fn set_realm_archiving(
    call: AdminCall<SetArchivingRequest>,
) -> Result<Json<SetArchivingRequest>, Problem> {
    set_archiving(&call, &load_realm_chain(&call).await?).await
}

/// Handles `PUT /v1/cluster/audit/archiving`.
pub(crate) async fn set_cluster_archiving(
    call: AdminCall<SetArchivingRequest>,
) -> Result<Json<SetArchivingRequest>, Problem> {
    set_archiving(&call, &AuditChain::Cluster).await
}

async fn set_archiving(
    call: &AdminCall<SetArchivingRequest>,
    chain: &AuditChain,
) -> Result<Json<SetArchivingRequest>, Problem> {
    let after_seconds = call.body.after_seconds;
    if after_seconds == Some(0) {
        return Err(bad_request("after_seconds must be at least one second"));
    }
    let result = call.transact(|tx| {
        if after_seconds.is_some() && cluster_settings::load_current(tx)?.backup.is_none() {
            let detail = "The archive is kept at the backup target: set one first, with \
                          `woadctl settings update backup.to=TARGET`";
            return Err(Problem::new(StatusCode::CONFLICT, detail).with_kind("no-backup-target").into());
        }
        archive::set_age(tx, chain, after_seconds, &call.caller)?;
        Ok(())
    });
    result.await?;
    Ok(Json(call.body))
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use woad_identity::Caller;
    use woad_identity::cluster_settings::{self, BackupSchedule, ClusterSettings};

    use crate::testing::TestNode;

    #[tokio::test]
    async fn archiving_needs_a_backup_target_and_is_listed_with_the_chains() {
        let node = TestNode::with_realm().await;
        let turn_on = r#"PUT /audit/archiving {"after_seconds":60}"#;
        assert_eq!(node.request(turn_on).await.problem(), (409, "no-backup-target".to_owned()));
        let set_target = |settings: &mut ClusterSettings| {
            settings.backup = Some(BackupSchedule { to: "/srv/backup".to_owned(), ..BackupSchedule::with_defaults() });
        };
        node.store.run(|tx| cluster_settings::update(tx, set_target, None, &Caller::system())).unwrap().unwrap();
        assert_eq!(node.request(r#"PUT /audit/archiving {"after_seconds":0}"#).await.status, 400);
        for (line, expected) in [(turn_on, json!(60)), (r#"PUT /audit/archiving {"after_seconds":null}"#, json!(null))]
        {
            node.run(line).await;
            let chains = node.get("/v1/cluster/audit/chains").await.json()["chains"].take();
            assert_eq!((&chains[1]["chain"], &chains[1]["after_seconds"]), (&json!("vo"), &expected));
            assert!(chains[0]["after_seconds"].is_null());
        }
        let events = node.request("GET /audit/search?event=audit.archive").await.json();
        assert_eq!(events["events"].as_array().unwrap().len(), 2);
        assert!(node.get("/v1/cluster").await.json().get("audit_chains").is_none());
    }
}
