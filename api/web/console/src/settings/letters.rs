//! The display name of each kind of email.

use woad_enrolment::letter::Letter;
use woad_ui::text::Lang;

/// Returns the localised name of a kind of email.
pub(super) fn name(lang: Lang, letter: Letter) -> String {
    lang.text(match letter {
        Letter::ForgottenPassword => "settings-letter-forgotten-password",
        Letter::ExternalSignIn => "settings-letter-external-sign-in",
        Letter::PasswordChanged => "settings-letter-password-changed",
        Letter::FactorConfirm => "settings-letter-factor-confirm",
        Letter::FactorsChanged => "settings-letter-factors-changed",
        Letter::NewBrowser => "settings-letter-new-browser",
        Letter::AddressConfirm => "settings-letter-address-confirm",
        Letter::AddressChanged => "settings-letter-address-changed",
        Letter::AccountCreated => "settings-letter-account-created",
        Letter::AccountSuspended => "settings-letter-account-suspended",
        Letter::AccountRestored => "settings-letter-account-restored",
        Letter::AccountKind => "settings-letter-account-kind",
        Letter::ClientStatus => "settings-letter-client-status",
        Letter::RegistrationConfirm => "settings-letter-registration-confirm",
        Letter::RegistrationKnown => "settings-letter-registration-known",
        Letter::RegistrationApproved => "settings-letter-registration-approved",
        Letter::RegistrationRefused => "settings-letter-registration-refused",
        Letter::RegistrationSimilar => "settings-letter-registration-similar",
        Letter::RequestsWaiting => "settings-letter-requests-waiting",
        Letter::GroupApproved => "settings-letter-group-approved",
        Letter::GroupRefused => "settings-letter-group-refused",
        Letter::GroupRequestsOld => "settings-letter-group-requests-old",
        Letter::MembershipEnds => "settings-letter-membership-ends",
        Letter::MembershipsEnd => "settings-letter-memberships-end",
        Letter::Invitation => "settings-letter-invitation",
        Letter::InvitationClaimed => "settings-letter-invitation-claimed",
        Letter::InvitationAllowed => "settings-letter-invitation-allowed",
        Letter::RulesToSign => "settings-letter-rules-to-sign",
        Letter::RulesSignatureEnds => "settings-letter-rules-signature-ends",
        Letter::AccountEnds => "settings-letter-account-ends",
        Letter::AccountInGrace => "settings-letter-account-in-grace",
        Letter::AccountUnused => "settings-letter-account-unused",
        Letter::AccountEnded => "settings-letter-account-ended",
        Letter::AccountRemoved => "settings-letter-account-removed",
        Letter::ClientUnused => "settings-letter-client-unused",
        Letter::ClientEnded => "settings-letter-client-ended",
        Letter::ReceiverOff => "settings-letter-receiver-off",
        Letter::EndsWaiting => "settings-letter-ends-waiting",
    })
}
