use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;

type SheetRows = Vec<Result<Value, RowError>>;

fn read_with(text: &str, mappings: &[&str]) -> Result<(SheetRows, SheetReport), SheetError> {
    let mappings: Vec<ColumnMapping> = mappings.iter().map(|mapping| mapping.parse().unwrap()).collect();
    let mut rows = Vec::new();
    let report = read(text.as_bytes(), &mappings, |_, row| rows.push(row.map(|user| user.fields.into())))?;
    Ok((rows, report))
}

fn read_one(text: &str, mappings: &[&str]) -> Result<Value, RowError> {
    read_with(text, mappings).unwrap().0.remove(0)
}

fn list_unused(report: &SheetReport) -> Vec<&str> {
    report.unused_columns.iter().map(|column| column.heading.as_str()).collect()
}

/// The header and a row of each product, with `STATUS` in place of the status, then its active and its closed status.
const EXPORTS: [(&str, &str, &str); 6] = [
    (
        "userPrincipalName,displayName,surname,mail,givenName,id,accountEnabled,directorySynced\n\
         kai@lab.example,Kai Wood,Wood,kai@lab.example,Kai,7,STATUS,Yes",
        "True",
        "False",
    ),
    (
        "version:v1.0\nName [displayName] Required,User name [userPrincipalName] Required,\
         Block sign in (Yes/No) [accountEnabled] Required,First name [givenName],Last name [surname],Email\n\
         Kai Wood,kai@lab.example,STATUS,Kai,Wood,kai@lab.example",
        "No",
        "Yes",
    ),
    (
        "Block credential,DirSyncEnabled,First name,Last name,Proxy addresses,Soft deletion time stamp,\
         User principal name,Password never expires\n\
         STATUS,True,Kai,Wood,smtp:kai+old@lab.example+SMTP:kai@lab.example+SIP:kai@lab.example,,kai@lab.example,True",
        "False",
        "True",
    ),
    (
        "Email Address [Required],First Name [Required],Last Name [Required],Password [Required],\
         Org Unit Path [Required],Status [READ ONLY],New Status [UPLOAD ONLY]\nkai@lab.example,Kai,Wood,****,/,STATUS,",
        "Active",
        "Archived",
    ),
    (
        "id,status,statusChanged,profile.login,profile.firstName,profile.lastName,profile.email\n\
         00u1,STATUS,2026-01-01,kai@lab.example,Kai,Wood,kai@lab.example",
        "PASSWORD_EXPIRED",
        "DEPROVISIONED",
    ),
    (
        "#TYPE Microsoft.ActiveDirectory.Management.ADUser\n\
         \"Enabled\",\"GivenName\",\"Name\",\"DisplayName\",\"Surname\",\"sn\",\"EmailAddress\",\"mail\",\"UserPrincipalName\"\n\
         \"STATUS\",\"Kai\",\"kw\",\"Kai Wood\",\"Wood\",\"Wood\",\"kai@lab.example\",\"kai@lab.example\",\"kai@lab.example\"",
        "True",
        "False",
    ),
];

#[test]
fn exports_of_other_products_are_read_with_their_status() {
    for (text, active, closed) in EXPORTS {
        for delimiter in [",", ";", "\t"] {
            for (status, is_active) in [(active, true), (closed, false)] {
                let user = read_one(&text.replace("STATUS", status).replace(',', delimiter), &[]).unwrap();
                let found = ["/user_name", "/emails/0/value", "/name", "/active", "/password", "/id"]
                    .map(|pointer| user.pointer(pointer).cloned());
                let name = json!({ "given": "Kai", "family": "Wood" });
                assert_eq!(
                    json!(found),
                    json!(["kai@lab.example", "kai@lab.example", name, is_active, null, null]),
                    "{text}"
                );
            }
        }
        assert!(matches!(read_one(&text.replace("STATUS", "unsure"), &[]), Err(RowError::InvalidStatus(_))), "{text}");
    }
}

#[test]
fn proxy_addresses_may_contain_their_separator() {
    let user =
        read_one("login,proxyAddresses\nkai,X500:/o=Lab+smtp:k+w@lab.example+SMTP:kai@lab.example", &[]).unwrap();
    let expected =
        json!([{ "value": "kai@lab.example", "primary": true }, { "value": "k+w@lab.example", "primary": false }]);
    assert_eq!(user["emails"], expected);
}

#[test]
fn missing_or_unknown_status_never_activates_an_account() {
    assert_eq!(read_one("SamAccountName,Enabled\nkai,", &[]), Err(RowError::InvalidStatus(2)));
    assert_eq!(read_one("SamAccountName,Enabled\nkai", &[]), Err(RowError::InvalidStatus(2)));
    assert_eq!(read_one("login,userAccountControl,Enabled\nkai,514,True", &[]).unwrap()["active"], false);
    assert_eq!(read_one("login,active,deletedDateTime\nkai,yes,2026-01-01", &[]).unwrap()["active"], false);
    assert!(read_with("SamAccountName\nkai", &[]).unwrap().1.lacks_status);
    assert!(!read_with("login,active\nkai,", &[]).unwrap().1.lacks_status);
    for heading in ["Gesperrt", "Is active?", "Expiry date", "Left", "Anmeldung [accountEnabled]"] {
        let text = format!("login,{heading}\nkai,1");
        assert_eq!(read_with(&text, &[]), Err(SheetError::UnknownStatusColumn(heading.to_owned())));
        assert_eq!(read_one(&text, &[&format!("{heading}=suspended")]).unwrap()["active"], false);
        assert_eq!(read_with(&text, &[&format!("{heading}=skip")]).unwrap().1, SheetReport::default());
    }
}

