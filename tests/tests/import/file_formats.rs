//! Tests importing user lists in the various formats in which they get saved, by programs or by hand.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::guide::repository_root;
use woad_tests::{PASSWORD, find_python, skip_test, tools};

use crate::fixture::{Fixture, as_text};

const CLEAN_CSV: &str = "user_name,given,family,email,groups,ends\nzoe,Zoë,Müller,zoe@example.org,cms,2040-03-14\n";
const LDIF: &str = "version: 1

dn: dc=lab
objectClass: dcObject

# Her name is in base64, her hash is folded.
dn: uid=zoe,dc=lab
objectClass: inetOrgPerson
uid: zoe
entryUUID: eeeeeeee-0000-4000-8000-000000000001
givenName:: Wm/Dqw==
sn: Test
userPassword: {SSHA}0IWXldXFVZ7t3Labg0Kr
 WqyxprtzYWx0c2FsdA==

dn: uid=locked,dc=lab
objectClass: inetOrgPerson
uid: locked
userPassword: {SSHA}0IWXldXFVZ7t3Labg0KrWqyxprtzYWx0c2FsdA==
pwdAccountLockedTime: 000001010000Z

dn: cn=Nameless,dc=lab
objectClass: person

dn: cn=inner,dc=lab
objectClass: groupOfNames
cn: inner
member: UID=zoe, dc=lab

dn: cn=outer,dc=lab
objectClass: groupOfNames
cn: outer
member: cn=inner,dc=lab
";

/// Starts a cluster and imports the clean list into its realm.
async fn start_with_zoe() -> Result<Fixture> {
    let fixture = Fixture::new(1).await?;
    fixture.call("POST", "/groups", &json!({ "full_name": "cms" })).await?;
    fixture.write_file("clean.csv", CLEAN_CSV)?;
    assert_eq!(fixture.import("file clean.csv").await?.count("", "carried"), 2);
    let zoe = fixture.get_user("zoe").await?;
    assert_eq!((as_text(&zoe["name"]["given"]), fixture.list_group_names("zoe").await?.as_str()), ("Zoë", "cms"));
    Ok(fixture)
}

/// Imports a file and asserts that it holds exactly the same data as the clean list.
async fn assert_matches_clean_list(fixture: &Fixture, args: &str) -> Result<()> {
    let report = fixture.import(&format!("file {args}")).await?;
    anyhow::ensure!(
        report.succeeded && report.count("", "there") == 2 && report.json["lines"] == json!([]),
        "{args}: {report:?}"
    );
    Ok(())
}

#[tokio::test]
async fn encodings_separators_dates_and_line_endings_make_no_difference() -> Result<()> {
    let fixture = start_with_zoe().await?;
    let german = CLEAN_CSV.replace(',', ";").replace("2040-03-14", "14.03.2040").replace('\n', "\r\n");
    let american = CLEAN_CSV.replace(',', "\t").replace("2040-03-14", "3/14/2040").replace("user_name", "User Name");
    let saved: [Vec<u8>; 5] = [
        format!("```csv\n{CLEAN_CSV}```\n").into(),
        german.chars().map(u8::try_from).collect::<Result<_, _>>()?,
        format!("\u{feff}{american}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        format!("\u{feff}sep=;\r\n{german}").into(),
        CLEAN_CSV.replace('\n', "\r").into(),
    ];
    for (number, bytes) in saved.iter().enumerate() {
        fixture.write_file(&format!("saved{number}"), bytes)?;
        assert_matches_clean_list(&fixture, &format!("saved{number}")).await?;
    }
    fixture.write_file("empty", "")?;
    fixture.import("file empty").await?.assert_aborted("nothing to import")?;
    fixture.cluster.finish().await
}

#[tokio::test]
async fn workbooks_import_the_same_data_as_csv() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("there is no Python with tests/requirements.txt") };
    let fixture = start_with_zoe().await?;
    let script = repository_root().join("tests/python/workbooks.py");
    tools::run(&python.to_string_lossy(), &[script.as_os_str(), fixture.dir.path().as_os_str()])?;
    assert_matches_clean_list(&fixture, "users.ods").await?;
    assert_matches_clean_list(&fixture, "users.xlsx --sheet users").await?;
    fixture.import("file users.xlsx").await?.assert_aborted("Users, Notes")?;
    fixture.write_file("cut.xlsx", &std::fs::read(fixture.dir.path().join("users.xlsx"))?[..900])?;
    fixture.import("file cut.xlsx").await?.assert_aborted("damaged")?;
    fixture.cluster.finish().await
}

#[tokio::test]
async fn invalid_lines_are_reported_and_a_second_run_reverts_nothing() -> Result<()> {
    let fixture = start_with_zoe().await?;
    fixture.call("DELETE", "/groups/name:cms/members/name:zoe", &Value::Null).await?;
    fixture.call("PATCH", "/users/name:zoe", &json!({ "name": { "given": "Zoe" } })).await?;
    fixture.write_file(
        "more.csv",
        format!("{CLEAN_CSV}ben,B,B,ben@example.org,,01/02/2040\nzoe,Z,Z,,,\nida,I,I,ida@example.org,nowhere,\n"),
    )?;
    let report = fixture.import("file more.csv").await?;
    report.assert_only_lines("not carried", &["line 3, ben", "line 4,", "line 5, ida: nowhere"])?;
    report.assert_only_lines("kept", &["line 2, zoe: differs here in: name", "line 2, zoe: cms"])?;
    assert_eq!(fixture.list_user_names().await?, "ida zoe");
    assert_eq!(
        (as_text(&fixture.get_user("zoe").await?["name"]["given"]), fixture.list_group_names("zoe").await?.as_str()),
        ("Zoe", "")
    );
    assert_eq!(fixture.import("file more.csv --dates dmy").await?.count("people", "carried"), 1);
    fixture.cluster.finish().await
}

#[tokio::test]
async fn ldif_imports_ids_hashes_locks_and_nested_groups() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("all.ldif", LDIF.replace('\n', "\r\n"))?;
    fixture.import("file all.ldif").await?.assert_only_lines("not carried", &["line 22, cn=Nameless"])?;
    let zoe = fixture.get_user("zoe").await?;
    assert_eq!((as_text(&zoe["id"]), as_text(&zoe["name"]["given"])), ("eeeeeeee-0000-4000-8000-000000000001", "Zoë"));
    assert_eq!(fixture.list_group_names("zoe").await?, "inner outer");
    for (name, password, expected) in
        [("zoe", PASSWORD, false), ("zoe", "pässword", true), ("locked", "pässword", false)]
    {
        assert_eq!(fixture.can_sign_in(name, password).await?, expected, "{name}");
    }
    fixture.cluster.finish().await
}

#[tokio::test]
async fn exported_file_can_be_imported() -> Result<()> {
    let fixture = start_with_zoe().await?;
    fixture.cluster.create_other_realm(0).await?;
    assert!(fixture.woadctl("export --realm main --out all.jsonl").await?.succeeded);
    let report = fixture.woadctl("import file all.jsonl --realm other").await?;
    assert!(report.succeeded && report.count("", "carried") == 3, "{report:?}");
    let original = fixture.get_user("zoe").await?;
    let imported = fixture.admin().get_json("/v1/realms/other/users/name:zoe").await?;
    for field in ["id", "name", "end_time_ms"] {
        assert_eq!(original[field], imported[field], "{field}");
    }
    fixture.cluster.finish().await
}
