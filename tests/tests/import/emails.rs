//! Tests that an import says how many emails follow it, and can hold them.

use std::time::Duration;

use anyhow::Result;
use serde_json::json;
use woad_tests::eventually;

use crate::fixture::{Fixture, pluck};
use crate::indigo::{IMPORT_ARGS, IndigoFixture};

const TIMEOUT: Duration = Duration::from_secs(120);
/// The jobs that have emails to send after the import.
const JOBS: [&str; 2] = ["usage_rules", "digests"];

async fn list_emails(fixture: &Fixture) -> Result<Vec<String>> {
    let listed = fixture.woadctl("email list").await?.json;
    Ok(pluck(&listed["messages"], "about").into_iter().map(str::to_owned).collect())
}

#[tokio::test]
async fn dry_run_counts_the_emails_and_held_emails_follow_their_release() -> Result<()> {
    let Some(site) = IndigoFixture::new(1).await? else { return Ok(()) };
    let fixture = &site.fixture;
    site.database.execute("DELETE FROM iam_aup_signature WHERE account_id = 2; UPDATE iam_aup SET last_update_time = NOW() - INTERVAL 2 HOUR")?;
    fixture.write_file("iam.sql", site.database.dump("")?)?;
    fixture
        .call("PATCH", "", &json!({ "settings": { "mail_language": "en", "requests_mail": "join@lab.example" } }))
        .await?;
    let dry_run = fixture.import(&format!("{IMPORT_ARGS} --dry-run")).await?;
    let forecast = &dry_run.json["emails"];
    assert_eq!(pluck(forecast, "subject"), ["acceptable use policy", "pending requests"], "{dry_run:?}");
    assert_eq!(forecast[0]["count"], 1);
    assert!(dry_run.stderr.contains("--hold-emails"));

    assert_eq!(&fixture.import(&format!("{IMPORT_ARGS} --hold-emails")).await?.json["emails"], forecast);
    let node = &fixture.cluster.nodes[0];
    let are_jobs_held = async || {
        let metrics = node.admin.get("/metrics").await.ok()?.body;
        JOBS.iter().all(|job| metrics.contains(&format!("woad_job_held_realms{{job_name=\"{job}\"}} 1"))).then_some(())
    };
    eventually("the jobs wait", TIMEOUT, are_jobs_held).await?;
    assert_eq!(list_emails(fixture).await?, [""; 0]);

    assert!(fixture.woadctl("realm update main --hold-emails false").await?.succeeded);
    let count_emails =
        |emails: &[String], part: &str| emails.iter().filter(|purpose| purpose.contains(part)).count() as u64;
    let are_sent = async || {
        let emails = list_emails(fixture).await.ok()?;
        Some([count_emails(&emails, "rules"), count_emails(&emails, "requests")]).filter(|counts| !counts.contains(&0))
    };
    let ([reminders, digests], _) = eventually("the emails are queued", TIMEOUT, are_sent).await?;
    assert!(
        reminders == 1 && Some(digests) <= forecast[1]["count"].as_u64(),
        "{reminders} and {digests}, but {forecast}"
    );
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn estimate_includes_the_users_and_approvers_that_the_realm_has() -> Result<()> {
    let Some(site) = IndigoFixture::new(1).await? else { return Ok(()) };
    let fixture = &site.fixture;
    site.database.execute("UPDATE iam_aup SET last_update_time = NOW() + INTERVAL 1 DAY")?;
    fixture.write_file("iam.sql", site.database.dump("")?)?;
    fixture.call("PATCH", "", &json!({ "settings": { "mail_language": "en" } })).await?;
    let estimate = async || {
        let emails = fixture.import(&format!("{IMPORT_ARGS} --dry-run")).await?.json["emails"].take();
        anyhow::Ok([0, 1].map(|row| emails[row]["count"].as_u64().unwrap()))
    };
    let [reminders, digests] = estimate().await?;
    for name in ["ute", "uwe", "ulla"] {
        let user = json!({ "user_name": name, "emails": [{ "value": format!("{name}@lab.example") }] });
        fixture.call("POST", "/users", &user).await?;
        fixture.call("POST", "/roles", &json!({ "role": "administrator", "user": name })).await?;
    }
    // The first estimate already counted one approver.
    assert_eq!(estimate().await?, [reminders + 3, digests + 2]);
    site.fixture.cluster.finish().await
}
