//! Checks that `docs/operate/migrate/indigo.md` works as written.

use std::fs;

use anyhow::Result;
use woad_tests::guide::{GuideSandbox, block, cluster_setup_blocks, read_page, script};

use crate::fixture::start_database;
use crate::indigo::{SQL_FILES, TOTP_PASSWORD, read_keystore};

#[tokio::test]
async fn migration_guide_works_as_written() -> Result<()> {
    let Some(old) = start_database(&SQL_FILES).await? else { return Ok(()) };
    if !script::has_required_tools(&["gzip"])? {
        return Ok(());
    }
    let stage = GuideSandbox::new()?;
    // Set up what the guide assumes to exist: the old server's database and files.
    fs::create_dir_all(stage.path().join("root"))?;
    fs::copy(old.option_file(), stage.path().join("root/.my.cnf"))?;
    fs::write(stage.path().join("keystore.jwks"), read_keystore()?)?;
    fs::write(stage.path().join("totp.password"), TOTP_PASSWORD)?;
    let mut blocks = cluster_setup_blocks()?;
    blocks.extend(block::parse(&read_page("docs/operate/migrate/indigo.md")?)?);
    stage.run(&script::render_for_hosts(&stage, &blocks)?)
}
