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
        EmailKind::EmailConfirm => "settings-letter-address-confirm",
        EmailKind::EmailChanged => "settings-letter-address-changed",
        EmailKind::AccountCreated => "settings-letter-account-created",
        EmailKind::AccountSuspended => "settings-letter-account-suspended",
        EmailKind::AccountRestored => "settings-letter-account-restored",
        EmailKind::AccountKind => "settings-letter-account-kind",
        EmailKind::ClientStatus => "settings-letter-client-status",
        EmailKind::RegistrationConfirm => "settings-letter-registration-confirm",
        EmailKind::RegistrationExistingUser => "settings-letter-registration-known",
        EmailKind::RegistrationApproved => "settings-letter-registration-approved",
        EmailKind::RegistrationRejected => "settings-letter-registration-refused",
        EmailKind::RegistrationSimilar => "settings-letter-registration-similar",
        EmailKind::RequestsWaiting => "settings-letter-requests-waiting",
        EmailKind::GroupApproved => "settings-letter-group-approved",
        EmailKind::GroupRejected => "settings-letter-group-refused",
        EmailKind::GroupRequestsOld => "settings-letter-group-requests-old",
        EmailKind::MembershipExpiring => "settings-letter-membership-ends",
        EmailKind::GroupMembershipsExpiring => "settings-letter-memberships-end",
        EmailKind::Invitation => "settings-letter-invitation",
        EmailKind::InvitationClaimed => "settings-letter-invitation-claimed",
        EmailKind::InvitationAllowed => "settings-letter-invitation-allowed",
        EmailKind::AupSignatureRequired => "settings-letter-rules-to-sign",
        EmailKind::AupSignatureExpiring => "settings-letter-rules-signature-ends",
        EmailKind::AccountExpiring => "settings-letter-account-ends",
        EmailKind::AccountInGrace => "settings-letter-account-in-grace",
        EmailKind::AccountUnused => "settings-letter-account-unused",
        EmailKind::AccountExpired => "settings-letter-account-ended",
        EmailKind::AccountRemoved => "settings-letter-account-removed",
        EmailKind::ClientUnused => "settings-letter-client-unused",
        EmailKind::ClientExpired => "settings-letter-client-ended",
        EmailKind::SubscriptionDisabled => "settings-letter-receiver-off",
        EmailKind::ExpiriesPendingApproval => "settings-letter-ends-waiting",
    })
}
