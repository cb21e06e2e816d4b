//! `woad dev`: a single node with a realm, a user and a client, for application developers.
//!
//! It is an ordinary node ([`crate::runtime`]) that serves plain HTTP on loopback only, and whose store is seeded while
//! it is opened. It reads neither a configuration file nor the environment, so no settings of a real server can leak
//! in.

mod banner;
mod data_dir;
mod env_file;
mod error;
mod opener;
mod ports;
mod seed;
mod settings;

use std::io::{self, Write as _};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use clap::Args;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

pub use data_dir::ensure_not_dev_dir;
pub use error::DevError;

use self::data_dir::DevDataDir;
use self::env_file::EnvFile;
use self::opener::DevOpener;
use self::seed::SeedData;
use self::settings::DevSettings;
use crate::config::{Config, LogConfig, LogFormat, PeerConfig};
use crate::runtime::{self, NodeControls};
use crate::store;

/// The log filter: warnings, plus the reasons why requests are rejected, which application developers need.
const LOG_FILTER: &str =
    "warn,woad_oauth=info,woad_pages=info,woad_console::requests=info,woad_ui=info,woad_http::bearer=info";

/// The arguments of `woad dev`.
#[derive(Clone, Debug, Default, Args)]
pub struct DevArgs {
    /// Port of the issuer, `http://localhost:PORT`; 0 picks a free port. Default: 9623, or the port stored in --data.
    #[arg(long, value_name = "PORT")]
    pub port: Option<u16>,
    /// Name of the user who can sign in. Default: alice, or the user stored in --data.
    #[arg(long, value_name = "NAME")]
    pub user: Option<String>,
    /// An additional redirect URI for the application. Common callback paths on localhost are already registered. May
    /// be repeated.
    #[arg(long = "redirect-uri", value_name = "URI")]
    pub redirect_uris: Vec<String>,
    /// Keep all data in this directory, and reuse it on the next run. Default: a temporary directory.
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Write the issuer, client and user to this file, as variables for a shell or a `.env` loader. The file is removed
    /// on exit. Default: a file in the data directory.
    #[arg(long, value_name = "FILE")]
    pub env_file: Option<PathBuf>,
    /// Redeclared here to hide it from the help, because no configuration file is read.
    #[arg(long, short, hide = true)]
    pub config: Option<PathBuf>,
}

/// Serves until the process receives a signal.
///
/// # Errors
/// When the development server cannot start or the node fails.
pub async fn run(args: &DevArgs) -> Result<(), DevError> {
    let started = Instant::now();
    if let Some(file) = &args.config {
        // Standard error may be closed.
        let _ = writeln!(io::stderr(), "woad dev does not read a configuration file: {} is ignored", file.display());
    }
    let stop = cancel_on_signals()?;
    let dir = DevDataDir::open(args.data.as_deref())?;
    let mut env_file = EnvFile::reserve(args.env_file.as_deref(), dir.path())?;
    let settings = DevSettings::load_or_create(&dir, args)?;
    let listen = ports::listen_addresses(settings.port)?;
    let config = build_config(&dir, listen);
    let _log_guard = crate::log::init_for_development(&config.log)?;

    let controls = NodeControls { stop: stop.clone(), ..NodeControls::default() };
    let serving = Arc::clone(&controls.serving_signal);
    let opener = DevOpener::new(store::default_opener(), SeedData::new(settings.clone(), &args.redirect_uris));
    let socket = config.socket_path();
    let node = runtime::run(config, Arc::new(opener), controls);
    tokio::pin!(node);
    tokio::select! {
        result = &mut node => return result.map_err(DevError::from),
        () = serving.notified() => {}
    }
    let announced =
        env_file.write(&settings).and_then(|()| banner::print(&settings, &dir, &socket, &env_file, started.elapsed()));
    if announced.is_err() {
        stop.cancel();
    }
    node.await?;
    announced
}

fn build_config(dir: &DevDataDir, listen: Vec<SocketAddr>) -> Config {
    let mut config = Config::default();
    dir.path().clone_into(&mut config.node.data_dir);
    config.https.listen = listen;
    config.https.plain = true;
    config.peer = PeerConfig {
        listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
        advertise: Some(store::UNREACHABLE_PEER_ADDRESS.to_owned()),
        ..PeerConfig::default()
    };
    config.log = LogConfig { level: LOG_FILTER.to_owned(), format: LogFormat::Text };
    config
}

/// Returns a token that is cancelled by SIGINT, SIGTERM or SIGHUP. SIGHUP is sent when the terminal is closed, and the
/// temporary directory must be removed then too.
fn cancel_on_signals() -> Result<CancellationToken, DevError> {
    let stop = CancellationToken::new();
    for kind in [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()] {
        let mut signals = signal(kind).map_err(DevError::Signals)?;
        let stop = stop.clone();
        tokio::spawn(async move {
            signals.recv().await;
            stop.cancel();
            // Keep receiving until the process exits, so that a second Ctrl-C cannot interrupt the cleanup.
            while signals.recv().await.is_some() {}
        });
    }
    Ok(stop)
}
