//! Imports users and their identities.

use std::collections::BTreeSet;

use serde_json::{Map, Value};
use woad_admin_api::import::{FormerPerson, Thing};
use woad_admin_api::user::{Certificate, LinkedAccount, SshKey, UserFields};
use woad_http::{Problem, Unavailable};
use woad_identity::factor::{Passkey, Seed};
use woad_identity::import::{self, Entry, FormerFactors};
use woad_identity::password::{self, PasswordHash};
use woad_identity::realm::Realm;
use woad_identity::step::Step as _;
use woad_identity::user::{self, Authority, Provenance, UserPatch};
use woad_identity::{ManagerId, UserId};

use super::{Carried, Difference, Halt, Importing, bytes, differing, refused};
use crate::call::ClusterCall;
use crate::users::{self, UserRef, identity};

const BY: Provenance = Provenance::Import;

/// The password to import for a user. It is prepared before the transaction, because that may require hashing.
#[derive(Default)]
pub(super) struct Password {
    hash: Option<PasswordHash>,
    /// The reason why the user is imported without a password despite having one.
    note: Option<String>,
}

impl Password {
    pub(super) async fn of(call: &ClusterCall, realm: &Realm, thing: &Thing) -> Result<Self, Problem> {
        let Thing::Person(former) = thing else { return Ok(Self::default()) };
        let none =
            |why: &dyn std::fmt::Display| Ok(Self { hash: None, note: Some(format!("without password: {why}")) });
        let hash = match (&former.password_hash, &former.fields.password) {
            (Some(hash), _) => match PasswordHash::parse(&hash.0) {
                Ok(hash) => hash,
                Err(why) => return none(&why),
            },
            (None, Some(plain)) => match password::check_policy(
                realm,
                &users::create::person(&users::fields::patch(&former.fields)),
                &plain.0,
            ) {
                Ok(()) => users::password::hash(call, plain).await?,
                Err(why) => return none(&why),
            },
            (None, None) => return Ok(Self::default()),
        };
        if let Some(known) = &former.known_password {
            let verified = call.running.services.passwords.verify(hash.clone(), known.0.clone()).await;
            if verified.map_err(Unavailable::from)?.ok {
                return none(&"it is still the publicly known default password");
            }
        }
        Ok(Self { hash: Some(hash), note: None })
    }
}

/// Returns the reason why one field, or one list entry, is invalid.
fn fault(name: &str, value: Value) -> Option<String> {
    let alone = serde_json::from_value::<UserFields>(Map::from_iter([(name.to_owned(), value)]).into());
    alone.ok().and_then(|alone| users::fields::patch(&alone).check().err()).map(|invalid| invalid.to_string())
}

/// Builds a patch without the invalid fields and adds a note for each, so that a malformed phone number does not
/// prevent the import of an account.
fn fitted(fields: &UserFields, notes: &mut Vec<String>) -> UserPatch {
    let whole = users::fields::patch(fields);
    let (Err(_), Ok(Value::Object(mut all))) = (whole.check(), serde_json::to_value(fields)) else { return whole };
    let mut fits =
        |name: &str, value: Value| fault(name, value).map(|why| notes.push(format!("left out: {why}"))).is_none();
    all.retain(|name, value| match value {
        _ if name == "user_name" => true,
        Value::Array(entries) => {
            // Validate each entry together with the earlier ones, because two entries may conflict.
            for entry in std::mem::take(entries) {
                entries.push(entry);
                if !fits(name, entries.clone().into()) {
                    entries.pop();
                }
            }
            true
        }
        value => fits(name, value.clone()),
    });
    serde_json::from_value(all.into()).map_or(whole, |fields| users::fields::patch(&fields))
}

/// Parses a certificate. If the PEM text and the names disagree, the names win, as they did at the source. Old rows
/// have PEM text and no issuer.
fn read_certificate(given: &Certificate) -> Result<user::NewCertificate, Problem> {
    let by_names = || identity::certificate(&Certificate { pem: String::new(), ..given.clone() });
    let by_text =
        || identity::certificate(&Certificate { subject: String::new(), issuer: String::new(), ..given.clone() });
    identity::certificate(given).or_else(|_| if given.issuer.is_empty() { by_text() } else { by_names() })
}

