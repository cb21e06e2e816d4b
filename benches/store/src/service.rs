//! etcd's gRPC calls, served by the store.

use std::sync::Arc;

use raft_store_core::cluster::ClusterControl;
use raft_store_core::{Freshness, Store, StoreError, StoreRequest, StoreResponse, TxDecision};
use tonic::{Request, Response, Status};

use crate::pairs::{Pair, Pairs};
use crate::rpc::{
    KeyValue, PutRequest, PutResponse, RangeRequest, RangeResponse, ResponseHeader, StatusRequest, StatusResponse,
    kv_server, maintenance_server,
};

#[derive(Clone)]
pub(crate) struct KvService {
    store: Store,
    control: Arc<dyn ClusterControl>,
}

fn to_status(error: &StoreError) -> Status {
    Status::unavailable(error.to_string())
}

fn to_i64(revision: u64) -> i64 {
    i64::try_from(revision).unwrap_or(i64::MAX)
}

impl KvService {
    pub(crate) fn new(store: Store, control: Arc<dyn ClusterControl>) -> Self {
        Self { store, control }
    }

    fn header<A>(result: &StoreResponse<A>) -> ResponseHeader {
        ResponseHeader { member_id: 0, revision: to_i64(result.revision.0) }
    }
}

#[tonic::async_trait]
impl kv_server::Kv for KvService {
    async fn put(&self, request: Request<PutRequest>) -> Result<Response<PutResponse>, Status> {
        let PutRequest { key, value } = request.into_inner();
        let result = self
            .store
            .transact(&StoreRequest::new("put"), |tx| {
                // Cannot fail with `DuplicateKeyError`: the table has no unique index.
                let _ = tx.put::<Pairs>(key.clone(), Pair { value: value.clone() })?;
                Ok(TxDecision::Commit(()))
            })
            .await
            .map_err(|error| to_status(&error))?;
        Ok(Response::new(PutResponse { header: Some(Self::header(&result)) }))
    }

    async fn range(&self, request: Request<RangeRequest>) -> Result<Response<RangeResponse>, Status> {
        let RangeRequest { key, serializable } = request.into_inner();
        let freshness = if serializable { Freshness::Local } else { Freshness::Linearizable };
        let result = self.store.view(&StoreRequest::new("range"), freshness, |view| view.get::<Pairs>(&key)).await;
        let result = result.map_err(|error| to_status(&error))?;
        let header = Some(Self::header(&result));
        let kvs: Vec<KeyValue> = result
            .value
            .into_iter()
            .map(|stored| KeyValue {
                key: stored.key,
                mod_revision: to_i64(stored.revision.0),
                value: stored.row.value,
            })
            .collect();
        Ok(Response::new(RangeResponse { header, count: to_i64(kvs.len() as u64), kvs }))
    }
}

#[tonic::async_trait]
impl maintenance_server::Maintenance for KvService {
    async fn status(&self, _: Request<StatusRequest>) -> Result<Response<StatusResponse>, Status> {
        let status = self.control.status();
        // Report a leader only once there are three voters: until then the cluster is still being formed.
        let formed = status.members.iter().filter(|member| member.voter).count() == 3;
        let leader = status.leader.filter(|_| formed).map_or(0, |leader| leader.0);
        let header = Some(ResponseHeader { member_id: status.node.0, revision: to_i64(status.applied_index) });
        Ok(Response::new(StatusResponse { header, leader }))
    }
}
