//! The client form, shared by client administrators and by users who register their own client.
//!
//! The client's kind determines the other settings. The defaults are those of `woadctl client create --template`.

mod addresses;
mod credentials;
mod faults;
mod questions;

pub(crate) use addresses::addresses;
pub(crate) use credentials::Credentials;
pub(crate) use faults::{FORM, faults};
pub(crate) use questions::{ADDRESSES, CONTACTS, HOME, NAME, Questions, SCOPE, fields, lines};
