//! Tests importing a VO that has the defaults of VOMS Admin.

use anyhow::Result;
use serde_json::{Value, json};

use crate::fixture::Fixture;

const DUMP: &str = "
INSERT INTO usr (userid, name, surname, suspended, end_time) VALUES (1, 'Kai', 'Wood', 0, '2021-01-01 00:00:00'),
    (2, 'Zoe', 'Vogt', 1, '2021-01-01 00:00:00');
INSERT INTO ca (cid, subject_string) VALUES (1, '/CN=Lab CA');
INSERT INTO certificate (id, usr_id, subject_string, ca_id, suspended) VALUES (1, 1, '/CN=Kai', 1, 0);
INSERT INTO `groups` (gid, dn) VALUES (1, '/lab_1.0');
INSERT INTO roles (rid, role) VALUES (1, 'pilot');
INSERT INTO m (mapping_id, userid, gid, rid) VALUES (1, 1, 1, NULL);
INSERT INTO aup (id, reacceptancePeriod) VALUES (1, 0);
INSERT INTO aup_version (id, aup_id, url, active) VALUES (1, 1, 'file:/etc/voms-admin/lab_1.0/vo-aup.txt', 1);
INSERT INTO aup_acc_record (aup_version_id, usr_id, last_acceptance_date, valid) VALUES (1, 1, '2020-06-01 00:00:00', 1);
";

#[tokio::test]
async fn expired_members_the_aup_file_and_the_vo_name_come_through() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("voms.sql", DUMP)?;
    let report = fixture.import("voms --dump voms.sql --dry-run").await?;
    report.assert_line("see to this", &["1 user", "--drop-past-end-times"])?;
    report.assert_line("not carried", &["vo-aup.txt", "--aup-text-file"])?;
    report.assert_line("left behind", &["roles 1, pilot"])?;

    fixture.write_file("vo-aup.txt", "Use the grid\r\nfor research only.\r\n")?;
    let report = fixture.import("voms --dump voms.sql --aup-text-file vo-aup.txt --drop-past-end-times").await?;
    assert!(report.succeeded, "{report:?}");
    assert!(fixture.get_json("/rules").await?["text"].to_string().contains("for research only"));
    let signatures = fixture.get_json("/rules/signatures").await?;
    let is_signed_by_kai = |entry: &Value| entry["user_name"] == "voms.1" && entry["is_present"] == true;
    assert!(signatures["signatures"].as_array().is_some_and(|list| list.iter().any(is_signed_by_kai)), "{signatures}");
    let has_end_time = |user: Value| user["end_time_ms"].as_u64() > Some(0);
    assert_eq!([fixture.get_user("voms.1").await?, fixture.get_user("voms.2").await?].map(has_end_time), [false, true]);
    fixture.call("POST", "/vos", &json!({ "name": "lab_1.0", "host": "voms.lab.example", "port": 15_000 })).await?;
    fixture.cluster.finish().await
}
