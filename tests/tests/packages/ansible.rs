//! Tests the example Ansible playbook, and that no secret is exposed while it runs.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Output};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result, ensure};
use woad_tests::guide::repository_root;
use woad_tests::hosts::{HostNetwork, SERVICE_HOST_NAME};
use woad_tests::skip_test;

use crate::package_files::find_package;

/// A stand-in for `ssh`: the second-to-last argument is the host, and the last is the command.
const FAKE_SSH: &str = r#"#!/bin/bash
name=${@: -2:1}
exec nsenter --target "$(<"$(dirname "$0")/$name.init")" --all --root --wd \
    /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 /bin/sh -c "${@: -1}"
"#;

/// Polls the command lines of all processes and collects those that contain a join token, which is recognised by its
/// prefix.
fn watch_command_lines(stop: Arc<AtomicBool>, prefix: &'static str) -> std::thread::JoinHandle<Vec<String>> {
    std::thread::spawn(move || {
        let mut leaks = Vec::new();
        while !stop.load(Ordering::Relaxed) {
            for process in fs::read_dir("/proc").into_iter().flatten().flatten() {
                let line = fs::read(process.path().join("cmdline")).unwrap_or_default();
                let line = String::from_utf8_lossy(&line).replace('\0', " ");
                if line.contains(prefix) {
                    leaks.push(line);
                }
            }
            std::thread::sleep(std::time::Duration::from_millis(woad_tests::quick_or_full(25, 5)));
        }
        leaks
    })
}

async fn run_scenario(mut hosts: HostNetwork) -> Result<()> {
    const HOSTS: usize = 2;
    /// The prefix of join tokens.
    const TOKEN_PREFIX: &str = "woad1.";
    let share = hosts.share_dir();
    let mut inventory = vec!["[woad]\n".to_owned()];
    let ssh = share.join("ssh");
    fs::write(&ssh, FAKE_SSH)?;
    fs::set_permissions(&ssh, fs::Permissions::from_mode(0o755))?;
    for _ in 0..HOSTS {
        let host = hosts.boot_host().await?;
        let name = host.name.clone();
        let dir = share.join(&name);
        fs::create_dir(&dir)?;
        host.run(&format!("cp /root/server.* /srv/{name}/"))?;
        fs::write(share.join(format!("{name}.init")), host.init_pid().to_string())?;
        inventory.push(format!("{name} ansible_ssh_executable={} ansible_become_method=su\n", ssh.display()));
    }
    fs::write(share.join("inventory"), inventory.concat())?;
    fs::copy(repository_root().join("deploy/ansible.yml"), share.join("ansible.yml"))?;
    fs::copy(find_package(".deb")?, share.join("woad.deb"))?;
    let run_playbook = || -> Result<Output> {
        let args = ["-v", "-i", "inventory", "ansible.yml", "-e", "package=woad.deb", "-e"];
        let mut command = Command::new("ansible-playbook");
        command.args(args).arg(format!("service={SERVICE_HOST_NAME}")).current_dir(&share);
        command.env("ANSIBLE_PIPELINING", "true").env("ANSIBLE_HOST_KEY_CHECKING", "false").env("HOME", &share);
        Ok(command.env("LC_ALL", "C.UTF-8").output()?)
    };

    let stop = Arc::new(AtomicBool::new(false));
    let watch = watch_command_lines(Arc::clone(&stop), TOKEN_PREFIX);
    let output = run_playbook()?;
    stop.store(true, Ordering::Relaxed);
    let log = format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    ensure!(output.status.success(), "{log}");
    let leaks = watch.join().ok().context("the watch failed")?;
    ensure!(leaks.is_empty(), "a join token appeared on a command line: {leaks:?}");
    let secrets = [TOKEN_PREFIX, "/link/", "BEGIN PRIVATE KEY"];
    for number in 1..=HOSTS {
        let journal = hosts.host(number)?.run("journalctl --no-pager -o cat")?;
        for secret in secrets {
            ensure!(!journal.contains(secret), "the journal of host {number} has {secret:?}");
        }
    }
    for secret in secrets {
        ensure!(!log.contains(secret), "the output has {secret:?}: {log}");
    }
    let token = hosts.host(1)?.run("woadctl token create join")?;
    ensure!(token.starts_with(TOKEN_PREFIX), "join tokens have a different prefix");
    let status = hosts.host(HOSTS)?.run("woadctl cluster status")?;
    ensure!(status.contains("2 voters"), "{status}");

    if woad_tests::is_full_run() {
        let second_run = run_playbook()?;
        let log = String::from_utf8_lossy(&second_run.stdout);
        ensure!(second_run.status.success() && log.matches("changed=0").count() == HOSTS, "{log}");
    }
    Ok(())
}

#[test]
fn ansible_sets_hosts_up_and_shows_no_secret() -> Result<()> {
    if Command::new("ansible-playbook").arg("--version").output().is_err() {
        return skip_test("ansible-playbook is missing");
    }
    let Some(hosts) = HostNetwork::enter("ansible::ansible_sets_hosts_up_and_shows_no_secret")? else { return Ok(()) };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(run_scenario(hosts))
}
