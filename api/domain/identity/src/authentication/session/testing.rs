//! Users for this crate's tests of sessions, sign-ins and links.

use raft_store_core::{AbortError, StoredRecord, Tx};

use super::{LiveSession, SessionParams};
use crate::authentication::password::PasswordHash;
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::testing::{TestRealm, root, vo};
use crate::users::user::{self, NewUser, Provenance, UserPatch, Users};

/// Creates an active user with this name and the email address `<name>@example.org`.
pub(crate) fn create_user(fixture: &TestRealm, id: UserId, name: &str, password: Option<&PasswordHash>) {
    let realm = fixture.realm();
    let email = user::Email { value: format!("{name}@example.org"), primary: true, ..user::Email::default() };
    let fields = UserPatch {
        user_name: Some(name.into()),
        emails: Some(vec![email]),
        active: Some(true),
        ..UserPatch::default()
    };
    let new = NewUser { id, fields, provenance: Provenance::Administrator };
    fixture.transact(|tx| user::create(tx, &realm, &new, password, &root())).unwrap();
}

/// Suspends or resumes a user.
pub(crate) fn set_active(fixture: &TestRealm, id: UserId, active: bool) {
    fixture.transact(|tx| user::set_status(tx, &vo(), id, active, &root())).unwrap();
}

/// Creates a session for a user who has just authenticated.
pub(crate) fn start_session(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    params: &SessionParams,
    old: Option<&TokenHash>,
) -> Result<LiveSession, AbortError> {
    super::create(tx, realm, user, params, old, &[])
}
