//! Replays the calls of INDIGO IAM's new dashboard, with the token of an administrator who signed in to it.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Application, Browser, Client, Kind, PASSWORD, Person};

use super::{GROUP, PERSON, Program, Sends, World, patch, somebody};

/// The scopes that the dashboard requests for every user. Only administrators are granted all of them.
pub(super) const EVERYBODYS: &str =
    "openid email profile offline_access scim:read scim:write iam:admin.read iam:admin.write";
const CORE_GROUP: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";
pub(super) const ME: &str = "api/scim/controller/ScimMeController";
pub(super) const USERS: &str = "api/scim/controller/ScimUserController";
const REGISTRATIONS: &str = "registration/RegistrationApiController";
const GROUPS: &str = "api/scim/controller/ScimGroupController";

/// Registers the dashboard's OAuth client.
async fn registered(world: &World) -> Result<Application> {
    let redirect_uri = "https://dashboard.test/callback";
    let mut body = Application::body("dashboard", Kind::Confidential, redirect_uri);
    body["client"]["scope"] = EVERYBODYS.into();
    let client = world.realm.client_of(&world.cluster.node(world.leader)?.admin, &body).await?;
    for secret in [&client.secret, PASSWORD] {
        world.cluster.secret(secret);
    }
    Ok(Application::of(client, redirect_uri, Kind::Confidential))
}

/// Signs a user in to the dashboard, which requests the same scopes for every user. Returns an API client with their
/// token, and their browser.
pub(super) async fn signed_in(world: &World, dashboard: &Application, person: &Person) -> Result<(Program, Browser)> {
    let mut browser = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
    let at = world.follower()?;
    let tokens = dashboard.sign_in(&mut browser, at, person, EVERYBODYS).await?;
    world.cluster.secret(&tokens.access);
    Ok((Program { at: at.clone(), token: tokens.access }, browser))
}

async fn administrator(world: &World) -> Result<Person> {
    let admin = &world.cluster.node(world.leader)?.admin;
    let person = Person::create(admin, &world.realm, "ada").await?;
    let path = format!("/v1/realms/{}/users/{}/authorities/administrator", world.realm.id, person.id);
    admin.send("PUT", &path, "", bytes::Bytes::new()).await?.expect(200)?;
    Ok(person)
}

fn text(value: &Value) -> Result<&str> {
    value.as_str().with_context(|| format!("no text: {value}"))
}

async fn people(dashboard: &Program) -> Result<()> {
    let new = json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
        "userName": "mira",
        "name": { "givenName": "Mira", "familyName": "Test" },
        "emails": [{ "type": "work", "value": "mira@example.org", "primary": true }],
    });
    let made = dashboard.call((USERS, 201), "POST", "/scim/Users", Sends::Scim(new)).await?;
    let id = text(&made["id"])?;
    let (user, account) = (format!("/scim/Users/{id}"), format!("/iam/account/{id}"));
    for change in [
        json!({ "displayName": "Mira Test", "name": { "givenName": "Mira", "familyName": "Test", "middleName": "M" } }),
        json!({ "emails": [{ "type": "work", "value": "mira.test@example.org", "primary": true }] }),
        json!({ "active": false }),
        json!({ "active": true }),
        json!({ PERSON: { "serviceAccount": true } }),
    ] {
        dashboard.call((USERS, 204), "PATCH", &user, patch(&json!({ "op": "replace", "value": change }))).await?;
    }
    let found = dashboard
        .get(
            "api/account/search/AccountSearchController",
            "/iam/account/search?count=100&startIndex=0&filter=mira.test",
        )
        .await?;
    ensure!(found["totalResults"] == 1 && found["Resources"][0]["id"] == id, "{found}");

    let attributes = ("api/account/attributes/AccountAttributesController", format!("{account}/attributes"));
    let set = Sends::Json(json!({ "name": "nickname", "value": "mt" }));
    dashboard.call((attributes.0, 200), "PUT", &attributes.1, set).await?;
    let all = dashboard.get(attributes.0, &attributes.1).await?;
    ensure!(all == json!([{ "name": "nickname", "value": "mt" }]), "{all}");
    dashboard.call((attributes.0, 204), "DELETE", &format!("{}?name=nickname", attributes.1), Sends::Nothing).await?;

    let labels = ("api/account/labels/AccountLabelsController", format!("{account}/labels"));
    let set = Sends::Json(json!({ "prefix": "hr.cern", "name": "status", "value": null }));
    dashboard.call((labels.0, 200), "PUT", &labels.1, set).await?;
    // The label to remove is in the request body.
    let named = Sends::Form("prefix=hr.cern&name=status");
    dashboard.call((labels.0, 204), "DELETE", &labels.1, named).await?;
    let left = dashboard.get(labels.0, &labels.1).await?;
    ensure!(left == json!([]), "{left}");

    let end = ("api/account/lifecycle/AccountLifecycleController", format!("{account}/endTime"));
    dashboard.call((end.0, 200), "PUT", &end.1, Sends::Json(json!({ "endTime": "2099-01-31T12:00:00.000Z" }))).await?;
    dashboard.call((end.0, 200), "PUT", &end.1, Sends::Json(json!({}))).await?;
    let role = format!("{account}/authorities?authority=ROLE_ADMIN");
    for method in ["POST", "DELETE"] {
        let class = "api/account/authority/AccountAuthorityController";
        dashboard.call((class, 200), method, &role, Sends::Nothing).await?;
    }
    let shown = dashboard.get(USERS, &user).await?;
    ensure!(shown[PERSON]["endTime"].is_null() && shown[PERSON]["authorities"] == json!(["ROLE_USER"]), "{shown}");
    dashboard.call((USERS, 204), "DELETE", &user, Sends::Nothing).await.map(drop)
}

