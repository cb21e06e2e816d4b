//! Tests for registration, from the request to the account.

use std::time::Duration;

use raft_store_core::{Denied, StoreError};
use woad_identity::access::Caller;
use woad_identity::erasure::{self, Erasing, Look, Taken};
use woad_identity::outbox::{self, Outcome, Sender};
use woad_identity::realm::SettingsPatch;
use woad_identity::registration::RequestStatus;
use woad_identity::role::{self, Holder, Role};
use woad_identity::user::{self, Email, Label, Provenance, UserPatch};
use woad_identity::{GroupId, RequestId, UserId};
use woad_test_realm::vo;

use super::testing::{LENA, lena, stranger};
use super::*;
use crate::group_request::testing::{ADA, CMS, FREE, MAX, MIRA, PAT, PETRA, Scene};

const DAY: Duration = Duration::from_secs(86_400);

fn refused(reason: &str, tell: bool) -> Decision {
    Decision::Refuse { reason: reason.into(), tell }
}

/// Returns the status of a registration request.
fn status(scene: &Scene, link: &crate::letter::Fresh) -> Option<RequestStatus> {
    scene.application(link).map(|request| request.row.status().unwrap())
}

#[test]
fn somebody_applies_confirms_is_approved_and_chooses_a_password() {
    let scene = Scene::with_registration();
    let (request, link) = scene.applies(&lena(), &stranger()).unwrap();
    assert_eq!(request.row.status().unwrap(), RequestStatus::New);
    for _ in 0..3 {
        assert_eq!(status(&scene, &link), Some(RequestStatus::New), "opening the link changes nothing");
    }
    assert!(scene.named("lena").is_none());
    scene.confirms(&link).unwrap();
    let (approved, password) = scene.approves(request.key.1, &scene.by(ADA)).unwrap();
    let person = scene.named("Lena").unwrap();
    assert_eq!(person.name.as_ref().unwrap().family, "Holm");
    assert!(person.emails[0].verified && person.emails[0].value == LENA);
    assert_eq!(scene.password_link(&password).unwrap().user.key.1, approved.row.account().unwrap());
    let letters = scene.letters();
    let about: Vec<_> = letters.iter().map(|(to, about, _)| (to.as_str(), about.as_str())).collect();
    assert_eq!(about, [(LENA, "registration-approved")], "it takes the place of the first, if that was not sent");
    assert!(letters[0].2.contains(&format!("/link/{}", password.token.reveal())), "{}", letters[0].2);
}

/// Registering with another user's address, or leaving a page open, gains nothing: there is no password before the
/// email, and the registration form has no field for one.
#[test]
fn only_the_mailed_link_leads_to_a_password() {
    let scene = Scene::with_registration();
    let (id, link) = scene.applicant(&lena());
    assert!(scene.password_link(&link).is_err());
    let (approved, password) = scene.approves(id, &scene.by(ADA)).unwrap();
    assert!(scene.password_link(&link).is_err(), "the link that confirmed the address sets no password");
    assert!(scene.password_link(&password).is_ok());
    let account = approved.row.account().unwrap();
    assert!(!scene.seen(|seen| seen.has_password(account)));
    scene.pass(7 * DAY);
    assert!(scene.password_link(&password).is_err());
}

