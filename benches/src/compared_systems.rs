//! Finds and starts the peer systems that Woad is compared with. A missing peer is reported, never skipped silently.

use std::fs::File;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{eventually, wrap_command};

use crate::harness::ProcessWrapper;
use crate::report::print_progress;

/// A start that takes longer than this has failed.
const START_TIMEOUT: Duration = Duration::from_secs(20);

/// Finds a program or script installed by `scripts/peers.sh`, in the directory that `WOAD_PEERS` names.
pub(crate) fn find(name: &str) -> Option<PathBuf> {
    let installed_path =
        std::env::var_os("WOAD_PEERS").map(|dir| PathBuf::from(dir).join(name)).filter(|path| path.exists());
    if installed_path.is_none() {
        print_progress(&format!("{name} is not in WOAD_PEERS: comparisons with it are skipped (see scripts/peers.sh)"));
    }
    installed_path
}

/// Builds a peer's command with a clean environment, so that the benchmark's own variables do not configure the peer.
pub(crate) fn build_command(program: &Path, wrapper: ProcessWrapper) -> Command {
    let mut command = wrap_command(&wrapper.args(), program);
    let inherited = ["PATH", "HOME"].into_iter().filter_map(|name| Some((name, std::env::var_os(name)?)));
    command.env_clear().envs(inherited);
    command
}

/// Starts a peer, with its output appended to a log file.
pub(crate) fn start(command: &mut Command, log: &Path) -> anyhow::Result<Child> {
    let out = File::options().create(true).append(true).open(log)?;
    let started = command.stdout(out.try_clone()?).stderr(out).kill_on_drop(true).spawn();
    started.with_context(|| format!("starting {command:?}"))
}

/// Waits until the address accepts connections.
pub(crate) async fn wait_until_listening(address: SocketAddr) -> anyhow::Result<()> {
    eventually("the baseline server is listening", START_TIMEOUT, async || TcpStream::connect(address).await.ok())
        .await
        .map(drop)
}
