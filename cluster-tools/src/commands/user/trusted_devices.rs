//! `woadctl user device`: lists and removes a user's trusted devices.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::user::{REMOVE_TRUSTED_DEVICE, TRUSTED_DEVICES};

use super::{OperatorContext, UserArgs};
use crate::error::CliError;
use crate::table::{extract_rows, format_cell, render_columns};

#[derive(Subcommand)]
pub(crate) enum DeviceCommand {
    /// List the browsers in which a user can skip their second factor.
    List(UserArgs),
    /// Remove a trusted device, so that the second factor is required there again.
    Remove(RemoveDeviceArgs),
}

#[derive(Args)]
pub(crate) struct RemoveDeviceArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Device to remove, as listed by `woadctl user device list`.
    #[arg(long, value_name = "ID")]
    device: String,
}

pub(super) async fn run(operator: &OperatorContext, command: DeviceCommand) -> Result<(), CliError> {
    match command {
        DeviceCommand::List(user) => operator.call_and_show(user.request(&TRUSTED_DEVICES, &[]), render_devices).await,
        DeviceCommand::Remove(RemoveDeviceArgs { user, device }) => {
            operator.call(user.request(&REMOVE_TRUSTED_DEVICE, &[&device])).await?;
            operator.output.print(&json!({ "deleted": device }), |deleted| {
                format!("device {} is no longer trusted\n", format_cell(deleted, "deleted"))
            })
        }
    }
}

fn render_devices(response: &Value) -> String {
    render_columns(
        &["DEVICE", "BROWSER", "IP ADDRESS", "ADDED", "EXPIRES"],
        &extract_rows(response, "devices", &["id", "browser", "ip", "created_ms", "expires_ms"]),
    )
}
