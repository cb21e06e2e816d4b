//! Suspends or resumes a user, or sets their account's end time. The user detail page uses this too.

use raft_store_core::{StoredRecord, Tx};
use woad_identity::access::{self, Permission};
use woad_identity::transaction_step::{HandlerError, TransactionStep as _};
use woad_identity::users::user::{self, User, Users};
use woad_identity::{Caller, DomainError, RealmId, UserId};

use super::{ActionEffect, BulkAction};

impl BulkAction {
    /// Applies `Suspend`, `Resume` or `SetExpiry` to one user.
    pub(super) fn apply_to_account(
        self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        id: UserId,
        caller: &Caller,
    ) -> Result<ActionEffect, HandlerError<DomainError>> {
        let load = |tx: &Tx<'_>| access::authorize_read(tx, realm, caller, Permission::ReadUser(id))?.user(id);
        let before = load(tx)?;
        let inverse: fn(&User) -> Self = match self {
            Self::SetExpiry(ms) => {
                user::set_end_time(tx, realm, id, Some(ms).filter(|ms| *ms != 0), caller).into_result()?;
                |before| Self::SetExpiry(before.end_time_ms)
            }
            Self::Resume => {
                user::resume(tx, realm, id, caller).into_result()?;
                |_| Self::Suspend
            }
            _ => {
                user::suspend(tx, realm, id, caller).into_result()?;
                |_| Self::Resume
            }
        };
        let account_state = |user: &StoredRecord<Users>| (user.row.status, user.row.end_time_ms);
        let (Some(before), Some(after)) = (before, load(tx)?) else { return Ok(ActionEffect::Unchanged) };
        Ok(if account_state(&before) == account_state(&after) {
            ActionEffect::Unchanged
        } else {
            ActionEffect::Account(inverse(&before.row))
        })
    }
}
