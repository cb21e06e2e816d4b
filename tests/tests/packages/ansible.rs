//! Tests the example Ansible playbook, and that no secret is exposed while it runs.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Output};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result, ensure};
use woad_tests::guide::repository;
use woad_tests::hosts::{Hosts, SERVICE};
use woad_tests::not_exercised;

use crate::packages::package;

/// A stand-in for `ssh`: the second-to-last argument is the host, and the last is the command.
const SSH: &str = r#"#!/bin/bash
name=${@: -2:1}
exec nsenter --target "$(<"$(dirname "$0")/$name.init")" --all --root --wd \
    /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 /bin/sh -c "${@: -1}"
"#;

/// Polls the command lines of all processes and collects those that contain a join token, which is recognised by its
/// prefix.
fn watch_command_lines(stop: Arc<AtomicBool>, beginning: &'static str) -> std::thread::JoinHandle<Vec<String>> {
    std::thread::spawn(move || {
        let mut seen = Vec::new();
        while !stop.load(Ordering::Relaxed) {
            for process in fs::read_dir("/proc").into_iter().flatten().flatten() {
                let line = fs::read(process.path().join("cmdline")).unwrap_or_default();
                let line = String::from_utf8_lossy(&line).replace('\0', " ");
                if line.contains(beginning) {
                    seen.push(line);
                }
            }
            std::thread::sleep(std::time::Duration::from_millis(woad_tests::sized(25, 5)));
        }
        seen
    })
}

async fn story(mut hosts: Hosts) -> Result<()> {
    const HOSTS: usize = 2;
    /// The prefix of join tokens.
    const TOKEN: &str = "woad1.";
    let share = hosts.share();
    let (mut inventory, ssh) = (vec!["[woad]\n".to_owned()], share.join("ssh"));
    fs::write(&ssh, SSH)?;
    fs::set_permissions(&ssh, fs::Permissions::from_mode(0o755))?;
    for _ in 0..HOSTS {
        let host = hosts.boot().await?;
        let name = host.name.clone();
        let folder = share.join(&name);
        fs::create_dir(&folder)?;
        host.run(&format!("cp /root/server.* /srv/{name}/"))?;
        fs::write(share.join(format!("{name}.init")), host.init().to_string())?;
        inventory.push(format!("{name} ansible_ssh_executable={} ansible_become_method=su\n", ssh.display()));
    }
    fs::write(share.join("inventory"), inventory.concat())?;
    fs::copy(repository().join("deploy/ansible.yml"), share.join("ansible.yml"))?;
    fs::copy(package(".deb")?, share.join("woad.deb"))?;
    let play = || -> Result<Output> {
        let words = ["-v", "-i", "inventory", "ansible.yml", "-e", "package=woad.deb", "-e"];
        let mut command = Command::new("ansible-playbook");
        command.args(words).arg(format!("service={SERVICE}")).current_dir(&share);
        command.env("ANSIBLE_PIPELINING", "true").env("ANSIBLE_HOST_KEY_CHECKING", "false").env("HOME", &share);
        Ok(command.env("LC_ALL", "C.UTF-8").output()?)
    };

    let stop = Arc::new(AtomicBool::new(false));
    let watch = watch_command_lines(Arc::clone(&stop), TOKEN);
    let output = play()?;
    stop.store(true, Ordering::Relaxed);
    let said = format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    ensure!(output.status.success(), "{said}");
    let seen = watch.join().ok().context("the watch failed")?;
    ensure!(seen.is_empty(), "a join token stood on a command line: {seen:?}");
    let secrets = [TOKEN, "/link/", "BEGIN PRIVATE KEY"];
    for number in 1..=HOSTS {
        let journal = hosts.host(number)?.run("journalctl --no-pager -o cat")?;
        for secret in secrets {
            ensure!(!journal.contains(secret), "the journal of host {number} has {secret:?}");
        }
    }
    for secret in secrets {
        ensure!(!said.contains(secret), "the output has {secret:?}: {said}");
    }
    let token = hosts.host(1)?.run("woadctl token create join")?;
    ensure!(token.starts_with(TOKEN), "join tokens begin in another way");
    let status = hosts.host(HOSTS)?.run("woadctl cluster status")?;
    ensure!(status.contains("2 voters"), "{status}");

    if woad_tests::sized(false, true) {
        let again = play()?;
        let said = String::from_utf8_lossy(&again.stdout);
        ensure!(again.status.success() && said.matches("changed=0").count() == HOSTS, "{said}");
    }
    Ok(())
}

#[test]
fn ansible_sets_hosts_up_and_shows_no_secret() -> Result<()> {
    if Command::new("ansible-playbook").arg("--version").output().is_err() {
        return not_exercised("ansible-playbook is missing");
    }
    let Some(hosts) = Hosts::enter("ansible::ansible_sets_hosts_up_and_shows_no_secret")? else { return Ok(()) };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(story(hosts))
}
