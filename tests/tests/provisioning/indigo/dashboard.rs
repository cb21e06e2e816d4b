//! Replays the calls of INDIGO IAM's new dashboard, with the token of an administrator who signed in to it.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Browser, Client, ClientType, PASSWORD, TestApplication, TestUser};

use super::{ApiClient, Fixture, GROUP_SCHEMA, RequestBody, USER_SCHEMA, dashboard_user, patch_body};

/// The scopes that the dashboard requests for every user. Only administrators are granted all of them.
pub(super) const DASHBOARD_SCOPES: &str =
    "openid email profile offline_access scim:read scim:write iam:admin.read iam:admin.write";
const CORE_GROUP: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";
pub(super) const ME: &str = "api/scim/controller/ScimMeController";
pub(super) const USERS: &str = "api/scim/controller/ScimUserController";
const REGISTRATIONS: &str = "registration/RegistrationApiController";
const GROUPS: &str = "api/scim/controller/ScimGroupController";

/// Registers the dashboard's OAuth client.
async fn register_dashboard(fixture: &Fixture) -> Result<TestApplication> {
    let redirect_uri = "https://dashboard.test/callback";
    let mut body = TestApplication::registration_body("dashboard", ClientType::Confidential, redirect_uri);
    body["client"]["scope"] = DASHBOARD_SCOPES.into();
    let client = fixture.realm.create_client_from(&fixture.cluster.node(fixture.leader)?.admin, &body).await?;
    for secret in [&client.secret, PASSWORD] {
        fixture.cluster.register_secret(secret);
    }
    Ok(TestApplication::from_client(client, redirect_uri, ClientType::Confidential))
}

/// Signs a user in to the dashboard, which requests the same scopes for every user. Returns an API client with their
/// token, and their browser.
pub(super) async fn sign_in_to_dashboard(
    fixture: &Fixture,
    dashboard: &TestApplication,
    user: &TestUser,
) -> Result<(ApiClient, Browser)> {
    let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
    let endpoint = fixture.follower()?;
    let tokens = dashboard.sign_in(&mut browser, endpoint, user, DASHBOARD_SCOPES).await?;
    fixture.cluster.register_secret(&tokens.access_token);
    Ok((ApiClient { endpoint: endpoint.clone(), token: tokens.access_token }, browser))
}

async fn create_administrator(fixture: &Fixture) -> Result<TestUser> {
    let admin = &fixture.cluster.node(fixture.leader)?.admin;
    let user = TestUser::create(admin, &fixture.realm, "ada").await?;
    let path = format!("/v1/realms/{}/users/{}/authorities/administrator", fixture.realm.id, user.id);
    admin.send("PUT", &path, "", bytes::Bytes::new()).await?.expect_status(200)?;
    Ok(user)
}

fn as_text(value: &Value) -> Result<&str> {
    value.as_str().with_context(|| format!("no text: {value}"))
}

