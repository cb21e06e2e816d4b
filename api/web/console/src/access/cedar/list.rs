//! Lists the clients that have Cedar policies.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_authorization::policy;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::pagination::{self, Pagination};
use woad_ui::picker::PickerKind;

use super::href;
use crate::access::tabs::{AccessTab, TabLink, tabs};
use crate::panel::{self, required_input};
use crate::picker;

struct PolicySetRow {
    href: String,
    client_id: String,
    name: String,
    version: u64,
}

#[derive(Template)]
#[template(path = "cedar_list.html")]
struct CedarListPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    rows: Vec<PolicySetRow>,
    paging: Pagination,
    inputs: Vec<FormInput>,
    errors: FormErrors,
}

pub(super) async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let call = &request.page.call;
    let sets = panel::query(request, |view| policy::list_applications(view, request.realm(), &request.caller))
        .await?
        .unwrap_or_default();
    let range = pagination::row_range(call);
    let read = request.read(|view| {
        let mut rows = Vec::new();
        for (id, version) in sets.iter().take(range.end).skip(range.start) {
            let name = picker::find_client_name(request, view, id.as_str())?.unwrap_or_else(|| id.to_string());
            rows.push(PolicySetRow { href: href(id.as_str()), client_id: id.to_string(), name, version: *version });
        }
        Ok((request.layout(view, MenuSection::Access)?, rows))
    });
    let (layout, rows) = read.await?;
    let client =
        required_input(lang, "application", ["policy-explain-application", ""], request.query_param("application"));
    let mut inputs = vec![client.into_picker(PickerKind::Application)];
    picker::populate(request, &mut inputs).await?;
    let failed = !errors.is_empty();
    let template = CedarListPage {
        layout: PageLayout { failed, ..layout },
        tabs: tabs(lang, AccessTab::CedarPolicies),
        rows,
        paging: Pagination::new(lang, call, sets.len()),
        inputs,
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}
