//! The form in which a list is uploaded or pasted.

use askama::Template;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use woad_http::Form;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_user_list::date::DateOrder;
use woad_user_list::sheet;

use super::parse::OPERATOR_COLUMNS;

pub(super) const FILE_FIELD: &str = "file";
pub(super) const TEXT_FIELD: &str = "lines-users";
pub(super) const DATES_FIELD: &str = "dates";
/// The maximum size of a list in UTF-8. The preview carries the list, and must stay under 100 KiB.
pub(super) const MAX_BYTES: usize = 32 * 1024;
/// The maximum number of users in a list.
pub(super) const MAX_USERS: usize = 500;

/// The date orders, each with its form value and message key.
const DATE_ORDERS: [(Option<DateOrder>, &str, &str); 3] = [
    (None, "", "import-dates-detect"),
    (Some(DateOrder::Dmy), "dmy", "import-dates-dmy"),
    (Some(DateOrder::Mdy), "mdy", "import-dates-mdy"),
];
const EXAMPLE: &str = "user_name,given,family,email\nlholm,Lena,Holm,lh@example.org";

#[derive(Template)]
#[template(path = "user_import.html")]
struct ImportFormPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    limit: String,
    list_input: FormInput,
    dates_input: FormInput,
    example: &'static str,
    columns: Vec<&'static str>,
    errors: FormErrors,
}

pub(super) fn date_order(form: &Form) -> Option<DateOrder> {
    DATE_ORDERS.into_iter().find(|(_, value, _)| form.get(DATES_FIELD) == Some(*value))?.0
}

/// Formats a message that states the size limit.
pub(super) fn format_limit(lang: Lang, key: &str) -> String {
    let mut args = FluentArgs::new();
    args.set("users", MAX_USERS);
    args.set("size", MAX_BYTES / 1024);
    lang.format(key, &args)
}

/// Renders the form with this list in its text field.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    list: &str,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let layout = request.read(|view| request.layout(view, MenuSection::Users)).await?;
    let failed = !errors.is_empty();
    let orders = DATE_ORDERS.map(|(_, value, key)| InputChoice::new(value, lang.text(key)));
    let template = ImportFormPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout: PageLayout { failed, ..layout },
        signed_in_user_id: request.user_id().to_string(),
        limit: format_limit(lang, "import-limit"),
        list_input: FormInput {
            value: list.to_owned(),
            hint: lang.text("import-paste-hint"),
            required: false,
            ..FormInput::single_line(TEXT_FIELD, lang.text("import-paste"), "off").into_document(MAX_BYTES)
        },
        dates_input: FormInput {
            kind: InputKind::Select(orders.into()),
            ..FormInput::single_line(DATES_FIELD, lang.text("import-dates"), "off")
        }
        .with_submitted(request.form()),
        example: EXAMPLE,
        columns: sheet::column_names().filter(|name| !OPERATOR_COLUMNS.contains(name)).collect(),
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}
