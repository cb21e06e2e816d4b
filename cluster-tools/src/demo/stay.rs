//! After the story: the nodes keep running, and the user is shown what to try.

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

/// The URL at which to sign in. The browser has to trust the demo's certificate authority, or the user has to ignore
/// its warning.
pub(super) fn sign_in_url(world: &World) -> String {
    world.sites.first().map(|site| format!("{}/account", site.url)).unwrap_or_default()
}

/// The URL of the admin console.
pub(super) fn console_url(world: &World) -> String {
    world.sites.first().map(|site| person::console_url(site)).unwrap_or_default()
}

/// The node to kill: the one that leads, unless it is the first, which the page and the commands speak to.
async fn victim(world: &World) -> Option<(&Site, bool)> {
    let leader = world.roles().await.ok().map(|roles| roles.leader.number).filter(|number| *number != 1);
    let number = leader.unwrap_or(3);
    world.sites.iter().find(|site| site.number == number).map(|site| (&**site, leader.is_some()))
}

/// A path as a shell takes it.
fn word(path: &Path) -> String {
    let text = path.to_string_lossy();
    let plain = |c: char| c.is_alphanumeric() || "/._-+@%,:=".contains(c);
    if text.chars().all(plain) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// How the person gets a proxy by hand.
fn proxy(world: &World) -> String {
    if grid_client::is_installed() {
        format!("{DEBIANS} -voms {VO}\n       voms-proxy-info2 -all")
    } else {
        format!("woadctl voms check {HOST}:{}", world.grid.port)
    }
}

/// Prints what to try.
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
        let (which, then) = if leads { (", which leads", " Another one leads now.") } else { ("", "") };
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

/// Lines that are typed at the demo's terminal; `None` where there is none.
fn typed() -> Option<mpsc::UnboundedReceiver<()>> {
    if !io::stdin().is_terminal() {
        return None;
    }
    let (tell, heard) = mpsc::unbounded_channel();
    // A thread of its own: the runtime would wait for it at the end.
    let reading = thread::Builder::new().name("terminal".to_owned()).spawn(move || {
        for _line in io::stdin().lines().map_while(Result::ok) {
            if tell.send(()).is_err() {
                return;
            }
        }
    });
    reading.is_ok().then_some(heard)
}

/// Waits for Enter, for ever if there is no terminal.
async fn enter(typed: &mut Option<mpsc::UnboundedReceiver<()>>) {
    if let Some(lines) = typed
        && lines.recv().await.is_some()
    {
        return;
    }
    std::future::pending::<()>().await;
}

/// Reports each node that ends; the user may have stopped it on purpose. At a terminal, Enter starts it again. Without one
/// this returns when no node is left.
pub(super) async fn watch(world: &mut World, report: &Report) -> Fault {
    let mut typed = typed();
    loop {
        tokio::select! {
            () = tokio::time::sleep(LOOK) => {}
            () = enter(&mut typed) => match world.start_missing() {
                Ok(started) => started.iter().for_each(|id| report.say(&format!("Node {id} starts again."))),
                Err(why) => return why,
            },
        }
        while let Some((number, status)) = world.processes.ended() {
            if let Some(site) = world.sites.iter().find(|site| site.number == number) {
                report.say(&format!("\nNode {} has ended ({status}).", site.id()));
                // Nobody killed it: why it ended is in its log.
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

/// How to start a node by hand.
fn start(world: &World, site: &Site) -> String {
    let (binary, config) = (word(world.processes.binary()), word(&site.config()));
    // The user's shell has this variable for woadctl. The node would prefer it to its configuration file.
    format!("To start it again: env -u WOAD_OPERATIONS_SOCKET {binary} --config {config}")
}
