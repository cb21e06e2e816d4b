//! Tests what the systemd unit allows the node to do, on a host with systemd.

use anyhow::{Context as _, Result, ensure};
use woad_tests::hosts::{Hosts, SERVICE};

use crate::packages::package;

async fn story(mut hosts: Hosts) -> Result<()> {
    std::fs::copy(package(".deb")?, hosts.share().join("woad.deb"))?;
    let host = hosts.boot().await?;
    host.run("apt-get install -y --no-install-recommends /srv/woad.deb")?;
    // An operator tries the example configuration first, then answers the command's prompts at a terminal.
    host.run(
        "cp /usr/share/doc/woad/woad.toml /etc/woad/ && cp /root/server.* /etc/woad/tls/ && chgrp woad /etc/woad/tls/*",
    )?;
    host.run("chmod 0640 /etc/woad/tls/server.key && systemctl start woad")?;
    let answers = format!("y\\n{SERVICE}\\n/root/server.pem\\n/root/server.key\\n");
    let said =
        host.run(&format!("printf '{answers}' | script --quiet --return --command 'woadctl setup' /dev/null"))?;
    ensure!(said.contains(&format!("The service is at https://{SERVICE}/account")), "{said}");
    ensure!(host.run("cat /etc/woad/woad.toml")?.contains("Written by `woadctl setup`"));
    for folder in ["/srv/backup", "/mnt/backup", "/home/backup", "/tmp/backup", "/var/tmp/backup"] {
        host.run(&format!("install -d -o woad {folder}/schedule"))?;
        // A backup that an operator requests is written to the requested directory.
        host.run(&format!("woadctl backup create --to {folder}/now --new && ls {folder}/now/*"))?;
        // So is a scheduled backup, which the node writes itself; otherwise the error explains the remedy.
        let output = host.output(&format!("woadctl settings set backup.to={folder}/schedule"))?;
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        if folder.starts_with("/srv") {
            ensure!(output.status.success(), "{folder}: {said}");
        } else {
            let remedy = said.contains("systemctl edit woad") || said.contains("name another folder");
            ensure!(!output.status.success() && remedy, "{folder}: {said}");
        }
    }
    // The remedy works.
    host.run("mkdir -p /etc/systemd/system/woad.service.d")?;
    host.run("printf '[Service]\\nReadWritePaths=/mnt/backup\\n' >/etc/systemd/system/woad.service.d/backup.conf")?;
    host.run("systemctl daemon-reload && systemctl restart woad")?;
    host.run("woadctl settings set backup.to=/mnt/backup/schedule && ls -d /mnt/backup/schedule/*")?;

    // A node that hangs is restarted.
    host.run("sed -i s/WatchdogSec=30/WatchdogSec=2/ /usr/lib/systemd/system/woad.service")?;
    host.run("systemctl daemon-reload && systemctl restart woad")?;
    let process = "systemctl show --property MainPID --value woad";
    let before = host.run(process)?;
    host.run("systemctl kill --signal STOP woad")?;
    let again = woad_tests::eventually("it is started again", std::time::Duration::from_secs(30), async || {
        let now = host.run(process).ok()?;
        (now != before && now != "0\n" && host.admin().show("/v1/cluster").await.is_ok()).then_some(())
    });
    again.await.map(drop).context("the watchdog")
}

#[test]
fn the_hardened_unit_lets_the_node_do_its_work() -> Result<()> {
    let Some(hosts) = Hosts::enter("unit::the_hardened_unit_lets_the_node_do_its_work")? else { return Ok(()) };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(story(hosts))
}
