//! A user with a second factor who signs in with the same code in two browsers concurrently, at two nodes.

use std::time::Duration;

use anyhow::Result;
use http::Method;
use woad_test_authenticator::AuthenticatorApp;
use woad_tests::{Browser, HtmlForm, TestUser};

use super::{Worker, timed};
use crate::oracle::single_use::{CredentialKind, RedemptionOutcome};

/// Each round hashes a password.
const PAUSE: Duration = Duration::from_millis(600);
/// Every nth code comes from the authenticator app, which produces a new one only twice a minute.
const TOTP_EVERY: usize = 4;

/// Enrols an authenticator app for the user who is signed in in this browser. Returns `None` if the cluster does not
/// support second factors yet.
pub(crate) async fn enrol_authenticator_app(browser: &mut Browser) -> Result<Option<AuthenticatorApp>> {
    let page = browser.open("/account/factors/add").await?;
    let Some(app) = AuthenticatorApp::from_page(&page.response()?.body) else { return Ok(None) };
    browser.submit(&page.form("code")?.with("code", &app.code_in(0))).await?.response()?.clone().expect_status(200)?;
    Ok(Some(app))
}

/// Generates new recovery codes in a browser that has just signed in.
async fn regenerate_recovery_codes(browser: &mut Browser) -> Result<Vec<String>> {
    let csrf = browser.open("/account/security").await?.form("factor")?.value("csrf").to_owned();
    let action = "/account/recovery-codes";
    let form = HtmlForm { action: action.to_owned(), fields: Vec::new() }.with("csrf", &csrf).with("sure", action);
    Ok(AuthenticatorApp::recovery_codes(&browser.submit(&form).await?.response()?.body))
}

impl Worker {
    /// Submits the password in a new browser at this node. Returns the browser and the form for the second factor's
    /// code.
    async fn begin_login(&self, user: &TestUser, node: usize) -> Result<(Browser, HtmlForm)> {
        let mut browser = Browser::for_node(&self.node(node)?.https, &self.participants.realm.issuer);
        let page = browser.open("/login").await?;
        let form = browser.log_in(page, &user.user_name, &user.password).await?.form("code")?;
        Ok((browser, form))
    }

    /// Submits a code from a browser with a pending sign-in, and returns the browser if it is now signed in. If the
    /// code is rejected, the sign-in stays pending.
    async fn submit_code(&self, pending_login: &mut Option<(Browser, HtmlForm)>, code: &str) -> Option<Browser> {
        let (mut browser, form) = pending_login.take()?;
        let fields = form.clone().with("code", code).fields;
        let (interval, response) = timed(browser.fetch(Method::POST, &form.action, Some(&fields))).await;
        let outcome = match &response {
            Ok(response) if response.header("location") == "/home" => {
                RedemptionOutcome::Granted { refresh_token: None }
            }
            Ok(response) if [403, 429].contains(&response.status) => RedemptionOutcome::Rejected,
            _ => RedemptionOutcome::Unknown,
        };
        self.record_presentation(CredentialKind::MfaCode, code, interval, &outcome);
        match outcome {
            RedemptionOutcome::Granted { .. } => return Some(browser),
            RedemptionOutcome::Rejected => *pending_login = Some((browser, form)),
            RedemptionOutcome::Unknown => {}
        }
        None
    }

    /// Presents each code at two nodes concurrently.
    pub(super) async fn present_mfa_codes(self, user: TestUser, app: AuthenticatorApp) {
        let mut first_login = None;
        let mut other = None;
        let mut codes = Vec::new();
        for number in 0.. {
            if !self.sleep_unless_stopped(PAUSE).await {
                return;
            }
            for (node, pending_login) in [(number, &mut first_login), (number + 1, &mut other)] {
                if pending_login.is_none() {
                    *pending_login = self.begin_login(&user, node).await.ok();
                }
            }
            let code = codes.pop_if(|_| number % TOTP_EVERY != 0).unwrap_or_else(|| app.code_in(1));
            let (first, second) =
                tokio::join!(self.submit_code(&mut first_login, &code), self.submit_code(&mut other, &code));
            if let Some(mut browser) = first.or(second).filter(|_| codes.is_empty()) {
                codes = regenerate_recovery_codes(&mut browser).await.unwrap_or_default();
            }
        }
    }
}
