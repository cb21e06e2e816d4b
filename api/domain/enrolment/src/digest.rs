//! Notifies approvers of pending requests: immediately for the first request, then at most once an hour, however many
//! arrive.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Abort, Read as _, Revision, Stored, Tx, TxDecision, View};
use serde_json::json;
use woad_identity::access;
use woad_identity::domain::user;
use woad_identity::mail_mark::Mark;
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::registration::{self, RegistrationRequest, RequestStatus};
use woad_identity::restore::life_of;
use woad_identity::text::{fold, mailbox};
use woad_identity::user::Users;
use woad_identity::{RealmId, domain, group_request as requests, mail_mark, realm};

use crate::forgotten_password::is_offered;
use crate::group_request::{called, deciders, in_charge};
use crate::letter::{Letter, Mailing, To, address, send};
use crate::offered_groups;
use crate::receivers::receivers;

/// The minimum interval between two digests to the same address.
pub const PAUSE: Duration = Duration::from_secs(3600);
/// After this time, requests that are still pending are reported again.
const AGAIN: Duration = Duration::from_secs(30 * 86_400);
/// The maximum number of users that one email lists.
const NAMED: usize = 10;

/// A digest email to an approver.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Digest {
    to: To,
    registrations: usize,
    group_requests: usize,
    /// For each pending request, the time since which it has been pending (cluster time in ms) and its requester.
    waiting: Vec<(u64, String)>,
    /// The time of the newest pending request that was not in the backup from which the cluster was restored. A trial
    /// restore therefore notifies no one of the older requests.
    newest: u64,
}

fn mark(address: &str) -> String {
    format!("requests/{}", fold::email(address))
}

/// Returns the digests that are due now.
///
/// # Errors
/// When storage fails.
pub fn due(view: &View<'_>, realm: &Stored<Realms>) -> Result<Vec<Digest>, Abort> {
    let mut all: BTreeMap<String, Digest> = BTreeMap::new();
    let life = life_of(view.revision());
    let mut add = |to: To, (since, written): (u64, Revision), who: String, is_registration: bool| {
        let digest = all.entry(mailbox::key(&to.address)).or_insert_with(|| Digest { to, ..Digest::default() });
        digest.registrations += usize::from(is_registration);
        digest.group_requests += usize::from(!is_registration);
        digest.waiting.push((since, who));
        if life_of(written) == life {
            digest.newest = digest.newest.max(since);
        }
    };
    for request in registration::list(view, &realm.key, RequestStatus::Confirmed)? {
        for to in receivers(realm, &of_registration(view, realm, &request.row)?) {
            add(to, (request.row.changed_ms, request.revision), request.row.full_name(), true);
        }
    }
    // Realms from earlier releases have members who request groups, but may have no mail server. A realm that accepts
    // registrations needs one anyway.
    let asked = if is_offered(&realm.row) { requests::pending(view, &realm.key)? } else { Vec::new() };
    for request in asked {
        let person = user::get(view, &realm.key, request.row.person()?)?;
        let group = domain::group::full_name(view, &realm.key, request.row.group()?)?;
        let (Some(person), Some(group)) = (person, group) else { continue };
        let people = deciders(view, &realm.key, &request.row)?;
        // No approvers means that there is nothing left to decide.
        for to in if people.is_empty() { Vec::new() } else { receivers(realm, &people) } {
            add(to, (request.row.created_ms, request.revision), format!("{}: {group}", called(&person.row)), false);
        }
    }
    let mut due = Vec::new();
    for digest in all.into_values() {
        let told = mail_mark::get(view, &realm.key, &mark(&digest.to.address))?;
        let pause = u64::try_from(PAUSE.as_millis()).unwrap_or(u64::MAX);
        let is_told = |told: Mark| digest.newest <= told.through || told.at_ms.saturating_add(pause) > view.now().0;
        if digest.newest != 0 && !told.is_some_and(is_told) {
            due.push(digest);
        }
    }
    Ok(due)
}

/// Returns the approvers of a registration request: the managers of the requested group if they are allowed to decide,
/// and otherwise the administrators.
fn of_registration(
    view: &View<'_>,
    realm: &Stored<Realms>,
    request: &RegistrationRequest,
) -> Result<Vec<Stored<Users>>, Abort> {
    if let [group] = request.groups()?.as_slice()
        && offered_groups(view, realm)?.iter().any(|offered| offered.id == *group)
        && !access::joining_grants_roles(view, &realm.key, &[*group])?
    {
        return in_charge(view, &realm.key, *group);
    }
    user::active_administrators(view, &realm.key)
}