#[test]
fn second_status_column_or_unknown_dates_need_a_decision() {
    for (text, heading) in [
        ("SamAccountName,Enabled,Gesperrt\nkai,WAHR,ja", "Gesperrt"),
        ("login,end_time,Until\nkai,,31.12.2020", "Until"),
        ("login,State\nkai,disabled\nzoe,", "State"),
    ] {
        assert_eq!(read_with(text, &[]), Err(SheetError::UnknownStatusColumn(heading.to_owned())));
    }
    assert_eq!(list_unused(&read_with("login,State\nkai,Bavaria", &[]).unwrap().1), ["State"]);
    assert_eq!(read_one("SamAccountName,Active\nkai,", &[]), Err(RowError::InvalidStatus(2)));
}

#[test]
fn end_time_may_be_in_the_format_of_active_directory() {
    let (rows, _) = read_with("login,accountExpires\na,132223104000000000\nb,0\nc,9223372036854775807", &[]).unwrap();
    let end_times: Vec<_> = rows.iter().map(|user| &user.as_ref().unwrap()["end_time"]).collect();
    assert_eq!(json!(end_times), json!(["2020-01-01T00:00:00Z", null, null]));
}

#[test]
fn neither_a_user_nor_a_title_is_taken_for_the_header() {
    assert!(matches!(read_with("kai,account,s3cret\nzoe,b,c", &[]), Err(SheetError::MissingHeader { .. })));
    assert_eq!(read_one("Email\nlogin,title\nkai,Dr", &[]).unwrap()["user_name"], "kai");
    assert_eq!(read_one("Email\nkai@lab.example", &[]).unwrap()["user_name"], "kai@lab.example");
}

#[test]
fn hashed_password_is_not_taken_for_the_password() {
    let text = "Email Address,Password,Password Hash Function\nkai@lab.example,5f4dcc3b5aa765d61d8327deb882cf99,MD5";
    assert_eq!(read_one(text, &[]), Err(RowError::HashedPassword));
}

#[test]
fn mappings_take_precedence_over_known_headings() {
    let text = "Kürzel,Login,Mail,Raum,,Remarks\nkw,kai,kai@lab.example,12,x,\n";
    let (rows, report) = read_with(text, &["kürzel=user_name", "Raum=attr.room"]).unwrap();
    let user = rows[0].as_ref().unwrap();
    assert_eq!((&user["user_name"], &user["attributes"]), (&json!("kw"), &json!([{ "name": "room", "value": "12" }])));
    assert_eq!(list_unused(&report), ["Login", "5"]);
    let user = read_one(text, &["Mail=user_name"]).unwrap();
    assert_eq!(user["user_name"], user["emails"][0]["value"]);
    assert_eq!(read_with(text, &["Room=title"]), Err(SheetError::MappedColumnNotFound("Room".to_owned())));
    for invalid in ["Raum", "=title", "Raum=room", "Raum=attr."] {
        assert!(invalid.parse::<ColumnMapping>().unwrap_err().contains("attr.NAME"), "{invalid}");
    }
}

#[test]
fn long_lines_and_wide_headers_are_rejected_with_the_limit() {
    let with_title = |length: usize| format!("login,title\n\nkai,{}\nben,\n", "x".repeat(length - 4));
    assert!(read_with(&with_title(MAX_LINE_BYTES), &[]).is_ok());
    assert_eq!(read_with(&with_title(MAX_LINE_BYTES + 1), &[]), Err(SheetError::LineTooLong(3)));
    assert_eq!(read_with(&format!("login{}", ",a".repeat(1024)), &[]), Err(SheetError::TooManyColumns));
}

proptest! {
    #[test]
    fn unknown_column_is_reported_and_changes_no_user(
        (text, status, _) in prop::sample::select(&EXPORTS[..]),
        heading in "Q[0-9 é_]{0,8}x",
        position: prop::sample::Index,
    ) {
        let text = text.replace("STATUS", status);
        let mut lines: Vec<Vec<&str>> = text.lines().map(|line| line.split(',').collect()).collect();
        let [.., header, row] = lines.as_mut_slice() else { unreachable!() };
        let position = position.index(header.len() + 1);
        header.insert(position, &heading);
        row.insert(position, "value");
        let extended: Vec<String> = lines.iter().map(|cells| cells.join(",")).collect();
        let (rows, report) = read_with(&extended.join("\n"), &[]).unwrap();
        prop_assert_eq!(rows, read_with(&text, &[]).unwrap().0);
        let expected = UnusedColumn { heading, rows: 1 };
        prop_assert!(report.unused_columns.contains(&expected));
    }
}
