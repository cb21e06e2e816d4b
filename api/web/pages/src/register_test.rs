//! HTTP-level tests of user registration, from the form to the first sign-in.

use std::time::Duration;

use raft_store_core::DAY;
use woad_identity::lifecycle::registration::RequestStatus;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, UserId};

use crate::testing::{Browser, Fixture, PASSWORD, PageExt, TestResponse, queued_emails, vo};

pub(crate) const MIRA: [(&str, &str); 5] = [
    ("given_name", "Mira"),
    ("family_name", "Vogt"),
    ("email", "mira@example.org"),
    ("username", "mvogt"),
    ("notes", "I work on pulsars.\r\nInes Falk knows me."),
];

/// Creates a realm in which registrations need approval; `alice` is its administrator.
pub(crate) fn registration_fixture(settings: SettingsPatch) -> Fixture {
    let fixture = Fixture::new();
    let registration = settings.registration.clone().or_else(|| Some("approval".into()));
    let patch = RealmPatch { settings: SettingsPatch { registration, ..settings }, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture.run_operation(|tx| {
        user::grant_authority(tx, &vo(), UserId([1; 16]), Authority::Administrator, &Caller::system())
    });
    fixture
}

/// Fills in a form at human speed.
pub(crate) async fn fill_slowly(
    fixture: &Fixture,
    browser: &Browser<'_>,
    path: &str,
    fields: &[(&str, &str)],
) -> TestResponse {
    let page = browser.get(path).await;
    assert_eq!(page.status, 200, "{}", page.text);
    fixture.advance_time(Duration::from_secs(20));
    browser.submit_form(path, &page, fields).await
}

/// Returns the path of the link in the newest email.
pub(crate) fn latest_emailed_link(fixture: &Fixture) -> String {
    let (_, text) = queued_emails(fixture).pop().expect("a mail");
    let line = text.lines().find_map(|line| line.strip_prefix("https://iam.example.org/")).expect("a link");
    format!("/{line}")
}

fn count_requests(fixture: &Fixture, status: RequestStatus) -> usize {
    fixture
        .memory_store
        .with_view(|view| woad_identity::lifecycle::registration::list(view, &vo(), status))
        .unwrap()
        .len()
}

#[tokio::test]
async fn user_registers_confirms_is_approved_and_signs_in() {
    let fixture = registration_fixture(SettingsPatch::default());
    let browser = fixture.browser();
    assert!(browser.get("/login").await.text.contains("href=\"/register\""));
    let sent = fill_slowly(&fixture, &browser, "/register", &MIRA).await;
    assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    assert!(browser.get(sent.location()).await.contains_text("Check your email"));

    let path = latest_emailed_link(&fixture);
    assert_eq!(browser.open_and_submit(&path, &[]).await.location(), path);
    assert!(browser.get(&path).await.contains_text("Your address is confirmed"));

    let alice = fixture.signed_in("alice").await;
    let requests = alice.get("/requests").await;
    assert!(
        requests.contains_text("1 person has requested an account.")
            && requests.contains_text(r#"Registrations <span class="count">1<"#)
    );
    let page = alice.get("/requests").await;
    assert!(page.contains_text("Mira Vogt") && page.contains_text("Ines Falk knows me."), "{}", page.text);
    let csrf = page.field_value("csrf");
    let boxes = checkbox_names(&page);
    let approved = alice.post("/requests", &[("csrf", &csrf), ("act", "approve"), (&boxes[0], "true")]).await;
    assert!(alice.get(approved.location()).await.contains_text("Mira Vogt</bdi> has an account."));

    assert!(browser.get(&path).await.contains_text("You have an account"));
    let chosen =
        browser.open_and_submit(&latest_emailed_link(&fixture), &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert!(chosen.location().starts_with("/login/passkey/offer?"), "{}", chosen.location());
    assert_eq!(fixture.browser().sign_in("/login", "mvogt", PASSWORD).await.location(), "/home");
}

#[tokio::test]
async fn opening_emailed_link_changes_nothing_and_another_browser_can_confirm_a_day_later() {
    let fixture = registration_fixture(SettingsPatch::default());
    fill_slowly(&fixture, &fixture.browser(), "/register", &MIRA).await;
    let path = latest_emailed_link(&fixture);
    let other = fixture.browser();
    for _ in 0..3 {
        assert!(other.get(&path).await.contains_text("Is this you?"));
    }
    fixture.advance_time(DAY);
    assert_eq!(other.post(&path, &[]).await.status, 403, "only the page's own button confirms");
    assert_eq!(count_requests(&fixture, RequestStatus::New), 1);
    let page = other.get(&path).await;
    for _ in 0..2 {
        assert_eq!(other.submit_form(&path, &page, &[]).await.location(), path, "confirming twice is idempotent");
    }
    assert_eq!(count_requests(&fixture, RequestStatus::Confirmed), 1);
}

/// Returns the names of the checkboxes that select registration requests.
pub(crate) fn checkbox_names(page: &TestResponse) -> Vec<String> {
    let boxes = page.elements().into_iter().filter(|element| element.get("type") == Some("checkbox"));
    boxes
        .filter_map(|element| element.get("name").map(str::to_owned))
        .filter(|name| name.starts_with("request-"))
        .collect()
}

#[tokio::test]
async fn in_open_realm_emailed_link_leads_to_password_page() {
    let fixture = registration_fixture(SettingsPatch { registration: Some("open".into()), ..SettingsPatch::default() });
    let browser = fixture.browser();
    fill_slowly(&fixture, &browser, "/register", &MIRA).await;
    let path = latest_emailed_link(&fixture);
    let confirmed = browser.open_and_submit(&path, &[]).await;
    let page = browser.get(confirmed.location()).await;
    assert!(page.contains_text("Now choose your password."), "{}", page.text);
    let link_path = path.replace("/register/confirm/", "/link/");
    assert!(page.text.contains(&format!("href=\"{link_path}\"")));
    assert_eq!(browser.open_and_submit(&link_path, &[("password", PASSWORD), ("again", PASSWORD)]).await.status, 303);
}

#[tokio::test]
async fn registration_does_not_reveal_existing_members() {
    let fixture = registration_fixture(SettingsPatch { email_unique: Some(true), ..SettingsPatch::default() });
    let fields: Vec<_> = MIRA.into_iter().filter(|(name, _)| *name != "email").collect();
    let new_user_response = fill_slowly(&fixture, &fixture.browser(), "/register", &MIRA).await;
    let taken_email_fields = [&fields[..], &[("email", "Bob@example.org")]].concat();
    let member = fill_slowly(&fixture, &fixture.browser(), "/register", &taken_email_fields).await;
    assert_eq!((new_user_response.status, new_user_response.location()), (member.status, member.location()));
    assert_eq!(queued_emails(&fixture).last().unwrap().0, "bob@example.org", "the existing user is notified by email");
}

#[tokio::test]
async fn form_from_suspected_bot_is_shown_again_once() {
    let fixture = registration_fixture(SettingsPatch::default());
    for trapped in [true, false] {
        let browser = fixture.browser();
        let page = browser.get("/register").await;
        let trap = [("fax", "1")];
        let fields: Vec<_> = MIRA.into_iter().chain(trap.into_iter().filter(|_| trapped)).collect();
        if trapped {
            fixture.advance_time(Duration::from_secs(20));
        }
        let again = browser.submit_form("/register", &page, &fields).await;
        assert_eq!(again.status, 400);
        assert!(
            again.contains_text("send the form again")
                && again.field_value("given_name") == "Mira"
                && again.field_value("fax").is_empty()
        );
        fixture.advance_time(Duration::from_secs(3));
        let sent = browser.submit_form("/register", &again, &MIRA).await;
        assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    }
}

#[tokio::test]
async fn errors_appear_beside_their_fields_and_other_values_are_kept() {
    let settings = SettingsPatch {
        profile_fields: Some("affiliation=mandatory website=optional attribute:orcid=optional notes=hidden".into()),
        ..SettingsPatch::default()
    };
    let fixture = registration_fixture(settings);
    let browser = fixture.browser();
    let form = browser.get("/register").await;
    assert!(form.contains_text("Institute") && form.contains_text("orcid") && !form.text.contains("id=\"notes\""));
    for (fields, invalid_field_id, text) in [
        (&[("email", "")][..], "email", "Please fill in “Email address”."),
        (&[("email", "mira"), ("affiliation", "MPI")], "email", "This is not an email address."),
        (&[("affiliation", "  ")], "affiliation", "Please fill in “Institute”."),
        (&[("affiliation", "MPI"), ("website", "home")], "website", "This value is not valid."),
    ] {
        let rest = MIRA.into_iter().filter(|(name, _)| fields.iter().all(|(known, _)| known != name));
        let all_fields: Vec<_> = rest.chain(fields.iter().copied()).collect();
        let response = fill_slowly(&fixture, &browser, "/register", &all_fields).await;
        assert_eq!((response.status, response.field_value("family_name")), (400, "Vogt".to_owned()), "{fields:?}");
        let invalid_input =
            response.elements().into_iter().find(|element| element.get("aria-invalid").is_some()).unwrap();
        assert!(
            invalid_input.get("id") == Some(invalid_field_id) && response.contains_text(text),
            "{fields:?}: {}",
            response.text
        );
    }
    assert!(queued_emails(&fixture).is_empty());
}

#[tokio::test]
async fn closed_registration_page_shows_support_contact() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    assert!(!browser.get("/login").await.text.contains("/register"));
    let closed = browser.get("/register").await;
    assert_eq!(closed.status, 404);
    assert!(closed.contains_text("ask an administrator of"), "{}", closed.text);
}

#[tokio::test]
async fn member_who_registers_again_keeps_one_account() {
    let fixture = registration_fixture(SettingsPatch::default());
    let fields = [("given_name", "Bob"), ("family_name", "Lund"), ("email", "bl@lab.example"), ("username", "blund")];
    let browser = fixture.browser();
    fill_slowly(&fixture, &browser, "/register", &[&fields[..], &[("notes", "Hello")]].concat()).await;
    let path = latest_emailed_link(&fixture);
    browser.open_and_submit(&path, &[]).await;
    let alice = fixture.signed_in("alice").await;
    let page = alice.get("/requests").await;
    let element = format!("/requests/{}", checkbox_names(&page)[0].trim_start_matches("request-"));
    let bob = UserId([2; 16]).to_string();
    let response = alice.post(&element, &[("csrf", &page.field_value("csrf")), ("act", "ask"), ("member", &bob)]).await;
    assert!(alice.get(response.location()).await.contains_text("The question is on its way."), "{}", response.text);

    let path = latest_emailed_link(&fixture);
    let prompt = browser.get(&path).await;
    assert!(prompt.contains_text("Are you a member already?") && !prompt.contains_text("bob"), "{}", prompt.text);
    let login = prompt
        .elements()
        .into_iter()
        .find_map(|element| element.get("href").filter(|to| to.contains("continue")).map(str::to_owned));
    assert_eq!(browser.sign_in(&login.unwrap(), "bob", PASSWORD).await.location(), path);
    let page = browser.get(&path).await;
    assert!(page.contains_text("bl@lab.example"), "{}", page.text);
    fixture.advance_time(std::time::Duration::from_mins(16));
    let too_late = browser.post(&path, &[("csrf", &page.field_value("csrf")), ("mine", "true")]).await;
    assert_eq!(browser.sign_in(too_late.location(), "bob", PASSWORD).await.location(), path);
    let page = browser.get(&path).await;
    let merged = browser.post(&path, &[("csrf", &page.field_value("csrf")), ("mine", "true")]).await;
    assert_eq!(merged.location(), "/account?done=merged", "{}", merged.text);
    let bob = fixture.read_as_system(|reader| reader.user(UserId([2; 16]))).unwrap().row;
    assert_eq!(bob.emails.last().unwrap().value, "bl@lab.example");
    assert!(fixture.read_as_system(|seen| seen.user_by_name("blund")).is_none());
}

#[tokio::test]
async fn registration_keeps_the_language_that_the_client_asked_for() {
    let fixture = registration_fixture(SettingsPatch::default());
    let browser = fixture.browser();
    let start = format!("/register?continue={}", fixture.continuation("rp", &[("ui_locales", "fr")]));
    let sent = fill_slowly(&fixture, &browser, &start, &MIRA).await;
    for path in [start.as_str(), sent.location(), &latest_emailed_link(&fixture)] {
        assert!(browser.get(path).await.text.contains("<html lang=\"fr\""), "{path}");
    }
}
