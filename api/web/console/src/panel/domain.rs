//! Calls domain functions from a panel and translates their errors.

use raft_store_core::{AbortError, Tx, View};
use woad_authorization::AuthorizationResult;
use woad_identity::DomainError;
use woad_identity::transaction_step::{self, OperationError};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::i18n::Lang;

/// Runs a read, separating domain errors from storage failures.
pub(crate) async fn query<T: Send>(
    request: &AuthenticatedRequest,
    read: impl Fn(&View<'_>) -> AuthorizationResult<T> + Send + Sync,
) -> Result<Result<T, DomainError>, PageError> {
    let run = |view: &View<'_>| -> Result<_, AbortError> {
        match read(view) {
            Ok(found) => Ok(Ok(found)),
            Err(OperationError::Rejected(error)) => Ok(Err(error)),
            Err(OperationError::Abort(abort)) => Err(abort),
        }
    };
    request.read(run).await
}

/// Runs a write in a transaction, separating domain errors from storage failures.
pub(crate) async fn transact<T: Send>(
    request: &AuthenticatedRequest,
    write: impl Fn(&mut Tx<'_>) -> AuthorizationResult<T> + Send + Sync,
) -> Result<Result<T, DomainError>, PageError> {
    request.transact(|tx| transaction_step::run_all(tx, |tx| Ok(write(tx)?))).await
}

/// Returns an error's message in the user's language. Rare errors and Cedar's policy errors stay in English after a
/// short introduction.
pub(crate) fn error_message(lang: Lang, error: &DomainError) -> String {
    let key = match error.code {
        "no-such-user" => "denied-no-user",
        "no-such-group" => "denied-no-group",
        "no-such-client" => "denied-no-client",
        "no-such-role" => "denied-no-role",
        "no-such-identity-manager" => "denied-no-source",
        "invalid-role" => "app-roles-name-hint",
        "needs-second-person" => "denied-two-users",
        "own-role" => "denied-own-role",
        "own-access" => "denied-own-access",
        "review-closed" => "denied-review-closed",
        "review-not-held" => "denied-review-not-held",
        "changed" => "denied-changed",
        "upgrade-not-finalised" => "denied-too-early",
        _ => return lang.with("denied-because", "reason", error.to_string()),
    };
    lang.text(key)
}

/// Converts the result of a button's action to an outcome message.
pub(crate) fn to_outcome(lang: Lang, result: Result<(), DomainError>) -> FlashMessage {
    result.map_or_else(
        |error| FlashMessage::failure(error_message(lang, &error)),
        |()| FlashMessage::success(lang.text("panel-done")),
    )
}
