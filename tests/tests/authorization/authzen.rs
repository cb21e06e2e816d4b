//! Tests of the access decisions that applications request through AuthZEN.

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{
    Browser, ClientType, ExternalProgram, HttpResponse, TestApplication, TestUser, eventually, find_python,
    free_address, quick_or_full, skip_test,
};

use crate::fixture::{Fixture, TIMEOUT};

/// Creates a realm with the roles and policies of the to-do list. Returns the fixture and the application's access
/// token.
async fn setup_todo_list(nodes: usize) -> Result<(Fixture, String)> {
    let fixture = Fixture::new(nodes).await?;
    for role in ["editor", "admin --includes editor", "reviewer --includes editor"] {
        fixture.woadctl(&format!("app-role create main todo/{role}"))?;
    }
    let files = ["cedarschema", "cedar", "json"]
        .map(|extension| format!("--file {}/todo/todo.{extension}", env!("CARGO_MANIFEST_DIR")));
    fixture.woadctl(&format!("app-policy update main todo {}", files.join(" ")))?;
    let token = fixture.cluster.nodes[0].https.obtain_token(&fixture.todo_client).await?;
    Ok((fixture, token))
}

async fn post_authzen(fixture: &Fixture, index: usize, token: &str, path: &str, body: &Value) -> Result<HttpResponse> {
    let endpoint = &fixture.cluster.nodes[index].https;
    let request =
        endpoint.request(Method::POST, &format!("/access/v1/{path}")).bearer_auth(token).header("x-request-id", "r 1");
    endpoint.send(request.header("content-type", "application/json").body(body.to_string())).await
}

fn todo_resource(owner: &str) -> Value {
    json!({ "type": "todo", "id": format!("of-{owner}"), "properties": { "ownerID": format!("{owner}@example.org") } })
}

fn evaluation_request(user: &TestUser, action: &str, resource: &Value) -> Value {
    json!({ "subject": { "type": "user", "id": user.id }, "action": { "name": action }, "resource": resource })
}

/// The interoperability scenario of the AuthZEN working group (github.com/openid/authzen), with our own users.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn authzen_todo_scenario_returns_the_expected_decisions() -> Result<()> {
    let (fixture, token) = setup_todo_list(1).await?;
    let post = async |path: &str, body: &Value| {
        post_authzen(&fixture, 0, &token, path, body).await?.expect_status(200)?.json()
    };
    let mut users = Vec::new();
    // The expected decisions are for: create, update another user's item, update their own, delete another user's item,
    // delete their own.
    for (name, roles, expected) in [
        ("ada", &["admin", "reviewer"][..], [true; 5]),
        ("mira", &["editor"], [true, false, true, false, true]),
        ("olaf", &["editor"], [true, false, true, false, true]),
        ("ben", &[], [false; 5]),
        ("zoe", &[], [false; 5]),
    ] {
        let user = fixture.create_user(name).await?;
        for role in roles {
            fixture.woadctl(&format!("app-role grant main todo/{role} --user {name}"))?;
        }
        let own_todo = todo_resource(name);
        let other_todo = todo_resource("helen");
        let any_todo = json!({ "type": "todo", "id": "1" });
        let reads =
            [("can_read_user", &json!({ "type": "user", "id": "ben@example.org" })), ("can_read_todos", &any_todo)];
        let update = "can_update_todo";
        let delete = "can_delete_todo";
        let changes = [
            ("can_create_todo", &any_todo),
            (update, &other_todo),
            (update, &own_todo),
            (delete, &other_todo),
            (delete, &own_todo),
        ];
        for ((action, resource), expected) in
            reads.into_iter().chain(changes).zip([true; 2].into_iter().chain(expected))
        {
            let response = post("evaluation", &evaluation_request(&user, action, resource)).await?;
            ensure!(
                response["decision"] == expected && response.get("context").is_none() == expected,
                "{name} {action}: {response}"
            );
        }
        let mut batch = evaluation_request(&user, update, &other_todo);
        batch["evaluations"] = json!([{}, { "resource": own_todo }]);
        let responses = post("evaluations", &batch).await?;
        ensure!(
            (0..2).all(|index| responses["evaluations"][index]["decision"] == expected[index + 1]),
            "{name}: {responses}"
        );
        users.push(user);
    }

    let deleting = evaluation_request(&users[1], "can_delete_todo", &todo_resource("olaf"));
    let error = post("evaluation", &deleting).await?;
    ensure!(error["context"]["grants"] == json!([{ "role": "admin", "granted_by": "administrators" }]), "{error}");
    let actions = post("search/action", &deleting).await?;
    ensure!(actions["results"] == json!([{ "name": "can_create_todo" }, { "name": "can_read_todos" }]), "{actions}");
    let mut search = deleting.clone();
    let mut found = Vec::new();
    search["page"] = json!({ "limit": 1, "token": null });
    while search["page"]["token"] != "" {
        let page = post("search/subject", &search).await?;
        found.extend(page["results"].as_array().into_iter().flatten().map(|result| result["id"].clone()));
        search["page"]["token"] = page["page"]["next_token"].clone();
    }
    ensure!(found.len() == 2 && [0, 2].iter().all(|index| found.contains(&json!(users[*index].id))), "{found:?}");

    let other_client = fixture.cluster.create_client(0, &fixture.realm, "other").await?;
    let denial = post_authzen(
        &fixture,
        0,
        &fixture.cluster.nodes[0].https.obtain_token(&other_client).await?,
        "evaluation",
        &deleting,
    )
    .await?;
    ensure!(
        denial.json()?["context"]["reason"] == "no_policies" && denial.header("x-request-id") == "r 1",
        "{denial:?}"
    );
    post_authzen(&fixture, 0, "none", "evaluation", &deleting).await?.expect_status(401)?;
    post_authzen(&fixture, 0, &token, "evaluation", &json!({ "subject": deleting["subject"] }))
        .await?
        .expect_status(400)?;
    let metadata = fixture.cluster.nodes[0].https.get("/.well-known/authzen-configuration").await?.json()?;
    ensure!(metadata["access_evaluation_endpoint"].as_str().is_some_and(|url| url.ends_with("/access/v1/evaluation")));
    ensure!(fixture.woadctl("access main --role todo/editor --csv")?.lines().count() == 5);
    fixture.cluster.finish().await
}

