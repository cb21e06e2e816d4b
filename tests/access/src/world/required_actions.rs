//! The steps between a first factor and a session: second factors, a new password and the AUP.

use woad_identity::UserId;
use woad_identity::authentication::factor::{self, Assertion, Attestation, NewPasskey, RecoveryCodes, TotpSecret};
use woad_identity::authentication::password::{self, HashParams, PasswordHash};
use woad_identity::authentication::required_action::{
    self, ChosenPassword, LivePendingSignIn, NewFactor, PresentedFactor,
};
use woad_identity::authentication::trusted_device::NewTrustedDevice;
use woad_identity::opaque_token::TokenHash;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_test_authenticator::AuthenticatorApp;
use woad_test_realm::vo;

use super::sign_in::new_session;
use super::{Secret, SecretKind, World, visitor};
use crate::outcome::{StepResult, Violation, rejected, require};

/// A sign-in that takes more steps than this is going in circles.
const MAX_ACTIONS: usize = 10;

/// The factor that a user prefers to present or add.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FactorKind {
    App,
    Passkey,
    RecoveryCode,
}

fn app_secret() -> TotpSecret {
    TotpSecret::from_random(&[7; 20])
}

fn recovery_codes() -> RecoveryCodes {
    RecoveryCodes::from_random(&std::array::from_fn(|index| index.to_le_bytes()[0]))
}

