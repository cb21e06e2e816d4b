//! `woadctl group`: manages the group tree of a realm.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::group::{
    CREATE, CreateGroup, DELETE, LIST, MOVE, MOVE_TO_TOP, MoveGroup, SHOW, TREE, UPDATE, UpdateGroup,
};
use woad_admin_api::user::Label;
use woad_admin_api::{Endpoint, Object};

use super::group_request::{self, RequestCommand};
use super::idempotency::IdempotencyArgs;
use super::labels::{label, written};
use super::search::ListArgs;
use super::{Operator, idle};
use crate::admin::{Call, Pages, reference};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::table::{cell, columns, fields, list as list_of, printable, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a group. Its parent group must exist.
    Create(CreateArgs),
    /// List the groups of a realm.
    List(ListArgs),
    /// Show the groups of a realm as a tree.
    Tree(TreeArgs),
    /// Show a group, with its description, member count, managers and subgroups.
    Show(GroupArgs),
    /// Update the given fields of a group.
    Update(UpdateArgs),
    /// Move a group and its subgroups to another parent. Its members join the new parent groups.
    Move(MoveArgs),
    /// Delete a group that has neither members nor subgroups.
    Delete(DeleteArgs),
    /// Manage requests to join a group.
    #[command(subcommand)]
    Request(RequestCommand),
}

#[derive(Args)]
pub(crate) struct TreeArgs {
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
    pub(super) fn ask(&self, endpoint: &Endpoint) -> Call {
        Call::ask(endpoint, &[&self.realm, &reference(&self.group)])
    }
}

#[derive(Args)]
pub(crate) struct CreateArgs {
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
    /// Label; can be repeated. With `wlcg.optional-group`, tokens carry the group only if it is requested.
    #[arg(long = "label", value_name = "[PREFIX/]NAME[=VALUE]", value_parser = label)]
    labels: Vec<Label>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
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
    #[arg(long = "label", value_name = "[PREFIX/]NAME[=VALUE]", value_parser = label)]
    labels: Vec<Label>,
    /// Remove all labels.
    #[arg(long, conflicts_with = "labels")]
    no_labels: bool,
}

#[derive(Args)]
pub(crate) struct MoveArgs {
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
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    group: GroupArgs,
    #[command(flatten)]
    confirmation: Confirmation,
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

fn table(group: &Value) -> String {
    let mut shown = group.clone();
    if let Some(labels) = shown.get_mut("labels") {
        *labels = written(group, "labels").into();
    }
    if let Some(members) = shown.get_mut("members") {
        *members = counted(group).into();
    }
    fields(&shown, &FIELDS)
}

/// Formats a group's member count, with the names of some members.
fn counted(group: &Value) -> String {
    /// The node stops counting here.
    const MOST: u64 = 1000;
    let count = group.get("member_count").and_then(Value::as_u64).unwrap_or_default();
    let mut names: Vec<String> = list_of(group, "members").iter().filter_map(Value::as_str).map(printable).collect();
    names.sort();
    let more = if u64::try_from(names.len()).is_ok_and(|named| named < count) { ", …" } else { "" };
    match count {
        0 => "none".to_owned(),
        MOST.. => format!("{MOST} or more: {}{more}", names.join(", ")),
        _ => format!("{count}: {}{more}", names.join(", ")),
    }
}

/// Renders a tree of groups, one line per group, with subgroups indented.
fn drawn(tree: &Value, before: &str) -> String {
    let Some(groups) = tree.get("groups").and_then(Value::as_array) else { return String::new() };
    let last = groups.len().saturating_sub(1);
    let lines = groups.iter().enumerate().map(|(place, group)| {
        let (here, below) = if place == last { ("└── ", "    ") } else { ("├── ", "│   ") };
        format!("{before}{here}{}\n{}", cell(group, "leaf"), drawn(group, &format!("{before}{below}")))
    });
    lines.collect()
}

fn objects(labels: Vec<Label>) -> Vec<Object<Label>> {
    labels.into_iter().map(Object).collect()
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(args) => create(operator, args).await,
        Command::List(args) => list(operator, &args).await,
        Command::Tree(args) => tree(operator, &args).await,
        Command::Show(group) => operator.tell(group.ask(&SHOW), table).await,
        Command::Update(args) => update(operator, args).await,
        Command::Move(MoveArgs { group, to: Some(parent), .. }) => {
            let parts = [&*group.realm, &reference(&group.group)];
            operator.tell(Call::send(&MOVE, &parts, &MoveGroup { parent }), table).await
        }
        Command::Move(args) => operator.tell(args.group.ask(&MOVE_TO_TOP), table).await,
        Command::Request(command) => group_request::run(operator, command).await,
        Command::Delete(args) => {
            let GroupArgs { realm, group } = &args.group;
            let question = format!("Delete group {group} of realm {realm}?");
            operator.confirm(&args.confirmation, args.group.ask(&SHOW), &question).await?;
            match operator.delete(args.group.ask(&DELETE), "group", group.as_str()).await {
                Err(failure) if failure.is_kind("not-empty") => Err(full(operator, &args.group, failure).await),
                deleted => deleted,
            }
        }
    }
}

