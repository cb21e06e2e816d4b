//! Executes the guides. The command blocks of `docs/by-hand.md`, `docs/backup.md` and `docs/voms.md` run against three
//! processes on 127.0.0.1 to 127.0.0.3, which stand in for the hosts. Those of the README, `docs/demo.md` and
//! `docs/people.md` run against a live demo. `deploy/woad.toml` is checked as a node would read it.

mod demo;

use std::fs;

use anyhow::{Context as _, Result, ensure};
use woad_tests::guide::script::render_for_hosts;
use woad_tests::guide::{
    CommandBlock, GuideSandbox, block, cluster_setup_blocks, read_page as read, repository_root, script,
};

#[test]
fn backup_guide_works_as_written() -> Result<()> {
    if !script::has_required_tools(&["age", "zstd"])? {
        return Ok(());
    }
    let mut blocks = cluster_setup_blocks()?;
    blocks.extend(block::parse(&read("docs/backup.md")?)?);
    let stage = GuideSandbox::new()?;
    stage.run(&render_for_hosts(&stage, &blocks)?)
}

#[test]
fn voms_guide_works_as_written() -> Result<()> {
    /// Creates the certificates that the guide assumes to exist.
    const GRID: &str = include_str!("../../src/guide/grid.sh");
    if !script::has_required_tools(&["openssl"])? {
        return Ok(());
    }
    let mut blocks = cluster_setup_blocks()?;
    blocks.push(CommandBlock { hosts: vec!["iam1".to_owned()], text: GRID.to_owned(), ..CommandBlock::default() });
    blocks.extend(block::parse(&read("docs/voms.md")?)?);
    let stage = GuideSandbox::new()?;
    stage.run(&render_for_hosts(&stage, &blocks)?)
}

#[test]
fn example_configuration_is_accepted() -> Result<()> {
    let stage = GuideSandbox::new()?;
    let host = stage.host("iam1")?;
    let text = host.rewrite_commands(&read("deploy/woad.toml")?);
    fs::write(host.root.join("etc/woad/woad.toml"), text)?;
    stage.run(&script::render_check_config(&stage, &host))
}

#[test]
fn links_between_pages_resolve() -> Result<()> {
    let root = repository_root();
    let names = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"];
    let mut pages: Vec<_> = names.map(|name| root.join(name)).into();
    for docs in ["docs", "docs/adr"] {
        for entry in fs::read_dir(root.join(docs))? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "md") {
                pages.push(path);
            }
        }
    }
    for page in pages {
        for target in block::extract_links(&fs::read_to_string(&page)?) {
            let target_path = page.parent().context("a page lies in a folder")?.join(&target);
            ensure!(target_path.exists(), "{}: {target} leads nowhere", page.display());
        }
    }
    Ok(())
}
