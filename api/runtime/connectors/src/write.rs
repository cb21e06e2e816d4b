//! The context in which identity sources are queried, and the transactions that store what they return about a user.

use raft_store_core::{Abort, Freshness, Request, Stored, Tx, TxDecision, View};
use woad_http::{RequestContext, Services};
use woad_identity::realm::{self, Realms};
use woad_identity::user::LinkedIdentity;
use woad_identity::{Caller, UserId};
use woad_identity_sources::groups::{self, GroupPath, Placed};
use woad_identity_sources::{Person, Source, Taken, Update, take};

use crate::fault::Fault;

/// The number of groups that are found or created in one transaction.
const GROUPS_AT_ONCE: usize = 24;

/// The request or job on whose behalf identity sources are queried.
pub struct Asker<'a> {
    /// The shared services.
    pub services: &'a Services,
    /// The request context for store operations.
    pub request: Request,
    /// The caller who triggered the query. Data from a source is written in the source's name.
    pub caller: Caller,
}

/// Whether a transaction that has written something is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    Write,
    DryRun,
}

impl<'a> Asker<'a> {
    /// Creates the context for an unauthenticated request.
    #[must_use]
    pub fn of(services: &'a Services, context: &RequestContext) -> Self {
        Self { services, request: context.request(), caller: Caller::anonymous(context.client(), context.id.as_ref()) }
    }

    pub(crate) async fn view<A: Send>(
        &self,
        fresh: Freshness,
        look: impl FnMut(&View<'_>) -> Result<A, Abort> + Send,
    ) -> Result<A, Fault> {
        Ok(self.services.store.view(&self.request, fresh, look).await?.answer)
    }

    /// Runs a transaction, provided that the source's settings are still those that it was queried with.
    pub(crate) async fn transact<A: Send>(
        &self,
        source: &Source,
        mode: Mode,
        mut steps: impl FnMut(&mut Tx<'_>, &Stored<Realms>) -> Result<A, Abort> + Send,
    ) -> Result<A, Fault> {
        let done = self.services.store.transact(&self.request, |tx| {
            let realm = match realm::get(tx, &source.realm)? {
                Some(realm) if source.is_current(tx)? => realm,
                _ => return Ok(TxDecision::NoWrite(None)),
            };
            let answer = Some(steps(tx, &realm)?);
            Ok(if mode == Mode::Write && tx.has_written() {
                TxDecision::Commit(answer)
            } else {
                TxDecision::NoWrite(answer)
            })
        });
        done.await?.answer.ok_or(Fault::Changed)
    }

    /// Finds or creates groups. Returns, for each path, the group or the reason that it is unavailable.
    pub(crate) async fn place(
        &self,
        source: &Source,
        mode: Mode,
        paths: &[GroupPath],
    ) -> Result<Vec<Result<Placed, String>>, Fault> {
        let mut placed = Vec::new();
        for some in paths.chunks(GROUPS_AT_ONCE) {
            let seed = self.services.random()?;
            let place = |tx: &mut Tx<'_>, _: &Stored<Realms>| {
                some.iter()
                    .map(|path| groups::place(tx, source, path, &seed, &self.caller))
                    .collect::<Result<Vec<_>, _>>()
            };
            placed.extend(self.transact(source, mode, place).await?);
        }
        Ok(placed)
    }

    /// Updates a user's account with the attributes read at `read_ms`. If `creates` is set, creates the account if
    /// there is none.
    pub(crate) async fn write(
        &self,
        source: &Source,
        (person, account): (&Person, Option<&LinkedIdentity>),
        creates: bool,
        read_ms: u64,
    ) -> Result<Taken, Fault> {
        let paths = person.groups.as_deref().filter(|_| person.active);
        let (mut notes, mut placed) = (person.notes.clone(), Vec::new());
        for group in self.place(source, Mode::Write, paths.unwrap_or_default()).await? {
            match group {
                Ok(group) => placed.push(group),
                Err(why) => notes.push(why),
            }
        }
        let fresh_id = creates.then_some(UserId::from_random(self.services.random()?));
        let update =
            Update { person, groups: paths.map(|_| placed.as_slice()), account, fresh_id, read_ms, suspends: true };
        let taken = self.take_whole(source, &update).await?;
        notes.extend(taken.notes.iter().cloned());
        if !notes.is_empty() {
            let (realm, manager, detail) = (&source.realm, &source.id, notes.join("; "));
            tracing::info!(%realm, %manager, detail, "some of the data that an identity source returned for a user was not applied");
        }
        Ok(taken)
    }

    /// Applies an update in as many transactions as it needs. Returns the outcome of the first.
    pub(crate) async fn take_whole(&self, source: &Source, update: &Update<'_>) -> Result<Taken, Fault> {
        let step = || self.transact(source, Mode::Write, |tx, realm| take(tx, realm, source, update, &self.caller));
        let first = step().await?;
        let mut more = first.more;
        while more {
            more = step().await?.more;
        }
        Ok(first)
    }
}
