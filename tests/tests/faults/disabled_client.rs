use anyhow::{Result, ensure};
use woad_tests::quick_or_full;

use crate::fixture::Fixture;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_client_is_disabled_no_replica_issues_tokens_or_reports_them_active() -> Result<()> {
    let fixture = Fixture::new().await?;
    // The clients are disabled in sequence, each through a different node.
    for number in 0..quick_or_full(6, 12) {
        let admin_node = number % 3;
        let client = fixture.cluster.create_client(admin_node, &fixture.realm, &format!("doomed-{number}")).await?;
        let token = fixture.node((admin_node + 1) % 3).https.obtain_token(&client).await?;
        let path = format!("{}/disable", fixture.realm.client_path(&client.id));
        fixture.node(admin_node).admin.post_empty(&path).await?.expect_status(200)?;

        let [first_node, second_node, third_node] = [0, 1, 2].map(|index| fixture.node(index));
        let (first_response, second_response, third_response) = tokio::join!(
            first_node.https.request_token(&client, "storage.read:/"),
            second_node.https.request_token(&client, "storage.read:/"),
            third_node.https.request_token(&client, "storage.read:/"),
        );
        for (index, response) in [first_response?, second_response?, third_response?].into_iter().enumerate() {
            let status = response.status;
            let error = response.error();
            ensure!(status == 400 && error == "invalid_grant", "node {}: {status} {}", index + 1, response.body);
        }
        for index in 0..3 {
            let response = fixture.node(index).https.introspect(&fixture.client, &token).await?;
            ensure!(response.active() == Some(false), "node {}: {}", index + 1, response.body);
        }
        let enable = format!("{}/enable", fixture.realm.client_path(&client.id));
        fixture.node((admin_node + 2) % 3).admin.post_empty(&enable).await?.expect_status(200)?;
        let new_token = fixture.node((admin_node + 1) % 3).https.obtain_token(&client).await?;
        let response = fixture.node(admin_node).https.introspect(&fixture.client, &new_token).await?;
        ensure!(
            response.active() == Some(true),
            "a token issued after enabling the client is not active: {}",
            response.body
        );
        let response = fixture.node(admin_node).https.introspect(&fixture.client, &token).await?;
        ensure!(
            response.active() == Some(false),
            "a token issued before disabling the client is active again: {}",
            response.body
        );
    }
    fixture.cluster.finish().await
}
