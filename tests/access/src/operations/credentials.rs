//! Passwords, email addresses, certificates, second factors and sessions.

use std::time::Duration;

use woad_enrolment::password_link;
use woad_identity::authentication::factor::{self, FactorSelector};
use woad_identity::authentication::password;
use woad_identity::authentication::password_reset_link::{self, LinkKind};
use woad_identity::authentication::required_action::SignInPurpose;
use woad_identity::authentication::session::{self, SessionId};
use woad_identity::authentication::trusted_device::{self, TrustedDevices};
use woad_identity::users::user::{self, CertificateIdentity, DistinguishedName, NewCertificate, Provenance};

use super::Operation;
use super::Performer::{Administrator, Browser, Member, UserAdministrator, Visitor};
use super::users::{update, with_email};
use crate::outcome::{attempt, require};
use crate::world::{CA_NAMES, FactorKind, SecretKind, SignInMethod, provider_account};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("give <user> a <permanent|temporary> password", UserAdministrator, 4, |world, call| {
        let (id, hash) = (call.user(0)?, world.new_password());
        let set = if call.word(1) == "temporary" { password::set_temporary } else { password::set };
        world.change(|tx, realm| set(tx, &realm.key, id, &hash, &call.caller))
    }),
    Operation::new("remove the password of <user>", UserAdministrator, 1, |world, call| {
        let id = call.user(0)?;
        world.change(|tx, realm| password::remove(tx, &realm.key, id, &call.caller))
    }),
    Operation::new("create a password link for <user>", UserAdministrator, 2, |world, call| {
        let (id, token, lifetime) = (call.user(0)?, world.new_token(), Duration::from_secs(3600));
        world.change(|tx, realm| {
            password_reset_link::create(tx, &realm.key, id, LinkKind::SetPassword, token.hash(), lifetime, &call.caller)
        })?;
        world.journal.password_link_for = Some(id);
        world.keep_password_link(&token, None).map(drop)
    }),
    Operation::new("email a password link to <user>", UserAdministrator, 2, |world, call| {
        let (id, link) = (call.user(0)?, world.new_emailed_link());
        world.change(|tx, realm| password_link::send_link(tx, realm, id, &link, &call.caller))?;
        world.keep_password_link(&link.token, Some(link.message_id_bytes)).map(drop)
    }),
    Operation::new("request a password reset for <user>", Visitor, 3, |world, call| {
        world.request_password_reset(call.user(0)?).map(drop)
    }),
    Operation::new("open their password link", Browser, 3, |world, call| {
        world.redeem_password_link(&call.secret(world, SecretKind::PasswordLink)?)
    }),
    Operation::new("give <user> the address of <new-user>", UserAdministrator, 3, |world, call| {
        update(world, call, &with_email(call.address(1)))
    }),
    Operation::new("request the address <home@example.org|work@example.org>", Member, 2, |world, call| {
        world.request_email_change(&call.secret(world, SecretKind::Session)?, call.word(0)).map(drop)
    }),
    Operation::new("confirm their new address", Browser, 3, |world, call| {
        world.confirm_email_change(&call.secret(world, SecretKind::EmailLink)?)
    }),
    Operation::new("change their password", Member, 2, |world, call| {
        world.change_password(&call.secret(world, SecretKind::Session)?)
    }),
    Operation::new("link a certificate to <user>", UserAdministrator, 5, |world, call| {
        let id = call.user(0)?;
        let identity = CertificateIdentity::from_names(&format!("CN={id},O=Grid"), CA_NAMES[0]).unwrap();
        let new = NewCertificate { identity, label: "grid".into(), primary: true };
        world.change(|tx, realm| {
            user::add_certificate(tx, &realm.key, id, &new, Provenance::Administrator, &call.caller)
        })
    }),
    Operation::new("move the certificate of <user> to the new CA", UserAdministrator, 1, |world, call| {
        let (id, [old, new]) = (call.user(0)?, CA_NAMES.map(|name| DistinguishedName::parse(name).unwrap()));
        world.change(|tx, realm| user::move_issuer(tx, &realm.key, id, &old, &new, &call.caller))
    }),
    Operation::new("unlink the certificate of <user>", UserAdministrator, 1, |world, call| {
        let id = call.user(0)?;
        let certificate = world.certificate_of(id)?;
        world.change(|tx, realm| user::remove_certificate(tx, &realm.key, id, &certificate, &call.caller))
    }),
    Operation::new("link <user> to the provider account <login>", UserAdministrator, 2, |world, call| {
        let (id, account) = (call.user(0)?, provider_account(call.word(1)));
        world.change(|tx, realm| {
            user::link_identity(tx, &realm.key, id, &account, Provenance::Administrator, &call.caller)
        })
    }),
    Operation::new(
        "<start|complete> a sign-in by <password|certificate|passkey|provider>",
        Browser,
        5,
        |world, call| {
            let method = SignInMethod::ALL
                .into_iter()
                .find(|method| format!("{method:?}").eq_ignore_ascii_case(call.word(1)))
                .unwrap();
            let secret = world.start_sign_in(call.actor()?, method)?;
            if call.word(0) == "complete" { world.complete_sign_in(secret, FactorKind::App).map(drop) } else { Ok(()) }
        },
    ),
    Operation::new("continue their sign-in", Browser, 2, |world, call| {
        world.complete_sign_in(call.secret(world, SecretKind::PendingSignIn)?, FactorKind::App).map(drop)
    }),
    Operation::new("add a factor of type <app|passkey>", Member, 3, |world, call| {
        let kind = if call.word(0) == "app" { FactorKind::App } else { FactorKind::Passkey };
        world.step_up(&call.secret(world, SecretKind::Session)?, SignInPurpose::NewFactor, kind).map(drop)
    }),
    Operation::new("sign in with a recovery code", Browser, 1, |world, call| {
        let pending = world.start_sign_in(call.actor()?, SignInMethod::Password)?;
        world.complete_sign_in(pending, FactorKind::RecoveryCode).map(drop)
    }),
    Operation::new("remove one of their factors", Member, 2, |world, call| {
        let passkey = call.facts.users[&call.actor()?].credentials.passkeys.first().cloned();
        let selector = passkey.map_or(FactorSelector::App, FactorSelector::Passkey);
        world.change(|tx, realm| factor::remove(tx, realm, &selector, &call.caller))
    }),
    Operation::new("reset the factors of <user>", UserAdministrator, 2, |world, call| {
        let id = call.user(0)?;
        world.change(|tx, realm| factor::reset(tx, &realm.key, id, &call.caller))?;
        world
            .wallet
            .revoke("a reset of the factors", |secret| secret.user == Some(id) && secret.kind == SecretKind::Session);
        Ok(())
    }),
    Operation::new("trust their browser", Browser, 1, |world, call| {
        let pending = world.start_sign_in(call.actor()?, SignInMethod::Password)?;
        world.trust_device(&pending)
    }),
    Operation::new("remove a trusted device of <user>", Administrator, 1, |world, call| {
        let user = call.user(0)?;
        let record = world.list::<TrustedDevices>().into_iter().find(|record| record.key.1 == user);
        let id = require(record, "trusted device")?.row.devices[0].id();
        world.change(|tx, realm| trusted_device::remove(tx, &realm.key, user, &id, &call.caller))
    }),
    Operation::new("step up", Member, 1, |world, call| {
        world.step_up(&call.secret(world, SecretKind::Session)?, SignInPurpose::SecondFactor, FactorKind::App).map(drop)
    }),
    Operation::new("sign out", Member, 1, |world, call| {
        let ended = call.secret(world, SecretKind::Session)?;
        world.change(|tx, realm| session::sign_out(tx, &realm.key, &ended.hash(), &call.caller))?;
        world.wallet.revoke("a sign-out", |secret| secret.text == ended.text || secret.grant == ended.text);
        Ok(())
    }),
    Operation::new("terminate the session of <user>", Administrator, 1, |world, call| {
        let id = call.user(0)?;
        let ended = world.wallet.latest(id, SecretKind::Session)?;
        world.change(|tx, realm| {
            session::terminate(tx, &realm.key, id, SessionId::from_hash(&ended.hash()), &call.caller)
        })?;
        world.wallet.revoke("its termination", |secret| secret.text == ended.text || secret.grant == ended.text);
        Ok(())
    }),
    Operation::new("guess the password of <user>", Visitor, 1, |world, call| {
        for _ in 0..12 {
            attempt(world.begin_password_attempt(call.user(0)?))?;
        }
        Ok(())
    }),
];
