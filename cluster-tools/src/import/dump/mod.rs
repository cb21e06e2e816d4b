//! Reads a MySQL or MariaDB database from the output of `mysqldump` or `mariadb-dump`, whichever options were used.
//!
//! A damaged dump is rejected as a whole, because a lost row may be the one that disables an account.

mod inventory;
mod statement;
mod table;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::iter::Peekable;
use std::path::PathBuf;

use clap::Args;
use encoding_rs::WINDOWS_1252;
use flate2::bufread::MultiGzDecoder;
use jiff::tz::TimeZone;

use crate::error::CliError;
use crate::output::print_note;
pub(super) use inventory::SchemaInventory;
use statement::{SqlToken, SqlTokenizer, StatementReader};
use table::DumpColumn;
pub(super) use table::{DatabaseDump, DumpRow, DumpTable, RowCells, RowIndex};

/// The leading bytes of unsupported formats, each with the program or option that produces it.
const UNSUPPORTED_FORMATS: [(&[u8], &str); 5] = [
    (b"\xfd7zXZ", "xz"),
    (b"BZh", "bzip2"),
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"PK\x03\x04", "zip"),
    (b"<?xml", "--xml"),
];

/// The maximum memory for the rows of the imported tables.
const MAX_ROW_BYTES: u64 = 4 << 30;

#[derive(Args)]
pub(crate) struct DumpArgs {
    /// Database dump, plain or gzip-compressed; - for standard input.
    #[arg(long, value_name = "FILE")]
    dump: PathBuf,
    /// Database to read, if the dump has several of this kind.
    #[arg(long, value_name = "NAME")]
    database: Option<String>,
    /// Time zone of the old server, such as Europe/Rome or UTC. Default: this machine's time zone.
    #[arg(long, value_name = "ZONE", value_parser = parse_time_zone)]
    zone: Option<TimeZone>,
}

fn parse_time_zone(name: &str) -> Result<TimeZone, String> {
    TimeZone::get(name).map_err(|_| "unknown time zone; expected a name such as Europe/Rome or UTC".to_owned())
}

/// A description of a source product's database.
pub(super) struct SourceSchema {
    /// The product's name, for messages.
    pub(super) product: &'static str,
    pub(super) inventory: SchemaInventory,
    /// The tables that every dump must have, each with its required columns. The first table identifies the database.
    pub(super) required_tables: &'static [(&'static str, &'static [&'static str])],
    /// Decides whether to keep a row of an imported table. May also modify its cells.
    pub(super) should_keep_row: fn(&DumpTable, &mut RowCells) -> bool,
    /// The value for [`DatabaseDump::has_timestamps`].
    pub(super) has_timestamps: fn(&str) -> bool,
}

/// The state of parsing a dump.
struct DumpParser<'a> {
    schema: &'a SourceSchema,
    /// The tables, by database name and table name.
    tables: BTreeMap<(String, String), DumpTable>,
    database: String,
    is_latin1: bool,
    /// Whether the dump sets up its session, which `--compact` omits, and whether that includes the time zone.
    has_preamble: bool,
    sets_time_zone: bool,
    /// The remaining memory for rows, in bytes.
    row_budget: u64,
}

type TokenStream<'a> = Peekable<SqlTokenizer<'a>>;

fn consume_punctuation(tokens: &mut TokenStream<'_>, punctuation: u8) -> bool {
    tokens.next_if_eq(&SqlToken::Punctuation(punctuation)).is_some()
}

fn skip_keywords(tokens: &mut TokenStream<'_>, keywords: &[&str]) {
    while tokens.next_if(|word| keywords.iter().any(|keyword| word.is_keyword(keyword))).is_some() {}
}

/// Parses the columns that `CREATE TABLE` declares, starting after its opening parenthesis.
fn parse_columns(tokens: &mut TokenStream<'_>) -> Vec<DumpColumn> {
    let constraint_keywords =
        ["primary", "unique", "key", "index", "constraint", "foreign", "fulltext", "spatial", "check", "period"];
    let mut columns = Vec::new();
    while let Some(first) = tokens.next() {
        let name = first.to_identifier().filter(|_| !constraint_keywords.iter().any(|word| first.is_keyword(word)));
        let is_column = name.is_some();
        let is_timestamp = Some(tokens.peek().is_some_and(|kind| kind.is_keyword("timestamp")));
        columns.extend(name.map(|name| DumpColumn { name, is_timestamp, default: None }));
        let mut depth = 0_usize;
        while let Some(word) = tokens.next() {
            let is_constant = !matches!(tokens.peek(), Some(SqlToken::Punctuation(_)));
            if let Some(column) = columns.last_mut().filter(|_| is_column && is_constant && word.is_keyword("default"))
            {
                column.default = parse_value(tokens, false).flatten();
            }
            match (word, depth) {
                (SqlToken::Punctuation(b','), 0) => break,
                (SqlToken::Punctuation(b')'), 0) => return columns,
                (SqlToken::Punctuation(b'('), _) => depth += 1,
                (SqlToken::Punctuation(b')'), _) => depth -= 1,
                _ => {}
            }
        }
    }
    columns
}

