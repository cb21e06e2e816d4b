use anyhow::{Result, ensure};

use crate::fixture::Fixture;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn learner_that_joins_after_compaction_has_the_same_data_in_every_table() -> Result<()> {
    let mut fixture = Fixture::with_small_snapshots(1).await?;
    let acknowledged = fixture.write_until_purged(&[0, 1, 2], fixture.node(0).status_number("last_log").await?).await?;
    fixture.cluster.join(3).await?;
    fixture.cluster.assert_replicas_equal().await?;
    fixture.assert_writes_durable(&acknowledged).await?;
    let token = fixture.node(3).https.obtain_token(&fixture.client).await?;
    let response = fixture.node(0).https.introspect(&fixture.client, &token).await?;
    ensure!(response.active() == Some(true), "a token issued by the new node is not active: {}", response.body);
    fixture.cluster.finish().await
}
