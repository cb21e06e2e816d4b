//! Runs a Prometheus that scrapes nodes and evaluates the rules in `deploy/alerts.yml`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use regex::Regex;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::{Child, Command};
use woad_tests::{eventually, free_address};

/// A healthy or broken cluster shows its state within seconds; the rest is margin for a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) fn deploy_file(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("deploy").join(name)
}

/// The durations that the alert rules use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RuleTiming {
    /// The durations as shipped.
    Shipped,
    /// Durations of seconds: each `for: 10m` becomes `for: 2s`, and each window `[5m]` becomes `[10s]`. Conditions and
    /// thresholds stay as shipped.
    Shortened,
}

impl RuleTiming {
    fn apply(self, rules: &str) -> Result<String> {
        if self == Self::Shipped {
            return Ok(rules.to_owned());
        }
        let rules = Regex::new(r"(?m)^( +for:) \w+$")?.replace_all(rules, "$1 2s");
        Ok(Regex::new(r"\[\w+\]")?.replace_all(&rules, "[10s]").into_owned())
    }
}

pub(crate) struct Prometheus {
    base_url: String,
    client: reqwest::Client,
    _process: Child,
    _dir: TempDir,
}

impl Prometheus {
    /// Starts Prometheus, scraping the targets every second. Returns `None` if it is not installed.
    pub(crate) async fn start(targets: &[String], timing: RuleTiming) -> Result<Option<Self>> {
        let dir = tempfile::tempdir()?;
        let address = free_address()?;
        let rules = dir.path().join("alerts.yml");
        fs::write(&rules, timing.apply(&fs::read_to_string(deploy_file("alerts.yml"))?)?)?;
        let configuration = json!({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [rules],
            "scrape_configs": [{"job_name": "woad", "static_configs": [{"targets": targets}]}],
        });
        // JSON is valid YAML.
        let path = dir.path().join("prometheus.yml");
        fs::write(&path, configuration.to_string())?;
        let mut command = Command::new("prometheus");
        command.arg("--config.file").arg(path).arg("--storage.tsdb.path").arg(dir.path().join("data"));
        command.arg(format!("--web.listen-address={address}"));
        let Ok(process) = command.stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true).spawn() else {
            return Ok(None);
        };
        let client = reqwest::Client::builder().no_proxy().build()?;
        let started = Self { base_url: format!("http://{address}/api/v1"), client, _process: process, _dir: dir };
        eventually("Prometheus responds", TIMEOUT, async || started.query("up").await.ok()).await?;
        Ok(Some(started))
    }

    async fn get(&self, path: &str, parameters: &[(&str, &str)]) -> Result<Value> {
        let url = reqwest::Url::parse_with_params(&format!("{}/{path}", self.base_url), parameters)?;
        let response = self.client.get(url).send().await?.text().await?;
        let mut response: Value = serde_json::from_str(&response)?;
        ensure!(response.get("status").is_some_and(|status| status == "success"), "{parameters:?}: {response}");
        response.get_mut("data").map(Value::take).context("no data")
    }

    /// Returns the current values of an expression, one for each series.
    pub(crate) async fn query(&self, expression: &str) -> Result<Vec<String>> {
        let data = self.get("query", &[("query", expression)]).await?;
        let series = data.get("result").and_then(Value::as_array).context("no result")?;
        let sample_value = |series: &Value| Some(series.pointer("/value/1")?.as_str()?.to_owned());
        series.iter().map(|series| sample_value(series).context("no value")).collect()
    }

    /// Returns the alerts that are in none of these states.
    async fn list_alerts_not_in(&self, states: &[&str]) -> Result<BTreeSet<String>> {
        let data = self.get("rules", &[]).await?;
        let rules = data.pointer("/groups/0/rules").and_then(Value::as_array).context("no rules")?;
        let rule_field =
            |rule: &Value, name: &str| rule.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let broken = rules.iter().find(|rule| rule_field(rule, "health") == "err");
        ensure!(broken.is_none(), "{broken:?}");
        let matching = rules.iter().filter(|rule| !states.contains(&rule_field(rule, "state").as_str()));
        Ok(matching.map(|rule| rule_field(rule, "name")).collect())
    }

    /// Waits for an evaluation of all rules that starts after this call. The first one to finish may have started
    /// earlier.
    pub(crate) async fn wait_for_evaluation(&self) -> Result<()> {
        let mut seen = BTreeSet::new();
        let evaluation_wait = eventually("the rules are evaluated", TIMEOUT, async || {
            let data = self.get("rules", &[]).await.ok()?;
            seen.insert(data.pointer("/groups/0/lastEvaluation")?.as_str()?.to_owned());
            (seen.len() > 2).then_some(())
        });
        evaluation_wait.await.map(drop)
    }

    /// Waits until no alert's condition holds.
    pub(crate) async fn wait_until_no_alerts(&self) -> Result<()> {
        let mut raised = BTreeSet::new();
        let silent = eventually("silence", TIMEOUT, async || {
            raised = self.list_alerts_not_in(&["inactive"]).await.ok()?;
            raised.is_empty().then_some(())
        });
        silent.await.map(drop).with_context(|| format!("raised: {raised:?}"))
    }

    /// Waits until each of these alerts has fired, in any order.
    pub(crate) async fn wait_for_alerts(&self, alerts: &[&str], timeout: Duration) -> Result<()> {
        let mut remaining: BTreeSet<&str> = alerts.iter().copied().collect();
        let fired = eventually("these alerts fire", timeout, async || {
            let firing = self.list_alerts_not_in(&["inactive", "pending"]).await.ok()?;
            remaining.retain(|alert| !firing.contains(*alert));
            remaining.is_empty().then_some(())
        });
        fired.await.map(drop).with_context(|| format!("did not fire: {remaining:?}"))
    }
}
