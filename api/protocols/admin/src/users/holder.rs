//! Finds the user who already has a unique value. Operators may see all users, so the error names that user.

use raft_store_core::{Abort, Tx};
use woad_http::Problem;
use woad_identity::access::Seen;
use woad_identity::step::{NoStep, Stop};
use woad_identity::user::UserPatch;
use woad_identity::{Class, DomainError, UserId};

/// A value that a request assigns to a user and that only one user may have.
pub(super) enum Unique<'a> {
    /// The user name and email addresses in this patch.
    Fields(&'a UserPatch),
    /// A certificate, an SSH key or a linked account.
    Identity((u8, String, String)),
}

impl Unique<'_> {
    /// Returns the name of another user who has the value.
    fn holder(&self, seen: Seen<'_, Tx<'_>>, id: UserId) -> Result<Option<String>, Abort> {
        let mut holders = Vec::new();
        match self {
            Self::Identity(identity) => holders.extend(seen.user_by_identity(identity.clone())?),
            Self::Fields(fields) => {
                let addresses = fields.emails.iter().flatten().map(|email| &email.value);
                for text in fields.user_name.iter().chain(addresses) {
                    holders.extend(seen.user_by_name(text)?);
                    holders.extend(seen.users_by_email(text)?);
                }
            }
        }
        Ok(holders.into_iter().find(|other| other.key.1 != id).map(|other| other.row.user_name))
    }

    /// Converts an error to a problem. If the value is taken, the problem names the user who has it.
    pub(super) fn told(&self, refused: DomainError, seen: Seen<'_, Tx<'_>>, id: UserId) -> Result<Problem, Abort> {
        let holder = if refused.class == Class::Taken { self.holder(seen, id)? } else { None };
        Ok(match holder {
            Some(name) => refused.held_by(&name),
            None => refused,
        }
        .into())
    }

    /// Converts the error of a domain operation to a handler error. If the value is taken, it names the user who has
    /// it.
    pub(super) fn stop(&self, refused: NoStep, seen: Seen<'_, Tx<'_>>, id: UserId) -> Stop<Problem> {
        match refused {
            NoStep::Abort(abort) => Stop::Abort(abort),
            NoStep::Refused(refused) => self.told(refused, seen, id).map_or_else(Stop::Abort, Stop::Answer),
        }
    }
}
