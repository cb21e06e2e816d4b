//! `woadctl source idp`: inspects and blocks the identity providers of a SAML source, and gives them rules.

use std::fmt::Write as _;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::federation::{self as api, RevokeIdpAccessRequest, UpdateIdpRequest};

use super::SourceArgs;
use super::settings::to_setting_name;
use crate::admin::{ApiCall, Paginator};
use crate::commands::OperatorContext;
use crate::commands::federation::render_rejections;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns, render_key_values, sanitise_text};
use crate::units::pluralise;

#[derive(Subcommand)]
pub(crate) enum IdpCommand {
    /// List the identity providers of a SAML source.
    List(ListIdpsArgs),
    /// Show an identity provider's contacts, rules and recent rejections.
    Show(IdpArgs),
    /// Reject all sign-ins at an identity provider, and revoke the sessions and tokens of its users.
    Block(BlockIdpArgs),
    /// Allow sign-ins at an identity provider again.
    Unblock(IdpArgs),
    /// Replace the settings that differ for an identity provider's users.
    Update(UpdateIdpArgs),
}

#[derive(Args)]
pub(crate) struct ListIdpsArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// List only those whose name, entity ID or scope contains this text.
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
}

#[derive(Args)]
pub(crate) struct IdpArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Entity ID of the identity provider.
    entity_id: String,
}

#[derive(Args)]
pub(crate) struct BlockIdpArgs {
    #[command(flatten)]
    idp: IdpArgs,
    /// Leave existing sessions and tokens valid.
    #[arg(long)]
    keep_sessions: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct UpdateIdpArgs {
    #[command(flatten)]
    idp: IdpArgs,
    /// A setting of the source with its value for this identity provider, such as jit=create; can be repeated. The list
    /// is replaced as a whole, and an empty value clears it.
    #[arg(long = "rule", value_name = "SETTING=VALUE", required = true)]
    rules: Vec<String>,
}

fn format_rules(idp: &Value) -> String {
    let rules = idp.get("rules").and_then(Value::as_object).into_iter().flatten();
    sanitise_text(
        &rules
            .map(|(name, value)| format!("{name}={}", value.as_str().unwrap_or_default()))
            .collect::<Vec<_>>()
            .join("; "),
    )
}

fn render_list(response: &Value) -> String {
    let build_row = |idp: &Value| {
        ["entity_id", "name", "blocked"]
            .map(|field| format_cell(idp, field))
            .into_iter()
            .chain([format_rules(idp)])
            .collect()
    };
    render_columns(
        &["ENTITY ID", "NAME", "BLOCKED", "RULES"],
        &array_field(response, "idps").iter().map(build_row).collect::<Vec<_>>(),
    )
}

fn render_idp(idp: &Value) -> String {
    let describe_contact =
        |contact: &Value| format!("{} ({})", format_cell(contact, "email"), format_cell(contact, "kind"));
    let mut fields = idp.as_object().cloned().unwrap_or_default();
    fields.insert("rules".to_owned(), format_rules(idp).into());
    fields.insert("contacts".to_owned(), array_field(idp, "contacts").iter().map(describe_contact).collect());
    let labels = [
        ("entity ID", "entity_id"),
        ("name", "name"),
        ("blocked", "blocked"),
        ("rules", "rules"),
        ("registrar", "registrar"),
        ("scopes", "scopes"),
        ("categories", "categories"),
        ("contacts", "contacts"),
        ("help page", "error_url"),
        ("certificate expires", "certificate_expires_ms"),
    ];
    let mut out = render_key_values(&fields.into(), &labels);
    if !array_field(idp, "rejections").is_empty() {
        // Writing to a string cannot fail.
        let _ = write!(out, "\n{}", render_rejections(idp));
    }
    out
}

impl IdpArgs {
    async fn show(&self, operator: &OperatorContext) -> Result<(), CliError> {
        let page = operator
            .call(ApiCall::new(&api::IDPS, &self.source.path_params()).query("entity_id", &self.entity_id))
            .await?;
        operator.output.print(array_field(&page, "idps").first().ok_or(CliError::InvalidResponse)?, render_idp)
    }

