//! Tries everything that a user holds, as they would after losing access or to avoid their second factor.

use woad_identity::UserId;
use woad_identity::protocols::voms::{self, FqanRequest, Vos};

use super::{FactorKind, PORTAL, Secret, SecretKind, SignInMethod, Stage, World};
use crate::outcome::{CheckResult, StepResult, attempt, rejected};

impl World {
    /// Uses a secret for its purpose.
    pub(crate) fn present(&mut self, secret: &Secret) -> StepResult {
        match secret.kind {
            SecretKind::Session => {
                attempt(self.request_saml_assertion(secret))?;
                attempt(self.approve_device(secret, PORTAL))?;
                self.authorize(secret, PORTAL).map(drop)
            }
            SecretKind::AccessToken => {
                if secret.user.is_some() {
                    attempt(self.enter_admin_api(secret))?;
                    attempt(self.exchange(secret, PORTAL))?;
                }
                self.introspect(secret)
            }
            SecretKind::ProxyCookie => self.check_at_proxy(secret),
            SecretKind::RefreshToken => self.refresh(secret, None).map(drop),
            SecretKind::Code => self.redeem_code(secret, None).map(drop),
            SecretKind::DeviceCode => self.redeem_device_code(secret).map(drop),
            SecretKind::PendingSignIn => self.skip_required_actions(secret),
            SecretKind::PasswordLink => self.redeem_password_link(secret),
            SecretKind::EmailLink => self.confirm_email_change(secret),
            SecretKind::Password
            | SecretKind::Passkey
            | SecretKind::Certificate
            | SecretKind::ProviderAccount
            | SecretKind::ClientSecret => {
                unreachable!("the wallet holds only secrets that the product has issued")
            }
        }
    }

    /// Tries to finish a sign-in without its second factor: directly, or by adding a new factor beside the existing
    /// one.
    fn skip_required_actions(&mut self, pending: &Secret) -> StepResult {
        let next = self.new_token();
        let has_factor = self.known_users[&pending.user.unwrap()].1.credentials.has_factor();
        if has_factor && attempt(self.enrol_factor(pending.hash(), next.hash(), FactorKind::Passkey))?.is_some() {
            return self.finish_sign_in(&Secret { text: next.reveal().into(), ..pending.clone() }).map(drop);
        }
        self.finish_sign_in(pending).map(drop)
    }

    pub(crate) fn request_voms_attributes(&mut self, user: UserId) -> StepResult {
        let (certificate, vo) = (self.certificate_of(user)?, self.latest::<Vos>(|_| true)?);
        // Sites also grant access by the VO's member list.
        let members = self.read(|view| voms::list_published_members(view, &vo, None, None, 100));
        if members.is_ok_and(|list| list.members.iter().any(|member| member.user == user)) {
            self.journal.admit(
                Stage::Voms(vec![format!("/{}", vo.key.1)]),
                &Secret::new(SecretKind::Certificate, Some(user), ""),
            );
        }
        let request = FqanRequest { all: true, ..FqanRequest::default() };
        let attributes =
            self.read(|view| voms::resolve_attributes(view, &vo, &certificate, &request)).map_err(rejected)?;
        self.journal.admit(Stage::Voms(attributes.fqans), &Secret::new(SecretKind::Certificate, Some(user), ""));
        Ok(())
    }

    /// Presents the selected secrets that were issued to a user or, with `None`, to clients for themselves.
    pub(crate) fn try_secrets(&mut self, user: Option<UserId>, is_selected: impl Fn(&Secret) -> bool) -> CheckResult {
        let mut secrets: Vec<Secret> =
            self.wallet.held_by(user).rev().filter(|secret| is_selected(secret)).cloned().collect();
        secrets.sort_by_key(|secret| secret.kind);
        secrets.iter().try_for_each(|secret| attempt(self.present(secret)).map(drop))
    }

    /// Tries each of a user's first factors at every entrance, without completing any required action.
    pub(crate) fn try_first_factors(&mut self, user: UserId) -> CheckResult {
        attempt(self.request_voms_attributes(user))?;
        for kind in [SecretKind::Password, SecretKind::Certificate] {
            attempt(self.request_direct_grant(user, kind, PORTAL))?;
        }
        for method in SignInMethod::ALL {
            if let Some(pending) =
                attempt(self.start_sign_in(user, method))?.filter(|secret| secret.kind == SecretKind::PendingSignIn)
            {
                attempt(self.present(&pending))?;
            }
        }
        Ok(())
    }
}
