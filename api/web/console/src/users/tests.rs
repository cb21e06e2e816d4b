//! Tests of the user pages, as administrators and group managers see them.

use std::time::Duration;

use woad_authorization::role::{self, RoleSettings};
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::events::outbox::{self, MessageKind, MessageState};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::{self, Provenance, User, UserPatch, UserStatus};
use woad_identity::{Caller, ClientId, GroupId, UserId};

use super::testing::{ATLAS, fixture_with_atlas, follow_redirect, membership_expiry, press, user_url};
use crate::testing::{ADA, BEN, ConsoleFixture, MIRA, PageExt, vo};

/// A day in 2028.
const END_MS: u64 = 1_850_000_000_000;

fn join_atlas(fixture: &ConsoleFixture, user: UserId, period: Option<MembershipPeriod>) {
    let provenance = Provenance::Administrator;
    fixture.run_operation(|tx| group::add_member(tx, &vo(), user, ATLAS, period, provenance, &Caller::system()));
}

fn load_user(fixture: &ConsoleFixture, id: UserId) -> User {
    fixture.read_as_system(|reader| reader.user(id)).unwrap().row
}

fn is_active(fixture: &ConsoleFixture, id: UserId) -> bool {
    load_user(fixture, id).status().unwrap() == UserStatus::Active
}

/// Creates users named `kai00`, `kai01`…
fn create_users(fixture: &ConsoleFixture, numbers: std::ops::Range<u8>) {
    for number in numbers {
        fixture.insert_user(UserId([number; 16]), &format!("kai{number:02}"), &format!("Kai {number:02}"), None);
    }
}

/// The fields that a form submits.
type FormFields<'a> = &'a [(&'a str, &'a str)];

/// Removing a user from a group deletes neither the user nor the group.
#[tokio::test]
async fn removing_member_keeps_user_and_group_and_undo_restores_expiry() {
    let fixture = fixture_with_atlas();
    join_atlas(&fixture, MIRA, Some(MembershipPeriod { starts_ms: 0, expires_ms: END_MS }));
    let ada = fixture.browser("ada");
    let user_page = ada.get(&user_url(MIRA)).await;
    assert!(
        user_page.contains_text("Remove from atlas") && !user_page.contains_text("Delete atlas"),
        "{}",
        user_page.text
    );
    let leave_response = press(&ada, &user_page, "Remove from atlas").await;
    let result_page = follow_redirect(&ada, &leave_response).await;
    assert!(
        result_page.contains_text("Mira has left the group.")
            && result_page.contains_text("Not a member of any group."),
        "{}",
        result_page.text
    );
    assert_eq!(membership_expiry(&fixture, MIRA), None);
    assert!(is_active(&fixture, MIRA) && fixture.read_as_system(|reader| reader.group(ATLAS)).is_some());
    let undo_response = ada.submit_form_to(leave_response.location(), &result_page, "/people", &[]).await;
    assert!(follow_redirect(&ada, &undo_response).await.contains_text("The change was undone."));
    assert_eq!(membership_expiry(&fixture, MIRA), Some(END_MS));
}

#[tokio::test]
async fn user_in_many_groups_gets_one_remove_button_that_asks_for_the_group() {
    let fixture = fixture_with_atlas();
    join_atlas(&fixture, MIRA, None);
    let provenance = Provenance::Administrator;
    let system = Caller::system();
    for number in 100..150 {
        let new = NewGroup { id: GroupId([number; 16]), name: format!("shift-{number}"), ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &system));
        fixture.run_operation(|tx| group::add_member(tx, &vo(), MIRA, new.id, None, provenance, &system));
    }
    let ada = fixture.browser("ada");
    let user_page = ada.get(&user_url(MIRA)).await;
    assert!(
        user_page.contains_text("shift-149") && !user_page.contains_text("Remove from atlas"),
        "{}",
        user_page.text
    );
    let prompt = press(&ada, &user_page, "Remove from group").await;
    assert!(
        prompt.contains_text("Remove Mira from a group?") && membership_expiry(&fixture, MIRA).is_some(),
        "{}",
        prompt.text
    );
    let leave_response = ada.submit_form_to("/people", &prompt, "/people", &[("group", "atlas")]).await;
    assert!(follow_redirect(&ada, &leave_response).await.contains_text("Mira has left the group."));
    assert_eq!(membership_expiry(&fixture, MIRA), None);
}

