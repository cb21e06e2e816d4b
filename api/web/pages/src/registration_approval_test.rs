//! HTTP-level tests of deciding registration requests.

use std::time::Duration;

use woad_identity::events::outbox;
use woad_identity::realms::realm::SettingsPatch;
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, GroupId, UserId};

use crate::register_test::{checkbox_names, fill_slowly, latest_emailed_link, registration_fixture};
use crate::testing::{Fixture, PASSWORD, PageExt, queued_emails, vo};

async fn submit_registration(fixture: &Fixture, name: &str) {
    let email = format!("{name}@lab.example");
    let user = name.to_lowercase();
    let fields =
        [("given_name", name), ("family_name", "Lund"), ("email", &email), ("username", &user), ("notes", "Hello <b>")];
    let sent = fill_slowly(fixture, &fixture.browser(), "/register", &fields).await;
    assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
}

#[tokio::test]
async fn bulk_decision_reports_each_outcome_and_decides_nothing_twice() {
    let fixture = registration_fixture(SettingsPatch::default());
    for name in ["Ann", "Ben", "Cem", "Dan", "Eve"] {
        submit_registration(&fixture, name).await;
    }
    let alice = fixture.signed_in("alice").await;
    let page = alice.get("/requests").await;
    assert!(page.contains_text("5 people have requested an account.") && page.contains_text("Hello <b>"));
    let csrf = page.field_value("csrf");
    let chosen = checkbox_names(&page);
    // Another approver rejects one of them in the meantime.
    fixture.run_operation(|tx| {
        user::grant_authority(tx, &vo(), UserId([2; 16]), Authority::Administrator, &Caller::system())
    });
    let bob = fixture.signed_in("bob").await;
    let other = bob.get("/requests").await.field_value("csrf");
    bob.post("/requests", &[("csrf", &other), ("act", "refuse"), ("reason", "No\r\nplace"), (&chosen[0], "true")])
        .await;
    let mut fields = vec![("csrf", csrf.as_str()), ("act", "approve")];
    fields.extend(chosen.iter().map(|name| (name.as_str(), "true")));
    let mut outcomes = Vec::new();
    for _ in 0..2 {
        let decision = alice.post("/requests", &fields).await;
        let page = alice.get(decision.location()).await;
        assert!(
            page.contains_text("Ann Lund</bdi> was rejected by <bdi dir=\"auto\">bob <b></bdi>.")
                && page.contains_text("Ben Lund</bdi> has an account."),
            "{}",
            page.text
        );
        assert_eq!(page.text.matches("has an account.").count(), 4);
        outcomes.push(queued_emails(&fixture).len());
    }
    assert_eq!(outcomes[0], outcomes[1], "no second email is sent");
    assert!(alice.get("/requests").await.contains_text("No requests need your decision."));
}

#[tokio::test]
async fn lapsed_request_does_not_block_other_selected_requests() {
    let team = GroupId([0xb1; 16]);
    let system = Caller::system();
    let fixture =
        registration_fixture(SettingsPatch { registration_groups: Some("team".into()), ..SettingsPatch::default() });
    let new = NewGroup { id: team, name: "team".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &system));
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), team, UserId([2; 16]), &system));
    let team = team.to_string();
    for (name, user) in [("Ben", "ben"), ("Ann", "ann"), ("Ann", "ann.lund")] {
        let email = format!("{name}@lab.example");
        let applicant = [("given_name", name), ("family_name", "Lund"), ("email", &email), ("username", user)];
        let fields = [&applicant[..], &[("notes", "Hello"), ("group", &team)]].concat();
        let sent = fill_slowly(&fixture, &fixture.browser(), "/register", &fields).await;
        assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    }
    let bob = fixture.signed_in("bob").await;
    let page = bob.get("/requests").await;
    let csrf = page.field_value("csrf");
    let chosen = checkbox_names(&page);
    // Ann confirms one of her two registration requests, which cancels the other.
    fixture.browser().open_and_submit(&latest_emailed_link(&fixture), &[]).await;
    let mut fields = vec![("csrf", csrf.as_str()), ("act", "approve")];
    fields.extend(chosen.iter().map(|name| (name.as_str(), "true")));
    let decision = bob.post("/requests", &fields).await;
    let page = bob.get(decision.location()).await;
    assert!(
        page.contains_text("This has changed meanwhile") && page.contains_text("Ben Lund</bdi> has an account."),
        "{}",
        page.text
    );
    assert!(
        page.contains_text("Ann Lund</bdi> has an account.") && page.contains_text("No requests need your decision.")
    );
}

