//! Handlers that delete, recover and purge realms. They use the store directly, because the helpers of
//! [`ClusterCall`](crate::call::ClusterCall) reject a deleted realm.

use axum::Json;
use raft_store_core::{Freshness, StoreResponse, StoredRecord, Tx};
use woad_admin_api::realm::KEEP_FOR_SECONDS;
use woad_http::Problem;
use woad_identity::realms::realm::{self, DEFAULT_KEEP_SECONDS, RealmDeletionError, Realms};
use woad_identity::transaction_step::{HandlerError, TransactionStep as _};
use woad_identity::{RealmId, TxResult};

use crate::call::AdminCall;
use crate::realms::{DeletedRealmView, RealmView, load_view};

async fn transact(
    call: &AdminCall,
    operation: impl Fn(&mut Tx<'_>, &RealmId) -> TxResult<StoredRecord<Realms>, RealmDeletionError> + Send + Sync,
) -> Result<StoreResponse<StoredRecord<Realms>>, Problem> {
    let id = call.realm_id()?;
    let run = |tx: &mut Tx<'_>| -> Result<StoredRecord<Realms>, HandlerError<Problem>> {
        Ok(operation(tx, &id).into_result()?)
    };
    call.services.transact(&call.request, run).await
}

/// Handles `DELETE /v1/realms/{realm}`.
pub(crate) async fn delete(call: AdminCall) -> Result<Json<DeletedRealmView>, Problem> {
    let keep_seconds = call.number_query_param(KEEP_FOR_SECONDS, DEFAULT_KEEP_SECONDS)?;
    let deleted = transact(&call, |tx, id| realm::delete(tx, id, keep_seconds, &call.caller)).await?;
    Ok(Json(deleted.value.into()))
}

/// Handles `POST /v1/realms/{realm}/recover`.
pub(crate) async fn recover(call: AdminCall) -> Result<Json<RealmView>, Problem> {
    let recovered = transact(&call, |tx, id| realm::recover(tx, id, &call.caller)).await?;
    load_view(&call, &recovered.value.key, Freshness::AtLeast(recovered.revision)).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/purge`.
pub(crate) async fn purge(call: AdminCall) -> Result<Json<DeletedRealmView>, Problem> {
    let purging = transact(&call, |tx, id| realm::begin_purge(tx, id, &call.caller)).await?;
    Ok(Json(purging.value.into()))
}

#[cfg(test)]
mod tests {
    use raft_store_core::ClusterLevel;
    use serde_json::json;

    use crate::testing::TestNode;

    #[tokio::test]
    async fn deleted_realm_rejects_every_command_until_it_is_recovered() {
        let node = TestNode::with_realm().await;
        assert_eq!(node.request("POST /purge").await.problem(), (409, "realm-not-deleted".to_owned()));
        assert_eq!(node.request("DELETE ?keep_for_seconds=0").await.status, 400);
        let deleted = node.request("DELETE ?keep_for_seconds=60").await.json();
        assert_eq!(deleted["purge_ms"].as_u64(), deleted["deleted_ms"].as_u64().map(|ms| ms + 60_000));
        assert_eq!(node.get("/v1/realms").await.json(), json!({ "realms": [], "deleted": [deleted] }));
        for line in ["GET .", "GET /clients", "GET /audit", "GET /users", r#"PATCH . {"display_name":"x"}"#, "DELETE ."]
        {
            let response = node.request(line).await;
            assert_eq!(response.problem(), (409, "realm-deleted".to_owned()), "{line}");
            assert!(response.text.contains("woadctl realm recover vo"), "{line}: {}", response.text);
        }
        for body in [r#"{"id":"vo","issuer":"https://b.example"}"#, r#"{"id":"b","issuer":"https://iam.example.org/"}"#]
        {
            let response = node.post("/v1/realms", body).await;
            assert!(response.status == 409 && response.text.contains("deleted realm vo"), "{}", response.text);
        }
        node.run("POST /recover\nGET /clients\nDELETE .\nPOST /purge\nPOST /purge").await;
        assert!(node.request("POST /recover").await.text.contains("its purge has begun"));
    }

    #[tokio::test]
    async fn deletion_needs_a_finalised_upgrade() {
        let node = TestNode::with_realm().await;
        node.store.set_level(ClusterLevel::RELEASE_0_3);
        assert_eq!(node.request("DELETE .").await.problem(), (409, "upgrade-not-finalised".to_owned()));
    }
}
