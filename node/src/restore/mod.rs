//! `woad restore`: creates a new cluster from a backup, with this machine as its first node.

mod args;
mod build;
mod chains;
mod copy;
pub(crate) mod drill;
mod moment;
mod parts;
mod plan;
mod preview;
mod prove;
mod scrub;
mod tell;

use std::fs::{self, OpenOptions};
use std::io::{self, BufRead as _, IsTerminal as _, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use raft_store::RecoveryBundle;
use raft_store::recovery::restore::{RestoreError, Restoring};
use raft_store::trust::ClusterKey;
use raft_store_core::Read as _;
use woad_backup::{BackupKey, Credentials, CryptoError, KeyRing, Target, TargetError};
use woad_identity::restore::{AuthorError, RestorePlan, scrub_summary, withdrawals_since};

use crate::config::Config;
use crate::store::Options;

pub use args::RestoreArgs;
use copy::ReportFile;
pub use drill::run as run_drill;
use scrub::TwoLives;

/// The number of attempts to remove a directory that a database is still writing to.
const REMOVALS: u32 = 10;
/// The maximum size of a recovery bundle.
const MAX_BUNDLE: u64 = 64 * 1024;

/// An error of `woad restore`.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// A file, standard input or standard output could not be read or written.
    #[error("{what}: {error}")]
    Io {
        /// The file or stream that failed.
        what: String,
        /// The underlying I/O error.
        error: io::Error,
    },
    /// The file is not a recovery bundle.
    #[error("{0}")]
    Bundle(String),
    /// A cryptographic operation failed.
    #[error(transparent)]
    Crypto(#[from] CryptoError),
    /// The backup target cannot be read.
    #[error(transparent)]
    Target(#[from] TargetError),
    /// No backup leads to the requested restore point.
    #[error(transparent)]
    Plan(#[from] plan::NoPlan),
    /// A part of the backup cannot be used.
    #[error("{0}")]
    Part(String),
    /// Replaying the log from one backup does not produce the state of the next.
    #[error(
        "{from} and the log after it produce a different state than {to} contains: one of them is corrupt, or \
         Woad has a bug. Nothing was restored; please report this"
    )]
    Differs {
        /// The older backup.
        from: String,
        /// The newer backup.
        to: String,
    },
    /// The scrubbed test copy cannot be created.
    #[error("cannot create a test copy: {0}")]
    Scrub(String),
    /// The store could not be restored.
    #[error(transparent)]
    Restore(#[from] RestoreError),
    /// An author given with `--leave-out` is invalid.
    #[error("--leave-out: {0}")]
    Author(#[from] AuthorError),
}

impl Failure {
    fn io(what: impl std::fmt::Display) -> impl FnOnce(io::Error) -> Self {
        let what = what.to_string();
        move |error| Self::Io { what, error }
    }

    /// Creates an error that describes a damaged object and how to continue without it.
    fn damaged(object: &str, backup: &str, error: &dyn std::fmt::Display) -> Self {
        Self::Part(format!("{object} {error}. To restore from the remaining data: --without {backup}"))
    }
}

fn read_bundle(path: &Path) -> Result<RecoveryBundle, Failure> {
    let file = std::fs::File::open(path).map_err(Failure::io(path.display()))?;
    let bytes = woad_text_file::read(file, MAX_BUNDLE).map_err(Failure::io(path.display()))?;
    let text = String::from_utf8_lossy(&bytes);
    RecoveryBundle::from_text(text.trim()).map_err(|error| Failure::Bundle(format!("{}: {error}", path.display())))
}

/// Returns the bundle's cluster keys, newest first.
fn cluster_keys(bundle: &RecoveryBundle) -> Vec<ClusterKey> {
    std::iter::once(&bundle.cluster_key).chain(&bundle.earlier).cloned().collect()
}

/// Derives the key ring for backups that were sealed under these cluster keys. There must be at least one key.
fn key_ring(keys: &[ClusterKey]) -> Result<KeyRing, CryptoError> {
    let mut keys = keys.iter().map(|key| BackupKey::from_secret(&key.backup_secret()));
    let sealing = keys.next().unwrap_or(Err(CryptoError))?;
    Ok(KeyRing { sealing, earlier: keys.collect::<Result<_, _>>()? })
}

/// Removes a directory that a database may still be writing to.
pub(crate) fn remove_folder(folder: &Path) {
    let is_gone = |_: &u32| fs::remove_dir_all(folder).is_ok() || !folder.exists();
    let _ = (0..REMOVALS).find(is_gone);
}

fn confirmed(args: &RestoreArgs) -> Result<bool, Failure> {
    if args.yes {
        return Ok(true);
    }
    if !io::stdin().is_terminal() {
        return Ok(false);
    }
    let mut err = io::stderr().lock();
    let asked = write!(err, "\nCreate a new cluster from this backup? [y/N] ").and_then(|()| err.flush());
    asked.map_err(Failure::io("standard error"))?;
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line).map_err(Failure::io("standard input"))?;
    Ok(matches!(line.trim().to_ascii_lowercase().as_str(), "y" | "yes"))
}

/// Shows what a restore would do, and performs it if the operator confirms.
///
/// # Errors
/// When the backup cannot be read or restored. The data directory is then unchanged.
pub async fn run(config: &Config, args: &RestoreArgs) -> Result<ExitCode, Failure> {
    let bundle = read_bundle(&args.bundle)?;
    let cluster_keys = cluster_keys(&bundle);
    let keys = key_ring(&cluster_keys)?;
    let credentials = args.credentials.clone().map(Credentials::file);
    let target = Target::open(&args.from, credentials.as_ref())?;
    let mut catalogue = target.catalogue().await?;
    let saved_indexes = plan::saved_indexes(&catalogue);
    plan::leave_out(&mut catalogue, &args.without)?;
    let life = plan::life(&catalogue, args.cluster.as_deref(), &bundle.cluster.to_string())?;
    let plan = plan::plan(life, args.until, &keys)?;

    let mut out = io::stdout();
    let stdout = || Failure::io("standard output");
    plan.tell(&mut out).map_err(stdout())?;
    tell::missing_files(config, &mut out).map_err(stdout())?;
    let report = ReportFile::create(args.copy.report.as_ref())?;
    let proven = if args.copy.prove {
        prove::prove(Options::from(config), &target, (life, plan.point.backup), &keys).await?
    } else {
        None
    };
    let reading = Instant::now();
    let password = scrub::hashed(args.copy.test_password.as_ref())?;
    let scrubbing = args.copy.scrub.then(|| TwoLives::begin(config)).transpose()?;
    let mut restoring = match &scrubbing {
        Some(lives) => lives.restoring()?,
        None => Restoring::begin(Options::from(config).into())?,
    };
    restoring.skip_incarnations_of(saved_indexes);
    let states = build::states(&restoring, &target, &plan, &keys, &cluster_keys).await?;
    let mut withdrawals = states.compare(withdrawals_since)?;
    for author in &args.leave_out {
        let left = withdrawals.without_author(author)?;
        writeln!(out, "left out: the changes by {author} after the restore point ({left} revocations)").map_err(stdout())?;
    }
    let changes = build::Changes {
        plan: states.compare(|past, last| RestorePlan::new(past, last, withdrawals))?,
        point: states.point.position(),
    };
    if scrubbing.is_some() {
        scrub::tell(&states.point.view(scrub_summary)?, password.is_some(), &mut out).map_err(stdout())?;
    } else {
        preview::write_plan(&changes.plan, changes.point, args, &mut out).map_err(stdout())?;
    }
    preview::write_newer_clusters(&catalogue, life, &mut out).map_err(stdout())?;
    preview::write_level(states.point.view(|view| Ok(view.level()))?, &mut out).map_err(stdout())?;
    let found = report.is_wanted().then(|| states.contents(&changes.plan)).transpose()?.unwrap_or_default();
    let read_seconds = reading.elapsed().as_secs_f64();
    if !confirmed(args)? {
        writeln!(out, "\nNothing was changed. To continue, pass --yes").map_err(stdout())?;
        return Ok(ExitCode::FAILURE);
    }
    // Created before the restore: the new bundle is given out only once, so its file must be writable.
    let mut file = match &args.new_bundle {
        Some(path) => {
            let made = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
            Some(made.map_err(Failure::io(path.display()))?)
        }
        None => None,
    };
    let writing = Instant::now();
    let made = match scrubbing {
        Some(lives) => {
            let backup = &plan.point.backup.manifest.name;
            lives.make(states, restoring, &bundle, backup, password.as_ref(), &mut out).await
        }
        None => states.become_cluster(restoring, &bundle, &plan, &changes, args),
    };
    let restored = made.inspect_err(|_| {
        if let Some(path) = &args.new_bundle {
            // We created this file, and it is still empty.
            let _ = std::fs::remove_file(path);
        }
    })?;
    tell::restored(&restored, file.as_mut(), &args.copy, &mut out).map_err(stdout())?;
    tell::give_to_owner(&config.node.data_dir, config.cluster.key_file.as_deref())
        .map_err(Failure::io("file owner"))?;
    let write_seconds = writing.elapsed().as_secs_f64();
    report.write(&changes.report(&plan, found, proven, (read_seconds, write_seconds)))?;
    Ok(ExitCode::SUCCESS)
}
