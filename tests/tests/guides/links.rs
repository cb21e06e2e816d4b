//! Links in the manual resolve, and the table of contents lists every page.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use woad_tests::guide::repository_root;

/// Lists the Markdown files in `dir` and its subdirectories.
fn list_pages(dir: &Path) -> Result<Vec<PathBuf>> {
    let mut pages = Vec::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            pages.extend(list_pages(&path)?);
        } else if path.extension().is_some_and(|extension| extension == "md") {
            pages.push(path);
        }
    }
    Ok(pages)
}

/// Returns the targets of a page's links to this repository, each as a path and a fragment. Either may be empty.
fn extract_links(page: &str) -> impl Iterator<Item = (&str, &str)> {
    let targets = page.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
    targets
        .filter(|target| !target.contains("://") && !target.contains(char::is_whitespace))
        .map(|target| target.split_once('#').unwrap_or((target, "")))
}

/// Returns the fragment that mdBook and GitHub derive from a heading.
fn to_fragment(heading: &str) -> String {
    let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    title.chars().filter(|character| character.is_alphanumeric() || ['-', '_'].contains(character)).collect()
}

#[test]
fn links_between_pages_resolve() -> Result<()> {
    let root = repository_root();
    let mut pages = list_pages(&root.join("docs"))?;
    pages.extend(["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"].map(|name| root.join(name)));
    let mut broken = Vec::new();
    for page in pages {
        let dir = page.parent().context("the page has no directory")?;
        for (path, fragment) in extract_links(&fs::read_to_string(&page)?) {
            let target = if path.is_empty() { page.clone() } else { dir.join(path) };
            let has_heading =
                |text: String| text.lines().any(|line| line.starts_with('#') && to_fragment(line) == fragment);
            if !(target.exists() && (fragment.is_empty() || fs::read_to_string(&target).is_ok_and(has_heading))) {
                broken.push(format!("{}: {path}#{fragment}", page.display()));
            }
        }
    }
    ensure!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
    Ok(())
}

/// mdBook omits a page that `SUMMARY.md` does not list. The files at the top of `docs/` only point to moved pages.
#[test]
fn summary_lists_every_page() -> Result<()> {
    let docs = repository_root().join("docs");
    let summary = fs::read_to_string(docs.join("SUMMARY.md"))?;
    let listed: Vec<PathBuf> = extract_links(&summary).map(|(path, _)| docs.join(path)).collect();
    for page in list_pages(&docs)? {
        ensure!(page.parent() == Some(&docs) || listed.contains(&page), "{} is not in SUMMARY.md", page.display());
    }
    Ok(())
}