#[test]
fn applicants_do_not_label_themselves() {
    let scene = Scene::with_registration();
    let ignore = Label { name: "lifecycle.ignore".into(), ..Label::default() };
    let labelled = NewRegistration { labels: vec![ignore.clone()], ..lena() };
    let (id, _) = scene.applicant(&labelled);
    scene.approves(id, &scene.by(ADA)).unwrap();
    assert_eq!(scene.named("lena").unwrap().labels, []);

    let bert = NewRegistration { user_name: "bert".into(), email: "bert@example.org".into(), ..labelled.clone() };
    let (request, _) = scene.applies(&bert, &scene.by(ADA)).unwrap();
    scene.approves(request.key.1, &scene.by(ADA)).unwrap();
    assert_eq!(scene.named("bert").unwrap().labels, std::slice::from_ref(&ignore), "an administrator sets them");

    let cora = NewRegistration { user_name: "cora".into(), email: "c@example.org".into(), group: Some(CMS), ..lena() };
    let (id, _) = scene.applicant(&cora);
    scene.decides(id, &Decision::Approve { labels: vec![ignore] }, &scene.by(MAX)).unwrap().unwrap();
    assert_eq!(scene.named("cora").unwrap().labels, [], "a group's manager does not");

    let (role, system) = (Role::PeopleAdministrator, Caller::system());
    scene.decided(|tx| role::grant(tx, &vo(), role, Holder::Person(PAT), None, &system));
    let dana = NewRegistration { user_name: "dana".into(), email: "d@example.org".into(), ..labelled };
    let (request, _) = scene.applies(&dana, &scene.by(PAT)).unwrap();
    assert_eq!(request.row.labels, [], "people's administrators label nobody, however the account is made");
}

/// Removes the remaining data of an erased user, as the cluster's job does.
fn finish_erasing(scene: &Scene, called: UserId) {
    let (at, job) = ((vo(), called), Caller::job("erasures"));
    let mut erasing = Erasing::new(at.clone());
    loop {
        match scene.memory.look(|view| erasing.look(view)).unwrap() {
            Look::Found(step) => {
                while scene.memory.run(|tx| erasure::take(tx, &at, &step, &job)).unwrap() == Taken::Again {}
            }
            Look::Further => {}
            Look::End => break,
        }
    }
}

#[test]
fn whoever_applies_does_not_get_the_user_name_of_somebody_who_was_erased() {
    let (scene, system, called) = (Scene::with_registration(), Caller::system(), UserId([0xee; 16]));
    scene.decided(|tx| erasure::erase(tx, &vo(), MIRA, called, &system));
    finish_erasing(&scene, called);
    let (id, _) = scene.applicant(&NewRegistration { user_name: "mira".into(), ..lena() });
    assert_eq!(scene.approves(id, &scene.by(ADA)).unwrap().0.row.user_name, "mira2", "this is somebody else");

    let (id, _) = scene.applicant(&NewRegistration { email: "mira@example.org".into(), ..lena() });
    let refused = scene.approves(id, &scene.by(ADA)).unwrap_err();
    assert_eq!(refused, DecideError::Account(AccountError::Erased), "this may be the same person");
    scene.decided(|tx| erasure::readmit(tx, &vo(), "mira", &system));
    assert!(scene.approves(id, &scene.by(ADA)).is_ok());
}

#[test]
fn a_late_click_proves_the_address_and_nothing_else() {
    let scene = Scene::with_registration();
    let (request, link) = scene.applies(&lena(), &stranger()).unwrap();
    scene.approves(request.key.1, &scene.by(ADA)).unwrap();
    assert!(!scene.named("lena").unwrap().emails[0].verified);
    let letters = scene.letters();
    for _ in 0..2 {
        assert_eq!(scene.confirms(&link).unwrap().row.status().unwrap(), RequestStatus::Approved);
    }
    assert!(scene.named("lena").unwrap().emails[0].verified);
    assert_eq!(scene.letters(), letters, "nobody is asked to decide again");
    let again = scene.decides(request.key.1, &refused("", true), &scene.by(ADA)).unwrap();
    let (from, to) = (RequestStatus::Approved, RequestStatus::Refused);
    assert_eq!(again.unwrap_err(), DecideError::Decided { from, to });
    assert!(scene.named("lena").is_some());
}

#[test]
fn a_link_confirms_the_data_it_was_sent_for_and_ends_other_applications_with_the_address() {
    let scene = Scene::with_registration();
    let (_, first) = scene.applies(&lena(), &stranger()).unwrap();
    let eve = NewRegistration {
        user_name: "eve".into(),
        given_name: "Eve".into(),
        email: " LENA@example.org".into(),
        ..lena()
    };
    let (_, second) = scene.applies(&eve, &stranger()).unwrap();
    assert_eq!(scene.letters().len(), 2, "neither mail takes the place of the other");
    assert_eq!(scene.confirms(&first).unwrap().row.given_name, "Lena");
    assert_eq!((scene.application(&second), scene.confirms(&second)), (None, Err(NoSuchRequest)));
}

