//! Tests of the access decisions that applications request through AuthZEN.

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{
    Answer, Application, Browser, Foreign, Kind, Person, eventually, free_address, not_exercised, python, sized,
};

use crate::world::{PATIENCE, World};

/// Creates a realm with the roles and policies of the to-do list. Returns the fixture and the application's access
/// token.
async fn todo_list(nodes: usize) -> Result<(World, String)> {
    let world = World::new(nodes).await?;
    for role in ["editor", "admin --includes editor", "reviewer --includes editor"] {
        world.woadctl(&format!("app-role set main todo/{role}"))?;
    }
    let files = ["cedarschema", "cedar", "json"]
        .map(|ending| format!("--file {}/todo/todo.{ending}", env!("CARGO_MANIFEST_DIR")));
    world.woadctl(&format!("app-policy save main todo {}", files.join(" ")))?;
    let token = world.cluster.nodes[0].https.token(&world.todo).await?;
    Ok((world, token))
}

async fn ask(world: &World, place: usize, (token, path): (&str, &str), body: &Value) -> Result<Answer> {
    let at = &world.cluster.nodes[place].https;
    let request =
        at.request(Method::POST, &format!("/access/v1/{path}")).bearer_auth(token).header("x-request-id", "r 1");
    at.send(request.header("content-type", "application/json").body(body.to_string())).await
}

fn todo_of(owner: &str) -> Value {
    json!({ "type": "todo", "id": format!("of-{owner}"), "properties": { "ownerID": format!("{owner}@example.org") } })
}

fn question(person: &Person, action: &str, resource: &Value) -> Value {
    json!({ "subject": { "type": "user", "id": person.id }, "action": { "name": action }, "resource": resource })
}

/// The interoperability scenario of the AuthZEN working group (github.com/openid/authzen), with our own users.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_to_do_scenario_gives_its_expected_answers() -> Result<()> {
    let (world, token) = todo_list(1).await?;
    let post = async |path: &str, body: &Value| ask(&world, 0, (&token, path), body).await?.expect(200)?.json();
    let mut people = Vec::new();
    // The expected decisions are for: create, update another user's item, update their own, delete another user's item,
    // delete their own.
    for (name, roles, expected) in [
        ("ada", &["admin", "reviewer"][..], [true; 5]),
        ("mira", &["editor"], [true, false, true, false, true]),
        ("olaf", &["editor"], [true, false, true, false, true]),
        ("ben", &[], [false; 5]),
        ("zoe", &[], [false; 5]),
    ] {
        let person = world.person(name).await?;
        for role in roles {
            world.woadctl(&format!("app-role grant main todo/{role} --user {name}"))?;
        }
        let (own, other, any) = (todo_of(name), todo_of("helen"), json!({ "type": "todo", "id": "1" }));
        let reads = [("can_read_user", &json!({ "type": "user", "id": "ben@example.org" })), ("can_read_todos", &any)];
        let (update, delete) = ("can_update_todo", "can_delete_todo");
        let changes = [("can_create_todo", &any), (update, &other), (update, &own), (delete, &other), (delete, &own)];
        for ((action, resource), expected) in
            reads.into_iter().chain(changes).zip([true; 2].into_iter().chain(expected))
        {
            let answer = post("evaluation", &question(&person, action, resource)).await?;
            ensure!(
                answer["decision"] == expected && answer.get("context").is_none() == expected,
                "{name} {action}: {answer}"
            );
        }
        let mut batch = question(&person, update, &other);
        batch["evaluations"] = json!([{}, { "resource": own }]);
        let answers = post("evaluations", &batch).await?;
        ensure!(
            (0..2).all(|place| answers["evaluations"][place]["decision"] == expected[place + 1]),
            "{name}: {answers}"
        );
        people.push(person);
    }

    let deleting = question(&people[1], "can_delete_todo", &todo_of("olaf"));
    let refusal = post("evaluation", &deleting).await?;
    ensure!(refusal["context"]["grants"] == json!([{ "role": "admin", "granted_by": "administrators" }]), "{refusal}");
    let actions = post("search/action", &deleting).await?;
    ensure!(actions["results"] == json!([{ "name": "can_create_todo" }, { "name": "can_read_todos" }]), "{actions}");
    let (mut search, mut found) = (deleting.clone(), Vec::new());
    search["page"] = json!({ "limit": 1, "token": null });
    while search["page"]["token"] != "" {
        let page = post("search/subject", &search).await?;
        found.extend(page["results"].as_array().into_iter().flatten().map(|one| one["id"].clone()));
        search["page"]["token"] = page["page"]["next_token"].clone();
    }
    ensure!(found.len() == 2 && [0, 2].iter().all(|place| found.contains(&json!(people[*place].id))), "{found:?}");

    let other = world.cluster.client(0, &world.realm, "other").await?;
    let other = ask(&world, 0, (&world.cluster.nodes[0].https.token(&other).await?, "evaluation"), &deleting).await?;
    ensure!(other.json()?["context"]["reason"] == "no_policies" && other.header("x-request-id") == "r 1", "{other:?}");
    ask(&world, 0, ("none", "evaluation"), &deleting).await?.expect(401)?;
    ask(&world, 0, (&token, "evaluation"), &json!({ "subject": deleting["subject"] })).await?.expect(400)?;
    let metadata = world.cluster.nodes[0].https.get("/.well-known/authzen-configuration").await?.json()?;
    ensure!(metadata["access_evaluation_endpoint"].as_str().is_some_and(|url| url.ends_with("/access/v1/evaluation")));
    ensure!(world.woadctl("access main --role todo/editor --csv")?.lines().count() == 5);
    world.cluster.finish().await
}

