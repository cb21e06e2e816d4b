//! Tests for changing an email address.

use std::time::Duration;

use woad_identity::access::Caller;
use woad_identity::authentication::password;
use woad_identity::realms::realm::SettingsPatch;
use woad_identity::users::user::Email;
use woad_test_realm::{cheap_password_hash, vo};

use super::*;
use crate::group_request::testing::{Fixture, MIRA, PAT};

const NEW_ADDRESS: &str = "mira@new.example";

impl Fixture {
    fn request_email_change(&self, user_id: UserId, address: &str) -> Result<(), RequestEmailChangeError> {
        let realm = self.realm_row();
        let random = self.random();
        let caller = self.session_caller(user_id);
        self.memory_store.run(|tx| request_change(tx, &realm, address, random, &caller)).unwrap()
    }

    fn confirm_email_change(&self, actor: UserId, secret: &str) -> Result<(), ConfirmEmailChangeError> {
        let realm = self.realm_row();
        let random = self.random();
        let caller = self.session_caller(actor);
        self.memory_store.run(|tx| confirm(tx, &realm, secret, random, &caller)).unwrap().map(drop)
    }

    /// Returns the link secret in the newest email.
    fn latest_link_secret(&self) -> String {
        let (.., text) = self.queued_emails().pop().unwrap();
        let link = text.lines().find_map(|line| line.strip_prefix("https://iam.example.org/account/email/"));
        link.unwrap_or_else(|| panic!("no link in {text}")).to_owned()
    }

    fn emails(&self, user_id: UserId) -> Vec<Email> {
        self.read_as_system(|reader| reader.user(user_id)).unwrap().row.emails
    }
}

#[test]
fn new_address_applies_once_confirmed_and_the_old_one_is_notified() {
    let fixture = Fixture::new();
    fixture.request_email_change(MIRA, " mira@new.example\u{200b}").unwrap();
    assert_eq!(fixture.emails(MIRA)[0].value, "mira@example.org");
    let secret = fixture.latest_link_secret();
    assert_eq!(
        fixture.confirm_email_change(PAT, &secret),
        Err(ConfirmEmailChangeError::InvalidLink),
        "the link belongs to another user"
    );
    assert_eq!(fixture.confirm_email_change(MIRA, &secret), Ok(()));
    let emails = fixture.emails(MIRA);
    assert_eq!((emails.len(), emails[0].value.as_str(), emails[0].verified), (1, NEW_ADDRESS, true));
    let (to, template, text) = fixture.queued_emails().pop().unwrap();
    assert_eq!((to.as_str(), template.as_str()), ("mira@example.org", "address-changed"));
    assert!(!text.contains(NEW_ADDRESS));
    assert_eq!(
        fixture.confirm_email_change(MIRA, &secret),
        Err(ConfirmEmailChangeError::InvalidLink),
        "the link can be used only once"
    );
    assert_eq!(fixture.request_email_change(MIRA, "Mira@New.example"), Err(RequestEmailChangeError::Unchanged));
}

#[test]
fn only_the_mailbox_owner_learns_that_an_address_is_taken() {
    let fixture = Fixture::new();
    assert_eq!(fixture.request_email_change(MIRA, "pat@example.org"), Ok(()));
    assert_eq!(
        fixture.confirm_email_change(MIRA, &fixture.latest_link_secret()),
        Err(ConfirmEmailChangeError::EmailTaken)
    );
    assert_eq!(fixture.emails(MIRA)[0].value, "mira@example.org");
}

#[test]
fn link_is_invalidated_by_a_newer_link_a_new_password_or_expiry() {
    let fixture = Fixture::new();
    let is_live =
        |secret: &str| fixture.memory_store.with_view(|view| validate_link(view, &vo(), secret)).unwrap().is_some();
    fixture.request_email_change(MIRA, "mira@typo.example").unwrap();
    let first = fixture.latest_link_secret();
    fixture.request_email_change(MIRA, NEW_ADDRESS).unwrap();
    let second = fixture.latest_link_secret();
    assert!(!is_live(&first) && is_live(&second) && !is_live("x"));
    fixture.run_operation(|tx| password::set(tx, &vo(), MIRA, &cheap_password_hash(), &Caller::system()));
    assert!(!is_live(&second));
    fixture.request_email_change(MIRA, NEW_ADDRESS).unwrap();
    let third = fixture.latest_link_secret();
    fixture.advance_time(LINK_LIFETIME.saturating_sub(Duration::from_secs(1)));
    assert!(is_live(&third));
    fixture.advance_time(Duration::from_secs(2));
    assert!(!is_live(&third));
}

#[test]
fn requests_are_rate_limited_per_user() {
    let fixture = Fixture::new();
    let sent =
        (0..20).filter(|number| fixture.request_email_change(MIRA, &format!("a{number}@new.example")).is_ok()).count();
    assert_eq!((sent, fixture.request_email_change(MIRA, NEW_ADDRESS)), (5, Err(RequestEmailChangeError::RateLimited)));
    assert_eq!(fixture.request_email_change(PAT, NEW_ADDRESS), Ok(()));
}

#[test]
fn realm_settings_control_whether_users_can_change_their_address() {
    let fixture = Fixture::new();
    assert_eq!(fixture.request_email_change(MIRA, "mira"), Err(RequestEmailChangeError::InvalidEmail));
    for (fields, language) in [("name", "en"), ("", ""), ("none", "en")] {
        let editable_fields = Some(fields.into());
        let mail_language = Some(language.into());
        fixture.update_settings(SettingsPatch { editable_fields, mail_language, ..SettingsPatch::default() });
        assert_eq!(
            fixture.request_email_change(MIRA, NEW_ADDRESS),
            Err(RequestEmailChangeError::NotAllowed),
            "{fields} {language}"
        );
    }
}
