//! Tests of the settings pages, as administrators edit them and other roles read them.

use woad_enrolment::email::EmailKind;
use woad_identity::lifecycle::aup;
use woad_identity::realms::realm::{self, Realm};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::{Caller, GroupId};

use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PNG, PageExt, TestResponse, vo};

fn load_realm(fixture: &ConsoleFixture) -> Realm {
    fixture.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap().row
}

/// Follows a redirect and returns its target and the page.
pub(super) async fn follow_redirect(browser: &Browser<'_>, response: &TestResponse) -> (String, TestResponse) {
    assert_eq!(response.status, 303, "{}", response.text);
    let to = response.location().to_owned();
    let page = browser.get(&to).await;
    assert_eq!(page.status, 200, "{to}: {}", page.text);
    (to, page)
}

#[tokio::test]
async fn a_setting_is_changed_and_changed_back() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let page = browser.get("/settings").await;
    assert!(
        page.contains_text("Self-registration is off.") && page.contains_text("Set by your operator"),
        "{}",
        page.text
    );
    let saved = browser
        .open_and_submit("/settings/joining", &[("registration", "approval"), ("requests_mail", "join@example.org")])
        .await;
    let (to, page) = follow_redirect(&browser, &saved).await;
    assert!(
        page.contains_text("Saved: Registration.")
            && page.contains_text("Anyone can register, and each request needs approval.")
    );
    assert_eq!(
        (load_realm(&fixture).registration, load_realm(&fixture).requests_mail.as_str()),
        (1, "join@example.org")
    );
    follow_redirect(&browser, &browser.submit_form_to(&to, &page, "/settings/joining", &[]).await).await;
    assert_eq!((load_realm(&fixture).registration, load_realm(&fixture).requests_mail.as_str()), (0, ""));
}

/// Guards against one saved form reverting what another had changed.
#[tokio::test]
async fn concurrent_edits_merge_unless_they_change_the_same_setting() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let open = browser.get("/settings/help").await;
    browser.open_and_submit("/settings/help", &[("support_mail", "help@example.org")]).await;
    let mut fields = vec![("support_url", "https://help.example/")];
    assert_eq!(browser.submit_form_to("/settings/help", &open, "/settings/help", &fields).await.status, 303);
    let now = load_realm(&fixture);
    assert_eq!((now.support_mail.as_str(), now.support_url.as_str()), ("help@example.org", "https://help.example/"));

    fields = vec![("support_mail", "other@example.org")];
    let clash = browser.submit_form_to("/settings/help", &open, "/settings/help", &fields).await;
    assert_eq!(clash.status, 400);
    assert!(
        clash.contains_text("help@example.org") && clash.field_value("support_mail") == "other@example.org",
        "{}",
        clash.text
    );
    browser.submit_form_to("/settings/help", &clash, "/settings/help", &fields).await;
    assert_eq!(load_realm(&fixture).support_mail, "other@example.org");
}

#[tokio::test]
async fn invalid_value_is_reported_at_its_field() {
    let fixture = ConsoleFixture::new();
    let new = NewGroup { id: GroupId([7; 16]), name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    let browser = fixture.browser("ada");
    for (sheet, field, invalid_value, message, valid) in [
        ("help", "support_mail", "not-an-address", "Enter an email address.", "a@example.org"),
        ("help", "support_url", "javascript:alert(1)", "that begins with https://", "https://help.example/"),
        ("leaving", "unused_account_days", "7", "a whole number of days", "400"),
        ("leaving", "membership_days", "a year", "a whole number of days", "365"),
        ("joining", "lines-default_groups", "cms", "There is no group", "atlas"),
        ("name", "accent_colour", "red;}", "hexadecimal colour", "A30"),
        ("passwords", "password_min_length", "7", "from 8 to 64", "12"),
        ("second-factor", "trusted_device_days", "31", "a whole number of days", "30"),
        ("fields", "attribute", "a b\u{301}=", "name is invalid", "orcid"),
    ] {
        let path = format!("/settings/{sheet}");
        let page = browser.open_and_submit(&path, &[(field, invalid_value)]).await;
        assert_eq!(page.status, 400, "{field}: {}", page.text);
        assert!(page.contains_text(message) && page.field_value(field) == invalid_value, "{field}: {}", page.text);
        assert_eq!(browser.open_and_submit(&path, &[(field, valid)]).await.status, 303, "{field}");
    }
    assert!(browser.get("/settings").await.text.contains("href=\"/woad/accent.css?v=aa3300."));
    assert_eq!(browser.get("/settings/issuer").await.status, 404);
}

#[tokio::test]
async fn requested_and_editable_profile_fields_are_set_individually() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let response =
        browser.open_and_submit("/settings/fields", &[("affiliation", "mandatory"), ("attribute", "orcid")]).await;
    assert!(follow_redirect(&browser, &response).await.1.contains_text("asked for: Institute and orcid"));
    assert_eq!(load_realm(&fixture).profile_fields, "affiliation=mandatory attribute:orcid=optional");
    // A checked checkbox submits its value; an unchecked one submits nothing.
    let own_profile_response =
        browser.open_and_submit("/settings/own-profile", &[("name", "true"), ("attribute:orcid", "true")]).await;
    follow_redirect(&browser, &own_profile_response).await;
    assert_eq!(load_realm(&fixture).editable_fields, "name attribute:orcid");
}

