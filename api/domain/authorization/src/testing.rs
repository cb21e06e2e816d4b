//! An in-memory realm with two administrators, a help desk user, two ordinary users and two clients.

use std::ops::Deref;

use raft_store_core::{Read as _, Revision, Tx, TxDecision, View};
use serde_json::Value;
use woad_identity::authentication::session;
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::restore::{self, RestoreInfo, RestorePlan};
use woad_identity::transaction_step::OperationError;
use woad_identity::users::admin_role::{Role, RoleHolder};
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, ClientId, GroupId, UserId};
pub(crate) use woad_test_realm::vo;
use woad_test_realm::{NOW_MS, TestRealm, cheap_password_hash};

use woad_authorization::AuthorizationResult;
use woad_authorization::report::{self, ReportTable, RunningReport};
use woad_authorization::role::{self, RoleName, RoleSettings};

/// Administrators.
pub(crate) const ADA: UserId = UserId([0xa1; 16]);
pub(crate) const OLAF: UserId = UserId([0xa2; 16]);
/// The user administrator (help desk).
pub(crate) const HELEN: UserId = UserId([0xa3; 16]);
pub(crate) const MIRA: UserId = UserId([0xb1; 16]);
pub(crate) const BEN: UserId = UserId([0xb2; 16]);
pub(crate) const UNLIMITED: MembershipPeriod = MembershipPeriod { starts_ms: 0, expires_ms: 0 };
/// The error that [`Fixture::run`] returns when the caller lacks the permission.
pub(crate) const DENIED: &str = "denied";
pub(crate) const HOUR_MS: u64 = 3_600_000;

pub(crate) struct Fixture(TestRealm);

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

pub(crate) fn root() -> Caller {
    Caller::operator("root", None, "r1")
}

pub(crate) fn role_name(text: &str) -> RoleName {
    role::parse_name(text).unwrap()
}

pub(crate) const fn gid(number: u8) -> GroupId {
    GroupId([number; 16])
}

/// Returns the timestamp `hours` hours after the realm was created.
pub(crate) const fn hour(hours: u64) -> u64 {
    NOW_MS + hours * HOUR_MS
}

/// Converts a domain error to a string with its code and message.
fn stringify_error<T>(result: AuthorizationResult<T>) -> Result<T, String> {
    match result {
        Ok(value) => Ok(value),
        Err(OperationError::Rejected(error)) => Err(format!("{}: {error}", error.code)),
        Err(OperationError::Abort(abort)) if abort.denial().is_some() => Err(DENIED.to_owned()),
        Err(OperationError::Abort(abort)) => panic!("{abort:?}"),
    }
}

/// Asserts that the operation failed with an error that contains `expected`.
#[track_caller]
pub(crate) fn assert_rejected<T: std::fmt::Debug>(result: Result<T, String>, expected: &str) {
    let reason = result.unwrap_err();
    assert!(reason.contains(expected), "{reason}");
}

