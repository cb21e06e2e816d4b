//! A report's table, and the steps that fill it.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Key, Stored, Table as Records, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_identity::access::{self, Right};
use woad_identity::realm::{self, Realms};
use woad_identity::user::Users;
use woad_identity::{Caller, RealmId, UserId, domain};

use crate::refused::{Done, Refused};

/// The number of records that one step examines, which takes about a millisecond.
const STEP: usize = 25;

/// One value for each column.
pub(super) type Row = Vec<Value>;
/// The names of the columns.
pub(super) type Columns = &'static [&'static str];
/// A function that adds the next rows to a table, and returns whether more remain.
pub(super) type Step = Box<dyn FnMut(&View<'_>, &Stored<Realms>, &mut Table) -> Done<bool> + Send>;

/// The result of a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Report")]
pub struct Table {
    /// The names of the columns.
    pub columns: Columns,
    /// Whether no rows follow these and none are missing among them.
    pub complete: bool,
    /// The value of `after` for the next page.
    pub next: Option<String>,
    /// A description of the data that is unavailable, because of which rows may be missing or superfluous.
    pub missing: Option<&'static str>,
    /// The rows, each with one value per column.
    pub rows: Vec<Row>,
}

/// A report in progress.
pub struct Report {
    table: Table,
    step: Step,
    who: (RealmId, Caller, Right),
}

impl std::fmt::Debug for Report {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Report").field("columns", &self.table.columns).finish_non_exhaustive()
    }
}

impl Report {
    pub(super) fn new(
        (realm, caller, right): (&RealmId, &Caller, Right),
        columns: Columns,
        step: Step,
        after: Option<&str>,
    ) -> Self {
        let table = Table { columns, complete: false, next: after.map(str::to_owned), missing: None, rows: Vec::new() };
        Self { table, step, who: (realm.clone(), caller.clone(), right) }
    }

    /// Runs the next step, if the caller still has the permission. Returns whether to run another step. That is `false`
    /// when the report is finished, and also once the table has `most` rows and a cursor for the next page.
    pub fn step(&mut self, view: &View<'_>, most: usize) -> Done<bool> {
        let (realm, caller, right) = &self.who;
        access::may(view, realm, caller, *right)?;
        let realm = realm::get(view, realm)?.ok_or_else(|| Abort::corrupt("realm of a report"))?;
        let more = (self.step)(view, &realm, &mut self.table)?;
        if !more {
            (self.table.next, self.table.complete) = (None, self.table.missing.is_none());
        }
        Ok(more && (self.table.rows.len() < most || self.table.next.is_none()))
    }

    /// Returns the rows found so far.
    #[must_use]
    pub fn into_table(mut self) -> Table {
        if !self.table.complete && self.table.next.is_none() {
            self.table.missing.get_or_insert("the report took too long and was abandoned");
        }
        self.table
    }
}

fn no_cursor() -> Refused {
    Refused::field("after", "must be the value of next in an earlier page of this report")
}

/// Returns a step that iterates over all users.
pub(super) fn each_person(
    of: impl Fn(&View<'_>, &Stored<Realms>, Stored<Users>) -> Result<Vec<Row>, Abort> + Send + 'static,
) -> Step {
    among(domain::user::list, of)
}

/// Returns a step that iterates over the users that `list` returns after an ID.
pub(super) fn among(
    list: impl Fn(&View<'_>, &RealmId, Option<UserId>, usize) -> Result<Vec<Stored<Users>>, Abort> + Send + 'static,
    of: impl Fn(&View<'_>, &Stored<Realms>, Stored<Users>) -> Result<Vec<Row>, Abort> + Send + 'static,
) -> Step {
    Box::new(move |view, realm, table| {
        let after = table.next.as_deref().map(UserId::parse).transpose().map_err(|_| no_cursor())?;
        let people = list(view, &realm.key, after, STEP)?;
        let more = people.len() == STEP;
        table.next = people.last().map(|last| last.key.1.to_string());
        for person in people {
            table.rows.extend(of(view, realm, person)?);
        }
        Ok(more)
    })
}

/// Returns a step that iterates over the records of a table whose keys begin with `prefix`.
pub(super) fn each_record<T: Records + 'static>(
    prefix: impl Key + Send + 'static,
    of: impl Fn(&View<'_>, &Stored<Realms>, Stored<T>) -> Result<Vec<Row>, Abort> + Send + 'static,
) -> Step {
    Box::new(move |view, realm, table| {
        let read = |text: &str| {
            let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).ok().filter(|bytes| bytes.starts_with(&prefix.to_bytes()));
            bytes.and_then(|bytes| T::Key::from_bytes(&bytes).ok()).ok_or_else(no_cursor)
        };
        let records = view.scan::<T>(&prefix, table.next.as_deref().map(read).transpose()?.as_ref(), STEP)?;
        let more = records.len() == STEP;
        table.next = records.last().map(|last| BASE64_URL_SAFE_NO_PAD.encode(last.key.to_bytes()));
        for record in records {
            table.rows.extend(of(view, realm, record)?);
        }
        Ok(more)
    })
}

/// Returns the first two cells of a row about a user: the ID and the user name.
pub(super) fn about(person: &Stored<Users>) -> Row {
    vec![person.key.1.to_string().into(), person.row.user_name.as_str().into()]
}
