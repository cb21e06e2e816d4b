//! `POST /applications/{id}/logo`: uploads or removes a client's logo.

use axum::response::Response;
use woad_http::page::UploadCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::clients::client::{self, ClientOperationError, SetLogoError};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;

use super::edit::render_general;
use super::tabs::ClientTab;
use super::{not_found_error, path_client_id};
use crate::logo_form;
use crate::path::IdPath;

async fn reject(request: &AuthenticatedRequest, id: &ClientId, message_key: &str) -> Result<Response, PageError> {
    render_general(request, id, FormErrors::single(logo_form::FILE_FIELD, request.lang().text(message_key))).await
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<UploadCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    let id = path_client_id(&request, &path)?;
    // Uploaded files are not preserved when a session expires.
    if request.is_redisplay() {
        return render_general(&request, &id, FormErrors::empty()).await;
    }
    let image = match logo_form::read_image(request.form(), &call.files) {
        Ok(image) => image,
        Err(key) => return reject(&request, &id, key).await,
    };
    let error_key =
        match request.transact(|tx| client::set_logo(tx, request.realm(), &id, image, &request.caller)).await? {
            Ok(()) => {
                let key = if image.is_some() { "client-tab-logo-saved" } else { "settings-logo-removed" };
                let outcome = FlashMessage::success(request.lang().text(key));
                return request.redirect_with_outcome(&ClientTab::Settings.href(&id), outcome).await;
            }
            Err(ClientOperationError::NotFound) => return Err(not_found_error(&request)),
            Err(ClientOperationError::Other(SetLogoError::Invalid(error))) => logo_form::error_key(error),
            Err(ClientOperationError::Other(SetLogoError::UpgradeNotFinalised)) => "denied-too-early",
        };
    reject(&request, &id, error_key).await
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use woad_identity::users::admin_role::Role;

    use crate::clients::tabs_test::{edit, fixture_with_sky, grant_to_ben, post};
    use crate::clients::tests::{SETTINGS, create_client, load_client};
    use crate::testing::{ConsoleFixture, PNG, PageExt as _};

    const PATH: &str = "/applications/sky/logo";
    const IMAGE: &str = "src=\"/woad/client-logo?client=sky";

    #[tokio::test]
    async fn logo_is_shown_until_it_is_removed() {
        let fixture = ConsoleFixture::new();
        create_client(&fixture, "sky", json!({"client_uri": "https://sky.example/"}));
        let (ben, mira) = (grant_to_ben(&fixture, Role::ClientAdministrator), fixture.browser("mira"));
        let csrf = ben.get(SETTINGS).await.field_value("csrf");
        let rejected = fixture.upload_logo(&ben, PATH, &csrf, b"<svg/>").await;
        assert!(rejected.status == 400 && rejected.contains_text("This is not a PNG image."));
        assert_eq!(fixture.upload_logo(&ben, PATH, &csrf, PNG).await.status, 303);
        edit(&ben, "/applications/sky/change", &[("client_name", "Star map")]).await;
        for page in [mira.get("/home").await, ben.get("/applications").await, ben.get(SETTINGS).await] {
            assert!(page.contains_text("Star map") && page.text.contains(IMAGE), "{}", page.text);
        }
        assert_eq!(post(&ben, PATH, &[("remove", "true")]).await.status, 303);
        assert!(!mira.get("/home").await.text.contains(IMAGE));
    }

    #[tokio::test]
    async fn application_with_a_logo_is_not_announced_for_deletion() {
        let fixture = fixture_with_sky();
        fixture.set_client_expiry("sky", woad_test_realm::NOW_MS + raft_store_core::DAY_MS);
        let ada = fixture.browser("ada");
        let page = ada.get("/applications/sky").await;
        assert!(page.contains_text("It will be deleted on"), "{}", page.text);
        assert_eq!(fixture.upload_logo(&ada, PATH, &page.field_value("csrf"), PNG).await.status, 303);
        assert!(!ada.get("/applications/sky").await.contains_text("It will be deleted on"));
    }

    #[tokio::test]
    async fn upload_needs_the_permission_and_a_csrf_token() {
        let fixture = fixture_with_sky();
        for browser in [fixture.browser("mira"), grant_to_ben(&fixture, Role::Reader)] {
            let csrf = browser.get("/home").await.field_value("csrf");
            assert_eq!(fixture.upload_logo(&browser, PATH, &csrf, PNG).await.status, 403);
        }
        assert_eq!(fixture.upload_logo(&fixture.browser("ada"), PATH, "forged", PNG).await.status, 403);
        assert_eq!(load_client(&fixture, "sky").logo_hash, None);
    }
}
