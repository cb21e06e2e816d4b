use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};
use http::Method;
use serde_json::Value;
use woad_tests::{ExternalProgram, ScimClient, find_python, quick_or_full, skip_test};

use crate::fixture::Fixture;

/// The checks that every response must pass, whatever the request: no server error, and conformance to the served
/// OpenAPI document.
const CHECKS: &str = "not_a_server_error,status_code_conformance,content_type_conformance,response_headers_conformance,\
                      response_schema_conformance,unsupported_method,allow_header_conformance,ignored_auth";
const ALL_PHASES: &str = "examples,coverage,fuzzing";
const TIMEOUT: Duration = Duration::from_secs(420);

/// Operations that accept the same input as another one. In the gate they get generated requests, but not the thousand
/// that cover the limits of each field.
const SIMILAR_OPERATIONS: [&str; 5] = [
    "PUT /scim/v2/Users/{id}",
    "PUT /scim/v2/Me",
    "PATCH /scim/v2/Me",
    "POST /scim/v2/Users/.search",
    "POST /scim/v2/Groups/.search",
];

/// Generates the same data in each run, and sends one request at a time to leave CPU for the three nodes.
const GENERATION_ARGS: [&str; 5] = ["--workers", "1", "--generation-deterministic", "--suppress-health-check", "all"];

impl Fixture {
    /// Builds a run over every operation in the served document, with `requests` generated requests for each.
    fn schemathesis(&self, python: &Path, phases: &str, requests: &str) -> ExternalProgram {
        self.python_tool(python, "schemathesis")
            .arg("run")
            .arg(format!("{}/scim/v2/openapi.json", self.origin))
            .args(["--checks", CHECKS, "--max-examples", requests, "--continue-on-failure"])
            .args(["--phases", phases])
            .args(GENERATION_ARGS)
            .arg("--tls-verify")
            .arg(self.ca_file())
    }
}

/// Writes the Schemathesis configuration: the IDs of a user and a group, so that not every request addresses a missing
/// resource, and the phases to skip.
async fn write_config(fixture: &Fixture) -> Result<()> {
    let created = fixture
        .scim
        .send(Method::POST, "/Users", Some(&ScimClient::user_body("sample-user")))
        .await?
        .expect_status(201)?
        .json()?;
    let user = created.get("id").and_then(Value::as_str).context("no id")?;
    let group = fixture.scim.create_group("somewhere").await?;
    let mut lines: BTreeMap<String, String> = BTreeMap::new();
    for (kind, id) in [("Users", user), ("Groups", group.as_str())] {
        for method in ["GET", "PUT", "PATCH"] {
            let parameters = format!("parameters = {{ 'path.id' = '{id}' }}\n");
            lines.insert(format!("{method} /scim/v2/{kind}/{{id}}"), parameters);
        }
    }
    for name in quick_or_full(&SIMILAR_OPERATIONS[..], &[]) {
        lines.entry((*name).to_owned()).or_default().push_str("phases.coverage.enabled = false\n");
    }
    let format_operation =
        |(name, lines): (&String, &String)| format!("[[operations]]\ninclude-name = '{name}'\n{lines}");
    Ok(std::fs::write(
        fixture.dir.path().join("schemathesis.toml"),
        lines.iter().map(format_operation).collect::<String>(),
    )?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn schemathesis_finds_no_undocumented_response_for_any_caller() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with schemathesis") };
    let fixture = Fixture::new().await?;
    // An anonymous caller gets the same response to nearly everything, so a few requests are enough.
    let (phases, requests) = quick_or_full(("examples,fuzzing", "2"), (ALL_PHASES, "100"));
    let output = fixture.schemathesis(&python, phases, requests).output(TIMEOUT).await;
    println!("{}", output.context("without credentials")?);

    write_config(&fixture).await?;
    let auth_header = format!("Authorization: Bearer {}", fixture.scim.token());
    let run = fixture.schemathesis(&python, ALL_PHASES, quick_or_full("5", "100")).arg("--header").arg(auth_header);
    println!("{}", run.output(TIMEOUT).await.context("as an administrator")?);
    fixture.cluster.finish().await
}
