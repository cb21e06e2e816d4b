use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};
use http::Method;
use serde_json::Value;
use woad_tests::{Foreign, Scim, not_exercised, python, sized};

use crate::world::World;

/// The checks that every response must pass, whatever the request: no server error, and conformance to the served
/// OpenAPI document.
const CHECKS: &str = "not_a_server_error,status_code_conformance,content_type_conformance,response_headers_conformance,\
                      response_schema_conformance,unsupported_method,allow_header_conformance,ignored_auth";
const ALL_PHASES: &str = "examples,coverage,fuzzing";
const PATIENCE: Duration = Duration::from_secs(420);

/// Operations that accept the same input as another one. In the gate they get generated requests, but not the thousand
/// that cover the limits of each field.
const LIKE_OTHERS: [&str; 5] = [
    "PUT /scim/v2/Users/{id}",
    "PUT /scim/v2/Me",
    "PATCH /scim/v2/Me",
    "POST /scim/v2/Users/.search",
    "POST /scim/v2/Groups/.search",
];

/// Generates the same data in each run, and sends one request at a time to leave CPU for the three nodes.
const GENERATION: [&str; 5] = ["--workers", "1", "--generation-deterministic", "--suppress-health-check", "all"];

impl World {
    /// Builds a run over every operation in the served document, with `requests` generated requests for each.
    fn schemathesis(&self, python: &Path, phases: &str, requests: &str) -> Foreign {
        self.program(python, "schemathesis")
            .arg("run")
            .arg(format!("{}/scim/v2/openapi.json", self.origin))
            .args(["--checks", CHECKS, "--max-examples", requests, "--continue-on-failure"])
            .args(["--phases", phases])
            .args(GENERATION)
            .arg("--tls-verify")
            .arg(self.authority())
    }
}

/// Writes the Schemathesis configuration: the IDs of a user and a group, so that not every request addresses a missing
/// resource, and the phases to skip.
async fn describe_operations(world: &World) -> Result<()> {
    let made =
        world.scim.send(Method::POST, "/Users", Some(&Scim::person_body("somebody"))).await?.expect(201)?.json()?;
    let user = made.get("id").and_then(Value::as_str).context("no id")?;
    let group = world.scim.group("somewhere").await?;
    let mut lines: BTreeMap<String, String> = BTreeMap::new();
    for (kind, id) in [("Users", user), ("Groups", group.as_str())] {
        for method in ["GET", "PUT", "PATCH"] {
            let place = format!("parameters = {{ 'path.id' = '{id}' }}\n");
            lines.insert(format!("{method} /scim/v2/{kind}/{{id}}"), place);
        }
    }
    for name in sized(&LIKE_OTHERS[..], &[]) {
        lines.entry((*name).to_owned()).or_default().push_str("phases.coverage.enabled = false\n");
    }
    let entry = |(name, lines): (&String, &String)| format!("[[operations]]\ninclude-name = '{name}'\n{lines}");
    Ok(std::fs::write(world.folder.path().join("schemathesis.toml"), lines.iter().map(entry).collect::<String>())?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn schemathesis_finds_nothing_undocumented_as_anybody() -> Result<()> {
    let Some(python) = python() else { return not_exercised("WOAD_PYTHON names no Python with schemathesis") };
    let world = World::new().await?;
    // An anonymous caller gets the same response to nearly everything, so a few requests are enough.
    let (phases, requests) = sized(("examples,fuzzing", "2"), (ALL_PHASES, "100"));
    let said = world.schemathesis(&python, phases, requests).output(PATIENCE).await;
    println!("{}", said.context("without credentials")?);

    describe_operations(&world).await?;
    let authorised = format!("Authorization: Bearer {}", world.scim.token());
    let run = world.schemathesis(&python, ALL_PHASES, sized("5", "100")).arg("--header").arg(authorised);
    println!("{}", run.output(PATIENCE).await.context("as an administrator")?);
    world.cluster.finish().await
}
