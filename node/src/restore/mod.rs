//! `woad restore`: creates a new cluster from a backup, with this machine as its first node. With `--realm`, it
//! restores one realm into the running cluster instead.

mod args;
mod audit_chains;
pub(crate) mod drill;
mod file_ownership;
mod messages;
mod parse_restore_point;
mod parts;
mod plan;
mod preview;
mod realm;
mod rebuild_states;
mod report;
mod scrub;
mod signals;
mod verify_replay;

use std::fs::{self, OpenOptions};
use std::io::{self, BufRead as _, IsTerminal as _, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use raft_store::RecoveryBundle;
use raft_store::recovery::restore::{RestoreError, RestoreSession};
use raft_store::trust::ClusterKey;
use raft_store_core::{AbortError, Read as _};
use woad_backup::{BackupKey, BackupKeyRing, BackupTarget, CredentialsFile, CryptoError, TargetError};
use woad_identity::RealmId;
use woad_identity::restore::single_realm::RealmSourceError;
use woad_identity::restore::{AuthorLookupError, RestorePlan, revocations_since, summarise_scrub};

use crate::config::Config;
use crate::store::StoreOptions;

pub use args::RestoreArgs;
pub use drill::run as run_drill;
pub use realm::NodeError;
use report::ReportFile;
use scrub::ScrubRun;

/// The number of attempts to remove a directory that a database is still writing to.
const MAX_REMOVAL_ATTEMPTS: u32 = 10;
/// The maximum size of a recovery bundle.
const MAX_BUNDLE_BYTES: u64 = 64 * 1024;

/// An error of `woad restore`.
#[derive(Debug, thiserror::Error)]
pub enum RestoreCommandError {
    /// A file, standard input or standard output could not be read or written.
    #[error("{subject}: {error}")]
    Io {
        /// The file or stream that failed.
        subject: String,
        /// The underlying I/O error.
        error: io::Error,
    },
    /// The file is not a recovery bundle.
    #[error("{0}")]
    InvalidBundle(String),
    /// A cryptographic operation failed.
    #[error(transparent)]
    Crypto(#[from] CryptoError),
    /// The backup target cannot be read.
    #[error(transparent)]
    Target(#[from] TargetError),
    /// No backup leads to the requested restore point.
    #[error(transparent)]
    Plan(#[from] plan::ReplayPlanError),
    /// A part of the backup cannot be used.
    #[error("{0}")]
    UnusablePart(String),
    /// Replaying the log from one backup does not produce the state of the next.
    #[error(
        "{from} and the log after it produce a different state than {to} contains: one of them is corrupt, or \
         Woad has a bug. Nothing was restored; please report this"
    )]
    StateMismatch {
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
    /// An author given with `--exclude-author` is invalid.
    #[error("--exclude-author: {0}")]
    Author(#[from] AuthorLookupError),
    /// The realm cannot be restored from this state.
    #[error(transparent)]
    RealmSource(#[from] RealmSourceError),
    /// The running cluster already has the realm that is to be moved.
    #[error(
        "this cluster already has a realm {0}, possibly a deleted one; to replace it with the moved one, delete and \
         purge it, and wait until `woadctl realm list` no longer shows it"
    )]
    RealmExists(RealmId),
    /// The running cluster has served the realm since the backup.
    #[error(
        "realm {0} was in service in this cluster after the source had deleted it, so a move would undo its later \
         revocations. Restore it from this cluster's backups instead, or omit --move"
    )]
    OutdatedMove(RealmId),
    /// The bundle does not decrypt the running cluster's state.
    #[error(
        "this cluster has a realm {0}, so --bundle must be this cluster's latest recovery bundle. To replace the realm \
         with one from another cluster, delete and purge it first"
    )]
    OtherBundle(RealmId),
    /// A part of the realm's audit archive cannot be read.
    #[error(transparent)]
    Archive(#[from] crate::audit_archive::ArchiveError),
    /// A request to the running node failed.
    #[error(transparent)]
    Node(#[from] realm::NodeError),
    /// The restore of a realm failed after it had begun. The text describes the state of the realm.
    #[error("{0}\n{1}")]
    Abandoned(Box<Self>, &'static str),
}

impl From<AbortError> for RestoreCommandError {
    fn from(error: AbortError) -> Self {
        Self::Restore(error.into())
    }
}

impl RestoreCommandError {
    fn io(subject: impl std::fmt::Display) -> impl FnOnce(io::Error) -> Self {
        let subject = subject.to_string();
        move |error| Self::Io { subject, error }
    }

    /// Creates an error that describes a damaged object and how to continue without it.
    fn damaged(object: &str, backup: &str, error: &dyn std::fmt::Display) -> Self {
        Self::UnusablePart(format!("{object} {error}. To restore from the remaining data: --without {backup}"))
    }
}

fn read_bundle(path: &Path) -> Result<RecoveryBundle, RestoreCommandError> {
    let file = std::fs::File::open(path).map_err(RestoreCommandError::io(path.display()))?;
    let bytes = woad_text_file::read(file, MAX_BUNDLE_BYTES).map_err(RestoreCommandError::io(path.display()))?;
    let text = String::from_utf8_lossy(&bytes);
    RecoveryBundle::from_text(text.trim())
        .map_err(|error| RestoreCommandError::InvalidBundle(format!("{}: {error}", path.display())))
}

/// Returns the bundle's cluster keys, newest first.
fn cluster_keys(bundle: &RecoveryBundle) -> Vec<ClusterKey> {
    std::iter::once(&bundle.cluster_key).chain(&bundle.earlier_keys).cloned().collect()
}

/// Derives the key ring for backups that were sealed under these cluster keys. There must be at least one key.
fn key_ring(keys: &[ClusterKey]) -> Result<BackupKeyRing, CryptoError> {
    let mut keys = keys.iter().map(|key| BackupKey::from_secret(&key.backup_secret()));
    let sealing = keys.next().unwrap_or(Err(CryptoError))?;
    Ok(BackupKeyRing { current: sealing, previous: keys.collect::<Result<_, _>>()? })
}

/// Removes a directory that a database may still be writing to.
pub(crate) fn remove_dir_with_retries(dir: &Path) {
    let is_gone = |_: &u32| fs::remove_dir_all(dir).is_ok() || !dir.exists();
    let _ = (0..MAX_REMOVAL_ATTEMPTS).find(is_gone);
}

fn confirm(args: &RestoreArgs, question: &str) -> Result<bool, RestoreCommandError> {
    if args.yes {
        return Ok(true);
    }
    if !io::stdin().is_terminal() {
        return Ok(false);
    }
    let mut err = io::stderr().lock();
    let prompted = write!(err, "\n{question} [y/N] ").and_then(|()| err.flush());
    prompted.map_err(RestoreCommandError::io("standard error"))?;
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line).map_err(RestoreCommandError::io("standard input"))?;
    Ok(matches!(line.trim().to_ascii_lowercase().as_str(), "y" | "yes"))
}

/// Shows what a restore would do, and performs it if the operator confirms.
///
/// # Errors
/// When the backup cannot be read or restored. The data directory is then unchanged.
pub async fn run(config: &Config, args: &RestoreArgs) -> Result<ExitCode, RestoreCommandError> {
    if let Some(id) = &args.realm {
        return Box::pin(realm::run(config, args, id)).await;
    }
    let bundle = read_bundle(&args.bundle)?;
    let cluster_keys = cluster_keys(&bundle);
    let keys = key_ring(&cluster_keys)?;
    let credentials = args.credentials.clone().map(CredentialsFile::new);
    let target = BackupTarget::open(&args.from, credentials.as_ref())?;
    let mut catalogue = target.load_catalogue().await?;
    let saved_indexes = plan::saved_indexes(&catalogue);
    plan::exclude(&mut catalogue, &args.without)?;
    let incarnation = plan::find_incarnation(&catalogue, args.cluster.as_deref(), &bundle.cluster.to_string())?;
    let plan = plan::build_plan(incarnation, args.until, &keys)?;

    let mut out = io::stdout();
    let stdout_error = || RestoreCommandError::io("standard output");
    plan.write_summary(&mut out).map_err(stdout_error())?;
    messages::write_config_problems(config, &mut out).map_err(stdout_error())?;
    let report = ReportFile::create(args.copy.report.as_ref())?;
    let proof = if args.copy.verify_replay {
        verify_replay::verify_replay(
            StoreOptions::from(config),
            &target,
            incarnation,
            plan.to_restore_point.backup,
            &keys,
        )
        .await?
    } else {
        None
    };
    let read_start = Instant::now();
    let password = scrub::load_password_hash(args.copy.test_password.as_ref())?;
    let scrubbing = args.copy.scrub.then(|| ScrubRun::begin(config)).transpose()?;
    let mut restoring = match &scrubbing {
        Some(scrub_run) => scrub_run.begin_first_incarnation()?,
        None => RestoreSession::begin(StoreOptions::from(config).into())?,
    };
    restoring.skip_incarnations_of(saved_indexes);
    let states = rebuild_states::rebuild_states(&restoring, &target, &plan, &keys, &cluster_keys).await?;
    let mut revocations = states.compare(revocations_since)?;
    for author in &args.excluded_authors {
        let excluded = revocations.without_author(author)?;
        writeln!(out, "excluded: the changes by {author} after the restore point (revocations: {excluded})")
            .map_err(stdout_error())?;
    }
    let changes = rebuild_states::RestoreChanges {
        plan: states.compare(|past, last| RestorePlan::new(past, last, revocations))?,
        point: states.at_restore_point.position(),
    };
    if scrubbing.is_some() {
        scrub::write_preview(&states.at_restore_point.view(summarise_scrub)?, password.is_some(), &mut out)
            .map_err(stdout_error())?;
    } else {
        let (index, time) = changes.point;
        preview::write_plan(&changes.plan, index, time, args, &mut out).map_err(stdout_error())?;
    }
    preview::write_newer_clusters(&catalogue, incarnation, None, &mut out).map_err(stdout_error())?;
    preview::write_level(states.at_restore_point.view(|view| Ok(view.level()))?, &mut out).map_err(stdout_error())?;
    let contents =
        report.is_requested().then(|| states.inspect_contents(&changes.plan)).transpose()?.unwrap_or_default();
    let read_seconds = read_start.elapsed().as_secs_f64();
    if !confirm(args, "Create a new cluster from this backup?")? {
        writeln!(out, "\nNothing was changed. To continue, pass --yes").map_err(stdout_error())?;
        return Ok(ExitCode::FAILURE);
    }
    // Created before the restore: the new bundle is given out only once, so its file must be writable.
    let mut file = match &args.new_bundle {
        Some(path) => {
            let created = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
            Some(created.map_err(RestoreCommandError::io(path.display()))?)
        }
        None => None,
    };
    let write_start = Instant::now();
    let created = match scrubbing {
        Some(scrub_run) => {
            let backup = &plan.to_restore_point.backup.manifest.name;
            scrub_run.create_copy(states, restoring, &bundle, backup, password.as_ref(), &mut out).await
        }
        None => states.create_cluster(restoring, &bundle, &plan, &changes, args),
    };
    let restored = created.inspect_err(|_| {
        if let Some(path) = &args.new_bundle {
            // We created this file, and it is still empty.
            let _ = std::fs::remove_file(path);
        }
    })?;
    messages::write_restored(&restored, file.as_mut(), &args.copy, &mut out).map_err(stdout_error())?;
    file_ownership::chown_to_dir_owner(&config.node.data_dir, config.cluster.key_file.as_deref())
        .map_err(RestoreCommandError::io("file owner"))?;
    let write_seconds = write_start.elapsed().as_secs_f64();
    report.write(&changes.to_report(&plan, contents, proof, read_seconds, write_seconds))?;
    Ok(ExitCode::SUCCESS)
}
