//! Tests for registration, from the request to the account.

use raft_store_core::{DAY, DAY_MS, PermissionDenial, StoreError};
use woad_identity::access::Caller;
use woad_identity::events::outbox::{self, ClaimStatus, DeliveryOutcome, SenderProcess};
use woad_identity::lifecycle::erasure::{self, ErasureScan, ScanOutcome, StepOutcome};
use woad_identity::lifecycle::registration::RequestStatus;
use woad_identity::realms::realm::SettingsPatch;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::user::{self, Email, Label, Provenance, UserPatch};
use woad_identity::{GroupId, RecordKey as _, RequestId, UserId};
use woad_test_realm::vo;

use super::testing::{LENA, anonymous_caller, lena_registration};
use super::*;
use crate::group_request::testing::{ADA, CMS, Fixture, MAX, MIRA, PAT, PETRA, UNMANAGED};

fn rejection(reason: &str) -> RegistrationDecision {
    RegistrationDecision::Reject { reason: reason.into(), notify: true }
}

/// Returns the status of a registration request.
fn status(fixture: &Fixture, link: &crate::email::LinkRandomness) -> Option<RequestStatus> {
    fixture.find_registration(link).map(|request| request.row.status().unwrap())
}

#[test]
fn applicant_registers_confirms_is_approved_and_chooses_a_password() {
    let fixture = Fixture::with_registration();
    let (request, link) = fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap();
    assert_eq!(request.row.status().unwrap(), RequestStatus::New);
    for _ in 0..3 {
        assert_eq!(status(&fixture, &link), Some(RequestStatus::New), "opening the link changes nothing");
    }
    assert!(fixture.user_named("lena").is_none());
    fixture.confirm_registration(&link).unwrap();
    let (approved, password) = fixture.approve_registration(request.id(), &fixture.session_caller(ADA)).unwrap();
    let user = fixture.user_named("Lena").unwrap();
    assert_eq!(user.name.as_ref().unwrap().family, "Holm");
    assert!(user.emails[0].verified && user.emails[0].value == LENA);
    assert_eq!(fixture.password_link(&password).unwrap().user.id(), approved.row.account().unwrap());
    let emails = fixture.queued_emails();
    let template: Vec<_> = emails.iter().map(|(to, template, _)| (to.as_str(), template.as_str())).collect();
    assert_eq!(template, [(LENA, "registration-approved")], "the approval email replaces the unsent first email");
    assert!(emails[0].2.contains(&format!("/link/{}", password.token.reveal())), "{}", emails[0].2);
}

/// Registering with another user's address, or leaving a page open, gains nothing: there is no password before the
/// email, and the registration form has no field for one.
#[test]
fn only_the_emailed_link_can_set_a_password() {
    let fixture = Fixture::with_registration();
    let (id, link) = fixture.confirmed_applicant(&lena_registration());
    assert!(fixture.password_link(&link).is_err());
    let (approved, password) = fixture.approve_registration(id, &fixture.session_caller(ADA)).unwrap();
    assert!(fixture.password_link(&link).is_err(), "the link that confirmed the address sets no password");
    assert!(fixture.password_link(&password).is_ok());
    let account = approved.row.account().unwrap();
    assert!(!fixture.read_as_system(|seen| seen.has_password(account)));
    fixture.advance_time(7 * DAY);
    assert!(fixture.password_link(&password).is_err());
}

#[test]
fn applicants_cannot_label_themselves() {
    let fixture = Fixture::with_registration();
    let ignore = Label { name: "lifecycle.ignore".into(), ..Label::default() };
    let labelled = NewRegistration { labels: vec![ignore.clone()], ..lena_registration() };
    let (id, _) = fixture.confirmed_applicant(&labelled);
    fixture.approve_registration(id, &fixture.session_caller(ADA)).unwrap();
    assert_eq!(fixture.user_named("lena").unwrap().labels, []);

    let bert = NewRegistration { user_name: "bert".into(), email: "bert@example.org".into(), ..labelled.clone() };
    let (request, _) = fixture.submit_registration(&bert, &fixture.session_caller(ADA)).unwrap();
    fixture.approve_registration(request.id(), &fixture.session_caller(ADA)).unwrap();
    assert_eq!(
        fixture.user_named("bert").unwrap().labels,
        std::slice::from_ref(&ignore),
        "an administrator's approval sets the labels"
    );

    let cora = NewRegistration {
        user_name: "cora".into(),
        email: "c@example.org".into(),
        group: Some(CMS),
        ..lena_registration()
    };
    let (id, _) = fixture.confirmed_applicant(&cora);
    fixture
        .decide_registration(id, &RegistrationDecision::Approve { labels: vec![ignore] }, &fixture.session_caller(MAX))
        .unwrap()
        .unwrap();
    assert_eq!(fixture.user_named("cora").unwrap().labels, [], "a group manager's approval sets no labels");

    let role = Role::UserAdministrator;
    let system = Caller::system();
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(PAT), None, &system));
    let dana = NewRegistration { user_name: "dana".into(), email: "d@example.org".into(), ..labelled };
    let (request, _) = fixture.submit_registration(&dana, &fixture.session_caller(PAT)).unwrap();
    assert_eq!(request.row.labels, [], "user administrators cannot set labels, however the account is created");
}

