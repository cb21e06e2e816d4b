//! The ways in which a user signs in. Every user knows their current password, and holds their own keys.

use woad_identity::UserId;
use woad_identity::authentication::session::{Amr, SessionParams};
use woad_identity::authentication::signin::{self, NewSession, PasswordProof, SignInAttempt, SignInProgress};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::user::{CertificateIdentity, LinkedIdentity};
use woad_identity_sources::SourceConfig;
use woad_identity_sources::oidc_upstream::{self, UpstreamIdentity};
use woad_test_realm::vo;

use super::{FactorKind, Secret, SecretKind, Stage, World, visitor};
use crate::model::Facts;
use crate::outcome::{StepError, StepResult, require};

pub(crate) const PROVIDER_ISSUER: &str = "https://uni.example";
pub(crate) const CA_NAMES: [&str; 2] = ["CN=Old CA,O=Grid", "CN=New CA,O=Grid"];
pub(super) const CORRECT_PASSWORD: PasswordProof = PasswordProof { verified: true, rehash: None };

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SignInMethod {
    Password,
    Certificate,
    Passkey,
    Provider,
}

impl SignInMethod {
    /// The provider comes last, because it changes the user's status.
    pub(crate) const ALL: [Self; 4] = [Self::Password, Self::Certificate, Self::Passkey, Self::Provider];
}

pub(crate) fn provider_account(subject: &str) -> LinkedIdentity {
    LinkedIdentity {
        kind: LinkedIdentity::OIDC,
        issuer: PROVIDER_ISSUER.into(),
        subject: subject.into(),
        ..LinkedIdentity::default()
    }
}

pub(super) fn new_session(token: &OpaqueToken, amr: &[Amr]) -> NewSession {
    let params = SessionParams { hash: token.hash(), amr: amr.to_vec(), ip: None, user_agent: String::new() };
    NewSession { params, previous_session: None, new_device_id: [0; 16], client: None, return_to: String::new() }
}

impl World {
    /// Returns the certificate that is linked to the user, or was when they were deleted.
    pub(crate) fn certificate_of(&self, user: UserId) -> StepResult<CertificateIdentity> {
        let (subject, issuer) = require(self.known_users[&user].1.credentials.certificates.first(), "certificate")?;
        Ok(CertificateIdentity::from_names(subject, issuer).unwrap())
    }

    pub(crate) fn begin_password_attempt(&mut self, user: UserId) -> StepResult<SignInAttempt> {
        let name = self.known_users[&user].0.clone();
        let attempt = self.transact(|tx, realm| signin::begin(tx, &realm.key, &name, None, &visitor()))?;
        // The user does not know the password of a successor to their name.
        require(Some(attempt).filter(|attempt| attempt.user().is_none_or(|found| found == user)), "such account")
    }

    /// Presents a first factor. Returns a session, or a pending sign-in if an action is required.
    pub(crate) fn start_sign_in(&mut self, user: UserId, method: SignInMethod) -> StepResult<Secret> {
        let token = self.new_token();
        let (kind, progress) = match method {
            SignInMethod::Password => {
                let (attempt, new) = (self.begin_password_attempt(user)?, new_session(&token, &[Amr::Password]));
                (
                    SecretKind::Password,
                    self.transact(|tx, realm| {
                        signin::complete(tx, realm, &attempt, &CORRECT_PASSWORD, &new, &visitor())
                    })?,
                )
            }
            SignInMethod::Certificate => {
                let (certificate, new) = (self.certificate_of(user)?, new_session(&token, &[Amr::Certificate]));
                (
                    SecretKind::Certificate,
                    self.transact(|tx, realm| {
                        signin::with_certificate(tx, realm, &certificate, &new, None, &visitor())
                    })?,
                )
            }
            SignInMethod::Passkey => {
                let id = require(self.known_users[&user].1.credentials.passkeys.first().cloned(), "passkey")?;
                let assertion = self.assert_passkey(user, id, &token.hash());
                let new = new_session(&token, &[Amr::Passkey, Amr::MultiFactor]);
                (
                    SecretKind::Passkey,
                    self.transact(|tx, realm| {
                        signin::with_passkey(tx, realm, &assertion, &token.hash(), &new, None, &visitor())
                    })?,
                )
            }
            SignInMethod::Provider => (SecretKind::ProviderAccount, self.sign_in_at_provider(user, &token)?),
        };
        let credential =
            Secret { is_multi_factor: method == SignInMethod::Passkey, ..Secret::new(kind, Some(user), "") };
        Ok(self.record_progress(&credential, &progress, &token))
    }

