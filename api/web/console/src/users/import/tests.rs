//! Tests of the import of a list of users.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{User, UserStatus};
use woad_identity::{Caller, GroupId};
use woad_user_list::sheet;

use super::form::{MAX_BYTES, MAX_USERS, TEXT_FIELD};
use super::parse::OPERATOR_COLUMNS;
use crate::testing::{ADA, BEN, Browser, ConsoleFixture, MIRA, PageExt as _, TestResponse, vo};
use crate::users::testing::{ATLAS, fixture_with_atlas, follow_redirect, membership_expiry};

const PATH: &str = "/people/import";

async fn paste(browser: &Browser<'_>, list: &str) -> TestResponse {
    browser.open_and_submit(PATH, &[(TEXT_FIELD, list)]).await
}

async fn confirm(browser: &Browser<'_>, preview: &TestResponse) -> TestResponse {
    browser.submit_form(PATH, preview, &[("act", "import")]).await
}

fn find_user(fixture: &ConsoleFixture, name: &str) -> Option<User> {
    fixture.read_as_system(|reader| reader.user_by_name(name)).map(|user| user.row)
}

#[tokio::test]
async fn preview_explains_each_row_and_import_does_exactly_that() {
    let fixture = fixture_with_atlas();
    let ada = fixture.browser("ada");
    let list = "Login\tE-mail\tGroups\tEnds\r\n\
        zoe\tzoe@lab.example\tATLAS\t31.12.2040\r\n\
        Mira\tMIRA@example.org\tatlas\r\n\
        ben\tother@lab.example\tatlas\r\n\
        ZOE\r\n\
        kai\t\tatlas, <i>\r\n\
        eva\tnowhere\r\n\
        ian\t\t\t01/02/2040\r\n\
        ada\t\tatlas\t2001-01-01\r\n";
    let preview = paste(&ada, list).await;
    for text in [
        "Import 2 users",
        "Expires on 31 December 2040",
        "but a different email address",
        "Line 2 has the same username.",
        "The group “<i>” does not exist.",
        "The value of “email” is invalid.",
        "invalid or ambiguous",
        "the existing user is active",
    ] {
        assert!(preview.contains_text(text), "{text}: {}", preview.text);
    }
    assert!(find_user(&fixture, "zoe").is_none() && membership_expiry(&fixture, MIRA).is_none());
    assert!(confirm(&ada, &preview).await.contains_text("2 users were imported."));
    assert_eq!(
        ["zoe", "kai", "eva", "ian"].map(|name| find_user(&fixture, name).is_some()),
        [true, false, false, false]
    );
    assert_eq!([MIRA, BEN, ADA].map(|id| membership_expiry(&fixture, id)), [Some(0), None, None]);
    let revision = fixture.revision();
    assert!(confirm(&ada, &preview).await.contains_text("0 users were imported."));
    assert_eq!(fixture.revision(), revision);
    assert!(ada.submit_form(PATH, &preview, &[("dates", "mdy")]).await.contains_text("2 January 2040"));
    assert!(ada.submit_form(PATH, &preview, &[("act", "edit")]).await.contains_text("eva\tnowhere"));
}