async fn groups(dashboard: &Program, person: &Person) -> Result<()> {
    let new = Sends::Scim(json!({ "displayName": "cms", "schemas": [CORE_GROUP] }));
    let parent = dashboard.call((GROUPS, 201), "POST", "/scim/Groups", new).await?;
    let above = json!({ "$ref": parent["meta"]["location"], "display": "cms", "value": parent["id"] });
    // The dashboard does not list the extension schema that it uses.
    let new = json!({ "displayName": "production", "schemas": [CORE_GROUP], GROUP: { "parentGroup": above } });
    let below = dashboard.call((GROUPS, 201), "POST", "/scim/Groups", Sends::Scim(new)).await?;
    ensure!(below["displayName"] == "cms/production", "{below}");
    let (id, sub) = (text(&parent["id"])?, text(&below["id"])?);
    let (group, rest) = (format!("/scim/Groups/{id}"), format!("/iam/group/{id}"));
    let search = "api/account/search/GroupSearchController";
    let page = dashboard.get(search, "/iam/group/search?count=10&startIndex=1&filter=prod").await?;
    ensure!(page["totalResults"] == 1 && page["Resources"][0]["id"] == sub, "{page}");
    let behind = dashboard.get(search, "/iam/group/search?startIndex=11").await?;
    ensure!(behind["totalResults"] == 2 && behind["Resources"] == json!([]), "{behind}");

    let member = json!([{ "$ref": "", "display": "Ada", "value": person.id }]);
    dashboard
        .call((GROUPS, 204), "PATCH", &group, patch(&json!({ "op": "add", "path": "members", "value": member })))
        .await?;
    for (kind, expected) in [("members", person.id.as_str()), ("subgroups", sub)] {
        let page = dashboard.get(GROUPS, &format!("{group}/{kind}?count=10&startIndex=1")).await?;
        let one = &page["Resources"][0];
        let right = page["totalResults"] == 1 && one["value"] == expected && one["$ref"].is_string();
        ensure!(right && one["display"].is_string(), "{kind}: {page}");
    }
    dashboard
        .call((GROUPS, 204), "PATCH", &group, patch(&json!({ "op": "remove", "path": "members", "value": member })))
        .await?;

    let describe = Sends::Json(json!({ "id": id, "description": "All of CMS" }));
    dashboard.call(("api/group/GroupController", 200), "PUT", &rest, describe).await?;
    let labels = ("api/group/GroupLabelsController", format!("{rest}/labels"));
    dashboard.call((labels.0, 200), "PUT", &labels.1, Sends::Json(json!({ "name": "wlcg.optional-group" }))).await?;
    let shown = dashboard.get(GROUPS, &group).await?;
    let told = (&shown[GROUP]["description"], &shown[GROUP]["labels"][0]["name"]);
    ensure!(told == (&json!("All of CMS"), &json!("wlcg.optional-group")), "{shown}");
    let unset = format!("{}?name=wlcg.optional-group", labels.1);
    dashboard.call((labels.0, 204), "DELETE", &unset, Sends::Nothing).await?;

    let manages = format!("/iam/account/{}/managed-groups", person.id);
    let managers = "api/account/group_manager/AccountGroupManagerController";
    dashboard.call((managers, 201), "POST", &format!("{manages}/{id}"), Sends::Nothing).await?;
    let listed = dashboard.get(managers, &format!("{rest}/group-managers")).await?;
    ensure!(listed[0]["id"] == person.id.as_str(), "{listed}");
    let managed = dashboard.get(managers, &manages).await?;
    ensure!(managed["managedGroups"][0]["name"] == "cms", "{managed}");
    dashboard.call((managers, 204), "DELETE", &format!("{manages}/{id}"), Sends::Nothing).await?;
    for one in [sub, id] {
        dashboard.call((GROUPS, 204), "DELETE", &format!("/scim/Groups/{one}"), Sends::Nothing).await?;
    }
    Ok(())
}

