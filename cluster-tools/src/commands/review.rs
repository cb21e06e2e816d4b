//! `woadctl review`: manages access reviews.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::authorisation::{
    ANSWER, APPROVE_REVIEW, CANCEL_REVIEW, CREATE_REVIEW, EXTEND_REVIEW, ExtendReviewRequest, REPORT, REVIEWS,
    ReviewAnswer,
};

use super::Operator;
use super::report::{self, Form};
use super::role::HolderArgs;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::moment::{Moment, end};
use crate::table::{cell, columns, list, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Start an access review. It opens once its list of entries is complete.
    Create(CreateArgs),
    /// List the access reviews.
    List(RealmArgs),
    /// List the entries of an access review, with the decision on each.
    Show(ShowArgs),
    /// Confirm an access.
    Keep(AnswerArgs),
    /// Revoke an access immediately.
    Withdraw(AnswerArgs),
    /// Extend the deadline of an access review. A held review accepts decisions again.
    Extend(ExtendArgs),
    /// Close an access review without revoking the unanswered entries.
    Cancel(ConfirmedArgs),
    /// Allow a held access review to revoke its unanswered entries.
    Approve(ConfirmedArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// Realm ID.
    realm: String,
    /// Name of the access review.
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// Review the roles of this client. Default: the roles of the realm.
    #[arg(long, value_name = "CLIENT", conflicts_with = "group")]
    application: Option<String>,
    /// Review the members of this group. Its managers can also decide.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Deadline for decisions; a date includes that whole day.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Moment,
    /// Revoke the entries that are not confirmed by the deadline. If these are more than 5 % and more than ten, the
    /// review is held for approval.
    #[arg(long)]
    withdraw_unanswered: bool,
}

#[derive(Args)]
struct Campaign {
    /// Realm ID.
    realm: String,
    /// Number of the access review.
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
    /// Role, such as wiki/editor. Omit it in the review of a group.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
}

#[derive(Args)]
pub(crate) struct ExtendArgs {
    #[command(flatten)]
    campaign: Campaign,
    /// New deadline; a date includes that whole day.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    ends: Moment,
}

#[derive(Args)]
pub(crate) struct ConfirmedArgs {
    #[command(flatten)]
    campaign: Campaign,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl ConfirmedArgs {
    /// Checks that the access review exists, then asks for confirmation.
    async fn confirm(&self, operator: &Operator, question: &str) -> Result<(), Failure> {
        let Campaign { realm, id } = &self.campaign;
        let is_it = |review: &Value| review.get("id").and_then(Value::as_u64) == Some(*id);
        let (look, what) = (Call::ask(&REVIEWS, &[realm]), format!("access review {id}"));
        operator.confirm_listed(&self.confirmation, (look, "reviews"), is_it, (&what, "review list"), question).await
    }
}

fn held(answer: &Value) -> impl Iterator<Item = &Value> {
    list(answer, "reviews").iter().filter(|review| cell(review, "state") == "held")
}

fn held_counts(review: &Value) -> String {
    format!("unanswered entries: {}, users affected: {}", cell(review, "held"), cell(review, "held_users"))
}

/// Renders a line for each held access review, with the commands that resolve it.
fn held_notes(answer: &Value) -> String {
    let note = |review: &Value| {
        let (id, counts) = (cell(review, "id"), held_counts(review));
        format!("access review {id} is held ({counts}): woadctl review approve, extend or cancel\n")
    };
    held(answer).map(note).collect()
}

async fn answer(
    operator: &Operator,
    AnswerArgs { campaign, holder, role }: AnswerArgs,
    keep: bool,
) -> Result<(), Failure> {
    let body = ReviewAnswer { user: holder.user, group: holder.group, role, keep };
    let done = if keep { "the access is confirmed" } else { "the access is revoked" };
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
                    format!("access review {} has started\n", cell(answer, "id"))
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
                columns(&["ID", "STATE", "APPLICATION", "GROUP", "ENDS", "REVOKES UNANSWERED", "NAME"], &rows)
                    + &held_notes(answer)
            };
            operator.tell(Call::ask(&REVIEWS, &[&realm]), table).await
        }
        Command::Show(ShowArgs { campaign: Campaign { realm, id }, form }) => {
            report::show(operator, form, || Call::ask(&REPORT, &[&realm, "review"]).with("review", &id.to_string()))
                .await
        }
        Command::Keep(args) => answer(operator, args, true).await,
        Command::Withdraw(args) => answer(operator, args, false).await,
        Command::Extend(ExtendArgs { campaign: Campaign { realm, id }, ends }) => {
            let call = Call::send(&EXTEND_REVIEW, &[&realm, &id.to_string()], &ExtendReviewRequest { ends_ms: ends.0 });
            operator.order(call, format!("access review {id} is extended")).await
        }
        Command::Cancel(args) => {
            let Campaign { realm, id } = &args.campaign;
            args.confirm(operator, &format!("Cancel access review {id}? It cannot be reopened.")).await?;
            operator
                .order(Call::ask(&CANCEL_REVIEW, &[realm, &id.to_string()]), format!("access review {id} is cancelled"))
                .await
        }
        Command::Approve(args) => {
            let Campaign { realm, id } = &args.campaign;
            let answer = operator.call(Call::ask(&REVIEWS, &[realm])).await?;
            let review = held(&answer).find(|review| cell(review, "id") == id.to_string());
            let counts = review.map(|review| format!(" ({})", held_counts(review))).unwrap_or_default();
            args.confirm(operator, &format!("Revoke every unanswered entry of access review {id}{counts}?"))
                .await?;
            let done = format!("access review {id} is revoking its unanswered entries");
            operator.order(Call::ask(&APPROVE_REVIEW, &[realm, &id.to_string()]), done).await
        }
    }
}
