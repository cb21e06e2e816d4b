//! Executes the manual. The command blocks of the manual installation, backup and VOMS pages run against three
//! processes on 127.0.0.1 to 127.0.0.3, which stand in for the hosts. Those of the README and the pages for
//! administrators run against a live demo. `deploy/woad.toml` is checked as a node would read it.

mod demo;
mod links;

use std::fs;

use anyhow::Result;
use woad_tests::guide::script::render_for_hosts;
use woad_tests::guide::{CommandBlock, GuideSandbox, block, cluster_setup_blocks, read_page as read, script};

#[test]
fn backup_guide_works_as_written() -> Result<()> {
    if !script::has_required_tools(&["age", "zstd"])? {
        return Ok(());
    }
    let mut blocks = cluster_setup_blocks()?;
    blocks.extend(block::parse(&read("docs/operate/backup.md")?)?);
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
    blocks.extend(block::parse(&read("docs/administer/voms.md")?)?);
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
