use std::sync::Arc;

use prost::Message;
use raft_store_core::apply::Position;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Batch, Kv as _, Level, Revision, StoreError, Tx};
use serde_json::{Value, json};

use super::*;
use crate::Decided;
use crate::access::Caller;
use crate::golden::{compare as compare_golden, hex};
use crate::testing::{START, root};

const ANNA: &str = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
const BERT: &str = "age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg";

type Edit = fn(&mut BackupSchedule);

pub(super) struct World(pub(super) Arc<MemoryStore>);

impl World {
    fn new() -> Self {
        Self(MemoryStore::new(START, crate::tables()))
    }

    /// Creates a fixture with backups to a directory.
    pub(super) fn with_schedule() -> Self {
        let world = Self::new();
        world.edit(|backup| "/srv/backup".clone_into(&mut backup.to)).unwrap();
        world
    }

    fn decided<T, E>(&self, f: impl FnMut(&mut Tx<'_>) -> Decided<T, E>) -> Result<T, E> {
        self.0.run(f).unwrap()
    }

    /// Changes the schedule, creating one if there is none.
    pub(super) fn edit(&self, edit: impl Fn(&mut BackupSchedule)) -> Result<(), SettingsError> {
        let edit = |settings: &mut ClusterSettings| {
            edit(settings.backup.get_or_insert_with(BackupSchedule::with_defaults));
        };
        self.decided(|tx| update(tx, edit, None, &root()))
    }

    fn roll_back(&self, version: u64) -> Result<(), SettingsError> {
        self.decided(|tx| roll_back(tx, version, None, &root()))
    }

    fn note_mark(&self, to: &str, mark: &str) -> bool {
        self.0.run(|tx| note_mark(tx, to, mark, &Caller::system())).unwrap()
    }

    fn backup(&self) -> BackupSchedule {
        self.0.look(|view| current(view)).unwrap().backup.unwrap()
    }

    fn versions(&self) -> Vec<u64> {
        self.0.look(history).unwrap().iter().map(|one| one.version).collect()
    }

    /// Returns the bodies of the cluster's audit events.
    pub(super) fn events(&self) -> Vec<Value> {
        let events = self.0.look(|view| view.audit_events("", 1, 1_000)).unwrap();
        events.iter().map(|event| serde_json::from_slice(&event.body).unwrap()).collect()
    }
}

#[test]
fn a_change_makes_a_version_that_says_who_made_it() {
    let world = World::new();
    assert_eq!(world.0.look(|view| current(view)).unwrap(), ClusterSettings::default());
    world.edit(|backup| " S3://bucket/woad/ ".clone_into(&mut backup.to)).unwrap();
    let expected = BackupSchedule { to: "s3://bucket/woad".into(), ..BackupSchedule::with_defaults() };
    assert_eq!(world.backup(), expected);

    world.0.set_now(START.plus_ms(5));
    world.edit(|backup| backup.keep = 14).unwrap();
    let stored = world.0.look(|view| newest(view)).unwrap().unwrap();
    assert_eq!((stored.row.version, stored.row.changed_ms, &*stored.row.by), (2, START.0 + 5, "root"));
    assert_eq!(world.versions(), [2, 1]);
    let event = world.events().pop().unwrap();
    let field = json!({ "name": "backup.keep", "old": "7", "new": "14" });
    assert_eq!((&event["what"], &event["object"]), (&json!("settings.update"), &json!("2")));
    assert_eq!(event["changes"], json!({ "settings": [field] }));

    // An update that changes nothing creates no version and no event.
    world.edit(|backup| "s3://bucket//woad".clone_into(&mut backup.to)).unwrap();
    assert_eq!((world.versions().len(), world.events().len()), (2, 2));
}

#[test]
fn who_saw_an_older_state_is_told() {
    let world = World::with_schedule();
    let seen = world.0.look(|view| newest(view)).unwrap().unwrap().revision;
    world.edit(|backup| backup.keep = 8).unwrap();
    let unset = |tx: &mut Tx<'_>| update(tx, |settings| settings.backup = None, Some(seen), &root());
    assert_eq!(world.decided(unset), Err(SettingsError::Changed));
    assert_eq!(world.decided(|tx| roll_back(tx, 1, Some(seen), &root())), Err(SettingsError::Changed));
    assert_eq!(world.backup().keep, 8);
    // Before the first change, the revision is zero.
    let first = |tx: &mut Tx<'_>| update(tx, |_| (), Some(Revision(0)), &root());
    assert_eq!((World::new().decided(first), world.decided(first)), (Ok(()), Err(SettingsError::Changed)));
}

#[test]
fn an_earlier_version_can_count_again() {
    let world = World::with_schedule();
    world.edit(|backup| backup.keep = 8).unwrap();
    let none = |tx: &mut Tx<'_>| update(tx, |settings| settings.backup = None, None, &root());
    world.decided(none).unwrap();
    assert_eq!(world.0.look(|view| current(view)).unwrap().backup, None);
    world.roll_back(1).unwrap();
    assert_eq!((world.backup().keep, world.versions()), (7, vec![4, 3, 2, 1]));
    world.roll_back(4).unwrap();
    world.roll_back(1).unwrap();
    assert_eq!(world.versions().len(), 4, "these are the same settings");
    for none in [0, 5, u64::MAX] {
        assert_eq!(world.roll_back(none), Err(SettingsError::NoVersion(none)));
    }
}

#[test]
fn the_last_hundred_versions_are_kept() {
    let world = World::with_schedule();
    for keep in 8..=107 {
        world.edit(|backup| backup.keep = keep).unwrap();
    }
    let versions = world.versions();
    assert_eq!((versions.len(), versions[0], versions[99]), (100, 101, 2));
    assert_eq!(world.roll_back(1), Err(SettingsError::NoVersion(1)));
    world.roll_back(2).unwrap();
    assert_eq!((world.backup().keep, world.versions()[99]), (8, 3));
}

#[test]
fn a_mark_belongs_to_its_place() {
    let world = World::with_schedule();
    assert!(!world.note_mark("/srv/other", "m1"), "no place of this schedule");
    assert!(world.note_mark("/srv/backup", "m1") && world.note_mark("/srv/backup", "m1"));
    assert!(!world.note_mark("/srv/backup", "m2"), "it has one");
    assert_eq!((world.backup().mark.as_str(), world.versions()), ("m1", vec![1]));

    world.edit(|backup| backup.keep = 8).unwrap();
    assert_eq!(world.backup().mark, "m1");
    world.edit(|backup| "/srv/other".clone_into(&mut backup.to)).unwrap();
    assert_eq!(world.backup().mark, "");
    world.note_mark("/srv/other", "m2");
    world.roll_back(1).unwrap();
    assert_eq!((world.backup().to.as_str(), world.backup().mark.as_str()), ("/srv/backup", "m1"));
}

#[test]
fn what_a_schedule_cannot_be_is_refused() {
    let world = World::with_schedule();
    let table: [(Edit, &str); 17] = [
        (|backup| backup.to.clear(), "backup.to must be the full path of a folder"),
        (|backup| backup.to = "s3://k:s3cret@bucket/a".into(), "backup.to must be without user, password and key"),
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
        (|backup| backup.recipients = vec![ANNA.into(), "s3cret".into()], "number 2 is not one"),
        (|backup| backup.recipients = vec![ANNA.replace("ql3", "ql4")], "number 1 is not one"),
        (|backup| backup.recipients = vec!["age1yubikey1s3cret".into()], "number 1 is not one"),
        (|backup| backup.recipients = vec!["AGE-SECRET-KEY-1S3CRET".into()], "a private key was given"),
        (|backup| backup.recipients = (0..17).map(public_key).collect(), "at most 16 keys, not 17"),
    ];
    for (edit, why) in table {
        let text = world.edit(edit).unwrap_err().to_string();
        assert!(text.contains(why) && !text.to_lowercase().contains("s3cret"), "{text}");
    }
    assert_eq!((world.versions(), world.events().len()), (vec![1], 1), "nothing of it is stored");
}

fn public_key(number: u8) -> String {
    let age = bech32::Hrp::parse("age").unwrap();
    bech32::encode::<bech32::Bech32>(age, &[number; 32]).unwrap()
}

#[test]
fn public_keys_are_taken_as_they_are_pasted() {
    let world = World::with_schedule();
    let pasted = [ANNA.to_uppercase(), format!(" {BERT}\n"), ANNA.to_owned()];
    world.edit(|backup| backup.recipients = pasted.to_vec()).unwrap();
    assert_eq!(world.backup().recipients, [ANNA, BERT]);
}

#[test]
fn only_operators_change_settings() {
    let world = World::with_schedule();
    let nobody = Caller::anonymous(None, "r");
    let denied = [
        world.0.run(|tx| update(tx, |settings| settings.backup = None, None, &nobody)).map(drop),
        world.0.run(|tx| roll_back(tx, 1, None, &nobody)).map(drop),
        world.0.run(|tx| note_mark(tx, "/srv/backup", "m", &nobody)).map(drop),
    ];
    assert!(denied.iter().all(|done| matches!(done, Err(StoreError::Denied(_)))), "{denied:?}");
}

#[test]
fn an_older_cluster_has_to_be_raised_first() {
    let world = World::new();
    let first = Position { level: Level::FIRST, ..Position::default() };
    world.0.kv().write(Batch { writes: vec![first.write()] }).unwrap();
    let new = ClusterSettings { backup: Some(BackupSchedule { to: "/a".into(), ..BackupSchedule::with_defaults() }) };
    let done = world.0.run(|tx| update(tx, |settings| settings.clone_from(&new), None, &root()));
    assert!(matches!(done, Err(StoreError::Level("cluster settings"))), "{done:?}");
    assert_eq!(world.0.look(|view| current(view)).unwrap(), ClusterSettings::default());
}

/// Simulates a newer release, which writes a schedule field and a settings section that this release does not know.
#[test]
fn what_a_newer_program_wrote_stays() {
    let (in_schedule, part) = (b"\xa0\x06\x07", b"\xa2\x06\x01x");
    let world = World::with_schedule();
    let newer = |tx: &mut Tx<'_>| {
        let mut row = newest(tx)?.unwrap().row;
        let schedule = [&row.settings()?.backup.unwrap().encode_to_vec()[..], in_schedule].concat();
        row.settings = [&[0x0a, u8::try_from(schedule.len()).unwrap()], &schedule[..], part].concat();
        let _ = tx.put::<NewestSettings>((), row)?;
        Ok(raft_store_core::TxDecision::Commit(()))
    };
    world.0.run(newer).unwrap();
    let holds = |part: &[u8]| {
        let bytes = world.0.look(|view| newest(view)).unwrap().unwrap().row.settings;
        bytes.windows(part.len()).any(|window| window == part)
    };
    world.edit(|backup| backup.keep = 8).unwrap();
    assert!(holds(in_schedule) && holds(part) && world.backup().keep == 8);
    world.decided(|tx| update(tx, |settings| settings.backup = None, None, &root())).unwrap();
    assert!(!holds(in_schedule) && holds(part), "it went with the schedule");
    world.roll_back(1).unwrap();
    assert!(holds(in_schedule) && holds(part) && world.backup().keep == 7);
}

#[test]
fn bytes_of_each_record() {
    let backup = BackupSchedule {
        to: "s3://bucket/woad".into(),
        every_seconds: 1,
        keep: 2,
        keep_for_seconds: Some(3),
        ship_log_seconds: 4,
        log_cap_bytes: 5,
        recipients: vec![ANNA.into(), BERT.into()],
        credentials_file: "/etc/woad/backup.credentials".into(),
        mark: "mark".into(),
        drill_every_seconds: Some(6),
    };
    let settings = record::encode(&ClusterSettings { backup: Some(backup) }, &[]).unwrap();
    let drill = Some(record::LastDrill { ended_ms: 8, fault: "why".into(), succeeded_ms: 9 });
    let version = SettingsVersion { version: 6, changed_ms: 7, by: "root".into(), settings, drill };
    compare_golden("records-settings.txt", &format!("cluster settings: {}\n", hex(&version.encode_to_vec())));
}
