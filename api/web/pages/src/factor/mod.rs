//! Second factors: the sign-in steps that verify or add one, passwordless sign-in with a passkey, and the list on the
//! account page.

mod email_link;
mod manage;
mod passkey_form;
mod passkey_login;
mod passkey_offer;
mod pending_sign_in;
mod recovery_codes;
mod register_passkey_or_totp;
mod step_up;
mod trusted_devices;
mod verify;

pub(crate) use email_link::{open as open_email_link, send as send_email_link};
pub(crate) use manage::{FactorsView, remove};
pub(crate) use passkey_form::{is_available as is_passkey_available, sign_in_options};
pub(crate) use passkey_login::{show as show_passkey, submit as sign_in_with_passkey};
pub(crate) use passkey_offer::{begin as offer_passkey, find_target as find_passkey_offer};
pub(crate) use recovery_codes::{download_recovery_codes, renew_recovery_codes};
pub(crate) use register_passkey_or_totp::{show as show_new, submit as add};
pub(crate) use step_up::{begin_enrolment, fall_back_to_enrolment, page_url as step_up_url, step_up};
pub(crate) use trusted_devices::{remove as remove_device, show as show_devices};
pub(crate) use verify::{show, submit};
