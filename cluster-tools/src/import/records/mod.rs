//! Users and groups as JSON lines: one record per line, with its `kind` first.
//!
//! A record has the fields that the admin API accepts, and refers to objects by ID or name: a `group` by its full name,
//! a `user`, and a `membership` or `manager` by the names of the user and the group. Passwords are never exported, but
//! are imported if present.

mod importer;
mod membership;
mod progress;
mod record_line;
pub(crate) mod sheet;
mod source_users;
mod totals;

use crate::strict_json;

pub(crate) use importer::{DEFAULT_CONCURRENCY, RecordImporter};
pub(crate) use progress::Progress;
pub(crate) use record_line::{RecordKind, RecordLine, read_json_lines};
pub(crate) use source_users::detach_from_sources;
pub(crate) use totals::ImportTotals;
