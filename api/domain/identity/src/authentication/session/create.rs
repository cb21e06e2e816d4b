//! Creates sessions.

use std::net::IpAddr;

use raft_store_core::{AbortError, Read, StoredRecord, Tx};

use super::list::list_records;
use super::record::{Amr, AuthenticationEvidence, Session, Sessions};
use super::validation::{LiveSession, validate_ignoring_blockers};
use crate::RecordKey as _;
use crate::authentication::backchannel_logout;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::users::user::Users;

/// Maximum number of sessions per user; a new session evicts the least recently used one. This bounds the writes needed
/// to terminate them all.
pub const MAX_SESSIONS: usize = 50;
/// The number of characters of the user agent that are kept: enough to tell browsers apart.
const MAX_USER_AGENT: usize = 200;

/// The parameters of a new session.
#[derive(Clone, Debug)]
pub struct SessionParams {
    /// The hash of a fresh token.
    pub hash: TokenHash,
    /// The authentication methods that the user has just passed.
    pub amr: Vec<Amr>,
    /// The user's IP address.
    pub ip: Option<IpAddr>,
    /// The browser's user agent.
    pub user_agent: String,
}

/// Creates a session for a user who has authenticated with the methods in `params` just now, and before that as
/// `earlier` records. The browser's previous session is terminated.
pub(crate) fn create(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    params: &SessionParams,
    old: Option<&TokenHash>,
    earlier: &[AuthenticationEvidence],
) -> Result<LiveSession, AbortError> {
    let now = tx.now();
    let mut inherited_sid = String::new();
    let mut idp_session = None;
    if let Some(old) = old {
        match validate_ignoring_blockers(tx, &realm.key, old)? {
            Ok(previous) if previous.user().key == user.key => {
                inherited_sid = previous.sid();
                idp_session.clone_from(&previous.record().idp_session);
            }
            Ok(previous) => backchannel_logout::mark_terminated(tx, &previous.user().key, |sid| sid == previous.sid())?,
            Err(_) => {}
        }
        tx.delete::<Sessions>(&(realm.key.clone(), *old))?;
    }
    let existing = list_records(tx, &realm.key, user.id())?;
    for surplus in existing.iter().skip(MAX_SESSIONS - 1) {
        tx.delete::<Sessions>(&surplus.key)?;
    }
    let absolute_expires_ms = earlier
        .iter()
        .filter_map(|evidence| evidence.upstream.as_ref()?.session_expires_ms)
        .fold(now.plus_ms(u64::from(realm.row.session_absolute_seconds) * 1000).0, u64::min);
    let mut row = Session {
        user: user.id().0.to_vec(),
        created_ms: now.0,
        last_seen_ms: now.0,
        idle_expires_ms: now.plus_ms(u64::from(realm.row.session_idle_seconds) * 1000).0,
        absolute_expires_ms,
        created_revision: tx.revision().0,
        ip: params.ip.map_or_default(|address| address.to_string()),
        user_agent: sanitise_user_agent(&params.user_agent),
        inherited_sid,
        idp_session,
        ..Session::default()
    };
    let fresh = params.amr.iter().map(|amr| AuthenticationEvidence::new(*amr, now));
    row.set_evidence(earlier.iter().cloned().chain(fresh).collect());
    super::upstream_saml_logout::index_session(tx, &realm.key, &row)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Sessions>((realm.key.clone(), params.hash), row.clone())?;
    LiveSession::new(params.hash, row, user)
}

/// Records in a new session on which trusted device its second factor was skipped.
pub(crate) fn set_trusted_device(
    tx: &mut Tx<'_>,
    session: &LiveSession,
    trusted_device: Vec<u8>,
) -> Result<LiveSession, AbortError> {
    let row = Session { trusted_device, ..session.record().clone() };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Sessions>((session.user().realm_id().clone(), *session.hash()), row.clone())?;
    LiveSession::new(*session.hash(), row, session.user().clone())
}

/// Truncates a user agent, and removes characters that could mislead a reader.
pub(crate) fn sanitise_user_agent(user_agent: &str) -> String {
    user_agent.chars().filter(|c| c.is_ascii_graphic() || *c == ' ').take(MAX_USER_AGENT).collect()
}
