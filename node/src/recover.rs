//! `woad recover`: after the quorum is lost for ever, makes a new cluster of one surviving node. The operator must
//! confirm it.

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

/// What an operator wants of it.
#[derive(Clone, Debug, Args)]
pub struct RecoverArgs {
    /// Go on: the id of the cluster whose quorum is lost. Without it, the survivor is only shown, and on a terminal the
    /// id is asked for.
    #[arg(long, value_name = "CLUSTER-ID")]
    yes: Option<String>,
    /// Leave tokens, sessions and refresh tokens as they are. Only where it is known that nothing was revoked, nobody
    /// suspended and no refresh token used in the time that is lost.
    #[arg(long)]
    keep_tokens: bool,
    /// Write the new recovery bundle to this new file, mode 0600. Default: to standard output.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
}

/// Why nothing was recovered.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// See [`RecoverError`].
    #[error(transparent)]
    Recover(#[from] RecoverError),
    /// A file, standard input or standard output could not be read or written.
    #[error("{0}")]
    Io(#[from] io::Error),
    /// The bundle could not be written as text.
    #[error(transparent)]
    Bundle(#[from] raft_store::trust::bundle::BundleError),
}

/// Prints what the survivor holds, and what recovery would lose, before anything is changed.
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
        return writeln!(out, "\nThat is a quorum. Start this node: there is nothing to recover from.");
    }
    writeln!(
        out,
        "\nTo recover makes a new cluster of this one node. What is lost for ever: every write after this node's last log \
         entry that the others acknowledged. Among it may be suspensions, revocations, changed passwords and secrets, new \
         people and clients. The other nodes can't come back as they are: they join again as new ones.\n\n\
         Of several survivors the one with the highest (term, index) has lost least: run this on each of them first."
    )?;
    if let Some(other) = found.outdone_by() {
        writeln!(out, "NODE {} HAS MORE than this one: recover that one instead.", other.node)?;
    }
    let tokens = if keep_tokens {
        "Tokens and sessions stay as they are, also those whose revocation is lost (--keep-tokens)."
    } else {
        "All tokens, sessions and refresh tokens given so far end, in every realm: their revocation may be among what is \
         lost. People sign in again; --keep-tokens leaves them."
    };
    writeln!(out, "{tokens}")
}

/// The steps that tag the new incarnation and, unless `keep_tokens` is set, revoke each realm's tokens and sessions.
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
    write!(err, "\nType the cluster's id to go on: ")?;
    err.flush()?;
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line)?;
    Ok(Some(line.trim().to_owned()).filter(|line| !line.is_empty()))
}

/// Shows the survivor, and makes it a new cluster if the operator says so.
///
/// # Errors
/// See [`Failure`]. The data folder is unchanged then, unless the error came after the recovery was written.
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
        writeln!(out, "\nNothing was changed. To go on, say --yes {}", found.cluster)?;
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
            Ok(()) => writeln!(out, "Its recovery bundle is in the file; the old one opens it no more.")?,
            // It can't be made again.
            Err(error) => writeln!(out, "The file took no recovery bundle ({error}). Here it is:\n{}", text.as_str())?,
        },
        None => writeln!(out, "Its recovery bundle, shown this once:\n{}", text.as_str())?,
    }
    writeln!(
        out,
        "Start the node, then let new nodes join by token. If the lost machines are not known to be destroyed, rotate the \
         cluster key: woadctl cluster rotate-key"
    )?;
    Ok(ExitCode::SUCCESS)
}
