//! Creates a scrubbed copy for testing, whose records identify no user and grant no access.
//!
//! [`scrub_steps`] rewrites the tables that [`tables`](mod@crate::tables) declares as rewritten. The state is then
//! copied, keeping only the records that [`ScrubFilter`](super::ScrubFilter) accepts. The keys and secrets that a realm
//! needs are stored by [`store_realm_secrets`](super::store_realm_secrets).

use raft_store_core::{AbortError, ClusterLevel, IndexSet as _, Key as _, SetList as _, StoredRecord, Table, View};

use super::diff::realm_of;
use super::keep_latest;
use super::paged_scan::PagedScan;
use super::scrub_records::SCRUBBED_USER_NAME_PREFIX;
use super::table_lifecycle::{RestoreStep, ScrubAction};
use crate::tables::{self, LIFECYCLES};
use crate::text::fold;
use crate::users::user::{User, Users};

/// Maximum number of mutations in one transaction, well below the store's limit.
const MAX_MUTATIONS: usize = 400;

/// A function that rewrites a record, given its serial number within its realm. The result may have only a few more
/// index entries than the original record.
pub(crate) type Rewriter<T> = fn(StoredRecord<T>, u64) -> Result<<T as Table>::Row, AbortError>;

/// The numbers of rewritten records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScrubCounts {
    /// The number of users.
    pub users: u64,
    /// The number of groups.
    pub groups: u64,
    /// The number of clients.
    pub clients: u64,
}

/// The names of the tables that have records, grouped by how a scrubbed copy treats them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScrubSummary {
    /// Copied unchanged.
    pub kept: Vec<&'static str>,
    /// Copied without personal data, free text and secrets.
    pub rewritten: Vec<&'static str>,
    /// Generated again.
    pub renewed: Vec<&'static str>,
    /// Not copied.
    pub omitted: Vec<&'static str>,
}

/// Describes the scrubbed copy of a state.
///
/// # Errors
/// When storage fails.
pub fn summarise_scrub(view: &View<'_>) -> Result<ScrubSummary, AbortError> {
    let mut summary = ScrubSummary::default();
    for table in LIFECYCLES {
        let names = match table.on_scrub() {
            ScrubAction::Keep => &mut summary.kept,
            ScrubAction::Rewrite => &mut summary.rewritten,
            ScrubAction::Renew => &mut summary.renewed,
            ScrubAction::Omit => &mut summary.omitted,
        };
        names.extend(table.has_records(view, None)?.then(|| table.name()));
    }
    Ok(summary)
}

/// Returns the transactions that scrub the state at the restore point, in order. They begin by erasing the users who
/// are erased in the last state. Rewriting creates no audit events, because they would identify the users.
///
/// # Errors
/// When storage fails.
pub fn scrub_steps<'a>(
    restore_point: &View<'_>,
    last: &'a View<'a>,
) -> Result<(Vec<RestoreStep<'a>>, ScrubCounts), AbortError> {
    let mut steps = keep_latest::plan_erasures(restore_point, last)?;
    let mut counts = ScrubCounts::default();
    steps.extend(release_user_names(restore_point)?);
    for table in LIFECYCLES {
        let (table_steps, count) = table.scrub_steps(restore_point)?;
        steps.extend(table_steps);
        match table.id() {
            tables::USERS => counts.users = count,
            tables::GROUPS => counts.groups = count,
            tables::CLIENTS => counts.clients = count,
            _ => {}
        }
    }
    Ok((steps, counts))
}

/// Returns the steps that clear user names which could collide with a generated name. User names are unique, so these
/// must be released first.
fn release_user_names(view: &View<'_>) -> Result<Vec<RestoreStep<'static>>, AbortError> {
    let has_conflicting_name =
        |user: &StoredRecord<Users>| fold::user_name(&user.row.user_name).starts_with(SCRUBBED_USER_NAME_PREFIX);
    let clear_name: Rewriter<Users> = |user, _| Ok(User { user_name: String::new(), ..user.row });
    Ok(rewrite_matching_steps::<Users>(view, has_conflicting_name, clear_name)?.0)
}

/// Returns the steps that rewrite all records of a table, and the number of records.
pub(super) fn rewrite_steps<T: Table>(
    view: &View<'_>,
    rewriter: Rewriter<T>,
) -> Result<(Vec<RestoreStep<'static>>, u64), AbortError> {
    rewrite_matching_steps::<T>(view, |_| true, rewriter)
}

/// Returns an upper bound on the mutations needed to rewrite a record: its index entries and sets change, and it may
/// gain a few.
fn mutation_cost<T: Table>(record: &StoredRecord<T>) -> usize {
    let mut entries = Vec::new();
    let mut epochs = Vec::new();
    T::Indexes::entries(&record.key, &record.row, ClusterLevel::SUPPORTED, &mut entries);
    T::Sets::epochs(&record.key, &record.row, ClusterLevel::SUPPORTED, &mut epochs);
    4 + 2 * (entries.len() + epochs.len())
}

fn rewrite_matching_steps<T: Table>(
    view: &View<'_>,
    is_selected: impl Fn(&StoredRecord<T>) -> bool,
    rewriter: Rewriter<T>,
) -> Result<(Vec<RestoreStep<'static>>, u64), AbortError> {
    let build_step = |records: Vec<(T::Key, u64)>| -> RestoreStep<'static> {
        Box::new(move |tx| {
            for (key, number) in &records {
                if let Some(record) = tx.get::<T>(key)? {
                    let row = rewriter(record, *number)?;
                    tx.put::<T>(key.clone(), row)?
                        .map_err(|_| AbortError::corrupt("a generated name is already taken"))?;
                }
            }
            Ok(())
        })
    };
    let mut steps = Vec::new();
    let mut records = Vec::new();
    let mut mutations = 0;
    let mut scanner = PagedScan::<T>::new();
    let mut realm = None;
    let mut number = 0;
    let mut count = 0;
    while let Some(page) = scanner.next_page(view)? {
        for record in page.into_iter().filter(&is_selected) {
            let cost = mutation_cost(&record);
            let record_realm = realm_of(&record.key.to_bytes());
            if mutations + cost > MAX_MUTATIONS && !records.is_empty() {
                steps.push(build_step(std::mem::take(&mut records)));
                mutations = 0;
            }
            number = if record_realm == realm { number + 1 } else { 1 };
            realm = record_realm;
            mutations += cost;
            count += 1;
            records.push((record.key, number));
        }
    }
    steps.extend((!records.is_empty()).then(|| build_step(records)));
    Ok((steps, count))
}
