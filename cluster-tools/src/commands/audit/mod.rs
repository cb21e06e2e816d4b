//! `woadctl audit`: lists, exports, verifies, archives and prunes audit chains.

mod archive;
mod search;
mod verify;
mod view;

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::{Value, json};
use tokio::time::sleep;
use woad_admin_api::Endpoint;
use woad_admin_api::audit::{
    ERASE_EVENT, ERASE_REALM_EVENT, EVENTS, REALM_EVENTS, SET_EVENT_RETENTION, SET_REALM_EVENT_RETENTION,
    SetRetentionRequest,
};
use woad_admin_api::duration::parse_duration;

use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::private_file;
use crate::table::array_field;
use crate::units::{DAY_SECS, pluralise};
use archive::ArchiveAuditArgs;
pub(in crate::commands) use archive::list_findings;
use search::SearchAuditArgs;
use verify::{ChainReader, ExportLine, VerifyAuditArgs};

/// The maximum number of events that the node returns in one page.
const MAX_PAGE_SIZE: u64 = 100;
/// How long `audit erase` waits for the content of an event to be removed from the archive.
const ERASURE_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval between checks of that removal.
const POLL_INTERVAL: Duration = Duration::from_millis(300);

#[derive(Subcommand)]
pub(crate) enum AuditCommand {
    /// List the latest events, or the latest that match the filters, oldest first.
    List(Box<ListAuditArgs>),
    /// Export a chain as JSON lines, which `verify --file` can check later.
    Export(ExportAuditArgs),
    /// Verify the hashes and checkpoints of a chain. If it is broken, reports the first invalid record and exits with
    /// code 1.
    Verify(VerifyAuditArgs),
    /// Set how long events are retained.
    Retain(RetainAuditArgs),
    /// Move older events to the backup target, where `list`, `export` and `verify` still find them.
    Archive(ArchiveAuditArgs),
    /// Show the size of every audit log, and the state of its archive.
    Status,
    /// Erase the content of an event. Its number and time are kept, and the chain remains valid.
    Erase(EraseAuditArgs),
}

/// Selects an audit chain.
#[derive(Args, Clone)]
pub(crate) struct AuditChainArgs {
    /// Realm ID, which can also be the first argument. Default: the cluster's own audit log; `WOAD_REALM` is ignored
    /// here.
    #[arg(long, value_name = "REALM")]
    realm: Option<String>,
}

#[derive(Args)]
pub(crate) struct ListAuditArgs {
    #[command(flatten)]
    chain: AuditChainArgs,
    #[command(flatten)]
    search: SearchAuditArgs,
    /// Number of the first event to list. Default: list the latest events.
    #[arg(long, value_name = "NUMBER", conflicts_with = "search")]
    from: Option<u64>,
    /// Maximum number of events; at most 100 with --from. The former name --count still works.
    #[arg(
        long,
        alias = "count",
        value_name = "NUMBER",
        default_value_t = 20,
        value_parser = clap::value_parser!(u64).range(1..)
    )]
    limit: u64,
}

#[derive(Args)]
pub(crate) struct ExportAuditArgs {
    #[command(flatten)]
    chain: AuditChainArgs,
    /// File to create, with mode 0600; - for standard output.
    #[arg(long, alias = "file", value_name = "FILE")]
    out: PathBuf,
}

#[derive(Args)]
#[group(id = "how_long", required = true, multiple = false, args = ["keep_for", "forever"])]
pub(crate) struct RetainAuditArgs {
    #[command(flatten)]
    chain: AuditChainArgs,
    /// Prune events older than this, such as 365d, leaving a signed checkpoint. A number without a unit means days.
    #[arg(long, alias = "days", value_name = "DURATION", value_parser = parse_whole_days)]
    keep_for: Option<u32>,
    /// Keep all events. This is the default.
    #[arg(long)]
    forever: bool,
}

#[derive(Args)]
pub(crate) struct EraseAuditArgs {
    /// Number of the event in its chain.
    number: u64,
    #[command(flatten)]
    chain: AuditChainArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Parses a duration that must be a whole number of days.
fn parse_whole_days(text: &str) -> Result<u32, String> {
    if let Ok(days) = text.trim().parse() {
        return Ok(days);
    }
    let seconds = parse_duration(text)?.as_secs();
    let days = u32::try_from(seconds / DAY_SECS).ok().filter(|_| seconds.is_multiple_of(DAY_SECS));
    days.ok_or_else(|| "expected whole days, such as 365d".to_owned())
}

impl AuditChainArgs {
    /// Builds a request for the selected chain, with the first endpoint for the cluster's chain and the second for a
    /// realm's.
    fn build_call<B>(&self, cluster: &Endpoint<B>, realm: &Endpoint<B>, rest: &[&str]) -> ApiCall {
        match &self.realm {
            Some(id) => ApiCall::new(realm, &[&[id.as_str()], rest].concat()),
            None => ApiCall::new(cluster, rest),
        }
    }

