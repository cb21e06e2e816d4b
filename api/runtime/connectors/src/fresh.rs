//! Queries a user's directory or endpoint before the user gets or uses a session, or gets a token or an attribute
//! certificate.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use parking_lot::Mutex;
use raft_store_core::{Abort, Freshness, Read as _, StoreError, Stored, View};
use woad_http::{RequestContext, Services};
use woad_identity::opaque::TokenHash;
use woad_identity::presented::Presented;
use woad_identity::realm::{self, Realms};
use woad_identity::user::{Managed, Users};
use woad_identity::{RealmId, UserId};
use woad_identity_sources::presence::set_missing;
use woad_identity_sources::{Kind, Person, Source, runs, setting};

use crate::fault::Fault;
use crate::ldap::{self, Looked, Wanted};
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// How long an identity source is not queried after a failure, so that token requests do not wait for it.
const REST: Duration = Duration::from_secs(10);
/// The maximum number of users whose last lookup is cached. Evicted users are looked up again.
const MAX_PEOPLE: usize = 100_000;

/// The reason that a user could not be confirmed at their identity source, and so gets no token.
#[derive(Debug, thiserror::Error)]
pub enum NotFresh {
    /// The user's directory no longer lists them.
    #[error("The user's identity source no longer lists them.")]
    Gone,
    /// The user's identity source is unavailable, and its last response is too old.
    #[error(transparent)]
    Fault(#[from] Fault),
}

/// The result of the last lookup of one user.
#[derive(Clone, Copy, Debug)]
struct Last {
    /// When the lookup started.
    asked: Instant,
    /// When the lookup started, in cluster time.
    asked_ms: u64,
    /// Whether the source listed the user.
    is_known: bool,
}

/// The state of one user's lookups on this node.
#[derive(Default)]
struct LookupState {
    last: Option<Last>,
    /// When the source last responded with an error. That may concern only this user, so others are still looked up.
    failed: Option<Instant>,
}

/// A user's lookup state. It is locked while the source is queried, so that concurrent requests share the response.
type Slot = Arc<tokio::sync::Mutex<LookupState>>;

/// The cached lookups of one identity source on this node.
#[derive(Default)]
pub(crate) struct Answers {
    people: Mutex<BTreeMap<UserId, Slot>>,
    rests_until: Mutex<Option<Instant>>,
}

impl Answers {
    fn slot(&self, user: UserId) -> Slot {
        let mut people = self.people.lock();
        if people.len() >= MAX_PEOPLE {
            people.retain(|_, slot| Arc::strong_count(slot) > 1);
        }
        Arc::clone(people.entry(user).or_default())
    }

    /// Records the successful lookup that a sign-in has just made.
    pub(crate) fn note(&self, user: UserId, asked_ms: u64) {
        if let Ok(mut state) = self.slot(user).try_lock() {
            *state = LookupState { last: Some(Last { asked: Instant::now(), asked_ms, is_known: true }), failed: None };
        }
    }