/// Removes the remaining data of an erased user, as the cluster's job does.
fn finish_erasing(fixture: &Fixture, pseudonym: UserId) {
    let erasure_key = (vo(), pseudonym);
    let job = Caller::job("erasures");
    let mut erasing = ErasureScan::new(erasure_key.clone());
    loop {
        match fixture.memory_store.with_view(|view| erasing.scan_next(view)).unwrap() {
            ScanOutcome::Found(step) => {
                while fixture.memory_store.run(|tx| erasure::apply_step(tx, &erasure_key, &step, &job)).unwrap()
                    == StepOutcome::Repeat
                {}
            }
            ScanOutcome::Continue => {}
            ScanOutcome::ArchivedPart(_) => unreachable!("nothing is archived"),
            ScanOutcome::Finished => break,
        }
    }
}

#[test]
fn applicant_does_not_get_the_user_name_of_an_erased_user() {
    let fixture = Fixture::with_registration();
    let system = Caller::system();
    let pseudonym = UserId([0xee; 16]);
    fixture.run_operation(|tx| erasure::erase(tx, &vo(), MIRA, pseudonym, &system));
    finish_erasing(&fixture, pseudonym);
    let (id, _) = fixture.confirmed_applicant(&NewRegistration { user_name: "mira".into(), ..lena_registration() });
    assert_eq!(
        fixture.approve_registration(id, &fixture.session_caller(ADA)).unwrap().0.row.user_name,
        "mira2",
        "this is a different user"
    );

    let (id, _) =
        fixture.confirmed_applicant(&NewRegistration { email: "mira@example.org".into(), ..lena_registration() });
    let error = fixture.approve_registration(id, &fixture.session_caller(ADA)).unwrap_err();
    assert_eq!(error, DecideRegistrationError::Account(CreateAccountError::Erased), "this may be the same user");
    fixture.run_operation(|tx| erasure::readmit(tx, &vo(), "mira", &system));
    assert!(fixture.approve_registration(id, &fixture.session_caller(ADA)).is_ok());
}

#[test]
fn confirming_after_approval_only_verifies_the_address() {
    let fixture = Fixture::with_registration();
    let (request, link) = fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap();
    fixture.approve_registration(request.id(), &fixture.session_caller(ADA)).unwrap();
    assert!(!fixture.user_named("lena").unwrap().emails[0].verified);
    let emails = fixture.queued_emails();
    for _ in 0..2 {
        assert_eq!(fixture.confirm_registration(&link).unwrap().row.status().unwrap(), RequestStatus::Approved);
    }
    assert!(fixture.user_named("lena").unwrap().emails[0].verified);
    assert_eq!(fixture.queued_emails(), emails, "approvers are not notified again");
    let again = fixture.decide_registration(request.id(), &rejection(""), &fixture.session_caller(ADA)).unwrap();
    let from = RequestStatus::Approved;
    let to = RequestStatus::Rejected;
    assert_eq!(again.unwrap_err(), DecideRegistrationError::AlreadyDecided { from, to });
    assert!(fixture.user_named("lena").is_some());
}

#[test]
fn link_confirms_its_own_request_and_deletes_others_with_the_address() {
    let fixture = Fixture::with_registration();
    let (_, first) = fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap();
    let eve = NewRegistration {
        user_name: "eve".into(),
        given_name: "Eve".into(),
        email: " LENA@example.org".into(),
        ..lena_registration()
    };
    let (_, second) = fixture.submit_registration(&eve, &anonymous_caller()).unwrap();
    assert_eq!(fixture.queued_emails().len(), 2, "neither email replaces the other");
    assert_eq!(fixture.confirm_registration(&first).unwrap().row.given_name, "Lena");
    assert_eq!(
        (fixture.find_registration(&second), fixture.confirm_registration(&second)),
        (None, Err(RegistrationNotFoundError))
    );
}

