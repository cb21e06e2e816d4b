//! The summary at the top of a user's page: whether they can sign in, why not, and the remedy.

use fluent_bundle::FluentArgs;
use raft_store_core::{AbortError, DAY_MS, Read as _, StoredRecord, View};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::authentication::factor::MAX_FAILURES;
use woad_identity::authentication::signin::{RecentSignIn, SignInFailure, SignInStatus};
use woad_identity::lifecycle::aup;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity::users::identity_source::password_source;
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_fields::CONFIRMATION_FIELD;
use woad_ui::time_format;

use super::account_sections::{describe_expiry, describe_signature, expiry_button};
use super::authentication_sections::{describe_factors, password_link_buttons};
use super::recent_sign_ins::{SignInRow, describe_failure};
use super::section::SectionButton;
use super::{is_allowed, user_label};
use crate::users::bulk::{BulkActionKind, confirmation_token};
use crate::users::status::{SignInVerdict, StatusBadge, describe_method};

/// The number of days after today for which an extended account is valid.
const EXTENSION_DAYS: u64 = 365;
/// The failures of users who tried a method that does not work for them.
const UNUSABLE_METHOD: [SignInFailure; 3] =
    [SignInFailure::NoPassword, SignInFailure::PasswordNotAllowed, SignInFailure::InvalidPasskey];

pub(super) struct SignInSummary {
    pub(super) badge: StatusBadge,
    pub(super) tone: &'static str,
    pub(super) headline: String,
    pub(super) advice: Vec<String>,
    pub(super) remedies: Vec<SectionButton>,
    /// The name and result of each check.
    pub(super) checks: Vec<(String, StatusBadge)>,
    pub(super) recent: Vec<SignInRow>,
}

/// The data from which the summary is built.
struct SummaryBuilder<'a, 'v> {
    request: &'a AuthenticatedRequest,
    view: &'a View<'v>,
    user: &'a StoredRecord<Users>,
    status: SignInStatus,
    verdict: SignInVerdict,
    recent: Vec<RecentSignIn>,
}

impl SignInSummary {
    pub(super) fn has_applications(&self) -> bool {
        self.recent.iter().any(|row| row.application.is_some())
    }

    pub(super) fn read(
        request: &AuthenticatedRequest,
        view: &View<'_>,
        user: &StoredRecord<Users>,
    ) -> Result<Self, AbortError> {
        let reader = request.authorize_read(view, Permission::ReadUsers)?;
        let status = reader.sign_in_status(user)?;
        let verdict = SignInVerdict::from_status(&status);
        SummaryBuilder { request, view, user, status, verdict, recent: reader.recent_sign_ins(user.id())? }.build()
    }
}

impl SummaryBuilder<'_, '_> {
    fn build(&self) -> Result<SignInSummary, AbortError> {
        let lang = self.request.lang();
        let (tone, headline_key, advice_key) = self.message_keys();
        let mut args = FluentArgs::new();
        args.set("name", user_label(self.user));
        args.set("day", time_format::format_expiry_date(lang, self.user.row.end_time_ms).text);
        if let SignInVerdict::Delayed(until_ms) = self.verdict {
            let seconds = until_ms.saturating_sub(self.view.now().0).div_ceil(1000);
            args.set("duration", time_format::format_duration(lang, seconds));
        }
        let mut advice = Vec::from_iter(advice_key.map(|key| lang.format(key, &args)));
        if let Some(failure) = self.latest_failures().next() {
            args.set("time", time_format::format_date_time(lang, failure.at_ms).text);
            args.set("reason", describe_failure(lang, failure));
            advice.push(lang.format("user-last-failure", &args));
        }
        Ok(SignInSummary {
            badge: self.verdict.to_badge(lang, &self.user.row, self.view.now().0),
            tone,
            headline: lang.format(headline_key, &args),
            advice,
            remedies: self.remedies()?,
            checks: self.checks()?,
            recent: SignInRow::read_all(self.request, self.view, self.user.id(), &self.recent)?,
        })
    }

