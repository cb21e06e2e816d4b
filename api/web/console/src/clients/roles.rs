//! `/applications/{id}/roles`: the roles of one client.

use askama::Template;
use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::layout::PageLayout;

use super::path_client_id;
use super::tabs::{ClientHeader, ClientTab, TabPage};
use crate::access::role_list::{self, RoleList};
use crate::path::IdPath;

#[derive(Template)]
#[template(path = "client_roles.html")]
struct RolesPage<'a> {
    layout: PageLayout,
    header: ClientHeader,
    list: &'a RoleList,
}

impl TabPage for RolesPage<'_> {}

async fn render(request: &AuthenticatedRequest, id: &ClientId, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, id, errors.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, id: &ClientId, errors: FormErrors) -> Result<Response, PageError> {
    let list = &RoleList::load(request, Some(id), errors).await?;
    ClientTab::Roles
        .render(request, id, &list.errors, |_, _, layout, header| Ok(RolesPage { layout, header, list }))
        .await
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    render(&request, &id, FormErrors::empty()).await
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = path_client_id(&request, &path)?;
    match role_list::apply_form(&request, Some(&id)).await? {
        Ok(redirect) => Ok(redirect),
        Err(errors) => render(&request, &id, errors).await,
    }
}
