//! Deletes, recovers and purges a realm on three nodes, beside a realm that must not notice.

use std::process::{Command, Output};

use anyhow::{Context as _, Result, anyhow, ensure};
use http::Method;
use serde_json::json;
use woad_tests::{
    Browser, Client, ClientType, Cluster, HttpsEndpoint, Node, Realm, TestApplication, TestUser, TokenSet, find_program,
};

use crate::secrets_at_rest::collect_files;

const ALL_NODES: [usize; 3] = [0, 1, 2];

/// Runs `woadctl` on a node, with arguments that are separated by spaces.
fn try_woadctl(node: &Node, line: &str) -> Result<Output> {
    let mut command = Command::new(find_program("woadctl")?);
    Ok(command.arg("--socket").arg(node.data_dir().join("woad.sock")).args(line.split(' ')).output()?)
}

/// Runs `woadctl`, expects it to succeed, and returns its standard output.
pub(crate) fn woadctl(node: &Node, line: &str) -> Result<String> {
    let output = try_woadctl(node, line)?;
    ensure!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}

/// Runs `woadctl`, and expects it to fail with this text on standard error.
pub(crate) fn expect_failure(node: &Node, line: &str, text: &str) -> Result<()> {
    let output = try_woadctl(node, line)?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(!output.status.success() && stderr.contains(text), "{line}: {stderr}");
    Ok(())
}

/// Generates a name that compression cannot shorten, so that a search finds it in the database files.
fn random_name() -> Result<String> {
    let mut bytes = [0_u8; 40];
    aws_lc_rs::rand::fill(&mut bytes).map_err(|_| anyhow!("no random bytes"))?;
    Ok(bytes.iter().map(|byte| char::from(b'a' + byte % 26)).collect())
}

/// A realm with users, one of whom is signed in.
struct PopulatedRealm {
    endpoints: Vec<HttpsEndpoint>,
    users: Vec<TestUser>,
    robot: Client,
    application: TestApplication,
    browser: Browser,
    tokens: TokenSet,
}

impl PopulatedRealm {
    async fn new(cluster: &Cluster, realm: &Realm, endpoints: Vec<HttpsEndpoint>) -> Result<Self> {
        let admin = &cluster.node(0)?.admin;
        let mut users = Vec::new();
        for _ in 0..3 {
            users.push(TestUser::create(admin, realm, &random_name()?).await?);
        }
        let robot = cluster.create_client(0, realm, "robot").await?;
        let application = TestApplication::register(admin, realm, "portal", ClientType::Confidential).await?;
        let mut browser = Browser::new(&endpoints, &realm.issuer);
        let (endpoint, user) = endpoints.first().zip(users.first()).context("no node or user")?;
        let tokens = application.sign_in(&mut browser, endpoint, user, "openid offline_access").await?;
        Ok(Self { endpoints, users, robot, application, browser, tokens })
    }

    /// Returns the statuses of a token request, an introspection, a userinfo request and a page that needs a session.
    async fn probe(&self, node: usize) -> Result<[u16; 4]> {
        let endpoint = self.endpoints.get(node).context("no such node")?;
        let token = endpoint.request_token(&self.robot, "storage.read:/").await?;
        let introspection = endpoint.introspect(&self.robot, &self.tokens.access_token).await?;
        ensure!(introspection.active() != Some(false), "node {node}: the access token is inactive");
        let userinfo = endpoint.get_with_bearer("/userinfo", &self.tokens.access_token).await?;
        let mut browser = self.browser.with_nodes(std::slice::from_ref(endpoint));
        let page = browser.fetch(Method::GET, "/account", None).await?;
        Ok([token.status, introspection.status, userinfo.status, page.status])
    }

    async fn assert_served(&self, nodes: &[usize]) -> Result<()> {
        for &node in nodes {
            let statuses = self.probe(node).await?;
            ensure!(statuses == [200; 4], "node {node}: {statuses:?}");
        }
        Ok(())
    }

