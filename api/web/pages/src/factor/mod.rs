//! Second factors: the sign-in steps that verify or add one, passwordless sign-in with a passkey, and the list on the
//! account page.

mod add;
mod mail;
mod own;
mod passkey;
mod passkey_form;
mod recovery_codes;
mod show;
mod step_up;
mod waiting;

pub(crate) use add::{show as show_new, submit as add};
pub(crate) use mail::{open as open_mail, send as send_mail};
pub(crate) use own::{OwnFactors, remove, renew_recovery_codes};
pub(crate) use passkey::{offered as passkey_offered, show as show_passkey, submit as sign_in_with_passkey};
pub(crate) use show::{show, submit};
pub(crate) use step_up::{address as step_up_address, begin as step_up, begin_adding};
