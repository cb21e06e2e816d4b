//! Test fixture: three nodes, a SCIM client that provisions users, and clients that they sign in to.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use woad_tests::{
    Browser, Client, ClientType, Cluster, HttpResponse, HttpsEndpoint, Realm, ScimClient, TestApplication, TestUser,
    TokenSet,
};

/// The scope that the tests request at sign-in.
pub(crate) const SCOPE: &str = "openid profile offline_access";

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    /// The SCIM client, connected to the first node; see [`Self::scim_at`].
    scim: ScimClient,
    /// A client with a secret. Its refresh tokens have a grace period.
    pub(crate) confidential_client: TestApplication,
    /// A client without a secret. Its refresh tokens are strictly single-use.
    pub(crate) public_client: TestApplication,
    /// A client that may introspect tokens.
    pub(crate) introspection_client: Client,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        let cluster = Cluster::start_three_nodes().await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let inspector = cluster.create_client(1, &realm, "inspector").await?;
        let provisioner = ScimClient::register_client(&cluster.nodes[2].admin, &realm).await?;
        let scim = ScimClient::connect(&cluster.nodes[0].https, &provisioner).await?;
        let confidential_client =
            TestApplication::register(&cluster.nodes[0].admin, &realm, "portal", ClientType::Confidential).await?;
        let public_client =
            TestApplication::register(&cluster.nodes[1].admin, &realm, "terminal", ClientType::Public).await?;
        for secret in [&provisioner.secret, &confidential_client.client.secret, woad_tests::PASSWORD] {
            cluster.register_secret(secret);
        }
        Ok(Self { cluster, realm, scim, confidential_client, public_client, introspection_client: inspector })
    }

    /// Returns the SCIM client, connected to the node with this index.
    pub(crate) fn scim_at(&self, index: usize) -> ScimClient {
        self.scim.with_endpoint(self.https(index))
    }

    /// Creates a user through the node with this index.
    pub(crate) async fn create_user(&self, index: usize, user_name: &str) -> Result<TestUser> {
        TestUser::create(&self.cluster.nodes[index % 3].admin, &self.realm, user_name).await
    }

    /// Returns the HTTPS endpoint of a node. The index wraps around.
    pub(crate) fn https(&self, index: usize) -> &HttpsEndpoint {
        &self.cluster.nodes[index % 3].https
    }

    /// Returns a browser that sends each request to a different node.
    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &self.realm.issuer)
    }

    /// Sends the same request `times` times concurrently, to the nodes in turn.
    pub(crate) async fn send_concurrently<F>(
        &self,
        times: usize,
        send: impl Fn(HttpsEndpoint) -> F,
    ) -> Result<Vec<HttpResponse>>
    where
        F: Future<Output = Result<HttpResponse>> + Send + 'static,
    {
        let mut requests = JoinSet::new();
        for number in 0..times {
            requests.spawn(send(self.https(number).clone()));
        }
        let mut responses = Vec::new();
        while let Some(response) = requests.join_next().await {
            responses.push(response??);
        }
        Ok(responses)
    }

    /// Introspects a token on a node.
    pub(crate) async fn introspect(&self, index: usize, token: &str) -> Result<Value> {
        self.https(index).introspect(&self.introspection_client, token).await?.expect_status(200)?.json()
    }

    /// Asserts that these tokens are no longer valid on any node. The nodes are queried concurrently.
    pub(crate) async fn assert_revoked_everywhere(
        &self,
        application: &TestApplication,
        tokens: &TokenSet,
    ) -> Result<()> {
        let checks = (0..3).map(|index| self.assert_revoked_on(index, application, tokens));
        let [one, two, three] = checks.collect::<Vec<_>>().try_into().ok().context("expected three nodes")?;
        let (one, two, three) = tokio::join!(one, two, three);
        one.and(two).and(three)
    }

    async fn assert_revoked_on(&self, index: usize, application: &TestApplication, tokens: &TokenSet) -> Result<()> {
        let endpoint = self.https(index);
        let (refresh, access, userinfo, family) = tokio::join!(
            application.refresh(endpoint, &tokens.refresh_token),
            self.introspect(index, &tokens.access_token),
            endpoint.get_with_bearer("/userinfo", &tokens.access_token),
            self.introspect(index, &tokens.refresh_token),
        );
        let refresh = refresh?;
        let userinfo = userinfo?;
        let node = index + 1;
        let is_rejected = refresh.status == 400 && refresh.error() == "invalid_grant";
        ensure!(is_rejected, "refresh at node {node}: {} {}", refresh.status, refresh.body);
        for (kind, introspection) in [("access", access?), ("refresh", family?)] {
            ensure!(
                introspection == json!({"active": false}),
                "introspection of the {kind} token at node {node}: {introspection}"
            );
        }
        let is_rejected = userinfo.status == 401 && userinfo.header("www-authenticate").contains("invalid_token");
        ensure!(is_rejected, "userinfo at node {node}: {} {}", userinfo.status, userinfo.body);
        Ok(())
    }

    /// Asserts that the access token is valid on a node.
    pub(crate) async fn assert_active(&self, index: usize, user: &TestUser, tokens: &TokenSet) -> Result<()> {
        let introspection = self.introspect(index, &tokens.access_token).await?;
        ensure!(
            introspection["active"] == true && introspection["sub"] == user.id.as_str(),
            "node {}: {introspection}",
            index % 3 + 1
        );
        let userinfo =
            self.https(index).get_with_bearer("/userinfo", &tokens.access_token).await?.expect_status(200)?.json()?;
        ensure!(userinfo["sub"] == user.id.as_str(), "node {}: {userinfo}", index % 3 + 1);
        Ok(())
    }
}