#[tokio::test]
async fn empty_selection_changes_nothing() {
    let fixture = registration_fixture(SettingsPatch::default());
    submit_registration(&fixture, "Ann").await;
    let alice = fixture.signed_in("alice").await;
    let csrf = alice.get("/requests").await.field_value("csrf");
    let response = alice.post("/requests", &[("csrf", &csrf), ("act", "approve")]).await;
    assert!(
        response.status == 400
            && response.contains_text("Select at least one row")
            && response.contains_text("Ann Lund")
    );
}

#[tokio::test]
async fn anonymous_visitor_returns_after_sign_in_and_members_see_no_requests() {
    let fixture = registration_fixture(SettingsPatch::default());
    submit_registration(&fixture, "Ann").await;
    let browser = fixture.browser();
    for path in ["/requests", "/requests/invitations", "/requests?search=ann"] {
        let login = browser.get(path).await.location().to_owned();
        assert_eq!(browser.sign_in(&login, "bob", PASSWORD).await.location(), path);
        assert!(!browser.get(path).await.contains_text("Ann Lund"));
        browser.jar.borrow_mut().clear();
    }
    let alice = fixture.signed_in("alice").await;
    let item_path =
        format!("/requests/{}", checkbox_names(&alice.get("/requests").await)[0].trim_start_matches("request-"));
    assert!(alice.get(&item_path).await.contains_text("Ann@lab.example"));
    assert_eq!(fixture.signed_in("bob").await.get(&item_path).await.status, 404);
}

#[tokio::test]
async fn undelivered_email_is_shown_and_can_be_resent_to_corrected_address() {
    let fixture = registration_fixture(SettingsPatch::default());
    submit_registration(&fixture, "Ann").await;
    let first = latest_emailed_link(&fixture);
    let sender = outbox::SenderProcess { node: 1, process: 1 };
    let waiting = fixture.memory_store.with_view(|view| {
        outbox::list(view, outbox::MessageKind::Mail, &[outbox::MessageState::Waiting], 9, &Caller::system())
    });
    let outbox_key = waiting.unwrap().remove(0).key;
    let error = outbox::DeliveryOutcome::Rejected("550 no such mailbox".into());
    fixture
        .memory_store
        .run(|tx| outbox::record_outcome(tx, &outbox_key, &sender, outbox::ClaimStatus::Unclaimed, &error))
        .unwrap();
    let alice = fixture.signed_in("alice").await;
    let page = alice.get("/requests").await;
    assert!(page.contains_text("The mail did not arrive: 550 no such mailbox"), "{}", page.text);
    let item_path = format!("/requests/{}", checkbox_names(&page)[0].trim_start_matches("request-"));
    let page = alice.get(&item_path).await;
    let csrf = page.field_value("csrf");
    let before = page.field_value("before");
    let resend_fields =
        |email| [("csrf", csrf.clone()), ("act", "again".into()), ("before", before.clone()), ("email", email)];
    for (email, status) in [("ann", 400), ("ann.lund@lab.example", 303)] {
        let fields = resend_fields(email.to_owned());
        let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
        assert_eq!(alice.post(&item_path, &fields).await.status, status, "{email}");
    }
    assert_eq!(queued_emails(&fixture).last().unwrap().0, "ann.lund@lab.example");
    assert_eq!(fixture.browser().get(&first).await.status, 410, "the old link is no longer valid");
    fixture.advance_time(Duration::from_secs(1));
    assert!(fixture.browser().get(&latest_emailed_link(&fixture)).await.contains_text("Is this you?"));
}

#[tokio::test]
async fn search_finds_a_name_on_any_page() {
    let fixture = registration_fixture(SettingsPatch::default());
    for number in 0..12 {
        submit_registration(&fixture, &format!("N{number}")).await;
    }
    let alice = fixture.signed_in("alice").await;
    assert!(alice.get("/requests").await.text.contains("id=\"search\""));
    let search_page = alice.get("/requests?search=+n11").await;
    assert!(
        search_page.contains_text("1 request matches.")
            && search_page.contains_text("N11 Lund")
            && !search_page.contains_text("N10 Lund")
    );
    let rejected = alice.submit_form("/requests", &search_page, &[("act", "approve")]).await;
    assert!(rejected.status == 400 && rejected.contains_text("1 request matches."), "an error keeps the search");
    assert!(alice.get("/requests?search=zzz").await.contains_text("No request matches."));
}
