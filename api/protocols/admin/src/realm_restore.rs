//! Handlers for the restore of a single realm. They use the store directly, because the helpers of
//! [`ClusterCall`](crate::call::ClusterCall) reject a realm that is out of service.

use axum::Json;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use raft_store_core::{AbortError, Tx, View};
use woad_admin_api::realm_restore::{
    BeginRestoreRequest, CommitRestoreRequest, RealmRestoreStatus, RenewRestoreRequest, UploadBatchRequest,
};
use woad_http::Problem;
use woad_identity::restore::single_realm::{self, RealmRestore, RealmRestoreError};
use woad_identity::transaction_step::{HandlerError, TransactionStep as _};
use woad_identity::{Caller, DomainError, RealmId, TxResult};
use zeroize::Zeroizing;

use crate::call::{AdminCall, ClusterCall, bad_request};

type StatusResult = Result<Json<RealmRestoreStatus>, Problem>;

fn to_status(realm: &RealmId, row: RealmRestore) -> RealmRestoreStatus {
    RealmRestoreStatus {
        realm: realm.to_string(),
        phase: row.phase().name().to_owned(),
        id: row.id,
        started_ms: row.started_ms,
        batches: row.batches,
        imported_batches: row.imported_batches,
        problem: row.problem,
    }
}

/// Lists the restores that were neither completed nor cancelled.
pub(crate) fn list_running(view: &View<'_>, caller: &Caller) -> Result<Vec<RealmRestoreStatus>, AbortError> {
    let restores = single_realm::list_running_restores(view, caller)?;
    Ok(restores.into_iter().map(|stored| to_status(&stored.key, stored.row)).collect())
}

fn decode_base64(field: &str, text: &str) -> Result<Zeroizing<Vec<u8>>, Problem> {
    STANDARD.decode(text).map(Zeroizing::new).map_err(|_| bad_request(format!("{field} must be in base64")))
}

async fn transact(
    call: &ClusterCall,
    operation: impl Fn(&mut Tx<'_>, &RealmId) -> TxResult<RealmRestore, RealmRestoreError> + Send + Sync,
) -> StatusResult {
    let realm = call.realm_id()?;
    let run =
        |tx: &mut Tx<'_>| -> Result<RealmRestore, HandlerError<Problem>> { Ok(operation(tx, &realm).into_result()?) };
    Ok(Json(to_status(&realm, call.services.transact(&call.request, run).await?.value)))
}

/// Handles `POST /v1/realms/{realm}/restore`.
pub(crate) async fn begin(call: AdminCall<BeginRestoreRequest>) -> StatusResult {
    let BeginRestoreRequest { id, replaces_realm } = &call.body;
    transact(&call, |tx, realm| single_realm::begin_restore(tx, realm, id, *replaces_realm, &call.caller)).await
}

/// Handles `GET /v1/realms/{realm}/restore`.
pub(crate) async fn show(call: AdminCall) -> StatusResult {
    let realm = call.realm_id()?;
    let load = |view: &View<'_>| single_realm::get_restore(view, &realm, &call.caller);
    let row = call.services.store.view(&call.request, call.freshness(), load).await?.value;
    Ok(Json(to_status(&realm, row.ok_or_else(|| DomainError::from(RealmRestoreError::NotFound))?)))
}

/// Handles `DELETE /v1/realms/{realm}/restore`.
pub(crate) async fn cancel(call: AdminCall) -> StatusResult {
    transact(&call, |tx, realm| single_realm::cancel_restore(tx, realm, call.query_param("id"), &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/restore/renew`.
pub(crate) async fn renew(call: AdminCall<RenewRestoreRequest>) -> StatusResult {
    transact(&call, |tx, realm| single_realm::renew_restore(tx, realm, &call.body.id, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/restore/batches`.
pub(crate) async fn upload(call: AdminCall<UploadBatchRequest>) -> StatusResult {
    let UploadBatchRequest { id, number, data } = &call.body;
    let batch = decode_base64("data", data)?;
    transact(&call, |tx, realm| single_realm::upload_batch(tx, realm, id, *number, &batch, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/restore/commit`.
pub(crate) async fn commit(call: AdminCall<CommitRestoreRequest>) -> StatusResult {
    let manifest = decode_base64("manifest", &call.body.manifest)?;
    transact(&call, |tx, realm| single_realm::commit_restore(tx, realm, &call.body.id, &manifest, &call.caller)).await
}

#[cfg(test)]
mod tests {
    use crate::testing::TestNode;

    const ID: &str = "00112233445566778899aabbccddeeff";

    #[tokio::test]
    async fn realm_rejects_other_commands_until_its_restore_is_cancelled() {
        let node = TestNode::with_realm().await;
        assert_eq!(node.request("GET /restore").await.problem(), (404, "no-such-restore".to_owned()));
        node.run(&format!(r#"POST /restore {{"id":"{ID}","replaces_realm":true}}"#)).await;
        for line in ["GET .", "GET /users", "DELETE .", "POST /recover", "POST /purge"] {
            assert_eq!(node.request(line).await.problem(), (409, "realm-restoring".to_owned()), "{line}");
        }
        let list = node.get("/v1/realms").await.json();
        assert_eq!(
            (&list["restoring"][0]["phase"], &list["realms"][0]),
            (&"uploading".into(), &serde_json::Value::Null)
        );
        for (path, fields) in [
            ("batches", r#""number":0,"data":"!""#),
            ("batches", r#""number":0,"data":"/w==""#),
            ("batches", r#""number":1,"data":"""#),
            ("commit", r#""manifest":"/w==""#),
        ] {
            let response = node.request(&format!(r#"POST /restore/{path} {{"id":"{ID}",{fields}}}"#)).await;
            assert_eq!(response.status, 400, "{fields}: {}", response.text);
        }
        assert_eq!(node.request("DELETE /restore?id=other").await.status, 404);
        node.run("DELETE /restore\nGET /users").await;
        let renewal = node.request(&format!(r#"POST /restore/renew {{"id":"{ID}"}}"#)).await;
        assert_eq!(renewal.problem(), (409, "restore-ended".to_owned()));
    }
}