    async fn update(
        &self,
        operator: &OperatorContext,
        blocked: Option<bool>,
        rules: Option<Vec<String>>,
    ) -> Result<(), CliError> {
        let body = UpdateIdpRequest { entity_id: self.entity_id.clone(), blocked, rules };
        operator.call(ApiCall::with_body(&api::UPDATE_IDP, &self.source.path_params(), &body)).await.map(drop)
    }

    /// Revokes the access of all the identity provider's users, and returns their number.
    async fn revoke_access(&self, operator: &OperatorContext) -> Result<usize, CliError> {
        let mut body = RevokeIdpAccessRequest { entity_id: self.entity_id.clone(), after: None };
        let mut total = 0;
        loop {
            let build_call = || ApiCall::with_body(&api::REVOKE_IDP_ACCESS, &self.source.path_params(), &body);
            let step = operator.admin.call_with_retries(build_call).await.map_err(|error| {
                CliError::Aborted(format!(
                    "the identity provider is blocked, but not all sessions are revoked; run the command again: {error}"
                ))
            })?;
            total += step
                .get("revoked")
                .and_then(Value::as_u64)
                .and_then(|count| usize::try_from(count).ok())
                .unwrap_or_default();
            body.after = step.get("next").and_then(Value::as_str).map(str::to_owned);
            if body.after.is_none() {
                return Ok(total);
            }
        }
    }
}

async fn block(
    operator: &OperatorContext,
    BlockIdpArgs { idp, keep_sessions, confirmation }: BlockIdpArgs,
) -> Result<(), CliError> {
    let effect = if keep_sessions { "" } else { " Its users will be signed out everywhere, and their tokens revoked." };
    confirmation.confirm(&format!("Block {}?{effect}", idp.entity_id))?;
    idp.update(operator, Some(true), None).await?;
    let revoked = if keep_sessions { 0 } else { idp.revoke_access(operator).await? };
    operator.output.print(&json!({ "entity_id": idp.entity_id, "blocked": true, "revoked": revoked }), |result| {
        format!("{} blocked; access of {} revoked\n", format_cell(result, "entity_id"), pluralise(revoked, "user"))
    })
}

pub(super) async fn run(operator: &OperatorContext, command: IdpCommand) -> Result<(), CliError> {
    match command {
        IdpCommand::List(ListIdpsArgs { source, search }) => {
            let build_call = || {
                ApiCall::new(&api::IDPS, &source.path_params())
                    .query_opt("search", search.as_ref().filter(|text| !text.is_empty()))
            };
            let idps = Paginator::new(&operator.admin, "idps", build_call).fetch_all().await?;
            operator.output.print(&json!({ "idps": idps }), render_list)
        }
        IdpCommand::Show(idp) => idp.show(operator).await,
        IdpCommand::Block(args) => block(operator, args).await,
        IdpCommand::Unblock(idp) => {
            idp.update(operator, Some(false), None).await?;
            let result = json!({ "entity_id": idp.entity_id, "blocked": false });
            operator.output.print(&result, |result| format!("{} unblocked\n", format_cell(result, "entity_id")))
        }
        IdpCommand::Update(UpdateIdpArgs { idp, rules }) => {
            let to_api_name = |rule: &String| {
                rule.split_once('=')
                    .map_or_else(|| rule.clone(), |(name, value)| format!("{}={value}", to_setting_name(name.trim())))
            };
            let is_cleared = rules.iter().all(String::is_empty);
            idp.update(operator, None, Some(rules.iter().map(to_api_name).collect())).await?;
            if is_cleared {
                let result = json!({ "entity_id": idp.entity_id, "rules": {} });
                return operator
                    .output
                    .print(&result, |result| format!("{} has no rules\n", format_cell(result, "entity_id")));
            }
            idp.show(operator).await
        }
    }
}