#[tokio::test]
async fn logo_is_uploaded_shown_and_removed() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let csrf = browser.get("/settings/name").await.field_value("csrf");
    let large = vec![0; 70_000];
    for (file, message) in
        [(&b"GIF89a"[..], "This is not a PNG image."), (b"", "Choose an image first"), (&large, "too large")]
    {
        let page = fixture.upload_logo(&browser, "/settings/logo", &csrf, file).await;
        assert!(page.status == 400 && page.contains_text(message), "{message}: {}", page.text);
    }
    let (_, page) = follow_redirect(&browser, &fixture.upload_logo(&browser, "/settings/logo", &csrf, PNG).await).await;
    assert!(
        page.contains_text("Your logo is on every page now.") && page.text.contains("src=\"/woad/logo?v="),
        "{}",
        page.text
    );
    let removed = browser.submit_form_to("/settings/name", &page, "/settings/logo", &[("remove", "true")]).await;
    assert!(!follow_redirect(&browser, &removed).await.1.text.contains("/woad/logo"));
    assert_eq!(fixture.upload_logo(&browser, "/settings/logo", "forged", PNG).await.status, 403);
}

#[tokio::test]
async fn aup_change_is_saved_only_after_confirming_number_of_users() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let stored_aup = || fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap();
    let path = "/settings/rules";
    assert_eq!(browser.open_and_submit(path, &[]).await.status, 400, "an empty AUP is rejected");
    let prompt = browser.open_and_submit(path, &[("lines-text", "Be <kind>.\r\n\r\nAlways.")]).await;
    assert!(prompt.contains_text("3 users are asked to sign by 29 January 2027, 08:00 UTC."), "{}", prompt.text);
    assert!(prompt.contains_text("<p>Be <kind>.</p>") && stored_aup().is_none(), "{}", prompt.text);
    follow_redirect(&browser, &browser.submit_form(path, &prompt, &[]).await).await;
    let first = stored_aup().unwrap();
    assert_eq!(first.document.text, "Be <kind>.\n\nAlways.");

    let corrected = browser.open_and_submit(path, &[("lines-text", "Be kind."), ("renewal", "stay")]).await;
    follow_redirect(&browser, &corrected).await;
    assert_eq!((stored_aup().unwrap().document.text.as_str(), stored_aup().unwrap().terms), ("Be kind.", first.terms));

    let prompt = browser.open_and_submit(path, &[("days", "365"), ("lines-text", "Be kind.")]).await;
    assert!(prompt.contains_text("Users with an older signature are asked to sign again by"), "{}", prompt.text);
    assert_eq!(stored_aup().unwrap().terms.validity_days, 0);
    let prompt = browser.open_and_submit(path, &[("act", "remove")]).await;
    assert!(prompt.contains_text("Remove the acceptable use policy?") && stored_aup().is_some());
    follow_redirect(&browser, &browser.submit_form(path, &prompt, &[]).await).await;
    assert!(stored_aup().is_none());
}

#[tokio::test]
async fn email_template_is_previewed_saved_and_reset() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    assert!(browser.get("/settings/mails").await.contains_text("Password reset"));
    let path = "/settings/mails/account-suspended/en";
    let default_page = browser.get(path).await;
    assert!(
        default_page.contains_text("{{ user }}") && default_page.contains_text("Text with example values"),
        "{}",
        default_page.text
    );
    let tried = browser
        .open_and_submit(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ name }}"), ("act", "preview")])
        .await;
    assert!(tried.contains_text("Bye Mira Vogt"), "{}", tried.text);
    let wrong =
        browser.open_and_submit(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ no_such_variable }}")]).await;
    assert!(wrong.status == 400 && wrong.contains_text("Line 3: "), "{}", wrong.text);
    let saved = browser.open_and_submit(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ name }}")]).await;
    let (to, page) = follow_redirect(&browser, &saved).await;
    assert!(page.contains_text("The template was saved.") && page.contains_text("Bye Mira Vogt"), "{}", page.text);
    follow_redirect(&browser, &browser.submit_form_to(&to, &page, path, &[]).await).await;
    assert!(!browser.get("/settings/mails").await.contains_text("Customised"));
    assert_eq!(browser.get("/settings/mails/welcome/en").await.status, 404);
}