#[tokio::test]
async fn every_column_of_an_uploaded_file_is_stored() {
    let fixture = fixture_with_atlas();
    let ada = fixture.browser("ada");
    let header = "user_name;given;middle;family;display_name;email;groups;group_ends;affiliation;department;\
        employee_number;phone;mobile;external_id;end_time;title;website;gender;birthdate;active;suspended";
    assert!(header.split(';').eq(sheet::column_names().filter(|name| !OPERATOR_COLUMNS.contains(name))));
    let row = "zoe;Zoë;M;Vogt;Zo;z@lab.example,v@lab.example;atlas;2039-12-31;Lab;Optics;42;1;2;e1;2040-01-01 00:00;\
        Dr;https://lab.example/z;female;14.3.1990;no;no";
    let csrf = ada.get(PATH).await.field_value("csrf");
    let body = format!(
        "--b\r\nContent-Disposition: form-data; name=\"csrf\"\r\n\r\n{csrf}\r\n\
         --b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"u.csv\"\r\n\r\n\
         \u{feff}{header}\r\n{row}\r\n--b--\r\n"
    );
    let headers = [("content-type", "multipart/form-data; boundary=b"), ("sec-fetch-site", "same-origin")];
    let preview = ada.send("POST", PATH, &headers, &body).await;
    assert!(follow_redirect(&ada, &confirm(&ada, &preview).await).await.contains_text("1 user was imported."));
    let stored = fixture.read_as_system(|reader| reader.user_by_name("zoe")).unwrap();
    let zoe = stored.row;
    let enterprise = zoe.enterprise.as_ref().unwrap();
    let parts = [&zoe.name.as_ref().unwrap().middle, &enterprise.department, &enterprise.employee_number];
    assert!(parts.into_iter().chain(zoe.phones.iter().map(|phone| &phone.value)).eq(["M", "Optics", "42", "1", "2"]));
    assert_eq!(
        (zoe.status().unwrap(), zoe.end_time_ms, zoe.emails.len()),
        (UserStatus::Suspended, 2_208_988_800_000, 2)
    );
    assert_eq!(membership_expiry(&fixture, stored.key.1), Some(zoe.end_time_ms));
    let name = zoe.name.unwrap();
    assert_eq!([name.given, name.family, zoe.display_name, zoe.affiliation], ["Zoë", "Vogt", "Zo", "Lab"]);
    assert_eq!(
        [zoe.external_id, zoe.title, zoe.website, zoe.gender, zoe.birthdate],
        ["e1", "Dr", "https://lab.example/z", "female", "1990-03-14"]
    );
}

#[tokio::test]
async fn windows_list_is_decoded_and_password_links_are_sent_on_request() {
    let fixture = ConsoleFixture::new();
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let ada = fixture.browser("ada");
    let list = BASE64_URL_SAFE_NO_PAD.encode(b"Benutzername;Nachname;E-Mail\r\nzoe;M\xfcller;z@lab.example\r\nkai\r\n");
    let response = ada.open_and_submit(PATH, &[("list", &list), ("act", "import"), ("send-links", "true")]).await;
    let page = follow_redirect(&ada, &response).await;
    assert!(page.contains_text("Password links sent: 1. Not sent") && page.contains_text("Müller"), "{}", page.text);
}

#[tokio::test]
async fn export_of_another_product_is_previewed_with_its_unused_columns() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let preview = paste(&ada, "userPrincipalName,id,city,accountEnabled\nzoe@lab.example,7,Bern,False").await;
    assert!(preview.contains_text("These columns will not be imported: city."), "{}", preview.text);
    confirm(&ada, &preview).await;
    let zoe = find_user(&fixture, "zoe@lab.example").unwrap();
    assert_eq!((zoe.status().unwrap(), zoe.external_id.as_str()), (UserStatus::Suspended, "7"));
    assert!(paste(&ada, "SamAccountName\nkai").await.contains_text("no status column"));
}

#[tokio::test]
async fn unreadable_lists_are_rejected_as_a_whole() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    for (list, message) in [
        (" ", "at least one user"),
        ("user_name\n", "at least one user"),
        ("zoe,z@lab.example", "must name the columns"),
        ("user_name,closed\nzoe,yes", "“closed” may state which accounts are closed"),
        ("user_name,password\nzoe,x", "“password” can't be imported here"),
        (&format!("user_name{}", "\nzoe".repeat(MAX_USERS + 1)), "exceeds 500 users or 32 KiB"),
        (&"x".repeat(MAX_BYTES + 1), "exceeds 500 users or 32 KiB"),
    ] {
        let page = paste(&ada, list).await;
        assert!(page.status == 400 && page.contains_text(message), "{message}: {}", page.text);
    }
}

