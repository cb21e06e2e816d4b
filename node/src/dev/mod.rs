//! `woad dev`: a single node with a realm, a user and a client, for application developers.
//!
//! It is an ordinary node ([`crate::runtime`]) that serves plain HTTP on loopback only, and whose store is seeded while
//! it is opened. It reads neither a configuration file nor the environment, so no settings of a real server can leak
//! in.

mod application;
mod env_file;
mod error;
mod folder;
mod opener;
mod ports;
mod screen;
mod seed;

use std::io::{self, Write as _};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use clap::Args;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

pub use error::DevError;
pub use folder::refuse_folder;

use self::application::Application;
use self::env_file::EnvFile;
use self::folder::Folder;
use self::opener::DevOpener;
use self::seed::Seed;
use crate::config::{Config, Format, Log, Peer};
use crate::runtime::{self, Controls};
use crate::store;

/// The log filter: warnings, plus the reasons why requests are rejected, which application developers need.
const LOG: &str = "warn,woad_oauth=info,woad_pages=info,woad_ui=info,woad_http::bearer=info";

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
    let stop = stopped_by_signals()?;
    let folder = Folder::open(args.data.as_deref())?;
    let mut env_file = EnvFile::reserve(args.env_file.as_deref(), folder.path())?;
    let application = Application::of(&folder, args)?;
    let listen = ports::listeners(application.port)?;
    let config = config(&folder, listen);
    let _rest = crate::log::init_for_development(&config.log)?;

    let controls = Controls { stop: stop.clone(), ..Controls::default() };
    let serving = Arc::clone(&controls.serving);
    let opener = DevOpener::new(store::opener(), Seed::new(application.clone(), &args.redirect_uris));
    let socket = config.socket();
    let node = runtime::run(config, Arc::new(opener), controls);
    tokio::pin!(node);
    tokio::select! {
        ended = &mut node => return ended.map_err(DevError::from),
        () = serving.notified() => {}
    }
    let told = env_file
        .write(&application)
        .and_then(|()| screen::show(&application, &folder, &socket, &env_file, started.elapsed()));
    if told.is_err() {
        stop.cancel();
    }
    node.await?;
    told
}

fn config(folder: &Folder, listen: Vec<SocketAddr>) -> Config {
    let mut config = Config::default();
    folder.path().clone_into(&mut config.node.data_dir);
    config.https.listen = listen;
    config.https.plain = true;
    config.peer = Peer {
        listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
        advertise: Some(store::NO_PEERS.to_owned()),
        ..Peer::default()
    };
    config.log = Log { level: LOG.to_owned(), format: Format::Text };
    config
}

/// Returns a token that is cancelled by SIGINT, SIGTERM or SIGHUP. SIGHUP is sent when the terminal is closed, and the
/// temporary directory must be removed then too.
fn stopped_by_signals() -> Result<CancellationToken, DevError> {
    let stop = CancellationToken::new();
    for kind in [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()] {
        let (mut signals, stop) = (signal(kind).map_err(DevError::Signals)?, stop.clone());
        tokio::spawn(async move {
            signals.recv().await;
            stop.cancel();
            // Keep receiving until the process exits, so that a second Ctrl-C cannot interrupt the cleanup.
            while signals.recv().await.is_some() {}
        });
    }
    Ok(stop)
}