#[tokio::test]
async fn search_counts_up_to_a_thousand_and_confirmation_has_exact_number() {
    let fixture = ConsoleFixture::new();
    for number in 0..1_003_u128 {
        fixture.insert_user(UserId(number.to_be_bytes()), &format!("kai{number}"), "Kai", None);
    }
    let ada = fixture.browser("ada");
    let url = "/people?search=k&choose=true";
    let list = ada.get(url).await;
    assert!(list.contains_text("Apply to all matches: More than 1,000 users"), "{}", list.text);
    let prompt = ada.submit_form_to(url, &list, "/people", &[("act", "suspend"), ("all", "true")]).await;
    assert!(prompt.contains_text("Suspend 1,003 users?"), "{}", prompt.text);
}

/// "All" means the users that the confirmation page counted, and no others.
#[tokio::test]
async fn bulk_action_on_all_matches_is_confirmed_again_when_they_change() {
    let fixture = ConsoleFixture::new();
    create_users(&fixture, 1..13);
    let ada = fixture.browser("ada");
    let url = "/people?search=KAI&rows=10&choose=true";
    let list = ada.get(url).await;
    assert!(
        list.contains_text("12 users, with “KAI”") && list.contains_text("Apply to all matches: 12 users"),
        "{}",
        list.text
    );
    let unknown = ada.submit_form_to(url, &list, "/people", &[("act", "suspend")]).await;
    assert!(follow_redirect(&ada, &unknown).await.contains_text("No users were selected."));
    let prompt = ada.submit_form_to(url, &list, "/people", &[("act", "suspend"), ("all", "true")]).await;
    assert!(prompt.contains_text("Suspend 12 users?") && prompt.contains_text("with “KAI”"), "{}", prompt.text);
    assert!(is_active(&fixture, UserId([1; 16])), "no user is suspended before confirmation");
    create_users(&fixture, 13..14);
    let again = ada.submit_form_to("/people", &prompt, "/people", &[]).await;
    assert!(again.contains_text("Suspend 13 users?") && again.contains_text("The list has changed"), "{}", again.text);
    assert!(is_active(&fixture, UserId([1; 16])));
    let result = ada.submit_form_to("/people", &again, "/people", &[]).await;
    assert!(follow_redirect(&ada, &result).await.contains_text("13 users are suspended."));
    assert!((1..14).all(|number| !is_active(&fixture, UserId([number; 16]))));
    assert!([ADA, MIRA, BEN].into_iter().all(|id| is_active(&fixture, id)));
}

#[tokio::test]
async fn timed_out_bulk_action_is_reported_and_can_continue() {
    let fixture = ConsoleFixture::new();
    create_users(&fixture, 100..170);
    let ada = fixture.browser("ada");
    let form = [("act", "suspend"), ("all", "true")];
    let prompt = ada.open_and_submit("/people?search=kai&choose=true", &form).await;
    let rest = ada.submit_form_to("/people", &prompt, "/people", &[]).await;
    assert!(rest.contains_text("64 users are suspended.") && rest.contains_text("Suspend 6 users?"), "{}", rest.text);
    let result = ada.submit_form_to("/people", &rest, "/people", &[]).await;
    assert!(follow_redirect(&ada, &result).await.contains_text("6 users are suspended."));
    assert!((100..170).all(|number| !is_active(&fixture, UserId([number; 16]))));
}

#[tokio::test]
async fn profile_form_updates_only_changed_fields() {
    let fixture = ConsoleFixture::new();
    let first_tab = fixture.browser("ada");
    let second_tab = fixture.browser("ada");
    let form = format!("{}/profile", user_url(MIRA));
    let [first, second, third] = [first_tab.get(&form).await, second_tab.get(&form).await, second_tab.get(&form).await];
    let form_fields = |given_name: &'static str, email: &'static str| {
        [("given", given_name), ("shown", "Mira"), ("email", email), ("user-name", "mira")]
    };
    let named = first_tab.submit_form(&form, &first, &form_fields("Mirabel", "mira@example.org")).await;
    assert!(follow_redirect(&first_tab, &named).await.contains_text("The profile was saved."));
    let moved = second_tab.submit_form(&form, &second, &form_fields("", "mira@lab.example")).await;
    assert_eq!(moved.status, 303, "{}", moved.text);
    let row = load_user(&fixture, MIRA);
    assert_eq!((row.name.unwrap().given.as_str(), row.emails[0].value.as_str()), ("Mirabel", "mira@lab.example"));
    let clash = second_tab.submit_form(&form, &third, &form_fields("Miriam", "mira@example.org")).await;
    assert!(
        clash.status == 400 && clash.contains_text("Somebody else wrote “Mirabel” here meanwhile."),
        "{}",
        clash.text
    );
    assert_eq!(clash.field_value("given"), "Miriam");
    let kept = second_tab.submit_form(&form, &clash, &form_fields("Miriam", "mira@lab.example")).await;
    assert_eq!(kept.status, 303, "{}", kept.text);
    assert_eq!(load_user(&fixture, MIRA).name.unwrap().given, "Miriam");
}

