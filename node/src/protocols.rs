//! The router of the HTTPS listeners, merged from the routers of all protocols.

use std::sync::Arc;

use axum::Router;
use woad_http::{ErrorFormat, RejectionResponder, Routes, Services, middleware};
use woad_ui::error::DefaultPageRenderer;

/// Returns the routes of each protocol.
fn routes() -> [Routes<Services>; 11] {
    [
        woad_oauth::routes(),
        woad_oauth::shared_signals_routes(),
        woad_authzen::routes(),
        woad_pages::routes(),
        woad_console::routes(),
        woad_scim::routes(),
        woad_scim::source_routes(),
        woad_indigo::scim::routes(),
        woad_indigo::routes(),
        woad_voms::routes(),
        woad_admin::realm_routes(),
    ]
}

/// Builds the router for all protocols over one set of services. Error pages have the same look as other pages,
/// whichever protocol shows them.
pub fn https_router(services: Services) -> Router {
    let services = services.with_page_renderer(Arc::new(DefaultPageRenderer));
    let metrics = services.metrics.clone();
    let router =
        routes().into_iter().map(|routes| routes.into_router(services.clone())).fold(Router::new(), Router::merge);
    let error_formats = RejectionResponder::from(ErrorFormat::OAuth)
        .with_path_format("/scim", ErrorFormat::Scim)
        .with_path_format("/voms", ErrorFormat::Problem);
    let error_formats = error_formats
        .with_path_format("/iam/api/client-registration", ErrorFormat::OAuth)
        .with_path_format("/iam", ErrorFormat::Iam);
    let error_formats = error_formats
        .with_path_format("/access/v1", ErrorFormat::Problem)
        .with_path_format("/v1/realms", ErrorFormat::Problem)
        .with_error_pages(services.clone());
    middleware::wrap_with_realms(router, error_formats, metrics, Some(services))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use woad_http::RequirementKind;

    use super::*;

    #[test]
    fn the_security_model_names_every_path_that_is_open_without_credentials() {
        let document = include_str!("../../docs/reference/security-model.md");
        for (label, kinds) in [
            ("Public", &[RequirementKind::Public][..]),
            ("Public; authenticated callers can do more", &[RequirementKind::OptionalAuth]),
            (
                "Browser pages; their content depends on the signed-in user",
                &[RequirementKind::Page, RequirementKind::CsrfCheckedForm],
            ),
            ("Clients; public clients send only their ID", &[RequirementKind::ClientCredentials]),
        ] {
            let routes = routes();
            let open = routes.iter().flat_map(Routes::declared).filter(|(.., requires)| kinds.contains(requires));
            // A path with a doubled slash leads to the same handler.
            let paths: BTreeSet<_> = open
                .map(|(_, path, _)| path.strip_prefix('/').filter(|rest| rest.starts_with('/')).unwrap_or(path))
                .collect();
            let paths: Vec<_> = paths.into_iter().map(|path| format!("`{path}`")).collect();
            let row = format!("| {label} | {} |", paths.join(", "));
            assert!(document.contains(&row), "docs/reference/security-model.md needs this row:\n{row}");
        }
    }
}
