//! Whose turn it is, and what became of an attempt.

use raft_store_core::{Abort, Level, Read, Revision, Stored, Timestamp, Tx, TxDecision, View};
use serde_json::json;
use woad_enrolment::letter::{self, Letter, Mailing};
use woad_identity::realm::{self, Realms};
use woad_identity::receiver::{Bookmark, Bookmarks, Receivers, ReceiversOfRealm};
use woad_identity::{Caller, RealmId, domain, text};
use zeroize::Zeroizing;

use super::receiver::{Kind, open};

/// After failing for so long a receiver is switched off: more than a long weekend.
const GIVE_UP_MS: u64 = 4 * 86_400_000;
/// The longest pause between two attempts. The first is a second, and each is twice the last.
const LONGEST_PAUSE_MS: u64 = 3_600_000;
/// Characters of a receiver's answer that are kept.
const MAX_ANSWER: usize = 200;

/// A realm, and a receiver's id.
pub type Key = (RealmId, String);

/// A receiver that can be sent to now.
pub struct Target {
    /// How it is told.
    pub kind: Kind,
    /// How far it has come.
    pub bookmark: Bookmark,
    pub(super) realm: Stored<Realms>,
    pub(super) receiver: Stored<Receivers>,
    /// A webhook's keys, or a bearer token.
    pub(super) secrets: Vec<Zeroizing<Vec<u8>>>,
    /// Of the bookmark.
    revision: Revision,
}

/// A bookmark, unless its receiver is switched off or pauses. A restored cluster may be a copy for a trial, and tells nobody anything
/// until an administrator says so.
fn ready(read: &impl Read, key: &Key) -> Result<Option<Stored<Bookmarks>>, Abort> {
    let Some(mark) = read.get::<Bookmarks>(key)? else { return Ok(None) };
    Ok((!mark.row.off && mark.row.next_ms <= read.now().0 && !domain::is_of_past_life(read, mark.revision)?)
        .then_some(mark))
}

/// Every receiver that is switched on: its kind, and whether events wait for it or it has a reconcile to finish. Those that pause
/// after a failure have no kind.
pub fn due(view: &View<'_>) -> Result<Vec<(Key, Option<Kind>, bool)>, Abort> {
    let mut all = Vec::new();
    for realm in realm::list(view)?.iter().filter(|_| view.level() >= Level::PEOPLE) {
        for receiver in view.all::<ReceiversOfRealm>(&realm.key)? {
            let (kind, last) = (Kind::of(&receiver.row)?, view.audit_head(realm.key.as_str())?.count);
            let mark = ready(view, &receiver.key)?;
            let waits = mark
                .as_ref()
                .is_some_and(|mark| mark.row.position < last || (kind == Kind::Scim && mark.row.reconciled_ms == 0));
            all.push((receiver.key, mark.map(|_| kind), waits));
        }
    }
    Ok(all)
}

impl Target {
    /// `None`: it is gone, switched off, or pauses.
    pub fn open(read: &impl Read, key: &Key) -> Result<Option<Self>, Abort> {
        let (Some(mark), Some(receiver), Some(realm)) =
            (ready(read, key)?, read.get::<Receivers>(key)?, realm::get(read, &key.0)?)
        else {
            return Ok(None);
        };
        let former = (receiver.row.former_until_ms > read.now().0).then_some(&receiver.row.former_secret);
        let mut secrets = [&receiver.row.secret]
            .into_iter()
            .chain(former)
            .map(|sealed| open(read, key, sealed))
            .collect::<Result<Vec<_>, _>>()?;
        secrets.retain(|secret| !secret.is_empty());
        Ok(Some(Self {
            kind: Kind::of(&receiver.row)?,
            bookmark: mark.row,
            realm,
            receiver,
            secrets,
            revision: mark.revision,
        }))
    }

    /// Whether the receiver and its position are still as they were opened: nobody has changed or deleted it, and no other leader
    /// has sent to it.
    pub fn is_current(&self, read: &impl Read) -> Result<bool, Abort> {
        let key = &self.receiver.key;
        Ok(read.get::<Bookmarks>(key)?.is_some_and(|mark| mark.revision == self.revision)
            && read.get::<Receivers>(key)?.is_some_and(|receiver| receiver.revision == self.receiver.revision))
    }

    /// The id of its realm.
    #[must_use]
    pub fn realm_id(&self) -> &str {
        self.realm.key.as_str()
    }