/// The outcome reports the result for each user.
#[tokio::test]
async fn skipped_users_are_named_and_resubmitting_repeats_nothing() {
    let fixture = ConsoleFixture::new();
    let role = Role::UserAdministrator;
    let holder = RoleHolder::User(BEN);
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, holder, None, &Caller::system()));
    let ben = fixture.browser("ben");
    let mira = format!("person-{MIRA}");
    let ada = format!("person-{ADA}");
    let chosen = [("act", "suspend"), (mira.as_str(), "true"), (ada.as_str(), "true")];
    let prompt = ben.open_and_submit("/people?choose=true", &chosen).await;
    assert!(prompt.contains_text("Suspend 2 users?") && prompt.contains_text("Mira"), "{}", prompt.text);
    let result = ben.submit_form_to("/people", &prompt, "/people", &[]).await;
    let result_page = follow_redirect(&ben, &result).await;
    assert!(
        result_page.contains_text("Mira is suspended.")
            && result_page.contains_text("Ada: you may not do this for them."),
        "{}",
        result_page.text
    );
    assert!(!is_active(&fixture, MIRA) && is_active(&fixture, ADA));
    let revision = fixture.revision();
    let resubmitted = ben.submit_form_to("/people", &prompt, "/people", &[]).await;
    assert!(
        resubmitted.contains_text("Suspend Ada?") && resubmitted.contains_text("The list has changed"),
        "{}",
        resubmitted.text
    );
    assert_eq!(fixture.revision(), revision);
}

#[tokio::test]
async fn user_page_shows_only_that_users_data() {
    let fixture = fixture_with_atlas();
    join_atlas(&fixture, ADA, None);
    let ada = fixture.browser("ada");
    let mira = ada.get(&user_url(MIRA)).await;
    let own_page = ada.get(&user_url(ADA)).await;
    assert!(
        mira.contains_text("mira@example.org")
            && mira.contains_text("Not a member of any group.")
            && !mira.contains_text("Administrator</bdi>"),
        "{}",
        mira.text
    );
    assert!(
        own_page.contains_text("ada@example.org")
            && own_page.contains_text("Remove from atlas")
            && own_page.contains_text("Administrator</bdi>"),
        "{}",
        own_page.text
    );
}

/// An action's outcome can be read and undone until the user leaves the page.
#[tokio::test]
async fn outcome_persists_and_can_be_undone_later() {
    let fixture = ConsoleFixture::new();
    fixture.sign_in_user("mira");
    let ada = fixture.browser("ada");
    let user_page = ada.get(&user_url(MIRA)).await;
    let prompt = press(&ada, &user_page, "Suspend…").await;
    assert!(prompt.contains_text("Suspend Mira?") && prompt.contains_text("1 session ends."), "{}", prompt.text);
    let result = ada.submit_form_to("/people", &prompt, "/people", &[]).await;
    assert!(!is_active(&fixture, MIRA));
    fixture.advance_time(Duration::from_secs(300));
    let result_page = follow_redirect(&ada, &result).await;
    assert!(
        result_page.contains_text("Mira is suspended.")
            && result_page.contains_text("Undo")
            && result_page.contains_text("Suspended since"),
        "{}",
        result_page.text
    );
    let undo_response = ada.submit_form_to(result.location(), &result_page, "/people", &[]).await;
    assert!(follow_redirect(&ada, &undo_response).await.contains_text("Mira can sign in again."));
    assert!(is_active(&fixture, MIRA));
}

#[tokio::test]
async fn csv_export_escapes_spreadsheet_formulas() {
    let fixture = ConsoleFixture::new();
    let patch =
        UserPatch { affiliation: Some("=1+1".into()), display_name: Some("'t Hooft".into()), ..UserPatch::default() };
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, MIRA, &patch, None, Provenance::Administrator, &Caller::system())
    });
    fixture.run_operation(|tx| user::set_end_time(tx, &vo(), MIRA, Some(END_MS), &Caller::system()));
    fixture.set_user_active(MIRA, false);
    let file = fixture.browser("ada").get("/people?only=suspended&as=csv").await;
    assert_eq!(file.header("content-disposition"), "attachment; filename=\"people.csv\"");
    let headers = "\u{feff}user_name,given_name,family_name,display_name,email,affiliation,end_time,active";
    let mira = "mira,,,''t Hooft,mira@example.org,'=1+1,2028-08-16T00:53:20Z,false";
    assert_eq!(file.text, format!("{headers}\r\n{mira}\r\n"));
}

