//! Creates users and groups from records.
//!
//! An import can be interrupted at any point and run again: existing users and groups are counted as such and left
//! unchanged.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use futures::{StreamExt as _, stream};
use parking_lot::Mutex;
use serde_json::{Map, Value, json};
use tokio::time::sleep;
use uuid::Uuid;
use woad_admin_api::{Endpoint, group, user};

use super::membership::{UserGroupRecord, take_timestamps};
use super::progress::Progress;
use super::record_line::{RecordKind, RecordLine};
use super::totals::{ImportTotals, RecordOutcome};
use crate::admin::{AdminClient, ApiCall, format_reference};
use crate::error::CliError;

/// The default number of concurrent requests. The node writes many of them with one flush to disk.
pub(crate) const DEFAULT_CONCURRENCY: usize = 16;
/// How long an import waits for a deleted user to be removed completely, so that the ID is free. This usually takes a
/// second.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(30);
/// The delay before the request is retried.
const RETRY_DELAY: Duration = Duration::from_millis(300);
/// The message for a user who was erased. It does not identify the user.
const ERASED_MESSAGE: &str = "erased, not created; use woadctl user readmit to allow this user again";
/// The two field names that a record may use for an account's end time. The second is the one that the node accepts.
const END_TIME_FIELDS: (&str, &str) = ("end_time", "end_time_ms");

/// Imports records into a realm.
pub(crate) struct RecordImporter<'a> {
    pub(crate) admin: &'a AdminClient,
    pub(crate) realm: &'a str,
    pub(crate) concurrency: usize,
    pub(crate) progress: &'a Progress,
    /// The lowercase user names and IDs of the users who were not created because they had been erased.
    pub(crate) erased: Mutex<BTreeSet<String>>,
}

