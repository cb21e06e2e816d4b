//! A report's table, and the steps that fill it.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Key, StoredRecord, Table as Records, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::users::user::Users;
use woad_identity::{Caller, RealmId, RecordKey as _, UserId, unchecked};

use crate::error::{AuthorizationError, AuthorizationResult};

/// The number of records that one step examines, which takes about a millisecond.
const RECORDS_PER_STEP: usize = 25;

/// One value for each column.
pub(super) type ReportRow = Vec<Value>;
/// The names of the columns.
pub(super) type ReportColumns = &'static [&'static str];
/// A function that adds the next rows to a table, and returns whether more remain.
pub(super) type ReportStep =
    Box<dyn FnMut(&View<'_>, &StoredRecord<Realms>, &mut ReportTable) -> AuthorizationResult<bool> + Send>;

/// The result of a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Report")]
pub struct ReportTable {
    /// The names of the columns.
    pub columns: ReportColumns,
    /// Whether no rows follow these and none are missing among them.
    pub complete: bool,
    /// The value of `after` for the next page.
    pub next: Option<String>,
    /// A description of the data that is unavailable, because of which rows may be missing or superfluous.
    pub missing: Option<&'static str>,
    /// The rows, each with one value per column.
    pub rows: Vec<ReportRow>,
}

/// A report in progress.
pub struct RunningReport {
    table: ReportTable,
    step: ReportStep,
    authorization: (RealmId, Caller, Permission),
}

impl std::fmt::Debug for RunningReport {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RunningReport").field("columns", &self.table.columns).finish_non_exhaustive()
    }
}

impl RunningReport {
    pub(super) fn new(
        realm: &RealmId,
        caller: &Caller,
        permission: Permission,
        columns: ReportColumns,
        step: ReportStep,
        after: Option<&str>,
    ) -> Self {
        let table =
            ReportTable { columns, complete: false, next: after.map(str::to_owned), missing: None, rows: Vec::new() };
        Self { table, step, authorization: (realm.clone(), caller.clone(), permission) }
    }

    /// Runs the next step, if the caller still has the permission. Returns whether to run another step. That is `false`
    /// when the report is finished, and also once the table has `max_rows` rows and a cursor for the next page.
    pub fn step(&mut self, view: &View<'_>, max_rows: usize) -> AuthorizationResult<bool> {
        let (realm, caller, permission) = &self.authorization;
        access::authorize(view, realm, caller, *permission)?;
        let realm = realm::get(view, realm)?.ok_or_else(|| AbortError::corrupt("realm of a report"))?;
        let has_more = (self.step)(view, &realm, &mut self.table)?;
        if !has_more {
            self.table.next = None;
            self.table.complete = self.table.missing.is_none();
        }
        Ok(has_more && (self.table.rows.len() < max_rows || self.table.next.is_none()))
    }

    /// Returns the rows found so far.
    #[must_use]
    pub fn into_table(mut self) -> ReportTable {
        if !self.table.complete && self.table.next.is_none() {
            self.table.missing.get_or_insert("the report took too long and was abandoned");
        }
        self.table
    }
}

fn invalid_cursor() -> AuthorizationError {
    AuthorizationError::invalid_field("after", "must be the value of next in an earlier page of this report")
}

/// Returns a step that iterates over all users.
pub(super) fn scan_users(
    to_rows: impl Fn(&View<'_>, &StoredRecord<Realms>, StoredRecord<Users>) -> Result<Vec<ReportRow>, AbortError>
    + Send
    + 'static,
) -> ReportStep {
    scan_listed_users(unchecked::user::list, to_rows)
}

/// Returns a step that iterates over the users that `list` returns after an ID.
pub(super) fn scan_listed_users(
    mut list: impl FnMut(&View<'_>, &RealmId, Option<UserId>, usize) -> Result<Vec<StoredRecord<Users>>, AbortError>
    + Send
    + 'static,
    to_rows: impl Fn(&View<'_>, &StoredRecord<Realms>, StoredRecord<Users>) -> Result<Vec<ReportRow>, AbortError>
    + Send
    + 'static,
) -> ReportStep {
    Box::new(move |view, realm, table| {
        let after = table.next.as_deref().map(UserId::parse).transpose().map_err(|_| invalid_cursor())?;
        let users = list(view, &realm.key, after, RECORDS_PER_STEP)?;
        let has_more = users.len() == RECORDS_PER_STEP;
        table.next = users.last().map(|last| last.id().to_string());
        for user in users {
            table.rows.extend(to_rows(view, realm, user)?);
        }
        Ok(has_more)
    })
}

/// Returns a step that iterates over the records of a table whose keys begin with `prefix`.
pub(super) fn scan_records<T: Records + 'static>(
    prefix: impl Key + Send + 'static,
    to_rows: impl Fn(&View<'_>, &StoredRecord<Realms>, StoredRecord<T>) -> Result<Vec<ReportRow>, AbortError>
    + Send
    + 'static,
) -> ReportStep {
    scan_listed_records::<T>(
        prefix.to_bytes(),
        move |view, after, limit| view.scan::<T>(&prefix, after, limit),
        to_rows,
    )
}

/// Returns a step that iterates over the records that `list` returns after a key. All keys begin with `prefix`.
pub(super) fn scan_listed_records<T: Records + 'static>(
    prefix: Vec<u8>,
    list: impl Fn(&View<'_>, Option<&T::Key>, usize) -> Result<Vec<StoredRecord<T>>, AbortError> + Send + 'static,
    to_rows: impl Fn(&View<'_>, &StoredRecord<Realms>, StoredRecord<T>) -> Result<Vec<ReportRow>, AbortError>
    + Send
    + 'static,
) -> ReportStep {
    Box::new(move |view, realm, table| {
        let parse_cursor = |text: &str| {
            let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).ok().filter(|bytes| bytes.starts_with(&prefix));
            bytes.and_then(|bytes| T::Key::from_bytes(&bytes).ok()).ok_or_else(invalid_cursor)
        };
        let records = list(view, table.next.as_deref().map(parse_cursor).transpose()?.as_ref(), RECORDS_PER_STEP)?;
        let has_more = records.len() == RECORDS_PER_STEP;
        table.next = records.last().map(|last| BASE64_URL_SAFE_NO_PAD.encode(last.key.to_bytes()));
        for record in records {
            table.rows.extend(to_rows(view, realm, record)?);
        }
        Ok(has_more)
    })
}

/// Returns the first two cells of a row about a user: the ID and the user name.
pub(super) fn user_cells(user: &StoredRecord<Users>) -> ReportRow {
    vec![user.id().to_string().into(), user.row.user_name.as_str().into()]
}
