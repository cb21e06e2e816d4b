//! Tests of `woadctl config export`, `plan`, `apply` and `drift`.

use std::fmt::Write as _;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Client, Foreign, eventually, program, sized};

use crate::world::{PATIENCE, World};

const SECRET: &str = "a secret of the to-do list, long enough";
const NOTHING: &str = "nothing to change\n";

impl World {
    /// Runs a `woadctl config` command on a file with this text, written next to the files that the example refers to.
    fn config(&self, words: &str, text: &str) -> Result<String> {
        self.woadctl(&format!("config {words} --file {}", self.file("realm.yaml", text)?.display()))
    }

    fn refuses(&self, words: &str, text: &str, why: &str) -> Result<()> {
        let said =
            self.config(words, text).err().with_context(|| format!("{words} is not refused: {why}"))?.to_string();
        ensure!(said.contains(why) && !said.contains(SECRET), "{said}");
        Ok(())
    }

    /// Returns the JSON output of `plan` or `drift`, regardless of the exit code.
    fn steps(&self, command: &str, text: &str) -> Result<Value> {
        let (socket, file) = (self.cluster.nodes[self.place].data().join("woad.sock"), self.file("realm.yaml", text)?);
        let mut woadctl = std::process::Command::new(program("woadctl")?);
        let output = woadctl
            .arg("--socket")
            .arg(socket)
            .args(["-o", "json", "config", command, "main", "--file"])
            .arg(file)
            .output()?;
        Ok(serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>().next().context("no output")??)
    }

    async fn takes(&self, secret: &str) -> Result<bool> {
        let todo = Client { id: "todo".to_owned(), secret: secret.to_owned() };
        Ok(self.cluster.nodes[0].https.ask_token(&todo, "storage.read:/lab").await?.status == 200)
    }
}