/// Checks three routes of the sample application, which requests its decisions from the third node.
async fn assert_sample_routes_protected(fixture: &Fixture, mira: &TestUser) -> Result<()> {
    let Some(python) = find_python() else { return skip_test("no Python") };
    let address = free_address()?;
    let third_node = &fixture.cluster.nodes[2];
    let _application = ExternalProgram::python(&python, "todo_app.py")
        .env("WOAD", format!("https://{}", fixture.load_balancer.authority()))
        .env("WOAD_AUTHORITY", fixture.write_file("woad.pem", fixture.cluster.ca.pem())?)
        .env("CLIENT_ID", &fixture.todo_client.id)
        .env("CLIENT_SECRET", &fixture.todo_client.secret)
        .env("PORT", address.port().to_string())
        .spawn()?;
    let portal =
        TestApplication::register(&third_node.admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
    let token = portal.sign_in(&mut browser, &third_node.https, mira, "openid").await?.access_token;
    post_authzen(fixture, 2, &token, "evaluation", &evaluation_request(mira, "can_read_todos", &todo_resource("mira")))
        .await?
        .expect_status(403)?;
    eventually("the application listens", TIMEOUT, async || tokio::net::TcpStream::connect(address).await.ok()).await?;
    let client = reqwest::Client::builder().no_proxy().build()?;
    for (command, expected) in [("grant", [200, 200, 200]), ("revoke", [200, 403, 403])] {
        fixture.woadctl(&format!("app-role {command} main todo/editor --user mira"))?;
        for ((method, path), expected) in
            [(Method::GET, ""), (Method::POST, ""), (Method::DELETE, "/1")].into_iter().zip(expected)
        {
            let status = client
                .request(method, format!("http://{address}/todos{path}"))
                .bearer_auth(&token)
                .send()
                .await?
                .status();
            ensure!(status == expected, "after {command}: {status}");
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn role_revoked_on_one_node_is_denied_on_another_immediately() -> Result<()> {
    let (mut fixture, token) = setup_todo_list(3).await?;
    let mira = fixture.create_user("mira").await?;
    assert_sample_routes_protected(&fixture, &mira).await?;
    let create_request = evaluation_request(&mira, "can_create_todo", &todo_resource("mira"));
    let role_assignment = json!({ "role": "todo/editor", "user": "mira" });
    let fetch_decision = async || {
        anyhow::Ok(post_authzen(&fixture, 2, &token, "evaluation", &create_request).await?.expect_status(200)?.json()?["decision"].take())
    };
    for round in 0..quick_or_full(20, 1000) {
        fixture.admin_request("POST", "/application-roles/assignments", &role_assignment).await?.expect_status(200)?;
        ensure!(fetch_decision().await? == true, "round {round}");
        fixture
            .admin_request("DELETE", "/application-roles/assignments?role=todo/editor&user=mira", &Value::Null)
            .await?
            .expect_status(204)?;
        ensure!(fetch_decision().await? == false, "round {round}");
    }
    fixture.admin_request("POST", "/application-roles/assignments", &role_assignment).await?.expect_status(200)?;
    let ban = json!({ "files": { "ban.cedar": "forbid (principal, action, resource);" } });
    for (change, expected) in [(ban, false), (json!({ "from_version": 1 }), true)] {
        fixture.admin_request("PATCH", "/clients/todo/policies", &change).await?.expect_status(200)?;
        ensure!(fetch_decision().await? == expected, "{change}");
    }
    for index in [0, 1] {
        fixture.cluster.nodes[index].kill().await?;
    }
    post_authzen(&fixture, 2, &token, "evaluation", &create_request).await?.expect_status(503)?;
    fixture.cluster.stop().await
}

#[tokio::test]
async fn sample_application_treats_only_true_as_a_permit() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("no Python") };
    let output = ExternalProgram::python(&python, "todo_app_misled.py").output(TIMEOUT).await?;
    ensure!(output.trim() == "[False, False, False, False, False, True]", "{output}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_item_is_denied_without_failing_its_batch() -> Result<()> {
    let (fixture, token) = setup_todo_list(1).await?;
    let mut batch = evaluation_request(&fixture.create_user("mira").await?, "can_read_todos", &Value::Null);
    let valid = json!({ "resource": { "type": "todo", "id": "1" } });
    batch["evaluations"] = json!([valid, {}, { "resource": { "type": "todo" } }, valid]);
    for (semantic, expected) in
        [("execute_all", json!([true, false, false, true])), ("deny_on_first_deny", json!([true, false]))]
    {
        batch["options"] = json!({ "evaluations_semantic": semantic });
        let response = post_authzen(&fixture, 0, &token, "evaluations", &batch).await?.expect_status(200)?.json()?;
        let decisions: Value =
            response["evaluations"].as_array().into_iter().flatten().map(|item| item["decision"].clone()).collect();
        ensure!(decisions == expected && response["evaluations"][1]["context"]["error"]["status"] == 400, "{response}");
    }
    let endpoint = &fixture.cluster.nodes[0].https;
    let request = endpoint.request(Method::POST, "/access/v1/evaluations").bearer_auth(&token);
    endpoint.send(request.header("content-type", "text/plain").body(batch.to_string())).await?.expect_status(400)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_with_a_maximum_staleness_gets_decisions_on_known_users_without_a_quorum() -> Result<()> {
    let (fixture, token) = setup_todo_list(3).await?;
    let user = fixture.create_user("ada").await?;
    fixture.assert_woadctl_fails("client update main todo --max-staleness 6m", "at most 300 seconds")?;
    fixture.woadctl("client update main todo --max-staleness 5m")?;
    let post = async |path: &str, body: &Value| post_authzen(&fixture, 0, &token, path, body).await;
    let any_todo = json!({ "type": "todo", "id": "1" });
    let permitted = evaluation_request(&user, "can_read_todos", &any_todo);
    let denied = evaluation_request(&user, "can_create_todo", &any_todo);
    let mut unknown_user = permitted.clone();
    unknown_user["subject"]["id"] = json!("created-elsewhere");
    // With this request the node learns of the setting.
    post("evaluation", &permitted).await?.expect_status(200)?;

    for node in &fixture.cluster.nodes[1..] {
        node.pause()?;
    }
    let responses = tokio::join!(
        post("evaluation", &permitted),
        post("evaluations", &denied),
        post("evaluation", &unknown_user),
        post("search/action", &permitted),
    );
    for node in &fixture.cluster.nodes[1..] {
        node.resume()?;
    }
    ensure!(responses.0?.expect_status(200)?.json()?["decision"] == true);
    ensure!(responses.1?.expect_status(200)?.json()?["decision"] == false);
    responses.2?.expect_status(503)?;
    responses.3?.expect_status(503)?;
    fixture.cluster.finish().await
}
