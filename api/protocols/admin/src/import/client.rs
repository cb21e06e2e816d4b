//! Imports clients and their owners.

use woad_admin_api::import::FormerClient;
use woad_identity::ClientId;
use woad_identity::client::{self, registration};
use woad_identity::import::{self, Entry, FormerSecret};
use woad_identity::step::Step as _;

use super::{Carried, Difference, Halt, Importing, differing, digest, refused};

fn read(former: &FormerClient) -> Result<import::FormerClient, Halt> {
    Ok(import::FormerClient {
        id: ClientId::parse(&former.id)
            .map_err(|_| refused("a client ID must be at most 256 visible ASCII characters, and is not replaced"))?,
        fields: former.fields.clone(),
        secret: match (&former.secret, &former.secret_digest) {
            (Some(secret), _) => FormerSecret::Plain(secret.0.clone()),
            (None, Some(hash)) => digest(&hash.0).map_or(FormerSecret::None, FormerSecret::Digest),
            (None, None) => FormerSecret::None,
        },
        active: !former.disabled,
        dynamically_registered: former.dynamically_registered,
        created_ms: former.created_ms,
        last_used_ms: former.last_used_ms,
        registration_tokens: former.registration_tokens.iter().map(|one| digest(one)).collect::<Result<_, _>>()?,
    })
}

impl Importing<'_, '_, '_> {
    pub(super) fn make_client(&mut self, former: &FormerClient) -> Result<Carried, Halt> {
        let notes = import::client(self.tx, &self.realm, &read(former)?, self.caller).step()?;
        Ok(Carried { closed: former.disabled, notes, ..Carried::default() })
    }

    pub(super) fn compare_client(&mut self, former: &FormerClient, (key, entry): (&str, Entry)) -> Difference {
        let (former, closed) = (read(former)?, former.disabled);
        if closed && !entry.closed {
            client::set_active(self.tx, &self.realm.key, &former.id, false, self.caller).step()?;
        }
        if closed != entry.closed {
            self.ledger.note(self.tx, key, Entry { closed, ..entry })?;
        }
        if closed && !entry.closed {
            return Ok(Some("was disabled at the source since the last import, and is now disabled here".to_owned()));
        }
        Ok(differing(import::client_differences(self.tx, &self.realm, &former, self.caller)?))
    }

    pub(super) fn owner(&mut self, person: &str, client: &str) -> Result<Carried, Halt> {
        let (person, client) = (self.person(person)?, self.client(client)?);
        Carried::unless_there(registration::add_owner(self.tx, &self.realm.key, &client, person, self.caller).step())
    }
}