/// Parses one value. Returns `None` if it is malformed. MySQL's latin1 is Windows-1252.
#[expect(clippy::option_option, reason = "the inner None is SQL NULL")]
fn parse_value(tokens: &mut TokenStream<'_>, is_latin1: bool) -> Option<Option<Box<str>>> {
    let decode_hex = |digits: &[u8]| data_encoding::HEXLOWER_PERMISSIVE.decode(digits).ok();
    let first = tokens.next()?;
    let second = tokens.next_if(|word| matches!(word, SqlToken::Text(_)));
    let bytes = match (first, second) {
        (null, None) if null.is_keyword("null") => return Some(None),
        (kind, Some(SqlToken::Text(digits))) if kind.is_keyword("x") => decode_hex(&digits)?,
        // A string may be prefixed with `_binary`, a character set name, or the `b` of a bit literal.
        (SqlToken::Word(_), Some(SqlToken::Text(text))) | (SqlToken::Text(text), None) => text,
        (SqlToken::Word([b'_', ..]), None) => match tokens.next()? {
            SqlToken::Word(word) => decode_hex(word.strip_prefix(b"0x")?)?,
            _ => return None,
        },
        (SqlToken::Word([b'0', b'x', digits @ ..]), None) => decode_hex(digits)?,
        (SqlToken::Word(number), None) if consume_punctuation(tokens, b'.') => {
            [number, b".", tokens.next()?.to_identifier()?.as_bytes()].concat()
        }
        (SqlToken::Word(number), None) => number.to_vec(),
        _ => return None,
    };
    let text = str::from_utf8(&bytes).ok().filter(|_| !is_latin1);
    Some(Some(text.map_or_else(|| WINDOWS_1252.decode_without_bom_handling(&bytes).0.into(), Box::from)))
}

