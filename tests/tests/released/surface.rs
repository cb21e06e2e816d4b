//! Checks that the commands, options, configuration keys, metrics and OpenAPI documents of each release still exist.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::Cluster;

use crate::document::{paths, schemas};
use crate::holds::holds;
use crate::{RELEASES, SINCE_0_3, folder, printed, text};

/// Deliberate changes that correct a release's mistakes. Each entry has the release's file (such as
/// `154930f/surface/operators-openapi.json`), the text in it, and the text that it should have had.
const CORRECTED: [(&str, &str, &str); 2] = [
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
fn commands_and_options_are_there() -> Result<()> {
    // Cache the help texts, because most commands are in every release.
    let mut helps: BTreeMap<String, String> = BTreeMap::new();
    for release in RELEASES {
        let listed = text(release, "surface/woadctl.txt")?;
        let (mut help, mut words) = (String::new(), Vec::new());
        for line in listed.lines().filter(|line| !line.trim().is_empty()) {
            if let Some(command) = line.strip_prefix("woadctl") {
                words =
                    command.split_whitespace().take_while(|word| !word.starts_with(['[', '<'])).collect::<Vec<&str>>();
                help = match helps.entry(words.join(" ")) {
                    Entry::Occupied(known) => known.get().clone(),
                    Entry::Vacant(place) => {
                        place.insert(printed("woadctl", &[words.as_slice(), &["--help"]].concat())?).clone()
                    }
                };
                continue;
            }
            let option = line.split_whitespace().next().unwrap_or_default();
            let there = help.split(|at: char| at.is_whitespace() || at == ',' || at == '=').any(|word| word == option);
            // An option that the help no longer lists must still be accepted. The dummy value may be invalid.
            let value = line.contains('<').then_some("x");
            let hidden = [words.as_slice(), &[option], value.as_slice(), &["--help"]].concat();
            let is_known = |told: Result<String>| {
                told.map_or_else(|why| !why.to_string().contains("unexpected argument"), |_| true)
            };
            ensure!(there || is_known(printed("woadctl", &hidden)), "{release}: {option} is gone from\n{help}");
        }
    }
    Ok(())
}

/// Returns the rows of a page's tables, with trimmed cells. The first cell of each row is the section's title.
fn rows(page: &str) -> Vec<Vec<String>> {
    let (mut section, mut rows) = (String::new(), Vec::new());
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
fn rows_stay(now: &str, then: &str, cells: &[usize]) -> Result<()> {
    let of = |row: &[String]| cells.iter().map(|cell| row.get(*cell).cloned().unwrap_or_default()).collect::<Vec<_>>();
    let now: Vec<Vec<String>> = rows(now).iter().map(|row| of(row)).collect();
    let then = rows(then);
    ensure!(then.len() > 10, "the old page was not understood");
    for row in then {
        ensure!(now.contains(&of(&row)), "gone, or another: {:?}", of(&row));
    }
    Ok(())
}

#[test]
fn configuration_keys_and_metrics_are_there() -> Result<()> {
    for release in RELEASES {
        // Compare the section, key, default and environment variable.
        let now = printed("woad", &["config-reference"])?;
        rows_stay(&now, &text(release, "surface/configuration.md")?, &[0, 1, 3, 4])?;
        // Compare the name, type and labels.
        let now = printed("woad", &["metrics-reference"])?;
        rows_stay(&now, &text(release, "surface/metrics.md")?, &[1, 2, 3])?;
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
fn corrected(release: &str, file: &str) -> Result<Value> {
    let mut then = text(release, file)?;
    for (_, was, is) in CORRECTED.iter().filter(|(of, ..)| *of == format!("{release}/{file}")) {
        ensure!(then.contains(was), "{release}/{file}: {was} was never there");
        then = then.replace(was, is);
    }
    Ok(serde_json::from_str(&then)?)
}

#[tokio::test(flavor = "multi_thread")]
async fn openapi_documents_hold_what_they_held() -> Result<()> {
    let cluster = Cluster::start(woad_tests::Setup { nodes: 1, ..Default::default() }).await?;
    cluster.realm(0, serde_json::json!({})).await?;
    let node = cluster.node(0)?;
    for release in RELEASES {
        for (file, path) in DOCUMENTS {
            if !folder(release).join(file).exists() {
                println!("{release} did not have {path} yet");
                continue;
            }
            let now = match path {
                "/v1/openapi.json" => node.admin.show(path).await?,
                _ => node.https.get(path).await?.expect(200)?.json()?,
            };
            let then = corrected(release, file)?;
            holds(&paths(&now)?, &paths(&then)?, path).context(release)?;
            if SINCE_0_3.contains(&release) {
                holds(&schemas(&now)?, &schemas(&then)?, &format!("{path}/components/schemas")).context(release)?;
            }
        }
    }
    cluster.finish().await
}
