//! The reasons why a sheet, or one of its rows, cannot be read. None of them quotes a user's cell, because it may hold
//! a password.

/// The reason why a row cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RowError {
    /// The cell with this number, from 1, has an unmatched quotation mark.
    #[error(
        "has a stray quotation mark in cell {0}; put the whole cell in quotation marks, and double any that are part \
         of the value"
    )]
    StrayQuote(usize),
    /// Characters were lost because the text is in another encoding.
    #[error("is not UTF-8; save the file as UTF-8")]
    NotUtf8,
    /// The row has more cells than the header, which has this many.
    #[error("has more cells than the {0} columns of the header")]
    TooManyCells(usize),
    /// The `active` cell is neither true nor false.
    #[error("the active column must be true or false")]
    InvalidActive,
    /// The row has no user name.
    #[error("the user_name column is empty")]
    MissingUserName,
}

/// The reason why a whole sheet cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SheetError {
    /// The file is an XLSX or ODS workbook.
    #[error("is a workbook; use woadctl import file, or save its sheet of users as CSV (UTF-8)")]
    Workbook,
    /// Characters of the header were lost because the text is in another encoding.
    #[error("{}", RowError::NotUtf8)]
    NotUtf8,
    /// The first line is not CSV.
    #[error("its first line {0}")]
    InvalidFirstLine(RowError),
    /// No row names a known column.
    #[error("does not begin with the names of its columns; the supported columns are {supported}")]
    MissingHeader {
        /// The names of the supported columns.
        supported: String,
    },
    /// A column cannot be imported.
    #[error("has the unknown column {heading:?}; the supported columns are {supported}")]
    UnknownColumn {
        /// The column's heading.
        heading: String,
        /// The names of the supported columns.
        supported: String,
    },
    /// The column with this heading fills the same field as an earlier one.
    #[error("has two columns for the same field; the second is {0:?}")]
    DuplicateColumn(String),
    /// There is no column for the user name.
    #[error("has no column user_name, which is required")]
    MissingUserNameColumn,
}