impl DumpParser<'_> {
    fn parse_table_name(&mut self, tokens: &mut TokenStream<'_>) -> Option<&mut DumpTable> {
        let mut database = self.database.clone();
        let mut name = tokens.next()?.to_identifier()?;
        if consume_punctuation(tokens, b'.') {
            database = std::mem::replace(&mut name, tokens.next()?.to_identifier()?);
        }
        Some(self.tables.entry((database, name.clone())).or_insert_with(|| DumpTable { name, ..DumpTable::default() }))
    }

    fn parse_insert(&mut self, tokens: &mut TokenStream<'_>) -> Result<(), String> {
        let schema = self.schema;
        let is_latin1 = self.is_latin1;
        let mut row_budget = self.row_budget;
        skip_keywords(tokens, &["low_priority", "delayed", "high_priority", "ignore", "into"]);
        let table = self.parse_table_name(tokens).ok_or("an INSERT has no table name")?;
        let mut positions: Vec<usize> = (0..table.columns.len()).collect();
        if consume_punctuation(tokens, b'(') {
            positions.clear();
            for name in tokens
                .by_ref()
                .take_while(|word| *word != SqlToken::Punctuation(b')'))
                .filter_map(|word| word.to_identifier())
            {
                positions.push(table.column_index(&name).unwrap_or(table.columns.len()));
                if table.column_index(&name).is_none() {
                    table.columns.push(DumpColumn { name, ..DumpColumn::default() });
                }
            }
        }
        if positions.is_empty() {
            return Err(format!(
                "the column names of {} are missing: create the dump without --no-create-info",
                table.name
            ));
        }
        skip_keywords(tokens, &["values", "value"]);
        let is_imported = schema.inventory.is_imported(&table.name);
        let invalid_row = format!("a row of {} cannot be read", table.name);
        while consume_punctuation(tokens, b'(') {
            let mut cells: RowCells = vec![None; table.columns.len()].into();
            for (nth, position) in positions.iter().enumerate() {
                let cell = cells.get_mut(*position).zip(parse_value(tokens, is_latin1));
                let (cell, value) = cell
                    .filter(|_| consume_punctuation(tokens, if nth + 1 == positions.len() { b')' } else { b',' }))
                    .ok_or(&invalid_row)?;
                *cell = value;
            }
            table.total_rows += 1;
            if is_imported && (schema.should_keep_row)(table, &mut cells) {
                let bytes = size_of_val(&*cells) + cells.iter().flatten().map(|cell| cell.len()).sum::<usize>();
                row_budget = row_budget.checked_sub(bytes as u64).ok_or("the imported tables are larger than 4 GiB")?;
                table.rows.push(cells);
            }
            consume_punctuation(tokens, b',');
        }
        self.row_budget = row_budget;
        tokens.next().map_or(Ok(()), |_| Err(invalid_row))
    }

    fn parse_statement(&mut self, statement: &[u8]) -> Result<(), String> {
        let tokens = &mut SqlTokenizer(statement).peekable();
        match tokens.next().and_then(|first| first.to_identifier()).unwrap_or_default().as_str() {
            "insert" | "replace" => self.parse_insert(tokens)?,
            "create" if tokens.next_if(|word| word.is_keyword("table")).is_some() => {
                skip_keywords(tokens, &["if", "not", "exists"]);
                let table = self.parse_table_name(tokens).ok_or("a CREATE TABLE has no table name")?;
                if consume_punctuation(tokens, b'(') {
                    *table = DumpTable {
                        name: std::mem::take(&mut table.name),
                        columns: parse_columns(tokens),
                        ..DumpTable::default()
                    };
                }
            }
            "use" => self.database = tokens.next().and_then(|name| name.to_identifier()).unwrap_or_default(),
            "set" => match tokens.next().and_then(|variable| variable.to_identifier()).unwrap_or_default().as_str() {
                "names" => self.is_latin1 = tokens.next().is_some_and(|name| name.is_keyword("latin1")),
                "time_zone" => self.sets_time_zone = true,
                "@old_sql_mode" => self.has_preamble = true,
                _ => {}
            },
            _ => {}
        }
        Ok(())
    }

    /// Selects the requested database, checks it against the schema, and returns its tables.
    fn select_database(self, requested: Option<&str>) -> Result<BTreeMap<String, DumpTable>, String> {
        let product = self.schema.product;
        let first = self.schema.required_tables.first().map_or("", |(name, _)| name);
        let candidates: Vec<&str> =
            self.tables.keys().filter(|(_, table)| table == first).map(|(database, _)| database.as_str()).collect();
        let selected = match (candidates.as_slice(), requested.map(str::to_lowercase)) {
            ([], _) => return Err(format!("not a database dump of {product}: it has no table {first}")),
            ([only], None) | ([only @ ""], _) => (*only).to_owned(),
            (_, Some(requested)) if candidates.contains(&requested.as_str()) => requested,
            _ => return Err(format!("contains the databases {}: choose one with --database", candidates.join(", "))),
        };
        let tables: BTreeMap<_, _> = self
            .tables
            .into_iter()
            .filter(|((database, _), _)| *database == selected)
            .map(|((_, name), table)| (name, table))
            .collect();
        for (name, columns) in self.schema.required_tables {
            let table =
                tables.get(*name).ok_or_else(|| format!("the table {name} is missing: dump the whole database"))?;
            if let Some(missing) = columns.iter().find(|column| table.column_index(column).is_none()) {
                return Err(format!("unsupported version of {product}: {name} has no column {missing}"));
            }
        }
        Ok(tables)
    }
}

/// Parses an uncompressed dump.
pub(super) fn parse(
    reader: impl BufRead,
    schema: &SourceSchema,
    database: Option<&str>,
    zone: TimeZone,
) -> Result<DatabaseDump, String> {
    let mut statements = StatementReader::new(reader);
    let tables = BTreeMap::new();
    let current_database = String::new();
    let mut parser = DumpParser {
        schema,
        tables,
        database: current_database,
        is_latin1: false,
        has_preamble: false,
        sets_time_zone: false,
        row_budget: MAX_ROW_BYTES,
    };
    while let Some(statement) = statements.next_statement()? {
        parser.parse_statement(&statement).map_err(|reason| format!("line {}: {reason}", statements.line_number))?;
    }
    if statements.has_header && !statements.has_footer {
        return Err("the dump is truncated: it does not end with \"Dump completed\"".to_owned());
    }
    let timestamp_zone = if parser.has_preamble && !parser.sets_time_zone { zone.clone() } else { TimeZone::UTC };
    Ok(DatabaseDump {
        tables: parser.select_database(database)?,
        zone,
        timestamp_zone,
        has_timestamps: schema.has_timestamps,
    })
}

