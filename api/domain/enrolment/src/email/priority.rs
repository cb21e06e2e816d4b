//! The priority of each kind of email.

use woad_identity::events::outbox::Priority;

use super::kind::EmailKind;

impl EmailKind {
    /// Returns the priority of this kind of email in the outbox.
    #[must_use]
    pub const fn priority(self) -> Priority {
        match self {
            // `SubscriptionDisabled` and `ExpiriesPendingApproval` are rare, and tell administrators that something has
            // stopped. Each of the others is caused by a single request.
            Self::ForgottenPassword
            | Self::ExternalSignIn
            | Self::FactorConfirm
            | Self::EmailConfirm
            | Self::EmailChanged
            | Self::AccountCreated
            | Self::RegistrationConfirm
            | Self::RegistrationExistingUser
            | Self::RegistrationApproved
            | Self::RegistrationRejected
            | Self::RegistrationPossibleDuplicate
            | Self::GroupApproved
            | Self::GroupRejected
            | Self::DeletionRequested
            | Self::DeletionApproved
            | Self::DeletionRejected
            | Self::CertificateRequested
            | Self::CertificateRequestDecided
            | Self::Invitation
            | Self::InvitationClaimed
            | Self::InvitationApproved
            | Self::Test
            | Self::SubscriptionDisabled
            | Self::ExpiriesPendingApproval => Priority::Urgent,
            Self::PasswordChanged
            | Self::FactorsChanged
            | Self::NewBrowser
            | Self::AccountViewed
            | Self::CertificateChanged
            | Self::AccountSuspended
            | Self::AccountResumed
            | Self::AccountTypeChanged
            | Self::ClientStatusChanged
            | Self::RequestsWaiting => Priority::Notice,
            Self::AccountInGrace
            | Self::AccountUnused
            | Self::AccountExpired
            | Self::AccountRemoved
            | Self::ClientUnused
            | Self::ClientExpired => Priority::Lifecycle,
            Self::GroupRequestsReminder
            | Self::MembershipExpiring
            | Self::GroupMembershipsExpiring
            | Self::AupSignatureRequired
            | Self::AupSignatureExpiring
            | Self::AccountExpiring => Priority::Bulk,
        }
    }
}
