//! Checks that the commands, options, configuration keys, metrics and OpenAPI documents of each release still exist.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::Cluster;

use crate::compatibility::check_compatible;
use crate::openapi::{inlined_paths, schema_properties};
use crate::{RELEASES, SINCE_0_3, read_text, release_dir, run_program};

/// Deliberate changes that correct a release's mistakes. Each entry has the release's file (such as
/// `154930f/surface/operators-openapi.json`), the text in it, and the text that it should have had.
const CORRECTIONS: [(&str, &str, &str); 2] = [
    (
        "154930f/surface/indigo-openapi.json",
        // Organisations decide which fields users may edit.
        r#","minItems":3,"maxItems":3}},"required":["editableFields"]"#,
        r#"}},"required":["editableFields"]"#,
    ),
    (
        "154930f/surface/indigo-openapi.json",
        // The list of OpenID providers was always empty. INDIGO IAM's entries are not buttons; each contains one.
        r##"{"$ref":"#/components/schemas/Button"}}}}},"default":{"$ref":"#/components/responses/Error"}}}},"/iam/config/saml/shortcuts""##,
        r##"{"type":"object"}}}}},"default":{"$ref":"#/components/responses/Error"}}}},"/iam/config/saml/shortcuts""##,
    ),
];

/// The recorded file lists `woadctl` commands, each followed by its options.
#[test]
fn released_commands_and_options_still_exist() -> Result<()> {
    // Cache the help texts, because most commands are in every release.
    let mut helps: BTreeMap<String, String> = BTreeMap::new();
    for release in RELEASES {
        let listed = read_text(release, "surface/woadctl.txt")?;
        let mut help = String::new();
        let mut command_path = Vec::new();
        for line in listed.lines().filter(|line| !line.trim().is_empty()) {
            if let Some(command) = line.strip_prefix("woadctl") {
                command_path =
                    command.split_whitespace().take_while(|word| !word.starts_with(['[', '<'])).collect::<Vec<&str>>();
                help = match helps.entry(command_path.join(" ")) {
                    Entry::Occupied(cached) => cached.get().clone(),
                    Entry::Vacant(vacant) => {
                        vacant.insert(run_program("woadctl", &[command_path.as_slice(), &["--help"]].concat())?).clone()
                    }
                };
                continue;
            }
            let option = line.split_whitespace().next().unwrap_or_default();
            let is_listed = help
                .split(|character: char| character.is_whitespace() || character == ',' || character == '=')
                .any(|word| word == option);
            // An option that the help no longer lists must still be accepted. The dummy value may be invalid.
            let value = line.contains('<').then_some("x");
            let hidden = [command_path.as_slice(), &[option], value.as_slice(), &["--help"]].concat();
            let is_known = |result: Result<String>| {
                result.map_or_else(|reason| !reason.to_string().contains("unexpected argument"), |_| true)
            };
            ensure!(is_listed || is_known(run_program("woadctl", &hidden)), "{release}: {option} is gone from\n{help}");
        }
    }
    Ok(())
}

/// Returns the rows of a page's tables, with trimmed cells. The first cell of each row is the section's title.
fn parse_rows(page: &str) -> Vec<Vec<String>> {
    let mut section = String::new();
    let mut rows = Vec::new();
    for line in page.lines() {
        if let Some(title) = line.strip_prefix("## ") {
            title.clone_into(&mut section);
        }
        if let Some(cells) = line.strip_prefix("| `") {
            let cells = cells.split(" | ").map(|cell| cell.trim_matches(['`', ' ', '|']).to_owned());
            rows.push(std::iter::once(section.clone()).chain(cells).collect());
        }
    }
    rows
}

/// Asserts that every old row is still present, comparing only the given cells.
fn assert_rows_kept(current: &str, previous: &str, cells: &[usize]) -> Result<()> {
    let select_cells =
        |row: &[String]| cells.iter().map(|cell| row.get(*cell).cloned().unwrap_or_default()).collect::<Vec<_>>();
    let current: Vec<Vec<String>> = parse_rows(current).iter().map(|row| select_cells(row)).collect();
    let previous = parse_rows(previous);
    ensure!(previous.len() > 10, "cannot parse the released page");
    for row in previous {
        ensure!(current.contains(&select_cells(&row)), "removed or changed: {:?}", select_cells(&row));
    }
    Ok(())
}

#[test]
fn released_configuration_keys_and_metrics_still_exist() -> Result<()> {
    for release in RELEASES {
        // Compare the section, key, default and environment variable.
        let current = run_program("woad", &["config-reference"])?;
        assert_rows_kept(&current, &read_text(release, "surface/configuration.md")?, &[0, 1, 3, 4])?;
        // Compare the name, type and labels.
        let current = run_program("woad", &["metrics-reference"])?;
        assert_rows_kept(&current, &read_text(release, "surface/metrics.md")?, &[1, 2, 3])?;
    }
    Ok(())
}

/// The recorded OpenAPI documents, and the paths at which they are served.
const DOCUMENTS: [(&str, &str); 4] = [
    ("surface/scim-openapi.json", "/scim/v2/openapi.json"),
    ("surface/indigo-scim-openapi.json", "/scim/openapi.json"),
    ("surface/indigo-openapi.json", "/iam/openapi.json"),
    ("surface/operators-openapi.json", "/v1/openapi.json"),
];

/// Reads a release's document and applies the corrections to it.
fn read_corrected(release: &str, file: &str) -> Result<Value> {
    let mut previous = read_text(release, file)?;
    for (_, original, replacement) in CORRECTIONS.iter().filter(|(key, ..)| *key == format!("{release}/{file}")) {
        ensure!(previous.contains(original), "{release}/{file}: {original} was never there");
        previous = previous.replace(original, replacement);
    }
    Ok(serde_json::from_str(&previous)?)
}

#[tokio::test(flavor = "multi_thread")]
async fn openapi_documents_are_backward_compatible() -> Result<()> {
    let cluster = Cluster::start(woad_tests::ClusterSetup { nodes: 1, ..Default::default() }).await?;
    cluster.create_realm(0, serde_json::json!({})).await?;
    let node = cluster.node(0)?;
    for release in RELEASES {
        for (file, path) in DOCUMENTS {
            if !release_dir(release).join(file).exists() {
                println!("{release} did not have {path} yet");
                continue;
            }
            let current = match path {
                "/v1/openapi.json" => node.admin.get_json(path).await?,
                _ => node.https.get(path).await?.expect_status(200)?.json()?,
            };
            let previous = read_corrected(release, file)?;
            check_compatible(&inlined_paths(&current)?, &inlined_paths(&previous)?, path).context(release)?;
            if SINCE_0_3.contains(&release) {
                check_compatible(
                    &schema_properties(&current)?,
                    &schema_properties(&previous)?,
                    &format!("{path}/components/schemas"),
                )
                .context(release)?;
            }
        }
    }
    cluster.finish().await
}