#[tokio::test]
async fn group_manager_sees_names_and_adds_users_to_group() {
    let fixture = fixture_with_atlas();
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), ATLAS, BEN, &Caller::system()));
    let ben = fixture.browser("ben");
    let list = ben.get("/people?only=suspended").await;
    assert!(
        list.contains_text("3 users") && list.contains_text("Mira") && !list.contains_text("mira@example.org"),
        "{}",
        list.text
    );
    assert_eq!(ben.get("/people?as=csv").await.status, 403);
    let user_page = ben.get(&user_url(MIRA)).await;
    assert!(
        user_page.contains_text("Mira")
            && !user_page.contains_text("mira@example.org")
            && !user_page.contains_text("Suspend"),
        "{}",
        user_page.text
    );
    let prompt = press(&ben, &user_page, "Add to group").await;
    let prompt = ben.submit_form_to("/people", &prompt, "/people", &[("group", "atl"), ("kept", "find:group:")]).await;
    assert!(!prompt.contains_text("The list has changed"));
    assert!(prompt.contains_text("Add Mira to a group") && prompt.contains_text("atlas"), "{}", prompt.text);
    let result = ben.submit_form_to("/people", &prompt, "/people", &[("group", "atlas")]).await;
    assert!(follow_redirect(&ben, &result).await.contains_text("Mira is in the group."));
    assert_eq!(membership_expiry(&fixture, MIRA), Some(0));
    assert_eq!(fixture.browser("mira").get("/people").await.status, 403);
}

#[tokio::test]
async fn new_user_gets_password_link_and_form_creates_one_account() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let form = ada.get("/people/new").await;
    let fields = [("given", "Eva"), ("family", "Lund"), ("email", "mira@lab.example"), ("link", "show")];
    let wrong = ada.submit_form("/people/new", &form, &[("given", "Eva"), ("email", "nowhere")]).await;
    assert!(wrong.status == 400 && wrong.contains_text("This is not an email address."), "{}", wrong.text);
    let created = ada.submit_form("/people/new", &form, &fields).await;
    assert!(created.status == 200 && created.contains_text("https://iam.example.org/link/"), "{}", created.text);
    // The username derived from the email address is taken.
    let eva = fixture.read_as_system(|reader| reader.user_by_name("mira2")).unwrap();
    assert_eq!(eva.row.display_name, "Eva Lund");
    let resubmitted = ada.submit_form("/people/new", &form, &fields).await;
    assert_eq!(resubmitted.status, 303, "{}", resubmitted.text);
    assert!(fixture.read_as_system(|reader| reader.user_by_name("mira3")).is_none());
}

#[tokio::test]
async fn user_details_are_added_and_removed_on_user_page() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let user_page = ada.get(&user_url(MIRA)).await;
    let steps: [(&str, FormFields<'_>, &str); 5] = [
        ("add-certificate", &[("subject", "/C=IT/O=Lab/CN=Mira"), ("issuer", "/C=IT/O=Lab/CN=CA")], "Unlink Mira"),
        ("add-login", &[("kind", "1"), ("issuer", "https://idp.example"), ("subject", "m1")], "Unlink m1"),
        ("give-role", &[("role", "auditor")], "Revoke: Auditor"),
        ("set-attribute", &[("name", "orcid"), ("value", "0000-0001")], "Remove orcid"),
        ("set-label", &[("name", "example.org/site"), ("value", "CNAF")], "Remove example.org/site"),
    ];
    for (action, fields, shows) in steps {
        let prompt = ada.submit_form_to(&user_url(MIRA), &user_page, &user_url(MIRA), &[("act", action)]).await;
        assert_eq!(prompt.status, 200, "{action}: {}", prompt.text);
        let result = ada.submit_form_to(&user_url(MIRA), &prompt, &user_url(MIRA), fields).await;
        assert!(follow_redirect(&ada, &result).await.contains_text(shows), "{action}");
    }
    let prompt = ada.submit_form_to(&user_url(MIRA), &user_page, &user_url(MIRA), &[("act", "delete")]).await;
    assert!(
        prompt.contains_text("Delete the account of Mira?")
            && prompt.contains_text("2 certificates, keys and linked accounts are removed."),
        "{}",
        prompt.text
    );
    let result = ada.submit_form_to(&user_url(MIRA), &prompt, &user_url(MIRA), &[]).await;
    assert!(follow_redirect(&ada, &result).await.contains_text("The account of Mira is deleted."));
    assert_eq!(ada.get(&user_url(MIRA)).await.status, 404);
}

