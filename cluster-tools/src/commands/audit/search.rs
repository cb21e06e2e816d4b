//! `woadctl audit list` with words that say which events.

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{SEARCH_EVENTS, SEARCH_REALM_EVENTS};

use super::{ChainArgs, Operator, PAGE, events};
use crate::failure::Failure;
use crate::moment::{Moment, since, until};
use crate::output::note;

/// Which events. Each option leaves out those that it does not fit.
#[derive(Args)]
#[group(id = "search", multiple = true)]
pub(super) struct SearchArgs {
    /// Only what happened to this person, or was done by them: a user name, or the id, also of somebody deleted.
    #[arg(long, alias = "person", value_name = "USER", requires = "realm")]
    user: Option<String>,
    /// Only what this one did: a user name, a client's id, an operator as the list names them, or `system`.
    #[arg(long, value_name = "WHO")]
    actor: Option<String>,
    /// Only events of this name, as `user.suspend`, or all whose names begin so, as `user.`
    #[arg(long, value_name = "EVENT")]
    event: Option<String>,
    /// Only from then on: "2027-01-31 12:00", a day, or how long ago, as 2h.
    #[arg(long, value_name = "TIME", value_parser = since)]
    since: Option<Moment>,
    /// Only until then. A day is meant with all of it.
    #[arg(long, value_name = "TIME", value_parser = until)]
    until: Option<Moment>,
    /// Only what was asked for from this address, or from a network such as 10.0.0.0/8.
    #[arg(long, value_name = "ADDRESS")]
    address: Option<String>,
    /// Only events with lower numbers, for the next page: what the page before told.
    #[arg(long, value_name = "NUMBER")]
    before: Option<u64>,
}

impl SearchArgs {
    /// The query's parameters, without the place where it goes on.
    fn parameters(&self) -> impl Iterator<Item = (&'static str, String)> {
        let moment = |moment: Option<Moment>| moment.map(|moment| moment.0.to_string());
        let parameters = [
            ("person", self.user.clone()),
            ("actor", self.actor.clone()),
            ("event", self.event.clone()),
            ("since_ms", moment(self.since)),
            ("until_ms", moment(self.until)),
            ("address", self.address.clone()),
        ];
        parameters.into_iter().filter_map(|(name, value)| Some((name, value?)))
    }

    /// Whether all events are meant.
    pub(super) fn is_empty(&self) -> bool {
        self.before.is_none() && self.parameters().next().is_none()
    }
}

/// Shows the newest events that fit, the oldest of them first as in every list of events.
pub(crate) async fn run(operator: &Operator, chain: &ChainArgs, args: &SearchArgs, limit: u64) -> Result<(), Failure> {
    let (mut found, mut before): (Vec<Value>, _) = (Vec::new(), args.before);
    // A node looks at some thousand events for an answer: that it found none does not mean that there is none.
    loop {
        let call = chain.ask(&SEARCH_EVENTS, &SEARCH_REALM_EVENTS, &[]);
        let call = args.parameters().fold(call, |call, (name, value)| call.with(name, &value));
        let call = before.iter().fold(call, |call, before| call.with("before", &before.to_string()));
        let left = limit - found.len() as u64;
        let mut answer = operator.call(call.with("count", &left.min(PAGE).to_string())).await?;
        let Some(Value::Array(events)) = answer.get_mut("events").map(Value::take) else { return Err(Failure::Answer) };
        found.extend(events);
        before = answer.get("next").and_then(Value::as_u64);
        if before.is_none() || found.len() as u64 >= limit {
            break;
        }
    }
    found.reverse();
    let page = json!({ "events": found, "next": before });
    let names = events::names(operator, chain.realm.as_deref(), &page).await;
    operator.output.show(&page, |page| events::table(page, &names, operator.output.is_wide()))?;
    if let Some(before) = before {
        note(&format!("there may be older ones: add --before {before}"));
    }
    Ok(())
}