/// Adds the members and subgroups to the error for a group that cannot be deleted because it is not empty.
async fn full(operator: &Operator, args: &GroupArgs, failure: Failure) -> Failure {
    let Ok(group) = operator.call(args.ask(&SHOW)).await else { return failure };
    let (members, below) = (counted(&group), cell(&group, "subgroups"));
    let name = &args.group;
    failure.saying(format!(
        "group {name} is not empty. Members: {members}; subgroups: {}. Remove them first: woadctl member \
         remove, woadctl group delete",
        if below == "-" { "none" } else { &below }
    ))
}

async fn tree(operator: &Operator, args: &TreeArgs) -> Result<(), Failure> {
    let call = args.group.iter().fold(Call::ask(&TREE, &[&args.realm]), |call, group| call.with("below", group));
    let shown = operator.tell(call, |tree| drawn(tree, "")).await;
    shown.map_err(|failure| match &args.group {
        None if failure.is_kind("no-such-realm") => {
            let word = &args.realm;
            failure.saying(format!("there is no realm {word}; if {word} is a group: group tree --realm REALM {word}"))
        }
        Some(group) if failure.is_kind("no-such-group") => {
            failure.saying(format!("there is no group {group} in realm {}; woadctl group list shows all", args.realm))
        }
        _ => failure,
    })
}

async fn create(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let CreateArgs { realm, name, description, external_id, labels, idempotency } = args;
    let body = CreateGroup {
        id: None,
        full_name: name,
        description,
        labels: objects(labels),
        external_id,
        ..CreateGroup::default()
    };
    let call = Call::send(&CREATE, &[&realm], &body).with_key(idempotency.key());
    operator.tell(call, table).await.map_err(|failure| idempotency.explain(failure))
}

async fn list(operator: &Operator, args: &ListArgs) -> Result<(), Failure> {
    let all = Pages::new(&operator.admin, "groups", || Call::ask(&LIST, &[&args.realm])).all().await?;
    let found = args.search.apply(all, &["full_name", "description"]);
    operator.output.show(&found.answer("groups"), |answer| {
        if operator.output.is_wide() {
            let members = ["full_name", "description", "optional", "external_id", "created_ms", "id"];
            let headings = ["NAME", "DESCRIPTION", "OPTIONAL", "EXTERNAL ID", "CREATED", "ID"];
            return columns(&headings, &rows(answer, "groups", &members));
        }
        columns(&["NAME", "DESCRIPTION"], &rows(answer, "groups", &["full_name", "description"]))
    })?;
    found.tell_rest("groups");
    Ok(())
}

async fn update(operator: &Operator, args: UpdateArgs) -> Result<(), Failure> {
    let UpdateArgs { group, leaf, description, external_id, labels, no_labels } = args;
    let labels = (no_labels || !labels.is_empty()).then(|| objects(labels));
    let body = UpdateGroup { leaf, description, labels, external_id, ..UpdateGroup::default() };
    if input::fields(None, &body)?.is_empty() {
        return Err(idle("group update"));
    }
    operator.tell(Call::send(&UPDATE, &[&group.realm, &reference(&group.group)], &body), table).await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_tree_is_drawn_a_line_a_group() {
        let leaf = |name: &str| json!({"leaf": name, "groups": []});
        let tree =
            json!({"groups": [{"leaf": "a", "groups": [leaf("x"), leaf("y")]}, {"leaf": "b", "groups": [leaf("z")]}]});
        assert_eq!(drawn(&tree, ""), "├── a\n│   ├── x\n│   └── y\n└── b\n    └── z\n");
    }
}
