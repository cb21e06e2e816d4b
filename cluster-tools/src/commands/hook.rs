//! `woadctl hook`: manages the HTTP hooks that a realm asks at registration, at sign-in and before it issues a token.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::hook::{DELETE, DISABLE, ENABLE, LIST, SET, SetHookRequest, TEST, TestHookRequest};

use super::client::resolve_client_id;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::output::print_note;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values, sanitise_text};

#[derive(Subcommand)]
pub(crate) enum HookCommand {
    /// Create a hook, or update the given fields of an existing one.
    Set(Box<SetHookArgs>),
    /// List the hooks of a realm.
    List(ListHooksArgs),
    /// Show a hook's settings.
    Show(HookArgs),
    /// Send a hook, even a disabled one, a test request for a user, and show its answer.
    Test(TestHookArgs),
    /// Stop asking a hook, such as one whose outage prevents all sign-ins.
    Disable(HookArgs),
    /// Ask a disabled hook again.
    Enable(HookArgs),
    /// Delete a hook. The attributes that it has set remain.
    Delete(DeleteHookArgs),
}

#[derive(Args)]
pub(crate) struct HookArgs {
    /// Realm ID.
    realm: String,
    /// Name of the hook, such as hr.
    name: String,
}

#[derive(Args)]
pub(crate) struct SetHookArgs {
    #[command(flatten)]
    hook: HookArgs,
    /// When the hook is asked: registration, sign-in or token. Required for a new hook.
    #[arg(long)]
    point: Option<String>,
    /// HTTPS URL that receives the requests. Required for a new hook.
    #[arg(long, value_name = "URL")]
    endpoint: Option<String>,
    /// webhook for signed JSON, or authzen for a decision service. Default: webhook.
    #[arg(long)]
    format: Option<String>,
    /// Client whose tokens a token hook is asked about, by ID or name; can be repeated. Replaces the list.
    #[arg(long = "client", value_name = "CLIENT")]
    clients: Vec<String>,
    /// User attribute that the hook may set; can be repeated. Replaces the list; an empty value clears it.
    #[arg(long = "attribute", value_name = "NAME")]
    attributes: Vec<String>,
    /// Page of a sign-in hook's external step. An empty value removes it.
    #[arg(long, value_name = "URL")]
    redirect_url: Option<String>,
    /// What happens if the hook fails: deny, or continue for a hook that only adds data. Default: deny.
    #[arg(long, value_name = "ACTION")]
    on_failure: Option<String>,
    /// Save the hook without asking it yet, so that it can be tested first.
    #[arg(long)]
    disabled: bool,
    /// Token endpoint at which Woad gets its bearer token for a decision service.
    #[arg(long, value_name = "URL")]
    token_url: Option<String>,
    /// Client ID for --token-url.
    #[arg(long, value_name = "ID")]
    client_id: Option<String>,
    /// File with the signing key or, for a decision service, the bearer token or client secret; - for standard input.
    /// Default: a signing key is generated for a new hook.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Generate a new signing key. The old key also signs for one more day.
    #[arg(long, conflicts_with = "secret_file")]
    rotate_secret: bool,
}

#[derive(Args)]
pub(crate) struct ListHooksArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct TestHookArgs {
    #[command(flatten)]
    hook: HookArgs,
    /// User whose data is sent, by ID or user name.
    #[arg(long)]
    user: String,
}

#[derive(Args)]
pub(crate) struct DeleteHookArgs {
    #[command(flatten)]
    hook: HookArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [(&str, &str); 12] = [
    ("name", "name"),
    ("point", "point"),
    ("format", "format"),
    ("URL", "url"),
    ("clients", "clients"),
    ("attributes", "attributes"),
    ("external step", "redirect_url"),
    ("on failure", "on_failure"),
    ("disabled", "disabled"),
    ("token endpoint", "token_url"),
    ("client ID", "client_id"),
    ("signing key", "signing_key"),
];

/// Renders the fields that have a value.
fn render_hook(hook: &Value) -> String {
    let has_value = |value: &Value| value != "" && value.as_array().is_none_or(|list| !list.is_empty());
    let fields: Vec<_> = FIELDS.into_iter().filter(|(_, name)| hook.get(name).is_some_and(has_value)).collect();
    render_key_values(hook, &fields)
}

fn render_list(response: &Value) -> String {
    let rows =
        extract_rows(response, "hooks", &["name", "point", "format", "url", "clients", "on_failure", "disabled"]);
    render_columns(&["NAME", "POINT", "FORMAT", "URL", "CLIENTS", "ON FAILURE", "DISABLED"], &rows)
}

fn render_answer(response: &Value) -> String {
    let describe = |name: &str| Some(format!("{name}: {}\n", sanitise_text(&response.get(name)?.to_string())));
    let details: String = ["message", "attributes", "claims"].into_iter().filter_map(describe).collect();
    let milliseconds = response.get("duration_ms").and_then(Value::as_u64).unwrap_or_default();
    format!("decision: {}, after {milliseconds} ms\n{details}", format_cell(response, "decision"))
}

impl HookArgs {
    async fn find(&self, operator: &OperatorContext) -> Result<Option<Value>, CliError> {
        operator
            .find_listed(ApiCall::new(&LIST, &[&self.realm]), "hooks", |hook| format_cell(hook, "name") == self.name)
            .await
    }

