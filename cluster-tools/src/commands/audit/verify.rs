//! `woadctl audit verify`: verifies an audit chain, read from a node or from an export.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};

use clap::Args;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{ChainArgs, Operator, PAGE};
use crate::chain::{Anchors, End, Record, Verifier};
use crate::failure::Failure;
use crate::input;

#[derive(Args)]
pub(crate) struct VerifyArgs {
    #[command(flatten)]
    chain: ChainArgs,
    /// Verify an exported file instead of the node's current chain.
    #[arg(long, value_name = "FILE", conflicts_with = "realm")]
    file: Option<PathBuf>,
}

/// A line of an exported chain: first the anchors, then the records, then the end.
#[derive(Debug, Deserialize, Serialize)]
#[serde(untagged)]
pub(super) enum Part {
    Record(Record),
    Anchors(Anchors),
    End(End),
}

/// Reads a chain from a node, page by page.
pub(super) struct Pages<'a> {
    operator: &'a Operator,
    chain: &'a ChainArgs,
    next: Option<u64>,
    begun: bool,
}

impl<'a> Pages<'a> {
    pub(super) const fn new(operator: &'a Operator, chain: &'a ChainArgs) -> Self {
        Self { operator, chain, next: Some(1), begun: false }
    }

    /// Returns the next lines, or `None` after the end. If the chain grows meanwhile, it ends at the count in the last
    /// page.
    pub(super) async fn next(&mut self) -> Result<Option<Vec<Part>>, Failure> {
        let Some(from) = self.next else { return Ok(None) };
        let page = self.chain.page(self.operator, from, PAGE).await?;
        let records: Vec<Record> =
            serde_json::from_value(page.get("events").cloned().unwrap_or_default()).map_err(|_| Failure::Answer)?;
        let end: End = serde_json::from_value(page.clone()).map_err(|_| Failure::Answer)?;
        let mut parts = Vec::new();
        if !self.begun {
            self.begun = true;
            parts.push(Part::Anchors(serde_json::from_value(page.clone()).map_err(|_| Failure::Answer)?));
        }
        let last = records.last().map(|record| record.number);
        parts.extend(records.into_iter().map(Part::Record));
        self.next = last.filter(|last| *last < end.count).map(|last| last + 1);
        if self.next.is_none() {
            parts.push(Part::End(end));
        }
        Ok(Some(parts))
    }
}

/// A verification in progress. The verifier is created when the anchors are read.
#[derive(Default)]
struct Verifying(Option<Verifier>);

impl Verifying {
    fn take(&mut self, part: Part) -> Result<(), Failure> {
        let broken = |broken: crate::chain::Broken| Failure::Disagreement(format!("the chain is broken: {broken}"));
        match (part, &mut self.0) {
            (Part::Anchors(anchors), slot @ None) => *slot = Some(Verifier::begin(&anchors).map_err(broken)?),
            (Part::Record(record), Some(verifier)) => verifier.take(&record).map_err(broken)?,
            (Part::End(end), Some(verifier)) => verifier.end(&end).map_err(broken)?,
            _ => return Err(Failure::Usage("the lines are not in the order of an exported chain".to_owned())),
        }
        Ok(())
    }
}

fn of_file(path: &Path, verifying: &mut Verifying) -> Result<(), Failure> {
    let failed = |source| Failure::File { path: path.to_owned(), source };
    let mut ended = false;
    for line in BufReader::new(input::open(path)?).lines() {
        let line = line.map_err(failed)?;
        if line.trim().is_empty() {
            continue;
        }
        let part: Part = serde_json::from_str(&line)
            .map_err(|_| Failure::Usage("a line is not in the format of an exported chain".to_owned()))?;
        ended = matches!(part, Part::End(_));
        verifying.take(part)?;
    }
    if ended { Ok(()) } else { Err(Failure::Disagreement("the chain is broken: the file is truncated".to_owned())) }
}

pub(crate) async fn run(operator: &Operator, args: VerifyArgs) -> Result<(), Failure> {
    let mut verifying = Verifying::default();
    if let Some(path) = &args.file {
        of_file(path, &mut verifying)?;
    } else {
        let mut pages = Pages::new(operator, &args.chain);
        while let Some(parts) = pages.next().await? {
            for part in parts {
                verifying.take(part)?;
            }
        }
    }
    let verifier = verifying.0.ok_or(Failure::Answer)?;
    let shown = json!({
        "holds": true, "count": verifier.count(), "verified": verifier.records, "erased": verifier.erased,
        "signed_through": verifier.vouched,
    });
    operator.output.show(&shown, |_| {
        format!(
            "the chain is valid: {} records verified, {} of them erased; signed through record {} of {}\n",
            verifier.records,
            verifier.erased,
            verifier.vouched,
            verifier.count()
        )
    })
}