    /// Iterates over the failures since the last successful sign-in, newest first.
    fn latest_failures(&self) -> impl Iterator<Item = &RecentSignIn> {
        self.recent.iter().take_while(|entry| !entry.is_success())
    }

    fn has_failed_with(&self, reasons: &[SignInFailure]) -> bool {
        self.latest_failures().any(|entry| reasons.iter().any(|reason| entry.failure == reason.name()))
    }

    fn is_suspended_by_source(&self) -> bool {
        self.user.row.managed.as_ref().is_some_and(|managed| managed.suspended)
    }

    /// Returns the tone, and the message keys of the headline and the advice.
    fn message_keys(&self) -> (&'static str, &'static str, Option<&'static str>) {
        use AccessBlocker::{
            AupUnsigned, DeniedByRule, Expired, FactorMissing, FactorNotVerified, HookPending, ProfileIncomplete,
            Suspended, TemporaryPassword, Unconfirmed,
        };
        use SignInVerdict::{Allowed, Blocked, Delayed, NoMethod};
        let (tone, headline, advice) = match self.verdict {
            Blocked(Suspended) if self.is_suspended_by_source() => {
                ("bad", "user-verdict-suspended", "user-advice-source")
            }
            Blocked(Suspended) => ("bad", "user-verdict-suspended", "user-advice-suspended"),
            Blocked(Expired) => ("bad", "user-verdict-expired", "user-advice-expired"),
            Blocked(Unconfirmed) => ("bad", "user-verdict-unconfirmed", "user-advice-unconfirmed"),
            Blocked(DeniedByRule) => ("bad", "user-failure-rule", "user-advice-rule"),
            Blocked(TemporaryPassword) => ("warn", "user-verdict-action", "user-temporary-password"),
            Blocked(FactorMissing) => ("warn", "user-verdict-action", "user-needs-factor"),
            Blocked(AupUnsigned) => ("warn", "user-verdict-action", "user-has-to-sign"),
            Blocked(ProfileIncomplete) => ("warn", "user-verdict-action", "user-incomplete"),
            NoMethod if self.status.is_password_allowed => ("warn", "user-verdict-no-method", "user-advice-no-method"),
            NoMethod => ("warn", "user-verdict-no-method", "user-advice-no-passwords"),
            Delayed(_) => ("warn", "user-verdict-delayed", "user-advice-delayed"),
            Allowed if self.has_failed_with(&[SignInFailure::DeniedByRule]) => {
                ("warn", "user-verdict-failing", "user-advice-rule")
            }
            Allowed if self.has_failed_with(&[SignInFailure::DeniedByHook, SignInFailure::HookFailed]) => {
                ("warn", "user-verdict-failing", "user-advice-hook")
            }
            Allowed if self.has_failed_with(&[SignInFailure::WrongFactor]) => {
                ("warn", "user-verdict-failing", "user-advice-factor")
            }
            Allowed if self.has_failed_with(&[SignInFailure::WrongPassword, SignInFailure::Throttled]) => {
                ("warn", "user-verdict-failing", "user-advice-password")
            }
            Allowed if self.has_failed_with(&[SignInFailure::PasswordExpired, SignInFailure::SourceUnavailable]) => {
                ("warn", "user-verdict-failing", "user-advice-source")
            }
            Allowed if self.status.is_source_required => ("warn", "user-verdict-source", "user-advice-renew"),
            Allowed if self.has_failed_with(&UNUSABLE_METHOD) => ("warn", "user-verdict-failing", "user-advice-method"),
            Allowed | Blocked(FactorNotVerified | HookPending) => return ("good", "user-verdict-allowed", None),
        };
        (tone, headline, Some(advice))
    }

