//! Clients that act for users: they redeem authorization and device codes and rotate refresh tokens, and present some
//! of them twice concurrently.

use std::time::Duration;

use anyhow::Result;
use woad_tests::{Browser, HttpResponse, TestApplication, TestUser, TokenSet};

use super::{SCOPE, Worker, timed};
use crate::oracle::single_use::{CredentialHistory, CredentialKind, RedemptionOutcome};
use crate::oracle::{TimeInterval, WriteOutcome};

const PAUSE: Duration = Duration::from_millis(60);
/// The interval between two codes.
const CODE_INTERVAL: Duration = Duration::from_millis(150);
/// Every nth code is a device code.
const DEVICE_CODE_EVERY: usize = 3;
/// Every nth refresh token is presented at two nodes concurrently.
const CONTENDED_EVERY: usize = 4;

fn classify_response(response: &Result<HttpResponse>) -> RedemptionOutcome {
    match (WriteOutcome::from_response(response), response) {
        (WriteOutcome::Succeeded, Ok(response)) => match TokenSet::from_response(response.clone()) {
            Ok(tokens) => RedemptionOutcome::Granted { refresh_token: Some(tokens.refresh_token) },
            Err(_) => RedemptionOutcome::Unknown,
        },
        (WriteOutcome::Rejected, _) => RedemptionOutcome::Rejected,
        _ => RedemptionOutcome::Unknown,
    }
}

impl Worker {
    pub(super) fn record_presentation(
        &self,
        kind: CredentialKind,
        credential: &str,
        interval: TimeInterval,
        outcome: &RedemptionOutcome,
    ) {
        let mut records = self.recorder.lock();
        let entry = CredentialHistory { kind, attempts: Vec::new() };
        records.presentations.entry(credential.to_owned()).or_insert(entry).attempts.push((interval, outcome.clone()));
    }

    /// Keeps rotating the refresh tokens of a family, and starts a new family when a refresh fails.
    pub(super) async fn rotate_refresh_tokens(
        self,
        application: TestApplication,
        user: TestUser,
        mut browser: Browser,
        kind: CredentialKind,
    ) {
        let mut token: Option<String> = None;
        for number in usize::from(kind == CredentialKind::ConfidentialRefreshToken).. {
            if !self.sleep_unless_stopped(PAUSE).await {
                return;
            }
            let Some(current) = token.take() else {
                token = self.start_token_family(&application, &user, &mut browser, number).await.ok();
                continue;
            };
            let first_refresh = self.refresh(&application, kind, &current, number);
            let response = if number % CONTENDED_EVERY == 0 {
                let (first_refresh, second_refresh) =
                    tokio::join!(first_refresh, self.refresh(&application, kind, &current, number + 1));
                if matches!(first_refresh, RedemptionOutcome::Granted { .. }) { first_refresh } else { second_refresh }
            } else {
                first_refresh.await
            };
            if let RedemptionOutcome::Granted { refresh_token } = response {
                token = refresh_token;
            }
        }
    }

    async fn start_token_family(
        &self,
        app: &TestApplication,
        user: &TestUser,
        browser: &mut Browser,
        node: usize,
    ) -> Result<String> {
        let code = app.obtain_code(browser, user, SCOPE).await?;
        let target = self.node(node)?;
        let (interval, response) = timed(app.redeem_code(&target.https, &code)).await;
        self.recorder.record_write(target.index, interval, &response);
        self.record_presentation(CredentialKind::AuthorizationCode, &code, interval, &classify_response(&response));
        Ok(TokenSet::from_response(response?)?.refresh_token)
    }

    async fn refresh(
        &self,
        application: &TestApplication,
        kind: CredentialKind,
        token: &str,
        node: usize,
    ) -> RedemptionOutcome {
        let Ok(target) = self.node(node) else { return RedemptionOutcome::Unknown };
        let (interval, response) = timed(application.refresh(&target.https, token)).await;
        self.recorder.record_write(target.index, interval, &response);
        let outcome = classify_response(&response);
        self.record_presentation(kind, token, interval, &outcome);
        outcome
    }

    /// Presents a client assertion at two nodes concurrently.
    async fn present_assertion_twice(&self, number: usize) {
        let service = &self.participants.private_key_jwt_client;
        let Ok(assertion) = service.sign_assertion(&format!("{}-{number}", self.participants.run_number)) else {
            return;
        };
        let assertion = &assertion;
        let requests = [number, number + 1].map(|node| async move {
            let Ok(target) = self.node(node) else { return };
            let (interval, response) = timed(service.request_token(&target.https, assertion)).await;
            let outcome = match self.recorder.record_write(target.index, interval, &response) {
                WriteOutcome::Succeeded => RedemptionOutcome::Granted { refresh_token: None },
                WriteOutcome::Rejected => RedemptionOutcome::Rejected,
                WriteOutcome::Unknown => RedemptionOutcome::Unknown,
            };
            self.record_presentation(CredentialKind::ClientAssertion, assertion, interval, &outcome);
        });
        let [one, two] = requests;
        tokio::join!(one, two);
    }

    /// Authorizes a device, which then polls two nodes concurrently.
    async fn poll_device_code_twice(
        &self,
        app: &TestApplication,
        user: &TestUser,
        browser: &mut Browser,
        node: usize,
    ) -> Result<()> {
        let codes = app.request_device_codes(&self.node(node)?.https, SCOPE).await?;
        app.approve_device(browser, user, &codes).await?;
        let codes = &codes;
        let polls = [node, node + 1].map(|node| async move {
            let Ok(target) = self.node(node) else { return };
            let (interval, response) = timed(app.poll_device_token(&target.https, codes)).await;
            self.recorder.record_write(target.index, interval, &response);
            self.record_presentation(
                CredentialKind::DeviceCode,
                &codes.device_code,
                interval,
                &classify_response(&response),
            );
        });
        let [one, two] = polls;
        tokio::join!(one, two);
        Ok(())
    }

    /// Presents each code at two nodes concurrently.
    pub(super) async fn redeem_codes(self, user: TestUser, mut browser: Browser) {
        let application = self.participants.public_client.clone();
        for number in 0.. {
            if !self.sleep_unless_stopped(CODE_INTERVAL).await {
                return;
            }
            self.present_assertion_twice(number).await;
            if number % DEVICE_CODE_EVERY == 0 {
                self.present_dpop_proof_twice(number).await;
                let _ = self.approve_pushed_request_twice(&application, &mut browser, number).await;
                let _ = self.poll_device_code_twice(&application, &user, &mut browser, number).await;
                continue;
            }
            let Ok(code) = application.obtain_code(&mut browser, &user, SCOPE).await else { continue };
            let this = &self;
            let application = &application;
            let code = &code;
            let requests = [number, number + 1].map(|node| async move {
                let Ok(target) = this.node(node) else { return };
                let (interval, response) = timed(application.redeem_code(&target.https, code)).await;
                this.recorder.record_write(target.index, interval, &response);
                this.record_presentation(
                    CredentialKind::AuthorizationCode,
                    code,
                    interval,
                    &classify_response(&response),
                );
            });
            let [one, two] = requests;
            tokio::join!(one, two);
        }
    }
}
