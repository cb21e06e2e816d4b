//! Tests of the settings pages, as administrators edit them and other roles read them.

use axum::body::Body;
use http::Request;
use http::header::{CONTENT_TYPE, COOKIE, HOST};
use woad_identity::group::{self, NewGroup};
use woad_identity::realm::{self, Realm};
use woad_identity::role::{self, Holder, Role};
use woad_identity::{Caller, GroupId, rules};
use woad_test_realm::{HOST_NAME, send};

use crate::testing::{Answer, BEN, Browser, MIRA, Page, World, vo};

fn stored(world: &World) -> Realm {
    world.memory.look(|view| realm::get(view, &vo())).unwrap().unwrap().row
}

/// Follows a redirect and returns its target and the page.
async fn next(browser: &Browser<'_>, answer: &Answer) -> (String, Answer) {
    assert_eq!(answer.status, 303, "{}", answer.text);
    let to = answer.location().to_owned();
    let page = browser.get(&to).await;
    assert_eq!(page.status, 200, "{to}: {}", page.text);
    (to, page)
}

#[tokio::test]
async fn a_setting_is_changed_and_changed_back() {
    let world = World::new();
    let browser = world.browser("ada");
    let page = browser.get("/settings").await;
    assert!(page.says("Nobody can ask for an account.") && page.says("Your operator sets this"), "{}", page.text);
    let saved =
        browser.fill("/settings/joining", &[("registration", "approval"), ("requests_mail", "join@example.org")]).await;
    let (to, page) = next(&browser, &saved).await;
    assert!(page.says("Saved: Joining.") && page.says("Anybody can ask for an account, and somebody decides."));
    assert_eq!((stored(&world).registration, stored(&world).requests_mail.as_str()), (1, "join@example.org"));
    next(&browser, &browser.answer_to(&to, &page, "/settings/joining", &[]).await).await;
    assert_eq!((stored(&world).registration, stored(&world).requests_mail.as_str()), (0, ""));
}

/// Guards against one saved form reverting what another had changed.
#[tokio::test]
async fn two_people_change_different_settings_and_are_asked_about_the_same() {
    let world = World::new();
    let browser = world.browser("ada");
    let open = browser.get("/settings/help").await;
    browser.fill("/settings/help", &[("support_mail", "help@example.org")]).await;
    let mut fields = vec![("support_url", "https://help.example/")];
    assert_eq!(browser.answer_to("/settings/help", &open, "/settings/help", &fields).await.status, 303);
    let now = stored(&world);
    assert_eq!((now.support_mail.as_str(), now.support_url.as_str()), ("help@example.org", "https://help.example/"));

    fields = vec![("support_mail", "other@example.org")];
    let clash = browser.answer_to("/settings/help", &open, "/settings/help", &fields).await;
    assert_eq!(clash.status, 400);
    assert!(clash.says("help@example.org") && clash.field("support_mail") == "other@example.org", "{}", clash.text);
    browser.answer_to("/settings/help", &clash, "/settings/help", &fields).await;
    assert_eq!(stored(&world).support_mail, "other@example.org");
}

