//! `woadctl audit list` with filters.

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::audit::{SEARCH_EVENTS, SEARCH_REALM_EVENTS};

use super::{AuditChainArgs, MAX_PAGE_SIZE, OperatorContext, view};
use crate::error::CliError;
use crate::output::print_note;
use crate::timestamp::{EpochMillis, parse_since, parse_until};

/// Event filters. An event must match all of them.
#[derive(Args)]
#[group(id = "search", multiple = true)]
pub(super) struct SearchAuditArgs {
    /// Only events that concern or were caused by this user, by user name or ID. The ID of a deleted user also works.
    #[arg(long, alias = "person", value_name = "USER", requires = "realm")]
    user: Option<String>,
    /// Only events caused by this actor: a user name, a client ID, an operator as shown in the list, or `system`.
    #[arg(long, value_name = "ACTOR")]
    actor: Option<String>,
    /// Only events with this name, such as `user.suspend`, or with this prefix, such as `user.`
    #[arg(long, value_name = "EVENT")]
    event: Option<String>,
    /// Only events from this time on: "2027-01-31 12:00", a date, or a duration ago, such as 2h.
    #[arg(long, value_name = "TIME", value_parser = parse_since)]
    since: Option<EpochMillis>,
    /// Only events up to this time. A date includes that whole day.
    #[arg(long, value_name = "TIME", value_parser = parse_until)]
    until: Option<EpochMillis>,
    /// Only events requested from this IP address, or from a network such as 10.0.0.0/8.
    #[arg(long, alias = "address", value_name = "ADDRESS")]
    ip: Option<String>,
    /// Only events with a lower number. To get the next page, pass the number that the previous page printed.
    #[arg(long, value_name = "NUMBER")]
    before: Option<u64>,
}

impl SearchAuditArgs {
    /// Returns the query parameters, without the cursor.
    fn parameters(&self) -> impl Iterator<Item = (&'static str, String)> {
        let format_millis = |timestamp: Option<EpochMillis>| timestamp.map(|timestamp| timestamp.0.to_string());
        let parameters = [
            ("person", self.user.clone()),
            ("actor", self.actor.clone()),
            ("event", self.event.clone()),
            ("since_ms", format_millis(self.since)),
            ("until_ms", format_millis(self.until)),
            ("address", self.ip.clone()),
        ];
        parameters.into_iter().filter_map(|(name, value)| Some((name, value?)))
    }

    /// Returns whether no filter is set.
    pub(super) fn is_empty(&self) -> bool {
        self.before.is_none() && self.parameters().next().is_none()
    }
}

/// Prints the latest matching events, oldest first like every list of events.
pub(crate) async fn run(
    operator: &OperatorContext,
    chain: &AuditChainArgs,
    args: &SearchAuditArgs,
    limit: u64,
) -> Result<(), CliError> {
    let mut matched: Vec<Value> = Vec::new();
    let mut before = args.before;
    let mut failure = None;
    // A node scans only a few thousand events per request, so an empty page does not mean that there are no matches.
    loop {
        let call = chain.build_call(&SEARCH_EVENTS, &SEARCH_REALM_EVENTS, &[]);
        let call = args.parameters().fold(call, |call, (name, value)| call.query(name, &value));
        let call = before.iter().fold(call, |call, before| call.query("before", &before.to_string()));
        let remaining = limit - matched.len() as u64;
        let mut response = match operator.call(call.query("count", &remaining.min(MAX_PAGE_SIZE).to_string())).await {
            // An unreadable part of the archive must not hide the newer events.
            Err(error) if !matched.is_empty() => {
                failure = Some(error);
                break;
            }
            response => response?,
        };
        let Some(Value::Array(events)) = response.get_mut("events").map(Value::take) else {
            return Err(CliError::InvalidResponse);
        };
        matched.extend(events);
        before = response.get("next").and_then(Value::as_u64);
        if before.is_none() || matched.len() as u64 >= limit {
            break;
        }
    }
    matched.reverse();
    let page = json!({ "events": matched, "next": before });
    let names = view::resolve_names(operator, chain.realm.as_deref(), &page).await;
    operator.output.print(&page, |page| view::render_table(page, &names, operator.output.is_wide()))?;
    if let Some(before) = before.filter(|_| failure.is_none()) {
        print_note(&format!("there may be older events; add --before {before}"));
    }
    failure.map_or(Ok(()), Err)
}
