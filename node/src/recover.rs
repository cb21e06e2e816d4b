//! `woad recover`: creates a new cluster from one surviving node after the quorum is permanently lost. The operator
//! must confirm it.

use std::fs::OpenOptions;
use std::io::{self, BufRead as _, IsTerminal as _, Write};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use raft_store::env::{Env as _, SystemEnv};
use raft_store::recovery::{self, RecoverError, Step, Survivor};
use raft_store_core::{Abort, View};
use woad_identity::{Caller, realm, restore, token};

use crate::config::Config;
use crate::store::Options;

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
pub enum Failure {
    /// The store could not be inspected or recovered.
    #[error(transparent)]
    Recover(#[from] RecoverError),
    /// A file, standard input or standard output could not be read or written.
    #[error("{0}")]
    Io(#[from] io::Error),
    /// The bundle could not be written as text.
    #[error(transparent)]
    Bundle(#[from] raft_store::trust::bundle::BundleError),
}

/// Prints the surviving node's state and what recovery would lose, before anything is changed.
fn describe(found: &Survivor, keep_tokens: bool, out: &mut impl Write) -> io::Result<()> {
    let votes = if found.votes { "votes" } else { "does not vote" };
    writeln!(out, "cluster         {}", found.cluster)?;
    writeln!(out, "node            {} ({votes})", found.node)?;
    writeln!(out, "last log entry  term {}, index {}", found.last_term, found.last_index)?;
    writeln!(out, "applied         {}", found.applied)?;
    for voter in &found.others {
        let at = match voter.applied {
            Some((term, index)) => format!("answers; applied term {term}, index {index}"),
            None if voter.answers => "answers".to_owned(),
            None => "no answer".to_owned(),
        };
        writeln!(out, "other voter     node {} at {}: {at}", voter.node, voter.address)?;
    }
    if found.quorum {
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
    if let Some(other) = found.outdone_by() {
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

/// Returns the steps that tag the new incarnation and, unless `keep_tokens` is set, revoke each realm's tokens and
/// sessions.
fn steps<'a>(view: &View<'_>, keep_tokens: bool) -> Result<Vec<Step<'a>>, Abort> {
    let incarnation = restore::life_of(view.position().applied);
    let tag = restore::IncarnationTag::generate(|bytes| SystemEnv.fill_random(bytes));
    let mut steps: Vec<Step<'a>> = vec![Box::new(move |tx| restore::tag_incarnation(tx, incarnation, &tag))];
    if !keep_tokens {
        for realm in realm::list(view)? {
            steps.push(Box::new(move |tx| token::end_all(tx, &realm.key, &Caller::system()).map(drop)));
        }
    }
    Ok(steps)
}

fn ask() -> io::Result<Option<String>> {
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
pub async fn run(config: &Config, args: &RecoverArgs) -> Result<ExitCode, Failure> {
    let options: raft_store::Options = Options::from(config).into();
    let found = recovery::survey(options.clone()).await?;
    let mut out = io::stdout();
    describe(&found, args.keep_tokens, &mut out)?;
    if found.quorum {
        return Ok(ExitCode::FAILURE);
    }
    let typed = match &args.yes {
        Some(typed) => Some(typed.clone()),
        None => ask()?,
    };
    let Some(typed) = typed else {
        writeln!(out, "\nNothing was changed. To continue, pass --yes {}", found.cluster)?;
        return Ok(ExitCode::FAILURE);
    };
    // Created before the recovery: the new bundle is given out only once, so its file must be writable.
    let mut file = match &args.bundle {
        Some(path) => Some(OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?),
        None => None,
    };
    let steps = |view: &View<'_>| steps(view, args.keep_tokens);
    let made = recovery::recover(options, &typed, &steps).await.inspect_err(|_| {
        if let Some(path) = &args.bundle {
            // We created this file, and it is still empty.
            let _ = std::fs::remove_file(path);
        }
    });
    let (_, bundle) = made?;
    let text = bundle.to_text()?;
    writeln!(
        out,
        "\nRecovered: node {} is cluster {}, incarnation {}.",
        found.node,
        bundle.cluster,
        found.next_life().0 >> 44
    )?;
    match &mut file {
        Some(file) => match writeln!(file, "{}", text.as_str()).and_then(|()| file.sync_all()) {
            Ok(()) => writeln!(out, "The new recovery bundle was written to the file; the old bundle no longer opens this cluster.")?,
            // The bundle cannot be generated again, so print it.
            Err(error) => writeln!(out, "The recovery bundle could not be written to the file ({error}). Here it is:\n{}", text.as_str())?,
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
