//! Tests of the pages for sign-in rules and hooks.

use woad_identity::Caller;
use woad_identity::authentication::{hook, sign_in_rule};
use woad_identity::users::user::{self, Authority};

use crate::testing::{BEN, Browser, ConsoleFixture, PageExt as _, TestResponse, vo};

const RULES: &str = "/access/sign-in-rules";

async fn submit(browser: &Browser<'_>, path: &str, fields: &[(&str, &str)]) -> TestResponse {
    let csrf = browser.get(path).await.field_value("csrf");
    browser.post(path, &[fields, &[("csrf", &csrf)]].concat()).await
}

fn rule_form<'a>(name: &'a str, condition: &'a str, position: &'a str) -> Vec<(&'a str, &'a str)> {
    vec![
        ("act", "save"),
        ("rule-name", name),
        ("lines-condition", condition),
        ("effect", "deny"),
        ("position", position),
    ]
}

fn list_rule_names(fixture: &ConsoleFixture) -> Vec<String> {
    let rules = fixture.memory_store.with_view(|view| sign_in_rule::list(view, &vo(), None, &Caller::system()));
    rules.unwrap().into_iter().map(|rule| rule.name).collect()
}

#[tokio::test]
async fn rule_is_tried_before_it_is_saved_moved_and_deleted() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let form = rule_form("no-ben", "user.username == 'ben'", "1");
    let trial = submit(&browser, RULES, &[&form[..], &[("trial", "true"), ("user", "ben")]].concat()).await;
    assert!(trial.text.contains("The sign-in rule no-ben denies access."), "{}", trial.text);
    assert!(list_rule_names(&fixture).is_empty());

    let lock_out = submit(&browser, RULES, &rule_form("all", "true", "1")).await;
    assert!(lock_out.text.contains("you could not sign in again") && list_rule_names(&fixture).is_empty());
    let first_submit = trial
        .text
        .split("type=\"submit\"")
        .find(|rest| rest.split('>').next().is_some_and(|tag| tag.ends_with(" hidden")));
    assert!(first_submit.unwrap().starts_with(" name=\"trial\""), "Enter must run the trial");
    assert_eq!(submit(&browser, RULES, &form).await.status, 303);
    assert_eq!(submit(&browser, RULES, &form).await.status, 400, "a second rule has the same name");
    assert_eq!(submit(&browser, RULES, &rule_form("other", "'none' in groups", "1")).await.status, 400);
    submit(&browser, RULES, &rule_form("other", "false", "1")).await;
    assert_eq!(list_rule_names(&fixture), ["other", "no-ben"]);
    submit(&browser, &format!("{RULES}?rule=other"), &rule_form("renamed", "false", "9")).await;
    assert_eq!(list_rule_names(&fixture), ["no-ben", "renamed"]);

    let delete = [("act", "delete"), ("name", "no-ben")];
    assert_eq!(submit(&browser, RULES, &delete).await.status, 200);
    submit(&browser, RULES, &[&delete[..], &[(woad_ui::form_fields::CONFIRMATION_FIELD, "no-ben")]].concat()).await;
    assert_eq!(list_rule_names(&fixture), ["renamed"]);
}

#[tokio::test]
async fn signing_key_is_shown_once_and_only_administrators_edit() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let form = [("act", "save"), ("name", "hr"), ("format", "webhook"), ("point", "sign_in"), ("disabled", "true")];
    let save = async |url| submit(&browser, "/access/hook", &[&form[..], &[("url", url)]].concat()).await;
    assert_eq!(save("http://hr.example").await.status, 400);
    assert!(save("https://hr.example").await.text.contains("whsec_"));
    assert_eq!(save("https://other.example").await.status, 400, "an existing hook was replaced");
    assert!(!browser.get("/access/hook?name=hr").await.text.contains("whsec_"));
    let tested = submit(&browser, "/access/hook?name=hr", &[("act", "test"), ("user", "ben")]).await;
    assert!(tested.text.contains("The hook failed"), "{}", tested.text);
    let hooks = fixture.memory_store.with_view(|view| hook::list(view, &vo(), &Caller::system())).unwrap();
    assert!(hooks["hr"].disabled && hooks["hr"].url == "https://hr.example");
    for path in [RULES, "/access/hooks", "/access/hook?name=hr"] {
        assert_eq!(fixture.browser("ben").get(path).await.status, 403, "{path}");
    }

    let settings = hook::HookSettings { url: "https://hr.example/?key=s3cret".into(), ..hooks["hr"].clone() };
    fixture.run_operation(|tx| {
        hook::set(tx, &vo(), "hr", &settings, hook::HookSecret::KeepOrGenerate(&[7; 32]), &Caller::system())
    });
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BEN, Authority::Reader, &Caller::system()));
    let page = fixture.browser("ben").get("/access/hooks").await;
    assert!(page.text.contains("https://hr.example") && !page.text.contains("s3cret"));
}

#[tokio::test]
async fn author_cannot_delete_the_rule_that_admits_them() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let mut exception = rule_form("ada", "user.username == 'ada'", "1");
    exception.retain(|(name, _)| *name != "effect");
    exception.push(("effect", "allow"));
    submit(&browser, RULES, &exception).await;
    submit(&browser, RULES, &rule_form("closed", "true", "2")).await;
    let delete = [("act", "delete"), ("name", "ada"), (woad_ui::form_fields::CONFIRMATION_FIELD, "ada")];
    assert!(submit(&browser, RULES, &delete).await.text.contains("you could not sign in again"));
    assert_eq!(list_rule_names(&fixture), ["ada", "closed"]);
}
