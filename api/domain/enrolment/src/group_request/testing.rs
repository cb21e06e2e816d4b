//! A test realm with groups and their managers.

use std::ops::Deref;

use raft_store_core::Stored;
use woad_identity::access::Caller;
use woad_identity::group::{self, NewGroup, Span};
use woad_identity::realm::{self, RealmPatch, Realms, SettingsPatch};
use woad_identity::session;
use woad_identity::user::{self, Authority, Provenance};
use woad_identity::{GroupId, UserId};
use woad_test_realm::{TestRealm, cheap_password, vo};

/// An administrator.
pub(crate) const ADA: UserId = UserId([0xa1; 16]);
/// Manages [`CMS`].
pub(crate) const MAX: UserId = UserId([0xa2; 16]);
/// Manages [`PROD`].
pub(crate) const PETRA: UserId = UserId([0xa3; 16]);
/// Members who belong to no group.
pub(crate) const MIRA: UserId = UserId([0xa4; 16]);
pub(crate) const PAT: UserId = UserId([0xa5; 16]);
const PEOPLE: [(UserId, &str); 5] = [(ADA, "ada"), (MAX, "max"), (PETRA, "petra"), (MIRA, "mira"), (PAT, "pat")];

/// The group `cms` and its subgroup `cms/prod`.
pub(crate) const CMS: GroupId = GroupId([0xb1; 16]);
pub(crate) const PROD: GroupId = GroupId([0xb2; 16]);
/// A group without managers.
pub(crate) const FREE: GroupId = GroupId([0xb3; 16]);

pub(crate) struct Scene(TestRealm);

impl Deref for Scene {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.0
    }
}

impl Scene {
    /// Creates the fixture in a realm that sends email.
    pub(crate) fn new() -> Self {
        let scene = Self::silent();
        let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        scene.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        scene
    }

    /// Creates the fixture in a realm that sends no email.
    pub(crate) fn silent() -> Self {
        let (realm, system) = (TestRealm::new(woad_identity::tables()), Caller::system());
        for (id, name) in PEOPLE {
            realm.person(id, name, "", Some(&cheap_password()));
        }
        realm.decided(|tx| user::set_authority(tx, &vo(), ADA, Authority::Administrator, true, &system));
        for (id, name, parent) in [(CMS, "cms", None), (PROD, "prod", Some(CMS)), (FREE, "free", None)] {
            let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
            realm.decided(|tx| group::create(tx, &vo(), &new, &system));
        }
        for (group, manager) in [(CMS, MAX), (PROD, PETRA)] {
            realm.decided(|tx| group::add_manager(tx, &vo(), group, manager, &system));
        }
        Self(realm)
    }

    /// Returns a caller with a browser session for this user.
    pub(crate) fn by(&self, id: UserId) -> Caller {
        let (_, name) = PEOPLE.iter().find(|(known, _)| *known == id).unwrap();
        let token = self.session_of(name);
        let session = self.memory.look(|view| session::live(view, &vo(), &token.hash())).unwrap().unwrap();
        Caller::session(&session, None, "r1")
    }

    pub(crate) fn realm_row(&self) -> Stored<Realms> {
        self.memory.look(|view| realm::get(view, &vo())).unwrap().unwrap()
    }

    /// Returns bytes that differ at every revision.
    pub(crate) fn random(&self) -> [u8; 10] {
        [self.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap()
    }

    pub(crate) fn join(&self, person: UserId, group: GroupId, span: Option<Span>) {
        let by = Provenance::Administrator;
        self.decided(|tx| group::add_member(tx, &vo(), person, group, span, by, &Caller::system()));
    }
}
