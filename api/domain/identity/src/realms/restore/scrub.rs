//! Creates a scrubbed copy for testing, whose records identify no user and grant no access.
//!
//! [`scrub_steps`] rewrites the tables that [`tables`](mod@crate::tables) declares as rewritten. The state is then
//! copied, keeping only the records that [`Stays`](super::Stays) accepts. The keys and secrets that a realm needs are
//! stored by [`renew`](super::renew).

use raft_store_core::{Abort, IndexSet as _, Key as _, Level, Read as _, SetList as _, Stored, Table, View};

use super::diff::realm_of;
use super::latest;
use super::lifecycle::{RestoreStep, ScrubAction};
use super::rewrite::LOGIN;
use super::walk::Walk;
use crate::tables::{self, LIFECYCLES};
use crate::text::fold;
use crate::user::{User, Users};

/// Maximum number of mutations in one transaction, well below the store's limit.
const MOST_MUTATIONS: usize = 400;

/// A function that rewrites a record, given its serial number within its realm. The result may have only a few more
/// index entries than the original record.
pub(crate) type Rewriter<T> = fn(Stored<T>, u64) -> Result<<T as Table>::Row, Abort>;

/// The numbers of rewritten records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Scrubbed {
    /// The number of users.
    pub people: u64,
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
pub fn scrub_summary(view: &View<'_>) -> Result<ScrubSummary, Abort> {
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
/// are erased in the last state. Rewriting records no audit event, which would identify the users.
///
/// # Errors
/// When storage fails.
pub fn scrub_steps<'a>(past: &View<'_>, last: &'a View<'a>) -> Result<(Vec<RestoreStep<'a>>, Scrubbed), Abort> {
    let (mut steps, mut scrubbed) = (latest::erasures(past, last)?, Scrubbed::default());
    steps.extend(release_user_names(past)?);
    for table in LIFECYCLES {
        let (more, count) = table.scrub_steps(past)?;
        steps.extend(more);
        match table.id() {
            tables::USERS => scrubbed.people = count,
            tables::GROUPS => scrubbed.groups = count,
            tables::CLIENTS => scrubbed.clients = count,
            _ => {}
        }
    }
    Ok((steps, scrubbed))
}

/// Returns the steps that clear user names which could collide with a generated name. User names are unique, so these
/// must be released first.
fn release_user_names(view: &View<'_>) -> Result<Vec<RestoreStep<'static>>, Abort> {
    let is_in_the_way = |user: &Stored<Users>| fold::user_name(&user.row.user_name).starts_with(LOGIN);
    let unnamed: Rewriter<Users> = |user, _| Ok(User { user_name: String::new(), ..user.row });
    Ok(steps_for::<Users>(view, is_in_the_way, unnamed)?.0)
}

/// Returns the steps that rewrite all records of a table, and the number of records.
pub(super) fn rewrite_steps<T: Table>(
    view: &View<'_>,
    rewriter: Rewriter<T>,
) -> Result<(Vec<RestoreStep<'static>>, u64), Abort> {
    steps_for::<T>(view, |_| true, rewriter)
}

/// Returns an upper bound on the mutations needed to rewrite a record: its index entries and sets change, and it may
/// gain a few.
fn cost<T: Table>(record: &Stored<T>) -> usize {
    let (mut entries, mut epochs) = (Vec::new(), Vec::new());
    T::Indexes::entries(&record.key, &record.row, Level::SUPPORTED, &mut entries);
    T::Sets::epochs(&record.key, &record.row, Level::SUPPORTED, &mut epochs);
    4 + 2 * (entries.len() + epochs.len())
}

fn steps_for<T: Table>(
    view: &View<'_>,
    is_wanted: impl Fn(&Stored<T>) -> bool,
    rewriter: Rewriter<T>,
) -> Result<(Vec<RestoreStep<'static>>, u64), Abort> {
    let step = |records: Vec<(T::Key, u64)>| -> RestoreStep<'static> {
        Box::new(move |tx| {
            for (key, number) in &records {
                if let Some(record) = tx.get::<T>(key)? {
                    let row = rewriter(record, *number)?;
                    tx.put::<T>(key.clone(), row)?.map_err(|_| Abort::corrupt("a generated name is already taken"))?;
                }
            }
            Ok(())
        })
    };
    let (mut steps, mut records, mut mutations) = (Vec::new(), Vec::new(), 0);
    let (mut walk, mut realm, mut number, mut count) = (Walk::<T>::new(), None, 0, 0);
    while let Some(page) = walk.next(view)? {
        for record in page.into_iter().filter(&is_wanted) {
            let (cost, of) = (cost(&record), realm_of(&record.key.to_bytes()));
            if mutations + cost > MOST_MUTATIONS && !records.is_empty() {
                steps.push(step(std::mem::take(&mut records)));
                mutations = 0;
            }
            number = if of == realm { number + 1 } else { 1 };
            (realm, mutations, count) = (of, mutations + cost, count + 1);
            records.push((record.key, number));
        }
    }
    steps.extend((!records.is_empty()).then(|| step(records)));
    Ok((steps, count))
}
