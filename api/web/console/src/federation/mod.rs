//! `/federation`: the realm's own metadata and keys, and the rejected messages of SAML identity providers. With the
//! `name` parameter, the page of one entity.

mod entity;
mod overview;
mod rollover;

#[cfg(test)]
mod tests;

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Route, Services};
use woad_identity::protocols::federation_key::FederationEntity;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::urls;

pub(crate) const PATH: &str = "/federation";

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get(PATH, show), Route::post(PATH, rollover::submit)]
}

/// Returns the URL of an entity's page.
pub(crate) fn href(entity: &FederationEntity) -> String {
    urls::build(PATH, &[("name", &entity.to_string())])
}

fn entity_label(lang: Lang, entity: &FederationEntity) -> String {
    match entity {
        FederationEntity::SamlIdp => lang.text("federation-saml-idp"),
        FederationEntity::SamlSp(source) => lang.with("federation-saml-sp", "source", source.as_str()),
        FederationEntity::OpenIdFederation => "OpenID Federation".to_owned(),
    }
}

async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    match request.query_param("name") {
        "" => overview::render(&request).await,
        name => entity::render(&request, name).await,
    }
}
