//! The actions that apply only to a single user.

use woad_http::Form;
use woad_ui::form_fields::ACTION_FIELD;

macro_rules! user_actions {
    ($($(#[$attribute:meta])* $variant:ident $name:literal,)+) => {
        /// An action on a single user.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(super) enum UserAction {
            $($(#[$attribute])* $variant,)+
        }

        impl UserAction {
            /// Parses the action from a form.
            pub(super) fn from_form(form: &Form) -> Option<Self> {
                match form.get(ACTION_FIELD)? {
                    $($name => Some(Self::$variant),)+
                    _ => None,
                }
            }

            /// Returns the name that [`from_form`](Self::from_form) parses.
            pub(super) const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)+
                }
            }
        }
    };
}

user_actions! {
    /// Emails the user a link to set a new password.
    EmailLink "mail-link",
    /// Shows such a link, for the administrator to pass on.
    ShowLink "show-link",
    /// Removes all of the user's second factors.
    ResetFactors "reset-factors",
    RemoveTrustedDevice "remove-device",
    /// Signs the user out everywhere.
    SignOutEverywhere "end-access",
    /// Revokes a client's access to the user's data.
    RevokeConsent "withdraw",
    AddCertificate "add-certificate",
    RemoveCertificate "remove-certificate",
    AddKey "add-key",
    RemoveKey "remove-key",
    LinkAccount "add-login",
    UnlinkAccount "remove-login",
    GrantRole "give-role",
    RevokeRole "withdraw-role",
    /// Requires the user to sign the AUP again.
    RequireAupSignature "ask-again",
    /// Records that the user has signed the AUP elsewhere.
    RecordAupSignature "sign-for",
    SetAttribute "set-attribute",
    RemoveAttribute "remove-attribute",
    SetLabel "set-label",
    RemoveLabel "remove-label",
    Delete "delete",
    Erase "erase",
}

impl UserAction {
    /// Returns whether the action deletes or revokes something.
    pub(super) const fn is_destructive(self) -> bool {
        matches!(
            self,
            Self::ResetFactors
                | Self::RemoveTrustedDevice
                | Self::SignOutEverywhere
                | Self::RevokeConsent
                | Self::RemoveCertificate
                | Self::RemoveKey
                | Self::UnlinkAccount
                | Self::RevokeRole
                | Self::Delete
                | Self::Erase
        )
    }
}