impl RecordImporter<'_> {
    /// Creates all records: groups from the top of the tree down, then users, then memberships and managers.
    ///
    /// # Errors
    /// When the node cannot be reached, its responses cannot be parsed, or it rejects the caller or the realm, since
    /// every other record would then fail too. The reasons for rejecting single records are in the totals.
    pub(crate) async fn run(&self, lines: Vec<RecordLine>, import_totals: &mut ImportTotals) -> Result<(), CliError> {
        let mut parts: BTreeMap<(RecordKind, usize), Vec<RecordLine>> = BTreeMap::new();
        for line in lines {
            parts.entry((line.kind, group_depth(&line))).or_default().push(line);
        }
        let mut totals: BTreeMap<RecordKind, u64> = BTreeMap::new();
        for ((kind, _), lines) in &parts {
            *totals.entry(*kind).or_default() += lines.len() as u64;
        }
        let mut started = None;
        for ((kind, _), lines) in parts {
            if started != Some(kind) {
                if started.is_some() {
                    self.progress.end();
                }
                self.progress.begin(kind.plural(), totals.get(&kind).copied());
                started = Some(kind);
            }
            if let Err(failure) = self.import_stage(lines, import_totals).await {
                self.progress.end();
                return Err(failure);
            }
        }
        if started.is_some() {
            self.progress.end();
        }
        Ok(())
    }

    async fn import_stage(&self, lines: Vec<RecordLine>, import_totals: &mut ImportTotals) -> Result<(), CliError> {
        let batches = stream::iter(split_into_batches(lines)).map(|lines| self.import_batch(lines));
        let outcomes = batches.buffer_unordered(self.concurrency).flat_map(stream::iter);
        let mut outcomes = std::pin::pin!(outcomes);
        while let Some((number, kind, outcome)) = outcomes.next().await {
            self.progress.advance(1);
            match outcome {
                Ok(outcome) => import_totals.record(number, kind, Ok(outcome)),
                Err(failure) if affects_all_records(&failure) => return Err(failure),
                Err(failure @ CliError::Rejected { .. }) => import_totals.record(number, kind, Err(failure.reason())),
                Err(CliError::Usage(reason)) => import_totals.record(number, kind, Err(reason)),
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    }

    /// Imports the records of a batch, and returns the outcome of each.
    async fn import_batch(&self, lines: Vec<RecordLine>) -> Vec<(usize, RecordKind, Result<RecordOutcome, CliError>)> {
        let bulk_outcomes = match lines.as_slice() {
            [first, _, ..] => match self.create_users_in_bulk(&lines).await {
                Ok(bulk_outcomes) => bulk_outcomes,
                Err(failure) => return vec![(first.number, first.kind, Err(failure))],
            },
            _ => None,
        };
        let mut results = Vec::with_capacity(lines.len());
        for (index, line) in lines.into_iter().enumerate() {
            let number = line.number;
            let kind = line.kind;
            let outcome = bulk_outcomes.as_ref().and_then(|outcomes| outcomes.get(index)).map(String::as_str);
            let result = match outcome {
                Some("created") => Ok(RecordOutcome::Created),
                Some("exists") => Ok(RecordOutcome::AlreadyExisted),
                // Send a rejected record again by itself, to get the reason.
                _ => self.import_record(line).await,
            };
            results.push((number, kind, result));
        }
        results
    }

    /// Creates several users with one request. Returns `None` if the node rejects the batch or its version does not
    /// support batches; each user is then sent individually.
    ///
    /// # Errors
    /// When no user would be accepted individually either.
    async fn create_users_in_bulk(&self, lines: &[RecordLine]) -> Result<Option<Vec<String>>, CliError> {
        let users: Result<Vec<Map<String, Value>>, String> = lines.iter().map(build_user_body).collect();
        let Ok(users) = users else { return Ok(None) };
        let body = Map::from_iter([("users".to_owned(), json!(users))]);
        let key = Uuid::new_v4().to_string();
        let build_call =
            || ApiCall::with_fields(&user::CREATE_BATCH, &[self.realm], body.clone()).with_idempotency_key(key.clone());
        let response = match self.admin.call_with_retries(build_call).await {
            Ok(response) => response,
            Err(failure) if affects_all_records(&failure) => return Err(failure),
            Err(_) => return Ok(None),
        };
        let outcomes = response.get("outcomes").cloned().unwrap_or_default();
        let outcomes: Vec<String> = serde_json::from_value(outcomes).unwrap_or_default();
        Ok((outcomes.len() == lines.len()).then_some(outcomes))
    }

    /// Imports one record.
    async fn import_record(&self, line: RecordLine) -> Result<RecordOutcome, CliError> {
        match line.kind {
            RecordKind::Group => self.create(&group::CREATE, line.record()).await,
            RecordKind::User => {
                match self.create(&user::CREATE, build_user_body(&line).map_err(CliError::Usage)?).await {
                    Err(failure) if failure.is_kind("erased") => {
                        let names = ["user_name", "id"].map(|name| line.string_field(name).to_lowercase());
                        self.erased.lock().extend(names.into_iter().filter(|name| !name.is_empty()));
                        Err(CliError::Usage(ERASED_MESSAGE.to_owned()))
                    }
                    result => result,
                }
            }
            RecordKind::Membership => self.add_to_group(&line, &group::ADD_MEMBER).await,
            RecordKind::Manager => self.add_to_group(&line, &group::ADD_MANAGER).await,
        }
    }

    async fn create<B>(&self, endpoint: &Endpoint<B>, record: Map<String, Value>) -> Result<RecordOutcome, CliError> {
        // All attempts use the same idempotency key. Otherwise, if the first response were lost, the second attempt
        // would find the object and count it as already existing.
        let key = Uuid::new_v4().to_string();
        let build_call =
            || ApiCall::with_fields(endpoint, &[self.realm], record.clone()).with_idempotency_key(key.clone());
        let started = Instant::now();
        loop {
            match self.admin.call_with_retries(build_call).await {
                Ok(_) => return Ok(RecordOutcome::Created),
                Err(failure) if failure.is_kind("exists") => return Ok(RecordOutcome::AlreadyExisted),
                Err(failure) if failure.is_kind("being-removed") && started.elapsed() < REMOVAL_TIMEOUT => {
                    sleep(RETRY_DELAY).await;
                }
                Err(failure) => return Err(failure),
            }
        }
    }

    async fn add_to_group<B>(&self, line: &RecordLine, endpoint: &Endpoint<B>) -> Result<RecordOutcome, CliError> {
        let UserGroupRecord { user, group, period } =
            UserGroupRecord::parse(line.kind, line.record()).map_err(CliError::Usage)?;
        if self.erased.lock().contains(&user.to_lowercase()) {
            return Ok(RecordOutcome::UserErased);
        }
        let group = format_reference(&group);
        let user = format_reference(&user);
        let parts = [self.realm, &group, &user];
        let build_call = || {
            if period.is_empty() {
                ApiCall::new(endpoint, &parts)
            } else {
                ApiCall::with_fields(endpoint, &parts, period.clone())
            }
        };
        let response = self.admin.call_with_retries(build_call).await?;
        Ok(if response.get("added") == Some(&Value::Bool(false)) {
            RecordOutcome::AlreadyExisted
        } else {
            RecordOutcome::Created
        })
    }
}

/// Returns whether a rejection does not depend on the record, so that every other record would be rejected too.
fn affects_all_records(failure: &CliError) -> bool {
    matches!(failure, CliError::Rejected { status: 401 | 403, .. }) || failure.is_kind("no-such-realm")
}

/// Converts a user record to the request body that the node accepts.
fn build_user_body(line: &RecordLine) -> Result<Map<String, Value>, String> {
    let mut record = line.record();
    let end = take_timestamps(&mut record, &[END_TIME_FIELDS])?;
    record.extend(end);
    record.entry("provenance").or_insert("import".into());
    Ok(record)
}

/// Groups users without passwords into batches. All other records are sent individually, since hashing a password takes
/// longer than the rest.
fn split_into_batches(lines: Vec<RecordLine>) -> Vec<Vec<RecordLine>> {
    let needs_own_request = |line: &RecordLine| line.kind != RecordKind::User || line.record().contains_key("password");
    let (individual, batched): (Vec<RecordLine>, Vec<RecordLine>) = lines.into_iter().partition(needs_own_request);
    let mut result_batches: Vec<Vec<RecordLine>> = individual.into_iter().map(|line| vec![line]).collect();
    let mut batched = batched.into_iter().peekable();
    while batched.peek().is_some() {
        result_batches.push(batched.by_ref().take(user::MAX_BATCH_SIZE).collect());
    }
    result_batches
}

/// Returns the depth of a record's group in the tree. Records of parent groups are sent first: a group needs its
/// parent, and a membership is also created in the ancestor groups, with the same start and end, unless the user is
/// already a member there.
fn group_depth(line: &RecordLine) -> usize {
    let name = match line.kind {
        RecordKind::Group => line.string_field("full_name"),
        RecordKind::Membership => line.string_field("group"),
        RecordKind::User | RecordKind::Manager => return 0,
    };
    // An ID does not reveal its group's depth, so it comes after all names.
    if Uuid::parse_str(&name).is_ok() { usize::MAX } else { name.trim_start_matches('/').matches('/').count() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn users_without_passwords_are_batched() {
        let user_line =
            |number, record: Value| RecordLine::new(number, RecordKind::User, record.as_object().unwrap().clone());
        let mut lines: Vec<RecordLine> = (1..=12).map(|number| user_line(number, json!({}))).collect();
        lines.insert(5, user_line(13, json!({ "password": "x" })));
        let sizes: Vec<usize> = split_into_batches(lines).iter().map(Vec::len).collect();
        assert_eq!(sizes, [1, 10, 2]);
    }

    #[test]
    fn parent_groups_come_first_and_ids_last() {
        let depth_of = |kind, field: &str, name: &str| {
            let record = json!({ field: name });
            group_depth(&RecordLine::new(1, kind, record.as_object().unwrap().clone()))
        };
        assert_eq!(depth_of(RecordKind::Group, "full_name", "vo"), 0);
        assert_eq!(depth_of(RecordKind::Group, "full_name", "/vo/a/b"), 2);
        assert_eq!(depth_of(RecordKind::Membership, "group", "vo/a"), 1);
        assert_eq!(depth_of(RecordKind::Membership, "group", &Uuid::new_v4().to_string()), usize::MAX);
    }
}
