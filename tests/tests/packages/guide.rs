//! Runs the first-cluster guide as written, on three hosts with systemd.

use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use woad_tests::guide::{block, read_page};
use woad_tests::hosts::{HostNetwork, SERVICE_HOST_NAME};

use crate::package_files::find_package;

/// Runs before each block: stands in for the `sudo` of a non-root reader, and for the terminal session in which a token
/// is typed.
const PRELUDE: &str = r#"
sudo() {
    while [[ $1 == -* ]]; do shift; done
    "$@"
}
cd /root
# Variables live on from one block to the next, as in a reader's shell.
set -a
[[ ! -e /run/variables ]] || . /run/variables
"#;

async fn run_scenario(mut hosts: HostNetwork) -> Result<()> {
    let guide = read_page("docs/get-started/first-cluster.md")?;
    let blocks = block::parse(&guide)?;
    ensure!(blocks.len() > 10, "the guide has too few command blocks");
    let name = find_package(".deb")?;
    std::fs::copy(&name, hosts.share_dir().join(name.file_name().context("a name")?))?;
    std::fs::write(hosts.share_dir().join("ca.pem"), hosts.ca_pem())?;
    for _ in 1..=3 {
        let host = hosts.boot_host().await?;
        host.run("cp /srv/*.deb /root/ && cp /srv/ca.pem /usr/local/share/ca-certificates/test.crt")?;
        host.run(&format!("update-ca-certificates && echo {} {SERVICE_HOST_NAME} >>/etc/hosts", host.address))?;
    }
    let saved_path = |name: &String| -> PathBuf { hosts.share_dir().join(format!(".kept-{name}")) };
    for block in &blocks {
        for host_name in &block.hosts {
            let host = hosts.host(host_name.trim_start_matches("iam").parse()?)?;
            let input = block.stdin.as_ref().map_or_else(String::new, |name| format!(" </srv/.kept-{name}"));
            let output = host.run(&format!("{PRELUDE}\n{{\n{}\n}}{input}\nexport -p >/run/variables", block.text));
            let output = output.with_context(|| format!("line {} of the guide", block.line))?;
            if let Some(name) = &block.save_as {
                std::fs::write(saved_path(name), output)?;
            }
        }
    }
    Ok(())
}

#[test]
fn the_first_cluster_guide_works_as_written() -> Result<()> {
    let Some(hosts) = HostNetwork::enter("guide::the_first_cluster_guide_works_as_written")? else { return Ok(()) };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(run_scenario(hosts))
}
