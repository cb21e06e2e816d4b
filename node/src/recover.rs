//! `woad recover`: creates a new cluster from one surviving node after the quorum is permanently lost. The operator
//! must confirm it.

use std::fs::OpenOptions;
use std::io::{self, BufRead as _, IsTerminal as _, Write};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use raft_store::env::{Env as _, SystemEnv};
use raft_store::recovery::{self, RecoveryError, RecoveryStep, SurvivorReport};
use raft_store_core::{AbortError, View};
use woad_identity::realms::realm;
use woad_identity::tokens::token;
use woad_identity::{Caller, restore};

use crate::config::Config;
use crate::store::StoreOptions;

/// The arguments of `woad recover`.
#[derive(Clone, Debug, Args)]
pub struct RecoverArgs {
    /// Confirm the recovery with the ID of the cluster whose quorum is lost. Without it, the surviving node's state is
    /// only shown, and on a terminal the ID is prompted for.
    #[arg(long, value_name = "CLUSTER-ID")]
    yes: Option<String>,
    /// Keep tokens, sessions and refresh tokens valid. Use this only if you know that nothing was revoked, no user was
    /// suspended and no refresh token was used during the lost period.
    #[arg(long)]
    keep_tokens: bool,
    /// Write the new recovery bundle to this new file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

/// An error of `woad recover`.
#[derive(Debug, thiserror::Error)]
pub enum RecoverCommandError {
    /// The store could not be inspected or recovered.
    #[error(transparent)]
    Recover(#[from] RecoveryError),
    /// A file, standard input or standard output could not be read or written.
    #[error("{0}")]
    Io(#[from] io::Error),
    /// The bundle could not be written as text.
    #[error(transparent)]
    Bundle(#[from] raft_store::trust::recovery_bundle::BundleError),
}

/// Prints the surviving node's state and what recovery would lose, before anything is changed.
fn print_survivor(survivor: &SurvivorReport, keep_tokens: bool, out: &mut impl Write) -> io::Result<()> {
    let votes = if survivor.is_voter { "votes" } else { "does not vote" };
    writeln!(out, "cluster         {}", survivor.cluster)?;
    writeln!(out, "node            {} ({votes})", survivor.node)?;
    writeln!(out, "last log entry  term {}, index {}", survivor.last_term, survivor.last_index)?;
    writeln!(out, "applied         {}", survivor.applied_index)?;
    for voter in &survivor.other_voters {
        let reply = match voter.applied {
            Some((term, index)) => format!("reachable; applied term {term}, index {index}"),
            None if voter.reachable => "reachable".to_owned(),
            None => "no response".to_owned(),
        };
        writeln!(out, "other voter     node {} at {}: {reply}", voter.node, voter.address)?;
    }
    if survivor.has_quorum {
        return writeln!(out, "\nA quorum is available. Start this node: there is nothing to recover from.");
    }
    writeln!(
        out,
        "\nRecovery creates a new cluster from this one node. Every write that the other nodes acknowledged \
         after this node's last log entry is permanently lost. This may include suspensions, revocations, \
         changed passwords and secrets, and new users and clients. The other nodes cannot return with their \
         data: they must join again as new nodes.\n\nIf several nodes survive, the one with the highest (term, \
         index) has lost the least: run this command on each of them first."
    )?;
    if let Some(other) = survivor.find_more_advanced_voter() {
        writeln!(out, "NODE {} HAS MORE DATA than this one: recover that node instead.", other.node)?;
    }
    let tokens = if keep_tokens {
        "Tokens and sessions stay valid, including those whose revocation is lost (--keep-tokens)."
    } else {
        "All tokens, sessions and refresh tokens issued so far are revoked, in every realm, because earlier \
         revocations may be among the lost writes. Users must sign in again; --keep-tokens keeps them valid."
    };
    writeln!(out, "{tokens}")
}

/// Returns the steps that tag the new incarnation, postpone the purge of deleted realms and, unless `keep_tokens` is
/// set, revoke each realm's tokens and sessions.
fn recovery_steps<'a>(view: &View<'_>, keep_tokens: bool) -> Result<Vec<RecoveryStep<'a>>, AbortError> {
    let incarnation = restore::incarnation_of(view.position().applied);
    let tag = restore::IncarnationTag::generate(|bytes| SystemEnv.fill_random(bytes));
    let mut steps: Vec<RecoveryStep<'a>> = vec![Box::new(move |tx| restore::tag_incarnation(tx, incarnation, &tag))];
    // The recovery of a deleted realm may be among the lost writes.
    for deleted in realm::list_deleted(view)?.into_iter().filter(|deleted| !deleted.row.is_purging()) {
        steps.push(Box::new(move |tx| realm::delete_with_fresh_period(tx, &deleted.key, &Caller::system())));
    }
    if !keep_tokens {
        for realm in realm::list_recoverable(view)? {
            steps.push(Box::new(move |tx| token::revoke_all(tx, &realm.key, &Caller::system()).map(drop)));
        }
    }
    Ok(steps)
}

fn prompt_cluster_id() -> io::Result<Option<String>> {
    if !io::stdin().is_terminal() {
        return Ok(None);
    }
    let mut err = io::stderr().lock();
    write!(err, "\nType the cluster ID to continue: ")?;
    err.flush()?;
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line)?;
    Ok(Some(line.trim().to_owned()).filter(|line| !line.is_empty()))
}

/// Shows the surviving node's state, and creates a new cluster from it if the operator confirms.
///
/// # Errors
/// When the recovery or its input or output fails. The data directory is then unchanged, unless the error occurred
/// after the recovery was written.
pub async fn run(config: &Config, args: &RecoverArgs) -> Result<ExitCode, RecoverCommandError> {
    let options: raft_store::NodeOptions = StoreOptions::from(config).into();
    let survivor = recovery::survey(options.clone()).await?;
    let mut out = io::stdout();
    print_survivor(&survivor, args.keep_tokens, &mut out)?;
    if survivor.has_quorum {
        return Ok(ExitCode::FAILURE);
    }
    let confirmation = match &args.yes {
        Some(confirmation) => Some(confirmation.clone()),
        None => prompt_cluster_id()?,
    };
    let Some(confirmation) = confirmation else {
        writeln!(out, "\nNothing was changed. To continue, pass --yes {}", survivor.cluster)?;
        return Ok(ExitCode::FAILURE);
    };
    // Created before the recovery: the new bundle is given out only once, so its file must be writable.
    let mut file = match &args.bundle {
        Some(path) => Some(OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?),
        None => None,
    };
    let build_steps = |view: &View<'_>| recovery_steps(view, args.keep_tokens);
    let recovered = recovery::recover(options, &confirmation, &build_steps).await.inspect_err(|_| {
        if let Some(path) = &args.bundle {
            // We created this file, and it is still empty.
            let _ = std::fs::remove_file(path);
        }
    });
    let (_, bundle) = recovered?;
    let text = bundle.to_text()?;
    writeln!(
        out,
        "\nRecovered: node {} is cluster {}, incarnation {}.",
        survivor.node,
        bundle.cluster,
        survivor.next_incarnation_start().0 >> 44
    )?;
    match &mut file {
        Some(file) => match writeln!(file, "{}", text.as_str()).and_then(|()| file.sync_all()) {
            Ok(()) => writeln!(
                out,
                "The new recovery bundle was written to the file; the old bundle no longer opens this cluster."
            )?,
            // The bundle cannot be generated again, so print it.
            Err(error) => writeln!(
                out,
                "The recovery bundle could not be written to the file ({error}). Here it is:\n{}",
                text.as_str()
            )?,
        },
        None => writeln!(out, "The new recovery bundle, shown only once:\n{}", text.as_str())?,
    }
    writeln!(
        out,
        "Start the node, then add new nodes with join tokens. Unless you know that the lost machines were \
         destroyed, rotate the cluster key: woadctl cluster rotate-key"
    )?;
    Ok(ExitCode::SUCCESS)
}
