//! Tests of `woadctl config export`, `plan`, `apply` and `drift`.

use std::fmt::Write as _;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Client, ExternalProgram, eventually, find_program, quick_or_full};

use crate::fixture::{Fixture, TIMEOUT};

const SECRET: &str = "a secret of the to-do list, long enough";
const NO_CHANGES: &str = "nothing to change\n";

impl Fixture {
    /// Runs a `woadctl config` command on a file with this text, written next to the files that the example refers to.
    fn run_config(&self, args: &str, text: &str) -> Result<String> {
        self.woadctl(&format!("config {args} --file {}", self.write_file("realm.yaml", text)?.display()))
    }

    fn assert_config_rejected(&self, args: &str, text: &str, expected_error: &str) -> Result<()> {
        let message = self
            .run_config(args, text)
            .err()
            .with_context(|| format!("{args} is not rejected: {expected_error}"))?
            .to_string();
        ensure!(message.contains(expected_error) && !message.contains(SECRET), "{message}");
        Ok(())
    }

    /// Returns the JSON output of `plan` or `drift`, regardless of the exit code.
    fn config_steps(&self, command: &str, text: &str) -> Result<Value> {
        let socket = self.cluster.nodes[self.admin_node].data_dir().join("woad.sock");
        let file = self.write_file("realm.yaml", text)?;
        let mut woadctl = std::process::Command::new(find_program("woadctl")?);
        let output = woadctl
            .arg("--socket")
            .arg(socket)
            .args(["-o", "json", "config", command, "main", "--file"])
            .arg(file)
            .output()?;
        Ok(serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>().next().context("no output")??)
    }

    async fn accepts_secret(&self, secret: &str) -> Result<bool> {
        let todo = Client { id: "todo".to_owned(), secret: secret.to_owned() };
        Ok(self.cluster.nodes[0].https.request_token(&todo, "storage.read:/lab/").await?.status == 200)
    }
}