#[tokio::test]
async fn what_is_no_value_is_told_at_its_field() {
    let world = World::new();
    let new = NewGroup { id: GroupId([7; 16]), name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    let browser = world.browser("ada");
    for (sheet, field, wrong, words, right) in [
        ("help", "support_mail", "nobody", "Please write an e-mail address.", "a@example.org"),
        ("help", "support_url", "javascript:alert(1)", "it begins with https://", "https://help.example/"),
        ("leaving", "unused_account_days", "7", "a whole number of days", "400"),
        ("leaving", "membership_days", "a year", "a whole number of days", "365"),
        ("joining", "default_groups", "cms", "There is no group", "atlas"),
        ("fields", "attribute", "a b\u{301}=", "it can't be one", "orcid"),
    ] {
        let path = format!("/settings/{sheet}");
        let page = browser.fill(&path, &[(field, wrong)]).await;
        assert_eq!(page.status, 400, "{field}: {}", page.text);
        assert!(page.says(words) && page.field(field) == wrong, "{field}: {}", page.text);
        assert_eq!(browser.fill(&path, &[(field, right)]).await.status, 303, "{field}");
    }
    assert_eq!(browser.get("/settings/issuer").await.status, 404);
}

#[tokio::test]
async fn what_people_fill_in_and_change_is_chosen_field_by_field() {
    let world = World::new();
    let browser = world.browser("ada");
    let asked = browser.fill("/settings/fields", &[("affiliation", "mandatory"), ("attribute", "orcid")]).await;
    assert!(next(&browser, &asked).await.1.says("asked for: Institute and orcid"));
    assert_eq!(stored(&world).profile_fields, "affiliation=mandatory attribute:orcid=optional");
    // A checked checkbox submits its value; an unchecked one submits nothing.
    let own = browser.fill("/settings/own-profile", &[("name", "true"), ("attribute:orcid", "true")]).await;
    next(&browser, &own).await;
    assert_eq!(stored(&world).editable_fields, "name attribute:orcid");
}

/// Uploads a file as a browser does.
async fn upload(world: &World, browser: &Browser<'_>, csrf: &str, file: &[u8]) -> Answer {
    let head = format!(
        "--b\r\nContent-Disposition: form-data; name=\"csrf\"\r\n\r\n{csrf}\r\n--b\r\n\
         Content-Disposition: form-data; name=\"logo\"; filename=\"logo.png\"\r\nContent-Type: image/png\r\n\r\n"
    );
    let body = [head.as_bytes(), file, b"\r\n--b--\r\n"].concat();
    let cookies: Vec<String> = browser.jar.borrow().iter().map(|(name, value)| format!("{name}={value}")).collect();
    let request = Request::post("/settings/logo").header(HOST, HOST_NAME).header(COOKIE, cookies.join("; "));
    let request =
        request.header("sec-fetch-site", "same-origin").header(CONTENT_TYPE, "multipart/form-data; boundary=b");
    send(&world.router, request.body(Body::from(body)).unwrap()).await
}

#[tokio::test]
async fn a_logo_is_sent_shown_and_removed() {
    let world = World::new();
    let browser = world.browser("ada");
    let csrf = browser.get("/settings/name").await.field("csrf");
    let png = [&b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR"[..], &[0, 0, 0, 64, 0, 0, 0, 64]].concat();
    let large = vec![0; 70_000];
    for (file, words) in
        [(&b"GIF89a"[..], "This is no PNG picture."), (b"", "choose a picture first"), (&large, "too large")]
    {
        let page = upload(&world, &browser, &csrf, file).await;
        assert!(page.status == 400 && page.says(words), "{words}: {}", page.text);
    }
    let (_, page) = next(&browser, &upload(&world, &browser, &csrf, &png).await).await;
    assert!(page.says("Your logo is on every page now.") && page.text.contains("src=\"/woad/logo?v="), "{}", page.text);
    let removed = browser.answer_to("/settings/name", &page, "/settings/logo", &[("remove", "true")]).await;
    assert!(!next(&browser, &removed).await.1.text.contains("/woad/logo"));
    assert_eq!(upload(&world, &browser, "forged", &png).await.status, 403);
}

#[tokio::test]
async fn people_are_asked_to_sign_only_after_it_was_said_how_many_they_are() {
    let world = World::new();
    let browser = world.browser("ada");
    let rules = || world.memory.look(|view| rules::get(view, &vo())).unwrap();
    let path = "/settings/rules";
    assert_eq!(browser.fill(path, &[]).await.status, 400, "rules that say nothing");
    let question = browser.fill(path, &[("lines-text", "Be <kind>.\r\n\r\nAlways.")]).await;
    assert!(question.says("3 people are asked to sign by 29 January 2027, 08:00 UTC."), "{}", question.text);
    assert!(question.says("<p>Be <kind>.</p>") && rules().is_none(), "{}", question.text);
    next(&browser, &browser.answer(path, &question, &[]).await).await;
    let first = rules().unwrap();
    assert_eq!(first.row.text, "Be <kind>.\n\nAlways.");

    let mended = browser.fill(path, &[("lines-text", "Be kind."), ("renewal", "stay")]).await;
    next(&browser, &mended).await;
    assert_eq!((rules().unwrap().row.text.as_str(), rules().unwrap().terms), ("Be kind.", first.terms));

    let question = browser.fill(path, &[("days", "365"), ("lines-text", "Be kind.")]).await;
    assert!(question.says("Whoever signed longer ago is asked to sign again by"), "{}", question.text);
    assert_eq!(rules().unwrap().terms.validity_days, 0);
    let question = browser.fill(path, &[("act", "remove")]).await;
    assert!(question.says("Remove the rules of use?") && rules().is_some());
    next(&browser, &browser.answer(path, &question, &[]).await).await;
    assert!(rules().is_none());
}

#[tokio::test]
async fn a_mail_is_tried_before_it_is_saved_and_has_its_usual_text_again() {
    let world = World::new();
    let browser = world.browser("ada");
    assert!(browser.get("/settings/mails").await.says("New password"));
    let path = "/settings/mails/account-suspended/en";
    let usual = browser.get(path).await;
    assert!(usual.says("{{ user }}") && usual.says("This is how it looks"), "{}", usual.text);
    let tried = browser.fill(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ name }}"), ("act", "preview")]).await;
    assert!(tried.says("Bye Mira Vogt"), "{}", tried.text);
    let wrong = browser.fill(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ nobody }}")]).await;
    assert!(wrong.status == 400 && wrong.says("Line 3: "), "{}", wrong.text);
    let saved = browser.fill(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ name }}")]).await;
    let (to, page) = next(&browser, &saved).await;
    assert!(page.says("From now on, this mail has your text.") && page.says("Bye Mira Vogt"), "{}", page.text);
    next(&browser, &browser.answer_to(&to, &page, path, &[]).await).await;
    assert!(!browser.get("/settings/mails").await.says("your text"));
    assert_eq!(browser.get("/settings/mails/welcome/en").await.status, 404);
}

