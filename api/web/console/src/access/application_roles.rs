//! `/access/roles`: the roles of all applications and of the realm.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::role_list::{self, RoleList};

#[derive(Template)]
#[template(path = "roles.html")]
struct RolesPage {
    layout: PageLayout,
    list: RoleList,
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, errors.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let failed = !errors.is_empty();
    let list = RoleList::load(request, None, errors).await?;
    let layout = PageLayout { failed, ..request.read(|view| request.layout(view, MenuSection::Access)).await? };
    let template = RolesPage { layout, list };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, FormErrors::empty()).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    match role_list::apply_form(&request, None).await? {
        Ok(redirect) => Ok(redirect),
        Err(errors) => render(&request, errors).await,
    }
}
