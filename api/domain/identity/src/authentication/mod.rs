//! Authentication: credentials, sign-in, browser sessions and logout.

pub mod backchannel;
pub mod continuation;
pub mod csrf;
pub mod factor;
pub mod link;
pub mod logout;
pub mod password;
pub mod pending;
pub mod session;
pub mod signin;
