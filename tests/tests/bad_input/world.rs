//! The test fixture: a three-node cluster with a realm and a client. It collects all failed rows of a table.

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::raw::{Raw, RawAnswer};
use woad_tests::{Answer, Application, Browser, Client, Cluster, HOST, Kind, Node, PASSWORD, Person, Realm, Scim};

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
    /// A second realm, which shares no users or clients with the first.
    pub(crate) other: Realm,
    provisioner: Client,
    wrong: Vec<String>,
}

impl World {
    pub(crate) async fn new() -> Result<Self> {
        let cluster = Cluster::three().await?;
        let realm = cluster.realm(0, json!({})).await?;
        let client = cluster.client(1, &realm, "caller").await?;
        let other = cluster.other_realm(1).await?;
        let provisioner = Scim::client(&cluster.nodes[0].admin, &realm).await?;
        cluster.secret(&provisioner.secret);
        cluster.secret(PASSWORD);
        Ok(Self { cluster, realm, client, other, provisioner, wrong: Vec::new() })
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
    pub(crate) async fn connect(&self) -> Result<Raw> {
        Raw::connect(self.target().https_address, self.cluster.authority.pem(), b"http/1.1").await
    }

    /// Returns a SCIM client for the target node.
    pub(crate) async fn scim(&self) -> Result<Scim> {
        Scim::connect(&self.target().https, &self.provisioner).await
    }

    /// Creates a user who can sign in.
    pub(crate) async fn person(&self, user_name: &str) -> Result<Person> {
        Person::create(&self.cluster.nodes[0].admin, &self.realm, user_name).await
    }

    /// Registers a confidential application.
    pub(crate) async fn application(&self, id: &str) -> Result<Application> {
        let application =
            Application::register(&self.cluster.nodes[1].admin, &self.realm, id, Kind::Confidential).await?;
        self.cluster.secret(&application.client.secret);
        Ok(application)
    }

    /// Returns a browser that sends each request to the next node.
    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &self.realm.issuer)
    }

    /// Sends raw bytes on a new connection, and returns the response and the connection.
    pub(crate) async fn raw(&self, bytes: &[u8]) -> Result<(RawAnswer, Raw)> {
        let mut raw = self.connect().await?;
        raw.send(bytes).await?;
        Ok((raw.answer().await?, raw))
    }

    /// Records a failure for the named row unless it passed.
    pub(crate) fn row(&mut self, name: &str, right: bool, got: &str) {
        if !right {
            self.wrong.push(format!("{name}: {}", got.chars().take(200).collect::<String>()));
        }
    }

    /// Records a failure unless the response has this status and, if one is given, this OAuth error.
    pub(crate) fn answered(&mut self, name: &str, answer: &Answer, status: u16, error: &str) {
        let right = answer.status == status && (error.is_empty() || answer.error() == error);
        self.row(name, right, &format!("{status} {error} expected: {} {}", answer.status, answer.body));
    }

    /// Checks after a table that no row failed, and that every node issues tokens that all nodes accept.
    pub(crate) async fn is_as_good_as_before(&mut self, table: &str) -> Result<()> {
        ensure!(self.wrong.is_empty(), "{table}: wrong answers:\n{}", self.wrong.join("\n"));
        for node in &self.cluster.nodes {
            let token = node.https.token(&self.client).await?;
            for other in &self.cluster.nodes {
                let answer = other.https.introspect(&self.client, &token).await?;
                ensure!(answer.active() == Some(true), "after the table: {}", answer.body);
            }
        }
        Ok(())
    }

    /// Runs the same checks for a table with its own cluster, then calls [`Cluster::finish`].
    pub(crate) async fn finish(mut self) -> Result<()> {
        self.is_as_good_as_before("at the end").await?;
        self.cluster.finish().await
    }
}