/// Checks three routes of the sample application, which requests its decisions from the third node.
async fn three_routes_are_protected(world: &World, mira: &Person) -> Result<()> {
    let Some(python) = python() else { return not_exercised("no Python") };
    let (address, third) = (free_address()?, &world.cluster.nodes[2]);
    let _application = Foreign::python(&python, "todo_app.py")
        .env("WOAD", format!("https://{}", world.gate.authority()))
        .env("WOAD_AUTHORITY", world.file("woad.pem", world.cluster.authority.pem())?)
        .env("CLIENT_ID", &world.todo.id)
        .env("CLIENT_SECRET", &world.todo.secret)
        .env("PORT", address.port().to_string())
        .spawn()?;
    let portal = Application::register(&third.admin, &world.realm, "portal", Kind::Confidential).await?;
    let mut browser = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
    let token = portal.sign_in(&mut browser, &third.https, mira, "openid").await?.access;
    ask(world, 2, (&token, "evaluation"), &question(mira, "can_read_todos", &todo_of("mira"))).await?.expect(403)?;
    eventually("the application listens", PATIENCE, async || tokio::net::TcpStream::connect(address).await.ok())
        .await?;
    let client = reqwest::Client::builder().no_proxy().build()?;
    for (command, expected) in [("grant", [200, 200, 200]), ("withdraw", [200, 403, 403])] {
        world.woadctl(&format!("app-role {command} main todo/editor --user mira"))?;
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
async fn a_role_withdrawn_at_one_node_is_refused_at_another_at_once() -> Result<()> {
    let (mut world, token) = todo_list(3).await?;
    let mira = world.person("mira").await?;
    three_routes_are_protected(&world, &mira).await?;
    let (creating, given) =
        (question(&mira, "can_create_todo", &todo_of("mira")), json!({ "role": "todo/editor", "user": "mira" }));
    let may = async || {
        anyhow::Ok(ask(&world, 2, (&token, "evaluation"), &creating).await?.expect(200)?.json()?["decision"].take())
    };
    for round in 0..sized(20, 1000) {
        world.call("POST", "/application-roles/assignments", &given).await?.expect(200)?;
        ensure!(may().await? == true, "round {round}");
        world
            .call("DELETE", "/application-roles/assignments?role=todo/editor&user=mira", &Value::Null)
            .await?
            .expect(204)?;
        ensure!(may().await? == false, "round {round}");
    }
    world.call("POST", "/application-roles/assignments", &given).await?.expect(200)?;
    let ban = json!({ "files": { "ban.cedar": "forbid (principal, action, resource);" } });
    for (change, expected) in [(ban, false), (json!({ "from_version": 1 }), true)] {
        world.call("PATCH", "/clients/todo/policies", &change).await?.expect(200)?;
        ensure!(may().await? == expected, "{change}");
    }
    for place in [0, 1] {
        world.cluster.nodes[place].kill().await?;
    }
    ask(&world, 2, (&token, "evaluation"), &creating).await?.expect(503)?;
    world.cluster.stop().await
}

#[tokio::test]
async fn the_sample_application_takes_nothing_but_true_for_a_permit() -> Result<()> {
    let Some(python) = python() else { return not_exercised("no Python") };
    let seen = Foreign::python(&python, "todo_app_misled.py").output(PATIENCE).await?;
    ensure!(seen.trim() == "[False, False, False, False, False, True]", "{seen}");
    Ok(())
}
