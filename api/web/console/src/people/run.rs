//! Applies a bulk action to each user independently, so that a failure for one does not block the others.

use std::time::{Duration, Instant};

use futures::future::join_all;
use raft_store_core::{Abort, Denied, StoreError, TxDecision};
use woad_enrolment::group_request::called;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_identity::listing::Id;
use woad_identity::text::one_line;
use woad_identity::{UserId, realm};
use woad_ui::error::PageError;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::act::{Act, Changed, Kind};
use super::ask;
use super::several::{Back, NAME, NAMED, sure};
use crate::groups::before::{self, Before};
use crate::groups::{lines, undone_by};

/// The number of users processed concurrently. The store writes their changes together.
const AT_ONCE: usize = 64;
/// The time limit for one request, because browsers and proxies wait for only a minute. It is zero in tests, so that
/// they see unfinished work.
const TIME: Duration = if cfg!(test) { Duration::ZERO } else { Duration::from_secs(20) };

/// The reason a user was skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Why {
    /// The user has permissions that the caller lacks, or the caller does not manage the group.
    Denied,
    /// The domain rejected the action with this error code.
    Refused(&'static str),
    /// The store did not respond, so the outcome is unknown.
    Unknown,
    /// The store is temporarily unavailable.
    NotNow,
}

impl Why {
    fn words(self, lang: Lang, name: &str) -> String {
        let why = match self {
            Self::Denied => "people-not-allowed",
            Self::Refused("last-administrator") => "people-not-last",
            Self::Refused("too-many-groups") => "people-not-many",
            Self::Refused("no-such-user" | "no-such-group") => "people-not-gone",
            Self::Refused(_) => "people-not-possible",
            Self::Unknown => "people-not-known",
            Self::NotNow => "people-not-now",
        };
        lang.with(why, "name", name)
    }
}

/// The result of a bulk action.
#[derive(Default)]
pub(super) struct Done {
    /// The users who were changed, each with the action that undoes the change. Group changes have none.
    changed: Vec<(Id, Option<Act>)>,
    /// The users' previous memberships.
    before: Before,
    refused: Vec<(Id, Why)>,
    last: Option<UserId>,
}

async fn one(visitor: &Visitor, id: Id, act: Act) -> Result<Result<Changed, Why>, PageError> {
    let request = visitor.visit.call.context.request();
    let done = visitor.visit.services.store.transact(&request, |tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else { return Err(Abort::denied(Denied::Ended)) };
        act.take(tx, &realm, UserId(id), &visitor.caller)
    });
    match done.await.map(|done| done.answer) {
        Ok(done) => Ok(done.map_err(|refused| Why::Refused(refused.code))),
        Err(StoreError::Denied(Denied::Needs(_) | Denied::Outranked)) => Ok(Err(Why::Denied)),
        Err(error @ StoreError::Denied(Denied::Ended)) => Err(visitor.visit.store(error)),
        Err(StoreError::Unknown { .. }) => Ok(Err(Why::Unknown)),
        Err(_) => Ok(Err(Why::NotNow)),
    }
}

/// Loads the display names of users.
async fn named(visitor: &Visitor, ids: &[Id]) -> Result<Vec<String>, PageError> {
    let names = visitor.read(|view| {
        let seen = visitor.see(view, Right::FindPeople)?;
        let name = |id: &Id| {
            let person = seen.user(UserId(*id))?;
            Ok(person.map_or_else(|| UserId(*id).to_string(), |person| one_line(&called(&person.row), NAME)))
        };
        ids.iter().map(name).collect::<Result<Vec<String>, Abort>>()
    });
    names.await
}

/// Applies the action to these users until the time limit is reached.
pub(super) async fn all(visitor: &Visitor, ids: &[Id], act: Act) -> Result<Done, PageError> {
    let (begun, mut done) = (Instant::now(), Done::default());
    for some in ids.chunks(AT_ONCE) {
        let outcomes = join_all(some.iter().map(|id| one(visitor, *id, act))).await;
        for (id, outcome) in some.iter().zip(outcomes) {
            match outcome? {
                Ok(Changed::Nothing) => {}
                Ok(Changed::Person(back)) => done.changed.push((*id, Some(back))),
                Ok(Changed::Groups(before, after)) => {
                    done.before.note(UserId(*id), &before, &after);
                    done.changed.push((*id, None));
                }
                Err(why) => done.refused.push((*id, why)),
            }
        }
        done.last = some.last().copied().map(UserId);
        if begun.elapsed() >= TIME {
            break;
        }
    }
    Ok(done)
}