#[test]
fn an_application_that_nobody_proved_ends_and_blocks_nobody() {
    let scene = Scene::with_registration();
    let (_, link) = scene.applies(&lena(), &stranger()).unwrap();
    let other = NewRegistration { email: "other@example.org".into(), ..lena() };
    let (id, _) = scene.applicant(&other);
    assert_eq!(scene.approves(id, &scene.by(ADA)).unwrap().0.row.user_name, "lena");
    let late = scene.confirms(&link).unwrap();
    let (approved, _) = scene.approves(late.key.1, &scene.by(ADA)).unwrap();
    assert_eq!(approved.row.user_name, "lena2", "the name was taken meanwhile, and the person is told the new one");
    assert!(scene.letters().iter().any(|(to, _, text)| to == LENA && text.contains("lena2")));

    let (_, link) = scene.applies(&NewRegistration { email: "x@example.org".into(), ..lena() }, &stranger()).unwrap();
    scene.pass(7 * DAY);
    assert_eq!(scene.confirms(&link), Err(NoSuchRequest));
}

/// The response is the same, so that anonymous callers do not learn who is a member. Only the email tells the owner of
/// the address.
#[test]
fn whoever_applies_with_a_members_address_is_told_by_mail_alone() {
    let scene = Scene::with_registration();
    let mira = NewRegistration { email: "Mira@example.org".into(), ..lena() };
    let (request, link) = scene.applies(&mira, &stranger()).unwrap();
    assert_eq!(request.row.status().unwrap(), RequestStatus::New);
    assert_eq!(scene.application(&link), None);
    let letters = scene.letters();
    let (to, about, text) = &letters[0];
    assert_eq!((to.as_str(), about.as_str()), ("mira@example.org", "registration-known"));
    assert!(text.contains("\"mira\"") && !text.contains("Lena"), "{text}");
}

/// Covers an email that the mail server rejected, and one that is resent to the right address.
#[test]
fn an_application_shows_what_became_of_its_mail_and_the_address_can_be_corrected() {
    let scene = Scene::with_registration();
    let wrong = NewRegistration { email: "lena@exmple.org".into(), ..lena() };
    let (request, first) = scene.applies(&wrong, &stranger()).unwrap();
    let (id, sender) = (request.key.1, Sender { node: 1, process: 1 });
    let at = (vo().to_string(), request.row.message().unwrap().unwrap());
    let refusal = Outcome::Refused("550 no such domain".into());
    scene.memory.run(|tx| outbox::claim(tx, &at, &sender)).unwrap().unwrap();
    scene.memory.run(|tx| outbox::end(tx, &at, &sender, true, &refusal)).unwrap();
    let (realm, ada) = (scene.realm_row(), scene.by(ADA));
    let shown = scene.memory.look(|view| show(view, waiting(view, &realm, &ada)?.remove(0)));
    assert_eq!(shown.unwrap().mail.unwrap().answer, "550 no such domain");

    let second = scene.fresh_link();
    let again =
        |corrected: &str| scene.memory.run(|tx| send_again(tx, &realm, id, Some(corrected), &second, &ada)).unwrap();
    assert_eq!(again("mira@example.org").unwrap_err(), SendAgainError::EmailTaken);
    assert!(matches!(again("nowhere"), Err(SendAgainError::Invalid(_))));
    assert_eq!(again(LENA).unwrap().row.email, LENA);
    assert_eq!(scene.letters().pop().unwrap().0, LENA);
    assert_eq!(scene.confirms(&first), Err(NoSuchRequest), "the old link is dead");
    assert!(scene.confirms(&second).is_ok());
    assert_eq!(again("x@example.org").unwrap_err(), SendAgainError::TooLate);
}

