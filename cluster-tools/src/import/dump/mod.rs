//! Reads a MySQL or MariaDB database from the output of `mysqldump` or `mariadb-dump`, whichever options were used.
//!
//! A damaged dump is rejected as a whole, because a lost row may be the one that disables an account.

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

use crate::failure::Failure;
use crate::output::note;
use statement::{Statements, Token, Tokens};
pub(super) use table::{Cells, Dump, Index, Row, Table};

/// The leading bytes of unsupported formats, each with the program or option that produces it.
const OTHERS: [(&[u8], &str); 5] = [
    (b"\xfd7zXZ", "xz"),
    (b"BZh", "bzip2"),
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"PK\x03\x04", "zip"),
    (b"<?xml", "--xml"),
];

#[derive(Args)]
pub(crate) struct DumpArgs {
    /// Database dump, plain or gzip-compressed; - for standard input.
    #[arg(long, value_name = "FILE")]
    dump: PathBuf,
    /// Database to read, if the dump has several of this kind.
    #[arg(long, value_name = "NAME")]
    database: Option<String>,
    /// Time zone of the old server, such as Europe/Rome or UTC. Default: this machine's time zone.
    #[arg(long, value_name = "ZONE", value_parser = zone)]
    zone: Option<TimeZone>,
}

fn zone(name: &str) -> Result<TimeZone, String> {
    TimeZone::get(name).map_err(|_| "unknown time zone; expected a name such as Europe/Rome or UTC".to_owned())
}

/// A description of a source product's database.
pub(super) struct Schema {
    /// The product's name, for messages.
    pub(super) product: &'static str,
    /// The tables that every dump must have, each with its required columns. The first table identifies the database.
    pub(super) needed: &'static [(&'static str, &'static [&'static str])],
    /// Decides whether to keep a row. May also modify its cells.
    pub(super) sieve: fn(&Table, &mut Cells) -> bool,
    /// The value for [`Dump::has_timestamps`].
    pub(super) has_timestamps: fn(&str) -> bool,
}

/// The state of parsing a dump.
struct Reading<'a> {
    schema: &'a Schema,
    /// The tables, by database name and table name.
    tables: BTreeMap<(String, String), Table>,
    database: String,
    is_latin1: bool,
    /// Whether the dump sets up its session, which `--compact` omits, and whether that includes the time zone.
    has_preamble: bool,
    sets_zone: bool,
}

type Words<'a> = Peekable<Tokens<'a>>;

fn takes(words: &mut Words<'_>, mark: u8) -> bool {
    words.next_if_eq(&Token::Mark(mark)).is_some()
}

fn skip(words: &mut Words<'_>, keywords: &[&str]) {
    while words.next_if(|word| keywords.iter().any(|keyword| word.is(keyword))).is_some() {}
}

/// Parses the columns that `CREATE TABLE` declares, starting after its opening parenthesis.
fn declared(words: &mut Words<'_>) -> Vec<(String, Option<bool>)> {
    let no_columns =
        ["primary", "unique", "key", "index", "constraint", "foreign", "fulltext", "spatial", "check", "period"];
    let mut columns = Vec::new();
    while let Some(first) = words.next() {
        if let Some(name) = first.name().filter(|_| !no_columns.iter().any(|word| first.is(word))) {
            columns.push((name, Some(words.peek().is_some_and(|kind| kind.is("timestamp")))));
        }
        let mut depth = 0_usize;
        for word in words.by_ref() {
            match (word, depth) {
                (Token::Mark(b','), 0) => break,
                (Token::Mark(b')'), 0) => return columns,
                (Token::Mark(b'('), _) => depth += 1,
                (Token::Mark(b')'), _) => depth -= 1,
                _ => {}
            }
        }
    }
    columns
}

/// Parses one value. Returns `None` if it is malformed. MySQL's latin1 is Windows-1252.
#[expect(clippy::option_option, reason = "the inner None is SQL NULL")]
fn value(words: &mut Words<'_>, is_latin1: bool) -> Option<Option<Box<str>>> {
    let hex = |digits: &[u8]| data_encoding::HEXLOWER_PERMISSIVE.decode(digits).ok();
    let first = words.next()?;
    let second = words.next_if(|word| matches!(word, Token::Text(_)));
    let bytes = match (first, second) {
        (null, None) if null.is("null") => return Some(None),
        (kind, Some(Token::Text(digits))) if kind.is("x") => hex(&digits)?,
        // A string may be prefixed with `_binary`, a character set name, or the `b` of a bit literal.
        (Token::Word(_), Some(Token::Text(text))) | (Token::Text(text), None) => text,
        (Token::Word([b'_', ..]), None) => match words.next()? {
            Token::Word(word) => hex(word.strip_prefix(b"0x")?)?,
            _ => return None,
        },
        (Token::Word([b'0', b'x', digits @ ..]), None) => hex(digits)?,
        (Token::Word(number), None) if takes(words, b'.') => [number, b".", words.next()?.name()?.as_bytes()].concat(),
        (Token::Word(number), None) => number.to_vec(),
        _ => return None,
    };
    let text = str::from_utf8(&bytes).ok().filter(|_| !is_latin1);
    Some(Some(text.map_or_else(|| WINDOWS_1252.decode_without_bom_handling(&bytes).0.into(), Box::from)))
}

