//! The device authorization grant (RFC 8628): an application without a browser shows a code, which its user approves on
//! another device.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use crate::answer::Answer;
use crate::application::Application;
use crate::browser::{Browser, Page};
use crate::endpoint::Endpoint;
use crate::person::Person;

/// The codes of a device authorization response.
#[derive(Clone, Debug)]
pub struct DeviceCodes {
    /// The code that the device polls with.
    pub device: String,
    /// The code that the device shows to the user.
    pub user: String,
}

impl Application {
    /// Requests a device code and a user code without client credentials, as most clients do.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn device_codes(&self, at: &Endpoint, scope: &str) -> Result<DeviceCodes> {
        let form = [("client_id", self.client.id.as_str()), ("scope", scope)];
        let codes = at.post_form("/devicecode", &form).await?.expect(200)?.json()?;
        let code = |name: &str| codes.get(name).and_then(Value::as_str).map(str::to_owned).context("no code");
        Ok(DeviceCodes { device: code("device_code")?, user: code("user_code")? })
    }

    /// Opens the verification link with the user code, signs the user in if necessary, and approves the device.
    ///
    /// # Errors
    /// When an unexpected page interrupts the flow.
    pub async fn allow(&self, browser: &mut Browser, person: &Person, codes: &DeviceCodes) -> Result<()> {
        let page = browser.open(&format!("/device?user_code={}", codes.user)).await?;
        let page = browser.log_in(page, &person.user_name, &person.password).await?;
        ensure!(page.asks_for("abort"), "nobody is asked: {page:?}");
        let page = browser.approve(page).await?;
        let allowed = matches!(&page, Page::Shown { path, .. } if path == "/device?done=allowed");
        ensure!(allowed, "not allowed: {page:?}");
        Ok(())
    }

    /// Polls the token endpoint with the device code.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn poll(&self, at: &Endpoint, codes: &DeviceCodes) -> Result<Answer> {
        let grant = "urn:ietf:params:oauth:grant-type:device_code";
        self.token(at, &[("grant_type", grant), ("device_code", &codes.device)]).await
    }
}
