//! Tests of the user pages, as administrators and group managers see them.

use std::time::Duration;

use woad_identity::group::{self, NewGroup, Span};
use woad_identity::outbox::{self, Kind, State};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::role::{self, Holder, Role};
use woad_identity::user::{self, Provenance, Status, User, UserPatch};
use woad_identity::{Caller, GroupId, UserId};

use crate::testing::{ADA, Answer, BEN, Browser, MIRA, Page, World, vo};

const ATLAS: GroupId = GroupId([0xa7; 16]);
/// A day in 2028.
const END: u64 = 1_850_000_000_000;

fn world_with_atlas() -> World {
    let world = World::new();
    let new = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    world
}

fn join(world: &World, person: UserId, span: Option<Span>) {
    let by = Provenance::Administrator;
    world.decided(|tx| group::add_member(tx, &vo(), person, ATLAS, span, by, &Caller::system()));
}

/// Returns the expiry of a user's membership in atlas, or `None` if they are not a member.
fn ends(world: &World, person: UserId) -> Option<u64> {
    world.seen(|seen| Ok(seen.membership(person, ATLAS)?.map(|one| one.row.ends_ms)))
}

fn person(world: &World, id: UserId) -> User {
    world.seen(|seen| seen.user(id)).unwrap().row
}

fn is_active(world: &World, id: UserId) -> bool {
    person(world, id).status().unwrap() == Status::Active
}

/// Follows the redirect after an action.
async fn next(browser: &Browser<'_>, answer: &Answer) -> Answer {
    assert_eq!(answer.status, 303, "{}", answer.text);
    browser.get(answer.location()).await
}

fn page(id: UserId) -> String {
    format!("/people/{id}")
}

/// Creates users named `kai00`, `kai01`…
fn crowd(world: &World, numbers: std::ops::Range<u8>) {
    for number in numbers {
        world.person(UserId([number; 16]), &format!("kai{number:02}"), &format!("Kai {number:02}"), None);
    }
}

/// The fields that a form submits.
type Fields<'a> = &'a [(&'a str, &'a str)];

/// Removing a user from a group deletes neither the user nor the group.
#[tokio::test]
async fn whoever_leaves_a_group_stays_and_so_does_the_group_and_undo_brings_the_old_end_back() {
    let world = world_with_atlas();
    join(&world, MIRA, Some(Span { starts_ms: 0, ends_ms: END }));
    let ada = world.browser("ada");
    let shown = ada.get(&page(MIRA)).await;
    assert!(shown.says("Remove from atlas") && !shown.says("Delete atlas"), "{}", shown.text);
    let left = ada.answer_to(&page(MIRA), &shown, "/people", &[]).await;
    let told = next(&ada, &left).await;
    assert!(told.says("Mira has left the group.") && told.says("In no group."), "{}", told.text);
    assert_eq!(ends(&world, MIRA), None);
    assert!(is_active(&world, MIRA) && world.seen(|seen| seen.group(ATLAS)).is_some());
    let back = ada.answer_to(left.location(), &told, "/people", &[]).await;
    assert!(next(&ada, &back).await.says("All is as it was before."));
    assert_eq!(ends(&world, MIRA), Some(END));
}

#[tokio::test]
async fn the_page_of_somebody_in_very_many_groups_has_one_button_that_asks_which_one_they_leave() {
    let world = world_with_atlas();
    join(&world, MIRA, None);
    let (by, system) = (Provenance::Administrator, Caller::system());
    for number in 100..150 {
        let new = NewGroup { id: GroupId([number; 16]), name: format!("shift-{number}"), ..NewGroup::default() };
        world.decided(|tx| group::create(tx, &vo(), &new, &system));
        world.decided(|tx| group::add_member(tx, &vo(), MIRA, new.id, None, by, &system));
    }
    let ada = world.browser("ada");
    let shown = ada.get(&page(MIRA)).await;
    assert!(shown.says("shift-149") && !shown.says("Remove from atlas"), "{}", shown.text);
    let asked = ada.answer_to(&page(MIRA), &shown, "/people", &[("act", "leave")]).await;
    assert!(asked.says("Take Mira out of a group?") && ends(&world, MIRA).is_some(), "{}", asked.text);
    let left = ada.answer_to("/people", &asked, "/people", &[("group", "atlas")]).await;
    assert!(next(&ada, &left).await.says("Mira has left the group."));
    assert_eq!(ends(&world, MIRA), None);
}