impl Reading<'_> {
    fn table(&mut self, words: &mut Words<'_>) -> Option<&mut Table> {
        let (mut database, mut name) = (self.database.clone(), words.next()?.name()?);
        if takes(words, b'.') {
            database = std::mem::replace(&mut name, words.next()?.name()?);
        }
        Some(self.tables.entry((database, name.clone())).or_insert_with(|| Table { name, ..Table::default() }))
    }

    fn insert(&mut self, words: &mut Words<'_>) -> Result<(), String> {
        let (sieve, is_latin1) = (self.schema.sieve, self.is_latin1);
        skip(words, &["low_priority", "delayed", "high_priority", "ignore", "into"]);
        let table = self.table(words).ok_or("an INSERT has no table name")?;
        let mut places: Vec<usize> = (0..table.columns.len()).collect();
        if takes(words, b'(') {
            places.clear();
            for name in words.by_ref().take_while(|word| *word != Token::Mark(b')')).filter_map(|word| word.name()) {
                places.push(table.column(&name).unwrap_or(table.columns.len()));
                if table.column(&name).is_none() {
                    table.columns.push((name, None));
                }
            }
        }
        if places.is_empty() {
            return Err(format!("the column names of {} are missing: create the dump without --no-create-info", table.name));
        }
        skip(words, &["values", "value"]);
        let damaged = format!("a row of {} can't be read", table.name);
        while takes(words, b'(') {
            let mut cells: Cells = vec![None; table.columns.len()].into();
            for (nth, place) in places.iter().enumerate() {
                let cell = cells.get_mut(*place).zip(value(words, is_latin1));
                let (cell, value) =
                    cell.filter(|_| takes(words, if nth + 1 == places.len() { b')' } else { b',' })).ok_or(&damaged)?;
                *cell = value;
            }
            table.count += 1;
            if sieve(table, &mut cells) {
                table.rows.push(cells);
            }
            takes(words, b',');
        }
        words.next().map_or(Ok(()), |_| Err(damaged))
    }

    fn statement(&mut self, statement: &[u8]) -> Result<(), String> {
        let words = &mut Tokens(statement).peekable();
        match words.next().and_then(|first| first.name()).unwrap_or_default().as_str() {
            "insert" | "replace" => self.insert(words)?,
            "create" if words.next_if(|word| word.is("table")).is_some() => {
                skip(words, &["if", "not", "exists"]);
                let table = self.table(words).ok_or("a CREATE TABLE has no table name")?;
                if takes(words, b'(') {
                    *table =
                        Table { name: std::mem::take(&mut table.name), columns: declared(words), ..Table::default() };
                }
            }
            "use" => self.database = words.next().and_then(|name| name.name()).unwrap_or_default(),
            "set" => match words.next().and_then(|what| what.name()).unwrap_or_default().as_str() {
                "names" => self.is_latin1 = words.next().is_some_and(|name| name.is("latin1")),
                "time_zone" => self.sets_zone = true,
                "@old_sql_mode" => self.has_preamble = true,
                _ => {}
            },
            _ => {}
        }
        Ok(())
    }

    /// Selects the requested database, checks it against the schema, and returns its tables.
    fn database(self, named: Option<&str>) -> Result<BTreeMap<String, Table>, String> {
        let (product, first) = (self.schema.product, self.schema.needed.first().map_or("", |(name, _)| name));
        let all: Vec<&str> =
            self.tables.keys().filter(|(_, table)| table == first).map(|(database, _)| database.as_str()).collect();
        let meant = match (all.as_slice(), named.map(str::to_lowercase)) {
            ([], _) => return Err(format!("not a database dump of {product}: it has no table {first}")),
            ([only], None) | ([only @ ""], _) => (*only).to_owned(),
            (_, Some(named)) if all.contains(&named.as_str()) => named,
            _ => return Err(format!("contains the databases {}: choose one with --database", all.join(", "))),
        };
        let tables: BTreeMap<_, _> = self
            .tables
            .into_iter()
            .filter(|((database, _), _)| *database == meant)
            .map(|((_, name), table)| (name, table))
            .collect();
        for (name, columns) in self.schema.needed {
            let table = tables.get(*name).ok_or_else(|| format!("the table {name} is missing: dump the whole database"))?;
            if let Some(missing) = columns.iter().find(|column| table.column(column).is_none()) {
                return Err(format!(
                    "unsupported version of {product}: {name} has no column {missing}"
                ));
            }
        }
        Ok(tables)
    }
}

