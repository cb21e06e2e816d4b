//! Manages a user's signature of the acceptable use policy (AUP).

use woad_identity::UserId;
use woad_identity::lifecycle::aup;
use woad_identity::text::trim;
use woad_identity::transaction_step::TransactionStep as _;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_errors::FormErrors;

use super::confirm::DAY;
use super::outcome::UserActionOutcome;
use super::run_in_transaction;

/// Requires the user to sign the AUP again.
pub(super) async fn require_again(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let result = run_in_transaction(request, |tx, realm| {
        aup::require_new_signature(tx, &realm.key, id, &request.caller).into_result()?;
        Ok(())
    });
    Ok(UserActionOutcome::from_result(request.lang(), None, "user-done-ask-again", result.await?))
}

/// Records that the user has signed the AUP elsewhere.
pub(super) async fn record(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let form = request.form();
    let at_ms = match trim(form.get(DAY).unwrap_or_default()) {
        "" => None,
        day => match parse_end_of_day(day) {
            Some(ms) => Some(ms.saturating_sub(1)),
            None => {
                return Ok(UserActionOutcome::InvalidInput(FormErrors::single(
                    DAY,
                    lang.text("group-requests-invalid-date"),
                )));
            }
        },
    };
    let result = run_in_transaction(request, |tx, realm| {
        aup::sign_on_behalf(tx, &realm.key, id, at_ms, &request.caller).into_result()?;
        Ok(())
    });
    Ok(UserActionOutcome::from_result(lang, Some(DAY), "user-done-sign-for", result.await?))
}
