//! The steps that can be taken for one person alone.

use woad_http::Form;

macro_rules! steps {
    ($($(#[$about:meta])* $step:ident $name:literal,)+) => {
        /// See the module's documentation.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(super) enum Step {
            $($(#[$about])* $step,)+
        }

        impl Step {
            /// The one that a form names.
            pub(super) fn of(form: &Form) -> Option<Self> {
                match form.get("act")? {
                    $($name => Some(Self::$step),)+
                    _ => None,
                }
            }

            /// As [`of`](Self::of) reads it.
            pub(super) const fn name(self) -> &'static str {
                match self {
                    $(Self::$step => $name,)+
                }
            }
        }
    };
}

steps! {
    /// Mails them a link to a new password.
    MailLink "mail-link",
    /// Shows such a link, to be passed on.
    ShowLink "show-link",
    /// Removes all their second factors.
    ResetFactors "reset-factors",
    /// Signs them out everywhere.
    EndAccess "end-access",
    /// Takes an application's access to their data back.
    Withdraw "withdraw",
    AddCertificate "add-certificate",
    RemoveCertificate "remove-certificate",
    AddKey "add-key",
    RemoveKey "remove-key",
    AddLogin "add-login",
    RemoveLogin "remove-login",
    GiveRole "give-role",
    WithdrawRole "withdraw-role",
    /// They have to sign the rules of use once more.
    AskAgain "ask-again",
    /// They have signed them elsewhere.
    SignFor "sign-for",
    SetAttribute "set-attribute",
    RemoveAttribute "remove-attribute",
    SetLabel "set-label",
    RemoveLabel "remove-label",
    Delete "delete",
    Erase "erase",
}
