//! Tests for the content and the recipients of emails.

use raft_store_core::TxDecision;
use serde_json::json;
use woad_identity::events::outbox::{self, EmailContent, MessageContent};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user::{Email, User};
use woad_identity::{Caller, TxResult};
use woad_test_realm::{TestRealm, vo};

use super::overrides::{self, EmailTemplateError, EmailTemplateKey, render_with_examples};
use super::send::complete_variables;
use super::template::render;
use super::*;

fn new_fixture() -> TestRealm {
    TestRealm::new(woad_identity::tables())
}

fn system_caller() -> Caller {
    Caller::system()
}

/// Sends an example email to a recipient with these languages, and returns it.
fn send_example(fixture: &TestRealm, language: &str, kind: EmailKind) -> EmailContent {
    send_with_values(fixture, language, kind, kind.example_values().into())
}

fn send_with_values(fixture: &TestRealm, language: &str, kind: EmailKind, values: serde_json::Value) -> EmailContent {
    let recipient =
        EmailRecipient { email: "mira@example.org".into(), name: "Mira Vogt".into(), language: language.into() };
    let email_request = EmailRequest { kind, recipient: &recipient, values, topic: "", valid_until: None };
    let random = fixture.revision().0.to_be_bytes();
    let id = fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let random = [&random[..], &[0, 0]].concat().try_into().unwrap();
        Ok(TxDecision::Commit(send(tx, &realm, &email_request, random)?))
    });
    let message_key = (vo().to_string(), id);
    match fixture
        .memory_store
        .with_view(|view| outbox::load_entry(view, &message_key, &system_caller()))
        .unwrap()
        .unwrap()
        .content
    {
        Some(MessageContent::Email(email)) => email,
        other => panic!("{other:?}"),
    }
}

fn set_template(fixture: &TestRealm, kind: &str, language: &str, source: &str) -> Result<(), EmailTemplateError> {
    let key = EmailTemplateKey::parse(kind, language)?;
    let set_override = |tx: &mut raft_store_core::Tx<'_>| -> TxResult<(), EmailTemplateError> {
        let realm = realm::get(tx, &vo())?.unwrap();
        overrides::set(tx, &realm, &key, source, &system_caller())
    };
    fixture.memory_store.run(set_override).unwrap()
}

/// If this fails for a new kind of email, its entry in `kind.rs` lacks an example for one of its variables.
#[test]
fn every_email_renders_in_every_language() {
    let fixture = new_fixture();
    let realm = fixture.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap();
    for kind in EmailKind::ALL {
        assert!(kind.description().ends_with('.'), "{kind:?}");
        // An invitation may have no groups.
        let mut minimal = kind.minimal_example_values();
        if let Some(groups) = minimal.get_mut("groups") {
            *groups = json!([]);
        }
        let minimal = complete_variables(*kind, &realm, "", &minimal.into());
        for (language, source) in kind.built_in_templates() {
            let full_rendering = render_with_examples(&realm, *kind, source)
                .unwrap_or_else(|error| panic!("{}, {language}, {error}", kind.name()));
            for written in [full_rendering, render(source, &minimal).unwrap()] {
                assert!(!written.text.contains("\n\n\n"), "{}, {language}: {}", kind.name(), written.text);
            }
        }
    }
}

#[test]
fn users_get_emails_in_their_language() {
    let fixture = new_fixture();
    let subject_in = |language| send_example(&fixture, language, EmailKind::ForgottenPassword).subject;
    assert_eq!(subject_in("de-CH, en;q=0.5"), "Neues Passwort bei vo");
    assert_eq!(subject_in("pl, de"), "Neues Passwort bei vo");
    assert_eq!(subject_in("fr-CH, de"), "Un nouveau mot de passe chez vo");
    assert_eq!(subject_in("it"), "Una nuova password presso vo");
    assert_eq!(subject_in(""), "A new password at vo");
    let settings = SettingsPatch { mail_language: Some("de".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, display_name: Some("Atlas".into()), ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &system_caller()));
    assert_eq!(subject_in("pl"), "Neues Passwort bei Atlas");
    assert_eq!(subject_in("en"), "A new password at Atlas");
}

#[test]
fn realm_can_override_templates_and_add_languages() {
    let fixture = new_fixture();
    set_template(&fixture, " Account-Suspended", "EN", "Subject: Bye\r\n\r\nBye {{ name }}").unwrap();
    set_template(&fixture, "account-suspended", "pl", "Subject: Do widzenia\n\nDo widzenia {{ name }}").unwrap();
    let body_in = |language| send_example(&fixture, language, EmailKind::AccountSuspended).text;
    assert_eq!((body_in("en"), body_in("pl")), ("Bye Mira Vogt\n".into(), "Do widzenia Mira Vogt\n".into()));
    assert!(body_in("de").contains("gesperrt"));
    let templates = fixture.memory_store.with_view(|view| overrides::list(view, &vo(), &system_caller())).unwrap();
    let replaced: Vec<_> = templates.iter().filter(|text| text.is_custom).map(|text| text.language.as_str()).collect();
    assert_eq!((replaced, templates.len()), (vec!["en", "pl"], 4 * EmailKind::ALL.len() + 1));
    let key = EmailTemplateKey::parse("account-suspended", "en").unwrap();
    fixture.run_operation(|tx| overrides::reset(tx, &vo(), &key, &system_caller()));
    assert!(body_in("en").contains("suspended"));
    assert_eq!(
        fixture.memory_store.run(|tx| overrides::reset(tx, &vo(), &key, &system_caller())).unwrap(),
        Err(EmailTemplateError::NotFound)
    );
}

