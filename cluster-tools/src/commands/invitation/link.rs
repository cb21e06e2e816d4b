//! `woadctl invitation link`: manages invitation links.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::invitation::{CREATE_LINK, CreateInvitationLinkRequest, LIST_LINKS, REVOKE_LINK};

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::commands::idempotency::IdempotencyArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{extract_rows, render_columns, render_key_values};
use crate::timestamp::{EpochMillis, parse_end};

#[derive(Subcommand)]
pub(crate) enum LinkCommand {
    /// Create an invitation link. Its URL is shown only once.
    Create(CreateLinkArgs),
    /// List the invitation links that have not expired.
    List {
        /// Realm ID.
        realm: String,
    },
    /// Revoke an invitation link. Users who have joined through it remain members.
    Revoke {
        /// Realm ID.
        realm: String,
        /// Link ID.
        id: String,
    },
}

#[derive(Args)]
pub(crate) struct CreateLinkArgs {
    /// Realm ID.
    realm: String,
    /// Purpose of the link, such as the title of a course. Its holders see it.
    name: String,
    /// Number of users who may join through the link.
    #[arg(long, value_name = "NUMBER")]
    max_uses: u32,
    /// Last day, or the time at which the link expires. Default: in 14 days.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: Option<EpochMillis>,
    /// Group that its users join, by ID or full name; can be repeated.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

const CREATED_FIELDS: [(&str, &str); 5] =
    [("url", "url"), ("id", "id"), ("groups", "groups"), ("maximum uses", "max_uses"), ("expires", "expires_ms")];

fn render_list(response: &Value) -> String {
    render_columns(
        &["ID", "NAME", "GROUPS", "STATUS", "USES", "MAXIMUM", "EXPIRES"],
        &extract_rows(response, "links", &["id", "name", "groups", "status", "uses", "max_uses", "expires_ms"]),
    )
}

pub(super) async fn run(operator: &OperatorContext, command: LinkCommand) -> Result<(), CliError> {
    match command {
        LinkCommand::Create(CreateLinkArgs { realm, name, max_uses, ends, groups, idempotency }) => {
            let body = CreateInvitationLinkRequest { name, max_uses, expires_ms: ends.map(|time| time.0), groups };
            let call = ApiCall::with_body(&CREATE_LINK, &[&realm], &body).with_idempotency_key(idempotency.key());
            let created = operator.call(call).await.map_err(|failure| idempotency.add_retry_hint(failure))?;
            print_note(if created.get("url").is_some() {
                "the URL is shown only once; anyone who has it can join"
            } else {
                "an earlier request created this link; if you do not have its URL, revoke it and create another"
            });
            operator.output.print(&created, |link| render_key_values(link, &CREATED_FIELDS))
        }
        LinkCommand::List { realm } => operator.call_and_show(ApiCall::new(&LIST_LINKS, &[&realm]), render_list).await,
        LinkCommand::Revoke { realm, id } => {
            operator.call(ApiCall::new(&REVOKE_LINK, &[&realm, &id])).await?;
            operator.output.print(&json!({ "revoked": id }), |_| format!("invitation link {id} is revoked\n"))
        }
    }
}