/// Queues a due digest, unless another node has already done so. Returns `false` if the outbox is full and the digest
/// has to wait.
///
/// # Errors
/// When storage fails.
pub fn tell(tx: &mut Tx<'_>, realm: &RealmId, digest: &Digest, random: [u8; 10]) -> Result<TxDecision<bool>, Abort> {
    let Some(realm) = realm::get(tx, realm)? else { return Ok(TxDecision::NoWrite(true)) };
    let (mark, newest) = (mark(&digest.to.address), digest.newest);
    if mail_mark::get(tx, &realm.key, &mark)?.is_some_and(|told| told.through >= newest) {
        return Ok(TxDecision::NoWrite(true));
    }
    let mut waiting = digest.waiting.clone();
    waiting.sort_by_key(|(since, _)| std::cmp::Reverse(*since));
    let named: Vec<&str> = waiting.iter().take(NAMED).map(|(_, who)| who.as_str()).collect();
    let page = if digest.registrations == 0 { "/requests/groups" } else { "/requests" };
    let mailing = Mailing {
        letter: Letter::RequestsWaiting,
        to: &digest.to,
        values: json!({
            "registrations": digest.registrations,
            "group_requests": digest.group_requests,
            "people": named,
            "more": waiting.len().saturating_sub(NAMED),
            "link": address(&realm.row, page),
        }),
        topic: &mark,
        valid_until: None,
    };
    if send(tx, &realm, &mailing, random)? == Err(OutboxError::Full) {
        return Ok(TxDecision::NoWrite(false));
    }
    mail_mark::set(tx, &realm.key, &mark, newest, Some(AGAIN))?;
    Ok(TxDecision::Commit(true))
}

#[cfg(test)]
mod tests {
    use woad_identity::outbox::{self, Kind, Message, State};
    use woad_identity::realm::{RealmPatch, SettingsPatch};
    use woad_identity::registration::RegistrationRequests;
    use woad_identity::user::{Authority, set_authority};
    use woad_identity::{Caller, RequestId, UserId};
    use woad_test_realm::{TestRealm, vo};

    use super::*;

    const ADA: UserId = UserId([1; 16]);
    const BEA: UserId = UserId([2; 16]);

    fn world() -> TestRealm {
        let world = TestRealm::new(woad_identity::tables());
        for (id, name) in [(ADA, "ada"), (BEA, "bea")] {
            world.person(id, name, name, None);
            world.decided(|tx| set_authority(tx, &vo(), id, Authority::Administrator, true, &Caller::system()));
        }
        world
    }

    /// Adds the registration request of an applicant who has confirmed their email address.
    fn applies(world: &TestRealm, number: u8) {
        world.commit(|tx| {
            let row = RegistrationRequest {
                given_name: format!("Applicant {number}"),
                email: format!("a{number}@example.org"),
                account: vec![number; 16],
                status: RequestStatus::Confirmed.stored().into(),
                changed_ms: tx.now().0,
                ..RegistrationRequest::default()
            };
            tx.put::<RegistrationRequests>((vo(), RequestId([number; 16])), row).unwrap().unwrap();
        });
        world.pass(Duration::from_millis(1));
    }

    fn round(world: &TestRealm) -> usize {
        let due = world.memory.look(|view| due(view, &realm::get(view, &vo())?.unwrap())).unwrap();
        for (number, digest) in (0..).zip(&due) {
            let mut random = [number; 10];
            random[..8].copy_from_slice(&world.revision().0.to_be_bytes());
            assert!(world.memory.run(|tx| tell(tx, &vo(), digest, random)).unwrap());
            let revision = world.revision();
            assert!(world.memory.run(|tx| tell(tx, &vo(), digest, random)).unwrap());
            assert_eq!(world.revision(), revision, "another node that leads at the same time does nothing");
        }
        due.len()
    }

    /// Returns the queued emails with their text.
    fn waiting(world: &TestRealm) -> Vec<(Message, String)> {
        let read = world.memory.look(|view| {
            let found = outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system())?;
            found.iter().map(|mail| outbox::show(view, &mail.key, &Caller::system())).collect::<Result<Vec<_>, _>>()
        });
        let shown = read.unwrap().into_iter().flatten();
        shown.map(|shown| (shown.message.row, format!("{:?}", shown.content.map(text)))).collect()
    }

    fn text(content: outbox::Content) -> String {
        if let outbox::Content::Mail(mail) = content { mail.text } else { String::new() }
    }

    #[test]
    fn the_first_is_told_at_once_and_a_flood_makes_one_mail_an_hour() {
        let world = world();
        assert_eq!(round(&world), 0);
        applies(&world, 1);
        assert_eq!((round(&world), round(&world)), (2, 0), "each administrator, once");
        for number in 2..30 {
            applies(&world, number);
            assert_eq!(round(&world), 0);
        }
        world.pass(PAUSE);
        assert_eq!((round(&world), round(&world)), (2, 0));
        let mails = waiting(&world);
        assert_eq!(mails.len(), 2, "the newer one takes the place of the first, if that was not sent");
        let (mail, text) = &mails[0];
        assert!(mail.to.ends_with("@example.org"));
        assert!(text.contains("account: 29") && text.contains("- Applicant 29") && text.contains("19 more"), "{text}");
        world.pass(PAUSE);
        assert_eq!(round(&world), 0, "nobody new has come");
    }

    #[test]
    fn a_realm_may_have_an_office_for_requests() {
        let world = world();
        let settings = SettingsPatch { requests_mail: Some("join@example.org".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        applies(&world, 1);
        assert_eq!(round(&world), 1);
        assert_eq!(waiting(&world)[0].0.to, "join@example.org");
    }

    #[test]
    fn three_days_of_reminders_without_a_mail_server_end_in_one_mail() {
        let world = world();
        for day in 1..=3 {
            applies(&world, day);
            round(&world);
            world.pass(Duration::from_secs(86_400));
        }
        let due = world.memory.look(outbox::turns).unwrap().due;
        assert_eq!(due.len(), 2, "one for each administrator");
        assert!(waiting(&world).iter().all(|(_, text)| text.contains("account: 3")));
    }
}
