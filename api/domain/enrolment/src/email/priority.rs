//! The priority of each kind of email.

use woad_identity::outbox::Priority;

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
            | Self::AddressConfirm
            | Self::AddressChanged
            | Self::AccountCreated
            | Self::RegistrationConfirm
            | Self::RegistrationKnown
            | Self::RegistrationApproved
            | Self::RegistrationRefused
            | Self::RegistrationSimilar
            | Self::GroupApproved
            | Self::GroupRefused
            | Self::Invitation
            | Self::InvitationClaimed
            | Self::InvitationAllowed
            | Self::ReceiverOff
            | Self::EndsWaiting => Priority::Urgent,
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
            | Self::AccountEnded
            | Self::AccountRemoved
            | Self::ClientUnused
            | Self::ClientEnded => Priority::Lifecycle,
            Self::GroupRequestsOld
            | Self::MembershipEnds
            | Self::MembershipsEnd
            | Self::RulesToSign
            | Self::RulesSignatureEnds
            | Self::AccountEnds => Priority::Bulk,
        }
    }
}