#[test]
fn template_that_does_not_render_is_rejected_with_its_line() {
    let fixture = new_fixture();
    let error_for = |source| set_template(&fixture, "account-suspended", "en", source).unwrap_err().to_string();
    assert!(
        error_for("Subject: a\n\nHello\n{{ usr }}").starts_with("line 4: "),
        "{}",
        error_for("Subject: a\n\nHello\n{{ usr }}")
    );
    // `help` is optional, so a template cannot use it without testing for it.
    assert!(error_for("Subject: a\n\n{{ help | upper }}{{ help.address }}").starts_with("line 3: "));
    assert!(error_for("Hello").contains("subject"));
    assert_eq!(
        set_template(&fixture, "welcome", "en", "").unwrap_err(),
        EmailTemplateError::UnknownKind("welcome".into())
    );
    assert_eq!(
        set_template(&fixture, "account-suspended", "english", "").unwrap_err(),
        EmailTemplateError::InvalidLanguage
    );
}

#[test]
fn email_goes_to_the_primary_address() {
    let email = |value: &str| Email { value: value.into(), ..Email::default() };
    let emails = vec![email("old@example.org"), Email { primary: true, ..email("new@example.org") }];
    let user = User { emails, display_name: "Mira".into(), locale: "de-DE".into(), ..User::default() };
    let expected = EmailRecipient { email: "new@example.org".into(), name: "Mira".into(), language: "de-DE".into() };
    assert_eq!(EmailRecipient::from_user(&user), Some(expected));
    assert_eq!(EmailRecipient::from_user(&User::default()), None);
}

#[test]
fn links_lead_to_the_issuer() {
    let fixture = new_fixture();
    let realm = fixture.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap();
    assert_eq!(absolute_url(&realm.row, "/link/a"), "https://iam.example.org/link/a");
}

fn link_targets(html: &str) -> Vec<&str> {
    html.split("href=\"").skip(1).map(|rest| rest.split('"').next().unwrap()).collect()
}

#[test]
fn every_email_has_an_html_version_with_its_link() {
    let fixture = new_fixture();
    for kind in EmailKind::ALL {
        for (language, _) in kind.built_in_templates() {
            let EmailContent { text, html, .. } = send_example(&fixture, language, *kind);
            assert!(html.contains(&format!("<html lang=\"{language}\">")) && !html.contains("src="), "{html}");
            assert!(text.ends_with("\n\n-- \nvo\n"), "{text}");
            let links: Vec<&str> = text.lines().filter(|line| line.starts_with("https://")).collect();
            assert_eq!(link_targets(&html), links, "{kind:?}, {language}");
        }
        let text = send_example(&fixture, "en", *kind).text;
        let first_word = text.split("\n\n").nth(1).unwrap().split(' ').next().unwrap();
        assert!(!first_word.chars().all(char::is_lowercase), "{text}");
    }
}

#[test]
fn users_text_becomes_neither_markup_nor_a_link() {
    let fixture = new_fixture();
    let source = "Subject: {{ group }}\n\n{{ reason }}\n\nSee {{ link }} (https://help.example).";
    set_template(&fixture, "group-refused", "pl", source).unwrap();
    let link = "https://iam.example.org/account/groups";
    let reason = "<i>No</i>\n\nhttps://other.example\n\nA: b\nC: d";
    let values = json!({ "group": "<i>", "reason": reason, "link": link });
    for (language, expected) in [("en", vec![link]), ("pl", vec![link, "https://help.example"])] {
        let html = send_with_values(&fixture, language, EmailKind::GroupRejected, values.clone()).html;
        assert_eq!(link_targets(&html), expected);
        assert!(!html.contains("<i>") && html.contains("A: b<br>C: d"), "{html}");
    }
}

#[test]
fn html_has_the_realms_logo_and_colour() {
    let fixture = new_fixture();
    let settings = SettingsPatch { accent_colour: Some("800".into()), ..SettingsPatch::default() };
    let logo = Some(b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x01\0\0\0\x01\0\0\0\0IEND".to_vec());
    let patch = RealmPatch { settings, logo, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &system_caller()));
    let html = send_example(&fixture, "fr", EmailKind::NewBrowser).html;
    for part in ["src=\"cid:logo@woad.invalid\"", "background:#880000", ">Firefox, Linux</td>", "Sécuriser"] {
        assert!(html.contains(part), "{part}: {html}");
    }
}

#[test]
fn very_long_email_is_sent_as_plain_text() {
    let fixture = new_fixture();
    set_template(&fixture, "account-suspended", "en", &format!("Subject: a\n\n{}", "<\n\n".repeat(5_000))).unwrap();
    assert_eq!(send_example(&fixture, "en", EmailKind::AccountSuspended).html, "");
}
