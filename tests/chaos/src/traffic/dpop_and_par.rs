//! Single-use values that a client creates, presented at two nodes concurrently: `DPoP` proofs and pushed authorization
//! requests.

use anyhow::{Context as _, Result};
use http::Method;
use woad_tests::{Browser, TestApplication};

use super::{SCOPE, Worker, timed};
use crate::oracle::WriteOutcome;
use crate::oracle::single_use::{CredentialKind, RedemptionOutcome};

impl Worker {
    /// Requests two tokens with the same `DPoP` proof.
    pub(super) async fn present_dpop_proof_twice(&self, number: usize) {
        let Ok(proof) = self
            .participants
            .private_key_jwt_client
            .sign_dpop_proof(&format!("{}-{number}", self.participants.run_number))
        else {
            return;
        };
        let proof = &proof;
        let client = &self.participants.client;
        let [one, two] = [number, number + 1].map(|node| async move {
            let Ok(target) = self.node(node) else { return };
            let request = target.https.request(Method::POST, "/token").basic_auth(&client.id, Some(&client.secret));
            let request = request.header("dpop", proof).form(&[("grant_type", "client_credentials")]);
            let (interval, response) = timed(target.https.send(request)).await;
            // Until an upgrade is finalised, proofs are ignored.
            let is_bound = response.as_ref().is_ok_and(|response| response.body.contains(r#""token_type":"DPoP""#));
            let outcome = match WriteOutcome::from_response(&response) {
                WriteOutcome::Succeeded if is_bound => RedemptionOutcome::Granted { refresh_token: None },
                WriteOutcome::Rejected => RedemptionOutcome::Rejected,
                WriteOutcome::Succeeded | WriteOutcome::Unknown => RedemptionOutcome::Unknown,
            };
            self.record_presentation(CredentialKind::DpopProof, proof, interval, &outcome);
        });
        tokio::join!(one, two);
    }

    /// Pushes an authorization request, and approves it in two tabs of a signed-in browser.
    pub(super) async fn approve_pushed_request_twice(
        &self,
        application: &TestApplication,
        browser: &mut Browser,
        node: usize,
    ) -> Result<()> {
        let url =
            application.push_authorization_request(&self.node(node)?.https, SCOPE, &[("prompt", "consent")]).await?;
        let form = browser.open(&url).await?.consent_form().context("no consent page")?;
        let form = &form;
        let url = &url;
        let browser = &*browser;
        let [one, two] = [node, node + 1].map(|node| async move {
            let Ok(target) = self.node(node) else { return };
            let mut tab = browser.with_nodes(std::slice::from_ref(&target.https));
            let (interval, response) = timed(tab.fetch(Method::POST, &form.action, Some(&form.fields))).await;
            let outcome = match &response {
                Ok(response) if response.header("location").contains("?code=") => {
                    RedemptionOutcome::Granted { refresh_token: None }
                }
                Ok(response) if response.status == 400 => RedemptionOutcome::Rejected,
                _ => RedemptionOutcome::Unknown,
            };
            self.record_presentation(CredentialKind::PushedRequestUri, url, interval, &outcome);
        });
        tokio::join!(one, two);
        Ok(())
    }
}
