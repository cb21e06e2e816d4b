//! An in-memory realm with two administrators, a help desk user, two ordinary users and two clients.

use std::ops::Deref;

use raft_store_core::{Read as _, Revision, Tx, TxDecision, View};
use serde_json::Value;
use woad_identity::client::{ClientPatch, NewClient};
use woad_identity::group::{self, NewGroup, Span};
use woad_identity::restore::{self, RestorePlan, Restored};
use woad_identity::role::{Holder, Role};
use woad_identity::step::NoStep;
use woad_identity::user::Provenance;
use woad_identity::{Caller, ClientId, GroupId, UserId, session};
pub(crate) use woad_test_realm::vo;
use woad_test_realm::{NOW_MS, TestRealm, cheap_password};

use woad_authorization::Done;
use woad_authorization::report::{self, Report, Table};
use woad_authorization::role::{self, RoleFields, RoleName};

/// Administrators.
pub(crate) const ADA: UserId = UserId([0xa1; 16]);
pub(crate) const OLAF: UserId = UserId([0xa2; 16]);
/// The user administrator (help desk).
pub(crate) const HELEN: UserId = UserId([0xa3; 16]);
pub(crate) const MIRA: UserId = UserId([0xb1; 16]);
pub(crate) const BEN: UserId = UserId([0xb2; 16]);
pub(crate) const FOR_EVER: Span = Span { starts_ms: 0, ends_ms: 0 };
/// The error that [`World::run`] returns when the caller lacks the permission.
pub(crate) const DENIED: &str = "denied";
pub(crate) const HOUR_MS: u64 = 3_600_000;

pub(crate) struct World(TestRealm);

impl Deref for World {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

pub(crate) fn root() -> Caller {
    Caller::operator("root", None, "r1")
}

pub(crate) fn named(text: &str) -> RoleName {
    role::named(text).unwrap()
}

pub(crate) const fn gid(number: u8) -> GroupId {
    GroupId([number; 16])
}

/// Returns the timestamp `hours` hours after the realm was created.
pub(crate) const fn hour(hours: u64) -> u64 {
    NOW_MS + hours * HOUR_MS
}

/// Converts a domain error to a string with its code and message.
fn said<T>(done: Done<T>) -> Result<T, String> {
    match done {
        Ok(value) => Ok(value),
        Err(NoStep::Refused(refused)) => Err(format!("{}: {refused}", refused.code)),
        Err(NoStep::Abort(abort)) if abort.denial().is_some() => Err(DENIED.to_owned()),
        Err(NoStep::Abort(abort)) => panic!("{abort:?}"),
    }
}

/// Asserts that the operation failed with an error that contains `words`.
#[track_caller]
pub(crate) fn refused<T: std::fmt::Debug>(done: Result<T, String>, words: &str) {
    let why = done.unwrap_err();
    assert!(why.contains(words), "{why}");
}

/// Returns the cells of the given columns, with each row joined into one string, sorted.
pub(crate) fn cells(table: &Table, columns: &[&str]) -> Vec<String> {
    let cell = |row: &[Value], name: &str| match &row[table.columns.iter().position(|one| *one == name).unwrap()] {
        Value::String(text) => text.clone(),
        Value::Null => "-".to_owned(),
        other => other.to_string(),
    };
    let mut all: Vec<String> =
        table.rows.iter().map(|row| columns.iter().map(|name| cell(row, name)).collect::<Vec<_>>().join(" ")).collect();
    all.sort();
    all
}

impl World {
    pub(crate) fn new() -> Self {
        let world = Self(TestRealm::new(woad_http::tables()));
        for (id, name) in [(ADA, "ada"), (OLAF, "olaf"), (HELEN, "helen"), (MIRA, "mira"), (BEN, "ben")] {
            world.person(id, name, name, Some(&cheap_password()));
        }
        for (id, role) in [(ADA, Role::Administrator), (OLAF, Role::Administrator), (HELEN, Role::PeopleAdministrator)]
        {
            world.decided(|tx| woad_identity::role::grant(tx, &vo(), role, Holder::Person(id), None, &root()));
        }
        world.application("wiki");
        world.application("batch");
        world
    }

    /// Returns a copy of the current state that later changes to this fixture do not affect.
    pub(crate) fn restore_point(&self) -> Self {
        Self(TestRealm { memory: self.memory.fork(Revision(self.revision().0 + 1)) })
    }

