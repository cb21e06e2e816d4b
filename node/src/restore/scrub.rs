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
use raft_store::recovery::restore::{RestoreOutcome, RestoreSession, RestoreStateKind};
use raft_store::recovery::{RebuiltState, StateLoader};
use raft_store::trust::earlier_keys::EarlierKeys;
use raft_store::trust::join_token_table::JoinTokens;
use raft_store::trust::keyring::{self, DataKeys};
use raft_store_core::key::Key as _;
use raft_store_core::layout::row_key;
use raft_store_core::{StoreRequest, Table as _, View};
use woad_identity::authentication::password::{self, HashParams, PasswordHash};
use woad_identity::restore::{
    ScrubCounts, ScrubFilter, ScrubSummary, audit_scrub, generate_realm_secrets, list_password_batches, scrub_steps,
    set_shared_password, store_realm_secrets,
};

use super::preview::write_names;
use super::rebuild_states::{RebuiltStates, boxed_step};
use super::signals::wait_for_signal;
use super::{RestoreCommandError, remove_dir_with_retries};
use crate::config::Config;
use crate::store::{ClusterMember, StoreOptions, UNREACHABLE_PEER_ADDRESS, default_opener};

/// The directory within the data directory in which a restore builds its state.
const RESTORE_DIR: &str = "restore";
/// The subdirectory of the first incarnation.
const FIRST_INCARNATION_DIR: &str = "first-life";
/// The names under which a complete copy waits for the node's next start, which moves it into place.
const COMPLETE_NAMES: [&str; 2] = ["ready", "placing"];
/// The maximum size of the password file.
const MAX_PASSWORD_FILE_BYTES: u64 = 4096;
/// The number of attempts to read from a node that is not the leader yet. Each waits for a few seconds.
const MAX_COPY_ATTEMPTS: u32 = 12;

/// A scrubbed restore in progress, with the locations of its two incarnations.
pub(super) struct ScrubRun {
    first_incarnation_options: StoreOptions,
    second_incarnation_session: RestoreSession,
}

impl ScrubRun {
    /// Takes over the data directory.
    pub(super) fn begin(config: &Config) -> Result<Self, RestoreCommandError> {
        let second = RestoreSession::begin(StoreOptions::from(config).into())?;
        let dir = config.node.data_dir.join(RESTORE_DIR);
        clean_up_on_signal(dir.clone());
        let first = StoreOptions {
            data_dir: dir.join(FIRST_INCARNATION_DIR),
            peer_listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
            peer_advertise: UNREACHABLE_PEER_ADDRESS.to_owned(),
            cluster_key_file: None,
            ..StoreOptions::from(config)
        };
        Ok(Self { first_incarnation_options: first, second_incarnation_session: second })
    }

    /// Begins the restore into the first incarnation's directory, where the states are built.
    pub(super) fn begin_first_incarnation(&self) -> Result<RestoreSession, RestoreCommandError> {
        Ok(RestoreSession::begin(self.first_incarnation_options.clone().into())?)
    }

    /// Creates the test copy. Every user gets the password, if one is given.
    pub(super) async fn create_copy(
        self,
        states: RebuiltStates,
        restoring: RestoreSession,
        bundle: &RecoveryBundle,
        backup: &str,
        password: Option<&PasswordHash>,
        out: &mut impl Write,
    ) -> Result<RestoreOutcome, RestoreCommandError> {
        let (first, newest, scrubbed) = rewrite_records(states, restoring, bundle)?;
        let ScrubCounts { users, groups, clients } = scrubbed;
        let written = writeln!(out, "\nrewritten: {users} users, {groups} groups, {clients} clients");
        written.map_err(RestoreCommandError::io("standard output"))?;
        let member = default_opener()
            .start(self.first_incarnation_options.clone())
            .await
            .map_err(|error| RestoreCommandError::Scrub(error.to_string()))?;
        let copied =
            copy_retained(&*member, self.second_incarnation_session.load(RestoreStateKind::RestorePoint)?, newest)
                .await;
        member.shutdown().await;
        let state = tokio::task::block_in_place(|| copied?.finish().map_err(RestoreCommandError::from))?;
        state.unseal(std::slice::from_ref(&first.cluster_key))?;
        // The copy needs no earlier keys, because it has no earlier backups.
        let bundle = RecoveryBundle { earlier_keys: Vec::new(), ..first };
        tokio::task::block_in_place(|| {
            create_second_incarnation(self.second_incarnation_session, state, &bundle, backup, scrubbed, password)
        })
    }
}

/// Exits this process on a signal. The partial restore is removed first, because it holds all users' data.
fn clean_up_on_signal(dir: PathBuf) {
    tokio::spawn(async move {
        wait_for_signal().await;
        if !COMPLETE_NAMES.iter().any(|name| dir.join(name).exists()) {
            remove_dir_with_retries(&dir);
        }
        // Blocking work cannot be stopped in any other way.
        std::process::exit(1);
    });
}

/// Rewrites the records in transactions of the first incarnation. Returns its bundle, the number of its latest data
/// key, and the counts of rewritten records.
fn rewrite_records(
    states: RebuiltStates,
    restoring: RestoreSession,
    bundle: &RecoveryBundle,
) -> Result<(RecoveryBundle, u32, ScrubCounts), RestoreCommandError> {
    let RebuiltStates { at_restore_point: point, last_known: last } = states;
    // The next data key is generated with the new incarnation.
    let newest = last.view(keyring::next_key_id)?;
    let scrubbed = Cell::new(ScrubCounts::default());
    let finished = last.view(|latest| {
        let build_steps = |restored_view: &View<'_>| {
            let (steps, counts) = scrub_steps(restored_view, latest)?;
            scrubbed.set(counts);
            Ok(steps)
        };
        Ok(tokio::task::block_in_place(|| restoring.finish(point, &last, bundle, &build_steps)))
    });
    Ok((finished??.bundle, newest, scrubbed.get()))
}

