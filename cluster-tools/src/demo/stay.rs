//! The interactive phase after the last step: the nodes keep running, and the user is shown what to try.

use std::io::{self, IsTerminal as _};
use std::path::Path;
use std::thread;
use std::time::Duration;

use tokio::sync::mpsc;

use super::fault::Fault;
use super::grid::{HOST, VO};
use super::grid_client::{self, DEBIANS};
use super::person;
use super::processes::last_lines;
use super::report::Report;
use super::site::Site;
use super::steps::Story;
use super::world::World;

/// How often the processes are checked.
const LOOK: Duration = Duration::from_millis(250);

/// Returns the sign-in URL. The browser has to trust the demo's certificate authority, or the user has to ignore its
/// warning.
pub(super) fn sign_in_url(world: &World) -> String {
    world.sites.first().map(|site| format!("{}/account", site.url)).unwrap_or_default()
}

/// Returns the URL of the admin console.
pub(super) fn console_url(world: &World) -> String {
    world.sites.first().map(|site| person::console_url(site)).unwrap_or_default()
}

/// Chooses the node to suggest killing, and returns whether it is the leader. Prefers the leader, unless that is the
/// first node, which the pages and commands use.
async fn victim(world: &World) -> Option<(&Site, bool)> {
    let leader = world.roles().await.ok().map(|roles| roles.leader.number).filter(|number| *number != 1);
    let number = leader.unwrap_or(3);
    world.sites.iter().find(|site| site.number == number).map(|site| (&**site, leader.is_some()))
}

/// Quotes a path for a shell, if necessary.
fn word(path: &Path) -> String {
    let text = path.to_string_lossy();
    let plain = |c: char| c.is_alphanumeric() || "/._-+@%,:=".contains(c);
    if text.chars().all(plain) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Formats the commands with which the user can get a proxy manually.
fn proxy(world: &World) -> String {
    if grid_client::is_installed() {
        format!("{DEBIANS} -voms {VO}\n       voms-proxy-info2 -all")
    } else {
        format!("woadctl voms check {HOST}:{}", world.grid.port)
    }
}

/// Prints suggestions for what to try.
pub(super) async fn guide(world: &World, story: &Story, env_file: &Path, report: &Report) {
    let (administrator, alice) = (&story.loaded.administrator, &story.loaded.alice);
    report.say(&format!(
        "
The cluster runs on. Five things to try:

1. Open the admin console, and sign in as {} with the password {}
       {}
   The browser will warn you: the demo has its own certificate authority.

2. In a private window, sign in as the member {} with the password {}
       {}

3. In another terminal, ask the cluster how it is:
       . {}
       woadctl cluster status

4. Get a proxy for grid sites, as {}:
       . {}
       {}",
        administrator.name,
        administrator.password,
        console_url(world),
        alice.name,
        alice.password,
        sign_in_url(world),
        word(env_file),
        alice.name,
        word(&world.grid.variables()),
        proxy(world),
    ));
    if let Some((site, leads)) = victim(world).await
        && let Some(pid) = world.processes.pid(site.number)
    {
        let (which, then) = if leads { (", the leader", " Another node is now the leader.") } else { ("", "") };
        report.say(&format!(
            "
5. Kill node {}{which}, and ask again:
       kill -9 {pid}
       woadctl cluster status
   Reload the page, too: you are still signed in.{then}",
            site.id(),
        ));
    }
    report.say("\nCtrl-C stops the nodes and removes everything. More to try: docs/demo.md");
}

/// Starts reading the terminal, and returns a channel with one message per line. Returns `None` if there is no
/// terminal.
fn typed() -> Option<mpsc::UnboundedReceiver<()>> {
    if !io::stdin().is_terminal() {
        return None;
    }
    let (tell, heard) = mpsc::unbounded_channel();
    // Use a dedicated thread, because the runtime would wait for a blocking task at shutdown.
    let reading = thread::Builder::new().name("terminal".to_owned()).spawn(move || {
        for _line in io::stdin().lines().map_while(Result::ok) {
            if tell.send(()).is_err() {
                return;
            }
        }
    });
    reading.is_ok().then_some(heard)
}

/// Waits for Enter, or forever if there is no terminal.
async fn enter(typed: &mut Option<mpsc::UnboundedReceiver<()>>) {
    if let Some(lines) = typed
        && lines.recv().await.is_some()
    {
        return;
    }
    std::future::pending::<()>().await;
}

/// Reports each node that exits; the user may have stopped it on purpose. On a terminal, Enter restarts it. Without a
/// terminal, returns when no node is left.
pub(super) async fn watch(world: &mut World, report: &Report) -> Fault {
    let mut typed = typed();
    loop {
        tokio::select! {
            () = tokio::time::sleep(LOOK) => {}
            () = enter(&mut typed) => match world.start_missing() {
                Ok(started) => started.iter().for_each(|id| report.say(&format!("Node {id} is restarting."))),
                Err(why) => return why,
            },
        }
        while let Some((number, status)) = world.processes.ended() {
            if let Some(site) = world.sites.iter().find(|site| site.number == number) {
                report.say(&format!("\nNode {} has ended ({status}).", site.id()));
                // The node was not killed by a signal, so its log has the cause.
                if !status.starts_with("signal") {
                    for line in last_lines(site) {
                        report.say(&format!("  {line}"));
                    }
                }
                report.say(&if typed.is_some() {
                    "Press Enter here to start it again.".to_owned()
                } else {
                    start(world, site)
                });
            }
            let left = world.sites.iter().any(|site| world.processes.pid(site.number).is_some());
            if !left && typed.is_none() {
                return Fault::NoneLeft;
            }
        }
    }
}

/// Formats the command that restarts a node manually.
fn start(world: &World, site: &Site) -> String {
    let (binary, config) = (word(world.processes.binary()), word(&site.config()));
    // The user's shell sets this variable for `woadctl`. In the node, it would override the configuration file.
    format!("To start it again: env -u WOAD_OPERATIONS_SOCKET {binary} --config {config}")
}
