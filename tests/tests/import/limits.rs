//! Tests that inputs which expand enormously are rejected before they are parsed, with the limit that they exceed.

use anyhow::{Result, ensure};
use tokio::process::Command;
use woad_tests::guide::repository_root;
use woad_tests::{find_python, skip_test, tools};

use crate::fixture::Fixture;

/// The limit on the memory that `woadctl` may allocate.
const MEMORY_LIMIT: &str = "--data=536870912";

#[tokio::test]
async fn oversized_inputs_are_rejected_within_512_mib() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("there is no Python with tests/requirements.txt") };
    let fixture = Fixture::new(1).await?;
    let script = repository_root().join("tests/python/oversized_inputs.py");
    tools::run(&python.to_string_lossy(), &[script.as_os_str(), fixture.dir.path().as_os_str()])?;
    for (args, limit) in [
        ("import file repeated.ods --realm main", "more than 2,000,000 cells"),
        ("import file cell.xlsx --realm main", "larger than 1 MiB"),
        ("import file unpacked.xlsx --realm main", "larger than 256 MiB when unpacked"),
        ("import file line.csv --realm main", "line 2 is longer than 1 MiB"),
        ("import --file line.csv --realm main", "line 2 is longer than 1 MiB"),
        ("import file endless.csv --realm main", "line 2 is longer than 16 MiB"),
        ("import --file endless.csv --realm main", "line 2 is longer than 16 MiB"),
        ("import indigo --dump line.sql.gz --realm main", "larger than 64 MiB"),
        ("import keycloak --export deep.json --realm main", "more than 127 levels"),
        ("config plan --realm main --file deep.yaml", "more than 64 levels"),
        ("config plan --realm main --file aliases.yaml", "more than 64 MiB of text"),
        ("config from-indigo deep.yaml", "more than 64 levels"),
        ("config from-indigo settings.yaml", "more than 2000 settings"),
        ("config from-indigo aliases.yaml", "more than 64 MiB of text"),
    ] {
        let woadctl = fixture.woadctl_command(args)?;
        let mut limited = Command::new("prlimit");
        limited.arg(MEMORY_LIMIT).arg(woadctl.get_program()).args(woadctl.get_args()).current_dir(fixture.dir.path());
        let output = limited.output().await?;
        let stderr = String::from_utf8_lossy(&output.stderr);
        ensure!(matches!(output.status.code(), Some(1 | 2)) && stderr.contains(limit), "{args}: {stderr}");
    }
    fixture.cluster.finish().await
}