async fn manage_users(dashboard: &ApiClient) -> Result<()> {
    let new = json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
        "userName": "mira",
        "name": { "givenName": "Mira", "familyName": "Test" },
        "emails": [{ "type": "work", "value": "mira@example.org", "primary": true }],
    });
    let created = dashboard.call(USERS, 201, "POST", "/scim/Users", RequestBody::Scim(new)).await?;
    let id = as_text(&created["id"])?;
    let user = format!("/scim/Users/{id}");
    let account = format!("/iam/account/{id}");
    for change in [
        json!({ "displayName": "Mira Test", "name": { "givenName": "Mira", "familyName": "Test", "middleName": "M" } }),
        json!({ "emails": [{ "type": "work", "value": "mira.test@example.org", "primary": true }] }),
        json!({ "active": false }),
        json!({ "active": true }),
        json!({ USER_SCHEMA: { "serviceAccount": true } }),
    ] {
        dashboard.call(USERS, 204, "PATCH", &user, patch_body(&json!({ "op": "replace", "value": change }))).await?;
    }
    let results = dashboard
        .get(
            "api/account/search/AccountSearchController",
            "/iam/account/search?count=100&startIndex=0&filter=mira.test",
        )
        .await?;
    ensure!(results["totalResults"] == 1 && results["Resources"][0]["id"] == id, "{results}");

    let attributes = ("api/account/attributes/AccountAttributesController", format!("{account}/attributes"));
    let set = RequestBody::Json(json!({ "name": "nickname", "value": "mt" }));
    dashboard.call(attributes.0, 200, "PUT", &attributes.1, set).await?;
    let listed_attributes = dashboard.get(attributes.0, &attributes.1).await?;
    ensure!(listed_attributes == json!([{ "name": "nickname", "value": "mt" }]), "{listed_attributes}");
    dashboard.call(attributes.0, 204, "DELETE", &format!("{}?name=nickname", attributes.1), RequestBody::Empty).await?;

    let labels = ("api/account/labels/AccountLabelsController", format!("{account}/labels"));
    let set = RequestBody::Json(json!({ "prefix": "hr.cern", "name": "status", "value": null }));
    dashboard.call(labels.0, 200, "PUT", &labels.1, set).await?;
    // The label to remove is in the request body.
    let label_form = RequestBody::Form("prefix=hr.cern&name=status");
    dashboard.call(labels.0, 204, "DELETE", &labels.1, label_form).await?;
    let remaining = dashboard.get(labels.0, &labels.1).await?;
    ensure!(remaining == json!([]), "{remaining}");

    let end = ("api/account/lifecycle/AccountLifecycleController", format!("{account}/endTime"));
    dashboard
        .call(end.0, 200, "PUT", &end.1, RequestBody::Json(json!({ "endTime": "2099-01-31T12:00:00.000Z" })))
        .await?;
    dashboard.call(end.0, 200, "PUT", &end.1, RequestBody::Json(json!({}))).await?;
    let role = format!("{account}/authorities?authority=ROLE_ADMIN");
    for method in ["POST", "DELETE"] {
        let class = "api/account/authority/AccountAuthorityController";
        dashboard.call(class, 200, method, &role, RequestBody::Empty).await?;
    }
    let fetched = dashboard.get(USERS, &user).await?;
    ensure!(
        fetched[USER_SCHEMA]["endTime"].is_null() && fetched[USER_SCHEMA]["authorities"] == json!(["ROLE_USER"]),
        "{fetched}"
    );
    dashboard.call(USERS, 204, "DELETE", &user, RequestBody::Empty).await.map(drop)
}

