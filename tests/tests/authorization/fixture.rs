//! The test fixture: a realm with the client `todo`, on nodes that may call servers on loopback.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Client, Cluster, ClusterSetup, HttpResponse, LoadBalancer, Realm, TestCa, TestUser, find_program, tools,
};

pub(crate) const TIMEOUT: Duration = Duration::from_secs(90);

pub(crate) fn decode_claims(token: &str) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).context("no JWT")?)?)?)
}

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    /// The load balancer at the issuer's address, which forwards to the last node.
    pub(crate) load_balancer: LoadBalancer,
    pub(crate) realm: Realm,
    pub(crate) todo_client: Client,
    /// The CA of the servers that the nodes call.
    pub(crate) external_ca: TestCa,
    pub(crate) dir: TempDir,
    /// The index of the node that receives admin requests.
    pub(crate) admin_node: usize,
}

impl Fixture {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        Self::with_config(nodes, "").await
    }

    /// Starts a cluster with `config` added to each node's configuration.
    pub(crate) async fn with_config(nodes: usize, config: &str) -> Result<Self> {
        Self::start(nodes, config, "").await
    }

    /// Starts a cluster whose nodes also trust the CAs in `more_cas` when they call other servers.
    pub(crate) async fn start(nodes: usize, config: &str, more_cas: &str) -> Result<Self> {
        let dir = TempDir::new()?;
        let external_ca = TestCa::with_name("Other servers")?;
        let file = dir.path().join("others.pem");
        let sections = format!("{}{config}", external_ca.outgoing_section(&file)?);
        std::fs::write(&file, [external_ca.pem(), more_cas].concat())?;
        let cluster = Cluster::start_with_config(ClusterSetup { nodes, ..ClusterSetup::default() }, &sections).await?;
        let load_balancer = LoadBalancer::start(vec![cluster.nodes[nodes - 1].https_address]).await?;
        let realm = cluster.create_realm_behind(&load_balancer, 0, json!({})).await?;
        let todo_client = cluster.create_client(0, &realm, "todo").await?;
        Ok(Self { cluster, load_balancer, realm, todo_client, external_ca, dir, admin_node: 0 })
    }

    /// Sends a request to the operations socket. `path` is relative to the realm.
    pub(crate) async fn admin_request(&self, method: &str, path: &str, body: &Value) -> Result<HttpResponse> {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let admin = &self.cluster.nodes[self.admin_node].admin;
        admin.send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await
    }

    pub(crate) fn woadctl(&self, args: &str) -> Result<String> {
        self.woadctl_with(args, &[])
    }

    /// Runs `woadctl` with further arguments, which may contain spaces.
    pub(crate) fn woadctl_with(&self, args: &str, more: &[&str]) -> Result<String> {
        let socket = self.cluster.nodes[self.admin_node].data_dir().join("woad.sock");
        let socket = socket.to_string_lossy();
        let args: Vec<&str> =
            ["--socket", &socket].into_iter().chain(args.split(' ')).chain(more.iter().copied()).collect();
        tools::run(&find_program("woadctl")?.to_string_lossy(), &args)
    }

    /// Runs `woadctl`, and checks that it fails with a message that contains `expected`.
    pub(crate) fn assert_woadctl_fails(&self, args: &str, expected: &str) -> Result<()> {
        let result = self.woadctl(args).map_err(|error| format!("{error:#}"));
        anyhow::ensure!(result.as_ref().is_err_and(|message| message.contains(expected)), "{args}: {result:?}");
        Ok(())
    }

    /// Applies a configuration file, and checks that neither it nor an export would then change anything.
    pub(crate) fn apply_config(&self, text: &str) -> Result<()> {
        let file = self.write_file("realm.yaml", text)?;
        self.woadctl(&format!("config apply main --delete --file {}", file.display()))?;
        for file in [file, self.write_file("export.yaml", &self.woadctl("config export main")?)?] {
            let plan = self.woadctl(&format!("config plan main --file {}", file.display()))?;
            anyhow::ensure!(plan.contains("nothing to change"), "{plan}");
        }
        Ok(())
    }

    pub(crate) async fn create_user(&self, name: &str) -> Result<TestUser> {
        TestUser::create(&self.cluster.nodes[self.admin_node].admin, &self.realm, name).await
    }

    /// Creates a user without a password in these groups, and returns their ID.
    pub(crate) async fn create_member(&self, name: &str, groups: &[&str]) -> Result<String> {
        let body = json!({ "user_name": name, "display_name": name, "active": true });
        let user = self.admin_request("POST", "/users", &body).await?.expect_status(201)?.json()?;
        for group in groups {
            self.admin_request("PUT", &format!("/groups/name:{group}/members/name:{name}"), &Value::Null)
                .await?
                .expect_status(200)?;
        }
        Ok(user["id"].as_str().unwrap_or_default().to_owned())
    }

    /// Runs `woadctl` until its output contains a text, and returns that output.
    pub(crate) async fn wait_for_output(&self, args: &str, text: &str) -> Result<String> {
        let check = async || self.woadctl(args).ok().filter(|output| output.contains(text));
        Ok(woad_tests::eventually(&format!("`{args}` prints {text}"), TIMEOUT, check).await?.0)
    }

    pub(crate) fn write_file(&self, name: &str, text: &str) -> Result<PathBuf> {
        let path = self.dir.path().join(name);
        std::fs::write(&path, text)?;
        Ok(path)
    }
}
