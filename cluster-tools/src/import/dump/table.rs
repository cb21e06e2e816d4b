//! The tables of a dump. Cells are looked up by lowercase column name.

use std::collections::{BTreeMap, HashMap};

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

/// The cells of a row. `None` is SQL NULL.
pub(crate) type RowCells = Box<[Option<Box<str>>]>;

/// A column of a table.
#[derive(Default)]
pub(super) struct DumpColumn {
    pub(super) name: String,
    /// Whether it is a `TIMESTAMP`, or `None` if the dump does not declare its type.
    pub(super) is_timestamp: Option<bool>,
    /// Its default value, if that is a constant other than NULL.
    pub(super) default: Option<Box<str>>,
}

/// A table of a dump.
#[derive(Default)]
pub(crate) struct DumpTable {
    pub(super) name: String,
    pub(super) columns: Vec<DumpColumn>,
    /// The rows that passed the filter.
    pub(super) rows: Vec<RowCells>,
    /// The number of rows in the dump, before filtering.
    pub(crate) total_rows: usize,
}

impl DumpTable {
    /// Returns the index of a column.
    pub(crate) fn column_index(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }
}

/// The tables of one database in a dump.
pub(crate) struct DatabaseDump {
    pub(crate) tables: BTreeMap<String, DumpTable>,
    /// The time zone of `DATETIME` columns, which is the old server's.
    pub(super) zone: TimeZone,
    /// The time zone of `TIMESTAMP` columns: UTC, unless the dump was created with `--skip-tz-utc`.
    pub(super) timestamp_zone: TimeZone,
    /// Decides whether a table's times are of type `TIMESTAMP`, for dumps without `CREATE TABLE`.
    pub(super) has_timestamps: fn(&str) -> bool,
}

/// A reference to a row of a dump.
#[derive(Clone, Copy)]
pub(crate) struct DumpRow<'a> {
    dump: &'a DatabaseDump,
    table: &'a DumpTable,
    cells: &'a RowCells,
}

/// Rows indexed by the value of one column.
pub(crate) struct RowIndex<'a>(HashMap<&'a str, Vec<DumpRow<'a>>>);

impl DatabaseDump {
    /// Returns the rows of a table, or no rows if the table does not exist.
    pub(crate) fn rows(&self, table: &str) -> impl Iterator<Item = DumpRow<'_>> + use<'_> {
        self.tables
            .get(table)
            .into_iter()
            .flat_map(|table| table.rows.iter().map(|cells| DumpRow { dump: self, table, cells }))
    }

    pub(crate) fn index_by(&self, table: &str, column: &str) -> RowIndex<'_> {
        let mut index: HashMap<_, Vec<_>> = HashMap::new();
        self.rows(table).for_each(|row| index.entry(row.text(column)).or_default().push(row));
        // NULL refers to nothing.
        index.remove("");
        RowIndex(index)
    }

    pub(crate) fn count_rows(&self, table: &str) -> usize {
        self.tables.get(table).map_or(0, |table| table.total_rows)
    }
}

impl<'a> RowIndex<'a> {
    pub(crate) fn find_all(&self, value: &str) -> &[DumpRow<'a>] {
        self.0.get(value).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn find_first(&self, value: &str) -> Option<DumpRow<'a>> {
        self.find_all(value).first().copied()
    }

    /// Returns the non-empty values of one column in the rows with this index value.
    pub(crate) fn column_values(&self, value: &str, column: &str) -> Vec<&'a str> {
        self.find_all(value).iter().map(|row| row.text(column)).filter(|text| !text.is_empty()).collect()
    }
}

impl<'a> DumpRow<'a> {
    /// Returns a cell's text. It is empty for NULL, and if the table has no such column.
    pub(crate) fn text(self, column: &str) -> &'a str {
        self.table.column_index(column).and_then(|index| self.cells.get(index)?.as_deref()).unwrap_or_default()
    }

    /// Reads a `tinyint` or a `bit` as a boolean. Returns `None` for NULL.
    pub(crate) fn flag(self, column: &str) -> Option<bool> {
        Some(self.text(column)).filter(|text| !text.is_empty()).map(|text| !["0", "\0", "false"].contains(&text))
    }

    pub(crate) fn has_column(self, column: &str) -> bool {
        self.table.column_index(column).is_some()
    }

    pub(crate) fn is_true(self, column: &str) -> bool {
        self.flag(column) == Some(true)
    }

    pub(crate) fn number(self, column: &str) -> Option<u64> {
        self.text(column).parse().ok()
    }

    /// Returns a time in ms since 1970, or zero for NULL. Times before 1970 and invalid times become 1, so that as an
    /// expiry they have passed.
    pub(crate) fn timestamp_ms(self, column: &str) -> u64 {
        let text = self.text(column);
        if text.is_empty() || text.starts_with("0000-00-00") {
            return 0;
        }
        let declared = self.table.column_index(column).and_then(|index| self.table.columns.get(index)?.is_timestamp);
        let is_timestamp = declared.unwrap_or_else(|| (self.dump.has_timestamps)(&self.table.name));
        let zone = if is_timestamp { &self.dump.timestamp_zone } else { &self.dump.zone };
        let civil = text.parse::<DateTime>().or_else(|_| text.parse::<Date>().map(DateTime::from));
        let timestamp = civil.and_then(|civil| zone.to_timestamp(civil));
        timestamp.ok().and_then(|timestamp| u64::try_from(timestamp.as_millisecond()).ok()).unwrap_or(1).max(1)
    }

    /// Formats the row's location for the report: the table name, and the row's ID from this column.
    pub(crate) fn location(self, id_column: &str) -> String {
        format!("{} {}", self.table.name, self.text(id_column)).trim_end().to_owned()
    }
}
