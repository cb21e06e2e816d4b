//! The reasons why a sheet, or one of its rows, cannot be read. None of them quotes a user's cell, because it may hold
//! a password.

/// The maximum number of columns. `Get-ADUser -Properties *` writes a few hundred.
pub(crate) const MAX_COLUMNS: usize = 1024;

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
    #[error("has more cells than the header, which has {0}")]
    TooManyCells(usize),
    /// The cell with this number, from 1, is in a status column, and is empty or has an unknown value.
    #[error("has no valid status in cell {0}; expected a value such as true, false, active or suspended")]
    InvalidStatus(usize),
    /// The row's password is a hash.
    #[error("has a hashed password, which cannot be imported from a sheet; clear the password and its hash function")]
    HashedPassword,
    /// The row has no user name.
    #[error("has no user name")]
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
    #[error(
        "does not begin with the names of its columns; the supported columns are {supported}, and --column maps others"
    )]
    MissingHeader {
        /// The names of the supported columns.
        supported: String,
    },
    /// The column with this heading is unknown, but seems to state which accounts are closed.
    #[error(
        "has the unknown column {0:?}, which may state which accounts are closed; pass --column \"{0}=FIELD\", where \
         FIELD is active, suspended, end_time or skip"
    )]
    UnknownStatusColumn(String),
    /// A mapping names a column that the sheet does not have.
    #[error("has no column {0:?}, which --column names")]
    MappedColumnNotFound(String),
    /// The header is too wide.
    #[error("has more than {MAX_COLUMNS} columns")]
    TooManyColumns,
    /// The line with this number is too long.
    #[error("line {0} is longer than 1 MiB")]
    LineTooLong(usize),
    /// The column with this heading fills the same field as an earlier one.
    #[error("has two columns for the same field; the second is {0:?}: rename it, or skip it with --column")]
    DuplicateColumn(String),
    /// There is no column for the user name, and none for the email address that would replace it.
    #[error("has no column user_name or email; choose one with --column HEADING=user_name")]
    MissingUserNameColumn,
}
