//! Checks that `docs/from-indigo.md` works as written.

use std::fs;

use anyhow::Result;
use woad_tests::guide::{Stage, a_cluster, block, page, script};

use crate::indigo::{FILES, SEEDS_PASSWORD, keystore};
use crate::world::database;

#[tokio::test]
async fn the_evening_works_as_written() -> Result<()> {
    let Some(old) = database(&FILES).await? else { return Ok(()) };
    if !script::tools_present(&["gzip"])? {
        return Ok(());
    }
    let stage = Stage::new()?;
    // Set up what the guide assumes to exist: the old server's database and files.
    fs::create_dir_all(stage.path().join("root"))?;
    fs::copy(old.settings(), stage.path().join("root/.my.cnf"))?;
    fs::write(stage.path().join("keystore.jwks"), keystore()?)?;
    fs::write(stage.path().join("totp.password"), SEEDS_PASSWORD)?;
    let mut blocks = a_cluster()?;
    blocks.extend(block::parse(&page("docs/from-indigo.md")?)?);
    stage.run(&script::on_hosts(&stage, &blocks)?)
}