const fn words(kind: Kind) -> (&'static str, &'static str) {
    match kind {
        Kind::Suspend => ("people-done-suspend-one", "people-done-suspend"),
        Kind::LetIn => ("people-done-let-in-one", "people-done-let-in"),
        Kind::Join => ("people-done-join-one", "people-done-join"),
        Kind::Leave => ("people-done-leave-one", "people-done-leave"),
        Kind::End => ("people-done-end-one", "people-done-end"),
    }
}

impl Done {
    /// Returns the last user for whom the action was attempted.
    pub(super) const fn last(&self) -> Option<UserId> {
        self.last
    }

    /// Builds the outcome: the number of changed users and the names of the skipped ones. It has an undo button if the
    /// undo data fits into a URL.
    pub(super) async fn outcome(self, visitor: &Visitor, act: Act, back: &Back) -> Result<Outcome, PageError> {
        let (lang, changed, refused) = (visitor.lang(), self.changed.len(), self.refused.len());
        let mut all = Vec::new();
        if changed > 0 {
            let one: Vec<Id> = self.changed.iter().filter(|_| changed == 1).map(|(id, _)| *id).collect();
            all.push(ask::about(lang, words(act.kind()), &named(visitor, &one).await?, changed));
        } else if refused == 0 {
            all.push(lang.text("people-was-so"));
        }
        let told: Vec<(Id, Why)> = self.refused.iter().copied().take(NAMED).collect();
        let names = named(visitor, &told.iter().map(|(id, _)| *id).collect::<Vec<_>>()).await?;
        all.extend(names.iter().zip(told).map(|(name, (_, why))| why.words(lang, name)));
        if refused > NAMED {
            all.push(lang.with("people-not-more", "number", lang.number(refused - NAMED)));
        }
        Ok(self.with_undo(lines(all, refused == 0), back))
    }

    fn with_undo(&self, outcome: Outcome, back: &Back) -> Outcome {
        let mut fields = back.fields();
        let were = self.before.text().filter(|text| !text.is_empty());
        if let Some(were) = were {
            fields.push(("were".to_owned(), were));
        } else {
            // A single undo form can only apply the same action to all users.
            let Some((_, Some(undo))) = self.changed.first().copied() else { return outcome };
            if self.changed.iter().any(|(_, other)| *other != Some(undo)) {
                return outcome;
            }
            let ids: Vec<Id> = self.changed.iter().map(|(id, _)| *id).collect();
            let people: Vec<String> = ids.iter().map(|id| UserId(*id).to_string()).collect();
            fields.extend([
                ("act".to_owned(), undo.kind().name().to_owned()),
                ("about".to_owned(), undo.about()),
                ("people".to_owned(), people.join(",")),
                ("sure".to_owned(), sure(undo.kind(), &ids)),
            ]);
        }
        let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        undone_by(outcome, "/people", &fields)
    }
}

/// Restores users' previous memberships, adding and removing them as needed.
pub(super) async fn bring_back(visitor: &Visitor, were: &str) -> Result<Outcome, PageError> {
    let before = Before::parse(were).ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
    let (lang, mut refused) = (visitor.lang(), 0_usize);
    for (person, were) in before.people() {
        let done =
            visitor.transact(|tx| match before::bring_back(tx, visitor.realm(), (person, &were), &visitor.caller) {
                Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => {
                    Ok(TxDecision::NoWrite(false))
                }
                decided => Ok(decided?.map(|done| done.is_ok())),
            });
        refused += usize::from(!done.await?);
    }
    Ok(match refused {
        0 => Outcome::good(lang.text("people-back")),
        some => Outcome::bad(lang.with("people-not-back", "count", some)),
    })
}