#[tokio::test]
async fn line_breaks_count_as_one_byte_and_an_oversized_list_stays_in_its_field() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let header = "user_name\r\n";
    let row = format!("{}\r\n", "z".repeat(99));
    let count = (MAX_BYTES - header.len()) / 100;
    assert_eq!(paste(&ada, &format!("{header}{}", row.repeat(count))).await.status, 200);
    let rejected = paste(&ada, &format!("{header}{}last", row.repeat(count + 1))).await;
    assert!(rejected.status == 400 && rejected.text.contains("last</textarea>"));
    let emptied = paste(&ada, &row.repeat(3 * count)).await.elements();
    assert!(emptied.iter().all(|field| field.name != "textarea" || field.get("required").is_none()), "a file suffices");
}

#[tokio::test]
async fn largest_list_is_previewed_in_pages() {
    let fixture = fixture_with_atlas();
    let ada = fixture.browser("ada");
    let rows: Vec<String> = (0..MAX_USERS)
        .map(|n| format!("user{n:03},Zoe Lindqvist-Okafor,zoe.lindqvist{n:03}@lab.example,atlas"))
        .collect();
    let preview = paste(&ada, &format!("user_name,name,email,groups\n{}", rows.join("\n"))).await;
    assert!(preview.contains_text("Import 500 users") && !preview.contains_text("user499"));
    assert!(preview.text.len() < 100 * 1024, "{}", preview.text.len());
    assert!(ada.submit_form(PATH, &preview, &[("page", "99")]).await.contains_text("user499"));
}

#[tokio::test]
async fn import_needs_the_permissions_for_each_change_and_a_csrf_token() {
    let fixture = fixture_with_atlas();
    for (role, holder) in [
        (Role::UserAdministrator, RoleHolder::User(BEN)),
        (Role::Administrator, RoleHolder::Group(ATLAS)),
        (Role::Reader, RoleHolder::User(MIRA)),
    ] {
        fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, holder, None, &Caller::system()));
    }
    let list = "user_name,groups\nzoe,atlas\nben,atlas\nkai";
    let mira = fixture.browser("mira");
    let csrf = mira.get("/people").await.field_value("csrf");
    assert_eq!(mira.get(PATH).await.status, 403);
    assert_eq!(mira.post(PATH, &[("csrf", &csrf), (TEXT_FIELD, list), ("act", "import")]).await.status, 403);
    let ben = fixture.browser("ben");
    let preview = ben.post(PATH, &[("kept", "true"), (TEXT_FIELD, list), ("act", "import")]).await;
    assert!(preview.contains_text("don't have permission") && find_user(&fixture, "kai").is_none(), "{}", preview.text);
    assert!(confirm(&ben, &preview).await.contains_text("1 user was imported."));
    assert!(find_user(&fixture, "zoe").is_none() && membership_expiry(&fixture, BEN).is_none());
}

#[tokio::test]
async fn end_date_applies_to_a_default_group() {
    let fixture = fixture_with_atlas();
    let settings = SettingsPatch { default_groups: Some("atlas".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let ada = fixture.browser("ada");
    confirm(&ada, &paste(&ada, "user_name,groups,group_ends\nzoe,atlas,2039-12-31").await).await;
    let zoe = fixture.read_as_system(|reader| reader.user_by_name("zoe")).unwrap();
    assert_eq!(membership_expiry(&fixture, zoe.key.1), Some(2_208_988_800_000));
}

#[tokio::test]
async fn end_date_is_shown_only_for_new_memberships() {
    let fixture = fixture_with_atlas();
    let new = NewGroup { id: GroupId([9; 16]), name: "cms".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    let ada = fixture.browser("ada");
    confirm(&ada, &paste(&ada, "user_name,groups\nmira,atlas").await).await;
    let preview = paste(&ada, "user_name;groups;group_ends\nmira;atlas,cms;2039-12-31").await;
    assert!(preview.contains_text("Groups: cms") && !preview.contains_text("atlas"), "{}", preview.text);
    confirm(&ada, &preview).await;
    assert_eq!(membership_expiry(&fixture, MIRA), Some(0));
}
