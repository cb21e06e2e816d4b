//! Tests the RPM package for EL: it has the same files as the Debian package, and its scripts distinguish an upgrade
//! from a removal.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};
use woad_tests::hosts::{HostNetwork, SERVICE_HOST_NAME};
use woad_tests::skip_test;

use crate::package_files::find_package;

const RPM: &str = "rpm --nodeps --nosignature";

/// Lists the files in a package, with each shell completion directory under its EL name.
fn list_files(program: &str, args: &[&str], package: &Path) -> Result<BTreeSet<String>> {
    let output = Command::new(program).args(args).arg(package).output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout)?;
    let paths = text.lines().filter_map(|line| line.split_whitespace().next_back());
    let paths = paths.map(|path| path.trim_start_matches('.').replace("zsh/vendor-completions", "zsh/site-functions"));
    // Each format names the licence file differently, and needrestart is specific to Debian.
    let is_common = |path: &String| !path.ends_with('/') && !path.ends_with("/copyright") && !path.starts_with("/etc/");
    Ok(paths.filter(is_common).collect())
}

async fn run_scenario(mut hosts: HostNetwork) -> Result<()> {
    std::fs::copy(find_package(".rpm")?, hosts.share_dir().join("woad.rpm"))?;
    let host = hosts.boot_host().await?;
    host.run(&format!("{RPM} -i /srv/woad.rpm"))?;
    let state = host.output("systemctl is-enabled woad || true; systemctl is-active woad || true")?;
    ensure!(state.stdout == b"disabled\ninactive\n", "installing the package started the service: {state:?}");
    host.run(&format!(
        "woadctl setup --first --name {SERVICE_HOST_NAME} --certificate /root/server.pem --key /root/server.key"
    ))?;
    let pid_command = "systemctl show --property MainPID --value woad";
    let before = host.run(pid_command)?;
    host.run(&format!("{RPM} -U --replacepkgs --replacefiles /srv/woad.rpm"))?;
    ensure!(before == host.run(pid_command)?, "an upgrade restarted the node");
    ensure!(host.run("systemctl is-enabled woad")? == "enabled\n");
    host.run(&format!("{RPM} -e woad"))?;
    ensure!(!host.output("pgrep -x woad")?.status.success(), "the node still runs after the package was removed");
    host.run("test -e /var/lib/woad/sentinel && test -e /etc/woad/woad.toml")?;
    Ok(())
}

#[test]
fn the_rpm_holds_the_files_of_the_deb_and_its_scripts_know_an_upgrade_from_a_removal() -> Result<()> {
    const NAME: &str = "rpm::the_rpm_holds_the_files_of_the_deb_and_its_scripts_know_an_upgrade_from_a_removal";
    if Command::new("rpm").arg("--version").output().is_err() {
        return skip_test("rpm is missing");
    }
    let deb_files = list_files("dpkg-deb", &["-c"], &find_package(".deb")?)?;
    let rpm_files = list_files("rpm", &["-qpl", "--nosignature"], &find_package(".rpm")?)?;
    let differences: Vec<&String> = deb_files.symmetric_difference(&rpm_files).collect();
    ensure!(differences.is_empty(), "only one of the packages has {differences:?}");
    let Some(hosts) = HostNetwork::enter(NAME)? else { return Ok(()) };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(run_scenario(hosts))
}
