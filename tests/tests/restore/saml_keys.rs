//! Tests that a restore keeps the latest keys of a SAML service provider.

use std::fs;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use woad_tests::saml::{SamlKey, entity_descriptor};
use woad_tests::{Cluster, ClusterSetup};

use crate::operator::{self, combined_output, restore, woadctl_ok};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn keys_that_the_setting_replaced_after_the_restore_point_do_not_return() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let write = |name: &str, content: &str| {
        let path = dir.path().join(name);
        fs::write(&path, content)?;
        path.to_str().map(str::to_owned).context("the path is not UTF-8")
    };
    let path = dir.path().join("backups");
    let target = operator::create_target(&path)?;
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    let bundle = dir.path().join("bundle.json");
    fs::write(&bundle, &cluster.recovery_bundle)?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let key = SamlKey::new()?;
    let metadata = write("idp.xml", &entity_descriptor(0, &[&key], &[]))?;
    let node = cluster.node_mut(0)?;
    woadctl_ok(node, &["source", "create", &realm.id, "lab", "--preset", "saml", "--metadata-file", &metadata]).await?;
    woadctl_ok(node, &["federation", "key", "add", &realm.id, "saml-sp:lab"]).await?;
    woadctl_ok(node, &["backup", "create", "--to", target]).await?;
    let restore_point = operator::fetch_last_backup_index(node, target).await?;

    let key_file = write("key.pem", &key.combined_pem())?;
    woadctl_ok(node, &["source", "update", &realm.id, "lab", "--saml-key-file", &key_file]).await?;
    let show = ["federation", "key", "show", &realm.id, "saml-sp:lab"];
    let latest = woadctl_ok(node, &show).await?;
    ensure!(latest["keys"].as_array().map(Vec::len) == Some(1), "{latest}");
    woadctl_ok(node, &["backup", "create", "--to", target]).await?;

    node.terminate().await?;
    let restored = restore(node, target, &bundle, &["--until", &restore_point.to_string()])?;
    ensure!(restored.status.success(), "{}", combined_output(&restored));
    ensure!(combined_output(&restored).contains("identity source lab"), "{}", combined_output(&restored));
    node.start(None)?;
    node.wait_until_ready().await?;
    ensure!(woadctl_ok(node, &show).await? == latest);
    cluster.finish().await
}