#[test]
fn a_lost_link_to_the_first_password_is_sent_again() {
    let scene = Scene::with_registration();
    let (id, _) = scene.applicant(&lena());
    let (realm, ada) = (scene.realm_row(), scene.by(ADA));
    let again = || {
        let fresh = scene.fresh_link();
        scene.memory.run(|tx| send_again(tx, &realm, id, None, &fresh, &ada)).unwrap().map(|_| fresh)
    };
    assert_eq!(again().unwrap_err(), SendAgainError::NothingToSend(RequestStatus::Confirmed));
    scene.approves(id, &ada).unwrap();
    assert!(scene.password_link(&again().unwrap()).is_ok());
}

#[test]
fn the_link_to_the_first_password_goes_to_the_address_that_the_account_has_now() {
    let scene = Scene::with_registration();
    let wrong = NewRegistration { email: "lena@exmple.org".into(), ..lena() };
    let (request, _) = scene.applies(&wrong, &stranger()).unwrap();
    let (id, realm, ada) = (request.key.1, scene.realm_row(), scene.by(ADA));
    let account = scene.approves(id, &ada).unwrap().0.row.account().unwrap();
    let right = vec![Email { value: LENA.into(), primary: true, ..Email::default() }];
    let patch = UserPatch { emails: Some(right), ..UserPatch::default() };
    scene.decided(|tx| user::update(tx, &realm, account, &patch, None, Provenance::Administrator, &ada));
    let again = || {
        let fresh = scene.fresh_link();
        scene.memory.run(|tx| send_again(tx, &realm, id, None, &fresh, &ada)).unwrap().map(drop)
    };
    assert_eq!(again(), Ok(()));
    assert_eq!(scene.letters().pop().unwrap().0, LENA);
    scene.set_person_active(account, false);
    assert_eq!(again(), Err(SendAgainError::NothingToSend(RequestStatus::Approved)), "no link works for them");
}

#[test]
fn managers_decide_on_those_who_apply_to_their_group_and_on_nobody_else() {
    let scene = Scene::with_registration();
    let to = |group: Option<GroupId>, name: &str| {
        let email = format!("{name}@lab.example");
        scene.applicant(&NewRegistration { user_name: name.into(), email, group, ..lena() }).0
    };
    let (ours, others) = (to(Some(CMS), "nora"), to(None, "otto"));
    let waiting_for = |by: &Caller| -> Vec<RequestId> {
        let found = scene.memory.look(|view| waiting(view, &scene.realm_row(), by)).unwrap();
        found.into_iter().map(|request| request.key.1).collect()
    };
    assert_eq!(waiting_for(&scene.by(ADA)), [ours, others]);
    assert_eq!((waiting_for(&scene.by(MAX)), waiting_for(&scene.by(PETRA))), (vec![ours], vec![]));
    assert_eq!(waiting_for(&scene.by(MIRA)), []);
    let denied = scene.decides(others, &refused("", false), &scene.by(MAX));
    assert!(matches!(denied, Err(StoreError::Denied(Denied::Needs(_)))));
    scene.approves(ours, &scene.by(MAX)).unwrap();
    let nora = scene.seen(|seen| seen.user_by_name("nora")).unwrap().key.1;
    assert_eq!(scene.seen(|seen| seen.groups_of(nora)).len(), 1);
    let free = NewRegistration { group: Some(FREE), ..lena() };
    assert_eq!(scene.applies(&free, &stranger()).unwrap_err(), ApplyError::NoSuchGroup);
}

#[test]
fn whoever_is_refused_is_told_why_if_the_address_is_proved() {
    let scene = Scene::with_registration();
    let (id, link) = scene.applicant(&lena());
    scene.decides(id, &refused("Only for members of the institute.", true), &scene.by(ADA)).unwrap().unwrap();
    assert_eq!(status(&scene, &link), Some(RequestStatus::Refused));
    assert!(scene.letters().pop().unwrap().2.contains("Only for members of the institute."));
    assert!(scene.named("lena").is_none());
    let (request, _) = scene.applies(&lena(), &stranger()).unwrap();
    let before = scene.letters().len();
    scene.decides(request.key.1, &refused("No.", true), &scene.by(ADA)).unwrap().unwrap();
    assert_eq!(scene.letters().len(), before);
    scene.pass(KEPT);
    assert_eq!(scene.application(&link), None, "nothing is kept of them for long");
}