    async fn fetch_page(&self, operator: &OperatorContext, from: u64, count: u64) -> Result<Value, CliError> {
        let call = self.build_call(&EVENTS, &REALM_EVENTS, &[]);
        operator.call(call.query("from", &from.to_string()).query("count", &count.to_string())).await
    }
}

pub(crate) async fn run(operator: &OperatorContext, command: AuditCommand) -> Result<(), CliError> {
    match command {
        AuditCommand::List(args) => list_events(operator, &args).await,
        AuditCommand::Export(args) => export(operator, args).await,
        AuditCommand::Verify(args) => verify::run(operator, args).await,
        AuditCommand::Retain(args) => set_retention(operator, args).await,
        AuditCommand::Archive(args) => archive::set_archiving(operator, &args).await,
        AuditCommand::Status => archive::show_status(operator).await,
        AuditCommand::Erase(args) => erase(operator, args).await,
    }
}

async fn list_events(operator: &OperatorContext, args: &ListAuditArgs) -> Result<(), CliError> {
    let from = match args.from {
        None if args.limit > MAX_PAGE_SIZE || !args.search.is_empty() => {
            return search::run(operator, &args.chain, &args.search, args.limit).await;
        }
        Some(_) if args.limit > MAX_PAGE_SIZE => {
            return Err(CliError::Usage(format!("--from lists at most {MAX_PAGE_SIZE} events; use a smaller --limit")));
        }
        Some(from) => from,
        None => {
            let latest = args.chain.fetch_page(operator, u64::MAX, 1).await?;
            let count = latest.get("count").and_then(Value::as_u64).unwrap_or_default();
            (count + 1).saturating_sub(args.limit)
        }
    };
    let page = args.chain.fetch_page(operator, from, args.limit).await?;
    let names = view::resolve_names(operator, args.chain.realm.as_deref(), &page).await;
    operator.output.print(&page, |page| view::render_table(page, &names, operator.output.is_wide()))
}

async fn export(operator: &OperatorContext, args: ExportAuditArgs) -> Result<(), CliError> {
    if args.out == Path::new("-") {
        return write_export(operator, &args, BufWriter::new(io::stdout())).await;
    }
    let file = private_file::create(&args.out).map_err(|source| CliError::File { path: args.out.clone(), source })?;
    // An incomplete file would be mistaken for an export, and would block the next attempt.
    write_export(operator, &args, BufWriter::new(file)).await.inspect_err(|_| drop(std::fs::remove_file(&args.out)))
}

async fn write_export(operator: &OperatorContext, args: &ExportAuditArgs, mut out: impl Write) -> Result<(), CliError> {
    let file_error = |source: io::Error| CliError::File { path: args.out.clone(), source };
    let mut pages = ChainReader::new(operator, &args.chain);
    let mut written = 0_u64;
    while let Some(lines) = pages.next_page().await? {
        for line in lines {
            written += u64::from(matches!(line, ExportLine::Record(_)));
            write_json_line(&mut out, &line).map_err(file_error)?;
        }
    }
    out.flush().map_err(file_error)?;
    print_note(&format!("{} written", pluralise(written, "event")));
    Ok(())
}

fn write_json_line(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer(&mut *out, value)?;
    out.write_all(b"\n")
}

async fn set_retention(operator: &OperatorContext, args: RetainAuditArgs) -> Result<(), CliError> {
    let retention = SetRetentionRequest { keep_days: args.keep_for };
    let call = match &args.chain.realm {
        Some(realm) => ApiCall::with_body(&SET_REALM_EVENT_RETENTION, &[realm], &retention),
        None => ApiCall::with_body(&SET_EVENT_RETENTION, &[], &retention),
    };
    operator
        .call_and_show(call, |response| match response.get("keep_days").and_then(Value::as_u64) {
            Some(days) => format!("events are kept for {}\n", pluralise(days, "day")),
            None => "events are kept forever\n".to_owned(),
        })
        .await
        .map_err(|failure| {
            // The API's `null` is --forever here.
            let reason = failure.reason().replace("null, or ", "");
            match reason.strip_prefix("keep_days") {
                Some(rest) => failure.with_message(format!("--keep-for (in days){rest}")),
                None => failure,
            }
        })
}

async fn erase(operator: &OperatorContext, args: EraseAuditArgs) -> Result<(), CliError> {
    let number = args.number;
    let question = format!("Erase the content of event {number}? It cannot be restored.");
    let lookup =
        args.chain.build_call(&EVENTS, &REALM_EVENTS, &[]).query("from", &number.to_string()).query("count", "1");
    let is_target = |event: &Value| event.get("number").and_then(Value::as_u64) == Some(number);
    let not_found = not_found_error(&format!("event {number} in this chain"), "audit list");
    operator.confirm_listed(&args.confirmation, lookup, "events", is_target, not_found, &question).await?;
    operator.call(args.chain.build_call(&ERASE_EVENT, &ERASE_REALM_EVENT, &[&number.to_string()])).await?;
    let started = Instant::now();
    let is_pending = |page: Value| {
        let pending = array_field(&page, "pending_erasures");
        pending.contains(&number.into()) || pending.len() >= woad_admin_api::audit::MAX_PENDING_ERASURES
    };
    while is_pending(args.chain.fetch_page(operator, u64::MAX, 1).await?) {
        if started.elapsed() >= ERASURE_TIMEOUT {
            return Err(CliError::Aborted(format!(
                "event {number} is hidden, but erased content is still in the archive; the cluster keeps trying to \
                 remove it, and `woadctl audit status` shows any failure"
            )));
        }
        sleep(POLL_INTERVAL).await;
    }
    operator.output.print(&json!({ "erased": number }), |_| format!("event {number} is erased\n"))
}
