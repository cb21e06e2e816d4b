//! Authentication: credentials, sign-in, browser sessions and logout.

pub mod backchannel_logout;
pub mod continuation;
pub mod csrf;
pub mod factor;
pub mod hook;
pub mod logout;
pub mod password;
pub mod password_reset_link;
pub mod required_action;
pub mod session;
pub mod sign_in_rule;
pub mod signin;
pub mod trusted_device;
