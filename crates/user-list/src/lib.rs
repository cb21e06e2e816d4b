//! Reads lists of users as spreadsheet programs save them, for `woadctl import` and the console.

mod csv_reader;
pub mod date;
pub mod encoding;
mod error;
pub mod sheet;

pub use error::{RowError, SheetError};
