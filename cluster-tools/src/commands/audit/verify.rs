//! `woadctl audit verify`: verifies an audit chain, read from a node or from an export.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};

use clap::Args;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{AuditChainArgs, MAX_PAGE_SIZE, OperatorContext};
use crate::audit_chain::{ChainAnchors, ChainEnd, ChainRecord, ChainVerifier};
use crate::error::CliError;
use crate::input;
use crate::units::pluralise;

#[derive(Args)]
pub(crate) struct VerifyAuditArgs {
    #[command(flatten)]
    chain: AuditChainArgs,
    /// Verify an exported file instead of the node's current chain.
    #[arg(long, value_name = "FILE", conflicts_with = "realm")]
    file: Option<PathBuf>,
}

/// A line of an exported chain: first the anchors, then the records, then the end.
#[derive(Debug, Deserialize, Serialize)]
#[serde(untagged)]
pub(super) enum ExportLine {
    Record(ExportRecord),
    Anchors(ChainAnchors),
    End(ChainEnd),
}

/// The line of one event in an export.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct ExportRecord {
    #[serde(flatten)]
    record: ChainRecord,
    /// The redacted copy of a body from which a user was erased. It cannot be verified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    event: Option<Value>,
}

/// Reads a chain from a node, page by page.
pub(super) struct ChainReader<'a> {
    operator: &'a OperatorContext,
    chain: &'a AuditChainArgs,
    next_number: Option<u64>,
    started: bool,
}

impl<'a> ChainReader<'a> {
    pub(super) const fn new(operator: &'a OperatorContext, chain: &'a AuditChainArgs) -> Self {
        Self { operator, chain, next_number: Some(1), started: false }
    }

    /// Returns the next lines, or `None` after the end. If the chain grows meanwhile, it ends at the count in the last
    /// page.
    pub(super) async fn next_page(&mut self) -> Result<Option<Vec<ExportLine>>, CliError> {
        let Some(from) = self.next_number else { return Ok(None) };
        let page = self.chain.fetch_page(self.operator, from, MAX_PAGE_SIZE).await?;
        let records: Vec<ExportRecord> = serde_json::from_value(page.get("events").cloned().unwrap_or_default())
            .map_err(|_| CliError::InvalidResponse)?;
        let end: ChainEnd = serde_json::from_value(page.clone()).map_err(|_| CliError::InvalidResponse)?;
        let mut lines = Vec::new();
        if !self.started {
            self.started = true;
            lines.push(ExportLine::Anchors(
                serde_json::from_value(page.clone()).map_err(|_| CliError::InvalidResponse)?,
            ));
        }
        let last = records.last().map(|line| line.record.number);
        for ExportRecord { record, event } in records {
            // The node also returns `event` beside an intact body.
            let event = event.filter(|_| record.body.is_none());
            lines.push(ExportLine::Record(ExportRecord { record, event }));
        }
        self.next_number = last.filter(|last| *last < end.count).map(|last| last + 1);
        if self.next_number.is_none() {
            lines.push(ExportLine::End(end));
        }
        Ok(Some(lines))
    }
}

/// A verification in progress. The verifier is created when the anchors are read.
#[derive(Default)]
struct ChainVerification(Option<ChainVerifier>);

impl ChainVerification {
    /// Verifies the next line. `order_error` builds the error for a line that is out of order.
    fn verify_line(&mut self, line: ExportLine, order_error: impl FnOnce() -> CliError) -> Result<(), CliError> {
        let broken_chain_error = |broken: crate::audit_chain::ChainError| {
            CliError::VerificationFailed(format!("the chain is broken: {broken}"))
        };
        match (line, &mut self.0) {
            (ExportLine::Anchors(anchors), slot @ None) => {
                *slot = Some(ChainVerifier::start(&anchors).map_err(broken_chain_error)?);
            }
            (ExportLine::Record(ExportRecord { record, .. }), Some(verifier)) => {
                verifier.verify_record(&record).map_err(broken_chain_error)?;
            }
            (ExportLine::End(end), Some(verifier)) => verifier.verify_end(&end).map_err(broken_chain_error)?,
            _ => return Err(order_error()),
        }
        Ok(())
    }
}

fn verify_file(path: &Path, verification: &mut ChainVerification) -> Result<(), CliError> {
    let file_error = |source| CliError::File { path: path.to_owned(), source };
    let mut ended = false;
    for (index, text) in BufReader::new(input::open(path)?).lines().enumerate() {
        let text = text.map_err(file_error)?;
        if text.trim().is_empty() {
            continue;
        }
        let line_error = |problem: &str| {
            CliError::Usage(format!(
                "{}, line {}: {problem}; use an unmodified file from `woadctl audit export`",
                path.display(),
                index + 1
            ))
        };
        let line: ExportLine = serde_json::from_str(&text).map_err(|error| {
            line_error(if error.is_data() { "not a record of an audit chain" } else { "not valid JSON" })
        })?;
        ended = matches!(line, ExportLine::End(_));
        verification.verify_line(line, || line_error("out of order: the anchors must come first, and only once"))?;
    }
    if ended {
        Ok(())
    } else {
        Err(CliError::VerificationFailed("the chain is broken: the file is truncated".to_owned()))
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: VerifyAuditArgs) -> Result<(), CliError> {
    let mut verification = ChainVerification::default();
    if let Some(path) = &args.file {
        verify_file(path, &mut verification)?;
    } else {
        let mut pages = ChainReader::new(operator, &args.chain);
        while let Some(lines) = pages.next_page().await? {
            for line in lines {
                verification
                    .verify_line(line, || CliError::Usage("the node sent the chain out of order".to_owned()))?;
            }
        }
    }
    let verifier = verification.0.ok_or(CliError::InvalidResponse)?;
    let summary = json!({
        "holds": true, "count": verifier.count(), "verified": verifier.verified, "erased": verifier.erased,
        "signed_through": verifier.signed_through,
    });
    operator.output.print(&summary, |_| {
        format!(
            "the chain is valid: {} verified, {} of them erased; signed through record {} of {}\n",
            pluralise(verifier.verified, "record"),
            verifier.erased,
            verifier.signed_through,
            verifier.count()
        )
    })
}