/// Creates a realm and applies the example configuration. Returns the fixture and the example's text.
async fn applied() -> Result<(World, String)> {
    let world = World::new(1).await?;
    world.woadctl("client delete main todo --yes")?;
    let example = |name| std::fs::read_to_string(format!("{}/todo/{name}", env!("CARGO_MANIFEST_DIR")));
    for name in ["todo.cedar", "todo.cedarschema"] {
        world.file(name, &example(name)?)?;
    }
    for name in ["todo.secret", "campus.secret"] {
        world.file(name, &format!("{SECRET}\r\n"))?;
    }
    world.cluster.secret(SECRET);
    let text = example("realm.yaml")?;
    let done = world.config("apply main --delete", &text)?;
    ensure!(done.contains("+ clients todo") && !done.contains(SECRET), "{done}");
    Ok((world, text))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_an_apply_the_plan_is_empty_and_the_old_secret_works() -> Result<()> {
    let (world, text) = applied().await?;
    let exported = world.woadctl("config export main")?;
    ensure!(!exported.contains(SECRET));
    let events = async || {
        anyhow::Ok(
            world.call("GET", "/configuration/sections/realm", &Value::Null).await?.expect(200)?.json()?["position"]
                .take(),
        )
    };
    let before = events().await?;
    for same in [&text, &exported, &format!("\u{feff}{}", text.replace('\n', "\r\n"))] {
        let done = world.config("apply main", same)?;
        ensure!(done == NOTHING, "{done}");
    }
    ensure!(events().await? == before);

    let changed = text.replace("    allow_introspection: true\n", "").replace("client_id: woad", "client_id: iam");
    let plan = world.config("plan main", &changed)?;
    ensure!(
        plan.contains("allow_introspection: true -> unset") && plan.contains("2 to change") && !plan.contains("secret"),
        "{plan}"
    );
    world.config("apply main", &changed)?;
    ensure!(world.config("plan main", &changed)? == NOTHING && world.takes(SECRET).await?);
    let another = SECRET.to_uppercase();
    world.file("todo.secret", &another)?;
    ensure!(world.config("apply main", &changed)?.contains("secret: is written"));
    ensure!(world.takes(&another).await? && !world.takes(SECRET).await?);

    for (old, new, why) in [
        ("client_name:", "clientname:", "clientname"),
        ("{file: todo.secret}", SECRET, "by reference"),
        ("{file: campus.secret}", SECRET, "by reference"),
        ("{file: todo.secret}", "{env: WOAD_NOT_SET}", "WOAD_NOT_SET is not set"),
        ("[client_credentials]", "[magic]", "grant_types"),
        ("roles:", "rolls:", "none of the sections"),
        ("groups: [lab/editors]", "groups: [lab/nobody]", "lab/nobody"),
        ("  lab: {", "  lab/editors: {", "duplicate"),
    ] {
        world.refuses("plan main", &changed.replace(old, new), why)?;
    }
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_missing_section_is_not_managed_and_an_empty_one_deletes_only_with_an_extra_word() -> Result<()> {
    let world = World::new(1).await?;
    for group in ["cms", "cms/pilots"] {
        world.woadctl(&format!("group create main {group}"))?;
    }
    ensure!(world.config("plan main", "scopes: []\n")? == NOTHING);
    let plan = world.config("plan main", "groups: []\n")?;
    ensure!(
        plan.contains("- groups cms\n") && plan.contains("- groups cms/pilots\n") && plan.contains("2 to delete"),
        "{plan}"
    );
    world.refuses("plan main", "groups:\n", "write [] for none")?;
    world.refuses("apply main", "groups: []\n", "add --delete")?;
    world.refuses("apply main", "scope_policies: []\n", "add --delete")?;
    world.refuses("plan main", "groups: {CMS: {}}\n", "called cms")?;
    ensure!(world.config("plan main", "groups: []\n")? == plan);
    world.config("apply main --delete", "groups: []\n")?;
    ensure!(world.config("plan main", "groups: []\n")? == NOTHING);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_by_hand_is_shown_with_its_author_and_not_overwritten() -> Result<()> {
    let (world, text) = applied().await?;
    ensure!(world.config("drift main", &text)? == "no drift\n");
    let renamed = text.replace("To-do list", "Tasks");
    let id = world.steps("plan", &renamed)?["id"].as_str().context("no id")?.to_owned();
    ensure!(world.config("drift main", &renamed)? == "no drift\n");
    world.call("PATCH", "/clients/todo", &json!({ "client_uri": "https://todo.example/" })).await?.expect(200)?;
    let drift = world.steps("drift", &text)?;
    let author = drift["steps"][0]["author"][0].as_str().unwrap_or_default();
    ensure!(drift["steps"][0]["changes"][0]["field"] == "client_uri" && author.starts_with("operator "), "{drift}");
    world.refuses("drift main", &text, "1 to see to")?;
    world.refuses("apply main", &renamed, "--overwrite")?;
    world.refuses(&format!("apply main --overwrite --plan {id}"), &renamed, "since that plan was made")?;
    // Once the files include the manual change, it no longer blocks an apply.
    let taken_over =
        renamed.replace("    allow_introspection", "    client_uri: https://todo.example/\n    allow_introspection");
    let id = world.steps("plan", &taken_over)?["id"].as_str().context("no id")?.to_owned();
    world.config(&format!("apply main --plan {id}"), &taken_over)?;

    // A secret that was rotated manually may have leaked, so an apply must not silently restore it.
    world.call("POST", "/clients/todo/rotate-secret", &Value::Null).await?.expect(200)?;
    world.refuses("apply main", &taken_over, "--overwrite")?;
    ensure!(!world.takes(SECRET).await?);
    world.config("apply main --overwrite", &taken_over)?;
    ensure!(world.takes(SECRET).await?);

    // Manual changes between an export and the first apply are protected too.
    world.woadctl("group create main atlas")?;
    let exported = world.woadctl("config export main")?;
    world.call("PATCH", "/groups/name:atlas", &json!({ "description": "by hand" })).await?.expect(200)?;
    world.refuses("apply main", &exported, "--overwrite")?;
    let late = json!({ "items": [{ "section": "groups", "name": "atlas", "fields": {}, "seen": "0" }] });
    let late = world.call("POST", "/configuration/apply", &late).await?.expect(200)?.body;
    ensure!(late.contains("after the plan was made"), "{late}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_applies_at_any_node_and_after_a_kill_it_ends_the_same() -> Result<()> {
    let mut world = World::new(3).await?;
    let ci = json!({ "client_name": "CI", "grant_types": ["client_credentials"], "scope": "iam:admin.read iam:admin.write" });
    let robot =
        world.realm.client_of(&world.cluster.nodes[0].admin, &json!({ "client_id": "ci", "client": ci })).await?;
    let count = sized(250, 10_000);
    let mut text =
        "realm: {issuer: 'https://other.example/'}\nsettings: {access_token_alg: RS256}\nclients:\n".to_owned();
    writeln!(text, "  ci: {ci}")?;
    for number in 0..count {
        writeln!(text, "  c{number:05}: {{client_name: Robot {number}, grant_types: [client_credentials]}}")?;
    }
    let (file, trusted) = (world.file("many.yaml", &text)?, world.file("woad.pem", world.cluster.authority.pem())?);
    let apply = |token: &str, realm: &str| {
        let words = ["config", "apply", realm, "--url", &world.realm.issuer, "--delete", "--file"];
        anyhow::Ok(
            Foreign::new(&program("woadctl")?)
                .args(words)
                .arg(&file)
                .arg("--ca-file")
                .arg(&trusted)
                .env("WOAD_OPERATOR_TOKEN", token),
        )
    };
    let https = world.cluster.nodes[2].https.clone();
    let token = async |scope| anyhow::Ok(woad_tests::Tokens::of(https.ask_token(&robot, scope).await?)?.access);
    let (reading, writing) = (token("iam:admin.read").await?, token("iam:admin.write").await?);
    for (token, realm) in [(&https.token(&world.todo).await?, "main"), (&reading, "main"), (&writing, "other")] {
        let refused = apply(token, realm)?.output(PATIENCE).await.err().context("not refused")?.to_string();
        ensure!(refused.contains("exit status: 1"), "{refused}");
    }
    world.call("GET", "/clients/c00000", &Value::Null).await?.expect(404)?;

    let (first, again) = (apply(&writing, "main")?.spawn()?, apply(&writing, "main")?);
    let without_itself = apply(&writing, "main")?;
    let has_begun =
        async || world.call("GET", "/clients/c00003", &Value::Null).await.ok().filter(|answer| answer.status == 200);
    eventually("it has begun", sized(1, 4) * PATIENCE, has_begun).await?;
    drop(first);
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.cluster.nodes[leader].kill().await?;
    world.cluster.nodes[leader].start(None)?;
    world.cluster.nodes[leader].ready().await?;
    let done = again.output(6 * PATIENCE).await?;
    ensure!(
        done.contains("access_token_alg: stays") && done.contains("issuer: stays") && done.contains("- clients todo"),
        "{done}"
    );

    let exported = world.woadctl("config export main")?;
    ensure!(exported.matches("client_name: ").count() == count + 1 && exported.contains("access_token_alg: ES256"));
    ensure!(world.config("apply main", &exported)? == NOTHING);
    ensure!(world.config("plan main", &text.replace("RS256", "ES256"))?.ends_with(NOTHING));
    world.file("many.yaml", &text.replace("  ci:", "  other:"))?;
    let error = without_itself.output(6 * PATIENCE).await.err().context("the client deleted itself")?.to_string();
    ensure!(error.contains("This client is applying the files"), "{error}");
    world.cluster.finish().await
}

const CMS: &str = r#"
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
async fn with_member() -> Result<World> {
    let world = World::new(1).await?;
    world.call("POST", "/users", &json!({ "user_name": "carl" })).await?.expect(201)?;
    world.config("apply main --delete", CMS)?;
    world.woadctl("member add main cms carl")?;
    world.woadctl("app-role grant main todo/guest --user carl")?;
    Ok(world)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_that_cannot_finish_writes_nothing_and_a_file_can_rename_a_group() -> Result<()> {
    let world = with_member().await?;
    let (before, replaced) = (world.woadctl("config export main")?, CMS.replace("cms", "lhc/exp"));
    let renamed = replaced.replace("lhc/exp: {}", "lhc/exp: {renamed_from: cms}");
    for (text, why) in [
        (replaced, "renamed_from"),
        (
            renamed.replace("exp/prod", "exp/run").replace("run: {}", "run: {renamed_from: cms/prod}"),
            "write `renamed_from: lhc/exp/prod`",
        ),
        (renamed.replace("lhc/exp/prod: {}, ", ""), "which the files do not list"),
        (renamed.replace("group: lhc/exp", "group: cms"), "No such group: cms"),
        (renamed.replace("lhc: {}", "lhc: {}, cms: {}"), "A later step renames"),
        (CMS.replace("cms/prod: {}", "new: {}"), "Cedar policies of client todo (p.cedar)"),
        (format!("{CMS}clients: []"), "A later step renames or deletes"),
    ] {
        world.refuses("plan main", &text, why)?;
        world.refuses("apply main --delete", &text, "nothing was done")?;
    }
    ensure!(world.woadctl("config export main")? == before);

    // The same file changes the role and renames its group.
    let renamed = renamed.replace("{groups: [lhc/exp]", "{groups: [lhc/exp, lhc]");
    let done = world.config("apply main", &renamed)?;
    ensure!(
        done.contains(r#"name: "cms" -> "lhc/exp""#) && done.contains("0 to make, 2 to change, 0 to delete"),
        "{done}"
    );
    ensure!(done.contains("and join lhc with its roles and denials"), "{done}");
    ensure!(world.config("plan main", &renamed)? == NOTHING);
    ensure!(world.woadctl("member list main lhc/exp")?.contains("carl"));
    let capitals = renamed.replace("lhc/exp", "lhc/EXP").replace("from: cms", "from: lhc/exp");
    world.config("apply main", &capitals)?;
    ensure!(world.config("plan main", &capitals)? == NOTHING);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plan_says_what_users_lose_and_an_export_applies_to_another_realm() -> Result<()> {
    let world = with_member().await?;
    for (old, new, effect) in [
        ("/aup", "/aup2", "all users must sign again"),
        (", todo/guest: {}", "", "these users lose the role: carl"),
        ("todo/editor: {groups: [cms]}, ", "", "the members of cms (1) lose the role"),
        ("{groups: [cms]}", "{}", "the members of cms (1) lose the role"),
        ("[email]", "[profile]", "the members of cms (1) may lose: profile"),
        ("registration_groups: cms", "default_groups: later", "no effect for groups that do not exist: later"),
    ] {
        let plan = world.config("plan main", &CMS.replace(old, new))?;
        ensure!(plan.contains(effect), "{plan}");
    }
    let exported = world.woadctl("config export main")?;
    world.woadctl("realm create copy --issuer https://copy.example.org")?;
    world.woadctl("user create copy carl")?;
    world.config("apply copy --delete", &exported)?;
    let copy = world.woadctl("config export copy")?;
    let sections = |text: &str| text.split_once("\ngroups:").map(|(_, rest)| rest.to_owned());
    ensure!(copy.contains("second_factor_groups: cms/prod") && sections(&copy) == sections(&exported), "{copy}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_that_renames_the_parent_group_of_a_source_must_say_so_there() -> Result<()> {
    let world = World::new(1).await?;
    let text = "groups: {uni: {}}\nidentity_managers: {uni: {preset: scim}}\n";
    world.config("apply main", text)?;
    let plan = world.config("plan main", &text.replace("scim", "scim, group_parent: campus"))?;
    ensure!(plan.contains("its users move to new groups"), "{plan}");
    let renamed = text.replace("uni: {}", "campus: {renamed_from: uni}");
    world.refuses("plan main", &renamed, "add `group_parent: campus`")?;
    let complete = renamed.replace("scim", "scim, group_parent: campus");
    world.config("apply main", &complete)?;
    ensure!(world.config("plan main", &complete)? == NOTHING);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_that_is_larger_than_other_requests_is_checked_as_a_whole() -> Result<()> {
    let world = World::new(1).await?;
    // Each client is about 20 kB.
    let uris = json!((0..20).map(|number| format!("https://a.example/{number:0>1000}")).collect::<Vec<_>>());
    let before = world.woadctl("config export main")?;
    for (clients, why) in [(60, "nobody"), (420, "more than 8 MiB")] {
        let mut text = "roles: {c0/editor: {groups: [nobody]}}\nclients:\n".to_owned();
        for number in 0..clients {
            writeln!(
                text,
                "  c{number}: {{client_name: C, grant_types: [authorization_code], redirect_uris: {uris}}}"
            )?;
        }
        world.refuses("apply main --delete", &text, why)?;
        ensure!(world.config("plan main --no-simulation", &text)?.contains("waits for another step"));
    }
    ensure!(world.woadctl("config export main")? == before);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plan_and_a_dry_run_reject_a_policy_that_names_a_missing_group() -> Result<()> {
    let world = with_member().await?;
    let why = r#"p.cedar: line 1: Group::"nobody" does not exist"#;
    world.refuses("plan main", &CMS.replace(r#"Group::"cms/prod""#, r#"Group::"nobody""#), why)?;
    let file = world.file("p.cedar", r#"forbid (principal in Group::"nobody", action, resource);"#)?;
    let dry_run = world.woadctl(&format!("app-policy save main todo --dry-run --file {}", file.display()));
    let error = dry_run.err().context("the dry run passes")?.to_string();
    ensure!(error.contains(why), "{error}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drift_attributes_a_new_group_name_in_other_items_to_the_rename() -> Result<()> {
    let world = with_member().await?;
    world.woadctl("group update main cms --leaf exp")?;
    let drift = world.steps("drift", CMS)?;
    let author =
        |name: &str| drift["steps"].as_array()?.iter().find(|step| step["name"] == name).map(|step| &step["author"]);
    ensure!(author("exp").is_some_and(Value::is_array), "{drift}");
    ensure!([author("todo"), author("todo/editor"), author("cms/prod")] == [author("exp"); 3], "{drift}");
    world.cluster.finish().await
}
