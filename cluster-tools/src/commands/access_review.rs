//! `woadctl review`: manages access reviews.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::access_review::{
    APPROVE_REVIEW, CANCEL_REVIEW, CREATE_REVIEW, DECIDE_REVIEW, DecideReviewRequest, EXTEND_REVIEW,
    ExtendReviewRequest, REVIEWS,
};
use woad_admin_api::report::REPORT;

use super::report::{self, ReportFormatArgs};
use super::role::RoleHolderArgs;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, format_cell, render_columns};
use crate::timestamp::{EpochMillis, parse_end};

#[derive(Subcommand)]
pub(crate) enum ReviewCommand {
    /// Start an access review. It opens once its list of entries is complete.
    Create(CreateReviewArgs),
    /// List the access reviews.
    List(ListReviewsArgs),
    /// List the entries of an access review, with the decision on each.
    Show(ShowReviewArgs),
    /// Confirm an access.
    Keep(ReviewDecisionArgs),
    /// Revoke an access immediately.
    #[command(alias = "withdraw")]
    Revoke(ReviewDecisionArgs),
    /// Extend the deadline of an access review. A held review accepts decisions again.
    Extend(ExtendReviewArgs),
    /// Close an access review without revoking the unanswered entries.
    Cancel(ConfirmReviewArgs),
    /// Allow a held access review to revoke its unanswered entries.
    Approve(ConfirmReviewArgs),
}

#[derive(Args)]
pub(crate) struct ListReviewsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateReviewArgs {
    /// Realm ID.
    realm: String,
    /// Name of the access review.
    #[arg(long, value_name = "TEXT")]
    name: String,
    /// Review the roles of this client. Default: the roles of the realm.
    #[arg(long, alias = "application", value_name = "CLIENT", conflicts_with = "group")]
    client: Option<String>,
    /// Review the members of this group. Its managers can also decide.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Deadline for decisions; a date includes that whole day.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: EpochMillis,
    /// Revoke the entries that are not confirmed by the deadline. If these are more than 5 % and more than ten, the
    /// review is held for approval.
    #[arg(long, alias = "withdraw-unanswered")]
    revoke_unanswered: bool,
}

#[derive(Args)]
struct ReviewArgs {
    /// Realm ID.
    realm: String,
    /// Number of the access review.
    id: u64,
}

#[derive(Args)]
pub(crate) struct ShowReviewArgs {
    #[command(flatten)]
    campaign: ReviewArgs,
    #[command(flatten)]
    report_format: ReportFormatArgs,
}

#[derive(Args)]
pub(crate) struct ReviewDecisionArgs {
    #[command(flatten)]
    campaign: ReviewArgs,
    #[command(flatten)]
    holder: RoleHolderArgs,
    /// Role, such as wiki/editor. Omit it in the review of a group.
    #[arg(long, value_name = "ROLE")]
    role: Option<String>,
}

#[derive(Args)]
pub(crate) struct ExtendReviewArgs {
    #[command(flatten)]
    campaign: ReviewArgs,
    /// New deadline; a date includes that whole day.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    ends: EpochMillis,
}

#[derive(Args)]
pub(crate) struct ConfirmReviewArgs {
    #[command(flatten)]
    campaign: ReviewArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl ConfirmReviewArgs {
    /// Checks that the access review exists, then asks for confirmation.
    async fn confirm(&self, operator: &OperatorContext, question: &str) -> Result<(), CliError> {
        let ReviewArgs { realm, id } = &self.campaign;
        let is_target = |review: &Value| review.get("id").and_then(Value::as_u64) == Some(*id);
        let lookup = ApiCall::new(&REVIEWS, &[realm]);
        let not_found = not_found_error(&format!("access review {id}"), "review list");
        operator.confirm_listed(&self.confirmation, lookup, "reviews", is_target, not_found, question).await
    }
}

fn held_reviews(response: &Value) -> impl Iterator<Item = &Value> {
    array_field(response, "reviews").iter().filter(|review| format_cell(review, "state") == "held")
}

fn format_held_counts(review: &Value) -> String {
    format!(
        "unanswered entries: {}, users affected: {}",
        format_cell(review, "held"),
        format_cell(review, "held_users")
    )
}

/// Renders a line for each held access review, with the commands that resolve it.
fn render_held_notes(response: &Value) -> String {
    let format_note = |review: &Value| {
        let id = format_cell(review, "id");
        let counts = format_held_counts(review);
        format!("access review {id} is held ({counts}): woadctl review approve, extend or cancel\n")
    };
    held_reviews(response).map(format_note).collect()
}

/// The decision on an entry of an access review.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReviewDecision {
    Keep,
    Revoke,
}