async fn clients(dashboard: &Program, person: &Person) -> Result<()> {
    let class = "api/client/management/ClientManagementAPIController";
    let new = json!({
        "client_name": "Analysis", "grant_types": ["client_credentials"], "scope": "openid storage.read:/",
        "token_endpoint_auth_method": "client_secret_basic", "contacts": ["ada@example.org"],
    });
    let made = dashboard.call((class, 201), "POST", "/iam/api/clients", Sends::Json(new)).await?;
    let (id, old) = (text(&made["client_id"])?, text(&made["client_secret"])?);
    let one = format!("/iam/api/clients/{id}");
    let read = dashboard.get(class, &one).await?;
    ensure!(read["client_name"] == "Analysis" && read.get("client_secret").is_none(), "{read}");
    let secret = dashboard.call((class, 201), "POST", &format!("{one}/secret"), Sends::Nothing).await?;
    let secret = text(&secret["client_secret"])?;
    // Save a form that has been open all along and still holds the old secret.
    let mut form = read.clone();
    form["client_description"] = "Batch jobs".into();
    form["client_secret"] = old.into();
    let saved = dashboard.call((class, 200), "PUT", &one, Sends::Json(form)).await?;
    ensure!(saved["client_description"] == "Batch jobs" && saved.get("client_secret").is_none(), "{saved}");
    let client = |secret: &str| Client { id: id.to_owned(), secret: secret.to_owned() };
    dashboard.at.ask_token(&client(secret), "openid").await?.expect(200)?;
    dashboard.at.ask_token(&client(old), "openid").await?.expect(401)?;
    for (switch, is_served) in [("disable", false), ("enable", true)] {
        dashboard.call((class, 200), "PATCH", &format!("{one}/{switch}"), Sends::Nothing).await?;
        let answer = dashboard.at.ask_token(&client(secret), "openid").await?;
        ensure!((answer.status == 200) == is_served, "{switch}: {} {}", answer.status, answer.body);
    }

    let owner = format!("{one}/owners/{}", person.id);
    dashboard.call((class, 201), "POST", &owner, Sends::Nothing).await?;
    let owners = dashboard.get(class, &format!("{one}/owners?startIndex=1&count=10")).await?;
    ensure!(owners["totalResults"] == 1 && owners["Resources"][0]["id"] == person.id.as_str(), "{owners}");
    let own = "api/account/client/AccountClientController";
    let search = "api/client/search/SearchClientController";
    for (class, path) in [
        (own, format!("/iam/account/{}/clients?count=10&startIndex=1", person.id)),
        (own, "/iam/account/me/clients?count=10&startIndex=1".to_owned()),
        (search, "/iam/api/search/clients?count=10&startIndex=1&searchType=name&search=analysis".to_owned()),
    ] {
        let page = dashboard.get(class, &path).await?;
        ensure!(page["totalResults"] == 1 && page["Resources"][0]["client_id"] == id, "{path}: {page}");
    }
    let all = dashboard.get(class, "/iam/api/clients?count=100&startIndex=1").await?;
    let all = all["Resources"].as_array().context("no list")?;
    ensure!(all.iter().any(|client| client["client_id"] == id), "{all:?}");
    dashboard.call((class, 204), "DELETE", &owner, Sends::Nothing).await?;
    dashboard.call((class, 204), "DELETE", &one, Sends::Nothing).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_new_dashboard_works_at_a_follower() -> Result<()> {
    let world = World::new().await?;
    let (client, ada) = (registered(&world).await?, administrator(&world).await?);
    let (dashboard, _) = signed_in(&world, &client, &ada).await?;
    // The notification bell in the header requests these on every page.
    let waiting = dashboard.get(REGISTRATIONS, "/registration/list/pending").await?;
    ensure!(waiting == json!([]), "{waiting}");
    let discovery = dashboard.get("OpenID Connect Discovery", "/.well-known/openid-configuration").await?;
    ensure!(discovery["scopes_supported"].is_array() && discovery["grant_types_supported"].is_array(), "{discovery}");
    // Without this role, the dashboard shows no administration pages.
    let me = dashboard.get(ME, "/scim/Me").await?;
    let roles = me[PERSON]["authorities"].as_array().with_context(|| format!("no authorities: {me}"))?;
    ensure!(roles.contains(&json!("ROLE_ADMIN")), "{me}");
    let profile = json!({ "displayName": "Ada", "name": { "givenName": "Ada", "familyName": "Test" } });
    dashboard.call((ME, 204), "PATCH", "/scim/Me", patch(&json!({ "op": "replace", "value": profile }))).await?;
    people(&dashboard).await?;
    groups(&dashboard, &ada).await?;
    clients(&dashboard, &ada).await?;

    let new = "another winter 48 harbour";
    let form = Sends::Multipart(&[("currentPassword", PASSWORD), ("updatedPassword", "another winter 48 harbour")]);
    world.cluster.secret(new);
    dashboard
        .call(("api/account/password_reset/PasswordUpdateController", 200), "POST", "/iam/password-update", form)
        .await?;
    somebody::uses_it(&world, &client).await?;
    world.cluster.finish().await
}
