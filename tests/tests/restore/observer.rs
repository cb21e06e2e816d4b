//! Requests client credentials tokens of one realm at every surviving node, and fails if one is not issued.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use http::Method;
use tokio::sync::RwLock;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{Client, HttpsEndpoint, ScimClient};

use crate::tenant::Tenant;

const REQUEST_INTERVAL: Duration = Duration::from_millis(100);
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) struct Observer {
    endpoints: Vec<HttpsEndpoint>,
    robot: Client,
    scim: ScimClient,
    /// The node that is down. Each request holds the lock, so none is in progress at a node when it is killed.
    excluded: Arc<RwLock<Option<usize>>>,
    tasks: JoinSet<Result<usize>>,
    stop: CancellationToken,
}

impl Observer {
    pub(crate) fn start(tenant: &Tenant) -> Self {
        let (excluded, stop, mut tasks) =
            (Arc::<RwLock<Option<usize>>>::default(), CancellationToken::new(), JoinSet::new());
        for (node, endpoint) in tenant.endpoints.iter().cloned().enumerate() {
            let (excluded, stop, robot) = (Arc::clone(&excluded), stop.clone(), tenant.robot.clone());
            tasks.spawn(async move {
                let mut issued = 0;
                while tokio::time::timeout(REQUEST_INTERVAL, stop.cancelled()).await.is_err() {
                    let excluded = excluded.read().await;
                    if *excluded != Some(node) {
                        endpoint.obtain_token(&robot).await.with_context(|| format!("node {node} issued no token"))?;
                        issued += 1;
                    }
                }
                Ok(issued)
            });
        }
        Self {
            endpoints: tenant.endpoints.clone(),
            robot: tenant.robot.clone(),
            scim: tenant.scim.clone(),
            excluded,
            tasks,
            stop,
        }
    }

    pub(crate) async fn exclude(&self, node: usize) {
        *self.excluded.write().await = Some(node);
    }

    pub(crate) async fn include_all(&self) {
        *self.excluded.write().await = None;
    }

    /// Returns how long it takes until every surviving node has answered an introspection and accepted a write.
    pub(crate) async fn wait_until_served(&self) -> Result<Duration> {
        let (started, excluded) = (Instant::now(), *self.excluded.read().await);
        for (_, endpoint) in self.endpoints.iter().enumerate().filter(|(node, _)| excluded != Some(*node)) {
            while let Err(error) = self.read_and_write(endpoint).await {
                ensure!(started.elapsed() < RECOVERY_TIMEOUT, "the realm is not served: {error}");
            }
        }
        Ok(started.elapsed())
    }

    async fn read_and_write(&self, endpoint: &HttpsEndpoint) -> Result<()> {
        ensure!(endpoint.introspect(&self.robot, self.scim.token()).await?.active() == Some(true), "no introspection");
        let name = format!("probe-{}", std::time::UNIX_EPOCH.elapsed()?.as_nanos());
        let body =
            serde_json::json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": name });
        self.scim.with_endpoint(endpoint).send(Method::POST, "/Groups", Some(&body)).await?.expect_status(201).map(drop)
    }

    /// Stops the requests, and returns their number if all succeeded.
    pub(crate) async fn stop(self) -> Result<usize> {
        self.stop.cancel();
        self.tasks.join_all().await.into_iter().sum()
    }
}
