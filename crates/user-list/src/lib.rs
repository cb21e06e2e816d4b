//! Reads lists of users as spreadsheet programs save them, for `woadctl import` and the console.

mod column;
mod csv_reader;
pub mod date;
pub mod encoding;
mod error;
mod header;
mod heading;
pub mod sheet;
mod status;
mod user_row;

pub use column::ColumnMapping;
pub use error::{RowError, SheetError};
