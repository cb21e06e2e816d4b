//! A cluster in the chaos tests, with the clients and users of the workload.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::json;
use woad_test_authenticator::AuthenticatorApp;
use woad_tests::{
    Browser, Client, ClientType, Cluster, HttpsEndpoint, Node, NodeSpec, PASSWORD, PeerProxy, PrivateKeyJwtClient,
    Realm, ScimClient, TestApplication, TestUser,
};

use crate::monitor::RaftMonitor;
use crate::testbed::disk::LoopDisk;
use crate::testbed::{HARNESS_IP, Testbed, distant_link};
use crate::traffic::{NodeEndpoints, Participants, SCOPE};

/// A client gives up on a request after this time, and its outcome is then unknown.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// The number of signed-in users: one for each part of the workload that needs one.
const SIGNED_IN_USERS: usize = 4;
/// A snapshot is built after this many bytes of log, so that snapshots, purges and installs happen all the time.
const SNAPSHOT_BYTES: u64 = 128 * 1024;

/// The kind of cluster that a scenario needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ClusterSetup {
    /// Three nodes, shared with other scenarios.
    ThreeNodes,
    /// Three nodes and a spare one.
    WithSpareNode,
    FiveNodes,
    /// Three nodes whose peer traffic passes through proxies.
    Proxied,
    /// Three nodes for one scenario only, whose changes to them are not undone.
    Dedicated,
    /// Three nodes for one scenario only, started with the last release's binary.
    LastRelease,
    /// Three voters and a distant read replica, behind proxies and for one scenario only.
    DistantReplica,
}

impl ClusterSetup {
    const fn node_counts(self) -> (usize, usize) {
        match self {
            Self::ThreeNodes | Self::Proxied | Self::Dedicated | Self::LastRelease => (3, 3),
            Self::WithSpareNode | Self::DistantReplica => (3, 4),
            Self::FiveNodes => (5, 5),
        }
    }

    /// Returns whether the cluster serves only one scenario.
    pub(crate) const fn is_used_once(self) -> bool {
        matches!(self, Self::Dedicated | Self::LastRelease | Self::DistantReplica)
    }
}

/// Returns the path of the last release's binary, if `scripts/released.sh` has built it and `WOAD_RELEASED_PROGRAM`
/// points to it.
pub(crate) fn released_binary() -> Option<PathBuf> {
    std::env::var_os("WOAD_RELEASED_PROGRAM").map(PathBuf::from).filter(|program| program.is_file())
}

/// Starts a proxy in front of each node's peer listener.
async fn start_proxies(sites: &mut [NodeSpec]) -> Result<Vec<PeerProxy>> {
    let data_dirs: Vec<PathBuf> = sites.iter().filter_map(|site| site.data_dir.clone()).collect();
    let mut proxies = Vec::new();
    for (site, own_dir) in sites.iter_mut().zip(&data_dirs) {
        let address = SocketAddr::new(HARNESS_IP.into(), site.peer.port() + 1000 + u16::try_from(proxies.len())? * 100);
        site.peer_advertise = Some(address);
        proxies.push(PeerProxy::start(address, site.peer, own_dir.clone(), data_dirs.clone()).await?);
    }
    Ok(proxies)
}

/// A cluster with its realm, clients and users.
pub(crate) struct ClusterFixture {
    pub(crate) cluster: Cluster,
    pub(crate) disks: Vec<LoopDisk>,
    pub(crate) monitor: RaftMonitor,
    /// The peer proxies, indexed by the node that they are in front of.
    pub(crate) proxies: Vec<PeerProxy>,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
    scim: ScimClient,
    public_client: TestApplication,
    confidential_client: TestApplication,
    private_key_jwt_client: PrivateKeyJwtClient,
    users: Vec<(TestUser, Browser)>,
    mfa_user: Option<(TestUser, AuthenticatorApp)>,
    /// The user names that may exist, for the check for phantom users.
    pub(crate) user_names: BTreeSet<String>,
    run_count: usize,
}

