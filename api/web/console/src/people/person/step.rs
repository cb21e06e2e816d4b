//! The actions that apply only to a single user.

use woad_http::Form;

macro_rules! steps {
    ($($(#[$about:meta])* $step:ident $name:literal,)+) => {
        /// An action on a single user.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(super) enum Step {
            $($(#[$about])* $step,)+
        }

        impl Step {
            /// Parses the action from a form.
            pub(super) fn of(form: &Form) -> Option<Self> {
                match form.get("act")? {
                    $($name => Some(Self::$step),)+
                    _ => None,
                }
            }

            /// Returns the name that [`of`](Self::of) parses.
            pub(super) const fn name(self) -> &'static str {
                match self {
                    $(Self::$step => $name,)+
                }
            }
        }
    };
}

steps! {
    /// Emails the user a link to set a new password.
    MailLink "mail-link",
    /// Shows such a link, for the administrator to pass on.
    ShowLink "show-link",
    /// Removes all of the user's second factors.
    ResetFactors "reset-factors",
    /// Signs the user out everywhere.
    EndAccess "end-access",
    /// Revokes a client's access to the user's data.
    Withdraw "withdraw",
    AddCertificate "add-certificate",
    RemoveCertificate "remove-certificate",
    AddKey "add-key",
    RemoveKey "remove-key",
    AddLogin "add-login",
    RemoveLogin "remove-login",
    GiveRole "give-role",
    WithdrawRole "withdraw-role",
    /// Requires the user to sign the AUP again.
    AskAgain "ask-again",
    /// Records that the user has signed the AUP elsewhere.
    SignFor "sign-for",
    SetAttribute "set-attribute",
    RemoveAttribute "remove-attribute",
    SetLabel "set-label",
    RemoveLabel "remove-label",
    Delete "delete",
    Erase "erase",
}
