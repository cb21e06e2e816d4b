//! The test fixture: a three-node cluster with a realm and a client. It collects all failed rows of a table.

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::raw_connection::{RawConnection, RawResponse};
use woad_tests::{
    Browser, Client, ClientType, Cluster, HOST, HttpResponse, Node, PASSWORD, Realm, ScimClient, TestApplication,
    TestUser,
};

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
    /// A second realm, which shares no users or clients with the first.
    pub(crate) other_realm: Realm,
    provisioning_client: Client,
    failures: Vec<String>,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        let cluster = Cluster::start_three_nodes().await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let client = cluster.create_client(1, &realm, "caller").await?;
        let other = cluster.create_other_realm(1).await?;
        let provisioning_client = ScimClient::register_client(&cluster.nodes[0].admin, &realm).await?;
        cluster.register_secret(&provisioning_client.secret);
        cluster.register_secret(PASSWORD);
        Ok(Self { cluster, realm, client, other_realm: other, provisioning_client, failures: Vec::new() })
    }

    /// Returns the node that receives the bad input.
    pub(crate) fn target(&self) -> &Node {
        &self.cluster.nodes[2]
    }

    /// Returns the `Host` header value for the target node.
    pub(crate) fn host(&self) -> String {
        format!("{HOST}:{}", self.target().https_address.port())
    }

    /// Opens a raw connection to the target's HTTPS listener.
    pub(crate) async fn connect(&self) -> Result<RawConnection> {
        RawConnection::connect(self.target().https_address, self.cluster.ca.pem(), b"http/1.1").await
    }

    /// Returns a SCIM client for the target node.
    pub(crate) async fn scim_client(&self) -> Result<ScimClient> {
        ScimClient::connect(&self.target().https, &self.provisioning_client).await
    }

    /// Creates a user who can sign in.
    pub(crate) async fn create_user(&self, user_name: &str) -> Result<TestUser> {
        TestUser::create(&self.cluster.nodes[0].admin, &self.realm, user_name).await
    }

    /// Registers a confidential application.
    pub(crate) async fn register_application(&self, id: &str) -> Result<TestApplication> {
        let application =
            TestApplication::register(&self.cluster.nodes[1].admin, &self.realm, id, ClientType::Confidential).await?;
        self.cluster.register_secret(&application.client.secret);
        Ok(application)
    }

    /// Returns a browser that sends each request to the next node.
    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &self.realm.issuer)
    }

    /// Sends raw bytes on a new connection, and returns the response and the connection.
    pub(crate) async fn send_raw(&self, bytes: &[u8]) -> Result<(RawResponse, RawConnection)> {
        let mut connection = self.connect().await?;
        connection.send(bytes).await?;
        Ok((connection.read_response().await?, connection))
    }

    /// Records a failure for the named row unless it passed.
    pub(crate) fn check(&mut self, name: &str, passed: bool, details: &str) {
        if !passed {
            self.failures.push(format!("{name}: {}", details.chars().take(200).collect::<String>()));
        }
    }

    /// Records a failure unless the response has this status and, if one is given, this OAuth error.
    pub(crate) fn check_response(&mut self, name: &str, response: &HttpResponse, status: u16, error: &str) {
        let passed = response.status == status && (error.is_empty() || response.error() == error);
        self.check(name, passed, &format!("{status} {error} expected: {} {}", response.status, response.body));
    }

    /// Checks after a table that no row failed, and that every node issues tokens that all nodes accept.
    pub(crate) async fn assert_table_passed(&mut self, table: &str) -> Result<()> {
        ensure!(self.failures.is_empty(), "{table}: wrong responses:\n{}", self.failures.join("\n"));
        for node in &self.cluster.nodes {
            let token = node.https.obtain_token(&self.client).await?;
            for other in &self.cluster.nodes {
                let response = other.https.introspect(&self.client, &token).await?;
                ensure!(
                    response.active() == Some(true),
                    "a valid token is not active after the test cases: {}",
                    response.body
                );
            }
        }
        Ok(())
    }

    /// Runs the same checks for a table with its own cluster, then calls [`Cluster::finish`].
    pub(crate) async fn finish(mut self) -> Result<()> {
        self.assert_table_passed("at the end").await?;
        self.cluster.finish().await
    }
}