#[test]
fn a_realm_gives_new_members_groups_and_an_end() {
    let scene = Scene::with_registration();
    let settings = SettingsPatch {
        default_groups: Some("free, gone, cms/prod".into()),
        membership_days: Some(30),
        ..SettingsPatch::default()
    };
    scene.set(settings);
    let (id, _) = scene.applicant(&lena());
    let (approved, _) = scene.approves(id, &scene.by(ADA)).unwrap();
    let groups = scene.seen(|seen| seen.groups_of(approved.row.account().unwrap()));
    let names: Vec<_> = groups.iter().map(|group| group.full_name.as_str()).collect();
    assert_eq!(names, ["cms", "cms/prod", "free"]);
    assert_eq!(scene.named("lena").unwrap().end_time_ms, approved.row.changed_ms + 30 * 86_400_000);
}

#[test]
fn an_open_realm_asks_nobody() {
    let scene = Scene::with_registration();
    scene.set(SettingsPatch { registration: Some("open".into()), ..SettingsPatch::default() });
    let (_, link) = scene.applies(&lena(), &stranger()).unwrap();
    assert_eq!(scene.confirms(&link).unwrap().row.status().unwrap(), RequestStatus::Approved);
    assert!(scene.password_link(&link).is_ok(), "the same link leads to the password");
    assert!(scene.named("lena").unwrap().emails[0].verified);
    let (id, _) = scene.applicant(&NewRegistration { email: "n@lab.example".into(), group: Some(CMS), ..lena() });
    scene.approves(id, &scene.by(MAX)).unwrap();
}

#[test]
fn what_is_missing_or_wrong_is_named() {
    let scene = Scene::with_registration();
    // Sign Ada in first: after this change she would have to enter her affiliation before signing in.
    let ada = scene.by(ADA);
    let fields = Some("affiliation=mandatory phone=optional".into());
    scene.set(SettingsPatch { profile_fields: fields, ..SettingsPatch::default() });
    let with = |field: &str, value: &str| {
        let values = [(field.to_owned(), value.to_owned())].into();
        NewRegistration { values, ..lena() }
    };
    for (new, field) in [
        (lena(), Some("affiliation")),
        (with("affiliation", " "), Some("affiliation")),
        (NewRegistration { email: "lena".into(), ..with("affiliation", "Lab") }, Some("emails.value")),
        (NewRegistration { user_name: "le na".into(), ..with("affiliation", "Lab") }, Some("userName")),
        (NewRegistration { family_name: "\u{a0}".into(), ..with("affiliation", "Lab") }, Some("name.familyName")),
        (NewRegistration { notes: "\n".into(), ..with("affiliation", "Lab") }, Some("notes")),
    ] {
        assert_eq!(scene.applies(&new, &stranger()).unwrap_err().field(), field);
    }
    let (id, _) = scene.applicant(&with("affiliation", " Lab "));
    scene.approves(id, &ada).unwrap();
    assert_eq!(scene.named("lena").unwrap().affiliation, "Lab");
    scene.set(SettingsPatch { registration: Some("off".into()), ..SettingsPatch::default() });
    assert_eq!(scene.applies(&lena(), &stranger()).unwrap_err(), ApplyError::Closed);
}

#[test]
fn strangers_do_not_have_floods_of_mail_sent() {
    let scene = Scene::with_registration();
    let sent = (0..20).filter(|_| scene.applies(&lena(), &stranger()).is_ok()).count();
    assert!((1..10).contains(&sent), "{sent}");
    assert!(scene.applies(&lena(), &scene.by(ADA)).is_ok(), "whoever decides is no stranger");
}

#[test]
fn an_email_about_a_member_goes_to_the_stored_address() {
    let scene = Scene::with_registration();
    scene.person(woad_identity::UserId([0x55; 16]), "strasse", "", None);
    scene.applies(&NewRegistration { email: "straße@example.org".into(), ..lena() }, &stranger()).unwrap();
    assert_eq!(scene.letters()[0].0, "strasse@example.org");
}