async fn manage_groups(dashboard: &ApiClient, user: &TestUser) -> Result<()> {
    let new = RequestBody::Scim(json!({ "displayName": "cms", "schemas": [CORE_GROUP] }));
    let parent = dashboard.call(GROUPS, 201, "POST", "/scim/Groups", new).await?;
    let parent_ref = json!({ "$ref": parent["meta"]["location"], "display": "cms", "value": parent["id"] });
    // The dashboard does not list the extension schema that it uses.
    let new =
        json!({ "displayName": "production", "schemas": [CORE_GROUP], GROUP_SCHEMA: { "parentGroup": parent_ref } });
    let child = dashboard.call(GROUPS, 201, "POST", "/scim/Groups", RequestBody::Scim(new)).await?;
    ensure!(child["displayName"] == "cms/production", "{child}");
    let id = as_text(&parent["id"])?;
    let sub = as_text(&child["id"])?;
    let group = format!("/scim/Groups/{id}");
    let rest = format!("/iam/group/{id}");
    let search = "api/account/search/GroupSearchController";
    let page = dashboard.get(search, "/iam/group/search?count=10&startIndex=1&filter=prod").await?;
    ensure!(page["totalResults"] == 1 && page["Resources"][0]["id"] == sub, "{page}");
    let past_end = dashboard.get(search, "/iam/group/search?startIndex=11").await?;
    ensure!(past_end["totalResults"] == 2 && past_end["Resources"] == json!([]), "{past_end}");

    let member = json!([{ "$ref": "", "display": "Ada", "value": user.id }]);
    dashboard
        .call(GROUPS, 204, "PATCH", &group, patch_body(&json!({ "op": "add", "path": "members", "value": member })))
        .await?;
    for (kind, expected) in [("members", user.id.as_str()), ("subgroups", sub)] {
        let page = dashboard.get(GROUPS, &format!("{group}/{kind}?count=10&startIndex=1")).await?;
        let first = &page["Resources"][0];
        let is_correct = page["totalResults"] == 1 && first["value"] == expected && first["$ref"].is_string();
        ensure!(is_correct && first["display"].is_string(), "{kind}: {page}");
    }
    dashboard
        .call(GROUPS, 204, "PATCH", &group, patch_body(&json!({ "op": "remove", "path": "members", "value": member })))
        .await?;

    let describe = RequestBody::Json(json!({ "id": id, "description": "All of CMS" }));
    dashboard.call("api/group/GroupController", 200, "PUT", &rest, describe).await?;
    let labels = ("api/group/GroupLabelsController", format!("{rest}/labels"));
    dashboard
        .call(labels.0, 200, "PUT", &labels.1, RequestBody::Json(json!({ "name": "wlcg.optional-group" })))
        .await?;
    let fetched = dashboard.get(GROUPS, &group).await?;
    let actual = (&fetched[GROUP_SCHEMA]["description"], &fetched[GROUP_SCHEMA]["labels"][0]["name"]);
    ensure!(actual == (&json!("All of CMS"), &json!("wlcg.optional-group")), "{fetched}");
    let unset = format!("{}?name=wlcg.optional-group", labels.1);
    dashboard.call(labels.0, 204, "DELETE", &unset, RequestBody::Empty).await?;

    let managed_path = format!("/iam/account/{}/managed-groups", user.id);
    let managers = "api/account/group_manager/AccountGroupManagerController";
    dashboard.call(managers, 201, "POST", &format!("{managed_path}/{id}"), RequestBody::Empty).await?;
    let listed = dashboard.get(managers, &format!("{rest}/group-managers")).await?;
    ensure!(listed[0]["id"] == user.id.as_str(), "{listed}");
    let managed = dashboard.get(managers, &managed_path).await?;
    ensure!(managed["managedGroups"][0]["name"] == "cms", "{managed}");
    dashboard.call(managers, 204, "DELETE", &format!("{managed_path}/{id}"), RequestBody::Empty).await?;
    for group_id in [sub, id] {
        dashboard.call(GROUPS, 204, "DELETE", &format!("/scim/Groups/{group_id}"), RequestBody::Empty).await?;
    }
    Ok(())
}