    fn sign_in_at_provider(&mut self, user: UserId, token: &OpaqueToken) -> StepResult<SignInProgress> {
        let account =
            provider_account(require(self.known_users[&user].1.credentials.linked_accounts.first(), "linked account")?);
        // A deleted user's upstream account may have got a new account since.
        let holder =
            self.read(|view| woad_identity::unchecked::user::find_by_identity(view, &vo(), account.identity_key()));
        require(holder.filter(|holder| holder.key.1 == user), "such account")?;
        let source = require(self.read(|view| SourceConfig::list_providers(view, &vo())).pop(), "provider")?;
        let identity = UpstreamIdentity {
            account,
            claims: serde_json::Map::new(),
            used_mfa: false,
            identifiers: Vec::new(),
            session: None,
            authentication: oidc_upstream::UpstreamAuthentication {
                time_secs: Some(self.read(|view| Ok(raft_store_core::Read::now(view).seconds()))),
                ..Default::default()
            },
            has_partial_profile: false,
        };
        let new = new_session(token, &[Amr::External]);
        require(
            self.transact(|tx, realm| {
                oidc_upstream::complete_login(tx, realm, &source, &identity, &new, None, &visitor())
            })?,
            "such account",
        )
    }

    pub(super) fn record_progress(
        &mut self,
        credential: &Secret,
        progress: &SignInProgress,
        token: &OpaqueToken,
    ) -> Secret {
        let kind = match progress {
            SignInProgress::SignedIn(_) => {
                let is_upstream = credential.kind == SecretKind::ProviderAccount;
                self.journal.admit(if is_upstream { Stage::ProviderSignIn } else { Stage::SignIn }, credential);
                SecretKind::Session
            }
            SignInProgress::ActionRequired(_) => SecretKind::PendingSignIn,
        };
        self.wallet.add(credential.derive(kind, "", token.reveal()))
    }

    /// Signs in, and completes every required action.
    pub(crate) fn sign_in(&mut self, user: UserId, method: SignInMethod) -> StepResult<Secret> {
        let secret = self.start_sign_in(user, method)?;
        self.complete_sign_in(secret, FactorKind::App)
    }

    /// Lists the sign-in methods for which a user has a credential.
    pub(crate) fn available_methods(facts: &Facts, user: UserId) -> impl Iterator<Item = SignInMethod> {
        let credentials = &facts.users[&user].credentials;
        let has_provider = facts.sources.values().any(|source| source.is_provider && source.is_enabled);
        SignInMethod::ALL.into_iter().filter(move |method| match method {
            SignInMethod::Password => {
                credentials.password.is_some() || facts.source_of(user).is_some_and(|source| source.checks_passwords)
            }
            SignInMethod::Certificate => !credentials.certificates.is_empty(),
            SignInMethod::Passkey => !credentials.passkeys.is_empty(),
            SignInMethod::Provider => has_provider && !credentials.linked_accounts.is_empty(),
        })
    }

    pub(crate) fn sign_in_by_any_method(&mut self, facts: &Facts, user: UserId) -> StepResult<Secret> {
        let mut result = require(None, "sign-in method");
        for method in Self::available_methods(facts, user) {
            result = self.sign_in(user, method);
            if !matches!(result, Err(StepError::Rejected(_))) {
                break;
            }
        }
        result
    }
}
