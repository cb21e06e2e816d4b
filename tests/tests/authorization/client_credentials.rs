//! Tests of secret rotation, workload issuers and the FAPI switch, through `woadctl` and configuration files.

use anyhow::{Result, ensure};
use woad_tests::Client;

use crate::fixture::Fixture;

/// Returns the status with which each node responds to a token request of the client `job`.
async fn statuses(realm: &Fixture, secret: &str) -> Result<Vec<u16>> {
    let client = Client { id: "job".to_owned(), secret: secret.trim().to_owned() };
    let mut statuses = Vec::new();
    for node in &realm.cluster.nodes {
        statuses.push(node.https.request_token(&client, "openid").await?.status);
    }
    Ok(statuses)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_rejects_the_old_secret_when_the_overlap_is_ended() -> Result<()> {
    let realm = Fixture::new(3).await?;
    realm.woadctl("client create main --id job --name Job --scope openid")?;
    let old = realm.woadctl("client rotate-secret main job --yes")?;
    realm.assert_woadctl_fails("client rotate-secret main job --keep-old 91d --yes", "90 days")?;
    let new = realm.woadctl("client rotate-secret main job --keep-old 7d --yes")?;
    assert_eq!([statuses(&realm, &old).await?, statuses(&realm, &new).await?], [[200; 3], [200; 3]]);
    ensure!(realm.woadctl("client show main job")?.contains("old secret expires"));

    realm.woadctl("client revoke-old-secret main job --yes")?;
    assert_eq!([statuses(&realm, &old).await?, statuses(&realm, &new).await?], [[401; 3], [200; 3]]);

    let third = realm.woadctl("client rotate-secret main job --keep-old 7d --yes")?;
    realm.woadctl("client rotate-secret main job --yes")?;
    assert_eq!([statuses(&realm, &new).await?, statuses(&realm, &third).await?], [[401; 3], [401; 3]]);
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn file_configures_an_overlap_a_workload_and_fapi() -> Result<()> {
    const FILE: &str = "
workload_issuers: {ci: {issuer: 'https://ci.example.org'}}
clients:
  job: {client_name: Job, grant_types: [client_credentials], scope: openid, secret: {file: secret}, keep_old_secret: 7d}
  deploy: {client_name: Deploy, grant_types: [client_credentials], workload_issuer: ci, workload_claims: [project_id=7]}
  bank:
    client_name: Bank
    grant_types: [client_credentials]
    token_endpoint_auth_method: private_key_jwt
    jwks_uri: https://bank.example.org/keys
    fapi2: true
";
    let realm = Fixture::new(1).await?;
    let secrets = ["a".repeat(32), "b".repeat(32)];
    for secret in &secrets {
        realm.write_file("secret", secret)?;
        realm.apply_config(FILE)?;
    }
    for secret in &secrets {
        assert_eq!(statuses(&realm, secret).await?, [200]);
    }
    realm.assert_woadctl_fails("workload-issuer delete main ci --yes", "deploy")?;
    realm.woadctl("client update main deploy --auth-method client_secret_basic")?;
    realm.woadctl("workload-issuer delete main ci --yes")?;
    realm.cluster.finish().await
}
