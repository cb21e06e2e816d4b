//! `woadctl import --file`: imports JSON lines or CSV.

use std::io::{BufRead as _, BufReader, Read as _};
use std::path::PathBuf;

use clap::Args;
use parking_lot::Mutex;
use serde_json::Value;

use crate::commands::Operator;
use crate::failure::Failure;
use crate::import::records::{AT_ONCE, Import, Kind, Progress, Tally, read, sheet};
use crate::input;
use crate::output::note;
use crate::table::{cell, columns, list};

/// The maximum number of concurrent requests. More would only queue at the node.
const MOST_AT_ONCE: i64 = 64;
/// The maximum number of bytes of a line that are read to detect the file format.
const MAX_FIRST: u64 = 64 * 1024;
/// The maximum number of errors in the table. JSON output has all of them.
const SHOWN: usize = 20;

#[derive(Args)]
pub(super) struct LinesArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// JSON lines of groups, users, memberships and managers, as export writes them, or a CSV file of users with a
    /// header row (`user_name`, given, family, email, groups, ...); - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
    /// Number of concurrent requests.
    #[arg(long, value_name = "NUMBER", default_value_t = AT_ONCE, value_parser = at_once)]
    parallel: usize,
}

pub(super) fn at_once(text: &str) -> Result<usize, String> {
    let number = text.parse::<i64>().ok().filter(|number| (1..=MOST_AT_ONCE).contains(number));
    number.and_then(|number| usize::try_from(number).ok()).ok_or_else(|| format!("must be between 1 and {MOST_AT_ONCE}"))
}

fn table(answer: &Value) -> String {
    let kinds = Kind::ALL.map(|kind| {
        let counts = answer.get(kind.name()).unwrap_or(&Value::Null);
        vec![kind.name().to_owned(), cell(counts, "created"), cell(counts, "existed")]
    });
    let errors = list(answer, "errors");
    let mut out = columns(&["KIND", "CREATED", "EXISTED"], &kinds);
    if !errors.is_empty() {
        let shown: Vec<_> = errors
            .iter()
            .take(SHOWN)
            .map(|error| ["line", "kind", "why"].iter().map(|name| cell(error, name)).collect())
            .collect();
        out.push('\n');
        out.push_str(&columns(&["LINE", "KIND", "ERROR"], &shown));
    }
    if errors.len() > SHOWN {
        out.push_str("and more; --output json shows all\n");
    }
    out
}

pub(crate) async fn run(operator: &Operator, args: LinesArgs) -> Result<(), Failure> {
    let mut file = BufReader::new(input::open(&args.file)?);
    let failed = |source| Failure::File { path: args.file.clone(), source };
    let (mut start, mut is_sheet) = (Vec::new(), None);
    while is_sheet.is_none() {
        let read = start.len();
        if file.by_ref().take(MAX_FIRST).read_until(b'\n', &mut start).map_err(failed)? == 0 {
            break;
        }
        is_sheet = sheet::is_sheet(start.get(read..).unwrap_or_default());
    }
    let file = start.as_slice().chain(file);
    let (lines, bad) = if is_sheet == Some(true) { sheet::read(file) } else { read(file) }.map_err(failed)?;
    let mut tally = Tally::new(bad);
    let progress = Progress::new(note);
    let import = Import {
        admin: &operator.admin,
        realm: &args.realm,
        at_once: args.parallel,
        progress: &progress,
        erased: Mutex::default(),
    };
    let outcome = import.run(lines, &mut tally).await;
    tally.troubles.sort_by_key(|trouble| trouble.line);
    operator.output.show(&tally.to_json(), table)?;
    outcome.inspect_err(|_| {
        note("interrupted; what was imported is kept, and the same command resumes from there");
    })?;
    if tally.troubles.is_empty() { Ok(()) } else { Err(Failure::NotAll(tally.troubles.len())) }
}