#[test]
fn unconfirmed_request_expires_and_reserves_nothing() {
    let fixture = Fixture::with_registration();
    let (_, link) = fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap();
    let other = NewRegistration { email: "other@example.org".into(), ..lena_registration() };
    let (id, _) = fixture.confirmed_applicant(&other);
    assert_eq!(fixture.approve_registration(id, &fixture.session_caller(ADA)).unwrap().0.row.user_name, "lena");
    let late_request = fixture.confirm_registration(&link).unwrap();
    let (approved, _) = fixture.approve_registration(late_request.id(), &fixture.session_caller(ADA)).unwrap();
    assert_eq!(approved.row.user_name, "lena2", "the name was taken in the meantime, so the user gets a new one");
    assert!(fixture.queued_emails().iter().any(|(to, _, text)| to == LENA && text.contains("lena2")));

    let (_, link) = fixture
        .submit_registration(
            &NewRegistration { email: "x@example.org".into(), ..lena_registration() },
            &anonymous_caller(),
        )
        .unwrap();
    fixture.advance_time(7 * DAY);
    assert_eq!(fixture.confirm_registration(&link), Err(RegistrationNotFoundError));
}

/// The response is the same, so that anonymous callers do not learn who is a member. Only the email tells the owner of
/// the address.
#[test]
fn registering_with_a_members_address_is_reported_only_by_email() {
    let fixture = Fixture::with_registration();
    let mira = NewRegistration { email: "Mira@example.org".into(), ..lena_registration() };
    let (request, link) = fixture.submit_registration(&mira, &anonymous_caller()).unwrap();
    assert_eq!(request.row.status().unwrap(), RequestStatus::New);
    assert_eq!(fixture.find_registration(&link), None);
    let emails = fixture.queued_emails();
    let (to, template, text) = &emails[0];
    assert_eq!((to.as_str(), template.as_str()), ("mira@example.org", "registration-known"));
    assert!(text.contains("\"mira\"") && !text.contains("Lena"), "{text}");
}

/// Covers an email that the mail server rejected, and one that is resent to the right address.
#[test]
fn request_shows_its_email_status_and_the_address_can_be_corrected() {
    let fixture = Fixture::with_registration();
    let wrong = NewRegistration { email: "lena@exmple.org".into(), ..lena_registration() };
    let (request, first) = fixture.submit_registration(&wrong, &anonymous_caller()).unwrap();
    let id = request.id();
    let sender = SenderProcess { node: 1, process: 1 };
    let message_key = (vo().to_string(), request.row.message_id().unwrap().unwrap());
    let error = DeliveryOutcome::Rejected("550 no such domain".into());
    fixture.memory_store.run(|tx| outbox::claim(tx, &message_key, &sender)).unwrap().unwrap();
    fixture
        .memory_store
        .run(|tx| outbox::record_outcome(tx, &message_key, &sender, ClaimStatus::Claimed, &error))
        .unwrap();
    let realm = fixture.realm_row();
    let ada = fixture.session_caller(ADA);
    let request_view =
        fixture.memory_store.with_view(|view| resolve(view, list_pending(view, &realm, &ada)?.remove(0)));
    assert_eq!(request_view.unwrap().last_email.unwrap().last_response, "550 no such domain");

    let second = fixture.new_link();
    let resend_to = |corrected: &str| {
        fixture.memory_store.run(|tx| resend(tx, &realm, id, Some(corrected), &second, &ada)).unwrap()
    };
    assert_eq!(resend_to("mira@example.org").unwrap_err(), ResendError::EmailTaken);
    assert!(matches!(resend_to("nowhere"), Err(ResendError::InvalidEmail(_))));
    assert_eq!(resend_to(LENA).unwrap().row.email, LENA);
    assert_eq!(fixture.queued_emails().pop().unwrap().0, LENA);
    assert_eq!(fixture.confirm_registration(&first), Err(RegistrationNotFoundError), "the old link is no longer valid");
    assert!(fixture.confirm_registration(&second).is_ok());
    assert_eq!(resend_to("x@example.org").unwrap_err(), ResendError::EmailNotChangeable);
}

#[test]
fn a_lost_link_to_the_first_password_is_sent_again() {
    let fixture = Fixture::with_registration();
    let (id, _) = fixture.confirmed_applicant(&lena_registration());
    let realm = fixture.realm_row();
    let ada = fixture.session_caller(ADA);
    let resend_link = || {
        let fresh = fixture.new_link();
        fixture.memory_store.run(|tx| resend(tx, &realm, id, None, &fresh, &ada)).unwrap().map(|_| fresh)
    };
    assert_eq!(resend_link().unwrap_err(), ResendError::NothingToSend(RequestStatus::Confirmed));
    fixture.approve_registration(id, &ada).unwrap();
    assert!(fixture.password_link(&resend_link().unwrap()).is_ok());
}

