//! Tests importing user lists in the various formats in which they get saved, by programs or by hand.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::guide::repository;
use woad_tests::{PASSWORD, not_exercised, python, tools};

use crate::world::{World, text};

const CLEAN: &str = "user_name,given,family,email,groups,ends\nzoe,Zoë,Müller,zoe@example.org,cms,2040-03-14\n";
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
async fn with_zoe() -> Result<World> {
    let world = World::new(1).await?;
    world.call("POST", "/groups", &json!({ "full_name": "cms" })).await?;
    world.write("clean.csv", CLEAN)?;
    assert_eq!(world.import("file clean.csv").await?.count("", "carried"), 2);
    let zoe = world.user("zoe").await?;
    assert_eq!((text(&zoe["name"]["given"]), world.groups_of("zoe").await?.as_str()), ("Zoë", "cms"));
    Ok(world)
}

/// Imports a file and asserts that it holds exactly the same data as the clean list.
async fn is_the_same(world: &World, words: &str) -> Result<()> {
    let report = world.import(&format!("file {words}")).await?;
    anyhow::ensure!(
        report.succeeded && report.count("", "there") == 2 && report.json["lines"] == json!([]),
        "{words}: {report:?}"
    );
    Ok(())
}

#[tokio::test]
async fn encodings_separators_dates_and_line_ends_make_no_difference() -> Result<()> {
    let world = with_zoe().await?;
    let german = CLEAN.replace(',', ";").replace("2040-03-14", "14.03.2040").replace('\n', "\r\n");
    let american = CLEAN.replace(',', "\t").replace("2040-03-14", "3/14/2040").replace("user_name", "User Name");
    let saved: [Vec<u8>; 5] = [
        format!("```csv\n{CLEAN}```\n").into(),
        german.chars().map(u8::try_from).collect::<Result<_, _>>()?,
        format!("\u{feff}{american}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        format!("\u{feff}sep=;\r\n{german}").into(),
        CLEAN.replace('\n', "\r").into(),
    ];
    for (number, bytes) in saved.iter().enumerate() {
        world.write(&format!("saved{number}"), bytes)?;
        is_the_same(&world, &format!("saved{number}")).await?;
    }
    world.write("empty", "")?;
    world.import("file empty").await?.stopped("nothing to import")?;
    world.cluster.finish().await
}

#[tokio::test]
async fn workbooks_say_what_a_list_says() -> Result<()> {
    let Some(python) = python() else { return not_exercised("there is no Python with tests/requirements.txt") };
    let world = with_zoe().await?;
    let script = repository().join("tests/python/workbooks.py");
    tools::run(&python.to_string_lossy(), &[script.as_os_str(), world.folder.path().as_os_str()])?;
    is_the_same(&world, "people.ods").await?;
    is_the_same(&world, "people.xlsx --sheet people").await?;
    world.import("file people.xlsx").await?.stopped("People, Notes")?;
    world.write("cut.xlsx", &std::fs::read(world.folder.path().join("people.xlsx"))?[..900])?;
    world.import("file cut.xlsx").await?.stopped("damaged")?;
    world.cluster.finish().await
}

#[tokio::test]
async fn a_wrong_line_is_named_and_a_second_run_undoes_nothing() -> Result<()> {
    let world = with_zoe().await?;
    world.call("DELETE", "/groups/name:cms/members/name:zoe", &Value::Null).await?;
    world.call("PATCH", "/users/name:zoe", &json!({ "name": { "given": "Zoe" } })).await?;
    world.write(
        "more.csv",
        format!("{CLEAN}ben,B,B,ben@example.org,,01/02/2040\nzoe,Z,Z,,,\nida,I,I,ida@example.org,nowhere,\n"),
    )?;
    let report = world.import("file more.csv").await?;
    report.has_only("not carried", &["line 3, ben", "line 4,", "line 5, ida: nowhere"])?;
    report.has_only("kept", &["line 2, zoe: differs here in: name", "line 2, zoe: cms"])?;
    assert_eq!(world.people().await?, "ida zoe");
    assert_eq!((text(&world.user("zoe").await?["name"]["given"]), world.groups_of("zoe").await?.as_str()), ("Zoe", ""));
    assert_eq!(world.import("file more.csv --dates dmy").await?.count("people", "carried"), 1);
    world.cluster.finish().await
}

#[tokio::test]
async fn ldif_brings_ids_hashes_locks_and_nested_groups() -> Result<()> {
    let world = World::new(1).await?;
    world.write("all.ldif", LDIF.replace('\n', "\r\n"))?;
    world.import("file all.ldif").await?.has_only("not carried", &["line 22, cn=Nameless"])?;
    let zoe = world.user("zoe").await?;
    assert_eq!((text(&zoe["id"]), text(&zoe["name"]["given"])), ("eeeeeeee-0000-4000-8000-000000000001", "Zoë"));
    assert_eq!(world.groups_of("zoe").await?, "inner outer");
    for (name, password, may) in [("zoe", PASSWORD, false), ("zoe", "pässword", true), ("locked", "pässword", false)]
    {
        assert_eq!(world.signs_in(name, password).await?, may, "{name}");
    }
    world.cluster.finish().await
}

#[tokio::test]
async fn what_export_writes_is_read() -> Result<()> {
    let world = with_zoe().await?;
    world.cluster.other_realm(0).await?;
    assert!(world.woadctl("export --realm main --out all.jsonl").await?.succeeded);
    let report = world.woadctl("import file all.jsonl --realm other").await?;
    assert!(report.succeeded && report.count("", "carried") == 3, "{report:?}");
    let (here, there) = (world.user("zoe").await?, world.admin().show("/v1/realms/other/users/name:zoe").await?);
    for field in ["id", "name", "end_time_ms"] {
        assert_eq!(here[field], there[field], "{field}");
    }
    world.cluster.finish().await
}
