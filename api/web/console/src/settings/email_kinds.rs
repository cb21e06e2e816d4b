//! The display name of each kind of email.

use woad_enrolment::email::EmailKind;
use woad_ui::i18n::Lang;

/// Returns the localised name of a kind of email.
pub(super) fn label(lang: Lang, kind: EmailKind) -> String {
    lang.text(match kind {
        EmailKind::ForgottenPassword => "settings-letter-forgotten-password",
        EmailKind::ExternalSignIn => "settings-letter-external-sign-in",
        EmailKind::PasswordChanged => "settings-letter-password-changed",
        EmailKind::FactorConfirm => "settings-letter-factor-confirm",
        EmailKind::FactorsChanged => "settings-letter-factors-changed",
        EmailKind::NewBrowser => "settings-letter-new-browser",
        EmailKind::AddressConfirm => "settings-letter-address-confirm",
        EmailKind::AddressChanged => "settings-letter-address-changed",
        EmailKind::AccountCreated => "settings-letter-account-created",
        EmailKind::AccountSuspended => "settings-letter-account-suspended",
        EmailKind::AccountRestored => "settings-letter-account-restored",
        EmailKind::AccountKind => "settings-letter-account-kind",
        EmailKind::ClientStatus => "settings-letter-client-status",
        EmailKind::RegistrationConfirm => "settings-letter-registration-confirm",
        EmailKind::RegistrationKnown => "settings-letter-registration-known",
        EmailKind::RegistrationApproved => "settings-letter-registration-approved",
        EmailKind::RegistrationRefused => "settings-letter-registration-refused",
        EmailKind::RegistrationSimilar => "settings-letter-registration-similar",
        EmailKind::RequestsWaiting => "settings-letter-requests-waiting",
        EmailKind::GroupApproved => "settings-letter-group-approved",
        EmailKind::GroupRefused => "settings-letter-group-refused",
        EmailKind::GroupRequestsOld => "settings-letter-group-requests-old",
        EmailKind::MembershipEnds => "settings-letter-membership-ends",
        EmailKind::MembershipsEnd => "settings-letter-memberships-end",
        EmailKind::Invitation => "settings-letter-invitation",
        EmailKind::InvitationClaimed => "settings-letter-invitation-claimed",
        EmailKind::InvitationAllowed => "settings-letter-invitation-allowed",
        EmailKind::RulesToSign => "settings-letter-rules-to-sign",
        EmailKind::RulesSignatureEnds => "settings-letter-rules-signature-ends",
        EmailKind::AccountEnds => "settings-letter-account-ends",
        EmailKind::AccountInGrace => "settings-letter-account-in-grace",
        EmailKind::AccountUnused => "settings-letter-account-unused",
        EmailKind::AccountEnded => "settings-letter-account-ended",
        EmailKind::AccountRemoved => "settings-letter-account-removed",
        EmailKind::ClientUnused => "settings-letter-client-unused",
        EmailKind::ClientEnded => "settings-letter-client-ended",
        EmailKind::ReceiverOff => "settings-letter-receiver-off",
        EmailKind::EndsWaiting => "settings-letter-ends-waiting",
    })
}
