//! `woadctl audit`: lists, exports, verifies and prunes audit chains.

mod events;
mod search;
mod verify;

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::cluster::{
    ERASE_EVENT, ERASE_REALM_EVENT, EVENTS, REALM_EVENTS, RETAIN_EVENTS, RETAIN_REALM_EVENTS, Retention,
};
use woad_admin_api::span::span;

use super::Operator;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::note;
use crate::private_file;
use search::SearchArgs;
use verify::{Pages, Part, VerifyArgs};

/// The maximum number of events that the node returns in one page.
const PAGE: u64 = 100;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// List the latest events, or the latest that match the filters, oldest first.
    List(Box<ListArgs>),
    /// Export a chain as JSON lines, which `verify --file` can check later.
    Export(ExportArgs),
    /// Verify the hashes and checkpoints of a chain. If it is broken, reports the first invalid record and exits with
    /// code 1.
    Verify(VerifyArgs),
    /// Set how long events are retained.
    Retain(RetainArgs),
    /// Erase the content of an event. Its number and time are kept, and the chain remains valid.
    Erase(EraseArgs),
}

/// Selects an audit chain.
#[derive(Args, Clone)]
pub(crate) struct ChainArgs {
    /// Realm ID. Default: the cluster's own chain; `WOAD_REALM` is ignored here.
    #[arg(long, value_name = "REALM")]
    realm: Option<String>,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    #[command(flatten)]
    chain: ChainArgs,
    #[command(flatten)]
    search: SearchArgs,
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
pub(crate) struct ExportArgs {
    #[command(flatten)]
    chain: ChainArgs,
    /// File to create, with mode 0600; - for standard output.
    #[arg(long, alias = "file", value_name = "FILE")]
    out: PathBuf,
}

#[derive(Args)]
#[group(id = "how_long", required = true, multiple = false, args = ["keep_for", "forever"])]
pub(crate) struct RetainArgs {
    #[command(flatten)]
    chain: ChainArgs,
    /// Prune events older than this, such as 365d, leaving a signed checkpoint. A number without a unit means days.
    #[arg(long, alias = "days", value_name = "TIME", value_parser = whole_days)]
    keep_for: Option<u32>,
    /// Keep all events. This is the default.
    #[arg(long)]
    forever: bool,
}

#[derive(Args)]
pub(crate) struct EraseArgs {
    /// Number of the event in its chain.
    number: u64,
    #[command(flatten)]
    chain: ChainArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Parses a duration that must be a whole number of days.
fn whole_days(text: &str) -> Result<u32, String> {
    const DAY: u64 = 24 * 3600;
    if let Ok(days) = text.trim().parse() {
        return Ok(days);
    }
    let seconds = span(text)?.as_secs();
    let days = u32::try_from(seconds / DAY).ok().filter(|_| seconds.is_multiple_of(DAY));
    days.ok_or_else(|| "expected whole days, such as 365d".to_owned())
}

impl ChainArgs {
    /// Builds a request for the selected chain, with the first endpoint for the cluster's chain and the second for a
    /// realm's.
    fn ask<B>(&self, cluster: &Endpoint<B>, realm: &Endpoint<B>, rest: &[&str]) -> Call {
        match &self.realm {
            Some(id) => Call::ask(realm, &[&[id.as_str()], rest].concat()),
            None => Call::ask(cluster, rest),
        }
    }

    async fn page(&self, operator: &Operator, from: u64, count: u64) -> Result<Value, Failure> {
        let call = self.ask(&EVENTS, &REALM_EVENTS, &[]);
        operator.call(call.with("from", &from.to_string()).with("count", &count.to_string())).await
    }
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::List(args) => show(operator, &args).await,
        Command::Export(args) => export(operator, args).await,
        Command::Verify(args) => verify::run(operator, args).await,
        Command::Retain(args) => retain(operator, args).await,
        Command::Erase(args) => erase(operator, args).await,
    }
}

async fn show(operator: &Operator, args: &ListArgs) -> Result<(), Failure> {
    let from = match args.from {
        None if args.limit > PAGE || !args.search.is_empty() => {
            return search::run(operator, &args.chain, &args.search, args.limit).await;
        }
        Some(_) if args.limit > PAGE => {
            return Err(Failure::Usage(format!("--from lists at most {PAGE} events; use a smaller --limit")));
        }
        Some(from) => from,
        None => {
            let seen = args.chain.page(operator, u64::MAX, 1).await?;
            let count = seen.get("count").and_then(Value::as_u64).unwrap_or_default();
            (count + 1).saturating_sub(args.limit)
        }
    };
    let page = args.chain.page(operator, from, args.limit).await?;
    let names = events::names(operator, args.chain.realm.as_deref(), &page).await;
    operator.output.show(&page, |page| events::table(page, &names, operator.output.is_wide()))
}

async fn export(operator: &Operator, args: ExportArgs) -> Result<(), Failure> {
    let failed = |source: io::Error| Failure::File { path: args.out.clone(), source };
    let mut out: Box<dyn Write> = if args.out == Path::new("-") {
        Box::new(BufWriter::new(io::stdout()))
    } else {
        Box::new(BufWriter::new(private_file::create(&args.out).map_err(failed)?))
    };
    let mut pages = Pages::new(operator, &args.chain);
    let mut written = 0_u64;
    while let Some(parts) = pages.next().await? {
        for part in parts {
            written += u64::from(matches!(part, Part::Record(_)));
            line(&mut out, &part).map_err(failed)?;
        }
    }
    out.flush().map_err(failed)?;
    note(&format!("{written} events written"));
    Ok(())
}

fn line(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer(&mut *out, value)?;
    out.write_all(b"\n")
}

async fn retain(operator: &Operator, args: RetainArgs) -> Result<(), Failure> {
    let retention = Retention { keep_days: args.keep_for };
    let call = match &args.chain.realm {
        Some(realm) => Call::send(&RETAIN_REALM_EVENTS, &[realm], &retention),
        None => Call::send(&RETAIN_EVENTS, &[], &retention),
    };
    operator
        .tell(call, |answer| match answer.get("keep_days").and_then(Value::as_u64) {
            Some(days) => format!("events are kept for {days} days\n"),
            None => "events are kept forever\n".to_owned(),
        })
        .await
}

async fn erase(operator: &Operator, args: EraseArgs) -> Result<(), Failure> {
    let number = args.number;
    let question = format!("Erase the content of event {number}? It cannot be restored.");
    let one = args.chain.ask(&EVENTS, &REALM_EVENTS, &[]).with("from", &number.to_string()).with("count", "1");
    let is_it = |event: &Value| event.get("number").and_then(Value::as_u64) == Some(number);
    let what = (&*format!("event {number} in this chain"), "audit list");
    operator.confirm_listed(&args.confirmation, (one, "events"), is_it, what, &question).await?;
    operator.call(args.chain.ask(&ERASE_EVENT, &ERASE_REALM_EVENT, &[&number.to_string()])).await?;
    operator.output.show(&json!({ "erased": number }), |_| format!("event {number} is erased\n"))
}
