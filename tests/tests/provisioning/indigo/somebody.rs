//! Replays the calls of INDIGO IAM's new dashboard for a user who is not an administrator: the requests of each page,
//! and the changes that the user makes.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Application, Person};

use super::dashboard::{EVERYBODYS, ME, USERS, signed_in};
use super::{PERSON, Program, Sends, World, patch};

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl mira@laptop";
const REGISTRATION: &str = "api/client/registration/ClientRegistrationApiController";

pub(super) async fn uses_it(world: &World, client: &Application) -> Result<()> {
    let person = Person::create(&world.cluster.node(world.leader)?.admin, &world.realm, "mira").await?;
    let (dashboard, mut browser) = signed_in(world, client, &person).await?;
    looks_around(&dashboard, &person).await?;
    edits_profile(&dashboard, &person).await?;
    manages_clients(&dashboard).await?;
    let approvals = "api/account/approved/ApprovedSiteController";
    dashboard.call((approvals, 200), "DELETE", "/api/approved/dashboard", Sends::Nothing).await?;
    ensure!(dashboard.send("GET", "/scim/Me", Sends::Nothing).await?.status == 401, "the approval was taken back");

    // To sign out, the dashboard removes INDIGO IAM's cookies and requests a new sign-in.
    let authorize = client.authorize(EVERYBODYS, &[]);
    ensure!(!browser.open(&authorize).await?.asks_for("password"), "not signed in any more");
    browser.set_cookie("JSESSIONID", "");
    browser.set_cookie("SESSION", "");
    let page = browser.open(&authorize).await?;
    ensure!(page.asks_for("password"), "still signed in: {page:?}");
    let page = browser.log_in(page, &person.user_name, &person.password).await?;
    client.code_in(&browser.approve(page).await?).map(drop)
}

/// Sends the requests of the page layout, the start page with all its tabs, "My groups" and "My clients".
async fn looks_around(dashboard: &Program, person: &Person) -> Result<()> {
    let (account, name) = (format!("/iam/account/{}", person.id), &person.user_name);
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
    let answer = dashboard.send("GET", "/iam/multi-factor-settings/", Sends::Nothing).await?;
    ensure!(answer.json()?["authenticatorAppActive"] == false, "{} {}", answer.status, answer.body);
    // The dashboard reads this body and interprets it as "no usage policy".
    let answer = dashboard.send("GET", "/iam/aup", Sends::Nothing).await?;
    ensure!(answer.status == 404 && answer.json().is_ok(), "{} {}", answer.status, answer.body);
    Ok(())
}

async fn edits_profile(dashboard: &Program, person: &Person) -> Result<()> {
    let me = dashboard.get(ME, "/scim/Me").await?;
    let profile = json!([
        { "op": "replace", "value": {
            "displayName": "Mira Nowak", "name": { "givenName": "Mira", "familyName": "Nowak", "middleName": "" },
        }},
        { "op": "replace", "value": { "emails": [{ "type": "work", "value": me["emails"][0]["value"], "primary": true }] }},
    ]);
    let schema = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
    let whole = Sends::Scim(json!({ "schemas": [schema], "operations": profile }));
    dashboard.call((ME, 204), "PATCH", "/scim/Me", whole).await?;
    let key = json!({ "display": "laptop", "value": KEY });
    let (path, value) = (format!("/scim/Users/{}", person.id), json!({ PERSON: { "sshKeys": [key] } }));
    dashboard.call((USERS, 204), "PATCH", &path, patch(&json!({ "op": "add", "value": value }))).await?;
    let me = dashboard.get(ME, "/scim/Me").await?;
    let keys = me[PERSON]["sshKeys"].as_array().with_context(|| format!("no key: {me}"))?;
    ensure!(me["name"]["formatted"] == "Mira Nowak" && keys.len() == 1 && keys[0]["display"] == "laptop", "{me}");
    let shown: Value = keys[0].clone();
    let removed = json!({ "op": "remove", "value": { PERSON: { "sshKeys": [shown] } } });
    dashboard.call((USERS, 204), "PATCH", &path, patch(&removed)).await.map(drop)
}

async fn manages_clients(dashboard: &Program) -> Result<()> {
    let new = json!({
        "client_name": "Notebook", "client_description": "", "redirect_uris": ["https://notebook.test/callback"],
        "contacts": ["mira@example.org"], "scope": "openid profile", "grant_types": ["authorization_code"],
        "token_endpoint_auth_method": "client_secret_basic",
    });
    let path = "/iam/api/client-registration";
    let made = dashboard.call((REGISTRATION, 201), "POST", path, Sends::Json(new)).await?;
    let one = format!("{path}/{}", made["client_id"].as_str().context("no id")?);
    let mut read = dashboard.get(REGISTRATION, &one).await?;
    read["client_description"] = "For the course".into();
    let saved = dashboard.call((REGISTRATION, 200), "PUT", &one, Sends::Json(read)).await?;
    ensure!(saved["client_description"] == "For the course", "{saved}");
    dashboard.call((REGISTRATION, 204), "DELETE", &one, Sends::Nothing).await.map(drop)
}