#[test]
fn the_link_to_the_first_password_goes_to_the_address_that_the_account_has_now() {
    let fixture = Fixture::with_registration();
    let wrong = NewRegistration { email: "lena@exmple.org".into(), ..lena_registration() };
    let (request, _) = fixture.submit_registration(&wrong, &anonymous_caller()).unwrap();
    let id = request.id();
    let realm = fixture.realm_row();
    let ada = fixture.session_caller(ADA);
    let account = fixture.approve_registration(id, &ada).unwrap().0.row.account().unwrap();
    let right = vec![Email { value: LENA.into(), primary: true, ..Email::default() }];
    let patch = UserPatch { emails: Some(right), ..UserPatch::default() };
    fixture.run_operation(|tx| user::update(tx, &realm, account, &patch, None, Provenance::Administrator, &ada));
    let resend_link = || {
        let fresh = fixture.new_link();
        fixture.memory_store.run(|tx| resend(tx, &realm, id, None, &fresh, &ada)).unwrap().map(drop)
    };
    assert_eq!(resend_link(), Ok(()));
    assert_eq!(fixture.queued_emails().pop().unwrap().0, LENA);
    fixture.set_user_active(account, false);
    assert_eq!(
        resend_link(),
        Err(ResendError::NothingToSend(RequestStatus::Approved)),
        "no link works for a suspended user"
    );
}

#[test]
fn managers_decide_only_requests_for_their_group() {
    let fixture = Fixture::with_registration();
    let register_in = |group: Option<GroupId>, name: &str| {
        let email = format!("{name}@lab.example");
        fixture.confirmed_applicant(&NewRegistration { user_name: name.into(), email, group, ..lena_registration() }).0
    };
    let ours = register_in(Some(CMS), "nora");
    let others = register_in(None, "otto");
    let pending_for = |caller: &Caller| -> Vec<RequestId> {
        let requests = fixture.memory_store.with_view(|view| list_pending(view, &fixture.realm_row(), caller)).unwrap();
        requests.into_iter().map(|request| request.id()).collect()
    };
    assert_eq!(pending_for(&fixture.session_caller(ADA)), [ours, others]);
    assert_eq!(
        (pending_for(&fixture.session_caller(MAX)), pending_for(&fixture.session_caller(PETRA))),
        (vec![ours], vec![])
    );
    assert_eq!(pending_for(&fixture.session_caller(MIRA)), []);
    let silent_rejection = RegistrationDecision::Reject { reason: String::new(), notify: false };
    let denied = fixture.decide_registration(others, &silent_rejection, &fixture.session_caller(MAX));
    assert!(matches!(denied, Err(StoreError::Denied(PermissionDenial::MissingPermission(_)))));
    fixture.approve_registration(ours, &fixture.session_caller(MAX)).unwrap();
    let nora = fixture.read_as_system(|reader| reader.user_by_name("nora")).unwrap().key.1;
    assert_eq!(fixture.read_as_system(|seen| seen.user_groups(nora)).len(), 1);
    let free = NewRegistration { group: Some(UNMANAGED), ..lena_registration() };
    assert_eq!(
        fixture.submit_registration(&free, &anonymous_caller()).unwrap_err(),
        SubmitRegistrationError::GroupNotOffered
    );
}

#[test]
fn rejected_applicant_is_told_the_reason_if_the_address_is_verified() {
    let fixture = Fixture::with_registration();
    let (id, link) = fixture.confirmed_applicant(&lena_registration());
    fixture
        .decide_registration(id, &rejection("Only for members of the institution."), &fixture.session_caller(ADA))
        .unwrap()
        .unwrap();
    assert_eq!(status(&fixture, &link), Some(RequestStatus::Rejected));
    assert!(fixture.queued_emails().pop().unwrap().2.contains("Only for members of the institution."));
    assert!(fixture.user_named("lena").is_none());
    let (request, _) = fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap();
    let before = fixture.queued_emails().len();
    fixture.decide_registration(request.id(), &rejection("No."), &fixture.session_caller(ADA)).unwrap().unwrap();
    assert_eq!(fixture.queued_emails().len(), before);
    fixture.advance_time(RETENTION);
    assert_eq!(fixture.find_registration(&link), None, "the request is deleted after the retention period");
}

