//! Authentication: credentials, sign-in, browser sessions and logout.

pub mod backchannel_logout;
pub mod continuation;
pub mod csrf;
pub mod factor;
pub mod logout;
pub mod one_time_link;
pub mod password;
pub mod required_action;
pub mod session;
pub mod signin;
