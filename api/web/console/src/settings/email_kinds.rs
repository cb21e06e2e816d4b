//! The display name of each kind of email.

use woad_enrolment::email::EmailKind;
use woad_ui::i18n::Lang;

/// Returns the localised name of a kind of email.
pub(super) fn label(lang: Lang, kind: EmailKind) -> String {
    lang.text(match kind {
        EmailKind::ForgottenPassword => "settings-template-forgotten-password",
        EmailKind::ExternalSignIn => "settings-template-external-sign-in",
        EmailKind::PasswordChanged => "settings-template-password-changed",
        EmailKind::FactorConfirm => "settings-template-factor-confirm",
        EmailKind::FactorsChanged => "settings-template-factors-changed",
        EmailKind::NewBrowser => "settings-template-new-browser",
        EmailKind::EmailConfirm => "settings-template-address-confirm",
        EmailKind::EmailChanged => "settings-template-address-changed",
        EmailKind::AccountCreated => "settings-template-account-created",
        EmailKind::AccountSuspended => "settings-template-account-suspended",
        EmailKind::AccountResumed => "settings-template-account-restored",
        EmailKind::AccountTypeChanged => "settings-template-account-kind",
        EmailKind::ClientStatusChanged => "settings-template-client-status",
        EmailKind::RegistrationConfirm => "settings-template-registration-confirm",
        EmailKind::RegistrationExistingUser => "settings-template-registration-known",
        EmailKind::RegistrationApproved => "settings-template-registration-approved",
        EmailKind::RegistrationRejected => "settings-template-registration-rejected",
        EmailKind::RegistrationPossibleDuplicate => "settings-template-registration-similar",
        EmailKind::RequestsWaiting => "settings-template-requests-waiting",
        EmailKind::GroupApproved => "settings-template-group-approved",
        EmailKind::GroupRejected => "settings-template-group-rejected",
        EmailKind::GroupRequestsReminder => "settings-template-group-requests-old",
        EmailKind::MembershipExpiring => "settings-template-membership-ends",
        EmailKind::GroupMembershipsExpiring => "settings-template-memberships-end",
        EmailKind::Invitation => "settings-template-invitation",
        EmailKind::InvitationClaimed => "settings-template-invitation-claimed",
        EmailKind::InvitationApproved => "settings-template-invitation-allowed",
        EmailKind::AupSignatureRequired => "settings-template-aup-to-sign",
        EmailKind::AupSignatureExpiring => "settings-template-aup-signature-ends",
        EmailKind::AccountExpiring => "settings-template-account-ends",
        EmailKind::AccountInGrace => "settings-template-account-in-grace",
        EmailKind::AccountUnused => "settings-template-account-unused",
        EmailKind::AccountExpired => "settings-template-account-ended",
        EmailKind::AccountRemoved => "settings-template-account-removed",
        EmailKind::DeletionRequested => "settings-template-deletion-requested",
        EmailKind::DeletionApproved => "settings-template-deletion-approved",
        EmailKind::DeletionRejected => "settings-template-deletion-rejected",
        EmailKind::ClientUnused => "settings-template-client-unused",
        EmailKind::ClientExpired => "settings-template-client-ended",
        EmailKind::SubscriptionDisabled => "settings-template-subscription-off",
        EmailKind::ExpiriesPendingApproval => "settings-template-ends-waiting",
    })
}
