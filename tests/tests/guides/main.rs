//! Executes the guides. The command blocks of `docs/by-hand.md`, `docs/backup.md` and `docs/voms.md` run against three
//! processes on 127.0.0.1 to 127.0.0.3, which stand in for the hosts. Those of the README, `docs/demo.md` and
//! `docs/people.md` run against a live demo. `deploy/woad.toml` is checked as a node would read it.

mod newcomer;

use std::fs;

use anyhow::{Context as _, Result, ensure};
use woad_tests::guide::script::on_hosts;
use woad_tests::guide::{Block, Stage, a_cluster, block, page as read, repository, script};

#[test]
fn the_backup_guide_works_as_written() -> Result<()> {
    if !script::tools_present(&["age", "zstd"])? {
        return Ok(());
    }
    let mut blocks = a_cluster()?;
    blocks.extend(block::parse(&read("docs/backup.md")?)?);
    let stage = Stage::new()?;
    stage.run(&on_hosts(&stage, &blocks)?)
}

#[test]
fn the_guide_to_voms_works_as_written() -> Result<()> {
    /// Creates the certificates that the guide assumes to exist.
    const GRID: &str = include_str!("../../src/guide/grid.sh");
    if !script::tools_present(&["openssl"])? {
        return Ok(());
    }
    let mut blocks = a_cluster()?;
    blocks.push(Block { on: vec!["iam1".to_owned()], text: GRID.to_owned(), ..Block::default() });
    blocks.extend(block::parse(&read("docs/voms.md")?)?);
    let stage = Stage::new()?;
    stage.run(&on_hosts(&stage, &blocks)?)
}

#[test]
fn the_example_configuration_is_accepted() -> Result<()> {
    let stage = Stage::new()?;
    let host = stage.host("iam1")?;
    let text = host.place(&read("deploy/woad.toml")?);
    fs::write(host.folder.join("etc/woad/woad.toml"), text)?;
    stage.run(&script::check_config(&stage, &host))
}

#[test]
fn links_between_pages_lead_somewhere() -> Result<()> {
    let folder = repository();
    let names = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"];
    let mut pages: Vec<_> = names.map(|name| folder.join(name)).into();
    for docs in ["docs", "docs/adr"] {
        for entry in fs::read_dir(folder.join(docs))? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "md") {
                pages.push(path);
            }
        }
    }
    for page in pages {
        for target in block::links(&fs::read_to_string(&page)?) {
            let place = page.parent().context("a page lies in a folder")?.join(&target);
            ensure!(place.exists(), "{}: {target} leads nowhere", page.display());
        }
    }
    Ok(())
}
