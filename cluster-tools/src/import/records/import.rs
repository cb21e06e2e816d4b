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

use super::line::{Kind, Line};
use super::pair::{Pair, moments};
use super::progress::Progress;
use super::tally::{Made, Tally};
use crate::admin::{Admin, Call, reference};
use crate::failure::Failure;

/// The default number of concurrent requests. The node writes many of them with one flush to disk.
pub(crate) const AT_ONCE: usize = 16;
/// How long an import waits for a deleted user to be removed completely, so that the ID is free. This usually takes a
/// second.
const REMOVAL: Duration = Duration::from_secs(30);
/// The delay before the request is retried.
const PAUSE: Duration = Duration::from_millis(300);
/// The message for a user who was erased. It does not identify the user.
const ERASED: &str = "erased, not created; use woadctl user readmit to allow this user again";
/// The two field names that a record may use for an account's end time. The second is the one that the node accepts.
const END: (&str, &str) = ("end_time", "end_time_ms");

/// Imports records into a realm.
pub(crate) struct Import<'a> {
    pub(crate) admin: &'a Admin,
    pub(crate) realm: &'a str,
    pub(crate) at_once: usize,
    pub(crate) progress: &'a Progress,
    /// The lowercase user names and IDs of the users who were not created because they had been erased.
    pub(crate) erased: Mutex<BTreeSet<String>>,
}