/// Creates a realm and applies the example configuration. Returns the fixture and the example's text.
async fn setup_example_realm() -> Result<(Fixture, String)> {
    let fixture = Fixture::new(1).await?;
    fixture.woadctl("client delete main todo --yes")?;
    let read_example = |name| std::fs::read_to_string(format!("{}/todo/{name}", env!("CARGO_MANIFEST_DIR")));
    for name in ["todo.cedar", "todo.cedarschema"] {
        fixture.write_file(name, &read_example(name)?)?;
    }
    for name in ["todo.secret", "campus.secret"] {
        fixture.write_file(name, &format!("{SECRET}\r\n"))?;
    }
    fixture.cluster.register_secret(SECRET);
    let text = read_example("realm.yaml")?;
    let output = fixture.run_config("apply main --delete", &text)?;
    ensure!(output.contains("+ clients todo") && !output.contains(SECRET), "{output}");
    Ok((fixture, text))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn plan_is_empty_after_apply_and_the_existing_secret_works() -> Result<()> {
    let (fixture, text) = setup_example_realm().await?;
    let exported = fixture.woadctl("config export main")?;
    ensure!(!exported.contains(SECRET));
    let audit_position = async || {
        anyhow::Ok(
            fixture
                .admin_request("GET", "/configuration/sections/realm", &Value::Null)
                .await?
                .expect_status(200)?
                .json()?["position"]
                .take(),
        )
    };
    let before = audit_position().await?;
    for equivalent_config in [&text, &exported, &format!("\u{feff}{}", text.replace('\n', "\r\n"))] {
        let output = fixture.run_config("apply main", equivalent_config)?;
        ensure!(output == NO_CHANGES, "{output}");
    }
    ensure!(audit_position().await? == before);

    let changed = text.replace("    allow_introspection: true\n", "").replace("client_id: woad", "client_id: iam");
    let plan = fixture.run_config("plan main", &changed)?;
    ensure!(
        plan.contains("allow_introspection: true -> unset") && plan.contains("2 to change") && !plan.contains("secret"),
        "{plan}"
    );
    fixture.run_config("apply main", &changed)?;
    ensure!(fixture.run_config("plan main", &changed)? == NO_CHANGES && fixture.accepts_secret(SECRET).await?);
    let new_secret = SECRET.to_uppercase();
    fixture.write_file("todo.secret", &new_secret)?;
    ensure!(fixture.run_config("apply main", &changed)?.contains("secret: will be written"));
    ensure!(fixture.accepts_secret(&new_secret).await? && !fixture.accepts_secret(SECRET).await?);

    for (old, new, expected_error) in [
        ("client_name:", "clientname:", "clientname"),
        ("{file: todo.secret}", SECRET, "by reference"),
        ("{file: campus.secret}", SECRET, "by reference"),
        ("{file: todo.secret}", "{env: WOAD_NOT_SET}", "WOAD_NOT_SET is not set"),
        ("[client_credentials]", "[magic]", "grant_types"),
        ("roles:", "rolls:", "unknown section rolls; the sections are"),
        ("groups: [lab/editors]", "groups: [lab/missing-group]", "lab/missing-group"),
        ("  lab: {", "  lab/editors: {", "duplicate"),
    ] {
        fixture.assert_config_rejected("plan main", &changed.replace(old, new), expected_error)?;
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn missing_section_is_unmanaged_and_empty_section_deletes_only_with_the_delete_flag() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    for group in ["cms", "cms/pilots"] {
        fixture.woadctl(&format!("group create main {group}"))?;
    }
    ensure!(fixture.run_config("plan main", "scopes: []\n")? == NO_CHANGES);
    let plan = fixture.run_config("plan main", "groups: []\n")?;
    ensure!(
        plan.contains("- groups cms\n") && plan.contains("- groups cms/pilots\n") && plan.contains("2 to delete"),
        "{plan}"
    );
    fixture.assert_config_rejected("plan main", "groups:\n", "write [] for none")?;
    fixture.assert_config_rejected("apply main", "groups: []\n", "add --delete")?;
    fixture.assert_config_rejected("apply main", "scope_policies: []\n", "add --delete")?;
    fixture.assert_config_rejected("plan main", "groups: {CMS: {}}\n", "must be written as cms")?;
    ensure!(fixture.run_config("plan main", "groups: []\n")? == plan);
    fixture.run_config("apply main --delete", "groups: []\n")?;
    ensure!(fixture.run_config("plan main", "groups: []\n")? == NO_CHANGES);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn manual_change_is_reported_with_its_author_and_not_overwritten() -> Result<()> {
    let (fixture, text) = setup_example_realm().await?;
    ensure!(fixture.run_config("drift main", &text)? == "no drift\n");
    let renamed = text.replace("To-do list", "Tasks");
    let id = fixture.config_steps("plan", &renamed)?["id"].as_str().context("no id")?.to_owned();
    ensure!(fixture.run_config("drift main", &renamed)? == "no drift\n");
    fixture
        .admin_request("PATCH", "/clients/todo", &json!({ "client_uri": "https://todo.example/" }))
        .await?
        .expect_status(200)?;
    let drift = fixture.config_steps("drift", &text)?;
    let author = drift["steps"][0]["author"][0].as_str().unwrap_or_default();
    ensure!(drift["steps"][0]["changes"][0]["field"] == "client_uri" && author.starts_with("operator "), "{drift}");
    fixture.assert_config_rejected("drift main", &text, "issues to resolve: 1")?;
    fixture.assert_config_rejected("apply main", &renamed, "--overwrite")?;
    fixture.assert_config_rejected(
        &format!("apply main --overwrite --plan {id}"),
        &renamed,
        "since that plan was created",
    )?;
    // Once the files include the manual change, it no longer blocks an apply.
    let with_manual_change =
        renamed.replace("    allow_introspection", "    client_uri: https://todo.example/\n    allow_introspection");
    let id = fixture.config_steps("plan", &with_manual_change)?["id"].as_str().context("no id")?.to_owned();
    fixture.run_config(&format!("apply main --plan {id}"), &with_manual_change)?;

    // A secret that was rotated manually may have leaked, so an apply must not silently restore it.
    fixture.admin_request("POST", "/clients/todo/rotate-secret", &Value::Null).await?.expect_status(200)?;
    fixture.assert_config_rejected("apply main", &with_manual_change, "--overwrite")?;
    ensure!(!fixture.accepts_secret(SECRET).await?);
    fixture.run_config("apply main --overwrite", &with_manual_change)?;
    ensure!(fixture.accepts_secret(SECRET).await?);

    // Manual changes between an export and the first apply are protected too.
    fixture.woadctl("group create main atlas")?;
    let exported = fixture.woadctl("config export main")?;
    fixture
        .admin_request("PATCH", "/groups/name:atlas", &json!({ "description": "by hand" }))
        .await?
        .expect_status(200)?;
    fixture.assert_config_rejected("apply main", &exported, "--overwrite")?;
    let stale_plan = json!({ "items": [{ "section": "groups", "name": "atlas", "fields": {}, "seen": "0" }] });
    let response_body =
        fixture.admin_request("POST", "/configuration/apply", &stale_plan).await?.expect_status(200)?.body;
    ensure!(response_body.contains("after the plan was made"), "{response_body}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_applies_only_permitted_config_and_can_retry_after_a_kill() -> Result<()> {
    let mut fixture = Fixture::new(3).await?;
    let ci = json!({ "client_name": "CI", "grant_types": ["client_credentials"], "scope": "iam:admin.read iam:admin.write" });
    let robot = fixture
        .realm
        .create_client_from(&fixture.cluster.nodes[0].admin, &json!({ "client_id": "ci", "client": ci }))
        .await?;
    let count = quick_or_full(250, 10_000);
    let mut text =
        "realm: {issuer: 'https://other.example/'}\nsettings: {access_token_alg: RS256}\nclients:\n".to_owned();
    writeln!(text, "  ci: {ci}")?;
    for number in 0..count {
        writeln!(text, "  c{number:05}: {{client_name: Robot {number}, grant_types: [client_credentials]}}")?;
    }
    let file = fixture.write_file("many.yaml", &text)?;
    let trusted = fixture.write_file("woad.pem", fixture.cluster.ca.pem())?;
    let apply = |token: &str, realm: &str| {
        let args = ["config", "apply", realm, "--url", &fixture.realm.issuer, "--delete", "--file"];
        anyhow::Ok(
            ExternalProgram::new(&find_program("woadctl")?)
                .args(args)
                .arg(&file)
                .arg("--ca-file")
                .arg(&trusted)
                .env("WOAD_OPERATOR_TOKEN", token),
        )
    };
    let https = fixture.cluster.nodes[2].https.clone();
    let obtain_token = async |scope| {
        anyhow::Ok(woad_tests::TokenSet::from_response(https.request_token(&robot, scope).await?)?.access_token)
    };
    let read_token = obtain_token("iam:admin.read").await?;
    let write_token = obtain_token("iam:admin.write").await?;
    for (token, realm) in
        [(&https.obtain_token(&fixture.todo_client).await?, "main"), (&read_token, "main"), (&write_token, "other")]
    {
        let rejection = apply(token, realm)?.output(TIMEOUT).await.err().context("not rejected")?.to_string();
        ensure!(rejection.contains("exit status: 1"), "{rejection}");
    }
    fixture.admin_request("GET", "/clients/c00000", &Value::Null).await?.expect_status(404)?;

    let first = apply(&write_token, "main")?.spawn()?;
    let retry_command = apply(&write_token, "main")?;
    let without_itself = apply(&write_token, "main")?;
    let has_begun = async || {
        fixture
            .admin_request("GET", "/clients/c00003", &Value::Null)
            .await
            .ok()
            .filter(|response| response.status == 200)
    };
    eventually("the first apply has begun", quick_or_full(1, 4) * TIMEOUT, has_begun).await?;
    drop(first);
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.cluster.nodes[leader].kill().await?;
    fixture.cluster.nodes[leader].start(None)?;
    fixture.cluster.nodes[leader].wait_until_ready().await?;
    let output = retry_command.output(6 * TIMEOUT).await?;
    ensure!(
        output.contains("access_token_alg: stays")
            && output.contains("issuer: stays")
            && output.contains("- clients todo"),
        "{output}"
    );

    let exported = fixture.woadctl("config export main")?;
    ensure!(exported.matches("client_name: ").count() == count + 1 && exported.contains("access_token_alg: ES256"));
    ensure!(fixture.run_config("apply main", &exported)? == NO_CHANGES);
    ensure!(fixture.run_config("plan main", &text.replace("RS256", "ES256"))?.ends_with(NO_CHANGES));
    fixture.write_file("many.yaml", &text.replace("  ci:", "  other:"))?;
    let error = without_itself.output(6 * TIMEOUT).await.err().context("the client deleted itself")?.to_string();
    ensure!(error.contains("This client is applying the files"), "{error}");
    fixture.cluster.finish().await
}

const CMS_CONFIG: &str = r#"
groups: {cms: {}, cms/prod: {}, lhc: {}}
settings: {registration_groups: cms, second_factor_groups: cms/prod}
roles: {todo/editor: {groups: [cms]}, todo/guest: {}}
application_policies:
  todo:
    s.cedarschema: "entity Item; action read appliesTo { principal: User, resource: Item };"
    p.cedar: 'forbid (principal in Group::"cms/prod", action, resource);'
scope_policies: [{rule: PERMIT}, {rule: DENY, group: cms, scopes: [email]}, {rule: DENY, user: carl, scopes: [phone]}]
rules_of_use: {url: "https://example.org/aup"}
"#;

/// Creates a realm in which `carl` is a member of `cms`.
async fn setup_realm_with_member() -> Result<Fixture> {
    let fixture = Fixture::new(1).await?;
    fixture.admin_request("POST", "/users", &json!({ "user_name": "carl" })).await?.expect_status(201)?;
    fixture.run_config("apply main --delete", CMS_CONFIG)?;
    fixture.woadctl("member add main cms carl")?;
    fixture.woadctl("app-role grant main todo/guest --user carl")?;
    Ok(fixture)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failing_change_writes_nothing_and_a_file_can_rename_a_group() -> Result<()> {
    let fixture = setup_realm_with_member().await?;
    let before = fixture.woadctl("config export main")?;
    let replaced = CMS_CONFIG.replace("cms", "lhc/exp");
    let renamed = replaced.replace("lhc/exp: {}", "lhc/exp: {renamed_from: cms}");
    for (text, expected_error) in [
        (replaced, "renamed_from"),
        (
            renamed.replace("exp/prod", "exp/run").replace("run: {}", "run: {renamed_from: cms/prod}"),
            "write `renamed_from: lhc/exp/prod`",
        ),
        (renamed.replace("lhc/exp/prod: {}, ", ""), "which the files do not list"),
        (renamed.replace("group: lhc/exp", "group: cms"), "No such group: cms"),
        (renamed.replace("lhc: {}", "lhc: {}, cms: {}"), "A later step renames"),
        (CMS_CONFIG.replace("cms/prod: {}", "new: {}"), "Cedar policies of client todo (p.cedar)"),
        (format!("{CMS_CONFIG}clients: []"), "A later step renames or deletes"),
    ] {
        fixture.assert_config_rejected("plan main", &text, expected_error)?;
        fixture.assert_config_rejected("apply main --delete", &text, "nothing was done")?;
    }
    ensure!(fixture.woadctl("config export main")? == before);

    // The same file changes the role and renames its group.
    let renamed = renamed.replace("{groups: [lhc/exp]", "{groups: [lhc/exp, lhc]");
    let output = fixture.run_config("apply main", &renamed)?;
    ensure!(
        output.contains(r#"name: "cms" -> "lhc/exp""#) && output.contains("0 to create, 2 to change, 0 to delete"),
        "{output}"
    );
    ensure!(output.contains("and join lhc with its roles and denials"), "{output}");
    ensure!(fixture.run_config("plan main", &renamed)? == NO_CHANGES);
    ensure!(fixture.woadctl("member list main lhc/exp")?.contains("carl"));
    let capitals = renamed.replace("lhc/exp", "lhc/EXP").replace("from: cms", "from: lhc/exp");
    fixture.run_config("apply main", &capitals)?;
    ensure!(fixture.run_config("plan main", &capitals)? == NO_CHANGES);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn plan_reports_what_users_lose_and_an_export_applies_to_another_realm() -> Result<()> {
    let fixture = setup_realm_with_member().await?;
    for (old, new, effect) in [
        ("/aup", "/aup2", "all users must sign again"),
        (", todo/guest: {}", "", "these users lose the role: carl"),
        ("todo/editor: {groups: [cms]}, ", "", "the members of cms (1) lose the role"),
        ("{groups: [cms]}", "{}", "the members of cms (1) lose the role"),
        ("[email]", "[profile]", "the members of cms (1) may lose: profile"),
        ("registration_groups: cms", "default_groups: later", "no effect for groups that do not exist: later"),
    ] {
        let plan = fixture.run_config("plan main", &CMS_CONFIG.replace(old, new))?;
        ensure!(plan.contains(effect), "{plan}");
    }
    let exported = fixture.woadctl("config export main")?;
    fixture.woadctl("realm create copy --issuer https://copy.example.org")?;
    fixture.woadctl("user create copy carl")?;
    fixture.run_config("apply copy --delete", &exported)?;
    let copy = fixture.woadctl("config export copy")?;
    let sections_after_groups = |text: &str| text.split_once("\ngroups:").map(|(_, rest)| rest.to_owned());
    ensure!(
        copy.contains("second_factor_groups: cms/prod")
            && sections_after_groups(&copy) == sections_after_groups(&exported),
        "{copy}"
    );
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn renaming_the_parent_group_of_a_source_must_be_declared_in_the_file() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let text = "groups: {uni: {}}\nidentity_managers: {uni: {preset: scim}}\n";
    fixture.run_config("apply main", text)?;
    let plan = fixture.run_config("plan main", &text.replace("scim", "scim, group_parent: campus"))?;
    ensure!(plan.contains("its users move to new groups"), "{plan}");
    let renamed = text.replace("uni: {}", "campus: {renamed_from: uni}");
    fixture.assert_config_rejected("plan main", &renamed, "add `group_parent: campus`")?;
    let complete = renamed.replace("scim", "scim, group_parent: campus");
    fixture.run_config("apply main", &complete)?;
    ensure!(fixture.run_config("plan main", &complete)? == NO_CHANGES);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn change_above_the_usual_request_size_is_validated_as_a_whole() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    // Each client is about 20 kB.
    let uris = json!((0..20).map(|number| format!("https://a.example/{number:0>1000}")).collect::<Vec<_>>());
    let before = fixture.woadctl("config export main")?;
    for (clients, expected_error) in [(60, "missing-group"), (420, "larger than 8 MiB")] {
        let mut text = "roles: {c0/editor: {groups: [missing-group]}}\nclients:\n".to_owned();
        for number in 0..clients {
            writeln!(
                text,
                "  c{number}: {{client_name: C, grant_types: [authorization_code], redirect_uris: {uris}}}"
            )?;
        }
        fixture.assert_config_rejected("apply main --delete", &text, expected_error)?;
        ensure!(fixture.run_config("plan main --no-simulation", &text)?.contains("depends on another step"));
    }
    ensure!(fixture.woadctl("config export main")? == before);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plan_and_a_dry_run_reject_a_policy_that_names_a_missing_group() -> Result<()> {
    let fixture = setup_realm_with_member().await?;
    let expected_error = r#"p.cedar: line 1: Group::"missing-group" does not exist"#;
    fixture.assert_config_rejected(
        "plan main",
        &CMS_CONFIG.replace(r#"Group::"cms/prod""#, r#"Group::"missing-group""#),
        expected_error,
    )?;
    let file = fixture.write_file("p.cedar", r#"forbid (principal in Group::"missing-group", action, resource);"#)?;
    let dry_run = fixture.woadctl(&format!("app-policy update main todo --dry-run --file {}", file.display()));
    let error = dry_run.err().context("the dry run was not rejected")?.to_string();
    ensure!(error.contains(expected_error), "{error}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drift_attributes_a_new_group_name_in_other_items_to_the_rename() -> Result<()> {
    let fixture = setup_realm_with_member().await?;
    fixture.woadctl("group update main cms --leaf exp")?;
    let drift = fixture.config_steps("drift", CMS_CONFIG)?;
    let author_of =
        |name: &str| drift["steps"].as_array()?.iter().find(|step| step["name"] == name).map(|step| &step["author"]);
    ensure!(author_of("exp").is_some_and(Value::is_array), "{drift}");
    ensure!([author_of("todo"), author_of("todo/editor"), author_of("cms/prod")] == [author_of("exp"); 3], "{drift}");
    fixture.cluster.finish().await
}
