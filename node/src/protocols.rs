//! The router of the HTTPS listeners, merged from the routers of all protocols.

use std::sync::Arc;

use axum::Router;
use woad_http::{Answers, Routes, Services, Shape, edge};
use woad_ui::error::Pages;

/// Returns the routes of each protocol.
fn routes() -> [Routes<Services>; 10] {
    [
        woad_oauth::routes(),
        woad_authzen::routes(),
        woad_pages::routes(),
        woad_console::routes(),
        woad_scim::routes(),
        woad_scim::routes_of_managers(),
        woad_indigo::scim::routes(),
        woad_indigo::routes(),
        woad_voms::routes(),
        woad_admin::realm_routes(),
    ]
}

/// Builds the router for all protocols over one set of services. Error pages have the same look as other pages,
/// whichever protocol shows them.
pub fn https(services: Services) -> Router {
    let services = services.with_pages(Arc::new(Pages));
    let metrics = services.metrics.clone();
    let router =
        routes().into_iter().map(|routes| routes.into_router(services.clone())).fold(Router::new(), Router::merge);
    let answers = Answers::from(Shape::OAuth).under("/scim", Shape::Scim).under("/voms", Shape::Problem);
    let answers = answers.under("/iam/api/client-registration", Shape::OAuth).under("/iam", Shape::Iam);
    let answers =
        answers.under("/access/v1", Shape::Problem).under("/v1/realms", Shape::Problem).with_pages(services.clone());
    edge::wrap_realms(router, answers, metrics, Some(services))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use woad_http::Requires;

    use super::*;

    #[test]
    fn the_security_model_names_every_path_that_is_open_without_credentials() {
        let document = include_str!("../../docs/security-model.md");
        for (what, kinds) in [
            ("anybody", &[Requires::Public][..]),
            ("anybody; who is known may do more", &[Requires::Anyone]),
            (
                "anybody with a browser; pages show what belongs to who is signed in",
                &[Requires::Page, Requires::OwnForm],
            ),
            ("clients; those without a secret give their id alone", &[Requires::ClientCredentials]),
        ] {
            let routes = routes();
            let open = routes.iter().flat_map(Routes::declared).filter(|(.., requires)| kinds.contains(requires));
            // A path with a doubled slash leads to the same handler.
            let paths: BTreeSet<_> = open
                .map(|(_, path, _)| path.strip_prefix('/').filter(|rest| rest.starts_with('/')).unwrap_or(path))
                .collect();
            let paths: Vec<_> = paths.into_iter().map(|path| format!("`{path}`")).collect();
            let row = format!("| {what} | {} |", paths.join(", "));
            assert!(document.contains(&row), "docs/security-model.md needs this row:\n{row}");
        }
    }
}
