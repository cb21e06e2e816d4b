//! `woad restore --scrub`: creates a test copy in which no user can be recognised and no credential or key of the
//! original works.
//!
//! The copy is created in two incarnations. In the first, which is never exposed, transactions rewrite the records. Its
//! state is then copied record by record into the second, keeping only what may be retained. This is necessary because
//! database files hold replaced and deleted data for a long time, and old keys would still decrypt what they sealed.

use std::cell::Cell;
use std::fs::File;
use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use raft_store::RecoveryBundle;
use raft_store::backup::StateCopy;
use raft_store::env::{Env as _, SystemEnv};
use raft_store::recovery::restore::{Restored, Restoring, StateOf};
use raft_store::recovery::{Loading, Rebuild};
use raft_store::trust::earlier_keys::EarlierKeys;
use raft_store::trust::join_tokens::JoinTokens;
use raft_store::trust::keyring::{self, DataKeys};
use raft_store_core::key::Key as _;
use raft_store_core::layout::row_key;
use raft_store_core::{Request, Table as _, View};
use tokio::signal::unix::{SignalKind, signal};
use woad_identity::password::{self, HashParams, PasswordHash};
use woad_identity::restore::{
    ScrubSummary, Scrubbed, Stays, fresh_secrets, give_password, note_scrub, password_steps, renew, scrub_steps,
};

use super::build::{States, step};
use super::preview::write_names;
use super::{Failure, remove_folder};
use crate::config::Config;
use crate::store::{Member, NO_PEERS, Options, opener};

/// The directory within the data directory in which a restore builds its state.
const FOLDER: &str = "restore";
/// The subdirectory of the first incarnation.
const FIRST_LIFE: &str = "first-life";
/// The names under which a complete copy waits for the node's next start, which moves it into place.
const COMPLETE: [&str; 2] = ["ready", "placing"];
/// The maximum size of the password file.
const MAX_PASSWORD: u64 = 4096;
/// The number of attempts to read from a node that is not the leader yet. Each waits for a few seconds.
const QUESTIONS: u32 = 12;

/// A scrubbed restore in progress, with the locations of its two incarnations.
pub(super) struct TwoLives {
    first: Options,
    second: Restoring,
}

impl TwoLives {
    /// Takes over the data directory.
    pub(super) fn begin(config: &Config) -> Result<Self, Failure> {
        let second = Restoring::begin(Options::from(config).into())?;
        let folder = config.node.data_dir.join(FOLDER);
        leave_nothing(folder.clone());
        let first = Options {
            data_dir: folder.join(FIRST_LIFE),
            peer_listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
            peer_advertise: NO_PEERS.to_owned(),
            cluster_key_file: None,
            ..Options::from(config)
        };
        Ok(Self { first, second })
    }

    /// Begins the restore into the first incarnation's directory, where the states are built.
    pub(super) fn restoring(&self) -> Result<Restoring, Failure> {
        Ok(Restoring::begin(self.first.clone().into())?)
    }

    /// Creates the test copy. Every user gets the password, if one is given.
    pub(super) async fn make(
        self,
        states: States,
        restoring: Restoring,
        bundle: &RecoveryBundle,
        backup: &str,
        password: Option<&PasswordHash>,
        out: &mut impl Write,
    ) -> Result<Restored, Failure> {
        let (first, newest, scrubbed) = rewrite(states, restoring, bundle)?;
        let Scrubbed { people, groups, clients } = scrubbed;
        let told = writeln!(out, "\nrewritten: {people} users, {groups} groups, {clients} clients");
        told.map_err(Failure::io("standard output"))?;
        let member = opener().start(self.first.clone()).await.map_err(|error| Failure::Scrub(error.to_string()))?;
        let copied = copy(&*member, self.second.load(StateOf::Point)?, newest).await;
        member.shutdown().await;
        let state = tokio::task::block_in_place(|| copied?.finish().map_err(Failure::from))?;
        state.unseal(std::slice::from_ref(&first.cluster_key))?;
        // The copy needs no earlier keys, because it has no earlier backups.
        let bundle = RecoveryBundle { earlier: Vec::new(), ..first };
        tokio::task::block_in_place(|| begin(self.second, state, &bundle, (backup, scrubbed), password))
    }
}

/// Exits this process on a signal. The partial restore is removed first, because it holds all users' data.
fn leave_nothing(folder: PathBuf) {
    tokio::spawn(async move {
        let listen = |kind| signal(kind).ok();
        let (mut interrupt, mut terminate) = (listen(SignalKind::interrupt()), listen(SignalKind::terminate()));
        tokio::select! {
            Some(()) = async { interrupt.as_mut()?.recv().await } => {}
            Some(()) = async { terminate.as_mut()?.recv().await } => {}
            else => return,
        }
        if !COMPLETE.iter().any(|name| folder.join(name).exists()) {
            remove_folder(&folder);
        }
        // Blocking work cannot be stopped in any other way.
        std::process::exit(1);
    });
}

/// Rewrites the records in transactions of the first incarnation. Returns its bundle, the number of its latest data
/// key, and the counts of rewritten records.
fn rewrite(
    states: States,
    restoring: Restoring,
    bundle: &RecoveryBundle,
) -> Result<(RecoveryBundle, u32, Scrubbed), Failure> {
    let States { point, last } = states;
    // The next data key is generated with the new incarnation.
    let newest = last.view(keyring::next_number)?;
    let scrubbed = Cell::new(Scrubbed::default());
    let made = last.view(|known| {
        let steps = |past: &View<'_>| {
            let (steps, found) = scrub_steps(past, known)?;
            scrubbed.set(found);
            Ok(steps)
        };
        Ok(tokio::task::block_in_place(|| restoring.finish(point, &last, bundle, &steps)))
    });
    Ok((made??.bundle, newest, scrubbed.get()))
}