    fn rests(&self) -> bool {
        self.rests_until.lock().is_some_and(|until| Instant::now() < until)
    }
}

/// A user whose identity source can be queried.
struct Due {
    remote: Arc<Remote>,
    user: UserId,
    managed: Managed,
    /// When a response about the user was last stored.
    stored_ms: u64,
    now_ms: u64,
}

fn due(services: &Services, view: &View<'_>, person: Stored<Users>) -> Result<Option<Due>, Abort> {
    let remote = person.row.manager()?.map(|id| Remote::get(services, view, &person.key.0, &id)).transpose()?.flatten();
    let (Some(remote), Some(managed)) = (remote.filter(|remote| remote.source().can_be_asked()), person.row.managed)
    else {
        return Ok(None);
    };
    let source = remote.source();
    let synchronised_ms = if source.has_endpoint() { 0 } else { runs::state(view, source)?.succeeded_ms };
    let stored_ms = synchronised_ms.max(managed.vouched_ms).max(managed.read_ms);
    Ok(Some(Due { user: person.key.1, managed: *managed, stored_ms, now_ms: view.now().0, remote }))
}

/// Queries the source, stores any changes, and returns whether the source lists the user.
async fn ask(asker: &Asker<'_>, due: &Due) -> Result<bool, Fault> {
    let (remote, source) = (&due.remote, due.remote.source());
    if remote.answers.rests() || !source.is_on(setting::ENABLED) {
        return Err(Fault::Resting);
    }
    let mut person = if source.kind == Kind::Ldap {
        match ldap::look_up(remote, Wanted::known(source, &due.managed), None, due.now_ms).await? {
            Looked::Found(said) => remote.mapping.person(&said).map_err(|why| Fault::Answer(why.to_string()))?,
            // Only a sync suspends the user, because it can tell whether all users have disappeared.
            Looked::Nobody | Looked::WrongPassword => return Ok(false),
        }
    } else {
        Person::known(&due.managed)
    };
    if !remote.complete(&mut person).await? {
        return Ok(false);
    }
    // A user who was moved to this source by name may turn out to be a different user.
    Ok(asker.write(source, (&person, None), false, due.now_ms).await?.user == Some(due.user))
}

async fn mark_missing(asker: &Asker<'_>, due: &Due) -> Result<(), Fault> {
    let source = due.remote.source();
    let marked = asker.transact(source, Mode::Write, |tx, _| {
        let Some(user) = source.person(tx, due.user)? else { return Ok(()) };
        set_missing(tx, source, user, true, due.now_ms, &asker.caller).map(drop)
    });
    marked.await
}

/// Returns whether the source lists the user, querying it unless the cached response is recent enough.
async fn renew(asker: &Asker<'_>, due: &Due, arrived: Instant) -> Result<bool, Fault> {
    let (remote, source) = (&due.remote, due.remote.source());
    let slot = remote.answers.slot(due.user);
    let LookupState { last, failed } = &mut *slot.lock().await;
    // Discard the cached result if another node or a sync has since found the opposite.
    last.take_if(|last| last.is_known == due.managed.missing && last.asked_ms < due.managed.read_ms);
    let is_fresh = |last: &Last| arrived.saturating_duration_since(last.asked) <= source.span(setting::MAX_AGE);
    if !last.as_ref().is_some_and(is_fresh) {
        let asked = Instant::now();
        let is_backing_off = failed.is_some_and(|at| asked < at + REST);
        let response = if is_backing_off { Err(Fault::Resting) } else { ask(asker, due).await };
        match response {
            Ok(is_known) => {
                remote.count("token", if is_known { "done" } else { "refused" });
                if !is_known {
                    mark_missing(asker, due).await?;
                }
                *last = Some(Last { asked, asked_ms: due.now_ms, is_known });
            }
            Err(fault) => {
                remote.failed("token", &fault);
                if fault.is_outage() {
                    *remote.answers.rests_until.lock() = Some(Instant::now() + REST);
                } else if matches!(fault, Fault::Answer(_)) {
                    *failed = Some(Instant::now());
                }
                let (answered_ms, keep_for) =
                    (due.stored_ms.max(last.map_or(0, |it| it.asked_ms)), source.millis(setting::KEEP_FOR));
                if fault.is_ours() || keep_for == 0 || answered_ms.saturating_add(keep_for) <= due.now_ms {
                    return Err(fault);
                }
            }
        }
    }
    Ok(last.map_or(!due.managed.missing, |last| last.is_known))
}

/// Returns whether the realm has a directory or an endpoint.
///
/// # Errors
/// When storage fails.
pub fn has_queryable_source(view: &View<'_>, realm: &RealmId) -> Result<bool, Abort> {
    Ok(Source::all(view, realm)?.iter().any(Source::can_be_asked))
}

impl Asker<'_> {
    /// Updates the account behind a credential from its directory or endpoint, if the last response is older than `max_age`.
    /// Returns false only if that source no longer lists the user. The credential itself is validated afterwards, by the
    /// transaction that redeems it.
    ///
    /// # Errors
    /// When the source is unavailable and its last response is older than `keep_for`, or the store fails.
    pub async fn confirm_user(&self, realm: &RealmId, presented: Presented<'_>) -> Result<bool, Fault> {
        let arrived = Instant::now();
        if !self.view(Freshness::Local, |view| has_queryable_source(view, realm)).await? {
            return Ok(true);
        }
        // Boxed, so that the futures of requests in other realms stay small.
        Box::pin(async {
            let find = |view: &View<'_>| {
                let Some(realm) = realm::get(view, realm)? else { return Ok((None, Vec::new())) };
                let holders = presented.holders(view, &realm, &self.services.keys)?;
                let due = |user| due(self.services, view, user).transpose();
                Ok((
                    holders.user.and_then(due).transpose()?,
                    holders.owners.into_iter().filter_map(due).collect::<Result<_, _>>()?,
                ))
            };
            let (user, owners) = self.view(Freshness::Linearizable, find).await?;
            // A missing owner is recorded in the state. The client keeps the scopes that an administrator granted.
            for owner in &owners {
                renew(self, owner, arrived).await?;
            }
            match user {
                Some(due) => renew(self, &due, arrived).await,
                None => Ok(true),
            }
        })
        .await
    }
}

/// Runs [`Asker::confirm_user`] for the token endpoint.
///
/// # Errors
/// See [`NotFresh`].
pub async fn freshen(
    services: &Services,
    (context, realm): (&RequestContext, &Stored<Realms>),
    presented: Presented<'_>,
) -> Result<(), NotFresh> {
    if Asker::of(services, context).confirm_user(&realm.key, presented).await? { Ok(()) } else { Err(NotFresh::Gone) }
}

/// Runs [`Asker::confirm_user`] as a [`SessionCheck`](woad_http::SessionCheck). While the source is down for longer
/// than `keep_for`, the browser is treated as signed out instead of getting an error, so that it can sign in as another
/// user.
#[must_use]
pub fn confirm_session<'a>(
    services: &'a Services,
    context: &'a RequestContext,
    realm: &'a RealmId,
    session: &'a TokenHash,
) -> BoxFuture<'a, Result<bool, StoreError>> {
    Box::pin(async move {
        match Asker::of(services, context).confirm_user(realm, Presented::Session(session)).await {
            Ok(is_listed) => Ok(is_listed),
            Err(Fault::Store(error)) => Err(error),
            // [`renew`] has logged and counted the failure.
            Err(_) => Ok(false),
        }
    })
}
