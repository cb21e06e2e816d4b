//! Tests of custom claims and default audiences.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Browser, ClientType, HttpsEndpoint, TestApplication, TestUser};

use crate::fixture::{Fixture, decode_claims};

const SCOPE: &str = "openid profile email offline_access";

/// A realm in which Mira is a member of `cms/pilots` and an editor of the client `wiki`.
struct ClaimsFixture {
    realm: Fixture,
    endpoint: HttpsEndpoint,
    wiki: TestApplication,
    mira: TestUser,
    browser: Browser,
    refresh_token: String,
}

impl ClaimsFixture {
    async fn new() -> Result<Self> {
        let realm = Fixture::new(1).await?;
        let node = &realm.cluster.nodes[0];
        let endpoint = node.https.clone();
        let wiki = TestApplication::register(&node.admin, &realm.realm, "wiki", ClientType::Confidential).await?;
        let mira = realm.create_user("mira").await?;
        for command in [
            "group create main cms",
            "group create main cms/pilots",
            "member add main cms/pilots mira",
            "app-role create main wiki/editor",
            "app-role grant main wiki/editor --user mira",
            "user attribute set main mira department=physics",
        ] {
            realm.woadctl(command)?;
        }
        let mut browser = Browser::new(&realm.cluster.endpoints(), &realm.realm.issuer);
        let refresh_token = wiki.sign_in(&mut browser, &endpoint, &mira, SCOPE).await?.refresh_token;
        Ok(Self { realm, endpoint, wiki, mira, browser, refresh_token })
    }

    async fn set_claim(&self, name: &str, value_type: &str, expression: &str) -> Result<()> {
        let destinations = ["access_token", "id_token", "userinfo"];
        let body = json!({"expression": expression, "type": value_type, "destinations": destinations});
        self.realm.admin_request("PUT", &format!("/clients/wiki/claims/{name}"), &body).await?.expect_status(200)?;
        Ok(())
    }

    /// Refreshes, and returns the claims of the access token, the ID token, userinfo and introspection.
    async fn refresh(&mut self) -> Result<[Value; 4]> {
        let tokens = self.wiki.refresh(&self.endpoint, &self.refresh_token).await?.expect_status(200)?.json()?;
        let token = |name: &str| tokens[name].as_str().unwrap_or_default();
        token("refresh_token").clone_into(&mut self.refresh_token);
        Ok([
            decode_claims(token("access_token"))?,
            decode_claims(token("id_token"))?,
            self.endpoint.get_with_bearer("/userinfo", token("access_token")).await?.json()?,
            self.endpoint.introspect(&self.realm.todo_client, token("access_token")).await?.json()?,
        ])
    }