/// Copies the records that may be retained from the running first incarnation.
async fn copy(member: &dyn Member, mut to: Loading, newest: u32) -> Result<Loading, Failure> {
    let source = member.backup().ok_or_else(|| Failure::Scrub("this store can't be copied".to_owned()))?;
    let mut state = None;
    for _ in 0..QUESTIONS {
        match source.state(&Request::new("restore:scrub")).await {
            Ok(copied) => {
                state = Some(copied);
                break;
            }
            // The node must first be elected leader.
            Err(error) => tracing::debug!(%error, "the first incarnation has no leader yet"),
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    let state = state.ok_or_else(|| Failure::Scrub("the rewritten state can't be read".to_owned()))?;
    tokio::task::block_in_place(|| copy_state(state, &mut to, newest))?;
    Ok(to)
}

fn copy_state(mut state: StateCopy, to: &mut Loading, newest: u32) -> Result<(), Failure> {
    let newest = row_key(DataKeys::ID, &newest.to_bytes());
    let forgotten = [DataKeys::ID, EarlierKeys::ID, JoinTokens::ID].map(|table| row_key(table, &[]));
    let mut stays = Stays::default();
    let mut goes =
        |key: &[u8]| stays.look(key) && (key == newest || !forgotten.iter().any(|table| key.starts_with(table)));
    let failed = || Failure::io("the rewritten state");
    while let Some(piece) = state.next_piece().map_err(failed())? {
        let (mut rest, mut kept) = (piece.plain.as_slice(), Vec::new());
        while !rest.is_empty() {
            let whole = rest;
            let key = part(&mut rest).map_err(failed())?;
            part(&mut rest).map_err(failed())?;
            // Request outcomes contain only random IDs.
            if piece.section != "state" || goes(key) {
                kept.extend_from_slice(whole.get(..whole.len() - rest.len()).unwrap_or_default());
            }
        }
        to.take(piece.section, &mut kept.as_slice())?;
    }
    Ok(())
}

/// Reads the next field of a state copy: an 8-byte length, then that many bytes.
fn part<'a>(rest: &mut &'a [u8]) -> io::Result<&'a [u8]> {
    let mut length = [0; 8];
    rest.read_exact(&mut length)?;
    let length = usize::try_from(u64::from_be_bytes(length)).unwrap_or(usize::MAX);
    let (part, behind) = rest.split_at_checked(length).ok_or(io::ErrorKind::UnexpectedEof)?;
    *rest = behind;
    Ok(part)
}

/// Creates the second incarnation, with its own keys.
fn begin(
    restoring: Restoring,
    state: Rebuild,
    bundle: &RecoveryBundle,
    (backup, scrubbed): (&str, Scrubbed),
    password: Option<&PasswordHash>,
) -> Result<Restored, Failure> {
    let secrets = state.view(|view| fresh_secrets(view, &|buffer| SystemEnv.fill_random(buffer)))?;
    let secrets = secrets.map_err(|error| Failure::Scrub(error.to_string()))?;
    let people = if password.is_some() { state.view(password_steps)? } else { Vec::new() };
    let last = state.branch()?;
    let steps = |_: &View<'_>| {
        let mut all = vec![step(|tx| note_scrub(tx, backup, scrubbed))];
        all.extend(secrets.iter().map(|fresh| step(move |tx| renew(tx, fresh))));
        if let Some(hash) = password {
            all.extend(people.iter().map(|some| step(move |tx| give_password(tx, some, hash))));
        }
        Ok(all)
    };
    Ok(restoring.finish(state, &last, bundle, &steps)?)
}

/// Hashes the password in a file, without a trailing newline.
pub(super) fn hashed(path: Option<&PathBuf>) -> Result<Option<PasswordHash>, Failure> {
    path.map(|path| read_password(path)).transpose()
}

fn read_password(path: &Path) -> Result<PasswordHash, Failure> {
    let file = File::open(path).and_then(|file| woad_text_file::read(file, MAX_PASSWORD));
    let bytes = file.map_err(Failure::io(path.display()))?;
    let text = std::str::from_utf8(&bytes).map_err(|_| Failure::Scrub(format!("{}: is not text", path.display())))?;
    let mut salt = [0; 16];
    SystemEnv.fill_random(&mut salt);
    let hashed = password::hash(HashParams::default(), salt, text.trim_end_matches(['\r', '\n']));
    hashed.map_err(|error| Failure::Scrub(format!("{}: {error}", path.display())))
}

/// Writes a description of the test copy.
pub(super) fn tell(summary: &ScrubSummary, has_password: bool, out: &mut impl Write) -> io::Result<()> {
    let sign_in = if has_password {
        "All users can sign in with the test password."
    } else {
        "Users have no password: set one with woadctl user set-password."
    };
    writeln!(
        out,
        "\nThe test copy has the same users in the same groups, renamed to person-1, person-2 and so on. Names \
         of groups, roles and scopes are kept. So are record IDs, by which anyone with access to the original \
         cluster can identify users."
    )?;
    write_names("Unchanged", &summary.kept, out)?;
    write_names("Without personal data, free text, secrets and keys", &summary.rewritten, out)?;
    write_names("Generated again", &summary.renewed, out)?;
    write_names("Not in the copy", &[&["audit log"], &summary.omitted[..]].concat(), out)?;
    writeln!(
        out,
        "{sign_in} Clients need new secrets: woadctl client rotate-secret. The copy has no backup schedule."
    )
}