#[test]
fn new_members_get_the_default_groups_and_an_end_time() {
    let fixture = Fixture::with_registration();
    let settings = SettingsPatch {
        default_groups: Some("free, gone, cms/prod".into()),
        membership_days: Some(30),
        ..SettingsPatch::default()
    };
    fixture.update_settings(settings);
    let (id, _) = fixture.confirmed_applicant(&lena_registration());
    let (approved, _) = fixture.approve_registration(id, &fixture.session_caller(ADA)).unwrap();
    let groups = fixture.read_as_system(|reader| reader.user_groups(approved.row.account().unwrap()));
    let names: Vec<_> = groups.iter().map(|group| group.full_name.as_str()).collect();
    assert_eq!(names, ["cms", "cms/prod", "free"]);
    assert_eq!(fixture.user_named("lena").unwrap().end_time_ms, approved.row.changed_ms + 30 * DAY_MS);
}

#[test]
fn open_realm_needs_no_approval() {
    let fixture = Fixture::with_registration();
    fixture.update_settings(SettingsPatch { registration: Some("open".into()), ..SettingsPatch::default() });
    let (_, link) = fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap();
    assert_eq!(fixture.confirm_registration(&link).unwrap().row.status().unwrap(), RequestStatus::Approved);
    assert!(fixture.password_link(&link).is_ok(), "the same link sets the password");
    assert!(fixture.user_named("lena").unwrap().emails[0].verified);
    let (id, _) = fixture.confirmed_applicant(&NewRegistration {
        email: "n@lab.example".into(),
        group: Some(CMS),
        ..lena_registration()
    });
    fixture.approve_registration(id, &fixture.session_caller(MAX)).unwrap();
}

#[test]
fn missing_and_invalid_fields_are_reported() {
    let fixture = Fixture::with_registration();
    // Sign Ada in first: after this change she would have to enter her affiliation before signing in.
    let ada = fixture.session_caller(ADA);
    let fields = Some("affiliation=mandatory phone=optional".into());
    fixture.update_settings(SettingsPatch { profile_fields: fields, ..SettingsPatch::default() });
    let registration_with = |field: &str, value: &str| {
        let values = [(field.to_owned(), value.to_owned())].into();
        NewRegistration { values, ..lena_registration() }
    };
    for (new, field) in [
        (lena_registration(), Some("affiliation")),
        (registration_with("affiliation", " "), Some("affiliation")),
        (NewRegistration { email: "lena".into(), ..registration_with("affiliation", "Lab") }, Some("emails.value")),
        (NewRegistration { user_name: "le na".into(), ..registration_with("affiliation", "Lab") }, Some("userName")),
        (
            NewRegistration { family_name: "\u{a0}".into(), ..registration_with("affiliation", "Lab") },
            Some("name.familyName"),
        ),
        (NewRegistration { notes: "\n".into(), ..registration_with("affiliation", "Lab") }, Some("notes")),
    ] {
        assert_eq!(fixture.submit_registration(&new, &anonymous_caller()).unwrap_err().field(), field);
    }
    let (id, _) = fixture.confirmed_applicant(&registration_with("affiliation", " Lab "));
    fixture.approve_registration(id, &ada).unwrap();
    assert_eq!(fixture.user_named("lena").unwrap().affiliation, "Lab");
    fixture.update_settings(SettingsPatch { registration: Some("off".into()), ..SettingsPatch::default() });
    assert_eq!(
        fixture.submit_registration(&lena_registration(), &anonymous_caller()).unwrap_err(),
        SubmitRegistrationError::Closed
    );
}

#[test]
fn anonymous_callers_cannot_cause_email_floods() {
    let fixture = Fixture::with_registration();
    let sent =
        (0..20).filter(|_| fixture.submit_registration(&lena_registration(), &anonymous_caller()).is_ok()).count();
    assert!((1..10).contains(&sent), "{sent}");
    assert!(
        fixture.submit_registration(&lena_registration(), &fixture.session_caller(ADA)).is_ok(),
        "an approver is not anonymous"
    );
}

#[test]
fn an_email_about_a_member_goes_to_the_stored_address() {
    let fixture = Fixture::with_registration();
    fixture.insert_user(woad_identity::UserId([0x55; 16]), "strasse", "", None);
    fixture
        .submit_registration(
            &NewRegistration { email: "straße@example.org".into(), ..lena_registration() },
            &anonymous_caller(),
        )
        .unwrap();
    assert_eq!(fixture.queued_emails()[0].0, "strasse@example.org");
}
