//! Signing in at an external identity provider: the redirect to it, the callback, and the page for users who have no
//! account here yet.

pub(crate) mod callback;
pub(crate) mod failure;
mod first_login;
mod logout;
pub(crate) mod rejection;
pub(crate) mod start;

pub(crate) use callback::{callback_get, callback_post, indigo_callback};
pub(super) use failure::failure_message;
pub(crate) use first_login::{read_unlinked_identity, show_welcome};
pub(crate) use logout::{logout_callback, redirect_to_logout};
pub(super) use start::redirect_to_hinted;
pub(crate) use start::{ProviderButton, list_buttons, start_sign_in};
