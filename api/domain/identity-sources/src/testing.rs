//! An in-memory realm with an identity source, and helpers that import users from it.

use std::ops::Deref;

use raft_store_core::{Read as _, TxDecision};
use serde_json::Value;
use woad_identity::user::User;
use woad_identity::{Caller, ManagerId, UserId, realm};
use woad_test_realm::TestRealm;
pub(crate) use woad_test_realm::vo;
use zeroize::Zeroizing;

use crate::{Change, Claims, Mapping, NotChanged, Said, Source, Taken, Update, groups, save, take};

pub(crate) const DIRECTORY: &[(&str, &str)] = &[("servers", "ldaps://ldap.example"), ("base", "dc=lab")];
pub(crate) const CLIENT: &[(&str, &str)] =
    &[("issuer", "https://op.example"), ("client_id", "woad"), ("client_secret", "s3cret")];

pub(crate) struct World(TestRealm);

impl Deref for World {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

pub(crate) fn id(text: &str) -> ManagerId {
    ManagerId::parse(text).unwrap()
}

impl World {
    /// Creates a realm with the directory `staff`, whose users list their groups in the `groups` attribute.
    pub(crate) fn new() -> Self {
        let world = Self(TestRealm::new(woad_identity::tables()));
        world.save("staff", Some("openldap"), DIRECTORY).unwrap();
        world.set(&[("groups_from", "groups"), ("attributes", "dept=ou|lower|prefix:d-")]);
        world
    }

    pub(crate) fn save(&self, manager: &str, preset: Option<&str>, values: &[(&str, &str)]) -> Result<(), NotChanged> {
        let values = values.iter().map(|(name, value)| ((*name).to_owned(), Some(Zeroizing::new((*value).to_owned()))));
        let change = Change { preset: preset.map(str::to_owned), values: values.collect(), if_revision: None };
        self.memory.run(|tx| save(tx, (&vo(), &id(manager)), &change, &Caller::system())).unwrap()
    }

    pub(crate) fn set(&self, values: &[(&str, &str)]) {
        self.save("staff", None, values).unwrap();
    }

    pub(crate) fn source(&self, manager: &str) -> Source {
        self.memory.look(|view| Source::get(view, &vo(), &id(manager))).unwrap().unwrap()
    }

    /// Upserts a user from `staff`.
    pub(crate) fn take(&self, attributes: &Value) -> Taken {
        self.take_at("staff", attributes, self.memory.look(|view| Ok(view.now().0)).unwrap())
    }

    /// Upserts a user from the attributes that a source returned at `read_ms`.
    pub(crate) fn take_at(&self, manager: &str, attributes: &Value, read_ms: u64) -> Taken {
        let (source, caller) = (self.source(manager), Caller::system());
        let claims = Claims::of_json(attributes.as_object().unwrap());
        let said = Said { id: None, claims, groups: None, disabled: attributes.get("disabled").is_some() };
        let person = Mapping::of(&source).unwrap().person(&said).unwrap();
        let seed: [u8; 16] = [self.revision().0.to_be_bytes(); 2].concat().try_into().unwrap();
        let (mut notes, mut placed) = (person.notes.clone(), Vec::new());
        for path in person.groups.iter().flatten() {
            match self.written(|tx| groups::place(tx, &source, path, &seed, &caller)) {
                Ok(group) => placed.push(group),
                Err(why) => notes.push(why),
            }
        }
        let (groups, fresh_id) = (person.groups.as_ref().map(|_| placed.as_slice()), Some(UserId::from_random(seed)));
        let update = Update { person: &person, groups, account: None, fresh_id, read_ms, suspends: true };
        let step = || self.written(|tx| take(tx, &realm::get(tx, &vo())?.unwrap(), &source, &update, &caller));
        let mut taken = step();
        while taken.more {
            taken.more = step().more;
        }
        taken.notes.extend(notes);
        taken
    }

    fn written<T>(&self, mut f: impl FnMut(&mut raft_store_core::Tx<'_>) -> Result<T, raft_store_core::Abort>) -> T {
        let done = self.memory.run(|tx| {
            let answer = f(tx)?;
            Ok(if tx.has_written() { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) })
        });
        done.unwrap()
    }

    pub(crate) fn row(&self, id: UserId) -> User {
        self.seen(|seen| seen.user(id)).unwrap().row
    }

    pub(crate) fn groups(&self, id: UserId) -> Vec<String> {
        self.seen(|seen| seen.groups_of(id)).into_iter().map(|group| group.full_name).collect()
    }
}
