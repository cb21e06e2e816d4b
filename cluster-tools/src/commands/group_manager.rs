//! `woadctl manager`: appoints, removes and lists the managers of a group.

use clap::Subcommand;
use serde_json::Value;
use woad_admin_api::group::{ADD_MANAGER, MANAGERS, REMOVE_MANAGER};

use super::OperatorContext;
use super::group::GroupArgs;
use super::member::GroupUserArgs;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{extract_rows, render_columns};

#[derive(Subcommand)]
pub(crate) enum ManagerCommand {
    /// Let a user manage the description and members of a group and its subgroups.
    Add(GroupUserArgs),
    /// Remove a user from the managers of a group. Also succeeds if the user is not a manager.
    Remove(GroupUserArgs),
    /// List the managers of a group.
    List(GroupArgs),
}

pub(crate) async fn run(operator: &OperatorContext, command: ManagerCommand) -> Result<(), CliError> {
    let render_managers = |response: &Value| {
        render_columns(&["USER NAME", "ID"], &extract_rows(response, "managers", &["user_name", "user"]))
    };
    match command {
        ManagerCommand::Add(pair) => {
            let parts = pair.path_params();
            operator
                .call_and_show(ApiCall::new(&ADD_MANAGER, &parts.each_ref().map(String::as_str)), render_managers)
                .await
        }
        ManagerCommand::Remove(pair) => pair.remove(operator, &REMOVE_MANAGER, "manager").await,
        ManagerCommand::List(group) => operator.call_and_show(group.build_call(&MANAGERS), render_managers).await,
    }
}