/// Parses an uncompressed dump.
pub(super) fn parse(
    from: impl BufRead,
    schema: &Schema,
    database: Option<&str>,
    zone: TimeZone,
) -> Result<Dump, String> {
    let mut statements = Statements::new(from);
    let (tables, database_now) = (BTreeMap::new(), String::new());
    let mut reading =
        Reading { schema, tables, database: database_now, is_latin1: false, has_preamble: false, sets_zone: false };
    while let Some(statement) = statements.next()? {
        reading.statement(&statement).map_err(|why| format!("line {}: {why}", statements.number))?;
    }
    if statements.begun && !statements.completed {
        return Err("does not end with \"Dump completed\": it was cut off".to_owned());
    }
    let timestamp_zone = if reading.has_preamble && !reading.sets_zone { zone.clone() } else { TimeZone::UTC };
    Ok(Dump { tables: reading.database(database)?, zone, timestamp_zone, has_timestamps: schema.has_timestamps })
}

impl DumpArgs {
    /// Opens, decompresses and parses the dump.
    pub(super) fn read(&self, schema: &Schema) -> Result<Dump, Failure> {
        let failed = |source| Failure::File { path: self.dump.clone(), source };
        let raw: Box<dyn Read> = if self.dump.as_os_str() == "-" {
            Box::new(io::stdin())
        } else {
            Box::new(File::open(&self.dump).map_err(failed)?)
        };
        let mut raw = BufReader::new(raw);
        let start = raw.fill_buf().map_err(failed)?;
        if let Some((_, kind)) = OTHERS.iter().find(|(magic, _)| start.starts_with(magic)) {
            return Err(failed(io::Error::other(format!(
                "was created with {kind}: only SQL is supported, plain or gzip-compressed"
            ))));
        }
        let plain: Box<dyn Read> =
            if start.starts_with(b"\x1f\x8b") { Box::new(MultiGzDecoder::new(raw)) } else { Box::new(raw) };
        let zone = self.zone.clone().unwrap_or_else(TimeZone::system);
        note(&format!(
            "times without a zone are interpreted as {}; use --zone to change this",
            zone.iana_name().unwrap_or("this machine's local time")
        ));
        // PowerShell saves a program's output as UTF-16.
        let text = BufReader::with_capacity(1 << 16, woad_text_file::Utf8::new(plain));
        parse(text, schema, self.database.as_deref(), zone).map_err(|why| failed(io::Error::other(why)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCHEMA: Schema =
        Schema { product: "X", needed: &[("t", &["a"])], sieve: |_, _| true, has_timestamps: |_| false };
    const TABLE: &str =
        "CREATE TABLE `t` (`A` text DEFAULT 'x,)', b bit(1), `key` datetime, u timestamp, PRIMARY KEY (`A`(7), b));\n";

    fn read(sql: &[u8]) -> Result<Dump, String> {
        parse(sql, &SCHEMA, None, zone("Europe/Rome").unwrap())
    }

    #[test]
    fn every_way_to_write_a_row_gives_the_same() {
        for insert in [
            &b"INSERT INTO `t` VALUES ('Zo\xc3\xab; \\'x\\'\\n','\x01','2030-07-01 12:00:00','2030-07-01 10:00:00');"[..],
            b"/*!40101 SET NAMES latin1 */;\r\nREPLACE INTO \"t\" VALUES\r\n('Zo\xeb; ''x''\n',0x01,'2030-07-01 12:00:00','2030-07-01 10:00:00');",
            b"DELIMITER ;;\nINSERT INTO t VALUES (NEW.a);;\nDELIMITER ;\n-- it's a remark\n\
              INSERT IGNORE INTO t (u, `key`, b, a) VALUES ('2030-07-01 10:00:00.000', '2030-07-01 12:00:00', b'1', _binary 'Zo\xc3\xab; \\'x\\'\\n');",
        ] {
            let dump = read(&[TABLE.as_bytes(), insert].concat()).unwrap();
            let rows: Vec<_> = dump.rows("t").map(|row| (row.text("a"), row.is("b"), row.time("key"), row.time("u"))).collect();
            assert_eq!(rows, [("Zoë; 'x'\n", true, 1_909_130_400_000, 1_909_130_400_000)]);
        }
    }

    #[test]
    fn a_damaged_dump_is_refused_with_the_cause() {
        for (sql, why) in [
            (format!("{TABLE}INSERT INTO t VALUES ('a',1,NULL,NULL),('b"), "cut off"),
            (format!("-- MariaDB dump 10.19\n{TABLE}"), "Dump completed"),
            (format!("{TABLE}\nINSERT INTO t VALUES ('a',1,NULL);"), "line 3: a row of t"),
            ("INSERT INTO t VALUES (1);".to_owned(), "--no-create-info"),
            ("CREATE TABLE t (z int);".to_owned(), "t has no column a"),
            (format!("USE one;{TABLE}USE two;{TABLE}"), "one, two: choose"),
            (String::new(), "no table t"),
        ] {
            let said = read(sql.as_bytes()).err().unwrap_or_default();
            assert!(said.contains(why), "{sql}: {said}");
        }
    }
}