#[tokio::test]
async fn a_custom_email_template_is_reset_only_after_confirmation() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let path = "/settings/mails/account-suspended/en";
    let is_customised = async || browser.get("/settings/mails").await.contains_text("Customised");
    browser.open_and_submit(path, &[("lines-text", "Subject: Bye\r\n\r\nBye {{ name }}")]).await;
    let prompt = browser.open_and_submit(path, &[("act", "reset")]).await;
    assert!(prompt.contains_text("Reset this template to its default?") && is_customised().await);
    follow_redirect(&browser, &browser.submit_form(path, &prompt, &[]).await).await;
    assert!(!is_customised().await);
}

#[tokio::test]
async fn readers_see_settings_but_cannot_change_them() {
    let fixture = ConsoleFixture::new();
    for (role, user) in [(Role::Reader, MIRA), (Role::UserAdministrator, BEN)] {
        fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(user), None, &Caller::system()));
    }
    let reader = fixture.browser("mira");
    let page = reader.get("/settings").await;
    assert!(page.contains_text("Self-registration is off."), "{}", page.text);
    assert!(
        page.text.split("href=\"/settings/").skip(1).all(|rest| rest.starts_with("sent-emails\"")),
        "actions that the user may not take are not offered: {}",
        page.text
    );
    let csrf = page.field_value("csrf");
    for path in [
        "/settings/name",
        "/settings/sessions",
        "/settings/passwords",
        "/settings/joining",
        "/settings/rules",
        "/settings/mails/invitation/en",
    ] {
        assert_eq!(reader.get(path).await.status, 403, "{path}");
        let sent = [
            ("csrf", csrf.as_str()),
            ("registration", "open"),
            ("lines-text", "Subject: a\n\nb"),
            ("display_name", "x"),
        ];
        assert_eq!(reader.post(path, &sent).await.status, 403, "{path}");
    }
    assert_eq!(fixture.browser("ben").get("/settings").await.status, 403);
}

/// Guards against losing form input when the user has to sign in again.
#[tokio::test]
async fn form_input_survives_session_expiry() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    let open = browser.get("/settings/help").await;
    browser.jar.borrow_mut().clear();
    let preserved_form = browser
        .submit_form_to("/settings/help", &open, "/settings/help", &[("support_mail", "help@example.org")])
        .await;
    assert_eq!(preserved_form.status, 403);
    let new_browser = fixture.browser("ada");
    let form = new_browser.submit_form("/settings/help", &preserved_form, &[]).await;
    assert_eq!((form.status, form.field_value("support_mail").as_str()), (200, "help@example.org"));
    assert_eq!(load_realm(&fixture).support_mail, "", "the setting is not saved yet");
    assert_eq!(
        new_browser
            .submit_form_to("/settings/help", &form, "/settings/help", &[("support_mail", "help@example.org")])
            .await
            .status,
        303
    );
    assert_eq!(load_realm(&fixture).support_mail, "help@example.org");
}

#[tokio::test]
async fn session_limits_are_entered_with_units() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    for (idle, lifetime, status) in
        [("2 Hours", "7 Tage", 303), ("30", "7d", 400), ("1s", "7d", 400), ("8d", "7d", 400), ("2h", "31d", 400)]
    {
        let fields = [("session_idle_seconds", idle), ("session_absolute_seconds", lifetime)];
        assert_eq!(browser.open_and_submit("/settings/sessions", &fields).await.status, status, "{fields:?}");
        let realm = load_realm(&fixture);
        assert_eq!((realm.session_idle_seconds, realm.session_absolute_seconds), (7_200, 604_800));
    }
    let fields = [("session_idle_seconds", "3 hours"), ("session_absolute_seconds", "7d")];
    let (to, page) = follow_redirect(&browser, &browser.open_and_submit("/settings/sessions", &fields).await).await;
    follow_redirect(&browser, &browser.submit_form_to(&to, &page, "/settings/sessions", &[]).await).await;
    assert_eq!(load_realm(&fixture).session_idle_seconds, 7_200, "the change is undone");
}

