//! An application behind a reverse proxy that uses forward authentication.

use woad_identity::authentication::hook::HookAnswers;
use woad_identity::protocols::forward_auth::{self, ProtectedOrigin};

use super::{Secret, SecretKind, Stage, TokenContent, World};
use crate::outcome::{StepResult, rejected};

pub(crate) const PROXY_ORIGIN: &str = "https://proxy.example";

pub(crate) fn to_protected_origin(client: &str) -> ProtectedOrigin {
    ProtectedOrigin { client: client.parse().unwrap(), origin: PROXY_ORIGIN.into() }
}

impl World {
    /// Obtains an application's cookie in a session, and uses it once.
    pub(crate) fn sign_in_at_proxy(&mut self, session: &Secret, client: &str) -> StepResult {
        let (verifier, nonce) = (self.new_token(), self.random::<12>());
        let url = forward_auth::authorization_url("", &to_protected_origin(client), b"/", verifier.reveal());
        let query = url.as_str().split_once('?').unwrap().1;
        let parameters: Vec<_> = url::form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        let code = self.request_code(session, &parameters)?;
        self.journal.admit(Stage::Authorization, session);
        let signed_in = self.transact(|tx, realm| {
            forward_auth::redeem_code(tx, realm, &code, &[verifier.reveal()], nonce, &HookAnswers::default())
        })?;
        let cookie = session.derive(SecretKind::ProxyCookie, client, &signed_in.cookie);
        let cookie = self.wallet.add(Secret { grant: session.text.clone(), ..cookie });
        self.check_at_proxy(&cookie)
    }

    /// Presents a cookie, which must meet the conditions of both a new authorization and a new token.
    pub(super) fn check_at_proxy(&mut self, cookie: &Secret) -> StepResult {
        let target = to_protected_origin(&cookie.client);
        self.query(|view, realm| forward_auth::check(view, realm, &target, Some(&cookie.text)))?.map_err(rejected)?;
        let client = cookie.client.clone();
        let content = TokenContent { audience: client.clone(), client, scopes: Vec::new(), roles: Vec::new() };
        self.journal.admit(Stage::Authorization, cookie);
        self.journal.admit(Stage::TokenIssue(content), cookie);
        Ok(())
    }
}