    async fn assert_rejected_everywhere(&self) -> Result<()> {
        for (node, endpoint) in self.endpoints.iter().enumerate() {
            let statuses = self.probe(node).await?;
            ensure!(statuses.iter().all(|status| (400..500).contains(status)), "node {node}: {statuses:?}");
            self.application.refresh(endpoint, &self.tokens.refresh_token).await?.expect_status(421)?;
            endpoint.get("/.well-known/openid-configuration").await?.expect_status(421)?;
        }
        Ok(())
    }

    /// Returns the files of a node that contain the name, email address or ID of a user.
    fn find_traces(&self, node: &Node) -> Result<Vec<String>> {
        let mut traces = Vec::new();
        for user in &self.users {
            let raw_id = u128::from_str_radix(&user.id.replace('-', ""), 16)?.to_be_bytes();
            // The email address begins with the user name.
            traces.extend([user.user_name.as_bytes().to_vec(), user.id.as_bytes().to_vec(), raw_id.to_vec()]);
        }
        let mut files = Vec::new();
        // A running node may remove a file while the directory is being read.
        if collect_files(&node.data_dir(), &mut files).is_err() {
            collect_files(&node.data_dir(), &mut files)?;
        }
        files.retain(|(_, content)| traces.iter().any(|trace| memchr::memmem::find(content, trace).is_some()));
        Ok(files.iter().map(|(path, _)| path.display().to_string()).collect())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_realm_stops_at_once_can_be_recovered_and_leaves_no_trace_after_its_purge() -> Result<()> {
    let mut cluster = Cluster::start_three_nodes().await?;
    let main = cluster.create_realm(0, json!({})).await?;
    let doomed = PopulatedRealm::new(&cluster, &main, cluster.endpoints()).await?;
    let other = cluster.create_other_realm(0).await?;
    let other_endpoints = cluster.endpoints().iter().map(HttpsEndpoint::with_other_host).collect();
    let neighbour = PopulatedRealm::new(&cluster, &other, other_endpoints).await?;
    doomed.assert_served(&ALL_NODES).await?;
    for node in &cluster.nodes {
        ensure!(!doomed.find_traces(node)?.is_empty(), "the search finds no traces even before the deletion");
    }

    expect_failure(cluster.node(0)?, "realm delete main", "recover it for 30 days")?;
    expect_failure(cluster.node(0)?, "realm purge main --yes", "not deleted")?;
    woadctl(cluster.node(0)?, "realm delete main --yes")?;
    doomed.assert_rejected_everywhere().await?;
    neighbour.assert_served(&ALL_NODES).await?;
    expect_failure(cluster.node(1)?, "user list main", "woadctl realm recover main")?;
    ensure!(woadctl(cluster.node(2)?, "realm list")?.contains("Deleted realms:"));

    woadctl(cluster.node(1)?, "realm recover main")?;
    doomed.assert_served(&ALL_NODES).await?;
    doomed.application.refresh(&doomed.endpoints[2], &doomed.tokens.refresh_token).await?.expect_status(200)?;

    woadctl(cluster.node(2)?, "realm delete main --yes")?;
    let leader = cluster.wait_for_leader(&ALL_NODES).await?;
    woadctl(cluster.node(leader)?, "realm purge main --yes")?;
    cluster.node_mut(leader)?.kill().await?;
    let survivors = cluster.running_nodes();
    let successor = cluster.wait_for_leader(&survivors).await?;
    expect_failure(cluster.node(successor)?, "realm recover main", "its purge has begun")?;
    neighbour.assert_served(&survivors).await?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.wait_until_ready().await?;

    // The purge removes nothing for 30 seconds after the deletion, and the command waits for it.
    woadctl(cluster.node(successor)?, "cluster compact --timeout 2m")?;
    ensure!(cluster.node(successor)?.admin.get_json("/v1/realms").await?.get("deleted").is_none());
    for node in &cluster.nodes {
        let remaining = doomed.find_traces(node)?;
        ensure!(remaining.is_empty(), "traces remain: {remaining:?}");
        ensure!(!neighbour.find_traces(node)?.is_empty(), "the search finds nothing in compacted files");
    }
    neighbour.assert_served(&ALL_NODES).await?;
    cluster.create_realm(leader, json!({})).await?;
    cluster.finish().await
}