async fn manage_clients(dashboard: &ApiClient, user: &TestUser) -> Result<()> {
    let class = "api/client/management/ClientManagementAPIController";
    let new = json!({
        "client_name": "Analysis", "grant_types": ["client_credentials"], "scope": "openid storage.read:/",
        "token_endpoint_auth_method": "client_secret_basic", "contacts": ["ada@example.org"],
    });
    let created = dashboard.call(class, 201, "POST", "/iam/api/clients", RequestBody::Json(new)).await?;
    let id = as_text(&created["client_id"])?;
    let old = as_text(&created["client_secret"])?;
    let client_path = format!("/iam/api/clients/{id}");
    let read = dashboard.get(class, &client_path).await?;
    ensure!(read["client_name"] == "Analysis" && read.get("client_secret").is_none(), "{read}");
    let secret = dashboard.call(class, 201, "POST", &format!("{client_path}/secret"), RequestBody::Empty).await?;
    let secret = as_text(&secret["client_secret"])?;
    // Save a form that has been open all along and still holds the old secret.
    let mut form = read.clone();
    form["client_description"] = "Batch jobs".into();
    form["client_secret"] = old.into();
    let saved = dashboard.call(class, 200, "PUT", &client_path, RequestBody::Json(form)).await?;
    ensure!(saved["client_description"] == "Batch jobs" && saved.get("client_secret").is_none(), "{saved}");
    let client = |secret: &str| Client { id: id.to_owned(), secret: secret.to_owned() };
    dashboard.endpoint.request_token(&client(secret), "openid").await?.expect_status(200)?;
    dashboard.endpoint.request_token(&client(old), "openid").await?.expect_status(401)?;
    for (switch, is_served) in [("disable", false), ("enable", true)] {
        dashboard.call(class, 200, "PATCH", &format!("{client_path}/{switch}"), RequestBody::Empty).await?;
        let response = dashboard.endpoint.request_token(&client(secret), "openid").await?;
        ensure!((response.status == 200) == is_served, "{switch}: {} {}", response.status, response.body);
    }

    let owner = format!("{client_path}/owners/{}", user.id);
    dashboard.call(class, 201, "POST", &owner, RequestBody::Empty).await?;
    let owners = dashboard.get(class, &format!("{client_path}/owners?startIndex=1&count=10")).await?;
    ensure!(owners["totalResults"] == 1 && owners["Resources"][0]["id"] == user.id.as_str(), "{owners}");
    let account_controller = "api/account/client/AccountClientController";
    let search = "api/client/search/SearchClientController";
    for (class, path) in [
        (account_controller, format!("/iam/account/{}/clients?count=10&startIndex=1", user.id)),
        (account_controller, "/iam/account/me/clients?count=10&startIndex=1".to_owned()),
        (search, "/iam/api/search/clients?count=10&startIndex=1&searchType=name&search=analysis".to_owned()),
    ] {
        let page = dashboard.get(class, &path).await?;
        ensure!(page["totalResults"] == 1 && page["Resources"][0]["client_id"] == id, "{path}: {page}");
    }
    let client_list = dashboard.get(class, "/iam/api/clients?count=100&startIndex=1").await?;
    let client_list = client_list["Resources"].as_array().context("no list")?;
    ensure!(client_list.iter().any(|client| client["client_id"] == id), "{client_list:?}");
    dashboard.call(class, 204, "DELETE", &owner, RequestBody::Empty).await?;
    dashboard.call(class, 204, "DELETE", &client_path, RequestBody::Empty).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_dashboard_works_on_a_follower() -> Result<()> {
    let fixture = Fixture::new().await?;
    let client = register_dashboard(&fixture).await?;
    let ada = create_administrator(&fixture).await?;
    let (dashboard, _) = sign_in_to_dashboard(&fixture, &client, &ada).await?;
    // The notification bell in the header requests these on every page.
    let pending = dashboard.get(REGISTRATIONS, "/registration/list/pending").await?;
    ensure!(pending == json!([]), "{pending}");
    let discovery = dashboard.get("OpenID Connect Discovery", "/.well-known/openid-configuration").await?;
    ensure!(discovery["scopes_supported"].is_array() && discovery["grant_types_supported"].is_array(), "{discovery}");
    // Without this role, the dashboard shows no administration pages.
    let me = dashboard.get(ME, "/scim/Me").await?;
    let roles = me[USER_SCHEMA]["authorities"].as_array().with_context(|| format!("no authorities: {me}"))?;
    ensure!(roles.contains(&json!("ROLE_ADMIN")), "{me}");
    let profile = json!({ "displayName": "Ada", "name": { "givenName": "Ada", "familyName": "Test" } });
    dashboard.call(ME, 204, "PATCH", "/scim/Me", patch_body(&json!({ "op": "replace", "value": profile }))).await?;
    manage_users(&dashboard).await?;
    manage_groups(&dashboard, &ada).await?;
    manage_clients(&dashboard, &ada).await?;

    let new = "another winter 48 harbour";
    let form =
        RequestBody::Multipart(&[("currentPassword", PASSWORD), ("updatedPassword", "another winter 48 harbour")]);
    fixture.cluster.register_secret(new);
    dashboard
        .call("api/account/password_reset/PasswordUpdateController", 200, "POST", "/iam/password-update", form)
        .await?;
    dashboard_user::run_scenario(&fixture, &client).await?;
    fixture.cluster.finish().await
}