#[tokio::test]
async fn a_search_counts_up_to_a_thousand_and_the_question_about_all_names_their_number() {
    let world = World::new();
    for number in 0..1_003_u128 {
        world.person(UserId(number.to_be_bytes()), &format!("kai{number}"), "Kai", None);
    }
    let (ada, address) = (world.browser("ada"), "/people?search=k&choose=true");
    let list = ada.get(address).await;
    assert!(list.says("All that the list finds: More than 1,000 people"), "{}", list.text);
    let asked = ada.answer_to(address, &list, "/people", &[("act", "suspend"), ("all", "true")]).await;
    assert!(asked.says("Suspend 1,003 people?"), "{}", asked.text);
}

/// "All" means the users that the confirmation page counted, and no others.
#[tokio::test]
async fn all_are_those_that_the_list_finds_and_another_one_is_asked_about() {
    let world = World::new();
    crowd(&world, 1..13);
    let ada = world.browser("ada");
    let address = "/people?search=KAI&rows=10&choose=true";
    let list = ada.get(address).await;
    assert!(list.says("12 people, with “KAI”") && list.says("All that the list finds: 12 people"), "{}", list.text);
    let nobody = ada.answer_to(address, &list, "/people", &[("act", "suspend")]).await;
    assert!(next(&ada, &nobody).await.says("Nobody was chosen, and nothing was done."));
    let asked = ada.answer_to(address, &list, "/people", &[("act", "suspend"), ("all", "true")]).await;
    assert!(asked.says("Suspend 12 people?") && asked.says("with “KAI”"), "{}", asked.text);
    assert!(is_active(&world, UserId([1; 16])), "nothing happens before the answer");
    crowd(&world, 13..14);
    let again = ada.answer_to("/people", &asked, "/people", &[]).await;
    assert!(again.says("Suspend 13 people?") && again.says("The list has changed"), "{}", again.text);
    assert!(is_active(&world, UserId([1; 16])));
    let done = ada.answer_to("/people", &again, "/people", &[]).await;
    assert!(next(&ada, &done).await.says("13 people are suspended."));
    assert!((1..14).all(|number| !is_active(&world, UserId([number; 16]))));
    assert!([ADA, MIRA, BEN].into_iter().all(|id| is_active(&world, id)));
}

#[tokio::test]
async fn what_there_was_no_time_for_is_told_and_can_go_on() {
    let world = World::new();
    crowd(&world, 100..170);
    let ada = world.browser("ada");
    let form = [("act", "suspend"), ("all", "true")];
    let asked = ada.fill("/people?search=kai&choose=true", &form).await;
    let rest = ada.answer_to("/people", &asked, "/people", &[]).await;
    assert!(rest.says("64 people are suspended.") && rest.says("Suspend 6 people?"), "{}", rest.text);
    let done = ada.answer_to("/people", &rest, "/people", &[]).await;
    assert!(next(&ada, &done).await.says("6 people are suspended."));
    assert!((100..170).all(|number| !is_active(&world, UserId([number; 16]))));
}

#[tokio::test]
async fn a_form_changes_only_what_was_changed_in_it() {
    let world = World::new();
    let (one, other, form) = (world.browser("ada"), world.browser("ada"), format!("{}/profile", page(MIRA)));
    let [first, second, third] = [one.get(&form).await, other.get(&form).await, other.get(&form).await];
    let all = |given: &'static str, email: &'static str| {
        [("given", given), ("shown", "Mira"), ("email", email), ("user-name", "mira")]
    };
    let named = one.answer(&form, &first, &all("Mirabel", "mira@example.org")).await;
    assert!(next(&one, &named).await.says("The details are saved."));
    let moved = other.answer(&form, &second, &all("", "mira@lab.example")).await;
    assert_eq!(moved.status, 303, "{}", moved.text);
    let row = person(&world, MIRA);
    assert_eq!((row.name.unwrap().given.as_str(), row.emails[0].value.as_str()), ("Mirabel", "mira@lab.example"));
    let clash = other.answer(&form, &third, &all("Miriam", "mira@example.org")).await;
    assert!(clash.status == 400 && clash.says("Somebody else wrote “Mirabel” here meanwhile."), "{}", clash.text);
    assert_eq!(clash.field("given"), "Miriam");
    let kept = other.answer(&form, &clash, &all("Miriam", "mira@lab.example")).await;
    assert_eq!(kept.status, 303, "{}", kept.text);
    assert_eq!(person(&world, MIRA).name.unwrap().given, "Miriam");
}

