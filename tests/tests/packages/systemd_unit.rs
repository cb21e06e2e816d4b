//! Tests what the systemd unit allows the node to do, on a host with systemd.

use anyhow::{Context as _, Result, ensure};
use woad_tests::hosts::{HostNetwork, SERVICE_HOST_NAME};

use crate::package_files::find_package;

async fn run_scenario(mut hosts: HostNetwork) -> Result<()> {
    std::fs::copy(find_package(".deb")?, hosts.share_dir().join("woad.deb"))?;
    let host = hosts.boot_host().await?;
    host.run("apt-get install -y --no-install-recommends /srv/woad.deb")?;
    // An operator tries the example configuration first, then answers the command's prompts at a terminal.
    host.run(
        "cp /usr/share/doc/woad/woad.toml /etc/woad/ && cp /root/server.* /etc/woad/tls/ && chgrp woad /etc/woad/tls/*",
    )?;
    host.run("chmod 0640 /etc/woad/tls/server.key && systemctl start woad")?;
    let input = format!("y\\n{SERVICE_HOST_NAME}\\n/root/server.pem\\n/root/server.key\\n");
    let message =
        host.run(&format!("printf '{input}' | script --quiet --return --command 'woadctl setup' /dev/null"))?;
    ensure!(message.contains(&format!("The service is at https://{SERVICE_HOST_NAME}/account")), "{message}");
    ensure!(host.run("cat /etc/woad/woad.toml")?.contains("Written by `woadctl setup`"));
    for dir in ["/srv/backup", "/mnt/backup", "/home/backup", "/tmp/backup", "/var/tmp/backup"] {
        host.run(&format!("install -d -o woad {dir}/schedule"))?;
        // A backup that an operator requests is written to the requested directory.
        host.run(&format!("woadctl backup create --to {dir}/now --new && ls {dir}/now/*"))?;
        // So is a scheduled backup, which the node writes itself; otherwise the error explains the remedy.
        let output = host.output(&format!("woadctl settings update backup.to={dir}/schedule"))?;
        let message = String::from_utf8_lossy(&output.stderr).into_owned();
        if dir.starts_with("/srv") {
            ensure!(output.status.success(), "{dir}: {message}");
        } else {
            let has_remedy = message.contains("systemctl edit woad") || message.contains("use another directory");
            ensure!(!output.status.success() && has_remedy, "{dir}: {message}");
        }
    }
    // The remedy works.
    host.run("mkdir -p /etc/systemd/system/woad.service.d")?;
    host.run("printf '[Service]\\nReadWritePaths=/mnt/backup\\n' >/etc/systemd/system/woad.service.d/backup.conf")?;
    host.run("systemctl daemon-reload && systemctl restart woad")?;
    host.run("woadctl settings update backup.to=/mnt/backup/schedule && ls -d /mnt/backup/schedule/*")?;

    // A node that hangs is restarted.
    host.run("sed -i s/WatchdogSec=30/WatchdogSec=2/ /usr/lib/systemd/system/woad.service")?;
    host.run("systemctl daemon-reload && systemctl restart woad")?;
    let pid_command = "systemctl show --property MainPID --value woad";
    let before = host.run(pid_command)?;
    host.run("systemctl kill --signal STOP woad")?;
    let restarted =
        woad_tests::eventually("systemd has restarted the node", std::time::Duration::from_secs(30), async || {
            let now = host.run(pid_command).ok()?;
            (now != before && now != "0\n" && host.admin().get_json("/v1/cluster").await.is_ok()).then_some(())
        });
    restarted.await.map(drop).context("the watchdog did not restart the node")
}

#[test]
fn the_hardened_unit_lets_the_node_do_its_work() -> Result<()> {
    let Some(hosts) = HostNetwork::enter("systemd_unit::the_hardened_unit_lets_the_node_do_its_work")? else {
        return Ok(());
    };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(run_scenario(hosts))
}
