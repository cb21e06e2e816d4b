//! The tables of a dump. Cells are found by the names of their columns, in small letters.

use std::collections::{BTreeMap, HashMap};

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

/// The cells of a row; `None`: NULL.
pub(crate) type Cells = Box<[Option<Box<str>>]>;

/// A table.
#[derive(Default)]
pub(crate) struct Table {
    pub(super) name: String,
    /// Each with whether it is a `TIMESTAMP`; `None`: the dump does not say.
    pub(super) columns: Vec<(String, Option<bool>)>,
    /// Those that were kept.
    pub(super) rows: Vec<Cells>,
    /// How many there were.
    pub(crate) count: usize,
}

impl Table {
    /// The place of a column.
    pub(crate) fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|(known, _)| known == name)
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }
}

/// A database.
pub(crate) struct Dump {
    pub(crate) tables: BTreeMap<String, Table>,
    /// That of `DATETIME` columns: the server's own.
    pub(super) zone: TimeZone,
    /// That of `TIMESTAMP` columns: UTC, unless the dump was made with `--skip-tz-utc`.
    pub(super) timestamp_zone: TimeZone,
    /// Whether a table's times are of type `TIMESTAMP`, where the dump has no `CREATE TABLE`.
    pub(super) has_timestamps: fn(&str) -> bool,
}

/// A row.
#[derive(Clone, Copy)]
pub(crate) struct Row<'a> {
    dump: &'a Dump,
    table: &'a Table,
    cells: &'a Cells,
}

/// Rows by the value in one of their columns.
pub(crate) struct Index<'a>(HashMap<&'a str, Vec<Row<'a>>>);

impl Dump {
    /// None, if there is no such table.
    pub(crate) fn rows(&self, table: &str) -> impl Iterator<Item = Row<'_>> + use<'_> {
        self.tables
            .get(table)
            .into_iter()
            .flat_map(|table| table.rows.iter().map(|cells| Row { dump: self, table, cells }))
    }

    pub(crate) fn by(&self, table: &str, column: &str) -> Index<'_> {
        let mut index: HashMap<_, Vec<_>> = HashMap::new();
        self.rows(table).for_each(|row| index.entry(row.text(column)).or_default().push(row));
        // NULL refers to nothing.
        index.remove("");
        Index(index)
    }

    pub(crate) fn count(&self, table: &str) -> usize {
        self.tables.get(table).map_or(0, |table| table.count)
    }
}

impl<'a> Index<'a> {
    pub(crate) fn all(&self, value: &str) -> &[Row<'a>] {
        self.0.get(value).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn one(&self, value: &str) -> Option<Row<'a>> {
        self.all(value).first().copied()
    }

    /// One column of the rows with this value.
    pub(crate) fn texts(&self, value: &str, column: &str) -> Vec<&'a str> {
        self.all(value).iter().map(|row| row.text(column)).filter(|text| !text.is_empty()).collect()
    }
}

impl<'a> Row<'a> {
    /// Empty for NULL, and where the table has no such column.
    pub(crate) fn text(self, column: &str) -> &'a str {
        self.table.column(column).and_then(|place| self.cells.get(place)?.as_deref()).unwrap_or_default()
    }

    /// A `tinyint` or a `bit`; `None`: NULL.
    pub(crate) fn flag(self, column: &str) -> Option<bool> {
        Some(self.text(column)).filter(|text| !text.is_empty()).map(|text| !["0", "\0", "false"].contains(&text))
    }

    pub(crate) fn is(self, column: &str) -> bool {
        self.flag(column) == Some(true)
    }

    pub(crate) fn number(self, column: &str) -> Option<u64> {
        self.text(column).parse().ok()
    }

    /// In ms since 1970; zero: NULL. What is before 1970, or no time at all, is 1: as an end it has passed.
    pub(crate) fn time(self, column: &str) -> u64 {
        let text = self.text(column);
        if text.is_empty() || text.starts_with("0000-00-00") {
            return 0;
        }
        let declared = self.table.column(column).and_then(|place| self.table.columns.get(place)?.1);
        let is_timestamp = declared.unwrap_or_else(|| (self.dump.has_timestamps)(&self.table.name));
        let zone = if is_timestamp { &self.dump.timestamp_zone } else { &self.dump.zone };
        let civil = text.parse::<DateTime>().or_else(|_| text.parse::<Date>().map(DateTime::from));
        let at = civil.and_then(|civil| zone.to_timestamp(civil));
        at.ok().and_then(|at| u64::try_from(at.as_millisecond()).ok()).unwrap_or(1).max(1)
    }

    /// For the report: the table, and the row's id in this column.
    pub(crate) fn place(self, id: &str) -> String {
        format!("{} {}", self.table.name, self.text(id)).trim_end().to_owned()
    }
}
