//! Password reset: a user who identifies their account receives a link by email with which they choose a new password.
//!
//! The link is always sent to the account's stored address, regardless of who asks and what they typed. Anonymous
//! callers learn nothing: unknown names and addresses get the same response, after the same amount has been written.

use std::net::IpAddr;
use std::time::Duration;

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::link::{self, LinkKind};
use woad_identity::outbox;
use woad_identity::realm::{Realm, Realms};
use woad_identity::user::Users;
use woad_identity::{Caller, Decided, RealmId, domain, text};

use crate::letter::{Fresh, Letter, Mailing, To, address, may_cause_mail, send};

/// The lifetime of the link. It is short because the link is as good as the password and stays in a mailbox.
pub const LIFE: Duration = link::MAX_LIFETIME;
/// The maximum number of accounts that get an email when several share one address.
pub const MAX_ACCOUNTS: usize = 3;

/// No email can be sent at the moment, to any user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("too many emails are waiting to be sent: try again later")]
pub struct TryLater;

/// Returns whether users of this realm can reset their password by email. The realm must have an email language; realms
/// from earlier releases have none, and may have no mail server.
#[must_use]
pub const fn is_offered(realm: &Realm) -> bool {
    !realm.mail_language.is_empty()
}

/// Emails a reset link to the users with this user name or email address. `from` is the requester's IP address. `fresh`
/// holds randomness for each account that may get an email, so it should have [`MAX_ACCOUNTS`] entries.
///
/// # Errors
/// Inner: [`TryLater`], regardless of which account was requested.
pub fn ask(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    login: &str,
    from: Option<IpAddr>,
    fresh: &[Fresh],
    caller: &Caller,
) -> Decided<(), TryLater> {
    if !is_offered(&realm.row) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if outbox::rejects(tx, &outbox::Queue::emails(&realm.key), Letter::ForgottenPassword.priority())? {
        return Ok(TxDecision::NoWrite(Err(TryLater)));
    }
    let login = text::trimmed(login);
    // Rate-limit by the typed text, not by the mailbox that it resolves to. Once an address has reached its limit the
    // response is faster, which would reveal whose address it is.
    if !may_cause_mail(tx, &realm.key, login, from)? {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let people = whose(tx, &realm.key, login)?;
    let mut sent = false;
    for (person, fresh) in people.iter().zip(fresh) {
        sent |= mail(tx, realm, person, fresh, caller)?;
    }
    if let (false, Some(Fresh { token, .. })) = (sent, fresh.first()) {
        link::pretend(tx, &realm.key, LinkKind::ForgottenPassword, (token.hash(), LIFE), caller)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// Finds the user with this user name, or else the users with this email address.
fn whose(read: &impl Read, realm: &RealmId, login: &str) -> Result<Vec<Stored<Users>>, Abort> {
    match domain::user::by_name(read, realm, login)? {
        Some(person) => Ok(vec![person]),
        None => domain::user::by_email(read, realm, login),
    }
}

/// Emails a reset link to one user. Returns `false` if no link would work for them or they have no email address.
fn mail(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: &Stored<Users>,
    fresh: &Fresh,
    caller: &Caller,
) -> Result<bool, Abort> {
    let Some(to) = To::person(&person.row) else { return Ok(false) };
    if woad_identity::idm::checker_of(tx, person)?.is_some() {
        return Ok(false);
    }
    let topic = format!("forgotten-password/{}", person.key.1);
    if let Some(source) = woad_identity::password::forbidden_by(tx, person)? {
        let provider = source.row.display_name().unwrap_or(source.key.1.as_str());
        let values =
            json!({ "user": person.row.user_name, "provider": provider, "link": address(&realm.row, "/login") });
        let mailing = Mailing { letter: Letter::ExternalSignIn, to: &to, values, topic: &topic, valid_until: None };
        let _ = send(tx, realm, &mailing, fresh.message)?;
        return Ok(false);
    }
    let (kind, how) = (LinkKind::ForgottenPassword, (fresh.token.hash(), LIFE));
    // Only the owner of the mailbox sees the link, so the requester needs no permission.
    let made = link::create(tx, &realm.key, person.key.1, kind, how, &domain::entrusted(caller))?.into_inner();
    let Ok(made) = made else { return Ok(false) };
    let url = address(&realm.row, &format!("/link/{}", fresh.token.reveal()));
    let values = json!({ "user": person.row.user_name, "link": url, "minutes": LIFE.as_secs() / 60 });
    let letter = Letter::ForgottenPassword;
    let mailing = Mailing { letter, to: &to, values, topic: &topic, valid_until: Some(made.expires) };
    // An imported address may be undeliverable. The requester must not learn that.
    let _ = send(tx, realm, &mailing, fresh.message)?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use woad_identity::UserId;
    use woad_identity::opaque::TokenHash;
    use woad_identity::outbox::{Content, Kind, Mail, State};
    use woad_identity::realm::{self, RealmPatch, SettingsPatch};
    use woad_test_realm::{ANNA, TestRealm, cheap_password, vo};

    use super::*;

    fn world(language: &str) -> TestRealm {
        let world = TestRealm::new(woad_identity::tables());
        let settings = SettingsPatch { mail_language: Some(language.into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        world.anna();
        world
    }

    fn asked(world: &TestRealm, login: &str) {
        let fresh = [0, 1, 2].map(|number| {
            let mut token = [number; 32];
            token[..8].copy_from_slice(&world.revision().0.to_be_bytes());
            Fresh::new(token, token[..10].try_into().unwrap())
        });
        let nobody = Caller::anonymous(None, "r1");
        world.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            ask(tx, &realm, login, None, &fresh, &nobody)
        });
    }

    /// Returns the queued emails, newest first.
    fn mails(world: &TestRealm) -> Vec<Mail> {
        let read = world.memory.look(|view| {
            let waiting = outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system())?;
            waiting.iter().map(|mail| outbox::show(view, &mail.key, &Caller::system())).collect::<Result<Vec<_>, _>>()
        });
        let content = read.unwrap().into_iter().flatten().filter_map(|shown| shown.content);
        content.map(|content| if let Content::Mail(mail) = content { mail } else { panic!("a webhook") }).collect()
    }

    fn events(world: &TestRealm) -> u64 {
        world.memory.look(|view| Ok(view.audit_head(vo().as_str())?.count)).unwrap()
    }

    fn link_in(mail: &Mail) -> TokenHash {
        let link = mail.text.lines().find(|line| line.starts_with("https://")).unwrap();
        TokenHash::of_presented(link.strip_prefix("https://iam.example.org/link/").unwrap()).unwrap()
    }

    #[test]
    fn a_link_is_mailed_that_sets_the_password_once() {
        let world = world("en");
        asked(&world, " ANNA\u{200b}");
        let [mail] = mails(&world).try_into().unwrap();
        assert_eq!((mail.to.as_str(), mail.subject.as_str()), ("anna@example.org", "A new password at vo"));
        let (hash, nobody) = (link_in(&mail), Caller::anonymous(None, "r2"));
        let redeem = || world.memory.run(|tx| link::redeem(tx, &vo(), &hash, &cheap_password(), &nobody)).unwrap();
        assert_eq!((redeem(), redeem()), (Ok(ANNA), Err(link::NoLink)));
        let verified =
            world.memory.look(|view| Ok(domain::user::get(view, &vo(), ANNA)?.unwrap().row.emails[0].verified));
        assert!(verified.unwrap(), "the link has shown that the address is theirs");
    }

    #[test]
    fn a_providers_user_gets_a_first_password_only_where_it_is_allowed() {
        const UNA: UserId = UserId([2; 16]);
        let (world, system) = (world("en"), Caller::system());
        world.person(UNA, "una", "", None);
        let allow = |value| world.provide(UNA, &[("name", "The University"), ("local_passwords", value)]);
        let set =
            || world.memory.run(|tx| woad_identity::password::set(tx, &vo(), UNA, &cheap_password(), &system)).unwrap();
        let is_valid = |mail: &Mail| world.memory.look(|view| link::look(view, &vo(), &link_in(mail))).unwrap().is_ok();
        let request = || {
            world.pass(Duration::from_secs(1800));
            asked(&world, "una");
            mails(&world).remove(0)
        };

        allow("false");
        let text = request().text;
        assert!(text.contains("Sign in with The University") && !text.contains("/link/"), "{text}");
        assert!(set().is_err());

        allow("true");
        let mail = request();
        assert!(is_valid(&mail));
        allow("false");
        assert!(!is_valid(&mail), "the link is checked again when it is used");

        allow("true");
        set().unwrap();
        allow("false");
        assert!(is_valid(&request()), "an existing password can be reset");
        set().unwrap();
    }

    #[test]
    fn a_link_ends_after_an_hour() {
        let world = world("en");
        asked(&world, "anna@example.org");
        let hash = link_in(&mails(&world)[0]);
        let is_live = || world.memory.look(|view| link::look(view, &vo(), &hash)).unwrap().is_ok();
        assert!(is_live());
        world.pass(LIFE);
        assert!(!is_live());
    }

    #[test]
    fn unknown_names_get_the_same_answer_and_as_much_is_written() {
        let world = world("en");
        world.person(UserId([7; 16]), "ben", "Ben", None);
        world.set_person_active(UserId([7; 16]), false);
        let written = |login: &str| {
            let (revision, before) = (world.revision(), events(&world));
            asked(&world, login);
            (world.revision() > revision, events(&world) - before)
        };
        for login in ["anna", "nobody@example.org", "anna@example.com", "ben", "", "%"] {
            assert_eq!(written(login), (true, 1), "{login:?}");
        }
        assert_eq!(mails(&world).len(), 1);
    }

    #[test]
    fn nobody_is_flooded() {
        let world = world("en");
        for login in ["anna", "anna@example.org", "Anna"].into_iter().cycle().take(30) {
            asked(&world, login);
        }
        assert_eq!(mails(&world).len(), 1, "only the newest is sent");
        let counted = world.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 99, &Caller::system()));
        assert_eq!(counted.unwrap().len(), 10, "five by name, and five by address");
    }

    /// A request that writes nothing would get a faster response.
    #[test]
    fn a_stranger_does_not_learn_which_address_belongs_to_a_name() {
        let world = world("en");
        for _ in 0..9 {
            asked(&world, "anna@example.org");
        }
        for login in ["anna", "nobody"] {
            let revision = world.revision();
            asked(&world, login);
            assert!(world.revision() > revision, "{login}");
        }
    }

    #[test]
    fn a_realm_of_before_sends_nothing() {
        let world = world("");
        let revision = world.revision();
        asked(&world, "anna");
        assert_eq!((world.revision(), mails(&world).len()), (revision, 0));
    }

    /// Covers a user who has no password yet or has lost their first link.
    #[test]
    fn people_without_a_password_get_one_in_the_same_way() {
        let world = world("de");
        world.person(UserId([7; 16]), "ben", "Ben", None);
        asked(&world, "ben");
        let hash = link_in(&mails(&world)[0]);
        world.decided(|tx| link::redeem(tx, &vo(), &hash, &cheap_password(), &Caller::anonymous(None, "r2")));
        assert!(world.seen(|seen| seen.has_password(UserId([7; 16]))));
    }
}