/// The outcome reports the result for each user.
#[tokio::test]
async fn each_for_whom_it_was_not_done_is_named_and_pressing_twice_repeats_nothing() {
    let world = World::new();
    let (role, whose) = (Role::PeopleAdministrator, Holder::Person(BEN));
    world.decided(|tx| role::grant(tx, &vo(), role, whose, None, &Caller::system()));
    let ben = world.browser("ben");
    let (mira, ada) = (format!("person-{MIRA}"), format!("person-{ADA}"));
    let chosen = [("act", "suspend"), (mira.as_str(), "true"), (ada.as_str(), "true")];
    let asked = ben.fill("/people?choose=true", &chosen).await;
    assert!(asked.says("Suspend 2 people?") && asked.says("Mira"), "{}", asked.text);
    let done = ben.answer_to("/people", &asked, "/people", &[]).await;
    let told = next(&ben, &done).await;
    assert!(told.says("Mira is suspended.") && told.says("Ada: you may not do this for them."), "{}", told.text);
    assert!(!is_active(&world, MIRA) && is_active(&world, ADA));
    let revision = world.revision();
    let twice = ben.answer_to("/people", &asked, "/people", &[]).await;
    assert!(twice.says("Suspend Ada?") && twice.says("The list has changed"), "{}", twice.text);
    assert_eq!(world.revision(), revision);
}

#[tokio::test]
async fn a_persons_page_shows_what_is_theirs() {
    let world = world_with_atlas();
    join(&world, ADA, None);
    let ada = world.browser("ada");
    let (mira, own) = (ada.get(&page(MIRA)).await, ada.get(&page(ADA)).await);
    assert!(
        mira.says("mira@example.org") && mira.says("In no group.") && !mira.says("Administrator</bdi>"),
        "{}",
        mira.text
    );
    assert!(
        own.says("ada@example.org") && own.says("Remove from atlas") && own.says("Administrator</bdi>"),
        "{}",
        own.text
    );
}

/// An action's outcome can be read and undone until the user leaves the page.
#[tokio::test]
async fn what_became_of_a_step_stays_and_can_be_undone_after_a_while() {
    let world = World::new();
    world.session_of("mira");
    let ada = world.browser("ada");
    let shown = ada.get(&page(MIRA)).await;
    let asked = ada.answer_to(&page(MIRA), &shown, "/people", &[("act", "suspend")]).await;
    assert!(asked.says("Suspend Mira?") && asked.says("1 session ends."), "{}", asked.text);
    let done = ada.answer_to("/people", &asked, "/people", &[]).await;
    assert!(!is_active(&world, MIRA));
    world.pass(Duration::from_secs(300));
    let told = next(&ada, &done).await;
    assert!(told.says("Mira is suspended.") && told.says("Undo") && told.says("Suspended since"), "{}", told.text);
    let back = ada.answer_to(done.location(), &told, "/people", &[]).await;
    assert!(next(&ada, &back).await.says("Mira can sign in again."));
    assert!(is_active(&world, MIRA));
}

#[tokio::test]
async fn the_list_is_a_file_too_whose_texts_are_no_formulas() {
    let world = World::new();
    let patch =
        UserPatch { affiliation: Some("=1+1".into()), display_name: Some("'t Hooft".into()), ..UserPatch::default() };
    world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, MIRA, &patch, None, Provenance::Administrator, &Caller::system())
    });
    world.decided(|tx| user::set_end_time(tx, &vo(), MIRA, Some(END), &Caller::system()));
    world.set_person_active(MIRA, false);
    let file = world.browser("ada").get("/people?only=suspended&as=csv").await;
    assert_eq!(file.header("content-disposition"), "attachment; filename=\"people.csv\"");
    let heads = "\u{feff}user_name,given_name,family_name,display_name,email,affiliation,end_time,active";
    let mira = "mira,,,''t Hooft,mira@example.org,'=1+1,2028-08-16T00:53:20Z,false";
    assert_eq!(file.text, format!("{heads}\r\n{mira}\r\n"));
}

#[tokio::test]
async fn whoever_looks_after_a_group_sees_names_and_adds_people_to_it() {
    let world = world_with_atlas();
    world.decided(|tx| group::add_manager(tx, &vo(), ATLAS, BEN, &Caller::system()));
    let ben = world.browser("ben");
    let list = ben.get("/people?only=suspended").await;
    assert!(list.says("3 people") && list.says("Mira") && !list.says("mira@example.org"), "{}", list.text);
    assert_eq!(ben.get("/people?as=csv").await.status, 403);
    let shown = ben.get(&page(MIRA)).await;
    assert!(shown.says("Mira") && !shown.says("mira@example.org") && !shown.says("Suspend"), "{}", shown.text);
    let asked = ben.answer_to(&page(MIRA), &shown, "/people", &[]).await;
    assert!(asked.says("Which group does Mira join?") && asked.says("atlas"), "{}", asked.text);
    let done = ben.answer_to("/people", &asked, "/people", &[("group", "atlas")]).await;
    assert!(next(&ben, &done).await.says("Mira is in the group."));
    assert_eq!(ends(&world, MIRA), Some(0));
    assert_eq!(world.browser("mira").get("/people").await.status, 403);
}

