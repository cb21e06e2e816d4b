//! Executes the runbook. Each section of `docs/runbook.md` runs against a three-node cluster created by the blocks of
//! `docs/by-hand.md`, with 127.0.0.1 to 127.0.0.3 standing in for the hosts. A block that is hidden from readers
//! (`<!-- test on=HOST`) causes the incident that the section describes.

mod ask_for_help;
mod damaged_node;
mod expired_certificates;
mod full_disk;
mod lost_node;
mod lost_quorum;

use anyhow::{Result, ensure};
use woad_tests::guide::block::{Block, parse, section};
use woad_tests::guide::script::{on_hosts, tools_present};
use woad_tests::guide::{Stage, a_cluster, page};

/// Runs a section of the runbook on a three-node cluster.
fn run(heading: &str) -> Result<()> {
    if !tools_present(&[])? {
        return Ok(());
    }
    let blocks = parse(&section(&page("docs/runbook.md")?, heading)?)?;
    ensure!(!blocks.is_empty(), "{heading} has no block to run");
    let stage = Stage::new()?;
    let all: Vec<Block> = a_cluster()?.into_iter().chain(blocks).collect();
    stage.run(&on_hosts(&stage, &all)?)
}
