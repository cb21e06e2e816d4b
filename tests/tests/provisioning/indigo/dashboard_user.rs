//! Replays the calls of INDIGO IAM's new dashboard for a user who is not an administrator: the requests of each page,
//! and the changes that the user makes.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{TestApplication, TestUser};

use super::dashboard::{DASHBOARD_SCOPES, ME, USERS, sign_in_to_dashboard};
use super::{ApiClient, Fixture, RequestBody, USER_SCHEMA, patch_body};

const SSH_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl mira@laptop";
const REGISTRATION: &str = "api/client/registration/ClientRegistrationApiController";

pub(super) async fn run_scenario(fixture: &Fixture, client: &TestApplication) -> Result<()> {
    let user = TestUser::create(&fixture.cluster.node(fixture.leader)?.admin, &fixture.realm, "mira").await?;
    let (dashboard, mut browser) = sign_in_to_dashboard(fixture, client, &user).await?;
    browse_pages(&dashboard, &user).await?;
    edit_profile(&dashboard, &user).await?;
    manage_clients(&dashboard).await?;
    let consents = "api/account/approved/ApprovedSiteController";
    dashboard.call(consents, 200, "DELETE", "/api/approved/dashboard", RequestBody::Empty).await?;
    ensure!(dashboard.send("GET", "/scim/Me", RequestBody::Empty).await?.status == 401, "the consent must be revoked");

    // To sign out, the dashboard removes INDIGO IAM's cookies and requests a new sign-in.
    let authorize = client.authorization_url(DASHBOARD_SCOPES, &[]);
    ensure!(!browser.open(&authorize).await?.has_input("password"), "the user must still be signed in");
    browser.set_cookie("JSESSIONID", "");
    browser.set_cookie("SESSION", "");
    let page = browser.open(&authorize).await?;
    ensure!(page.has_input("password"), "still signed in: {page:?}");
    let page = browser.log_in(page, &user.user_name, &user.password).await?;
    client.extract_code(&browser.approve_consent(page).await?).map(drop)
}

/// Sends the requests of the page layout, the start page with all its tabs, "My groups" and "My clients".
async fn browse_pages(dashboard: &ApiClient, user: &TestUser) -> Result<()> {
    let account = format!("/iam/account/{}", user.id);
    let name = &user.user_name;
    for (class, path) in [
        (ME, "/scim/Me".to_owned()),
        ("Spring Boot", "/actuator/info".to_owned()),
        ("api/requests/GroupRequestsController", format!("/iam/group_requests?status=PENDING&username={name}")),
        ("api/requests/GroupRequestsController", "/iam/group_requests?status=PENDING".to_owned()),
        ("api/account/group_manager/AccountGroupManagerController", format!("{account}/managed-groups")),
        ("api/account/attributes/AccountAttributesController", format!("{account}/attributes")),
        ("api/account/labels/AccountLabelsController", format!("{account}/labels")),
        ("api/account/client/AccountClientController", format!("{account}/clients?startIndex=1&count=10")),
        ("api/account/approved/ApprovedSiteController", "/iam/api/approved".to_owned()),
        ("MITREid's TokenAPI", "/api/tokens/access".to_owned()),
        ("api/account/search/GroupSearchController", "/iam/group/search?count=10&startIndex=1".to_owned()),
        ("api/scope/ScopeController", "/api/scopes".to_owned()),
    ] {
        dashboard.get(class, &path).await?;
    }
    let response = dashboard.send("GET", "/iam/multi-factor-settings/", RequestBody::Empty).await?;
    ensure!(response.json()?["authenticatorAppActive"] == false, "{} {}", response.status, response.body);
    // The dashboard reads this body and interprets it as "no usage policy".
    let response = dashboard.send("GET", "/iam/aup", RequestBody::Empty).await?;
    ensure!(response.status == 404 && response.json().is_ok(), "{} {}", response.status, response.body);
    Ok(())
}

async fn edit_profile(dashboard: &ApiClient, user: &TestUser) -> Result<()> {
    let me = dashboard.get(ME, "/scim/Me").await?;
    let profile = json!([
        { "op": "replace", "value": {
            "displayName": "Mira Nowak", "name": { "givenName": "Mira", "familyName": "Nowak", "middleName": "" },
        }},
        { "op": "replace", "value": { "emails": [{ "type": "work", "value": me["emails"][0]["value"], "primary": true }] }},
    ]);
    let schema = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
    let body = RequestBody::Scim(json!({ "schemas": [schema], "operations": profile }));
    dashboard.call(ME, 204, "PATCH", "/scim/Me", body).await?;
    let key = json!({ "display": "laptop", "value": SSH_KEY });
    let path = format!("/scim/Users/{}", user.id);
    let value = json!({ USER_SCHEMA: { "sshKeys": [key] } });
    dashboard.call(USERS, 204, "PATCH", &path, patch_body(&json!({ "op": "add", "value": value }))).await?;
    let me = dashboard.get(ME, "/scim/Me").await?;
    let keys = me[USER_SCHEMA]["sshKeys"].as_array().with_context(|| format!("no key: {me}"))?;
    ensure!(me["name"]["formatted"] == "Mira Nowak" && keys.len() == 1 && keys[0]["display"] == "laptop", "{me}");
    let stored_key: Value = keys[0].clone();
    let removed = json!({ "op": "remove", "value": { USER_SCHEMA: { "sshKeys": [stored_key] } } });
    dashboard.call(USERS, 204, "PATCH", &path, patch_body(&removed)).await.map(drop)
}

async fn manage_clients(dashboard: &ApiClient) -> Result<()> {
    let new = json!({
        "client_name": "Notebook", "client_description": "", "redirect_uris": ["https://notebook.test/callback"],
        "contacts": ["mira@example.org"], "scope": "openid profile", "grant_types": ["authorization_code"],
        "token_endpoint_auth_method": "client_secret_basic",
    });
    let path = "/iam/api/client-registration";
    let created = dashboard.call(REGISTRATION, 201, "POST", path, RequestBody::Json(new)).await?;
    let client_path = format!("{path}/{}", created["client_id"].as_str().context("no id")?);
    let mut read = dashboard.get(REGISTRATION, &client_path).await?;
    read["client_description"] = "For the course".into();
    let saved = dashboard.call(REGISTRATION, 200, "PUT", &client_path, RequestBody::Json(read)).await?;
    ensure!(saved["client_description"] == "For the course", "{saved}");
    dashboard.call(REGISTRATION, 204, "DELETE", &client_path, RequestBody::Empty).await.map(drop)
}