fn factors(former: &FormerPerson) -> Result<FormerFactors, Halt> {
    let passkeys = former.passkeys.iter().map(|one| {
        let (rp_id, label) = (one.rp_id.clone(), one.label.clone());
        let (counter, signs_in_alone) = (one.counter, one.signs_in_alone);
        Ok(Passkey {
            id: bytes(&one.id)?,
            key: bytes(&one.key)?,
            rp_id,
            label,
            counter,
            signs_in_alone,
            ..Passkey::default()
        })
    });
    Ok(FormerFactors {
        required: former.second_factor,
        app: former.totp_seed.as_ref().map(|seed| bytes(&seed.0).map(Seed::former)).transpose()?,
        passkeys: passkeys.collect::<Result<_, Halt>>()?,
    })
}

impl Importing<'_, '_, '_> {
    fn read_person(
        &self,
        former: &FormerPerson,
        password: &Password,
        notes: &mut Vec<String>,
    ) -> Result<import::FormerPerson, Halt> {
        let id = match &former.fields.id {
            // Any other spelling of the ID would change the user's `sub`.
            Some(text) => UserId::parse(text).ok().filter(|id| id.to_string() == *text),
            None => Some(UserId::from_random(self.fresh(false))),
        };
        Ok(import::FormerPerson {
            id: id.ok_or_else(|| refused("the ID is not a lower-case UUID, and is not replaced"))?,
            fields: fitted(&former.fields, notes),
            created_ms: former.created_ms,
            end_time_ms: former.fields.end_time_ms.unwrap_or_default(),
            last_login_ms: former.last_login_ms,
            signed_ms: former.signed_ms,
            password: password.hash.clone(),
            temporary: former.temporary,
            factors: factors(former)?,
        })
    }

    /// Finds the existing account that belongs to this user.
    fn same_person(&self, former: &FormerPerson) -> Result<Option<UserId>, Halt> {
        let seen = self.call.see(self.tx, &self.realm.key)?;
        let mut found = Vec::new();
        match former.same_as.as_deref().map(UserRef::lenient) {
            Some(UserRef::Id(id)) => found.extend(seen.user(id)?),
            Some(UserRef::Name(name)) => found.extend(seen.user_by_name(&name)?),
            None => {}
        }
        for certificate in former.same_as_holder_of.iter().filter_map(|one| identity::certificate(one).ok()) {
            found.extend(seen.user_by_identity(certificate.identity.usual().identity())?);
        }
        if found.iter().map(|one| one.key.1).collect::<BTreeSet<_>>().len() > 1 {
            let names: BTreeSet<_> = found.iter().map(|one| one.row.user_name.as_str()).collect();
            return Err(refused(format!(
                "several existing accounts have this user's certificates: {}",
                Vec::from_iter(names).join(", ")
            )));
        }
        let Some(same) = found.pop() else { return Ok(None) };
        let has_ended = former.fields.end_time_ms.is_some_and(|end| end <= raft_store_core::Read::now(self.tx).0);
        if (former.fields.active == Some(false) || has_ended) && same.row.status()? == user::Status::Active {
            return Err(refused(format!(
                "is suspended or expired at the source, but matches the active user {} here",
                same.row.user_name
            )));
        }
        Ok(Some(same.key.1))
    }

    pub(super) fn make_person(&mut self, former: &FormerPerson, password: &Password) -> Result<Carried, Halt> {
        let closed = former.fields.active == Some(false);
        if let Some(same) = self.same_person(former)? {
            return Ok(Carried { was_there: true, id: same.0, closed, notes: Vec::new() });
        }
        let mut notes = Vec::from_iter(password.note.clone());
        let person = self.read_person(former, password, &mut notes)?;
        notes.extend(import::person(self.tx, &self.realm, &person, self.caller).step()?);
        if let Some((manager, external_id)) = &former.manager {
            let manager = ManagerId::parse(manager).ok();
            let to = manager.as_ref().map(|manager| (manager, external_id.as_str()));
            let moved =
                woad_identity_sources::move_person(self.tx, &self.realm.key, person.id, to, self.caller)?.into_inner();
            notes.extend(moved.err().map(|why| format!("is not linked to an identity source here: {why}")));
        }
        Ok(Carried { was_there: false, id: person.id.0, closed, notes })
    }

    pub(super) fn compare_person(
        &mut self,
        former: &FormerPerson,
        password: &Password,
        (key, entry): (&str, Entry),
    ) -> Difference {
        let (realm, closed) = (self.realm.key.clone(), former.fields.active == Some(false));
        if closed && !entry.closed {
            user::set_status(self.tx, &realm, UserId(entry.id), false, self.caller).step()?;
        }
        if closed != entry.closed {
            self.ledger.note(self.tx, key, Entry { closed, ..entry })?;
        }
        if closed && !entry.closed {
            return Ok(Some("was suspended at the source since the last import, and is now suspended here".to_owned()));
        }
        let person = self.read_person(former, password, &mut Vec::new())?;
        Ok(differing(import::differences(self.tx, &realm, (&person, entry), self.caller)?))
    }

    pub(super) fn certificate(&mut self, person: &str, certificate: &Certificate) -> Result<Carried, Halt> {
        let (id, new) = (self.person(person)?, read_certificate(certificate)?);
        if self.holds(id, new.identity.usual().identity())? {
            return Ok(Carried { was_there: true, ..Carried::default() });
        }
        Carried::unless_there(user::add_certificate(self.tx, &self.realm.key, id, &new, BY, self.caller).step())
    }

    pub(super) fn ssh_key(&mut self, person: &str, key: &SshKey) -> Result<Carried, Halt> {
        let (id, new) = (self.person(person)?, identity::ssh_key(key)?);
        Carried::unless_there(user::add_ssh_key(self.tx, &self.realm.key, id, &new, BY, self.caller).step())
    }

    pub(super) fn linked_account(&mut self, person: &str, account: &LinkedAccount) -> Result<Carried, Halt> {
        let (id, new) = (self.person(person)?, identity::account(account));
        Carried::unless_there(user::link_identity(self.tx, &self.realm.key, id, &new, BY, self.caller).step())
    }

    pub(super) fn authority(&mut self, person: &str, authority: Authority) -> Result<Carried, Halt> {
        let id = self.person(person)?;
        Carried::unless_there(user::set_authority(self.tx, &self.realm.key, id, authority, true, self.caller).step())
    }

    fn holds(&self, id: UserId, identity: (u8, String, String)) -> Result<bool, Halt> {
        Ok(self
            .call
            .see(self.tx, &self.realm.key)?
            .user_by_identity(identity)?
            .is_some_and(|holder| holder.key.1 == id))
    }

    /// Returns whether a user still has an item that was imported for them. Other kinds of record are not looked up.
    pub(super) fn is_still_there(&self, thing: &Thing) -> Result<bool, Halt> {
        let seen = self.call.see(self.tx, &self.realm.key)?;
        let row =
            |person: &str| Ok::<_, Halt>(seen.user(self.person(person)?)?.map(|stored| stored.row).unwrap_or_default());
        Ok(match thing {
            Thing::Certificate { person, certificate } => {
                self.holds(self.person(person)?, read_certificate(certificate)?.identity.usual().identity())?
            }
            Thing::SshKey { person, ssh_key } => {
                let key = identity::ssh_key(ssh_key)?.key;
                row(person)?.ssh_keys.iter().any(|one| one.fingerprint == key.fingerprint())
            }
            Thing::LinkedAccount { person, account } => {
                self.holds(self.person(person)?, identity::account(account).identity())?
            }
            Thing::Membership { person, group, .. } => {
                seen.membership(self.person(person)?, self.group(group)?)?.is_some()
            }
            Thing::Manager { person, group } => seen.managed_by(self.person(person)?)?.contains(&self.group(group)?),
            Thing::Administrator { person } => row(person)?.administrator,
            Thing::Reader { person } => row(person)?.reader,
            Thing::Owner { person, client } => seen.owners(&self.client(client)?)?.contains(&self.person(person)?),
            _ => true,
        })
    }
}
