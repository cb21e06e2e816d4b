//! Executes the runbook. Each section of `docs/operate/runbook.md` runs against a three-node cluster created by the
//! blocks of `docs/operate/manual-install.md`, with 127.0.0.1 to 127.0.0.3 standing in for the hosts. A block that is
//! hidden from readers (`<!-- test on=HOST`) causes the incident that the section describes.

mod ask_for_help;
mod damaged_node;
mod expired_certificates;
mod full_disk;
mod lost_node;
mod lost_quorum;

use anyhow::{Result, ensure};
use woad_tests::guide::block::{CommandBlock, extract_section, parse};
use woad_tests::guide::script::{has_required_tools, render_for_hosts};
use woad_tests::guide::{GuideSandbox, cluster_setup_blocks, read_page};

/// Runs a section of the runbook on a three-node cluster.
fn run_section(heading: &str) -> Result<()> {
    if !has_required_tools(&[])? {
        return Ok(());
    }
    let blocks = parse(&extract_section(&read_page("docs/operate/runbook.md")?, heading)?)?;
    ensure!(!blocks.is_empty(), "{heading} has no block to run");
    let stage = GuideSandbox::new()?;
    let all_blocks: Vec<CommandBlock> = cluster_setup_blocks()?.into_iter().chain(blocks).collect();
    stage.run(&render_for_hosts(&stage, &all_blocks)?)
}
