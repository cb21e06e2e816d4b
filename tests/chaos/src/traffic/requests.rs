//! Single-use values that a client creates, presented at two nodes at once: `DPoP` proofs and pushed authorization
//! requests.

use anyhow::{Context as _, Result};
use http::Method;
use woad_tests::{Application, Browser};

use super::{Actor, SCOPE, timed};
use crate::oracle::Known;
use crate::oracle::single_use::{Answered, Kind};

impl Actor {
    /// Requests two tokens with the same `DPoP` proof.
    pub(super) async fn proves(&self, number: usize) {
        let Ok(proof) = self.parties.service.proof(&format!("{}-{number}", self.parties.run)) else { return };
        let (proof, client) = (&proof, &self.parties.client);
        let [one, two] = [number, number + 1].map(|node| async move {
            let Ok(place) = self.place(node) else { return };
            let request = place.https.request(Method::POST, "/token").basic_auth(&client.id, Some(&client.secret));
            let request = request.header("dpop", proof).form(&[("grant_type", "client_credentials")]);
            let (span, answer) = timed(place.https.send(request)).await;
            // Until an upgrade is finalised, proofs are ignored.
            let is_bound = answer.as_ref().is_ok_and(|answer| answer.body.contains(r#""token_type":"DPoP""#));
            let answered = match Known::of(&answer) {
                Known::Done if is_bound => Answered::Given(String::new()),
                Known::Refused => Answered::Refused,
                Known::Done | Known::Unknown => Answered::Unknown,
            };
            self.note(Kind::Proof, proof, span, &answered);
        });
        tokio::join!(one, two);
    }

    /// Pushes an authorization request, and approves it in two tabs of a signed-in browser.
    pub(super) async fn pushes(&self, application: &Application, browser: &mut Browser, node: usize) -> Result<()> {
        let address = application.push(&self.place(node)?.https, SCOPE, &[("prompt", "consent")]).await?;
        let form = browser.open(&address).await?.form("abort").context("no consent page")?.without("abort");
        let (form, address, browser) = (&form, &address, &*browser);
        let [one, two] = [node, node + 1].map(|node| async move {
            let Ok(place) = self.place(node) else { return };
            let mut tab = browser.among(std::slice::from_ref(&place.https));
            let (span, answer) = timed(tab.fetch(Method::POST, &form.action, Some(&form.fields))).await;
            let answered = match &answer {
                Ok(answer) if answer.header("location").contains("?code=") => Answered::Given(String::new()),
                Ok(answer) if answer.status == 400 => Answered::Refused,
                _ => Answered::Unknown,
            };
            self.note(Kind::Pushed, address, span, &answered);
        });
        tokio::join!(one, two);
        Ok(())
    }
}
