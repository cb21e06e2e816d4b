//! The outcome of an action on one user, and the messages for its errors.

use axum::response::Response;
use woad_identity::DomainError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;

/// The outcome of an action.
pub(super) enum UserActionOutcome {
    /// A message to show on the user's page.
    Message(FlashMessage),
    /// The user no longer has a page.
    UserRemoved(FlashMessage),
    /// A separate page to return.
    Page(Response),
    /// The submitted values are invalid.
    InvalidInput(FormErrors),
}

impl UserActionOutcome {
    /// Converts the result of an operation. `key` is the message key for success. An error is reported on `field` if
    /// there is one, and otherwise on the user's page.
    pub(super) fn from_result(
        lang: Lang,
        field: Option<&'static str>,
        key: &str,
        result: Result<(), DomainError>,
    ) -> Self {
        match (result, field) {
            (Ok(()), _) => Self::Message(FlashMessage::success(lang.text(key))),
            (Err(error), Some(field)) => Self::InvalidInput(FormErrors::single(field, error_message(lang, &error))),
            (Err(error), None) => Self::Message(FlashMessage::failure(error_message(lang, &error))),
        }
    }
}

/// Returns the message for a domain error.
pub(super) fn error_message(lang: Lang, error: &DomainError) -> String {
    lang.text(match error.code {
        "identity-taken" => "user-not-taken",
        "erased" => "user-not-erased",
        "last-administrator" => "user-not-last",
        "own-role" => "denied-own-role",
        "held-for-ever" => "user-not-held",
        "upgrade-not-finalised" | "not-yet" => "user-not-yet",
        "inactive" => "user-not-active",
        "no-address" | "no-mails" | "outbox-full" => "user-not-emailed",
        "no-rules" => "user-not-ruled",
        _ => "user-not-possible",
    })
}
