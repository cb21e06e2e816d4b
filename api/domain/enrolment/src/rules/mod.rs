//! Emails about the realm's [acceptable use policy](woad_identity::rules) (AUP): that it must be signed, or that a
//! signature expires soon or has expired. Realms without an email language send none.

mod ask;
mod notice;
mod remind;

#[cfg(test)]
mod tests;

pub use ask::ask;
pub use notice::Notice;
pub use remind::{Step, next, tell};

use raft_store_core::{Abort, Stored, Tx};
use serde_json::json;
use woad_identity::outbox::{OutboxError, Priority};
use woad_identity::realm::Realms;
use woad_identity::user::Users;

use crate::day::last_whole_day;
use crate::forgotten_password::is_offered;
use crate::letter::{self, Letter, Mailing, To};

/// The path of the page on which users read and sign the AUP.
pub const PAGE: &str = "/rules";

/// Queues an email to a user. It replaces one that is still queued, because only the newest is accurate.
fn mail(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: &Stored<Users>,
    notice: Notice,
    priority: Priority,
    random: [u8; 10],
) -> Result<Result<(), OutboxError>, Abort> {
    let Some(to) = To::person(&person.row).filter(|_| is_offered(&realm.row)) else { return Ok(Ok(())) };
    let link = letter::address(&realm.row, PAGE);
    let (letter, values) = match notice {
        Notice::Sign { by_ms } => (Letter::RulesToSign, json!({ "by": by_ms.map(last_whole_day), "link": link })),
        Notice::Ends { at_ms } => {
            (Letter::RulesSignatureEnds, json!({ "ends": at_ms.map(last_whole_day), "link": link }))
        }
    };
    let topic = format!("rules {}", person.key.1);
    let mailing = Mailing { letter, to: &to, values, topic: &topic, valid_until: None };
    Ok(letter::send_with_priority(tx, realm, &mailing, priority, random)?.map(drop))
}