/// Returns the cells of the given columns, with each row joined into one string, sorted.
pub(crate) fn cells(table: &ReportTable, columns: &[&str]) -> Vec<String> {
    let cell = |row: &[Value], name: &str| match &row[table.columns.iter().position(|column| *column == name).unwrap()]
    {
        Value::String(text) => text.clone(),
        Value::Null => "-".to_owned(),
        other => other.to_string(),
    };
    let mut lines: Vec<String> =
        table.rows.iter().map(|row| columns.iter().map(|name| cell(row, name)).collect::<Vec<_>>().join(" ")).collect();
    lines.sort();
    lines
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let fixture = Self(TestRealm::new(woad_http::tables()));
        for (id, name) in [(ADA, "ada"), (OLAF, "olaf"), (HELEN, "helen"), (MIRA, "mira"), (BEN, "ben")] {
            fixture.insert_user(id, name, name, Some(&cheap_password_hash()));
        }
        for (id, role) in [(ADA, Role::Administrator), (OLAF, Role::Administrator), (HELEN, Role::UserAdministrator)] {
            fixture.run_operation(|tx| {
                woad_identity::users::admin_role::grant(tx, &vo(), role, RoleHolder::User(id), None, &root())
            });
        }
        fixture.create_client("wiki");
        fixture.create_client("batch");
        fixture
    }

    /// Returns a copy of the current state that later changes to this fixture do not affect.
    pub(crate) fn restore_point(&self) -> Self {
        Self(TestRealm { memory_store: self.memory_store.fork(Revision(self.revision().0 + 1)) })
    }

    /// Restores this state, with `last` as the last known state.
    pub(crate) fn restore(&self, last: &Self) -> Self {
        let new = Self(TestRealm { memory_store: self.memory_store.fork(Revision(1 << 44)) });
        let run = |restore_point: &View<'_>, last: &View<'_>| {
            let restored = RestoreInfo {
                incarnation: 1,
                tag: woad_identity::restore::IncarnationTag::generate(|bytes| bytes.fill(1)),
                restored_revision: restore_point.revision(),
                restore_point_time: restore_point.now(),
                backup: "backup-1".into(),
                keeps_sessions: false,
                excluded_authors: Vec::new(),
                operator: root(),
            };
            let plan = RestorePlan::new(restore_point, last, restore::revocations_since(restore_point, last)?)?;
            for step in plan.steps(restore_point, last, &restored)? {
                new.commit(|tx| step(tx).unwrap());
            }
            Ok(())
        };
        self.memory_store.with_view(|past| Ok(last.memory_store.with_view(|last| run(past, last)))).unwrap().unwrap();
        new
    }

    pub(crate) fn create_client(&self, id: &str) {
        let fields = ClientPatch {
            client_name: Some(id.into()),
            grant_types: Some(vec!["client_credentials".into()]),
            scope: Some("storage.read:/ compute.create".into()),
            ..ClientPatch::default()
        };
        self.insert_client(
            "vo",
            &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false },
        );
    }

    /// Creates `count` more users, named `p0`, `p1` and so on.
    pub(crate) fn create_users(&self, count: u8) -> Vec<UserId> {
        let create = |number| {
            let id = UserId([[7; 8], [number; 8]].concat().try_into().unwrap());
            self.insert_user(id, &format!("p{number}"), "", None);
            id
        };
        (0..count).map(create).collect()
    }

    /// Signs the user in and returns them as a caller.
    pub(crate) fn caller(&self, user_name: &str) -> Caller {
        let hash = self.sign_in_user(user_name).hash();
        Caller::session(
            &self.memory_store.with_view(|view| session::validate(view, &vo(), &hash)).unwrap().unwrap(),
            None,
            "r1",
        )
    }

    /// Runs `change` in a transaction and commits it unless it fails.
    pub(crate) fn run<T>(&self, mut change: impl FnMut(&mut Tx<'_>) -> AuthorizationResult<T>) -> Result<T, String> {
        stringify_error(
            self.memory_store
                .run(|tx| {
                    Ok(match change(tx) {
                        Ok(value) if tx.has_written() => TxDecision::Commit(Ok(value)),
                        other => TxDecision::NoWrite(other),
                    })
                })
                .unwrap(),
        )
    }

    pub(crate) fn read<T>(&self, read: impl FnOnce(&View<'_>) -> AuthorizationResult<T>) -> Result<T, String> {
        stringify_error(self.memory_store.with_view(|view| Ok(read(view))).unwrap())
    }

    pub(crate) fn create_group(&self, number: u8, name: &str, parent: Option<u8>) -> GroupId {
        let new = NewGroup {
            id: gid(number),
            name: name.to_owned(),
            parent: parent.map(gid),
            description: String::new(),
            labels: Vec::new(),
            attributes: Vec::new(),
            external_id: String::new(),
            source: None,
        };
        self.run_operation(|tx| group::create(tx, &vo(), &new, &root())).key.1
    }

    pub(crate) fn join(&self, user: UserId, group: GroupId) {
        self.run_operation(|tx| group::add_member(tx, &vo(), user, group, None, Provenance::Administrator, &root()));
    }

    /// Defines or redefines a role as one that needs no approval.
    pub(crate) fn define_role_as(&self, role: &str, includes: &[&str], caller: &Caller) -> Result<(), String> {
        let includes = includes.iter().map(|&name| name.to_owned()).collect();
        let fields = RoleSettings { description: String::new(), includes, needs_approval: false };
        self.run(|tx| role::define(tx, &vo(), &role_name(role), &fields, caller))
    }

    pub(crate) fn define_role_needing_approval(&self, role: &str, caller: &Caller) -> Result<(), String> {
        let fields = RoleSettings { needs_approval: true, ..RoleSettings::default() };
        self.run(|tx| role::define(tx, &vo(), &role_name(role), &fields, caller))
    }

    pub(crate) fn define_role(&self, role: &str, includes: &[&str]) {
        self.define_role_as(role, includes, &root()).unwrap();
    }

    pub(crate) fn grant_role(&self, role: &str, holder: RoleHolder) {
        self.run(|tx| role::grant(tx, &vo(), &role_name(role), holder, UNLIMITED, &root())).unwrap();
    }

    /// Runs a report until it is complete or has `max_rows` rows.
    pub(crate) fn run_report(&self, mut report: RunningReport, max_rows: usize) -> ReportTable {
        while self.read(|view| report.step(view, max_rows)).unwrap() {}
        report.into_table()
    }

    pub(crate) fn begin_report(
        &self,
        name: &str,
        parameters: &[(&str, &str)],
        caller: &Caller,
    ) -> Result<RunningReport, String> {
        self.read(|view| report::start(view, &vo(), name, &parameters.iter().copied().collect(), caller))
    }

    /// Runs a whole report, and checks that the in-memory lists do not change its result.
    pub(crate) fn report(&self, name: &str, parameters: &[(&str, &str)]) -> ReportTable {
        let table = self.run_report(self.begin_report(name, parameters, &root()).unwrap(), usize::MAX);
        let parameters: report::ReportParameters = parameters.iter().copied().collect();
        if report::uses_lists(name, &parameters) {
            let lists = self.lists();
            let narrowed =
                self.read(|view| report::start_with_lists(view, &vo(), name, &parameters, Some(&lists), &root()));
            assert_eq!(self.run_report(narrowed.unwrap(), usize::MAX), table);
        }
        table
    }

    /// Returns the client roles that a user currently holds.
    pub(crate) fn roles_of(&self, user_name: &str) -> Vec<String> {
        let access_rows = cells(&self.report("access", &[("user", user_name)]), &["kind", "access"]);
        let mut roles: Vec<String> =
            access_rows.iter().filter_map(|row| row.strip_prefix("role ")).map(str::to_owned).collect();
        roles.dedup();
        roles
    }
}
