//! Test fixture: three nodes that serve a VO.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::Result;
use http::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpStream;
use woad_tests::{
    Browser, ClientType, Cluster, HttpResponse, NodeSpec, Realm, TestApplication, TestCa, TestUser, TestVo, eventually,
    find_program, free_address, tools,
};

/// Nodes check for new VOs twice a second.
pub(crate) const LISTEN_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    /// The port on which each node serves the VO.
    pub(crate) ports: Vec<u16>,
    /// The address at which each node requests client certificates from browsers.
    pub(crate) certificate_addresses: Vec<SocketAddr>,
    pub(crate) realm: Realm,
    /// A member of the VO who has a certificate.
    pub(crate) alice: TestUser,
    pub(crate) vo: TestVo,
    /// The CA of the servers that the nodes call.
    pub(crate) external_ca: TestCa,
    _dir: TempDir,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        Self::with_config("").await
    }

    /// Starts the nodes with these additional sections in their configuration.
    pub(crate) async fn with_config(sections: &str) -> Result<Self> {
        let dir = TempDir::with_prefix("woad-voms-")?;
        let vo = TestVo::new()?;
        let ports: Vec<u16> = (0..3).map(|_| Ok(free_address()?.port())).collect::<Result<_>>()?;
        let certificate_addresses: Vec<SocketAddr> = (0..3).map(|_| free_address()).collect::<Result<_, _>>()?;
        let external_ca = TestCa::with_name("Other servers")?;
        let outgoing = external_ca.outgoing_section(&dir.path().join("others.pem"))?;
        let build_spec = |(port, listen): (&u16, &SocketAddr)| {
            let extra_sections = format!("{sections}{outgoing}[certificates]\nlisten = ['{listen}']\n");
            let sections = vo.config_sections(*port).replacen("[certificates]\n", &extra_sections, 1);
            Ok(NodeSpec { config_sections: sections, ..NodeSpec::loopback()? })
        };
        let sites = ports.iter().zip(&certificate_addresses).map(build_spec).collect::<Result<_>>()?;
        let cluster = Cluster::start_from_specs(sites, 3, dir.path()).await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let alice = vo.create_with_member(&cluster.nodes[0].admin, &realm).await?;
        for port in &ports {
            let probe = async || TcpStream::connect(("127.0.0.1", *port)).await.ok().map(drop);
            eventually("a VOMS listener", LISTEN_TIMEOUT, probe).await?;
        }
        Ok(Self { cluster, ports, certificate_addresses, realm, alice, vo, external_ca, _dir: dir })
    }

    /// Sends an admin API request to a path relative to the realm.
    pub(crate) async fn call_admin(&self, method: &str, path: &str, body: &Value) -> Result<HttpResponse> {
        let path = format!("/v1/realms/{}{path}", self.realm.id);
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.cluster.nodes[0].admin.send(method, &path, "application/json", body.into()).await
    }

    pub(crate) fn woadctl(&self, arguments: &str) -> Result<String> {
        let socket = self.cluster.nodes[0].data_dir().join("woad.sock");
        tools::run_line(&format!("{} --socket {} {arguments}", find_program("woadctl")?.display(), socket.display()))
    }

    pub(crate) async fn update_settings(&self, settings: &Value) -> Result<()> {
        self.call_admin("PATCH", "", &json!({ "settings": settings })).await?.expect_status(200).map(drop)
    }

    /// Returns the details of the realm's audit events with this name, oldest first.
    pub(crate) fn list_event_details(&self, name: &str) -> Result<Vec<Value>> {
        let output = self.woadctl(&format!("-o json audit list --realm {} --event {name}", self.realm.id))?;
        let listing: Value = serde_json::from_str(&output)?;
        let events = listing["events"].as_array().into_iter().flatten();
        Ok(events.map(|event| event["event"]["changes"].clone()).collect())
    }

    /// Registers an application that may request these scopes.
    pub(crate) async fn register_application(&self, id: &str, scope: &str) -> Result<TestApplication> {
        let application =
            TestApplication::register(&self.cluster.nodes[0].admin, &self.realm, id, ClientType::Confidential).await?;
        self.call_admin("PATCH", &format!("/clients/{id}"), &json!({ "scope": scope })).await?.expect_status(200)?;
        self.cluster.register_secret(&application.client.secret);
        Ok(application)
    }

    /// Returns a browser that sends each request to a different node.
    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &self.realm.issuer)
    }

    pub(crate) async fn obtain_token(
        &self,
        application: &TestApplication,
        user: &TestUser,
        scope: &str,
    ) -> Result<String> {
        Ok(application.sign_in(&mut self.browser(), &self.cluster.nodes[1].https, user, scope).await?.access_token)
    }

    /// Sends a request with a JSON body to the INDIGO IAM API.
    pub(crate) async fn call_api(&self, token: &str, method: Method, path: &str, body: &Value) -> Result<HttpResponse> {
        let endpoint = &self.cluster.nodes[1].https;
        let request = endpoint.request(method, path).bearer_auth(token).header("content-type", "application/json");
        endpoint.send(request.body(body.to_string())).await
    }
}
