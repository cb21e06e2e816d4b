//! The interactive phase after the last step: the nodes keep running, and the user is shown what to try.

use std::io::{self, IsTerminal as _};
use std::path::Path;
use std::thread;
use std::time::Duration;

use tokio::sync::mpsc;

use super::cluster::DemoCluster;
use super::env_file;
use super::error::DemoError;
use super::grid::{HOST, VO};
use super::grid_client::{self, DEBIAN_CLIENT};
use super::node::DemoNode;
use super::processes::read_log_tail;
use super::reporter::Reporter;
use super::steps::DemoOutcome;
use super::user_flows;

/// How often the processes are checked.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Returns the sign-in URL. The browser has to trust the demo's certificate authority, or the user has to ignore its
/// warning.
pub(super) fn sign_in_url(cluster: &DemoCluster) -> String {
    cluster.nodes.first().map_or_default(|node| format!("{}/home", node.url))
}

/// Returns the URL of the admin console.
pub(super) fn console_url(cluster: &DemoCluster) -> String {
    cluster.nodes.first().map_or_default(|node| user_flows::console_url(node))
}

/// Chooses the node to suggest killing, and returns whether it is the leader. Prefers the leader, unless that is the
/// first node, which the pages and commands use.
async fn choose_node_to_kill(cluster: &DemoCluster) -> Option<(&DemoNode, bool)> {
    let leader = cluster.fetch_roles().await.ok().map(|roles| roles.leader.number).filter(|number| *number != 1);
    let number = leader.unwrap_or(3);
    cluster.nodes.iter().find(|node| node.number == number).map(|node| (&**node, leader.is_some()))
}

/// Quotes a path for a shell, if necessary.
fn quote_path(path: &Path) -> String {
    let text = path.to_string_lossy();
    let is_safe = |c: char| c.is_alphanumeric() || "/._-+@%,:=".contains(c);
    if text.chars().all(is_safe) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Formats the commands with which the user can get a proxy manually.
fn format_proxy_command(cluster: &DemoCluster) -> String {
    if grid_client::is_installed() {
        format!("{DEBIAN_CLIENT} -voms {VO}\n       voms-proxy-info2 -all")
    } else {
        format!("woadctl voms check {HOST}:{}", cluster.grid.port)
    }
}

/// Prints suggestions for what to try.
pub(super) async fn print_guide(cluster: &DemoCluster, demo: &DemoOutcome, env_file: &Path, reporter: &Reporter) {
    let administrator = &demo.seeded.administrator;
    let alice = &demo.seeded.alice;
    reporter.print_line(&format!(
        "
The cluster keeps running. Five things to try:

1. Open the admin console, and sign in as {} with the password {}
       {}
   The browser will warn you: the demo has its own certificate authority.

2. In a private window, sign in as the member {} with the password {}
       {}

3. In another terminal, check the state of the cluster:
       . {}
       woadctl cluster status

4. Get a proxy for grid sites, as {}:
       . {}
       {}",
        administrator.name,
        administrator.password,
        console_url(cluster),
        alice.name,
        alice.password,
        sign_in_url(cluster),
        quote_path(env_file),
        alice.name,
        quote_path(&cluster.grid.env_file()),
        format_proxy_command(cluster),
    ));
    if let Some((node, is_leader)) = choose_node_to_kill(cluster).await
        && let Some(pid) = cluster.processes.pid(node.number)
    {
        let (leader_note, election_note) =
            if is_leader { (", the leader", " Another node is now the leader.") } else { ("", "") };
        reporter.print_line(&format!(
            "
5. Kill node {}{leader_note}, and check again:
       kill -9 {pid}
       woadctl cluster status
   Reload the page, too: you are still signed in.{election_note}",
            node.id(),
        ));
    }
    let cleanup = if cluster.keep_dir { "keeps their files" } else { "removes everything" };
    reporter.print_line(&format!("\nCtrl-C stops the nodes and {cleanup}. More to try: docs/get-started/demo.md"));
}

/// Starts reading the terminal, and returns a channel with one message per line. Returns `None` if there is no
/// terminal.
fn spawn_stdin_reader() -> Option<mpsc::UnboundedReceiver<()>> {
    if !io::stdin().is_terminal() {
        return None;
    }
    let (sender, receiver) = mpsc::unbounded_channel();
    // Use a dedicated thread, because the runtime would wait for a blocking task at shutdown.
    let reader = thread::Builder::new().name("terminal".to_owned()).spawn(move || {
        for _line in io::stdin().lines().map_while(Result::ok) {
            if sender.send(()).is_err() {
                return;
            }
        }
    });
    reader.is_ok().then_some(receiver)
}

/// Waits for Enter, or forever if there is no terminal.
async fn wait_for_enter(stdin_lines: &mut Option<mpsc::UnboundedReceiver<()>>) {
    if let Some(lines) = stdin_lines
        && lines.recv().await.is_some()
    {
        return;
    }
    std::future::pending::<()>().await;
}

/// Reports each node that exits; the user may have stopped it on purpose. On a terminal, Enter restarts it. Without a
/// terminal, returns when no node is left.
pub(super) async fn watch_nodes(cluster: &mut DemoCluster, demo: &DemoOutcome, reporter: &Reporter) -> DemoError {
    let mut stdin_lines = spawn_stdin_reader();
    loop {
        tokio::select! {
            () = tokio::time::sleep(POLL_INTERVAL) => {}
            () = wait_for_enter(&mut stdin_lines) => {
                if let Err(error) = restart_stopped_nodes(cluster, demo, reporter) {
                    return error;
                }
            }
        }
        while let Some((number, status)) = cluster.processes.take_exited() {
            if let Some(node) = cluster.nodes.iter().find(|node| node.number == number) {
                reporter.print_line(&format!("\nNode {} has exited ({status}).", node.id()));
                // The node was not killed by a signal, so its log has the cause.
                if !status.starts_with("signal") {
                    for line in read_log_tail(node) {
                        reporter.print_line(&format!("  {line}"));
                    }
                }
                reporter.print_line(&if stdin_lines.is_some() {
                    "Press Enter here to start it again.".to_owned()
                } else {
                    format_start_hint(cluster, node)
                });
            }
            let any_running = cluster.nodes.iter().any(|node| cluster.processes.pid(node.number).is_some());
            if !any_running && stdin_lines.is_none() {
                return DemoError::AllNodesExited;
            }
        }
    }
}

/// Restarts the nodes that are not running, and tells the user their new process IDs.
fn restart_stopped_nodes(cluster: &mut DemoCluster, demo: &DemoOutcome, reporter: &Reporter) -> Result<(), DemoError> {
    let started = cluster.start_stopped_nodes()?;
    env_file::update(cluster, demo)?;
    for (id, pid) in started {
        reporter.print_line(&format!("Node {id} is restarting, with the process ID {pid}."));
    }
    Ok(())
}

/// Formats the command that restarts a node manually.
fn format_start_hint(cluster: &DemoCluster, node: &DemoNode) -> String {
    let binary = quote_path(cluster.processes.binary());
    let config = quote_path(&node.config_path());
    // The user's shell sets this variable for `woadctl`. In the node, it would override the configuration file.
    format!("To start it again: env -u WOAD_OPERATIONS_SOCKET {binary} --config {config}")
}
