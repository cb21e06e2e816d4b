//! Deletes a user, or erases them, which also removes their personal data from the audit log.

use raft_store_core::StoredRecord;
use woad_identity::lifecycle::erasure;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::user::{self, Users};
use woad_identity::{RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;

use super::action::UserAction;
use super::outcome::{UserActionOutcome, error_message};
use super::{run_in_transaction, user_label};

/// Deletes or erases the user.
pub(super) async fn remove_user(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let id = user.id();
    let caller = &request.caller;
    let pseudonym = UserId::from_random(request.page.random()?);
    let result = run_in_transaction(request, |tx, realm| {
        if action == UserAction::Erase {
            erasure::erase(tx, &realm.key, id, pseudonym, caller).into_result()?;
        } else {
            user::delete(tx, &realm.key, id, caller).into_result()?;
        }
        Ok(())
    });
    let key = if action == UserAction::Erase { "user-done-erase" } else { "user-done-delete" };
    Ok(match result.await? {
        Ok(()) => UserActionOutcome::UserRemoved(FlashMessage::success(lang.with(key, "name", user_label(user)))),
        Err(error) => UserActionOutcome::Message(FlashMessage::failure(error_message(lang, &error))),
    })
}
