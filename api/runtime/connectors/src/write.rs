//! Writing what an identity manager has said of one person.

use raft_store_core::{Abort, Freshness, Request, Stored, Tx, TxDecision, View};
use woad_http::{RequestContext, Services};
use woad_identity::realm::{self, Realms};
use woad_identity::user::LinkedIdentity;
use woad_identity::{Caller, UserId};
use woad_identity_sources::groups::{self, GroupPath, Placed};
use woad_identity_sources::{Person, Source, Taken, Update, take};

use crate::fault::Fault;

/// Groups that are found or made in one transaction.
const GROUPS_AT_ONCE: usize = 24;

/// The request or job for which identity managers are asked.
pub struct Asker<'a> {
    /// What handlers share.
    pub services: &'a Services,
    /// For the store.
    pub request: Request,
    /// Who caused it. What a manager says is written in the manager's name.
    pub caller: Caller,
}

/// Whether a transaction is committed, if it has written anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    Write,
    DryRun,
}

impl<'a> Asker<'a> {
    /// For the request of somebody who has not proved who they are.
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

    /// Runs a transaction in which the manager's settings are still those by which it was asked.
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

    /// Finds or makes groups. For each: where it is, or why it can't be had.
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

    /// Brings somebody's account up to date with what was read at `read_ms`; with `creates`, makes one if they have none.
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
            tracing::info!(%realm, %manager, detail, "not all that an identity manager says of somebody was taken");
        }
        Ok(taken)
    }

    /// Takes an update in as many transactions as it needs. The answer is that of the first.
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
