//! The changes that users make to their own credentials.

use raft_store_core::Timestamp;
use woad_enrolment::{email_change, forgotten_password};
use woad_identity::UserId;
use woad_identity::authentication::password_reset_link::{self, OneTimeLinks};
use woad_identity::authentication::required_action::{self, SignInPurpose};
use woad_identity::authentication::signin;
use woad_identity::events::outbox::{self, MessageContent};
use woad_identity::ids::MessageId;
use woad_identity::opaque_token::OpaqueToken;
use woad_test_realm::vo;

use super::sign_in::CORRECT_PASSWORD;
use super::{FactorKind, Secret, SecretKind, Stage, World, operator, visitor};
use crate::outcome::{StepResult, require};

impl World {
    pub(crate) fn step_up(&mut self, session: &Secret, purpose: SignInPurpose, kind: FactorKind) -> StepResult<Secret> {
        let token = self.new_token();
        self.change(|tx, realm| required_action::step_up(tx, &realm.key, &session.hash(), purpose, "", token.hash()))?;
        self.complete_sign_in(session.derive(SecretKind::PendingSignIn, "", token.reveal()), kind)
    }

    pub(crate) fn change_password(&mut self, session: &Secret) -> StepResult {
        let caller = self.resolve_caller(session)?;
        let (attempt, hash) = (self.begin_password_attempt(session.user.unwrap())?, self.new_password());
        self.change(|tx, realm| signin::change_password(tx, realm, &attempt, &CORRECT_PASSWORD, &hash, &caller))
    }

    /// Returns the recipient and text of the email that was just queued with these random bytes.
    fn read_email(&self, random: [u8; 10]) -> StepResult<(String, String)> {
        let key = (vo().to_string(), MessageId::from_timestamp(Timestamp(self.now), random));
        let content = self.read(|view| outbox::load_entry(view, &key, &operator())).and_then(|entry| entry.content);
        require(
            if let Some(MessageContent::Email(email)) = &content {
                Some((email.to.clone(), email.text.clone()))
            } else {
                None
            },
            "email",
        )
    }

    /// Requests a new email address, and returns the link that is sent to it.
    pub(crate) fn request_email_change(&mut self, session: &Secret, address: &str) -> StepResult<Secret> {
        let (caller, random) = (self.resolve_caller(session)?, self.random());
        self.change(|tx, realm| email_change::request_change(tx, realm, address, random, &caller))?;
        let (_, text) = self.read_email(random)?;
        let link = text.split_once("/account/email/").and_then(|(_, rest)| rest.split_whitespace().next());
        Ok(self.wallet.add(session.derive(SecretKind::EmailLink, "", require(link, "link in the email")?)))
    }

    pub(crate) fn confirm_email_change(&mut self, link: &Secret) -> StepResult {
        let session = self.wallet.latest(link.user.unwrap(), SecretKind::Session);
        let (caller, random) =
            (session.and_then(|session| self.resolve_caller(&session)).unwrap_or_else(|_| visitor()), self.random());
        self.change(|tx, realm| email_change::confirm(tx, realm, &link.text, random, &caller))?;
        self.journal.admit(Stage::Acceptance, link);
        self.wallet.revoke("its use", |secret| secret.text == link.text);
        Ok(())
    }

    /// Keeps a password link, if the product has created one with this token. `email` identifies the email that has it.
    pub(crate) fn keep_password_link(&mut self, token: &OpaqueToken, email: Option<[u8; 10]>) -> StepResult<Secret> {
        let link = require(self.list::<OneTimeLinks>().into_iter().find(|link| link.key.1 == token.hash()), "link")?;
        let mailbox = email.map(|random| self.read_email(random)).transpose()?.map(|(recipient, _)| recipient);
        let user = require(link.row.user().ok().filter(|id| id.0 != [0; 16]), "link, only a decoy")?;
        Ok(self.wallet.add(Secret { mailbox, ..Secret::new(SecretKind::PasswordLink, Some(user), token.reveal()) }))
    }

    pub(crate) fn request_password_reset(&mut self, user: UserId) -> StepResult<Secret> {
        let (name, links) = (self.known_users[&user].0.clone(), [self.new_emailed_link()]);
        let request = forgotten_password::ResetRequest { login: &name, client_ip: None, language: "" };
        self.change(|tx, realm| forgotten_password::request_reset(tx, realm, true, request, &links, &visitor()))?;
        self.keep_password_link(&links[0].token, Some(links[0].message_id_bytes))
    }

    pub(crate) fn redeem_password_link(&mut self, link: &Secret) -> StepResult {
        let hash = self.new_password();
        self.change(|tx, realm| password_reset_link::redeem(tx, &realm.key, &link.hash(), &hash, &visitor()))?;
        self.journal.admit(Stage::Acceptance, link);
        Ok(())
    }
}