impl Import<'_> {
    /// Creates all records: groups from the top of the tree down, then users, then memberships and managers.
    ///
    /// # Errors
    /// When the node can't be reached, its responses can't be parsed, or it rejects the caller or the realm, since
    /// every other record would then fail too. The reasons for rejecting single records are in the totals.
    pub(crate) async fn run(&self, lines: Vec<Line>, tally: &mut Tally) -> Result<(), Failure> {
        let mut parts: BTreeMap<(Kind, usize), Vec<Line>> = BTreeMap::new();
        for line in lines {
            parts.entry((line.kind, depth(&line))).or_default().push(line);
        }
        let mut totals: BTreeMap<Kind, u64> = BTreeMap::new();
        for ((kind, _), lines) in &parts {
            *totals.entry(*kind).or_default() += lines.len() as u64;
        }
        let mut begun = None;
        for ((kind, _), lines) in parts {
            if begun != Some(kind) {
                if begun.is_some() {
                    self.progress.end();
                }
                self.progress.begin(kind.plural(), totals.get(&kind).copied());
                begun = Some(kind);
            }
            if let Err(failure) = self.part(lines, tally).await {
                self.progress.end();
                return Err(failure);
            }
        }
        if begun.is_some() {
            self.progress.end();
        }
        Ok(())
    }

    async fn part(&self, lines: Vec<Line>, tally: &mut Tally) -> Result<(), Failure> {
        let made = stream::iter(batches(lines)).map(|lines| self.make_all(lines));
        let made = made.buffer_unordered(self.at_once).flat_map(stream::iter);
        let mut made = std::pin::pin!(made);
        while let Some((number, kind, outcome)) = made.next().await {
            self.progress.advance(1);
            match outcome {
                Ok(outcome) => tally.add(number, kind, Ok(outcome)),
                Err(failure) if dooms_all(&failure) => return Err(failure),
                Err(failure @ Failure::Refused { .. }) => tally.add(number, kind, Err(failure.reason())),
                Err(Failure::Usage(why)) => tally.add(number, kind, Err(why)),
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    }

    /// Imports the records of a batch, and returns the outcome of each.
    async fn make_all(&self, lines: Vec<Line>) -> Vec<(usize, Kind, Result<Made, Failure>)> {
        let several = match lines.as_slice() {
            [first, _, ..] => match self.make_at_once(&lines).await {
                Ok(several) => several,
                Err(failure) => return vec![(first.number, first.kind, Err(failure))],
            },
            _ => None,
        };
        let mut out = Vec::with_capacity(lines.len());
        for (at, line) in lines.into_iter().enumerate() {
            let (number, kind) = (line.number, line.kind);
            let outcome = several.as_ref().and_then(|outcomes| outcomes.get(at)).map(String::as_str);
            let made = match outcome {
                Some("created") => Ok(Made::Now),
                Some("exists") => Ok(Made::Before),
                // Send a rejected record again by itself, to get the reason.
                _ => self.make(line).await,
            };
            out.push((number, kind, made));
        }
        out
    }

    /// Creates several users with one request. Returns `None` if the node rejects the batch or its version does not
    /// support batches; each user is then sent individually.
    ///
    /// # Errors
    /// When no user would be accepted individually either.
    async fn make_at_once(&self, lines: &[Line]) -> Result<Option<Vec<String>>, Failure> {
        let users: Result<Vec<Map<String, Value>>, String> = lines.iter().map(user).collect();
        let Ok(users) = users else { return Ok(None) };
        let body = Map::from_iter([("users".to_owned(), json!(users))]);
        let key = Uuid::new_v4().to_string();
        let call = || Call::send_fields(&user::CREATE_BATCH, &[self.realm], body.clone()).with_key(key.clone());
        let answer = match self.admin.insist(call).await {
            Ok(answer) => answer,
            Err(failure) if dooms_all(&failure) => return Err(failure),
            Err(_) => return Ok(None),
        };
        let outcomes = answer.get("outcomes").cloned().unwrap_or_default();
        let outcomes: Vec<String> = serde_json::from_value(outcomes).unwrap_or_default();
        Ok((outcomes.len() == lines.len()).then_some(outcomes))
    }

    /// Imports one record.
    async fn make(&self, line: Line) -> Result<Made, Failure> {
        match line.kind {
            Kind::Group => self.create(&group::CREATE, line.record()).await,
            Kind::User => match self.create(&user::CREATE, user(&line).map_err(Failure::Usage)?).await {
                Err(failure) if failure.is_kind("erased") => {
                    let names = ["user_name", "id"].map(|name| line.text(name).to_lowercase());
                    self.erased.lock().extend(names.into_iter().filter(|name| !name.is_empty()));
                    Err(Failure::Usage(ERASED.to_owned()))
                }
                made => made,
            },
            Kind::Membership => self.put(&line, &group::ADD_MEMBER).await,
            Kind::Manager => self.put(&line, &group::ADD_MANAGER).await,
        }
    }

    async fn create<B>(&self, endpoint: &Endpoint<B>, record: Map<String, Value>) -> Result<Made, Failure> {
        // All attempts use the same idempotency key. Otherwise, if the first response were lost, the second attempt
        // would find the object and count it as already existing.
        let key = Uuid::new_v4().to_string();
        let call = || Call::send_fields(endpoint, &[self.realm], record.clone()).with_key(key.clone());
        let begun = Instant::now();
        loop {
            match self.admin.insist(call).await {
                Ok(_) => return Ok(Made::Now),
                Err(failure) if failure.is_kind("exists") => return Ok(Made::Before),
                Err(failure) if failure.is_kind("being-removed") && begun.elapsed() < REMOVAL => sleep(PAUSE).await,
                Err(failure) => return Err(failure),
            }
        }
    }

    async fn put<B>(&self, line: &Line, endpoint: &Endpoint<B>) -> Result<Made, Failure> {
        let Pair { user, group, span } = Pair::read(line.kind, line.record()).map_err(Failure::Usage)?;
        if self.erased.lock().contains(&user.to_lowercase()) {
            return Ok(Made::Erased);
        }
        let (group, user) = (reference(&group), reference(&user));
        let parts = [self.realm, &group, &user];
        let call = || {
            if span.is_empty() {
                Call::ask(endpoint, &parts)
            } else {
                Call::send_fields(endpoint, &parts, span.clone())
            }
        };
        let answer = self.admin.insist(call).await?;
        Ok(if answer.get("added") == Some(&Value::Bool(false)) { Made::Before } else { Made::Now })
    }
}

/// Returns whether a rejection does not depend on the record, so that every other record would be rejected too.
fn dooms_all(failure: &Failure) -> bool {
    matches!(failure, Failure::Refused { status: 401 | 403, .. }) || failure.is_kind("no-such-realm")
}

/// Converts a user record to the request body that the node accepts.
fn user(line: &Line) -> Result<Map<String, Value>, String> {
    let mut record = line.record();
    let end = moments(&mut record, &[END])?;
    record.extend(end);
    record.entry("provenance").or_insert("import".into());
    Ok(record)
}

/// Groups users without passwords into batches. All other records are sent individually, since hashing a password takes
/// longer than the rest.
fn batches(lines: Vec<Line>) -> Vec<Vec<Line>> {
    let alone = |line: &Line| line.kind != Kind::User || line.record().contains_key("password");
    let (alone, together): (Vec<Line>, Vec<Line>) = lines.into_iter().partition(alone);
    let mut all: Vec<Vec<Line>> = alone.into_iter().map(|line| vec![line]).collect();
    let mut together = together.into_iter().peekable();
    while together.peek().is_some() {
        all.push(together.by_ref().take(user::MOST_AT_ONCE).collect());
    }
    all
}

/// Returns the depth of a record's group in the tree. Records of parent groups are sent first: a group needs its
/// parent, and a membership is also created in the ancestor groups, with the same start and end, unless the user is
/// already a member there.
fn depth(line: &Line) -> usize {
    let name = match line.kind {
        Kind::Group => line.text("full_name"),
        Kind::Membership => line.text("group"),
        Kind::User | Kind::Manager => return 0,
    };
    // An ID does not reveal its group's depth, so it comes after all names.
    if Uuid::parse_str(&name).is_ok() { usize::MAX } else { name.trim_start_matches('/').matches('/').count() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_without_passwords_go_together() {
        let line = |number, record: Value| Line::new(number, Kind::User, record.as_object().unwrap().clone());
        let mut lines: Vec<Line> = (1..=12).map(|number| line(number, json!({}))).collect();
        lines.insert(5, line(13, json!({ "password": "x" })));
        let sizes: Vec<usize> = batches(lines).iter().map(Vec::len).collect();
        assert_eq!(sizes, [1, 10, 2]);
    }

    #[test]
    fn higher_groups_come_first_and_ids_last() {
        let depth_of = |kind, field: &str, name: &str| {
            let record = json!({ field: name });
            depth(&Line::new(1, kind, record.as_object().unwrap().clone()))
        };
        assert_eq!(depth_of(Kind::Group, "full_name", "vo"), 0);
        assert_eq!(depth_of(Kind::Group, "full_name", "/vo/a/b"), 2);
        assert_eq!(depth_of(Kind::Membership, "group", "vo/a"), 1);
        assert_eq!(depth_of(Kind::Membership, "group", &Uuid::new_v4().to_string()), usize::MAX);
    }
}
