//! Turns the actor of a step into a caller. A user keeps their session for as long as the product accepts it.

use std::sync::Arc;

use woad_identity::authentication::session::{self, LiveSession};
use woad_identity::tokens::token;
use woad_identity::{Caller, UserId};
use woad_test_realm::vo;

use super::{CLI_CLIENT, PORTAL, Secret, SecretKind, Stage, World, operator, visitor};
use crate::model::Facts;
use crate::outcome::{StepResult, attempt, rejected, require};
use crate::script::Actor;

pub(crate) struct ActorCredential {
    pub(crate) caller: Caller,
    /// The session or access token behind the caller.
    pub(crate) secret: Option<Secret>,
}

impl World {
    pub(crate) fn authenticate(
        &mut self,
        facts: &Facts,
        actor: &Actor,
        needs_session: bool,
    ) -> StepResult<ActorCredential> {
        let without_secret = |caller| Ok(ActorCredential { caller, secret: None });
        let user = || require(facts.find_actor(actor), "such user");
        let secret = match actor {
            Actor::Operator => return without_secret(operator()),
            Actor::Clock | Actor::Source(_) => return without_secret(Caller::job("simulator")),
            Actor::User(_) if needs_session => self.resume_or_sign_in(facts, user()?)?,
            Actor::Visitor | Actor::User(_) => return without_secret(visitor()),
            Actor::UserToken(_) => self.reuse_or_obtain_token(facts, user()?)?,
            Actor::CliLogin(_) => return self.resume_or_start_cli_login(facts, user()?),
            Actor::Client(id) => self.request_client_token(id)?,
        };
        Ok(ActorCredential { caller: self.resolve_caller(&secret)?, secret: Some(secret) })
    }

    pub(crate) fn resolve_caller(&mut self, secret: &Secret) -> StepResult<Caller> {
        if secret.kind == SecretKind::Session {
            return Ok(Caller::session(&self.validate_session(secret)?, None, ""));
        }
        let token =
            self.query(|view, realm| token::verify(view, realm, &self.keys, &secret.text))?.map_err(rejected)?;
        Ok(Caller::token(&vo(), Arc::new(token), None, ""))
    }

    pub(crate) fn validate_session(&mut self, secret: &Secret) -> StepResult<LiveSession> {
        let session = self.read(|view| session::validate(view, &vo(), &secret.hash())).map_err(rejected)?;
        self.journal.admit(Stage::Acceptance, secret);
        Ok(session)
    }

    fn resume_or_sign_in(&mut self, facts: &Facts, user: UserId) -> StepResult<Secret> {
        match self.wallet.latest(user, SecretKind::Session) {
            Ok(session) if self.validate_session(&session).is_ok() => Ok(session),
            _ => self.sign_in_by_any_method(facts, user),
        }
    }

    fn resume_or_start_cli_login(&mut self, facts: &Facts, user: UserId) -> StepResult<ActorCredential> {
        if let Ok(token) = self.wallet.latest(user, SecretKind::AccessToken)
            && let Some(caller) = attempt(self.enter_admin_api(&token))?
        {
            return Ok(ActorCredential { caller, secret: Some(token) });
        }
        let session = self.resume_or_sign_in(facts, user)?;
        let token = self.obtain_cli_token(&session)?;
        Ok(ActorCredential { caller: self.enter_admin_api(&token)?, secret: Some(token) })
    }

    fn reuse_or_obtain_token(&mut self, facts: &Facts, user: UserId) -> StepResult<Secret> {
        if let Ok(token) = self.wallet.latest(user, SecretKind::AccessToken)
            && token.client != CLI_CLIENT
            && attempt(self.introspect(&token))?.is_some()
        {
            return Ok(token);
        }
        let session = self.resume_or_sign_in(facts, user)?;
        let code = self.authorize(&session, PORTAL)?;
        self.redeem_code(&code, None)
    }
}
