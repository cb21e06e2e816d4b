//! Tests of `woadctl backup extract`: a deleted group or user is restored through an import.

use std::fs;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::eventually;

use crate::world::{World, answer};

/// The records of deleted users are removed every two seconds.
const DELETION: Duration = Duration::from_secs(30);

async fn members(world: &World, group: &str) -> Result<Vec<String>> {
    let members = world.realm_call(&["member", "list", "main", group]).await?;
    let members = members.get("members").and_then(Value::as_array).context("no members")?;
    Ok(members.iter().filter_map(|member| Some(member.get("user_name")?.as_str()?.to_owned())).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deleted_group_comes_back_with_its_members() -> Result<()> {
    let world = World::start().await?;
    world.realm_call(&["role", "grant", "main", "auditor", "--user", "anna"]).await?;
    let before = world.back_up().await?["backup"]["index"].to_string();
    for group in ["physics/muons", "physics"] {
        for name in ["anna", "ben"] {
            world.realm_call(&["member", "remove", "main", group, name]).await?;
        }
        world.realm_call(&["group", "delete", "main", group, "--yes"]).await?;
    }
    world.realm_call(&["user", "delete", "main", "ben", "--yes"]).await?;
    let everybody = world.folder.path().join("everybody.jsonl").display().to_string();
    world.realm_call(&["export", "--realm", "main", "--out", &everybody]).await?;
    world.realm_call(&["user", "erase", "main", "carl", "--yes"]).await?;
    world.back_up().await?;
    let file = world.folder.path().join("physics.jsonl");
    let path = file.display().to_string();

    // Without `--until`, the error reports when the group was deleted.
    let output = world.on_backups(&["backup", "extract"], &["--group", "physics", "--to", &path]).await?;
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && told.contains("is just before the deletion at"), "{told}");
    let until = ["--until", &before];
    let output = world.on_backups(&["backup", "extract", "--group", "physics", "--to", &path], &until).await?;
    let told = String::from_utf8_lossy(&output.stderr).into_owned();
    answer(&output)?;
    ensure!(told.contains("2 groups, 1 people") && told.contains("1 members were deleted since"), "{told}");
    ensure!(told.lines().any(|line| line.contains("not in the file") && line.contains("given roles")), "{told}");
    ensure!(
        told.lines().any(|line| line.contains("deleted (by") && line.ends_with(": ben (not in the file)")),
        "{told}"
    );
    let made = world.realm_call(&["import", "--realm", "main", "--file", &path]).await?;
    ensure!(made["group"]["created"] == json!(2) && made["user"]["existed"] == json!(1), "{made}");
    ensure!(members(&world, "physics/muons").await? == ["anna"] && members(&world, "physics").await? == ["anna"]);

    // Ben, who was deleted, is restored when requested explicitly, but is suspended.
    let path = world.folder.path().join("ben.jsonl").display().to_string();
    answer(&world.on_backups(&["backup", "extract", "--person", "ben", "--to", &path], &until).await?)?;
    // His ID becomes available once all his records have been removed.
    let imported = async || world.realm_call(&["import", "--realm", "main", "--file", &path]).await.ok();
    eventually("his deletion is through", DELETION, imported).await?;
    let ben = world.realm_call(&["user", "show", "main", "ben"]).await?;
    ensure!(ben["status"] == json!("suspended") && ben["emails"][0]["value"] == json!("ben@example.org"), "{ben}");
    ensure!(members(&world, "physics/muons").await?.len() == 2);

    // Carl was erased, so neither the backup nor an older export restores him.
    let path = world.folder.path().join("carl.jsonl").display().to_string();
    let output = world.on_backups(&["backup", "extract", "--person", "carl", "--to", &path], &until).await?;
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && told.contains("who was erased comes back from no backup"), "{told}");
    let output = world.woadctl(&["import", "--realm", "main", "--file", &everybody]).await?;
    let told: Value = serde_json::from_slice(&output.stdout)?;
    let errors = told["errors"].as_array().context("no errors")?;
    let is_erased = |error: &Value| error["why"].as_str().is_some_and(|why| why.starts_with("erased, not created"));
    ensure!(errors.len() == 1 && errors.iter().all(is_erased) && !told.to_string().contains("carl"), "{told}");

    // A missing group is reported, and no file is written.
    let path = world.folder.path().join("none.jsonl");
    let to = path.display().to_string();
    let output = world.on_backups(&["backup", "extract"], &["--group", "chemistry", "--to", &to]).await?;
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && told.contains("no group chemistry") && !path.exists(), "{told}");
    ensure!(fs::read_dir(&world.temporary)?.next().is_none(), "an extraction has left something");
    let records: Vec<Value> =
        fs::read_to_string(&file)?.lines().map(serde_json::from_str).collect::<Result<_, _>>().context("records")?;
    ensure!(records.iter().all(|record| record.get("password").is_none()));
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_of_a_group_with_a_role_return_only_if_their_removal_is_left_out() -> Result<()> {
    let world = World::start().await?;
    world.realm_call(&["role", "grant", "main", "auditor", "--group", "physics/muons"]).await?;
    world.realm_call(&["group", "create", "main", "chemistry"]).await?;
    world.realm_call(&["member", "add", "main", "chemistry", "ben"]).await?;
    let before = world.back_up().await?["backup"]["index"].to_string();
    world.realm_call(&["member", "remove", "main", "physics/muons", "anna"]).await?;
    world.realm_call(&["member", "remove", "main", "chemistry", "ben"]).await?;
    world.back_up().await?;
    let author = format!("local:{}", rustix::process::getuid().as_raw());
    for options in [&[][..], &["--leave-out", &author]] {
        let extract = ["backup", "extract", "--group", "physics/muons", "--until", &before, "--to", "-"];
        let output = world.on_backups(&extract, options).await?;
        let warnings = String::from_utf8(output.stderr)?;
        ensure!(output.status.success(), "{warnings}");
        ensure!(
            warnings.contains(&format!("1  removed from physics/muons (by operator {author}); users: anna")),
            "{warnings}"
        );
        ensure!(warnings.contains("anna (not in the file)") == options.is_empty(), "{warnings}");
        ensure!(warnings.contains("are applied to the file") == options.is_empty(), "{warnings}");
        ensure!(warnings.contains("are not applied to the file") != options.is_empty(), "{warnings}");
        ensure!(!warnings.contains("chemistry"), "{warnings}");
        let records = String::from_utf8(output.stdout)?;
        ensure!(
            records.contains("\"ben\"") && records.contains("\"anna\"") != options.is_empty(),
            "{options:?}: {records}"
        );
    }
    let extract = ["backup", "extract", "--user", "ben", "--until", &before, "--to", "-"];
    let output = world.on_backups(&extract, &[]).await?;
    let warnings = String::from_utf8(output.stderr)?;
    ensure!(output.status.success() && warnings.contains("1  removed from chemistry; users: ben"), "{warnings}");
    ensure!(!warnings.contains("anna"), "{warnings}");
    world.cluster.finish().await
}
