//! Tests for the content and the recipients of emails.

use raft_store_core::TxDecision;
use serde_json::json;
use woad_identity::outbox::{self, Content, Mail};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::user::{Email, User};
use woad_identity::{Caller, Decided};
use woad_test_realm::{TestRealm, vo};

use super::own::{self, Place, TextError, tried};
use super::send::whole;
use super::template::render;
use super::*;

fn world() -> TestRealm {
    TestRealm::new(woad_identity::tables())
}

fn root() -> Caller {
    Caller::system()
}

/// Sends an example email to a recipient with these languages, and returns it.
fn sent(world: &TestRealm, language: &str, letter: Letter) -> Mail {
    let to = To { address: "mira@example.org".into(), name: "Mira Vogt".into(), language: language.into() };
    let values = letter.example(true).into();
    let mailing = Mailing { letter, to: &to, values, topic: "", valid_until: None };
    let random = world.revision().0.to_be_bytes();
    let id = world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let random = [&random[..], &[0, 0]].concat().try_into().unwrap();
        Ok(TxDecision::Commit(send(tx, &realm, &mailing, random)?))
    });
    let at = (vo().to_string(), id);
    match world.memory.look(|view| outbox::show(view, &at, &root())).unwrap().unwrap().content {
        Some(Content::Mail(mail)) => mail,
        other => panic!("{other:?}"),
    }
}

fn set(world: &TestRealm, letter: &str, language: &str, source: &str) -> Result<(), TextError> {
    let place = Place::parse(letter, language)?;
    let set = |tx: &mut raft_store_core::Tx<'_>| -> Decided<(), TextError> {
        let realm = realm::get(tx, &vo())?.unwrap();
        own::set(tx, &realm, &place, source, &root())
    };
    world.memory.run(set).unwrap()
}

/// If this fails for a new kind of email, its entry in `kind.rs` lacks an example for one of its variables.
#[test]
fn every_letter_renders_in_every_language() {
    let world = world();
    let realm = world.memory.look(|view| realm::get(view, &vo())).unwrap().unwrap();
    for letter in Letter::ALL {
        assert!(letter.when().ends_with('.'), "{letter:?}");
        // An invitation may have no groups.
        let mut least = letter.example(false);
        if let Some(groups) = least.get_mut("groups") {
            *groups = json!([]);
        }
        let least = whole(*letter, &realm, "", &least.into());
        for (language, source) in letter.texts() {
            let most =
                tried(&realm, *letter, source).unwrap_or_else(|fault| panic!("{}, {language}, {fault}", letter.name()));
            for written in [most, render(source, &least).unwrap()] {
                assert!(!written.text.contains("\n\n\n"), "{}, {language}: {}", letter.name(), written.text);
            }
        }
    }
}

#[test]
fn people_get_mails_in_their_language() {
    let world = world();
    let subject = |language| sent(&world, language, Letter::ForgottenPassword).subject;
    assert_eq!(subject("de-CH, en;q=0.5"), "Neues Passwort bei vo");
    assert_eq!(subject("pl, de"), "Neues Passwort bei vo");
    assert_eq!(subject("fr-CH, de"), "Un nouveau mot de passe chez vo");
    assert_eq!(subject("it"), "Una nuova password presso vo");
    assert_eq!(subject(""), "A new password at vo");
    let settings = SettingsPatch { mail_language: Some("de".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, display_name: Some("Atlas".into()), ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &root()));
    assert_eq!(subject("pl"), "Neues Passwort bei Atlas");
    assert_eq!(subject("en"), "A new password at Atlas");
}

#[test]
fn a_realm_replaces_texts_and_adds_languages() {
    let world = world();
    set(&world, " Account-Suspended", "EN", "Subject: Bye\r\n\r\nBye {{ name }}").unwrap();
    set(&world, "account-suspended", "pl", "Subject: Do widzenia\n\nDo widzenia {{ name }}").unwrap();
    let text = |language| sent(&world, language, Letter::AccountSuspended).text;
    assert_eq!((text("en"), text("pl")), ("Bye Mira Vogt\n".into(), "Do widzenia Mira Vogt\n".into()));
    assert!(text("de").contains("gesperrt"));
    let all = world.memory.look(|view| own::list(view, &vo(), &root())).unwrap();
    let replaced: Vec<_> = all.iter().filter(|text| text.replaced).map(|text| text.language.as_str()).collect();
    assert_eq!((replaced, all.len()), (vec!["en", "pl"], 4 * Letter::ALL.len() + 1));
    let place = Place::parse("account-suspended", "en").unwrap();
    world.decided(|tx| own::reset(tx, &vo(), &place, &root()));
    assert!(text("en").contains("suspended"));
    assert_eq!(world.memory.run(|tx| own::reset(tx, &vo(), &place, &root())).unwrap(), Err(TextError::NoSuchText));
}

#[test]
fn a_text_that_does_not_render_is_refused_with_its_line() {
    let world = world();
    let why = |source| set(&world, "account-suspended", "en", source).unwrap_err().to_string();
    assert!(why("Subject: a\n\nHello\n{{ usr }}").starts_with("line 4: "), "{}", why("Subject: a\n\nHello\n{{ usr }}"));
    // `help` is optional, so a template cannot use it without testing for it.
    assert!(why("Subject: a\n\n{{ help | upper }}{{ help.address }}").starts_with("line 3: "));
    assert!(why("Hello").contains("subject"));
    assert_eq!(set(&world, "welcome", "en", "").unwrap_err(), TextError::NoSuchLetter("welcome".into()));
    assert_eq!(set(&world, "account-suspended", "english", "").unwrap_err(), TextError::Language);
}

#[test]
fn a_person_is_written_to_at_the_address_that_counts() {
    let email = |value: &str, primary| Email { value: value.into(), primary, ..Email::default() };
    let emails = vec![email("old@example.org", false), email("new@example.org", true)];
    let person = User { emails, display_name: "Mira".into(), locale: "de-DE".into(), ..User::default() };
    let expected = To { address: "new@example.org".into(), name: "Mira".into(), language: "de-DE".into() };
    assert_eq!(To::person(&person), Some(expected));
    assert_eq!(To::person(&User::default()), None);
}

#[test]
fn links_lead_to_the_issuer() {
    let world = world();
    let realm = world.memory.look(|view| realm::get(view, &vo())).unwrap().unwrap();
    assert_eq!(address(&realm.row, "/link/a"), "https://iam.example.org/link/a");
}
