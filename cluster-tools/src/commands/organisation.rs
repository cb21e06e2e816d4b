//! `woadctl organisation`: manages organisations.

use std::path::PathBuf;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clap::{Args, Subcommand};
use serde_json::json;
use woad_admin_api::authorisation::{DELETE_ORGANISATION, ORGANISATIONS, REPORT, SET_ORGANISATION};

use super::{Operator, report};
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::output::note;
use crate::table::{cell, columns, list, rows};

/// The maximum number of bytes read from a logo. The node enforces and reports its own limit.
const MAX_LOGO: u64 = 512 * 1024;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Turn a group into an organisation, or replace its organisation settings. The logo is kept unless another is
    /// given.
    Set(SetArgs),
    /// List the organisations.
    List(RealmArgs),
    /// Delete an organisation and disable its identity source. The group and all accounts are kept.
    Delete(DeleteArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
struct GroupArgs {
    /// Realm ID.
    realm: String,
    /// Group of the organisation, by ID or full name.
    group: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    of: GroupArgs,
    /// Name shown on the sign-in page.
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// Email domain whose users are directed to the organisation's sign-in page; can be repeated.
    #[arg(long = "domain", value_name = "DOMAIN")]
    domains: Vec<String>,
    /// Identity source of the organisation's users. Accounts that it creates join the group.
    #[arg(long, value_name = "MANAGER")]
    identity_manager: Option<String>,
    /// PNG logo for the sign-in page; an empty file removes it.
    #[arg(long, value_name = "FILE")]
    logo_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    of: GroupArgs,
    /// Keep the identity source enabled.
    #[arg(long)]
    keep_identity_manager: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Set(SetArgs { of: GroupArgs { realm, group }, name, domains, identity_manager, logo_file }) => {
            let logo =
                logo_file.map(|path| input::bytes(&path, MAX_LOGO)).transpose()?.map(|png| BASE64_STANDARD.encode(png));
            let body = json!({ "name": name, "domains": domains, "identity_manager": identity_manager, "logo": logo });
            operator
                .order(
                    Call::send(&SET_ORGANISATION, &[&realm], &body).with("group", &group),
                    format!("{group} is an organisation"),
                )
                .await
        }
        Command::List(RealmArgs { realm }) => {
            let table = |answer: &_| {
                let rows = rows(answer, "organisations", &["group", "name", "domains", "identity_manager"]);
                columns(&["GROUP", "NAME", "DOMAINS", "IDENTITY SOURCE"], &rows)
            };
            operator.tell(Call::ask(&ORGANISATIONS, &[&realm]), table).await
        }
        Command::Delete(DeleteArgs { of: GroupArgs { realm, group }, keep_identity_manager, confirmation }) => {
            let stranded =
                report::whole(operator, || Call::ask(&REPORT, &[&realm, "stranded"]).with("group", &group)).await?;
            let names: Vec<String> = list(&stranded, "rows").iter().map(|person| cell(person, "user_name")).collect();
            if !names.is_empty() && !keep_identity_manager {
                note(&format!("{} would have no way left to sign in: {}", names.len(), names.join(", ")));
            }
            confirmation
                .ask(&format!("Delete organisation {group} of realm {realm}? Its group and all accounts are kept."))?;
            let call = Call::ask(&DELETE_ORGANISATION, &[&realm]).with("group", &group);
            operator
                .delete(call.with("keep_identity_manager", &keep_identity_manager.to_string()), "organisation", group)
                .await
        }
    }
}
