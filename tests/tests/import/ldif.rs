//! Tests that an import from LDIF loses no user, membership or attribute without reporting it.

use anyhow::Result;
use serde_json::json;

use crate::fixture::Fixture;

const SEARCH: &str = "# extended LDIF

dn: cn=optics,dc=lab
objectClass: posixGroup
cn: optics
gidNumber: 700

dn: uid=kai,dc=lab
objectClass: labMember
uid: kai
sn: Wood
gidNumber: 700
uidNumber: 1001
employeeNumber: 42
mobile: +41 00 000 00 00
title: Dr
title: Prof
loginDisabled: TRUE

dn: uid=backup,dc=lab
objectClass: account
uid: backup

dn: cn=printer,dc=lab
objectClass: device

# search result
search: 2
result: 0 Success
";

#[tokio::test]
async fn everything_in_a_search_is_imported_or_reported() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("limited", SEARCH.replace("0 Success", "4 Size limit exceeded"))?;
    fixture.import("file limited").await?.assert_aborted("result code 4")?;
    fixture.write_file("whole", SEARCH)?;
    let report = fixture.import("file whole").await?;
    report.assert_only_lines("not carried", &["line 20, uid=backup"])?;
    report.assert_only_lines("left behind", &["attribute uidnumber, 1 user", "line 24, cn=printer"])?;
    report.assert_only_lines("altered", &["attribute title"])?;
    report.assert_only_lines("see to this", &["attribute logindisabled, kai"])?;
    let kai = fixture.get_user("kai").await?;
    assert_eq!(json!([kai["enterprise"]["employee_number"], kai["phones"][0]["kind"]]), json!(["42", "mobile"]));
    assert_eq!(fixture.list_group_names("kai").await?, "optics");
    fixture.cluster.finish().await
}

#[tokio::test]
async fn markers_do_not_become_passwords_and_rejected_entries_pass_nothing_on() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let bare_hash = "$6$salt$not-the-hash-of-anything";
    let entry = |dn: &str, uid: &str, rest: &str| format!("dn: {dn}\nuid: {uid}\nsn: Wood\n{rest}");
    let text = [
        entry("uid=kai", "kai", "userPassword: x\n\n"),
        entry("uid=kai,ou=other", "kai", "\n"),
        entry("uid=zoe", "zoe", &format!("userPassword: {bare_hash}\n\n")),
        entry("uid=ann", "ann", " \n"),
        entry("uid=bob", "bob", "\n"),
        "dn: cn=admins\ncn: admins\nmember: uid=kai,ou=other\n".to_owned(),
    ];
    fixture.write_file("users.ldif", text.concat())?;
    let report = fixture.import("file users.ldif").await?;
    assert_eq!([fixture.list_user_names().await?, fixture.list_group_names("kai").await?], ["kai zoe", ""]);
    assert!(!fixture.can_sign_in("kai", "x").await? && !fixture.can_sign_in("zoe", bare_hash).await?);
    report.assert_line("not carried", &["uid=ann", "runs into the next entry"])?;
    report.assert_line("not carried", &["admins: uid=kai,ou=other", "was not imported"])?;
    fixture.cluster.finish().await
}
