//! The tables and columns that an importer knows. Everything else in a dump is reported, because it may restrict an
//! account or a client.

use super::table::{DatabaseDump, DumpColumn, DumpTable};
use crate::import::{ImportPlan, RowVerdict};
use crate::units::pluralise;

/// The known tables and columns of a source product. Names are in lower case and separated by spaces.
pub(crate) struct SchemaInventory {
    /// The imported tables, each as `table: columns`, separated by semicolons. It lists the columns that are imported,
    /// and those that only the old server needs.
    pub(crate) imported: &'static str,
    /// The columns of imported tables whose values are lost, as `table.column`, with the verdict and the reason.
    pub(crate) ignored_columns: &'static [(RowVerdict, &'static str, &'static str)],
    /// The tables that are not imported, with the verdict and the reason.
    pub(crate) skipped_tables: &'static [(RowVerdict, &'static str, &'static str)],
}

fn is_listed(names: &str, name: &str) -> bool {
    names.split_whitespace().any(|listed| listed == name)
}

/// Returns a value in the form in which it is compared with its default. A `bit` is dumped as a byte.
fn normalise_value(value: Option<&str>) -> &str {
    match value.unwrap_or_default() {
        "\0" => "0",
        "\u{1}" => "1",
        other => other,
    }
}

impl SchemaInventory {
    fn find_columns(&self, table: &str) -> Option<&'static str> {
        let mut tables = self.imported.split(';').filter_map(|entry| entry.split_once(':'));
        tables.find(|(name, _)| name.trim() == table).map(|(_, columns)| columns)
    }

    pub(super) fn is_imported(&self, table: &str) -> bool {
        self.find_columns(table).is_some()
    }

    fn report_column(&self, plan: &mut ImportPlan, table: &DumpTable, index: usize, column: &DumpColumn) {
        let name = format!("{}.{}", table.name, column.name);
        let ignored = self.ignored_columns.iter().find(|(_, _, names)| is_listed(names, &name));
        // A known flag that is off has no effect, but an unknown one may be the one that enables an account.
        let neutral = if ignored.is_some() { ["", "0"] } else { ["", normalise_value(column.default.as_deref())] };
        let values = table.rows.iter().map(|cells| normalise_value(cells.get(index).and_then(Option::as_deref)));
        let rows = values.filter(|value| !neutral.contains(value)).count();
        let (verdict, reason) =
            ignored.map_or((RowVerdict::NotCarried, "unknown column"), |(verdict, reason, _)| (*verdict, *reason));
        if rows != 0 {
            plan.report_row(verdict, (&name, &pluralise(rows, "row")), reason);
        }
    }

    /// Reports the tables with rows, and the columns with other values than their default, that are not imported.
    pub(crate) fn report_omissions(&self, plan: &mut ImportPlan, dump: &DatabaseDump) {
        for (name, table) in dump.tables.iter().filter(|(_, table)| table.total_rows != 0) {
            if let Some(known) = self.find_columns(name) {
                for (index, column) in
                    table.columns.iter().enumerate().filter(|(_, column)| !is_listed(known, &column.name))
                {
                    self.report_column(plan, table, index, column);
                }
                continue;
            }
            let skipped = self.skipped_tables.iter().find(|(_, _, names)| is_listed(names, name));
            let (verdict, reason) =
                skipped.map_or((RowVerdict::NotCarried, "unknown table"), |(verdict, reason, _)| (*verdict, *reason));
            plan.report_row(verdict, (name, &pluralise(table.total_rows, "row")), reason);
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;
    use proptest::prelude::*;

    use super::super::{SourceSchema, parse};
    use super::*;
    use crate::import::{ImportReport, indigo, voms};

    fn report(schema: &SourceSchema, sql: &str) -> String {
        let schema = SourceSchema {
            required_tables: &[("marker", &[])],
            should_keep_row: |_, _| true,
            inventory: SchemaInventory { ..schema.inventory },
            ..*schema
        };
        let dump =
            parse(format!("CREATE TABLE marker (a int);{sql}").as_bytes(), &schema, None, TimeZone::UTC).unwrap();
        let mut plan = ImportPlan::default();
        schema.inventory.report_omissions(&mut plan, &dump);
        let dry_run = false;
        ImportReport::render(&plan.report.sort_and_serialize(dry_run))
            .lines()
            .filter(|line| line.contains(": "))
            .collect()
    }

    #[test]
    fn column_is_reported_only_if_it_differs_from_its_default() {
        for (definition, value, is_reported) in [
            ("tinyint(1) NOT NULL DEFAULT '1'", "1", false),
            ("tinyint(1) NOT NULL DEFAULT 1", "0", true),
            ("bit(1) DEFAULT b'0'", "_binary '\\0'", false),
            ("tinyint DEFAULT NULL", "0", true),
            ("text DEFAULT (concat('a', 'b'))", "'ab'", true),
            ("timestamp NULL DEFAULT current_timestamp()", "NULL", false),
        ] {
            let sql = format!("CREATE TABLE usr (new {definition}, userid int); INSERT INTO usr VALUES ({value}, 1);");
            assert_eq!(report(&voms::SCHEMA, &sql).contains("usr.new"), is_reported, "{definition}");
        }
    }

    proptest! {
        #[test]
        fn unknown_column_or_table_is_reported(
            is_indigo: bool,
            table: prop::sample::Index,
            name in "new_[a-z0-9_]{1,12}",
            value in "[a-z0-9 ]{1,8}",
        ) {
            let schema = if is_indigo { &indigo::SCHEMA } else { &voms::SCHEMA };
            let tables: Vec<_> = schema.inventory.imported.split(';').filter_map(|entry| entry.split_once(':')).collect();
            let table = table.get(&tables).0.trim();
            let insert_into = |table: &str| report(schema, &format!("INSERT INTO `{table}` (`{name}`) VALUES ('{value}');"));
            prop_assert_eq!(insert_into(table), format!("not imported: {table}.{name}, 1 row: unknown column"));
            prop_assert_eq!(insert_into(&name), format!("not imported: {name}, 1 row: unknown table"));
        }
    }
}
