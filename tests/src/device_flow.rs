//! The device authorization grant (RFC 8628): an application without a browser shows a code, which its user approves on
//! another device.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use crate::application::TestApplication;
use crate::browser::{Browser, BrowserPage};
use crate::endpoint::HttpsEndpoint;
use crate::response::HttpResponse;
use crate::user::TestUser;

/// The codes of a device authorization response.
#[derive(Clone, Debug)]
pub struct DeviceCodes {
    /// The code that the device polls with.
    pub device_code: String,
    /// The code that the device shows to the user.
    pub user_code: String,
}

impl TestApplication {
    /// Requests a device code and a user code without client credentials, as most clients do.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn request_device_codes(&self, endpoint: &HttpsEndpoint, scope: &str) -> Result<DeviceCodes> {
        let form = [("client_id", self.client.id.as_str()), ("scope", scope)];
        let codes = endpoint.post_form("/devicecode", &form).await?.expect_status(200)?.json()?;
        let read_code = |name: &str| codes.get(name).and_then(Value::as_str).map(str::to_owned).context("no code");
        Ok(DeviceCodes { device_code: read_code("device_code")?, user_code: read_code("user_code")? })
    }

    /// Opens the verification link with the user code, signs the user in if necessary, and approves the device.
    ///
    /// # Errors
    /// When an unexpected page interrupts the flow.
    pub async fn approve_device(&self, browser: &mut Browser, user: &TestUser, codes: &DeviceCodes) -> Result<()> {
        let page = browser.open(&format!("/device?user_code={}", codes.user_code)).await?;
        let page = browser.log_in(page, &user.user_name, &user.password).await?;
        ensure!(page.has_input("abort"), "no consent prompt: {page:?}");
        let page = browser.approve_consent(page).await?;
        let allowed = matches!(&page, BrowserPage::Rendered { path, .. } if path == "/device?done=allowed");
        ensure!(allowed, "the device was not authorized: {page:?}");
        Ok(())
    }

    /// Polls the token endpoint with the device code.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn poll_device_token(&self, endpoint: &HttpsEndpoint, codes: &DeviceCodes) -> Result<HttpResponse> {
        let grant = "urn:ietf:params:oauth:grant-type:device_code";
        self.request_token(endpoint, &[("grant_type", grant), ("device_code", &codes.device_code)]).await
    }
}
