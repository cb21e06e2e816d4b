//! `woadctl invitation create`: invites one address, or a list of addresses.

use std::path::Path;

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::invitation::{CreateInvitationRequest, INVITE};
use woad_text_file::address_list::{self, ListEntry};

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::commands::idempotency::IdempotencyArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{extract_rows, format_cell, render_columns};

const STANDARD_INPUT: &str = "-";

#[derive(Args)]
pub(crate) struct CreateInvitationArgs {
    /// Realm ID.
    realm: String,
    /// One or more email addresses, each optionally as `Name <address>`; - reads a list from standard input.
    #[arg(required = true, value_name = "EMAIL")]
    emails: Vec<String>,
    /// Group that the invitee joins, by ID or full name; can be repeated.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    /// Name of the invitee, for the greeting. Only for a single address.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    name: String,
    /// Language of the email, such as de. Default: the realm's language.
    #[arg(long, value_name = "LANGUAGE", default_value = "", hide_default_value = true)]
    language: String,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

impl CreateInvitationArgs {
    fn read_entries(&self) -> Result<Vec<ListEntry>, CliError> {
        let mut text = String::new();
        for argument in &self.emails {
            if argument == STANDARD_INPUT {
                text.push_str(&input::read_text(Path::new(argument))?);
            } else {
                text.push_str(argument);
            }
            text.push('\n');
        }
        Ok(address_list::parse(&text))
    }

    fn build_call(&self, entry: &ListEntry, idempotency_key: String) -> ApiCall {
        let body = CreateInvitationRequest {
            email: entry.address.clone(),
            name: if self.name.is_empty() { entry.name.clone() } else { self.name.clone() },
            language: self.language.clone(),
            groups: self.groups.clone(),
        };
        ApiCall::with_body(&INVITE, &[&self.realm], &body).with_idempotency_key(idempotency_key)
    }
}

pub(super) async fn run(operator: &OperatorContext, args: &CreateInvitationArgs) -> Result<(), CliError> {
    let result = match args.read_entries()?.as_slice() {
        [] => Err(CliError::Usage("the list has no email address".to_owned())),
        [entry] if args.emails != [STANDARD_INPUT] => {
            let render = |created: &Value| format!("{} is invited\n", format_cell(created, "email"));
            operator.call_and_show(args.build_call(entry, args.idempotency.key()), render).await
        }
        [_, _, ..] if !args.name.is_empty() => {
            Err(CliError::Usage("--name is for a single address; write each as \"Name <address>\"".to_owned()))
        }
        entries => invite_all(operator, args, entries).await,
    };
    result.map_err(|failure| args.idempotency.add_retry_hint(failure))
}

/// Invites each entry and prints its result. An invalid address is skipped; any other failure stops the list.
async fn invite_all(
    operator: &OperatorContext,
    args: &CreateInvitationArgs,
    entries: &[ListEntry],
) -> Result<(), CliError> {
    let key = args.idempotency.key();
    let mut results = Vec::new();
    let mut invited = 0_usize;
    let mut interruption = None;
    for (index, entry) in entries.iter().enumerate() {
        match operator.call(args.build_call(entry, format!("{key}-{index}"))).await {
            Ok(created) => {
                invited += 1;
                let id = created.get("id");
                results.push(json!({ "email": entry.address, "name": entry.name, "result": "invited", "id": id }));
            }
            Err(CliError::Rejected { status: 400, detail, .. }) => {
                results.push(json!({ "email": entry.address, "name": entry.name, "result": detail }));
            }
            Err(failure) if invited == 0 => return Err(failure),
            Err(failure) => {
                interruption = Some((entry, failure));
                break;
            }
        }
    }
    operator.output.print(&json!({ "results": results }), |response| {
        render_columns(&["EMAIL", "NAME", "RESULT"], &extract_rows(response, "results", &["email", "name", "result"]))
    })?;
    match interruption {
        Some((_, failure @ CliError::OutcomeUnknown(_))) => Err(failure),
        Some((entry, failure)) => Err(CliError::Aborted(format!(
            "stopped at {}: {failure}. To continue, repeat the command with --idempotency-key {key}",
            entry.address
        ))),
        None if invited < entries.len() => {
            Err(CliError::Aborted(format!("invited only {invited} of {} entries", entries.len())))
        }
        None => Ok(()),
    }
}
