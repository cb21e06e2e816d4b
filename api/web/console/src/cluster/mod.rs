//! `GET /cluster`: the health of the cluster, read-only, in realms whose operator allows it.

mod view;

#[cfg(test)]
mod tests;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Route, Services};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

pub(crate) use view::ClusterView;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get("/cluster", show)]
}

#[derive(Template)]
#[template(path = "cluster.html")]
struct ClusterPage {
    layout: PageLayout,
    /// `None` while the node is starting or stopping.
    cluster: Option<ClusterView>,
}

async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let template = request
        .read(|view| {
            request.authorize_read(view, Permission::ReadRealm)?;
            Ok(ClusterPage {
                layout: request.layout(view, MenuSection::Cluster)?,
                cluster: ClusterView::load(view, &request)?,
            })
        })
        .await?;
    if !request.page.call.realm.row.cluster_health {
        return Err(request.page.fail(PageErrorKind::NotFound));
    }
    Ok(page::render_console(StatusCode::OK, &template))
}
