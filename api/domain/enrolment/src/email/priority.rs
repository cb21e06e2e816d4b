//! The priority of each kind of email.

use woad_identity::events::outbox::Priority;

use super::kind::EmailKind;

impl EmailKind {
    /// Returns the priority of this kind of email in the outbox.
    #[must_use]
    pub const fn priority(self) -> Priority {
        match self {
            // Each of these is caused by a single request. The last two tell administrators that something has stopped,
            // and are rare.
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
            | Self::RegistrationSimilar
            | Self::GroupApproved
            | Self::GroupRejected
            | Self::Invitation
            | Self::InvitationClaimed
            | Self::InvitationAllowed
            | Self::SubscriptionDisabled
            | Self::ExpiriesPendingApproval => Priority::Urgent,
            Self::PasswordChanged
            | Self::FactorsChanged
            | Self::NewBrowser
            | Self::AccountSuspended
            | Self::AccountRestored
            | Self::AccountKind
            | Self::ClientStatus
            | Self::RequestsWaiting => Priority::Notice,
            Self::AccountInGrace
            | Self::AccountUnused
            | Self::AccountExpired
            | Self::AccountRemoved
            | Self::ClientUnused
            | Self::ClientExpired => Priority::Lifecycle,
            Self::GroupRequestsOld
            | Self::MembershipExpiring
            | Self::GroupMembershipsExpiring
            | Self::AupSignatureRequired
            | Self::AupSignatureExpiring
            | Self::AccountExpiring => Priority::Bulk,
        }
    }
}
