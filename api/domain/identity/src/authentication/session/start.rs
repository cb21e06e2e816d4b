//! Creates sessions.

use std::net::IpAddr;

use raft_store_core::{Abort, Read, Stored, Tx};

use super::list::records;
use super::live::{LiveSession, live_or_blocked};
use super::record::{Amr, Evidence, Session, Sessions};
use crate::backchannel;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::user::Users;

/// Maximum number of sessions per user; a new session evicts the least recently used one. This bounds the writes needed
/// to terminate them all.
pub const MAX_SESSIONS: usize = 50;
/// The number of characters of the user agent that are kept: enough to tell browsers apart.
const MAX_USER_AGENT: usize = 200;

/// The parameters of a new session.
#[derive(Clone, Debug)]
pub struct SessionSeed {
    /// The hash of a fresh token.
    pub hash: TokenHash,
    /// The authentication methods that the user has just passed.
    pub amr: Vec<Amr>,
    /// The user's IP address.
    pub address: Option<IpAddr>,
    /// The browser's user agent.
    pub user_agent: String,
}

/// Creates a session for a user who has authenticated with the methods in `seed` just now, and before that as `earlier`
/// records. The browser's previous session is terminated.
pub(crate) fn begin(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    user: Stored<Users>,
    seed: &SessionSeed,
    old: Option<&TokenHash>,
    earlier: &[Evidence],
) -> Result<LiveSession, Abort> {
    let now = tx.now();
    let (mut inherited_sid, mut institute) = (String::new(), None);
    if let Some(old) = old {
        match live_or_blocked(tx, &realm.key, old)? {
            Ok(before) if before.user().key == user.key => {
                (inherited_sid, institute) = (before.sid(), before.record().institute.clone());
            }
            Ok(before) => backchannel::end(tx, &before.user().key, |sid| sid == before.sid())?,
            Err(_) => {}
        }
        tx.delete::<Sessions>(&(realm.key.clone(), *old))?;
    }
    let held = records(tx, &realm.key, user.key.1)?;
    for surplus in held.iter().skip(MAX_SESSIONS - 1) {
        tx.delete::<Sessions>(&surplus.key)?;
    }
    let mut row = Session {
        user: user.key.1.0.to_vec(),
        created_ms: now.0,
        last_seen_ms: now.0,
        idle_end_ms: now.plus_ms(u64::from(realm.row.session_idle_seconds) * 1000).0,
        absolute_end_ms: now.plus_ms(u64::from(realm.row.session_absolute_seconds) * 1000).0,
        born_revision: tx.revision().0,
        address: seed.address.map(|address| address.to_string()).unwrap_or_default(),
        user_agent: printable(&seed.user_agent),
        inherited_sid,
        institute,
        ..Session::default()
    };
    let fresh = seed.amr.iter().map(|amr| Evidence::new(*amr, now));
    row.rest_on(earlier.iter().copied().chain(fresh).collect());
    super::institute::remember(tx, &realm.key, &row)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Sessions>((realm.key.clone(), seed.hash), row.clone())?;
    LiveSession::new(seed.hash, row, user)
}

/// Truncates a user agent, and removes characters that could mislead a reader.
fn printable(user_agent: &str) -> String {
    user_agent.chars().filter(|c| c.is_ascii_graphic() || *c == ' ').take(MAX_USER_AGENT).collect()
}
