//! The table of a user's recent sign-ins.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::Permission;
use woad_identity::authentication::session::Amr;
use woad_identity::authentication::signin::{RecentSignIn, SignInFailure};
use woad_identity::clients::client::Clients;
use woad_identity::{ClientId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{client_logo, client_summary};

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
    /// The name of the client that requested the sign-in, if the caller may see the user's clients.
    pub(super) application: Option<String>,
    pub(super) logo_url: Option<String>,
    pub(super) time: FormattedTime,
}

impl SignInRow {
    pub(super) fn read_all(
        request: &AuthenticatedRequest,
        view: &View<'_>,
        user: UserId,
        entries: &[RecentSignIn],
    ) -> Result<Vec<Self>, AbortError> {
        let can_see_clients = request.has_permission(view, Permission::ReadOwned(user))?;
        let mut rows = Vec::new();
        for entry in entries {
            let client = match ClientId::parse(&entry.client_id) {
                Ok(id) if can_see_clients => request.authorize_read(view, Permission::ReadOwned(user))?.client(&id)?,
                _ => None,
            };
            // A newer client has taken the ID of a deleted one.
            let client = client.filter(|client| client.row.created_ms <= entry.at_ms);
            rows.push(Self::new(request.lang(), entry, client.as_ref()));
        }
        Ok(rows)
    }

    fn new(lang: Lang, entry: &RecentSignIn, client: Option<&StoredRecord<Clients>>) -> Self {
        let (tone, key, detail) = if entry.is_success() {
            let used = METHODS.into_iter().filter(|(method, _)| entry.amr.iter().any(|name| name == method.name()));
            ("good", "user-sign-in-succeeded", used.map(|(_, key)| lang.text(key)).collect::<Vec<_>>().join(" + "))
        } else {
            ("bad", "user-sign-in-failed", describe_failure(lang, entry))
        };
        Self {
            result: StatusBadge { tone, text: lang.text(key) },
            detail,
            application: client.map(|client| client_summary::display_name(client).to_owned()),
            logo_url: client.and_then(client_logo::url),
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
        SignInFailure::DeniedByRule => "user-failure-rule",
        SignInFailure::DeniedByHook => "user-failure-hook",
        SignInFailure::HookFailed => "user-failure-hook-failed",
    }
}
