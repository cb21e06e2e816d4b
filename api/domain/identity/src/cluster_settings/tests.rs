use std::sync::Arc;

use prost::Message;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Batch, ClusterLevel, Kv as _, Revision, StoreError, Tx};
use serde_json::{Value, json};

use super::*;
use crate::TxResult;
use crate::access::Caller;
use crate::golden::{compare as compare_golden, hex};
use crate::testing::{START, root};

const ANNA: &str = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
const BERT: &str = "age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg";

type ScheduleEdit = fn(&mut BackupSchedule);

pub(super) struct SettingsFixture(pub(super) Arc<MemoryStore>);

impl SettingsFixture {
    fn new() -> Self {
        Self(MemoryStore::new(START, crate::tables()))
    }

    /// Creates a fixture with backups to a directory.
    pub(super) fn with_schedule() -> Self {
        let fixture = Self::new();
        fixture.edit(|backup| "/srv/backup".clone_into(&mut backup.to)).unwrap();
        fixture
    }

    fn transact<T, E>(&self, f: impl FnMut(&mut Tx<'_>) -> TxResult<T, E>) -> Result<T, E> {
        self.0.run(f).unwrap()
    }

    /// Changes the schedule, creating one if there is none.
    pub(super) fn edit(&self, edit: impl Fn(&mut BackupSchedule)) -> Result<(), SettingsError> {
        let edit_settings = |settings: &mut ClusterSettings| {
            edit(settings.backup.get_or_insert_with(BackupSchedule::with_defaults));
        };
        self.transact(|tx| update(tx, edit_settings, None, &root()))
    }

    fn roll_back(&self, version: u64) -> Result<(), SettingsError> {
        self.transact(|tx| roll_back(tx, version, None, &root()))
    }

    fn save_backup_mark(&self, to: &str, mark: &str) -> bool {
        self.0.run(|tx| save_backup_mark(tx, to, mark, &Caller::system())).unwrap()
    }

    fn backup(&self) -> BackupSchedule {
        self.0.with_view(|view| load_current(view)).unwrap().backup.unwrap()
    }

    fn versions(&self) -> Vec<u64> {
        self.0.with_view(list_versions).unwrap().iter().map(|version| version.version).collect()
    }

    /// Returns the bodies of the cluster's audit events.
    pub(super) fn events(&self) -> Vec<Value> {
        let events = self.0.with_view(|view| view.audit_events("", 1, 1_000)).unwrap();
        events.iter().map(|event| serde_json::from_slice(&event.body).unwrap()).collect()
    }
}

#[test]
fn change_creates_a_version_with_its_author() {
    let fixture = SettingsFixture::new();
    assert_eq!(fixture.0.with_view(|view| load_current(view)).unwrap(), ClusterSettings::default());
    fixture.edit(|backup| " S3://bucket/woad/ ".clone_into(&mut backup.to)).unwrap();
    let expected = BackupSchedule { to: "s3://bucket/woad".into(), ..BackupSchedule::with_defaults() };
    assert_eq!(fixture.backup(), expected);

    fixture.0.set_now(START.plus_ms(5));
    fixture.edit(|backup| backup.keep = 14).unwrap();
    let stored = fixture.0.with_view(|view| load_latest_version(view)).unwrap().unwrap();
    assert_eq!((stored.row.version, stored.row.changed_ms, &*stored.row.author), (2, START.0 + 5, "root"));
    assert_eq!(fixture.versions(), [2, 1]);
    let event = fixture.events().pop().unwrap();
    let field = json!({ "name": "backup.keep", "old": "7", "new": "14" });
    assert_eq!((&event["what"], &event["object"]), (&json!("settings.update"), &json!("2")));
    assert_eq!(event["changes"], json!({ "settings": [field] }));

    // An update that changes nothing creates no version and no event.
    fixture.edit(|backup| "s3://bucket//woad".clone_into(&mut backup.to)).unwrap();
    assert_eq!((fixture.versions().len(), fixture.events().len()), (2, 2));
}

#[test]
fn update_with_a_stale_revision_is_rejected() {
    let fixture = SettingsFixture::with_schedule();
    let seen_revision = fixture.0.with_view(|view| load_latest_version(view)).unwrap().unwrap().revision;
    fixture.edit(|backup| backup.keep = 8).unwrap();
    let unset_backup = |tx: &mut Tx<'_>| update(tx, |settings| settings.backup = None, Some(seen_revision), &root());
    assert_eq!(fixture.transact(unset_backup), Err(SettingsError::ConcurrentChange));
    assert_eq!(
        fixture.transact(|tx| roll_back(tx, 1, Some(seen_revision), &root())),
        Err(SettingsError::ConcurrentChange)
    );
    assert_eq!(fixture.backup().keep, 8);
    // Before the first change, the revision is zero.
    let update_initial = |tx: &mut Tx<'_>| update(tx, |_| (), Some(Revision(0)), &root());
    assert_eq!(
        (SettingsFixture::new().transact(update_initial), fixture.transact(update_initial)),
        (Ok(()), Err(SettingsError::ConcurrentChange))
    );
}

#[test]
fn settings_can_be_rolled_back_to_an_earlier_version() {
    let fixture = SettingsFixture::with_schedule();
    fixture.edit(|backup| backup.keep = 8).unwrap();
    let unset_backup = |tx: &mut Tx<'_>| update(tx, |settings| settings.backup = None, None, &root());
    fixture.transact(unset_backup).unwrap();
    assert_eq!(fixture.0.with_view(|view| load_current(view)).unwrap().backup, None);
    fixture.roll_back(1).unwrap();
    assert_eq!((fixture.backup().keep, fixture.versions()), (7, vec![4, 3, 2, 1]));
    fixture.roll_back(4).unwrap();
    fixture.roll_back(1).unwrap();
    assert_eq!(fixture.versions().len(), 4, "rolling back to identical settings adds no version");
    for unknown_version in [0, 5, u64::MAX] {
        assert_eq!(fixture.roll_back(unknown_version), Err(SettingsError::VersionNotFound(unknown_version)));
    }
}

#[test]
fn the_last_hundred_versions_are_kept() {
    let fixture = SettingsFixture::with_schedule();
    for keep in 8..=107 {
        fixture.edit(|backup| backup.keep = keep).unwrap();
    }
    let versions = fixture.versions();
    assert_eq!((versions.len(), versions[0], versions[99]), (100, 101, 2));
    assert_eq!(fixture.roll_back(1), Err(SettingsError::VersionNotFound(1)));
    fixture.roll_back(2).unwrap();
    assert_eq!((fixture.backup().keep, fixture.versions()[99]), (8, 3));
}

#[test]
fn mark_belongs_to_its_backup_target() {
    let fixture = SettingsFixture::with_schedule();
    assert!(!fixture.save_backup_mark("/srv/other", "m1"), "the directory is not a target of this schedule");
    assert!(fixture.save_backup_mark("/srv/backup", "m1") && fixture.save_backup_mark("/srv/backup", "m1"));
    assert!(!fixture.save_backup_mark("/srv/backup", "m2"), "the directory already has a marker");
    assert_eq!((fixture.backup().target_id.as_str(), fixture.versions()), ("m1", vec![1]));

    fixture.edit(|backup| backup.keep = 8).unwrap();
    assert_eq!(fixture.backup().target_id, "m1");
    fixture.edit(|backup| "/srv/other".clone_into(&mut backup.to)).unwrap();
    assert_eq!(fixture.backup().target_id, "");
    fixture.save_backup_mark("/srv/other", "m2");
    fixture.roll_back(1).unwrap();
    assert_eq!((fixture.backup().to.as_str(), fixture.backup().target_id.as_str()), ("/srv/backup", "m1"));
}

#[test]
fn invalid_schedules_are_rejected() {
    let fixture = SettingsFixture::with_schedule();
    let table: [(ScheduleEdit, &str); 17] = [
        (|backup| backup.to.clear(), "backup.to must be the full path of a directory"),
        (|backup| backup.to = "s3://k:s3cret@bucket/a".into(), "backup.to must be free of credentials"),
        (|backup| backup.credentials_file = "s3cret".into(), "backup.credentials_file must be a full path"),
        (|backup| backup.every_seconds = 9, "between 10 seconds and 31 days, not 9 seconds"),
        (|backup| backup.every_seconds = 32 * 86_400, "not 32 days"),
        (|backup| backup.keep = 0, "backup.keep must be between 1 and 10000, not 0"),
        (|backup| backup.keep_for_seconds = Some(3_600), "between 1 day and 3650 days, not 1 hour"),
        (|backup| backup.keep_for_seconds = Some(u64::MAX), "backup.keep_for must be"),
        (|backup| backup.ship_log_seconds = 0, "between 1 second and 1 hour, not 0 seconds"),
        (|backup| backup.log_cap_bytes = 1_000, "between 1 MiB and 1 TiB, not 1000 bytes"),
        (|backup| backup.log_cap_bytes = u64::MAX, "backup.log_cap must be"),
        (|backup| backup.drill_every_seconds = Some(9), "backup.drill_every must be between 10 seconds and 366 days"),
        (|backup| backup.recipients = vec![ANNA.into(), "s3cret".into()], "key 2 is invalid"),
        (|backup| backup.recipients = vec![ANNA.replace("ql3", "ql4")], "key 1 is invalid"),
        (|backup| backup.recipients = vec!["age1yubikey1s3cret".into()], "key 1 is invalid"),
        (|backup| backup.recipients = vec!["AGE-SECRET-KEY-1S3CRET".into()], "not private keys"),
        (|backup| backup.recipients = (0..17).map(public_key).collect(), "at most 16 keys, not 17"),
    ];
    for (edit, reason) in table {
        let text = fixture.edit(edit).unwrap_err().to_string();
        assert!(text.contains(reason) && !text.to_lowercase().contains("s3cret"), "{text}");
    }
    assert_eq!((fixture.versions(), fixture.events().len()), (vec![1], 1), "invalid settings are not stored");
}

fn public_key(number: u8) -> String {
    let age = bech32::Hrp::parse("age").unwrap();
    bech32::encode::<bech32::Bech32>(age, &[number; 32]).unwrap()
}

#[test]
fn pasted_public_keys_are_normalised() {
    let fixture = SettingsFixture::with_schedule();
    let pasted = [ANNA.to_uppercase(), format!(" {BERT}\n"), ANNA.to_owned()];
    fixture.edit(|backup| backup.recipients = pasted.to_vec()).unwrap();
    assert_eq!(fixture.backup().recipients, [ANNA, BERT]);
}

#[test]
fn only_operators_change_settings() {
    let fixture = SettingsFixture::with_schedule();
    let anonymous = Caller::anonymous(None, "r");
    let denied = [
        fixture.0.run(|tx| update(tx, |settings| settings.backup = None, None, &anonymous)).map(drop),
        fixture.0.run(|tx| roll_back(tx, 1, None, &anonymous)).map(drop),
        fixture.0.run(|tx| save_backup_mark(tx, "/srv/backup", "m", &anonymous)).map(drop),
    ];
    assert!(denied.iter().all(|done| matches!(done, Err(StoreError::Denied(_)))), "{denied:?}");
}

#[test]
fn settings_require_a_higher_cluster_level() {
    let fixture = SettingsFixture::new();
    let first = ApplyPosition { level: ClusterLevel::FIRST, ..ApplyPosition::default() };
    fixture.0.kv().write(Batch { writes: vec![first.to_write_op()] }).unwrap();
    let new = ClusterSettings { backup: Some(BackupSchedule { to: "/a".into(), ..BackupSchedule::with_defaults() }) };
    let result = fixture.0.run(|tx| update(tx, |settings| settings.clone_from(&new), None, &root()));
    assert!(matches!(result, Err(StoreError::LevelTooLow("cluster settings"))), "{result:?}");
    assert_eq!(fixture.0.with_view(|view| load_current(view)).unwrap(), ClusterSettings::default());
}

/// Simulates a newer release, which writes a schedule field and a settings section that this release does not know.
#[test]
fn unknown_fields_of_a_newer_release_are_preserved() {
    let in_schedule = b"\xa0\x06\x07";
    let part = b"\xa2\x06\x01x";
    let fixture = SettingsFixture::with_schedule();
    let write_newer_settings = |tx: &mut Tx<'_>| {
        let mut row = load_latest_version(tx)?.unwrap().row;
        let schedule = [&row.settings()?.backup.unwrap().encode_to_vec()[..], in_schedule].concat();
        row.settings = [&[0x0a, u8::try_from(schedule.len()).unwrap()], &schedule[..], part].concat();
        let _ = tx.put::<LatestSettings>((), row)?;
        Ok(raft_store_core::TxDecision::Commit(()))
    };
    fixture.0.run(write_newer_settings).unwrap();
    let is_stored = |part: &[u8]| {
        let bytes = fixture.0.with_view(|view| load_latest_version(view)).unwrap().unwrap().row.settings;
        bytes.windows(part.len()).any(|window| window == part)
    };
    fixture.edit(|backup| backup.keep = 8).unwrap();
    assert!(is_stored(in_schedule) && is_stored(part) && fixture.backup().keep == 8);
    fixture.transact(|tx| update(tx, |settings| settings.backup = None, None, &root())).unwrap();
    assert!(!is_stored(in_schedule) && is_stored(part), "the field is removed together with the schedule");
    fixture.roll_back(1).unwrap();
    assert!(is_stored(in_schedule) && is_stored(part) && fixture.backup().keep == 7);
}

#[test]
fn record_encodings_are_stable() {
    let backup = BackupSchedule {
        to: "s3://bucket/woad".into(),
        every_seconds: 1,
        keep: 2,
        keep_for_seconds: Some(3),
        ship_log_seconds: 4,
        log_cap_bytes: 5,
        recipients: vec![ANNA.into(), BERT.into()],
        credentials_file: "/etc/woad/backup.credentials".into(),
        target_id: "mark".into(),
        drill_every_seconds: Some(6),
    };
    let settings = record::encode(&ClusterSettings { backup: Some(backup) }, &[]).unwrap();
    let drill = Some(record::LastDrill { ended_ms: 8, failure: "why".into(), succeeded_ms: 9 });
    let version = SettingsVersion { version: 6, changed_ms: 7, author: "root".into(), settings, drill };
    compare_golden("records-settings.txt", &format!("cluster settings: {}\n", hex(&version.encode_to_vec())));
}
