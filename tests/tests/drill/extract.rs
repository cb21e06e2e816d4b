//! Tests of `woadctl backup extract`: a deleted group or user is restored through an import.

use std::fs;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::eventually;

use crate::fixture::{Fixture, parse_output};

/// The records of deleted users are removed every two seconds.
const DELETION_TIMEOUT: Duration = Duration::from_secs(30);

async fn list_member_names(fixture: &Fixture, group: &str) -> Result<Vec<String>> {
    let members = fixture.woadctl_json(&["member", "list", "main", group]).await?;
    let members = members.get("members").and_then(Value::as_array).context("no members")?;
    Ok(members.iter().filter_map(|member| Some(member.get("user_name")?.as_str()?.to_owned())).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_group_is_restored_with_its_members() -> Result<()> {
    let fixture = Fixture::start().await?;
    fixture.woadctl_json(&["role", "grant", "main", "auditor", "--user", "anna"]).await?;
    let before = fixture.create_backup().await?["backup"]["index"].to_string();
    for group in ["physics/muons", "physics"] {
        for name in ["anna", "ben"] {
            fixture.woadctl_json(&["member", "remove", "main", group, name]).await?;
        }
        fixture.woadctl_json(&["group", "delete", "main", group, "--yes"]).await?;
    }
    fixture.woadctl_json(&["user", "delete", "main", "ben", "--yes"]).await?;
    let all_users = fixture.dir.path().join("all-users.jsonl").display().to_string();
    fixture.woadctl_json(&["export", "--realm", "main", "--out", &all_users]).await?;
    fixture.woadctl_json(&["user", "erase", "main", "carl", "--yes"]).await?;
    fixture.create_backup().await?;
    let file = fixture.dir.path().join("physics.jsonl");
    let path = file.display().to_string();

    // Without `--until`, the error reports when the group was deleted.
    let output = fixture.woadctl_on_backups(&["backup", "extract"], &["--group", "physics", "--to", &path]).await?;
    let report = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && report.contains("is just before the deletion at"), "{report}");
    let until = ["--until", &before];
    let output =
        fixture.woadctl_on_backups(&["backup", "extract", "--group", "physics", "--to", &path], &until).await?;
    let report = String::from_utf8_lossy(&output.stderr).into_owned();
    parse_output(&output)?;
    ensure!(report.contains("2 groups, 1 user,") && report.contains("omitted 1 member deleted later"), "{report}");
    ensure!(report.lines().any(|line| line.contains("not in the file") && line.contains("given roles")), "{report}");
    ensure!(
        report.lines().any(|line| line.contains("deleted (by") && line.ends_with(": ben (not in the file)")),
        "{report}"
    );
    let import_result = fixture.woadctl_json(&["import", "--realm", "main", "--file", &path]).await?;
    ensure!(
        import_result["group"]["created"] == json!(2) && import_result["user"]["existed"] == json!(1),
        "{import_result}"
    );
    ensure!(
        list_member_names(&fixture, "physics/muons").await? == ["anna"]
            && list_member_names(&fixture, "physics").await? == ["anna"]
    );

    // Ben, who was deleted, is restored when requested explicitly, but is suspended.
    let path = fixture.dir.path().join("ben.jsonl").display().to_string();
    parse_output(&fixture.woadctl_on_backups(&["backup", "extract", "--user", "ben", "--to", &path], &until).await?)?;
    // His ID becomes available once all his records have been removed.
    let try_import = async || fixture.woadctl_json(&["import", "--realm", "main", "--file", &path]).await.ok();
    eventually("his deletion is through", DELETION_TIMEOUT, try_import).await?;
    let ben = fixture.woadctl_json(&["user", "show", "main", "ben"]).await?;
    ensure!(ben["status"] == json!("suspended") && ben["emails"][0]["value"] == json!("ben@example.org"), "{ben}");
    ensure!(list_member_names(&fixture, "physics/muons").await?.len() == 2);

    // Carl was erased, so neither the backup nor an older export restores him.
    let path = fixture.dir.path().join("carl.jsonl").display().to_string();
    let output = fixture.woadctl_on_backups(&["backup", "extract", "--user", "carl", "--to", &path], &until).await?;
    let report = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.code() == Some(1) && report.contains("An erased user cannot be recovered from any backup"),
        "{report}"
    );
    let output = fixture.woadctl(&["import", "--realm", "main", "--file", &all_users]).await?;
    let report: Value = serde_json::from_slice(&output.stdout)?;
    let errors = report["errors"].as_array().context("no errors")?;
    let is_erased =
        |error: &Value| error["why"].as_str().is_some_and(|reason| reason.starts_with("erased, not created"));
    ensure!(errors.len() == 1 && errors.iter().all(is_erased) && !report.to_string().contains("carl"), "{report}");

    // A missing group is reported, and no file is written.
    let path = fixture.dir.path().join("none.jsonl");
    let to = path.display().to_string();
    let output = fixture.woadctl_on_backups(&["backup", "extract"], &["--group", "chemistry", "--to", &to]).await?;
    let report = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && report.contains("no group chemistry") && !path.exists(), "{report}");
    ensure!(fs::read_dir(&fixture.temp_dir)?.next().is_none(), "the extraction left temporary files");
    let records: Vec<Value> = fs::read_to_string(&file)?
        .lines()
        .map(serde_json::from_str)
        .collect::<Result<_, _>>()
        .context("an extracted record is not valid JSON")?;
    ensure!(records.iter().all(|record| record.get("password").is_none()));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_of_a_group_with_a_role_are_restored_only_if_their_removal_is_excluded() -> Result<()> {
    let fixture = Fixture::start().await?;
    fixture.woadctl_json(&["role", "grant", "main", "auditor", "--group", "physics/muons"]).await?;
    fixture.woadctl_json(&["group", "create", "main", "chemistry"]).await?;
    fixture.woadctl_json(&["member", "add", "main", "chemistry", "ben"]).await?;
    let before = fixture.create_backup().await?["backup"]["index"].to_string();
    fixture.woadctl_json(&["member", "remove", "main", "physics/muons", "anna"]).await?;
    fixture.woadctl_json(&["member", "remove", "main", "chemistry", "ben"]).await?;
    fixture.create_backup().await?;
    let author = format!("local:{}", rustix::process::getuid().as_raw());
    for options in [&[][..], &["--leave-out", &author]] {
        let extract = ["backup", "extract", "--group", "physics/muons", "--until", &before, "--to", "-"];
        let output = fixture.woadctl_on_backups(&extract, options).await?;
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
    let output = fixture.woadctl_on_backups(&extract, &[]).await?;
    let warnings = String::from_utf8(output.stderr)?;
    ensure!(output.status.success() && warnings.contains("1  removed from chemistry; users: ben"), "{warnings}");
    ensure!(!warnings.contains("anna"), "{warnings}");
    fixture.cluster.finish().await
}