impl ClusterFixture {
    /// Starts the nodes, and creates the realm, clients and users that the workload needs.
    pub(crate) async fn create(
        testbed: &Testbed,
        setup: ClusterSetup,
        environment: &[(String, String)],
    ) -> Result<Self> {
        let (running, total) = setup.node_counts();
        let (mut sites, disks) = testbed.create_node_specs(total, environment)?;
        for site in &mut sites {
            site.node_settings = format!("debug_snapshot_bytes = {SNAPSHOT_BYTES}");
            site.binary = (setup == ClusterSetup::LastRelease).then(released_binary).flatten();
        }
        let is_proxied = matches!(setup, ClusterSetup::Proxied | ClusterSetup::DistantReplica);
        let proxies = if is_proxied { start_proxies(&mut sites).await? } else { Vec::new() };
        let mut cluster = Cluster::start_from_specs(sites, running, testbed.dir()).await?;
        cluster.hide_info_logs();
        let realm = cluster.create_realm(0, json!({})).await?;
        // Use the node that created the realm: a deliberate bug in reads must fail a scenario, not its set-up.
        let client = cluster.create_client(0, &realm, "program").await?;
        let admin = &cluster.node(0)?.admin;
        let provisioner = ScimClient::register_client(admin, &realm).await?;
        let public_client = TestApplication::register(admin, &realm, "terminal", ClientType::Public).await?;
        let confidential_client = TestApplication::register(admin, &realm, "portal", ClientType::Confidential).await?;
        let service = PrivateKeyJwtClient::create(admin, &realm, "transfers").await?;
        for secret in [&provisioner.secret, &confidential_client.client.secret, PASSWORD] {
            cluster.register_secret(secret);
        }
        let scim = ScimClient::connect(&cluster.node(0)?.https, &provisioner).await?;
        let endpoints: Vec<HttpsEndpoint> = cluster.nodes.iter().take(running).map(|node| node.https.clone()).collect();
        let mut users = Vec::new();
        for number in 0..SIGNED_IN_USERS {
            let user = TestUser::create(admin, &realm, &format!("user{number}")).await?;
            let mut browser = Browser::new(&endpoints, &realm.issuer);
            public_client.obtain_code(&mut browser, &user, SCOPE).await?;
            confidential_client.obtain_code(&mut browser, &user, SCOPE).await?;
            users.push((user, browser));
        }
        let mfa_account = TestUser::create(admin, &realm, "careful").await?;
        let mut browser = Browser::new(&endpoints, &realm.issuer);
        public_client.obtain_code(&mut browser, &mfa_account, SCOPE).await?;
        let user_names =
            users.iter().map(|(user, _)| user).chain([&mfa_account]).map(|account| account.user_name.clone()).collect();
        let mfa_user = crate::traffic::enrol_authenticator_app(&mut browser).await?.map(|app| (mfa_account, app));
        if setup == ClusterSetup::DistantReplica {
            distant_link::connect(&proxies);
            cluster.join_as_read_replica(distant_link::REPLICA).await?;
        }
        let monitor = RaftMonitor::start(&cluster.nodes);
        Ok(Self {
            cluster,
            disks,
            monitor,
            proxies,
            realm,
            client,
            scim,
            public_client,
            confidential_client,
            private_key_jwt_client: service,
            users,
            mfa_user,
            user_names,
            run_count: 0,
        })
    }

    /// Returns the participants for a new run of the workload against the running nodes.
    pub(crate) fn participants(&mut self) -> Result<Participants> {
        self.run_count += 1;
        let ca_pem = self.cluster.ca.pem().to_owned();
        let serving = self.cluster.running_nodes();
        let mut nodes = Vec::new();
        for node_index in serving {
            let node = self.cluster.node(node_index)?;
            let https = HttpsEndpoint::with_timeout(node.https_address, &ca_pem, REQUEST_TIMEOUT)?;
            let scim = self.scim.with_endpoint(&https);
            nodes.push(NodeEndpoints { index: node_index, https, scim });
        }
        let endpoints: Vec<HttpsEndpoint> = nodes.iter().map(|node_index| node_index.https.clone()).collect();
        let users = self.users.iter().map(|(user, browser)| (user.clone(), browser.with_nodes(&endpoints))).collect();
        Ok(Participants {
            nodes,
            realm: self.realm.clone(),
            client: self.client.clone(),
            public_client: self.public_client.clone(),
            confidential_client: self.confidential_client.clone(),
            private_key_jwt_client: self.private_key_jwt_client.clone(),
            users,
            mfa_user: self.mfa_user.clone(),
            run_number: self.run_count,
        })
    }

    /// Returns the indices of the running nodes.
    pub(crate) fn running_nodes(&mut self) -> Vec<usize> {
        self.cluster.running_nodes()
    }

    /// Returns the index of the leader.
    pub(crate) async fn leader(&mut self) -> Result<usize> {
        let running = self.running_nodes();
        self.cluster.wait_for_leader(&running).await
    }

    /// Returns the index of a follower.
    pub(crate) async fn follower(&mut self) -> Result<usize> {
        let leader = self.leader().await?;
        self.running_nodes().into_iter().find(|node_index| *node_index != leader).context("no follower")
    }

    pub(crate) fn node(&self, node_index: usize) -> Result<&Node> {
        self.cluster.node(node_index)
    }

    pub(crate) fn disk(&self, node_index: usize) -> Result<&LoopDisk> {
        self.disks.get(node_index).context("no such disk")
    }
}
