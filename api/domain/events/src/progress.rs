//! Determines which subscriptions are due, and records the result of each delivery attempt.

use raft_store_core::{Abort, Level, Read, Revision, Stored, Timestamp, Tx, TxDecision, View};
use serde_json::json;
use woad_enrolment::letter::{self, Letter, Mailing};
use woad_identity::realm::{self, Realms};
use woad_identity::receiver::{Bookmark, Bookmarks, Receivers, ReceiversOfRealm};
use woad_identity::{Caller, RealmId, domain, text};
use zeroize::Zeroizing;

use super::receiver::{Kind, open};

/// A subscription is disabled after failing for this long, which is more than a long weekend.
const GIVE_UP_MS: u64 = 4 * 86_400_000;
/// The maximum delay between two attempts. The first delay is one second, and each later one doubles.
const LONGEST_PAUSE_MS: u64 = 3_600_000;
/// Maximum number of characters to store from an endpoint's response.
const MAX_ANSWER: usize = 200;

/// A realm ID and a subscription ID.
pub type Key = (RealmId, String);

/// A subscription that is ready for delivery.
pub struct Target {
    /// The delivery protocol.
    pub kind: Kind,
    /// The subscription's position and delivery state.
    pub bookmark: Bookmark,
    pub(super) realm: Stored<Realms>,
    pub(super) receiver: Stored<Receivers>,
    /// A webhook's signing keys, or a bearer token.
    pub(super) secrets: Vec<Zeroizing<Vec<u8>>>,
    /// The revision of the cursor record.
    revision: Revision,
}

/// Returns a subscription's cursor, unless the subscription is disabled or backing off. A restored cluster may be a
/// test copy, so it delivers nothing until an administrator enables the subscription again.
fn ready(read: &impl Read, key: &Key) -> Result<Option<Stored<Bookmarks>>, Abort> {
    let Some(mark) = read.get::<Bookmarks>(key)? else { return Ok(None) };
    Ok((!mark.row.off && mark.row.next_ms <= read.now().0 && !domain::is_of_past_life(read, mark.revision)?)
        .then_some(mark))
}

/// Lists the subscriptions, each with its kind and whether it has pending events or an unfinished reconciliation. The
/// kind is `None` for a subscription that is disabled or backing off after a failure.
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
    /// Loads a subscription for delivery. Returns `None` if it is deleted, disabled or backing off.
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

    /// Returns whether the subscription and its cursor are unchanged since they were loaded: it has not been edited or
    /// deleted, and no other leader has delivered to it.
    pub fn is_current(&self, read: &impl Read) -> Result<bool, Abort> {
        let key = &self.receiver.key;
        Ok(read.get::<Bookmarks>(key)?.is_some_and(|mark| mark.revision == self.revision)
            && read.get::<Receivers>(key)?.is_some_and(|receiver| receiver.revision == self.receiver.revision))
    }

    /// Returns the ID of the subscription's realm.
    #[must_use]
    pub fn realm_id(&self) -> &str {
        self.realm.key.as_str()
    }

    /// Returns the endpoint URL.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.receiver.row.url
    }

    /// Returns the `Authorization` header value, if the subscription has a bearer token.
    #[must_use]
    pub fn authorization(&self) -> Option<Zeroizing<String>> {
        let token = self.secrets.first().filter(|_| self.kind != Kind::Webhook)?;
        Some(Zeroizing::new(format!("Bearer {}", String::from_utf8_lossy(token))))
    }

    /// Returns the keys that sign a webhook.
    pub fn keys(&self) -> impl Iterator<Item = &[u8]> {
        self.secrets.iter().filter(|_| self.kind == Kind::Webhook).map(|key| key.as_slice())
    }
}

/// The result of one round of delivery.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    /// The position of the last event that was fully processed.
    pub position: u64,
    /// The number of requests that the endpoint accepted.
    pub delivered: u64,
    /// The reason why the next request failed.
    pub failure: Option<String>,
    /// The start time of a full reconciliation that finished in this attempt.
    pub reconciled: Option<Timestamp>,
}

impl Attempt {
    /// Starts an attempt at the target's current position.
    #[must_use]
    pub fn at(target: &Target) -> Self {
        Self { position: target.bookmark.position, ..Self::default() }
    }

    /// Returns whether the attempt has nothing to record.
    #[must_use]
    pub fn is_idle(&self, target: &Target) -> bool {
        *self == Self::at(target)
    }
}

/// Advances the cursor, and sets the backoff after a failure. Returns `false` if the cursor was changed concurrently,
/// in which case that change is kept.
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
        // Status 410 means that the endpoint wants no more events (Standard Webhooks).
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
        // If the outbox is full, the subscription is still disabled, and its page shows that.
        let _ = letter::send(tx, realm, &mailing, random)?;
    }
    Ok(())
}
