//! Mails about the realm's [rules of use](woad_identity::rules): that they have to be signed, that a signature ends, or has ended.
//! Realms without a language for their mails send none.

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

/// The page on which people read and sign the rules.
pub const PAGE: &str = "/rules";

/// Writes a mail to a person. One that still waits for its turn is replaced: only the newest is true.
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
