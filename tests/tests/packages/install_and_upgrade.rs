//! Tests three hosts from installation to upgrade.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::hosts::{HostNetwork, SERVICE_HOST_NAME, SystemdHost};
use woad_tests::{AdminClient, Browser, Client, ClientType, PASSWORD, Realm, TestApplication, TestUser, eventually};

use crate::load::{LoadGenerator, NodeEndpoints};
use crate::package_files::{build_newer_package, find_package};

const INSTALL: &str = "apt-get install -y --no-install-recommends";
const CERTIFICATE: &str = "--certificate /root/server.pem --key /root/server.key";
/// Replaces the program with a script that suspends the node's restart until [`RESUME_RESTART`] puts the program back.
/// The node is systemd's child; other calls, such as the node's `check-config`, pass through.
const SUSPEND_RESTART: &str = r#"
mv /usr/bin/woad /usr/bin/woad.installed
install -m 755 /dev/stdin /usr/bin/woad <<'END'
#!/bin/sh
[ "$PPID" = 1 ] || exec /usr/bin/woad.installed "$@"
exec sh -c 'while [ -e /usr/bin/woad.installed ]; do sleep 0.05; done; exec /usr/bin/woad "$@"' sh "$@"
END"#;
const IS_SUSPENDED: &str = "grep -q woad.installed /proc/$(systemctl show --property MainPID --value woad)/cmdline";
const RESUME_RESTART: &str = "mv /usr/bin/woad.installed /usr/bin/woad";

/// Returns the value at a JSON pointer, or null.
fn json_at<'a>(response: &'a Value, path: &str) -> &'a Value {
    response.pointer(path).unwrap_or(&Value::Null)
}

/// Returns the process ID of the node.
fn node_pid(host: &SystemdHost) -> Result<String> {
    host.run("systemctl show --property MainPID --value woad")
}

fn run_json(host: &SystemdHost, command: &str) -> Result<Value> {
    Ok(serde_json::from_str(&host.run(command)?)?)
}

/// Opens the first administrator's link, sets the password and signs in.
async fn sign_in(hosts: &HostNetwork, setup: &Value) -> Result<()> {
    let url = json_at(setup, "/password_url").as_str().context("no link")?;
    let issuer = format!("https://{SERVICE_HOST_NAME}");
    let endpoint = hosts.endpoint(1)?;
    let mut browser = Browser::for_node(&endpoint, &issuer);
    let page = browser.open(url.strip_prefix(&issuer).context("the link is not under the issuer")?).await?;
    let form = page.form("password")?.with("password", PASSWORD).with("again", PASSWORD);
    browser.submit(&form).await?;
    let admin = hosts.host(1)?.admin();
    let realm = Realm { id: "example".to_owned(), issuer: issuer.clone() };
    let application = TestApplication::register(&admin, &realm, "webapp", ClientType::Confidential).await?;
    let user = TestUser { id: String::new(), user_name: "admin".to_owned(), password: PASSWORD.to_owned() };
    application.sign_in(&mut Browser::for_node(&endpoint, &issuer), &endpoint, &user, "openid profile").await?;
    Ok(())
}

/// Asserts that the hosts have different machine IDs and that udev leaves their MAC addresses unchanged (type 3 means
/// explicitly set). Hosts with the same address cannot reach each other.
fn assert_hosts_distinct(hosts: &HostNetwork) -> Result<()> {
    let read_ids = |host| -> Result<String> {
        hosts.host(host)?.run("cat /etc/machine-id /sys/class/net/eth0/{addr_assign_type,address}")
    };
    let first = read_ids(1)?;
    let second = read_ids(2)?;
    let differ = first.lines().zip(second.lines()).map(|(first, second)| first != second);
    ensure!(differ.eq([true, false, true]) && first.lines().nth(1) == Some("3"), "{first}{second}");
    Ok(())
}

