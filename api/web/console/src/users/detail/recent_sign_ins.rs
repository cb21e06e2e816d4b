//! The table of a user's recent sign-ins.

use woad_identity::authentication::session::Amr;
use woad_identity::authentication::signin::{RecentSignIn, SignInFailure};
use woad_ui::i18n::Lang;
use woad_ui::time_format::{self, FormattedTime};

use crate::users::status::StatusBadge;

/// The authentication methods that are shown, each with its message key.
const METHODS: [(Amr, &str); 5] = [
    (Amr::Password, "user-method-password"),
    (Amr::Certificate, "user-certificate"),
    (Amr::External, "user-method-provider"),
    (Amr::Passkey, "user-method-passkey"),
    (Amr::OneTimePassword, "user-method-code"),
];

pub(super) struct SignInRow {
    pub(super) result: StatusBadge,
    /// The methods of a success, or the reason for a failure.
    pub(super) detail: String,
    pub(super) time: FormattedTime,
}

impl SignInRow {
    pub(super) fn new(lang: Lang, entry: &RecentSignIn) -> Self {
        let (tone, key, detail) = if entry.is_success() {
            let used = METHODS.into_iter().filter(|(method, _)| entry.amr.iter().any(|name| name == method.name()));
            ("good", "user-sign-in-succeeded", used.map(|(_, key)| lang.text(key)).collect::<Vec<_>>().join(" + "))
        } else {
            ("bad", "user-sign-in-failed", describe_failure(lang, entry))
        };
        Self {
            result: StatusBadge { tone, text: lang.text(key) },
            detail,
            time: time_format::format_date_time(lang, entry.at_ms),
        }
    }
}

/// Returns the reason and the number of failed attempts, such as "Wrong password, 3 times".
pub(super) fn describe_failure(lang: Lang, entry: &RecentSignIn) -> String {
    // A newer release may have stored a reason that this one does not know.
    let reason = SignInFailure::from_name(&entry.failure)
        .map_or_else(|| entry.failure.clone(), |failure| lang.text(failure_key(failure)));
    if entry.count > 1 {
        format!("{reason}, {}", lang.with("user-sign-in-times", "count", entry.count))
    } else {
        reason
    }
}

/// Returns the message key for the reason of a failed sign-in.
pub(crate) const fn failure_key(failure: SignInFailure) -> &'static str {
    match failure {
        SignInFailure::WrongPassword => "user-failure-wrong-password",
        SignInFailure::NoPassword => "user-failure-no-password",
        SignInFailure::PasswordNotAllowed => "user-failure-password-not-allowed",
        SignInFailure::PasswordExpired => "user-failure-password-expired",
        SignInFailure::WrongFactor => "user-failure-wrong-factor",
        SignInFailure::InvalidPasskey => "user-failure-invalid-passkey",
        SignInFailure::Suspended => "user-failure-suspended",
        SignInFailure::Expired => "user-failure-expired",
        SignInFailure::Unconfirmed => "user-failure-unconfirmed",
        SignInFailure::SourceUnavailable => "user-failure-source-unavailable",
        SignInFailure::ActionRequired => "user-failure-action-required",
        SignInFailure::Throttled => "user-failure-throttled",
    }
}
