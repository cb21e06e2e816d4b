//! The emails that report audit events.

use raft_store_core::{Abort, Stored, Tx};
use serde_json::{Value, json};
use woad_identity::access::{self, Right};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::user::Users;
use woad_identity::{Caller, ClientId, domain};

use super::event::{FactorNews, What};
use crate::letter::{self, Letter, Mailing, To, address};
use crate::several::nth;

/// The maximum number of emails about one client.
const MAX_OWNERS: usize = 10;

/// An email without its recipient.
struct Notice {
    letter: Letter,
    values: Value,
    /// Only the newest queued email with the same topic is sent.
    topic: String,
}

/// Queues the emails about an event.
pub(super) fn send(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    what: &What,
    random: [u8; 10],
) -> Result<Result<(), OutboxError>, Abort> {
    let (notice, receivers) = match what {
        What::Client { id, active } => of_client(tx, realm, id, *active)?,
        What::Person { id, .. }
        | What::Password(id)
        | What::Factors(id, _)
        | What::NewBrowser(id)
        | What::ServiceAccount(id) => {
            let Some(person) = domain::user::get(tx, &realm.key, *id)? else { return Ok(Ok(())) };
            (of_person(realm, &person, what), To::person(&person.row).into_iter().collect())
        }
    };
    for (number, to) in receivers.into_iter().enumerate() {
        let topic = format!("{}/{number}", notice.topic);
        let Notice { letter, values, .. } = &notice;
        let mailing = Mailing { letter: *letter, to: &to, values: values.clone(), topic: &topic, valid_until: None };
        if letter::send(tx, realm, &mailing, nth(random, number))? == Err(OutboxError::Full) {
            return Ok(Err(OutboxError::Full));
        }
        // An undeliverable address does not block the other recipients' emails.
    }
    Ok(Ok(()))
}

fn of_person(realm: &Stored<Realms>, person: &Stored<Users>, what: &What) -> Notice {
    let (user, id) = (&person.row.user_name, person.key.1);
    let page = |path| address(&realm.row, path);
    let help = Some(&realm.row.support_mail).filter(|mail| !mail.is_empty());
    let (letter, values, about) = match what {
        What::Person { active: true, .. } => {
            (Letter::AccountRestored, json!({ "user": user, "link": page("/account") }), "status")
        }
        What::Password(_) => (Letter::PasswordChanged, json!({ "user": user, "link": page("/forgotten") }), "password"),
        What::Factors(_, news) => {
            let rest = [("user", json!(user)), ("link", json!(page("/account"))), ("help", json!(help))];
            let values = FactorNews::ALL.map(|one| (one.name(), json!(one == *news))).into_iter().chain(rest);
            (Letter::FactorsChanged, values.collect(), news.name())
        }
        What::NewBrowser(_) => (Letter::NewBrowser, json!({ "user": user, "link": page("/account") }), "browser"),
        What::ServiceAccount(_) => {
            let of_program = person.row.service_account;
            (Letter::AccountKind, json!({ "user": user, "service": of_program }), "kind")
        }
        What::Person { .. } | What::Client { .. } => {
            (Letter::AccountSuspended, json!({ "user": user, "help": help }), "status")
        }
    };
    Notice { letter, values, topic: format!("{about}/{id}") }
}

/// Builds the notice about a client and lists its owners and contacts, without duplicate addresses.
fn of_client(tx: &Tx<'_>, realm: &Stored<Realms>, id: &ClientId, active: bool) -> Result<(Notice, Vec<To>), Abort> {
    let caller = Caller::system();
    let seen = access::see(tx, &realm.key, &caller, Right::ReadRealm)?;
    let (mut name, mut receivers) = (id.to_string(), Vec::new());
    if let Some(client) = seen.client(id)? {
        for owner in seen.owners(id)? {
            receivers.extend(seen.user(owner)?.and_then(|person| To::person(&person.row)));
        }
        if !client.row.client_name.is_empty() {
            name = client.row.client_name;
        }
        for address in client.row.contacts {
            if !receivers.iter().any(|to| to.address.eq_ignore_ascii_case(&address)) {
                receivers.push(To { address, ..To::default() });
            }
        }
    }
    receivers.truncate(MAX_OWNERS);
    let values = json!({ "client": name, "id": id.as_str(), "active": active });
    Ok((Notice { letter: Letter::ClientStatus, values, topic: format!("client/{id}") }, receivers))
}