    async fn load(&self, operator: &OperatorContext) -> Result<Value, CliError> {
        self.find(operator)
            .await?
            .ok_or_else(|| not_found_error(&format!("hook {} in realm {}", self.name, self.realm), "hook list"))
    }
}

async fn set(operator: &OperatorContext, args: SetHookArgs) -> Result<(), CliError> {
    let HookArgs { realm, name } = &args.hook;
    let secret = args.secret_file.as_deref().map(input::read_text).transpose()?.map(Secret);
    let old: SetHookRequest = match args.hook.find(operator).await? {
        Some(Value::Object(mut fields)) => {
            fields.remove("name");
            serde_json::from_value(fields.into()).map_err(|_| CliError::InvalidResponse)?
        }
        _ if args.point.is_some() && args.endpoint.is_some() => SetHookRequest::default(),
        _ => return Err(CliError::Usage("a new hook needs --point POINT and --endpoint URL".to_owned())),
    };
    let mut clients = Vec::new();
    for client in args.clients.iter().filter(|client| !client.is_empty()) {
        clients.push(resolve_client_id(operator, realm, client).await?);
    }
    let body = SetHookRequest {
        point: args.point.unwrap_or(old.point),
        url: args.endpoint.unwrap_or(old.url),
        format: args.format.unwrap_or(old.format),
        clients: if args.clients.is_empty() { old.clients } else { clients },
        attributes: if args.attributes.is_empty() { old.attributes } else { args.attributes },
        redirect_url: args.redirect_url.unwrap_or(old.redirect_url),
        on_failure: args.on_failure.unwrap_or(old.on_failure),
        disabled: args.disabled || old.disabled,
        token_url: args.token_url.unwrap_or(old.token_url),
        client_id: args.client_id.unwrap_or(old.client_id),
        secret,
        rotate_secret: args.rotate_secret,
    };
    let saved = operator.call(ApiCall::with_body(&SET, &[realm, name], &body)).await?;
    operator.output.print(&saved, render_hook)?;
    if saved.get("signing_key").is_some() {
        print_note("The signing key is shown only once. The hook needs it to verify Woad's requests.");
    }
    if format_cell(&saved, "point") == "token" && array_field(&saved, "clients").is_empty() {
        print_note("Warning: this token hook has no clients, so it is never asked. Add them with --client.");
    }
    Ok(())
}

async fn test(operator: &OperatorContext, TestHookArgs { hook, user }: TestHookArgs) -> Result<(), CliError> {
    let answer =
        operator.call(ApiCall::with_body(&TEST, &[&hook.realm, &hook.name], &TestHookRequest { user })).await?;
    operator.output.print(&answer, render_answer)?;
    if format_cell(&answer, "decision") == "failed" {
        return Err(CliError::VerificationFailed(format!("hook {} gave no valid answer", hook.name)));
    }
    Ok(())
}

pub(crate) async fn run(operator: &OperatorContext, command: HookCommand) -> Result<(), CliError> {
    match command {
        HookCommand::Set(args) => set(operator, *args).await,
        HookCommand::List(args) => operator.call_and_show(ApiCall::new(&LIST, &[&args.realm]), render_list).await,
        HookCommand::Show(hook) => operator.output.print(&hook.load(operator).await?, render_hook),
        HookCommand::Test(args) => test(operator, args).await,
        HookCommand::Disable(HookArgs { realm, name }) => {
            operator.call_and_report(ApiCall::new(&DISABLE, &[&realm, &name]), format!("hook {name} is disabled")).await
        }
        HookCommand::Enable(HookArgs { realm, name }) => {
            operator.call_and_report(ApiCall::new(&ENABLE, &[&realm, &name]), format!("hook {name} is enabled")).await
        }
        HookCommand::Delete(DeleteHookArgs { hook, confirmation }) => {
            hook.load(operator).await?;
            confirmation.confirm(&format!("Delete hook {} of realm {}?", hook.name, hook.realm))?;
            operator.delete(ApiCall::new(&DELETE, &[&hook.realm, &hook.name]), "hook", hook.name.as_str()).await
        }
    }
}

/// Lists the hooks of a client, given its ID or name. The list is empty if the caller may not read the hooks, or the
/// node is of a release without them.
pub(super) async fn list_for_client(operator: &OperatorContext, realm: &str, client: &str) -> Vec<String> {
    let listed = operator.call(ApiCall::new(&LIST, &[realm])).await.unwrap_or_default();
    let hooks = array_field(&listed, "hooks");
    if hooks.is_empty() {
        return Vec::new();
    }
    let Ok(id) = resolve_client_id(operator, realm, client).await else { return Vec::new() };
    let lists_client = |hook: &&Value| array_field(hook, "clients").iter().any(|listed| *listed == id);
    hooks.iter().filter(lists_client).map(|hook| format_cell(hook, "name")).collect()
}
