//! `woadctl user export`: exports a user's personal data.

use woad_admin_api::user::EXPORT_DATA;

use super::{OperatorContext, UserArgs};
use crate::error::CliError;

/// Prints a user's data, as JSON even in table mode, because it is meant to be given to the user.
pub(super) async fn run(operator: &OperatorContext, user: &UserArgs) -> Result<(), CliError> {
    let data = operator.call(user.request(&EXPORT_DATA, &[])).await?;
    operator.output.print(&data, |data| format!("{data:#}\n"))
}