#[tokio::test]
async fn password_links_are_emailed_if_realm_sends_email() {
    let fixture = ConsoleFixture::new();
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let ada = fixture.browser("ada");
    let fields = [("given", "Eva"), ("family", "Lund"), ("email", "eva@lab.example"), ("link", "mail")];
    let created = ada.open_and_submit("/people/new", &fields).await;
    assert!(
        follow_redirect(&ada, &created).await.contains_text("The link for a password was sent to eva@lab.example.")
    );
    let user_page = ada.get(&user_url(MIRA)).await;
    let mailed = ada.submit_form_to(&user_url(MIRA), &user_page, &user_url(MIRA), &[("act", "mail-link")]).await;
    assert!(
        follow_redirect(&ada, &mailed).await.contains_text("A link for a new password was sent to mira@example.org.")
    );
    let emails_url = format!("/settings/sent-emails?user={MIRA}");
    assert!(!user_page.contains_text(&emails_url) && ada.get(&user_url(MIRA)).await.contains_text(&emails_url));
    let waiting = fixture
        .memory_store
        .with_view(|view| outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 9, &Caller::system()));
    let mut queued_emails: Vec<(String, String)> =
        waiting.unwrap().into_iter().map(|email| (email.row.to, email.row.purpose)).collect();
    queued_emails.sort();
    let expected = [("eva@lab.example", "account-created"), ("mira@example.org", "forgotten-password")];
    assert_eq!(queued_emails, expected.map(|(to, queued_emails)| (to.to_owned(), queued_emails.to_owned())));
}

#[tokio::test]
async fn list_ignores_accents_and_stays_small_with_a_hundred_rows() {
    let fixture = fixture_with_atlas();
    for number in 0..101_u128 {
        let id = UserId(number.to_be_bytes());
        let hash = woad_test_realm::cheap_password_hash();
        fixture.insert_user(id, &format!("zoe.lindqvist{number}"), "Zoë Müller-Lindqvist", Some(&hash));
        join_atlas(&fixture, id, None);
    }
    let list = fixture.browser("ada").get("/people?search=muller&rows=100").await;
    assert!(list.contains_text("101 users") && list.contains_text("atlas"), "{}", list.text);
    assert!(list.text.len() < 100 * 1024, "{}", list.text.len());
}

#[tokio::test]
async fn application_roles_are_named_on_the_page_and_before_deletion() {
    let fixture = fixture_with_atlas();
    join_atlas(&fixture, MIRA, None);
    let grant_types = Some(vec!["client_credentials".into()]);
    let fields = ClientPatch { client_name: Some("Team wiki".into()), grant_types, ..ClientPatch::default() };
    fixture
        .insert_client("vo", &NewClient { id: ClientId::parse("c1").unwrap(), fields, dynamically_registered: false });
    for (name, holder) in [("c1/editor", RoleHolder::User(MIRA)), ("c1/viewer", RoleHolder::Group(ATLAS))] {
        let name = role::parse_name(name).unwrap();
        fixture.commit(|tx| role::define(tx, &vo(), &name, &RoleSettings::default(), &Caller::system()).unwrap());
        fixture.commit(|tx| {
            role::grant(tx, &vo(), &name, holder, MembershipPeriod::PERMANENT, &Caller::system()).unwrap();
        });
    }
    let ada = fixture.browser("ada");
    let page = ada.get(&user_url(MIRA)).await;
    for text in ["Team wiki: editor", "Team wiki: viewer", "through the group atlas"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    let prompt = press(&ada, &page, "Delete…").await;
    assert!(
        prompt.contains_text("Used by:") && prompt.contains_text("editor") && !prompt.contains_text("viewer"),
        "{}",
        prompt.text
    );
}

#[tokio::test]
async fn only_the_manager_role_is_granted_with_a_group() {
    let fixture = fixture_with_atlas();
    let ada = fixture.browser("ada");
    let url = user_url(MIRA);
    let prompt = press(&ada, &ada.get(&url).await, "Grant role").await;
    let rejected = ada.submit_form_to(&url, &prompt, &url, &[("role", "reader"), ("group", "atlas")]).await;
    assert!(rejected.contains_text("applies to the whole organisation") && !load_user(&fixture, MIRA).reader);
    let granted = ada.submit_form_to(&url, &rejected, &url, &[("role", "manager")]).await;
    assert!(follow_redirect(&ada, &granted).await.contains_text("Manager of atlas"));
}
