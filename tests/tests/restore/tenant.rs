//! A realm with the clients, user and tokens that an organisation would have.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, anyhow, ensure};
use serde_json::{Value, json};
use woad_tests::{
    Browser, Client, ClientType, Cluster, HttpsEndpoint, Node, Realm, ScimClient, TestApplication, TestUser, TokenSet,
    read_dir_contents,
};

use crate::operator::{combined_output, woadctl};

pub(crate) struct Tenant {
    pub(crate) realm: Realm,
    /// The realm's address at each node.
    pub(crate) endpoints: Vec<HttpsEndpoint>,
    pub(crate) robot: Client,
    pub(crate) scim: ScimClient,
    pub(crate) user: TestUser,
    pub(crate) tokens: TokenSet,
    provisioner: Client,
    application: TestApplication,
    key_set: Value,
}

impl Tenant {
    pub(crate) async fn create(cluster: &Cluster, id: &str, host: &str) -> Result<Self> {
        let admin = &cluster.node(0)?.admin;
        let realm = Realm::create(admin, id, &cluster.realm_hosts(host), json!({})).await?;
        let endpoints: Vec<_> = cluster.endpoints().iter().map(|node| node.with_host(host)).collect();
        // Compression cannot shorten a random name, so a search finds it in the database files.
        let mut random = [0_u8; 40];
        aws_lc_rs::rand::fill(&mut random).map_err(|_| anyhow!("no random bytes"))?;
        let user_name: String = random.iter().map(|byte| char::from(b'a' + byte % 26)).collect();
        let user = TestUser::create(admin, &realm, &user_name).await?;
        let robot = cluster.create_client(0, &realm, "robot").await?;
        let provisioner = ScimClient::register_client(admin, &realm).await?;
        let scim = ScimClient::connect(&endpoints[0], &provisioner).await?;
        let application = TestApplication::register(admin, &realm, "portal", ClientType::Confidential).await?;
        let mut browser = Browser::new(&endpoints, &realm.issuer);
        let tokens = application.sign_in(&mut browser, &endpoints[0], &user, "openid offline_access").await?;
        let key_set = endpoints[0].get("/jwk").await?.expect_status(200)?.json()?;
        Ok(Self { realm, endpoints, robot, scim, user, tokens, provisioner, application, key_set })
    }

    /// Returns a SCIM client with a new access token.
    pub(crate) async fn connect_scim(&self, endpoint: &HttpsEndpoint) -> Result<ScimClient> {
        ScimClient::connect(endpoint, &self.provisioner).await
    }

    /// Asserts that the realm has its keys, client secrets, passwords and refresh tokens, but not its access tokens.
    pub(crate) async fn assert_credentials_work(&self, endpoints: &[HttpsEndpoint]) -> Result<()> {
        for endpoint in endpoints {
            let new_token = endpoint.obtain_token(&self.robot).await?;
            for (token, is_active) in [(&new_token, true), (&self.tokens.access_token, false)] {
                let introspection = endpoint.introspect(&self.robot, token).await?;
                ensure!(introspection.active() == Some(is_active), "expected {is_active}: {}", introspection.body);
            }
            ensure!(endpoint.get("/jwk").await?.json()? == self.key_set, "the signing keys have changed");
        }
        self.application.refresh(&endpoints[1], &self.tokens.refresh_token).await?.expect_status(200)?;
        let mut browser = Browser::new(endpoints, &self.realm.issuer);
        self.application.sign_in(&mut browser, &endpoints[2], &self.user, "openid").await.map(drop)
    }

    pub(crate) async fn list_user_names(&self, node: &Node) -> Result<BTreeSet<String>> {
        let export = woadctl(node, &["export", "--realm", &self.realm.id, "--file", "-"]).await?;
        ensure!(export.status.success(), "{}", combined_output(&export));
        let parse = |line: &str| Some(serde_json::from_str::<Value>(line).ok()?.get("user_name")?.as_str()?.to_owned());
        Ok(String::from_utf8(export.stdout)?.lines().filter_map(parse).collect())
    }

    /// Returns the files of a node that contain the user's name, email address or ID.
    pub(crate) fn find_traces(&self, node: &Node) -> Result<Vec<String>> {
        let raw_id = u128::from_str_radix(&self.user.id.replace('-', ""), 16)?.to_be_bytes();
        let traces = [self.user.user_name.as_bytes(), self.user.id.as_bytes(), &raw_id];
        // A running node may remove a file while the directory is being read.
        let files =
            (0..5).find_map(|_| read_dir_contents(&node.data_dir()).ok()).context("cannot read the data directory")?;
        let has_trace = |content: &[u8]| traces.iter().any(|trace| memchr::memmem::find(content, trace).is_some());
        Ok(files.iter().filter(|(_, content)| has_trace(content)).map(|(path, _)| path.display().to_string()).collect())
    }
}