async fn record_decision(
    operator: &OperatorContext,
    ReviewDecisionArgs { campaign, holder, role }: ReviewDecisionArgs,
    decision: ReviewDecision,
) -> Result<(), CliError> {
    let keep = decision == ReviewDecision::Keep;
    let body = DecideReviewRequest { user: holder.user, group: holder.group, role, keep };
    let message = if keep { "the access is confirmed" } else { "the access is revoked" };
    operator
        .call_and_report(
            ApiCall::with_body(&DECIDE_REVIEW, &[&campaign.realm, &campaign.id.to_string()], &body),
            message.to_owned(),
        )
        .await
}

pub(crate) async fn run(operator: &OperatorContext, command: ReviewCommand) -> Result<(), CliError> {
    match command {
        ReviewCommand::Create(CreateReviewArgs { realm, name, client, group, ends, revoke_unanswered }) => {
            let body = json!({
                "name": name, "application": client, "group": group, "ends_ms": ends.0, "withdraw_unanswered": revoke_unanswered,
            });
            operator
                .call_and_show(ApiCall::with_body(&CREATE_REVIEW, &[&realm], &body), |response| {
                    format!("access review {} has started\n", format_cell(response, "id"))
                })
                .await
                .map_err(|failure| failure.with_option_name("ends_ms", "--ends"))
        }
        ReviewCommand::List(ListReviewsArgs { realm }) => {
            let render_table = |response: &_| {
                let rows = extract_rows(
                    response,
                    "reviews",
                    &["id", "state", "application", "group", "ends_ms", "withdraw_unanswered", "name"],
                );
                render_columns(&["ID", "STATE", "CLIENT", "GROUP", "DEADLINE", "REVOKES UNANSWERED", "NAME"], &rows)
                    + &render_held_notes(response)
            };
            operator.call_and_show(ApiCall::new(&REVIEWS, &[&realm]), render_table).await
        }
        ReviewCommand::Show(ShowReviewArgs { campaign: ReviewArgs { realm, id }, report_format }) => {
            report::show(operator, report_format, || {
                ApiCall::new(&REPORT, &[&realm, "review"]).query("review", &id.to_string())
            })
            .await
            .map_err(|failure| {
                if !failure.is_kind("no-such-review") {
                    return failure;
                }
                let missing = super::not_found_error(&format!("access review {id} in realm {realm}"), "review list");
                failure.with_message(missing.to_string())
            })
        }
        ReviewCommand::Keep(args) => record_decision(operator, args, ReviewDecision::Keep).await,
        ReviewCommand::Revoke(args) => record_decision(operator, args, ReviewDecision::Revoke).await,
        ReviewCommand::Extend(ExtendReviewArgs { campaign: ReviewArgs { realm, id }, ends }) => {
            let call = ApiCall::with_body(
                &EXTEND_REVIEW,
                &[&realm, &id.to_string()],
                &ExtendReviewRequest { ends_ms: ends.0 },
            );
            let result = operator.call_and_report(call, format!("access review {id} is extended")).await;
            result.map_err(|failure| failure.with_option_name("ends_ms", "--ends"))
        }
        ReviewCommand::Cancel(args) => {
            let ReviewArgs { realm, id } = &args.campaign;
            args.confirm(operator, &format!("Cancel access review {id}? It cannot be reopened.")).await?;
            operator
                .call_and_report(
                    ApiCall::new(&CANCEL_REVIEW, &[realm, &id.to_string()]),
                    format!("access review {id} is cancelled"),
                )
                .await
        }
        ReviewCommand::Approve(args) => {
            let ReviewArgs { realm, id } = &args.campaign;
            let response = operator.call(ApiCall::new(&REVIEWS, &[realm])).await?;
            let review = held_reviews(&response).find(|review| format_cell(review, "id") == id.to_string());
            let counts = review.map_or_default(|review| format!(" ({})", format_held_counts(review)));
            args.confirm(operator, &format!("Revoke every unanswered entry of access review {id}{counts}?")).await?;
            let message = format!("access review {id} is revoking its unanswered entries");
            operator.call_and_report(ApiCall::new(&APPROVE_REVIEW, &[realm, &id.to_string()]), message).await
        }
    }
}
