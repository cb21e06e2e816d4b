//! The test fixture: a realm with the client `todo`, on nodes that may call servers on loopback.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::Result;
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Answer, Authority, Client, Cluster, Gate, Person, Realm, Setup, program, tools};

pub(crate) const PATIENCE: Duration = Duration::from_secs(90);

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    /// The load balancer at the issuer's address, which forwards to the last node.
    pub(crate) gate: Gate,
    pub(crate) realm: Realm,
    pub(crate) todo: Client,
    /// The CA of the servers that the nodes call.
    pub(crate) authority: Authority,
    pub(crate) folder: TempDir,
    /// The index of the node that receives admin requests.
    pub(crate) place: usize,
}

impl World {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        let (folder, authority) = (TempDir::new()?, Authority::named("Other servers")?);
        let file = folder.path().join("others.pem");
        std::fs::write(&file, authority.pem())?;
        let sections = format!("[outgoing]\nallow = ['127.0.0.0/8']\nauthorities = '{}'\n", file.display());
        let cluster = Cluster::configured(Setup { nodes, ..Setup::default() }, &sections).await?;
        let gate = Gate::open(vec![cluster.nodes[nodes - 1].https_address]).await?;
        let realm = cluster.realm_behind(&gate, 0, json!({})).await?;
        let todo = cluster.client(0, &realm, "todo").await?;
        Ok(Self { cluster, gate, realm, todo, authority, folder, place: 0 })
    }

    /// Sends a request to the operations socket. `path` is relative to the realm.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> Result<Answer> {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let admin = &self.cluster.nodes[self.place].admin;
        admin.send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await
    }

    pub(crate) fn woadctl(&self, words: &str) -> Result<String> {
        let socket = self.cluster.nodes[self.place].data().join("woad.sock");
        let socket = socket.to_string_lossy();
        let words: Vec<&str> = ["--socket", &socket].into_iter().chain(words.split(' ')).collect();
        tools::run(&program("woadctl")?.to_string_lossy(), &words)
    }

    pub(crate) async fn person(&self, name: &str) -> Result<Person> {
        Person::create(&self.cluster.nodes[self.place].admin, &self.realm, name).await
    }

    pub(crate) fn file(&self, name: &str, text: &str) -> Result<PathBuf> {
        let path = self.folder.path().join(name);
        std::fs::write(&path, text)?;
        Ok(path)
    }
}