/// Installs a package on all hosts at the same time.
fn install(hosts: &HostNetwork, package: &str) -> Result<()> {
    let started: Result<Vec<_>> =
        (1..=3).map(|host| hosts.host(host)?.spawn(&format!("{INSTALL} {package}"))).collect();
    for child in started? {
        let output = child.wait_with_output()?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
    Ok(())
}

/// Joins a host to the cluster, passing the token on standard input.
fn join(hosts: &HostNetwork, number: usize) -> Result<()> {
    let token = run_json(hosts.host(1)?, "woadctl token create join -o json")?;
    std::fs::write(hosts.share_dir().join("token"), json_at(&token, "/token").as_str().context("no token")?)?;
    let host = hosts.host(number)?;
    host.run(&format!("woadctl setup --join-token-file - {CERTIFICATE} </srv/token"))?;
    std::fs::remove_file(hosts.share_dir().join("token"))?;
    ensure!(host.run("ls /etc/woad")?.split_whitespace().eq(["tls", "woad.toml"]), "the token was left behind");
    Ok(())
}

/// Replaces the third host with a fourth.
async fn replace_host(hosts: &mut HostNetwork) -> Result<()> {
    hosts.boot_host().await?.run(&format!("{INSTALL} /srv/newer.deb"))?;
    let replacing = hosts.host(1)?.spawn("woadctl cluster replace 3 --yes --destroyed --token-file /srv/token")?;
    let token = hosts.share_dir().join("token");
    let read_token = async || std::fs::read_to_string(&token).ok().filter(|token| token.ends_with('\n'));
    eventually("there is a token", Duration::from_secs(20), read_token).await?;
    hosts.host(4)?.run(&format!("woadctl setup --join-token-file /srv/token {CERTIFICATE}"))?;
    let replaced = replacing.wait_with_output()?;
    ensure!(replaced.status.success(), "{}", String::from_utf8_lossy(&replaced.stderr));
    hosts.host(3)?.run("systemctl disable --now woad")?;
    let host = hosts.host(4)?;
    let mut status = String::new();
    let waiting = eventually("three voters are healthy", Duration::from_secs(60), async || {
        status = host.run("woadctl cluster status").ok()?;
        status.starts_with("healthy: 3 voters").then_some(())
    });
    waiting.await.map(drop).context(status)
}

/// Waits until all members are healthy again.
async fn wait_until_healthy(admin: &AdminClient) -> Result<()> {
    let waiting = eventually("the cluster is healthy", Duration::from_secs(60), async || {
        let status = admin.get_json("/v1/cluster").await.ok()?;
        (json_at(&status, "/health/condition") == "healthy" && json_at(&status, "/members").as_array()?.len() == 3)
            .then_some(())
    });
    waiting.await.map(drop)
}

/// Checks that an upgrade stops if one node becomes unresponsive while another restarts, and continues only once that
/// node is back.
async fn upgrade(hosts: &HostNetwork) -> Result<()> {
    let fetch_programs = async |host: usize| hosts.host(host)?.admin().get_json("/v1/cluster/programs").await;
    let restarted_nodes = |programs: &Value| -> Option<Vec<u64>> {
        let nodes = json_at(programs, "/nodes").as_array()?.iter();
        Some(
            nodes
                .filter(|node| json_at(node, "/program/replaced") == false)
                .filter_map(|node| json_at(node, "/node").as_u64())
                .collect(),
        )
    };
    let status = hosts.host(1)?.admin().get_json("/v1/cluster").await?;
    let leader = json_at(&status, "/leader").as_u64().context("no leader")?;
    // The leader is upgraded last. Each node has the number of its host.
    let (first, second) = match leader {
        1 => (2, 3),
        2 => (1, 3),
        _ => (1, 2),
    };
    let watch = hosts.host(second)?.admin();
    hosts.host(first)?.run(SUSPEND_RESTART)?;
    let running = hosts.host(second)?.spawn("woadctl upgrade run --yes --timeout 6s")?;
    let is_suspended = async || hosts.host(first).ok()?.run(IS_SUSPENDED).ok();
    eventually("the first node restarts", Duration::from_secs(30), is_suspended).await?;
    hosts.host(usize::try_from(leader)?)?.run("systemctl kill --signal STOP woad")?;
    hosts.host(first)?.run(RESUME_RESTART)?;
    let output = running.wait_with_output()?;
    let message = String::from_utf8_lossy(&output.stderr).into_owned();
    hosts.host(usize::try_from(leader)?)?.run("systemctl kill --signal CONT woad")?;
    ensure!(output.status.code() == Some(1) && message.contains("run the same command again"), "{message}");
    wait_until_healthy(&watch).await?;
    let versions = fetch_programs(second).await?;
    ensure!(restarted_nodes(&versions) == Some(vec![u64::try_from(first)?]), "{versions}");

    let upgraded = run_json(hosts.host(2)?, "woadctl upgrade run --yes -o json")?;
    ensure!(json_at(&upgraded, "/restarted").as_array().is_some_and(|nodes| nodes.len() == 2), "{upgraded}");
    let second_run = run_json(hosts.host(2)?, "woadctl upgrade run --yes -o json")?;
    ensure!(*json_at(&second_run, "/restarted") == json!([]), "{second_run}");
    Ok(())
}

async fn run_scenario(mut hosts: HostNetwork) -> Result<()> {
    std::fs::copy(find_package(".deb")?, hosts.share_dir().join("woad.deb"))?;
    build_newer_package(&find_package(".deb")?, &hosts.share_dir().join("newer.deb"))?;
    for _ in 1..=3 {
        hosts.boot_host().await?;
    }
    assert_hosts_distinct(&hosts)?;
    install(&hosts, "/srv/woad.deb")?;
    let first = hosts.host(1)?;
    let state = first.output("systemctl is-enabled woad || true; systemctl is-active woad || true")?;
    ensure!(state.stdout == b"disabled\ninactive\n", "installing the package started the service: {state:?}");
    let setup = run_json(first, &format!("woadctl setup --first --name {SERVICE_HOST_NAME} {CERTIFICATE} -o json"))?;
    ensure!(*json_at(&setup, "/address") == format!("https://{SERVICE_HOST_NAME}/account"), "{setup}");
    sign_in(&hosts, &setup).await?;
    join(&hosts, 2)?;
    join(&hosts, 3)?;

    let realm = Realm { id: "example".to_owned(), issuer: format!("https://{SERVICE_HOST_NAME}") };
    let admin = hosts.host(1)?.admin();
    let created =
        admin.post("/v1/realms/example/clients", &Realm::client_body("job")).await?.expect_status(201)?.json()?;
    let secret = json_at(&created, "/client_secret").as_str().context("no secret")?.to_owned();
    let client = Client { id: "job".to_owned(), secret };
    let nodes: Result<Vec<NodeEndpoints>> =
        (1..=3).map(|host| Ok((hosts.endpoint(host)?, hosts.host(host)?.admin()))).collect();
    let load = LoadGenerator::start(&nodes?, &realm, &client, 2);

    // Unattended upgrades reach all hosts at the same time.
    let pids = || -> Result<Vec<String>> { (1..=3).map(|host| node_pid(hosts.host(host)?)).collect() };
    let before = pids()?;
    hosts.host(1)?.run("echo '# mine' >>/etc/woad/woad.toml")?;
    install(&hosts, "/srv/newer.deb")?;
    ensure!(before == pids()?, "an installation restarted a node");
    ensure!(hosts.host(1)?.run("tail -n 1 /etc/woad/woad.toml")? == "# mine\n");
    let status = hosts.host(2)?.run("woadctl cluster status")?;
    ensure!(status.contains("INSTALLED, BUT NOT RUNNING YET"), "{status}");
    upgrade(&hosts).await?;
    for (host, pid_before) in (1..).zip(&before) {
        let host = hosts.host(host)?;
        ensure!(
            *pid_before == node_pid(host)?,
            "a node did not restart by itself, but was started again:\n{}",
            host.run("journalctl --no-pager -o cat --unit woad | grep -v '\"INFO\"' | tail -n 30")?
        );
    }
    replace_host(&mut hosts).await?;

    let results = load.stop().await;
    ensure!(
        results.failures.is_empty(),
        "{} requests failed twice: {:#?}",
        results.failures.len(),
        results.failures.first()
    );
    ensure!(results.created_clients.len() > 20 && results.tokens > 20, "hardly any load: {results:?}");
    for id in &results.created_clients {
        admin.get_json(&realm.client_path(id)).await.with_context(|| format!("{id} was acknowledged"))?;
    }

    // After a power cut, starting the first host does not block on the others.
    for host in [1, 2, 4] {
        hosts.host(host)?.run("systemctl stop woad")?;
    }
    hosts.host(1)?.run("systemctl start woad")?;
    ensure!(hosts.endpoint(1)?.get("/readyz").await?.status == 503, "one node of three is ready without a quorum");
    hosts.host(2)?.run("systemctl start woad")?;

    // A node keeps its data when its package is purged, and rejoins as the same member.
    let last = hosts.host(4)?;
    let message = last.run("apt-get purge -y woad")?;
    ensure!(message.contains("rm -r /var/lib/woad"), "{message}");
    last.run(&format!("test -e /var/lib/woad/sentinel && {INSTALL} /srv/newer.deb && systemctl enable --now woad"))?;
    wait_until_healthy(&admin).await
}

#[test]
fn hosts_are_installed_joined_upgraded_replaced_and_purged() -> Result<()> {
    let Some(hosts) =
        HostNetwork::enter("install_and_upgrade::hosts_are_installed_joined_upgraded_replaced_and_purged")?
    else {
        return Ok(());
    };
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(run_scenario(hosts))
}
