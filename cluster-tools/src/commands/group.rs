//! `woadctl group`: manages the group tree of a realm.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::group::{
    CREATE, CreateGroupRequest, DELETE, LIST, MOVE, MOVE_TO_TOP, MoveGroupRequest, SHOW, TREE, UPDATE,
    UpdateGroupRequest,
};
use woad_admin_api::user::Label;
use woad_admin_api::{Endpoint, JsonObject};

use super::group_request::{self, GroupRequestCommand};
use super::idempotency::IdempotencyArgs;
use super::labels::{format_labels, parse_label};
use super::search::SearchListArgs;
use super::{OperatorContext, empty_update_error};
use crate::admin::{ApiCall, Paginator, format_reference};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values, sanitise_text};

#[derive(Subcommand)]
pub(crate) enum GroupCommand {
    /// Create a group. Its parent group must exist.
    Create(CreateGroupArgs),
    /// List the groups of a realm.
    List(SearchListArgs),
    /// Show the groups of a realm as a tree.
    Tree(GroupTreeArgs),
    /// Show a group, with its description, member count, managers and subgroups.
    Show(GroupArgs),
    /// Update the given fields of a group.
    Update(UpdateGroupArgs),
    /// Move a group and its subgroups to another parent. Its members join the new parent groups.
    Move(MoveGroupArgs),
    /// Delete a group that has neither members nor subgroups.
    Delete(DeleteGroupArgs),
    /// Manage requests to join a group.
    #[command(subcommand)]
    Request(GroupRequestCommand),
}

#[derive(Args)]
pub(crate) struct GroupTreeArgs {
    /// Realm ID.
    pub(crate) realm: String,
    /// Only the groups below this one, by ID or full name. A single argument is read as the realm, so use --realm to
    /// pass only a group.
    pub(crate) group: Option<String>,
}

#[derive(Args)]
pub(crate) struct GroupArgs {
    /// Realm ID.
    pub(super) realm: String,
    /// Group ID, or full name such as `atlas/production`.
    pub(super) group: String,
}

impl GroupArgs {
    pub(super) fn build_call(&self, endpoint: &Endpoint) -> ApiCall {
        ApiCall::new(endpoint, &[&self.realm, &format_reference(&self.group)])
    }
}