#[tokio::test]
async fn groups_are_picked_or_submitted_as_in_earlier_releases() {
    let fixture = ConsoleFixture::new();
    for (id, name) in [(7, "atlas"), (8, "cms")] {
        let new = NewGroup { id: GroupId([id; 16]), name: name.into(), ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    }
    let (browser, path) = (fixture.browser("ada"), "/settings/joining");
    let stored_groups = async || browser.get(path).await.field_value("lines-default_groups-picked");
    let csrf = browser.get(path).await.field_value("csrf");
    browser.post(path, &[("csrf", &csrf), ("default_groups", "atlas,cms")]).await;
    let page = browser.open_and_submit(path, &[("kept", "remove:lines-default_groups:atlas")]).await;
    assert_eq!(stored_groups().await, "atlas\ncms");
    let (to, page) = follow_redirect(&browser, &browser.submit_form(path, &page, &[]).await).await;
    assert_eq!(stored_groups().await, "cms");
    browser.submit_form_to(&to, &page, path, &[]).await;
    assert_eq!(stored_groups().await, "atlas\ncms", "the change is undone");
}

#[tokio::test]
async fn aup_is_previewed_as_markdown_without_being_saved() {
    let fixture = ConsoleFixture::new();
    let fields = [("lines-text", "# Scope\r\n\r\n<h1>a</h1>"), ("act", "preview")];
    let page = fixture.browser("ada").open_and_submit("/settings/rules", &fields).await;
    assert!(page.contains_text("<p><h1>a</h1></p>") && page.text.contains("<h2>Scope</h2>"), "{}", page.text);
    assert!(fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap().is_none());
}

#[tokio::test]
async fn longest_aup_is_edited_on_pages_below_100_kib() {
    let fixture = ConsoleFixture::new();
    let (browser, path) = (fixture.browser("ada"), "/settings/rules");
    let stored_text = || fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap().unwrap().document.text;
    let text = "- L'accès est **personnel**, et il le restera.\r\n".repeat(1024);
    let stale = browser.get(path).await;
    let prompt = browser.open_and_submit(path, &[("lines-text", &text)]).await;
    follow_redirect(&browser, &browser.submit_form(path, &prompt, &[]).await).await;
    assert_eq!(stored_text().len(), 48 * 1024 - 1);

    let edited = text.replace("il le", "il la");
    let preview = browser.open_and_submit(path, &[("lines-text", &edited), ("act", "preview")]).await;
    let conflict = browser.submit_form(path, &stale, &[("lines-text", &edited)]).await;
    assert!(conflict.contains_text("Another administrator has changed the text"));
    for page in [&prompt, &browser.get(path).await, &preview, &conflict] {
        assert!(page.text.len() < 100 * 1024 && page.contains_text("The preview ends here."), "{}", page.text.len());
    }
    browser.submit_form(path, &conflict, &[("lines-text", &edited), ("renewal", "stay")]).await;
    assert!(stored_text().contains("il la"));
}

#[tokio::test]
async fn aup_over_the_limit_must_be_shortened_and_gets_no_placeholder() {
    let fixture = ConsoleFixture::new();
    for (bytes, is_shown, action) in
        [(50_000, true, ""), (50_000, true, "preview"), (100_000, false, ""), (100_000, false, "preview")]
    {
        let text = "a".repeat(bytes);
        let page =
            fixture.browser("ada").open_and_submit("/settings/rules", &[("lines-text", &text), ("act", action)]).await;
        assert!(!page.contains_text("The preview ends here."));
        assert!(page.status == 400 && page.contains_text("longer than 48 KiB") && !page.contains_text("woad:text"));
        assert_eq!((page.text.contains(&text), page.contains_text("paste it again")), (is_shown, !is_shown));
    }
}

#[tokio::test]
async fn only_a_template_without_its_link_gets_a_warning() {
    let fixture = ConsoleFixture::new();
    let (browser, warning) = (fixture.browser("ada"), "does not contain {{ link }}");
    for kind in EmailKind::ALL {
        let page = browser.get(&format!("/settings/mails/{}/en", kind.name())).await;
        assert!(page.status == 200 && !page.contains_text(warning), "{}", kind.name());
    }
    let saved =
        browser.open_and_submit("/settings/mails/forgotten-password/it", &[("lines-text", "Subject: a\n\nb")]).await;
    assert!(follow_redirect(&browser, &saved).await.1.contains_text(warning));
}

#[tokio::test]
async fn rejected_text_is_explained() {
    let fixture = ConsoleFixture::new();
    let at_limit = format!("Subject: a\n\n{}", "b".repeat(16 * 1024 - 12));
    for (path, text, cause) in [
        ("/settings/mails/forgotten-password/en", at_limit.as_str(), "Shorten this text to less than 16 KiB."),
        ("/settings/rules", "Be\u{200b} kind.", "The text contains invisible characters."),
        ("/settings/rules", "Be\u{1b} kind.", "control characters in pasted text"),
    ] {
        let page = fixture.browser("ada").open_and_submit(path, &[("lines-text", text)]).await;
        assert!(page.status == 400 && page.contains_text(cause), "{path}: {}", page.text);
    }
}