    /// Builds the buttons with which the caller can resolve the problem.
    fn remedies(&self) -> Result<Vec<SectionButton>, AbortError> {
        let lang = self.request.lang();
        let id = self.user.id();
        let may = |permission| is_allowed(self.request, self.view, permission);
        let needs_password =
            self.verdict == SignInVerdict::NoMethod || self.has_failed_with(&[SignInFailure::WrongPassword]);
        Ok(match self.verdict {
            SignInVerdict::Blocked(AccessBlocker::Suspended)
                if !self.is_suspended_by_source() && may(Permission::UpdateUser(id))? =>
            {
                vec![
                    SectionButton::bulk_action(lang.text("users-resume"), id, BulkActionKind::Resume, "")
                        .with_class("primary"),
                ]
            }
            SignInVerdict::Blocked(AccessBlocker::Expired) if may(Permission::SetExpiry(id))? => {
                let end_ms = (self.view.now().0 / DAY_MS + 1 + EXTENSION_DAYS) * DAY_MS;
                let kind = BulkActionKind::SetExpiry;
                // The extension can be undone, so it is confirmed in advance.
                let extend = SectionButton::bulk_action(lang.text("user-extend"), id, kind, &end_ms.to_string())
                    .with_field(CONFIRMATION_FIELD, confirmation_token(kind, &[id.0]));
                vec![expiry_button(lang, self.user), extend.with_class("primary")]
            }
            SignInVerdict::NoMethod | SignInVerdict::Delayed(_) | SignInVerdict::Allowed
                if needs_password
                    && self.status.is_password_allowed
                    && password_source(self.view, self.user)?.is_none() =>
            {
                let buttons = password_link_buttons(self.request, self.view, self.user)?;
                buttons.into_iter().take(1).map(|button| button.with_class("primary")).collect()
            }
            _ => Vec::new(),
        })
    }

    fn checks(&self) -> Result<Vec<(String, StatusBadge)>, AbortError> {
        let lang = self.request.lang();
        let row = &self.user.row;
        let has = |blocker| self.status.blockers.contains(&blocker);
        let warn_if = |has_problem: bool| if has_problem { "warn" } else { "good" };
        let now_ms = self.view.now().0;
        let account = if has(AccessBlocker::Suspended) {
            ("bad", lang.with("user-suspended", "day", time_format::format_date(lang, row.status_changed_ms).text))
        } else if has(AccessBlocker::Unconfirmed) {
            ("bad", lang.text("user-failure-unconfirmed"))
        } else if has(AccessBlocker::Expired) {
            ("bad", describe_expiry(lang, row, now_ms))
        } else {
            (warn_if((1..=now_ms).contains(&row.end_time_ms)), describe_expiry(lang, row, now_ms))
        };
        let join =
            |names: &[String]| if names.is_empty() { lang.text("users-status-no-method") } else { names.join(", ") };
        let methods: Vec<String> = self.status.methods.iter().map(|method| describe_method(lang, *method).1).collect();
        let has_credential_problem =
            methods.is_empty() || has(AccessBlocker::TemporaryPassword) || self.status.delayed_until_ms.is_some();
        let factors = self.request.authorize_read(self.view, Permission::ReadUsers)?.factors(self.user.id())?;
        let mfa = if factors.is_empty() && !has(AccessBlocker::FactorMissing) {
            ("good", lang.text("user-not-required"))
        } else {
            let is_locked = factors.app.iter().any(|app| app.failures >= MAX_FAILURES);
            (warn_if(factors.is_empty() || is_locked), join(&describe_factors(lang, &factors)))
        };
        let has_aup = aup::get(self.view, self.request.realm())?.is_some() && !row.service_account;
        let signature = if has_aup { describe_signature(lang, row) } else { lang.text("user-not-required") };
        let must_sign = has(AccessBlocker::AupUnsigned) || (has_aup && aup::signed_ms(row).is_none());
        let checks = [
            ("user-account", account),
            ("user-check-credentials", (warn_if(has_credential_problem), join(&methods))),
            ("user-check-mfa", mfa),
            ("user-check-aup", (warn_if(must_sign), signature)),
        ];
        Ok(checks.map(|(key, (tone, text))| (lang.text(key), StatusBadge { tone, text })).into())
    }
}
