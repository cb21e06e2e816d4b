//! `woadctl user list`

use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use serde_json::{Value, json};
use woad_admin_api::order::{UserAuthority, UserOrder, UserStatus};
use woad_admin_api::user::LIST;

use super::view;
use crate::admin::{Call, Pages};
use crate::commands::Operator;
use crate::failure::Failure;
use crate::output::note;
use crate::table::{columns, list};

#[derive(Args)]
pub(crate) struct ListArgs {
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
    #[arg(long, value_name = "PLACE")]
    after: Option<String>,
    /// List only users with this email address.
    #[arg(
        long,
        value_name = "MAIL",
        value_parser = NonEmptyStringValueParser::new(),
        conflicts_with_all = ["search", "status", "authority", "sort", "reverse", "limit", "after"]
    )]
    email: Option<String>,
}

impl ListArgs {
    /// Builds the request for the first page.
    fn call(&self) -> Call {
        let call = Call::ask(&LIST, &[&self.realm]);
        if let Some(email) = &self.email {
            return call.with("email", email);
        }
        let call = call.with("sort", &self.sort.name());
        let call = if self.reverse { call.with("reverse", "true") } else { call };
        let call = self.status.iter().fold(call, |call, status| call.with("status", &status.name()));
        let call = self.authority.iter().fold(call, |call, authority| call.with("authority", &authority.name()));
        // Ignore a blank search string.
        let search = self.search.iter().filter(|text| !text.trim().is_empty());
        search.fold(call, |call, search| call.with("search", search))
    }
}

/// `woadctl admin list`
pub(super) async fn administrators(operator: &Operator, realm: &str) -> Result<(), Failure> {
    let first = || {
        let administrator = UserAuthority::Administrator.name();
        Call::ask(&LIST, &[realm]).with("sort", &UserOrder::UserName.name()).with("authority", &administrator)
    };
    let found = Pages::new(&operator.admin, "users", first).all().await?;
    operator.output.show(&json!({ "users": found }), |answer| table(answer, operator.output.is_wide()))
}

fn table(answer: &Value, is_wide: bool) -> String {
    let rows = |row: fn(&Value) -> Vec<String>| list(answer, "users").iter().map(row).collect::<Vec<_>>();
    if is_wide {
        let headings = ["USER NAME", "NAME", "STATUS", "E-MAIL", "AUTHORITY", "AFFILIATION", "ENDS", "CREATED", "ID"];
        columns(&headings, &rows(view::wide_row))
    } else {
        columns(&["USER NAME", "NAME", "STATUS", "E-MAIL"], &rows(view::row))
    }
}

pub(crate) async fn run(operator: &Operator, args: &ListArgs) -> Result<(), Failure> {
    let pages = Pages::new(&operator.admin, "users", || args.call()).behind(args.after.clone());
    let found = pages.at_most(args.limit).await?;
    let count = found.entries.len();
    let mut shown = json!({ "users": found.entries });
    if let (Some(fields), Some(next)) = (shown.as_object_mut(), &found.next) {
        fields.insert("next".to_owned(), next.as_str().into());
        fields.extend(found.total.map(|total| ("total".to_owned(), Value::from(total))));
    }
    operator.output.show(&shown, |answer| table(answer, operator.output.is_wide()))?;
    if let Some(next) = found.next {
        let of = found.total.map(|total| format!(" of {total}")).unwrap_or_default();
        note(&format!("{count}{of} users; for the next page, add --after {next}"));
    }
    Ok(())
}