/// Copies the records that may be retained from the running first incarnation.
async fn copy_retained(
    member: &dyn ClusterMember,
    mut to: StateLoader,
    newest: u32,
) -> Result<StateLoader, RestoreCommandError> {
    let source =
        member.backup_source().ok_or_else(|| RestoreCommandError::Scrub("this store cannot be copied".to_owned()))?;
    let mut state = None;
    for _ in 0..MAX_COPY_ATTEMPTS {
        match source.copy_state(&StoreRequest::new("restore:scrub")).await {
            Ok(copied) => {
                state = Some(copied);
                break;
            }
            // The node must first be elected leader.
            Err(error) => tracing::debug!(%error, "the restored node has no leader yet"),
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    let state = state.ok_or_else(|| RestoreCommandError::Scrub("the rewritten state cannot be read".to_owned()))?;
    tokio::task::block_in_place(|| copy_state(state, &mut to, newest))?;
    Ok(to)
}

fn copy_state(mut state: StateCopy, to: &mut StateLoader, newest: u32) -> Result<(), RestoreCommandError> {
    let newest = row_key(DataKeys::ID, &newest.to_bytes());
    let dropped_tables = [DataKeys::ID, EarlierKeys::ID, JoinTokens::ID].map(|table| row_key(table, &[]));
    let mut retained = ScrubFilter::default();
    let mut is_copied = |key: &[u8]| {
        retained.should_copy(key) && (key == newest || !dropped_tables.iter().any(|table| key.starts_with(table)))
    };
    let read_error = || RestoreCommandError::io("the rewritten state");
    while let Some(piece) = state.next_batch().map_err(read_error())? {
        let mut rest = piece.plaintext.as_slice();
        let mut kept = Vec::new();
        while !rest.is_empty() {
            let record = rest;
            let key = read_length_prefixed(&mut rest).map_err(read_error())?;
            read_length_prefixed(&mut rest).map_err(read_error())?;
            // Request outcomes contain only random IDs.
            if piece.section != "state" || is_copied(key) {
                kept.extend_from_slice(record.get(..record.len() - rest.len()).unwrap_or_default());
            }
        }
        to.load_piece(piece.section, &mut kept.as_slice())?;
    }
    Ok(())
}

/// Reads the next field of a state copy: an 8-byte length, then that many bytes.
fn read_length_prefixed<'a>(rest: &mut &'a [u8]) -> io::Result<&'a [u8]> {
    let mut length = [0; 8];
    rest.read_exact(&mut length)?;
    let length = usize::try_from(u64::from_be_bytes(length)).unwrap_or(usize::MAX);
    let (part, remainder) = rest.split_at_checked(length).ok_or(io::ErrorKind::UnexpectedEof)?;
    *rest = remainder;
    Ok(part)
}

/// Creates the second incarnation, with its own keys.
fn create_second_incarnation(
    restoring: RestoreSession,
    state: RebuiltState,
    bundle: &RecoveryBundle,
    backup: &str,
    scrubbed: ScrubCounts,
    password: Option<&PasswordHash>,
) -> Result<RestoreOutcome, RestoreCommandError> {
    let secrets = state.view(|view| generate_realm_secrets(view, &|buffer| SystemEnv.fill_random(buffer)))?;
    let secrets = secrets.map_err(|error| RestoreCommandError::Scrub(error.to_string()))?;
    let users = if password.is_some() { state.view(list_password_batches)? } else { Vec::new() };
    let last = state.branch()?;
    let build_steps = |_: &View<'_>| {
        let mut scrub_steps = vec![boxed_step(|tx| audit_scrub(tx, backup, scrubbed))];
        scrub_steps.extend(secrets.iter().map(|fresh| boxed_step(move |tx| store_realm_secrets(tx, fresh))));
        if let Some(hash) = password {
            scrub_steps.extend(users.iter().map(|batch| boxed_step(move |tx| set_shared_password(tx, batch, hash))));
        }
        Ok(scrub_steps)
    };
    Ok(restoring.finish(state, &last, bundle, &build_steps)?)
}

/// Hashes the password in a file, without a trailing newline.
pub(super) fn load_password_hash(path: Option<&PathBuf>) -> Result<Option<PasswordHash>, RestoreCommandError> {
    path.map(|path| read_password(path)).transpose()
}

fn read_password(path: &Path) -> Result<PasswordHash, RestoreCommandError> {
    let file = File::open(path).and_then(|file| woad_text_file::read(file, MAX_PASSWORD_FILE_BYTES));
    let bytes = file.map_err(RestoreCommandError::io(path.display()))?;
    let text = std::str::from_utf8(&bytes)
        .map_err(|_| RestoreCommandError::Scrub(format!("{}: the file is not UTF-8 text", path.display())))?;
    let mut salt = [0; 16];
    SystemEnv.fill_random(&mut salt);
    let hashed = password::hash(HashParams::default(), salt, text.trim_end_matches(['\r', '\n']));
    hashed.map_err(|error| RestoreCommandError::Scrub(format!("{}: {error}", path.display())))
}

/// Writes a description of the test copy.
pub(super) fn write_preview(summary: &ScrubSummary, has_password: bool, out: &mut impl Write) -> io::Result<()> {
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
    write_names("Regenerated", &summary.renewed, out)?;
    write_names("Not in the copy", &[&["audit log"], &summary.omitted[..]].concat(), out)?;
    writeln!(out, "{sign_in} Clients need new secrets: woadctl client rotate-secret. The copy has no backup schedule.")
}
