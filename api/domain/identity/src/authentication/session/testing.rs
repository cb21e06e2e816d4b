//! Users for this crate's tests of sessions, sign-ins and links.

use raft_store_core::{Abort, Stored, Tx};

use super::{LiveSession, SessionSeed};
use crate::ids::UserId;
use crate::opaque::TokenHash;
use crate::password::PasswordHash;
use crate::realm::Realms;
use crate::testing::{World, root, vo};
use crate::user::{self, NewUser, Provenance, UserPatch, Users};

/// Creates an active user with this name and the email address `<name>@example.org`.
pub(crate) fn person(world: &World, id: UserId, name: &str, password: Option<&PasswordHash>) {
    let realm = world.realm();
    let email = user::Email { value: format!("{name}@example.org"), primary: true, ..user::Email::default() };
    let fields = UserPatch {
        user_name: Some(name.into()),
        emails: Some(vec![email]),
        active: Some(true),
        ..UserPatch::default()
    };
    let new = NewUser { id, fields, provenance: Provenance::Administrator };
    world.decided(|tx| user::create(tx, &realm, &new, password, &root())).unwrap();
}

/// Suspends or resumes a user.
pub(crate) fn set_active(world: &World, id: UserId, active: bool) {
    world.decided(|tx| user::set_status(tx, &vo(), id, active, &root())).unwrap();
}

/// Creates a session for a user who has just authenticated.
pub(crate) fn start(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    user: Stored<Users>,
    seed: &SessionSeed,
    old: Option<&TokenHash>,
) -> Result<LiveSession, Abort> {
    super::begin(tx, realm, user, seed, old, &[])
}