    /// Restores this state, with `last` as the last known state.
    pub(crate) fn restore(&self, last: &Self) -> Self {
        let new = Self(TestRealm { memory: self.memory.fork(Revision(1 << 44)) });
        let run = |past: &View<'_>, last: &View<'_>| {
            let restored = Restored {
                life: 1,
                tag: woad_identity::restore::IncarnationTag::generate(|bytes| bytes.fill(1)),
                point: past.revision(),
                point_time: past.now(),
                backup: "backup-1".into(),
                sessions_go_on: false,
                left_out: Vec::new(),
                by: root(),
            };
            let plan = RestorePlan::new(past, last, restore::withdrawals_since(past, last)?)?;
            for step in plan.steps(past, last, &restored)? {
                new.commit(|tx| step(tx).unwrap());
            }
            Ok(())
        };
        self.memory.look(|past| Ok(last.memory.look(|last| run(past, last)))).unwrap().unwrap();
        new
    }

    pub(crate) fn application(&self, id: &str) {
        let fields = ClientPatch {
            client_name: Some(id.into()),
            grant_types: Some(vec!["client_credentials".into()]),
            scope: Some("storage.read:/ compute.create".into()),
            ..ClientPatch::default()
        };
        self.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
    }

    /// Creates `count` more users, named `p0`, `p1` and so on.
    pub(crate) fn crowd(&self, count: u8) -> Vec<UserId> {
        let make = |number| {
            let id = UserId([[7; 8], [number; 8]].concat().try_into().unwrap());
            self.person(id, &format!("p{number}"), "", None);
            id
        };
        (0..count).map(make).collect()
    }

    /// Signs the user in and returns them as a caller.
    pub(crate) fn caller(&self, user_name: &str) -> Caller {
        let hash = self.session_of(user_name).hash();
        Caller::session(&self.memory.look(|view| session::live(view, &vo(), &hash)).unwrap().unwrap(), None, "r1")
    }

    /// Runs `change` in a transaction and commits it unless it fails.
    pub(crate) fn run<T>(&self, mut change: impl FnMut(&mut Tx<'_>) -> Done<T>) -> Result<T, String> {
        said(
            self.memory
                .run(|tx| {
                    Ok(match change(tx) {
                        Ok(value) if tx.has_written() => TxDecision::Commit(Ok(value)),
                        other => TxDecision::NoWrite(other),
                    })
                })
                .unwrap(),
        )
    }

    pub(crate) fn look<T>(&self, read: impl FnOnce(&View<'_>) -> Done<T>) -> Result<T, String> {
        said(self.memory.look(|view| Ok(read(view))).unwrap())
    }

    pub(crate) fn group(&self, number: u8, name: &str, parent: Option<u8>) -> GroupId {
        let new = NewGroup {
            id: gid(number),
            name: name.to_owned(),
            parent: parent.map(gid),
            description: String::new(),
            labels: Vec::new(),
            attributes: Vec::new(),
            external_id: String::new(),
            manager: None,
        };
        self.decided(|tx| group::create(tx, &vo(), &new, &root())).key.1
    }

    pub(crate) fn join(&self, person: UserId, group: GroupId) {
        self.decided(|tx| group::add_member(tx, &vo(), person, group, None, Provenance::Administrator, &root()));
    }

    pub(crate) fn define_as(
        &self,
        role: &str,
        includes: &[&str],
        needs_approval: bool,
        caller: &Caller,
    ) -> Result<(), String> {
        let includes = includes.iter().map(|&name| name.to_owned()).collect();
        let fields = RoleFields { description: String::new(), includes, needs_approval };
        self.run(|tx| role::define(tx, &vo(), &named(role), &fields, caller))
    }

    pub(crate) fn define(&self, role: &str, includes: &[&str]) {
        self.define_as(role, includes, false, &root()).unwrap();
    }

    pub(crate) fn give(&self, role: &str, holder: Holder) {
        self.run(|tx| role::grant(tx, &vo(), (&named(role), holder), FOR_EVER, &root())).unwrap();
    }

    /// Runs a report until it is complete or has `most` rows.
    pub(crate) fn fill(&self, mut report: Report, most: usize) -> Table {
        while self.look(|view| report.step(view, most)).unwrap() {}
        report.into_table()
    }

    pub(crate) fn begin(&self, name: &str, asked: &[(&str, &str)], caller: &Caller) -> Result<Report, String> {
        self.look(|view| report::begin(view, &vo(), name, &asked.iter().copied().collect(), caller))
    }

    pub(crate) fn report(&self, name: &str, asked: &[(&str, &str)]) -> Table {
        self.fill(self.begin(name, asked, &root()).unwrap(), usize::MAX)
    }

    /// Returns the client roles that a user currently holds.
    pub(crate) fn roles_of(&self, user_name: &str) -> Vec<String> {
        let all = cells(&self.report("access", &[("user", user_name)]), &["kind", "access"]);
        let mut roles: Vec<String> =
            all.iter().filter_map(|row| row.strip_prefix("role ")).map(str::to_owned).collect();
        roles.dedup();
        roles
    }
}
