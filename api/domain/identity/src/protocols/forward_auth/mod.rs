//! Forward authentication: a reverse proxy asks whether to pass each request on to an application (ADR 0070).
//!
//! A browser is sent to the [`authorization_url`]. The code returns to the application's origin, where [`redeem_code`]
//! exchanges it for a cookie. For each later request, [`check()`] decides whether that cookie's user still has access.

mod check;
mod cookie;
mod denial_message;
mod error;
mod headers;
mod sign_in;

pub use check::{AdmittedRequest, check, check_cached, find_cookie_user, preview_denial};
pub use cookie::ProtectedOrigin;
pub use denial_message::{decrypt_denial_message, encrypt_denial_message};
pub use error::ForwardAuthDenial;
pub use headers::{IDENTITY_HEADERS, is_identity_header_alias};
pub use sign_in::{CompletedSignIn, authorization_url, find_code_parties, redeem_code};
