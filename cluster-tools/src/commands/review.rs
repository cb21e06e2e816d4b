//! `woadctl review …`

use clap::{Args, Subcommand};
use serde_json::json;
use woad_wire::authorisation::{ANSWER, CREATE_REVIEW, REPORT, REVIEWS, ReviewAnswer};

use super::Operator;
use super::moment::{Moment, end};
use super::report::{self, Form};
use super::role::HolderArgs;
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{cell, columns, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Begin a campaign. It opens when its list is complete.
    Create(CreateArgs),
    /// List the campaigns.
    List(RealmArgs),
    /// List each access of a campaign with its answer.
    Show(ShowArgs),
    /// Confirm an access.
    Keep(AnswerArgs),
    /// Withdraw an access, at once.
    Withdraw(AnswerArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// The realm's id.
    realm: String,
    /// What it is called.
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// Review the roles of this client. Default: the roles of the realm.
    #[arg(long, value_name = "CLIENT", conflicts_with = "group")]
    application: Option<String>,
    /// Review the members of this group. Its managers can answer, too.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Until when it takes answers; a day is meant with all of it.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Moment,
    /// Withdraw what nobody has confirmed by then.
    #[arg(long)]
    withdraw_unanswered: bool,
}

#[derive(Args)]
struct Campaign {
    /// The realm's id.
    realm: String,
    /// The campaign's number.
    id: u64,
}

#[derive(Args)]
pub(crate) struct ShowArgs {
    #[command(flatten)]
    campaign: Campaign,
    #[command(flatten)]
    form: Form,
}

#[derive(Args)]
pub(crate) struct AnswerArgs {
    #[command(flatten)]
    campaign: Campaign,
    #[command(flatten)]
    holder: HolderArgs,
    /// The role, as wiki/editor; none in a campaign about a group.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
}

async fn answer(
    operator: &Operator,
    AnswerArgs { campaign, holder, role }: AnswerArgs,
    keep: bool,
) -> Result<(), Failure> {
    let body = ReviewAnswer { user: holder.user, group: holder.group, role, keep };
    let done = if keep { "the access is confirmed" } else { "the access is withdrawn" };
    operator.order(Call::send(&ANSWER, &[&campaign.realm, &campaign.id.to_string()], &body), done.to_owned()).await
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(CreateArgs { realm, name, application, group, ends, withdraw_unanswered }) => {
            let body = json!({
                "name": name, "application": application, "group": group, "ends_ms": ends.0, "withdraw_unanswered": withdraw_unanswered,
            });
            operator
                .tell(Call::send(&CREATE_REVIEW, &[&realm], &body), |answer| {
                    format!("campaign {} has begun\n", cell(answer, "id"))
                })
                .await
        }
        Command::List(RealmArgs { realm }) => {
            let table = |answer: &_| {
                let rows = rows(
                    answer,
                    "reviews",
                    &["id", "state", "application", "group", "ends_ms", "withdraw_unanswered", "name"],
                );
                columns(&["ID", "STATE", "APPLICATION", "GROUP", "ENDS", "WITHDRAWS UNANSWERED", "NAME"], &rows)
            };
            operator.tell(Call::ask(&REVIEWS, &[&realm]), table).await
        }
        Command::Show(ShowArgs { campaign: Campaign { realm, id }, form }) => {
            report::show(operator, form, || Call::ask(&REPORT, &[&realm, "review"]).with("review", &id.to_string()))
                .await
        }
        Command::Keep(args) => answer(operator, args, true).await,
        Command::Withdraw(args) => answer(operator, args, false).await,
    }
}