#[tokio::test]
async fn readers_see_what_the_settings_do_and_change_nothing() {
    let world = World::new();
    for (role, person) in [(Role::Reader, MIRA), (Role::PeopleAdministrator, BEN)] {
        world.decided(|tx| role::grant(tx, &vo(), role, Holder::Person(person), None, &Caller::system()));
    }
    let reader = world.browser("mira");
    let page = reader.get("/settings").await;
    assert!(page.says("Nobody can ask for an account."), "{}", page.text);
    assert!(!page.text.contains("href=\"/settings/"), "what somebody can't do is not offered: {}", page.text);
    let csrf = page.field("csrf");
    for path in ["/settings/name", "/settings/joining", "/settings/rules", "/settings/mails/invitation/en"] {
        assert_eq!(reader.get(path).await.status, 403, "{path}");
        let sent = [
            ("csrf", csrf.as_str()),
            ("registration", "open"),
            ("lines-text", "Subject: a\n\nb"),
            ("display_name", "x"),
        ];
        assert_eq!(reader.post(path, &sent).await.status, 403, "{path}");
    }
    assert_eq!(world.browser("ben").get("/settings").await.status, 403);
}

/// Guards against losing form input when the user has to sign in again.
#[tokio::test]
async fn what_was_typed_survives_the_end_of_a_session() {
    let world = World::new();
    let browser = world.browser("ada");
    let open = browser.get("/settings/help").await;
    browser.jar.borrow_mut().clear();
    let kept =
        browser.answer_to("/settings/help", &open, "/settings/help", &[("support_mail", "help@example.org")]).await;
    assert_eq!(kept.status, 403);
    let again = world.browser("ada");
    let form = again.answer("/settings/help", &kept, &[]).await;
    assert_eq!((form.status, form.field("support_mail").as_str()), (200, "help@example.org"));
    assert_eq!(stored(&world).support_mail, "", "it is not saved yet");
    assert_eq!(
        again
            .answer_to("/settings/help", &form, "/settings/help", &[("support_mail", "help@example.org")])
            .await
            .status,
        303
    );
    assert_eq!(stored(&world).support_mail, "help@example.org");
}