impl DumpArgs {
    /// Opens, decompresses and parses the dump.
    pub(super) fn read(&self, schema: &SourceSchema) -> Result<DatabaseDump, CliError> {
        let file_error = |source| CliError::File { path: self.dump.clone(), source };
        let raw: Box<dyn Read> = if self.dump.as_os_str() == "-" {
            Box::new(io::stdin())
        } else {
            Box::new(File::open(&self.dump).map_err(file_error)?)
        };
        let mut raw = BufReader::new(raw);
        let start = raw.fill_buf().map_err(file_error)?;
        if let Some((_, kind)) = UNSUPPORTED_FORMATS.iter().find(|(magic, _)| start.starts_with(magic)) {
            return Err(file_error(io::Error::other(format!(
                "was created with {kind}: only SQL is supported, plain or gzip-compressed"
            ))));
        }
        let decompressed: Box<dyn Read> =
            if start.starts_with(b"\x1f\x8b") { Box::new(MultiGzDecoder::new(raw)) } else { Box::new(raw) };
        let zone = self.zone.clone().unwrap_or_else(TimeZone::system);
        print_note(&format!(
            "times without a zone are interpreted as {}; use --zone to change this",
            zone.iana_name().unwrap_or("this machine's local time")
        ));
        // PowerShell saves a program's output as UTF-16.
        let text = BufReader::with_capacity(1 << 16, woad_text_file::Utf8Reader::new(decompressed));
        parse(text, schema, self.database.as_deref(), zone).map_err(|reason| file_error(io::Error::other(reason)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCHEMA: SourceSchema = SourceSchema {
        product: "X",
        inventory: SchemaInventory { imported: "t: a b key u", ignored_columns: &[], skipped_tables: &[] },
        required_tables: &[("t", &["a"])],
        should_keep_row: |_, _| true,
        has_timestamps: |_| false,
    };
    const TABLE: &str =
        "CREATE TABLE `t` (`A` text DEFAULT 'x,)', b bit(1), `key` datetime, u timestamp, PRIMARY KEY (`A`(7), b));\n";

    fn parse_sql(sql: &[u8]) -> Result<DatabaseDump, String> {
        parse(sql, &SCHEMA, None, parse_time_zone("Europe/Rome").unwrap())
    }

    #[test]
    fn all_insert_syntaxes_yield_the_same_row() {
        for insert in [
            &b"INSERT INTO `t` VALUES ('Zo\xc3\xab; \\'x\\'\\n','\x01','2030-07-01 12:00:00','2030-07-01 10:00:00');"[..],
            b"/*!40101 SET NAMES latin1 */;\r\nREPLACE INTO \"t\" VALUES\r\n('Zo\xeb; ''x''\n',0x01,'2030-07-01 12:00:00','2030-07-01 10:00:00');",
            b"DELIMITER ;;\nINSERT INTO t VALUES (NEW.a);;\nDELIMITER ;\n-- it's a remark\n\
              INSERT IGNORE INTO t (u, `key`, b, a) VALUES ('2030-07-01 10:00:00.000', '2030-07-01 12:00:00', b'1', _binary 'Zo\xc3\xab; \\'x\\'\\n');",
        ] {
            let dump = parse_sql(&[TABLE.as_bytes(), insert].concat()).unwrap();
            let rows: Vec<_> = dump.rows("t").map(|row| (row.text("a"), row.is_true("b"), row.timestamp_ms("key"), row.timestamp_ms("u"))).collect();
            assert_eq!(rows, [("Zoë; 'x'\n", true, 1_909_130_400_000, 1_909_130_400_000)]);
        }
    }

    #[test]
    fn damaged_dump_is_rejected_with_the_cause() {
        for (sql, reason) in [
            (format!("{TABLE}INSERT INTO t VALUES ('a',1,NULL,NULL),('b"), "truncated"),
            (format!("-- MariaDB dump 10.19\n{TABLE}"), "Dump completed"),
            (format!("{TABLE}\nINSERT INTO t VALUES ('a',1,NULL);"), "line 3: a row of t"),
            ("INSERT INTO t VALUES (1);".to_owned(), "--no-create-info"),
            ("CREATE TABLE t (z int);".to_owned(), "t has no column a"),
            (format!("USE one;{TABLE}USE two;{TABLE}"), "one, two: choose"),
            (String::new(), "no table t"),
        ] {
            let message = parse_sql(sql.as_bytes()).err().unwrap_or_default();
            assert!(message.contains(reason), "{sql}: {message}");
        }
    }
}
