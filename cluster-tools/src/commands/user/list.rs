//! `woadctl user list`: lists and searches the users of a realm.

use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use serde_json::{Value, json};
use woad_admin_api::user::LIST;
use woad_admin_api::user_list::{UserAuthority, UserOrder, UserStatus};

use super::view;
use crate::admin::{ApiCall, Paginator};
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, render_columns};

#[derive(Args)]
pub(crate) struct ListUsersArgs {
    /// Realm ID.
    realm: String,
    /// List only users whose names and email addresses contain all of these words.
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// List only users who can sign in, or only those who cannot.
    #[arg(long, value_enum)]
    status: Option<UserStatus>,
    /// List only the realm's administrators, or only its readers.
    #[arg(long, value_enum)]
    authority: Option<UserAuthority>,
    /// Sort order.
    #[arg(long, value_enum, value_name = "ORDER", default_value_t = UserOrder::UserName)]
    sort: UserOrder,
    /// Reverse the sort order.
    #[arg(long)]
    reverse: bool,
    /// Maximum number of users to list. If there are more, the option for the next page is printed too.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
    /// Continue after this position: a user name, or the position printed with the previous page.
    #[arg(long, value_name = "POSITION", allow_hyphen_values = true)]
    after: Option<String>,
    /// List only users with this email address.
    #[arg(
        long,
        value_name = "EMAIL",
        value_parser = NonEmptyStringValueParser::new(),
        conflicts_with_all = ["search", "status", "authority", "sort", "reverse", "limit", "after"]
    )]
    email: Option<String>,
}

impl ListUsersArgs {
    /// Builds the request for the first page.
    fn build_request(&self) -> ApiCall {
        let call = ApiCall::new(&LIST, &[&self.realm]);
        if let Some(email) = &self.email {
            return call.query("email", email);
        }
        let call = call.query("sort", &self.sort.name());
        let call = if self.reverse { call.query("reverse", "true") } else { call };
        let call = self.status.iter().fold(call, |call, status| call.query("status", &status.name()));
        let call = self.authority.iter().fold(call, |call, authority| call.query("authority", &authority.name()));
        // Ignore a blank search string.
        let search = self.search.iter().filter(|text| !text.trim().is_empty());
        search.fold(call, |call, search| call.query("search", search))
    }
}

/// `woadctl admin list`
pub(super) async fn list_administrators(operator: &OperatorContext, realm: &str) -> Result<(), CliError> {
    let first_page_call = || {
        let administrator = UserAuthority::Administrator.name();
        ApiCall::new(&LIST, &[realm]).query("sort", &UserOrder::UserName.name()).query("authority", &administrator)
    };
    let result = Paginator::new(&operator.admin, "users", first_page_call).fetch_all().await?;
    operator.output.print(&json!({ "users": result }), |response| render_users(response, operator.output.is_wide()))
}

fn render_users(response: &Value, is_wide: bool) -> String {
    let build_rows =
        |row: fn(&Value) -> Vec<String>| array_field(response, "users").iter().map(row).collect::<Vec<_>>();
    if is_wide {
        let headings = ["USER NAME", "NAME", "STATUS", "EMAIL", "AUTHORITY", "AFFILIATION", "EXPIRES", "CREATED", "ID"];
        render_columns(&headings, &build_rows(view::build_wide_row))
    } else {
        render_columns(&["USER NAME", "NAME", "STATUS", "EMAIL"], &build_rows(view::build_row))
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: &ListUsersArgs) -> Result<(), CliError> {
    let pages = Paginator::new(&operator.admin, "users", || args.build_request()).starting_after(args.after.clone());
    let result = pages.fetch_up_to(args.limit).await?;
    let count = result.entries.len();
    let mut output = json!({ "users": result.entries });
    if let (Some(fields), Some(next)) = (output.as_object_mut(), &result.next_cursor) {
        fields.insert("next".to_owned(), next.as_str().into());
        fields.extend(result.total.map(|total| ("total".to_owned(), Value::from(total))));
    }
    operator.output.print(&output, |response| render_users(response, operator.output.is_wide()))?;
    if let Some(next) = result.next_cursor {
        let total_suffix = result.total.map_or_default(|total| format!(" of {total}"));
        print_note(&format!("{count}{total_suffix} users; for the next page, add --after {next}"));
    }
    Ok(())
}