#[derive(Args)]
pub(crate) struct CreateGroupArgs {
    /// Realm ID.
    realm: String,
    /// Full name of the group, such as `atlas/production`.
    name: String,
    /// Description of the group.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// ID of the group in the provisioning system.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    external_id: String,
    /// Label; can be repeated. With `wlcg.optional-group`, the `wlcg.groups` claim lists the group only on request.
    #[arg(long = "label", value_name = "[PREFIX/]NAME[=VALUE]", value_parser = parse_label)]
    labels: Vec<Label>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateGroupArgs {
    #[command(flatten)]
    group: GroupArgs,
    /// New last segment of the group's name. The full names of its subgroups change with it.
    #[arg(long, value_name = "NAME")]
    leaf: Option<String>,
    /// Description of the group; an empty value removes it.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// ID of the group in the provisioning system; an empty value removes it.
    #[arg(long, value_name = "TEXT")]
    external_id: Option<String>,
    /// Label; can be repeated. Replaces all existing labels.
    #[arg(long = "label", value_name = "[PREFIX/]NAME[=VALUE]", value_parser = parse_label)]
    labels: Vec<Label>,
    /// Remove all labels.
    #[arg(long, conflicts_with = "labels")]
    no_labels: bool,
}

#[derive(Args)]
pub(crate) struct MoveGroupArgs {
    #[command(flatten)]
    group: GroupArgs,
    /// New parent group, by ID or full name.
    #[arg(long, value_name = "GROUP", required_unless_present = "top")]
    to: Option<String>,
    /// Make it a top-level group.
    #[arg(long, conflicts_with = "to")]
    top: bool,
}

#[derive(Args)]
pub(crate) struct DeleteGroupArgs {
    #[command(flatten)]
    group: GroupArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [(&str, &str); 10] = [
    ("id", "id"),
    ("name", "full_name"),
    ("description", "description"),
    ("members", "members"),
    ("managers", "managers"),
    ("subgroups", "subgroups"),
    ("optional", "optional"),
    ("labels", "labels"),
    ("external ID", "external_id"),
    ("created", "created_ms"),
];

fn render_group(group: &Value) -> String {
    let mut view = group.clone();
    if let Some(labels) = view.get_mut("labels") {
        *labels = format_labels(group, "labels").into();
    }
    if let Some(members) = view.get_mut("members") {
        *members = format_members(group).into();
    }
    render_key_values(&view, &FIELDS)
}

/// Formats a group's member count, with the names of some members.
fn format_members(group: &Value) -> String {
    /// The node stops counting here.
    const MAX_COUNT: u64 = 1000;
    let count = group.get("member_count").and_then(Value::as_u64).unwrap_or_default();
    let mut names: Vec<String> =
        array_field(group, "members").iter().filter_map(Value::as_str).map(sanitise_text).collect();
    names.sort();
    let ellipsis = if u64::try_from(names.len()).is_ok_and(|listed| listed < count) { ", …" } else { "" };
    match count {
        0 => "none".to_owned(),
        MAX_COUNT.. => format!("{MAX_COUNT} or more: {}{ellipsis}", names.join(", ")),
        _ => format!("{count}: {}{ellipsis}", names.join(", ")),
    }
}

/// Renders a tree of groups, one line per group, with subgroups indented.
fn render_tree(tree: &Value, indent: &str) -> String {
    let Some(groups) = tree.get("groups").and_then(Value::as_array) else { return String::new() };
    let last = groups.len().saturating_sub(1);
    let lines = groups.iter().enumerate().map(|(index, group)| {
        let (branch, child_indent) = if index == last { ("└── ", "    ") } else { ("├── ", "│   ") };
        format!(
            "{indent}{branch}{}\n{}",
            format_cell(group, "leaf"),
            render_tree(group, &format!("{indent}{child_indent}"))
        )
    });
    lines.collect()
}

fn wrap_labels(labels: Vec<Label>) -> Vec<JsonObject<Label>> {
    labels.into_iter().map(JsonObject).collect()
}

pub(crate) async fn run(operator: &OperatorContext, command: GroupCommand) -> Result<(), CliError> {
    match command {
        GroupCommand::Create(args) => create(operator, args).await,
        GroupCommand::List(args) => list(operator, &args).await,
        GroupCommand::Tree(args) => show_tree(operator, &args).await,
        GroupCommand::Show(group) => operator.call_and_show(group.build_call(&SHOW), render_group).await,
        GroupCommand::Update(args) => update(operator, args).await,
        GroupCommand::Move(MoveGroupArgs { group, to: Some(parent), .. }) => {
            let parts = [&*group.realm, &format_reference(&group.group)];
            operator.call_and_show(ApiCall::with_body(&MOVE, &parts, &MoveGroupRequest { parent }), render_group).await
        }
        GroupCommand::Move(args) => operator.call_and_show(args.group.build_call(&MOVE_TO_TOP), render_group).await,
        GroupCommand::Request(command) => group_request::run(operator, command).await,
        GroupCommand::Delete(args) => {
            let GroupArgs { realm, group } = &args.group;
            let question = format!("Delete group {group} of realm {realm}?");
            operator.confirm(&args.confirmation, args.group.build_call(&SHOW), &question).await?;
            match operator.delete(args.group.build_call(&DELETE), "group", group.as_str()).await {
                Err(failure) if failure.is_kind("not-empty") => {
                    Err(not_empty_error(operator, &args.group, failure).await)
                }
                deleted => deleted,
            }
        }
    }
}

/// Adds the members and subgroups to the error for a group that cannot be deleted because it is not empty.
async fn not_empty_error(operator: &OperatorContext, args: &GroupArgs, failure: CliError) -> CliError {
    let Ok(group) = operator.call(args.build_call(&SHOW)).await else { return failure };
    let members = format_members(&group);
    let subgroups_cell = format_cell(&group, "subgroups");
    let name = &args.group;
    failure.with_message(format!(
        "group {name} is not empty. Members: {members}; subgroups: {}. Remove them first: woadctl member \
         remove, woadctl group delete",
        if subgroups_cell == "-" { "none" } else { &subgroups_cell }
    ))
}

async fn show_tree(operator: &OperatorContext, args: &GroupTreeArgs) -> Result<(), CliError> {
    let call = args.group.iter().fold(ApiCall::new(&TREE, &[&args.realm]), |call, group| call.query("below", group));
    let view = operator.call_and_show(call, |tree| render_tree(tree, "")).await;
    view.map_err(|failure| match &args.group {
        None if failure.is_kind("no-such-realm") => {
            let argument = &args.realm;
            failure.with_message(format!(
                "there is no realm {argument}; if {argument} is a group: group tree --realm REALM {argument}"
            ))
        }
        Some(group) if failure.is_kind("no-such-group") => failure
            .with_message(format!("there is no group {group} in realm {}; woadctl group list shows all", args.realm)),
        _ => failure,
    })
}

async fn create(operator: &OperatorContext, args: CreateGroupArgs) -> Result<(), CliError> {
    let CreateGroupArgs { realm, name, description, external_id, labels, idempotency } = args;
    let body = CreateGroupRequest {
        id: None,
        full_name: name,
        description,
        labels: wrap_labels(labels),
        external_id,
        ..CreateGroupRequest::default()
    };
    let call = ApiCall::with_body(&CREATE, &[&realm], &body).with_idempotency_key(idempotency.key());
    operator.call_and_show(call, render_group).await.map_err(|failure| idempotency.add_retry_hint(failure))
}

async fn list(operator: &OperatorContext, args: &SearchListArgs) -> Result<(), CliError> {
    let groups = Paginator::new(&operator.admin, "groups", || ApiCall::new(&LIST, &[&args.realm])).fetch_all().await?;
    let matched = args.search.apply(groups, &["full_name", "description"]);
    operator.output.print(&matched.to_json("groups"), |response| {
        if operator.output.is_wide() {
            let members = ["full_name", "description", "optional", "external_id", "created_ms", "id"];
            let headings = ["NAME", "DESCRIPTION", "OPTIONAL", "EXTERNAL ID", "CREATED", "ID"];
            return render_columns(&headings, &extract_rows(response, "groups", &members));
        }
        render_columns(&["NAME", "DESCRIPTION"], &extract_rows(response, "groups", &["full_name", "description"]))
    })?;
    matched.note_next_page("groups");
    Ok(())
}

async fn update(operator: &OperatorContext, args: UpdateGroupArgs) -> Result<(), CliError> {
    let UpdateGroupArgs { group, leaf, description, external_id, labels, no_labels } = args;
    let labels = (no_labels || !labels.is_empty()).then(|| wrap_labels(labels));
    let body = UpdateGroupRequest { leaf, description, labels, external_id, ..UpdateGroupRequest::default() };
    if input::merge_fields(None, &body)?.is_empty() {
        return Err(empty_update_error("group update"));
    }
    operator
        .call_and_show(
            ApiCall::with_body(&UPDATE, &[&group.realm, &format_reference(&group.group)], &body),
            render_group,
        )
        .await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn tree_has_one_line_per_group() {
        let leaf = |name: &str| json!({"leaf": name, "groups": []});
        let tree =
            json!({"groups": [{"leaf": "a", "groups": [leaf("x"), leaf("y")]}, {"leaf": "b", "groups": [leaf("z")]}]});
        assert_eq!(render_tree(&tree, ""), "├── a\n│   ├── x\n│   └── y\n└── b\n    └── z\n");
    }
}
