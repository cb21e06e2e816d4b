//! The display name and category of each kind of email.

use woad_enrolment::email::EmailKind;
use woad_ui::i18n::Lang;

const SECURITY: &str = "settings-emails-security";
const REGISTRATION: &str = "settings-emails-registration";
const GROUPS: &str = "settings-emails-groups";
const ACCOUNTS: &str = "settings-emails-accounts";
const OPERATIONS: &str = "settings-emails-operations";
/// The message keys of the categories, in two columns.
pub(super) const CATEGORY_COLUMNS: [&[&str]; 2] = [&[SECURITY, ACCOUNTS], &[REGISTRATION, GROUPS, OPERATIONS]];

/// Returns the localised name of a kind of email.
pub(super) fn label(lang: Lang, kind: EmailKind) -> String {
    lang.text(message_keys(kind).1)
}

/// Returns the kinds of email in a category.
pub(super) fn list_in_category(category: &str) -> impl Iterator<Item = EmailKind> {
    EmailKind::ALL.iter().copied().filter(move |kind| message_keys(*kind).0 == category)
}

/// Returns the message keys of a kind's category and name.
const fn message_keys(kind: EmailKind) -> (&'static str, &'static str) {
    match kind {
        EmailKind::ForgottenPassword => (SECURITY, "settings-template-forgotten-password"),
        EmailKind::ExternalSignIn => (SECURITY, "settings-template-external-sign-in"),
        EmailKind::PasswordChanged => (SECURITY, "settings-template-password-changed"),
        EmailKind::FactorConfirm => (SECURITY, "settings-template-factor-confirm"),
        EmailKind::FactorsChanged => (SECURITY, "settings-template-factors-changed"),
        EmailKind::NewBrowser => (SECURITY, "settings-template-new-browser"),
        EmailKind::EmailConfirm => (SECURITY, "settings-template-address-confirm"),
        EmailKind::EmailChanged => (SECURITY, "settings-template-address-changed"),
        EmailKind::AccountCreated => (ACCOUNTS, "settings-template-account-created"),
        EmailKind::AccountSuspended => (ACCOUNTS, "settings-template-account-suspended"),
        EmailKind::AccountResumed => (ACCOUNTS, "settings-template-account-restored"),
        EmailKind::AccountTypeChanged => (ACCOUNTS, "settings-template-account-kind"),
        EmailKind::ClientStatusChanged => (OPERATIONS, "settings-template-client-status"),
        EmailKind::RegistrationConfirm => (REGISTRATION, "settings-template-registration-confirm"),
        EmailKind::RegistrationExistingUser => (REGISTRATION, "settings-template-registration-known"),
        EmailKind::RegistrationApproved => (REGISTRATION, "settings-template-registration-approved"),
        EmailKind::RegistrationRejected => (REGISTRATION, "settings-template-registration-rejected"),
        EmailKind::RegistrationPossibleDuplicate => (REGISTRATION, "settings-template-registration-similar"),
        EmailKind::RequestsWaiting => (REGISTRATION, "settings-template-requests-waiting"),
        EmailKind::GroupApproved => (GROUPS, "settings-template-group-approved"),
        EmailKind::GroupRejected => (GROUPS, "settings-template-group-rejected"),
        EmailKind::GroupRequestsReminder => (GROUPS, "settings-template-group-requests-old"),
        EmailKind::MembershipExpiring => (GROUPS, "settings-template-membership-ends"),
        EmailKind::GroupMembershipsExpiring => (GROUPS, "settings-template-memberships-end"),
        EmailKind::Invitation => (REGISTRATION, "settings-template-invitation"),
        EmailKind::InvitationClaimed => (REGISTRATION, "settings-template-invitation-claimed"),
        EmailKind::InvitationApproved => (REGISTRATION, "settings-template-invitation-allowed"),
        EmailKind::AupSignatureRequired => (SECURITY, "settings-template-aup-to-sign"),
        EmailKind::AupSignatureExpiring => (SECURITY, "settings-template-aup-signature-ends"),
        EmailKind::AccountExpiring => (ACCOUNTS, "settings-template-account-ends"),
        EmailKind::AccountInGrace => (ACCOUNTS, "settings-template-account-in-grace"),
        EmailKind::AccountUnused => (ACCOUNTS, "settings-template-account-unused"),
        EmailKind::AccountExpired => (ACCOUNTS, "settings-template-account-ended"),
        EmailKind::AccountRemoved => (ACCOUNTS, "settings-template-account-removed"),
        EmailKind::DeletionRequested => (ACCOUNTS, "settings-template-deletion-requested"),
        EmailKind::DeletionApproved => (ACCOUNTS, "settings-template-deletion-approved"),
        EmailKind::DeletionRejected => (ACCOUNTS, "settings-template-deletion-rejected"),
        EmailKind::AccountViewed => (ACCOUNTS, "settings-template-account-viewed"),
        EmailKind::CertificateChanged => (ACCOUNTS, "settings-template-certificate-changed"),
        EmailKind::CertificateRequested => (ACCOUNTS, "settings-template-certificate-requested"),
        EmailKind::CertificateRequestDecided => (ACCOUNTS, "settings-template-certificate-decided"),
        EmailKind::ClientUnused => (OPERATIONS, "settings-template-client-unused"),
        EmailKind::ClientExpired => (OPERATIONS, "settings-template-client-ended"),
        EmailKind::SubscriptionDisabled => (OPERATIONS, "settings-template-subscription-off"),
        EmailKind::ExpiriesPendingApproval => (OPERATIONS, "settings-template-ends-waiting"),
        EmailKind::Test => (OPERATIONS, "settings-template-test"),
    }
}