impl World {
    /// Returns a hash with a new salt, at the lowest possible cost.
    pub(crate) fn new_password(&mut self) -> PasswordHash {
        password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, self.random(), "correct horse").unwrap()
    }

    /// Waits for the authenticator app's next code, because each is valid only once.
    fn next_app_code(&mut self) -> String {
        self.advance_clock(30_000);
        AuthenticatorApp::new(&app_secret().reveal()).code_at(self.now / 1000)
    }

    fn issue_challenge(&mut self, browser: &TokenHash) -> String {
        let random = self.random();
        self.read(|view| factor::issue_challenge(view, &vo(), browser, &random))
    }

    pub(super) fn assert_passkey(&mut self, user: UserId, id: Vec<u8>, browser: &TokenHash) -> Assertion {
        let challenge = self.issue_challenge(browser);
        let mut device = self.authenticator.borrow_mut();
        // The counter does not advance, as on a cloned device. Forks share the device, and must not affect each other.
        device.counter = 0;
        let [client_data, authenticator_data, signature] = device.get(&challenge);
        device.counter = 0;
        Assertion { id, client_data, authenticator_data, signature, user_handle: user.0.to_vec() }
    }

    fn create_passkey(&mut self, browser: &TokenHash) -> NewPasskey {
        let (challenge, id) = (self.issue_challenge(browser), self.random::<16>());
        let mut device = self.authenticator.borrow_mut();
        device.id = id.to_vec();
        let [client_data, object] = device.create(&challenge);
        NewPasskey { attestation: Attestation { client_data, object }, label: "key".into(), passwordless: true }
    }

    /// Asks for the session of a pending sign-in, whether or not its actions are complete.
    pub(crate) fn finish_sign_in(&mut self, pending: &Secret) -> StepResult<Secret> {
        let token = self.new_token();
        let new = new_session(&token, &[]);
        let progress =
            self.transact(|tx, realm| required_action::finish(tx, realm, &pending.hash(), &new, None, &visitor()))?;
        Ok(self.record_progress(pending, &progress, &token))
    }

    /// Completes the required actions of a sign-in, and returns its session.
    pub(crate) fn complete_sign_in(&mut self, mut secret: Secret, preferred: FactorKind) -> StepResult<Secret> {
        for _ in 0..MAX_ACTIONS {
            if secret.kind == SecretKind::Session {
                return Ok(secret);
            }
            let token = secret.hash();
            let pending = self.read(|view| required_action::validate(view, &vo(), &token)).map_err(rejected)?;
            let Some(action) = pending.required_action else {
                secret = self.finish_sign_in(&secret)?;
                continue;
            };
            let next = self.new_token();
            match action {
                AccessBlocker::FactorNotVerified => {
                    self.verify_factor(&pending, token, next.hash(), preferred)?;
                    secret.is_multi_factor = true;
                }
                AccessBlocker::FactorMissing
                    if self
                        .query(|view, realm| required_action::needs_email_confirmation(view, realm, &pending))? =>
                {
                    let address = &pending.user.row.primary_email().unwrap().value;
                    let link =
                        self.query(|view, realm| required_action::create_email_secret(view, realm, &token, address))?;
                    self.change(|tx, realm| required_action::confirm_email(tx, realm, &token, &link, next.hash()))?;
                }
                AccessBlocker::FactorMissing => {
                    secret.is_multi_factor |= self.enrol_factor(token, next.hash(), preferred)?;
                }
                AccessBlocker::TemporaryPassword => {
                    let temporary = self.read(|view| required_action::load_temporary_password(view, &pending));
                    let chosen = ChosenPassword {
                        hash: self.new_password(),
                        replaces_revision: require(temporary, "password")?.1,
                    };
                    self.change(|tx, realm| {
                        required_action::choose_password(tx, &realm.key, &token, &chosen, next.hash(), &visitor())
                    })?;
                }
                AccessBlocker::AupUnsigned => self.change(|tx, realm| {
                    let version = realm.row.rules.unwrap().effective_at_ms;
                    required_action::sign_aup(tx, &realm.key, &token, version, next.hash(), &visitor())
                })?,
                other => return Err(rejected(other)),
            }
            next.reveal().clone_into(&mut secret.text);
        }
        Err(Violation::new("self-service", "the required actions of a sign-in never end").into())
    }

    /// Presents the app's code in a pending sign-in, and asks to trust the browser.
    pub(crate) fn trust_device(&mut self, pending: &Secret) -> StepResult {
        let (code, next) = (self.next_app_code(), self.new_token().hash());
        let device = NewTrustedDevice { token: self.new_token().hash(), ip: None, user_agent: String::new() };
        self.change(|tx, realm| {
            let presented = PresentedFactor::Code(&code);
            required_action::verify_factor_and_trust(tx, realm, &pending.hash(), presented, next, &device, &visitor())
        })
    }

    fn verify_factor(
        &mut self,
        pending: &LivePendingSignIn,
        token: TokenHash,
        next: TokenHash,
        preferred: FactorKind,
    ) -> StepResult {
        let factors = self.read(|view| pending.factors(view));
        let (code, assertion);
        let presented = if preferred == FactorKind::RecoveryCode {
            code = recovery_codes().reveal().swap_remove(factors.recovery_codes.len().saturating_sub(1));
            PresentedFactor::Code(&code)
        } else if factors.app.is_some() {
            code = self.next_app_code();
            PresentedFactor::Code(&code)
        } else {
            assertion = self.assert_passkey(pending.user.key.1, factors.passkeys[0].id.clone(), &token);
            PresentedFactor::Passkey(&assertion)
        };
        self.change(|tx, realm| required_action::verify_factor(tx, realm, &token, presented, next, &visitor()))
    }

    /// Adds a factor in a pending sign-in, and returns whether it is the user's first. Only that one proves anything.
    pub(super) fn enrol_factor(&mut self, token: TokenHash, next: TokenHash, kind: FactorKind) -> StepResult<bool> {
        let (code, passkey);
        let new = if kind == FactorKind::Passkey {
            passkey = self.create_passkey(&token);
            NewFactor::Passkey(&passkey)
        } else {
            self.change(|tx, realm| required_action::get_or_store_app_secret(tx, realm, &token, &app_secret()))?;
            code = self.next_app_code();
            NewFactor::App(&code)
        };
        self.transact(|tx, realm| {
            required_action::add_factor(tx, realm, &token, next, new, &recovery_codes(), &visitor())
        })
    }
}