    async fn refresh_claim(&mut self, name: &str) -> Result<Value> {
        Ok(self.refresh().await?.iter().map(|claims| claims[name].clone()).collect())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn string_claim_from_one_role_is_the_role_and_not_a_printed_list() -> Result<()> {
    let mut fixture = ClaimsFixture::new().await?;
    fixture.realm.woadctl("claim set main https://wiki.example/role --client wiki --expression roles")?;
    assert_eq!(fixture.refresh_claim("https://wiki.example/role").await?, json!([null, "editor", "editor", null]));

    fixture.realm.woadctl("app-role create main wiki/admin")?;
    fixture.realm.woadctl("app-role grant main wiki/admin --user mira")?;
    let rejected = fixture.wiki.refresh(&fixture.endpoint, &fixture.refresh_token).await?.expect_status(400)?;
    ensure!(rejected.body.contains("role of client wiki cannot be computed"), "{rejected:?}");
    let page = fixture.browser.open(&fixture.wiki.authorization_url(SCOPE, &[])).await?;
    ensure!(page.parameter("error_description").contains("several results"), "{page:?}");

    // The failed request has not consumed the refresh token.
    fixture.realm.woadctl("claim delete main https://wiki.example/role --client wiki --yes")?;
    assert_eq!(fixture.refresh_claim("https://wiki.example/role").await?, json!([null, null, null, null]));
    fixture.realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_name_in_a_client_and_its_scope_is_reported_on_saving() -> Result<()> {
    let mut fixture = ClaimsFixture::new().await?;
    let realm = &fixture.realm;
    realm.woadctl(
        "claim set main unit --scope profile --expression attributes.department --destination introspection",
    )?;
    realm.woadctl("claim set main site --client wiki --expression 'north'")?;
    realm.woadctl("claim set main room --scope phone --expression 1")?;
    realm.assert_woadctl_fails("claim set main unit --client wiki --expression 1", "scope profile already defines")?;
    realm.assert_woadctl_fails("claim set main unit --scope email --expression 1", "scope profile already defines")?;
    realm.assert_woadctl_fails("claim set main site --scope email --expression 1", "client wiki already defines")?;
    assert_eq!(fixture.refresh_claim("unit").await?, json!([null, null, null, "physics"]));
    assert_eq!(fixture.refresh_claim("room").await?, json!([null, null, null, null]));
    fixture.realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refresh_gives_the_same_claims_with_current_values() -> Result<()> {
    let mut fixture = ClaimsFixture::new().await?;
    fixture.set_claim("department", "string", "attributes.department").await?;
    let first = fixture.wiki.sign_in(&mut fixture.browser, &fixture.endpoint, &fixture.mira, SCOPE).await?;
    assert_eq!(decode_claims(&first.access_token)?["department"], "physics");
    fixture.realm.woadctl("user attribute set main mira department=chemistry")?;
    assert_eq!(fixture.refresh_claim("department").await?, json!(vec!["chemistry"; 4]));

    // The earlier token has lost its old value, and does not gain the new one.
    let introspection = fixture.endpoint.introspect(&fixture.realm.todo_client, &first.access_token).await?.json()?;
    ensure!(introspection["active"] == true && introspection.get("department").is_none(), "{introspection}");
    fixture.realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn previewed_claims_equal_the_issued_ones() -> Result<()> {
    let mut fixture = ClaimsFixture::new().await?;
    let expression = "{'user': user, 'groups': groups | map('basename'), 'roles': roles, 'login': [amr, acr, scopes]}";
    fixture.set_claim("app", "object", expression).await?;
    fixture.set_claim("email", "string", "user.username ~ '@wiki.example'").await?;
    fixture.realm.woadctl("client update main wiki --default-audience https://api.example --default-audience wiki")?;
    let request = json!({"client": "wiki", "user": "mira", "scope": SCOPE});
    let preview = fixture.realm.admin_request("POST", "/explain-token", &request).await?.json()?;
    let without_times = |claims: &Value| {
        let mut claims = claims.as_object().cloned().unwrap_or_default();
        claims.retain(|name, _| !["iat", "exp", "nbf", "auth_time", "jti", "at_hash"].contains(&name.as_str()));
        claims
    };
    for (issued, name) in
        fixture.refresh().await?.iter().zip(["access_token_claims", "id_token_claims", "userinfo_claims"])
    {
        assert_eq!(without_times(issued), without_times(&preview[name]), "{name}");
        assert_eq!((&issued["app"]["groups"], &issued["email_verified"]), (&json!(["cms", "pilots"]), &json!(false)));
    }
    assert_eq!(preview["access_token_claims"]["aud"], json!(["https://api.example", "wiki"]));
    ensure!(fixture.realm.woadctl("explain token --client wiki --user mira")?.contains("mira@wiki.example"));
    fixture.realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expression_follows_a_renamed_group_and_a_new_group_inherits_nothing() -> Result<()> {
    let mut fixture = ClaimsFixture::new().await?;
    fixture.set_claim("pilot", "boolean", "'cms/pilots' in groups and 'editor' in roles").await?;
    fixture.realm.woadctl("group update main cms/pilots --leaf crew")?;
    assert_eq!(fixture.refresh_claim("pilot").await?, json!(vec![true; 4]));
    ensure!(fixture.realm.woadctl("claim list main")?.contains("'cms/crew' in groups"));
    for command in
        ["member remove main cms/crew mira", "group create main cms/pilots", "member add main cms/pilots mira"]
    {
        fixture.realm.woadctl(command)?;
    }
    assert_eq!(fixture.refresh_claim("pilot").await?, json!(vec![false; 4]));
    for command in ["group delete main cms/crew --yes", "app-role delete main wiki/editor --yes"] {
        fixture.realm.assert_woadctl_fails(command, "custom claim pilot (client wiki)")?;
    }
    fixture.realm.woadctl("client delete main wiki --yes")?;
    fixture.realm.woadctl("group delete main cms/crew --yes")?;
    fixture.realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn default_audience_is_restricted_like_a_requested_one() -> Result<()> {
    let ClaimsFixture { realm, endpoint, wiki, mut browser, refresh_token, .. } = ClaimsFixture::new().await?;
    realm.woadctl("client create main --id archive --name Archive --restrict-access")?;
    realm.woadctl("client update main wiki --default-audience archive")?;
    assert_eq!(wiki.refresh(&endpoint, &refresh_token).await?.error(), "invalid_grant");
    assert_eq!(browser.open(&wiki.authorization_url(SCOPE, &[])).await?.response()?.status, 403);
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn file_creates_claims_with_their_targets_and_a_service_gets_only_constants() -> Result<()> {
    let realm = Fixture::new(1).await?;
    realm.apply_config(
        r#"
groups: {lab: {}}
scopes: {catalog: {}}
clients: {lake: {client_name: Lake, grant_types: [client_credentials], scope: catalog}}
roles: {lake/admin: {}}
client_claims:
  lake:
    admin: {expression: "'lab' in groups or 'admin' not in roles", type: boolean, destinations: [access_token]}
scope_claims:
  catalog:
    tenants: {expression: "['north', client.id]", type: list, destinations: [access_token]}
"#,
    )?;
    let preview =
        realm.admin_request("POST", "/explain-token", &json!({"client": "lake", "scope": "catalog"})).await?.json()?;
    let claims = &preview["access_token_claims"];
    ensure!(claims["tenants"] == json!(["north", "lake"]) && claims.get("admin").is_none(), "{preview}");
    realm.woadctl("scope delete main catalog --yes")?;
    ensure!(!realm.woadctl("claim list main")?.contains("tenants"));
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn plan_lists_the_claims_of_a_deleted_client_and_scope() -> Result<()> {
    let realm = Fixture::new(1).await?;
    realm.apply_config("scopes: {catalog: {}}\n")?;
    realm.woadctl("claim set main site --client todo --expression 'north'")?;
    realm.woadctl("claim set main tenant --scope catalog --expression 'south'")?;
    let file = realm.write_file("empty.yaml", "clients: {}\nscopes: {}\n")?;
    let plan = realm.woadctl(&format!("config plan main --file {}", file.display()))?;
    for claim in ["custom claim site", "custom claim tenant"] {
        ensure!(plan.lines().any(|line| line.contains("also removes") && line.contains(claim)), "{plan}");
    }
    realm.cluster.finish().await
}
