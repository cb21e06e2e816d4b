//! Tests for changing an email address.

use std::time::Duration;

use woad_identity::access::Caller;
use woad_identity::password;
use woad_identity::realm::SettingsPatch;
use woad_identity::user::Email;
use woad_test_realm::{cheap_password, vo};

use super::*;
use crate::group_request::testing::{MIRA, PAT, Scene};

const NEW: &str = "mira@new.example";

impl Scene {
    fn asks(&self, person: UserId, address: &str) -> Result<(), AskError> {
        let (realm, random, caller) = (self.realm_row(), self.random(), self.by(person));
        self.memory.run(|tx| ask(tx, &realm, address, random, &caller)).unwrap()
    }

    fn confirms_address(&self, by: UserId, secret: &str) -> Result<(), ConfirmError> {
        let (realm, random, caller) = (self.realm_row(), self.random(), self.by(by));
        self.memory.run(|tx| confirm(tx, &realm, secret, random, &caller)).unwrap().map(drop)
    }

    /// Returns the link secret in the newest email.
    fn secret(&self) -> String {
        let (.., text) = self.letters().pop().unwrap();
        let link = text.lines().find_map(|line| line.strip_prefix("https://iam.example.org/account/email/"));
        link.unwrap_or_else(|| panic!("no link in {text}")).to_owned()
    }

    fn emails(&self, person: UserId) -> Vec<Email> {
        self.seen(|seen| seen.user(person)).unwrap().row.emails
    }
}

#[test]
fn a_new_address_counts_once_its_owner_says_so_and_the_old_one_is_told() {
    let scene = Scene::new();
    scene.asks(MIRA, " mira@new.example\u{200b}").unwrap();
    assert_eq!(scene.emails(MIRA)[0].value, "mira@example.org");
    let secret = scene.secret();
    assert_eq!(scene.confirms_address(PAT, &secret), Err(ConfirmError::NoLink), "it is not theirs");
    assert_eq!(scene.confirms_address(MIRA, &secret), Ok(()));
    let emails = scene.emails(MIRA);
    assert_eq!((emails.len(), emails[0].value.as_str(), emails[0].verified), (1, NEW, true));
    let (to, about, text) = scene.letters().pop().unwrap();
    assert_eq!((to.as_str(), about.as_str()), ("mira@example.org", "address-changed"));
    assert!(!text.contains(NEW));
    assert_eq!(scene.confirms_address(MIRA, &secret), Err(ConfirmError::NoLink), "it works once");
    assert_eq!(scene.asks(MIRA, "Mira@New.example"), Err(AskError::Same));
}

#[test]
fn only_who_reads_its_mails_learns_that_an_address_is_taken() {
    let scene = Scene::new();
    assert_eq!(scene.asks(MIRA, "pat@example.org"), Ok(()));
    assert_eq!(scene.confirms_address(MIRA, &scene.secret()), Err(ConfirmError::Taken));
    assert_eq!(scene.emails(MIRA)[0].value, "mira@example.org");
}

#[test]
fn a_link_ends_by_a_newer_one_a_new_password_and_its_time() {
    let scene = Scene::new();
    let is_live = |secret: &str| scene.memory.look(|view| look(view, &vo(), secret)).unwrap().is_some();
    scene.asks(MIRA, "mira@typo.example").unwrap();
    let first = scene.secret();
    scene.asks(MIRA, NEW).unwrap();
    let second = scene.secret();
    assert!(!is_live(&first) && is_live(&second) && !is_live("x"));
    scene.decided(|tx| password::set(tx, &vo(), MIRA, &cheap_password(), &Caller::system()));
    assert!(!is_live(&second));
    scene.asks(MIRA, NEW).unwrap();
    let third = scene.secret();
    scene.pass(LIFE.saturating_sub(Duration::from_secs(1)));
    assert!(is_live(&third));
    scene.pass(Duration::from_secs(2));
    assert!(!is_live(&third));
}

#[test]
fn a_member_floods_nobody() {
    let scene = Scene::new();
    let sent = (0..20).filter(|number| scene.asks(MIRA, &format!("a{number}@new.example")).is_ok()).count();
    assert_eq!((sent, scene.asks(MIRA, NEW)), (5, Err(AskError::TooMany)));
    assert_eq!(scene.asks(PAT, NEW), Ok(()));
}

#[test]
fn a_realm_says_whether_people_change_their_address() {
    let scene = Scene::new();
    assert_eq!(scene.asks(MIRA, "mira"), Err(AskError::Invalid));
    for (fields, language) in [("name", "en"), ("", ""), ("none", "en")] {
        let (editable_fields, mail_language) = (Some(fields.into()), Some(language.into()));
        scene.set(SettingsPatch { editable_fields, mail_language, ..SettingsPatch::default() });
        assert_eq!(scene.asks(MIRA, NEW), Err(AskError::Closed), "{fields} {language}");
    }
}
