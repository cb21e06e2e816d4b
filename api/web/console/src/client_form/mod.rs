//! The questions about an application, alike for those who look after all of them and for those who register one for themselves.
//!
//! What an application is decides the rest: the defaults are those of `woadctl client create --template`.

mod addresses;
mod credentials;
mod faults;
mod questions;

pub(crate) use addresses::addresses;
pub(crate) use credentials::Credentials;
pub(crate) use faults::{FORM, faults};
pub(crate) use questions::{ADDRESSES, CONTACTS, HOME, NAME, Questions, SCOPE, fields, lines};
