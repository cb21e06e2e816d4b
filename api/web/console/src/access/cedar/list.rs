//! Lists the clients that have Cedar policies, and offers some that have none.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_authorization::policy;
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::picker::PickerKind;
use woad_ui::{client_logo, client_summary, page};

use super::href;
use crate::access::tabs::{AccessTab, TabLink, tabs};
use crate::clients::search::search_clients;
use crate::panel::{self, required_input};
use crate::picker;

/// The number of clients that are examined for a suggestion. The picker finds all others.
const MAX_SUGGESTIONS: usize = 12;

struct PolicySetRow {
    href: String,
    client_id: String,
    name: String,
    logo_url: Option<String>,
    version: u64,
}

#[derive(Template)]
#[template(path = "cedar_list.html")]
struct CedarListPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    rows: Vec<PolicySetRow>,
    suggestions: Vec<PolicySetRow>,
    paging: Pagination,
    inputs: Vec<FormInput>,
    errors: FormErrors,
}

/// Lists the first clients without policies, if the user may write some.
async fn list_suggestions(
    request: &AuthenticatedRequest,
    sets: &[(ClientId, u64)],
) -> Result<Vec<PolicySetRow>, PageError> {
    if !request.read(|view| request.has_permission(view, Permission::Administer)).await? {
        return Ok(Vec::new());
    }
    let found = search_clients(request, "", MAX_SUGGESTIONS, |client| {
        let id = client.key.1.as_str();
        let name = client_summary::display_name(client).to_owned();
        Ok(PolicySetRow {
            href: href(id),
            client_id: id.to_owned(),
            name,
            logo_url: client_logo::url(client),
            version: 0,
        })
    });
    let mut rows = found.await?.items;
    rows.retain(|row| sets.iter().all(|(id, _)| id.as_str() != row.client_id));
    Ok(rows)
}

pub(super) async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, errors.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let call = &request.page.call;
    let sets = panel::query(request, |view| policy::list_applications(view, request.realm(), &request.caller))
        .await?
        .unwrap_or_default();
    let selector = PageSelector::from_request(call);
    let range = selector.range(call, sets.len());
    let read = request.read(|view| {
        let mut rows = Vec::new();
        for (id, version) in sets.iter().take(range.end).skip(range.start) {
            let name = picker::find_client_name(request, view, id.as_str())?.unwrap_or_else(|| id.to_string());
            rows.push(PolicySetRow {
                href: href(id.as_str()),
                client_id: id.to_string(),
                name,
                logo_url: client_logo::load_url(view, request.realm(), id)?,
                version: *version,
            });
        }
        Ok((request.layout(view, MenuSection::Access)?, rows))
    });
    let (layout, rows) = read.await?;
    let client =
        required_input(lang, "application", ["policy-explain-application", ""], request.query_param("application"));
    let mut inputs = vec![client.into_picker(PickerKind::Application)];
    picker::populate(request, &mut inputs).await?;
    let suggestions = list_suggestions(request, &sets).await?;
    let failed = !errors.is_empty();
    let template = CedarListPage {
        layout: PageLayout { failed, ..layout },
        tabs: tabs(lang, AccessTab::CedarPolicies),
        rows,
        suggestions,
        paging: Pagination::new(lang, call, selector, sets.len()),
        inputs,
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}
