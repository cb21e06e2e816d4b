//! Tests importing the user lists that other products export, and lists with columns of their own.

use anyhow::Result;
use serde_json::json;
use woad_tests::PASSWORD;

use crate::fixture::{Fixture, pluck};

/// For each product, a user who is active and one who is not.
const EXPORTS: [(&str, &str); 5] = [
    (
        "entra",
        "userPrincipalName,displayName,mail,id,department,accountEnabled,createdDateTime\n\
         entra-a@lab.example,A,entra-a@lab.example,11111111-0000-4000-8000-000000000001,Optics,True,3/1/2024 9:00:00 AM\n\
         entra-b@lab.example,B,,11111111-0000-4000-8000-000000000002,,False,\n",
    ),
    (
        "m365",
        "Block credential,Department,Licenses,Proxy addresses,User principal name\n\
         False,Optics,E3,SMTP:m365-a@lab.example,m365-a@lab.example\nTrue,,,,m365-b@lab.example\n",
    ),
    (
        "google",
        "Email Address [Required],Password [Required],Org Unit Path [Required],Status [READ ONLY],Department\n\
         google-a@lab.example,****,/,Active,Optics\ngoogle-b@lab.example,****,/,Suspended,\n",
    ),
    (
        "okta",
        "user.login,user.email,user.status,user.department,user.locale\n\
         okta-a@lab.example,okta-a@lab.example,ACTIVE,Optics,en_US\nokta-b@lab.example,,DEPROVISIONED,,\n",
    ),
    (
        "ad",
        "#TYPE Microsoft.ActiveDirectory.Management.ADUser\r\n\
         \"UserPrincipalName\",\"Enabled\",\"mail\",\"Department\",\"SID\",\"AccountExpirationDate\"\r\n\
         \"ad-a@lab.example\",\"True\",\"ad-a@lab.example\",\"Optics\",\"S-1-5\",\"3/14/2040 5:00:00 PM\"\r\n\
         \"ad-b@lab.example\",\"False\",,,,\r\n",
    ),
];

#[tokio::test]
async fn exports_are_imported_with_their_status_and_unused_columns_are_reported() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    for (product, text) in EXPORTS {
        fixture.write_file(product, text)?;
        let report = fixture.import(&format!("file {product}")).await?;
        assert!(report.succeeded, "{report:?}");
        report.assert_only_lines("left behind", &["column "])?;
        let active = fixture.get_user(&format!("{product}-a@lab.example")).await?;
        assert_eq!(
            json!([active["active"], active["emails"][0]["value"], active["enterprise"]["department"]]),
            json!([true, active["user_name"], "Optics"])
        );
        assert_eq!(fixture.get_user(&format!("{product}-b@lab.example")).await?["active"], false, "{product}");
    }
    assert!(fixture.get_user("ad-a@lab.example").await?["end_time_ms"].as_u64() > Some(0));
    let report = fixture.import("--file ad").await?;
    assert!(report.succeeded, "{report:?}");
    fixture.write_file("bare", "SamAccountName,Surname\nkai,Wood\n")?;
    fixture.import("file bare").await?.assert_line("see to this", &["no status column"])?;
    assert!(!fixture.import("--file bare").await?.succeeded);
    fixture.cluster.finish().await
}

#[tokio::test]
async fn columns_are_mapped_and_a_possible_status_column_needs_a_decision() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("list", "Kürzel;Gesperrt;Raum;Bemerkung\nkai;ja;12;x\nzoe;nein;;\n")?;
    fixture.import("file list").await?.assert_aborted("--column")?;
    fixture.import("file list --column Kürzel=user_name").await?.assert_aborted("--column \\\"Gesperrt=FIELD")?;
    let mappings = "--column Kürzel=user_name --column gesperrt=suspended --column Raum=attr.room";
    let report = fixture.import(&format!("file list {mappings}")).await?;
    report.assert_only_lines("left behind", &["column \"Bemerkung\", 1 row"])?;
    let kai = fixture.get_user("kai").await?;
    assert_eq!(json!([kai["active"], kai["attributes"][0]["value"]]), json!([false, "12"]));
    assert_eq!(fixture.get_user("zoe").await?["active"], true);
    let report = fixture.import(&format!("--file list {mappings}")).await?;
    assert!(report.succeeded && report.stderr.contains("Bemerkung"), "{report:?}");
    fixture.cluster.finish().await
}

#[tokio::test]
async fn password_that_must_be_changed_is_temporary() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let header = "Email Address [Required],Password [Required],Status,Change Password at Next Sign-In";
    let rows = format!("kai@lab.example,{PASSWORD},Active,TRUE\nzoe@lab.example,{PASSWORD},Active,FALSE");
    fixture.write_file("google.csv", format!("{header}\n{rows}\n"))?;
    let report = fixture.import("--file google.csv").await?;
    assert_eq!(pluck(&report.json["errors"], "why").len(), 1, "{report:?}");
    assert!(fixture.import("file google.csv").await?.succeeded);
    assert!(!fixture.can_sign_in("kai@lab.example", PASSWORD).await?);
    assert!(fixture.can_sign_in("zoe@lab.example", PASSWORD).await?);
    fixture.cluster.finish().await
}