    /// Its address.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.receiver.row.url
    }

    /// The `Authorization` header for a receiver that has a bearer token.
    #[must_use]
    pub fn authorization(&self) -> Option<Zeroizing<String>> {
        let token = self.secrets.first().filter(|_| self.kind != Kind::Webhook)?;
        Some(Zeroizing::new(format!("Bearer {}", String::from_utf8_lossy(token))))
    }

    /// The keys that sign a webhook.
    pub fn keys(&self) -> impl Iterator<Item = &[u8]> {
        self.secrets.iter().filter(|_| self.kind == Kind::Webhook).map(|key| key.as_slice())
    }
}

/// What came of sending for a while.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    /// The last event that the receiver is through with.
    pub position: u64,
    /// Requests that it took.
    pub delivered: u64,
    /// Why it did not take the next one.
    pub failure: Option<String>,
    /// When a full reconcile began that has ended now.
    pub reconciled: Option<Timestamp>,
}

impl Attempt {
    /// Before anything is sent.
    #[must_use]
    pub fn at(target: &Target) -> Self {
        Self { position: target.bookmark.position, ..Self::default() }
    }

    /// Whether there is nothing to write down.
    #[must_use]
    pub fn is_idle(&self, target: &Target) -> bool {
        *self == Self::at(target)
    }
}

/// Moves the bookmark, and sets the pause after a failure. `false`: somebody else has moved it meanwhile, and that stands.
pub fn advance(
    tx: &mut Tx<'_>,
    target: &Target,
    attempt: &Attempt,
    random: [u8; 10],
    caller: &Caller,
) -> Result<TxDecision<bool>, Abort> {
    let (key, now) = (&target.receiver.key, tx.now().0);
    if tx.get::<Bookmarks>(key)?.map(|mark| mark.revision) != Some(target.revision) {
        return Ok(TxDecision::NoWrite(false));
    }
    let mut mark = Bookmark {
        position: attempt.position,
        delivered: target.bookmark.delivered + attempt.delivered,
        ..target.bookmark.clone()
    };
    if attempt.delivered != 0 || attempt.failure.is_none() {
        let delivered_ms = if attempt.delivered == 0 { mark.delivered_ms } else { now };
        mark = Bookmark { delivered_ms, failures: 0, failing_since_ms: 0, next_ms: 0, answer: String::new(), ..mark };
    }
    mark.reconciled_ms = attempt.reconciled.map_or(mark.reconciled_ms, |began| began.0);
    if let Some(why) = &attempt.failure {
        mark.answer = text::one_line(why, MAX_ANSWER);
        mark.next_ms = now + (1000_u64 << mark.failures.min(20)).min(LONGEST_PAUSE_MS);
        mark.failing_since_ms = if mark.failures == 0 { now } else { mark.failing_since_ms };
        mark.failures += 1;
        // By 410 a receiver says that it wants nothing any more (Standard Webhooks).
        mark.off =
            now - mark.failing_since_ms >= GIVE_UP_MS || (target.kind == Kind::Webhook && why.starts_with("410"));
    }
    if mark == target.bookmark {
        return Ok(TxDecision::NoWrite(true));
    }
    if mark.off {
        domain::record(tx, &domain::proven(&key.0, caller), "receiver.switch_off", &key.1, serde_json::Value::Null)?;
        tell_administrators(tx, target, &mark.answer, random)?;
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Bookmarks>(key.clone(), mark)?;
    Ok(TxDecision::Commit(true))
}

fn tell_administrators(tx: &mut Tx<'_>, target: &Target, answer: &str, mut random: [u8; 10]) -> Result<(), Abort> {
    let (realm, id) = (&target.realm, &target.receiver.key.1);
    let values = json!({ "receiver": id, "answer": answer, "link": letter::address(&realm.row, "/access/receivers") });
    for (place, to) in
        (0..=u8::MAX).zip(woad_enrolment::receivers(realm, &domain::user::active_administrators(tx, &realm.key)?))
    {
        random[0] = place;
        let mailing =
            Mailing { letter: Letter::ReceiverOff, to: &to, values: values.clone(), topic: "", valid_until: None };
        // With a full outbox it is switched off all the same, and its page says so.
        let _ = letter::send(tx, realm, &mailing, random)?;
    }
    Ok(())
}
