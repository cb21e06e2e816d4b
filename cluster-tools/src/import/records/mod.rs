//! Users and groups as JSON lines: one record per line, with its `kind` first.
//!
//! A record has the fields that the admin API accepts, and refers to objects by ID or name: a `group` by its full name,
//! a `user`, and a `membership` or `manager` by the names of the user and the group. Passwords are never exported, but
//! are imported if present.

mod import;
mod line;
mod pair;
mod progress;
mod rows;
pub(crate) mod sheet;
mod tally;

use crate::strict;

pub(crate) use import::{AT_ONCE, Import};
pub(crate) use line::{Kind, Line, read};
pub(crate) use progress::Progress;
pub(crate) use tally::Tally;
