//! Signing in at an external identity provider: the redirect to it, the callback, and the page for users who have no
//! account here yet.

pub(crate) mod callback;
pub(crate) mod failure;
pub(crate) mod start;
mod welcome;

pub(crate) use callback::{callback_get, callback_post, indigo_callback};
pub(super) use failure::failure_message;
pub(super) use start::redirect_to_hinted;
pub(crate) use start::{ProviderButton, list_buttons, start_sign_in};
pub(crate) use welcome::{read_unlinked_identity, show_welcome};