#[tokio::test]
async fn a_new_person_gets_a_link_and_the_form_makes_one_account() {
    let world = World::new();
    let ada = world.browser("ada");
    let form = ada.get("/people/new").await;
    let fields = [("given", "Eva"), ("family", "Lund"), ("email", "mira@lab.example"), ("link", "show")];
    let wrong = ada.answer("/people/new", &form, &[("given", "Eva"), ("email", "nowhere")]).await;
    assert!(wrong.status == 400 && wrong.says("This is not an e-mail address."), "{}", wrong.text);
    let made = ada.answer("/people/new", &form, &fields).await;
    assert!(made.status == 200 && made.says("https://iam.example.org/link/"), "{}", made.text);
    // The username derived from the email address is taken.
    let eva = world.seen(|seen| seen.user_by_name("mira2")).unwrap();
    assert_eq!(eva.row.display_name, "Eva Lund");
    let twice = ada.answer("/people/new", &form, &fields).await;
    assert_eq!(twice.status, 303, "{}", twice.text);
    assert!(world.seen(|seen| seen.user_by_name("mira3")).is_none());
}

#[tokio::test]
async fn whatever_belongs_to_somebody_is_added_and_removed_on_their_page() {
    let world = World::new();
    let ada = world.browser("ada");
    let shown = ada.get(&page(MIRA)).await;
    let steps: [(&str, Fields<'_>, &str); 5] = [
        ("add-certificate", &[("subject", "/C=IT/O=Lab/CN=Mira"), ("issuer", "/C=IT/O=Lab/CN=CA")], "Unlink Mira"),
        ("add-login", &[("kind", "1"), ("issuer", "https://idp.example"), ("subject", "m1")], "Unlink m1"),
        ("give-role", &[("role", "auditor")], "Withdraw: Auditor"),
        ("set-attribute", &[("name", "orcid"), ("value", "0000-0001")], "Remove orcid"),
        ("set-label", &[("name", "example.org/site"), ("value", "CNAF")], "Remove example.org/site"),
    ];
    for (act, fields, shows) in steps {
        let asked = ada.answer_to(&page(MIRA), &shown, &page(MIRA), &[("act", act)]).await;
        assert_eq!(asked.status, 200, "{act}: {}", asked.text);
        let done = ada.answer_to(&page(MIRA), &asked, &page(MIRA), fields).await;
        assert!(next(&ada, &done).await.says(shows), "{act}");
    }
    let asked = ada.answer_to(&page(MIRA), &shown, &page(MIRA), &[("act", "delete")]).await;
    assert!(
        asked.says("Delete the account of Mira?") && asked.says("2 certificates, keys and logins go."),
        "{}",
        asked.text
    );
    let done = ada.answer_to(&page(MIRA), &asked, &page(MIRA), &[]).await;
    assert!(next(&ada, &done).await.says("The account of Mira is deleted."));
    assert_eq!(ada.get(&page(MIRA)).await.status, 404);
}

#[tokio::test]
async fn where_mails_are_sent_people_get_their_links_by_mail() {
    let world = World::new();
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let ada = world.browser("ada");
    let fields = [("given", "Eva"), ("family", "Lund"), ("email", "eva@lab.example"), ("link", "mail")];
    let made = ada.fill("/people/new", &fields).await;
    assert!(next(&ada, &made).await.says("The link for a password was sent to eva@lab.example."));
    let shown = ada.get(&page(MIRA)).await;
    let mailed = ada.answer_to(&page(MIRA), &shown, &page(MIRA), &[("act", "mail-link")]).await;
    assert!(next(&ada, &mailed).await.says("A link for a new password was sent to mira@example.org."));
    let waiting = world.memory.look(|view| outbox::list(view, Kind::Mail, &[State::Waiting], 9, &Caller::system()));
    let mut about: Vec<(String, String)> =
        waiting.unwrap().into_iter().map(|mail| (mail.row.to, mail.row.about)).collect();
    about.sort();
    let expected = [("eva@lab.example", "account-created"), ("mira@example.org", "forgotten-password")];
    assert_eq!(about, expected.map(|(to, about)| (to.to_owned(), about.to_owned())));
}
